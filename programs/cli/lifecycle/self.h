/* Finds this machine's entry in `nodes`, even while the name server is down. For that, the link
 * parts/address in the data directory has the target HOST=ADDRESS, from the last lookup. */
#ifndef PAWL_CLI_LIFECYCLE_SELF_H
#define PAWL_CLI_LIFECYCLE_SELF_H

#include "programs/cli/serve/plan.h"

/* Finds this machine's node by name or, if `name` is NULL, by its address. Ignores the link. */
MUST_USE enum pawl_error self_select(const struct config *config, const char *name,
                                     const struct config_node **node_out, struct pawl_diag *diag);
/* Sets `plan->self`. `name` may be NULL, as for self_select. With `listen: host`, it also sets
 * the config's `own_address`. */
MUST_USE enum pawl_error self_find(struct plan *plan, const char *name, struct pawl_diag *diag);

#endif
