#include "tests/sim/sim.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/check/engine/id_queues.h"
#include "tests/sim/check/engine/signals.h"
#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/large/large.h"
#include "tests/sim/overflow/overflow.h"
#include "tests/sim/world/rot.h"

#define SECONDS(n) ((uint64_t)(n)*1000000)

void sim_fail(struct sim *sim, const char *promise, const char *format, ...)
{
    va_list arguments;
    if (sim_has_failed(sim))
        return;
    int used = snprintf(sim->failure, sizeof sim->failure, "%s at %.6f s: ", promise,
                        (double)sim->events.now_us / 1e6);
    va_start(arguments, format);
    vsnprintf(sim->failure + used, sizeof sim->failure - (size_t)used, format, arguments);
    va_end(arguments);
    sim_trace(sim, "FAILED: %s", sim->failure);
}

void sim_trace(const struct sim *sim, const char *format, ...)
{
    va_list arguments;
    if (!sim->is_traced)
        return;
    printf("%12.6f  ", (double)sim->events.now_us / 1e6);
    va_start(arguments, format);
    vprintf(format, arguments);
    va_end(arguments);
    putchar('\n');
}

/* ---- the beginning ---- */

static void add_host(struct sim *sim, uint32_t index, struct actor actor_take)
{
    host_begin(sim, index, actor_take);
    events_put(&sim->events,
               (struct event){.at_us = random_below(&sim->hosts[index].random, 500000),
                              .kind = EVENT_HOST_BOOT,
                              .target = index});
}

static void begin_hosts(struct sim *sim)
{
    const struct plan *plan = &sim->plan;
    uint32_t index = 0;
    for (uint32_t i = 0; i < SIM_HOSTS_MAX; i++)
        sim->hosts[i] = (struct host){.sim = sim, .index = i};
    for (uint32_t i = 0; i < plan->starter_count; i++, index++)
        add_host(sim, index, starter_new(&sim->hosts[index], i));
    for (uint32_t i = 0; i < plan->reader_count; i++, index++)
        add_host(sim, index, reader_new(&sim->hosts[index]));
    for (uint32_t i = 0; i < plan->worker_count; i++, index++)
        add_host(sim, index, /* one native worker competes with the remote ones */
                 plan->has_gateways && i != 2
                     ? remote_worker_new(&sim->hosts[index], i == 0)
                     : worker_new(&sim->hosts[index], BYTES_LITERAL(SIM_NAMESPACE), i == 0));
    for (uint32_t i = SIM_PROGRAMS_MAX; plan->has_gateways && i < SIM_ERASER_HOST; i++)
        add_host(sim, i, gateway_new(&sim->hosts[i]));
    /* Nothing is ever started in its namespace. */
    add_host(sim, index, worker_new(&sim->hosts[index], BYTES_LITERAL("elsewhere"), true));
    if (plan->has_keeper)
        add_host(sim, index + 1, keeper_new(&sim->hosts[index + 1]));
    add_host(sim, index + 6, follower_new(&sim->hosts[index + 6]));
    sim->is_changed = plan->change == CHANGE_NONE;
    if (!sim->is_changed)
        add_host(sim, index + 2, operator_new(&sim->hosts[index + 2]));
    if (plan->has_mover) {
        sim->mover = &sim->hosts[index + 3];
        add_host(sim, index + 3, mover_new(sim->mover));
    }
    if (plan->has_guest) {
        add_host(sim, index + 4, guest_new(&sim->hosts[index + 4]));
        add_host(sim, index + 5, warden_new(&sim->hosts[index + 5], &sim->hosts[index + 4]));
    }
    if (plan->has_eraser)
        add_host(sim, SIM_ERASER_HOST, eraser_new(&sim->hosts[SIM_ERASER_HOST]));
    if (plan->has_human_tasks)
        add_host(sim, SIM_CLERK_HOST, clerk_new(&sim->hosts[SIM_CLERK_HOST]));
    if (plan->has_settler)
        add_host(sim, SIM_SETTLER_HOST, settler_new(&sim->hosts[SIM_SETTLER_HOST]));
    if (plan->has_withdrawer)
        add_host(sim, SIM_WITHDRAWER_HOST, withdrawer_new(&sim->hosts[SIM_WITHDRAWER_HOST]));
    if (plan->has_requester)
        add_host(sim, SIM_REQUESTER_HOST, requester_new(&sim->hosts[SIM_REQUESTER_HOST]));
    if (plan->has_large_values)
        add_host(sim, SIM_UPLOADER_HOST, uploader_new(&sim->hosts[SIM_UPLOADER_HOST]));
    if (plan->has_overflow)
        add_host(sim, SIM_SENDER_HOST, sender_new(&sim->hosts[SIM_SENDER_HOST]));
    add_host(sim, index + 7, mender_new(&sim->hosts[index + 7]));
}

