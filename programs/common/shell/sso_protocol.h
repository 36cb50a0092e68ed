/* The queries that a gateway sends to pawl sso over a channel (channel.h). `operation` selects one.
 *
 *   operation   other members                        reply
 *   list                                             providers[], each with issuer and label
 *   authorize   issuer, state, nonce, verifier       url, issuer, isSecure
 *   redeem      issuer, code, nonce, verifier        name, secret, lifeMs
 *   exchange    token                                name, secret, lifeMs
 *
 * An empty issuer selects the first one with a login. `secret` is the credential's private key.
 * PAWL_E_UNAUTHENTICATED rejects the proof and PAWL_E_FORBIDDEN the identity. Only the details of
 * these two errors and of PAWL_E_NOT_FOUND (no such issuer) may be shown to a client.
 */
#ifndef PAWL_SHELL_SSO_PROTOCOL_H
#define PAWL_SHELL_SSO_PROTOCOL_H

#define SSO_LIST      "list"
#define SSO_AUTHORIZE "authorize"
#define SSO_REDEEM    "redeem"
#define SSO_EXCHANGE  "exchange"

#define SSO_CALLBACK_PATH "/v1/sso/callback"

#endif
