/* Access tokens of OAuth 2 (RFC 6749) and OpenID Connect.
 *
 * 1. A token is cached until shortly before it expires or until a service rejects it.
 * 2. Concurrent calls with the same policy make one token request.
 * 3. A refresh token in a response replaces the configured one, and the cluster stores it
 *    (shared_login.h).
 */
#ifndef PAWL_CONNECT_OAUTH_H
#define PAWL_CONNECT_OAUTH_H

#include "programs/connect/call/call.h"

struct access_token {
    struct bytes text; /* in the call's arena */
    bool is_cached;    /* another call requested it */
    bool is_adopted;   /* this call got it from another connector */
};

/* Returns a token for `policy`, the value under `oauth2` or `oidc`. */
MUST_USE enum pawl_error oauth_token_get(struct call *call, struct bytes policy, bool is_open_id,
                                         struct access_token *token_out);
/* Returns how long to use the token of a response, which may be empty or lack expires_in. */
uint64_t oauth_lifetime_ms(struct call *call, struct bytes response);
/* Returns ": ERROR: DESCRIPTION" for a message, or "". The other members may hold a token. */
const char *oauth_error_of(struct call *call, struct bytes response);

#endif
