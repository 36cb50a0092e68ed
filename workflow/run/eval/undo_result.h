/* Computes the arguments of a compensation from a result that an operator supplies later.
 *
 * By then, the run may have left the task and discarded its data. So a compensation that is stored
 * without its result keeps the variables that its arguments and the task's `output.as` read. The
 * result is then evaluated like that of a step that completes now: under the run's current version,
 * with those variables. */
#ifndef PAWL_WORKFLOW_RUN_EVAL_UNDO_RESULT_H
#define PAWL_WORKFLOW_RUN_EVAL_UNDO_RESULT_H

#include "workflow/run/eval/run.h"

/* Keeps the variables of the token's innermost call in `undo`, unless they are too large. */
MUST_USE enum pawl_error wf_undo_variables_keep(struct decide *decide, struct run *run,
                                                const struct token *token, struct undo_row *undo);
/* Gives `undo`, which belongs to `task`, the arguments for the result. `is_of_inner_step` says that
 * the task calls a function, and that the result is that of a step inside. Returns
 * PAWL_E_EXPRESSION with decide->fault if they cannot be computed. */
MUST_USE enum pawl_error wf_undo_result_apply(struct decide *decide, struct run *run,
                                              const struct task *task, struct bytes result,
                                              bool is_of_inner_step, struct undo_row *undo);

#endif
