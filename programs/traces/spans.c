#include "programs/traces/spans.h"

#include <stdlib.h>

#include "programs/traces/otlp.h"
#include "proto/base/array.h"
#include "proto/base/utf8.h"
#include "proto/messages/traceparent.h"
#include "proto/text/json.h"
#include "workflow/time/timestamp.h"

/* Step numbers start at 1, so no attempt has the root's id. */
enum { ROOT_SPAN = 1, PAYLOAD_BYTES_MAX = 16 << 10 };

/* The current attempt of a step. */
struct attempt {
    uint32_t step, number;
    uint64_t start_us;  /* 0: the last attempt of a compensation failed, and no other is due */
    uint64_t queued_us; /* 0: a worker has the step */
    uint64_t ended_us;  /* if the run faults in this moment, an operator can repeat the step */
    bool was_assigned, is_compensation;
    char *type, *task;
};

struct fold {
    struct traced_run *run;
    const struct history_event *event;
    struct span_output *output;
    uint64_t now_us;
    uint64_t span_count; /* that have an id derived from this event */
};

/* Events */

enum pawl_error history_event_read(struct bytes map, struct history_event *event_out)
{
    struct history_event *e = event_out;
    const struct {
        struct bytes key, *out;
    } members[] = {
        {BYTES_INITIAL("id"), &e->id},
        {BYTES_INITIAL("event"), &e->name},
        {BYTES_INITIAL("time"), &e->time},
        {BYTES_INITIAL("namespace"), &e->namespace_name},
        {BYTES_INITIAL("workflowId"), &e->workflow_id},
        {BYTES_INITIAL("run"), &e->run},
        {BYTES_INITIAL("definition"), &e->definition},
        {BYTES_INITIAL("task"), &e->task},
        {BYTES_INITIAL("type"), &e->type},
        {BYTES_INITIAL("step"), &e->step},
        {BYTES_INITIAL("attempt"), &e->attempt},
        {BYTES_INITIAL("session"), &e->session},
        {BYTES_INITIAL("value"), &e->value},
        {BYTES_INITIAL("version"), &e->version},
        {BYTES_INITIAL("startedAt"), &e->started_at},
        {BYTES_INITIAL("detail"), &e->detail},
        {BYTES_INITIAL("due"), &e->due},
        {BYTES_INITIAL("traceparent"), &e->traceparent},
        {BYTES_INITIAL("parent"), &e->parent},
    };
    const size_t count = sizeof members / sizeof *members;
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head, key;
    struct bytes value;
    *e = (struct history_event){0};
    TRY(value_next(&cursor, &head));
    if (head.kind != VALUE_MAP)
        return PAWL_E_INVALID;
    for (uint32_t pair = 0; pair < head.count; pair++) {
        TRY(value_next(&cursor, &key));
        TRY(value_take(&cursor, &value));
        size_t i = 0;
        while (i < count && !bytes_equal(members[i].key, key.bytes))
            i++;
        if (i < count && (members[i].out == &e->value || !value_string(value, members[i].out)))
            *members[i].out = value;
    }
    return PAWL_OK;
}

static bool is(struct bytes text, const char *expected)
{
    return bytes_equal(text, bytes_string(expected));
}

static bool is_fork(const struct history_event *event)
{
    return is(event->name, "asked-for") && is(event->type, "fork");
}

bool history_event_is_first(const struct history_event *event)
{
    return is(event->name, "workflow-started") || is_fork(event);
}

static uint64_t time_of(struct bytes text)
{
    int64_t us = 0;
    return timestamp_parse(text, &us) == NULL && us > 0 ? (uint64_t)us : 0;
}

static uint32_t number_of(struct bytes value)
{
    int64_t number = 0;
    return value_integer(value, &number) ? (uint32_t)number : 0;
}

/* Spans */

