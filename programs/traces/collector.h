/* Sends spans to an OTLP/HTTP endpoint. */
#ifndef PAWL_TRACES_COLLECTOR_H
#define PAWL_TRACES_COLLECTOR_H

#include <stdatomic.h>

#include "programs/traces/settings.h"

struct collector {
    const struct otel_settings *settings;
    CURL *curl;
    char problem[CURL_ERROR_SIZE];
    struct buffer request, compressed, response;
    uint32_t retry_after_ms; /* that the last response asked for */
    atomic_uint_fast64_t exported_count, rejected_count;
};

/* Borrows the settings. The collector must not move. Call collector_close after any result. */
MUST_USE enum pawl_error collector_open(struct collector *collector,
                                        const struct otel_settings *settings);
void collector_close(struct collector *collector);

/* Sends the spans, and removes from `batch` those that the collector has accepted or has rejected
 * permanently. After an error, the rest is to be sent again. */
MUST_USE enum pawl_error collector_send(struct collector *collector, struct bytes *batch,
                                        struct pawl_diag *diag);

#endif
