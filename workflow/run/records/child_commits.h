/* Finds the children of a definition that are deployed with a committing step. */
#ifndef PAWL_WORKFLOW_RUN_RECORDS_CHILD_COMMITS_H
#define PAWL_WORKFLOW_RUN_RECORDS_CHILD_COMMITS_H

#include "workflow/run/eval/run.h"

/* Rejects a new version if a cancel can reverse work that precedes the call of such a child, or if
 * that child can lose a race. */
MUST_USE enum pawl_error wf_child_commits_check(struct decide *decide,
                                                const struct definition *definition);

#endif
