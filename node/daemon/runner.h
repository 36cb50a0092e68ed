/* The threads beside the loop: one for the log, one for the store's single writer, two for its
 * readers, one for heavy expressions.
 *
 * 1. The loop submits jobs and takes finished ones; both queues are bounded by what the loop has
 * under way.
 * 2. Appends to the log that wait together share one sync.
 * 3. An error from syncing the log or committing the store ends the process at once (exit status
 * 70): what is in memory can no longer be trusted to be on the disk. A full disk is waited out, and
 * said.
 */
#ifndef PAWL_NODE_RUNNER_H
#define PAWL_NODE_RUNNER_H

#include "node/replica/replica.h"

struct runner;

struct runner_options {
    struct wal *wal;
    struct rows_port rows;
    struct staging_port staging;       /* what this node is filled into */
    struct compacting_port compacting; /* go_on NULL: the store stays as it is */
    struct disk_port disk;             /* asked for free space */
};

MUST_USE enum pawl_error runner_new(const struct runner_options *options,
                                    struct runner **runner_out);
/* Wait until every submitted job is done, and stop the threads. What waits for space on a full disk
 * is not waited for, and comes back undone. runner_take still has all that was not taken. */
void runner_stop(struct runner *runner);
/* It is stopped first. Jobs not taken are freed. */
void runner_free(struct runner *runner);
struct jobs_port runner_port(struct runner *runner);
/* Submitted loads are collected, so that one wake-up serves many. Call this after each loop
 * iteration. */
void runner_start_loads(struct runner *runner);
/* Readable while finished jobs wait. */
int runner_fd(const struct runner *runner);
/* All finished jobs, linked by next; NULL: none. */
struct job *runner_take(struct runner *runner);

#endif
