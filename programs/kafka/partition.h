/* An assigned partition of an input topic. It carries out the decisions of its window: it sends
 * records to pawl and to the dead-letter topic. Only the inbound thread calls these functions. */
#ifndef PAWL_KAFKA_PARTITION_H
#define PAWL_KAFKA_PARTITION_H

#include "programs/kafka/bridge.h"
#include "programs/kafka/records/checkpoints.h"
#include "programs/kafka/records/window.h"

struct topic_counts {
    _Atomic uint64_t applied, skipped, dead_letters, retries, resets, expired, rewinds;
};

/* What all partitions use. */
struct delivery {
    struct bridge *bridge;
    struct pawl *pawl;
    struct client producer; /* of dead letters */
    rd_kafka_t *consumer;
    struct log_position position; /* as last read from pawl; without a cluster: unknown */
    struct arena scratch;
    bool is_any_held; /* a partition holds a record, which may delay a signal's start */
};

/* restore.c moves a partition through these. Records are sent only in PHASE_READING. */
enum partition_phase {
    PHASE_LOADING,    /* its committed offset and checkpoints */
    PHASE_UNVERIFIED, /* pawl has to confirm that it is still the same cluster */
    PHASE_READING,
    PHASE_SEEKING,    /* the consumer has to move to the rewound offset */
    PHASE_TRACING,    /* the newest checkpoint is of another cluster */
    PHASE_UNRESOLVED, /* there is no checkpoint to rewind to */
};

struct partition {
    LIST_LINK(struct partition) link;
    struct delivery *delivery;
    const struct in_topic *topic;
    struct topic_counts *counts;
    int32_t number;
    rd_kafka_queue_t *queue; /* librdkafka stops fetching while this is full */
    struct window window;
    int64_t taken_offset;     /* follows the last record that was consumed; may be NONE */
    int64_t committed_offset; /* as confirmed by Kafka; NONE asks for a commit */
    uint64_t quiet_until_ms;  /* no pause is logged before this time */
    struct record *held;      /* waits outside the window, as for its schema; none passes it */
    uint64_t held_until_ms;

    enum partition_phase phase;
    struct checkpoints checkpoints;
    bool is_asked, is_restored; /* the open question covers it; an answer has reported a restore */
    int64_t asked_offset;       /* was done when that question was sent */
    size_t candidate_count;     /* of the checkpoints, while tracing: the others were lost */

    /* For recreation.c. */
    int64_t timestamp_ms; /* of the last record that was consumed; 0: none */
    uint64_t landmark_due_ms;
    bool is_landmark_checked;

    /* Other threads use these for metrics. */
    _Atomic int64_t position;   /* of the first record that is not done; negative: unknown */
    _Atomic int64_t end_offset; /* as last probed */
    _Atomic size_t waiting_count;
    atomic_bool is_paused, is_stopped, is_registry_failing;
    struct pawl_diag problem; /* immutable once is_stopped is set */
};

struct partitions {
    struct partition *first, *last;
};

/* Takes the queue. Returns NULL if there is no memory. */
struct partition *partition_new(struct delivery *delivery, const struct in_topic *topic,
                                struct topic_counts *counts, int32_t number,
                                rd_kafka_queue_t *queue);
/* Records in flight are freed when they are answered. */
void partition_free(struct partition *partition);
/* Returns NULL if the partition is not assigned. */
struct partition *partition_find(const struct partitions *partitions,
                                 const rd_kafka_topic_partition_t *wanted);
/* Discards the window, and expects the record at `offset` next. */
void partition_reset(struct partition *partition, int64_t offset);
/* Records that the partition's log was replaced, and continues with `offset`. */
void partition_note_new_log(struct partition *partition, int64_t offset);
/* Takes no more records until the partition is assigned again. */
void partition_stop(struct partition *partition, const char *reason);
/* Retires the records that are done. */
void partition_retire(struct partition *partition);
/* Consumes and sends what the window allows. Returns true if it should be called again at once. */
bool partition_advance(struct partition *partition, uint64_t now_ms);
/* The `delivered` function of the dead-letter producer. */
void dead_letter_delivered(void *user, void *token, const rd_kafka_message_t *report);

#endif
