#include "programs/kafka/restore.h"

#include <stdio.h>

#include "proto/base/limits.h"
#include "runtime/clock.h"

enum { ASK_MS = 1000, KAFKA_TIMEOUT_MS = 5000, LOG_MS = 30000 };

static int64_t now_s(void)
{
    return (int64_t)(clock_wall_ms() / 1000);
}

static struct bytes page_of(const struct pawl_answer *answer)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return bytes_of(data, size);
}

static void pause_log(struct restore_watch *watch, const char *failure, const char *detail)
{
    const uint64_t now_ms = clock_monotonic_ms();
    if (now_ms < watch->quiet_until_ms)
        return;
    watch->quiet_until_ms = now_ms + LOG_MS;
    bridge_log(watch->delivery->bridge, "warn", "partitions are paused: cannot %s: %s", failure,
               detail);
}

static const char *detail_of(const struct pawl_answer *answer)
{
    const char *detail = pawl_answer_detail(answer);
    return detail[0] != '\0' ? detail : pawl_error_text(pawl_answer_error(answer));
}

/* ---- Kafka ---- */

static rd_kafka_topic_partition_list_t *phase_list(const struct restore_watch *watch,
                                                   enum partition_phase phase)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(0);
    for (const struct partition *at = watch->partitions->first; at != NULL; at = at->link.next)
        if (at->phase == phase)
            rd_kafka_topic_partition_list_add(list, at->topic->name, at->number)->offset =
                at->window.done_offset;
    return list;
}

/* Loads the committed offsets of new partitions, or moves the consumer for rewound ones. Returns
 * false if one of them has to try again. */
static bool phase_finish(struct restore_watch *watch, enum partition_phase phase)
{
    rd_kafka_t *kafka = watch->delivery->consumer;
    rd_kafka_topic_partition_list_t *list = phase_list(watch, phase);
    rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
    if (list->cnt > 0 && phase == PHASE_LOADING) {
        error = rd_kafka_committed(kafka, list, KAFKA_TIMEOUT_MS);
    } else if (list->cnt > 0) {
        rd_kafka_error_t *failure = rd_kafka_seek_partitions(kafka, list, KAFKA_TIMEOUT_MS);
        error = rd_kafka_error_code(failure);
        rd_kafka_error_destroy(failure);
    }
    const bool is_answered = error == RD_KAFKA_RESP_ERR_NO_ERROR;
    for (int i = 0; is_answered && i < list->cnt; i++) {
        const rd_kafka_topic_partition_t *result = &list->elems[i];
        struct partition *partition = partition_find(watch->partitions, result);
        if (result->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
            error = result->err;
            continue;
        }
        if (phase == PHASE_LOADING && result->offset >= 0) {
            partition_reset(partition, result->offset);
            partition->position = partition->committed_offset = result->offset;
            checkpoints_parse(bytes_of(result->metadata, result->metadata_size),
                              &partition->checkpoints);
        }
        partition->phase = PHASE_UNVERIFIED;
        watch->ask_ms = 0;
    }
    rd_kafka_topic_partition_list_destroy(list);
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR)
        pause_log(watch, phase == PHASE_LOADING ? "read their offsets" : "rewind them",
                  rd_kafka_err2str(error));
    return error == RD_KAFKA_RESP_ERR_NO_ERROR;
}

/* ---- the end of a former cluster ---- */

static const struct checkpoint *candidate_of(const struct partition *partition)
{
    const size_t count = partition->candidate_count;
    return count > 0 ? &partition->checkpoints.at[count - 1] : NULL;
}

static void partition_rewind(struct partition *partition, struct checkpoint checkpoint)
{
    if (checkpoint.offset < partition->taken_offset) {
        partition->counts->rewinds++;
        bridge_log(partition->delivery->bridge, "warn",
                   "pawl was restored from a backup; reading partition %d of %s again from offset "
                   "%lld",
                   partition->number, partition->topic->name, (long long)checkpoint.offset);
    }
    partition_reset(partition, checkpoint.offset);
    partition->checkpoints.count = partition->candidate_count;
    checkpoint.position = partition->delivery->position;
    (void)checkpoints_note(&partition->checkpoints, checkpoint);
    partition->phase = partition->is_stopped ? PHASE_UNVERIFIED : PHASE_SEEKING;
}

static void partition_abandon(struct partition *partition, const char *reason)
{
    partition->phase = PHASE_UNRESOLVED;
    partition_stop(partition, reason);
}

/* The earlier checkpoints stay, because their cluster may still be restored. */
static void partition_adopt(struct partition *partition)
{
    const struct checkpoint first = {
        {partition->delivery->position.cluster, 0}, partition->position, now_s()};
    bridge_log(partition->delivery->bridge, "warn",
               "partition %d of %s was read into another pawl cluster; continuing at offset %lld",
               partition->number, partition->topic->name, (long long)first.offset);
    (void)checkpoints_note(&partition->checkpoints, first);
    partition->committed_offset = WINDOW_OFFSET_NONE;
    partition->phase = PHASE_UNVERIFIED;
}

