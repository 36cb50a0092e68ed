#include "programs/kafka/outbound.h"

#include <stdio.h>

#include "programs/common/shell/session.h"
#include "programs/kafka/records/cloudevent.h"
#include "programs/kafka/records/page.h"
#include "proto/base/failpoint.h"
#include "runtime/clock.h"
#include "runtime/prometheus.h"

enum { TICK_MS = 100, STORE_MS = 1000, RETRY_MS = 1000, STALL_MS = 5000, FLUSH_MS = 3000 };

/* ---- the cursor ---- */

#define NAMES_HEADER "pawl_names"

static void cursor_store(struct outbound *outbound, const char *cursor)
{
    struct header names = {NAMES_HEADER, BYTES_LITERAL("standard")};
    const struct message message = {.topic = outbound->bridge->mapping.cursor_topic,
                                    .key = bytes_string(outbound->bridge->mapping.name),
                                    .value = bytes_string(cursor),
                                    .headers = &names,
                                    .header_count = 1};
    outbound->store_ms = clock_monotonic_ms() + STORE_MS;
    if ((strcmp(cursor, outbound->stored) == 0 && !outbound->is_cursor_old) ||
        producer_send(&outbound->producer, &message, 0, NULL) != RD_KAFKA_RESP_ERR_NO_ERROR)
        return;

    snprintf(outbound->stored, sizeof outbound->stored, "%s", cursor);
    outbound->is_cursor_old = false;
}

/* An operator writes `now` or a bare index, whereas the cursor of a bridge names its cluster. */
static bool is_of_earlier_release(const rd_kafka_message_t *record, const char *cursor)
{
    rd_kafka_headers_t *headers;
    const void *value;
    size_t size;
    return strchr(cursor, '-') != NULL &&
           (rd_kafka_message_headers(record, &headers) != RD_KAFKA_RESP_ERR_NO_ERROR ||
            rd_kafka_header_get_last(headers, NAMES_HEADER, &value, &size) !=
                RD_KAFKA_RESP_ERR_NO_ERROR);
}

static void cursor_load(struct outbound *outbound, const rd_kafka_message_t *record)
{
    struct bridge *bridge = outbound->bridge;
    const struct bytes key = bytes_of(record->key, record->key_len);
    struct pawl_diag diag;
    if (record->len < sizeof outbound->stored &&
        bytes_equal(key, bytes_string(bridge->mapping.name))) {
        snprintf(outbound->stored, sizeof outbound->stored, "%.*s", (int)record->len,
                 record->len > 0 ? (const char *)record->payload : "");
        outbound->is_cursor_old = is_of_earlier_release(record, outbound->stored);
        return;
    }
    (void)diag_fail(&diag, PAWL_OK,
                    "the last record of %s is not a cursor with the key %s; give each mapping its "
                    "own cursorTopic",
                    bridge->mapping.cursor_topic, bridge->mapping.name);
    bridge_fail(bridge, PAWL_E_CONFLICT, diag.text);
}

static void corruption_fail(struct bridge *bridge, const rd_kafka_message_t *event)
{
    struct pawl_diag diag;
    (void)diag_fail(&diag, PAWL_OK, "the cursor in %s is corrupt: %s; write a new cursor",
                    bridge->mapping.cursor_topic, rd_kafka_message_errstr(event));
    bridge_fail(bridge, PAWL_E_CORRUPT, diag.text);
}

static void loading_end(struct outbound *outbound, int64_t end_offset)
{
    const bool has_cursor = outbound->stored[0] != '\0';
    if (outbound->is_cursor_old && !outbound->bridge->states_standard_names) {
        bridge_fail(outbound->bridge, PAWL_E_CONFLICT,
                    "an earlier release has exported these topics, by default with legacy names; "
                    "nothing more was exported; rename the fields in their consumers as the "
                    "changelog lists, and then pass --names standard");
        return;
    }

    outbound->role = ROLE_EXPORTING;
    if (!has_cursor && end_offset > 0)
        bridge_log(outbound->bridge, "warn", "%s has lost its cursor; set cleanup.policy=compact",
                   outbound->bridge->mapping.cursor_topic);
    bridge_log(outbound->bridge, "info", "exporting the event feed from %s",
               has_cursor ? outbound->stored : "its oldest event");
}

