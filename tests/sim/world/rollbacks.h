/* Rollbacks: a node restarts from an older copy of its log and its store, amid all other faults.
 *
 * 1. A rollback strikes only within P16: every other voter has stored a bound that the copy does
 *    not reach. The copy may be older by a single entry, or by several changes of members.
 * 2. Two nodes go back together only if another one has everything that is committed.
 * 3. Until the node has what it had acknowledged, it must neither vote nor acknowledge, unless it
 *    is on probation after all voters have answered. No other node may take itself for rolled back.
 */
#ifndef PAWL_SIM_ROLLBACKS_H
#define PAWL_SIM_ROLLBACKS_H

#include "tests/sim/world/node.h"

struct rollbacks {
    struct random random;
    struct older_copy {
        struct sim_disk *disk; /* NULL: there is no copy of this node */
        struct rows_map *rows;
        struct raft_bounds stored_bounds;
        uint64_t last_index;
        struct id128 cluster;
    } copies[SIM_NODES_MAX];
};

void rollbacks_begin(struct sim *sim);
void rollbacks_done(struct rollbacks *rollbacks);
/* For EVENT_ROLLBACK: copies a node, or puts copies back. */
void rollbacks_go_on(struct sim *sim);

/* The checks: of each start of a node, of each message that it sends, and after each turn. */
void rollbacks_node_boots(struct sim_node *node, const struct replica_restored *restored);
void rollbacks_node_sends(const struct sim_node *node, const struct msg_raft *message);
void rollbacks_node_turned(struct sim_node *node);

#endif
