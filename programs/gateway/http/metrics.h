/* The gateway's Prometheus metrics. docs/reference/gateway.md lists them. */
#ifndef PAWL_GATEWAY_METRICS_H
#define PAWL_GATEWAY_METRICS_H

#include "programs/gateway/openapi/operation.h"
#include "proto/base/shares.h"

struct operation_metrics;

struct metrics {
    const struct api *api;
    struct operation_metrics *operations; /* the last one is for requests without an operation */
    uint64_t authentication_failures;
    uint64_t request_count; /* in progress */
};

MUST_USE enum pawl_error metrics_init(struct metrics *metrics, const struct api *api);
void metrics_done(struct metrics *metrics);
/* `operation` may be NULL. */
void metrics_count(struct metrics *metrics, const struct operation *operation, unsigned status,
                   uint64_t duration_us);
/* Appends the text exposition format. */
void metrics_write(const struct metrics *metrics, uint32_t connection_count, uint32_t handle_count,
                   struct buffer *out);
void metrics_write_shares(const struct shares *shares, struct buffer *out);

#endif