/* Returns an id that no attempt has: the FNV-1a hash of the event's id, with the top bit set. */
static uint64_t span_id_derive(struct fold *fold)
{
    uint64_t hash = 0xcbf29ce484222325;
    for (size_t i = 0; i < fold->event->id.size; i++)
        hash = (hash ^ fold->event->id.data[i]) * 0x100000001b3;
    return (hash + fold->span_count++) | UINT64_C(1) << 63;
}

static size_t span_begin(struct fold *fold, struct span span)
{
    const struct history_event *event = fold->event;
    struct buffer *batch = &fold->output->batch;
    span.context.trace = fold->run->id;
    if (span.start_us == 0 || span.start_us > span.end_us)
        span.start_us = span.end_us;
    const size_t begin = otlp_span_begin(batch, &span);
    otlp_span_text(batch, "pawl.namespace", event->namespace_name);
    otlp_span_text(batch, "pawl.workflow.id", event->workflow_id);
    otlp_span_text(batch, "pawl.definition", event->definition);
    otlp_span_text(batch, "pawl.definition.version", event->version);
    return begin;
}

static void payload_add(struct fold *fold, const char *key)
{
    struct buffer json = {0}, kept = {0};
    if (!fold->output->has_payloads || fold->event->value.size == 0)
        return;
    json_write(fold->event->value, JSON_COMPACT, &json);
    utf8_keep_first(buffer_bytes(&json), PAYLOAD_BYTES_MAX, &kept);
    otlp_span_text(&fold->output->batch, key, buffer_bytes(&kept));
    buffer_done(&json);
    buffer_done(&kept);
}

static void outcome_add(struct fold *fold, const char *outcome)
{
    struct buffer *batch = &fold->output->batch;
    struct bytes error = {0};
    otlp_span_text(batch, "pawl.outcome", bytes_string(outcome));
    if (strcmp(outcome, "completed") == 0) {
        payload_add(fold, "pawl.output");
    } else if (strcmp(outcome, "failed") == 0 || strcmp(outcome, "faulted") == 0) {
        /* The title and the detail of a problem can quote the workflow's data. */
        error = value_map_string(fold->event->value, BYTES_LITERAL("type"));
        error = error.size > 0 ? error : bytes_string(outcome);
        payload_add(fold, "pawl.error");
    } else if (strcmp(outcome, "lease-lost") == 0) {
        error = bytes_string(outcome);
    }
    otlp_span_text(batch, "error.type", error);
    if (error.size > 0)
        otlp_span_error(batch, error);
}

static void run_link(struct buffer *batch, struct bytes run, const char *relation)
{
    struct span_context root = {.span = ROOT_SPAN};
    if (id128_parse(run, &root.trace))
        otlp_span_link(batch, root, relation);
}

static void root_write(struct fold *fold)
{
    const struct history_event *event = fold->event;
    struct buffer *batch = &fold->output->batch;
    struct span_context caller;
    const size_t begin = span_begin(fold, (struct span){.context.span = ROOT_SPAN,
                                                        .prefix = "start ",
                                                        .name = event->definition,
                                                        .end_us = fold->now_us});
    if (traceparent_parse(event->traceparent, &caller.trace, &caller.span))
        otlp_span_link(batch, caller, "caller");
    run_link(batch, event->parent, "parent");
    if (is_fork(event))
        run_link(batch, value_map_string(event->value, BYTES_LITERAL("from")), "fork");
    else
        payload_add(fold, "pawl.input");
    otlp_span_end(batch, begin);
}

static size_t step_span_begin(struct fold *fold, const struct attempt *attempt, struct span span)
{
    struct buffer *batch = &fold->output->batch;
    span.name = bytes_string(attempt->type);
    const size_t begin = span_begin(fold, span);
    /* After a migration, the step's own events have its new path. */
    const bool is_own = number_of(fold->event->step) == attempt->step;
    otlp_span_text(batch, "pawl.task", is_own ? fold->event->task : bytes_string(attempt->task));
    otlp_span_text(batch, "pawl.step.type", span.name);
    otlp_span_integer(batch, "pawl.step", attempt->step);
    otlp_span_integer(batch, "pawl.attempt", attempt->number);
    return begin;
}

