#include "wire/connection.h"

#include <assert.h>
#include <stdlib.h>

#include "wire/now.h"

/* A larger output buffer is given back when little is written. */
enum { BUFFER_BYTES_KEPT = 256 << 10 };

static void receive_done(void *self);
static void send_done(void *self);
static void connection_bury(struct reap_item *item);
static void greet(void *self);

struct connection *connection_new(struct wire *wire, uint64_t tag)
{
    struct connection *connection = calloc(1, sizeof *connection);
    if (connection == NULL)
        return NULL;
    connection->reap_item.reap = connection_bury;
    connection->greeting = (struct greeting){.greet = greet, .user = connection};
    connection->wire = wire;
    connection->number = atomic_fetch_add(&wire->number_next, 1);
    connection->tag = tag;
    if (nng_aio_alloc(&connection->receive, receive_done, connection) != 0 ||
        nng_aio_alloc(&connection->send, send_done, connection) != 0) {
        nng_aio_free(connection->receive);
        free(connection);
        return NULL;
    }
    nng_aio_set_timeout(connection->receive, NNG_DURATION_INFINITE);
    nng_aio_set_timeout(connection->send, NNG_DURATION_INFINITE);
    pthread_mutex_init(&connection->mutex, NULL);
    pthread_mutex_lock(&wire->mutex);
    LIST_PREPEND(&wire->all, connection, link);
    pthread_mutex_unlock(&wire->mutex);
    return connection;
}

void connection_free(struct connection *connection)
{
    struct wire *wire = connection->wire;
    assert(connection->stream == NULL && connection->dial == NULL);
    pthread_mutex_lock(&wire->mutex);
    LIST_REMOVE(&wire->all, connection, link);
    pthread_mutex_unlock(&wire->mutex);
    nng_aio_free(connection->receive);
    nng_aio_free(connection->send);
    free(connection->block);
    seal_free(connection->seal);
    buffer_done(&connection->staged);
    buffer_done(&connection->waiting);
    buffer_done(&connection->writing);
    pthread_mutex_destroy(&connection->mutex);
    free(connection);
}

void connection_reap(struct connection *connection)
{
    assert(connection->is_down && connection->dial == NULL);
    reaper_take(&connection->wire->reaper, &connection->reap_item);
}

/* On the reaper's thread. */
static void connection_bury(struct reap_item *item)
{
    struct connection *connection = (struct connection *)item;
    nng_aio_stop(connection->receive);
    nng_aio_stop(connection->send);
    if (connection->wire->has_greeter)
        greeter_leave(&connection->wire->greeter, &connection->greeting);
    pthread_mutex_lock(&connection->mutex);
    nng_stream *stream = connection->stream;
    connection->stream = NULL;
    bool is_silent = connection->is_silent;
    pthread_mutex_unlock(&connection->mutex);
    if (stream != NULL)
        nng_stream_free(stream);
    nng_aio_free(connection->receive);
    nng_aio_free(connection->send);
    connection->receive = connection->send = NULL;
    atomic_fetch_sub(&connection->wire->connection_count, 1);
    if (is_silent)
        connection_free(connection);
    else
        notices_add(&connection->wire->notices, connection, NOTICE_CLOSED);
}

void connection_start(struct connection *connection, nng_stream *stream, enum notice notice)
{
    connection->stream = stream;
    notices_add(&connection->wire->notices, connection, notice);
}

void connection_down(struct connection *connection, const char *reason)
{
    if (connection->is_down)
        return;
    connection->is_down = true;
    connection->reason = reason;
    if (connection->stream != NULL)
        nng_stream_close(connection->stream);
    if (connection->dial != NULL)
        nng_aio_cancel(connection->dial);
    else
        connection_reap(connection);
}

void connection_fail(struct connection *connection, const char *reason)
{
    pthread_mutex_lock(&connection->mutex);
    connection_down(connection, reason);
    pthread_mutex_unlock(&connection->mutex);
}

/* On the greeter's thread. */
static void greet(void *self)
{
    struct connection *connection = self;
    seal_greet(connection->seal);
    notices_add(&connection->wire->notices, connection, NOTICE_GREETED);
}

bool connection_is_met(const struct connection *connection)
{
    return connection->seal != NULL && connection->seal->state == SEAL_MET;
}

static void receive_done(void *self)
{
    struct connection *connection = self;
    const int result = nng_aio_result(connection->receive);
    if (result == 0) {
        connection->received_bytes = nng_aio_count(connection->receive);
        notices_add(&connection->wire->notices, connection, NOTICE_RECEIVED);
    } else {
        connection_fail(connection, result_text(result));
    }
}

/* Output */

/* A large buffer is kept while most of it is used: to give it back each time would be to have its
 * pages cleared again each time. */
static void buffer_written(struct buffer *buffer)
{
    if (buffer->capacity > BUFFER_BYTES_KEPT && buffer->size < buffer->capacity / 4)
        buffer_done(buffer);
    else
        buffer_reset(buffer);
}

static void write_rest(struct connection *connection)
{
    nng_iov iov = {
        .iov_buf = connection->writing.data + connection->written_bytes,
        .iov_len = connection->writing.size - connection->written_bytes,
    };
    nng_aio_set_iov(connection->send, 1, &iov);
    nng_stream_send(connection->stream, connection->send);
}

static void buffer_swap(struct buffer *a, struct buffer *b)
{
    struct buffer between = *a;
    *a = *b;
    *b = between;
}

static void write_waiting(struct connection *connection)
{
    connection->is_writing = connection->waiting.size > 0;
    if (!connection->is_writing)
        return;
    buffer_swap(&connection->waiting, &connection->writing);
    connection->written_bytes = 0;
    write_rest(connection);
}

