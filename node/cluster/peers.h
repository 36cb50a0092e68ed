/* Connections to the other nodes. A node sends over the connections it dials and hears over those
 * it accepts.
 *
 * 1. A connection is sealed: both sides prove their keys, and that they know the cluster's secret.
 * Then comes a hello both ways: the same cluster, the node ids that both expect. Who holds the key
 * of a member speaks as that one alone. Anything else closes it.
 * 2. Addresses are hints: a node is dialled where the configuration has it, and where its last
 * hello said that it is. Whoever is heard is dialled back.
 * 3. A node may be behind, and not know who belongs. Members tell each other in their hellos; who
 * knows the cluster's secret and was told of by no member is not heard. That ends where this node
 * has heard no quorum of those that it knows for STRANGERS_MS: the others may have been replaced.
 * 4. One process at a time speaks for a node. Another one is refused while the first is heard, and
 * for good when it is not where the configuration has the node and does not know that: it is a
 * copy from before the node moved.
 * 5. What cannot be sent is dropped: Raft sends again.
 * 6. A connection that breaks after it was up is dialled again at once: the answer tells whether
 * the peer's process is gone (refused) or only the connection.
 * 7. A peer that is silent for SILENCE_MS, or has not answered our hello for HELLO_MS, is dialled
 * again. Who has sent nothing for ALIVE_MS says hello once more: followers have nothing to say to
 * each other until one of them wants a vote.
 */
#ifndef PAWL_NODE_CLUSTER_PEERS_H
#define PAWL_NODE_CLUSTER_PEERS_H

#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/peer_messages.h"
#include "wire/wire.h"

struct peers;

/* What a node's hello says of itself; texts live longer than peers. */
struct peers_self {
    struct id128 cluster;
    uint64_t node;
    struct bytes name;
    struct bytes peer_address, client_address;
    struct id128 process; /* drawn when it started */
    struct wire_keys keys;
};

/* wire lives longer than peers. tag: of the dials. NULL: no memory. */
struct peers *peers_new(struct wire *wire, const struct peers_self *self, uint64_t tag);
void peers_free(struct peers *peers);

/* Who belongs to the cluster, this node included, as of the entry at index; also again, when that
 * changes. removed_max: nodes up to this id that are not among them have left for good, and are
 * told so; 0: that is not known. */
void peers_set(struct peers *peers, const struct msg_member *members, size_t member_count,
               uint64_t index, uint64_t removed_max);
/* Returns true if the node is this one, or has answered on the current connection. */
bool peers_reach(struct peers *peers, uint64_t node);
/* This node is not where its configuration has it. */
bool peers_is_elsewhere(const struct peers *peers);
/* Every other voter has heard this process for a while and nobody else for this node, or it has
 * reached itself where it should be: so nobody else has its vote. Ask it again and again, while
 * that is withheld. */
bool peers_vouch(struct peers *peers, uint64_t now_us);
/* Dial an address where some member may be, until any has answered there. */
void peers_call(struct peers *peers, struct bytes address);
/* Each of them; they are parted by commas. */
void peers_call_all(struct peers *peers, struct bytes addresses);

/* Dial who should be dialled; call it once a turn. */
void peers_tick(struct peers *peers, uint64_t now_us);
uint64_t peers_deadline_us(const struct peers *peers);

void peers_send(struct peers *peers, uint64_t node, uint8_t type, const struct bytes *parts,
                size_t part_count);

enum peers_news {
    PEERS_NOTHING,
    PEERS_FRAME,   /* of a known node, for the replica; its hellos too */
    PEERS_LOST,    /* a known node has no connection to this one and takes none: most likely its
                    process  is gone. Everything that it has sent was delivered before */
    PEERS_REMOVED, /* a member says that this node is none any more */
    PEERS_DOUBLED, /* members hear another process that speaks for this node */
};

/* Events of peer connections, dialled or accepted. node_out: whose news it is. */
enum peers_news peers_event(struct peers *peers, const struct wire_event *event, uint64_t now_us,
                            uint64_t *node_out);

#endif
