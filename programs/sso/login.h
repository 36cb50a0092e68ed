/* The authorization code flow with PKCE (RFC 7636). The gateway keeps the state, the nonce and the
 * verifier in a cookie, and passes them in `query`. */
#ifndef PAWL_SSO_LOGIN_H
#define PAWL_SSO_LOGIN_H

#include "programs/sso/rules.h"

/* Appends the URL to which the browser is sent. */
void login_url_write(const struct issuer *issuer, struct bytes discovery, struct bytes query,
                     struct buffer *out);
/* Redeems the code at the provider, and returns the ID token without checking it. Fails as
 * fetch_json does. */
MUST_USE enum pawl_error login_redeem(const struct issuer *issuer, struct bytes discovery,
                                      struct bytes query, struct arena *arena,
                                      struct bytes *token_out, struct pawl_diag *diag);

#endif
