/* Resolves an incident that asks what a worker has already said, as an operator would.
 *
 *   The worker of the only attempt in doubt   A compensation waits   The run stops at the step
 *   reports a result                          settle: done           settle: done, with the result
 *   reports a failure with the effect done    settle: done           -
 *   reports a failure with the effect none    settle: none           settle: none
 *   never started it (unbegun.h)              already settled        retry
 *
 * 1. Only an open incident is answered. Without one the step stays listed, because the run has
 *    continued as if the step had failed.
 * 2. The answer is an ordinary command with its own record in the history, so a fork replays it.
 *    It is decided in an errand, so its rejection loses nothing, and leaves the incident open.
 * 3. Nothing is answered in a run that an operator has paused, or has acted on since the incident
 *    was raised. In a child that its parent has given up, only the question about a committing
 *    step is, and only if the child ends anyway.
 * 4. An error that is more than the doubt stays: a real failure, or the deadline of a block. The
 *    deadline of the step itself yields to its result, but no step is sent after it.
 * 5. An errand without a step retries a write that has stopped for a caught failure, once that is
 *    settled or denied by a late report (warnings/fallback.h).
 */
#ifndef PAWL_WORKFLOW_RUN_REPORTS_ANSWER_H
#define PAWL_WORKFLOW_RUN_REPORTS_ANSWER_H

#include "proto/base/error.h"

struct decide;
struct errand;

/* The reason of a settlement by a late report; for checkers. */
#define LATE_REPORT_REASON "the only attempt in doubt has reported late"
/* The reason of a retry under rule 5. */
#define CAUGHT_SETTLED_REASON "the outcome of the earlier step is known"

/* Decides an ERRAND_ANSWER. */
MUST_USE enum pawl_error wf_answer(struct decide *decide, const struct errand *errand);

#endif