static void queue_write(struct fold *fold, const struct attempt *attempt, uint64_t parent)
{
    const struct span span = {.context.span = span_id_derive(fold),
                              .parent = parent,
                              .prefix = "queue ",
                              .start_us = attempt->queued_us,
                              .end_us = fold->now_us};
    otlp_span_end(&fold->output->batch, step_span_begin(fold, attempt, span));
}

static void attempt_write(struct fold *fold, const struct attempt *attempt, const char *outcome)
{
    /* A retry reuses the number of an attempt that no worker received. */
    const uint64_t id = attempt->was_assigned ? traceparent_span_id(attempt->step, attempt->number)
                                              : span_id_derive(fold);
    const struct span span = {.context.span = id,
                              .parent = ROOT_SPAN,
                              .prefix = attempt->is_compensation ? "compensate " : NULL,
                              .start_us = attempt->start_us,
                              .end_us = fold->now_us};
    if (attempt->queued_us != 0)
        queue_write(fold, attempt, id);
    const size_t begin = step_span_begin(fold, attempt, span);
    otlp_span_text(&fold->output->batch, "pawl.assignee", fold->event->session);
    outcome_add(fold, outcome);
    otlp_span_end(&fold->output->batch, begin);
}

/* Attempts */

static struct attempt *attempt_find(const struct fold *fold)
{
    const uint32_t step = number_of(fold->event->step);
    for (size_t i = fold->run->attempt_count; i-- > 0;)
        if (fold->run->attempts[i].step == step)
            return &fold->run->attempts[i];
    return NULL;
}

static void attempt_remove(struct traced_run *run, struct attempt *attempt)
{
    free(attempt->type);
    free(attempt->task);
    *attempt = run->attempts[--run->attempt_count];
}

static char *text_copy(struct bytes text)
{
    return strndup(text.size > 0 ? (const char *)text.data : "", text.size);
}

/* Returns the attempt that the event names, or NULL without memory. */
static struct attempt *attempt_get(struct fold *fold)
{
    struct traced_run *run = fold->run;
    struct attempt *attempt = attempt_find(fold);
    if (attempt == NULL) {
        if (!ARRAY_RESERVE(&run->attempts, &run->attempt_capacity, run->attempt_count + 1))
            return NULL;
        attempt = &run->attempts[run->attempt_count++];
        *attempt = (struct attempt){.step = number_of(fold->event->step),
                                    .type = text_copy(fold->event->type),
                                    .task = text_copy(fold->event->task)};
    }
    attempt->number = number_of(fold->event->attempt);
    return attempt->type != NULL && attempt->task != NULL ? attempt : NULL;
}

static void attempt_restart(struct attempt *attempt, uint64_t start_us)
{
    attempt->start_us = attempt->queued_us = start_us;
    attempt->was_assigned = false;
    attempt->ended_us = 0;
}

static void attempt_end(struct attempt *attempt, uint64_t now_us)
{
    attempt->number += attempt->was_assigned;
    attempt_restart(attempt, 0);
    attempt->ended_us = now_us;
}

static void attempts_clear(struct traced_run *run)
{
    while (run->attempt_count > 0)
        attempt_remove(run, &run->attempts[run->attempt_count - 1]);
}

void traced_run_done(struct traced_run *run)
{
    attempts_clear(run);
    free(run->attempts);
}

/* Rules */

static enum pawl_error on_scheduled(struct fold *fold, const char *outcome)
{
    struct attempt *attempt = attempt_find(fold);
    (void)outcome;
    if (attempt != NULL) /* a migration can restart the step with another type */
        attempt_remove(fold->run, attempt);
    if ((attempt = attempt_get(fold)) == NULL)
        return PAWL_E_NO_MEMORY;
    attempt->is_compensation = is(fold->event->detail, "undo");
    attempt_restart(attempt, fold->now_us);
    return PAWL_OK;
}

