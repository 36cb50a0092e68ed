/* A node has two ports, and people confuse them: whoever knocks at the wrong one is told the right
 * one instead of being turned away without a word. */
#ifndef PAWL_NODE_WRONG_PORT_H
#define PAWL_NODE_WRONG_PORT_H

#include "wire/wire.h"

/* An event of the port for nodes. True: it was a client's greeting, and is answered; the client
 * closes the connection. */
bool wrong_port_client(struct wire *wire, const struct wire_event *event,
                       const char *client_address);

#endif
