/* Names the new approvals of a designed version whose place a migrated run has passed. */
#ifndef PAWL_WORKFLOW_SHAPE_MIGRATION_SKIPPED_APPROVALS_H
#define PAWL_WORKFLOW_SHAPE_MIGRATION_SKIPPED_APPROVALS_H

#include "workflow/definition/analysis/counterpart.h"
#include "workflow/run/eval/run.h"

/* A branch of the run, in the new version. */
struct branch_progress {
    const struct token *token;
    uint32_t task;  /* at which it is */
    uint32_t ahead; /* it enters no task before this index again, unless it is sent back */
};

/* Adds a consequence for each such approval. The run has its new version and variables. */
MUST_USE enum pawl_error skipped_approvals_report(struct decide *decide, struct run *run,
                                                  const struct counterparts *tasks,
                                                  struct branch_progress branch);

#endif
