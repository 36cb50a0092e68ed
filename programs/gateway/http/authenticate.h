/* Finds the caller's credential in the bearer token or the session cookie. */
#ifndef PAWL_GATEWAY_AUTHENTICATE_H
#define PAWL_GATEWAY_AUTHENTICATE_H

#include "programs/gateway/http/exchange.h"

/* Continues with `next` once the request has a usable credential, or replies with the problem. */
void authenticate(struct exchange *exchange, request_handler next);
/* The same for a token that a handler has found. */
void authenticate_token(struct exchange *exchange, struct bytes token, request_handler next);
/* The same for the credential in the session cookie, whose session is to end. Returns false, and
 * does nothing, if the request has no valid cookie. */
MUST_USE bool authenticate_logout(struct exchange *exchange, struct id128 *login_out,
                                  request_handler next);
/* Starts to verify the request's token, if it has one, without replying to the request. */
void authenticate_early(struct exchange *exchange, struct caller_use *use);
/* Charges the request to the credential. Returns false after replying with the problem. */
bool authenticate_admit(struct exchange *exchange, const struct caller_use *use);
/* Charges one of several calls in a request as a connection and a request of its own. Returns false
 * after rejecting the call. */
MUST_USE bool authenticate_admit_part(struct exchange *exchange, struct share_claim *claim);

#endif
