/* The standard OTEL_* variables of OpenTelemetry. */
#ifndef PAWL_TRACES_SETTINGS_H
#define PAWL_TRACES_SETTINGS_H

#include <curl/curl.h>

#include "programs/traces/sampler.h"
#include "proto/base/error.h"

struct otel_settings {
    CURLU *url;
    char *public_url; /* without credentials and query, for messages */
    struct curl_slist *headers;
    const char *authorities, *certificate, *key; /* paths; may be NULL */
    long timeout_ms;
    bool is_compressed;
    struct buffer resource; /* see otlp.h */
    struct sampler sampler;
    size_t batch_spans_max, value_length_max; /* SIZE_MAX: no limit */
    const char *disabled_by; /* the variable that turns the export off; then there is no URL */
};

/* Reads the environment. Returns PAWL_E_INVALID with the name of the variable, and never with a
 * header's value. Call otel_settings_done after any result. */
MUST_USE enum pawl_error otel_settings_read(struct otel_settings *settings, struct pawl_diag *diag);
void otel_settings_done(struct otel_settings *settings);

#endif
