/* Batches go on: what a person asks of many runs (workflow/run/commands/batch_step.c). A reader
 * finds in the store to which runs they come in the next second; each is decided when it is its
 * turn, like everything else, and is one entry. Whoever leads next reads how far they have come.
 */
#ifndef PAWL_NODE_REPLICA_BATCHES_H
#define PAWL_NODE_REPLICA_BATCHES_H

#include "node/replica/admin/types.h"
#include "node/replica/io/jobs.h"

struct partition;

/* The reader is back. */
void batches_found(struct partition *partition, struct job *job_take);
/* Decide the steps whose time has come, and look for more. */
void batches_due(struct partition *partition);
uint64_t batches_deadline_us(const struct partition *partition);
void batches_done(struct partition *partition);

#endif
