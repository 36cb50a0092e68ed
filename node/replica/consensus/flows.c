#include "node/replica/consensus/flows.h"

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/membership/members.h"

static struct peer_flow *flow_of(struct partition *partition, uint64_t node)
{
    for (size_t i = 0; i < partition->flows.count; i++)
        if (partition->flows.at[i].node == node)
            return &partition->flows.at[i];
    return NULL;
}

static void flow_done(struct peer_flow *flow)
{
    outflow_done(&flow->out);
    outflow_done(&flow->pages_out);
    inflow_done(&flow->in);
    inflow_done(&flow->pages_in);
}

/* Room for one more: where there is none, somebody has left. */
static struct peer_flow *new_flow(struct partition *partition)
{
    struct flows *flows = &partition->flows;
    const size_t capacity = sizeof flows->at / sizeof flows->at[0];
    if (flows->count < capacity)
        return &flows->at[flows->count++];
    for (size_t i = 0; i < capacity; i++)
        if (members_find(partition, flows->at[i].node) == NULL) {
            flow_done(&flows->at[i]);
            return &flows->at[i];
        }
    return NULL;
}

/* Members come while this node runs, and one that has joined is filled before it knows anybody. */
static struct peer_flow *flow_with(struct partition *partition, uint64_t node)
{
    enum { PARTS = 8 };
    struct peer_flow *flow = flow_of(partition, node);
    if (flow != NULL || (flow = new_flow(partition)) == NULL)
        return flow;
    *flow = (struct peer_flow){.node = node};
    outflow_init(&flow->out, partition->replica->options.direct_bytes_max / PARTS);
    outflow_init(&flow->pages_out, partition->replica->options.direct_bytes_max / PARTS);
    return flow;
}

void flows_done(struct partition *partition)
{
    for (size_t i = 0; i < partition->flows.count; i++)
        flow_done(&partition->flows.at[i]);
}

void flows_end(struct partition *partition)
{
    for (size_t i = 0; i < partition->flows.count; i++) {
        outflow_drop(&partition->flows.at[i].out);
        outflow_drop(&partition->flows.at[i].pages_out);
    }
}

void flows_refused(struct partition *partition, uint64_t node)
{
    struct peer_flow *flow = flow_of(partition, node);
    if (flow != NULL)
        outflow_drop(&flow->out);
}

bool flows_are_ahead(struct partition *partition, uint64_t node)
{
    const struct peer_flow *flow = flow_of(partition, node);
    return flow != NULL && outflow_is_busy(&flow->out);
}

/* ---- out ---- */

static void send(struct partition *partition, uint64_t to, uint8_t type,
                 const struct schema *schema, const void *message)
{
    struct replica *replica = partition->replica;
    const struct links_port *links = &replica->options.links;
    buffer_reset(&replica->frame);
    codec_encode(schema, message, &replica->frame);
    const struct bytes frame = buffer_bytes(&replica->frame);
    if (!replica->frame.is_failed)
        links->peer_send(links->self, to, type, &frame, 1);
}

static void send_pieces(struct partition *partition, struct peer_flow *flow, struct outflow *out)
{
    struct msg_piece piece;
    while (outflow_next(out, partition->replica->now_us, &piece)) {
        piece.partition = partition->number;
        piece.is_of_pages = out == &flow->pages_out;
        send(partition, flow->node, FRAME_PEER_PIECE, &schema_piece, &piece);
    }
}

/* With it, more would be on its way than a thin link takes in a moment. What was read from the log
 * first leaves late, and may count for nothing any more. */
static bool is_too_much(struct partition *partition, struct peer_flow *flow,
                        const struct bytes *parts, size_t part_count)
{
    const struct replica *replica = partition->replica;
    const size_t window_bytes = outflow_window_bytes(&flow->out, replica->now_us);
    const size_t direct_bytes = replica->options.direct_bytes_max;
    struct raft_progress progress = {0};
    (void)raft_progress_of(partition->raft, flow->node, &progress);
    const size_t most_bytes = window_bytes > direct_bytes ? window_bytes : direct_bytes;
    uint64_t bytes = 0;
    for (size_t i = 0; i < part_count; i++)
        bytes += parts[i].size;
    return bytes > most_bytes || progress.in_flight_bytes > most_bytes;
}

static uint64_t new_number(struct replica *replica)
{
    const struct entropy_port *entropy = &replica->options.entropy;
    uint64_t number;
    entropy->fill(entropy->self, &number, sizeof number);
    return number | 1;
}

