/* Handled failures: unknown outcomes that stay listed, but do not make a finished run unsettled.
 *
 * 1. Only a repeatable step without a compensation qualifies, from cluster version 14 on.
 * 2. Its own error or timeout must reach a `catch`, a loop that tolerates it, or a function. A
 *    retry handles nothing, and neither does the end of a branch in which the step was running.
 * 3. A run that may have ended by raising a caught error again has no handled failures.
 */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_HANDLED_H
#define PAWL_WORKFLOW_RUN_RECOVERY_HANDLED_H

#include "workflow/run/eval/run.h"

/* Returns the number of the token's step, which has just ended in doubt, or 0 if it does not
 * qualify. The caller has found no compensation around it. */
uint32_t wf_handled_candidate(const struct decide *decide, const struct run *run,
                              const struct token *token, const struct step_row *step);
/* Returns the step that has caused the fault, or whose retry the fault interrupts, or 0. */
uint32_t wf_handled_cause(const struct decide *decide, const struct token *token);
/* Records that the token's innermost task has taken the fault of that step. */
MUST_USE enum pawl_error wf_handled_catch(struct decide *decide, struct run *run,
                                          const struct token *token, uint32_t step);
/* Records that a function, which receives every error, has not caught the fault of that step. */
MUST_USE enum pawl_error wf_handled_uncaught(struct decide *decide, struct run *run, uint32_t step);
/* Applies rule 3 to a run that has just finished. */
MUST_USE enum pawl_error wf_handled_close(struct decide *decide, struct run *run);

#endif
