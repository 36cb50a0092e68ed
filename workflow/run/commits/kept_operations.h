/* Remembers the operations of a function whose compensations a commit has discarded.
 *
 * Only the end of the function shows that such an operation has lost a race. Its compensation is
 * gone by then, and nothing else tells it from work that was compensated, or never had one. The
 * header has a bit for each of the newest 1,024 IDs. */
#ifndef PAWL_WORKFLOW_RUN_COMMITS_KEPT_OPERATIONS_H
#define PAWL_WORKFLOW_RUN_COMMITS_KEPT_OPERATIONS_H

#include "workflow/run/eval/run.h"

/* A commit is about to discard the compensation. Does nothing unless the run is a function's. */
MUST_USE enum pawl_error wf_operation_keep(struct decide *decide, const struct run *run,
                                           const struct pending_undo *pending);
bool wf_operation_is_kept(const struct run *run, uint32_t id);

#endif
