#include "tests/sim/world/machines.h"

#include <assert.h>

#include "tests/sim/sim.h"

enum { LOSS_COUNT = 2, LOST_US_MIN = 2000000, LOST_US_MAX = 20000000 };

void machines_plan(struct sim *sim)
{
    const struct plan *plan = &sim->plan;
    struct random random = random_fork_named(&sim->root, BYTES_LITERAL("machines"));

    for (int i = 0; i < LOSS_COUNT; i++) {
        assert(sim->faults.count < FAULTS_MAX);
        const size_t number = sim->faults.count++;
        struct fault *fault = &sim->faults.faults[number];

        fault->machine = random_chance(&random, 500000) ? MACHINE_FROZEN : MACHINE_CUT_OFF;
        fault->host = plan->starter_count + plan->reader_count +
                      (uint32_t)random_below(&random, plan->worker_count);
        fault->begin_us = random_between(&random, plan->start_from_us, plan->start_until_us);
        fault->end_us = fault->begin_us + random_between(&random, LOST_US_MIN, LOST_US_MAX);

        events_put(
            &sim->events,
            (struct event){.at_us = fault->begin_us, .kind = EVENT_FAULT_BEGIN, .target = number});
        events_put(
            &sim->events,
            (struct event){.at_us = fault->end_us, .kind = EVENT_FAULT_END, .target = number});
    }
}

static void frozen_set(struct sim *sim, const struct fault *fault, bool is_frozen)
{
    if (is_frozen) {
        sim_node_pause(&sim->nodes[fault->node]);
        host_stop(&sim->hosts[fault->host]);
    } else {
        sim_node_resume(&sim->nodes[fault->node]);
        host_continue(&sim->hosts[fault->host]);
    }
}

/* The worker still reaches its own node. */
static void cut_set(struct network *network, const struct fault *fault, bool is_cut)
{
    for (uint32_t node = 0; node < SIM_NODES_MAX; node++) {
        if (node == fault->node)
            continue;
        network->links[node][fault->node].is_cut = is_cut;
        network->links[fault->node][node].is_cut = is_cut;
        network->is_host_cut[fault->host][node] = is_cut;
    }

    for (uint32_t host = 0; host < SIM_HOSTS_MAX; host++)
        if (host != fault->host)
            network->is_host_cut[host][fault->node] = is_cut;
}

void machine_set_lost(struct sim *sim, struct fault *fault, bool is_lost)
{
    const bool is_frozen = fault->machine == MACHINE_FROZEN;
    if (is_lost) {
        fault->node = fault->host % sim->plan.node_count;
        totals_count(&sim->totals, is_frozen ? TOTAL_MACHINES_FROZEN : TOTAL_MACHINES_CUT_OFF);
    }
    sim_trace(sim, "fault: the machine of node %u and host %u is %s%s", (unsigned)fault->node + 1,
              (unsigned)fault->host, is_lost ? "" : "no longer ", is_frozen ? "frozen" : "cut off");

    if (is_frozen)
        frozen_set(sim, fault, is_lost);
    else
        cut_set(&sim->network, fault, is_lost);
}
