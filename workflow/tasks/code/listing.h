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
/* Lists the work whose error nothing has read, unless `name` is empty. May reject the turn. */
MUST_USE enum pawl_error code_unread_list(struct decide *decide, struct run *run,
                                          struct bytes name);

/* The queued operations that one turn cancels in answer to the run's cancel. */
struct queued_cancels {
    uint32_t ids[TURN_COMMANDS_MAX];
    uint32_t count, id_max;
};

/* Call it before the command `cancel` takes effect. If that answers the run's cancel, and the
 * operation may be a clean-up, it is listed. A queued one is only added to `queued`. */
MUST_USE enum pawl_error code_cancelled_list(struct decide *decide, struct run *run, uint32_t id,
                                             struct queued_cancels *queued);
/* Call it when the turn is stored, because the queued commands can be in that turn. */
MUST_USE enum pawl_error code_queued_cancels_list(struct decide *decide, struct run *run,
                                                  const struct queued_cancels *queued);

#endif
