/* The log is not cut behind the beginning of a backup that is being made.
 *
 * Each of its requests holds the log for half a minute, unless that takes more than a GiB, or the
 * disk is short of space. A backup that comes too late finds its entries gone, and begins again.
 */
#ifndef PAWL_NODE_REPLICA_HELD_LOG_H
#define PAWL_NODE_REPLICA_HELD_LOG_H

#include <stdint.h>

#include "node/replica/membership/types.h"

struct partition;

/* Entries behind this one are kept for a while; it is kept itself now. */
void held_log_keep(struct partition *partition, uint64_t index);
/* The log may be cut up to here; UINT64_MAX: nothing is held. */
uint64_t held_log_index(const struct partition *partition);

#endif
