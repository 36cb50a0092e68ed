/* Names the computed values of a designed process that a migration cannot compute again. */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_OUTDATED_VALUES_H
#define PAWL_WORKFLOW_RUN_REPAIR_OUTDATED_VALUES_H

#include "workflow/run/eval/run.h"

/* Adds a consequence for each such value. The run still has its old version. */
MUST_USE enum pawl_error wf_outdated_values_report(struct decide *decide, struct run *run,
                                                   const struct definition *to);
/* `loop` is the task of the token's frame at `depth`. */
bool wf_loop_has_finished_item(const struct token *token, uint32_t depth, const struct task *loop);

#endif
