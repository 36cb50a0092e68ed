/* What the threads of pawl kafka share, and their common use of librdkafka. */
#ifndef PAWL_KAFKA_BRIDGE_H
#define PAWL_KAFKA_BRIDGE_H

#include <librdkafka/rdkafka.h>
#include <pthread.h>
#include <stdatomic.h>

#include "programs/kafka/config/mapping.h"
#include "programs/kafka/records/message.h"

struct bridge {
    struct mapping mapping;
    struct pawl_options options; /* for a handle; they name the namespace */
    bool states_standard_names;  /* by --names; see outbound.h */
    atomic_bool is_stopping;

    pthread_mutex_t mutex; /* protects the following members */
    enum pawl_error error; /* the first one that ends the program */
    struct pawl_diag diag;
};

/* Ends the program with an error, as by SIGTERM. Any thread may call it. */
void bridge_fail(struct bridge *bridge, enum pawl_error error, const char *text);
/* Logs a line without secrets. `level` is "info", "warn" or "error". */
void bridge_log(const struct bridge *bridge, const char *level, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

struct consumer_options {
    const char *group;
    const char *const *properties; /* names and values that override the mapping's; may be NULL */
    void (*rebalanced)(rd_kafka_t *, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t *,
                       void *client);
    void (*committed)(rd_kafka_t *, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t *,
                      void *client);
};

/* A librdkafka handle. Callbacks receive this struct, which must not move. */
struct client {
    struct bridge *bridge;
    void *user;
    rd_kafka_t *kafka;
    /* Of a producer: receives each delivery report, on the thread that polls the producer. */
    void (*delivered)(void *user, void *token, const rd_kafka_message_t *report);
};

/* Opens a consumer that commits only on request, and reports the end of each partition. */
MUST_USE enum pawl_error consumer_open(struct client *client,
                                       const struct consumer_options *options,
                                       struct pawl_diag *diag);
/* Opens a consumer without a group. */
MUST_USE enum pawl_error metadata_client_open(struct client *client, struct pawl_diag *diag);
/* Opens an idempotent producer. With `retries_forever`, a record never times out. */
MUST_USE enum pawl_error producer_open(struct client *client, bool retries_forever,
                                       struct pawl_diag *diag);
/* Queues a copy of a record. `delivered` is called with `token` unless this returns an error.
 * `partition` may be RD_KAFKA_PARTITION_UA. */
rd_kafka_resp_err_t producer_send(const struct client *client, const struct message *message,
                                  int32_t partition, void *token);
/* Returns true if Kafka rejects the record for its size. */
bool error_is_too_large(rd_kafka_resp_err_t error);
/* Returns a view of a consumed record. Its list of headers is in the arena. */
struct message message_of(const rd_kafka_message_t *consumed, struct arena *arena);

#endif