/* Returns NULL if the topic now exists, or else the reason, which lives as long as `result`. */
static const char *creation_problem(rd_kafka_event_t *result)
{
    size_t count;
    if (rd_kafka_event_error(result) != RD_KAFKA_RESP_ERR_NO_ERROR)
        return rd_kafka_event_error_string(result);
    const rd_kafka_topic_result_t **topics =
        rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(result), &count);
    const rd_kafka_resp_err_t error =
        count > 0 ? rd_kafka_topic_result_error(topics[0]) : RD_KAFKA_RESP_ERR_UNKNOWN;
    return error == RD_KAFKA_RESP_ERR_NO_ERROR || error == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS
               ? NULL
               : rd_kafka_err2str(error);
}

/* A topic that the broker created on first use would delete the cursor after its retention. */
static void cursor_topic_create(struct outbound *outbound)
{
    const char *name = outbound->bridge->mapping.cursor_topic;
    rd_kafka_NewTopic_t *topic = rd_kafka_NewTopic_new(name, 1, -1, NULL, 0);
    rd_kafka_queue_t *queue = rd_kafka_queue_new(outbound->producer.kafka);
    rd_kafka_NewTopic_set_config(topic, "cleanup.policy", "compact");
    rd_kafka_CreateTopics(outbound->producer.kafka, &topic, 1, NULL, queue);
    rd_kafka_event_t *result = rd_kafka_queue_poll(queue, -1); /* the request has a timeout */
    const char *problem = creation_problem(result);
    if (problem == NULL)
        bridge_log(outbound->bridge, "info", "created the cursor topic %s", name);
    else
        bridge_log(outbound->bridge, "warn",
                   "cannot create the cursor topic %s: %s; nothing is exported until you create it",
                   name, problem);
    rd_kafka_event_destroy(result);
    rd_kafka_queue_destroy(queue);
    rd_kafka_NewTopic_destroy(topic);
}

/* ---- the group ---- */

static void rebalanced(rd_kafka_t *kafka, rd_kafka_resp_err_t event,
                       rd_kafka_topic_partition_list_t *list, void *client)
{
    struct outbound *outbound = ((struct client *)client)->user;
    rd_kafka_topic_partition_t *first =
        rd_kafka_topic_partition_list_find(list, outbound->bridge->mapping.cursor_topic, 0);
    const bool is_assigned = event == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
    rd_kafka_flush(outbound->producer.kafka, FLUSH_MS); /* the next owner reads the cursor */
    outbound->feed.is_stopping = true;
    outbound->role = is_assigned && first != NULL ? ROLE_LOADING : ROLE_STANDBY;
    outbound->has_joined = true;
    outbound->stored[0] = '\0';
    outbound->is_cursor_old = false;
    if (first != NULL)
        first->offset = RD_KAFKA_OFFSET_TAIL(1);
    rd_kafka_assign(kafka, is_assigned ? list : NULL);
}

