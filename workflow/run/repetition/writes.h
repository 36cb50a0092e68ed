/* Keeps a write from being repeated if its author has not stated whether that is safe.
 *
 * 1. Such a step is WRITE_SENT from each dispatch on, until its worker states that the attempt had
 *    no effect, or reports 503. Its error is handled as usual, but the run opens an incident where
 *    it would send the step again (recovery/halt.h). An operator's retry then needs consent.
 * 2. A `try` that runs again schedules new steps. A row therefore remembers the idempotency key of
 *    each such write that has ended inside a `try`.
 * 3. A connector decides about the failures of a named service, and tells which of its successes
 *    had no key. Only those get a row.
 * 4. A `catch` and a backward jump can send a failed write again under a new key (jumps.h).
 */
#ifndef PAWL_WORKFLOW_RUN_REPETITION_WRITES_H
#define PAWL_WORKFLOW_RUN_REPETITION_WRITES_H

#include "workflow/run/eval/run.h"

/* Prepares the connector's step that the token is about to schedule, which has its visit and name.
 * It is WRITE_SENT already if an earlier attempt of a `try` may have written under its key, or if
 * a jump has returned to a failed write. */
MUST_USE enum pawl_error wf_write_guard(struct decide *decide, const struct run *run,
                                        const struct token *token, struct bytes arguments,
                                        struct step_row *step);
/* Gives a step that stops after a jump the key of the failed write, which is what an operator must
 * look up and settle. */
MUST_USE enum pawl_error wf_write_identify(struct decide *decide, const struct run *run,
                                           struct bytes arguments, struct step_row *step);

static inline void wf_write_send(struct step_row *step)
{
    if (step->write != WRITE_UNGUARDED)
        step->write = WRITE_SENT;
}

static inline void wf_write_rule_out(struct step_row *step)
{
    if (step->write != WRITE_UNGUARDED)
        step->write = WRITE_UNSENT;
}

/* Applies what only a connector knows about the request of decide->command's report. */
void wf_write_report(const struct decide *decide, const struct run *run, struct step_row *step);
/* Remembers the token's step, which is ending, if it may have written inside a `try`. */
MUST_USE enum pawl_error wf_write_remember(struct decide *decide, struct run *run,
                                           const struct token *token, const struct step_row *step);
/* Lets a `try` send the key again, because its write has not happened. */
MUST_USE enum pawl_error wf_write_forget(struct decide *decide, const struct run *run,
                                         struct bytes key);
/* Lets a step that is WRITE_SENT have another attempt. The caller checks the consent. */
MUST_USE enum pawl_error wf_write_release(struct decide *decide, const struct run *run,
                                          struct step_row *step);

#endif
