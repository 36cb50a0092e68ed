#include "programs/common/export/waits.h"

#include <ctype.h>

#include "proto/reasons/details.h"
#include "workflow/time/timestamp.h"

enum { HEAD_BYTES = 46, OPEN_BYTES_MAX = 256 << 10, TIMER_LATE_MS = 60000 };

/* These numbers are stored. */
enum flag {
    HAS_CONSUMED = 1, /* a listen that has had an event, and may have finished */
    IS_MIGRATED = 2,  /* later events have other indexes in their paths */
    IS_MOVED = 4,     /* an operator has moved the run since the wait began */
    IS_TIMED_OUT = 8,
};

struct wait {
    enum wait_kind kind;
    unsigned flags;
    uint32_t step;
    uint64_t start_ms, due_ms, earlier_ms;
    /* When the run seemed to leave a timer. The items of a concurrent loop share their paths, so
     * this is certain only once the timer has failed to fire. */
    uint64_t left_ms;
    struct bytes task, version;
};

static bool is(struct bytes text, const char *expected)
{
    return bytes_equal(text, bytes_string(expected));
}

/* Storage */

static bool wait_take(struct bytes *open, struct wait *wait)
{
    const uint8_t *head = open->data;
    if (head == NULL || open->size < HEAD_BYTES || head[0] > WAIT_RETRY)
        return false;
    const size_t task_size = le32_get(head + 38), version_size = le32_get(head + 42);
    if (task_size + version_size > open->size - HEAD_BYTES)
        return false;
    *wait = (struct wait){.kind = head[0],
                          .flags = head[1],
                          .step = le32_get(head + 2),
                          .start_ms = le64_get(head + 6),
                          .due_ms = le64_get(head + 14),
                          .earlier_ms = le64_get(head + 22),
                          .left_ms = le64_get(head + 30),
                          .task = bytes_of(head + HEAD_BYTES, task_size),
                          .version = bytes_of(head + HEAD_BYTES + task_size, version_size)};
    const size_t size = HEAD_BYTES + task_size + version_size;
    *open = bytes_of(head + size, open->size - size);
    return true;
}

static void wait_put(struct buffer *out, const struct wait *wait)
{
    uint8_t head[HEAD_BYTES] = {(uint8_t)wait->kind, (uint8_t)wait->flags};
    le32_put(head + 2, wait->step);
    le64_put(head + 6, wait->start_ms);
    le64_put(head + 14, wait->due_ms);
    le64_put(head + 22, wait->earlier_ms);
    le64_put(head + 30, wait->left_ms);
    le32_put(head + 38, (uint32_t)wait->task.size);
    le32_put(head + 42, (uint32_t)wait->version.size);
    buffer_append(out, head, sizeof head);
    buffer_append(out, wait->task.data, wait->task.size);
    buffer_append(out, wait->version.data, wait->version.size);
}

/* Paths */

/* Where the task of an event is, seen from a wait. */
enum relation { SAME, AROUND, INSIDE, CONCURRENT, ELSEWHERE };

static struct bytes segment_take(struct bytes *path)
{
    size_t size = 1;
    while (size < path->size && path->data[size] != '/')
        size++;
    const struct bytes segment = bytes_of(path->data, size);
    *path = bytes_of(path->data + size, path->size - size);
    return segment;
}

static bool is_index(struct bytes segment)
{
    return segment.size > 1 && isdigit(segment.data[1]);
}

static enum relation relation_of(const struct wait *wait, struct bytes task)
{
    struct bytes own = wait->task, last = {NULL, 0};
    if (task.size <= 1)
        return AROUND;
    /* An extension or a function runs in any branch. */
    const bool is_placed = bytes_have_prefix(own, BYTES_LITERAL("/do/")) &&
                           bytes_have_prefix(task, BYTES_LITERAL("/do/"));
    while (own.size > 0 && task.size > 0) {
        const struct bytes a = segment_take(&own), b = segment_take(&task);
        if ((wait->flags & IS_MIGRATED) && is_index(a) && is_index(b))
            continue;
        if (!bytes_equal(a, b))
            return !is_placed || is(last, "/branches") ? CONCURRENT : ELSEWHERE;
        last = a;
    }
    return own.size > 0 ? AROUND : task.size > 0 ? INSIDE : SAME;
}

