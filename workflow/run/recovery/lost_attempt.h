/* Tracks whether a step is in doubt only because of one attempt that ended without a report. The
 * worker of that attempt may return and state that it never started (run/reports/unbegun.h).
 *
 * From that attempt on, the step counts the attempts that may have had an effect. Every dispatch
 * adds one, and only a worker's statement removes one, so any other ending keeps the doubt.
 */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_LOST_ATTEMPT_H
#define PAWL_WORKFLOW_RUN_RECOVERY_LOST_ATTEMPT_H

#include "workflow/run/eval/run.h"

/* Starts the count at the step's newest attempt, unless an earlier one may have had an effect. */
void wf_lost_attempt_note(const struct run *run, const struct token *token, struct step_row *step);

static inline void wf_attempt_count(struct step_row *step)
{
    step->doubtful_count += step->lost_index != 0;
}

/* Call it once for an attempt whose worker states that it had no effect. */
static inline void wf_attempt_rule_out(struct step_row *step)
{
    step->doubtful_count -= step->doubtful_count > 0;
}

/* Returns whether no attempt has had an effect, other than one that is running now. */
static inline bool wf_attempts_are_ruled_out(const struct step_row *step)
{
    return step->lost_index != 0 && step->doubtful_count == (step_is_running(step) ? 1 : 0) &&
           step->outcome <= OUTCOME_UNKNOWN;
}

#endif
