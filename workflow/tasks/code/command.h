/* The commands of a turn: their form, and the permissions that they need. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_COMMAND_H
#define PAWL_WORKFLOW_TASKS_CODE_COMMAND_H

#include "workflow/run/eval/run.h"

enum { TURN_COMMANDS_MAX = 512 };

enum code_command_kind {
    /* These start an operation. */
    COMMAND_STEP,
    COMMAND_SLEEP,
    COMMAND_LISTEN,
    COMMAND_HUMAN,
    COMMAND_CHILD,
    COMMAND_SIGNAL,
    COMMAND_COMPENSATE,
    COMMAND_STOP,
    /* These take effect with their turn. */
    COMMAND_CANCEL,
    COMMAND_COMMIT,
    COMMAND_ATTRIBUTES,
    COMMAND_SETTLE,
    COMMAND_REPLY,
    COMMAND_REJECT,
    /* These end the function. */
    COMMAND_RETURN,
    COMMAND_FAIL,
    COMMAND_CONTINUE,
};

/* It points into the event. */
struct code_command {
    enum code_command_kind kind;
    struct code_operation operation; /* of a cancel, only the ID */
    bool is_inline;
    uint32_t stopped_id;    /* of a stop: the operation that it cancels */
    struct bytes value;     /* its arguments, attributes, reply, message, output, error or input */
    uint64_t signal[2];     /* that it answers */
    struct bytes losers;    /* of a return: an array of IDs, or empty */
    struct bytes unread;    /* of a return or continue: the name of work that failed unnoticed */
    struct error_data data; /* of a reject */

    struct bytes undeliverable; /* of a return: why it has no output; usually empty */
    uint32_t settled_id;        /* of a settle: the operation, and what it has done */
    enum step_effect effect;
};

/* Rejects the turn as invalid: the report is decided again without it. Returns PAWL_E_INVALID. */
enum pawl_error code_turn_reject(struct decide *decide, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Each of these two rejects the turn if the command is malformed or forbidden. */
MUST_USE enum pawl_error code_command_read(struct decide *decide, const struct run *run,
                                           struct bytes event, struct code_command *command_out);
MUST_USE enum pawl_error code_command_permit(struct decide *decide, const struct run *run,
                                             const struct code_command *command);

/* Returns PAWL_E_FORBIDDEN unless the sender of the command may serve the function itself. */
MUST_USE enum pawl_error code_serve_permit(struct decide *decide, const struct run *run);

/* A signal is named by the two sums of its source and ID, in hexadecimal. */
enum { SIGNAL_NAME_BYTES = 32 };
void code_signal_name(const uint64_t sum[2], char text_out[SIGNAL_NAME_BYTES + 1]);
bool code_signal_parse(struct bytes text, uint64_t sum_out[2]);

#endif
