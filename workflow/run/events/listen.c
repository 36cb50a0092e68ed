/* Listening: which events a task waits for, and where.
 *
 * A task that listens has a row at the topic of each of its filters, from its beginning to its end.
 * Who publishes an event there has the run look (topics.c, look.c).
 */
#include "workflow/run/events/listen.h"

#include "proto/memory/arena_try.h"
#include "proto/messages/peer_messages.h"
#include "workflow/run/addressing/used_events.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/listening.h"
#include "workflow/run/state/value.h"

enum { EXPECTED_BYTES_MAX = 1024 }; /* of a value that an event must have */

/* ---- what a task waits for ---- */

/* The value that events have in common under a name; no bytes: none has said so yet. */
static struct bytes link_of(const struct listening *listening, struct bytes name)
{
    const struct event_link *links = listening->links.elements;
    for (size_t i = 0; i < listening->links.count; i++)
        if (bytes_equal(links[i].name, name))
            return links[i].value;
    return bytes_of(NULL, 0);
}

static enum pawl_error link_add(struct decide *decide, struct listening *listening,
                                struct bytes name, struct bytes value)
{
    const size_t count = listening->links.count;
    struct event_link *links = arena_room(decide->arena, (count + 1) * sizeof *links);
    if (count > 0)
        memcpy(links, listening->links.elements, count * sizeof *links);
    links[count] = (struct event_link){name, value};
    listening->links = (struct list){links, count + 1};
    return PAWL_OK;
}

/* What the run expects of the keys of a filter, one behind the other in an array. */
static enum pawl_error expected_make(struct decide *decide, struct run *run,
                                     const struct place *place, const struct event_filter *filter,
                                     struct bytes *expected_out)
{
    struct buffer *out = decide->scratch;
    struct buffer parts = {.limit = 0};
    BUFFER_SCOPED(&parts);
    uint32_t count = 0;
    for (size_t i = 0; i < filter->key_count; i++) {
        const struct event_key *key = &filter->keys[i];
        struct bytes value;
        if (key->expected == NULL)
            continue;
        count++;
        TRY(wf_render(decide, run, place, key->expected, &value));
        if (value.size > EXPECTED_BYTES_MAX || !wf_answer_add(&parts, value))
            return wf_fault(decide, PROBLEM_EXPRESSION,
                            "the value that '%.*s' of an event must have is no text, number or "
                            "boolean, or longer than %d bytes",
                            (int)key->text.size, (const char *)key->text.data, EXPECTED_BYTES_MAX);
    }
    const size_t begin = out->size;
    pack_array(out, count);
    buffer_append(out, parts.data, parts.size);
    out->is_failed |= parts.is_failed;
    return wf_scratch_take(decide, begin, expected_out);
}

/* What each key of a filter must have by now; no bytes: any value. */
static enum pawl_error wanted_find(struct decide *decide, const struct event_filter *filter,
                                   const struct listening *listening, struct bytes expected,
                                   const struct bytes **wanted_out)
{
    struct bytes *wanted = arena_array(decide->arena, filter->key_count + 1, sizeof *wanted);
    struct value_cursor cursor = value_cursor_of(expected);
    struct value_head head;
    TRY(value_next(&cursor, &head));
    for (size_t i = 0; i < filter->key_count; i++) {
        const struct event_key *key = &filter->keys[i];
        if (key->expected != NULL)
            TRY(value_take(&cursor, &wanted[i]));
        else
            wanted[i] = link_of(listening, key->name);
    }
    *wanted_out = wanted;
    return PAWL_OK;
}

/* ---- where it listens ---- */

