/* Committing steps: the point of no return of a saga.
 *
 * A `pawl.commit` after a shipment comes too late for a cancel that arrives during the shipment. A
 * step with `commit: true` therefore discards the compensations of its scope in the decision that
 * learns of its effect, and a drain waits for it (freeze.h).
 *
 * If its outcome is unknown, neither keeping nor running those compensations is safe. The run then
 * stores a *pending commit* among them: an undecided entry that has no call. Like any undecided
 * compensation, it survives a `catch` and a failure, and `settle` confirms or discards it. Unlike
 * the others, it is asked about first.
 *
 * With `commit: workflow`, the scope is the whole run, which becomes *irrevocable*: it rejects a
 * cancel (execute/deferred_cancel.h). The call of a child can have that value too. If the run gives
 * up such a child, the child's compensation serves as the pending commit: it runs first, and the
 * child answers whether it has become irrevocable.
 *
 * Invariant: no compensation starts while a committing step that covers it may have taken effect.
 * definition/commits/committing_step.h rejects the definitions that could get around that, and
 * run/commits/ deals with the work that a commit does not cover. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_COMMIT_H
#define PAWL_WORKFLOW_RUN_RECOVERY_COMMIT_H

#include "workflow/run/eval/run.h"

/* A quarantined run has no definition, and neither commits nor compensates. */
static inline bool wf_step_commits(const struct run *run, const struct step_row *step)
{
    return run->definition != NULL && !step->is_undo &&
           (step->commits_workflow || run->definition->tasks[step->task]->is_committing_step);
}

static inline bool wf_step_commits_workflow(const struct run *run, const struct step_row *step)
{
    return wf_step_commits(run, step) &&
           (step->commits_workflow || run->definition->tasks[step->task]->commits_workflow);
}

static inline bool wf_undo_commits_workflow(const struct definition *definition,
                                            const struct pending_undo *pending)
{
    return pending->commits_workflow || definition->tasks[pending->task]->commits_workflow;
}

/* Returns whether a step with `commit: workflow` is in doubt at the token's task, or inside it. */
bool wf_workflow_commit_is_pending(const struct run *run, const struct token *token);
/* Returns the newest pending commit of such a step, wherever the branches are now, or NULL. */
const struct pending_undo *wf_workflow_doubt_find(const struct run *run);
/* Returns whether the token has such a step, in any state. */
bool wf_token_is_at_commit(const struct run *run, const struct token *token);
/* Returns whether the token waits for such a step, or can repeat one that may have happened. */
bool wf_token_is_undecided(const struct run *run, const struct token *token);
/* Returns whether a deferred cancel is to be carried out, because the step has not happened. */
bool wf_deferred_cancel_is_due(const struct run *run);
/* Returns whether such a step, or the child of such a call, is running or in doubt. */
bool wf_workflow_commit_is_possible(const struct run *run);
/* Returns whether the token compensates a child whose call has `commit: workflow`. */
bool wf_asks_committing_child(const struct run *run, const struct token *token);
/* Commits for the child that the token compensates, which has turned out to be irrevocable. */
MUST_USE enum pawl_error wf_commit_child(struct decide *decide, struct run *run,
                                         const struct token *token, uint32_t *count_out);
/* Returns the newest compensation from before the current visit of the task's scope, or 0. */
uint32_t wf_scope_mark(const struct token *token, const struct task *task);
/* Commits for the token's step, which has taken effect. Counts the discarded compensations. */
MUST_USE enum pawl_error wf_commit_step(struct decide *decide, struct run *run,
                                        const struct token *token, const struct step_row *step,
                                        uint32_t *count_out);
/* Stores a pending commit for the token's step, whose outcome is unknown. */
MUST_USE enum pawl_error wf_commit_defer(struct decide *decide, struct run *run,
                                         const struct token *token, const struct step_row *step);
/* Carries out the pending commits that an operator has confirmed. The definition is needed, so a
 * finished child that was settled without it does this when it compensates. */
MUST_USE enum pawl_error wf_commits_confirm(struct decide *decide, struct run *run);
/* Returns the pending commit that keeps the token from compensating, or NULL. */
const struct pending_undo *wf_commit_blocking(const struct run *run, const struct token *token);
/* The child of `step` has reported a commit. Marks the earlier work (commits/narrow_commit.h). */
MUST_USE enum pawl_error wf_child_commit_note(struct decide *decide, struct run *run,
                                              const struct token *token,
                                              const struct step_row *step);
/* The same for the child whose compensation has this number. */
MUST_USE enum pawl_error wf_compensated_child_commit_note(struct decide *decide, struct run *run,
                                                          uint32_t number);
/* Merges the page that may have the compensation of a child whose call commits the workflow. Only
 * the definition says so, and it is therefore the only commit that can be in a page. */
MUST_USE enum pawl_error wf_commits_merge(struct decide *decide, struct run *run);

#endif
