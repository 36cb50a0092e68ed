/* Topics: events come to theirs, and who listens there is told.
 *
 * 1. An event comes to all of its topics in one decision, and events come in the order of their
 * numbers. So whoever looks sees no later event before an earlier one.
 * 2. Who listens is told by a timer of the run that is due at once. It says only that there may be
 * something: the run looks by itself (listen.c). Whoever a decision does not come to, the next one
 * does.
 * 3. How long an event stays there: event_expiry.c.
 */
#include "workflow/run/events/topics.h"

#include <inttypes.h>
#include <stdio.h>

#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/ask.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/event_ids.h"

#define SECOND_US ((uint64_t)1000000)
#define HOUR_US   (3600 * SECOND_US)
#define UNUSED_US (24 * HOUR_US) /* until a question is not asked any more */

enum {
    TOLD_AT_ONCE = 8,          /* by the decision with which an event comes, at each topic */
    TOLD_MAX = 256,            /* by any later one */
    FOLLOWED_MAX = 256,        /* events that answer a new question in one decision */
    PREFETCH_WRITES_MAX = 128, /* of a decision that only finds out which rows to load */
    READ_BYTES_MAX = 1 << 20,  /* of the events that one decision reads, plus one event */
};

/* ---- rows in their order ---- */

/* The scan ends with the prefix. The neighbours of a topic are unrelated, so loading them would
 * only evict other rows. */
enum pawl_error wf_first_row(struct decide *decide, enum row_table table, struct bytes prefix,
                             struct bytes begin, struct row *row_out)
{
    const struct view *view = decide->changes.view;
    size_t count;
    TRY(view->scan(view->self, table, begin, key_end(decide->arena, prefix), 1, row_out, &count));
    if (count == 0 || !bytes_have_prefix(row_out->key, prefix))
        *row_out = (struct row){.key = {NULL, 0}};
    return PAWL_OK;
}

/* ---- questions and answers ---- */

bool wf_answer_add(struct buffer *out, struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    int64_t integer;
    if (value_next(&cursor, &head) != PAWL_OK)
        return false;
    switch (head.kind) {
    case VALUE_BOOL:
    case VALUE_INTEGER:
    case VALUE_UNSIGNED:
    case VALUE_STRING:
        pack_value(out, value);
        return true;
    case VALUE_FLOAT: /* 1.0 is 1 */
        if (value_integer(value, &integer))
            pack_integer(out, integer);
        else
            pack_value(out, value);
        return true;
    case VALUE_NULL:
    case VALUE_BINARY:
    case VALUE_ARRAY:
    case VALUE_MAP:
    case VALUE_HANDLE:
        break;
    }
    return false;
}

bool wf_answer_add_tolerantly(struct buffer *out, struct bytes value)
{
    char digits[sizeof "-9223372036854775808"];
    int64_t integer;
    if (!value_integer(value, &integer))
        return wf_answer_add(out, value);

    snprintf(digits, sizeof digits, "%" PRId64, integer);
    pack_text(out, digits);
    return true;
}

struct topic wf_topic_of(struct bytes type, struct bytes text, struct bytes answer)
{
    if (text.size == 0) /* no question: a topic for each type */
        return (struct topic){QUESTION_OF_TYPE, wf_sum(1, type) | 1};
    return (struct topic){wf_sum(wf_sum(2, type), text) | 2, wf_sum(3, answer) | 1};
}

/* What an event answers. is_fit_out false: it is none of those that are meant. */
static enum pawl_error answer_find(struct decide *decide, struct bytes text, struct asked event,
                                   struct bytes *answer_out, bool *is_fit_out)
{
    struct bytes given;
    TRY(wf_ask_text(decide, text, event, &given, is_fit_out));
    if (!*is_fit_out)
        return PAWL_OK;
    const bool is_tolerant = value_kind_of(given) == VALUE_MAP;
    struct value_cursor cursor =
        value_cursor_of(is_tolerant ? value_map_part(given, BYTES_LITERAL("keys")) : given);
    struct value_head head;
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    TRY(value_next(&cursor, &head));
    *is_fit_out = head.kind == VALUE_ARRAY;
    pack_array(out, head.kind == VALUE_ARRAY ? head.count : 0);
    for (uint32_t i = 0; *is_fit_out && i < head.count; i++) {
        struct bytes part;
        TRY(value_take(&cursor, &part));
        *is_fit_out = (is_tolerant ? wf_answer_add_tolerantly : wf_answer_add)(out, part);
    }
    return wf_scratch_take(decide, begin, answer_out);
}

