/* A connector can complete a step with a doubt about its result, such as a rounded number.
 *
 * The step has completed, so nothing repeats it. Its token stops when it leaves the task, before
 * `output.as` reads the result. The doubt belongs to that one value, so it does not stop a token
 * that an operator has moved, or has given another result. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_RESULT_DOUBT_H
#define PAWL_WORKFLOW_RUN_WARNINGS_RESULT_DOUBT_H

#include "workflow/run/eval/run.h"

/* Keeps a report's `doubt` with the token and in the event of its completion, which has the number
 * of the result. Below LEVEL_DOUBTS, the event only gets a warning. */
MUST_USE enum pawl_error wf_result_doubt_keep(struct decide *decide, struct token *token,
                                              struct bytes doubt, struct journal_event *event);
/* Like wf_doubt_raise, for a token that has such a doubt, and is about to leave `task`. */
MUST_USE enum pawl_error wf_result_doubt_raise(struct decide *decide, struct run *run,
                                               struct token *token, const struct task *task);

#endif
