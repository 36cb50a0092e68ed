/* Divides the inputs of one wake-up among iterations of the replica's loop. */
#ifndef PAWL_NODE_DAEMON_TURNS_H
#define PAWL_NODE_DAEMON_TURNS_H

#include "node/replica/replica.h"

/* Returns how many of the inputs the next iteration takes. `is_log_idle`: every entry is committed,
 * so the followers and the disks have nothing to do. */
size_t turns_count(const struct replica_input *inputs, size_t count, bool is_log_idle);

#endif
