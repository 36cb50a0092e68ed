/* The children of a deleted run. A scan (query/scan/descendants.h) has found them before the
 * decision. The decision deletes the first ones, and errands that are due immediately delete the
 * rest, so an acknowledged deletion is completed by whichever node is the leader. */
#ifndef PAWL_WORKFLOW_RUN_CONTROL_CHILDREN_H
#define PAWL_WORKFLOW_RUN_CONTROL_CHILDREN_H

#include "workflow/run/eval/run.h"

/* Deletes a finished run, and the children that decide->command includes. Sets
 * decide->descendants if the run has stored children. PAWL_E_BUSY: the scan is out of date. */
MUST_USE enum pawl_error wf_run_delete(struct decide *decide, struct run *run);
/* Decides an ERRAND_DELETE. A run that has been reopened since the scan is left. */
MUST_USE enum pawl_error wf_children_delete(struct decide *decide, struct bytes runs);

#endif
