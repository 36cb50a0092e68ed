/* `settle`: an operator states whether steps have taken effect.
 *
 * 1. The statement removes a step from the list of unknown outcomes, and keeps or discards its
 *    compensation. It never sends a step.
 * 2. The history records the selected steps, because a replay has no such list to select from.
 * 3. In a failed run, it can also discard the compensation of a completed step that the operator
 *    has reversed by hand. The run can then only be cancelled.
 * 4. The key of a failed compensation settles that compensation. Nothing else selects it, because
 *    a repeated statement about the step must not count for its compensation.
 * 5. A result completes a step that the run awaits. Otherwise only the compensation receives it.
 */
#ifndef PAWL_WORKFLOW_RUN_CONTROL_SETTLE_H
#define PAWL_WORKFLOW_RUN_CONTROL_SETTLE_H

#include "workflow/run/eval/run.h"

/* One step, or one interrupted function, that the command settles. */
struct settlement {
    struct bytes key;
    struct bytes task;         /* its pointer, if it is listed and could recur under that key */
    struct bytes compensation; /* the key of the call whose compensation it decides; may be empty */
    struct bytes result;       /* may be empty */
    struct bytes receiver; /* the key of the call whose compensation gets it, if that is another */
    bool is_reversed;      /* it has completed, and the operator has reversed it by hand */
};

/* Carries out decide->command, whose history event is the run's newest request. */
MUST_USE enum pawl_error wf_settle(struct decide *decide, struct run *run);
/* The same for a run that cannot continue. Records `event`, and finishes the run. */
MUST_USE enum pawl_error wf_settle_finished(struct decide *decide, struct run *run,
                                            const struct journal_event *event);
/* Finds whether decide->command completes a step of the failed run, which then continues. */
MUST_USE enum pawl_error wf_settle_reopens(struct decide *decide, struct run *run,
                                           bool *reopens_out);

/* ---- settle_result.c ---- */

/* Computes the arguments of the step's compensation, if they wait for the settlement's result. */
MUST_USE enum pawl_error wf_settle_result_give(struct decide *decide, struct run *run,
                                               const struct settlement *settlement);
/* Starts that compensation, if an incident has asked for its arguments. */
MUST_USE enum pawl_error wf_settle_result_resume(struct decide *decide, struct run *run,
                                                 const struct settlement *settlement);

/* ---- settle_notes.c ---- */

/* Finds whether the option `notes` selects an entry of the run's list. */
MUST_USE enum pawl_error wf_settle_is_note(struct decide *decide, const struct run *run,
                                           struct unknown_step entry, bool *is_note_out);

/* ---- settle_select.c ---- */

/* Replaces `run` with the descendant or earlier run that has the key. */
MUST_USE enum pawl_error wf_settle_owner_find(struct decide *decide, struct run *run);
/* Finds what the command selects (struct settlement), which may be nothing. */
MUST_USE enum pawl_error wf_settle_select(struct decide *decide, struct run *run,
                                          struct list *selected_out);
/* These find the token that awaits the step with the key, and the compensation of the call with
 * the key, or NULL. They ignore the key's run, which in a replay is the original. */
MUST_USE enum pawl_error wf_settle_token_find(struct decide *decide, const struct run *run,
                                              struct bytes key, struct token **token_out);
MUST_USE enum pawl_error wf_settle_undo_find(struct decide *decide, struct run *run,
                                             struct bytes key, struct pending_undo **pending_out);
/* Returns the token whose step with the key a migration has discarded, or NULL. */
struct token *wf_settle_replaced_find(const struct run *run, struct bytes key);
/* Finds the token that has stopped at the compensation with the key, if that may have taken
 * effect, or NULL. Sets `step_out` to its last attempt. */
MUST_USE enum pawl_error wf_settle_doubt_find(struct decide *decide, struct run *run,
                                              struct bytes key, struct token **token_out,
                                              struct step_row *step_out);

#endif
