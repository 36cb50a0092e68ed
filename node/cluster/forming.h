/* A node's use of its formation file. While the node has no cluster, this module answers the join
 * requests of the other initial members and reports what the node is waiting for. founding.h makes
 * the decisions, and newcomer.h acts on them.
 */
#ifndef PAWL_NODE_CLUSTER_FORMING_H
#define PAWL_NODE_CLUSTER_FORMING_H

#include "node/cluster/founding.h"
#include "node/cluster/identity.h"
#include "node/cluster/peers.h"

struct replica_options;

enum { FORMING_CALLERS_MAX = 2 * MEMBERS_MAX };

struct forming {
    struct formation formation;
    struct founding founding;
    struct wire *wire;
    const struct data_dir *dir;
    bool is_claimed, is_claim_stored; /* founding.h */
    struct noise_keys cluster_key;
    struct noise_key token_key;            /* public */
    struct list credentials;               /* what the founder installs */
    struct bytes token;                    /* for the other members; empty if there are none */
    uint64_t callers[FORMING_CALLERS_MAX]; /* the latest connections that proved the token */
    size_t caller_count;                   /* ever */
    struct forming_report {
        const char *message; /* NULL: not asked yet */
        char why[256];
        bool has_cluster;
    } reports[MEMBERS_MAX + 1]; /* by member; the last is for a leader at another address */
    struct buffer status;
};

/* Reads the file into the arena, unless `path` is empty, and logs a warning if the node belongs to
 * another cluster. Blocks. Release the result with forming_done. */
MUST_USE enum pawl_error forming_load(const char *path, const struct identity *identity,
                                      struct arena *arena, struct forming **forming_out,
                                      struct pawl_diag *diag);
/* `forming` may be NULL. */
void forming_done(struct forming *forming);

/* For a node with a cluster. `forming` may be NULL in both. */
/* Sets the formation and the first credentials, unless the file is of another cluster. */
void forming_configure(const struct forming *forming, const struct identity *identity,
                       struct replica_options *options);
/* Finds the other members after all have moved, by dialling their hosts in the file at the port of
 * this node's peer address. */
void forming_call_members(const struct forming *forming, struct peers *peers, struct bytes name,
                          struct bytes peer_address);

/* For a node without a cluster. */
/* Starts to accept the other members on the client port. Returns PAWL_E_INVALID if no member has
 * this name. */
MUST_USE enum pawl_error forming_start(struct forming *forming, struct bytes name,
                                       struct id128 process, struct wire *wire,
                                       const struct data_dir *dir, struct arena *arena,
                                       struct pawl_diag *diag);
/* Deletes the stored claim of a node that has joined. `forming` may be NULL. */
void forming_joined(const struct forming *forming);
/* Handles an event of the client port. Returns true if this node has sent a confirmation.
 * `is_dialled`: some node has just dialled the peer port, which is all that 0.2.0 members do. */
bool forming_serve(struct forming *forming, const struct wire_event *event, bool has_cluster,
                   bool is_dialled);
/* Records and logs the outcome of a join request: `answer`, or NULL and the reason for none.
 * `forming` may be NULL. */
void forming_record(struct forming *forming, struct bytes address, const struct msg_joined *answer,
                    struct bytes why);
/* Returns what the node is waiting for, borrowed until the next call. */
const char *forming_status(struct forming *forming);

#endif
