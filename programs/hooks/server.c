#include "programs/hooks/server.h"

#include <errno.h>
#include <microhttpd.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/hooks/callback.h"
#include "programs/hooks/token.h"
#include "programs/hooks/webhook.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum {
    HEAD_BYTES_MAX = 32 << 10, /* with the library's buffers */
    BODY_BYTES_OWN = 64 << 10,
    SHARED_BYTES_MIN = 32 << 20,
    LARGEST_BODY_COUNT = 4,
    WRITE_TIMEOUT_MS = 30 * 1000,
    CLOSING_CONNECTIONS_MAX = 128, /* dropped, but their threads have not exited yet */
};

struct connection {
    int fd;
    struct tls *tls;
    uint64_t deadline_ms;
    bool is_answering; /* its request is complete, and the response is not sent yet */
    bool is_dropped;
    LIST_LINK(struct connection) link;
    size_t shared_bytes;

    /* Only the connection's own thread uses these. */
    struct endpoint *endpoint;
    struct buffer query, body;
    struct reply refusal; /* status 0: none */
    bool is_unread;       /* it was answered before its body */
};

static const struct reply too_large = {VERDICT_OVERSIZED, 413, "the body is too large"};
static const struct reply busy = {VERDICT_DEFERRED, MHD_HTTP_SERVICE_UNAVAILABLE,
                                  "the receiver is busy; retry later"};

/* ---- connections ---- */

/* Needs the mutex. The library closes the descriptor only after connection_free. */
static void connection_drop(struct server *server, struct connection *connection)
{
    if (connection->is_dropped)
        return;
    connection->is_dropped = true;
    LIST_REMOVE(&server->connections, connection, link);
    server->connection_count--;
    (void)shutdown(connection->fd, SHUT_RDWR);
}

static struct connection *connection_new(struct server *server, struct MHD_Connection *handle)
{
    const int fd = MHD_get_connection_info(handle, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    struct connection *connection = calloc(1, sizeof *connection);
    if (connection == NULL) {
        (void)shutdown(fd, SHUT_RDWR);
        return NULL;
    }
    connection->fd = fd;
    connection->deadline_ms = clock_monotonic_ms() + server->read_timeout_ms;
    if (server->tls != NULL)
        connection->tls = tls_attach(
            server->tls,
            MHD_get_connection_info(handle, MHD_CONNECTION_INFO_GNUTLS_SESSION)->tls_session);
    LIST_APPEND(&server->connections, connection, link);
    if (++server->connection_count > server->connections_max) {
        struct connection *oldest = server->connections.first;
        while (oldest->is_answering)
            oldest = oldest->link.next;
        connection_drop(server, oldest);
    }
    return connection;
}

static void connection_free(struct server *server, struct connection *connection)
{
    connection_drop(server, connection);
    tls_release(connection->tls);
    buffer_done(&connection->query);
    free(connection);
}

static void connection_changed(void *user, struct MHD_Connection *handle, void **context,
                               enum MHD_ConnectionNotificationCode code)
{
    struct server *server = user;
    pthread_mutex_lock(&server->mutex);
    if (code == MHD_CONNECTION_NOTIFY_STARTED)
        *context = connection_new(server, handle);
    else if (*context != NULL)
        connection_free(server, *context);
    pthread_mutex_unlock(&server->mutex);
}

void server_expire(struct server *server)
{
    const uint64_t now_ms = clock_monotonic_ms();
    pthread_mutex_lock(&server->mutex);
    for (struct connection *at = server->connections.first, *next; at != NULL; at = next) {
        next = at->link.next;
        if (!at->is_answering && at->deadline_ms <= now_ms)
            connection_drop(server, at);
    }
    pthread_mutex_unlock(&server->mutex);
}

/* ---- answers ---- */

/* Logs the configured path, never the request's, which can hold a callback token. Anyone can send
 * requests, so only rejections and doubts, which are verified, are logged more than once a
 * second. */
static void reply_note(struct endpoint *endpoint, struct reply reply, const char *reason)
{
    const uint64_t now_s = clock_wall_ms() / 1000;
    endpoint->counts[reply.verdict]++;
    if (reply.status == MHD_HTTP_OK && reply.verdict == VERDICT_SKIPPED && reason[0] != '\0')
        log_print("info", "acknowledged without effect at %s: %s", endpoint->path, reason);
    if (reply.status == MHD_HTTP_OK ||
        (atomic_exchange(&endpoint->logged_s[reply.verdict], now_s) == now_s &&
         reply.verdict != VERDICT_REJECTED && reply.verdict != VERDICT_DOUBTFUL))
        return;
    if (reply.verdict == VERDICT_OVERSIZED && endpoint->rule_count > 0)
        log_print("warn", "answered 413 at %s: the body exceeds %zu KiB; raise 'maxBodySize'",
                  endpoint->path, endpoint->body_bytes_max >> 10);
    else
        log_print("warn", "answered %u at %s: %s", reply.status, endpoint->path,
                  reason[0] != '\0' ? reason : reply.text);
}

/* Frees `content`. If it has a value, that is the body: a string as it is, otherwise as JSON. */
static enum MHD_Result reply_queue(struct MHD_Connection *handle, const struct endpoint *endpoint,
                                   struct reply reply, struct buffer *content)
{
    struct bytes text = bytes_string(reply.text);
    struct buffer body = {.limit = LARGE_BUFFER_BYTES_MAX};
    const bool is_json = content->size > 0 && !value_string(buffer_bytes(content), &text);
    if (is_json)
        json_write(buffer_bytes(content), JSON_COMPACT, &body);
    else
        buffer_append(&body, text.data, text.size);
    buffer_append(&body, "\n", content->size == 0);
    struct MHD_Response *response =
        body.is_failed || content->is_failed
            ? NULL
            : MHD_create_response_from_buffer(body.size, body.data, MHD_RESPMEM_MUST_COPY);
    buffer_done(&body);
    buffer_done(content);
    if (response == NULL)
        return MHD_NO;
    (void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE,
                                  is_json ? "application/json" : "text/plain");
    (void)MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    (void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONNECTION, "close");
    if (reply.verdict == VERDICT_DEFERRED || reply.verdict == VERDICT_DOUBTFUL)
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_RETRY_AFTER, "5");
    if (reply.status == MHD_HTTP_METHOD_NOT_ALLOWED)
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, "POST");
    /* Some senders send the login of their URL only when they are asked for it. */
    if (reply.status == MHD_HTTP_UNAUTHORIZED && token_can_be_password(&endpoint->scheme))
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_WWW_AUTHENTICATE,
                                      "Basic realm=\"webhooks\", charset=\"UTF-8\"");
    const enum MHD_Result result = MHD_queue_response(handle, reply.status, response);
    MHD_destroy_response(response);
    return result;
}

