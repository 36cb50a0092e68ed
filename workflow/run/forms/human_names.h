/* Rejects a name in `users`, `groups` or `except` that was built from a missing value, because it
 * would match no user. Their expressions are evaluated a second time, in strict mode. */
#ifndef PAWL_WORKFLOW_RUN_HUMAN_NAMES_H
#define PAWL_WORKFLOW_RUN_HUMAN_NAMES_H

#include "workflow/run/eval/evaluate.h"

/* Returns a strict template for each of the three lists. */
MUST_USE enum pawl_error wf_human_names_compile(const struct template *arguments,
                                                struct arena *arena,
                                                const struct template **lists_out);
/* Raises a fault for such a name. The arguments are otherwise valid. */
MUST_USE enum pawl_error wf_human_names_check(struct decide *decide, struct run *run,
                                              struct token *token, const struct template *lists,
                                              struct bytes arguments);

#endif
