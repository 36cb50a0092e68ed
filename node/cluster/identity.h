/* Who this node is: written when it gets its cluster, and once more when it begins to take part.
 *
 * 1. A data directory belongs to one node of one cluster.
 * 2. State comes only from the data directory: there is no flag for "new" or "existing".
 * 3. That a node has begun stands in its identity and in a mark beside it, before it votes: so a
 * log, a store, an identity or a mark that is missing later, or any of them together, is not taken
 * for one that never was. Only who has lost everything is a stranger.
 * 4. It holds the secrets by which nodes and clients know this one; only its user may read it.
 */
#ifndef PAWL_NODE_CLUSTER_IDENTITY_H
#define PAWL_NODE_CLUSTER_IDENTITY_H

#include "node/cluster/data_dir.h"
#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "wire/wire.h"

struct identity {
    struct id128 data;             /* drawn when an empty directory was first used */
    struct noise_keys key;         /* drawn then too: by it the other nodes know this one */
    struct id128 cluster;          /* none: it belongs to none yet */
    struct noise_keys cluster_key; /* every member has it; clients know the cluster by it */
    uint32_t level; /* that its cluster has come to: an older release must not touch it */
    bool has_begun; /* to take part in it: before that it has never voted */
    uint64_t node;
    struct bytes peer_address; /* where it was reached in its last life */
    /* All of them vote, until the log or the store says otherwise. None: this node has joined. */
    struct msg_member members[MEMBERS_MAX]; /* texts in the arena */
    size_t member_count;
    uint32_t voters_wanted;
    struct bytes contacts[MEMBERS_MAX]; /* addresses of members; in the arena */
    size_t contact_count;
};

/* PAWL_E_NOT_FOUND: no cluster yet. PAWL_E_CORRUPT: the file is not what was written; PAWL_E_IO.
 * PAWL_E_VERSION: it is of a release without keys, or its cluster has come to a level that this one
 * does not understand. */
MUST_USE enum pawl_error identity_read(const struct data_dir *dir, struct arena *arena,
                                       struct identity *identity_out, struct pawl_diag *diag);
/* Reads the cluster, the node and the members from a directory of store format 4, which has no
 * keys. Returns PAWL_E_VERSION for any other format. */
MUST_USE enum pawl_error identity_read_format_4(const struct data_dir *dir, struct arena *arena,
                                                struct identity *identity_out,
                                                struct pawl_diag *diag);
/* Durable, all or nothing. PAWL_E_IO. */
MUST_USE enum pawl_error identity_write(const struct data_dir *dir, const struct identity *identity,
                                        struct pawl_diag *diag);
/* Its cluster has come to this level: written down, so that an older release leaves the directory
 * alone. PAWL_E_VERSION: this one is older; PAWL_E_IO. */
MUST_USE enum pawl_error identity_rise(const struct data_dir *dir, struct identity *identity,
                                       uint32_t level, struct pawl_diag *diag);
/* Others belong to the cluster that this node has begun. Their addresses are written down once: a
 * node that has lost all else knows by them that it is not alone. PAWL_E_IO. */
MUST_USE enum pawl_error identity_meet(const struct data_dir *dir, struct identity *identity,
                                       const struct msg_member *members, size_t member_count,
                                       struct arena *arena, struct pawl_diag *diag);
/* What its node meets others with on a plane. Peers must know the cluster's secret, or the
 * handshake comes to nothing; clients are shown the cluster's key and nothing else. */
struct wire_keys identity_keys(const struct identity *identity, enum wire_plane plane);
/* The same, with its texts in the arena. */
struct identity identity_copy(const struct identity *identity, struct arena *arena);

#endif
