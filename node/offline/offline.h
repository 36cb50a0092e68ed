/* What pawld does while no node runs: with a backup file, and with the directory of a stopped node.
 * All of it blocks.
 *
 * Each command appends a value to answer_out, for `pawl` to print; it may do so and fail. For
 * programs the shape of an answer only grows.
 */
#ifndef PAWL_NODE_OFFLINE_H
#define PAWL_NODE_OFFLINE_H

#include "node/cluster/data_dir.h"
#include "node/daemon/daemon.h"

struct offline_options {
    const char *file;                    /* the backup; "-" reads standard input */
    const struct daemon_options *daemon; /* the data directory, and what its node is started with */
    const char *abandoned;               /* the id of a cluster that is given up; NULL: of none */
    const char *rehearsal;               /* the directory for a recovered copy; or NULL */
    bool has_new_key;                    /* a restored cluster gets a key of its own */
    bool is_once;                        /* repeating a finished restore succeeds */
    bool is_paused;                      /* the new cluster starts paused */
    bool is_copy;                        /* it also has a new key, and no credentials */
    bool is_confirmed;                   /* the node's cluster is abandoned, whatever its ID */
};

/* Creates a scratch directory next to the file, or in $TMPDIR for standard input. */
MUST_USE enum pawl_error offline_scratch_create(const char *file, const char *purpose,
                                                char *path_out, size_t path_bytes,
                                                struct pawl_diag *diag);

/* A time of the cluster's clock, as a pair of a map. */
void offline_put_time(struct buffer *out, const char *key, uint64_t clock_us);

/* Say what a file is, once it was found to be whole. PAWL_E_CORRUPT, PAWL_E_UNSUPPORTED, PAWL_E_IO.
 */
MUST_USE enum pawl_error offline_inspect(const struct offline_options *options,
                                         struct buffer *answer_out, struct pawl_diag *diag);
/* The same after its rows were brought together in a store of their own, beside the file, and
 * compared with what its cluster had. */
MUST_USE enum pawl_error offline_verify(const struct offline_options *options,
                                        struct buffer *answer_out, struct pawl_diag *diag);
/* Make a new cluster of one node out of a file, in an empty data directory (new_cluster.h).
 * PAWL_E_EXISTS: the directory has a node's data. */
MUST_USE enum pawl_error offline_restore(const struct offline_options *options,
                                         struct buffer *answer_out, struct pawl_diag *diag);
/* Returns PAWL_E_EXISTS if the directory has a node's data. */
MUST_USE enum pawl_error offline_check_empty(const struct data_dir *dir, const char *path,
                                             struct pawl_diag *diag);
/* Appends the pairs "paused" and "note" about a new cluster. */
void offline_put_pause(struct buffer *out, bool is_paused);
/* Appends the pair "warning" to the answer of a command that returns to older data. */
void offline_put_credential_warning(struct buffer *out);

#endif
