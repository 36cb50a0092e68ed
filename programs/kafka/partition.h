/* An assigned partition of an input topic. It carries out the decisions of its window: it sends
 * records to pawl and to the dead-letter topic. Only the inbound thread calls these functions. */
#ifndef PAWL_KAFKA_PARTITION_H
#define PAWL_KAFKA_PARTITION_H

#include "programs/kafka/bridge.h"
#include "programs/kafka/records/window.h"

struct topic_counts {
    _Atomic uint64_t applied, skipped, dead_letters, retries, resets;
};

/* What all partitions use. */
struct delivery {
    struct bridge *bridge;
    struct pawl *pawl;
    struct client producer; /* of dead letters */
    struct arena scratch;
};

struct partition {
    LIST_LINK(struct partition) link;
    struct delivery *delivery;
    const struct in_topic *topic;
    struct topic_counts *counts;
    int32_t number;
    rd_kafka_queue_t *queue; /* librdkafka stops fetching while this is full */
    struct window window;
    int64_t taken_offset;     /* follows the last record that entered the window */
    int64_t committed_offset; /* as confirmed by Kafka */
    uint64_t quiet_until_ms;  /* no pause is logged before this time */

    /* Other threads use these for metrics. */
    _Atomic int64_t position;   /* of the first record that is not done; negative: unknown */
    _Atomic int64_t end_offset; /* as last probed */
    atomic_bool is_paused;
};

/* Takes the queue. Returns NULL if there is no memory. */
struct partition *partition_new(struct delivery *delivery, const struct in_topic *topic,
                                struct topic_counts *counts, int32_t number,
                                rd_kafka_queue_t *queue);
/* Records in flight are freed when they are answered. */
void partition_free(struct partition *partition);
/* Retires the records that are done. */
void partition_retire(struct partition *partition);
/* Consumes and sends what the window allows. Returns true if it should be called again at once. */
bool partition_advance(struct partition *partition, uint64_t now_ms);
/* The `delivered` function of the dead-letter producer. */
void dead_letter_delivered(void *user, void *token, const rd_kafka_message_t *report);

#endif
