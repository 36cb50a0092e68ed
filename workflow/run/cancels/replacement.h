/* A start that terminates the open run of its workflow ID.
 *
 * The new run starts from the beginning, and knows nothing of the old one. If that one may have
 * passed its point of no return, the new run would repeat the committing step under another key,
 * and the tasks after it would never run. Waiting would repeat it too, so the start is rejected. */
#ifndef PAWL_WORKFLOW_RUN_CANCELS_REPLACEMENT_H
#define PAWL_WORKFLOW_RUN_CANCELS_REPLACEMENT_H

#include "workflow/run/eval/run.h"

/* Returns PAWL_E_CONFLICT if it is too late to replace the run, which must have its definition. */
MUST_USE enum pawl_error wf_replacement_check(struct decide *decide, struct run *run);

#endif
