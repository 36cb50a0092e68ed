/* Send: what a leader puts on the way to its followers (thesis 3.5, 10.2.1).
 *
 * Every append is checked against the entry before it, the empty ones too: a heartbeat finds
 * whatever was lost, and its answer gets a peer in any state moving again.
 */
#include "raft/mutant.h"
#include "raft/state.h"

struct batch {
    size_t entry_count;
    uint64_t bytes;
};

/* What one message may take from next_index on; one entry always fits. */
static struct batch next_batch(const struct raft *raft, raft_index next_index)
{
    struct batch batch = {0, 0};
    raft_index last_index = raft->log.last_index;
    for (raft_index index = next_index;
         index <= last_index && batch.entry_count < raft->options.append_entries_max; index++) {
        uint64_t bytes = batch.bytes + raft_log_entry_bytes(&raft->log, index);
        if (batch.entry_count > 0 && bytes > raft->options.append_bytes_max)
            break;
        batch.bytes = bytes;
        batch.entry_count++;
    }
    return batch;
}

static void send_append(struct raft *raft, uint32_t slot, size_t entry_count)
{
    raft_index previous_index = raft->peers[slot].next_index - 1;
    if (RAFT_MUTANT(WINDOW_LOST) && entry_count == 0 &&
        raft->peers[slot].match_index > raft->log.base_index)
        previous_index = raft->peers[slot].match_index;
    struct raft_message *message =
        raft_emit_message(raft, RAFT_MSG_APPEND, raft->members.nodes[slot]);
    message->previous_index = previous_index;
    message->previous_term = raft_log_term(&raft->log, previous_index);
    message->commit_index = raft->commit_index;
    message->entry_count = entry_count;
    message->round = raft->round;
    if (entry_count == 0) {
        message->match_index = raft->peers[slot].match_index;
        message->hint_term = raft_log_term(&raft->log, message->match_index);
    }
}

/* False: nothing more can leave for this peer now. */
static bool send_batch(struct raft *raft, uint32_t slot)
{
    struct raft_peer *peer = &raft->peers[slot];
    if (peer->next_index > raft->log.last_index || peer->is_probe_out || peer->wants_snapshot ||
        (peer->is_replicating &&
         raft_window_is_full(&peer->window, raft->options.window_bytes_max)))
        return false;
    struct batch batch = next_batch(raft, peer->next_index);
    if (!raft_outbox_reserve_entries(&raft->outbox, batch.entry_count))
        return false;
    send_append(raft, slot, batch.entry_count);
    if (!peer->is_replicating) {
        peer->is_probe_out = true;
        return false;
    }
    peer->next_index += batch.entry_count;
    raft_window_push(&peer->window, peer->next_index - 1, batch.bytes);
    return true;
}

void raft_append_to(struct raft *raft, uint32_t slot)
{
    for (int sent = 0; sent < RAFT_APPENDS_PER_STEP; sent++) {
        if (!send_batch(raft, slot))
            return;
    }
}

void raft_append_to_all(struct raft *raft)
{
    for (uint32_t slot = 0; slot < raft->members.count; slot++) {
        if (raft_is_peer(raft, slot))
            raft_append_to(raft, slot);
    }
}

void raft_heartbeat_to(struct raft *raft, uint32_t slot)
{
    send_append(raft, slot, 0);
}

void raft_heartbeat_to_all(struct raft *raft)
{
    for (uint32_t slot = 0; slot < raft->members.count; slot++) {
        if (raft_is_peer(raft, slot))
            raft_heartbeat_to(raft, slot);
    }
}
