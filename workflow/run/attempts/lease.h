/* Steps that come back without an outcome. */
#ifndef PAWL_WORKFLOW_RUN_LEASE_H
#define PAWL_WORKFLOW_RUN_LEASE_H

#include "workflow/run/eval/run.h"

/* The token's step, which was out, comes back, and nothing is spent. is_begun: it may have begun.
 */
MUST_USE enum pawl_error wf_step_returned(struct decide *decide, struct run *run,
                                          struct token *token, struct step_row *step,
                                          bool is_begun);
/* The worker that had it is gone. */
MUST_USE enum pawl_error wf_step_lost(struct decide *decide, struct run *run, struct token *token,
                                      struct step_row *step);
/* Takes back a withdrawn step from a worker that cannot replay its function, for the reason in the
 * history event's `detail`. It is offered again after a delay, without spending a retry. A long
 * series opens an incident, with decide->fault unless the reason is DETAIL_DECLINED. */
MUST_USE enum pawl_error wf_step_declined(struct decide *decide, struct run *run,
                                          struct token *token, struct step_row *step,
                                          struct bytes detail);

/* Revokes the attempt that has exceeded its `attemptTimeout`, and retries or fails the step. */
MUST_USE enum pawl_error wf_attempt_expire(struct decide *decide, struct run *run,
                                           struct token *token);

#endif
