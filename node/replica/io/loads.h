/* Rows that a leader's memory lacks are loaded from the store by a job; its token says who waits.
 */
#ifndef PAWL_NODE_REPLICA_LOADS_H
#define PAWL_NODE_REPLICA_LOADS_H

#include "node/replica/io/jobs.h"
#include "node/replica/io/types.h"

struct partition;

uint64_t loads_new_token(struct partition *partition);
/* Everything that reader misses. The token of the load; 0: no memory. */
uint64_t loads_submit(struct partition *partition, const struct memory_reader *reader);
/* The same for a command: one that is under way, when that is of the same single row. */
uint64_t loads_share(struct partition *partition, const struct memory_reader *reader);
/* The same for the loop itself, unless such a load is under way. */
void loads_own(struct partition *partition, enum own_load own, const struct memory_reader *reader);
bool loads_are_own(const struct partition *partition);
/* Its rows are in memory. A stale load, or one that found no memory, is over too: who waited for it
 * misses the same rows again and loads again. The token. */
uint64_t loads_finished(struct partition *partition, struct job *job_take);

#endif
