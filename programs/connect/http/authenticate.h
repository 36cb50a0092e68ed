/* Who asks: the authentication of an endpoint, put into its request. Tokens of OAuth 2 and OpenID
 * Connect are fetched from their authority and used until shortly before they expire. */
#ifndef PAWL_CONNECT_AUTHENTICATE_H
#define PAWL_CONNECT_AUTHENTICATE_H

#include "programs/connect/http/exchange.h"

/* Sends `request` like exchange_run, with the credentials of `policy`: {basic: ...} and so on, or
 * empty. If the service rejects a cached access token, sends it once more with a new token. */
MUST_USE enum pawl_error authenticate_and_send(struct call *call, struct bytes policy,
                                               const struct request *request, bool keeps_redirects,
                                               struct answer *answer_out);

#endif
