/* Judging: what came of a scenario, held against what is expected of it. */
#ifndef PAWL_WORKFLOW_TRIAL_JUDGE_H
#define PAWL_WORKFLOW_TRIAL_JUDGE_H

#include "workflow/definition/clauses/task.h"
#include "workflow/trial/play.h"

/* Note what did not come true where it is expected: what was, and what came. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error scenario_judge(const struct scenarios *scenarios, size_t number,
                                        const struct played *played);
/* Returns the task with this pointer, or else the workflow itself. */
const struct task *task_at(const struct definition *definition, struct bytes pointer);

#endif
