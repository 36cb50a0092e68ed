/* The part of a migration that concerns the waits and timeouts that have started. */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_MIGRATE_DEADLINES_H
#define PAWL_WORKFLOW_RUN_REPAIR_MIGRATE_DEADLINES_H

#include "workflow/definition/analysis/counterpart.h"
#include "workflow/run/eval/run.h"

/* Reports the deadlines that the run keeps, or renews them if the command asks for that. The run
 * has its new version, and has not advanced. `tasks` is NULL if it had that version already. */
MUST_USE enum pawl_error wf_migration_deadlines(struct decide *decide, struct run *run,
                                                const struct counterparts *tasks);

#endif
