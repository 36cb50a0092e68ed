/* The lanes of a function's operations, and the queue of the steps that have none yet. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_LANES_H
#define PAWL_WORKFLOW_TASKS_CODE_LANES_H

#include "workflow/tasks/code/command.h"

/* Starts, defers or queues the operation of a command, which is at `offset` in the row of the turn
 * that is being accepted. May reject that turn. */
MUST_USE enum pawl_error code_operation_add(struct decide *decide, struct run *run,
                                            const struct code_command *command, size_t offset);
/* Ignores an ID that is neither open, queued nor pending. May reject the turn. */
MUST_USE enum pawl_error code_operation_cancel(struct decide *decide, struct run *run, uint32_t id);
/* Lists the work of those operations in the array `ids` that have a pending compensation. May
 * reject the turn. */
MUST_USE enum pawl_error code_losers_list(struct decide *decide, struct run *run, struct bytes ids);
/* Removes an operation that has no lane. */
void code_operation_remove(struct code_row *code, struct code_operation *operation);

/* Ends the token's lane with a result or, as OPERATION_FAILED, with an error. */
MUST_USE enum pawl_error code_lane_finish(struct decide *decide, struct run *run,
                                          struct token *token, enum operation_state state,
                                          uint32_t outcome);
/* Gives a failed operation its lane again, halted with an incident. */
MUST_USE enum pawl_error code_lane_halt(struct decide *decide, struct run *run,
                                        struct code_operation *operation);
/* Ends whatever the token does inside the function's task. */
MUST_USE enum pawl_error code_lane_interrupt(struct decide *decide, struct run *run,
                                             struct token *token);

/* Removes the lanes that have finished, and the cancelled ones that need not drain. */
MUST_USE enum pawl_error code_lanes_sweep(struct decide *decide, struct run *run);
/* Opens lanes for queued steps, as far as there is room, and for compensations that are due. */
MUST_USE enum pawl_error code_lanes_fill(struct decide *decide, struct run *run,
                                         bool *has_opened_out);
/* Returns whether a lane with a lower ID can still store a step's compensation. */
bool code_lanes_may_capture(const struct code_row *code, uint32_t id);

#endif
