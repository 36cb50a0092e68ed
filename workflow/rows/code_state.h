/* What the header of a run stores if its definition is the task `pawl.code`. */
#ifndef PAWL_WORKFLOW_ROWS_CODE_STATE_H
#define PAWL_WORKFLOW_ROWS_CODE_STATE_H

#include "proto/messages/client_messages.h"

/* The tasks of the definition, by their index. Its `calls` follow. */
enum code_task {
    CODE_FUNCTION = 1, /* its frame has the ID of the lane's operation as `round`; 0: turns */
    CODE_TURN,
    CODE_SLEEP,
    CODE_LISTEN,
    CODE_HUMAN,
    CODE_SIGNAL,
    CODE_COMPENSATE,
    CODE_CHILD,
    CODE_RETRY, /* the `try` around a step that has a retry policy */
    CODE_STEP,
};

enum operation_state {
    OPERATION_OPEN = 0,      /* it has a lane */
    OPERATION_CANCELLED = 1, /* it has a lane until its step has drained, and gives no input */
    OPERATION_DEFERRED = 2,  /* a compensation that waits for earlier steps */
    OPERATION_COMPLETED = 3, /* this and the next: it is a pending input */
    OPERATION_FAILED = 4,
};

struct operation_retry {
    bool is_given, has_count;
    uint32_t count;
    uint32_t factor_permille;
    uint64_t delay_us, delay_us_max, jitter_us;
    uint64_t total_us; /* 0: no limit */
};

struct task;

/* What a command has started, until a turn consumes its outcome. */
struct code_operation {
    uint32_t id;
    uint32_t task; /* enum code_task, or one of the `calls` */
    uint8_t state;
    bool is_at_most_once, compensates_unknown, is_detached;
    struct bytes name, source;
    struct bytes type; /* of the step, event or signal; the definition of a child */
    union {
        struct bytes compensation; /* of a step: a type; empty: none */
        struct bytes version;      /* of a child; empty: the latest */
        struct bytes workflow_id;  /* that receives the signal */
        struct bytes correlation;  /* of a listen: a map from paths to values; empty: none */
    };
    union {
        uint64_t timeout_us; /* 0: none */
        uint64_t until_us;   /* of a sleep */
    };
    struct operation_retry retry;
    uint64_t ended_us;
    uint32_t outcome;  /* value: its result or its error */
    struct list place; /* FAILED: one struct token_row, from which an incident can continue */
    /* Not stored: copies of its fixed tasks with these options (run/decision/operations.h). */
    const struct task *own_task, *own_retry;
};

enum code_phase {
    CODE_RUNNING = 0,
    CODE_CLEANING_UP = 1, /* after a cancel */
    CODE_ENDED = 2,       /* the function takes no more turns */
};

enum code_ending { ENDING_NONE = 0, ENDING_RETURN, ENDING_FAIL, ENDING_CONTINUE, ENDING_CANCEL };

/* Steps and children that have no lane yet. Their commands stay in the recorded turns. */
struct code_queue {
    uint32_t count;         /* including cancelled ones */
    uint32_t turn, offset;  /* the row and the byte where the search for the next one starts */
    uint32_t first_id;      /* no queued operation has a lower one */
    struct bytes cancelled; /* a bit for each ID, from `first_id` rounded down to a whole byte */
};

struct code_row {
    uint8_t phase;
    uint8_t ending;        /* that the last turn has asked for */
    uint32_t ending_value; /* the output, the error, or the next run's input */
    bool has_more;         /* the last turn had no room for all commands */
    bool is_given_up;      /* an operator lets an error fail the run, so no lane catches it */
    uint32_t turn_count;
    uint32_t offered_count; /* `turn_count` when the newest turn step was scheduled */
    struct msg_fence fence; /* of the report that carried the last turn */
    struct id128 worker;    /* its session */
    uint32_t operation_last;
    struct list operations; /* struct code_operation, by ascending ID */
    struct code_queue queue;
    struct bytes signals;  /* an array of the types that the function waits for; empty: none */
    uint32_t state;        /* value: what the function exposes; 0: nothing */
    uint64_t cancelled_us; /* while the cancellation is a pending input; else 0 */
    struct id128 first;    /* the run with which the continuations began; none: this one */
    struct id128 next;     /* the run that has its unconsumed signals; none: no run has */
};

#endif
