/* Role: who this node is, and how it becomes that.
 *
 * 1. Every change of role, term or leader is said once (RAFT_OUT_ROLE), before what follows from
 *    it.
 * 2. Terms only rise; a new term forgets everything about the old one.
 * 3. A leader whose process is gone need not be waited for: its followers are told (a hint, which
 *    may be wrong), forget that they have heard it, and campaign after a short wait. So does a
 *    candidate that did not win: a quorum has said that there is no leader. The waits double with
 *    each campaign up to the usual ones, so that a wrong hint, or a disk slower than they are,
 *    costs a few pre-votes and no more. Hearing a leader, or voting for one, ends it.
 */
#include <assert.h>

#include "raft/state.h"

void raft_arm_election(struct raft *raft)
{
    const struct raft_options *options = &raft->options;
    uint64_t wait_ms = raft->early_ms > 0
                           ? raft_prng_between(&raft->prng, raft->early_ms / 2, raft->early_ms)
                           : raft_prng_between(&raft->prng, options->election_timeout_ms_min,
                                               options->election_timeout_ms_max);
    raft->election_due_ms = raft->now_ms + wait_ms;
}

/* The first wait begins at nothing: all followers are told within a moment of each other, and the
 * earliest of them should be as early as its distance to the next one allows. */
void raft_lose_peer(struct raft *raft, raft_node node)
{
    if (raft->role != RAFT_FOLLOWER || raft->leader != node || node == 0 ||
        !raft_may_campaign(raft) || raft->early_ms > 0)
        return;
    raft->early_ms = raft->options.heartbeat_ms;
    uint64_t due_ms = raft->now_ms + raft_prng_between(&raft->prng, 0, raft->early_ms);
    if (due_ms < raft->election_due_ms)
        raft->election_due_ms = due_ms;
}

void raft_be_patient(struct raft *raft)
{
    raft->early_ms = 0;
}

static void be_less_early(struct raft *raft)
{
    raft->early_ms *= 2;
    if (raft->early_ms >= raft->options.election_timeout_ms_min)
        raft_be_patient(raft);
}

bool raft_is_leader_live(const struct raft *raft)
{
    if (raft->role == RAFT_LEADER)
        return true;
    return raft->leader != 0 && raft->early_ms == 0 &&
           raft->now_ms - raft->leader_heard_ms < raft->options.election_timeout_ms_min;
}

static void announce(struct raft *raft, enum raft_role role, raft_node leader)
{
    raft->role = role;
    raft->leader = leader;
    struct raft_output *output = raft_emit(raft, RAFT_OUT_ROLE);
    output->role.role = role;
    output->role.term = raft->hard.term;
    output->role.leader = leader;
}

static void enter_term(struct raft *raft, raft_term term, raft_node vote)
{
    assert(term > raft->hard.term);
    raft->hard = (struct raft_hard){term, vote};
    raft->leader_match_index = 0;
    raft->leader_commit_index = 0;
    raft->acked_index = 0;
    raft->leader_round = 0;
    raft->is_vote_owed = false;
    raft->has_asked_votes = false;
    raft->is_transfer = false;
    raft->granted = 0;
    raft->refused = 0;
}

void raft_become_follower(struct raft *raft, raft_term term, raft_node leader)
{
    bool was_follower = raft->role == RAFT_FOLLOWER;
    bool is_same_term = term == raft->hard.term;
    if (was_follower && is_same_term && leader == raft->leader)
        return;
    if (!is_same_term)
        enter_term(raft, term, 0);
    if (leader != 0) { /* it has won this term: votes that come late count in none */
        raft->has_asked_votes = false;
        raft->granted = 0;
    }
    if (!was_follower)
        raft_arm_election(raft);
    announce(raft, RAFT_FOLLOWER, leader);
}

bool raft_spend_vote(struct raft *raft)
{
    if (raft->hard.vote == 0 && raft->hard.term > 0)
        raft->hard.vote = raft->options.self;
    return raft->durable.term == raft->hard.term && raft->durable.vote == raft->hard.vote;
}

void raft_become_pre_candidate(struct raft *raft)
{
    be_less_early(raft);
    raft_arm_election(raft);
    if (raft->role != RAFT_PRE_CANDIDATE || raft->leader != 0)
        announce(raft, RAFT_PRE_CANDIDATE, 0);
}

void raft_become_candidate(struct raft *raft)
{
    if (raft->early_ms == 0)
        raft->early_ms = raft->options.heartbeat_ms;
    enter_term(raft, raft->hard.term + 1, raft->options.self);
    raft_arm_election(raft);
    announce(raft, RAFT_CANDIDATE, 0);
}

void raft_become_leader(struct raft *raft)
{
    static const struct raft_entry noop = {.kind = RAFT_ENTRY_NOOP};
    announce(raft, RAFT_LEADER, raft->options.self);
    raft_be_patient(raft);
    raft->has_asked_votes = false;
    raft->granted = 0;
    for (uint32_t slot = 0; slot < raft->members.count; slot++)
        raft_peer_reset(&raft->peers[slot], raft->log.last_index + 1, raft->now_ms);
    raft->heartbeat_due_ms = raft->now_ms + raft->options.heartbeat_ms;
    raft->heartbeat_commit_index = raft->log.last_index + 1;
    raft->transferee = 0;
    raft->quorum_floor_ms = raft->now_ms;
    raft->confirmed_round = raft->round;
    raft->uncommitted_bytes =
        raft_log_bytes(&raft->log, raft->commit_index + 1, raft->log.last_index);
    raft_append_own(raft, &noop, 1);
}
