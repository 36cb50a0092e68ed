#include "programs/kafka/inbound.h"

#include <poll.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "client/open.h"
#include "runtime/clock.h"
#include "runtime/prometheus.h"

enum { TICK_MS = 100, COMMIT_MS = 200, DRAIN_MS = 3000 };

static void queue_watch(const struct inbound *inbound, rd_kafka_queue_t *queue)
{
    static const uint64_t one = 1;
    rd_kafka_queue_io_event_enable(queue, inbound->wake_fd, &one, sizeof one);
}

/* ---- commits ---- */

/* librdkafka's automatic commit would never move an offset back after a topic was recreated. */
static void offsets_commit(struct inbound *inbound, bool is_async)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(0);
    for (struct partition *at = inbound->partitions.first; at != NULL; at = at->link.next) {
        partition_retire(at);
        const int64_t offset = at->window.done_offset;
        if (offset == WINDOW_OFFSET_NONE || offset == at->committed_offset)
            continue;
        char text[CHECKPOINTS_TEXT_BYTES];
        checkpoints_format(&at->checkpoints, text);
        rd_kafka_topic_partition_t *commit =
            rd_kafka_topic_partition_list_add(list, at->topic->name, at->number);
        commit->offset = offset;
        commit->metadata_size = strlen(text);
        commit->metadata =
            memcpy(rd_kafka_mem_malloc(NULL, strlen(text) + 1), text, strlen(text) + 1);
    }
    if (list->cnt > 0 &&
        rd_kafka_commit(inbound->consumer.kafka, list, is_async) == RD_KAFKA_RESP_ERR_NO_ERROR)
        inbound->is_committing |= is_async;
    rd_kafka_topic_partition_list_destroy(list);
}

static void committed(rd_kafka_t *kafka, rd_kafka_resp_err_t error,
                      rd_kafka_topic_partition_list_t *list, void *client)
{
    struct inbound *inbound = ((struct client *)client)->user;
    (void)kafka;
    inbound->is_committing = false;
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) /* librdkafka logs it */
        return;
    for (int i = 0; i < list->cnt; i++) {
        struct partition *partition = partition_find(&inbound->partitions, &list->elems[i]);
        if (partition != NULL && list->elems[i].err == RD_KAFKA_RESP_ERR_NO_ERROR)
            partition->committed_offset = list->elems[i].offset;
    }
}

/* ---- rebalances ---- */

/* Each partition keeps its own queue, so that one can wait while the others continue. */
static void partition_assign(struct inbound *inbound, const rd_kafka_topic_partition_t *assigned)
{
    struct bridge *bridge = inbound->delivery.bridge;
    const struct in_topic *topic = mapping_topic(&bridge->mapping, assigned->topic);
    rd_kafka_queue_t *queue =
        rd_kafka_queue_get_partition(inbound->consumer.kafka, assigned->topic, assigned->partition);
    struct partition *partition = NULL;
    if (topic != NULL && queue != NULL) {
        rd_kafka_queue_forward(queue, NULL);
        queue_watch(inbound, queue);
        partition = partition_new(&inbound->delivery, topic,
                                  &inbound->counts[topic - bridge->mapping.topics],
                                  assigned->partition, queue);
    }
    if (partition == NULL) {
        bridge_fail(bridge, PAWL_E_INTERNAL, "cannot take on a partition that Kafka assigned");
        return;
    }
    pthread_mutex_lock(&inbound->mutex);
    LIST_APPEND(&inbound->partitions, partition, link);
    pthread_mutex_unlock(&inbound->mutex);
}

static void partition_revoke(struct inbound *inbound, const rd_kafka_topic_partition_t *revoked)
{
    struct partition *partition = partition_find(&inbound->partitions, revoked);
    if (partition == NULL)
        return;
    pthread_mutex_lock(&inbound->mutex);
    LIST_REMOVE(&inbound->partitions, partition, link);
    pthread_mutex_unlock(&inbound->mutex);
    partition_free(partition);
}

static void assignment_change(struct inbound *inbound, bool is_assigned,
                              const rd_kafka_topic_partition_list_t *list)
{
    rd_kafka_t *kafka = inbound->consumer.kafka;
    rd_kafka_resp_err_t error;
    if (strcmp(rd_kafka_rebalance_protocol(kafka), "COOPERATIVE") == 0) {
        rd_kafka_error_t *failure = is_assigned ? rd_kafka_incremental_assign(kafka, list)
                                                : rd_kafka_incremental_unassign(kafka, list);
        error = rd_kafka_error_code(failure);
        rd_kafka_error_destroy(failure);
    } else {
        error = rd_kafka_assign(kafka, is_assigned ? list : NULL);
    }
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR)
        bridge_fail(inbound->delivery.bridge, PAWL_E_IO, rd_kafka_err2str(error));
}

