/* Sends the response of an exchange over its connection. */
#ifndef PAWL_GATEWAY_CONNECTION_H
#define PAWL_GATEWAY_CONNECTION_H

#include "programs/gateway/http/exchange.h"

/* Parks the connection until there is something to send, or drops it if the client has hung up.
 * Only in a callback of libmicrohttpd, or between its runs. */
void connection_suspend(struct connection *connection);
void connection_resume(struct connection *connection);
/* Abandons the current exchange, and closes the connection. */
void connection_drop(struct connection *connection);
/* Leaves the client a few seconds to take the rest of the response. Then drops the connection,
 * unless another request has started on it. */
void connection_expire(struct connection *connection);

/* Sends exchange->headers and exchange->out. If the request has not been received completely, the
 * connection is closed afterwards. */
void response_send(struct exchange *exchange, unsigned status);
/* Sends a file, and closes the descriptor. */
void response_send_file(struct exchange *exchange, int fd, uint64_t size);

/* A stream is a 200 response of unknown length, whose content the handler appends to
 * exchange->out. */
void stream_begin(struct exchange *exchange);
/* The same with a Content-Length. */
void stream_begin_sized(struct exchange *exchange, uint64_t size);
/* Sends exchange->out, then calls on_empty once. A slow client therefore slows the producer. */
void stream_flush(struct exchange *exchange, request_handler on_empty);
/* Call before appending about `bytes`. Returns true if they exceed the credential's share.
 * The producer then discards them, and fetches them again in on_room. */
MUST_USE bool stream_defer(struct exchange *exchange, size_t bytes, request_handler on_room);
/* Sends the rest. An incomplete stream is closed without its last chunk, so the client notices. */
void stream_end(struct exchange *exchange, bool is_complete);

#endif
