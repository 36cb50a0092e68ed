/* A delayed start: a run that waits for a time before its first task.
 *
 * 1. The run exists from its start on. It has its version, takes its workflow ID or its place in
 *    the ID's queue, and keeps the signals that it receives.
 * 2. It waits as a queued run does, with the same history events. It has no frame, and therefore no
 *    timeout. It asks for a slot once it is due and has its ID.
 * 3. It has one timer. If that fires during a pause, the run stays delayed until it is resumed.
 * 4. A replay sets no timer, because the history says when the run began.
 */
#ifndef PAWL_WORKFLOW_RUN_THROTTLE_DELAY_H
#define PAWL_WORKFLOW_RUN_THROTTLE_DELAY_H

#include "workflow/run/eval/run.h"

/* Returns PAWL_E_INVALID or PAWL_E_VERSION unless a start can have this time. 0 is none. */
MUST_USE enum pawl_error wf_delay_check(struct decide *decide, uint64_t start_at_us);

/* Delays a new run, unless the time has come. The caller then holds it before its first task. */
MUST_USE enum pawl_error wf_delay_begin(struct decide *decide, struct run *run,
                                        uint64_t start_at_us);

/* Handles the timer. The caller advances the run. */
MUST_USE enum pawl_error wf_delay_fire(struct decide *decide, struct run *run);

/* These do nothing unless the run is delayed. The first is for a resumed run, the second for a
 * closing one. */
MUST_USE enum pawl_error wf_delay_resume(struct decide *decide, const struct run *run);
MUST_USE enum pawl_error wf_delay_drop(struct decide *decide, struct run *run);

#endif
