/* Lists what a function has left undone among the unknown outcomes of its run. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_OMISSIONS_H
#define PAWL_WORKFLOW_TASKS_CODE_OMISSIONS_H

#include "workflow/tasks/code/command.h"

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
