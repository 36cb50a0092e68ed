/* Lists the work that a function leaves behind among the unknown outcomes of its run. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_LISTING_H
#define PAWL_WORKFLOW_TASKS_CODE_LISTING_H

#include "workflow/tasks/code/command.h"

/* Lists the work of an operation whose result the function will never receive. */
MUST_USE enum pawl_error code_unseen_result_list(struct decide *decide, struct run *run,
                                                 struct code_operation *operation);
/* Lists the work of those operations in the array `ids` that have a pending compensation. May
 * reject the turn. */
MUST_USE enum pawl_error code_losers_list(struct decide *decide, struct run *run, struct bytes ids);
/* Lists the first step, child or signal that the end of the function keeps from running. */
MUST_USE enum pawl_error code_dropped_list(struct decide *decide, struct run *run);
MUST_USE enum pawl_error code_clean_up_list(struct decide *decide, struct run *run);

#endif
