/* Accepting a turn: the inputs that the function has consumed, and the commands that followed. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_TURN_H
#define PAWL_WORKFLOW_TASKS_CODE_TURN_H

#include "workflow/run/eval/run.h"

/* Records the turn of decide->command's report and applies it. A turn that does not follow the last
 * one is ignored. Any other rejection sets decide->is_turn_rejected, and ends the decision. */
MUST_USE enum pawl_error code_turn_accept(struct decide *decide, struct run *run,
                                          struct bytes value);

#endif
