/* From a client's request to the engine's command. */
#ifndef PAWL_NODE_REPLICA_COMMAND_DECODE_H
#define PAWL_NODE_REPLICA_COMMAND_DECODE_H

#include "node/replica/sessions/connections.h"

/* The command borrows from the request and the turn's arena. Returns PAWL_E_UNSUPPORTED if the
 * request is not a command. */
MUST_USE enum pawl_error command_decode(struct replica *replica, const struct msg_request *request,
                                        const struct client_connection *connection,
                                        struct command *out);
/* Returns the cluster version from which all nodes understand what the command writes. */
uint32_t command_level(const struct command *command);

#endif
