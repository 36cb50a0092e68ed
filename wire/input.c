#include <assert.h>

#include "wire/connection.h"
#include "wire/now.h"

enum { READS_MAX = 8 /* of one connection at a time */ };
enum { PLAINTEXT_FRAMES_MAX = 64 /* of one connection: bounds what is sent without a handshake */ };

static bool is_computing(const struct connection *connection)
{
    return connection->seal != NULL && connection->seal->state == SEAL_COMPUTES;
}

static struct records records_of(const struct connection *connection)
{
    return (struct records){.at = connection->block->memory,
                            .plain_bytes = connection->filled_bytes,
                            .sealed_bytes = connection->sealed_bytes};
}

/* The handshake has another message. Who dials computes at once, and has few to greet. */
static void heard(struct connection *connection)
{
    struct seal *seal = connection->seal;
    if (seal->handshake.is_initiator) {
        seal_greet(seal);
        connection_greeted(connection);
    } else {
        seal->state = SEAL_COMPUTES;
        /* Once the connection is down, the reaper may have called greeter_leave already, and
         * nothing would keep the owner from freeing what the greeter uses. */
        pthread_mutex_lock(&connection->mutex);
        if (!connection->is_down)
            greeter_take(&connection->wire->greeter, &connection->greeting);
        pthread_mutex_unlock(&connection->mutex);
    }
}

/* What has come is opened, or takes the handshake on. A fault text: the connection must end. */
static const char *unseal(struct connection *connection, bool is_full)
{
    struct records records = records_of(connection);
    const char *fault =
        seal_open(connection->seal, connection->wire->options.records, &records, is_full);
    connection->filled_bytes = records.plain_bytes;
    connection->sealed_bytes = records.sealed_bytes;
    if (connection->seal->heard.size > 0 && !is_computing(connection))
        heard(connection);
    return fault;
}

/* The first bytes of who was accepted say what it comes for. */
static const char *begin(struct connection *connection)
{
    struct wire *wire = connection->wire;
    if (connection->filled_bytes < PREAMBLE_BYTES)
        return NULL;
    const int plane = preamble_read(connection->block->memory);
    connection->is_new = false;
    connection->is_plaintext = plane == -1 && wire->options.plaintext != NULL &&
                               connection->block->memory[4] == wire->options.plaintext->first_type;
    if (connection->is_plaintext)
        return NULL;
    if (plane < 0)
        return plane == -1 ? "the remote side does not use pawl's encrypted protocol"
                           : "the remote side uses a newer protocol";
    if (plane == PLANE_LOCAL || plane >= WIRE_PLANES)
        return "unknown connection type";
    connection->plane = (enum wire_plane)plane;
    if (wire->planes[plane] == NULL)
        return "this connection type is not accepted yet";
    connection->seal = seal_accept(wire->planes[plane], connection->block->memory);
    if (connection->seal == NULL)
        return "out of memory";
    connection->sealed_bytes = connection->filled_bytes - PREAMBLE_BYTES;
    connection->filled_bytes = 0;
    memmove(connection->block->memory, connection->block->memory + PREAMBLE_BYTES,
            connection->sealed_bytes);
    return NULL;
}

/* Blocks and frames */

static const char *head_fault(const struct connection *connection, const uint8_t *head)
{
    if ((head[5] | head[6] | head[7]) != 0)
        return "invalid frame header";
    if (le32_get(head) > connection->wire->options.frame_bytes_max - FRAME_HEAD_BYTES)
        return "a frame exceeds the size limit";
    return NULL;
}

static const char *plaintext_answer(struct connection *connection, uint8_t type, struct bytes body)
{
    struct wire *wire = connection->wire;
    const bool stays_open = wire->options.plaintext->answer(wire, connection->number, type, body) &&
                            ++connection->plaintext_frames < PLAINTEXT_FRAMES_MAX;
    (void)connection_flush(connection);
    return stays_open ? NULL : "the remote side does not use pawl's encrypted protocol";
}

static const char *frame_add(struct connection *connection, uint8_t type, struct bytes body)
{
    if (connection->is_plaintext)
        return plaintext_answer(connection, type, body);
    struct wire_event *event =
        events_add(&connection->wire->events, WIRE_FRAME, connection->number, connection->tag);
    if (event == NULL)
        return "out of memory";
    event->type = type;
    event->body = body;
    return NULL;
}

