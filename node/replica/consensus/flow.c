#include "node/replica/consensus/flow.h"

#include "proto/base/limits.h"

/* A message, and as much that has been read and not given way yet. */
#define INFLOW_BYTES_MAX (2 * FRAME_BYTES_MAX + PIECE_BYTES_MAX)

enum {
    SIZE_BYTES = 4,
    PIECE_BYTES_MAX = 256 << 10,
    WINDOW_BYTES_MAX = 8 << 20,
    BUFFER_BYTES_KEPT = 256 << 10,
};

static void buffer_drop(struct buffer *buffer)
{
    if (buffer->capacity > BUFFER_BYTES_KEPT)
        buffer_done(buffer);
    else
        buffer_reset(buffer);
}

/* What is gone makes room once it is the larger part, so that each byte moves about once. */
static void buffer_compact(struct buffer *buffer, size_t *gone)
{
    if (*gone == 0 || *gone < buffer->size - *gone)
        return;
    memmove(buffer->data, buffer->data + *gone, buffer->size - *gone);
    buffer->size -= *gone;
    *gone = 0;
}

/* ---- out ---- */

void outflow_init(struct outflow *flow, size_t window_bytes)
{
    *flow = (struct outflow){.window_bytes = window_bytes, .least_bytes = window_bytes};
}

size_t outflow_window_bytes(struct outflow *flow, uint64_t now_us)
{
    if (!outflow_is_busy(flow) && now_us - flow->moved_us > FLOW_KNOWN_US) {
        flow->window_bytes = flow->least_bytes;
        flow->quickest_us = 0;
    }
    return flow->window_bytes;
}

void outflow_done(struct outflow *flow)
{
    buffer_done(&flow->bytes);
}

void outflow_drop(struct outflow *flow)
{
    buffer_drop(&flow->bytes);
    flow->gone = 0;
    flow->number = flow->taken = flow->sent = flow->timed = flow->missed = 0;
    flow->is_peer_behind = false;
}

bool outflow_add(struct outflow *flow, uint64_t number, const struct bytes *parts,
                 size_t part_count)
{
    size_t message_bytes = 0;
    for (size_t i = 0; i < part_count; i++)
        message_bytes += parts[i].size;
    uint8_t *at = buffer_extend(&flow->bytes, SIZE_BYTES + message_bytes);
    if (at == NULL) {
        flow->bytes.is_failed = false;
        return false;
    }
    le32_put(at, (uint32_t)message_bytes);
    at += SIZE_BYTES;
    for (size_t i = 0; i < part_count; at += parts[i++].size)
        if (parts[i].size > 0)
            memcpy(at, parts[i].data, parts[i].size);
    if (flow->number == 0)
        flow->number = number;
    return true;
}

/* A quarter of what may be on its way, so that it never runs dry. */
static size_t piece_bytes(const struct outflow *flow)
{
    const size_t bytes = flow->window_bytes / 4;
    return bytes < PIECE_BYTES_MAX ? bytes + 1 : PIECE_BYTES_MAX;
}

/* What is on its way is taken for lost. */
static void go_back(struct outflow *flow)
{
    flow->sent = flow->taken;
    flow->timed = 0;
}

bool outflow_next(struct outflow *flow, uint64_t now_us, struct msg_piece *piece_out)
{
    if (!outflow_is_busy(flow))
        return false;
    if (flow->sent > flow->taken && now_us - flow->moved_us >= FLOW_RETRY_US) {
        if (flow->is_peer_behind) {
            outflow_drop(flow);
            return false;
        }
        go_back(flow);
        flow->window_bytes = flow->least_bytes;
    }
    const size_t under_way = (size_t)(flow->sent - flow->taken);
    const size_t left = flow->bytes.size - flow->gone - under_way;
    const size_t most = piece_bytes(flow);
    const size_t bytes = left < most ? left : most;
    if (bytes == 0)
        return false;
    if (under_way > 0 && under_way + bytes > flow->window_bytes) {
        flow->is_full = true;
        return false;
    }
    *piece_out =
        (struct msg_piece){.flow = flow->number,
                           .place = flow->sent,
                           .data = bytes_of(flow->bytes.data + flow->gone + under_way, bytes)};
    flow->sent += bytes;
    flow->moved_us = now_us;
    if (flow->timed == 0) {
        flow->timed = flow->sent;
        flow->timed_us = now_us;
    }
    return true;
}

