#include "programs/common/monitor/monitor.h"

#include <microhttpd.h>
#include <netinet/in.h>
#include <unistd.h>

#include "runtime/prometheus.h"

enum { CLIENTS_MAX = 256, IDLE_S = 10, CONNECTION_BYTES = 16 << 10 };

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
        return MHD_HTTP_OK;
    }
    if (strcmp(path, "/livez") == 0)
        return line_answer(body, MHD_HTTP_OK, "ok");
    if (strcmp(path, "/readyz") != 0)
        return line_answer(body, MHD_HTTP_NOT_FOUND, "not found; try /metrics, /livez or /readyz");
    return monitor->is_ready(monitor->user, &problem)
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
    const unsigned flags = MHD_USE_AUTO_INTERNAL_THREAD | MHD_USE_ITC |
                           (address == NULL ? MHD_USE_NO_LISTEN_SOCKET : 0);
    if (address != NULL)
        TRY(tcp_listen(address, &monitor->listener, diag));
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
