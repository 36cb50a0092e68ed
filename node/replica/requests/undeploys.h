/* Keeps the deletion of a definition version safe against concurrent decisions.
 *
 * The store is scanned for uses of the version off the loop (reads.h), while the leader keeps
 * deciding. From the arrival of the request, a watch checks the writes of every decision. The
 * deletion is accepted only if its watch covers all entries that the scan may have missed, and none
 * of them concerns the version. Otherwise it is rejected with PAWL_E_BUSY, and the client retries.
 */
#ifndef PAWL_NODE_REPLICA_REQUESTS_UNDEPLOYS_H
#define PAWL_NODE_REPLICA_REQUESTS_UNDEPLOYS_H

#include "node/replica/requests/types.h"

struct partition;

/* Starts or extends the watch of a version. The scan must see all entries up to `last_index`, the
 * newest that this leader has decided. `key` is the caller's, and empty for a local client. */
void undeploys_watch(struct partition *partition, const struct undeploy *target, struct bytes key,
                     uint64_t last_index);
/* Checks a decision against the watches, and ends those that have expired. */
void undeploys_decided(struct partition *partition, const struct decision *decision,
                       uint64_t index);
/* Returns true if no decision since target->index has concerned the version. */
bool undeploys_is_current(const struct partition *partition, const struct undeploy *target);

#endif
