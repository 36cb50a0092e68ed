/* Holds the compensation of work that a commit should have covered, but has not.
 *
 * A commit does not climb: one shipped item would make a whole batch uncancellable. So a step with
 * `commit: true` leaves the work outside its scope pending, and a child leaves that of its parent.
 * Such work gets the mark `precedes_commit`, and an operator decides about it, once for a run.
 * Other items of a loop and other branches are independent, and get no mark.
 *
 * For example, a parent charges a card, and its child ships. A cancel of the parent stops before
 * the refund. `skip` keeps the charge, and `retry --accept` refunds it. */
#ifndef PAWL_WORKFLOW_RUN_COMMITS_NARROW_COMMIT_H
#define PAWL_WORKFLOW_RUN_COMMITS_NARROW_COMMIT_H

#include "workflow/run/eval/run.h"

/* The step or the child of task `committed` has committed, in the iteration that `items` names as a
 * history event does. Marks the compensations of earlier work that are still pending. */
MUST_USE enum pawl_error wf_narrow_commit_note(struct decide *decide, struct run *run,
                                               uint32_t committed, struct bytes items);
/* Returns PAWL_E_DOUBT if the compensation, which the token is about to start, has that mark. */
MUST_USE enum pawl_error wf_reversal_check(struct decide *decide, struct run *run,
                                           const struct token *token, struct pending_undo *pending,
                                           const struct undo_row *undo);
/* Removes all marks, because an operator has accepted that doubt. */
void wf_reversal_accept(struct run *run);
/* If the compensation that an operator skips has stopped at that doubt, discards the other marked
 * ones of the token's scope. */
MUST_USE enum pawl_error wf_reversal_skip(struct decide *decide, struct run *run,
                                          const struct token *token);

#endif
