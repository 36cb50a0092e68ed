/* Bounds what one credential can take of a node. docs/reference/shares.md lists the bounds.
 *
 * Each credential is a holder of shares.h, and so are all local clients together. Keys that the
 * node does not know are anonymous. Whatever a client makes the node keep has a claim of the holder
 * of its connection.
 */
#ifndef PAWL_NODE_REPLICA_ADMISSION_H
#define PAWL_NODE_REPLICA_ADMISSION_H

#include "node/replica/sessions/connections.h"

void admission_init(struct replica *replica);

/* Claims `count` connections for the caller. Returns false if they do not fit. */
MUST_USE bool admission_connect(struct replica *replica, struct client_connection *connection,
                                uint32_t count);
/* Moves the claim of an anonymous connection to its credential, which has become known. */
void admission_identify(struct replica *replica, struct client_connection *connection);

/* Returns true, a few times per second, when the buffers are to be measured. */
bool admission_is_due(struct replica *replica);
/* Claims what the connection has buffered. Returns false if that does not fit. */
MUST_USE bool admission_measure(struct replica *replica, struct client_connection *connection);

/* Returns whether so much output is unread that large responses could overflow the connection. */
bool admission_is_congested(const struct replica *replica, uint64_t connection);
/* Returns whether a read of `holder`, which has few, overtakes those of `other`, which has many. */
bool admission_overtakes(const struct share_holder *holder, const struct share_holder *other);

#endif