/* Add an event for each whole frame. A fault text: the connection must end. */
static const char *frames_add(struct connection *connection, size_t *cut_bytes_out)
{
    const uint8_t *begin = connection->block->memory;
    size_t cut = 0;
    const char *fault = NULL;
    while (fault == NULL && connection->filled_bytes - cut >= FRAME_HEAD_BYTES) {
        const uint8_t *head = begin + cut;
        fault = head_fault(connection, head);
        const size_t frame_bytes = FRAME_HEAD_BYTES + (size_t)le32_get(head);
        if (fault != NULL || connection->filled_bytes - cut < frame_bytes)
            break;
        fault = frame_add(connection, head[4],
                          bytes_of(head + FRAME_HEAD_BYTES, frame_bytes - FRAME_HEAD_BYTES));
        cut += frame_bytes;
    }
    *cut_bytes_out = cut;
    return fault;
}

/* How large a block should be for what follows the cut: memory follows what was received, not what
 * a head claims. */
static size_t block_bytes_for(const struct connection *connection, size_t cut)
{
    const size_t begun = connection->filled_bytes - cut;
    const size_t held = connection->filled_bytes + connection->sealed_bytes;
    size_t frame_bytes = FRAME_HEAD_BYTES, least = 0;
    if (begun >= FRAME_HEAD_BYTES)
        frame_bytes += le32_get(connection->block->memory + cut);
    if (connection->seal != NULL) { /* a record is opened when it is whole */
        const struct records records = records_of(connection);
        least = begun + records_next_bytes(&records);
    }
    if (frame_bytes <= BLOCK_BYTES_SMALL && held < BLOCK_BYTES_SMALL && least <= BLOCK_BYTES_SMALL)
        return BLOCK_BYTES_SMALL;
    if (frame_bytes <= BLOCK_BYTES_LARGE && least <= BLOCK_BYTES_LARGE)
        return BLOCK_BYTES_LARGE;
    size_t bytes = begun * 2 > BLOCK_BYTES_LARGE ? begun * 2 : (size_t)BLOCK_BYTES_LARGE;
    if (bytes > frame_bytes)
        bytes = frame_bytes;
    return bytes > least ? bytes : least;
}

bool connection_slot_take(struct connection *connection)
{
    struct wire *wire = connection->wire;
    if (wire->slots_held + wire->slots_lent >= wire->options.input_slots)
        return false;
    wire->slots_held++;
    connection->has_slot = true;
    connection->needs_slot = false;
    return true;
}

void connection_slot_release(struct connection *connection)
{
    connection->wire->slots_held -= connection->has_slot;
    connection->wire->slots_lent += connection->has_slot;
    connection->has_slot = false;
}

/* Returns the size of the next block if input slots are limited. A slot ends with each cut, so a
 * busy connection cannot keep the others waiting. */
static size_t block_bytes_granted(struct connection *connection, size_t cut, size_t begun)
{
    const size_t wanted = begun > 0 ? block_bytes_for(connection, cut) : (size_t)BLOCK_BYTES_SMALL;
    if (cut > 0)
        connection_slot_release(connection);
    if (wanted <= BLOCK_BYTES_SMALL || connection->has_slot ||
        (connection->wire->postponed.count == 0 && connection_slot_take(connection)))
        return wanted;
    connection->needs_slot = true;
    return begun;
}

/* Take another block, with what follows the cut. False: no memory. */
static bool block_change(struct connection *connection, size_t cut)
{
    struct blocks *blocks = &connection->wire->blocks;
    struct block *before = connection->block;
    const size_t begun = connection->filled_bytes + connection->sealed_bytes - cut;
    struct block *next = block_take(blocks, connection->wire->options.input_slots > 0
                                                ? block_bytes_granted(connection, cut, begun)
                                                : block_bytes_for(connection, cut));
    if (next == NULL)
        return false;
    if (begun > 0)
        memcpy(next->memory, before->memory + cut, begun);
    connection->block = next;
    connection->large_input_bytes = next->capacity > BLOCK_BYTES_LARGE ? next->capacity : 0;
    connection->filled_bytes -= cut;
    if (cut > 0)
        block_lend(blocks, before);
    else
        block_give(blocks, before);
    return true;
}

/* The frames of the block become events. True: the block was full, so more may wait. */
static bool cut(struct connection *connection)
{
    size_t cut_bytes = 0;
    const bool is_full =
        connection->filled_bytes + connection->sealed_bytes == connection->block->capacity;
    const char *fault = connection->is_new ? begin(connection) : NULL;
    if (fault == NULL && connection->seal != NULL)
        fault = unseal(connection, is_full);
    if (fault == NULL)
        fault = frames_add(connection, &cut_bytes);
    if (fault == NULL && !is_computing(connection) && (cut_bytes > 0 || is_full) &&
        !block_change(connection, cut_bytes))
        fault = "out of memory";
    if (fault != NULL) {
        block_lend(&connection->wire->blocks, connection->block);
        connection->block = NULL;
        connection_fail(connection, fault);
    }
    return is_full;
}