/* ---- requests ---- */

/* The library calls this before it decodes the target. Returns the request's first context. */
static void *target_seen(void *user, const char *target, struct MHD_Connection *handle)
{
    struct connection *connection =
        MHD_get_connection_info(handle, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    const char *mark = target != NULL ? strchr(target, '?') : NULL;
    (void)user;
    if (connection != NULL && mark != NULL)
        buffer_append(&connection->query, mark + 1, strlen(mark + 1));
    return NULL;
}

/* Returns the text to echo, or NULL. A request with a body is a delivery, whatever its query. */
static const char *challenge_of(const struct endpoint *endpoint, struct MHD_Connection *handle,
                                const char *length)
{
    if (endpoint == NULL || endpoint->challenge == NULL ||
        (length != NULL && strcmp(length, "0") != 0) ||
        MHD_lookup_connection_value(handle, MHD_HEADER_KIND, MHD_HTTP_HEADER_TRANSFER_ENCODING) !=
            NULL)
        return NULL;
    return MHD_lookup_connection_value(handle, MHD_GET_ARGUMENT_KIND, endpoint->challenge);
}

static enum MHD_Result head_take(const struct server *server, struct connection *connection,
                                 struct MHD_Connection *handle, const char *path,
                                 const char *method)
{
    const char *length =
        MHD_lookup_connection_value(handle, MHD_HEADER_KIND, MHD_HTTP_HEADER_CONTENT_LENGTH);
    struct reply reply = {VERDICT_UNVERIFIED, MHD_HTTP_NOT_FOUND, "not found"};
    connection->endpoint = config_endpoint(server->config, path);
    const char *challenge = challenge_of(connection->endpoint, handle, length);
    struct buffer content = {0};
    if (challenge != NULL) { /* not counted, because it proves nothing about the secret */
        reply.status = MHD_HTTP_OK;
        pack_text(&content, challenge);
    } else if (connection->endpoint != NULL) {
        if (strcmp(method, MHD_HTTP_METHOD_POST) != 0)
            reply = (struct reply){VERDICT_UNVERIFIED, MHD_HTTP_METHOD_NOT_ALLOWED, "use POST"};
        else if (length != NULL &&
                 strtoull(length, NULL, 10) > connection->endpoint->body_bytes_max)
            reply = too_large;
        else if (MHD_get_connection_values(handle, MHD_HEADER_KIND, NULL, NULL) > POST_HEADERS_MAX)
            reply = (struct reply){VERDICT_UNVERIFIED, 431, "the request has too many headers"};
        else
            return MHD_YES;
        reply_note(connection->endpoint, reply, "");
    }
    connection->is_unread = true;
    return reply_queue(handle, connection->endpoint, reply, &content);
}

/* Makes the connection's share of the budget fit a body of that size, or else frees the body. That
 * is one step, because otherwise all concurrent senders could find the budget used up. */
static bool share_set(struct server *server, struct connection *connection, size_t body_bytes)
{
    const size_t share = body_bytes > BODY_BYTES_OWN ? body_bytes - BODY_BYTES_OWN : 0;
    pthread_mutex_lock(&server->mutex);
    server->shared_bytes -= connection->shared_bytes;
    const bool fits = server->shared_bytes + share <= server->shared_bytes_max;
    if (!fits)
        buffer_done(&connection->body);
    connection->shared_bytes = fits ? share : 0;
    server->shared_bytes += connection->shared_bytes;
    pthread_mutex_unlock(&server->mutex);
    return fits;
}

static void body_free(struct server *server, struct connection *connection)
{
    buffer_done(&connection->body);
    (void)share_set(server, connection, 0);
}

/* The library cannot answer in the middle of a body, so the rest of a refused one is discarded. */
static void part_take(struct server *server, struct connection *connection, struct bytes part)
{
    const size_t size = connection->body.size + part.size;
    if (connection->refusal.status != 0)
        return;
    if (size <= connection->endpoint->body_bytes_max && share_set(server, connection, size))
        buffer_append(&connection->body, part.data, part.size);
    if (connection->body.size == size)
        return;
    connection->refusal = size > connection->endpoint->body_bytes_max ? too_large : busy;
    body_free(server, connection);
}

static enum MHD_Result header_add(void *user, enum MHD_ValueKind kind, const char *name,
                                  const char *value)
{
    struct post *post = user;
    (void)kind;
    post->headers[post->header_count++] = (struct post_header){name, value != NULL ? value : ""};
    return post->header_count < POST_HEADERS_MAX ? MHD_YES : MHD_NO;
}

static bool answering_start(struct server *server, struct connection *connection,
                            bool *may_wait_out)
{
    pthread_mutex_lock(&server->mutex);
    const bool may_start =
        !connection->is_dropped && server->answering_count < (server->connections_max + 1) / 2;
    connection->is_answering = may_start;
    server->answering_count += may_start;
    *may_wait_out = server->answering_count <= (server->connections_max + 3) / 4;
    pthread_mutex_unlock(&server->mutex);
    return may_start;
}

static enum MHD_Result request_answer(struct server *server, struct connection *connection,
                                      struct MHD_Connection *handle, const char *path)
{
    struct post post = {.body = buffer_bytes(&connection->body),
                        .query = buffer_bytes(&connection->query)};
    struct pawl_diag diag = {0};
    struct buffer content = {.limit = LARGE_BUFFER_BYTES_MAX};
    struct reply reply = connection->refusal.status != 0 ? connection->refusal : busy;
    if (connection->refusal.status == 0 && !connection->query.is_failed &&
        answering_start(server, connection, &post.may_wait)) {
        (void)MHD_get_connection_values(handle, MHD_HEADER_KIND, header_add, &post);
        reply = connection->endpoint == server->config->callbacks
                    ? callback_answer(server->pawl, path + sizeof CALLBACKS_PATH, &post, &diag)
                    : webhook_answer(connection->endpoint->pawl, connection->endpoint, &post,
                                     &content, &diag);
    }
    reply_note(connection->endpoint, reply, diag.text);
    return reply_queue(handle, connection->endpoint, reply, &content);
}

/* The library calls this with the head, with each part of the body, and after the last one. */
static enum MHD_Result request_advanced(void *user, struct MHD_Connection *handle, const char *path,
                                        const char *method, const char *version, const char *part,
                                        size_t *part_size, void **context)
{
    struct connection *connection = *context;
    (void)version;
    if (connection == NULL) {
        *context =
            MHD_get_connection_info(handle, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
        ((struct server *)user)->request_count += *context != NULL;
        return *context != NULL ? head_take(user, *context, handle, path, method) : MHD_NO;
    }
    if (*part_size == 0)
        return request_answer(user, connection, handle, path);
    part_take(user, connection, bytes_of(part, *part_size));
    *part_size = 0;
    return MHD_YES;
}

/* Closing a socket with unread input resets it, and a sender that is still writing would miss the
 * response. Returns when the sender closes the connection, or when the server drops it. */
static void input_discard(int fd)
{
    char unused[16 << 10];
    ssize_t count;
    (void)shutdown(fd, SHUT_WR);
    do {
        (void)poll(&(struct pollfd){fd, POLLIN, 0}, 1, -1);
        count = recv(fd, unused, sizeof unused, MSG_DONTWAIT);
    } while (count > 0 || (count < 0 && (errno == EAGAIN || errno == EINTR)));
}

static void request_ended(void *user, struct MHD_Connection *handle, void **context,
                          enum MHD_RequestTerminationCode code)
{
    struct server *server = user;
    struct connection *connection = *context;
    (void)handle;
    if (connection == NULL)
        return;
    *context = NULL;
    body_free(server, connection);
    pthread_mutex_lock(&server->mutex);
    server->answering_count -= connection->is_answering;
    connection->is_answering = false;
    server->request_count--;
    pthread_mutex_unlock(&server->mutex);
    if (connection->is_unread && code == MHD_REQUEST_TERMINATED_COMPLETED_OK)
        input_discard(connection->fd);
}

/* ---- the server ---- */

enum pawl_error server_open(struct server *server, struct pawl_diag *diag)
{
    const bool has_tls = server->tls != NULL;
    server->shared_bytes_max = SHARED_BYTES_MIN;
    for (size_t i = 0; i < server->config->endpoint_count; i++) {
        const size_t needed = LARGEST_BODY_COUNT * server->config->endpoints[i].body_bytes_max;
        if (needed > server->shared_bytes_max)
            server->shared_bytes_max = needed;
    }
    tcp_bound_output(server->listener.fd, WRITE_TIMEOUT_MS);
    /* clang-format off */
    server->daemon = MHD_start_daemon(
        MHD_USE_POLL_INTERNAL_THREAD | MHD_USE_THREAD_PER_CONNECTION | MHD_USE_ITC |
            (has_tls ? MHD_USE_TLS : 0), 0, NULL, NULL,
        request_advanced, server,
        MHD_OPTION_LISTEN_SOCKET, server->listener.fd,
        MHD_OPTION_NOTIFY_CONNECTION, connection_changed, server,
        MHD_OPTION_NOTIFY_COMPLETED, request_ended, server,
        MHD_OPTION_URI_LOG_CALLBACK, target_seen, NULL,
        MHD_OPTION_STRICT_FOR_CLIENT, 1,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)HEAD_BYTES_MAX,
        MHD_OPTION_CONNECTION_LIMIT, server->connections_max + CLOSING_CONNECTIONS_MAX,
        has_tls ? MHD_OPTION_HTTPS_CERT_CALLBACK : MHD_OPTION_END, tls_certificate_refuse,
        MHD_OPTION_HTTPS_PRIORITIES, tls_priorities,
        MHD_OPTION_END);
    /* clang-format on */
    return server->daemon != NULL ? PAWL_OK
                                  : diag_fail(diag, PAWL_E_IO, "cannot start the HTTP server on %s",
                                              server->listener.address);
}

void server_certificate_take(struct server *server, struct tls *tls)
{
    pthread_mutex_lock(&server->mutex);
    tls_release(server->tls);
    server->tls = tls;
    pthread_mutex_unlock(&server->mutex);
}

bool server_drain(struct server *server)
{
    /* The library's thread may still poll the listener, so it is only closed after that exits. */
    if (!server->is_stopping && MHD_quiesce_daemon(server->daemon) >= 0)
        (void)shutdown(server->listener.fd, SHUT_RDWR);
    server->is_stopping = true;
    return server->request_count == 0;
}

void server_close(struct server *server)
{
    if (server->daemon != NULL)
        MHD_stop_daemon(server->daemon);
    if (server->is_stopping)
        close(server->listener.fd);
    server_certificate_take(server, NULL);
}
