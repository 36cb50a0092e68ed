#include "tests/sim/world/rot.h"

#include <stdio.h>

#include "node/store/rows_lost.h"
#include "tests/sim/actors/actors.h"
#include "tests/sim/sim.h"

#define SECONDS(n) ((uint64_t)(n)*1000000)

void rot_begin(struct sim *sim)
{
    struct random random = random_fork(&sim->root, 6);
    const uint64_t count = random_chance(&random, 500000) ? random_between(&random, 1, 4) : 0;
    for (uint64_t i = 0; i < count && !sim->plan.is_calm; i++)
        events_put(&sim->events,
                   (struct event){.at_us = random_between(&random, SECONDS(3), SECONDS(55)),
                                  .kind = EVENT_STORE_ROT,
                                  .target = random_below(&random, sim->plan.founder_count)});
}

/* It may be back before anybody misses it, and be handed the leadership in that moment. */
static enum rot damage(struct sim_node *node)
{
    const bool is_successor = node->sim->mover != NULL && random_chance(&node->random, 500000);
    sim_node_kill(node, random_between(&node->random, 5000, is_successor ? 50000 : 3000000));
    if (is_successor)
        mover_end_leader(node->sim->mover);
    if (random_chance(&node->random, 300000))
        return ROT_UNREADABLE;

    const bool is_lost = random_chance(&node->random, 500000);
    return rows_map_damage(node->rows, random_u64(&node->random), is_lost) ? ROT_DAMAGE : ROT_NONE;
}

/* One that nobody ever reads: else there would be wrong answers before it is found. */
static enum rot put_astray(struct sim_node *node)
{
    const struct rows_port rows = rows_map_port(node->rows);
    const struct row_write write = {.table = TABLE_META, .key = BYTES_LITERAL("astray")};
    struct rows_snapshot *snapshot;
    if (rows.snapshot_open(rows.self, 0, &snapshot) != PAWL_OK)
        return ROT_NONE;
    const struct rows_mark mark = rows.snapshot_mark(rows.self, snapshot);
    rows.snapshot_close(rows.self, snapshot);
    return rows.flush(rows.self, 0, &mark, &write, 1, NULL) == PAWL_OK ? ROT_ASTRAY : ROT_NONE;
}

void rot_strike(struct sim *sim, const struct event *event)
{
    struct sim_node *node = &sim->nodes[event->target];
    if (sim->is_healing || !membership_survives(sim, node) ||
        (workload_is_done(&sim->workload) && ledger_all_ended(sim)))
        return; /* without another flush there is nothing that could go astray */
    /* Until it is found it must get into no other store, and into no backup. */
    const bool is_astray = !sim->plan.has_keeper && sim_node_are_logs_kept(sim) &&
                           random_chance(&node->random, 500000);
    node->rot = is_astray ? put_astray(node) : damage(node);
    if (node->rot != ROT_NONE)
        totals_count(&sim->totals, is_astray ? TOTAL_STORES_ASTRAY : TOTAL_STORES_ROTTEN);
    sim_trace(sim, "node %u: its store has %s", (unsigned)node->index + 1,
              is_astray ? "a row too many" : "rotted");
}

/* What it says is remembered at once. */
void rot_turned(struct sim_node *node)
{
    struct sim *sim = node->sim;
    const struct bytes why = replica_status(node->replica).quarantined;
    if (why.size == 0 || node->quarantined[0] != '\0')
        return;
    snprintf(node->quarantined, sizeof node->quarantined, "%.*s", (int)why.size,
             (const char *)why.data);
    sim_trace(sim, "node %u: in quarantine: %s", (unsigned)node->index + 1, node->quarantined);
    totals_count(&sim->totals, TOTAL_QUARANTINES);
    if (node->rot == ROT_NONE)
        sim_fail(sim, "P13", "node %u takes its store for damaged: %s", (unsigned)node->index + 1,
                 node->quarantined);
}

void rot_store_replaced(struct sim_node *node)
{
    node->rot = ROT_NONE;
    node->is_without_store = false;
    node->quarantined[0] = '\0';
}

/* ---- a start with its log alone ---- */

struct rows_port rot_rows(const struct sim_node *node)
{
    return node->is_without_store ? rows_lost : rows_map_port(node->rows);
}

static enum pawl_error restore(struct sim_node *node, struct wal_recovery *recovery,
                               struct replica_restored *restored, struct pawl_diag *diag)
{
    const struct rows_port rows = rows_map_port(node->rows);
    const bool can_open = node->rot != ROT_UNREADABLE;
    if (!can_open)
        (void)diag_fail(diag, PAWL_E_CORRUPT, "the store cannot be opened");
    return replica_restore(node->wal, recovery, can_open ? &rows : NULL, &node->boot_arena,
                           restored, diag);
}

static enum pawl_error do_without_store(struct sim_node *node, const struct wal_recovery *recovery,
                                        struct replica_restored *restored, struct pawl_diag *diag)
{
    if (!node->has_lost_store && !node->is_without_store && node->rot == ROT_NONE)
        sim_fail(node->sim, "P13", "node %u takes its store for lost: %s",
                 (unsigned)node->index + 1, diag->text);
    node->is_without_store = node->was_damaged = true;
    snprintf(node->quarantined, sizeof node->quarantined, "%.300s", diag->text);
    totals_count(&node->sim->totals, TOTAL_WITHOUT_STORE);
    sim_trace(node->sim, "node %u: %s", (unsigned)node->index + 1, diag->text);
    return replica_withhold_vote(node->wal, recovery, restored, diag);
}

enum pawl_error rot_restore(struct sim_node *node, struct wal_recovery *recovery,
                            struct replica_restored *restored, struct pawl_diag *diag)
{
    TRY(restore(node, recovery, restored, diag));
    return restored->is_store_lost ? do_without_store(node, recovery, restored, diag) : PAWL_OK;
}
