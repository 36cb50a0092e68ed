/* What a simulated node is filled into, and how that takes the place of its store:
 * node/storage/filled.c without files, cut short at any of its steps.
 */
#ifndef PAWL_SIM_STAGING_H
#define PAWL_SIM_STAGING_H

#include "node/replica/replica.h"
#include "tests/sim/world/node.h"

void staging_done(struct sim_node *node);
/* Run the job; is_cut: the power goes while it runs. */
void staging_run(struct sim_node *node, struct job *job, bool is_cut);
/* With the log open: if there is a whole one, it becomes the store. PAWL_E_IO: cut short. */
enum pawl_error staging_install(struct sim_node *node, struct wal_recovery *recovery,
                                struct pawl_diag *diag);

#endif
