/* The queue of a workflow ID: runs that wait, before their first task, for the run that has the ID.
 *
 * 1. The queue is a list through the headers (`ahead`, `behind`) that starts at the run that has
 * the ID. The ID's row has its end and its length. A run without a queue reads and writes nothing.
 * 2. The decision that closes a run gives its ID to the next one, so the ID is open as long as any
 * run waits for it, and no start can overtake. A timer that is due immediately dequeues that run.
 * 3. These functions rewrite the headers of other runs of the ID, so the decision must not have
 * loaded one of those and finish it afterwards.
 * 4. A run that has got the ID stays queued while revoked steps keep that ID (slots/kept.h).
 */
#ifndef PAWL_WORKFLOW_RUN_THROTTLE_ID_QUEUE_H
#define PAWL_WORKFLOW_RUN_THROTTLE_ID_QUEUE_H

#include "workflow/run/eval/run.h"

/* Returns PAWL_E_QUOTA if the queue of the ID is full. */
MUST_USE enum pawl_error wf_id_queue_check_room(struct decide *decide, struct bytes namespace_name,
                                                struct bytes workflow_id);
/* Makes a new run the last in the queue of its workflow ID, which an open run must have. Call it
 * after wf_run_enter, instead of giving the run the ID. It checks no limit and no quota. */
MUST_USE enum pawl_error wf_id_queue_append(struct decide *decide, struct run *run);
/* Holds an entered run before its first task. A replay needs only this part of appending. */
MUST_USE enum pawl_error wf_id_queue_hold(struct decide *decide, struct run *run);
/* The same for a run that has the ID, which revoked steps of the finished run `ahead` keep. */
MUST_USE enum pawl_error wf_id_queue_follow(struct decide *decide, struct run *run,
                                            struct id128 ahead);
/* Dequeues a run that has waited for such steps. */
MUST_USE enum pawl_error wf_id_queue_wake(struct decide *decide, struct id128 run);
/* Removes a closing run from its queue, and passes the ID on if the run has it. */
MUST_USE enum pawl_error wf_id_queue_leave(struct decide *decide, struct run *run);
/* Sets the timer that dequeues a resumed run, if the run has its ID. */
MUST_USE enum pawl_error wf_id_queue_resume(struct decide *decide, const struct run *run);
/* Lets a queued run enter its first task, or wait for its time or a slot. The caller advances the
 * run. */
MUST_USE enum pawl_error wf_id_queue_release(struct decide *decide, struct run *run);
/* The same for a run that has its ID and its slot. */
MUST_USE enum pawl_error wf_id_queue_begin(struct decide *decide, struct run *run);
/* Returns PAWL_E_CONFLICT if the run is queued. `is_allowed_next` exempts a run that has its ID
 * already, because a request by workflow ID can reach it just before it is dequeued. */
MUST_USE enum pawl_error wf_id_queue_reject(struct decide *decide, const struct run *run,
                                            bool is_allowed_next);

#endif
