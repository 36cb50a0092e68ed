/* Nodes compare their tables, so that none differs from the others in silence.
 *
 * 1. Some entries are common ones: the first of each minute, by the cluster's time in the entries
 *    themselves (window.h). Every node ends a flush exactly there, and tells the others the sums
 *    that it has then. Who hears of no quorum that has the same tells it again, and is answered.
 *    A leader that is idle writes one more entry, so that the last work is compared too.
 * 2. What a quorum has is right. Who has something else goes into quarantine by itself.
 * 3. Where no quorum agrees nobody knows who is right. That is said, and changes nothing.
 * 4. A store that is being filled takes no part: its mark is not settled.
 */
#ifndef PAWL_NODE_REPLICA_COMPARING_H
#define PAWL_NODE_REPLICA_COMPARING_H

#include "node/replica/maintenance/types.h"
#include "node/store/rows_sum.h"
#include "proto/base/limits.h"

struct partition;

/* This node's store has everything up to a common entry, and these sums. */
void comparing_stored(struct partition *partition, uint64_t index,
                      const struct rows_sum sums[TABLE_COUNT]);
/* Another one tells its own. */
void comparing_heard(struct partition *partition, struct bytes body, uint64_t from);
void comparing_due(struct partition *partition);
uint64_t comparing_deadline_us(const struct partition *partition);

#endif