/* All that listeners ask of events of the type; empty: of any. */
static enum pawl_error questions_scan(struct decide *decide, struct bytes namespace_name,
                                      struct bytes type, struct row rows_out[QUESTIONS_MAX],
                                      size_t *count_out)
{
    const struct view *view = decide->changes.view;
    const struct bytes prefix = key_question(decide->arena, namespace_name, type, 0);
    return view->scan(view->self, TABLE_QUESTION, prefix, key_end(decide->arena, prefix),
                      QUESTIONS_MAX, rows_out, count_out);
}

static enum pawl_error question_read(struct decide *decide, const struct row *row,
                                     struct question_row *question_out)
{
    return wf_decode(decide, &schema_question_row, row->value, question_out);
}

static enum pawl_error question_count(struct decide *decide, struct bytes namespace_name,
                                      struct bytes type)
{
    struct row rows[QUESTIONS_MAX];
    size_t count;
    TRY(questions_scan(decide, namespace_name, type, rows, &count));
    return count < QUESTIONS_MAX ? PAWL_OK : PAWL_E_LIMIT;
}

enum pawl_error wf_question_is_asked(struct decide *decide, struct bytes namespace_name,
                                     struct bytes type, uint64_t question, bool *is_asked_out)
{
    const struct bytes types[] = {type, {NULL, 0}};
    *is_asked_out = question == QUESTION_OF_TYPE;
    for (size_t i = 0; i < 2 && !*is_asked_out; i++) {
        struct bytes value;
        const enum pawl_error error =
            changes_get(&decide->changes, TABLE_QUESTION,
                        key_question(decide->arena, namespace_name, types[i], question), &value);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error);
        *is_asked_out = error == PAWL_OK;
    }
    return PAWL_OK;
}

enum pawl_error wf_question_ask(struct decide *decide, struct bytes namespace_name,
                                struct bytes type, struct bytes text, uint64_t question)
{
    const struct bytes key = key_question(decide->arena, namespace_name, type, question);
    const uint64_t now_us = decide->context->now_us;
    struct question_row row;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_QUESTION, key, &schema_question_row, &row);
    if (error == PAWL_OK && now_us < row.used_us + HOUR_US)
        return PAWL_OK;
    if (error == PAWL_E_NOT_FOUND) {
        TRY(question_count(decide, namespace_name, type));
        row = (struct question_row){
            .text = text, .next = {0, 1}, .since = {decide->context->index, UINT32_MAX}};
    } else {
        TRY(error);
    }
    row.used_us = now_us;
    return changes_put_row(&decide->changes, TABLE_QUESTION, key, &schema_question_row, &row,
                           error != PAWL_OK);
}

/* ---- events at topics ---- */

/* An event that comes, or that answers a new question. */
struct arrival_at {
    struct bytes namespace_name, event;
    struct bytes id_key;
    struct event_id_row id;
};

static enum pawl_error arrival_open(struct decide *decide, struct bytes id_key,
                                    struct arrival_at *arrival)
{
    *arrival = (struct arrival_at){.namespace_name = key_namespace(id_key), .id_key = id_key};
    TRY(changes_get_row(&decide->changes, TABLE_EVENT_ID, id_key, &schema_event_id_row,
                        &arrival->id));
    return wf_event_get(decide, arrival->namespace_name, arrival->id.number, &arrival->event);
}

static enum pawl_error arrival_find(struct decide *decide, struct bytes namespace_name,
                                    struct event_number number, struct arrival_at *arrival,
                                    size_t *read_bytes)
{
    *arrival = (struct arrival_at){.namespace_name = namespace_name};
    TRY(wf_event_get(decide, namespace_name, number, &arrival->event));
    *read_bytes += arrival->event.size;
    return wf_event_id_find(&decide->changes, namespace_name, arrival->event, &arrival->id_key,
                            &arrival->id);
}

/* A name of its own for one of the timers that the event does not go before. */
static struct id128 timer_owner(struct arrival_at *arrival)
{
    return wf_event_owner(arrival->id.number, ++arrival->id.timer_last);
}

