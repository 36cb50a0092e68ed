#include "programs/gateway/http/connection.h"

#include <gnutls/gnutls.h>
#include <microhttpd.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/http/bounds.h"
#include "runtime/tcp.h"

enum {
    LINGER_MS = 5000,
    STREAM_BLOCK_BYTES = 256,
    SIZED_BLOCK_BYTES = 128 << 10,
    ROOM_CHECK_MS = 250
};

void connection_suspend(struct connection *connection)
{
    if (!connection->hang_up.is_active) {
        connection_drop(connection);
        return;
    }
    connection->is_suspended = true;
    MHD_suspend_connection(connection->handle);
}

void connection_resume(struct connection *connection)
{
    connection->gateway->needs_run = true;
    if (connection->is_suspended)
        MHD_resume_connection(connection->handle);
    connection->is_suspended = false;
}

static void exchange_finish(struct exchange *exchange)
{
    exchange->phase = PHASE_DONE;
    exchange->on_drain = exchange->on_authenticated = exchange->on_empty = NULL;
    exchange->continuation = NULL;
}

void connection_drop(struct connection *connection)
{
    connection->is_dead = true;
    if (connection->exchange != NULL)
        exchange_finish(connection->exchange);
    tcp_abandon_output(connection->hang_up.fd);
    (void)shutdown(connection->hang_up.fd, SHUT_RDWR);
    connection_resume(connection);
}

void connection_expire(struct connection *connection)
{
    connection->is_expiring = true;
    loop_timer_start(&connection->gateway->loop, &connection->deadline, LINGER_MS);
}

/* libmicrohttpd cannot respond while it reads a request, and closing a socket with unread input
 * would discard the response. So this writes the response itself, and lets the library read on
 * until the client closes. */
static void early_send(struct exchange *exchange)
{
    struct connection *connection = exchange->connection;
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection->handle, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    struct buffer text = {0};
    char line[160];
    snprintf(line, sizeof line, "HTTP/1.1 %u %s\r\nConnection: close\r\nContent-Length: %zu\r\n",
             exchange->status, MHD_get_reason_phrase_for(exchange->status), exchange->out.size);
    text_append(&text, line);
    for (const struct reply_header *at = exchange->headers; at != NULL; at = at->next) {
        text_append(&text, at->name);
        text_append(&text, ": ");
        text_append(&text, at->value);
        text_append(&text, "\r\n");
    }
    text_append(&text, "\r\n");
    if (strcmp(exchange->method, "HEAD") != 0)
        buffer_append(&text, exchange->out.data, exchange->out.size);
    if (connection->tls == NULL)
        (void)send(connection->hang_up.fd, text.data, text.size, MSG_NOSIGNAL);
    else if (info != NULL && gnutls_record_send(info->tls_session, text.data, text.size) > 0)
        (void)gnutls_bye(info->tls_session, GNUTLS_SHUT_WR);
    buffer_done(&text);
    (void)shutdown(connection->hang_up.fd, SHUT_WR);
    connection->is_dead = true;
    connection_resume(connection); /* it may wait for its token's verification */
    loop_timer_start(&connection->gateway->loop, &connection->deadline, LINGER_MS);
}

static void response_queue(struct exchange *exchange, struct MHD_Response *response)
{
    struct connection *connection = exchange->connection;
    bool is_queued = response != NULL;
    for (const struct reply_header *at = exchange->headers; is_queued && at != NULL; at = at->next)
        is_queued = MHD_add_response_header(response, at->name, at->value) == MHD_YES;
    if (is_queued && connection->gateway->is_draining)
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONNECTION, "close");
    is_queued =
        is_queued && MHD_queue_response(connection->handle, exchange->status, response) == MHD_YES;
    if (response != NULL)
        MHD_destroy_response(response);
    if (is_queued)
        connection_resume(connection);
    else
        connection_drop(connection);
}

void response_send(struct exchange *exchange, unsigned status)
{
    struct gateway *gateway = exchange->request.gateway;
    const bool is_early = exchange->phase < PHASE_HANDLING || exchange->upload.is_incomplete;
    exchange->status = status;
    exchange_finish(exchange);
    if (exchange->part.parent != NULL) {
        exchange->part.on_response(&exchange->request);
        return;
    }
    if (is_early) {
        early_send(exchange);
        return;
    }
    if (!exchange->large.is_response) /* which only silence ends, as it does a stream */
        loop_timer_start(&gateway->loop, &exchange->connection->deadline,
                         gateway->config->idle_timeout_ms);
    response_queue(exchange, MHD_create_response_from_buffer(exchange->out.size, exchange->out.data,
                                                             MHD_RESPMEM_PERSISTENT));
}

