#include "tests/sim/check/cluster/silent_workers.h"

#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/reports/answer.h"
#include "workflow/run/reports/unbegun.h"

enum {
    IN_TRANSIT_US = 100000,
    /* 0.3 s, and 2 s for a worker that was slow before, on a clock that is slow by a tenth. */
    PATIENCE_US_MAX = 2600000,
};

static bool is_dead_end(const struct sim *sim, uint32_t node)
{
    for (uint32_t other = 0; other < SIM_NODES_MAX; other++)
        if (other != node && !sim->network.links[node][other].is_cut)
            return false;
    return !sim->nodes[node].is_up || replica_status(sim->nodes[node].replica).role != RAFT_LEADER;
}

static bool is_silent(const struct sim *sim, const struct host *host)
{
    for (uint32_t node = 0; node < SIM_NODES_MAX && !host->is_stopped; node++)
        if (!sim->network.is_host_cut[host->index][node] && !is_dead_end(sim, node))
            return false;
    return true;
}

/* The start or end of any fault can deliver a frame that was held back, so it restarts the time. */
static void assignment_check(struct sim *sim, uint64_t index, const struct host *host)
{
    const uint64_t decided_us = sim->chain.entries[index].decided_at_us;
    const uint64_t term = sim->chain.entries[index].term;
    const uint64_t quiet_us = sim->faults.changed_us + IN_TRANSIT_US;
    struct unconfirmed *first = &sim->unconfirmed[host->index];
    if (decided_us < quiet_us || !is_silent(sim, host))
        return;

    if (first->term != term || first->sent_us < quiet_us)
        *first = (struct unconfirmed){term, sim->events.now_us};
    else if (decided_us > first->sent_us + PATIENCE_US_MAX)
        sim_fail(sim, "lease",
                 "entry %llu assigns a step to host %u, %.3f s after one that it "
                 "could not confirm",
                 (unsigned long long)index, (unsigned)host->index,
                 (double)(decided_us - first->sent_us) / 1e6);
}

bool settles_for_worker(const struct journal_event *event)
{
    return event->kind == EV_CONTROLLED &&
           (bytes_equal(event->detail, BYTES_LITERAL(UNBEGUN_REASON)) ||
            bytes_equal(event->detail, BYTES_LITERAL(LATE_REPORT_REASON)));
}

static void settlement_check(struct sim *sim, uint64_t index, const struct journal_event *event)
{
    struct node_elements steps =
        node_elements_of(value_map_part(event->value, BYTES_LITERAL("steps")));
    const struct bytes effect = value_map_string(event->value, BYTES_LITERAL("effect"));

    for (struct bytes step; node_element_next(&steps, &step);) {
        const struct bytes key = value_map_string(step, BYTES_LITERAL("key"));
        totals_count(&sim->totals, TOTAL_RULED_OUT);
        if (books_look_up(&sim->promises.books, key) != (step_effect_parse(effect) == EFFECT_DONE))
            sim_fail(sim, "P22", "entry %llu settles %.*s with the wrong effect %.*s",
                     (unsigned long long)index, TEXT_OF(key), TEXT_OF(effect));
    }
}

void silent_workers_follow(struct sim *sim, uint64_t index, const struct journal_event *event)
{
    /* A restore reads the log again, and the books then lack what the workers did. */
    if (settles_for_worker(event) && !sim->restoration.is_done)
        settlement_check(sim, index, event);

    for (uint32_t i = 0; i < SIM_HOSTS_MAX && event->kind == EV_STEP_HANDED_OUT; i++)
        if (sim->hosts[i].is_up &&
            id128_equal(chain_session(&sim->chain, sim->hosts[i].session), event->session))
            assignment_check(sim, index, &sim->hosts[i]);
}
