/* Limits that count runs. A run takes a *slot* before its first task, and holds it until it ends.
 *
 * 1. The decision that changes a run's slot also changes the counts, so a failover loses none.
 * 2. A run without a free slot waits as one that is queued for its workflow ID does, with the same
 * history events. It asks for a slot only once it has that ID, or the two queues could deadlock.
 * 3. A run that is under way cannot wait there. A retry or a fork needs a free slot instead.
 * 4. A replay takes no slot. Nor does a finished run that only compensates.
 */
#ifndef PAWL_WORKFLOW_RUN_SLOTS_SLOTS_H
#define PAWL_WORKFLOW_RUN_SLOTS_SLOTS_H

#include "workflow/run/eval/run.h"

/* Gives a run that has just been entered a slot, or holds it before its first task. Returns
 * PAWL_E_INVALID if its input lacks the key or the number, unless that stops the run instead
 * (warnings/held_start.h). Returns PAWL_E_CONFLICT if it would wait for an ancestor. */
MUST_USE enum pawl_error wf_slot_claim(struct decide *decide, struct run *run);

/* The same for a successor, which is never rejected. `slot` is that of the run that has just ended.
 * A continuation takes it over, and any other successor only its key. */
MUST_USE enum pawl_error wf_slot_inherit(struct decide *decide, struct run *run,
                                         const struct run_slot *slot, bool is_continuation);

/* Gives a new run the key of another run's slot, which may be NULL. */
MUST_USE enum pawl_error wf_slot_copy(struct decide *decide, struct run *run,
                                      const struct run_slot *slot);

/* Asks for the slot of a held run that has its workflow ID. See run_awaits_slot for the result. */
MUST_USE enum pawl_error wf_slot_request(struct decide *decide, struct run *run);

/* Gives a reopened or forked run a slot, ahead of waiting runs and despite a pause. Returns
 * PAWL_E_CONFLICT if none is free. */
MUST_USE enum pawl_error wf_slot_seize(struct decide *decide, struct run *run);

/* Frees the slot of a closing run, or its place in the queue. */
MUST_USE enum pawl_error wf_slot_leave(struct decide *decide, struct run *run);

/* Handles a TIMER_ADMISSION. If a run has got a slot, the caller lets it begin and finishes it. */
MUST_USE enum pawl_error wf_slot_admit(struct decide *decide, struct bytes type,
                                       struct run *run_out, bool *is_admitted_out);

#endif
