/* Rollback: a node whose log is older than what it has acknowledged (README.md, "Rollbacks").
 *
 * 1. Only a leader creates a bound, and only of an entry that is both acknowledged and committed.
 *    Every node keeps the best bound of each member, from any sender and any term.
 * 2. A bound that contradicts what is committed here belongs to a history that a majority has lost.
 *    No leader could refill this node to it, so it proves nothing.
 * 3. A node withholds its vote before it acts on the message that proves its rollback, and is then
 *    readmitted like any node that lost entries (withheld.c).
 * 4. If every other voter has answered and still no leader appears, it goes on probation: it votes
 *    and counts again, but elects only the most recent of the logs.
 * 5. A probation is not persisted. The host hears of its end, when the node has been refilled.
 */
#include <assert.h>

#include "raft/mutant.h"
#include "raft/state.h"

/* ---- Bounds. ---- */

raft_index raft_known_commit_index(const struct raft *raft)
{
    return raft->settled.index > raft->commit_index ? raft->settled.index : raft->commit_index;
}

/* Of what has been compacted, only the highest term is known. */
bool raft_contradicts_committed(const struct raft *raft, raft_index index, raft_term term)
{
    const struct raft_log *log = &raft->log;
    const raft_index committed = raft_known_commit_index(raft);
    if (index > committed) /* then its term is not below that of what is committed */
        return term < raft_log_term(log, committed);
    return index >= log->base_index ? raft_log_term(log, index) != term : term > log->base_term;
}

static bool is_covered(const struct raft_bound *bound, raft_index index, raft_term term)
{
    return term > bound->term || (term == bound->term && index >= bound->index);
}

/* A compacted entry is in the store. */
static bool is_missing(const struct raft_log *log, raft_index index, raft_term term)
{
    return index >= log->base_index && raft_log_term(log, index) != term;
}

static void learn(struct raft *raft, const struct raft_bound *bound)
{
    const int slot = bound->node != 0 ? raft_members_slot(&raft->members, bound->node) : -1;
    if (slot < 0 || bound->index == 0 || bound->term == 0)
        return;

    struct raft_bound *known = &raft->bounds[slot];
    if (is_covered(bound, known->index, known->term) ||
        raft_contradicts_committed(raft, bound->index, bound->term))
        return;
    *known = *bound;
    raft->bounds_version++;
}

/* Only the leader of a term creates bounds of that term, and it tells its followers. Any other such
 * bound is either known, or that of an earlier leader of the same term, which a majority has
 * forgotten. It must not stop the cluster that has continued since. */
void raft_learn_bounds(struct raft *raft, const struct raft_message *message)
{
    const struct raft_bounds *bounds = message->bounds;
    const bool has_other_leader = raft->leader != 0 && raft->leader != message->from;
    for (size_t i = 0; bounds != nullptr && i < bounds->count; i++) {
        if (!has_other_leader || bounds->at[i].term != raft->hard.term)
            learn(raft, &bounds->at[i]);
    }
}

/* The node's own bound is often newer than its store. Knowing that those entries are committed, it
 * does not let the leader of a majority that has lost them overwrite them. */
void raft_restore_bounds(struct raft *raft, const struct raft_bounds *bounds)
{
    for (size_t i = 0; bounds != nullptr && i < bounds->count; i++)
        learn(raft, &bounds->at[i]);

    const struct raft_bound *own = &raft->bounds[raft->self];
    if (own->index > raft->commit_index && !is_missing(&raft->log, own->index, own->term))
        raft->commit_index = own->index;
}

void raft_raise_bounds(struct raft *raft)
{
    for (uint32_t slot = 0; slot < raft->members.count; slot++) {
        raft_index index = slot == raft->self ? raft->stable_index : raft->peers[slot].match_index;

        /* A later leader may legitimately truncate what is acknowledged but not committed. */
        if (index > raft->commit_index && !RAFT_MUTANT(BOUND_UNCOMMITTED))
            index = raft->commit_index;
        learn(raft, &(struct raft_bound){.node = raft->members.nodes[slot],
                                         .index = index,
                                         .term = raft_log_term(&raft->log, index)});
    }
}

bool raft_is_below_own_bound(const struct raft *raft)
{
    const struct raft_bound *own = &raft->bounds[raft->self];
    return own->index > 0 && is_missing(&raft->log, own->index, own->term) &&
           !raft_contradicts_committed(raft, own->index, own->term);
}

/* Only a later leader truncates what this one has counted. Once the node has accepted an append of
 * this leader, a higher match can only be that of a delayed message. */
static bool is_below_match(const struct raft *raft, const struct raft_message *message)
{
    const bool has_accepted = message->term == raft->hard.term && raft->leader_match_index > 0;
    if (message->kind != RAFT_MSG_APPEND || message->term < raft->hard.term || has_accepted)
        return false;
    if (message->hint_term == 0)
        return message->match_index > raft->log.last_index;
    return is_missing(&raft->log, message->match_index, message->hint_term) &&
           !raft_contradicts_committed(raft, message->match_index, message->hint_term);
}

/* The only voter has no alternative to its own log. */
bool raft_covers_bounds(const struct raft *raft, raft_index index, raft_term term)
{
    for (uint32_t slot = 0; slot < raft->members.count; slot++) {
        const struct raft_bound *bound = &raft->bounds[slot];
        if (!is_covered(bound, index, term) &&
            !raft_contradicts_committed(raft, bound->index, bound->term))
            return raft_is_only_voter(raft);
    }
    return true;
}

