/* Stores Raft's bounds of the members' logs, and adds them to its messages (raft/README.md).
 *
 * The store's thread writes the file, so no append, and therefore no step, waits for it.
 */
#ifndef PAWL_NODE_REPLICA_BOUNDS_H
#define PAWL_NODE_REPLICA_BOUNDS_H

#include "node/replica/io/bounds_file.h"
#include "node/replica/io/jobs.h"

struct partition;

/* Returns the bounds that the message has to carry, in `room`; they may be empty. */
struct bytes bounds_for_message(const struct partition *partition, const struct msg_raft *message,
                                uint8_t room[BOUNDS_BYTES_MAX]);
void bounds_due(struct partition *partition);
uint64_t bounds_deadline_us(const struct partition *partition);
void bounds_stored(struct partition *partition, struct job *job_take);

#endif
