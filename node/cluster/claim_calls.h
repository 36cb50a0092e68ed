/* Calls the addresses at which an emptied node might found a second cluster: those of members
 * without a connection, and that of the formation's founder after the cluster has left it. A node
 * that is called stores a claim and founds nothing (founding.h).
 *
 * A call is only a handshake on the client port, which proves the cluster's private key. A node of
 * any other cluster or formation ignores it.
 */
#ifndef PAWL_NODE_CLUSTER_CLAIM_CALLS_H
#define PAWL_NODE_CLUSTER_CLAIM_CALLS_H

#include "node/cluster/identity.h"
#include "node/cluster/peers.h"

/* Zeroed: no address is called. */
struct claim_calls {
    struct wire_keys keys;
    struct claim_call {
        char address[NAME_BYTES_MAX + 1]; /* empty: unused */
        uint64_t node;                    /* 0: the founder's former address */
        uint64_t connection;              /* 0: none */
        uint64_t due_us;                  /* 0: the address needs no call */
    } at[MEMBERS_MAX + 1];
};

/* Copies the addresses. `founder` may be empty. */
void claim_calls_set(struct claim_calls *calls, const struct msg_member *members, size_t count,
                     struct bytes founder, const struct identity *identity);
/* Handles an event of a dial with the tag given to claim_calls_tick. */
void claim_calls_event(struct claim_calls *calls, const struct wire_event *event, uint64_t now_us);
/* Does nothing if `peers` is NULL. */
void claim_calls_tick(struct claim_calls *calls, struct peers *peers, struct wire *wire,
                      uint64_t tag, uint64_t now_us);
uint64_t claim_calls_deadline_us(const struct claim_calls *calls);

#endif
