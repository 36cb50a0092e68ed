/* The gateway's settings and fixed limits. docs/reference/gateway.md lists both. */
#ifndef PAWL_GATEWAY_CONFIG_H
#define PAWL_GATEWAY_CONFIG_H

#include "client/pawl.h"
#include "programs/common/shell/channel.h"
#include "programs/common/shell/rate.h"

enum {
    HEAD_BYTES_MAX = 8 << 10, /* request line and headers */
    JWT_BYTES_MAX = 16 << 10, /* in addition, with single sign-on */
    BODY_BYTES_MAX = 8 << 20,
    BODY_DEPTH_MAX = 128,
    BODY_NODES_MAX = 2 << 20, /* more than a value of 1 MiB can have */
    WAIT_S_MAX = 300,
};

enum access_log { ACCESS_LOG_ALL, ACCESS_LOG_ERRORS, ACCESS_LOG_OFF };

/* Strings are NULL unless they are set. Lists are comma-separated. */
struct config {
    char cluster[PAWL_CONNECTION_BYTES]; /* a connection string without a secret */
    const char *nodes;
    const char *listen, *monitor;
    const char *tls_certificate, *tls_key, *tls_client_ca;
    bool allows_plain_http;
    const char *cors_origins;
    const char *hosts;
    uint32_t proxy_count;
    struct rate request_rate, failure_rate;
    uint32_t connections_max;
    uint32_t request_timeout_ms, read_timeout_ms, idle_timeout_ms;
    uint32_t shutdown_delay_ms, grace_ms;
    const char *cookie_key;
    uint64_t session_ms;
    const char *console;
    const char *stats_address, *sso_address;
    struct channel_key stats_key, sso_key;
    enum access_log access_log;
};

#endif
