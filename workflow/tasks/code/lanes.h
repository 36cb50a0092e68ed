/* The lanes of a function's operations. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_LANES_H
#define PAWL_WORKFLOW_TASKS_CODE_LANES_H

#include "workflow/tasks/code/command.h"

/* Adds a copy of the operation to the header. That invalidates pointers to the others. */
void code_operation_insert(struct decide *decide, struct run *run,
                           const struct code_operation *operation,
                           struct code_operation **inserted_out);
/* Removes an operation that has no lane, and lists its work, because it gives no input. */
MUST_USE enum pawl_error code_operation_discard(struct decide *decide, struct run *run,
                                                struct code_operation *operation);
/* Removes an operation that has no lane. */
void code_operation_remove(struct code_row *code, struct code_operation *operation);

MUST_USE enum pawl_error code_lane_open(struct decide *decide, struct run *run,
                                        struct code_operation *operation, struct bytes arguments);
/* Ends the token's lane with a result or, as OPERATION_FAILED, with an error. */
MUST_USE enum pawl_error code_lane_finish(struct decide *decide, struct run *run,
                                          struct token *token, enum operation_state state,
                                          uint32_t outcome);
MUST_USE enum pawl_error code_stop_result(struct decide *decide, struct run *run,
                                          const struct code_operation *stop, uint32_t *value_out);
/* Gives a failed operation its lane again, halted with an incident. */
MUST_USE enum pawl_error code_lane_halt(struct decide *decide, struct run *run,
                                        struct code_operation *operation);
/* Ends whatever the token does inside the function's task. */
MUST_USE enum pawl_error code_lane_interrupt(struct decide *decide, struct run *run,
                                             struct token *token);

/* Removes the lanes that have finished, and the cancelled ones that need not drain. */
MUST_USE enum pawl_error code_lanes_sweep(struct decide *decide, struct run *run);
/* Returns whether a lane with a lower ID can still store a step's compensation. */
bool code_lanes_may_capture(const struct code_row *code, uint32_t id);

#endif
