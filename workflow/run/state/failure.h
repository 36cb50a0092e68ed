/* Where a run has failed: kept with it, so that a person can have it go on from there. */
#ifndef PAWL_WORKFLOW_RUN_FAILURE_H
#define PAWL_WORKFLOW_RUN_FAILURE_H

#include "workflow/run/eval/run.h"

/* Before anything that a fault ends is let go: keep where the run is. It counts if nobody catches
 * the fault. token: where it happened, in the move that the token makes, or in decide->fault.step.
 */
MUST_USE enum pawl_error wf_failure_note(struct decide *decide, struct run *run,
                                         const struct token *token);

#endif
