/* Finds work that a race or a deadline leaves in place although it has a compensation. */
#ifndef PAWL_WORKFLOW_SHAPE_BEHAVIOUR_ABANDONED_H
#define PAWL_WORKFLOW_SHAPE_BEHAVIOUR_ABANDONED_H

#include "workflow/shape/behaviour/support/review.h"

/* Checks a task that is a competing fork or has a timeout. It may be the workflow itself. */
MUST_USE enum pawl_error abandoned_work_check(const struct review *review, const struct task *task);

#endif
