/* What has ended is forgotten when its time is over (workflow/run/control/forget.c). A reader finds
 * it in the store, piece by piece; each piece is decided like everything else, and is one entry.
 * On the same round it looks at the quotas, and counts for a new one (workflow/rows/quota.h).
 */
#ifndef PAWL_NODE_REPLICA_FORGETTING_H
#define PAWL_NODE_REPLICA_FORGETTING_H

#include "node/replica/admin/types.h"
#include "node/replica/io/jobs.h"

struct partition;

/* The reader is back. */
void forgetting_found(struct partition *partition, struct job *job_take);
/* Decide on what was found, and look for more. */
void forgetting_due(struct partition *partition);
uint64_t forgetting_deadline_us(const struct partition *partition);
/* struct named_quota, as the reader saw them last; none unless this node leads. Until its next
 * turn. */
struct list forgetting_quotas(const struct partition *partition);
/* The same for the namespaces that keep events: struct event_usage. */
struct list forgetting_event_usages(const struct partition *partition);
void forgetting_done(struct partition *partition);

#endif
