/* Heartbeats of clients. The answer says that what a session holds is still its own, which only the
 * leader knows: one that stood still may have been followed by another, and have lost it. So it
 * waits for a read round.
 */
#ifndef PAWL_NODE_REPLICA_HEARTBEATS_H
#define PAWL_NODE_REPLICA_HEARTBEATS_H

#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/types.h"
#include "proto/base/list.h"

struct partition;

struct heartbeat {
    LIST_LINK(struct heartbeat) link;
    uint64_t connection, round;
    struct msg_heartbeat message;
    struct share_claim share;
};

void heartbeats_take(struct partition *partition, const struct msg_heartbeat *message,
                     const struct client_connection *connection);
/* All whose round is confirmed. */
void heartbeats_answer(struct partition *partition);
/* None is answered any more. */
void heartbeats_end(struct partition *partition);

#endif