/* The next owner repeats the records after the committed offset, and pawl recognizes their IDs. */
static void rebalanced(rd_kafka_t *kafka, rd_kafka_resp_err_t event,
                       rd_kafka_topic_partition_list_t *list, void *client)
{
    struct inbound *inbound = ((struct client *)client)->user;
    const bool is_assigned = event == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
    if (!is_assigned && !rd_kafka_assignment_lost(kafka))
        offsets_commit(inbound, false);
    for (int i = 0; i < list->cnt; i++) {
        partition_revoke(inbound, &list->elems[i]);
        if (is_assigned)
            partition_assign(inbound, &list->elems[i]);
    }
    assignment_change(inbound, is_assigned, list);
    bridge_log(inbound->delivery.bridge, "info", "partitions %s: %d",
               is_assigned ? "assigned" : "revoked", list->cnt);
}

/* ---- the loop ---- */

static void events_wait(struct inbound *inbound, int wait_ms)
{
    struct pollfd fds[] = {{pawl_loop_fd(inbound->loop), POLLIN, 0}, {inbound->wake_fd, POLLIN, 0}};
    eventfd_t count;
    const int loop_ms = pawl_loop_prepare(inbound->loop);
    (void)poll(fds, 2, loop_ms >= 0 && loop_ms < wait_ms ? loop_ms : wait_ms);
    if (fds[1].revents != 0)
        (void)eventfd_read(inbound->wake_fd, &count);
    pawl_loop_run(inbound->loop);
    rd_kafka_poll(inbound->delivery.producer.kafka, 0);
}

/* Records arrive on the partitions' own queues, so this one has only callbacks and errors. */
static void group_serve(struct inbound *inbound)
{
    struct bridge *bridge = inbound->delivery.bridge;
    for (rd_kafka_message_t *event; (event = rd_kafka_consumer_poll(inbound->consumer.kafka, 0));) {
        if (event->err == RD_KAFKA_RESP_ERR_NO_ERROR)
            bridge_fail(bridge, PAWL_E_INTERNAL, "a record arrived outside its partition's queue");
        else if (event->err == RD_KAFKA_RESP_ERR__FATAL)
            bridge_fail(bridge, PAWL_E_IO, rd_kafka_message_errstr(event));
        else
            bridge_log(bridge, "warn", "%s", rd_kafka_message_errstr(event));
        rd_kafka_message_destroy(event);
    }
}

/* Returns how long the loop may wait. */
static int partitions_advance(struct inbound *inbound, uint64_t now_ms)
{
    uint64_t wait_ms = TICK_MS;
    bool is_any_held = false;
    for (struct partition *at = inbound->partitions.first; at != NULL; at = at->link.next) {
        if (partition_advance(at, now_ms))
            wait_ms = 0;
        if (at->window.resume_ms > now_ms && at->window.resume_ms - now_ms < wait_ms)
            wait_ms = at->window.resume_ms - now_ms;
        is_any_held |= at->held != NULL;
    }
    inbound->delivery.is_any_held = is_any_held;
    return (int)wait_ms;
}

static bool has_records_in_flight(const struct inbound *inbound)
{
    for (const struct partition *at = inbound->partitions.first; at != NULL; at = at->link.next)
        if (at->window.flight_count > 0)
            return true;
    return false;
}

void *inbound_run(void *self)
{
    struct inbound *inbound = self;
    uint64_t commit_ms = 0;
    while (!inbound->delivery.bridge->is_stopping) {
        group_serve(inbound);
        const uint64_t now_ms = clock_monotonic_ms();
        restore_watch_advance(&inbound->restore_watch, now_ms);
        recreation_watch_advance(&inbound->recreation_watch, &inbound->partitions, now_ms);
        const int wait_ms = partitions_advance(inbound, now_ms);
        if (now_ms >= commit_ms && !inbound->is_committing) {
            offsets_commit(inbound, true);
            commit_ms = now_ms + COMMIT_MS;
        }
        events_wait(inbound, wait_ms);
    }
    const uint64_t deadline_ms = clock_monotonic_ms() + DRAIN_MS;
    while (has_records_in_flight(inbound) && clock_monotonic_ms() < deadline_ms)
        events_wait(inbound, TICK_MS);
    offsets_commit(inbound, false);
    rd_kafka_consumer_close(inbound->consumer.kafka);
    return NULL;
}

