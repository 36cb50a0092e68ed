/* Keeps dense values (proto/value/handle.h) out of the rows until every node can decode them. */
#ifndef PAWL_WORKFLOW_RUN_STORAGE_DENSITY_H
#define PAWL_WORKFLOW_RUN_STORAGE_DENSITY_H

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decide.h"

static inline bool wf_takes_dense_values(const struct decide *decide)
{
    return decide->context->level >= LEVEL_DENSE_VALUES;
}

/* Returns the limits of a value that the engine builds. */
struct value_limits wf_value_limits(const struct decide *decide);
/* Checks such a value, which may contain handles. Errors as of value_check. */
MUST_USE enum pawl_error wf_value_check(const struct decide *decide, struct bytes value,
                                        struct pawl_diag *diag);
/* Rejects the command if it brings a dense value, which the cluster cannot take yet. */
MUST_USE enum pawl_error wf_command_density_check(struct decide *decide);

#endif