void response_send_file(struct exchange *exchange, int fd, uint64_t size)
{
    struct gateway *gateway = exchange->request.gateway;
    struct MHD_Response *response = MHD_create_response_from_fd64(size, fd);
    if (response == NULL)
        close(fd);
    exchange->has_file = true;
    gateway->file_count++;
    exchange->status = MHD_HTTP_OK;
    exchange_finish(exchange);
    loop_timer_start(&gateway->loop, &exchange->connection->deadline,
                     gateway->config->idle_timeout_ms);
    response_queue(exchange, response);
}

static ssize_t stream_read(void *user, uint64_t position, char *out, size_t size_max)
{
    struct exchange *exchange = user;
    (void)position;
    if (exchange->out_sent == exchange->out.size && !exchange->out.is_failed) {
        const request_handler on_empty = exchange->on_empty;
        buffer_done(&exchange->out);
        share_release(&exchange->response_share);
        exchange->out_sent = 0;
        exchange->on_empty = NULL;
        if (on_empty != NULL)
            on_empty(&exchange->request);
    }
    if (exchange->connection->is_dead || exchange->out.is_failed)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    const size_t left = exchange->out.size - exchange->out_sent;
    if (left == 0 && exchange->phase == PHASE_DONE)
        return exchange->is_stream_complete ? MHD_CONTENT_READER_END_OF_STREAM
                                            : MHD_CONTENT_READER_END_WITH_ERROR;
    if (left == 0) {
        connection_suspend(exchange->connection);
        return 0;
    }
    const size_t size = left < size_max ? left : size_max;
    memcpy(out, exchange->out.data + exchange->out_sent, size);
    exchange->out_sent += size;
    return (ssize_t)size;
}

void stream_begin(struct exchange *exchange)
{
    if (exchange->phase != PHASE_HANDLING)
        return;
    exchange->status = MHD_HTTP_OK;
    exchange->phase = PHASE_STREAMING;
    struct MHD_Response *response = MHD_create_response_from_callback(
        MHD_SIZE_UNKNOWN, STREAM_BLOCK_BYTES, stream_read, exchange, NULL);
    /* With chunked encoding, the library would send a last chunk even in response to HEAD. */
    if (response != NULL && strcmp(exchange->method, "HEAD") == 0)
        (void)MHD_set_response_options(response, MHD_RF_HTTP_VERSION_1_0_ONLY, MHD_RO_END);
    response_queue(exchange, response);
}

void stream_begin_sized(struct exchange *exchange, uint64_t size)
{
    if (exchange->phase != PHASE_HANDLING)
        return;
    exchange->status = MHD_HTTP_OK;
    exchange->phase = PHASE_STREAMING;
    response_queue(exchange, MHD_create_response_from_callback(size, SIZED_BLOCK_BYTES, stream_read,
                                                               exchange, NULL));
}

void stream_flush(struct exchange *exchange, request_handler on_empty)
{
    if (exchange->phase != PHASE_STREAMING)
        return;
    exchange->on_empty = on_empty;
    bounds_response_force(exchange);
    connection_resume(exchange->connection);
}

static void room_check(struct timer *timer)
{
    struct exchange *exchange = timer->user;
    struct request *request = &exchange->request;
    if (exchange->phase != PHASE_STREAMING)
        return;
    if (request->gateway->is_draining) {
        stream_end(exchange, false);
    } else if (share_fits(request->holder, RESOURCE_RESPONSES, exchange->deferred.bytes)) {
        /* Otherwise all deferred streams would fetch their content for the same room. */
        share_force(&exchange->response_share, request->holder, RESOURCE_RESPONSES,
                    exchange->deferred.bytes);
        exchange->deferred.on_room(request);
    } else {
        loop_timer_start(request->loop, timer, ROOM_CHECK_MS);
    }
}

bool stream_defer(struct exchange *exchange, size_t bytes, request_handler on_room)
{
    struct request *request = &exchange->request;
    if (bytes <= SMALL_BYTES ||
        share_take(&exchange->response_share, request->holder, RESOURCE_RESPONSES, bytes))
        return false;
    share_release(&exchange->response_share);
    exchange->deferred.bytes = bytes;
    exchange->deferred.on_room = on_room;
    exchange->deferred.timer.fired = room_check;
    exchange->deferred.timer.user = exchange;
    loop_timer_start(request->loop, &exchange->deferred.timer, ROOM_CHECK_MS);
    return true;
}

void stream_end(struct exchange *exchange, bool is_complete)
{
    if (exchange->phase != PHASE_STREAMING)
        return;
    exchange->is_stream_complete = is_complete;
    bounds_response_force(exchange);
    exchange_finish(exchange);
    connection_resume(exchange->connection);
}