static bool is_in_fork(const struct wait *wait)
{
    return wait->task.size > 0 &&
           memmem(wait->task.data, wait->task.size, "/fork/branches/", 15) != NULL;
}

/* Events */

enum effect {
    EFFECT_NONE,
    EFFECT_PROGRESS, /* a task starts */
    EFFECT_TIMEOUT,  /* the fault follows */
    EFFECT_FAULT,    /* the task ends, with all that it contains */
    EFFECT_UNWIND,   /* only the tasks inside it end */
    EFFECT_COMPLETE, /* the run */
    EFFECT_STOP,
    EFFECT_MOVE,
    EFFECT_MIGRATE,
};

enum { NO_KIND = -1, ANY_KIND = -2 };

/* The first row that matches applies. A NULL detail or type matches any. */
static const struct rule {
    struct bytes name;
    const char *detail, *type;
    enum effect effect;
    int begins, ends;
    const char *outcome;
} rules[] = {
    {BYTES_INITIAL("step-scheduled"), NULL, "pawl.human", EFFECT_PROGRESS, WAIT_HUMAN, NO_KIND, ""},
    {BYTES_INITIAL("step-scheduled"), "", NULL, EFFECT_PROGRESS, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("step-completed"), NULL, "pawl.human", 0, NO_KIND, WAIT_HUMAN, "completed"},
    {BYTES_INITIAL("step-failed"), NULL, "pawl.human", 0, NO_KIND, WAIT_HUMAN, "failed"},
    {BYTES_INITIAL("step-abandoned"), NULL, "pawl.human", 0, NO_KIND, WAIT_HUMAN, NULL},
    {BYTES_INITIAL("step-skipped"), NULL, NULL, 0, NO_KIND, ANY_KIND, "skipped"},
    {BYTES_INITIAL("wait-started"), NULL, NULL, EFFECT_PROGRESS, WAIT_TIMER, NO_KIND, ""},
    {BYTES_INITIAL("listen-started"), NULL, NULL, EFFECT_PROGRESS, WAIT_LISTEN, NO_KIND, ""},
    {BYTES_INITIAL("retry-scheduled"), NULL, "", EFFECT_UNWIND, WAIT_RETRY, NO_KIND, ""},
    {BYTES_INITIAL("retry-scheduled"), NULL, NULL, 0, WAIT_RETRY, NO_KIND, ""},
    {BYTES_INITIAL("event-taken"), NULL, NULL, 0, NO_KIND, WAIT_LISTEN, "completed"},
    {BYTES_INITIAL("timer-fired"), DETAIL_TIMER_GATHER, NULL, 0, NO_KIND, WAIT_LISTEN, "completed"},
    {BYTES_INITIAL("timer-fired"), DETAIL_TIMER_WAIT, NULL, 0, NO_KIND, WAIT_TIMER, "completed"},
    {BYTES_INITIAL("timer-fired"), DETAIL_TIMER_RETRY, NULL, 0, NO_KIND, WAIT_RETRY, "completed"},
    {BYTES_INITIAL("timer-fired"), DETAIL_TIMER_TIMEOUT, NULL, EFFECT_TIMEOUT, NO_KIND, NO_KIND,
     ""},
    {BYTES_INITIAL("timer-fired"), DETAIL_TIMER_TRY_ATTEMPT, NULL, EFFECT_TIMEOUT, NO_KIND, NO_KIND,
     ""},
    {BYTES_INITIAL("task-completed"), NULL, NULL, EFFECT_PROGRESS, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("event-emitted"), NULL, NULL, EFFECT_PROGRESS, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("task-faulted"), NULL, NULL, EFFECT_FAULT, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("fault-caught"), "", NULL, EFFECT_UNWIND, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("compensation-started"), NULL, NULL, EFFECT_UNWIND, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("asked-for"), NULL, "cancel", EFFECT_UNWIND, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("asked-for"), NULL, "move", EFFECT_MOVE, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("asked-for"), NULL, "migrate", EFFECT_MIGRATE, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("workflow-completed"), NULL, NULL, EFFECT_COMPLETE, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("workflow-faulted"), NULL, NULL, EFFECT_STOP, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("workflow-cancelled"), NULL, NULL, EFFECT_STOP, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL("workflow-terminated"), NULL, NULL, EFFECT_STOP, NO_KIND, NO_KIND, ""},
    {BYTES_INITIAL(""), NULL, NULL, 0, NO_KIND, NO_KIND, ""},
};

