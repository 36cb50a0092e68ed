/* Runs each part's program to check its own settings, without connecting to anything. */
#ifndef PAWL_CLI_SERVE_CHECK_H
#define PAWL_CLI_SERVE_CHECK_H

#include "programs/cli/serve/plan.h"

/* Records the mistakes in the plan's config. A plan with mistakes cannot be run afterwards. */
MUST_USE enum pawl_error plan_check(struct plan *plan, struct pawl_diag *diag);

#endif
