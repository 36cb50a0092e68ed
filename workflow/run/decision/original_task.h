/* The identity of a step's task in the history.
 *
 * A migration can change the path of a task, so one step can be dispatched at /do/0/pay and
 * complete at /do/1/pay. Its idempotency key keeps the first path (run/state/name.c). From
 * cluster version 15 on, a history event has that path as `original_task` if `task` differs from
 * it, so event_identity is the same for all events of a step and of its compensation.
 *
 * The rows of steps, compensations and incidents store the path, because they outlive the version
 * that wrote them. Any other event is about the run's current version, and uses this lookup. */
#ifndef PAWL_WORKFLOW_RUN_DECISION_ORIGINAL_TASK_H
#define PAWL_WORKFLOW_RUN_DECISION_ORIGINAL_TASK_H

#include "workflow/run/eval/run.h"

/* Finds a task in the value `names` of a run. The pointer is empty if the task has its own name. */
MUST_USE enum pawl_error wf_name_find(struct bytes names, uint32_t task,
                                      struct task_name *name_out);
/* Finds the original path of the task at `pointer` in a run that has `names`; empty: the same. */
MUST_USE enum pawl_error wf_original_task_find(struct decide *decide, struct run *run,
                                               struct bytes pointer, struct bytes *original_out);

#endif
