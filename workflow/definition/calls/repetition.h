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

#endif
