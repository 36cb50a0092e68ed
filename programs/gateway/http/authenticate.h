/* Finds the caller's credential in the bearer token or the session cookie. */
#ifndef PAWL_GATEWAY_AUTHENTICATE_H
#define PAWL_GATEWAY_AUTHENTICATE_H

#include "programs/gateway/http/exchange.h"

/* Continues with `next` once the request has a usable credential, or replies with the problem. */
void authenticate(struct exchange *exchange, request_handler next);
/* The same for a token that a handler has found. */
void authenticate_token(struct exchange *exchange, struct bytes token, request_handler next);
/* Returns whether the cluster has accepted the request's credential before. */
bool authenticate_is_trusted(struct exchange *exchange);

#endif
