/* The workload `lost-machines`: a node and the worker beside it fail together, as under
 * `pawl serve`. The machine freezes or is cut off, so none of its connections is closed. It returns
 * with the same processes, often after the lease has expired. */
#ifndef PAWL_SIM_MACHINES_H
#define PAWL_SIM_MACHINES_H

#include "tests/sim/world/faults.h"

/* Adds the losses to the schedule of faults. */
void machines_plan(struct sim *sim);
/* Starts or ends one of them. */
void machine_set_lost(struct sim *sim, struct fault *fault, bool is_lost);

#endif