static const struct rule *rule_of(const struct wait_event *event)
{
    const struct rule *rule = rules;
    while (rule->name.size > 0 && !(bytes_equal(rule->name, event->name) &&
                                    (rule->detail == NULL || is(event->detail, rule->detail)) &&
                                    (rule->type == NULL || is(event->type, rule->type))))
        rule++;
    return rule;
}

/* A NULL outcome: the run has left the wait. */
static enum pawl_error period_report(const struct wait *wait, const struct wait_event *event,
                                     const char *outcome)
{
    const uint64_t end_ms = outcome == NULL && wait->left_ms != 0 ? wait->left_ms : event->now_ms;
    const char *left = wait->flags & IS_TIMED_OUT ? "timed-out" : "abandoned";
    const struct wait_period period = {.kind = wait->kind,
                                       .step = wait->step,
                                       .task = wait->task,
                                       .version = wait->version,
                                       .start_ms = wait->start_ms,
                                       .end_ms = end_ms > wait->start_ms ? end_ms : wait->start_ms,
                                       .is_further = wait->flags & HAS_CONSUMED,
                                       .earlier_ms = wait->earlier_ms,
                                       .outcome = outcome != NULL ? outcome : left};
    return event->on_period(event->user, &period);
}

/* The wait that an event ends */

/* Returns 0 if the event cannot end the wait, and more for a likelier one. */
static unsigned fit_of(const struct wait *wait, const struct rule *rule,
                       const struct wait_event *event)
{
    if (rule->ends != ANY_KIND && rule->ends != (int)wait->kind)
        return 0;
    if (wait->kind == WAIT_HUMAN || event->step != 0)
        return wait->step == event->step;
    /* The timer of a compensation names the task that compensates. */
    const bool is_same =
        (wait->step == 0 || rule->ends == WAIT_RETRY) && relation_of(wait, event->task) == SAME;
    if (!is_same && (rule->ends == ANY_KIND || (wait->step == 0 && !(wait->flags & IS_MIGRATED))))
        return 0;
    return 1U + 4 * is_same + 2 * (wait->due_ms <= event->now_ms) + (wait->left_ms == 0);
}

/* Returns the wait's place in `open`, or NULL. Timers fire in the order in which they are due; of
 * those that the run seemed to leave, the older ones have missed their time. */
static const uint8_t *ended_find(struct bytes open, const struct rule *rule,
                                 const struct wait_event *event)
{
    const uint8_t *found = NULL;
    unsigned best = 0;
    uint64_t due_ms = 0;
    struct wait wait;
    for (const uint8_t *at = open.data; wait_take(&open, &wait); at = open.data) {
        const unsigned fit = fit_of(&wait, rule, event);
        const bool is_next = wait.left_ms == 0 ? wait.due_ms < due_ms : wait.due_ms > due_ms;
        if (fit > best || (fit > 0 && fit == best && is_next)) {
            found = at;
            best = fit;
            due_ms = wait.due_ms;
        }
    }
    return found;
}

static enum pawl_error wait_end(struct wait *wait, const struct rule *rule,
                                const struct wait_event *event, struct buffer *out)
{
    TRY(period_report(wait, event, rule->outcome));
    if (!is(event->name, "event-taken"))
        return PAWL_OK;
    wait->earlier_ms += event->now_ms > wait->start_ms ? event->now_ms - wait->start_ms : 0;
    wait->start_ms = event->now_ms;
    wait->flags |= HAS_CONSUMED;
    wait_put(out, wait);
    return PAWL_OK;
}

/* The other waits */

/* A listen that has consumed an event was still waiting only if nothing has followed it. At the end
 * of a branch nothing does, so only its own fault shows that. */
