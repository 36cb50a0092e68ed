/* The standard OTEL_* variables of OpenTelemetry. */
#ifndef PAWL_TRACES_SETTINGS_H
#define PAWL_TRACES_SETTINGS_H

#include <curl/curl.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct otel_settings {
    CURLU *url;
    char *public_url; /* without credentials and query, for messages */
    struct curl_slist *headers;
    const char *authorities, *certificate, *key; /* paths; may be NULL */
    long timeout_ms;
    bool is_compressed;
    struct buffer resource; /* see otlp.h */
    uint64_t threshold;     /* of the sampler, up to 2^56 */
};

/* Reads the environment. Returns PAWL_E_INVALID with the name of the variable, and never with a
 * header's value. Call otel_settings_done after any result. */
MUST_USE enum pawl_error otel_settings_read(struct otel_settings *settings, struct pawl_diag *diag);
void otel_settings_done(struct otel_settings *settings);

/* OpenTelemetry's consistent probability sampling, which uses the last 56 bits of the trace id. */
static inline bool otel_is_sampled(const struct otel_settings *settings, struct id128 trace)
{
    return (be64_get(trace.byte + 8) & UINT64_MAX >> 8) >= settings->threshold;
}

#endif
