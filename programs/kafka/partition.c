#include "programs/kafka/partition.h"

#include <stdlib.h>

#include "client/lib/answer.h"
#include "programs/common/shell/print.h"
#include "programs/kafka/records/request.h"
#include "proto/base/failpoint.h"
#include "runtime/clock.h"

enum { PAUSE_LOG_MS = 30000, SCHEMA_POLL_MS = 50 };

struct record {
    struct entry entry;          /* first, so that an entry is its record */
    struct partition *partition; /* NULL: it was revoked while the record was in flight */
    struct message *message;     /* a copy: librdkafka's would keep its whole fetch in memory */
    struct request request;
    enum pawl_error error; /* why it is a dead letter */
    char *reason;
    bool is_shortened; /* the complete dead letter is too large */
};

static void record_free(struct record *record)
{
    free(record->message);
    buffer_done(&record->request.storage);
    free(record->reason);
    free(record);
}

struct partition *partition_new(struct delivery *delivery, const struct in_topic *topic,
                                struct topic_counts *counts, int32_t number,
                                rd_kafka_queue_t *queue)
{
    struct partition *partition = malloc(sizeof *partition);
    if (partition == NULL) {
        rd_kafka_queue_destroy(queue);
        return NULL;
    }
    *partition = (struct partition){.delivery = delivery,
                                    .topic = topic,
                                    .counts = counts,
                                    .number = number,
                                    .queue = queue,
                                    .taken_offset = WINDOW_OFFSET_NONE,
                                    .committed_offset = WINDOW_OFFSET_NONE,
                                    .position = WINDOW_OFFSET_NONE};
    window_init(&partition->window);
    return partition;
}

struct partition *partition_find(const struct partitions *partitions,
                                 const rd_kafka_topic_partition_t *wanted)
{
    struct partition *at = partitions->first;
    while (at && (at->number != wanted->partition || strcmp(at->topic->name, wanted->topic) != 0))
        at = at->link.next;
    return at;
}

void partition_reset(struct partition *partition, int64_t offset)
{
    for (struct entry *entry; (entry = window_abandon(&partition->window)) != NULL;) {
        struct record *record = (struct record *)entry;
        record->partition = NULL;
        if (!entry_is_in_flight(entry))
            record_free(record);
    }
    if (partition->held != NULL)
        record_free(partition->held);
    partition->held = NULL;
    partition->is_registry_failing = false;
    window_init(&partition->window);
    partition->window.done_offset = partition->taken_offset = offset;
    partition->committed_offset = WINDOW_OFFSET_NONE;
}

/* librdkafka keeps a partition paused even over a rebalance. */
static void fetching_set(const struct partition *partition, bool is_on)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, partition->topic->name, partition->number);
    if (is_on)
        rd_kafka_resume_partitions(partition->delivery->consumer, list);
    else
        rd_kafka_pause_partitions(partition->delivery->consumer, list);
    rd_kafka_topic_partition_list_destroy(list);
}

void partition_stop(struct partition *partition, const char *reason)
{
    struct pawl_diag problem;
    (void)diag_fail(&problem, PAWL_OK, "partition %d of %s is stopped: %s", partition->number,
                    partition->topic->name, reason);
    bridge_log(partition->delivery->bridge, "error", "%s", problem.text);
    if (partition->is_stopped)
        return;
    partition->problem = problem;
    partition->is_stopped = true;
    fetching_set(partition, false);
}

void partition_free(struct partition *partition)
{
    partition_reset(partition, WINDOW_OFFSET_NONE);
    if (partition->is_stopped)
        fetching_set(partition, true);
    rd_kafka_queue_io_event_enable(partition->queue, -1, NULL, 0);
    rd_kafka_queue_destroy(partition->queue);
    free(partition);
}

/* ---- outcomes ---- */

static void record_reject(struct record *record, enum pawl_error error, const char *reason)
{
    record->error = error;
    record->reason = strdup(reason[0] != '\0' ? reason : pawl_error_text(error));
}