static void begin(struct sim *sim, uint64_t seed, const struct mix *mix, bool is_traced)
{
    *sim = (struct sim){
        .seed = seed, .timing = mix->timing, .has_chaos = mix->has_chaos, .is_traced = is_traced};
    random_seed(&sim->root, seed);
    sim->plan = plan_draw(&sim->root, mix);
    for (int i = 0; i < WORKLOAD_COUNT; i++) {
        sim->totals.workloads[i] = sim->plan.workloads >> i & 1;
        if (sim->totals.workloads[i] > 0)
            sim_trace(sim, "workload %s", mix_name(i));
    }
    workload_draw(&sim->workload, &sim->root, &sim->plan);
    sim->totals.faults[FAULT_START_TWICE] = sim->workload.twice_count;
    sim->totals.faults[FAULT_START_CONFLICT] = sim->workload.conflict_count;
    sim->totals.faults[FAULT_CONTROL] = sim->workload.control_count;
    chain_begin(&sim->chain);
    membership_begin(sim);
    promises_begin(&sim->promises);
    ledger_begin(&sim->ledger);
    network_begin(sim);
    for (uint32_t i = 0; i < sim->plan.node_count; i++)
        sim_node_begin(sim, i);
    begin_hosts(sim);
    faults_begin(sim);
    rot_begin(sim);
    rollbacks_begin(sim);
    events_put(&sim->events, (struct event){.at_us = SECONDS(1), .kind = EVENT_CHECK});
    events_put(&sim->events, (struct event){.at_us = sim->plan.fault_until_us, .kind = EVENT_HEAL});
}

/* ---- the end ---- */

/* Every node is up, and holds and has applied everything. A schedule writes entries for ever, also
 * a paused one, perhaps just before each look: in the end what was there a second ago is enough. */
static bool are_nodes_even(const struct sim *sim)
{
    const bool is_late = sim->events.now_us >= sim->plan.heal_until_us;
    const uint64_t index = is_late ? sim->checked_index : chain_last_index(&sim->chain);
    for (uint32_t i = 0; i < sim->plan.node_count; i++) {
        const struct sim_node *node = &sim->nodes[i];
        if (node->is_lost)
            continue;
        if (!node->is_up || node->rot != ROT_NONE || node->rollback != RAFT_ROLLBACK_NONE ||
            raft_commit_index(replica_raft(node->replica)) < index ||
            sim->chain.shadows[i].flushed_index < index)
            return false;
    }
    return true;
}

