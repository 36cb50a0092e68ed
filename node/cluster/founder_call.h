/* Calls the address of a formation's founder after the cluster has left it. If the node there is
 * emptied and restarted, the call claims it before it can found a second cluster (founding.h).
 *
 * A call is only a handshake on the client port, which proves the cluster's private key. A node of
 * any other cluster or formation ignores it.
 */
#ifndef PAWL_NODE_CLUSTER_FOUNDER_CALL_H
#define PAWL_NODE_CLUSTER_FOUNDER_CALL_H

#include "proto/base/limits.h"
#include "wire/wire.h"

/* Zeroed: no address is called. */
struct founder_call {
    char address[NAME_BYTES_MAX + 1];
    struct wire_keys keys;
    uint64_t connection; /* 0: none */
    uint64_t due_us;
};

/* Copies the address. An empty one ends the calls. */
void founder_call_set(struct founder_call *call, struct bytes address,
                      const struct noise_keys *cluster_key);
/* Handles an event of a dial with the tag given to founder_call_tick. */
void founder_call_event(struct founder_call *call, const struct wire_event *event, uint64_t now_us);
void founder_call_tick(struct founder_call *call, struct wire *wire, uint64_t tag, uint64_t now_us);
uint64_t founder_call_deadline_us(const struct founder_call *call);

#endif
