/* Errors: one closed list, the same in C, on the wire, in HTTP, at the command line and in pages.
 *
 * 1. 0 is success. Numbers are wire-stable; the list is errors.def.
 * 2. Outs are untouched on failure.
 * 3. Detail for people goes into a caller-owned struct pawl_diag, which may always be NULL.
 */
#ifndef PAWL_PROTO_ERROR_H
#define PAWL_PROTO_ERROR_H

#include "proto/base/pawl_error.h"

#define MUST_USE PAWL_MUST_USE

/* Leave on the first failure. Only where the function owns nothing that must be given back. */
#define TRY(call)                                                                                  \
    do {                                                                                           \
        enum pawl_error try_error_ = (call);                                                       \
        if (try_error_ != PAWL_OK)                                                                 \
            return try_error_;                                                                     \
    } while (0)

/* What has just been formatted into diag may hold anything and have been cut off anywhere: what is
 * not UTF-8 is replaced, and an ellipsis ends a text that was too long. */
void diag_cut(struct pawl_diag *diag);
/* Write a sentence into diag (NULL: nothing happens) and return error, so that
 * `return diag_fail(diag, PAWL_E_INVALID, "...", ...)` reads as one step. */
enum pawl_error diag_fail(struct pawl_diag *diag, enum pawl_error error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
