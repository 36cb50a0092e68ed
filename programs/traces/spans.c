#include "programs/traces/spans.h"

#include <stdlib.h>

#include "programs/common/export/waits.h"
#include "programs/traces/writer.h"
#include "proto/base/array.h"
#include "proto/messages/traceparent.h"
#include "proto/reasons/details.h"
#include "proto/value/value.h"
#include "workflow/time/timestamp.h"

/* The current attempt of a step. */
struct attempt {
    uint32_t step, number;
    uint64_t start_us;  /* 0: the last attempt of a compensation failed, and no other is due */
    uint64_t queued_us; /* 0: a worker has the step */
    uint64_t ended_us;  /* if the run faults in this moment, an operator can repeat the step */
    bool was_assigned, is_compensation;
    char *type, *task;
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

static void run_link(struct buffer *fields, struct bytes run, const char *relation)
{
    struct span_context start = {.span = START_SPAN};
    if (id128_parse(run, &start.trace))
        otlp_span_link(fields, start, relation);
}

static void start_write(struct fold *fold)
{
    const struct history_event *event = fold->event;
    struct buffer *fields = &fold->output->fields;
    if (fold->run->caller.span != 0)
        otlp_span_link(fields, fold->run->caller, "caller");
    run_link(fields, event->parent, "parent");
    if (is_fork(event))
        run_link(fields, value_map_string(event->value, BYTES_LITERAL("from")), "fork");
    else
        span_payload_add(fold, "pawl.input");
    span_text_add(fold, "pawl.definition.version", event->version);
    span_write(fold, (struct span){.context.span = START_SPAN,
                                   .parent = ROOT_SPAN,
                                   .prefix = "start ",
                                   .name = event->definition,
                                   .end_us = fold->now_us});
}

/* A span cannot be changed once it is sent, so a run that closes again gets a child of the root. */
static void run_write(struct fold *fold, const char *outcome)
{
    const struct traced_run *run = fold->run;
    if (strcmp(outcome, "faulted") == 0)
        span_task_add(fold, bytes_string(run->faulted_task));
    span_text_add(fold, "pawl.definition.version", fold->event->version);
    span_outcome_add(fold, outcome);
    span_write(fold, (struct span){.context.span = run->has_root ? span_id_derive(fold) : ROOT_SPAN,
                                   .parent = run->has_root ? ROOT_SPAN : 0,
                                   .prefix = "run ",
                                   .name = fold->event->definition,
                                   .start_us = time_of(fold->event->started_at),
                                   .end_us = fold->now_us});
}

static void step_span_write(struct fold *fold, const struct attempt *attempt, struct span span)
{
    span.name = bytes_string(attempt->type);
    /* After a migration, the step's own events have its new path. */
    const bool is_own = number_of(fold->event->step) == attempt->step;
    span_task_add(fold, is_own ? fold->event->task : bytes_string(attempt->task));
    span_text_add(fold, "pawl.step.type", span.name);
    otlp_span_integer(&fold->output->fields, "pawl.step", attempt->step);
    otlp_span_integer(&fold->output->fields, "pawl.attempt", attempt->number);
    span_write(fold, span);
}

static void queue_write(struct fold *fold, const struct attempt *attempt, uint64_t parent)
{
    const struct span span = {.context.span = span_id_derive(fold),
                              .parent = parent,
                              .prefix = "queue ",
                              .start_us = attempt->queued_us,
                              .end_us = fold->now_us};
    step_span_write(fold, attempt, span);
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
    span_text_add(fold, "pawl.assignee", fold->event->session);
    span_outcome_add(fold, outcome);
    step_span_write(fold, attempt, span);
}

/* Waits */

static enum pawl_error wait_write(void *user, const struct wait_period *period)
{
    static const char *const prefixes[] = {[WAIT_TIMER] = "wait ",
                                           [WAIT_LISTEN] = "listen ",
                                           [WAIT_HUMAN] = "human ",
                                           [WAIT_RETRY] = "retry "};
    struct fold *fold = user;
    if (fold->output == NULL)
        return PAWL_OK;
    span_task_add(fold, period->task);
    span_outcome_add(fold, period->outcome);
    span_write(fold, (struct span){.context.span = span_id_derive(fold),
                                   .parent = ROOT_SPAN,
                                   .prefix = prefixes[period->kind],
                                   .name = span_task_name(period->task),
                                   .start_us = period->start_ms * 1000,
                                   .end_us = period->end_ms * 1000});
    return PAWL_OK;
}

static enum pawl_error waits_follow(struct fold fold)
{
    const struct history_event *from = fold.event;
    const struct wait_event event = {from->name,
                                     from->task,
                                     from->type,
                                     from->detail,
                                     from->due,
                                     .step = number_of(from->step),
                                     .now_ms = fold.now_us / 1000,
                                     .reopened_ms = fold.run->reopened_us / 1000,
                                     .on_period = wait_write,
                                     .user = &fold};
    struct buffer open = {0};
    fold.span_count = UINT32_MAX; /* apart from the ids of the event's other spans */
    const enum pawl_error error = waits_apply(buffer_bytes(&fold.run->waits), &event, &open);
    buffer_done(&fold.run->waits);
    fold.run->waits = open;
    return error;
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

void traced_run_done(struct traced_run *run)
{
    while (run->attempt_count > 0)
        attempt_remove(run, &run->attempts[run->attempt_count - 1]);
    free(run->attempts);
    free(run->faulted_task);
    buffer_done(&run->waits);
}

void span_output_done(struct span_output *output)
{
    buffer_done(&output->batch);
    buffer_done(&output->fields);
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
    attempt->is_compensation = is(fold->event->detail, DETAIL_COMPENSATION);
    attempt_restart(attempt, fold->now_us);
    return PAWL_OK;
}

/* The next attempt of a compensation, or of a retry in place, has no step-scheduled event. */
static enum pawl_error on_retry_scheduled(struct fold *fold, const char *outcome)
{
    struct attempt *attempt = attempt_find(fold);
    (void)outcome;
    if (attempt != NULL && fold->event->type.size > 0) {
        attempt->number += attempt->is_compensation;
        attempt_restart(attempt, time_of(fold->event->due));
    }
    return PAWL_OK;
}

/* A timeout during the delay has cancelled the next attempt. */
static enum pawl_error on_incident(struct fold *fold, const char *outcome)
{
    struct attempt *attempt = attempt_find(fold);
    (void)outcome;
    if (attempt != NULL && !attempt->is_compensation && !attempt->was_assigned)
        attempt_remove(fold->run, attempt);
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
    struct traced_run *run = fold->run;
    const struct bytes header = traceparent_valid(fold->event->traceparent);
    (void)outcome;
    traced_run_done(run); /* the state of a fork's copied history */
    *run = (struct traced_run){
        .id = run->id, .resumed_us = run->resumed_us, .reopened_us = run->reopened_us};
    /* The sampled flag is the lowest bit of the last hex digit. */
    if (traceparent_parse(header, &run->caller.trace, &run->caller.span))
        run->is_caller_sampled = strchr("13579bdf", header.data[header.size - 1]) != NULL;
    if (fold->output != NULL)
        start_write(fold);
    return PAWL_OK;
}

static enum pawl_error on_task_faulted(struct fold *fold, const char *outcome)
{
    (void)outcome;
    free(fold->run->faulted_task);
    fold->run->faulted_task = text_copy(fold->event->task);
    return fold->run->faulted_task != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error on_operation(struct fold *fold, const char *outcome)
{
    struct traced_run *run = fold->run;
    run->resumed_us = fold->now_us;
    if (is(fold->event->type, "retry")) /* after an incident, a task continues as in a failed run */
        run->reopened_us = fold->now_us;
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
    if (fold->output != NULL)
        run_write(fold, outcome);
    run->is_closed = run->has_closed = run->has_root = true;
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
    NEXT("incident-raised", on_incident, NULL)                                                     \
    NEXT("task-faulted", on_task_faulted, NULL)                                                    \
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

const char span_event_types[] = RULES(FIRST_NAME, NEXT_NAME) "," WAIT_EVENT_TYPES;

static const struct rule {
    struct bytes name;
    enum pawl_error (*apply)(struct fold *fold, const char *outcome);
    const char *outcome;
} rules[] = {RULES(RULE, RULE)};

/* A history has events that the feed omits, and both must give the same spans. */
static bool is_wait_event(struct bytes name)
{
    static const char types[] = "," WAIT_EVENT_TYPES ",";
    const char *at =
        name.size > 0 ? memmem(types + 1, sizeof types - 2, name.data, name.size) : NULL;
    return at != NULL && at[-1] == ',' && at[name.size] == ',';
}

enum pawl_error traced_run_apply(struct traced_run *run, const struct history_event *event,
                                 struct span_output *output)
{
    struct fold fold = {run, event, output, .now_us = time_of(event->time)};
    if (is_wait_event(event->name))
        TRY(waits_follow(fold));
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        if (!bytes_equal(rules[i].name, event->name))
            continue;
        run->is_closed = false;
        for (size_t k = run->attempt_count; !run->has_closed && k-- > 0;)
            if (run->attempts[k].ended_us != 0 && run->attempts[k].ended_us != fold.now_us)
                attempt_remove(run, &run->attempts[k]);
        return rules[i].apply(&fold, rules[i].outcome);
    }
    return PAWL_OK;
}
