/* Relates the offsets of a partition to pawl's log, so that the bridge can find the records that a
 * restored backup does not have. Pure. The list is stored as the metadata of the committed offset:
 *
 *   pawl1 INDEX-CLUSTER,OFFSET,SECONDS INDEX,OFFSET,SECONDS ...
 *
 * The oldest checkpoint comes first. One without a cluster has that of its predecessor. A landmark
 * precedes them, in the form of a checkpoint of a cluster that does not exist, because 0.8.0 would
 * discard a text of any other form.
 */
#ifndef PAWL_KAFKA_CHECKPOINTS_H
#define PAWL_KAFKA_CHECKPOINTS_H

#include "proto/base/bytes.h"

/* Brokers accept 4,096 bytes of metadata by default. */
enum { CHECKPOINTS_KEPT = 25, CHECKPOINTS_TEXT_BYTES = 2560 };

/* A position in the log of a cluster. */
struct log_position {
    struct id128 cluster;
    int64_t index;
};

/* The log up to `position` has the effect of every record before `offset`. */
struct checkpoint {
    struct log_position position;
    int64_t offset;
    int64_t time_s; /* the record at `offset` was first sent after this time; since 1970 */
};

/* No record before `offset` has `timestamp_ms` or a later one. See programs/kafka/recreation.h. */
struct landmark {
    int64_t timestamp_ms;
    int64_t offset; /* 0: there is no landmark */
};

struct checkpoints {
    struct checkpoint at[CHECKPOINTS_KEPT];
    size_t count;
    struct landmark landmark;
};

/* Reads a cursor of the event feed. */
bool log_position_parse(struct bytes cursor, struct log_position *position_out);

/* Keeps one checkpoint for each hour and cluster. Returns true if the list has a new one. */
bool checkpoints_note(struct checkpoints *checkpoints, struct checkpoint checkpoint);
/* Returns NULL if the list is empty. */
const struct checkpoint *checkpoints_newest(const struct checkpoints *checkpoints);
/* Returns how many of the first `count` remain without the last ones that follow `end`. */
size_t checkpoints_until(const struct checkpoints *checkpoints, size_t count,
                         struct log_position end);
/* Returns true if pawl still knows the request IDs of the records from the checkpoint on, given
 * that it keeps each one for `horizon_ms`. */
bool checkpoint_is_repeatable(const struct checkpoint *checkpoint, int64_t now_s,
                              uint64_t horizon_ms);

void checkpoints_format(const struct checkpoints *checkpoints,
                        char text_out[CHECKPOINTS_TEXT_BYTES]);
/* Any other text, such as the metadata of another program, gives an empty list. */
void checkpoints_parse(struct bytes text, struct checkpoints *checkpoints_out);

#endif
