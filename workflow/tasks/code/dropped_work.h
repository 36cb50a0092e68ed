/* Stops a function that would end without the outcome of work that it has started. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_DROPPED_WORK_H
#define PAWL_WORKFLOW_TASKS_CODE_DROPPED_WORK_H

#include "workflow/run/eval/run.h"

/* Call it when a turn is stored, because the queued commands can be in that turn. `unread` is the
 * member of its last command. Rejects the turn as stale, and sets decide->turn_doubt, if the
 * function returns or continues too early. */
MUST_USE enum pawl_error code_ending_check(struct decide *decide, struct run *run,
                                           struct bytes unread);
/* Call it when the first token is about to enter a turn step. Opens the incident instead, if this
 * report has had such a turn. */
MUST_USE enum pawl_error code_ending_halt(struct decide *decide, struct run *run);

#endif
