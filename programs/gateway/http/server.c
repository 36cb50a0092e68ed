#include "programs/gateway/http/server.h"

#include <arpa/inet.h>
#include <limits.h>
#include <microhttpd.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/common/tls/tls.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/call.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/http/dispatch.h"
#include "programs/gateway/http/handshake.h"
#include "programs/gateway/http/listener.h"
#include "runtime/tcp.h"

enum {
    CONNECTION_BYTES = 16 << 10, /* the head of a request, 64 bytes per line, and buffers */
};

static void deadline_fired(struct timer *timer)
{
    struct connection *connection = timer->user;
    struct exchange *exchange = connection->exchange;
    if (exchange != NULL && exchange->phase < PHASE_HANDLING)
        request_fail_with(&exchange->request,
                          &(struct problem){.error = PAWL_E_BUSY,
                                            .status = MHD_HTTP_REQUEST_TIMEOUT,
                                            .detail = "the request was not received in time"});
    else
        connection_drop(connection);
}

static void socket_ready(struct watch *watch, uint32_t events)
{
    struct connection *connection = watch->user;
    if ((events & ~(uint32_t)(EPOLLIN | EPOLLOUT)) == 0) {
        handshake_continue(connection);
        return;
    }
    loop_unwatch(&connection->gateway->loop, watch);
    /* Otherwise the library notices by itself, or connection_suspend does. */
    if (connection->is_suspended)
        connection_drop(connection);
}

static void address_write(const struct sockaddr *address, char out[INET6_ADDRSTRLEN])
{
    const void *bytes = address->sa_family == AF_INET6
                            ? (const void *)&((const struct sockaddr_in6 *)address)->sin6_addr
                            : (const void *)&((const struct sockaddr_in *)address)->sin_addr;
    (void)inet_ntop(address->sa_family, bytes, out, INET6_ADDRSTRLEN);
}

