/* A node without a cluster: a person makes one out of it, or it joins one.
 *
 * 1. A cluster begins with `pawl cluster init` at one node, which is its only member then. Only
 * a node with a formation file does so by itself (founding.h). Every other one joins.
 * 2. What it has become is on its disk before it takes part and before anybody hears of it. Cut
 * short at any moment, the same command finishes it, and asked again it says that it is so.
 * 3. A node that a running cluster takes for a member has lost that one's data. It makes no new
 * cluster in its place, where the clients of the old one would find it.
 */
#ifndef PAWL_NODE_CLUSTER_NEWCOMER_H
#define PAWL_NODE_CLUSTER_NEWCOMER_H

#include "node/cluster/forming.h"
#include "node/cluster/identity.h"
#include "node/replica/base/ports.h"
#include "wire/wire.h"

struct newcomer;

struct newcomer_options {
    struct wire *wire;
    const struct data_dir *dir;
    const struct identity *identity; /* the daemon's */
    struct bytes name, peer_address, client_address;
    struct bytes join;       /* a token, to join without being asked; or empty */
    struct forming *forming; /* started, and `join` is its token; or NULL */
    struct entropy_port entropy;
    uint64_t tag;        /* of the dials */
    uint64_t client_tag; /* of connections to the client port */
    /* This node's identity was written. It is borrowed. */
    void (*written)(void *user, const struct identity *identity);
    /* Begin to run, and remember it durably. Blocks. On an error the process is about to end. */
    enum pawl_error (*begin)(void *user, struct pawl_diag *diag);
    void *user;
};

/* Listening begins now. Texts live longer. PAWL_E_INVALID: join is no token; PAWL_E_NO_MEMORY.
 */
MUST_USE enum pawl_error newcomer_new(const struct newcomer_options *options, uint64_t now_us,
                                      struct newcomer **newcomer_out, struct pawl_diag *diag);
void newcomer_free(struct newcomer *newcomer);

/* An event of a client connection while this node does not run. */
void newcomer_client_event(struct newcomer *newcomer, const struct wire_event *event,
                           uint64_t now_us);
/* The node runs: who was met before is closed, and comes back to be told who leads. */
void newcomer_dismiss(struct newcomer *newcomer);
/* An INIT or JOIN request, also at a node that has its cluster. */
void newcomer_request(struct newcomer *newcomer, uint64_t connection,
                      const struct msg_request *request, uint64_t now_us);
/* An event of a dial with our tag; while this node has no cluster also of the port for nodes. */
void newcomer_peer_event(struct newcomer *newcomer, const struct wire_event *event,
                         uint64_t now_us);
/* An error ends the process: a node with a formation could not store its membership. */
MUST_USE enum pawl_error newcomer_tick(struct newcomer *newcomer, uint64_t now_us,
                                       struct pawl_diag *diag);
uint64_t newcomer_deadline_us(const struct newcomer *newcomer);

#endif
