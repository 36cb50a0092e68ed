/* A schedule, an event, a parent that does not wait and a continuation start a run without a caller
 * to whom an error could go back. Such a run starts even if something is wrong with it, and stops
 * with an incident before its first task.
 *
 * 1. If the workflow itself cannot be entered, as with an input that does not fit its schema, the
 *    token keeps that error and has no frame. A retry checks the input again.
 * 2. Anything else is a doubt, which the token keeps until the workflow has its frame (watch.h). */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_HELD_START_H
#define PAWL_WORKFLOW_RUN_WARNINGS_HELD_START_H

#include "workflow/run/eval/run.h"

/* Returns whether a defect of the run's start stops it, because no client or parent would learn of
 * the error. */
bool wf_start_is_unattended(const struct decide *decide, const struct run *run);

/* The same for a look inside a large member, which also stops an awaited child, because no `catch`
 * may see it (large_member.h). */
static inline bool wf_start_stops_at_large(const struct run *run)
{
    return !run->has_caller;
}

/* Stops a run that has not begun before its first task. */
MUST_USE enum pawl_error wf_start_hold(struct decide *decide, struct run *run, struct doubt doubt);

/* Gives a replay, which has no schedule or parent, the doubts that have held its start. */
MUST_USE enum pawl_error wf_start_holds_recall(struct decide *decide, struct run *run);

/* Finds whether an open run has yet to get past the doubt DOUBT_LATE_START. */
MUST_USE enum pawl_error wf_start_is_held_late(struct decide *decide, const struct run_row *row,
                                               bool *is_held_out);

#endif
