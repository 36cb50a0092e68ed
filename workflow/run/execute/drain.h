/* Carries a drain (recovery/freeze.h) to its end. The token that started it then continues, and
 * normally ends the others. If its error is no longer caught, they continue. */
#ifndef PAWL_WORKFLOW_RUN_EXECUTE_DRAIN_H
#define PAWL_WORKFLOW_RUN_EXECUTE_DRAIN_H

#include "workflow/run/eval/run.h"

/* Revokes the steps that no drain waits for, and lets one token continue whose drain has finished.
 * Sets *has_moved_out if the run has to be advanced again. */
MUST_USE enum pawl_error wf_drain_step(struct decide *decide, struct run *run, bool *has_moved_out);
/* Cancels the run, after a drain if it needs one. */
MUST_USE enum pawl_error wf_drain_and_cancel(struct decide *decide, struct run *run);
/* The same, but a function that follows rules 2 is notified instead, and ends the run itself. */
MUST_USE enum pawl_error wf_cancel_start(struct decide *decide, struct run *run);
/* Does what has become due while the token was paused, halted or frozen. */
MUST_USE enum pawl_error wf_token_continue(struct decide *decide, struct run *run,
                                           struct token *token);

#endif