static void add(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* `if CONDITION then [KEY, KEY] else null end`; empty: its events are all of a type. A tolerant
 * question (topics.h) also passes an event on which the condition fails. */
static enum pawl_error question_make(struct decide *decide, const struct event_filter *filter,
                                     const struct bytes *wanted, bool is_tolerant,
                                     struct bytes *text_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    bool is_first = true;
    if (filter->text.size > 0) {
        add(out, is_tolerant ? "if (try (" : "if ");
        buffer_append(out, filter->text.data, filter->text.size);
        add(out, is_tolerant ? ") catch true) then " : " then ");
    }
    add(out, is_tolerant ? "{keys: [" : "[");
    for (size_t i = 0; i < filter->key_count; i++) {
        if (wanted[i].size == 0)
            continue;
        add(out, is_first ? "(" : ", (");
        buffer_append(out, filter->keys[i].text.data, filter->keys[i].text.size);
        add(out, "\n)"); /* it may end with a comment */
        is_first = false;
    }
    add(out, is_tolerant ? "]}" : "]");
    add(out, filter->text.size > 0 ? " else null end" : "");
    TRY(wf_scratch_take(decide, begin, text_out));
    if (filter->type.size > 0 && filter->text.size == 0 && is_first)
        *text_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

/* Where the events are that a filter waits for; somebody asks them from now on. */
static enum pawl_error topic_find(struct decide *decide, const struct run *run,
                                  const struct task *task, const struct event_filter *filter,
                                  struct listening *listening, struct listening_filter *part)
{
    /* Only a key tells for which run an event was meant that the filter cannot judge. */
    const bool is_tolerant =
        decide->context->level >= LEVEL_MEANT_MESSAGES && wf_filter_has_own_key(task, filter);
    struct buffer *out = decide->scratch;
    const struct bytes namespace_name = run->row.namespace_name;
    const struct topic before = part->topic;
    const struct bytes *wanted;
    struct bytes text, answer;
    bool is_behind;
    TRY(wanted_find(decide, filter, listening, part->expected, &wanted));
    TRY(question_make(decide, filter, wanted, is_tolerant, &text));
    const size_t begin = out->size;
    uint32_t count = 0;
    for (size_t i = 0; i < filter->key_count; i++)
        count += wanted[i].size > 0;
    pack_array(out, count);
    for (size_t i = 0; i < filter->key_count; i++)
        if (wanted[i].size > 0)
            (void)(is_tolerant ? wf_answer_add_tolerantly : wf_answer_add)(out, wanted[i]);
    TRY(wf_scratch_take(decide, begin, &answer));
    part->topic = wf_topic_of(filter->type, text, answer);
    if (text.size == 0)
        return PAWL_OK;
    const enum pawl_error error =
        wf_question_ask(decide, namespace_name, filter->type, text, part->topic.question);
    if (error == PAWL_E_LIMIT && before.question != 0) {
        part->topic = before; /* there are the same events, and others */
        return PAWL_OK;
    }
    if (error == PAWL_E_LIMIT)
        return wf_fault(decide, PROBLEM_RUNTIME,
                        "listeners ask %d different things of events of one type already: no more "
                        "are asked before some of them are not any more",
                        QUESTIONS_MAX);
    TRY(error);
    TRY(wf_question_follow(decide, namespace_name, filter->type, part->topic.question, &is_behind));
    listening->is_behind |= is_behind;
    return PAWL_OK;
}

/* Signals wait in the run. This topic stays empty, because the type of an event is UTF-8. */
static struct topic signal_topic(const struct event_filter *filter)
{
    struct topic topic = wf_topic_of(BYTES_LITERAL("\xff"), bytes_of(NULL, 0), bytes_of(NULL, 0));
    topic.answer = wf_sum(topic.answer, filter->type) | 1;
    return topic;
}

/* What has changed of it changes where it listens: a filter may be met, or know what its events
 * have in common. */
static enum pawl_error listening_place(struct decide *decide, const struct run *run,
                                       struct task_frame *frame, struct listening *listening,
                                       bool is_new)
{
    const struct task *task = wf_run_task(run, frame);
    struct listening before;
    struct listening_filter *filters = listening->filters.elements;
    TRY(wf_listening_get(decide, frame, &before));
    for (size_t i = 0; i < listening->filters.count; i++)
        if (task->takes_only_signals)
            filters[i].topic = signal_topic(&task->filters[i]);
        else if (!filters[i].is_met)
            TRY(topic_find(decide, run, task, &task->filters[i], listening, &filters[i]));
    TRY(wf_listening_rows(decide, run, &before, listening, is_new));
    return wf_listening_keep(decide, frame, listening);
}

enum pawl_error wf_listening_move(struct decide *decide, const struct run *run,
                                  struct task_frame *frame, struct listening *listening)
{
    return listening_place(decide, run, frame, listening, false);
}

enum pawl_error wf_listen_again(struct decide *decide, struct run *run, struct task_frame *frame)
{
    struct listening listening;
    if (frame->listening.size == 0)
        return PAWL_OK;
    TRY(wf_listening_get(decide, frame, &listening));
    frame->listening = bytes_of(NULL, 0);
    return wf_listening_move(decide, run, frame, &listening);
}

/* ---- beginning, and waiting on ---- */

/* Up to which event the run has had all at the topic. */
static enum pawl_error had_get(struct decide *decide, const struct run *run, struct bytes key,
                               struct event_number *had_out)
{
    struct bytes value;
    *had_out = (struct event_number){0, 0};
    if (!run->row.has_taken)
        return PAWL_OK;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_TAKEN, key, &value);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    if (value.size != 12)
        return PAWL_E_CORRUPT;
    *had_out = (struct event_number){be64_get(value.data), be32_get(value.data + 8)};
    return PAWL_OK;
}

/* What it need not look at, since the run has had all of it. */
static enum pawl_error seen_find(struct decide *decide, const struct run *run,
                                 struct listening *listening)
{
    const struct listening_filter *filters = listening->filters.elements;
    struct event_number least = {UINT64_MAX, 0};
    for (size_t i = 0; i < listening->filters.count; i++) {
        struct event_number had;
        TRY(had_get(decide, run, wf_listening_had_key(decide, run, listening, filters[i].topic),
                    &had));
        least = event_number_is_before(had, least) ? had : least;
    }
    if (event_number_is_before(least, listening->since))
        least = listening->since;
    listening->seen =
        WF_MUTANT(EVENT_MISSED) ? (struct event_number){decide->context->index, 0} : least;
    return PAWL_OK;
}

/* Returns the last event number that the task ignores, if it starts now. */
static struct event_number since_find(const struct decide *decide, const struct run *run,
                                      const struct task *task)
{
    /* Whatever it states, a continuation must not take the events of its chain again. It is the
     * only run of a function that has a `since_index` and no `begun_index`. */
    const bool is_continuation = task->is_operation && run->row.begun_index == 0;
    const uint64_t index = task->since == SINCE_TASK                     ? decide->context->index
                           : task->since == SINCE_RUN || is_continuation ? run->row.since_index
                                                                         : 0;
    if (task->since == SINCE_TASK && decide->event_count > 0)
        return (struct event_number){index, decide->event_count - 1};
    return index > 0 ? (struct event_number){index - 1, UINT32_MAX - 1} : (struct event_number){0};
}

/* How many filters the run listens with. */
static enum pawl_error filters_count(struct decide *decide, const struct run *run,
                                     size_t *count_out)
{
    *count_out = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++) {
            struct listening listening;
            TRY(wf_listening_get(decide, &token->frames[i], &listening));
            if (wf_frame_shared(run, token, i) == NULL)
                *count_out += listening.filters.count;
        }
    return PAWL_OK;
}

