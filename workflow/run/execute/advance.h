/* Advancing a run: one task after the other until something has to be waited for. */
#ifndef PAWL_WORKFLOW_RUN_ADVANCE_H
#define PAWL_WORKFLOW_RUN_ADVANCE_H

#include "workflow/run/eval/run.h"

/* Make the moves of all tokens until each of them waits, or the run has ended. */
MUST_USE enum pawl_error wf_advance(struct decide *decide, struct run *run);
/* For kinds of tasks: the list of the innermost task begins; if it is empty (first 0), it has ended
 * at once. */
void wf_list_begin(struct token *token, uint32_t first, uint32_t value);
/* Retries the incident of a completed task whose compensation has no arguments (capture.h). */
MUST_USE enum pawl_error wf_leave_retry(struct decide *decide, struct run *run,
                                        struct token *token);
/* For extensions: the task has a result, and is done with it as if it had run. */
MUST_USE enum pawl_error wf_task_answer(struct decide *decide, struct run *run, struct token *token,
                                        const struct task *task, uint32_t raw, uint32_t result);

#endif
