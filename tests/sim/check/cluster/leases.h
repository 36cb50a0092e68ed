/* Checks that a worker keeps its steps for a whole lease (P4), by the true time and by what the
 * worker itself has seen. The lease runs from the last heartbeat or report that a leader has
 * answered, and starts again with every leader. Closed connections do not matter. */
#ifndef PAWL_SIM_LEASES_H
#define PAWL_SIM_LEASES_H

#include "tests/sim/actors/host.h"

/* A leader has answered what the host sent at `sent_us`. */
void lease_check_heard(const struct host *host, uint64_t sent_us);
/* The same, for the body of a heartbeat that has come back. */
void lease_check_heartbeat(const struct host *host, struct bytes body);
/* The host gives up its lease. */
void lease_check_goodbye(const struct host *host);
/* The committed entry `index` records that the lease of an assignment is lost. */
void lease_check_loss(struct sim *sim, uint64_t index, const struct msg_fence *fence);

#endif
