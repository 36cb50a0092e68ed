/* The rows of timers, in the order in which they are due. Whoever sets one keeps its due time and
 * its number, and a row that nobody keeps any more means nothing. */
#ifndef PAWL_WORKFLOW_RUN_TIMER_ROWS_H
#define PAWL_WORKFLOW_RUN_TIMER_ROWS_H

#include "workflow/run/eval/run.h"

/* owner: a run, or what else the number tells (REQUEST_TIMER_NUMBER). */
MUST_USE enum pawl_error wf_timer_put(struct decide *decide, enum timer_kind kind, uint64_t due_us,
                                      struct id128 owner, uint32_t number);
/* A timer of no run, or the one with which a run looks for events, which may be there already. */
MUST_USE enum pawl_error wf_timer_row_put(struct decide *decide, uint64_t due_us,
                                          struct id128 owner, uint32_t number,
                                          const struct timer_row *row);
MUST_USE enum pawl_error wf_timer_set(struct decide *decide, struct run *run, enum timer_kind kind,
                                      uint64_t due_us, uint32_t *number_out);
/* number 0: nothing happens. Both become 0. */
MUST_USE enum pawl_error wf_timer_clear(struct decide *decide, const struct run *run,
                                        uint64_t *due_us, uint32_t *number);

/* Rounds a time of expiry up to a tick, so that one decision can delete many rows. */
static inline uint64_t wf_expiry_tick_us(uint64_t due_us)
{
    const uint64_t tick_us = 100000;
    return (due_us + tick_us - 1) / tick_us * tick_us;
}
/* The run looks for events (look.c) in a decision of its own: only there are they taken, so that a
 * history says what came of each. */
MUST_USE enum pawl_error wf_look_later(struct decide *decide, const struct run *run);

#endif