static enum pawl_error arrival_put(struct decide *decide, const struct arrival_at *arrival)
{
    return changes_put_row(&decide->changes, TABLE_EVENT_ID,
                           arena_copy(decide->arena, arrival->id_key), &schema_event_id_row,
                           &arrival->id, false);
}

/* An event is found there from now on. */
static enum pawl_error topic_add(struct decide *decide, struct arrival_at *arrival,
                                 struct topic topic)
{
    const struct bytes before = arrival->id.topics;
    uint8_t *topics = arena_room(decide->arena, before.size + TOPIC_BYTES);
    if (before.size > 0)
        memcpy(topics, before.data, before.size);
    be64_put(topics + before.size, topic.question);
    be64_put(topics + before.size + 8, topic.answer);
    arrival->id.topics = bytes_of(topics, before.size + TOPIC_BYTES);
    return changes_put(
        &decide->changes, TABLE_TOPIC,
        key_topic_event(decide->arena, arrival->namespace_name, topic, arrival->id.number),
        bytes_of(NULL, 0));
}

/* A run looks by itself; a schedule is told of each event, which does not go before it has had it.
 */
static enum pawl_error listener_tell(struct decide *decide, struct arrival_at *arrival,
                                     uint64_t due_us, const struct row *listener)
{
    static const struct timer_row look = {.kind = TIMER_LISTEN};
    const struct timer_row heard = {
        .kind = TIMER_HEARD,
        .row = arrival->id_key,
        .errand = {.namespace_name = arrival->namespace_name, .type = listener->value}};
    if (listener->value.size == 0)
        return wf_timer_row_put(decide, due_us, key_topic_listener(listener->key),
                                LISTEN_TIMER_NUMBER, &look);
    arrival->id.telling++;
    return wf_timer_row_put(decide, due_us, timer_owner(arrival), REQUEST_TIMER_NUMBER, &heard);
}

/* Behind `after`, at most so many. last_out: no data: these were all. Who is told looks before the
 * event goes: its timer comes before that of the event. */
static enum pawl_error listeners_tell(struct decide *decide, struct arrival_at *arrival,
                                      struct bytes prefix, struct bytes after, size_t told_max,
                                      struct bytes *last_out)
{
    const struct view *view = decide->changes.view;
    const uint64_t now_us = decide->context->now_us;
    const uint64_t due_us = now_us < arrival->id.until_us ? now_us : arrival->id.until_us - 1;
    const struct bytes begin = after.size > 0 ? arena_next(decide->arena, after) : prefix;
    struct row *rows = arena_array(decide->arena, told_max, sizeof *rows);
    size_t count;
    TRY(view->scan(view->self, TABLE_TOPIC, begin, key_end(decide->arena, prefix), told_max, rows,
                   &count));
    for (size_t i = 0; i < count; i++)
        TRY(listener_tell(decide, arrival, due_us, &rows[i]));
    *last_out = count == told_max ? rows[count - 1].key : bytes_of(NULL, 0);
    return PAWL_OK;
}

static enum pawl_error telling_put(struct decide *decide, const struct arrival_at *arrival,
                                   struct bytes last, struct id128 owner)
{
    const struct timer_row row = {.kind = TIMER_TELLING, .row = arrival->id_key, .after = last};
    return wf_timer_row_put(decide, decide->context->now_us, owner, REQUEST_TIMER_NUMBER, &row);
}

static enum pawl_error topic_tell(struct decide *decide, struct arrival_at *arrival,
                                  struct topic topic)
{
    const struct bytes prefix = key_topic_runs(decide->arena, arrival->namespace_name, topic);
    struct bytes last;
    TRY(listeners_tell(decide, arrival, prefix, bytes_of(NULL, 0), TOLD_AT_ONCE, &last));
    if (last.data == NULL)
        return PAWL_OK;
    arrival->id.telling++;
    return telling_put(decide, arrival, last, timer_owner(arrival));
}

enum pawl_error wf_event_tell(struct decide *decide, const struct timer_row *timer)
{
    struct arrival_at arrival;
    struct id128 owner;
    struct bytes last;
    uint64_t due_us;
    uint32_t number;
    if (!key_timer_parse(decide->command->timer_key, &due_us, &owner, &number))
        return PAWL_E_CORRUPT;
    TRY(arrival_open(decide, timer->row, &arrival));
    TRY(listeners_tell(decide, &arrival, key_topic_runs_of(timer->after), timer->after, TOLD_MAX,
                       &last));
    if (last.data != NULL)
        TRY(telling_put(decide, &arrival, last, owner));
    else
        arrival.id.telling--;
    return arrival_put(decide, &arrival);
}

