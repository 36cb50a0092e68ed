/* The state of a branch of an open run, decoded from the fields that its token stores.
 * run/state/transition.c changes it, and run/README.md explains the model. */
#ifndef PAWL_WORKFLOW_ROWS_DERIVED_BRANCH_STATE_H
#define PAWL_WORKFLOW_ROWS_DERIVED_BRANCH_STATE_H

#include "workflow/rows/state.h"

/* The event that a branch waits for. The values are not stored, and their order means nothing. */
enum branch_tag {
    BRANCH_QUEUED,    /* its workflow ID */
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

struct branch_state {
    enum branch_tag tag;
    union {
        bool is_held;          /* CALLING: the step is not offered to workers */
        enum stop_cause cause; /* STOPPED */
        enum halt_kind sequel; /* FROZEN and THAWED: how it continues after the drain */
    };
};

/* Decodes a token. A row that does not say what it waits for is BRANCH_MOVING. */
struct branch_state branch_state_of(const struct token_row *row);

#endif
