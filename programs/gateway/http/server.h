/* libmicrohttpd on the gateway's loop. */
#ifndef PAWL_GATEWAY_SERVER_H
#define PAWL_GATEWAY_SERVER_H

#include "programs/gateway/http/state.h"

MUST_USE enum pawl_error server_open(struct gateway *gateway, struct pawl_diag *diag);
/* Drops all connections. Also after a failed server_open. */
void server_close(struct gateway *gateway);

/* Returns the longest time for which the loop may wait; -1: no limit. */
int server_timeout_ms(struct gateway *gateway);
/* Call after every wait. */
void server_run(struct gateway *gateway);
/* Stops accepting connections, and answers the long polls. */
void server_drain(struct gateway *gateway);

#endif
