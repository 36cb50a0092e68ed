/* Remote workers that leave.
 *
 * 1. The response waits until the worker's assignments have been taken back and that is committed.
 *    Otherwise the next leader would treat them as lost.
 * 2. The leader remembers the latest departures, so that a delayed poll does not start a session.
 */
#ifndef PAWL_NODE_REPLICA_LEAVES_H
#define PAWL_NODE_REPLICA_LEAVES_H

#include "node/replica/sessions/remote.h"

void leaves_init(struct partition *partition, uint64_t map_seed);
/* On an error, the caller responds. */
MUST_USE enum pawl_error leaves_take(struct partition *partition,
                                     const struct client_connection *connection,
                                     const struct msg_leave *leave, struct origin origin,
                                     struct pawl_diag *diag);
/* Returns PAWL_E_STALE or PAWL_E_CONFLICT if the worker has left. */
MUST_USE enum pawl_error leaves_check_poll(const struct partition *partition, struct id128 session,
                                           uint64_t sequence, struct pawl_diag *diag);
/* Responds to the requests whose sessions have ended. */
void leaves_due(struct partition *partition);
/* This node is no longer the leader. */
void leaves_end(struct partition *partition);

#endif
