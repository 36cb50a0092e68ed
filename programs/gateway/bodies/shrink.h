/* Turns the text of a large request body into a small body and a parcel. Pure.
 *
 * The users' values of a body are its members `input` and `output`, and the `output` and `turn` of
 * each of its `reports`. */
#ifndef PAWL_GATEWAY_SHRINK_H
#define PAWL_GATEWAY_SHRINK_H

#include "programs/gateway/workers/report_repair.h"
#include "proto/large/parcel.h"

/* Set the first three members and the lifting's namespace, and zero the rest. */
struct shrink {
    struct buffer text;          /* is replaced; ends with a NUL before, but not afterwards */
    bool has_reports, is_finish; /* the operation */
    struct lifting lifting;
    struct buffer value; /* of the new text */
    struct report_repairs repairs;
    bool is_value_too_large; /* the cause of the error */
    struct pawl_diag diag;
};

MUST_USE enum pawl_error shrink_run(struct shrink *shrink);
void shrink_done(struct shrink *shrink);

#endif
