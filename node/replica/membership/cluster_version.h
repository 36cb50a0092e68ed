/* How far the cluster version may rise, and which members hold it back.
 *
 * 1. Each member announces the version that its release supports, and its `max-cluster-version`.
 *    The setting only keeps the version from rising: the node still works at a higher one.
 * 2. A leader relies only on announcements of its own term. Followers do not hear each other, so an
 *    earlier one may predate a restart with another release or setting.
 * 3. A restored cluster rises to at least the version of its data.
 * 4. No node decides or answers anything below OLDEST_LEVEL. A new or restored cluster starts
 *    there. In an older one, a leader first raises the version, and serves once that is committed.
 * 5. A member is *outdated* if its release or its setting keeps it below OLDEST_LEVEL. While one
 *    answers, this node is *blocked*: it does not lead, so the version stays, and the older nodes
 *    keep their cluster. It also ignores the Raft messages of a release that is too old.
 * 6. That first rise does not wait for a silent member, which may be gone permanently.
 */
#ifndef PAWL_NODE_REPLICA_CLUSTER_VERSION_H
#define PAWL_NODE_REPLICA_CLUSTER_VERSION_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"
#include "proto/base/reason.h"

struct msg_raft;
struct partition;

/* Returns OLDEST_LEVEL, except on a simulated node of an older release. */
uint32_t cluster_version_oldest(const struct partition *partition);
/* Notes an outdated sender. Returns false if the message must be ignored. */
bool cluster_version_hear(struct partition *partition, const struct msg_raft *message);
bool cluster_version_is_blocked(const struct partition *partition);
/* Returns whether a leader below OLDEST_LEVEL has ruled out that an outdated member is running. */
bool cluster_version_is_unopposed(const struct partition *partition);
/* Returns whether a majority has stored a version at which this node can serve. */
bool cluster_version_is_supported(const struct partition *partition);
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