/* More may be on its way while pieces are about as quick as they ever were with all of it, less
 * when they wait in a queue. Where even the least is slow it is not our queue but the link, which
 * may have become another. */
static void learn(struct outflow *flow, uint64_t took_us)
{
    if (flow->quickest_us == 0 || took_us < flow->quickest_us ||
        flow->window_bytes == flow->least_bytes)
        flow->quickest_us = took_us + 1;
    if (took_us > flow->quickest_us + FLOW_DELAY_US)
        flow->window_bytes /= 2;
    else if (flow->is_full && took_us < flow->quickest_us + FLOW_DELAY_US / 2)
        flow->window_bytes *= 2;
    flow->is_full = false;
    if (flow->window_bytes < flow->least_bytes)
        flow->window_bytes = flow->least_bytes;
    if (flow->window_bytes > WINDOW_BYTES_MAX)
        flow->window_bytes = WINDOW_BYTES_MAX;
}

void outflow_taken(struct outflow *flow, const struct msg_piece_taken *taken, uint64_t now_us)
{
    if (taken->flow != flow->number || flow->number == 0)
        return;
    if (taken->is_unknown && flow->taken > 0) {
        outflow_drop(flow);
        return;
    }
    flow->is_peer_behind = taken->place < flow->taken;
    if (taken->place == flow->taken && flow->missed != flow->taken + 1) {
        flow->missed = flow->taken + 1; /* those behind it will say so too */
        go_back(flow);
    }
    if (taken->place <= flow->taken || taken->place - flow->taken > flow->bytes.size - flow->gone)
        return;
    flow->gone += (size_t)(taken->place - flow->taken);
    flow->taken = taken->place;
    if (flow->sent < flow->taken) /* the answer to a piece that was taken for lost */
        flow->sent = flow->taken;
    flow->moved_us = now_us;
    if (flow->timed != 0 && flow->timed <= flow->taken) {
        learn(flow, now_us - flow->timed_us);
        flow->timed = 0;
    }
    if (flow->gone == flow->bytes.size)
        outflow_drop(flow);
    else
        buffer_compact(&flow->bytes, &flow->gone);
}

uint64_t outflow_deadline_us(const struct outflow *flow)
{
    return outflow_is_busy(flow) ? flow->moved_us + FLOW_RETRY_US : UINT64_MAX;
}

/* ---- in ---- */

void inflow_done(struct inflow *flow)
{
    buffer_done(&flow->bytes);
}

static void begin(struct inflow *flow, uint64_t number)
{
    buffer_drop(&flow->bytes);
    flow->gone = 0;
    flow->taken = 0;
    flow->number = number;
    flow->bytes.limit = INFLOW_BYTES_MAX;
}

struct msg_piece_taken inflow_take(struct inflow *flow, const struct msg_piece *piece)
{
    if (piece->flow != flow->number && piece->place == 0)
        begin(flow, piece->flow);
    if (piece->flow != flow->number)
        return (struct msg_piece_taken){.flow = piece->flow, .is_unknown = true};
    if (piece->place == flow->taken) {
        buffer_compact(&flow->bytes, &flow->gone);
        buffer_append(&flow->bytes, piece->data.data, piece->data.size);
        if (!flow->bytes.is_failed)
            flow->taken += piece->data.size;
        flow->bytes.is_failed = false;
    }
    return (struct msg_piece_taken){.flow = piece->flow, .place = flow->taken};
}

bool inflow_next(struct inflow *flow, struct bytes *message_out)
{
    const size_t held = flow->bytes.size - flow->gone;
    const uint8_t *at = flow->bytes.data + flow->gone;
    if (held < SIZE_BYTES || held - SIZE_BYTES < le32_get(at))
        return false;
    *message_out = bytes_of(at + SIZE_BYTES, le32_get(at));
    flow->gone += SIZE_BYTES + message_out->size;
    return true;
}
