/* The errors of a program that uses pawl. `pawl.h` begins with this file, so it defines nothing but
 * PAWL_ and pawl_ names.
 *
 * 0 is success. Numbers never change, and are the same in C, on the wire and in pages.
 */
#ifndef PAWL_ERROR_H
#define PAWL_ERROR_H

#include <stdbool.h>
#include <stddef.h>

#if defined(__GNUC__)
#define PAWL_MUST_USE __attribute__((warn_unused_result))
#else
#define PAWL_MUST_USE
#endif

enum pawl_error {
    PAWL_OK = 0,
#define PAWL_ERROR(name, number, http, outcome, retryable, text) PAWL_E_##name = number,
#include "proto/base/errors.def"
#undef PAWL_ERROR
};

/* What became of a request that ended in an error: nothing, or nobody knows. Asking again under the
 * same request id is safe after both. */
enum pawl_outcome { PAWL_OUTCOME_NONE, PAWL_OUTCOME_UNKNOWN };

/* What a person should read: what happened, and where in their text if that is known. */
struct pawl_diag {
    char text[480]; /* a sentence, NUL-terminated */
    int line;       /* from 1; 0: no place */
    int column;     /* from 1; 0: no place */
};

/* "NOT_FOUND" and so on; "UNKNOWN_ERROR" for a number that is not in the list. Static text. */
const char *pawl_error_name(enum pawl_error error);
/* What happened and what to do now. Static text. */
const char *pawl_error_text(enum pawl_error error);
/* HTTP status; 500 for a number that is not in the list. */
int pawl_error_http(enum pawl_error error);
/* The same request, with the same request id, may succeed later. */
bool pawl_error_is_retryable(enum pawl_error error);
enum pawl_outcome pawl_error_outcome(enum pawl_error error);
/* A number from a wire as an error of the list; anything unknown becomes PAWL_E_INTERNAL, 0 stays
 * PAWL_OK. */
enum pawl_error pawl_error_from_wire(unsigned long long number);

#endif
