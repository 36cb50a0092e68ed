/* Decides when the operations of a function get their lanes. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_ADMISSION_H
#define PAWL_WORKFLOW_TASKS_CODE_ADMISSION_H

#include "workflow/tasks/code/command.h"

/* Starts, defers or queues the operation of a command, which is at `offset` in the row of the turn
 * that is being accepted. May reject that turn. */
MUST_USE enum pawl_error code_operation_add(struct decide *decide, struct run *run,
                                            const struct code_command *command, size_t offset);
/* Ignores an ID that is neither open, queued nor pending. May reject the turn. */
MUST_USE enum pawl_error code_operation_cancel(struct decide *decide, struct run *run, uint32_t id);
/* Opens lanes for the queued and deferred operations that can start. A function that is ending only
 * sends its signals. */
MUST_USE enum pawl_error code_lanes_fill(struct decide *decide, struct run *run,
                                         bool *has_opened_out);

#endif