enum pawl_error wf_listen_on(struct decide *decide, struct run *run, struct token *token)
{
    wf_token_wait(token, BRANCH_LISTENING);
    return wf_coming_expect(decide, run);
}

/* "order.paid"; the events are of several types or any: nothing. */
static struct bytes type_of(const struct task *task)
{
    for (uint32_t i = 1; i < task->filter_count; i++)
        if (!bytes_equal(task->filters[i].type, task->filters[0].type))
            return bytes_of(NULL, 0);
    return task->filters[0].type;
}

enum pawl_error wf_listen_begin(struct decide *decide, struct run *run, struct token *token)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    struct listening_filter *filters =
        arena_array(decide->arena, task->filter_count, sizeof *filters);
    struct listening listening = {.number = ++run->row.timer_last,
                                  .since = since_find(decide, run, task),
                                  .has_passed = task->since == SINCE_TASK,
                                  .filters = {filters, task->filter_count}};
    const struct journal_event event = {
        .kind = EV_LISTEN_STARTED, .task = task->pointer, .type = type_of(task)};
    struct place place;
    size_t count = 0;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    for (uint32_t i = 0; i < task->filter_count; i++)
        TRY(expected_make(decide, run, &place, &task->filters[i], &filters[i].expected));
    TRY(listening_place(decide, run, frame, &listening, true));
    /* A function queues the listens beyond its own limit. */
    if (!run_has_rules_2(&run->row))
        TRY(filters_count(decide, run, &count));
    if (count > LISTENERS_MAX)
        return wf_fault(decide, PROBLEM_RUNTIME,
                        "a run can listen with %d event filters at once at most", LISTENERS_MAX);
    TRY(seen_find(decide, run, &listening));
    TRY(wf_listening_keep(decide, frame, &listening));
    TRY(wf_journal_at(decide, run, token, &event));
    if (!run_has_rules_2(&run->row))
        return wf_listen_on(decide, run, token);

    wf_token_wait(token, BRANCH_LISTENING);
    return wf_coming_expect_for(decide, run, &listening);
}