/* The next attempt of a compensation has no step-scheduled event. */
static enum pawl_error on_retry_scheduled(struct fold *fold, const char *outcome)
{
    struct attempt *attempt = attempt_find(fold);
    (void)outcome;
    if (attempt != NULL && attempt->is_compensation) {
        attempt->number++;
        attempt_restart(attempt, time_of(fold->event->due));
    }
    return PAWL_OK;
}

static enum pawl_error on_assigned(struct fold *fold, const char *outcome)
{
    const bool is_copied = attempt_find(fold) == NULL && fold->run->reopened_us != 0;
    const uint64_t resumed_us = is_copied ? fold->run->reopened_us : fold->run->resumed_us;
    struct attempt *attempt = attempt_get(fold);
    (void)outcome;
    if (attempt == NULL)
        return PAWL_E_NO_MEMORY;
    if (attempt->start_us == 0 || attempt->start_us > fold->now_us) /* an operator retried it */
        attempt_restart(attempt, resumed_us != 0 ? resumed_us : fold->now_us);
    if (fold->output != NULL)
        queue_write(fold, attempt, traceparent_span_id(attempt->step, attempt->number));
    attempt->queued_us = 0;
    attempt->was_assigned = true;
    return PAWL_OK;
}

/* The same attempt waits for another worker. */
static enum pawl_error on_returned(struct fold *fold, const char *outcome)
{
    struct attempt *attempt = attempt_find(fold);
    (void)outcome;
    if (attempt != NULL)
        attempt->queued_us = fold->now_us;
    return PAWL_OK;
}

static enum pawl_error on_reported(struct fold *fold, const char *outcome)
{
    struct attempt *attempt = attempt_get(fold);
    if (attempt == NULL)
        return PAWL_E_NO_MEMORY;
    attempt->was_assigned = true; /* also if the run was deleted, and its history is unknown */
    if (fold->output != NULL)
        attempt_write(fold, attempt, outcome);
    if (strcmp(outcome, "lease-lost") == 0) {
        attempt->number++;
        attempt_restart(attempt, fold->now_us);
    } else if (attempt->is_compensation && strcmp(outcome, "failed") == 0) {
        attempt_restart(attempt, 0);
    } else {
        attempt_end(attempt, fold->now_us);
    }
    return PAWL_OK;
}

/* A skip or a move of a faulted run drops the step in the moment in which the run reopens. */
static enum pawl_error on_dropped(struct fold *fold, const char *outcome)
{
    struct attempt *attempt = attempt_find(fold);
    if (attempt == NULL)
        return PAWL_OK;
    if (fold->output != NULL && attempt->start_us != 0 && attempt->start_us <= fold->now_us &&
        fold->now_us != fold->run->reopened_us)
        attempt_write(fold, attempt, outcome);
    attempt_end(attempt, fold->now_us);
    return PAWL_OK;
}

/* An unfinished step that a fork has copied may have no event before this one. */
static enum pawl_error on_abandoned(struct fold *fold, const char *outcome)
{
    const bool is_copied = attempt_find(fold) == NULL;
    struct attempt *attempt = attempt_get(fold);
    if (attempt == NULL)
        return PAWL_E_NO_MEMORY;
    if (is_copied)
        attempt_restart(attempt, fold->run->reopened_us);
    return on_dropped(fold, outcome);
}

static enum pawl_error on_started(struct fold *fold, const char *outcome)
{
    (void)outcome;
    attempts_clear(fold->run); /* those of a fork's copied history */
    if (fold->output != NULL)
        root_write(fold);
    return PAWL_OK;
}

static enum pawl_error on_operation(struct fold *fold, const char *outcome)
{
    struct traced_run *run = fold->run;
    run->resumed_us = fold->now_us;
    if (is_fork(fold->event) || (run->has_closed && is(fold->event->name, "workflow-resumed"))) {
        run->reopened_us = fold->now_us;
        run->has_closed = false;
        for (size_t i = 0; i < run->attempt_count; i++)
            attempt_restart(&run->attempts[i], fold->now_us);
    }
    return is_fork(fold->event) ? on_started(fold, outcome) : PAWL_OK;
}

