/* Stands in for `pawl dev --chaos`, which discards reports and turns, and revokes steps. */
#ifndef PAWL_SIM_CHAOS_H
#define PAWL_SIM_CHAOS_H

#include "proto/base/random.h"
#include "tests/sim/sim.h"

enum { CHAOS_LOOK_MS = 100 };

/* Returns whether the assignment at this log index is revoked, or its success is lost. */
static inline bool chaos_loses(const struct sim *sim, uint64_t delivery)
{
    return sim->has_chaos && !sim->plan.is_calm && random_mix(sim->seed ^ delivery) % 4 == 0;
}

/* For struct chaos_port. `self` is the sim. */
static inline enum report_fate chaos_choose(void *self, const struct chaos_note *note)
{
    if (note->kind == NOTE_STEP_HELD && chaos_loses(self, note->delivery))
        return FATE_REVOKED;
    if (note->kind != NOTE_STEP_SUCCEEDED)
        return FATE_ACCEPTED;
    if (chaos_loses(self, note->delivery))
        return FATE_LOST;

    const bool carries_turn = note->turn > 0 && !note->is_turn_step;
    return carries_turn && note->delivery % 2 == 0 ? FATE_TURN_STALE : FATE_ACCEPTED;
}

#endif
