/* A connector cannot see that a `try` repeats a request. The engine only passes that fact on with
 * the assignment; the connector decides what follows from it. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_HTTP_STEP_H
#define PAWL_WORKFLOW_RUN_RECOVERY_HTTP_STEP_H

#include "workflow/definition/calls/reads.h"
#include "workflow/run/eval/run.h"

/* Remembers that the token's step has completed without a key, if a `try` can repeat it. */
MUST_USE enum pawl_error wf_keyless_remember(struct decide *decide, const struct run *run,
                                             const struct token *token,
                                             const struct step_row *step);
/* Sets `has_completed_before` of the step that the token is about to schedule. */
MUST_USE enum pawl_error wf_keyless_recall(struct decide *decide, const struct run *run,
                                           const struct token *token, struct step_row *step);

#endif