/* Returns NULL without memory. Such a connection gets no certificate and no answer. */
static struct connection *connection_new(struct gateway *gateway, struct MHD_Connection *handle)
{
    const struct config *config = gateway->config;
    struct connection *connection = malloc(sizeof *connection);
    if (connection == NULL)
        return NULL;
    const int fd = MHD_get_connection_info(handle, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    *connection =
        (struct connection){.gateway = gateway,
                            .handle = handle,
                            .hang_up = {.fd = fd, .ready = socket_ready, .user = connection},
                            .deadline = {.fired = deadline_fired, .user = connection}};
    gateway->connection_count++;
    bounds_connection_add(connection);
    address_write(MHD_get_connection_info(handle, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr,
                  connection->address);
    if (gateway->tls != NULL)
        connection->tls = tls_attach(
            gateway->tls,
            MHD_get_connection_info(handle, MHD_CONNECTION_INFO_GNUTLS_SESSION)->tls_session);
    connection->is_dead = loop_watch(&gateway->loop, &connection->hang_up, EPOLLRDHUP) != PAWL_OK;
    if (gateway->tls != NULL)
        handshake_continue(connection);
    loop_timer_start(&gateway->loop, &connection->deadline, config->read_timeout_ms);
    return connection;
}

static void connection_changed(void *user, struct MHD_Connection *handle, void **context,
                               enum MHD_ConnectionNotificationCode code)
{
    struct gateway *gateway = user;
    struct connection *connection = *context;
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
        *context = connection_new(gateway, handle);
    } else if (connection != NULL) {
        loop_unwatch(&gateway->loop, &connection->hang_up);
        loop_timer_stop(&gateway->loop, &connection->deadline);
        handshake_end(connection);
        bounds_connection_remove(connection);
        tls_release(connection->tls);
        gateway->connection_count--;
        free(connection);
    }
}

/* The library copies the first Cookie header and makes a record of each cookie, which exhausts the
 * connection's memory. It gets an empty one instead. That value must lie in the read buffer: from
 * version 1.0 on, the library reuses the space after the last value. */
static void cookies_hide(struct MHD_Connection *handle, const char *target)
{
    (void)MHD_set_connection_value(handle, MHD_HEADER_KIND, MHD_HTTP_HEADER_COOKIE,
                                   target + strlen(target));
}

static void *request_began(void *user, const char *target, struct MHD_Connection *handle)
{
    struct gateway *gateway = user;
    struct connection *connection =
        MHD_get_connection_info(handle, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    if (connection == NULL || connection->is_dead || target == NULL)
        return NULL;
    bounds_connection_renew(connection);
    connection->is_expiring = false;
    loop_timer_start(&gateway->loop, &connection->deadline, gateway->config->read_timeout_ms);
    cookies_hide(handle, target);
    connection->exchange = exchange_new(connection, target);
    return connection->exchange;
}

/* The library calls this with the head, with each part of the body, when the request is complete,
 * and after a resumption without a response. */
static enum MHD_Result request_advanced(void *user, struct MHD_Connection *handle, const char *path,
                                        const char *method, const char *version, const char *part,
                                        size_t *part_size, void **context)
{
    struct gateway *gateway = user;
    struct exchange *exchange = *context;
    (void)handle, (void)path, (void)version;
    if (exchange == NULL)
        return MHD_NO;
    struct connection *connection = exchange->connection;
    if (exchange->phase == PHASE_HEAD) {
        exchange_take_head(exchange, method);
        if (exchange->upload.is_streamed) {
            loop_timer_stop(&gateway->loop, &connection->deadline);
            exchange_dispatch(exchange);
        }
        return MHD_YES;
    }
    if (*part_size > 0) {
        if (exchange_take_body(exchange, bytes_of(part, *part_size)))
            *part_size = 0;
        else
            connection_suspend(connection);
        return MHD_YES;
    }
    if (exchange->upload.is_streamed && exchange->phase == PHASE_HANDLING) {
        exchange->upload.is_incomplete = false;
        if (exchange->upload.on_part != NULL)
            (void)exchange->upload.on_part(&exchange->request, bytes_of(NULL, 0));
    }
    if (exchange->phase == PHASE_BODY) {
        loop_timer_stop(&gateway->loop, &connection->deadline);
        exchange_dispatch(exchange);
    }
    if (exchange->phase == PHASE_HANDLING)
        connection_suspend(connection);
    return connection->is_dead ? MHD_NO : MHD_YES;
}

static void request_ended(void *user, struct MHD_Connection *handle, void **context,
                          enum MHD_RequestTerminationCode code)
{
    struct gateway *gateway = user;
    struct exchange *exchange = *context;
    (void)handle, (void)code;
    if (exchange == NULL)
        return;
    struct connection *connection = exchange->connection;
    connection->exchange = *context = NULL;
    exchange_free(exchange);
    if (!connection->is_expiring)
        loop_timer_start(&gateway->loop, &connection->deadline, gateway->config->idle_timeout_ms);
}

/* The router decodes each segment after it has split the path. */
static size_t escapes_keep(void *user, struct MHD_Connection *handle, char *text)
{
    (void)user, (void)handle;
    return strlen(text);
}

static void daemon_ready(struct watch *watch, uint32_t events)
{
    struct gateway *gateway = watch->user;
    (void)events;
    gateway->needs_run = true;
}

enum pawl_error server_open(struct gateway *gateway, struct pawl_diag *diag)
{
    const struct config *config = gateway->config;
    const bool has_tls = gateway->tls != NULL;
    /* Ends a stream whose client has stopped reading. Otherwise the deadline comes first. */
    const unsigned silence_s =
        (config->idle_timeout_ms > config->read_timeout_ms ? config->idle_timeout_ms
                                                           : config->read_timeout_ms) /
            1000 +
        2;
    int fd = -1;
    TRY(http_listen(gateway, &fd, diag));
    tcp_bound_output(fd, silence_s * 1000);
    /* clang-format off */
    gateway->daemon = MHD_start_daemon(
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | (has_tls ? MHD_USE_TLS : 0), 0, NULL, NULL,
        request_advanced, gateway,
        MHD_OPTION_LISTEN_SOCKET, fd,
        MHD_OPTION_NOTIFY_CONNECTION, connection_changed, gateway,
        MHD_OPTION_URI_LOG_CALLBACK, request_began, gateway,
        MHD_OPTION_NOTIFY_COMPLETED, request_ended, gateway,
        MHD_OPTION_UNESCAPE_CALLBACK, escapes_keep, NULL,
        MHD_OPTION_STRICT_FOR_CLIENT, 1,
        MHD_OPTION_SIGPIPE_HANDLED_BY_APP, 1,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        (size_t)CONNECTION_BYTES + (config->sso_address != NULL ? JWT_BYTES_MAX : 0),
        MHD_OPTION_CONNECTION_LIMIT, config->connections_max + SURPLUS_CONNECTIONS,
        MHD_OPTION_CONNECTION_TIMEOUT, silence_s,
        has_tls ? MHD_OPTION_HTTPS_CERT_CALLBACK : MHD_OPTION_END, tls_certificate_refuse,
        MHD_OPTION_HTTPS_PRIORITIES, tls_priorities,
        MHD_OPTION_END);
    /* clang-format on */
    if (gateway->daemon == NULL)
        return diag_fail(diag, PAWL_E_IO, "cannot start the HTTP server on %s", config->listen);
    gateway->daemon_watch = (struct watch){
        .fd = MHD_get_daemon_info(gateway->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd,
        .ready = daemon_ready,
        .user = gateway};
    return loop_watch(&gateway->loop, &gateway->daemon_watch, EPOLLIN);
}

int server_timeout_ms(struct gateway *gateway)
{
    MHD_UNSIGNED_LONG_LONG timeout_ms = 0;
    if (!gateway->needs_run && MHD_get_timeout(gateway->daemon, &timeout_ms) == MHD_NO)
        return -1;
    gateway->needs_run = timeout_ms == 0;
    return timeout_ms < INT_MAX ? (int)timeout_ms : INT_MAX;
}

/* Returns whether the connection has a request that no handler has seen. */
static bool has_unhandled_request(const struct connection *connection)
{
    const struct exchange *exchange = connection->exchange;
    return exchange != NULL && !connection->is_dead &&
           (exchange->phase < PHASE_HANDLING ||
            (exchange->phase == PHASE_HANDLING && exchange->use.is_waiting));
}

static void anonymous_evict(struct gateway *gateway)
{
    for (struct connection *at; (at = bounds_connection_evict(gateway)) != NULL;) {
        if (has_unhandled_request(at)) {
            at->exchange->phase = PHASE_BODY; /* so that the response is written immediately */
            request_fail_with(
                &at->exchange->request,
                &(struct problem){.error = PAWL_E_BUSY,
                                  .status = MHD_HTTP_TOO_MANY_REQUESTS,
                                  .detail = "the gateway has reached its connection limit for "
                                            "unauthenticated clients; retry later"});
        }
        connection_drop(at);
    }
}

void server_run(struct gateway *gateway)
{
    if (!gateway->needs_run)
        return;
    gateway->needs_run = false;
    (void)MHD_run(gateway->daemon);
    anonymous_evict(gateway);
    handshakes_suspend(gateway);
}

void server_drain(struct gateway *gateway)
{
    (void)MHD_run(gateway->daemon); /* accepts what is already connected */
    const int fd = MHD_quiesce_daemon(gateway->daemon);
    if (fd >= 0)
        close(fd);
    gateway->is_draining = true;
    for (struct exchange *at = gateway->exchanges.first; at != NULL; at = at->link.next)
        call_drain(at);
}

void server_close(struct gateway *gateway)
{
    if (gateway->daemon == NULL)
        return;
    /* The library cannot stop while a connection is suspended. */
    for (struct exchange *at = gateway->exchanges.first; at != NULL; at = at->link.next)
        connection_drop(at->connection);
    for (struct connection *at = gateway->handshakes.first; at != NULL; at = at->link.next)
        connection_drop(at);
    (void)MHD_run(gateway->daemon);
    loop_unwatch(&gateway->loop, &gateway->daemon_watch);
    MHD_stop_daemon(gateway->daemon);
    gateway->daemon = NULL;
    exchanges_free_spare(gateway);
}
