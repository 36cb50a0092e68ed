/* Lets a connector apply `output.as` to a response that is too large to be the result of a step.
 *
 * 1. If `output.as` of an HTTP or OpenAPI call reads nothing but `.`, the step's arguments carry it
 *    as one jq program, under the key `outputFilter`.
 * 2. A connector that had to apply the program reports {"outputFilter": PROGRAM, "output": VALUE}.
 *    PROGRAM is binary there, which no response can imitate.
 * 3. The task then takes VALUE as its output, provided that its `output.as` is still that program.
 */
#ifndef PAWL_WORKFLOW_RUN_OUTPUT_FILTER_H
#define PAWL_WORKFLOW_RUN_OUTPUT_FILTER_H

#include "workflow/run/eval/run.h"

static inline bool task_calls_http(const struct task *task)
{
    return bytes_equal(task->call_type, BYTES_LITERAL("http")) ||
           bytes_equal(task->call_type, BYTES_LITERAL("openapi"));
}

/* Adds the program to `arguments` if the task has one. */
MUST_USE enum pawl_error wf_output_filter_offer(struct decide *decide, const struct task *task,
                                                struct bytes *arguments);
/* Returns the output in `result` if the connector has applied the program, otherwise an empty
 * value. It is a fault if the task's `output.as` has changed since, by a migration or a fork. */
MUST_USE enum pawl_error wf_output_filter_result(struct decide *decide, const struct task *task,
                                                 struct bytes result, struct bytes *output_out);

#endif
