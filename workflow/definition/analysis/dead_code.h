/* Lint warnings for parts of a definition that can never run: those behind a constant condition or
 * behind a task that never continues, and functions that nothing calls. Repairs by an operator are
 * not considered. trap.c reports the tasks to which no flow directive leads. */
#ifndef PAWL_WORKFLOW_DEFINITION_DEAD_CODE_H
#define PAWL_WORKFLOW_DEFINITION_DEAD_CODE_H

#include "workflow/definition/read/compile.h"

/* Checks a document that was read without an error. */
MUST_USE enum pawl_error dead_code_find(struct compile *compile);
/* Returns whether the task can finish and take its own `then`, unlike a `do` that always raises. */
bool task_can_continue(struct compile *compile, const struct task *task);

#endif
