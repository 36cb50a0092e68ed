#include "programs/gateway/http/metrics.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum { STATUSES_MAX = 32, BOUND_COUNT = 10 };

static const uint64_t bounds_us[BOUND_COUNT] = {1000,   2500,   5000,    10000,    25000,
                                                100000, 250000, 1000000, 10000000, 60000000};

struct operation_metrics {
    struct {
        unsigned status; /* 0: unused */
        uint64_t count;
    } responses[STATUSES_MAX];
    uint64_t buckets[BOUND_COUNT + 1];
    uint64_t count, duration_us;
};

enum pawl_error metrics_init(struct metrics *metrics, const struct api *api)
{
    *metrics = (struct metrics){
        .api = api, .operations = calloc(api->operation_count + 1, sizeof *metrics->operations)};
    return metrics->operations != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

void metrics_done(struct metrics *metrics)
{
    free(metrics->operations);
}

void metrics_count(struct metrics *metrics, const struct operation *operation, unsigned status,
                   uint64_t duration_us)
{
    struct operation_metrics *counted =
        &metrics->operations[operation != NULL ? operation->index : metrics->api->operation_count];
    size_t i = 0, bucket = 0;
    while (i < STATUSES_MAX - 1 && counted->responses[i].status != 0 &&
           counted->responses[i].status != status)
        i++;
    counted->responses[i].status = status;
    counted->responses[i].count++;
    while (bucket < BOUND_COUNT && duration_us > bounds_us[bucket])
        bucket++;
    counted->buckets[bucket]++;
    counted->count++;
    counted->duration_us += duration_us;
}

static void line_write(struct buffer *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void line_write(struct buffer *out, const char *format, ...)
{
    char line[256];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    buffer_append(out, line, strlen(line));
    buffer_append(out, "\n", 1);
}

static void family_write(struct buffer *out, const char *name, const char *type, const char *help)
{
    line_write(out, "# HELP pawl_gateway_%s %s", name, help);
    line_write(out, "# TYPE pawl_gateway_%s %s", name, type);
}

static void single_write(struct buffer *out, const char *name, const char *type, const char *help,
                         uint64_t value)
{
    family_write(out, name, type, help);
    line_write(out, "pawl_gateway_%s %" PRIu64, name, value);
}

static const char *operation_name(const struct metrics *metrics, uint32_t index)
{
    return index < metrics->api->operation_count ? metrics->api->operations[index].id : "other";
}

#define DURATION "pawl_gateway_request_duration_seconds"

static void histogram_write(const struct operation_metrics *counted, const char *name,
                            struct buffer *out)
{
    uint64_t count = 0;
    for (size_t i = 0; i < BOUND_COUNT; i++) {
        count += counted->buckets[i];
        line_write(out, DURATION "_bucket{operation=\"%s\",le=\"%g\"} %" PRIu64, name,
                   (double)bounds_us[i] / 1e6, count);
    }
    line_write(out, DURATION "_bucket{operation=\"%s\",le=\"+Inf\"} %" PRIu64, name,
               counted->count);
    line_write(out, DURATION "_sum{operation=\"%s\"} %.6f", name,
               (double)counted->duration_us / 1e6);
    line_write(out, DURATION "_count{operation=\"%s\"} %" PRIu64, name, counted->count);
}

void metrics_write(const struct metrics *metrics, uint32_t connection_count, uint32_t handle_count,
                   struct buffer *out)
{
    const uint32_t count = metrics->api->operation_count + 1;
    family_write(out, "requests_total", "counter", "Finished requests, by operation and status");
    for (uint32_t i = 0; i < count; i++) {
        const struct operation_metrics *counted = &metrics->operations[i];
        for (size_t k = 0; k < STATUSES_MAX && counted->responses[k].status != 0; k++)
            line_write(out, "pawl_gateway_requests_total{operation=\"%s\",status=\"%u\"} %" PRIu64,
                       operation_name(metrics, i), counted->responses[k].status,
                       counted->responses[k].count);
    }
    family_write(out, "request_duration_seconds", "histogram",
                 "Time from the request line to the end of the response, including waits");
    for (uint32_t i = 0; i < count; i++)
        if (metrics->operations[i].count > 0)
            histogram_write(&metrics->operations[i], operation_name(metrics, i), out);
    single_write(out, "requests_in_flight", "gauge", "Requests in progress, including parked ones",
                 metrics->request_count);
    single_write(out, "connections", "gauge", "Open HTTP connections", connection_count);
    single_write(out, "credentials", "gauge", "Credentials with a connection to the cluster",
                 handle_count);
    single_write(out, "authentication_failures_total", "counter",
                 "Requests with an unknown, revoked or malformed token",
                 metrics->authentication_failures);
}
