/* The message that a cancelled child has stopped (cancels/stopping.h). */
#ifndef PAWL_WORKFLOW_RUN_REPORTS_CHILD_STOP_H
#define PAWL_WORKFLOW_RUN_REPORTS_CHILD_STOP_H

#include "workflow/run/eval/run.h"

/* Decides for the parent of the errand. It reads what the child has left from the child's own rows,
 * because an operator may have retried that child since the message was sent. */
MUST_USE enum pawl_error wf_child_stop(struct decide *decide, const struct errand *errand);

#endif
