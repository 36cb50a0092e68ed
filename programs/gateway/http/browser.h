/* Rules for browsers: CORS, forged requests and DNS rebinding. */
#ifndef PAWL_GATEWAY_BROWSER_H
#define PAWL_GATEWAY_BROWSER_H

#include "programs/gateway/http/exchange.h"

/* Returns the follow token in a query. Data is NULL if there is none. */
struct bytes follow_token_in(struct bytes query);
/* Adds the CORS headers if the request comes from a configured origin, or follows by a token. */
void cors_headers_add(struct exchange *exchange);
/* Answers a preflight request from a configured origin; returns false for any other request. */
bool cors_preflight_answer(struct exchange *exchange);

/* Checks a request that has no bearer token, and so could be sent by a page of another site: its
 * Host must be one of the gateway's, and a change must come from the same origin. Returns false
 * after replying with the problem. */
bool browser_admit(struct exchange *exchange);

#endif