static enum pawl_error topics_subscribe(struct inbound *inbound, struct pawl_diag *diag)
{
    const struct mapping *mapping = &inbound->delivery.bridge->mapping;
    rd_kafka_queue_t *queues[] = {rd_kafka_queue_get_consumer(inbound->consumer.kafka),
                                  rd_kafka_queue_get_main(inbound->delivery.producer.kafka)};
    for (size_t i = 0; i < 2; i++) {
        queue_watch(inbound, queues[i]);
        rd_kafka_queue_destroy(queues[i]);
    }
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(0);
    for (size_t i = 0; i < mapping->topic_count; i++)
        rd_kafka_topic_partition_list_add(list, mapping->topics[i].name, RD_KAFKA_PARTITION_UA);
    const rd_kafka_resp_err_t error = rd_kafka_subscribe(inbound->consumer.kafka, list);
    rd_kafka_topic_partition_list_destroy(list);
    return error == RD_KAFKA_RESP_ERR_NO_ERROR
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_IO, "cannot subscribe: %s", rd_kafka_err2str(error));
}

enum pawl_error inbound_open(struct inbound *inbound, struct bridge *bridge, struct pawl *blocking,
                             struct pawl_diag *diag)
{
    const struct consumer_options consumer = {bridge->mapping.name, NULL, rebalanced, committed};
    struct pawl_options options = bridge->options;
    *inbound = (struct inbound){
        .delivery = {.bridge = bridge,
                     .producer = {.bridge = bridge, .delivered = dead_letter_delivered}},
        .consumer = {.bridge = bridge, .user = inbound},
        .restore_watch = {.delivery = &inbound->delivery,
                          .partitions = &inbound->partitions,
                          .blocking = blocking},
        .wake_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC),
        .counts = arena_array(&bridge->mapping.arena, bridge->mapping.topic_count,
                              sizeof *inbound->counts),
        .mutex = PTHREAD_MUTEX_INITIALIZER};
    if (inbound->wake_fd < 0 || inbound->counts == NULL)
        return PAWL_E_NO_MEMORY;
    if (bridge->mapping.registry.url != NULL)
        TRY(registry_open(&inbound->registry, &bridge->mapping.registry, &bridge->mapping.schemas,
                          diag));
    TRY(pawl_loop_new(&inbound->loop, diag));
    options.loop = inbound->loop;
    TRY(handle_open_raw(&options, &inbound->delivery.pawl, diag));
    TRY(producer_open(&inbound->delivery.producer, true, diag));
    TRY(consumer_open(&inbound->consumer, &consumer, diag));
    inbound->delivery.consumer = inbound->consumer.kafka;
    return topics_subscribe(inbound, diag);
}

/* ---- metrics ---- */

void inbound_probe(struct inbound *inbound, rd_kafka_t *kafka, int timeout_ms)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(0);
    pthread_mutex_lock(&inbound->mutex);
    for (const struct partition *at = inbound->partitions.first; at != NULL; at = at->link.next)
        rd_kafka_topic_partition_list_add(list, at->topic->name, at->number)->offset =
            RD_KAFKA_OFFSET_END;
    pthread_mutex_unlock(&inbound->mutex);
    const bool is_answered = list->cnt > 0 && rd_kafka_offsets_for_times(kafka, list, timeout_ms) ==
                                                  RD_KAFKA_RESP_ERR_NO_ERROR;
    pthread_mutex_lock(&inbound->mutex);
    for (int i = 0; is_answered && i < list->cnt; i++) {
        struct partition *partition = partition_find(&inbound->partitions, &list->elems[i]);
        if (partition != NULL && list->elems[i].err == RD_KAFKA_RESP_ERR_NO_ERROR)
            partition->end_offset = list->elems[i].offset;
    }
    pthread_mutex_unlock(&inbound->mutex);
    rd_kafka_topic_partition_list_destroy(list);
    recreation_watch_ask(&inbound->recreation_watch, kafka);
}

