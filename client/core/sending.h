/* Requests out and answers in. */
#ifndef PAWL_CLIENT_SENDING_H
#define PAWL_CLIENT_SENDING_H

#include "client/core/links.h"
#include "client/core/requests.h"

void request_answer(struct client_core *core, struct request *request, enum pawl_error error,
                    const struct msg_response *response);
void response_take(struct client_core *core, struct link *link, struct bytes body);
/* Send what may be sent now. */
void sending_pump(struct client_core *core);
/* The session was turned away for good: whatever waited for it when it asked is answered so. Who
 * asked later may have been let in meanwhile. */
void sending_refuse(struct client_core *core);
/* Answer what is past its deadline; wake what is delayed. */
void sending_tick(struct client_core *core);
/* Call before answering a request that the caller has given up. Tells the node to release it if it
 * waits there and wants_cancel is set. */
void request_abandon(struct client_core *core, const struct request *request, bool wants_cancel);
/* A node releases all waits of a connection that closes. Closes the connection and returns true if
 * too many cancellations could not be sent. */
bool sending_shed_waits(struct client_core *core);

#endif
