#include "programs/gateway/http/metrics.h"

#include <stdio.h>
#include <stdlib.h>

#include "runtime/log_writer.h"
#include "runtime/prometheus.h"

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

/* Returns the counter of a status, which exists from then on. */
static uint64_t *response_counter(struct operation_metrics *counted, unsigned status)
{
    size_t i = 0;
    while (i < STATUSES_MAX - 1 && counted->responses[i].status != 0 &&
           counted->responses[i].status != status)
        i++;
    counted->responses[i].status = status;
    return &counted->responses[i].count;
}

/* A counter that first appears above zero is lost to rate() and increase(). */
static void counters_create(struct operation_metrics *counted, const struct operation *operation)
{
    static const unsigned failures[] = {400, 401, 403, 404, 409, 413, 429, 500, 503, 504, 507};
    if (operation == NULL)
        (void)response_counter(counted, 200);
    for (uint32_t i = 0; operation != NULL && i < operation->response_count; i++)
        (void)response_counter(counted, operation->responses[i].status);
    for (size_t i = 0; i < sizeof failures / sizeof *failures; i++)
        (void)response_counter(counted, failures[i]);
}

enum pawl_error metrics_init(struct metrics *metrics, const struct api *api)
{
    *metrics = (struct metrics){
        .api = api, .operations = calloc(api->operation_count + 1, sizeof *metrics->operations)};
    if (metrics->operations == NULL)
        return PAWL_E_NO_MEMORY;
    for (uint32_t i = 0; i <= api->operation_count; i++)
        counters_create(&metrics->operations[i],
                        i < api->operation_count ? &api->operations[i] : NULL);
    return PAWL_OK;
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
    size_t bucket = 0;
    ++*response_counter(counted, status);
    while (bucket < BOUND_COUNT && duration_us > bounds_us[bucket])
        bucket++;
    counted->buckets[bucket]++;
    counted->count++;
    counted->duration_us += duration_us;
}

static const char *operation_name(const struct metrics *metrics, uint32_t index)
{
    return index < metrics->api->operation_count ? metrics->api->operations[index].id : "other";
}

#define REQUESTS "pawl_gateway_requests_total"
#define DURATION "pawl_gateway_request_duration_seconds"

static void histogram_write(const struct operation_metrics *counted, const char *name,
                            struct buffer *out)
{
    uint64_t count = 0;
    char text[32];
    for (size_t i = 0; i <= BOUND_COUNT; i++) {
        count += counted->buckets[i];
        if (i < BOUND_COUNT)
            snprintf(text, sizeof text, "%g", (double)bounds_us[i] / 1e6);
        prometheus_sample(out, DURATION "_bucket",
                          LABELS("operation", name, "le", i < BOUND_COUNT ? text : "+Inf"),
                          (double)count);
    }
    snprintf(text, sizeof text, "%.6f", (double)counted->duration_us / 1e6);
    prometheus_sample_text(out, DURATION "_sum", LABELS("operation", name), text);
    prometheus_sample(out, DURATION "_count", LABELS("operation", name), (double)counted->count);
}

void metrics_write(const struct metrics *metrics, uint32_t connection_count, uint32_t handle_count,
                   struct buffer *out)
{
    const uint32_t count = metrics->api->operation_count + 1;
    char status[16];
    prometheus_family(out, REQUESTS, "counter", "Finished requests, by operation and status");
    for (uint32_t i = 0; i < count; i++) {
        const struct operation_metrics *counted = &metrics->operations[i];
        for (size_t k = 0; k < STATUSES_MAX && counted->responses[k].status != 0; k++) {
            snprintf(status, sizeof status, "%u", counted->responses[k].status);
            prometheus_sample(out, REQUESTS,
                              LABELS("operation", operation_name(metrics, i), "status", status),
                              (double)counted->responses[k].count);
        }
    }
    prometheus_family(out, DURATION, "histogram",
                      "Time from the request line to the end of the response, including waits");
    for (uint32_t i = 0; i < count; i++)
        if (metrics->operations[i].count > 0)
            histogram_write(&metrics->operations[i], operation_name(metrics, i), out);
    prometheus_single(out, "pawl_gateway_requests_in_flight", "gauge",
                      "Requests in progress, including parked ones", NULL,
                      (double)metrics->request_count);
    prometheus_single(out, "pawl_gateway_log_lines_lost_total", "counter",
                      "Log lines lost because standard error was blocked or failed", NULL,
                      (double)log_writer_lost_count());
    prometheus_single(out, "pawl_gateway_connections", "gauge", "Open HTTP connections", NULL,
                      connection_count);
    prometheus_single(out, "pawl_gateway_credentials", "gauge",
                      "Credentials with a connection to the cluster", NULL, handle_count);
    prometheus_single(out, "pawl_gateway_authentication_failures_total", "counter",
                      "Requests with an unknown, revoked or malformed token", NULL,
                      (double)metrics->authentication_failures);
}

#define SHARE_USED       "pawl_gateway_share_used"
#define SHARE_LIMIT      "pawl_gateway_share_limit"
#define SHARE_REJECTIONS "pawl_gateway_share_rejections_total"

void metrics_write_shares(const struct shares *shares, struct buffer *out)
{
    const struct share_pool *first = shares->pools, *end = first + shares->pool_count;
    prometheus_family(out, SHARE_USED, "gauge", "Use of a resource by all credentials");
    for (const struct share_pool *at = first; at < end; at++)
        prometheus_sample(out, SHARE_USED, LABELS("resource", at->name), (double)at->used);
    prometheus_family(out, SHARE_LIMIT, "gauge", "Limit of a resource for all credentials");
    for (const struct share_pool *at = first; at < end; at++)
        prometheus_sample(out, SHARE_LIMIT, LABELS("resource", at->name), (double)at->limit);
    prometheus_family(out, SHARE_REJECTIONS, "counter",
                      "Times that a caller exceeded its share of a resource");
    for (const struct share_pool *at = first; at < end; at++)
        prometheus_sample(out, SHARE_REJECTIONS, LABELS("resource", at->name),
                          (double)at->rejection_count);
}
