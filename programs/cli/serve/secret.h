/* The one secret that all machines share. It holds the cluster's private key, which never changes,
 * and a root key, from which the shared keys are derived and which a rotation replaces.
 *
 * It also records the nodes that may found the cluster. With any other list, such as that of a
 * truncated file, a node can only join. */
#ifndef PAWL_CLI_SERVE_SECRET_H
#define PAWL_CLI_SERVE_SECRET_H

#include "programs/cli/serve/config.h"
#include "proto/messages/formation.h"

struct secret {
    const char *path;
    uint8_t cluster[KEY_BYTES], root[KEY_BYTES];
    uint64_t generation;  /* from 1 */
    const char *founders; /* NAME=HOST:PORT,...; "" if the cluster existed before the secret */
    struct formation formation; /* has the join token, and any first credentials */
    struct bytes prepared;      /* the value of the formation file that it was made from, if any */
    const char *founder;        /* the client address of the first node */
};

/* Reads the secret at `path` or, if that is NULL, at its default location. Generates it for a new
 * single node. Returns PAWL_E_INVALID unless it fits the file and the data directory. */
MUST_USE enum pawl_error secret_load(struct config *config, const char *path, const char *data,
                                     bool may_generate, struct secret *secret_out,
                                     struct pawl_diag *diag);
/* Reads the cluster's private key from a node's data directory, if the node is a member. Only the
 * arena of the config is used. */
MUST_USE enum pawl_error cluster_key_read(struct config *config, const char *data,
                                          uint8_t key_out[KEY_BYTES], bool *is_member_out,
                                          struct pawl_diag *diag);
/* Gives a restored single node a secret in its data directory, unless one lies beside the file. */
MUST_USE enum pawl_error secret_restore_own(struct config *config, const char *data,
                                            struct pawl_diag *diag);
void secret_derive(const struct secret *secret, const char *label, uint8_t key_out[KEY_BYTES]);
bool secret_may_found(const struct secret *secret, struct config *config);
/* Returns the text of the node's formation file. */
struct bytes secret_formation(const struct secret *secret, struct config *config);

#define STATS_KEY_LABEL "statistics key" /* for secret_derive */

#endif
