/* Finds this machine's entry in `nodes`, even while the name server is down. For that, the link
 * parts/address in the data directory has the target HOST=ADDRESS, from the last lookup. */
#ifndef PAWL_CLI_LIFECYCLE_SELF_H
#define PAWL_CLI_LIFECYCLE_SELF_H

#include "programs/cli/serve/plan.h"

/* Sets `plan->self`. `name` may be NULL, as for config_find_self. With `listen: host`, it also sets
 * the config's `own_address`. */
MUST_USE enum pawl_error self_find(struct plan *plan, const char *name, struct pawl_diag *diag);

#endif
