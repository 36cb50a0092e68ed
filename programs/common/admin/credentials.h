/* The client side of credentials and join tokens. The private key is generated here and goes only
 * to its holder, in a connection string or a join token; the cluster receives the public key. */
#ifndef PAWL_CLIENT_ADMIN_CREDENTIALS_H
#define PAWL_CLIENT_ADMIN_CREDENTIALS_H

#include "client/lib/connection_line.h"
#include "client/pawl.h"

enum { JOIN_TOKEN_LIFE_MS = 3600 * 1000 }; /* the default for a token that names no nodes */

struct new_credential {
    char name[NAME_BYTES_MAX + 1];
    struct connection_line line; /* with the private key */
    uint8_t open[KEY_BYTES];     /* the public key */
};

/* Generates the key pair, and a name that starts with `prefix` if `name` is NULL. */
MUST_USE enum pawl_error credential_generate(const char *name, const char *prefix,
                                             const char *namespace_name,
                                             struct new_credential *credential_out,
                                             struct pawl_diag *diag);
/* Copies the cluster's public key and client addresses from a node's status into `line`. Returns
 * PAWL_E_NOT_BOOTSTRAPPED if the node has no cluster, and PAWL_E_NO_LEADER if it has joined but
 * does not know the members yet. */
MUST_USE enum pawl_error credential_locate_cluster(struct bytes status,
                                                   struct connection_line *line,
                                                   struct pawl_diag *diag);
/* Appends the join token of a credential. */
MUST_USE enum pawl_error credential_join_token(const struct new_credential *credential,
                                               struct buffer *out);
/* Returns the kind of a credential with these permissions if its creator names none. */
enum pawl_credential_kind credential_default_kind(const char *permissions);
/* Checks an answer of pawl_whoami against `wanted`, a comma-separated list in which permissions
 * without a namespace apply to `namespace_name`. Returns PAWL_E_FORBIDDEN for the first missing
 * permission, and PAWL_E_INVALID or PAWL_E_LIMIT if `wanted` is malformed. */
MUST_USE enum pawl_error credential_require(struct bytes whoami, const char *wanted,
                                            const char *namespace_name, struct pawl_diag *diag);

#endif
