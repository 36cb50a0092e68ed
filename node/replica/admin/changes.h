/* Changes of who belongs to the cluster: nodes join and leave, learners become voters.
 *
 * 1. Only a leader makes them, one at a time. Whoever asked is answered when the change is
 * committed and over.
 * 2. Asked again, by the same data or with the same request id, it is the same change.
 * 3. What only newer releases understand is not said, written or proposed below that level of the
 * configuration. It rises by itself when every member has said that it understands more, and never
 * falls: who understands less than the cluster has come to is heard no more.
 */
#ifndef PAWL_NODE_REPLICA_CHANGES_H
#define PAWL_NODE_REPLICA_CHANGES_H

#include "node/replica/admin/types.h"
#include "node/replica/sessions/connections.h"

struct partition;

/* A node asks over this connection to be let in, if whoever it is may do so. */
void changes_join(struct partition *partition, struct bytes body, uint64_t connection);
/* A person asks. */
void changes_take(struct partition *partition, const struct msg_request *request,
                  struct origin origin);
/* A member's hello says where it is now. */
void changes_hello(struct partition *partition, struct bytes body, uint64_t from);
/* Answer what is over, let learners vote that can, and let the level rise. */
void changes_due(struct partition *partition);
/* This node does not lead any more. */
void changes_fail_all(struct partition *partition);

#endif
