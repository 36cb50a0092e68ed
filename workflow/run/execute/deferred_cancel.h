/* A cancel that arrives while a step with `commit: workflow` is undecided.
 *
 * A drain ends every branch, but this run has to go forward if the step succeeds. So the cancel is
 * *deferred*: it holds the run as a pause does, and ends nothing. The step then decides:
 *
 *   it has taken effect    The run is irrevocable. The cancel is dropped, and the run continues.
 *   it has not             The cancel is carried out.
 *   nobody knows           An incident asks, and `settle` leads to one of the above.
 *
 * If the step is the call of a child, the child gets the cancel, and its report decides.
 *
 * Invariant: while a cancel is deferred, the run is held, and a token is at an undecided step. Only
 * a function can have several at once (definition/calls/committing_step.h). */
#ifndef PAWL_WORKFLOW_RUN_EXECUTE_DEFERRED_CANCEL_H
#define PAWL_WORKFLOW_RUN_EXECUTE_DEFERRED_CANCEL_H

#include "workflow/run/eval/run.h"

/* Returns whether the token waits for such a step, or can repeat one that may have happened. */
bool wf_token_is_undecided(const struct run *run, const struct token *token);
/* Returns PAWL_E_CONFLICT if the run, or a child whose call commits it, is irrevocable. */
MUST_USE enum pawl_error wf_cancel_check(struct decide *decide, const struct run *run);
/* Defers the cancel if a token is undecided. */
MUST_USE enum pawl_error wf_cancel_defer(struct decide *decide, struct run *run);
/* Drops a deferred cancel, carries it out, or asks. No token may be moving. Sets *has_moved_out if
 * the run has to be advanced again. */
MUST_USE enum pawl_error wf_deferred_cancel_step(struct decide *decide, struct run *run,
                                                 bool *has_moved_out);

#endif