static void pause_log(const struct record *record, const char *cause, const char *detail)
{
    struct partition *partition = record->partition;
    const uint64_t now_ms = clock_monotonic_ms();
    if (now_ms < partition->quiet_until_ms)
        return;
    partition->quiet_until_ms = now_ms + PAUSE_LOG_MS;
    bridge_log(partition->delivery->bridge, "warn",
               "partition %d of %s is paused at offset %lld: %s%s", partition->number,
               partition->topic->name, (long long)record->entry.offset, cause, detail);
}

static void record_retry(struct record *record, const char *cause, const char *detail)
{
    struct partition *partition = record->partition;
    partition->counts->retries++;
    window_answer(&partition->window, &record->entry, OUTCOME_RETRY, clock_monotonic_ms());
    pause_log(record, cause, detail);
}

static void request_settle(struct record *record, enum pawl_error error, struct reason reason,
                           const char *detail)
{
    struct partition *partition = record->partition;
    const uint64_t now_ms = clock_monotonic_ms();
    enum request_outcome outcome = request_outcome(&record->request, error, reason);
    if (partition->delivery->is_any_held)
        window_hold(&partition->window, now_ms);
    if (outcome == OUTCOME_WAIT &&
        !window_may_wait(&partition->window, &record->entry, record->request.rule->wait_ms, now_ms))
        outcome = OUTCOME_REJECTED;
    if (exit_code_of(error) == EXIT_DENIED || error == PAWL_E_WRONG_CLUSTER)
        bridge_fail(partition->delivery->bridge, error, detail);
    if (outcome == OUTCOME_RETRY) {
        const char *doubt = request_doubt(&record->request, error, reason);
        detail = doubt != NULL ? doubt : detail;
        record_retry(record, "", detail[0] != '\0' ? detail : pawl_error_text(error));
        return;
    }
    if (outcome == OUTCOME_REJECTED)
        record_reject(record, error, detail);
    else if (outcome == OUTCOME_ACKNOWLEDGED)
        partition->counts->applied++;
    window_answer(&partition->window, &record->entry, outcome, now_ms);
}

static void request_answered(struct pawl_answer *answer, void *user)
{
    struct record *record = user;
    FAILPOINT("kafka-answered");
    if (record->partition == NULL)
        record_free(record);
    else
        request_settle(record, pawl_answer_error(answer), answer_reason(answer),
                       pawl_answer_detail(answer));
}

/* A record without a rule has failed in a condition, or could not be decoded. */
static const char *reason_to_log(const struct record *record)
{
    const bool is_decoded = record->request.rule != NULL || record->error == PAWL_E_EXPRESSION;
    if (is_decoded && request_error_can_quote(record->error))
        return "its header pawl_reason has the cause";
    return record->reason != NULL ? record->reason : "";
}

static void dead_letter_settle(struct record *record, rd_kafka_resp_err_t error)
{
    struct partition *partition = record->partition;
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
        record->is_shortened |= error_is_too_large(error);
        record_retry(record, "cannot write to the dead-letter topic: ", rd_kafka_err2str(error));
        return;
    }
    partition->counts->dead_letters++;
    bridge_log(partition->delivery->bridge, "warn",
               "offset %lld in partition %d of %s went to the dead-letter topic: %s: %s",
               (long long)record->entry.offset, partition->number, partition->topic->name,
               pawl_error_name(record->error), reason_to_log(record));
    window_answer(&partition->window, &record->entry, OUTCOME_ACKNOWLEDGED, clock_monotonic_ms());
}

void dead_letter_delivered(void *user, void *token, const rd_kafka_message_t *report)
{
    struct record *record = token;
    (void)user;
    if (record->partition == NULL)
        record_free(record);
    else
        dead_letter_settle(record, report->err);
}

/* ---- sending ---- */

static void record_send(struct delivery *delivery, struct record *record)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error =
        request_send(delivery->pawl, &record->request, request_answered, record, &diag);
    if (error != PAWL_OK)
        request_settle(record, error, NO_REASON, diag.text);
}

