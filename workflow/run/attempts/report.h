/* What becomes of a run with the report of a step. */
#ifndef PAWL_WORKFLOW_RUN_REPORT_H
#define PAWL_WORKFLOW_RUN_REPORT_H

#include "workflow/run/eval/run.h"

/* The token's step has completed or failed, as decide->command, a report, says. */
MUST_USE enum pawl_error wf_report_take(struct decide *decide, struct run *run, struct token *token,
                                        struct step_row *step);
/* Ends the assignment of the token's step, which stays awaited. */
MUST_USE enum pawl_error wf_step_detach(struct decide *decide, struct run *run, struct token *token,
                                        struct step_row *step);
/* Returns why the step can be neither detached nor finished by its key, or NULL. */
const char *wf_detach_obstacle(const struct run *run, const struct step_row *step);
/* Returns a reported fault in the terms of the workflow, with the defaults of its type. */
struct problem wf_reported_problem(const struct msg_fault *reported);

#endif