/* ---- with other data ---- */

enum pawl_error wf_listen_expected(struct decide *decide, struct run *run,
                                   const struct token *token, const struct task_frame *frame,
                                   struct bytes **expected_out)
{
    const struct task *task = wf_run_task(run, frame);
    struct bytes *expected = arena_array(decide->arena, task->filter_count, sizeof *expected);
    struct place place;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    for (uint32_t i = 0; i < task->filter_count; i++) {
        const enum pawl_error error =
            expected_make(decide, run, &place, &task->filters[i], &expected[i]);
        if (error != PAWL_E_EXPRESSION)
            TRY(error);
    }
    *expected_out = expected;
    return PAWL_OK;
}

enum pawl_error wf_listen_anew(struct decide *decide, struct run *run, const struct token *token,
                               struct task_frame *frame, const struct bytes *before)
{
    const struct bytes name = wf_run_task(run, frame)->name;
    struct listening listening;
    struct bytes *after;
    bool is_changed = false;
    TRY(wf_listening_get(decide, frame, &listening));
    TRY(wf_listen_expected(decide, run, token, frame, &after));
    struct listening_filter *filters = listening.filters.elements;
    for (size_t i = 0; i < listening.filters.count; i++) {
        if (bytes_equal(after[i], before[i]) || bytes_equal(after[i], filters[i].expected))
            continue;
        if (after[i].size == 0)
            return wf_refuse_fault(decide, "the run could not evaluate its event filters");
        if (filters[i].is_met)
            return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                             "'%.*s' has already consumed an event that does not match the new "
                             "data; move the run to that task to restart it",
                             (int)name.size, (const char *)name.data);
        filters[i].expected = after[i];
        is_changed = true;
    }
    if (!is_changed)
        return PAWL_OK;
    listening.seen = listening.since;
    listening.aside = (struct event_number){0, 0};
    if (run->tokens == NULL) /* it has failed, and listens nowhere before it goes on */
        return wf_listening_keep(decide, frame, &listening);
    TRY(wf_listening_move(decide, run, frame, &listening));
    return wf_coming_expect(decide, run);
}

/* ---- whether an event is wanted ---- */

/* The error of an expression over an event is no fault of the run. */
static enum pawl_error excuse(struct decide *decide, enum pawl_error error, bool *has_failed,
                              bool *is_stopped)
{
    if (error != PAWL_E_EXPRESSION)
        return error;
    *(decide->fault.is_doubt ? is_stopped : has_failed) = true;
    decide->fault = (struct fault){.step = 0};
    return PAWL_OK;
}

static enum pawl_error condition_ask(struct decide *decide, struct run *run,
                                     const struct place *place, const struct expression *condition,
                                     enum filter_verdict *verdict)
{
    bool is_true = false, has_failed = false;
    if (condition == NULL || *verdict == FILTER_DECLINED)
        return PAWL_OK;

    /* After a look inside a large member, the event matches, and the kept doubt stops the run. */
    TRY(excuse(decide, wf_evaluate_truth(decide, run, place, condition, &is_true), &has_failed,
               &is_true));
    if (has_failed || !is_true)
        *verdict = has_failed ? FILTER_UNFIT : FILTER_DECLINED;
    return PAWL_OK;
}

