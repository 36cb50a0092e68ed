/* Clients that are passed on: who cannot reach another node asks this one to hand its frames on.
 *
 * 1. The client's connection and the one that this node opens for it belong together: what comes
 *    over one leaves over the other, unread, and the end of one is the end of both.
 * 2. Nobody is passed on twice, so that no nodes can send a client round in a circle.
 * 3. The other node is told for whom this one speaks. It believes only members.
 * 4. What is on its way is bounded as on any connection: by what a client sends before it is
 *    answered, by the credit of a worker, and by the limit past which a connection ends.
 */
#ifndef PAWL_NODE_REPLICA_PASSING_H
#define PAWL_NODE_REPLICA_PASSING_H

#include "node/replica/sessions/connections.h"
#include "proto/base/error.h"

/* The greeting of a client goes to the node that it names, and so does all that follows.
 * PAWL_E_NOT_FOUND, PAWL_E_BUSY, PAWL_E_INVALID: it does not, and why. */
MUST_USE enum pawl_error passing_begin(struct replica *replica, struct client_connection *client,
                                       const struct msg_hello *hello, struct pawl_diag *diag);
/* A frame of a connection that has another one. False: that one ends, and so must this. */
MUST_USE bool passing_frame(struct replica *replica, struct client_connection *from, uint8_t type,
                            struct bytes body);
/* A connection has ended: the number of the one that ends with it, which is told why if it waits
 * for an answer; 0: none. */
uint64_t passing_end(struct replica *replica, struct client_connection *ended);
/* Whom a connection speaks for, if it is not the caller itself. PAWL_E_INVALID: it may not. */
MUST_USE enum pawl_error passing_caller(const struct replica *replica,
                                        const struct msg_hello *hello,
                                        struct client_connection *connection);

#endif
