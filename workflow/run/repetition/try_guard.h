/* Counts the unrepeatable steps inside each `try`. */
#ifndef PAWL_WORKFLOW_RUN_REPETITION_TRY_GUARD_H
#define PAWL_WORKFLOW_RUN_REPETITION_TRY_GUARD_H

#include "workflow/run/eval/run.h"

/* Returns whether the frame is a `try` whose next attempt can repeat what now runs inside it. That
 * includes its `catch` if an error there pauses the `try`. */
bool wf_try_covers(const struct task *task, const struct task_frame *frame);
/* Changes the count of unrepeatable steps by 1 or -1, in each `try` around the token's step. */
void wf_unrepeatable_count(const struct run *run, const struct token *token, int change);
/* Returns whether an unrepeatable step keeps the policy of this `try` from retrying. */
bool wf_try_is_unrepeatable(const struct run *run, const struct task_frame *frame);
/* Returns whether the frame at `depth` is a `try` whose next attempt would repeat a listed step. */
bool wf_unknown_is_inside(const struct definition *definition, const struct task_frame *frames,
                          uint32_t depth, const struct unknown_step *step);

#endif
