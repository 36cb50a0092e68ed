#include "tests/sim/world/rollbacks.h"

#include <assert.h>

#include "tests/sim/sim.h"
#include "tests/sim/world/staging.h"

enum { PAUSE_US_MAX = 1'500'000, SHORT_US = 300'000, LONG_US = 8'000'000 };

typedef uint32_t node_set; /* bit i: nodes[i] */

static void go_on_later(struct sim *sim)
{
    const uint64_t pause_us = random_below(&sim->rollbacks.random, PAUSE_US_MAX);
    events_put(&sim->events,
               (struct event){.at_us = sim->events.now_us + pause_us, .kind = EVENT_ROLLBACK});
}

void rollbacks_begin(struct sim *sim)
{
    sim->rollbacks.random = random_fork_named(&sim->root, BYTES_LITERAL("rollbacks"));
    if (!sim->plan.is_calm && random_chance(&sim->rollbacks.random, 500'000))
        go_on_later(sim);
}

static void copy_drop(struct older_copy *copy)
{
    if (copy->disk != nullptr) {
        sim_disk_free(copy->disk);
        rows_map_free(copy->rows);
    }
    *copy = (struct older_copy){};
}

void rollbacks_done(struct rollbacks *rollbacks)
{
    for (size_t i = 0; i < SIM_NODES_MAX; i++)
        copy_drop(&rollbacks->copies[i]);
}

/* ---- the fault ---- */

/* Like a snapshot of a volume, the copy has only some of what was not synced. */
static void copy_take(struct sim_node *node)
{
    struct rollbacks *rollbacks = &node->sim->rollbacks;
    struct older_copy *copy = &rollbacks->copies[node->index];
    const uint64_t last_index = replica_status(node->replica).last_index;

    sim_node_kill(node, random_below(&rollbacks->random, SHORT_US));
    copy_drop(copy);
    *copy = (struct older_copy){.disk = sim_disk_clone(node->disk),
                                .rows = rows_map_clone(node->rows),
                                .stored_bounds = node->stored_bounds,
                                .last_index = last_index,
                                .cluster = node->sim->chain.cluster};
    assert(copy->disk != nullptr && copy->rows != nullptr);
    sim_disk_crash(copy->disk);
    sim_trace(node->sim, "node %u: copied at %llu", (unsigned)node->index + 1,
              (unsigned long long)last_index);
}

static void copy_put_back(struct sim_node *node)
{
    struct sim *sim = node->sim;
    struct older_copy *copy = &sim->rollbacks.copies[node->index];
    const struct replica_status status = replica_status(node->replica);

    node->owed_index =
        status.commit_index < status.stable_index ? status.commit_index : status.stable_index;
    node->was_rolled_back = true;
    sim_node_power_cut(node, random_below(&sim->rollbacks.random, 5 * SHORT_US));
    sim_disk_free(node->disk);
    rows_map_free(node->rows);
    staging_done(node);

    node->disk = copy->disk;
    node->rows = copy->rows;
    node->staging = (struct sim_staging){};
    node->stored_bounds = copy->stored_bounds;
    sim_node_heal(node);
    sim->chain.shadows[node->index] = (struct shadow){};
    totals_count(&sim->totals, TOTAL_ROLLBACKS);
    sim_trace(sim, "node %u: rolled back from %llu to %llu", (unsigned)node->index + 1,
              (unsigned long long)node->owed_index, (unsigned long long)copy->last_index);
    *copy = (struct older_copy){};
}

static bool exposes(const struct sim *sim, const struct raft_bounds *bounds, uint32_t index)
{
    const struct older_copy *copy = &sim->rollbacks.copies[index];
    for (size_t i = 0; i < bounds->count; i++)
        if (bounds->at[i].node == index + 1 && bounds->at[i].index > copy->last_index)
            return true;
    return false;
}

/* Of two victims, one has to know of the other even in its copy. */
static bool is_noticeable(const struct sim *sim, node_set victims, uint32_t index)
{
    const struct configuration *now = &sim->membership.now;
    const struct older_copy *copies = sim->rollbacks.copies;
    if (copies[index].disk == nullptr || !id128_equal(copies[index].cluster, sim->chain.cluster) ||
        !membership_survives(sim, &sim->nodes[index]))
        return false;

    for (size_t i = 0; i < now->member_count; i++) {
        const uint32_t other = (uint32_t)now->members[i].node - 1;
        const bool knows = (victims >> other & 1) != 0
                               ? exposes(sim, &copies[other].stored_bounds, index) ||
                                     exposes(sim, &copies[index].stored_bounds, other)
                               : exposes(sim, &sim->nodes[other].stored_bounds, index);
        if (other != index && !knows)
            return false;
    }
    return true;
}

static bool has_complete_survivor(const struct sim *sim, node_set victims)
{
    const uint64_t committed = chain_last_index(&sim->chain);
    uint64_t term = 0, survivor_term = 0;
    for (uint32_t i = 0; i < sim->plan.node_count; i++) {
        const struct replica_status status = replica_status(sim->nodes[i].replica);
        const bool is_complete = (victims >> i & 1) == 0 && status.commit_index >= committed &&
                                 status.stable_index >= committed;
        term = status.term > term ? status.term : term;
        if (is_complete &&
            raft_term_at(replica_raft(sim->nodes[i].replica), committed) == status.term)
            survivor_term = status.term;
    }
    return survivor_term == term;
}

static node_set victims_choose(struct sim *sim, uint32_t first)
{
    const uint32_t second = (uint32_t)random_below(&sim->rollbacks.random, sim->plan.node_count);
    const node_set both = 1u << first | 1u << second;
    if (sim->plan.change == CHANGE_NONE && is_noticeable(sim, both, first) &&
        is_noticeable(sim, both, second) && has_complete_survivor(sim, both))
        return both;
    return is_noticeable(sim, 1u << first, first) ? 1u << first : 0;
}

/* Often the others lose their power too, and the leader returns last. */
static void strike(struct sim *sim, node_set victims)
{
    struct random *random = &sim->rollbacks.random;
    const bool are_two = (victims & (victims - 1)) != 0;
    const bool is_outage = are_two || random_chance(random, 400'000);

    for (uint32_t i = 0; i < sim->plan.node_count; i++) {
        struct sim_node *node = &sim->nodes[i];
        if ((victims >> i & 1) != 0) {
            copy_put_back(node);
        } else if (is_outage && node->is_up) {
            const bool leads = replica_status(node->replica).role == RAFT_LEADER;
            sim_node_power_cut(node, random_below(random, leads ? LONG_US : 5 * SHORT_US));
        }
    }
    if (are_two)
        totals_count(&sim->totals, TOTAL_DOUBLE_ROLLBACKS);
}

void rollbacks_go_on(struct sim *sim)
{
    struct random *random = &sim->rollbacks.random;
    if (sim->is_healing)
        return;
    go_on_later(sim);

    struct sim_node *node = &sim->nodes[random_below(random, sim->plan.node_count)];
    const node_set victims = random_chance(random, 400'000) ? victims_choose(sim, node->index) : 0;
    const bool has_copy = sim->rollbacks.copies[node->index].disk != nullptr;
    if (victims != 0)
        strike(sim, victims);
    else if (random_chance(random, has_copy ? 50'000 : 400'000) && membership_survives(sim, node))
        copy_take(node);
    else
        return;
    sim->faults.changed_us = sim->events.now_us;
}

/* ---- the checks ---- */

static bool lacks_owed_entry(const struct sim_node *node)
{
    const struct raft *raft = replica_raft(node->replica);
    const uint64_t index = node->owed_index;
    if (index < raft_first_index(raft))
        return false;
    return raft_stable_index(raft) < index ||
           raft_term_at(raft, index) != node->sim->chain.entries[index].term;
}

static bool have_all_voters_answered(const struct sim_node *node)
{
    const struct raft_configuration *own =
        &raft_configuration(replica_raft(node->replica))->configuration;
    for (size_t i = 0; i < own->voter_count; i++)
        if (own->voters[i] != node->index + 1 && (node->answered >> (own->voters[i] - 1) & 1) == 0)
            return false;
    return true;
}

void rollbacks_node_boots(struct sim_node *node, const struct replica_restored *restored)
{
    const bool is_in_refill = node->rollback != RAFT_ROLLBACK_NONE && node->owed_index != 0 &&
                              restored->log.last_index > node->boot_index;
    if (is_in_refill && !restored->is_vote_withheld)
        sim_fail(node->sim, "P16", "node %u restarts as a voter in the middle of its refill",
                 (unsigned)node->index + 1);
    node->boot_index = restored->log.last_index;
    node->answered = 0;
}

void rollbacks_node_sends(const struct sim_node *node, const struct msg_raft *message)
{
    struct sim *sim = node->sim;
    if (message->kind == RAFT_MSG_PRE_VOTE_REPLY)
        sim->nodes[message->to - 1].answered |= 1u << node->index;

    const bool votes = message->kind == RAFT_MSG_VOTE ||
                       (message->kind == RAFT_MSG_VOTE_REPLY && !message->is_rejected);
    const bool counts = message->kind == RAFT_MSG_APPEND_REPLY && message->match_index > 0;
    if (node->owed_index == 0 || !(votes || counts) || !lacks_owed_entry(node))
        return;

    if (raft_rollback(replica_raft(node->replica)) != RAFT_ROLLBACK_PROBATION ||
        !have_all_voters_answered(node))
        sim_fail(sim, "P16", "node %u %s without entry %llu, which it had before its rollback",
                 (unsigned)node->index + 1, votes ? "votes" : "acknowledges",
                 (unsigned long long)node->owed_index);
}

void rollbacks_node_turned(struct sim_node *node)
{
    struct sim *sim = node->sim;
    const enum raft_rollback rollback = raft_rollback(replica_raft(node->replica));
    if (rollback != RAFT_ROLLBACK_NONE && !node->was_rolled_back && !node->was_damaged)
        sim_fail(sim, "P16", "node %u takes itself for rolled back", (unsigned)node->index + 1);

    if (rollback != node->rollback) {
        sim_trace(sim, "node %u: rollback state %d", (unsigned)node->index + 1, (int)rollback);
        if (rollback == RAFT_ROLLBACK_PROBATION)
            totals_count(&sim->totals, TOTAL_PROBATIONS);
    }
    node->rollback = rollback;
    if (node->owed_index != 0 && rollback == RAFT_ROLLBACK_NONE && !lacks_owed_entry(node))
        node->owed_index = 0;
}