static void dead_letter_send(struct delivery *delivery, struct record *record)
{
    arena_reset(&delivery->scratch);
    struct message message = *record->message;
    dead_letter_make(&message, delivery->bridge->mapping.dead_letter_topic, record->request.id,
                     record->error, record->reason != NULL ? record->reason : "",
                     record->is_shortened, &delivery->scratch);
    FAILPOINT("kafka-dead-letter");
    const rd_kafka_resp_err_t error =
        producer_send(&delivery->producer, &message, RD_KAFKA_PARTITION_UA, record);
    if (error_is_too_large(error) && !record->is_shortened) {
        record->is_shortened = true;
        dead_letter_send(delivery, record);
    } else if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
        dead_letter_settle(record, error);
    }
}

/* ---- consuming ---- */

/* Adds the record to the window, or holds it until its schema is known or its rule is corrected. */
static void record_translate(struct partition *partition, struct record *record)
{
    struct delivery *delivery = partition->delivery;
    struct pawl_diag diag = {0};
    arena_reset(&delivery->scratch);
    const enum pawl_error error =
        request_make(&delivery->bridge->mapping, partition->topic, record->message,
                     &delivery->scratch, &record->request, &diag);
    const bool is_failing = error == PAWL_E_NOT_READY && diag.text[0] != '\0';
    const bool is_undecided = record->request.is_undecided;
    if (is_failing || is_undecided)
        pause_log(record, "", diag.text);
    partition->is_registry_failing = is_failing;
    partition->held = error == PAWL_E_NOT_READY || is_undecided ? record : NULL;
    if (partition->held != NULL) {
        partition->held_until_ms =
            clock_monotonic_ms() + (is_undecided ? PAUSE_LOG_MS : SCHEMA_POLL_MS);
        return;
    }
    record->entry.bytes = record->message->value.size + record->request.storage.size;
    if (error != PAWL_OK) {
        record_reject(record, error, diag.text);
        record->entry.state = ENTRY_REJECTED;
    } else if (record->request.rule != NULL) {
        request_keys(&record->request, partition->topic, record->message, record->entry.keys);
        record->entry.state = ENTRY_READY;
    } else {
        partition->counts->skipped++;
    }
    window_add(&partition->window, &record->entry);
}

/* Compaction and transactions also leave gaps, but not below the start of the partition. */
static void gap_check(struct partition *partition, int64_t offset)
{
    int64_t low = 0, high;
    rd_kafka_get_watermark_offsets(partition->delivery->consumer, partition->topic->name,
                                   partition->number, &low, &high);
    if (low <= partition->taken_offset)
        return;
    partition->counts->expired += (uint64_t)(offset - partition->taken_offset);
    bridge_log(partition->delivery->bridge, "error",
               "offsets %lld to %lld in partition %d of %s are lost: Kafka deleted records before "
               "the bridge read them",
               (long long)partition->taken_offset, (long long)offset - 1, partition->number,
               partition->topic->name);
}

/* No record precedes the one at `offset`, so every backup has its checkpoint. */
static void checkpoints_restart(struct partition *partition, int64_t offset)
{
    const struct checkpoint first = {
        {partition->delivery->position.cluster, 0}, offset, (int64_t)(clock_wall_ms() / 1000)};

    partition->checkpoints = (struct checkpoints){0};
    if (!id128_is_none(first.position.cluster))
        (void)checkpoints_note(&partition->checkpoints, first);
}

void partition_note_new_log(struct partition *partition, int64_t offset)
{
    partition->counts->resets++;
    bridge_log(partition->delivery->bridge, "warn",
               "partition %d of %s went back from offset %lld to %lld: the topic was recreated or "
               "truncated",
               partition->number, partition->topic->name, (long long)partition->taken_offset,
               (long long)offset);
    partition->timestamp_ms = 0;
    partition->landmark_due_ms = 0;
    checkpoints_restart(partition, offset);
}

static void offset_check(struct partition *partition, int64_t offset)
{
    if (offset < partition->taken_offset)
        partition_note_new_log(partition, offset);
    else if (partition->taken_offset == WINDOW_OFFSET_NONE)
        checkpoints_restart(partition, offset);
    else if (offset > partition->taken_offset)
        gap_check(partition, offset);
}

/* The end of the partition enters the window as a record that is done, so that the committed offset
 * passes transaction markers. */
