/* When the store is written anew, so that its file gets shorter: most of it waits to be used again,
 * and there is room for a copy; or a person asks. A round of scrubbing does it on its way, since it
 * reads all rows (scrubbing.h).
 */
#ifndef PAWL_NODE_REPLICA_COMPACTING_H
#define PAWL_NODE_REPLICA_COMPACTING_H

#include "node/replica/maintenance/types.h"
#include "node/replica/sessions/connections.h"
#include "node/store/rows_port.h"

struct partition;

/* After each flush. */
void compacting_measured(struct partition *partition, const struct rows_size *size);
/* Estimates when this node's disk will be too full for new workflows. Returns false if there is no
 * estimate (space.h). */
bool compacting_seconds_until_full(const struct partition *partition, double *seconds_out);
/* A person asks this node. */
void compacting_take(struct partition *partition, const struct msg_request *request,
                     struct origin origin);
/* A round begins: does it? */
bool compacting_begins(struct partition *partition);
/* It is over, or was given up. */
void compacting_ended(struct partition *partition);

#endif