enum pawl_error wf_event_told(struct decide *decide, struct bytes id_key,
                              struct event_number *number_out, struct bytes *event_out)
{
    struct arrival_at arrival;
    TRY(arrival_open(decide, id_key, &arrival));
    *number_out = arrival.id.number;
    *event_out = arrival.event;
    return PAWL_OK;
}

enum pawl_error wf_event_heard(struct decide *decide, struct bytes id_key,
                               const struct topic *stands_at)
{
    struct arrival_at arrival;
    TRY(arrival_open(decide, id_key, &arrival));
    arrival.id.telling--;
    if (stands_at != NULL)
        TRY(topic_add(decide, &arrival, *stands_at));
    return arrival_put(decide, &arrival);
}

/* ---- questions and events ---- */

/* The event comes to the topic of its answer, if it has one. */
static enum pawl_error question_answer(struct decide *decide, struct arrival_at *arrival,
                                       struct bytes type, struct bytes text, bool *is_fit_out)
{
    struct bytes answer;
    TRY(answer_find(
        decide, text,
        (struct asked){.namespace_name = arrival->namespace_name, .value = arrival->event}, &answer,
        is_fit_out));
    return *is_fit_out ? topic_add(decide, arrival, wf_topic_of(type, text, answer)) : PAWL_OK;
}

static enum pawl_error question_is_used(struct decide *decide, struct bytes namespace_name,
                                        uint64_t question, bool *is_used_out)
{
    const struct bytes prefix =
        key_topic_runs(decide->arena, namespace_name, (struct topic){question, 0});
    struct row listener;
    TRY(wf_first_row(decide, TABLE_TOPIC, prefix, prefix, &listener));
    *is_used_out = listener.key.data != NULL;
    return PAWL_OK;
}

/* Nobody has listened with it for a long time, and nobody does. */
static enum pawl_error question_drop(struct decide *decide, struct bytes namespace_name,
                                     const struct row *row, struct topic topic,
                                     bool *is_dropped_out)
{
    bool is_used;
    TRY(question_is_used(decide, namespace_name, topic.question, &is_used));
    *is_dropped_out = !is_used;
    return *is_dropped_out ? changes_delete(&decide->changes, TABLE_QUESTION,
                                            arena_copy(decide->arena, row->key))
                           : PAWL_OK;
}

static enum pawl_error question_take(struct decide *decide, struct arrival_at *arrival,
                                     struct bytes type, const struct row *row)
{
    struct question_row question;
    bool is_fit, is_dropped = false;
    TRY(question_read(decide, row, &question));
    const struct topic topic = wf_topic_of(type, question.text, bytes_of(NULL, 0));
    if (decide->context->now_us > question.used_us + UNUSED_US)
        TRY(question_drop(decide, arrival->namespace_name, row, topic, &is_dropped));
    return is_dropped ? PAWL_OK : question_answer(decide, arrival, type, question.text, &is_fit);
}

static enum pawl_error questions_take(struct decide *decide, struct arrival_at *arrival,
                                      struct bytes type)
{
    struct row rows[QUESTIONS_MAX];
    size_t count;
    TRY(questions_scan(decide, arrival->namespace_name, type, rows, &count));
    for (size_t i = 0; i < count; i++)
        TRY(question_take(decide, arrival, type, &rows[i]));
    return PAWL_OK;
}

/* ---- events that were there before a question ---- */

/* Which events are older than the question, and may answer it: those of its type, or all. */
static enum pawl_error older_find(struct decide *decide, struct bytes namespace_name,
                                  struct bytes type, struct event_number next,
                                  struct event_number *number_out)
{
    const struct bytes none = {NULL, 0};
    const struct topic topic = wf_topic_of(type, none, none);
    const bool has_type = type.size > 0;
    const struct bytes prefix = has_type ? key_topic_events(decide->arena, namespace_name, topic)
                                         : key_name(decide->arena, namespace_name, none);
    const struct bytes begin = has_type
                                   ? key_topic_event(decide->arena, namespace_name, topic, next)
                                   : key_event(decide->arena, namespace_name, next);
    struct row row;
    TRY(wf_first_row(decide, has_type ? TABLE_TOPIC : TABLE_EVENT, prefix, begin, &row));
    *number_out =
        row.key.data != NULL ? key_topic_number(row.key) : (struct event_number){UINT64_MAX, 0};
    return PAWL_OK;
}

