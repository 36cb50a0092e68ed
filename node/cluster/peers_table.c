#include "node/cluster/peers_inside.h"

struct peer *peers_of_node(struct peers *peers, uint64_t node)
{
    for (size_t i = 0; i < peers->peer_count; i++)
        if (peers->peer[i].node == node && node != 0)
            return &peers->peer[i];
    return NULL;
}

struct peer *peers_add(struct peers *peers, uint64_t node)
{
    if (peers->peer_count == PEERS_MAX)
        return NULL;
    struct peer *peer = &peers->peer[peers->peer_count++];
    *peer = peer_begin(node, peers->now_us);
    return peer;
}

bool peers_reach(struct peers *peers, uint64_t node)
{
    const struct peer *peer = peers_of_node(peers, node);
    return node == peers->self.node || (peer != NULL && peer->is_up);
}
