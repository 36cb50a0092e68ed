/* Remembers the failures that a run has caught although they may have had an effect, so that it
 * starts no further write as if nothing had happened (warnings/fallback.h).
 *
 * 1. A `catch`, a loop's `tolerate` and a function catch all such work inside the task or the
 *    operation that has failed, including that of its children. So does a deadline that wins a race
 *    or makes a function cancel an operation. A retry, a cancel and a withdrawal catch nothing.
 * 2. A child that completes passes on what it has caught, and so does a run that continues. A fork
 *    gets what its original has caught in the copied history.
 * 3. A record only points to the work. The list of unknown outcomes of the run that owns the work
 *    says whether it is still in doubt. An operator's `done` removes it from that list, so that
 *    run's record keeps the statement. A function's own settlement deletes the record
 *    (reports/own_settlement.h).
 * 4. A replay records nothing, because its history shows where the run has stopped.
 * 5. A child that is given up has one more record, which stops the run if that child commits.
 *
 * For example, a payment times out, and the `catch` calls a second bank. The record of the payment
 * stops that call. After `settle --effect none`, the record points to nothing, and is deleted. */
#ifndef PAWL_WORKFLOW_RUN_REPETITION_CAUGHT_H
#define PAWL_WORKFLOW_RUN_REPETITION_CAUGHT_H

#include "workflow/run/eval/run.h"

struct caught_step {
    struct bytes key;        /* of the work, which may be that of a descendant */
    struct bytes covered_by; /* as in struct unknown_step; only with `has_happened` */
    struct bytes own_key;    /* of the run's own step, which is the work or has started its child;
                              * empty for the work of an earlier run */
    struct bytes task, type; /* of that step */
    uint32_t operation_last; /* that a function had requested before it learned of the failure */
    uint32_t step_last;      /* that the run had scheduled before it caught the failure */
    bool is_caught;          /* or else a later `catch` or a parent may still catch it */
    bool has_happened;       /* according to an operator; only of the run's own work */
};

enum caught_state {
    CAUGHT_GONE,     /* it has completed, or an operator has ruled it out */
    CAUGHT_IN_ORDER, /* it is harmless, compensated, or denied by a late report */
    CAUGHT_IN_DOUBT,
    CAUGHT_DONE,
};

/* What the records of a run are judged by. */
struct caught_view {
    const struct changes *rows;
    const struct definition *definition;
    struct id128 run;
    struct list records; /* struct caught_step */
    struct list listed;  /* struct unknown_step */
};

/* A task that is about to start. */
struct caught_place {
    const struct task_frame *frames; /* of the tasks around it */
    uint32_t frame_count;
    const struct task *task;
};

struct caught_obstacle {
    enum doubt_check check; /* DOUBT_NONE: there is none */
    struct bytes subject;   /* names the step without its data */
    struct bytes key;
    bool is_own; /* or else it is the work of a descendant, or of an earlier run */
};

/* ---- recording ---- */

/* Records the work of a child that the step has stopped awaiting. Ignores any other step. */
MUST_USE enum pawl_error wf_caught_child_note(struct decide *decide, struct run *run,
                                              const struct step_row *step);
/* Gives a continuation what the run `earlier` has caught, as far as that may have had an effect. */
MUST_USE enum pawl_error wf_caught_inherit(struct decide *decide, struct run *run,
                                           struct id128 earlier);
/* The same for a fork that has replayed its original's history, and has yet to continue. */
MUST_USE enum pawl_error wf_caught_fork(struct decide *decide, struct run *run,
                                        struct id128 original);
/* Catches the work inside the token's innermost task, or inside its item or operation. */
MUST_USE enum pawl_error wf_caught_inside(struct decide *decide, struct run *run,
                                          const struct token *token);
/* Records that the token's innermost task has taken decide->fault, which has ended the branches
 * in run->failed. `failed_step` is from wf_handled_cause. */
MUST_USE enum pawl_error wf_caught_fault(struct decide *decide, struct run *run,
                                         const struct token *token, uint32_t failed_step);
/* Catches the work of a function's operation. */
MUST_USE enum pawl_error wf_caught_operation(struct decide *decide, struct run *run, uint32_t id);
/* Returns whether the token is leaving a race that it has won with a `wait`. */
bool wf_deadline_has_won(const struct run *run, const struct token *token);

/* Records an operator's statement that listed work has happened, before it leaves the list. */
MUST_USE enum pawl_error wf_caught_confirm(struct decide *decide, struct run *run,
                                           struct bytes key);
/* Deletes the record of a commit that the run `child` has not made before it stopped. */
MUST_USE enum pawl_error wf_caught_commit_rule_out(struct decide *decide, struct run *run,
                                                   struct id128 child);
/* Deletes the record of a step that has got a result after all. */
MUST_USE enum pawl_error wf_caught_complete(struct decide *decide, struct run *run,
                                            const struct step_row *step);
/* Deletes the records of the work that the compensation of the call with this key has reversed. */
MUST_USE enum pawl_error wf_caught_compensate(struct decide *decide, struct run *run,
                                              struct bytes key);
/* Deletes the record with this key. */
MUST_USE enum pawl_error wf_caught_delete(struct decide *decide, struct run *run, struct bytes key);
/* Writes the records if they have changed. Call it if run->caught is set. */
MUST_USE enum pawl_error wf_caught_store(struct decide *decide, struct run *run);

/* ---- judging ---- */

/* The view of a run that is being decided is valid until the run changes. */
MUST_USE enum pawl_error wf_caught_view(struct decide *decide, struct run *run,
                                        struct caught_view *view_out);
MUST_USE enum pawl_error wf_caught_view_read(const struct changes *rows, struct id128 run,
                                             const struct run_row *row,
                                             const struct definition *definition,
                                             struct caught_view *view_out);
/* Finds whether a settlement that names `run` applies to the work of `owner`: the run itself, an
 * earlier run that it continues, its original, or a descendant of these. It reaches no run behind a
 * deleted one, and none in another namespace. */
MUST_USE enum pawl_error wf_settlement_reach(const struct changes *rows, struct id128 run,
                                             const struct run_row *header, struct id128 owner,
                                             bool *is_reachable_out);
/* Finds the oldest failure that keeps a write at this place from starting. Those in doubt come
 * first, so that an operator knows all outcomes before deciding about the write. */
MUST_USE enum pawl_error wf_caught_obstacle_find(const struct caught_view *view,
                                                 struct caught_place place,
                                                 struct caught_obstacle *obstacle_out);
/* Deletes the records that point to nothing, among those that concern this place. */
MUST_USE enum pawl_error wf_caught_sweep(struct decide *decide, struct run *run,
                                         struct caught_place place);

static inline bool doubt_is_of_catch(const struct doubt *doubt)
{
    return doubt->check == DOUBT_CAUGHT_UNKNOWN || doubt->check == DOUBT_CAUGHT_EFFECT;
}

/* Returns whether the incident with this doubt still describes the obstacle. */
static inline bool caught_obstacle_is(const struct caught_obstacle *obstacle,
                                      const struct doubt *doubt)
{
    return obstacle->check == doubt->check && bytes_equal(obstacle->subject, doubt->subject);
}

#endif
