/* The state of a branch of an open run, decoded from the fields that its token stores.
 * run/state/transition.c changes it, and run/README.md explains the model. */
#ifndef PAWL_WORKFLOW_ROWS_DERIVED_BRANCH_STATE_H
#define PAWL_WORKFLOW_ROWS_DERIVED_BRANCH_STATE_H

#include "workflow/rows/derived/step_state.h"

/* The event that a branch waits for. The values are not stored, and their order means nothing. */
enum branch_tag {
    BRANCH_QUEUED,    /* its start time, its workflow ID or a slot */
    BRANCH_PARKED,    /* a later decision or the end of a pause, with its next move stored */
    BRANCH_CALLING,   /* the result of its step */
    BRANCH_SLEEPING,  /* the timer of a `wait` */
    BRANCH_LISTENING, /* events */
    BRANCH_JOINED,    /* the other branches or lanes */
    BRANCH_RETRYING,  /* the next attempt of a `try` or of a compensation */
    BRANCH_BACKOFF,   /* the next attempt of its step */
    BRANCH_STOPPED,   /* an operator; the timeouts around it are cleared */
    BRANCH_FAILED,    /* an operator, after an uncaught error; those timeouts continue */
    BRANCH_DRAINING,  /* the result of its step, which a drain awaits too */
    BRANCH_FROZEN,    /* the end of a drain */

    /* These exist only during a decision. */
    BRANCH_MOVING, /* nothing: it has a move, or is about to get one */
    BRANCH_THAWED, /* its turn to continue after a drain */
};

enum stop_cause {
    STOP_BEFORE_TASK,  /* the task cannot start */
    STOP_AFTER_TASK,   /* the task has completed, but its compensation has no arguments */
    STOP_IN_TRY,       /* a `try` with `onFault: pause` has failed */
    STOP_COMPENSATING, /* a compensation has failed, has no arguments, or may be unnecessary */
};

enum move_kind {
    MOVE_NONE,   /* the token waits, or has ended */
    MOVE_ENTER,  /* start `task` with `value` */
    MOVE_LEAVE,  /* leave the innermost task with `value`, and follow `flow` */
    MOVE_RESUME, /* continue the innermost task, whose wait or list has ended with `value` */
};

/* How a branch continues after a drain. Branches continue in this order, so that one that ends
 * others does so before they start anything in vain. */
enum drain_sequel {
    SEQUEL_COMPENSATE, /* it runs its `pawl.compensate`, and then ends the run */
    SEQUEL_MOVE,       /* it makes its parked move, which ends the scope */
    SEQUEL_ERROR,      /* it raises its kept error, which may end the scope */
    SEQUEL_BACKOFF,    /* it waits for the next attempt of its step */
    SEQUEL_PLACE,      /* it returns to its place */
};

/* What has failed in a frame. After a drain, errors are raised in this order. */
enum error_source {
    ERROR_OF_ATTEMPT, /* the timeout of an attempt of its `try` */
    ERROR_OF_TIMEOUT, /* the timeout of its task */
    ERROR_OF_TASK,
};

/* What a doubt has stopped (run/warnings/watch.h). The numbers are stored. */
enum doubted {
    DOUBTED_NOTHING = 0, /* or only the next attempt after the error */
    DOUBTED_MOVE = 1,    /* the parked move; the error only stands for the doubt */
    DOUBTED_HANDLER = 2, /* the choice of the `catch` for the error */
};

/* An error that waits for an operator or for the end of a drain. */
struct kept_error {
    uint32_t value; /* its number; 0: the branch keeps no error */
    enum error_source source;
    uint32_t depth; /* of the frame that has failed */
    bool is_caught; /* a `catch` will handle it after the drain */
    enum doubted doubted;

    /* As in struct fault: */
    bool is_final, is_deliberate;
    uint32_t step, retry_after_ms;
};

struct branch_state {
    enum branch_tag tag;
    union {
        bool is_held;          /* CALLING: the step is not offered to workers */
        enum stop_cause cause; /* STOPPED */
    };
};

