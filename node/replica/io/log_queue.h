/* What the log has to do, in the order in which it is done: cuts, which free space and hold nobody
 * up; then appends, for which clients wait; then reads for followers that are far behind.
 *
 * 1. Appends are done in the order in which they came, many with one sync.
 * 2. Cuts and reads are only of entries that are durable and that the store has, so they overtake
 * appends.
 * 3. Between two groups of appends 256 KiB are read, or twice the bytes of the group: appends
 * hardly wait for reads, and a follower catches up however fast the log grows.
 * 4. Appends that a full disk refuses stay in their order; cuts and reads go on meanwhile.
 *
 * The same code on the log's thread of pawld and in the simulator.
 */
#ifndef PAWL_NODE_REPLICA_LOG_QUEUE_H
#define PAWL_NODE_REPLICA_LOG_QUEUE_H

#include "node/replica/io/jobs.h"

/* Zeroed, an empty queue. */
struct log_queue {
    struct job_list cuts, appends, reads;
};

void log_queue_put(struct log_queue *queue, struct job *job_take);
bool log_queue_is_empty(const struct log_queue *queue);
/* One round: every cut, a group of appends, some of the reads. Jobs that are done come
 * behind those in `done`; of cuts and reads each has its own error. PAWL_E_DISK_FULL: the appends
 * have not happened and go first in the next round; every read is done. Anything else but PAWL_OK:
 * the log has failed, the first append says how. Blocks on the disk. */
enum pawl_error log_queue_run(struct log_queue *queue, struct wal *wal, struct job_list *done);
/* All that is left, at the end of a process: it never happened. */
struct job_list log_queue_leave(struct log_queue *queue);

#endif
