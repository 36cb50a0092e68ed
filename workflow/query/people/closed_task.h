/* Tells a former candidate what has closed a human task.
 *
 * Only a decision leaves a row. Any other cause is read from the history record in which the task's
 * step ended, because one record holds a command and all of its immediate consequences. */
#ifndef PAWL_WORKFLOW_QUERY_CLOSED_TASK_H
#define PAWL_WORKFLOW_QUERY_CLOSED_TASK_H

#include "workflow/query/scan/answer.h"

/* Finds the number of the run's newest task that opened for the viewer, or 0. */
MUST_USE enum pawl_error last_task_find(struct query *query, const struct query_run *run,
                                        const struct task_viewer *viewer, uint32_t *number_out);
/* Fails with PAWL_E_NOT_FOUND for a task of the run that is not open. The reason has no values if
 * the viewer was no candidate, or if there never was such a task. */
MUST_USE enum pawl_error closed_task_fail(struct query *query, const struct query_run *run,
                                          uint32_t number, const struct task_viewer *viewer);

#endif
