/* Configuration: which one is in force on this node, and who is a member by it.
 *
 * 1. The newest in the log is in force, committed or not (thesis 4.1).
 * 2. A leader adds one only when the one before is committed. So whatever lies before the newest is
 *    committed, and two are all that a node must know: the newest, and what it falls back to when
 *    the log loses it.
 * 3. The members are those of both; each keeps its slot for as long.
 */
#include "raft/mutant.h"
#include "raft/state.h"

/* What was known of who had a slot before says nothing about who has it now. */
static void forget_slots(struct raft *raft, raft_slots slots)
{
    raft->granted &= ~slots;
    raft->refused &= ~slots;
    raft->promised &= ~slots;
    raft->told &= ~slots;
    raft->answered &= ~slots;
    raft->disagreeing &= ~slots;
    for (uint32_t slot = 0; slot < RAFT_SLOTS_MAX; slot++) {
        if ((slots & raft_slots_of(slot)) != 0)
            raft->bounds[slot] = (struct raft_bound){0};
    }
    for (uint32_t slot = 0; raft->role == RAFT_LEADER && slot < raft->members.count; slot++) {
        if ((slots & raft_slots_of(slot)) != 0)
            raft_peer_reset(&raft->peers[slot], raft->log.last_index + 1, raft->now_ms);
    }
}

static void renew_members(struct raft *raft)
{
    const struct raft_members before = raft->members;
    raft_slots changed = 0;
    raft_members_change(&raft->members, raft->options.self, &raft->latest.configuration,
                        &raft->settled.configuration);
    raft->self = (uint32_t)raft_members_slot(&raft->members, raft->options.self);
    for (uint32_t slot = 0; slot < RAFT_SLOTS_MAX; slot++) {
        if (before.nodes[slot] != raft->members.nodes[slot])
            changed |= raft_slots_of(slot);
    }
    if (changed != 0)
        forget_slots(raft, changed);
}

/* Who told its term to a node whose vote is withheld did so as of an older configuration. */
void raft_configure(struct raft *raft, raft_index index,
                    const struct raft_configuration *configuration)
{
    raft->settled = raft->latest;
    raft->latest = (struct raft_configured){index, *configuration};
    raft->told = 0;
    renew_members(raft);
}

void raft_unconfigure_from(struct raft *raft, raft_index first_index)
{
    if (raft->latest.index < first_index || RAFT_MUTANT(CONFIGURATION_KEPT))
        return;
    raft->latest = raft->settled;
    renew_members(raft);
}

void raft_settle_configuration(struct raft *raft)
{
    if (raft_configuration_has(&raft->settled.configuration, raft->options.self) &&
        !raft_configuration_has(&raft->latest.configuration, raft->options.self))
        raft->removed_index = raft->latest.index;
    raft->settled = raft->latest;
    renew_members(raft);
}

bool raft_may_campaign(const struct raft *raft)
{
    return (raft_voters(raft) & raft_slots_of(raft->self)) != 0 && !raft->is_vote_withheld &&
           raft_covers_told_log(raft, raft->log.last_index, raft_log_last_term(&raft->log)) &&
           (!raft->has_resigned || RAFT_MUTANT(RESIGNED_CAMPAIGNS)) &&
           (!raft_is_removed(raft) || RAFT_MUTANT(REMOVED_CAMPAIGNS));
}

static uint64_t sum_of(const raft_node *nodes, uint32_t count)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < count; i++)
        sum += raft_prng_next(&(struct raft_prng){nodes[i]});
    return sum;
}

/* Releases compare this value, so its definition cannot change. */
uint64_t raft_voters_digest(const struct raft *raft)
{
    const struct raft_configuration *is = &raft->latest.configuration;
    return (sum_of(is->voters, is->voter_count) + 3 * sum_of(is->old_voters, is->old_voter_count)) |
           1;
}

const struct raft_configured *raft_configuration(const struct raft *raft)
{
    return &raft->latest;
}

/* Ids are never given out twice, so a later configuration that has this node can only mean that it
 * had not belonged yet. */
bool raft_is_removed(const struct raft *raft)
{
    return raft->removed_index != 0 && raft->removed_index >= raft->latest.index &&
           raft->role != RAFT_LEADER;
}
