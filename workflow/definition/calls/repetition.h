/* Finds what an author has stated about the repetition of a write. Lint and the engine share these
 * rules, so that a definition that deploys does not stop for a statement that it has made. */
#ifndef PAWL_WORKFLOW_DEFINITION_CALLS_REPETITION_H
#define PAWL_WORKFLOW_DEFINITION_CALLS_REPETITION_H

#include "workflow/definition/clauses/task.h"

/* Returns whether the task is `harmless` or sets `atMostOnce`, to either value. The call of a
 * reusable task can set it for the steps inside. */
bool task_states_repetition(struct task *const *tasks, const struct task *task);
/* Returns whether a map of headers or parameters has an idempotency key that is not null. */
bool headers_have_key(struct bytes headers);
/* Returns whether the task, or the document, accepts a finding about the repetition of a write. */
bool task_accepts_repetition(const struct definition *definition, const struct task *task);
/* Returns whether the arguments of a request have an idempotency key of their own. */
bool request_has_key(struct bytes type, struct bytes arguments);
/* Returns whether a step can be a write that has a second effect if it is repeated: a request such
 * as a POST, an OpenAPI operation, a call of an MCP tool, or a program. */
bool step_may_write_twice(struct bytes type, struct bytes arguments);

#endif
