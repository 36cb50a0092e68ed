/* The timing settings of a node: their ranges, how they constrain each other, and what follows from
 * them. Nodes of one cluster may have different values; that affects availability, never safety. */
#ifndef PAWL_NODE_DAEMON_TIMING_H
#define PAWL_NODE_DAEMON_TIMING_H

#include <stdint.h>

#include "proto/base/error.h"

struct replica_options;

struct timing {
    uint32_t election_timeout_ms; /* each wait is between one and two times this */
    uint32_t heartbeat_interval_ms;
    uint32_t worker_lease_ms;
    uint32_t flush_interval_ms;
};

/* Returns PAWL_E_INVALID if a value is out of range or contradicts another. */
MUST_USE enum pawl_error timing_check(const struct timing *timing, struct pawl_diag *diag);
/* Sets the timers in `options` from checked values. */
void timing_apply(const struct timing *timing, struct replica_options *options);
/* Returns how long a leader that is shutting down may try to transfer its leadership. */
uint64_t timing_handover_us(const struct timing *timing);

#endif