static void group_serve(struct outbound *outbound, int wait_ms)
{
    for (rd_kafka_message_t *event;
         (event = rd_kafka_consumer_poll(outbound->consumer.kafka, wait_ms)) != NULL; wait_ms = 0) {
        const bool is_loading = outbound->role == ROLE_LOADING && event->partition == 0;
        const bool is_end = event->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
        if (event->err == RD_KAFKA_RESP_ERR__FATAL)
            bridge_fail(outbound->bridge, PAWL_E_IO, rd_kafka_message_errstr(event));
        else if (event->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
            cursor_topic_create(outbound);
        else if (event->err == RD_KAFKA_RESP_ERR__BAD_MSG)
            corruption_fail(outbound->bridge, event);
        else if (event->err != RD_KAFKA_RESP_ERR_NO_ERROR && !is_end)
            bridge_log(outbound->bridge, "warn", "%s", rd_kafka_message_errstr(event));
        else if (is_loading && is_end)
            loading_end(outbound, event->offset);
        else if (is_loading)
            cursor_load(outbound, event);
        rd_kafka_message_destroy(event);
    }
}

/* ---- pages ---- */

/* Each record of a page has one result. It is an error until Kafka acknowledges the record. */
static void delivered(void *user, void *token, const rd_kafka_message_t *report)
{
    struct outbound *outbound = user;
    rd_kafka_resp_err_t *result = token;
    if (result != NULL) {
        *result = report->err;
        outbound->flight_count--;
        outbound->exported_count += report->err == RD_KAFKA_RESP_ERR_NO_ERROR;
    } else if (report->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
        bridge_log(outbound->bridge, "warn", "cannot write the cursor to %s: %s",
                   outbound->bridge->mapping.cursor_topic, rd_kafka_err2str(report->err));
    }
}

static void export_send(struct outbound *outbound, struct export *export,
                        rd_kafka_resp_err_t *result)
{
    struct message message = {.topic = export->topic, .key = export->key};
    if (error_is_too_large(*result) && !export->is_data_omitted) {
        export->is_data_omitted = true;
        bridge_log(outbound->bridge, "warn",
                   "an event of workflow %.*s is too large for %s; sending it without its data",
                   TEXT_OF(export->key), export->topic);
    }
    arena_reset(&outbound->record_arena);
    cloudevent_encode(export->event, export->is_data_omitted, &outbound->record_arena, &message);
    *result = producer_send(&outbound->producer, &message, RD_KAFKA_PARTITION_UA, result);
    if (*result == RD_KAFKA_RESP_ERR_NO_ERROR)
        outbound->flight_count++;
    else if (error_is_too_large(*result) && !export->is_data_omitted)
        export_send(outbound, export, result);
}

static void deliveries_await(struct outbound *outbound)
{
    uint64_t stall_ms = clock_monotonic_ms() + STALL_MS;
    while (outbound->flight_count > 0) {
        rd_kafka_poll(outbound->producer.kafka, TICK_MS);
        group_serve(outbound, 0);
        if (clock_monotonic_ms() < stall_ms)
            continue;
        feed_health_fail(&outbound->feed.health, "Kafka has not acknowledged the exported records");
        stall_ms += STALL_MS;
    }
}

/* Repeats only the records that failed, so that one bad topic does not flood the others. */
static enum pawl_error exports_deliver(struct outbound *outbound, struct exports *exports)
{
    rd_kafka_resp_err_t *results =
        arena_array(&outbound->page_arena, exports->count + 1, sizeof *results);
    struct pawl_diag diag;
    if (results == NULL)
        return PAWL_E_NO_MEMORY;
    for (bool is_first = true; !outbound->feed.is_stopping; is_first = false) {
        size_t failed = 0;
        for (size_t i = 0; i < exports->count; i++)
            if (is_first || results[i] != RD_KAFKA_RESP_ERR_NO_ERROR)
                export_send(outbound, &exports->at[i], &results[i]);
        deliveries_await(outbound);
        while (failed < exports->count && results[failed] == RD_KAFKA_RESP_ERR_NO_ERROR)
            failed++;
        if (failed == exports->count)
            return PAWL_OK;
        if (error_is_too_large(results[failed]) && !exports->at[failed].is_data_omitted)
            continue;
        (void)diag_fail(&diag, PAWL_OK, "cannot write to %s: %s", exports->at[failed].topic,
                        rd_kafka_err2str(results[failed]));
        feed_health_fail(&outbound->feed.health, diag.text);
        pause_ms(RETRY_MS);
        group_serve(outbound, 0);
    }
    return PAWL_E_CANCELLED;
}

static enum pawl_error page_take(void *user, struct bytes page, const char *next,
                                 struct pawl_diag *diag)
{
    struct outbound *outbound = user;
    struct exports exports;
    (void)diag;
    rd_kafka_poll(outbound->producer.kafka, 0);
    group_serve(outbound, 0);
    arena_reset(&outbound->page_arena);
    TRY(page_export(&outbound->bridge->mapping, outbound->bridge->options.namespace_name, page,
                    outbound->missing_index, &outbound->page_arena, &exports));
    TRY(exports_deliver(outbound, &exports));
    outbound->missing_index = exports.missing_index;
    for (size_t i = 0; i < exports.count; i++)
        outbound->omitted_count += exports.at[i].is_data_omitted;
    if (exports.count > 0)
        FAILPOINT("kafka-exported");
    const bool is_due = exports.count > 0 || clock_monotonic_ms() >= outbound->store_ms;
    if (is_due && outbound->role == ROLE_EXPORTING)
        cursor_store(outbound, next);
    return PAWL_OK;
}

static void feed_export(struct outbound *outbound)
{
    struct pawl_diag diag = {0}, failure;
    memcpy(outbound->feed.cursor, outbound->stored, sizeof outbound->stored);
    outbound->missing_index = 0;
    const enum pawl_error error = feed_follow(&outbound->feed, &diag);
    if (error == PAWL_OK)
        return;
    (void)diag_fail(&failure, error, "cannot read the event feed with the cursor in %s: %s",
                    outbound->bridge->mapping.cursor_topic, diag.text);
    bridge_fail(outbound->bridge, error, failure.text);
}

void *outbound_run(void *self)
{
    struct outbound *outbound = self;
    for (;;) {
        group_serve(outbound, TICK_MS);
        rd_kafka_poll(outbound->producer.kafka, 0);
        outbound->feed.is_stopping = false;
        if (outbound->bridge->is_stopping)
            break;
        if (outbound->role == ROLE_EXPORTING)
            feed_export(outbound);
    }
    rd_kafka_flush(outbound->producer.kafka, FLUSH_MS);
    rd_kafka_consumer_close(outbound->consumer.kafka);
    return NULL;
}

enum pawl_error outbound_open(struct outbound *outbound, struct bridge *bridge, struct pawl *pawl,
                              struct pawl_diag *diag)
{
    char group[NAME_BYTES_MAX + sizeof ".out"];
    snprintf(group, sizeof group, "%s.out", bridge->mapping.name);
    const struct consumer_options consumer = {group,
                                              NAMES("partition.assignment.strategy", "range",
                                                    "auto.offset.reset", "earliest",
                                                    "allow.auto.create.topics", "false"),
                                              rebalanced, NULL};
    *outbound =
        (struct outbound){.bridge = bridge,
                          .consumer = {.bridge = bridge, .user = outbound},
                          .producer = {.bridge = bridge, .user = outbound, .delivered = delivered},
                          .feed = {.pawl = pawl,
                                   .types = bridge->mapping.feed_types,
                                   .page_take = page_take,
                                   .user = outbound}};
    feed_health_init(&outbound->feed.health, "kafka");
    TRY(producer_open(&outbound->producer, true, diag));
    TRY(consumer_open(&outbound->consumer, &consumer, diag));
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, bridge->mapping.cursor_topic, RD_KAFKA_PARTITION_UA);
    const rd_kafka_resp_err_t error = rd_kafka_subscribe(outbound->consumer.kafka, list);
    rd_kafka_topic_partition_list_destroy(list);
    return error == RD_KAFKA_RESP_ERR_NO_ERROR
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_IO, "cannot subscribe: %s", rd_kafka_err2str(error));
}

bool outbound_is_ready(struct outbound *outbound, struct pawl_diag *problem_out)
{
    if (outbound->role == ROLE_EXPORTING)
        return feed_health_is_ready(&outbound->feed.health, problem_out);
    (void)diag_fail(problem_out, PAWL_OK, "waiting for the cursor topic %s and the group %s.out",
                    outbound->bridge->mapping.cursor_topic, outbound->bridge->mapping.name);
    return outbound->has_joined;
}

void outbound_metrics_write(struct outbound *outbound, struct buffer *out)
{
    struct feed_health *health = &outbound->feed.health;
    const bool is_exporting = outbound->role == ROLE_EXPORTING;
    prometheus_single(out, "pawl_kafka_exporting", "gauge",
                      "1 on the replica that exports the event feed", NULL, is_exporting);
    prometheus_single(out, "pawl_kafka_exported_total", "counter",
                      "Exported records that Kafka acknowledged", NULL,
                      (double)outbound->exported_count);
    prometheus_single(out, "pawl_kafka_data_omitted_total", "counter",
                      "Events that were exported without their data", NULL,
                      (double)outbound->omitted_count);
    if (is_exporting)
        feed_health_write(&health, 1, out);
    else
        feed_health_write_counters(health, out);
}