static void trace_nodes(const struct sim *sim)
{
    for (uint32_t i = 0; i < sim->plan.node_count; i++) {
        const struct sim_node *node = &sim->nodes[i];
        if (!node->is_up)
            continue;
        const struct replica_status status = replica_status(node->replica);
        sim_trace(sim,
                  "node %u: role %d, term %llu, last %llu, stable %llu, commit %llu, applied %llu, "
                  "flushed %llu, remembered %llu%s%s",
                  (unsigned)i + 1, (int)status.role, (unsigned long long)status.term,
                  (unsigned long long)status.last_index, (unsigned long long)status.stable_index,
                  (unsigned long long)status.commit_index, (unsigned long long)status.applied_index,
                  (unsigned long long)status.flushed_index,
                  (unsigned long long)status.remembered_index, status.is_active ? ", active" : "",
                  status.is_vote_withheld ? ", vote withheld" : "");
    }
}

static void check_end(struct sim *sim)
{
    const bool is_late = sim->events.now_us >= sim->plan.heal_until_us;
    if (!sim->is_healing)
        return;
    if (workload_is_done(&sim->workload) && ledger_all_ended(sim) && are_nodes_even(sim) &&
        membership_is_settled(sim) && batching_is_over(sim) && quotas_are_counted(sim) &&
        signals_are_over(sim) && erasures_are_complete(sim) && !overflow_has_leftovers(sim)) {
        ledger_check(sim);
        promises_audit(sim);
        trail_check(sim);
        incidents_check(sim);
        id_queues_check(sim);
        run_limits_check(sim);
        signals_end(sim);
        sim->is_finished = true;
    } else if (is_late && !workload_is_done(&sim->workload)) {
        sim_fail(sim, "liveness", "requests are still without an answer long after the healing");
        trace_nodes(sim);
    } else if (is_late && !ledger_all_ended(sim)) {
        sim_fail(sim, "liveness", "workflows still run long after the healing");
        trace_nodes(sim);
        ledger_trace_open(sim);
    } else if (is_late && !batching_is_over(sim)) {
        sim_fail(sim, "liveness", "batches still go on long after the healing");
        trace_nodes(sim);
    } else if (is_late && !quotas_are_counted(sim)) {
        sim_fail(sim, "liveness", "a quota still counts long after the healing");
    } else if (is_late && !erasures_are_complete(sim)) {
        sim_fail(sim, "P12", "a child of a run that was deleted with its children is still stored");
    } else if (is_late && !signals_are_over(sim)) {
        sim_fail(sim, "liveness", "a run still waits for signals long after the healing");
    } else if (is_late && overflow_has_leftovers(sim)) {
        sim_fail(sim, "P13", "a finished run has left rows of compensations or signals");
    } else if (is_late && !membership_is_settled(sim)) {
        sim_fail(sim, "liveness", "members still change long after the healing");
        trace_nodes(sim);
    } else if (is_late) {
        sim_fail(sim, "liveness", "nodes still differ long after the healing");
        trace_nodes(sim);
    }
}

/* Every turn has a reason, so there are not many of them. */
static void check_idleness(struct sim *sim)
{
    enum { TURNS_MAX = 10000 };
    for (uint32_t i = 0; i < sim->plan.node_count; i++) {
        if (sim->nodes[i].turn_count > TURNS_MAX)
            sim_fail(sim, "idleness", "node %u took %u turns in a second", (unsigned)i + 1,
                     (unsigned)sim->nodes[i].turn_count);
        sim->nodes[i].turn_count = 0;
    }
}

/* Nobody is told to set a clock that is like all others. */
static void check_clocks(struct sim *sim)
{
    if (sim->plan.is_enabled[FAULT_WALL_STEP] || sim->plan.is_enabled[FAULT_SLOW_LINK])
        return;
    const bool are_ahead = sim->plan.are_newcomers_ahead;
    for (uint32_t i = 0; i < (are_ahead ? sim->plan.founder_count : sim->plan.node_count); i++)
        if (sim->nodes[i].is_up && replica_status(sim->nodes[i].replica).is_clock_off)
            sim_fail(sim, "P6", "node %u calls its wall clock wrong, and it is not",
                     (unsigned)i + 1);
}

