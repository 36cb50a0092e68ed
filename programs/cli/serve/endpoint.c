#include "programs/cli/serve/endpoint.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <unistd.h>

#include "programs/cli/process/thread.h"
#include "programs/common/shell/session.h"
#include "proto/text/json.h"
#include "runtime/log_writer.h"
#include "runtime/prometheus.h"
#include "runtime/tcp.h"

enum { CLIENTS_MAX = 64, TIMEOUT_S = 20, REQUEST_BYTES_MAX = 16 << 10, RETRY_MS = 100 };

static struct status *served;
static struct tcp_listener listener;
static _Atomic unsigned client_count;

struct exchange {
    int fd;
    const char *query; /* without the question mark; may be empty */
    struct part_status parts[STATUSES_MAX];
    size_t count;
    struct buffer body;
};

static void put(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static void metrics_write(struct exchange *exchange)
{
    const struct part_status *parts = exchange->parts, *end = parts + exchange->count;
    struct buffer *out = &exchange->body, page = {0};
    struct prometheus_merge merge = {0};
    prometheus_family(out, "pawl_part_up", "gauge", "1 if the part runs and answered this scrape");
    for (const struct part_status *part = parts; part < end; part++) {
        buffer_reset(&page);
        const bool is_up = part->address[0] != '\0' ? part_get(part, "/metrics", &page)
                                                    : part->state != PART_FAILED;
        if (is_up)
            prometheus_merge_add(&merge, buffer_bytes(&page), "part", part->name);
        prometheus_sample(out, "pawl_part_up", LABELS("part", part->name), is_up);
    }
    buffer_done(&page);
    prometheus_family(out, "pawl_part_ready", "gauge", "1 if the part is ready");
    for (const struct part_status *part = parts; part < end; part++)
        prometheus_sample(out, "pawl_part_ready", LABELS("part", part->name),
                          part->state == PART_READY);
    prometheus_family(out, "pawl_part_restarts_total", "counter", "Unexpected exits of the part");
    for (const struct part_status *part = parts; part < end; part++)
        prometheus_sample(out, "pawl_part_restarts_total", LABELS("part", part->name),
                          part->restarts);
    prometheus_single(out, "pawl_serve_reload_rejected", "gauge",
                      "1 if the last reload was rejected", NULL, served->is_reload_rejected);
    prometheus_single(out, "pawl_serve_file_differs", "gauge",
                      "1 if this machine's file is not the revision in force", NULL,
                      served->is_file_outdated);
    prometheus_single(out, "pawl_serve_maintenance", "gauge", "1 if this machine is in maintenance",
                      NULL, served->maintenance != MAINTENANCE_OFF);
    prometheus_single(out, "pawl_serve_log_lines_lost_total", "counter",
                      "Log lines lost because standard error was blocked or failed", NULL,
                      (double)log_writer_lost_count());
    if (served->backup_max_age_s > 0) {
        prometheus_single(out, "pawl_backup_max_age_seconds", "gauge",
                          "Twice the interval of backups", NULL, (double)served->backup_max_age_s);
        prometheus_single(out, "pawl_backup_success_timestamp_seconds", "gauge",
                          "Time of the newest backup, or 0", NULL, (double)served->backup_time_s);
    }
    prometheus_merge_finish(&merge, out);
}

static void parts_write(struct exchange *exchange)
{
    struct buffer value = {0};
    pack_array(&value, (uint32_t)exchange->count);
    for (size_t i = 0; i < exchange->count; i++) {
        const struct part_status *part = &exchange->parts[i];
        pack_map(&value, 5);
        pack_pair_string(&value, "name", bytes_string(part->name));
        pack_pair_string(&value, "state", bytes_string(part_state_name(part->state)));
        pack_pair_unsigned(&value, "pid", (uint64_t)part->pid);
        pack_pair_unsigned(&value, "restarts", part->restarts);
        pack_pair_string(&value, "problem", bytes_string(part->problem));
    }
    if (!value.is_failed)
        json_write(buffer_bytes(&value), JSON_COMPACT, &exchange->body);
    put(&exchange->body, "\n");
    buffer_done(&value);
}

/* The gateway and the webhooks keep serving the connections that a balancer has already made. */
static bool is_withdrawn(const char *name)
{
    if (served->maintenance == MAINTENANCE_OFF)
        return false;
    return name == NULL || (!served->is_only_machine &&
                            (strcmp(name, "gateway") == 0 || strcmp(name, "hooks") == 0));
}

/* `parameter` is a name, or a name with its value. */
static bool query_has(const char *query, const char *parameter)
{
    const size_t size = strlen(parameter);
    for (const char *at = query; (at = strstr(at, parameter)) != NULL; at += size)
        if ((at == query || at[-1] == '&') && strchr("&=", at[size]) != NULL)
            return true;
    return false;
}

/* Adds the query to the parameters of the regular probe. Returns whether the node is ready. */
static bool node_ask(const struct part_status *node, const char *query, struct buffer *checks)
{
    /* caught_up repeats these two checks, so it would undo their exclusion. */
    const bool may_lag =
        query_has(query, "exclude=replication") || query_has(query, "exclude=leader");
    char path[REQUEST_BYTES_MAX + 64];
    snprintf(path, sizeof path, "/readyz?%s%s%s", may_lag ? "" : "include=caught_up&",
             served->maintenance == MAINTENANCE_OFF ? "" : "exclude=drain&", query);
    return part_get(node, path, checks);
}

/* Writes the part's state if it is not ready, or with ?verbose. Returns whether it is ready. */
static bool part_write(struct exchange *exchange, const struct part_status *part)
{
    struct buffer *out = &exchange->body, checks = {0};
    bool is_ready = part->state == PART_READY;
    const char *state = part->problem[0] != '\0' ? part->problem : part_state_name(part->state);
    if (exchange->query[0] != '\0' && strcmp(part->name, "node") == 0 && part->pid != 0 &&
        part->state != PART_STOPPING) {
        is_ready = node_ask(part, exchange->query, &checks);
        state = is_ready ? "ready" : checks.size > 0 ? "unready" : "no answer";
    }

    if (!is_ready || query_has(exchange->query, "verbose")) {
        put(out, part->name);
        put(out, ": ");
        put(out, state);
        put(out, "\n");
        buffer_append(out, checks.data, checks.size);
    }
    buffer_done(&checks);
    return is_ready;
}

/* `name` is NULL for all parts. Returns the HTTP status, as the next function does. */
static const char *readiness_write(struct exchange *exchange, const char *name)
{
    bool is_known = name == NULL;
    if (served->is_stopping || exchange->count == 0)
        put(&exchange->body, served->is_stopping ? "stopping\n" : "starting\n");
    else if (is_withdrawn(name))
        put(&exchange->body, "in maintenance\n");
    bool is_ready = exchange->body.size == 0;
    for (size_t i = 0; i < exchange->count; i++) {
        const struct part_status *part = &exchange->parts[i];
        if (name != NULL && strcmp(name, part->name) != 0)
            continue;
        is_known = true;
        is_ready &= part_write(exchange, part);
    }
    if (!is_ready)
        return "503 Service Unavailable";
    put(&exchange->body, is_known ? "ok\n" : "no such part; see /parts\n");
    return is_known ? "200 OK" : "404 Not Found";
}

static const char *path_answer(struct exchange *exchange, const char *path)
{
    exchange->count = status_copy(served, exchange->parts);
    if (strcmp(path, "/readyz") == 0 || strncmp(path, "/readyz/", 8) == 0)
        return readiness_write(exchange, path[7] == '/' ? path + 8 : NULL);
    if (strcmp(path, "/metrics") == 0) {
        metrics_write(exchange);
    } else if (strcmp(path, "/parts") == 0) {
        parts_write(exchange);
    } else if (strcmp(path, "/livez") == 0) {
        put(&exchange->body, "ok\n");
    } else {
        put(&exchange->body, "not found; try /metrics, /livez, /readyz or /parts\n");
        return "404 Not Found";
    }
    return exchange->body.is_failed ? "500 Internal Server Error" : "200 OK";
}

static void request_answer(struct exchange *exchange, char *request)
{
    const char *method = strsep(&request, " ");
    char *target = strsep(&request, " \r\n");
    const char *path = strsep(&target, "?");
    const bool is_get = strcmp(method, "GET") == 0;
    const struct timeval timeout = {.tv_sec = TIMEOUT_S};
    if (path == NULL)
        return;
    exchange->query = target != NULL ? target : "";
    const char *status = is_get || strcmp(method, "HEAD") == 0 ? path_answer(exchange, path)
                                                               : "405 Method Not Allowed";
    (void)setsockopt(exchange->fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    dprintf(exchange->fd,
            "HTTP/1.1 %s\r\nContent-Type: %s\r\nContent-Length: %zu\r\nAllow: GET, HEAD\r\n"
            "X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n",
            status, strcmp(path, "/parts") == 0 ? "application/json" : PROMETHEUS_CONTENT_TYPE,
            exchange->body.size);
    if (is_get)
        (void)send(exchange->fd, exchange->body.data, exchange->body.size, MSG_NOSIGNAL);
}

static void *client_serve(void *self)
{
    struct exchange *exchange = self;
    struct buffer request = {.limit = REQUEST_BYTES_MAX};
    if (socket_read(exchange->fd, "\r\n\r\n", TIMEOUT_S * 1000, &request)) {
        request.data[request.size - 1] = '\0';
        request_answer(exchange, (char *)request.data);
    }
    close(exchange->fd);
    buffer_done(&request);
    buffer_done(&exchange->body);
    free(exchange);
    client_count--;
    return NULL;
}

static bool client_accept(void)
{
    pthread_t thread;
    const int fd = accept4(listener.fd, NULL, NULL, SOCK_CLOEXEC);
    if (fd < 0)
        return false;
    struct exchange *exchange = calloc(1, sizeof *exchange);
    client_count++;
    if (exchange != NULL) {
        exchange->fd = fd;
        if (pthread_create(&thread, NULL, client_serve, exchange) == 0)
            return pthread_detach(thread) == 0;
    }
    client_count--;
    free(exchange);
    close(fd);
    return false;
}

static void *clients_accept(void *unused)
{
    for (;;)
        if (client_count >= CLIENTS_MAX || !client_accept())
            pause_ms(RETRY_MS);
    return unused;
}

enum pawl_error endpoint_open(struct status *status, const char *address, struct pawl_diag *diag)
{
    served = status;
    TRY(tcp_listen(address, &listener, diag));
    tcp_bound_output(listener.fd, TIMEOUT_S * 1000);
    return thread_start_detached(clients_accept, NULL) == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
}
