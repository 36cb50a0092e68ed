/* The part of a migration that concerns data instead of tasks. */
#ifndef PAWL_WORKFLOW_RUN_CONTROL_MIGRATE_DATA_H
#define PAWL_WORKFLOW_RUN_CONTROL_MIGRATE_DATA_H

#include "workflow/run/eval/run.h"

/* Records the version of the command in the header. PAWL_E_LIMIT after too many migrations. */
MUST_USE enum pawl_error wf_version_change(struct decide *decide, struct run *run,
                                           const struct definition *to);
/* Checks a run that has just received its new version, and has not advanced yet. Returns
 * PAWL_E_CONFLICT if its data does not suit that version. A dry run also sets `run->collected`. */
MUST_USE enum pawl_error wf_migration_data_check(struct decide *decide, struct run *run,
                                                 const struct counterparts *tasks);
/* Tells the observer what the command's migration needs from the history. Changes nothing. */
MUST_USE enum pawl_error wf_migration_needs(struct decide *decide, struct run *run,
                                            struct observer *observer);
/* Replaces pending compensations with the recovered ones. PAWL_E_CONFLICT if any is missing. */
MUST_USE enum pawl_error wf_migration_renew(struct decide *decide, struct run *run);
/* Sets `first_out` to the run's tokens, or to copies of those with which it has failed. */
void wf_migration_tokens(struct decide *decide, const struct run *run,
                         const struct token **first_out);

#endif
