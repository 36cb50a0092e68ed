/* The stages of a request, from its request line to its line in the access log. */
#ifndef PAWL_GATEWAY_DISPATCH_H
#define PAWL_GATEWAY_DISPATCH_H

#include "programs/gateway/http/exchange.h"

/* Returns NULL without memory. */
struct exchange *exchange_new(struct connection *connection, const char *target);
/* Checks the headers, and rejects a request that must not be read any further. */
void exchange_take_head(struct exchange *exchange, const char *method);
/* Appends a part, or rejects the request. Returns false if the token has to be verified first; the
 * connection is then resumed, and the same part has to be offered again. */
MUST_USE bool exchange_take_body(struct exchange *exchange, struct bytes part);
/* Routes, authenticates and validates the complete request, and calls its handler. */
void exchange_dispatch(struct exchange *exchange);
/* Calls the handler with what is left of a large body, as text and as a value. Takes the text. */
void exchange_take_shrunk(struct exchange *exchange, struct buffer *text, struct bytes value);
void exchange_free(struct exchange *exchange);
/* Frees the exchanges that were kept for later requests. */
void exchanges_free_spare(struct gateway *gateway);

#endif
