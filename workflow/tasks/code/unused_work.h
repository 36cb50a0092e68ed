/* Lists the completed work that a function abandons among the unknown outcomes of its run. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_UNUSED_WORK_H
#define PAWL_WORKFLOW_TASKS_CODE_UNUSED_WORK_H

#include "workflow/tasks/code/command.h"

/* Lists the work of an operation whose result the function will never receive. */
MUST_USE enum pawl_error code_unseen_result_list(struct decide *decide, struct run *run,
                                                 struct code_operation *operation);
/* Lists the work of those operations in the array `ids` whose compensation has not run. May
 * reject the turn. */
MUST_USE enum pawl_error code_losers_list(struct decide *decide, struct run *run, struct bytes ids);

#endif