static double lag_of(const struct inbound *inbound, const struct partition *partition)
{
    const int64_t position = partition->position, probed = partition->end_offset;
    int64_t low, high = 0;
    rd_kafka_get_watermark_offsets(inbound->consumer.kafka, partition->topic->name,
                                   partition->number, &low, &high);
    high = high > probed ? high : probed;
    return high > position ? (double)(high - position) : 0;
}

static void partitions_write(struct inbound *inbound, struct buffer *out)
{
    static const char *const families[][2] = {
        {"pawl_kafka_consumer_lag",
         "Offsets between the first unfinished record and the partition's end"},
        {"pawl_kafka_offset", "The offset of the first unfinished record"},
        {"pawl_kafka_partition_paused", "1 while the partition waits for pawl, Kafka or a schema"},
        {"pawl_kafka_partition_stopped", "1 if the partition needs an operator"},
        {"pawl_kafka_signals_waiting", "Signals that wait for their workflow to start"}};
    char number[16];
    for (size_t f = 0; f < sizeof families / sizeof *families; f++) {
        prometheus_family(out, families[f][0], "gauge", families[f][1]);
        for (const struct partition *at = inbound->partitions.first; at; at = at->link.next) {
            const int64_t position = at->position;
            const double values[] = {position >= 0 ? lag_of(inbound, at) : -1, (double)position,
                                     at->is_paused, at->is_stopped, (double)at->waiting_count};
            snprintf(number, sizeof number, "%d", at->number);
            if (values[f] >= 0)
                prometheus_sample(out, families[f][0],
                                  LABELS("topic", at->topic->name, "partition", number), values[f]);
        }
    }
}

static uint64_t known_count(const struct inbound *inbound, const struct in_topic *topic)
{
    uint64_t count = 0;
    for (const struct partition *at = inbound->partitions.first; at != NULL; at = at->link.next)
        count += at->topic == topic && at->position >= 0;
    return count;
}

static void topics_write(struct inbound *inbound, struct buffer *out)
{
    static const char *const families[][2] = {
        {"pawl_kafka_partitions", "Partitions that this replica has and whose offset it knows"},
        {"pawl_kafka_records_total", "Records that pawl acknowledged, including redeliveries"},
        {"pawl_kafka_skipped_total", "Records that matched no rule"},
        {"pawl_kafka_dead_letters_total", "Records written to the dead-letter topic"},
        {"pawl_kafka_retries_total", "Attempts that paused a partition"},
        {"pawl_kafka_offset_resets_total", "Times that Kafka moved a partition's offset back"},
        {"pawl_kafka_expired_total", "Offsets that were lost to the topic's retention"},
        {"pawl_kafka_rewinds_total", "Partitions that were rewound after a restore of pawl"}};
    const struct mapping *mapping = &inbound->delivery.bridge->mapping;
    for (size_t f = 0; f < sizeof families / sizeof *families; f++) {
        prometheus_family(out, families[f][0], f == 0 ? "gauge" : "counter", families[f][1]);
        for (size_t i = 0; i < mapping->topic_count; i++) {
            const struct topic_counts *counts = &inbound->counts[i];
            const uint64_t values[] = {known_count(inbound, &mapping->topics[i]),
                                       counts->applied,
                                       counts->skipped,
                                       counts->dead_letters,
                                       counts->retries,
                                       counts->resets,
                                       counts->expired,
                                       counts->rewinds};
            prometheus_sample(out, families[f][0], LABELS("topic", mapping->topics[i].name),
                              (double)values[f]);
        }
    }
}

void inbound_metrics_write(struct inbound *inbound, struct buffer *out)
{
    pthread_mutex_lock(&inbound->mutex);
    partitions_write(inbound, out);
    topics_write(inbound, out);
    prometheus_single(out, "pawl_kafka_registry_errors_total", "counter",
                      "Failed attempts to fetch a schema", NULL,
                      (double)inbound->registry.error_count);
    pthread_mutex_unlock(&inbound->mutex);
}

bool inbound_is_ready(struct inbound *inbound, struct pawl_diag *problem_out)
{
    pthread_mutex_lock(&inbound->mutex);
    const struct partition *at = inbound->partitions.first;
    while (at != NULL && !at->is_stopped && !at->is_registry_failing)
        at = at->link.next;
    if (at != NULL)
        *problem_out = at->is_stopped ? at->problem : registry_problem(&inbound->registry);
    pthread_mutex_unlock(&inbound->mutex);
    return at == NULL;
}
