/* What the services and the operator know. A service does the work under one idempotency key once.
 * It learns from a step's arguments what that work is:
 *
 *   work, item  The name of the work, and the item of the loop around it.
 *   is          Its traits, as words.
 *   protects    The letters of earlier work, of this item or of none, that may remain once this
 *               work has happened. Unless this work is compensable, that work must remain.
 *
 * An attempt without a certain outcome leaves MAYBE, which stands for both outcomes until a later
 * attempt, a late report or an operator's look-up decides. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_BOOKS_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_BOOKS_H

#include "proto/messages/client_messages.h"

enum { WORKS_MAX = 40, RUNS_MAX = 24, WORK_KEY_BYTES = 160, NO_RUN = RUNS_MAX };

enum happened { NOT_HAPPENED, MAYBE, HAPPENED };

enum trait {
    TRAIT_SAFE = 1, /* its definition has no `defaults: standard` */
    TRAIT_COMPENSABLE = 2,
    TRAIT_EAGER = 4, /* it is also compensated in doubt */
    TRAIT_ONCE = 8,
    TRAIT_HARMLESS = 16,
    TRAIT_COMMITS = 32,
    TRAIT_IRREVOCABLE = 64, /* once it has happened, its run goes forward */
    TRAIT_GUARDED = 128,    /* a write that states nothing, so not even a `try` may repeat it */
    TRAIT_TEMPORARY = 256,  /* its own branch compensates it next */
    TRAIT_WAITING = 512,    /* its branch is complete only after a signal */
};

/* What an operator has taken upon themselves by a command. */
enum excuse {
    MAY_REMAIN = 1,
    MAY_REPEAT = 2,
    MAY_BE_UNLISTED = 4,
    HAS_RESULT = 8,    /* if the work has happened, it counts as acknowledged */
    IS_OF_ORPHAN = 16, /* its run was continued despite the warning that no parent awaits it */
};

enum attempt_state { ATTEMPT_NONE, ATTEMPT_OUT, ATTEMPT_DETACHED };

struct attempt {
    uint32_t step; /* 0: there is none */
    struct msg_fence fence;
    bool is_in_doubt;    /* its assignment says that an earlier one may have had an effect */
    bool may_be_unbegun; /* it has ended before its worker said anything */
};

/* The calls under one key: those of the work, or those of its compensation. */
struct calls {
    char key[WORK_KEY_BYTES]; /* empty: there was none */
    enum happened effect;
    bool is_acknowledged; /* pawl has accepted a success */
    bool has_failed_late; /* a worker has reported a failure after the effect */

    uint8_t run;
    enum attempt_state state; /* of the newest attempt */
    struct attempt newest;
    struct attempt lost;     /* the newest one that was lost or revoked, which can still report */
    bool is_lost_only_doubt; /* no other attempt may have had an effect */
    bool is_denied_late;     /* only a stale report says that it has not happened */
    uint32_t late_step;      /* the number under which a success was reported late, or 0 */
};

struct work {
    char name[4], protects[4];
    uint8_t item, excuses;
    uint16_t traits;
    struct calls forward, undo;
    bool was_undone_blindly; /* it was in doubt then, so it may have happened afterwards */
    bool is_final;           /* it was complete when another branch passed the point of no return */
    bool is_passed;          /* an operator has given its result, or accepted the doubt */
};

struct known_run {
    struct id128 id;
    uint8_t parent, heir;    /* or NO_RUN */
    uint8_t status;          /* enum run_status */
    bool was_suspended;      /* it has failed or was quarantined */
    uint8_t item;            /* of a function, from its input */
    bool is_stopped;         /* a pause, a cancel or a termination was acknowledged */
    bool is_cancel_last;     /* the last of those was a cancel, which can come too late */
    bool is_withdrawn;       /* by its requester */
    bool is_fully_inherited; /* its heir has continued after all of its compensable work */
    bool is_continued_orphan;
};

struct books {
    struct known_run runs[RUNS_MAX]; /* in the order of their starts */
    uint8_t run_count, work_count;
    bool is_troubled;    /* by anything but an outage */
    bool needs_operator; /* something has happened that no worker's report resolves */
    bool is_forced;      /* a timeout, a defect or an operator may have ended what was running */
    bool is_steered;     /* an operator has changed which tasks run */
    bool is_signalled;
    bool is_impatient;            /* a run has stopped waiting for a cancelled child */
    struct work works[WORKS_MAX]; /* in the order of their first dispatch */
};

/* These return NO_RUN or NULL if the books have none. */
uint8_t books_run(const struct books *books, struct id128 id);
struct work *books_work(struct books *books, struct bytes key);
struct calls *books_calls(struct books *books, struct bytes key);

/* Returns the ancestor without a parent. A fork is such a run. */
uint8_t books_top(const struct books *books, uint8_t run);

/* Returns the work that an assignment does or compensates, and enters it if it is new. Returns NULL
 * for the compensation of unknown work. */
struct work *books_assigned(struct books *books, const struct msg_handout *handout);
/* Returns the name and the item in the arguments of an assignment, with its other traits. */
struct work books_describe(const struct msg_handout *handout);
/* Records an effect. That of an earlier attempt remains. */
void calls_affect(struct calls *calls, enum happened effect);
/* Ends the newest attempt without a report. */
void calls_lose(struct calls *calls);
/* Records what the lost attempt has done, now that its worker has said so. */
void calls_hear(struct calls *calls, enum happened effect);
/* Marks the work of other branches that the success of this irrevocable work makes final. */
void books_finalize(struct books *books, const struct work *point);
/* Returns whether the run or an ancestor is a continued orphan. */
bool books_is_below_orphan(const struct books *books, uint8_t run);
/* Excuses the work that the run and its descendants have done so far. */
void books_excuse(struct books *books, uint8_t run, unsigned excuses);
uint64_t books_fingerprint(const struct books *books);

static inline bool work_is_same(const struct work *one, const struct work *other)
{
    return strcmp(one->name, other->name) == 0 && one->item == other->item;
}

static inline bool calls_are_open(const struct calls *calls)
{
    return calls->state == ATTEMPT_OUT || calls->state == ATTEMPT_DETACHED;
}

#endif
