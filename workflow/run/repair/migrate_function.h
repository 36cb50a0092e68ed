/* Changes the version of a run whose function has not recorded a turn. Until that turn, nothing in
 * the run depends on the function's code. */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_MIGRATE_FUNCTION_H
#define PAWL_WORKFLOW_RUN_REPAIR_MIGRATE_FUNCTION_H

#include "workflow/run/eval/run.h"

/* `to` or the run's version is a function. Returns PAWL_E_CONFLICT unless both are, the run is
 * open, and it has had no turn. */
MUST_USE enum pawl_error wf_function_migrate(struct decide *decide, struct run *run,
                                             const struct definition *to);

#endif
