/* Finds the published events that an earlier run has used.
 *
 * A `listen` also takes events from before its run, so that an early payment is not lost. The
 * approval of one claim would then approve the next claim with the same correlation too. An event
 * is therefore *used* for a run if another run of its definition took it before this one began.
 * Runs that were open together share an event, and so do the children of one parent, whose retry
 * replaces a child. A correlated wait without `since` stops at a used event (tasks/listen.c).
 *
 * The row of the event's ID has the first use by each definition. A run reads that row anyway, and
 * only the first of a definition writes it, so no cost depends on the number of runs or events.
 */
#ifndef PAWL_WORKFLOW_RUN_ADDRESSING_USED_EVENTS_H
#define PAWL_WORKFLOW_RUN_ADDRESSING_USED_EVENTS_H

#include "workflow/run/eval/run.h"

/* Returns whether each run expects a value of its own from a key of the task's filter. */
bool wf_filter_has_own_key(const struct task *task, const struct event_filter *filter);
/* The same, or the filter's condition reads the run. */
bool wf_filter_is_correlated(const struct task *task, const struct event_filter *filter);

bool wf_event_is_used(const struct run *run, const struct event_id_row *id);
/* Records that `task` takes the event whose ID has this row. */
MUST_USE enum pawl_error wf_event_use_record(struct decide *decide, const struct run *run,
                                             const struct task *task, struct bytes id_key,
                                             struct event_id_row *id);

#endif
