/* Keeps a late report as evidence about a step in doubt.
 *
 * 1. The report is still rejected, and advances nothing. Only a `settle` acts on it.
 * 2. A step keeps its most informative report, or the first of equal ones, so a worker that repeats
 *    a report stores nothing more.
 * 3. One attempt can prove that a step has happened. It proves the opposite only if it was the sole
 *    attempt of an at-most-once step.
 */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_EVIDENCE_H
#define PAWL_WORKFLOW_RUN_RECOVERY_EVIDENCE_H

#include "workflow/run/eval/run.h"

struct evidence {
    enum step_effect effect; /* UNSTATED: there is no report; UNKNOWN: it proves nothing */
    struct bytes result;     /* empty unless the report has one */
};

/* Keeps the stale report of decide->command if its step is in doubt, and then adds its result or
 * its `error` to the event of its rejection. `token` has the step's number, or is NULL. */
MUST_USE enum pawl_error wf_evidence_keep(struct decide *decide, struct run *run,
                                          const struct token *token, const struct step_row *step,
                                          const struct problem *error, struct journal_event *event);
/* Lets a later decision answer an incident about the step, if it can (run/reports/answer.h). */
MUST_USE enum pawl_error wf_answer_schedule(struct decide *decide, struct run *run, uint32_t step);
/* Does that for an incident that is being raised, if the step with this key has reported late. */
MUST_USE enum pawl_error wf_evidence_recall(struct decide *decide, struct run *run,
                                            struct bytes key);
/* Finds the evidence about the run's step with this key. It needs no definition. */
MUST_USE enum pawl_error wf_evidence_get(struct decide *decide, struct run *run, struct bytes key,
                                         struct evidence *evidence_out);

#endif
