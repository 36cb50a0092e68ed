/* Checkpoints: values that a handler saves for the next attempt of its step.
 *
 * 1. A checkpoint belongs to an idempotency key and to arguments. The run's header lists it, so a
 *    run without one reads and writes nothing more.
 * 2. It lives while a token has its step, or is in a `try` that can still retry the step. Every
 *    decision on the run ends with that test, however the step has ended.
 */
#ifndef PAWL_WORKFLOW_RUN_CHECKPOINT_H
#define PAWL_WORKFLOW_RUN_CHECKPOINT_H

#include "workflow/run/eval/run.h"

/* Returns the checkpoint of the step with this number, or NULL. */
struct checkpoint *wf_checkpoint_of(const struct run_row *row, uint32_t step);
/* Stores the value for the token's step, which a worker holds. */
MUST_USE enum pawl_error wf_checkpoint_put(struct decide *decide, struct run *run,
                                           const struct token *token, const struct msg_save *save);
/* Adds the checkpoint of an earlier attempt, if there is one, to a new assignment. */
MUST_USE enum pawl_error wf_checkpoint_assign(struct decide *decide, struct run *run,
                                              struct msg_handout *handout);
/* Deletes the checkpoint of a step, if it has one. */
MUST_USE enum pawl_error wf_checkpoint_delete(struct decide *decide, struct run *run,
                                              uint32_t step);
/* Deletes the checkpoints that no attempt can receive any more. The header's tokens are current. */
MUST_USE enum pawl_error wf_checkpoints_sweep(struct decide *decide, struct run *run);
/* Follows a migration, which maps each task index i to there[i]. */
void wf_checkpoints_carry(struct run *run, const uint32_t *there);

#endif
