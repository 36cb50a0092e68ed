/* Handover: leadership moves on purpose, and the rules of that:
 *
 *   successor   it goes to a voter, and to nobody who has long said that it had better not lead
 *   patience    a leader whose disk does not serve steps aside, at most once in 5 s, and not when
 *               it was handed the leadership just then
 */
#ifndef PAWL_SIM_HANDOVER_H
#define PAWL_SIM_HANDOVER_H

#include "tests/sim/world/node.h"

/* After each turn of a node. */
void handover_look(struct sim_node *node);

#endif
