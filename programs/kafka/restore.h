/* Notices that pawl was restored from a backup, and rewinds the partitions to their last checkpoint
 * that the backup has. Only the inbound thread calls these functions.
 *
 * 1. Once a second, the watch reads pawl's log position. An offset that was done before the
 *    question and the position in the answer form a checkpoint.
 * 2. A partition starts once its checkpoints are loaded and name the cluster that answers.
 * 3. For checkpoints of another cluster, the event feed reports where that cluster's log ends in
 *    this one. The list changes only together with the rewound offset, so a crash repeats this.
 */
#ifndef PAWL_KAFKA_RESTORE_H
#define PAWL_KAFKA_RESTORE_H

#include "programs/kafka/partition.h"

struct restore_watch {
    struct delivery *delivery;
    struct partitions *partitions;
    struct pawl *blocking; /* a handle that is not on the inbound loop */
    struct id128 former;   /* the cluster whose end is being asked for */
    int64_t index;         /* of a position whose cluster is still to be read; 0: none */
    uint64_t dedup_ms;     /* the namespace's setting, as read for that question; 0: none */
    bool is_asking;
    bool is_feed_forbidden;  /* so the watch can notice a restore, but cannot rewind */
    uint64_t ask_ms;         /* the position is not read before this time */
    uint64_t retry_ms;       /* Kafka is not asked before this time, after a failure */
    uint64_t quiet_until_ms; /* no pause is logged before this time */
};

/* Takes the next step. Blocks while Kafka answers for a new or rewound partition, and while a node
 * reports its status or a quota. */
void restore_watch_advance(struct restore_watch *watch, uint64_t now_ms);

#endif
