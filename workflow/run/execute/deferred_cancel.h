/* A cancel that arrives while a step with `commit: workflow` is undecided.
 *
 * A drain ends every branch, but this run has to go forward if the step succeeds. So the cancel is
 * *deferred*: it holds the run as a pause does, and ends nothing. The step then decides:
 *
 *   it has taken effect    The run is irrevocable. The cancel is dropped, and the run continues.
 *   it has not             The cancel is carried out.
 *   nobody knows           An incident asks, and `settle` leads to one of the above.
 *
 * Meanwhile, no `catch` takes an error or a timeout that leaves the step in doubt, because the
 * branch would lose its way forward. A branch can still have *left* the step in doubt: before the
 * cancel, or because an error of another branch has ended it. A client's cancel is then rejected
 * until the step is settled. A parent cannot repeat its cancel, and one that was acknowledged must
 * hold, so those are deferred. No branch waits at the step, so unless a compensation asks about it,
 * the run itself does (cancel_question.h).
 *
 * A function keeps a cancel that is dropped (cancels/kept_cancel.h).
 *
 * If the step is the call of a child, the child gets the cancel, and its report decides.
 *
 * Invariant: while a cancel is deferred, the run is held, and a token is at an undecided step or
 * has left one. Only a function can have several at once (definition/commits/committing_step.h). */
#ifndef PAWL_WORKFLOW_RUN_EXECUTE_DEFERRED_CANCEL_H
#define PAWL_WORKFLOW_RUN_EXECUTE_DEFERRED_CANCEL_H

#include "workflow/run/eval/run.h"

/* Returns PAWL_E_CONFLICT if the run, or a child whose call commits it, is irrevocable, or if the
 * run has left such a step in doubt. */
MUST_USE enum pawl_error wf_cancel_check(struct decide *decide, struct run *run);
/* Defers the cancel if a token is undecided, or has left such a step in doubt. */
MUST_USE enum pawl_error wf_cancel_defer(struct decide *decide, struct run *run);
/* Returns whether the token stays at its step, whose attempt has just ended without success,
 * instead of raising the error: the cancel has come first. */
bool wf_deferred_cancel_keeps(const struct run *run, const struct token *token,
                              const struct step_row *step);
/* Drops a deferred cancel, carries it out, or asks. No token may be moving. Sets *has_moved_out if
 * the run has to be advanced again. */
MUST_USE enum pawl_error wf_deferred_cancel_step(struct decide *decide, struct run *run,
                                                 bool *has_moved_out);

#endif