void raft_bounds(const struct raft *raft, struct raft_bounds *bounds_out)
{
    bounds_out->count = 0;
    for (uint32_t slot = 0; slot < raft->members.count && bounds_out->count < RAFT_NODES_MAX;
         slot++) {
        if (raft->bounds[slot].index > 0)
            bounds_out->at[bounds_out->count++] = raft->bounds[slot];
    }
}

uint64_t raft_bounds_version(const struct raft *raft)
{
    return raft->bounds_version;
}

/* ---- A node below its bound. ---- */

/* Long enough for the other voters to elect a leader if they can, even after a split vote. */
enum { LEADERLESS_COUNT_MAX = 4 };

static void forget_answers(struct raft *raft)
{
    raft->told = raft->answered = raft->disagreeing = 0;
    raft->told_term = 0;
    raft->told_log = (struct raft_told_log){0};
    raft->leaderless_count = 0;
    raft->ask_due_ms = raft->now_ms;
}

static void withhold(struct raft *raft)
{
    assert(!raft->is_vote_withheld || raft->needs_vouch);
    if (raft->role != RAFT_FOLLOWER)
        raft_become_follower(raft, raft->hard.term, 0);

    raft->is_vote_withheld = raft->is_rolled_back = raft->is_readmission_asked = true;
    raft->readmit_index = 0;
    raft->is_vote_owed = false;
    forget_answers(raft);
    (void)raft_emit(raft, RAFT_OUT_ROLLED_BACK);
}

/* No node could refill the only voter. A node that is non-voting only for its new address has to
 * record its rollback too, because the refill can bring a configuration with that address. */
static bool can_withhold(const struct raft *raft)
{
    const bool is_unrecorded =
        !raft->is_vote_withheld || (raft->needs_vouch && !raft->is_rolled_back);
    return is_unrecorded && !raft_is_only_voter(raft) && !RAFT_MUTANT(ROLLBACK_IGNORED);
}

/* A node on probation is below its bound, and knows it. */
static bool is_newly_below_bound(const struct raft *raft)
{
    return !raft->is_rolled_back && raft_is_below_own_bound(raft);
}

bool raft_detect_rollback(struct raft *raft, const struct raft_message *message)
{
    if (!can_withhold(raft) || !(is_newly_below_bound(raft) || is_below_match(raft, message)))
        return false;
    withhold(raft);
    return true;
}

static bool have_all_answered(const struct raft *raft)
{
    const raft_slots others = raft_voters(raft) & ~raft_slots_of(raft->self);
    return others != 0 && ((others & ~raft->answered) == 0 || RAFT_MUTANT(PROBATION_UNASKED));
}

/* With other voters, a quorum might have committed entries that none of the answers shows. If no
 * log covers the bounds, committed entries are certainly lost, which an operator has to accept. */
static bool do_answers_allow_probation(const struct raft *raft)
{
    return (raft->disagreeing & raft_voters(raft)) == 0 &&
           (raft_covers_bounds(raft, raft->told_log.index, raft->told_log.term) ||
            raft_covers_bounds(raft, raft->log.last_index, raft_log_last_term(&raft->log)));
}

void raft_count_leaderless(struct raft *raft)
{
    if (raft->is_rolled_back && !raft->needs_vouch && have_all_answered(raft) &&
        raft->leaderless_count < LEADERLESS_COUNT_MAX)
        raft->leaderless_count++;
}

/* A candidate that has a forgotten vote of this node has reported a term that is no lower. */
static void begin_probation(struct raft *raft)
{
    if (raft->hard.term < raft->told_term)
        raft_become_follower(raft, raft->told_term, 0);
    if (!raft_spend_vote(raft))
        return;
    raft->is_vote_withheld = raft->is_readmission_asked = false;
    raft_arm_election(raft);
}

/* All that was committed in earlier terms precedes a committed entry of this term. */
static bool is_refilled(const struct raft *raft)
{
    const raft_index held =
        raft->commit_index < raft->stable_index ? raft->commit_index : raft->stable_index;
    return raft_log_term(&raft->log, held) == raft->hard.term &&
           raft_covers_told_log(raft, held, raft->hard.term) && !raft_is_below_own_bound(raft);
}

static void end_probation(struct raft *raft)
{
    raft->is_rolled_back = false;
    forget_answers(raft);
    (void)raft_emit(raft, RAFT_OUT_READMITTED);
}

void raft_review_rollback(struct raft *raft)
{
    switch (raft_rollback(raft)) {
    case RAFT_ROLLBACK_NONE:
        if (can_withhold(raft) && raft_is_below_own_bound(raft))
            withhold(raft);
        return;
    case RAFT_ROLLBACK_WAITING:
        if (raft->leaderless_count == LEADERLESS_COUNT_MAX && have_all_answered(raft))
            begin_probation(raft);
        return;
    case RAFT_ROLLBACK_PROBATION:
        if (is_refilled(raft))
            end_probation(raft);
        return;
    case RAFT_ROLLBACK_STRANDED:
        return;
    }
}

enum raft_rollback raft_rollback(const struct raft *raft)
{
    if (!raft->is_rolled_back)
        return RAFT_ROLLBACK_NONE;
    if (!raft->is_vote_withheld)
        return RAFT_ROLLBACK_PROBATION;

    const bool is_due = raft->leaderless_count == LEADERLESS_COUNT_MAX && have_all_answered(raft);
    return is_due && !do_answers_allow_probation(raft) ? RAFT_ROLLBACK_STRANDED
                                                       : RAFT_ROLLBACK_WAITING;
}
