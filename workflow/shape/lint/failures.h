/* Follows the errors that a task can raise to the `try` that retries them. */
#ifndef PAWL_WORKFLOW_SHAPE_LINT_FAILURES_H
#define PAWL_WORKFLOW_SHAPE_LINT_FAILURES_H

#include "workflow/definition/read/compile.h"

/* `task` must come after `around` in the document. */
bool task_is_tried_by(const struct task *task, const struct task *around);
bool catch_takes_every_error(const struct catch_spec *spec);
/* The errors of expressions do not count. */
bool task_can_fail(const struct task *task);
/* Returns whether an error can make `repeating`, or a `try` inside it, run the step again after the
 * step has completed and before it is compensated. */
bool try_can_fail_after(const struct compile *compile, const struct task *repeating,
                        const struct task *step);

#endif
