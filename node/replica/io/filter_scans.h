/* Builds the leader's filters (node/store/memory/memory_filters.h) from scans of the store.
 *
 * A table is scanned when its loads have found nothing so often that the scan costs less. An idle
 * cluster therefore scans nothing, and the cost per load does not depend on the table's size.
 */
#ifndef PAWL_NODE_REPLICA_FILTER_SCANS_H
#define PAWL_NODE_REPLICA_FILTER_SCANS_H

#include "node/replica/io/jobs.h"

struct partition;

/* Starts a scan if one is worthwhile and none is running. Call it after a load. */
void filter_scans_consider(struct partition *partition);
void filter_scans_finished(struct partition *partition, struct job *job_take);

#endif