/* Where the next bytes go. False: no memory. */
static bool room_find(struct connection *connection, nng_iov *iov_out)
{
    if (connection->block == NULL)
        connection->block = block_take(&connection->wire->blocks, BLOCK_BYTES_SMALL);
    if (connection->block == NULL)
        return false;
    const size_t held = connection->filled_bytes + connection->sealed_bytes;
    *iov_out = (nng_iov){.iov_buf = connection->block->memory + held,
                         .iov_len = connection->block->capacity - held};
    assert(iov_out->iov_len > 0);
    return true;
}

static void arrived(struct connection *connection, size_t bytes)
{
    connection->wire->has_slot_input |= connection->has_slot;
    if (connection->seal != NULL)
        connection->sealed_bytes += bytes;
    else
        connection->filled_bytes += bytes;
}

/* A look before arming saves wake-ups where more arrives all the time, and costs two system calls
 * where it does not: each that finds nothing makes the next ones rarer. */
static bool look_is_due(struct connection *connection)
{
    const bool is_due = connection->skip_count == 0;
    connection->skip_count -= !is_due;
    return is_due;
}

static void looked(struct connection *connection, bool has_found)
{
    enum { SKIPS_MAX = 15 };
    connection->skip_count = has_found ? 0 : connection->skip_next;
    connection->skip_next = has_found ? 0 : (connection->skip_next * 2 + 1) & SKIPS_MAX;
}

/* Under mutex. NNG_ECANCELED: nothing is there. */
static int look(struct connection *connection, const nng_iov *iov)
{
    size_t bytes;
    const int result = now_receive(connection->wire->now, connection->stream, iov, &bytes);
    if (result == 0)
        arrived(connection, bytes);
    looked(connection, result == 0);
    return result;
}

/* Under mutex. False: nothing was there; the receive is armed. */
static bool receive(struct connection *connection)
{
    nng_iov iov;
    if (!room_find(connection, &iov)) {
        connection_down(connection, "out of memory");
        return false;
    }
    const int result = look_is_due(connection) ? look(connection, &iov) : NNG_ECANCELED;
    if (result == NNG_ECANCELED) {
        nng_aio_set_iov(connection->receive, 1, &iov);
        nng_stream_recv(connection->stream, connection->receive);
    } else if (result != 0) {
        connection_down(connection, result_text(result));
    }
    return result == 0;
}

static bool cut_received(struct connection *connection)
{
    connection->is_uncut = false;
    const bool is_full = cut(connection);
    if (is_full)
        connection->skip_count = 0;
    return is_full;
}

bool connection_read(struct connection *connection)
{
    if (is_computing(connection))
        return false; /* what it says next cannot be opened yet */
    bool is_full = !connection->is_uncut || cut_received(connection);
    for (int i = 0;
         i < READS_MAX && is_full && !is_computing(connection) && !connection->needs_slot &&
         (i == 0 || !events_are_enough(&connection->wire->events));
         i++) {
        pthread_mutex_lock(&connection->mutex);
        const bool is_read = !connection->is_down && receive(connection);
        pthread_mutex_unlock(&connection->mutex);
        if (!is_read)
            return false;
        is_full = cut(connection);
    }
    return !connection->needs_slot;
}

/* Without a pending write, no other thread can end the connection and free its stream. */
bool connection_await(struct connection *connection, bool may_block)
{
    struct wire *wire = connection->wire;
    nng_iov iov;
    size_t bytes;
    if (connection->is_uncut || is_computing(connection))
        return false;
    pthread_mutex_lock(&connection->mutex);
    const bool is_started =
        !connection->is_down && !connection->is_writing && room_find(connection, &iov);
    if (is_started) {
        nng_aio_set_iov(wire->now, 1, &iov);
        nng_stream_recv(connection->stream, wire->now);
    }
    pthread_mutex_unlock(&connection->mutex);
    if (!is_started)
        return false;
    if (may_block)
        notices_wait(&wire->notices, wire->now);
    const int result = now_end(wire->now, &bytes);
    if (result == 0) {
        arrived(connection, bytes);
        connection->is_uncut = true;
    } else if (result != NNG_ECANCELED) {
        connection_fail(connection, result_text(result));
    }
    return true;
}

void connection_received(struct connection *connection)
{
    arrived(connection, connection->received_bytes);
    connection->is_uncut = true;
}
