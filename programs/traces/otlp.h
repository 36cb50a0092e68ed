/* The protobuf messages of OTLP's trace service, as opentelemetry-proto defines them. Pure.
 * An allocation failure shows in the buffer's is_failed. */
#ifndef PAWL_TRACES_OTLP_H
#define PAWL_TRACES_OTLP_H

#include "proto/base/bytes.h"

struct span_context {
    struct id128 trace;
    uint64_t span;
};

struct span {
    struct span_context context;
    uint64_t parent;    /* 0: none */
    const char *prefix; /* of the name; may be NULL */
    struct bytes name;
    uint64_t start_us, end_us;
};

/* Appends a span to a batch. `fields` is what the four functions below have written. */
void otlp_span(struct buffer *batch, const struct span *span, struct bytes fields);
/* Adds nothing for an empty text. */
void otlp_span_text(struct buffer *fields, const char *key, struct bytes text);
void otlp_span_integer(struct buffer *fields, const char *key, int64_t integer);
void otlp_span_link(struct buffer *fields, struct span_context target, const char *relation);
void otlp_span_error(struct buffer *fields, struct bytes message);

size_t otlp_batch_count(struct bytes batch);
/* Returns the size of the first `count` spans. */
size_t otlp_batch_prefix_bytes(struct bytes batch, size_t count);

/* Appends an attribute to a Resource. */
void otlp_resource_text(struct buffer *resource, struct bytes key, struct bytes text);
/* Appends an ExportTraceServiceRequest. */
void otlp_request(struct buffer *out, struct bytes resource, struct bytes batch);

/* These accept any bytes, and return views of them. */
/* Returns the number of spans that an ExportTraceServiceResponse rejects. */
uint64_t otlp_response_rejected(struct bytes response, struct bytes *message_out);
/* Returns the message of a google.rpc.Status. */
struct bytes otlp_status_message(struct bytes status);

#endif