static enum pawl_error older_take(struct decide *decide, struct bytes namespace_name,
                                  struct bytes type, struct bytes text, struct event_number number,
                                  size_t *read_bytes)
{
    struct arrival_at arrival;
    bool is_fit;
    TRY(arrival_find(decide, namespace_name, number, &arrival, read_bytes));
    if (arrival.id.topics.size == 0) /* it is on its way, and comes to this question too */
        return PAWL_OK;
    TRY(question_answer(decide, &arrival, type, text, &is_fit));
    return is_fit ? arrival_put(decide, &arrival) : PAWL_OK;
}

/* Reads the rows of the events from `number` on, so that those that are missing load together. */
static void older_prefetch(struct decide *decide, struct bytes namespace_name, struct bytes type,
                           struct event_number number, int count)
{
    size_t read_bytes = 0;
    for (int i = 0; i < count && number.index != UINT64_MAX && read_bytes < READ_BYTES_MAX; i++) {
        struct event_id_row id;
        struct bytes event = {NULL, 0};
        enum pawl_error error = wf_event_get(decide, namespace_name, number, &event);
        if (error == PAWL_OK)
            error = wf_event_id_get(decide, namespace_name, event, &id);
        read_bytes += event.size;
        number.ordinal++;
        if ((error != PAWL_OK && error != PAWL_E_NOT_LOADED) ||
            older_find(decide, namespace_name, type, number, &number) != PAWL_OK)
            return;
    }
}

enum pawl_error wf_question_follow(struct decide *decide, struct bytes namespace_name,
                                   struct bytes type, uint64_t question, bool *is_behind_out)
{
    const struct bytes key = key_question(decide->arena, namespace_name, type, question);
    struct question_row row;
    size_t read_bytes = 0;
    *is_behind_out = false;
    TRY(changes_get_row(&decide->changes, TABLE_QUESTION, key, &schema_question_row, &row));
    if (row.since.index == 0)
        return PAWL_OK;
    for (int i = 0; i < FOLLOWED_MAX && row.since.index != 0 && !wf_is_spent(decide) &&
                    read_bytes < READ_BYTES_MAX;
         i++) {
        struct event_number number;
        TRY(older_find(decide, namespace_name, type, row.next, &number));
        if (!event_number_is_before(number, row.since)) {
            row.since = row.next = (struct event_number){0, 0};
            continue;
        }
        const enum pawl_error error =
            older_take(decide, namespace_name, type, row.text, number, &read_bytes);
        if (error == PAWL_E_NOT_LOADED && decide->heavy.wanted == NULL)
            older_prefetch(decide, namespace_name, type, number, FOLLOWED_MAX - i);
        TRY(error);
        row.next = (struct event_number){number.index, number.ordinal + 1};
        *is_behind_out = true; /* this decision cannot find it there yet */
    }
    *is_behind_out |= row.since.index != 0;
    return changes_put_row(&decide->changes, TABLE_QUESTION, key, &schema_question_row, &row,
                           false);
}

static enum pawl_error awaited_find(struct decide *decide, struct bytes namespace_name,
                                    struct bytes type, struct event_number number,
                                    bool *is_awaited_out)
{
    struct row rows[QUESTIONS_MAX];
    size_t count;
    TRY(questions_scan(decide, namespace_name, type, rows, &count));
    for (size_t i = 0; i < count && !*is_awaited_out; i++) {
        struct question_row question;
        TRY(question_read(decide, &rows[i], &question));
        if (event_number_is_before(number, question.since) &&
            !event_number_is_before(number, question.next))
            TRY(question_is_used(decide, namespace_name,
                                 wf_topic_of(type, question.text, bytes_of(NULL, 0)).question,
                                 is_awaited_out));
    }
    return PAWL_OK;
}

enum pawl_error wf_answer_is_awaited(struct decide *decide, struct bytes namespace_name,
                                     struct bytes type, struct event_number number,
                                     bool *is_awaited_out)
{
    *is_awaited_out = false;
    TRY(awaited_find(decide, namespace_name, type, number, is_awaited_out));
    return awaited_find(decide, namespace_name, bytes_of(NULL, 0), number, is_awaited_out);
}