static enum pawl_error conditions_ask(struct decide *decide, struct run *run, struct place *place,
                                      const struct event_filter *filter, struct bytes event,
                                      enum filter_verdict *verdict_out)
{
    const struct bytes type = value_map_string(event, BYTES_LITERAL("type"));
    const bool has_type = filter->type.size == 0 || bytes_equal(filter->type, type);
    *verdict_out = has_type ? FILTER_MATCHED : FILTER_DECLINED;
    place->dot = event;
    TRY(condition_ask(decide, run, place, filter->condition, verdict_out));

    place->dot = value_map_part(event, BYTES_LITERAL("data"));
    if (place->dot.size == 0)
        place->dot = value_null;
    return condition_ask(decide, run, place, filter->of_run, verdict_out);
}

/* Returns whether two values of a key differ only as 17 and "17" do. */
static enum pawl_error likeness_find(struct decide *decide, struct bytes one, struct bytes other,
                                     bool *are_alike_out)
{
    struct bytes answers[] = {one, other};
    for (size_t i = 0; i < 2; i++) {
        const size_t begin = decide->scratch->size;
        (void)wf_answer_add_tolerantly(decide->scratch, answers[i]);
        TRY(wf_scratch_take(decide, begin, &answers[i]));
    }
    *are_alike_out = bytes_equal(answers[0], answers[1]);
    return PAWL_OK;
}

/* Lowers the verdict unless the key has the wanted value. If none is wanted yet, its value is. */
static enum pawl_error key_ask(struct decide *decide, struct run *run, const struct place *place,
                               const struct event_key *key, struct bytes wanted,
                               struct listening *listening, enum filter_verdict *verdict)
{
    const struct template from = {.kind = TEMPLATE_EXPRESSION, .expression = key->from};
    const size_t begin = decide->scratch->size;
    struct bytes value = value_null;
    bool has_failed = false, is_stopped = false, is_alike;
    TRY(excuse(decide, wf_render(decide, run, place, &from, &value), &has_failed, &is_stopped));
    if (is_stopped)
        return PAWL_OK;
    if (has_failed || !wf_answer_add(decide->scratch, value)) {
        *verdict = has_failed ? FILTER_FAILED : FILTER_DECLINED;
        return PAWL_OK;
    }

    TRY(wf_scratch_take(decide, begin, &value));
    if (wanted.size == 0)
        return link_add(decide, listening, key->name, value);
    if (bytes_equal(value, wanted))
        return PAWL_OK;

    TRY(likeness_find(decide, value, wanted, &is_alike));
    *verdict = is_alike ? FILTER_UNFIT : FILTER_DECLINED;
    return PAWL_OK;
}

enum pawl_error wf_filter_take(struct decide *decide, struct run *run, const struct token *token,
                               const struct task_frame *frame, struct listening *listening,
                               uint32_t filter, struct bytes event,
                               enum filter_verdict *verdict_out)
{
    const struct task *task = wf_run_task(run, frame);
    const struct event_filter *asked = &task->filters[filter];
    const struct listening_filter *parts = listening->filters.elements;
    const struct listening before = *listening;
    struct place place = {.token = token, .frame = frame};
    const struct bytes *wanted;
    *verdict_out = FILTER_DECLINED;
    if (parts[filter].is_met)
        return PAWL_OK;
    TRY(conditions_ask(decide, run, &place, asked, event, verdict_out));
    TRY(wanted_find(decide, asked, listening, parts[filter].expected, &wanted));
    place.dot = event;
    for (size_t i = 0; i < asked->key_count && *verdict_out >= FILTER_UNFIT; i++)
        TRY(key_ask(decide, run, &place, &asked->keys[i], wanted[i], listening, verdict_out));

    if (*verdict_out == FILTER_UNFIT && !wf_filter_has_own_key(task, asked))
        *verdict_out = FILTER_FAILED;
    if (*verdict_out != FILTER_MATCHED)
        *listening = before;
    return PAWL_OK;
}
