#include "programs/common/monitor/monitor.h"

#include <microhttpd.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "runtime/file.h"
#include "runtime/prometheus.h"

enum { CLIENTS_MAX = 256, IDLE_S = 10, CONNECTION_BYTES = 16 << 10, POLL_ROUNDS_MAX = 64 };

static _Atomic bool is_shutting_down;

bool probe_set(struct probe *probe, const struct pawl_diag *problem)
{
    pthread_mutex_lock(&probe->mutex);
    const bool has_changed = strcmp(probe->problem.text, problem->text) != 0;
    probe->problem = *problem;
    pthread_mutex_unlock(&probe->mutex);
    return has_changed;
}

bool probe_has_passed(struct probe *probe, struct pawl_diag *problem_out)
{
    pthread_mutex_lock(&probe->mutex);
    *problem_out = probe->problem;
    pthread_mutex_unlock(&probe->mutex);
    return problem_out->text[0] == '\0';
}

void monitor_begin_shutdown(void)
{
    is_shutting_down = true;
}

bool monitor_is_ready(const struct monitor *monitor, struct pawl_diag *problem_out)
{
    if (!is_shutting_down)
        return monitor->is_ready(monitor->user, problem_out);
    (void)diag_fail(problem_out, PAWL_E_NOT_READY, "shutting down");
    return false;
}

void monitor_process_write(struct buffer *out)
{
    struct buffer sizes = {0}; /* in pages; the second is the resident one */
    prometheus_single(out, "pawl_service_info", "gauge", "Always 1; the label is the release",
                      LABELS("version", PAWL_VERSION), 1);
    prometheus_single(out, "process_cpu_seconds_total", "counter", "CPU time used by the process",
                      NULL, (double)clock() / CLOCKS_PER_SEC);
    const bool is_read = file_read("/proc/self/statm", 256, &sizes, NULL) == PAWL_OK;
    buffer_append(&sizes, " ", sizeof " ");
    if (is_read && !sizes.is_failed)
        prometheus_single(out, "process_resident_memory_bytes", "gauge",
                          "Resident memory of the process", NULL,
                          strtod(strchr((char *)sizes.data, ' '), NULL) * getpagesize());
    buffer_done(&sizes);
}

static unsigned line_answer(struct buffer *body, unsigned status, const char *line)
{
    buffer_append(body, line, strlen(line));
    buffer_append(body, "\n", 1);
    return status;
}

/* Returns the HTTP status. */
static unsigned path_answer(const struct monitor *monitor, const char *path, struct buffer *body)
{
    struct pawl_diag problem = {0};
    if (strcmp(path, "/metrics") == 0) {
        monitor->metrics_write(monitor->user, body);
        if (!monitor->omits_process_metrics)
            monitor_process_write(body);
        return MHD_HTTP_OK;
    }
    if (strcmp(path, "/livez") == 0)
        return line_answer(body, MHD_HTTP_OK, "ok");
    if (strcmp(path, "/readyz") != 0)
        return line_answer(body, MHD_HTTP_NOT_FOUND, "not found; try /metrics, /livez or /readyz");
    return monitor_is_ready(monitor, &problem)
               ? line_answer(body, MHD_HTTP_OK, "ok")
               : line_answer(body, MHD_HTTP_SERVICE_UNAVAILABLE, problem.text);
}

static enum MHD_Result request_serve(void *user, struct MHD_Connection *connection,
                                     const char *path, const char *method, const char *version,
                                     const char *upload, size_t *upload_size, void **context)
{
    (void)version, (void)upload, (void)upload_size, (void)context;
    struct buffer body = {0};
    const bool is_read =
        strcmp(method, MHD_HTTP_METHOD_GET) == 0 || strcmp(method, MHD_HTTP_METHOD_HEAD) == 0;
    const unsigned status = is_read ? path_answer(user, path, &body)
                                    : line_answer(&body, MHD_HTTP_METHOD_NOT_ALLOWED, "use GET");
    struct MHD_Response *response =
        body.is_failed
            ? NULL
            : MHD_create_response_from_buffer(body.size, body.data, MHD_RESPMEM_MUST_COPY);
    buffer_done(&body);
    if (response == NULL)
        return MHD_NO;
    (void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, PROMETHEUS_CONTENT_TYPE);
    (void)MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    if (!is_read)
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
    const enum MHD_Result result = MHD_queue_response(connection, status, response);
    MHD_destroy_response(response);
    return result;
}

enum pawl_error monitor_open(struct monitor *monitor, const char *address, struct pawl_diag *diag)
{
    const unsigned flags =
        (monitor->is_polled ? MHD_USE_EPOLL : MHD_USE_AUTO_INTERNAL_THREAD | MHD_USE_ITC) |
        (address == NULL ? MHD_USE_NO_LISTEN_SOCKET : 0);
    if (address != NULL) {
        TRY(tcp_listen(address, &monitor->listener, diag));
        tcp_bound_output(monitor->listener.fd, IDLE_S * 1000);
    }
    /* Without an address, the list of options ends before the socket. */
    monitor->daemon =
        MHD_start_daemon(flags, 0, NULL, NULL, request_serve, monitor, MHD_OPTION_CONNECTION_LIMIT,
                         (unsigned)CLIENTS_MAX, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_S,
                         MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_BYTES,
                         address != NULL ? MHD_OPTION_LISTEN_SOCKET : MHD_OPTION_END,
                         monitor->listener.fd, MHD_OPTION_END);
    if (monitor->daemon != NULL)
        return PAWL_OK;
    if (address != NULL)
        close(monitor->listener.fd);
    return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot start the HTTP server");
}

int monitor_poll(struct monitor *monitor)
{
    MHD_UNSIGNED_LONG_LONG timeout_ms = 0; /* 0: there is work that the descriptor does not show */
    for (int round = 0; round < POLL_ROUNDS_MAX && timeout_ms == 0; round++)
        if (MHD_run(monitor->daemon) == MHD_NO ||
            MHD_get_timeout(monitor->daemon, &timeout_ms) == MHD_NO)
            break;
    return MHD_get_daemon_info(monitor->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
}

void monitor_adopt(struct monitor *monitor, int fd_take)
{
    const struct sockaddr_in anonymous = {.sin_family = AF_INET};
    (void)MHD_add_connection(monitor->daemon, fd_take, (const struct sockaddr *)&anonymous,
                             sizeof anonymous);
}

void monitor_close(struct monitor *monitor)
{
    if (monitor->daemon != NULL)
        MHD_stop_daemon(monitor->daemon);
    monitor->daemon = NULL;
}
