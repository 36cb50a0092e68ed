/* Rot: a node's store comes to differ from the others', and nobody is told.
 *
 * 1. Rows change or are gone, as disks do it, while the node is down: it must find that before it
 *    leads. Or the whole store cannot be opened any more.
 * 2. Or a flush has written a row too many, as a defect would: the nodes must find that when they
 *    compare their tables.
 * 3. Nothing else may be taken for it. Then the others fill the node.
 */
#ifndef PAWL_SIM_ROT_H
#define PAWL_SIM_ROT_H

#include "tests/sim/world/node.h"

enum { ROT_COMPARE_MS = 2000 }; /* nodes compare their tables so often */

/* Draw when it strikes, in every second run that is not calm. */
void rot_begin(struct sim *sim);
/* No effect unless the cluster can bear it. */
void rot_strike(struct sim *sim, const struct event *event);
/* The node has taken a turn. */
void rot_turned(struct sim_node *node);
/* What its start makes of log and store; the store may be lost. */
enum pawl_error rot_restore(struct sim_node *node, struct wal_recovery *recovery,
                            struct replica_restored *restored, struct pawl_diag *diag);
/* What its replica's jobs read and write. */
struct rows_port rot_rows(const struct sim_node *node);
/* It goes on with another store. */
void rot_store_replaced(struct sim_node *node);

#endif
