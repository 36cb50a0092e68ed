/* P4: a step that its worker gives back spends no attempt. */
#ifndef PAWL_SIM_ATTEMPTS_H
#define PAWL_SIM_ATTEMPTS_H

#include "workflow/rows/state.h"

/* The state of one step. Starts zeroed. */
struct attempts {
    uint32_t number;    /* of the last assignment */
    bool is_given_back; /* and nothing else has ended that attempt */
};

/* Follows an event of the step. Returns false if giving the step back has spent an attempt. */
static inline bool attempts_follow(struct attempts *attempts, const struct journal_event *event,
                                   bool may_have_started)
{
    const bool is_kept = !attempts->is_given_back || attempts->number == event->attempt;

    if (event->kind == EV_STEP_HANDED_OUT) {
        *attempts = (struct attempts){.number = event->attempt};
        return is_kept;
    }
    if (event->kind == EV_STEP_ABANDONED) {
        /* A revoked step continues with a new attempt only if a worker may have started it. */
        attempts->is_given_back &= !may_have_started;
        return is_kept;
    }

    if (event->kind == EV_STEP_RETURNED || event->kind == EV_STEP_HANDED_OVER)
        attempts->is_given_back = true;
    /* A `try` repeats a step that timed out in the queue. The timeout has spent that attempt. */
    if (event->kind == EV_STEP_SCHEDULED)
        attempts->is_given_back = false;
    return true;
}

#endif
