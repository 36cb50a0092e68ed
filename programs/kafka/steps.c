#include "programs/kafka/steps.h"

#include "client/worker/assignment.h"
#include "programs/common/exec/serving.h"
#include "runtime/prometheus.h"

#define KEY_HEADER "kafka_key"

enum { CONCURRENCY = 512, POLL_MS = 1000 };

static void step_fail(struct steps *steps, struct pawl_task *task, const char *type,
                      const char *detail, enum pawl_effect effect, bool is_final)
{
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .type = type,
                                         .detail = detail,
                                         .is_final = is_final,
                                         .effect = effect,
                                         .is_retryable = !is_final};
    steps->failed_count++;
    (void)pawl_task_fail_as(task, &problem, NULL);
}

static void delivery_fail(struct steps *steps, struct pawl_task *task, const char *topic,
                          rd_kafka_resp_err_t error, bool may_be_written)
{
    const enum pawl_effect effect = may_be_written ? PAWL_EFFECT_UNKNOWN : PAWL_EFFECT_NONE;
    struct pawl_diag diag;
    (void)diag_fail(&diag, PAWL_OK, "cannot publish to the topic %s: %s; the record %s", topic,
                    rd_kafka_err2str(error),
                    may_be_written ? "may have been written" : "was not written");
    if (may_be_written && assignment_is_at_most_once(task))
        step_fail(steps, task, "outcome-unknown", diag.text, effect, true);
    else if (error_is_too_large(error))
        step_fail(steps, task, "validation", diag.text, effect, true);
    else if (error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
        step_fail(steps, task, "authorization", diag.text, effect, true);
    else
        step_fail(steps, task, "communication", diag.text, effect, false);
}

/* librdkafka's status covers only the last attempt, so a timeout counts as unknown. */
static void delivered(void *user, void *token, const rd_kafka_message_t *report)
{
    struct steps *steps = user;
    const char *topic = rd_kafka_topic_name(report->rkt);
    struct buffer output = {0};
    if (report->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
        delivery_fail(steps, token, topic, report->err,
                      report->err == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT ||
                          rd_kafka_message_status(report) != RD_KAFKA_MSG_STATUS_NOT_PERSISTED);
        return;
    }
    steps->published_count++;
    pack_map(&output, 3);
    pack_pair_string(&output, "topic", bytes_string(topic));
    pack_pair_unsigned(&output, "partition", (uint64_t)report->partition);
    pack_text(&output, "offset");
    pack_integer(&output, report->offset);
    const enum pawl_error error = pawl_task_complete_msgpack(token, output.data, output.size, NULL);
    if (error == PAWL_E_INVALID || error == PAWL_E_NO_MEMORY)
        bridge_fail(steps->producer.bridge, PAWL_E_NO_MEMORY, "no memory for the output of a step");
    buffer_done(&output);
}

/* Returns why the bridge cannot serve the call, or NULL. */
static const char *unsupported_find(struct bytes arguments)
{
    const struct bytes protocol = value_map_string(arguments, BYTES_LITERAL("protocol"));
    if (value_member(arguments, "message").size == 0)
        return "pawl kafka only publishes a 'message'; to receive records, map their topic to "
               "events or signals and use 'listen'";
    if (protocol.size > 0 && !word_is(protocol, "kafka"))
        return "pawl kafka serves only the protocol kafka";
    if (value_member(arguments, "authentication").size + value_member(arguments, "secrets").size >
        0)
        return "pawl kafka takes its credentials from its mapping; remove 'authentication' and "
               "secrets from the call";
    return NULL;
}

static void header_default(struct message *message, struct arena *arena, const char *name,
                           const char *value)
{
    if (message_header(message, name).data == NULL)
        message_header_add(message, arena, "", bytes_string(name), bytes_string(value));
}

static void message_fill(struct message *message, struct bytes given, const struct pawl_task *task,
                         struct arena *arena)
{
    const struct bytes payload = value_member(given, "payload");
    struct node_pairs headers = node_pairs_of(value_member(given, "headers"));
    struct node_pair header;
    message->key = bytes_string(pawl_task_workflow_id(task));
    message->value = message_json(message, arena, payload.size > 0 ? payload : value_empty_map);
    while (node_pair_next(&headers, &header)) {
        if (value_kind_of(header.value) == VALUE_NULL)
            continue;
        if (!word_is(header.key, KEY_HEADER))
            message_header_add_value(message, arena, "", header.key, header.value);
        else if (!value_string(header.value, &message->key))
            message->key = message_json(message, arena, header.value);
    }
    header_default(message, arena, "content-type", "application/json");
    header_default(message, arena, "idempotency-key", pawl_task_idempotency_key(task));
    header_default(message, arena, "traceparent", pawl_task_traceparent(task));
}

static enum pawl_task_state step_publish(struct pawl_task *task, void *user)
{
    struct steps *steps = user;
    const struct asyncapi *asyncapi = &steps->producer.bridge->mapping.asyncapi;
    struct message message = {0};
    struct pawl_diag diag = {0};
    size_t size;
    const void *input = pawl_task_input_msgpack(task, &size);
    const struct bytes arguments = bytes_of(input, size);
    const char *problem = unsupported_find(arguments);
    if (problem != NULL || asyncapi_topic(asyncapi, arguments, &message.topic, &diag) != PAWL_OK) {
        step_fail(steps, task, "configuration", problem != NULL ? problem : diag.text,
                  PAWL_EFFECT_NONE, true);
        return PAWL_TASK_DONE;
    }
    arena_reset(&steps->scratch);
    message_fill(&message, value_member(arguments, "message"), task, &steps->scratch);
    const rd_kafka_resp_err_t error =
        producer_send(&steps->producer, &message, RD_KAFKA_PARTITION_UA, task);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR)
        return PAWL_TASK_DETACHED;
    delivery_fail(steps, task, message.topic, error, false);
    return PAWL_TASK_DONE;
}

static void worker_refused(enum pawl_error error, const char *detail, void *bridge)
{
    bridge_fail(bridge, error, detail);
}

enum pawl_error steps_open(struct steps *steps, struct bridge *bridge, struct pawl *pawl,
                           struct pawl_diag *diag)
{
    const struct pawl_worker_options options = {
        .size = sizeof options, .concurrency = CONCURRENCY, .is_inline = true};
    *steps = (struct steps){.producer = {.bridge = bridge, .user = steps, .delivered = delivered}};
    TRY(producer_open(&steps->producer, false, diag));
    TRY(pawl_worker_new(pawl, &options, &steps->worker, diag));
    TRY(pawl_worker_handle(steps->worker, "asyncapi", step_publish, steps, diag));
    pawl_worker_on_lease_lost(steps->worker, serving_log_lost_lease, NULL);
    pawl_worker_on_refused(steps->worker, worker_refused, bridge);
    return pawl_worker_start(steps->worker, diag);
}

void *steps_run(void *self)
{
    const struct steps *steps = self;
    for (;;)
        rd_kafka_poll(steps->producer.kafka, POLL_MS);
    return NULL;
}

void steps_metrics_write(struct steps *steps, struct buffer *out)
{
    const char *name = "pawl_kafka_steps_total";
    prometheus_family(out, name, "counter", "Attempts of asyncapi steps, by outcome");
    prometheus_sample(out, name, LABELS("outcome", "completed"), (double)steps->published_count);
    prometheus_sample(out, name, LABELS("outcome", "failed"), (double)steps->failed_count);
}
