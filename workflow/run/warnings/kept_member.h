/* The merge at the end of a fork keeps a member of $context that a branch has removed, because
 * another branch may count on it. The branch has hardly meant that, so it is a doubt. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_KEPT_MEMBER_H
#define PAWL_WORKFLOW_RUN_WARNINGS_KEPT_MEMBER_H

#include "workflow/run/eval/run.h"

/* $context, or the same part of it, at three moments. */
struct context_versions {
    struct bytes before; /* the fork */
    struct bytes left;   /* by one branch */
    struct bytes merged;
};

/* Raises a doubt if the merge has brought back a member that `branch`, a task of a fork, has
 * removed. */
MUST_USE enum pawl_error wf_kept_member_check(struct decide *decide, struct run *run,
                                              const struct task *branch,
                                              struct context_versions context);

#endif
