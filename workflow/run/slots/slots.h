/* Limits that count runs. A run takes a *slot* before its first task, and holds it until it ends.
 *
 * 1. The decision that changes a run's slot also changes the counts, so a failover loses none.
 * 2. A run without a free slot waits as one that is queued for its workflow ID does, with the same
 * history events. It asks for a slot only once it has that ID, or the two queues could deadlock.
 * 3. A retried or forked run waits in the same queue, suspended as if it were paused. Its timeouts
 * stand still meanwhile (execute/limit.h).
 * 4. A replay takes no slot. Nor does a finished run that only compensates.
 * 5. A run's key and limits are those of the version under which it started, unless an operator has
 * set others. All versions share the slots of a key, and its queue.
 * 6. A finished run's slot stays taken while revoked steps keep it (kept.h).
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

/* Gives a reopened or forked run a slot, or suspends it: see run_waits_to_continue. Returns
 * PAWL_E_CONFLICT if it would wait for an ancestor. */
MUST_USE enum pawl_error wf_slot_reclaim(struct decide *decide, struct run *run);

/* Ends that suspension, and takes the run out of the queue if it has no slot. */
MUST_USE enum pawl_error wf_slot_wait_end(struct decide *decide, struct run *run,
                                          uint64_t *waited_us_out);

/* Frees the slot of a closing run, or its place in the queue. */
MUST_USE enum pawl_error wf_slot_leave(struct decide *decide, struct run *run);

/* Returns PAWL_E_INVALID if the input lacks the key or the number that its runs would need. The
 * run has only its names and its definition. `outcome` tells what the rejection leaves undone. */
MUST_USE enum pawl_error wf_slot_input_check(struct decide *decide, struct run *run,
                                             struct bytes input, const char *outcome);

/* Handles a TIMER_ADMISSION. If a run has got a slot, the caller advances and finishes it. */
MUST_USE enum pawl_error wf_slot_admit(struct decide *decide, struct bytes type,
                                       struct run *run_out, bool *is_admitted_out);

#endif