bool flows_take(struct partition *partition, const struct msg_raft *message,
                const struct bytes *parts, size_t part_count)
{
    if (message->kind != RAFT_MSG_APPEND || message->entries.count == 0 ||
        NODE_MUTANT(LARGE_IN_ONE_PIECE))
        return false;
    struct peer_flow *flow = flow_with(partition, message->to);
    if (flow == NULL)
        return false;
    const bool is_busy = outflow_is_busy(&flow->out);
    if (!is_busy && !is_too_much(partition, flow, parts, part_count))
        return false;
    if (is_busy && message->previous_index < flow->out.last_index)
        return true; /* it is under way */
    const uint64_t number = is_busy ? 0 : new_number(partition->replica);
    if (!outflow_add(&flow->out, number, parts, part_count))
        return true; /* as if the network had lost it */
    flow->out.last_index = message->previous_index + message->entries.count;
    send_pieces(partition, flow, &flow->out);
    return true;
}

bool flows_have_page(struct partition *partition, uint64_t node)
{
    const struct peer_flow *flow = flow_of(partition, node);
    return flow != NULL && outflow_is_busy(&flow->pages_out);
}

void flows_page(struct partition *partition, uint64_t node, const struct msg_page *page)
{
    struct replica *replica = partition->replica;
    struct peer_flow *flow = flow_with(partition, node);
    if (flow == NULL || outflow_is_busy(&flow->pages_out))
        return;
    (void)outflow_window_bytes(&flow->pages_out, replica->now_us); /* what is old is forgotten */
    buffer_reset(&replica->frame);
    codec_encode(&schema_page, page, &replica->frame);
    const struct bytes message = buffer_bytes(&replica->frame);
    if (!replica->frame.is_failed &&
        outflow_add(&flow->pages_out, new_number(replica), &message, 1))
        send_pieces(partition, flow, &flow->pages_out);
}

void flows_piece_taken(struct partition *partition, struct bytes body, uint64_t from)
{
    struct replica *replica = partition->replica;
    struct peer_flow *flow = flow_of(partition, from);
    struct msg_piece_taken taken;
    if (flow == NULL ||
        codec_decode(&schema_piece_taken, body, &replica->turn_arena, &taken, NULL) != PAWL_OK)
        return;
    struct outflow *out = taken.flow == flow->pages_out.number ? &flow->pages_out : &flow->out;
    outflow_taken(out, &taken, replica->now_us);
    send_pieces(partition, flow, out);
}

void flows_due(struct partition *partition)
{
    for (size_t i = 0; i < partition->flows.count; i++) {
        struct peer_flow *flow = &partition->flows.at[i];
        if (outflow_deadline_us(&flow->out) <= partition->replica->now_us)
            send_pieces(partition, flow, &flow->out);
        if (outflow_deadline_us(&flow->pages_out) <= partition->replica->now_us)
            send_pieces(partition, flow, &flow->pages_out);
    }
}

uint64_t flows_deadline_us(const struct partition *partition)
{
    uint64_t deadline_us = UINT64_MAX;
    for (size_t i = 0; i < partition->flows.count; i++) {
        const struct peer_flow *flow = &partition->flows.at[i];
        const uint64_t due_us = outflow_deadline_us(&flow->out);
        const uint64_t page_due_us = outflow_deadline_us(&flow->pages_out);
        if (due_us < deadline_us)
            deadline_us = due_us;
        if (page_due_us < deadline_us)
            deadline_us = page_due_us;
    }
    return deadline_us;
}

/* ---- in ---- */

void flows_piece(struct partition *partition, struct bytes body, uint64_t from)
{
    struct replica *replica = partition->replica;
    struct peer_flow *flow = flow_with(partition, from);
    struct msg_piece piece;
    if (flow == NULL ||
        codec_decode(&schema_piece, body, &replica->turn_arena, &piece, NULL) != PAWL_OK)
        return;
    struct msg_piece_taken taken =
        inflow_take(piece.is_of_pages ? &flow->pages_in : &flow->in, &piece);
    taken.partition = partition->number;
    send(partition, from, FRAME_PEER_PIECE_TAKEN, &schema_piece_taken, &taken);
}

bool flows_next(struct partition *partition, uint64_t from, struct bytes *message_out)
{
    struct peer_flow *flow = flow_of(partition, from);
    return flow != NULL && inflow_next(&flow->in, message_out);
}

bool flows_next_page(struct partition *partition, uint64_t from, struct bytes *page_out)
{
    struct peer_flow *flow = flow_of(partition, from);
    return flow != NULL && inflow_next(&flow->pages_in, page_out);
}
