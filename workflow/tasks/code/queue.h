/* The queues of operations that have not started. Each is a cursor into the recorded turns. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_QUEUE_H
#define PAWL_WORKFLOW_TASKS_CODE_QUEUE_H

#include "workflow/tasks/code/command.h"

/* Stored, as the positions in `queues` of struct code_row. */
enum queue_kind {
    QUEUE_OF_SIGNALS,
    QUEUE_OF_LISTENS,
    QUEUE_OF_HUMANS,
    QUEUE_OF_SLEEPS,
    QUEUE_OF_CHILDREN,
    QUEUE_OF_STEPS, /* it has a member of its own */
    QUEUE_NONE,
};

/* Returns the queue for the operations of an enum code_task, under the rules of the run. */
enum queue_kind code_queue_kind(const struct run *run, uint32_t task);
/* Returns whether the queue may have an operation with a lower ID. */
bool code_queue_has_before(const struct run *run, enum queue_kind kind, uint32_t id);

/* The command is at `offset` in the row of the turn that is being accepted. */
MUST_USE enum pawl_error code_queue_add(struct decide *decide, struct run *run,
                                        const struct code_operation *operation, size_t offset);
/* Ignores an ID that is not queued. May reject the turn. */
MUST_USE enum pawl_error code_queue_cancel(struct decide *decide, struct run *run, uint32_t id);
/* Removes the first command that was not cancelled. Its operation has the ID 0 if there is none. */
MUST_USE enum pawl_error code_queue_take(struct decide *decide, struct run *run,
                                         enum queue_kind kind, struct code_command *command_out);

/* Returns a cursor at the start of the queue. Its `count` is the number of unread commands. */
struct code_queue code_queue_cursor(const struct run *run, enum queue_kind kind);
/* Reads the next command, even a cancelled one. The queue loses it only if it is cancelled and
 * first, so that a later cursor need not pass it again. */
MUST_USE enum pawl_error code_queue_read(struct decide *decide, struct run *run,
                                         enum queue_kind kind, struct code_queue *cursor,
                                         struct code_command *command_out);
/* The same, but never changes the queue. The operation has the ID 0 if it is cancelled. */
MUST_USE enum pawl_error code_queue_peek(struct decide *decide, const struct run *run,
                                         enum queue_kind kind, struct code_queue *cursor,
                                         struct code_command *command_out);

#endif