static enum pawl_error record_add(struct partition *partition, const rd_kafka_message_t *consumed)
{
    const bool is_end = consumed->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
    struct record *record = calloc(1, sizeof *record);
    if (record == NULL)
        return PAWL_E_NO_MEMORY;
    record->partition = partition;
    record->entry = (struct entry){.offset = consumed->offset - is_end, .state = ENTRY_DONE};
    offset_check(partition, consumed->offset);
    partition->taken_offset = record->entry.offset + 1;
    if (is_end) {
        window_add(&partition->window, &record->entry);
        return PAWL_OK;
    }
    arena_reset(&partition->delivery->scratch);
    struct message message = message_of(consumed, &partition->delivery->scratch);
    message.topic = partition->topic->name;
    partition->timestamp_ms = message.timestamp_ms;
    if (message.is_failed || (record->message = message_copy(&message)) == NULL) {
        record_free(record);
        return PAWL_E_NO_MEMORY;
    }
    record_translate(partition, record);
    return PAWL_OK;
}

/* librdkafka skips a batch that it cannot decode, and a later commit would lose the batch. */
static void read_error_handle(struct partition *partition, const rd_kafka_message_t *consumed)
{
    const char *text = rd_kafka_message_errstr(consumed);
    struct pawl_diag reason;
    if (consumed->err == RD_KAFKA_RESP_ERR__BAD_COMPRESSION) {
        (void)diag_fail(&reason, PAWL_OK,
                        "%s; if the batch is large, raise receive.message.max.bytes", text);
        partition_stop(partition, reason.text);
    } else if (consumed->err == RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED ||
               consumed->err == RD_KAFKA_RESP_ERR__BAD_MSG ||
               consumed->err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET) {
        partition_stop(partition, text);
    } else {
        bridge_log(partition->delivery->bridge, "warn", "cannot read partition %d of %s: %s",
                   partition->number, partition->topic->name, text);
    }
}

static bool records_take(struct partition *partition)
{
    struct bridge *bridge = partition->delivery->bridge;
    bool has_taken = false;
    for (rd_kafka_message_t *consumed;
         !bridge->is_stopping && !partition->is_stopped && partition->held == NULL &&
         window_has_room(&partition->window) &&
         (consumed = rd_kafka_consume_queue(partition->queue, 0)) != NULL;
         has_taken = true) {
        if (consumed->err != RD_KAFKA_RESP_ERR_NO_ERROR &&
            consumed->err != RD_KAFKA_RESP_ERR__PARTITION_EOF)
            read_error_handle(partition, consumed);
        else if (record_add(partition, consumed) != PAWL_OK)
            bridge_fail(bridge, PAWL_E_NO_MEMORY, "no memory for a record");
        rd_kafka_message_destroy(consumed);
    }
    return has_taken;
}

void partition_retire(struct partition *partition)
{
    struct window *window = &partition->window;
    for (struct entry *entry; (entry = window_retire(window)) != NULL;)
        record_free((struct record *)entry);
    partition->position = window->count > 0         ? window->entries.first->offset
                          : partition->held != NULL ? partition->held->entry.offset
                                                    : window->done_offset;
    partition->is_paused =
        !partition->is_stopped &&
        (window->backoff_ms != 0 || partition->held != NULL || partition->phase != PHASE_READING);
    partition->waiting_count = window->waiting_count;
}

bool partition_advance(struct partition *partition, uint64_t now_ms)
{
    partition_retire(partition);
    if (partition->phase != PHASE_READING) {
        window_hold(&partition->window, now_ms);
        return false;
    }
    if (partition->delivery->is_any_held)
        window_hold(&partition->window, now_ms);
    if (partition->held != NULL && now_ms >= partition->held_until_ms)
        record_translate(partition, partition->held);
    const bool has_taken = records_take(partition);
    for (struct entry *entry; (entry = window_next(&partition->window, now_ms)) != NULL;) {
        if (entry->state == ENTRY_SENT)
            record_send(partition->delivery, (struct record *)entry);
        else
            dead_letter_send(partition->delivery, (struct record *)entry);
    }
    partition_retire(partition);
    return has_taken && window_has_room(&partition->window);
}