static void sent(struct connection *connection, int result, size_t bytes)
{
    if (connection->is_down)
        return;
    if (result != 0) {
        connection_down(connection, result_text(result));
        return;
    }
    connection->written_bytes += bytes;
    atomic_fetch_sub(&connection->output_bytes, bytes);
    if (connection->written_bytes < connection->writing.size) {
        write_rest(connection);
        return;
    }
    buffer_written(&connection->writing);
    write_waiting(connection);
}

static void send_done(void *self)
{
    struct connection *connection = self;
    pthread_mutex_lock(&connection->mutex);
    sent(connection, nng_aio_result(connection->send), nng_aio_count(connection->send));
    pthread_mutex_unlock(&connection->mutex);
}

bool connection_stage(struct connection *connection, uint8_t type, const struct bytes *parts,
                      size_t part_count)
{
    if (connection->is_down)
        return false;
    size_t body_bytes = 0;
    for (size_t i = 0; i < part_count; i++)
        body_bytes += parts[i].size;
    size_t frame_bytes = FRAME_HEAD_BYTES + body_bytes;
    size_t output_bytes = atomic_load(&connection->output_bytes);
    uint8_t *frame = NULL;
    if (frame_bytes <= connection->wire->options.output_bytes_max &&
        output_bytes <= connection->wire->options.output_bytes_max - frame_bytes)
        frame = buffer_extend(&connection->staged, frame_bytes);
    if (frame == NULL) {
        pthread_mutex_lock(&connection->mutex);
        connection_down(connection, "the remote side is not reading its data");
        pthread_mutex_unlock(&connection->mutex);
        return false;
    }
    le32_put(frame, (uint32_t)body_bytes);
    memcpy(frame + 4, (uint8_t[]){type, 0, 0, 0}, 4);
    uint8_t *at = frame + FRAME_HEAD_BYTES;
    for (size_t i = 0; i < part_count; i++) {
        if (parts[i].size > 0)
            memcpy(at, parts[i].data, parts[i].size);
        at += parts[i].size;
    }
    atomic_fetch_add(&connection->output_bytes, frame_bytes);
    return true;
}

/* Under mutex: write as far as the stream takes it at once; the rest waits. */
static void write_now(struct connection *connection, struct buffer *output)
{
    struct wire *wire = connection->wire;
    size_t written = 0, bytes;
    int result = 0;
    while (result == 0 && written < output->size) {
        const nng_iov iov = {.iov_buf = output->data + written, .iov_len = output->size - written};
        result = now_send(wire->now, connection->stream, &iov, &bytes);
        written += result == 0 ? bytes : 0;
    }
    atomic_fetch_sub(&connection->output_bytes, written);
    if (result == NNG_ECANCELED) {
        buffer_swap(output, &connection->writing);
        connection->written_bytes = written;
        connection->is_writing = true;
        write_rest(connection);
    } else if (result != 0) {
        connection_down(connection, result_text(result));
    }
}

static void write(struct connection *connection, struct buffer *output)
{
    pthread_mutex_lock(&connection->mutex);
    if (!connection->is_down && connection->stream != NULL) {
        if (connection->is_writing)
            buffer_append(&connection->waiting, output->data, output->size);
        else
            write_now(connection, output);
        if (connection->waiting.is_failed || output->is_failed)
            connection_down(connection, "out of memory");
        buffer_written(output);
    }
    pthread_mutex_unlock(&connection->mutex);
}

static void write_sealed(struct connection *connection)
{
    struct wire *wire = connection->wire;
    struct buffer *sealed = &wire->sealed;
    if (connection->staged.size == 0)
        return;
    records_seal(wire->options.records, &connection->seal->send, buffer_bytes(&connection->staged),
                 sealed);
    atomic_fetch_add(&connection->output_bytes, sealed->size - connection->staged.size);
    buffer_written(&connection->staged);
    write(connection, sealed);
    buffer_reset(sealed); /* who has gone meanwhile took nothing, and others come next */
}

void connection_greeted(struct connection *connection)
{
    struct seal *seal = connection->seal;
    struct wire *wire = connection->wire;
    const char *fault = seal_greeted(seal);
    connection->is_uncut = connection->block != NULL;
    if (seal->said.size > 0 && fault == NULL) {
        atomic_fetch_add(&connection->output_bytes, seal->said.size);
        write(connection, &seal->said);
    }
    if (fault == NULL && seal->state >= SEAL_MET && connection->met_take == 0) {
        struct wire_event *event =
            events_add(&wire->events, WIRE_MET, connection->number, connection->tag);
        if (event == NULL) {
            fault = "out of memory";
        } else {
            event->plane = connection->plane;
            event->peer = seal->handshake.peer;
        }
        connection->met_take = wire->take_count;
    }
    if (fault != NULL)
        connection_fail(connection, fault);
    else if (seal->state == SEAL_READY)
        write_sealed(connection);
}

void connection_greet(struct connection *connection)
{
    atomic_fetch_add(&connection->output_bytes, connection->seal->said.size);
    write(connection, &connection->seal->said);
}

bool connection_flush(struct connection *connection)
{
    struct seal *seal = connection->seal;
    if (seal == NULL) {
        write(connection, &connection->staged);
    } else if (seal->state == SEAL_READY) {
        write_sealed(connection);
    } else if (seal->state == SEAL_MET) {
        if (connection->met_take == connection->wire->take_count)
            return false;
        seal_greet(seal);
        connection_greeted(connection);
    }
    return true;
}
