/* Kinds of tasks: what makes a task one of a kind, and the functions that read and run it.
 *
 * Whoever reads definitions is given a table of them: an array that a NULL ends, whose first kind
 * is that of the workflow itself, and which lives as long as the definitions. workflow/tasks/ has
 * it.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_KIND_H
#define PAWL_WORKFLOW_DEFINITION_KIND_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct arena;
struct code_operation;
struct compile;
struct decide;
struct definition;
struct listening;
struct run;
struct task;
struct task_frame;
struct task_place;
struct token;
struct token_row;
struct way_on;

enum catch_verdict { CATCH_PASSES, CATCH_HANDLES, CATCH_RETRIES };

/* What an event filter makes of an event. Of several filters, the highest verdict counts. */
enum filter_verdict {
    FILTER_DECLINED,
    FILTER_FAILED, /* it cannot judge the event, which may be for any run */
    FILTER_UNFIT,  /* likewise, or a key has another type, but the event has this run's values */
    FILTER_MATCHED,
};

/* What a task does by itself, apart from the tasks inside it. */
enum kind_effect {
    KIND_UNDECLARED,
    KIND_COMPUTES, /* It only computes and never waits, so a branch may enter it during a drain. */
    KIND_CONTROLS, /* It waits, replies or changes its own run, but starts no new work. */
    KIND_ACTS,     /* It starts work outside its run: a step, a child, an event or a signal. */
};

struct task_kind {
    enum kind_effect effect; /* every kind must declare it */

    const char *key;      /* what a task of the kind has and no other; NULL: the workflow itself */
    const char *parts[4]; /* the other keys that it takes; NULL: no more */
    bool has_branches;    /* what stands in it runs side by side, each with a $context of its own */
    bool has_rounds;      /* it runs its list once for each item, event or message */
    const char *refusal;  /* not NULL: the language has it and pawl does not run it; why */
    /* Fill what is the kind's own; node: what stands under its key, task->source: the whole task. A
     * kind may choose another for the task. */
    enum pawl_error (*read)(struct compile *compile, struct bytes node, struct task *task);
    /* The same from the task's metadata.pawl; NULL: it must not have that. */
    enum pawl_error (*read_metadata)(struct compile *compile, struct bytes node, struct task *task);
    /* Check what is there for the kind under `use`, whether a task needs it or not. NULL: nothing.
     */
    enum pawl_error (*read_use)(struct compile *compile);
    /* Of the kind that stands around other tasks, which no definition says of one: read a task and
     * what is around it. *task_out is the outermost, as soon as there is one. */
    enum pawl_error (*read_around)(struct compile *compile, const struct task_place *place,
                                   struct task **task_out);
    /* The ways on from the task once it has run, one after the other from 0; false: there are no
     * more. NULL: its `then` alone. */
    bool (*way)(const struct task *task, uint32_t number, struct way_on *way_out);

    /* The others run it. Each may return PAWL_E_EXPRESSION: a fault, in decide->fault.
     *
     * Begin the task, the innermost of the token: give the token its next move. */
    enum pawl_error (*run)(struct decide *decide, struct run *run, struct token *token,
                           const struct task *task);
    /* The same once what it waits for has come, or its list has ended, with a value. NULL: the task
     * is left with that. After a fault a person can have it called again, so it must have changed
     * nothing by then that would count twice. */
    enum pawl_error (*resume)(struct decide *decide, struct run *run, struct token *token,
                              uint32_t value);
    /* A task directly inside it has ended; token->move says with what and where that leads to.
     * is_followed_out: the token has its next move. NULL: it leads there in the task's list. */
    enum pawl_error (*follow)(struct decide *decide, struct run *run, struct token *token,
                              bool *is_followed_out);
    /* Something inside it has failed with decide->fault. is_caught_out: the token has its next
     * move, and the fault goes no further. NULL: it catches nothing. */
    enum pawl_error (*catch)(struct decide *decide, struct run *run, struct token *token,
                             bool *is_caught_out);
    /* Predicts `catch` without changing the run. NULL: it would let the fault pass. */
    enum pawl_error (*would_catch)(struct decide *decide, struct run *run, struct token *token,
                                   enum catch_verdict *verdict_out);
    /* Of a kind with iterations or branches: sets *is_last_out if no work of the task is left after
     * the token's current one. False if that depends on a condition, which is not evaluated. */
    enum pawl_error (*is_finishing)(struct decide *decide, struct run *run,
                                    const struct token *token, bool *is_last_out);
    /* A variable that it gives to what stands inside it; is_given_out false: not now, or not this
     * slot. NULL: it gives none. */
    enum pawl_error (*variable)(struct decide *decide, struct run *run,
                                const struct task_frame *frame, uint32_t slot,
                                struct bytes *value_out, bool *is_given_out);
    /* An event has come while the task, the innermost of the token, waits for some.
     * After FILTER_MATCHED, the token has its next move, unless it waits for further events.
     * is_used: an earlier run has taken the event. NULL: it waits for none. */
    enum pawl_error (*take)(struct decide *decide, struct run *run, struct token *token,
                            struct listening *listening, struct bytes event, bool is_used,
                            enum filter_verdict *verdict_out);
    /* Only of `wait`: computes how long the token's innermost task would wait from now on. */
    enum pawl_error (*wait_length)(struct decide *decide, struct run *run,
                                   const struct token *token, uint64_t *us_out);
    /* Only of pawl.code. The first makes the tasks of an operation's lane. The second is called
     * whenever all tokens wait, and sets *has_moved_out if it has given one a move. */
    enum pawl_error (*describe)(const struct definition *definition,
                                struct code_operation *operation, struct arena *arena);
    enum pawl_error (*proceed)(struct decide *decide, struct run *run, bool *has_moved_out);
    /* For checkers: assert what is true of the task, between any two decisions, while it has begun
     * and not ended. NULL: nothing of its own. */
    void (*check)(const struct task *task, const struct token_row *token,
                  const struct task_frame *frame);
};

/* Put together compile->keys. */
void compile_kind_keys(struct compile *compile);
/* The kind of a task, which has no keys but those. PAWL_E_INVALID: it has none, or two. */
MUST_USE enum pawl_error compile_kind(const struct compile *compile, struct bytes node,
                                      const struct task_kind **kind_out);

#endif
