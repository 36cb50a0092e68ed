/* The requests of remote workers, as the loop sees them. */
#ifndef PAWL_NODE_REPLICA_REMOTE_REQUESTS_H
#define PAWL_NODE_REPLICA_REMOTE_REQUESTS_H

#include "node/replica/sessions/connections.h"

struct partition;

/* Decodes and authorizes a request of REQUESTS_REMOTE, and responds to it now or later. */
void remote_requests_take(struct partition *partition, struct client_connection *connection,
                          const struct msg_request *request, struct origin origin);
/* After leases_due, before steps are dispatched. */
void remote_requests_due(struct partition *partition);
void remote_requests_answer(struct partition *partition);
/* This node is no longer the leader, and all commands have been answered. */
void remote_requests_end(struct partition *partition);
uint64_t remote_requests_deadline_us(const struct partition *partition);

#endif
