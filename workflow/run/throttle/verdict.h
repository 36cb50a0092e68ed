/* What gates hear of a step that has left by them: how it has ended, or that it takes too long. */
#ifndef PAWL_WORKFLOW_RUN_VERDICT_H
#define PAWL_WORKFLOW_RUN_VERDICT_H

#include "workflow/run/throttle/queue.h"

/* It leaves. If a breaker minds how long it takes, a timer of its run will say so. */
MUST_USE enum pawl_error wf_verdict_expect(struct decide *decide, struct run *run,
                                           const struct queues *queues, struct queued *queued);
/* A timer of the run has fired. is_found_out false: it is no such one of this step. */
MUST_USE enum pawl_error wf_verdict_slow(struct decide *decide, struct run *run,
                                         struct step_row *step, uint32_t timer, bool *is_found_out);
/* The step is out no more, by what this decision is about. step->queued is empty afterwards. */
MUST_USE enum pawl_error wf_verdict_end(struct decide *decide, const struct run *run,
                                        struct step_row *step);
/* The same for a revoked step that its gates count as running until wf_verdict_release. */
MUST_USE enum pawl_error wf_verdict_revoke(struct decide *decide, const struct run *run,
                                           struct step_row *step);
/* `type` is dispatch's name. `was_limited_out` tells whether a rule bounds such running steps. */
MUST_USE enum pawl_error wf_verdict_release(struct decide *decide, struct bytes type,
                                            struct bytes key, bool *was_limited_out);

#endif
