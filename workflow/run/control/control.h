/* What a person may ask of one run, which is open: a function for each. control.c has the table.
 *
 * PAWL_E_CONFLICT: it cannot be done now; the detail says why, and what would help. */
#ifndef PAWL_WORKFLOW_RUN_CONTROL_H
#define PAWL_WORKFLOW_RUN_CONTROL_H

#include "workflow/run/eval/run.h"

/* What decide->command, a control, asks of the run, whether or not that was asked for before; it
 * has its next moves behind it. */
MUST_USE enum pawl_error wf_control_again(struct decide *decide, struct run *run);
/* The same, with its line in the history, for a run that has just been loaded. Finishes it. */
MUST_USE enum pawl_error wf_control_carry_out(struct decide *decide, struct run *run);
/* The same for the run that it names, which is found: all but what concerns who has sent it. */
MUST_USE enum pawl_error wf_control_once(struct decide *decide);
/* Leaves the run's open incidents to the operator, so that no worker's report answers them. */
void wf_incidents_attend(struct run *run);
/* What a dry run of a command came to. */
struct control_probe {
    bool is_rejected;
    bool fails_again;    /* the only obstacle: the run would fail again at once with its data */
    struct bytes reason; /* of the rejection */
    struct bytes reason_name; /* the same for programs; may be empty */
};
/* Tries a command on a run for a query, and changes nothing. Whatever cannot be decided
 * immediately counts as accepted. `scratch` is restored to its size. */
MUST_USE enum pawl_error wf_control_probe(struct engine *engine, const struct changes *rows,
                                          uint32_t level, struct buffer *scratch,
                                          const struct msg_control *control,
                                          struct control_probe *probe_out);
/* A run by its id, or the newest one of a workflow id. Namespaces separate: it is not to be reached
 * from another one. PAWL_E_NOT_FOUND: there is none, and the detail says so. */
MUST_USE enum pawl_error wf_run_find(struct decide *decide, struct bytes namespace_name,
                                     struct bytes workflow_id, struct id128 id,
                                     struct run *run_out);
/* The same with wf_run_load_header. */
MUST_USE enum pawl_error wf_run_find_header(struct decide *decide, struct bytes namespace_name,
                                            struct bytes workflow_id, struct id128 id,
                                            struct run *run_out);
/* Sets `id` to the newest run in the lineage of `started`, unless it is set or that is none. */
MUST_USE enum pawl_error wf_started_run_follow(struct decide *decide, struct bytes namespace_name,
                                               struct bytes workflow_id, struct id128 started,
                                               struct id128 *id);
/* PAWL_E_CONFLICT, with how the run has ended. */
enum pawl_error wf_refuse_ended(struct decide *decide, const struct run *run);
/* It has failed, or will have once all is undone. */
bool wf_has_fault(const struct run *run);
/* Which act histories call so; 0: none, or none that a run goes on after. */
uint8_t wf_control_named(struct bytes name);

/* cancel.c */
MUST_USE enum pawl_error wf_cancel(struct decide *decide, struct run *run);
MUST_USE enum pawl_error wf_terminate(struct decide *decide, struct run *run);
/* Raises the exit of a request. Only its requester can ask for that. */
MUST_USE enum pawl_error wf_withdraw(struct decide *decide, struct run *run);
enum pawl_error wf_withdrawal_reject(struct decide *decide, const char *cause);
/* pause.c */
MUST_USE enum pawl_error wf_pause(struct decide *decide, struct run *run);
MUST_USE enum pawl_error wf_unpause(struct decide *decide, struct run *run);
/* Continues a retried or forked run if it has its slot, or can get it. The caller advances it. */
MUST_USE enum pawl_error wf_readmit(struct decide *decide, struct run *run);
/* reopen.c: one that has failed is open again, as if it were paused there. */
MUST_USE enum pawl_error wf_run_reopen(struct decide *decide, struct run *run);
/* The same: one that has completed undoes all that is its own, and ends as cancelled.
 * is_refused_out: its heir has all; nothing has changed, and the diag of the decision says so. */
MUST_USE enum pawl_error wf_run_recall(struct decide *decide, struct run *run,
                                       bool *is_refused_out);
/* The same: one that has failed is to be cancelled. If another has its workflow id, and it has
 * something to undo, it gets another one; then value_out is set, and tells its history the old. */
MUST_USE enum pawl_error wf_run_rename(struct decide *decide, struct run *run,
                                       struct bytes *value_out);
/* mend.c */
MUST_USE enum pawl_error wf_retry(struct decide *decide, struct run *run);
MUST_USE enum pawl_error wf_skip(struct decide *decide, struct run *run);
/* The same for one token that can be retried or skipped. */
MUST_USE enum pawl_error wf_token_retry(struct decide *decide, struct run *run,
                                        struct token *token);
MUST_USE enum pawl_error wf_token_skip(struct decide *decide, struct run *run, struct token *token);
/* Returns whether the command is a retry that leaves `outcome-unknown` incidents open. */
bool wf_retry_spares_unknown(const struct decide *decide, const struct run *run);
/* What an incident stops fails for good: a try with its error, anything else with the run. */
MUST_USE enum pawl_error wf_give_up(struct decide *decide, struct run *run);
/* The command names no task, or the one there. top: the innermost frame; NULL: none has begun. */
bool wf_is_meant(const struct decide *decide, const struct run *run, const struct token_row *row,
                 const struct task_frame *top);
/* skip_signals.c */
MUST_USE enum pawl_error wf_skip_signals(struct decide *decide, struct run *run);
/* move.c */
MUST_USE enum pawl_error wf_move(struct decide *decide, struct run *run);
/* set.c */
MUST_USE enum pawl_error wf_set(struct decide *decide, struct run *run);
/* signals.c: an event for this run alone. is_known_out: it has had that one before, and nothing
 * happens; else wf_signal_settle follows, and the run is still to be finished. */
MUST_USE enum pawl_error wf_signal(struct decide *decide, struct run *run, struct bytes event,
                                   const struct journal_event *sent, bool *is_known_out);
/* If that signal has overfilled the mailbox, a waiting task consumes it now. Otherwise returns
 * PAWL_E_QUOTA, or PAWL_E_CONFLICT if no task of the definition could ever consume it. */
MUST_USE enum pawl_error wf_signal_settle(struct decide *decide, struct run *run,
                                          struct bytes event);
/* migrate.c */
MUST_USE enum pawl_error wf_migrate(struct decide *decide, struct run *run);

#endif
