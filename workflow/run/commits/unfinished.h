/* Lists a run that ends early although it has committed, so that an operator finishes its work.
 *
 * The committed work stays, so the steps after it are owed: a parcel has left, and its invoice is
 * never sent. The run has one such entry among its unknown outcomes, under the key
 * `RUN/unfinished`. It names the first step that was dropped, or else the place of the failure. */
#ifndef PAWL_WORKFLOW_RUN_COMMITS_UNFINISHED_H
#define PAWL_WORKFLOW_RUN_COMMITS_UNFINISHED_H

#include "workflow/run/eval/run.h"

/* A cancel is about to end the tokens. */
MUST_USE enum pawl_error wf_unfinished_cancel(struct decide *decide, struct run *run);
/* The run fails at the places in `failed`. */
MUST_USE enum pawl_error wf_unfinished_fail(struct decide *decide, struct run *run);
/* The step or the child of this task has committed, which may be after the run has begun to end. */
MUST_USE enum pawl_error wf_unfinished_commit(struct decide *decide, struct run *run,
                                              const struct task *task);
/* Lists the run at this task, whatever follows it. */
MUST_USE enum pawl_error wf_unfinished_list(struct decide *decide, struct run *run,
                                            const struct task *task);
/* Removes the entry of a failed run that goes forward again. */
MUST_USE enum pawl_error wf_unfinished_forget(struct decide *decide, struct run *run);

#endif
