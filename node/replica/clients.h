/* Frames of clients. Their bytes are checked here; a frame no correct client sends closes its
 * connection.
 */
#ifndef PAWL_NODE_REPLICA_CLIENTS_H
#define PAWL_NODE_REPLICA_CLIENTS_H

#include <stdint.h>

#include "proto/base/bytes.h"

struct replica;

/* Who speaks over a new connection: the bytes of an open key, or empty. */
void clients_met(struct replica *replica, uint64_t connection, struct bytes key);
/* Of a connection that nobody was met over: it is closed. */
void clients_frame(struct replica *replica, uint64_t connection, uint8_t type, struct bytes body);
void clients_closed(struct replica *replica, uint64_t connection);
/* Whose credential is deleted or over has no connection any more. */
void clients_expel(struct replica *replica);
/* Closes the connections whose buffers exceed their credential's share. */
void clients_shed(struct replica *replica);
/* Who leads, to everybody. */
void clients_announce(struct replica *replica);
/* The same once a turn, when others belong to the cluster than it was told last. */
void clients_follow_members(struct replica *replica);
void clients_done(struct replica *replica);

#endif
