/* Serves /metrics, /livez and /readyz over HTTP, on a thread of its own. */
#ifndef PAWL_MONITOR_H
#define PAWL_MONITOR_H

#include "proto/base/bytes.h"
#include "runtime/tcp.h"

struct MHD_Daemon;

struct monitor {
    /* Set by the caller. Both functions run on the monitor's thread and must not block. */
    void *user;
    void (*metrics_write)(void *user, struct buffer *out);
    bool (*is_ready)(void *user, struct pawl_diag *problem_out);

    struct tcp_listener listener;
    struct MHD_Daemon *daemon;
};

/* Starts to serve. The monitor must not move until it is closed. Fails as tcp_listen does.
 * With `address` NULL, it serves only the connections that it adopts. */
MUST_USE enum pawl_error monitor_open(struct monitor *monitor, const char *address,
                                      struct pawl_diag *diag);
/* Serves an accepted connection, and closes it. Any thread may call this. */
void monitor_adopt(struct monitor *monitor, int fd_take);
/* Does nothing if the monitor is not open. */
void monitor_close(struct monitor *monitor);

#endif