/* Returns how long pawl keeps the request ID of every record of the topic. */
static uint64_t horizon_of(const struct in_topic *topic, uint64_t dedup_ms)
{
    uint64_t horizon_ms = REQUEST_HORIZON_MS;
    for (size_t i = 0; i < topic->rule_count && dedup_ms != 0; i++) {
        const struct in_rule *rule = &topic->rules[i];
        const uint64_t kept_ms = (rule->ttl_ms != 0 ? rule->ttl_ms : EVENT_KEPT_MS) + dedup_ms;
        if (rule->action == ACTION_EVENT && kept_ms < horizon_ms)
            horizon_ms = kept_ms;
    }
    return horizon_ms;
}

/* Returns false if the partitions have to try again. */
static bool dedup_read(struct restore_watch *watch)
{
    struct pawl_answer *answer = NULL;
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error = pawl_quotas(
        watch->blocking, watch->delivery->bridge->options.namespace_name, &answer, &diag);
    struct bytes quota = {NULL, 0};
    int64_t dedup_ms = 0;
    if (error == PAWL_OK) {
        struct node_elements quotas = node_elements_of(value_member(page_of(answer), "quotas"));
        (void)node_element_next(&quotas, &quota);
    }
    const bool is_set = quota.size > 0 &&
                        value_integer(value_member(quota, "dedupMs"), &dedup_ms) &&
                        ((uint64_t)dedup_ms != EVENT_ID_KEPT_MS ||
                         value_map_is_true(quota, BYTES_LITERAL("isDedupSet")));
    watch->dedup_ms = is_set ? (uint64_t)dedup_ms : 0;
    pawl_answer_free(answer);
    if (error == PAWL_OK || error == PAWL_E_FORBIDDEN) /* the feed needs the same permission */
        return true;
    pause_log(watch, "read the namespace's quota", diag.text);
    return false;
}

/* `end.index` is negative if this cluster has no part of that one's log. */
static void partition_trace(struct partition *partition, struct log_position end, uint64_t dedup_ms)
{
    const uint64_t horizon_ms = horizon_of(partition->topic, dedup_ms);
    partition->is_restored |= end.index >= 0;
    partition->candidate_count =
        checkpoints_until(&partition->checkpoints, partition->candidate_count, end);
    const struct checkpoint *last = candidate_of(partition);
    if (last != NULL && !id128_equal(last->position.cluster, end.cluster) &&
        !id128_equal(last->position.cluster, partition->delivery->position.cluster))
        return; /* the next question is about its cluster */
    if (last == NULL && !partition->is_restored) {
        partition_adopt(partition);
    } else if (last != NULL && (last->offset >= partition->taken_offset ||
                                checkpoint_is_repeatable(last, now_s(), horizon_ms))) {
        partition_rewind(partition, *last);
    } else {
        partition_abandon(
            partition,
            horizon_ms < REQUEST_HORIZON_MS
                ? "pawl was restored from a backup, and with the namespace's dedup setting a "
                  "rewind could publish events twice; stop the bridge, and reset the offsets of "
                  "its consumer group"
                : "pawl was restored from a backup that is too old for an automatic rewind; "
                  "stop the bridge, and reset the offsets of its consumer group");
    }
}

static void end_answered(struct pawl_answer *answer, void *user)
{
    struct restore_watch *watch = user;
    const enum pawl_error error = pawl_answer_error(answer);
    struct log_position end = {watch->former, -1};
    const bool is_known =
        error == PAWL_E_WRONG_CLUSTER ||
        (error == PAWL_OK && value_integer(value_member(page_of(answer), "setBackTo"), &end.index));
    watch->is_asking = false;
    if (!is_known && error != PAWL_E_FORBIDDEN)
        pause_log(watch, "ask pawl about a restore", detail_of(answer));
    for (struct partition *at = watch->partitions->first; at != NULL; at = at->link.next) {
        if (at->phase != PHASE_TRACING)
            continue;
        if (error == PAWL_E_FORBIDDEN)
            partition_abandon(at, "pawl was restored or replaced, and a rewind needs the "
                                  "permission read; restart the bridge with a credential that has "
                                  "it, or reset the offsets of its consumer group");
        else if (!is_known)
            at->phase = PHASE_UNVERIFIED;
        else if (id128_equal(candidate_of(at)->position.cluster, end.cluster))
            partition_trace(at, end, watch->dedup_ms);
    }
}

/* ---- the current position ---- */

static void partition_verify(struct partition *partition, struct log_position position)
{
    const struct checkpoint *newest = checkpoints_newest(&partition->checkpoints);
    const struct checkpoint now = {position, partition->asked_offset, now_s()};
    if (newest != NULL && !id128_equal(newest->position.cluster, position.cluster)) {
        partition->phase = PHASE_TRACING;
        partition->candidate_count = partition->checkpoints.count;
        partition->is_restored = false;
        return;
    }
    partition->phase = PHASE_READING;
    if (now.offset >= 0 && checkpoints_note(&partition->checkpoints, now))
        partition->committed_offset = WINDOW_OFFSET_NONE;
}

