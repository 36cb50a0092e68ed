/* The tasks of a function's operations. A lane names a fixed task of the definition, and runs a
 * copy of it with the name, type and policies of its command. */
#ifndef PAWL_WORKFLOW_RUN_OPERATIONS_H
#define PAWL_WORKFLOW_RUN_OPERATIONS_H

#include "workflow/definition/clauses/task.h"
#include "workflow/rows/code/code_row.h"

/* Makes the copies for all lanes of the run, in the arena. Does nothing for other runs. */
MUST_USE enum pawl_error wf_operations_describe(const struct definition *definition,
                                                const struct run_row *row, struct arena *arena);
/* Returns the copy of `fixed` in the lane that has the frame, or `fixed` if there is none. */
const struct task *wf_operation_task(const struct run_row *row, const struct task_frame *frame,
                                     const struct task *fixed);
/* Returns the operation of the token's lane, or NULL. */
const struct code_operation *wf_operation_of(const struct run_row *row,
                                             const struct token_row *token);

/* Returns a task as it is at a frame, or directly inside it. */
static inline const struct task *wf_task_in(const struct definition *definition,
                                            const struct run_row *row,
                                            const struct task_frame *frame, uint32_t index)
{
    const struct task *task = definition->tasks[index];
    return task->is_operation ? wf_operation_task(row, frame, task) : task;
}

#endif
