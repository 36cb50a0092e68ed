#include "tests/sim/check/cluster/membership.h"

#include <stdio.h>

#include "tests/sim/sim.h"
#include "tests/sim/world/places.h"

typedef unsigned long long ull;

void membership_begin(struct sim *sim)
{
    struct msg_member founders[SIM_NODES_MAX] = {{0}};
    for (uint32_t i = 0; i < sim->plan.founder_count; i++)
        founders[i].node = i + 1;
    uint32_t voters = sim->plan.change == CHANGE_BEGIN ? sim->plan.voter_count : 0;
    if (sim->restoration.is_done)
        voters = 1;
    sim->membership.now = configuration_first(founders, sim->plan.founder_count, voters);
}

void membership_done(struct membership *membership)
{
    arena_done(&membership->arena);
}

/* ---- rules ---- */

/* Bit i: node i + 1 has one of these votes. */
static uint64_t who_has(const struct configuration *configuration, unsigned votes)
{
    uint64_t nodes = 0;
    for (size_t i = 0; i < configuration->member_count; i++)
        if ((configuration->members[i].votes & votes) != 0)
            nodes |= (uint64_t)1 << (configuration->members[i].node - 1);
    return nodes;
}

static bool has_id(const struct configuration *configuration, uint64_t node)
{
    for (size_t i = 0; i < configuration->member_count; i++)
        if (configuration->members[i].node == node)
            return true;
    return false;
}

static bool has_name(const struct configuration *configuration, struct bytes name)
{
    for (size_t i = 0; i < configuration->member_count; i++)
        if (bytes_equal(configuration->members[i].name, name))
            return true;
    return false;
}

/* NULL: none is broken. */
static const char *broken_rule(const struct configuration *before, const struct configuration *next)
{
    const uint64_t voters = who_has(before, MEMBER_VOTES), voted = who_has(next, MEMBER_VOTED);
    if (next->last_node < before->last_node)
        return "forgets ids that were given out";
    for (size_t i = 0; i < next->member_count; i++)
        if (!has_id(before, next->members[i].node) && next->members[i].node <= before->last_node)
            return "gives an id out again";
    if (configuration_is_joint(before))
        return voted != 0 || who_has(next, MEMBER_VOTES) != voters
                   ? "follows a joint one, and does not end it"
                   : NULL;
    if (voted != 0 ? voted != voters : who_has(next, MEMBER_VOTES) != voters)
        return "has other voters at once";
    return NULL;
}

void membership_standby(struct sim *sim, uint32_t number)
{
    sim->membership.standby = number;
    totals_count(&sim->totals, TOTAL_STANDBYS);
}

/* Goes by the operator's request, and not by the flag that is under test. */
static bool is_standby(const struct sim *sim, const struct msg_member *member)
{
    char name[16];
    snprintf(name, sizeof name, "n%u", (unsigned)sim->membership.standby);
    return bytes_equal(member->name, bytes_string(name));
}

static void standby_check(struct sim *sim, uint64_t index, const struct configuration *next)
{
    for (size_t i = 0; i < next->member_count; i++)
        if (is_standby(sim, &next->members[i]) &&
            strcmp(configuration_role(next, i), "standby") != 0)
            sim_fail(sim, "membership", "entry %llu gives the standby the role %s", (ull)index,
                     configuration_role(next, i));
}

void membership_committed(struct sim *sim, uint64_t index, struct bytes payload)
{
    struct membership *membership = &sim->membership;
    struct configuration next;
    struct arena arena = {0};
    if (configuration_entry_decode(arena_copy(&arena, payload), &arena, &next) != PAWL_OK) {
        sim_fail(sim, "membership", "entry %llu says who belongs, and cannot be read", (ull)index);
        arena_done(&arena);
        return;
    }
    standby_check(sim, index, &next);
    const char *rule = broken_rule(&membership->now, &next);
    if (rule != NULL)
        sim_fail(sim, "membership", "the configuration of entry %llu %s", (ull)index, rule);
    for (size_t i = 0; i < membership->now.member_count; i++)
        if (membership->now.members[i].name.size > 0 &&
            !has_name(&next, membership->now.members[i].name))
            trail_removed(sim, index, membership->now.members[i].name);
    arena_done(&membership->arena);
    membership->now = next;
    membership->arena = arena;
    for (size_t i = 0; i < next.member_count; i++)
        sim_trace(sim, "entry %llu: node %llu at %.*s: %s", (ull)index, (ull)next.members[i].node,
                  (int)next.members[i].peer_address.size,
                  (const char *)next.members[i].peer_address.data, configuration_role(&next, i));
}

void membership_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    for (size_t i = 0; sim->restoration.is_paused && i < entry->write_count; i++) {
        if (entry->writes[i].table == TABLE_HANDOUT && !entry->writes[i].is_deleted)
            sim_fail(sim, "pause", "entry %llu dispatches a step in a paused cluster", (ull)index);
        if (entry->writes[i].table == TABLE_INSTANCE && entry->writes[i].is_deleted)
            sim_fail(sim, "pause", "entry %llu deletes a run in a paused cluster", (ull)index);
    }
}

/* The leader may know of a commit that the simulator has not looked at yet. */
void membership_proposed(struct sim *sim, const struct sim_node *node, uint64_t index)
{
    const struct raft *raft = replica_raft(node->replica);
    for (uint64_t before = index - 1;
         before > raft_commit_index(raft) && before > chain_last_index(&sim->chain); before--)
        if (chain_is_configuration(&sim->chain, before, raft_term_at(raft, before)))
            sim_fail(sim, "membership",
                     "node %u begins a configuration at %llu, and that of %llu is not committed",
                     (unsigned)node->index + 1, (ull)index, (ull)before);
}

/* ---- the state of the cluster ---- */

static bool is_member(const struct sim *sim, const struct sim_node *node)
{
    return has_id(&sim->membership.now, node->index + 1);
}

bool membership_survives(const struct sim *sim, const struct sim_node *node)
{
    enum { FEWEST = 3 };
    const struct configuration *now = &sim->membership.now;
    /* Who has begun the cluster alone does not start without its log: as far as it knows, nobody
     * could fill it (node/storage/storage.c). */
    const bool has_begun_it = node->index == 0 && sim->plan.founder_count == 1;
    if (now->member_count < FEWEST || !is_member(sim, node) || has_begun_it)
        return false;
    for (size_t i = 0; i < now->member_count; i++)
        if ((now->members[i].votes != MEMBER_VOTES && !is_standby(sim, &now->members[i])) ||
            !sim_node_is_whole(&sim->nodes[now->members[i].node - 1]))
            return false;
    return true;
}

bool membership_is_settled(const struct sim *sim)
{
    const struct configuration *now = &sim->membership.now;
    if (!sim->is_changed ||
        now->member_count != sim->plan.voter_count + (sim->membership.standby != 0))
        return false;
    for (size_t i = 0; i < now->member_count; i++) {
        const struct sim_node *node = &sim->nodes[now->members[i].node - 1];
        if ((now->members[i].votes != MEMBER_VOTES && !is_standby(sim, &now->members[i])) ||
            node->is_lost || places_is_astray(node))
            return false;
    }
    return true;
}
