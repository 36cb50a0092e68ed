/* The traceparent header of W3C Trace Context: "00-TRACE-PARENT-FLAGS", in lowercase hex. */
#ifndef PAWL_PROTO_TRACEPARENT_H
#define PAWL_PROTO_TRACEPARENT_H

#include "proto/base/bytes.h"

enum { TRACEPARENT_BYTES = 56 }; /* including the NUL */

/* Writes the trace context of one attempt of a step. The trace id is the run id. */
void traceparent_of_step(struct id128 run, uint32_t step, uint32_t attempt,
                         char out[TRACEPARENT_BYTES]);
/* Returns the four fields of a valid header, without surrounding white space and without what a
 * future version appends. Returns no bytes if the header is invalid. */
struct bytes traceparent_valid(struct bytes header);

#endif