static enum pawl_error on_closed(struct fold *fold, const char *outcome)
{
    struct traced_run *run = fold->run;
    /* An at-most-once step that a stopping worker hands over fails without a further event. */
    for (size_t i = 0; fold->output != NULL && i < run->attempt_count; i++) {
        struct attempt attempt = run->attempts[i];
        struct fold ended = *fold;
        ended.now_us = attempt.queued_us;
        attempt.queued_us = 0;
        if (attempt.was_assigned && ended.now_us != 0)
            attempt_write(&ended, &attempt, "handed-over");
    }
    for (size_t i = run->attempt_count; i-- > 0;)
        if (run->attempts[i].ended_us == 0)
            attempt_remove(run, &run->attempts[i]);
    run->resumed_us = run->reopened_us = 0;
    run->is_closed = run->has_closed = true;
    if (fold->output == NULL)
        return PAWL_OK;
    const size_t begin =
        span_begin(fold, (struct span){.context.span = span_id_derive(fold),
                                       .parent = ROOT_SPAN,
                                       .prefix = "run ",
                                       .name = fold->event->definition,
                                       .start_us = time_of(fold->event->started_at),
                                       .end_us = fold->now_us});
    outcome_add(fold, outcome);
    otlp_span_end(&fold->output->batch, begin);
    return PAWL_OK;
}

/* clang-format off */
#define RULES(FIRST, NEXT)                                                                         \
    FIRST("step-scheduled", on_scheduled, NULL)                                                    \
    NEXT("step-handed-out", on_assigned, NULL)                                                     \
    NEXT("step-completed", on_reported, "completed")                                               \
    NEXT("step-failed", on_reported, "failed")                                                     \
    NEXT("lease-lost", on_reported, "lease-lost")                                                  \
    NEXT("step-abandoned", on_abandoned, "abandoned")                                              \
    NEXT("step-skipped", on_dropped, "skipped")                                                    \
    NEXT("step-returned", on_returned, NULL)                                                       \
    NEXT("step-handed-over", on_returned, NULL)                                                    \
    NEXT("retry-scheduled", on_retry_scheduled, NULL)                                              \
    NEXT("workflow-started", on_started, NULL)                                                     \
    NEXT("workflow-completed", on_closed, "completed")                                             \
    NEXT("workflow-faulted", on_closed, "faulted")                                                 \
    NEXT("workflow-cancelled", on_closed, "cancelled")                                             \
    NEXT("workflow-terminated", on_closed, "terminated")                                           \
    NEXT("workflow-resumed", on_operation, NULL)                                                   \
    NEXT("asked-for", on_operation, NULL)
#define FIRST_NAME(name, apply, outcome) name
#define NEXT_NAME(name, apply, outcome)  "," name
#define RULE(name, apply, outcome)       {BYTES_INITIAL(name), apply, outcome},
/* clang-format on */

const char span_event_types[] = RULES(FIRST_NAME, NEXT_NAME);

static const struct rule {
    struct bytes name;
    enum pawl_error (*apply)(struct fold *fold, const char *outcome);
    const char *outcome;
} rules[] = {RULES(RULE, RULE)};

enum pawl_error traced_run_apply(struct traced_run *run, const struct history_event *event,
                                 struct span_output *output)
{
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        if (!bytes_equal(rules[i].name, event->name))
            continue;
        struct fold fold = {run, event, output, .now_us = time_of(event->time)};
        run->is_closed = false;
        for (size_t k = run->attempt_count; !run->has_closed && k-- > 0;)
            if (run->attempts[k].ended_us != 0 && run->attempts[k].ended_us != fold.now_us)
                attempt_remove(run, &run->attempts[k]);
        return rules[i].apply(&fold, rules[i].outcome);
    }
    return PAWL_OK;
}