static enum pawl_error listen_follow(struct wait *wait, enum effect effect, enum relation relation,
                                     const struct wait_event *event, struct buffer *out)
{
    const bool is_cut = effect == EFFECT_STOP || (effect == EFFECT_FAULT && relation == SAME) ||
                        ((effect == EFFECT_FAULT || effect == EFFECT_UNWIND) && relation == AROUND);
    const bool is_passed =
        effect == EFFECT_COMPLETE || (effect == EFFECT_PROGRESS && relation == SAME) ||
        (effect >= EFFECT_PROGRESS && effect <= EFFECT_UNWIND && relation == ELSEWHERE);
    if (!is_cut && !is_passed) {
        if (relation == INSIDE) /* its `foreach` is at work */
            wait->start_ms = event->now_ms;
        wait_put(out, wait);
        return PAWL_OK;
    }
    const bool was_waiting =
        !(wait->flags & HAS_CONSUMED) ||
        (is_cut && event->now_ms > wait->start_ms && (relation == SAME || !is_in_fork(wait)));
    return was_waiting ? period_report(wait, event, NULL) : PAWL_OK;
}

static bool seems_left(const struct wait *wait, enum effect effect, enum relation relation)
{
    if (wait->kind == WAIT_HUMAN || relation == CONCURRENT)
        return false;
    if (effect == EFFECT_PROGRESS)
        return (wait->flags & IS_MOVED) || is_in_fork(wait);
    return (effect == EFFECT_FAULT && relation == SAME) ||
           ((effect == EFFECT_FAULT || effect == EFFECT_UNWIND) && relation == AROUND);
}

static enum pawl_error wait_follow(struct wait *wait, enum effect effect,
                                   const struct wait_event *event, struct buffer *out)
{
    const enum relation relation = relation_of(wait, event->task);
    wait->flags |= effect == EFFECT_MIGRATE ? IS_MIGRATED : effect == EFFECT_MOVE ? IS_MOVED : 0;
    if (effect == EFFECT_TIMEOUT && relation <= AROUND && wait->left_ms == 0)
        wait->flags |= IS_TIMED_OUT;
    if (wait->kind == WAIT_LISTEN)
        return listen_follow(wait, effect, relation, event, out);
    if (wait->left_ms == 0 && seems_left(wait, effect, relation))
        wait->left_ms = event->now_ms;
    const bool is_over = wait->left_ms != 0 && (event->now_ms > wait->due_ms + TIMER_LATE_MS ||
                                                out->size > OPEN_BYTES_MAX);
    if (is_over || effect == EFFECT_COMPLETE || effect == EFFECT_STOP)
        return period_report(wait, event, NULL);
    wait_put(out, wait);
    return PAWL_OK;
}

static struct wait wait_of(const struct wait_event *event, int kind, uint64_t start_ms)
{
    int64_t due_us = 0;
    if (event->due.size > 0 && timestamp_parse(event->due, &due_us) != NULL)
        due_us = 0;
    return (struct wait){.kind = (enum wait_kind)kind,
                         .step = event->step,
                         .start_ms = start_ms,
                         .due_ms = (uint64_t)due_us / 1000,
                         .task = event->task,
                         .version = event->version};
}

enum pawl_error waits_apply(struct bytes open, const struct wait_event *event,
                            struct buffer *open_out)
{
    const struct rule *rule = rule_of(event);
    const uint8_t *ended = rule->ends != NO_KIND ? ended_find(open, rule, event) : NULL;
    struct wait wait;
    buffer_reset(open_out);
    while (open.size > 0) {
        const bool is_ended = open.data == ended;
        if (!wait_take(&open, &wait))
            return PAWL_E_CORRUPT;
        TRY(is_ended ? wait_end(&wait, rule, event, open_out)
                     : wait_follow(&wait, rule->effect, event, open_out));
    }
    /* A fork and a reopened run continue their waits without starting them again. */
    if (ended == NULL && rule->ends >= 0 && event->reopened_ms != 0 &&
        event->reopened_ms < event->now_ms) {
        wait = wait_of(event, rule->ends, event->reopened_ms);
        TRY(wait_end(&wait, rule, event, open_out));
    }
    if (rule->begins != NO_KIND) {
        wait = wait_of(event, rule->begins, event->now_ms);
        wait_put(open_out, &wait);
    }
    return open_out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
