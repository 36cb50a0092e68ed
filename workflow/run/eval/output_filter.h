/* Lets a connector apply `output.as` to a response that is too large to be the result of a step.
 *
 * 1. If `output.as` of a connector's step reads only `.`, the assignment carries it as one jq
 *    program. For HTTP and OpenAPI calls it is the argument `outputFilter` instead, as released.
 *    Other arguments stay as they are, because a user's worker may serve a type such as `api.crm`.
 * 2. A connector that had to apply the program reports {"outputFilter": PROGRAM, "output": VALUE}.
 *    PROGRAM is binary there, which no response can imitate.
 * 3. The task then takes VALUE as its output, provided that its `output.as` is still that program.
 */
#ifndef PAWL_WORKFLOW_RUN_OUTPUT_FILTER_H
#define PAWL_WORKFLOW_RUN_OUTPUT_FILTER_H

#include "workflow/run/eval/run.h"

/* Returns true for the step types of connectors whose results can exceed a value. */
bool wf_output_filter_applies(const struct task *task);

/* Adds the program to `step` or to `arguments`, if the task has one. */
MUST_USE enum pawl_error wf_output_filter_offer(struct decide *decide, const struct task *task,
                                                struct step_row *step, struct bytes *arguments);
/* Sets the program of `step` alone, as after a migration. It overrides one in the arguments. */
MUST_USE enum pawl_error wf_output_filter_assign(struct decide *decide, const struct task *task,
                                                 struct step_row *step);
/* Returns the output in `result` if the connector has applied the program, otherwise an empty
 * value. It is a fault if the task's `output.as` has changed since, by a migration or a fork. */
MUST_USE enum pawl_error wf_output_filter_result(struct decide *decide, const struct task *task,
                                                 struct bytes result, struct bytes *output_out);

#endif
