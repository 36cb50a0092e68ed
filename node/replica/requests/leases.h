/* Leases: a session keeps its steps until it has been silent for one lease, whatever happens to its
 * connections. Then each hand-out is taken back, by a logged command.
 *
 * What is out is rows (TABLE_HANDOUT): a new leader finds them before it decides anything, and
 * renews the lease of each of their sessions in full. Leases are soft state of the leader.
 *
 * The same holds for a revoked step that keeps its place in a limit or a queue. The same command
 * takes it back, also as soon as its worker has let go of it (sessions/withdrawn.h).
 */
#ifndef PAWL_NODE_REPLICA_LEASES_H
#define PAWL_NODE_REPLICA_LEASES_H

#include "node/replica/requests/types.h"
#include "node/replica/sessions/connections.h"
#include "proto/base/bytes.h"

struct partition;

void leases_done(struct partition *partition);
/* This node leads, in a new term. */
void leases_begin(struct partition *partition);
/* As soon as what is recorded has been found, this leader is active. */
void leases_activate(struct partition *partition);
/* This node does not lead any more: it forgets all sessions. */
void leases_end(struct partition *partition);
/* The session leaves by itself: its lease ends now. */
void leases_goodbye(struct partition *partition, const struct msg_goodbye *goodbye);
void leases_due(struct partition *partition);
uint64_t leases_deadline_us(const struct partition *partition);

#endif
