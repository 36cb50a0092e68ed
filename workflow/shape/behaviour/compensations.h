/* Finds ordinary tasks that do the work of a compensation, which stays pending or was discarded. */
#ifndef PAWL_WORKFLOW_SHAPE_BEHAVIOUR_COMPENSATIONS_H
#define PAWL_WORKFLOW_SHAPE_BEHAVIOUR_COMPENSATIONS_H

#include "workflow/shape/behaviour/support/review.h"

/* Checks the tasks that can run while the compensation of `step` is pending. */
MUST_USE enum pawl_error pending_compensation_check(const struct review *review,
                                                    const struct task *step);

/* Checks the tasks that can run after a commit has discarded it. */
MUST_USE enum pawl_error committed_compensation_check(const struct review *review,
                                                      const struct task *step);

#endif
