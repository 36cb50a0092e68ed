/* Who asks: the authentication of an endpoint, put into its request. Tokens of OAuth 2 and OpenID
 * Connect are fetched from their authority and used until shortly before they expire. */
#ifndef PAWL_CONNECT_AUTHENTICATE_H
#define PAWL_CONNECT_AUTHENTICATE_H

#include "client/connect/http/request.h"

/* policy: {basic: ...} and so on; empty: none. */
MUST_USE enum pawl_error authenticate(struct call *call, struct bytes policy,
                                      struct request *request);
/* The service has refused the token that the request has. True: it was an old one, and the next
 * authenticate fetches another. */
bool authenticate_anew(struct call *call, const struct request *request);

#endif
