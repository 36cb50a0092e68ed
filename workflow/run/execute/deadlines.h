/* A timeout that an incident has stopped, or that has expired during one, restarts when its task
 * has no incident any more. Firing it instead would revoke the step that the operator has just
 * retried. */
#ifndef PAWL_WORKFLOW_RUN_EXECUTE_DEADLINES_H
#define PAWL_WORKFLOW_RUN_EXECUTE_DEADLINES_H

#include "workflow/run/eval/run.h"

/* Restarts those timeouts. No token may have a move left. */
MUST_USE enum pawl_error wf_deadlines_restart(struct decide *decide, struct run *run);

#endif
