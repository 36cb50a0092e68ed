/* The traceparent header of W3C Trace Context: "00-TRACE-PARENT-FLAGS", in lowercase hex. */
#ifndef PAWL_PROTO_TRACEPARENT_H
#define PAWL_PROTO_TRACEPARENT_H

#include "proto/base/bytes.h"

enum { TRACEPARENT_BYTES = 56 }; /* including the NUL */

static inline uint64_t traceparent_span_id(uint32_t step, uint32_t attempt)
{
    return (uint64_t)step << 32 | attempt;
}

/* Writes the trace context of one attempt of a step. The trace id is the run id. */
void traceparent_of_step(struct id128 run, uint32_t step, uint32_t attempt,
                         char out[TRACEPARENT_BYTES]);
/* Returns the four fields of a valid header, without surrounding white space and without what a
 * future version appends. Returns no bytes if the header is invalid. */
struct bytes traceparent_valid(struct bytes header);
/* Returns false if the header is invalid. */
bool traceparent_parse(struct bytes header, struct id128 *trace_out, uint64_t *span_out);

enum { BAGGAGE_BYTES_MAX = 2048 };
/* Returns whether the text is empty, or W3C baggage within that size. */
bool baggage_is_valid(struct bytes text);

/* It has space for one escape beyond the limit, so that truncated baggage is never valid. */
struct baggage_text {
    char text[BAGGAGE_BYTES_MAX + sizeof "%XX"];
};

/* Percent-encodes what a value cannot contain: "user=Ada L" becomes "user=Ada%20L". Keys,
 * separators and existing escapes stay. Returns the text of `out`, or NULL if `typed` is NULL. */
const char *baggage_escape(const char *typed, struct baggage_text *out);

#endif