static void check(struct sim *sim)
{
    check_clocks(sim);
    check_idleness(sim);
    totals_count(&sim->totals, TOTAL_VIRTUAL_SECONDS);
    chain_check(&sim->chain, sim);
    ledger_check_runs(sim, false);
    check_end(sim);
    sim->checked_index = chain_last_index(&sim->chain);
    if (!sim->is_finished)
        events_put(&sim->events,
                   (struct event){.at_us = sim->events.now_us + SECONDS(1), .kind = EVENT_CHECK});
}

/* ---- events ---- */

static void boot_host(struct sim *sim, const struct event *event)
{
    struct host *host = &sim->hosts[event->target];
    if (!host->is_up && host->life == event->life)
        host_boot(host);
}

/* A program that has said goodbye ends, and is started again later. */
static void end_host(struct sim *sim, const struct event *event)
{
    enum { AWAY_US = 1500000 };
    struct host *host = &sim->hosts[event->target];
    if (!host->is_up || host->life != event->life)
        return;
    host_crash(host);
    events_put(&sim->events, (struct event){.at_us = sim->events.now_us + AWAY_US,
                                            .kind = EVENT_HOST_BOOT,
                                            .life = host->life,
                                            .target = host->index});
}

static void happen(struct sim *sim, const struct event *event)
{
    switch (event->kind) {
    case EVENT_NODE_BOOT:
        sim_node_boot(sim, event);
        break;
    case EVENT_NODE_TURN:
        sim_node_turn(sim, event);
        break;
    case EVENT_NODE_LANE:
        sim_node_lane_done(sim, event);
        break;
    case EVENT_NODE_ERRAND:
        sim_node_trip(sim, event);
        break;
    case EVENT_PEER_FRAME:
        sim_node_peer_frame(sim, event);
        break;
    case EVENT_PEER_LOST:
        sim_node_peer_lost(sim, event);
        break;
    case EVENT_DIAL:
        network_dialled(sim, event);
        break;
    case EVENT_CONNECTION:
        network_deliver(sim, event);
        break;
    case EVENT_HOST_BOOT:
        boot_host(sim, event);
        break;
    case EVENT_HOST_END:
        end_host(sim, event);
        break;
    case EVENT_HOST_TICK:
        host_tick(sim, event);
        break;
    case EVENT_ACTOR:
        host_actor_event(sim, event);
        break;
    case EVENT_STORE_ROT:
        rot_strike(sim, event);
        break;
    case EVENT_ROLLBACK:
        rollbacks_go_on(sim);
        break;
    case EVENT_FAULT_BEGIN:
        faults_strike(sim, event);
        break;
    case EVENT_FAULT_END:
        faults_pass(sim, event);
        break;
    case EVENT_CHECK:
        check(sim);
        break;
    case EVENT_HEAL:
        faults_heal(sim);
        break;
    }
}

void sim_run(struct sim *sim, uint64_t seed, const struct mix *mix, bool is_traced)
{
    struct event event;
    begin(sim, seed, mix, is_traced);
    while (!sim_has_failed(sim) && !sim->is_finished && events_take(&sim->events, &event))
        happen(sim, &event);
}

void sim_done(struct sim *sim)
{
    for (uint32_t i = 0; i < SIM_NODES_MAX; i++)
        if (sim->nodes[i].disk != NULL)
            sim_node_done(&sim->nodes[i]);
    for (uint32_t i = 0; i < SIM_HOSTS_MAX; i++)
        host_done(&sim->hosts[i]);
    exchanges_done(&sim->exchanges);
    network_done(&sim->network);
    ledger_done(&sim->ledger);
    promises_done(&sim->promises);
    incidents_done(&sim->incidents);
    beginnings_done(&sim->beginnings);
    chain_done(&sim->chain);
    membership_done(&sim->membership);
    restoration_done(&sim->restoration);
    rollbacks_done(&sim->rollbacks);
    workload_done(&sim->workload);
    events_done(&sim->events);
}
