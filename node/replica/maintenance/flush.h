/* The checkpoint: the window's net change goes into the store, and the log is cut behind it.
 *
 * 1. A flush takes the window up to G <= min(applied, this node's own synced index), so the store
 * never knows what the log may lose. It is made of the entries' payloads, on the store's thread.
 * 2. The log is cut only behind what every member's store has durably, of those that do not lack
 * too much of it: for them it is not kept, and they are filled with rows instead (filling.h).
 * 3. A flush brings back how much space is left. While that is little there is always a next one,
 * empty if need be, so that space that comes free is noticed.
 */
#ifndef PAWL_NODE_REPLICA_FLUSH_H
#define PAWL_NODE_REPLICA_FLUSH_H

#include "node/replica/io/jobs.h"
#include "node/replica/maintenance/types.h"

struct partition;
struct replica;

void flush_init(struct partition *partition, uint64_t flushed_index, uint64_t cut_index);
/* The host reports the free space at the start, because a node without a leader never flushes. */
void flush_note_free_bytes(struct replica *replica, uint64_t free_bytes);
void flush_done(struct partition *partition);
void flush_due(struct partition *partition);
void flush_finished(struct partition *partition, struct job *job_take);
/* The log cannot be read up to this entry: what the store has of that is cut, and members that lack
 * it are filled. */
void flush_log_damaged(struct partition *partition, uint64_t index);
/* Soon, since somebody waits for the store to have this entry. */
void flush_want(struct partition *partition, uint64_t index);
uint64_t flush_deadline_us(const struct partition *partition);

#endif
