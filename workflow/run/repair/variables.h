/* Computes a $context after an operator's `set`, with the definition's `onSet`. */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_VARIABLES_H
#define PAWL_WORKFLOW_RUN_REPAIR_VARIABLES_H

#include "workflow/run/eval/run.h"

/* Merges `given` into `before`, and applies `onSet`. Rejects the command if that fails. */
MUST_USE enum pawl_error wf_variables_merge(struct decide *decide, struct run *run,
                                            struct bytes before, struct bytes given,
                                            struct bytes *after_out);
/* Rejects a change that a designed process would lose, and warns of one that leaves its computed
 * fields outdated. The tokens from `first` on still have their old variables. */
MUST_USE enum pawl_error wf_variables_check(struct decide *decide, struct run *run,
                                            const struct token *first, struct bytes given);

#endif
