/* TLS handshakes in progress. libmicrohttpd would poll a waiting handshake without pause, so its
 * connection is suspended until the socket is ready. */
#ifndef PAWL_GATEWAY_HANDSHAKE_H
#define PAWL_GATEWAY_HANDSHAKE_H

#include "programs/gateway/http/exchange.h"

/* Lets the library's next run advance the handshake of a new or ready connection. */
void handshake_continue(struct connection *connection);
/* Call after each run of the library, outside its callbacks. */
void handshakes_suspend(struct gateway *gateway);
/* Does nothing unless the connection is in its handshake. */
void handshake_end(struct connection *connection);

#endif
