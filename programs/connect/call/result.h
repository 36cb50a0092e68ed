/* Reduces a result that is too large to store. The result of every step passes through here. */
#ifndef PAWL_CONNECT_CALL_RESULT_H
#define PAWL_CONNECT_CALL_RESULT_H

#include "programs/connect/call/call.h"

/* Returns the task's `output.as` as a jq program, or an empty view. */
struct bytes result_filter(const struct call *call);
/* Reads the argument `sensitive`, with which every result is reduced. Fails the call if it cannot
 * be. */
MUST_USE enum pawl_error result_privacy_read(struct call *call);
/* Call this as soon as an error could quote the response. A sensitive step then withholds it. */
void result_privacy_begin(struct call *call);
/* Replaces the carried secrets in a result, or in a body that is not read as JSON. */
void result_mask(struct call *call, struct buffer *result);
MUST_USE enum pawl_error result_mask_body(struct call *call, struct bytes *body);
/* Masks the result, and applies the filter to a large one. Fails the call if the filter fails, or
 * if the result exceeds the limit of a value. */
MUST_USE enum pawl_error result_fit(struct call *call, struct buffer *result);

#endif