static void position_found(struct restore_watch *watch, struct log_position position)
{
    watch->delivery->position = position;
    for (struct partition *at = watch->partitions->first; at != NULL; at = at->link.next) {
        if (at->is_asked)
            partition_verify(at, position);
        at->is_asked = false;
    }
}

/* A restore follows an outage, and new records should not overtake the lost ones. */
static void position_failed(struct restore_watch *watch, enum pawl_error error, const char *detail)
{
    if (error == PAWL_E_WRONG_CLUSTER)
        bridge_fail(watch->delivery->bridge, error, detail);
    for (struct partition *at = watch->partitions->first; at != NULL; at = at->link.next) {
        if (error != PAWL_E_BUSY && at->phase == PHASE_READING)
            at->phase = PHASE_UNVERIFIED;
        if (at->phase == PHASE_UNVERIFIED)
            pause_log(watch, "read the position of pawl's log", detail);
    }
}

static void position_answered(struct pawl_answer *answer, void *user)
{
    struct restore_watch *watch = user;
    const enum pawl_error error = pawl_answer_error(answer);
    struct log_position position;
    watch->is_asking = false;
    if (error == PAWL_E_FORBIDDEN) {
        watch->is_feed_forbidden = true;
        watch->ask_ms = 0;
    } else if (error == PAWL_OK &&
               log_position_parse(value_map_string(page_of(answer), BYTES_LITERAL("next")),
                                  &position)) {
        position_found(watch, position);
    } else {
        position_failed(watch, error, detail_of(answer));
    }
}

/* Any credential can get the position in two steps: the leader's index, and then the cluster. */
static void index_answered(struct pawl_answer *answer, void *user)
{
    struct restore_watch *watch = user;
    watch->is_asking = false;
    if (pawl_answer_error(answer) == PAWL_OK)
        watch->index = (int64_t)pawl_answer_index(answer);
    else
        position_failed(watch, pawl_answer_error(answer), detail_of(answer));
}

static void cluster_read(struct restore_watch *watch)
{
    struct log_position position = {.index = watch->index};
    struct pawl_answer *answer = NULL;
    struct pawl_diag diag = {.text = "the node has no cluster"};
    const enum pawl_error error = pawl_status(watch->blocking, &answer, &diag);
    watch->index = 0;
    if (error == PAWL_OK &&
        id128_parse(value_map_string(page_of(answer), BYTES_LITERAL("cluster")), &position.cluster))
        position_found(watch, position);
    else
        position_failed(watch, error, diag.text);
    pawl_answer_free(answer);
}

static void feed_ask(struct restore_watch *watch, const char *after, pawl_answered answered)
{
    /* The events are not needed, so the type is a rare one. */
    const struct pawl_events events = {
        .size = sizeof events, .after = after, .types = "incident-raised"};
    watch->is_asking =
        pawl_events_async(watch->delivery->pawl, &events, answered, watch, NULL) == PAWL_OK;
}

static void tracing_postpone(struct restore_watch *watch)
{
    for (struct partition *at = watch->partitions->first; at != NULL; at = at->link.next)
        if (at->phase == PHASE_TRACING)
            at->phase = PHASE_UNVERIFIED;
}

static void question_ask(struct restore_watch *watch, uint64_t now_ms)
{
    char cursor[64], cluster[37];
    for (struct partition *at = watch->partitions->first; at != NULL; at = at->link.next) {
        if (at->phase != PHASE_TRACING)
            continue;
        if (!dedup_read(watch)) {
            tracing_postpone(watch);
            return;
        }
        watch->former = candidate_of(at)->position.cluster;
        id128_format(watch->former, cluster);
        snprintf(cursor, sizeof cursor, "%lld-%s", (long long)INT64_MAX, cluster);
        feed_ask(watch, cursor, end_answered);
        return;
    }
    if (now_ms < watch->ask_ms || watch->partitions->first == NULL)
        return;
    watch->ask_ms = now_ms + ASK_MS;
    for (struct partition *at = watch->partitions->first; at != NULL; at = at->link.next) {
        at->is_asked = at->phase == PHASE_UNVERIFIED || at->phase == PHASE_READING;
        at->asked_offset = at->position;
    }
    if (watch->is_feed_forbidden)
        watch->is_asking =
            pawl_whoami_async(watch->delivery->pawl, watch->delivery->bridge->options.timeout_ms,
                              index_answered, watch, NULL) == PAWL_OK;
    else
        feed_ask(watch, "now", position_answered);
}

void restore_watch_advance(struct restore_watch *watch, uint64_t now_ms)
{
    if (watch->index > 0)
        cluster_read(watch);
    if (now_ms >= watch->retry_ms) {
        const bool are_loaded = phase_finish(watch, PHASE_LOADING);
        if (!phase_finish(watch, PHASE_SEEKING) || !are_loaded)
            watch->retry_ms = clock_monotonic_ms() + ASK_MS;
    }
    if (!watch->is_asking)
        question_ask(watch, now_ms);
}
