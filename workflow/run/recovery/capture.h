/* Incidents that keep a compensation from being lost. No `catch` and no retry policy sees them.
 *
 * 1. The limit, and arguments that do not need the result, are checked before the task starts.
 * 2. Afterwards the compensation is always stored (eval/undo.h), if necessary without arguments.
 * 3. A completed task then waits with its result, so its step is not dispatched again. If the run
 *    leaves the task another way, the incident comes when the compensation is due.
 */
#ifndef PAWL_WORKFLOW_RUN_CAPTURE_H
#define PAWL_WORKFLOW_RUN_CAPTURE_H

#include "workflow/run/eval/run.h"

/* Checks that the innermost task, which is starting, will be able to store its compensation. If
 * not, the token stops before the task, and `is_stopped_out` is set. */
MUST_USE enum pawl_error wf_capture_prepare(struct decide *decide, struct run *run,
                                            struct token *token, bool *is_stopped_out);
/* Stops the token, which is leaving a task, if the compensation that the task has stored has no
 * arguments. */
MUST_USE enum pawl_error wf_capture_confirm(struct decide *decide, struct run *run,
                                            struct token *token);
/* Stores the compensation of a task that has stopped at decide->doubt about its output. */
MUST_USE enum pawl_error wf_capture_provisionally(struct decide *decide, struct run *run,
                                                  struct token *token, struct bytes output);
/* Computes the arguments of such a compensation again, and confirms it. Others stay as they are. */
MUST_USE enum pawl_error wf_capture_revise(struct decide *decide, struct run *run,
                                           struct token *token, struct bytes output);
/* Computes the missing arguments again, unless an operator has set them. The token then continues
 * with its result, or stops again. */
MUST_USE enum pawl_error wf_capture_retry(struct decide *decide, struct run *run,
                                          struct token *token, struct bytes output);
/* Discards the compensation that has no arguments; the token continues with its result. */
MUST_USE enum pawl_error wf_capture_skip(struct decide *decide, struct run *run,
                                         struct token *token);
/* Stops a compensating token at a compensation that has no arguments. */
MUST_USE enum pawl_error wf_capture_demand(struct decide *decide, struct run *run,
                                           struct token *token, const struct undo_row *undo);
/* Stops a compensating token at decide->doubt about the arguments of a compensation. */
MUST_USE enum pawl_error wf_capture_doubt(struct decide *decide, struct run *run,
                                          struct token *token, const struct undo_row *undo);
/* Stops a compensating token at the compensation of a step whose outcome is unknown. */
MUST_USE enum pawl_error wf_capture_ask(struct decide *decide, struct run *run, struct token *token,
                                        const struct undo_row *undo);

#endif
