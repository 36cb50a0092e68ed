/* A client that waits for a result must learn soon that an incident has stopped the run. */
#ifndef PAWL_SIM_STALLS_H
#define PAWL_SIM_STALLS_H

#include "tests/sim/sim.h"

enum { STALL_UNREPORTED_US_MAX = 10000000 };

/* After the healing, a leader may still wait for the follower that completes its quorum. */
static inline bool stall_can_be_reported(const struct sim *sim)
{
    for (uint32_t i = 0; sim->is_healing && i < sim->plan.node_count; i++)
        if (sim->nodes[i].is_up && replica_status(sim->nodes[i].replica).is_active)
            return true;
    return false;
}

/* Returns whether the client has waited too long. Call it regularly; `since_us` starts as 0. */
static inline bool stall_is_overdue(const struct sim *sim, bool is_stalled, uint64_t *since_us)
{
    if (!is_stalled || !stall_can_be_reported(sim)) {
        *since_us = 0;
        return false;
    }

    if (*since_us == 0)
        *since_us = sim->events.now_us;
    return sim->events.now_us - *since_us > STALL_UNREPORTED_US_MAX;
}

#endif
