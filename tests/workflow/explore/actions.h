/* What can happen next. A disturbance counts towards the depth of the search. The other actions are
 * free, and happen in every order. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_ACTIONS_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_ACTIONS_H

#include "tests/workflow/explore/state.h"

enum action_kind {
    /* Free: */
    ACTION_COMPLETE,
    ACTION_TIMER,  /* of a wait or a retry */
    ACTION_SIGNAL, /* that a run waits for */
    ACTION_DELIVER,
    ACTION_RESUME,
    ACTION_REPAIR, /* one of the `repairs` of `why`, after a look-up */

    /* The disturbances of an attempt: */
    ACTION_REJECT, /* a final failure without effect */
    ACTION_OUTAGE, /* a temporary one */
    ACTION_DOUBT,  /* a failure that may have had an effect */
    ACTION_ACCEPT, /* a failure after the effect */
    ACTION_GARBLE, /* a result that cannot be delivered */
    ACTION_YIELD,  /* a worker that shuts down hands over a step that it has begun */
    ACTION_STOP,   /* a handler sees its cancellation, and returns with a part of its work */
    ACTION_CRASH,  /* an exception, which states no effect */
    ACTION_PROXY,  /* the same with an application's type, and the status of a gateway */
    ACTION_EXPIRE, /* a final timeout that states no effect */
    ACTION_REFUSE, /* a business error that states none, and had none */
    ACTION_LOSE,   /* the lease ends */
    ACTION_DETACH,
    ACTION_DECLINE,   /* a connector refuses to repeat an attempt that is in doubt */
    ACTION_LATE,      /* a lost or revoked attempt reports success */
    ACTION_DENY,      /* it reports a failure without effect */
    ACTION_UNBEGUN,   /* its worker states that it never started */
    ACTION_LATE_STOP, /* its handler has stopped */

    /* Other disturbances: */
    ACTION_TIMEOUT,
    ACTION_DELAY, /* see enum delivery */
    ACTION_EARLY, /* a signal that the run does not wait for yet */
    ACTION_QUARANTINE,

    /* An operator's commands: */
    ACTION_CHOICE, /* one of the `choices` of `why` */
    ACTION_CANCEL,
    ACTION_TERMINATE,
    ACTION_PAUSE,
    ACTION_RETRY,
    ACTION_REPEAT,
    ACTION_NEW_KEY,
    ACTION_SKIP,
    ACTION_GIVE_UP,
    ACTION_SETTLE,
    ACTION_SET,
    ACTION_MOVE,
    ACTION_MIGRATE,
    ACTION_FORK,
    ACTION_DELETE,
    ACTION_DISCARD,  /* skips signals */
    ACTION_WITHDRAW, /* by the requester, with an exit */
    ACTION_KIND_COUNT,
};

/* Sets of kinds have a bit for each. */
#define ACTIONS_FREE       (((uint64_t)1 << ACTION_REJECT) - 1)
#define ACTIONS_DISTURBING (((uint64_t)1 << ACTION_KIND_COUNT) - 1 - ACTIONS_FREE)
/* These should differ little from `lose`, `doubt` and `reject`, so only the searches that name them
 * pay for them. */
#define ACTIONS_VARIANTS                                                                           \
    (1u << ACTION_YIELD | 1u << ACTION_STOP | 1u << ACTION_CRASH | 1u << ACTION_PROXY |            \
     1u << ACTION_EXPIRE | 1u << ACTION_REFUSE | 1u << ACTION_LATE_STOP)
#define ACTIONS_DEFAULT (ACTIONS_DISTURBING & ~(uint64_t)ACTIONS_VARIANTS)

/* The disturbances after which workers can say all that a run needs to continue. */
#define ACTIONS_ANSWERED                                                                           \
    (1u << ACTION_LOSE | 1u << ACTION_DECLINE | 1u << ACTION_LATE | 1u << ACTION_UNBEGUN)

/* Reads names of disturbances, such as "doubt,cancel". Returns false if one is unknown. */
bool action_kinds_parse(const char *list, uint64_t *kinds_out);

enum { LABEL_BYTES = 48 };

struct action {
    struct action *next;
    enum action_kind kind;
    char label[LABEL_BYTES]; /* such as `reject:a` or `cancel:r1`; unique in its state */

    uint8_t run, work;
    bool is_undo;
    struct bytes timer_key;
    struct msg_control control;
    struct bytes looked_up; /* the key about which `control` states the truth */
};

/* The actions of some kinds in one state. */
struct actions {
    struct state *state;
    uint64_t kinds;
    struct arena arena;
    struct action *first, *last;
};

void actions_init(struct actions *actions, struct state *state, uint64_t kinds);
void actions_done(struct actions *actions);
/* Returns whether nothing more happens without an operator or a timeout. */
bool actions_are_idle(const struct actions *actions);
/* Applies an action to a copy of its state. Returns false if the engine rejects it. */
bool action_apply(struct state *state, const struct action *action);

/* For operator.c. Returns NULL if the kind is not wanted. */
struct action *actions_add(struct actions *actions, enum action_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
#define STEP_RESULT BYTES_LITERAL("\x81\xa2id\x01") /* {"id": 1} */

/* operator.c */
void operator_actions_add(struct actions *actions, uint8_t run, const struct run_row *row);
bool operator_apply(struct state *state, const struct action *action);

#endif
