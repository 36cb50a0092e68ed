/* Consumes the input topics: the consumer group, its commits, and the loop that drives the
 * partitions and their pawl handle. */
#ifndef PAWL_KAFKA_INBOUND_H
#define PAWL_KAFKA_INBOUND_H

#include "programs/kafka/recreation.h"
#include "programs/kafka/registry/registry.h"
#include "programs/kafka/restore.h"

struct inbound {
    struct delivery delivery;
    struct client consumer;
    struct restore_watch restore_watch;
    struct recreation_watch recreation_watch;
    struct registry registry;
    struct pawl_loop *loop;
    int wake_fd; /* librdkafka signals this eventfd */
    bool is_committing;
    struct topic_counts *counts; /* one for each topic of the mapping */

    pthread_mutex_t mutex; /* held to change the list, and by other threads to read it */
    struct partitions partitions;
};

/* Borrows `blocking`, a handle that has its own thread. */
MUST_USE enum pawl_error inbound_open(struct inbound *inbound, struct bridge *bridge,
                                      struct pawl *blocking, struct pawl_diag *diag);
/* A thread's function. Once the bridge is stopping, commits and leaves the group. */
void *inbound_run(void *inbound);

/* Asks Kafka for the partitions' end offsets, which a paused partition does not fetch, and about
 * their landmarks. Blocks. */
void inbound_probe(struct inbound *inbound, rd_kafka_t *kafka, int timeout_ms);
/* Returns false if a partition is stopped, or waits for a schema registry that is failing. */
bool inbound_is_ready(struct inbound *inbound, struct pawl_diag *problem_out);
void inbound_metrics_write(struct inbound *inbound, struct buffer *out);

#endif
