/* Tick: what time does to a node.
 *
 * 1. Who has not heard a leader for an election timeout campaigns; a learner, and a node whose vote
 *    is withheld, only forget the leader.
 * 2. A leader that no quorum has answered for the longest election timeout steps down (thesis
 *    6.2).
 * 3. A tick that comes later than the least election timeout means that this node was paused,
 *    not that the others were silent: once, it starts the wait afresh instead of acting on it.
 */
#include "raft/state.h"

/* When a quorum, this node included, had last been heard. */
static uint64_t quorum_heard_ms(const struct raft *raft)
{
    uint64_t heard_ms[RAFT_SLOTS_MAX] = {0};
    for (uint32_t slot = 0; slot < raft->members.count; slot++) {
        if (slot == raft->self)
            heard_ms[slot] = raft->now_ms;
        else if (!raft->peers[slot].is_withheld)
            heard_ms[slot] = raft->peers[slot].last_heard_ms;
    }
    uint64_t quorum_ms = raft_quorum_value(&raft->members, heard_ms);
    return quorum_ms > raft->quorum_floor_ms ? quorum_ms : raft->quorum_floor_ms;
}

static uint64_t quorum_due_ms(const struct raft *raft)
{
    return quorum_heard_ms(raft) + raft->options.election_timeout_ms_max;
}

static uint64_t earlier(uint64_t a_ms, uint64_t b_ms)
{
    return a_ms < b_ms ? a_ms : b_ms;
}

uint64_t raft_deadline(const struct raft *raft)
{
    if (raft->role == RAFT_LEADER) {
        uint64_t due_ms = earlier(quorum_due_ms(raft), raft->heartbeat_due_ms);
        return raft->transferee != 0 ? earlier(due_ms, raft->transfer_due_ms) : due_ms;
    }
    if (raft->is_vote_withheld && raft_to_ask(raft) != 0)
        return earlier(raft->election_due_ms, raft->ask_due_ms);
    return raft->election_due_ms;
}

static void tick_leader(struct raft *raft, bool is_forgiven)
{
    if (is_forgiven)
        raft->quorum_floor_ms = raft->now_ms;
    if (raft->now_ms >= quorum_due_ms(raft)) {
        raft_become_follower(raft, raft->hard.term, 0);
        return;
    }
    if (raft->transferee != 0 && raft->now_ms >= raft->transfer_due_ms)
        raft_transfer_end(raft);
    if (raft->role != RAFT_LEADER || raft->now_ms < raft->heartbeat_due_ms)
        return;
    raft->heartbeat_due_ms = raft->now_ms + raft->options.heartbeat_ms;
    for (uint32_t slot = 0; slot < raft->members.count; slot++) {
        raft_peer_age(&raft->peers[slot]);
        raft_peer_aim(&raft->peers[slot], raft->commit_index, raft->now_ms);
    }
    raft->heartbeat_commit_index = raft->commit_index;
    raft_raise_bounds(raft);
    raft_heartbeat_to_all(raft);
    raft_transfer_if_ready(raft);
}

static void lose_leader(struct raft *raft)
{
    raft_become_follower(raft, raft->hard.term, 0);
    raft_arm_election(raft);
}

/* Followers do not hear each other, so the terms must be asked for. */
static void tick_withheld(struct raft *raft)
{
    if (raft_to_ask(raft) != 0 && raft->now_ms >= raft->ask_due_ms) {
        raft->ask_due_ms = raft->now_ms + earlier(raft->options.start_retry_ms, RAFT_ASK_MS_MAX);
        raft_ask_terms(raft);
    }
    if (raft->now_ms >= raft->election_due_ms) {
        raft_count_leaderless(raft);
        lose_leader(raft);
        raft_ask_standing(raft);
    }
}

static void tick_waiting(struct raft *raft, bool is_forgiven)
{
    /* A candidate waits for its own disk first; nobody has been asked yet. */
    bool is_unasked = raft->role == RAFT_CANDIDATE && !raft->has_asked_votes;
    if (is_forgiven || is_unasked) {
        raft_arm_election(raft);
        return;
    }
    if (raft_may_campaign(raft)) {
        raft_campaign(raft);
    } else {
        lose_leader(raft);
        raft_ask_standing(raft);
    }
}

void raft_tick(struct raft *raft)
{
    uint64_t due_ms = raft_deadline(raft);
    if (raft->now_ms < due_ms)
        return;
    bool is_late = raft->now_ms - due_ms > raft->options.election_timeout_ms_min;
    bool is_forgiven = is_late && !raft->was_late;
    raft->was_late = is_late;
    if (raft->role == RAFT_LEADER)
        tick_leader(raft, is_forgiven);
    else if (raft->is_vote_withheld)
        tick_withheld(raft);
    else
        tick_waiting(raft, is_forgiven);
}
