/* How to undo what steps have done: captured when a step completes, or when its outcome stays
 * unknown, and kept until it is undone or the run ends. */
#ifndef PAWL_WORKFLOW_RUN_UNDO_H
#define PAWL_WORKFLOW_RUN_UNDO_H

#include "workflow/run/eval/run.h"

/* Stores the compensation of the innermost frame's call. `output` is empty if the result was lost.
 * If the arguments cannot be computed, it is stored with the error instead.
 *
 * This and the other captures return PAWL_E_EXPRESSION only in the replay of a history from before
 * cluster version 10. */
MUST_USE enum pawl_error wf_undo_capture(struct decide *decide, struct run *run,
                                         struct token *token, struct bytes output);
/* Stores a row as the newest pending compensation, without a history event. */
MUST_USE enum pawl_error wf_undo_append(struct decide *decide, struct run *run,
                                        const struct token *token, struct undo_row *undo);
/* Fills the type and the arguments, or else the error, from the innermost frame's call. */
MUST_USE enum pawl_error wf_undo_compute(struct decide *decide, struct run *run,
                                         const struct token *token, struct bytes output,
                                         struct undo_row *undo);
/* Whether the arguments of a compensation can depend on the result of its call. */
bool wf_undo_reads_output(const struct compensation_spec *spec);
/* Whether an earlier attempt of the innermost frame's call has stored a compensation, which this
 * one would replace. */
MUST_USE enum pawl_error wf_undo_is_stored(struct decide *decide, struct run *run,
                                           const struct token *token, bool *is_stored_out);
/* Returns the number of the compensation that the innermost frame's call has stored, or 0. */
uint32_t wf_undo_of_call(const struct run *run, const struct token *token);
/* Merges the pages that may have it (undo_pages/undo_pages.h). */
MUST_USE enum pawl_error wf_undos_merge_call(struct decide *decide, struct run *run,
                                             const struct token *token);
/* Whether a rule of cluster version 10 applies that records an event of this kind for the
 * task. A replay follows the history, which may be older than the rule. */
bool wf_undo_rule_applies(const struct run *run, const struct task *task, enum event_kind kind);
/* Returns false in the replay of a history that has no incident at the step of the task here. */
bool wf_step_stop_applies(const struct run *run, const struct task *task);
/* What a child has done that did this step of the innermost frame can be undone, by itself.
 * PAWL_E_EXPRESSION: there are too many. */
MUST_USE enum pawl_error wf_undo_capture_child(struct decide *decide, struct run *run,
                                               const struct token *token,
                                               const struct step_row *step);
/* Returns the `commit_mark` for the compensation of the token's child. In a function, that is the
 * newest compensation from before the call, because no order of tasks tells what came first. */
uint32_t wf_child_call_mark(const struct run *run, const struct token *token);
/* The number under which a child's compensation is noted; 0: it is not. */
uint32_t wf_undo_of_child(const struct run *run, struct id128 child);
bool wf_undo_is_running(const struct run *run, uint32_t number);
/* Discards a compensation, unless it is running or `number` is 0. */
MUST_USE enum pawl_error wf_undo_drop(struct decide *decide, struct run *run, uint32_t number);
/* Like wf_undo_capture, for a call that has failed with decide->fault, if its definition wants it
 * undone when its outcome is unknown. If that cannot be noted, a fault that says so takes the place
 * of the other. */
MUST_USE enum pawl_error wf_undo_capture_unknown(struct decide *decide, struct run *run,
                                                 struct token *token);
/* Identifies the work of the innermost frame's call, and finds its compensation, or NULL. */
MUST_USE enum pawl_error wf_undo_of_work(struct decide *decide, struct run *run,
                                         struct token *token, struct undo_row *undo_out,
                                         const struct pending_undo **pending_out);
/* Stores the compensation of that work, to run only if an operator says so. */
MUST_USE enum pawl_error wf_undo_capture_undecided(struct decide *decide, struct run *run,
                                                   struct token *token, struct undo_row *undo);
/* Returns the idempotency key of the work that a compensation reverses. */
MUST_USE enum pawl_error wf_undo_work_key(struct decide *decide, const struct run *run,
                                          const struct undo_row *undo, struct bytes *key_out);
/* Returns the compensation about which the token's `outcome-unknown` incident asks, or NULL. */
struct pending_undo *wf_undo_undecided(const struct run *run, const struct token *token);
/* Whose work it undoes; NULL: there is no such one. */
const struct task *wf_undo_task(const struct run *run, uint32_t number);
MUST_USE enum pawl_error wf_undo_get(struct decide *decide, const struct run *run, uint32_t number,
                                     struct undo_row *undo_out);
/* One that is kept, changed. */
MUST_USE enum pawl_error wf_undo_put(struct decide *decide, const struct run *run, uint32_t number,
                                     const struct undo_row *undo);
MUST_USE enum pawl_error wf_undo_delete(struct decide *decide, struct run *run, uint32_t number);
/* Whether a pending compensation belongs to `undoing`, which the token runs. */
bool wf_undo_is_inside(const struct run *run, const struct token *token,
                       const struct undoing *undoing, const struct pending_undo *pending);
/* Merges the pages that may have such compensations, or only the newest of them. */
MUST_USE enum pawl_error wf_undos_merge_scope(struct decide *decide, struct run *run,
                                              const struct token *token,
                                              const struct undoing *undoing, bool is_newest);
/* Marks the rest of the token's interrupted compensation as overdue, if it is in an item of a
 * batch. Repeating the item gives that work new keys, so the old work must be compensated first. */
MUST_USE enum pawl_error wf_undos_mark_overdue(struct decide *decide, struct run *run,
                                               const struct token *token);
/* Gives the tasks in the scope of a compensation new idempotency keys, unless it has completed a
 * step and so did that before: work that is redone after a compensation is new work. It
 * does nothing if the scope includes concurrent branches, whose attempts must keep their keys. */
MUST_USE enum pawl_error wf_undo_keys_renew(struct decide *decide, struct run *run,
                                            const struct token *token);
/* Such a compensation calls this instead, before each step. Only the compensated task gets new
 * keys, and only if a `try` can repeat it. */
MUST_USE enum pawl_error wf_undo_key_renew(struct decide *decide, struct run *run,
                                           const struct token *token,
                                           const struct pending_undo *pending);
/* Gives each compensation that a fork inherits a visit of its own. If the fork runs the step again,
 * it does so under another key, and both effects have to be compensated. */
MUST_USE enum pawl_error wf_undos_detach(struct decide *decide, struct run *run,
                                         struct id128 origin);
/* None is kept any more. */
MUST_USE enum pawl_error wf_undos_drop(struct decide *decide, struct run *run);

#endif
