/* The merge at the end of a fork keeps only the last branch's change of a member of $context. That
 * loses a write unless the branches agree. Equal numbers are no agreement, because two branches
 * that each add 1 to a counter also end with equal numbers. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_LOST_WRITE_H
#define PAWL_WORKFLOW_RUN_WARNINGS_LOST_WRITE_H

#include "workflow/run/eval/run.h"

/* Raises a doubt if the merge loses a write. `after` has the $context of each of the `count`
 * branches that have changed it. */
MUST_USE enum pawl_error wf_lost_write_check(struct decide *decide, struct run *run,
                                             const struct task *fork, struct bytes before,
                                             const struct bytes *after, size_t count);

#endif
