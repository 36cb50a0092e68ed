/* The state of a step, decoded from its stored fields. run/state/transition.c changes it. */
#ifndef PAWL_WORKFLOW_ROWS_DERIVED_STEP_STATE_H
#define PAWL_WORKFLOW_ROWS_DERIVED_STEP_STATE_H

#include "workflow/rows/state.h"

static inline enum step_state step_state_of(const struct step_row *step)
{
    return step->state == STEP_HELD && step->is_shelved ? STEP_SHELVED
                                                        : (enum step_state)step->state;
}

/* Returns whether the step is kept from the workers, for a pause or between two attempts. */
static inline bool step_is_held(const struct step_row *step)
{
    return step->state == STEP_HELD;
}

/* Returns whether a worker, a child or a person has the step, with or without a lease. */
static inline bool step_is_running(const struct step_row *step)
{
    return step->state == STEP_OUT || step->state == STEP_DETACHED;
}

/* Returns whether the step's run waits for it. */
static inline bool step_is_awaited(const struct step_row *step)
{
    return step->state == STEP_READY || step_is_running(step) || step_is_held(step);
}

/* Returns whether the assignment with this fence is the step's current one. */
static inline bool step_is_out_under(const struct step_row *step, const struct msg_fence *fence)
{
    return step->state == STEP_OUT && fence_equal(&step->fence, fence);
}

#endif
