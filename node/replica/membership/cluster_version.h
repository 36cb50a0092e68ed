/* How far the cluster version may rise, and which members hold it back.
 *
 * 1. Each member announces the version that its release supports, and its `max-cluster-version`.
 *    The setting only keeps the version from rising: the node still works at a higher one.
 * 2. A leader relies only on announcements of its own term. Followers do not hear each other, so an
 *    earlier one may predate a restart with another release or setting.
 * 3. A restored cluster rises to at least the version of its data.
 */
#ifndef PAWL_NODE_REPLICA_CLUSTER_VERSION_H
#define PAWL_NODE_REPLICA_CLUSTER_VERSION_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"
#include "proto/base/reason.h"

struct partition;

/* Returns the version that the leader may raise the cluster to. It can be below the current one. */
uint32_t cluster_version_target(const struct partition *partition);
/* Returns why the member at `index` holds the version back: "older-release", "setting" or
 * "unreachable". Returns NULL if it does not, or if this node is not the leader. */
const char *cluster_version_hold(const struct partition *partition, size_t index);
/* Returns the detail of an error. If the cluster version has caused the error, the result is in
 * `space`, and also names the members that hold the version back, as `reason` then does. */
struct bytes cluster_version_explain(const struct partition *partition, enum pawl_error error,
                                     struct reason *reason, struct bytes detail,
                                     struct pawl_diag *space);

#endif
