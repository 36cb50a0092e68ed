/* Serves /metrics, /livez and /readyz over HTTP, on a thread of its own. */
#ifndef PAWL_MONITOR_H
#define PAWL_MONITOR_H

#include <pthread.h>

#include "proto/base/bytes.h"
#include "runtime/tcp.h"

struct MHD_Daemon;

struct monitor {
    /* Set by the caller. Both functions run on the monitor's thread and must not block. */
    void *user;
    void (*metrics_write)(void *user, struct buffer *out);
    bool (*is_ready)(void *user, struct pawl_diag *problem_out);
    bool omits_process_metrics; /* `metrics_write` includes them */
    bool is_polled;             /* has no thread; see monitor_poll */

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
/* Serves what is pending, without waiting. Call it again whenever the returned descriptor is
 * readable, and at least once a second. */
int monitor_poll(struct monitor *monitor);

/* Returns the answer of /readyz. */
bool monitor_is_ready(const struct monitor *monitor, struct pawl_diag *problem_out);
/* Makes /readyz of this process fail from now on. */
void monitor_begin_shutdown(void);
/* Writes the version, memory and CPU time. */
void monitor_process_write(struct buffer *out);

/* The result of a periodic check, which one thread sets and others read. */
struct probe {
    pthread_mutex_t mutex;
    struct pawl_diag problem; /* its text is empty after a success */
};
#define PROBE_PENDING {PTHREAD_MUTEX_INITIALIZER, {.text = "not connected yet"}}

/* Returns whether the result has changed. */
bool probe_set(struct probe *probe, const struct pawl_diag *problem);
bool probe_has_passed(struct probe *probe, struct pawl_diag *problem_out);

#endif