/* ---- events that come ---- */

/* The first that has not come to its topics: rows that have to be loaded let timers overtake each
 * other, and events must not. Each event that waits has a timer. */
static enum pawl_error next_open(struct decide *decide, struct bytes namespace_name,
                                 struct arrival_at *arrival, size_t *read_bytes)
{
    const struct bytes key = key_events(decide->arena, namespace_name);
    struct event_number number;
    struct events_row kept;
    TRY(changes_get_row(&decide->changes, TABLE_EVENT, key, &schema_events_row, &kept));
    TRY(older_find(decide, namespace_name, bytes_of(NULL, 0), kept.next, &number));
    kept.next = (struct event_number){number.index, number.ordinal + 1};
    TRY(changes_put_row(&decide->changes, TABLE_EVENT, key, &schema_events_row, &kept, false));
    return arrival_find(decide, namespace_name, number, arrival, read_bytes);
}

enum pawl_error wf_event_next(struct decide *decide, struct bytes namespace_name,
                              struct event_number *number_out)
{
    struct events_row kept;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_EVENT, key_events(decide->arena, namespace_name),
                        &schema_events_row, &kept);
    *number_out = (struct event_number){UINT64_MAX, 0};
    if (error == PAWL_E_NOT_FOUND) /* none is kept */
        return PAWL_OK;
    TRY(error);
    return older_find(decide, namespace_name, bytes_of(NULL, 0), kept.next, number_out);
}

static enum pawl_error arrival_index(struct decide *decide, struct arrival_at *arrival)
{
    const struct bytes none = {NULL, 0};
    const struct bytes type = value_map_string(arrival->event, BYTES_LITERAL("type"));
    TRY(topic_add(decide, arrival, wf_topic_of(type, none, none)));
    TRY(questions_take(decide, arrival, type));
    TRY(questions_take(decide, arrival, none));
    enum pawl_error result = PAWL_OK;
    for (size_t at = 0; at < arrival->id.topics.size; at += TOPIC_BYTES) {
        const enum pawl_error error = topic_tell(decide, arrival, topic_at(arrival->id.topics, at));
        if (error == PAWL_E_NOT_LOADED) /* continue, so that all topics load together */
            result = error;
        else
            TRY(error);
    }
    return result;
}

enum pawl_error wf_event_index(struct decide *decide, struct bytes id_key, struct bytes event,
                               struct event_id_row *id)
{
    struct arrival_at arrival = {key_namespace(id_key), event, id_key, *id};
    TRY(arrival_index(decide, &arrival));
    *id = arrival.id;
    return PAWL_OK;
}

static enum pawl_error next_arrive(struct decide *decide, struct bytes namespace_name,
                                   size_t *read_bytes)
{
    struct arrival_at arrival;
    TRY(next_open(decide, namespace_name, &arrival, read_bytes));
    TRY(arrival_index(decide, &arrival));
    return arrival_put(decide, &arrival);
}

/* The decision is abandoned for a missing row. It tries the next events too, so that a backlog does
 * not wait for one load per event. */
static void arrivals_prefetch(struct decide *decide, struct bytes namespace_name)
{
    const struct heavy heavy = decide->heavy;
    size_t read_bytes = 0;
    for (int i = 0;
         i < PREFETCH_WRITES_MAX && decide->changes.count < PREFETCH_WRITES_MAX &&
         read_bytes < READ_BYTES_MAX && decide->heavy.wanted == NULL && !wf_is_spent(decide);
         i++) {
        const size_t before = read_bytes;
        const enum pawl_error error = next_arrive(decide, namespace_name, &read_bytes);
        if (read_bytes == before || (error != PAWL_OK && error != PAWL_E_NOT_LOADED))
            break;
    }
    decide->heavy = heavy;
}

enum pawl_error wf_event_arrive(struct decide *decide, const struct timer_row *timer)
{
    size_t read_bytes = 0;
    const enum pawl_error error = next_arrive(decide, key_namespace(timer->row), &read_bytes);
    if (error == PAWL_E_NOT_LOADED && read_bytes > 0)
        arrivals_prefetch(decide, key_namespace(timer->row));
    return error;
}
