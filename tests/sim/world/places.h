/* Places: where nodes are reached, and who hears whom for it. Stands in for node/cluster/peers: who
 * was started elsewhere says so until its members know it, and a member that has left is heard no
 * more. */
#ifndef PAWL_SIM_PLACES_H
#define PAWL_SIM_PLACES_H

#include "tests/sim/world/node.h"

enum { PLACES_EVERY_US = 500000 };

/* The node's machine goes down, and comes back at another address. */
void places_move(struct sim_node *node);
/* What a replica is told of where it is, and with whom its cluster began. */
void places_tell_replica(struct sim_node *node, struct replica_options *options);
/* The committed configuration has it elsewhere. */
bool places_is_astray(const struct sim_node *node);
/* Every PLACES_EVERY_US, once somebody has moved. */
void places_tell(struct sim *sim);
/* Whether it takes frames of that one: a member that it knows, or of which another one has told. */
bool places_hears(struct sim_node *node, const struct sim_node *from);

#endif
