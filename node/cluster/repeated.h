/* INIT and JOIN requests at a node that already has a cluster. */
#ifndef PAWL_NODE_CLUSTER_REPEATED_H
#define PAWL_NODE_CLUSTER_REPEATED_H

#include "node/cluster/identity.h"

/* Returns PAWL_OK if the request asks for the cluster that the node has, and otherwise
 * PAWL_E_WRONG_CLUSTER or PAWL_E_CONFLICT. */
MUST_USE enum pawl_error repeated_check(const struct identity *identity,
                                        const struct msg_request *request, struct arena *arena,
                                        struct pawl_diag *diag);

#endif
