/* A run that has ended is seen by nobody any more. */
#ifndef PAWL_WORKFLOW_RUN_FORGET_H
#define PAWL_WORKFLOW_RUN_FORGET_H

#include "workflow/run/decision/decide.h"

/* Its name is free again, and its header says so; the caller writes that. */
MUST_USE enum pawl_error wf_run_forget(struct decide *decide, struct id128 run,
                                       struct run_row *row);

#endif
