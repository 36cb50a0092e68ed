/* Warns when work is reversed or dropped around a step with `commit: true`, which protects only its
 * own scope. That changes no outcome. Other items of a loop and other branches give no warning. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_NARROW_COMMIT_H
#define PAWL_WORKFLOW_RUN_WARNINGS_NARROW_COMMIT_H

#include "workflow/run/eval/run.h"

/* The step or the child of task `committed` has committed for the item at path `item`. Marks the
 * compensations of earlier work that are still pending. */
void wf_narrow_commit_note(struct run *run, uint32_t committed, struct bytes item);
/* Returns the `commit_mark` for the compensation of the token's child. In a function, that is the
 * newest compensation from before the call, because no order of tasks tells what came first. */
uint32_t wf_child_call_mark(const struct run *run, const struct token *token);
/* Warns if the compensation, which is about to start, has that mark. */
MUST_USE enum pawl_error wf_reversal_warn(struct decide *decide, struct run *run,
                                          const struct pending_undo *pending);
/* Warns if a cancel ends the run before a step that follows its committing step. */
MUST_USE enum pawl_error wf_dropped_step_warn(struct decide *decide, struct run *run);

#endif
