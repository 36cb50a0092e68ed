/* A cancel that comes too late for one run of a function.
 *
 * A run that has passed its point of no return goes forward. A function that repeats would pass
 * that point again in each continuation, and could hardly ever be cancelled. Its run therefore
 * *keeps* the cancel, and ends as cancelled where it would have continued as a new one. A run that
 * returns completes all the same. A deferred cancel is kept too, in case it turns out too late. */
#ifndef PAWL_WORKFLOW_RUN_CANCELS_KEPT_CANCEL_H
#define PAWL_WORKFLOW_RUN_CANCELS_KEPT_CANCEL_H

#include "workflow/run/eval/run.h"

/* Returns whether the run would keep the cancel that is being decided. */
bool wf_cancel_can_be_kept(const struct decide *decide, const struct run *run);
/* Keeps it, and adds that to its history event, which must be the run's newest. */
MUST_USE enum pawl_error wf_cancel_keep(struct decide *decide, struct run *run);
/* Returns whether the report that is being decided leaves a run with a kept cancel no way forward:
 * that cancel has ended the child whose call commits the run. */
bool wf_kept_cancel_has_ended_child(const struct decide *decide, const struct run *run);

#endif