/* Decodes a token. A row that does not say what it waits for is BRANCH_MOVING. */
struct branch_state branch_state_of(const struct token_row *row);
enum drain_sequel branch_sequel(const struct token_row *row);
struct kept_error branch_kept_error(const struct token_row *row);
/* Returns a number for the branch's place that is the same in every release, for checksums. */
uint8_t branch_place_code(const struct token_row *row);

/* Returns the state that the branch would have without its backoff, error or drain. Each branch
 * of a failed run has a place too. */
static inline enum branch_tag branch_place(const struct token_row *row)
{
    switch ((enum token_state)row->state) {
    case TOKEN_QUEUED:
        return BRANCH_QUEUED;
    case TOKEN_ENTER:
    case TOKEN_LEAVE:
    case TOKEN_RESUME:
        return BRANCH_PARKED;
    case TOKEN_STEP:
        return BRANCH_CALLING;
    case TOKEN_WAIT:
        return BRANCH_SLEEPING;
    case TOKEN_LISTEN:
        return BRANCH_LISTENING;
    case TOKEN_JOINED:
        return BRANCH_JOINED;
    case TOKEN_RETRY:
        return BRANCH_RETRYING;
    case TOKEN_STOPPED:
        return BRANCH_STOPPED;
    }
    return BRANCH_MOVING;
}

/* Returns the stored move if the branch's place is BRANCH_PARKED, or else MOVE_NONE. */
static inline enum move_kind branch_parked_move(const struct token_row *row)
{
    if (row->state == TOKEN_ENTER)
        return MOVE_ENTER;
    if (row->state == TOKEN_LEAVE)
        return MOVE_LEAVE;
    return row->state == TOKEN_RESUME ? MOVE_RESUME : MOVE_NONE;
}

/* Returns whether a step, a `try` or a compensation waits for its next attempt, even in a drain. */
static inline bool branch_awaits_retry(const struct token_row *row)
{
    return row->state == TOKEN_RETRY || row->halt.kind == HALT_BACKOFF;
}

/* Returns whether the branch waits only for a timer. */
static inline bool token_row_is_waiting(const struct token_row *row)
{
    return row->state == TOKEN_WAIT || branch_awaits_retry(row);
}

static inline bool token_row_has_incident(const struct token_row *row)
{
    return row->state == TOKEN_STOPPED || row->halt.kind == HALT_INCIDENT;
}

/* Returns whether the innermost task has completed, but its compensation has no arguments. */
static inline bool token_row_lacks_arguments(const struct token_row *row)
{
    return row->state == TOKEN_STOPPED && row->is_settled;
}

/* ---- drains ---- */

/* Returns the number of frames that all branches of the widest drain around this one share, or
 * 0. */
static inline uint32_t branch_drain_scope(const struct token_row *row)
{
    return row->halt.frozen;
}

/* The same for the drain that this branch has started, and after which it continues first. */
static inline uint32_t branch_led_scope(const struct token_row *row)
{
    return row->halt.scope;
}

static inline bool branch_is_in_drain(const struct token_row *row)
{
    return row->halt.frozen != 0;
}

/* Returns whether a drain keeps the branch from starting anything. It stops no compensation. */
static inline bool token_row_is_frozen(const struct token_row *row)
{
    return branch_is_in_drain(row) && !row->undoing.is_on;
}

/* Returns whether a drain waits for the branch's step. */
static inline bool token_row_is_draining(const struct token_row *row)
{
    return token_row_is_frozen(row) && step_state_of(&row->awaited) == STEP_OUT;
}

/* The same, including a compensation that a cancel waits for. */
static inline bool run_row_drains(const struct run_row *run, const struct token_row *row)
{
    return token_row_is_draining(row) ||
           (run->is_cancelling && branch_is_in_drain(row) && row->undoing.is_on);
}

/* Returns whether the branch compensates, and no timeout has ended a drain's wait for that. */
static inline bool branch_compensation_is_awaited(const struct token_row *row)
{
    return row->undoing.is_on && !row->halt.is_expired;
}

#endif
