/* Looking: how events come to a run, and to its tasks that wait for them.
 *
 * 1. The run takes events in the order of their numbers, one in a decision, whether they came
 * before the task began or later. All tasks that wait at that moment and want it get it.
 * 2. It takes an event once, whatever becomes of the task: TABLE_TAKEN has all that it had.
 * 3. An event for the run alone is among its arrivals until a task takes it. So are the first few
 * that come while a task is busy with an earlier one; the others stay at their topics for it.
 */
#include "workflow/run/execute/look.h"

#include <assert.h>

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/addressing/unfit_messages.h"
#include "workflow/run/addressing/used_events.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/event_ids.h"
#include "workflow/run/events/listen.h"
#include "workflow/run/events/reply.h"
#include "workflow/run/events/signal_ids.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/paged_events/listeners.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/state/listening.h"
#include "workflow/run/state/value.h"

enum {
    LOOKS_MAX = 64, /* at events that nobody wants, in one decision */
    HAD_MANY = 16,  /* events that are passed over before it is noted where they end */
    AHEAD_ROUNDS_MIN = 128,
    AHEAD_EVENTS = 64,
    AHEAD_EVENT_BYTES_MAX = 2048,
    ADMITTED_MAX = 64, /* signals of a backlog for a function, in one decision */
    ADMITTED_BYTES_MAX = 256 << 10,
};

/* ---- taking ---- */

/* Whether the run has had the event. */
static enum pawl_error had_find(struct decide *decide, const struct run *run, struct bytes event,
                                struct bytes *key_out, bool *has_had_out)
{
    uint64_t sum[2];
    struct bytes value;
    struct row near;
    wf_event_sum(event, sum);
    *key_out = key_taken(decide->arena, run->id, sum);
    *has_had_out = false;
    if (!run->row.has_taken || WF_MUTANT(EVENT_REPEATED))
        return PAWL_OK;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_TAKEN, *key_out, &value);
    /* This loads its neighbours. A fork has none, and gets another ID in each attempt. */
    if (error == PAWL_E_NOT_LOADED && !run->is_new)
        TRY(wf_first_row(decide, TABLE_TAKEN, id128_bytes(&run->id), *key_out, &near));
    *has_had_out = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_event_is_had(struct decide *decide, const struct run *run, struct bytes event,
                                bool *is_had_out)
{
    struct bytes key;
    return had_find(decide, run, event, &key, is_had_out);
}

/* From now on it has. */
static enum pawl_error had_note(struct decide *decide, struct run *run, struct bytes key)
{
    run->row.has_taken = true;
    return changes_put(&decide->changes, TABLE_TAKEN, key, bytes_of(NULL, 0));
}

/* What a history says of an event. */
static struct journal_event told_of(enum event_kind kind, struct bytes event, uint32_t value)
{
    return (struct journal_event){.kind = (uint8_t)kind,
                                  .type = value_map_string(event, BYTES_LITERAL("type")),
                                  .detail = value_map_string(event, BYTES_LITERAL("id")),
                                  .value_number = value,
                                  .value = event};
}

struct offer {
    struct bytes event;
    struct event_number number;
    uint64_t closed_us; /* as in struct event_id_row */
    bool is_used;       /* addressing/used_events.h */
};

/* The highest verdict of the listeners, and the first task that has given it. */
struct reception {
    enum filter_verdict verdict;
    const struct task *task;
};

/* The operations of a function can have the same path, so their events also have their IDs. */
static bool was_taker(const struct run *run, const struct listener *listener)
{
    const struct journal_record *record = run->reliving->record;
    const struct journal_event *events = record->events.elements;

    for (size_t i = 0; i < record->events.count; i++)
        if (events[i].kind == EV_EVENT_TAKEN &&
            bytes_equal(events[i].task, wf_run_task(run, listener->frame)->pointer) &&
            (!run->definition->is_code ||
             event_operation(events[i].items) == listener->token->frames[1].round))
            return true;
    return false;
}

/* A replay has no rows of events. A used one that has stopped nothing was taken like any other. */
static bool was_used(const struct run *run)
{
    const struct journal_record *record = run->reliving->record;
    const struct journal_event *events = record->events.elements;

    for (size_t i = 0; i < record->events.count; i++)
        if (events[i].kind == EV_INCIDENT_RAISED &&
            doubt_unpack(events[i].value).check == DOUBT_USED_EVENT)
            return true;
    return false;
}

/* One listener can find an event that another one excludes, whatever its filters say. */
static bool is_eligible(const struct run *run, const struct listener *listener, struct offer offer)
{
    if (run->reliving != NULL)
        return was_taker(run, listener);

    return (offer.closed_us == 0 || listener->frame->started_us < offer.closed_us) &&
           event_number_is_before(listener->listening.since, offer.number) &&
           !(offer.is_used && listener->listening.ignores_used);
}

/* Every task that waits and wants the event gets it. */
static enum pawl_error event_offer(struct decide *decide, struct run *run,
                                   const struct listeners *listeners, struct offer offer,
                                   struct reception *reception_out)
{
    *reception_out = (struct reception){.verdict = FILTER_DECLINED};
    for (size_t i = 0; i < listeners->count; i++) {
        struct listener *listener = &listeners->all[i];
        const struct task *task = wf_run_task(run, listener->frame);
        enum filter_verdict verdict = FILTER_DECLINED;
        decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
        if (listener->is_waiting && is_eligible(run, listener, offer))
            TRY(task->kind->take(decide, run, listener->token, &listener->listening, offer.event,
                                 offer.is_used, &verdict));

        listener->has_taken = verdict == FILTER_MATCHED;
        if (verdict > reception_out->verdict)
            *reception_out = (struct reception){verdict, task};
    }
    return PAWL_OK;
}

static enum pawl_error taken_tell(struct decide *decide, struct run *run,
                                  const struct listeners *listeners, struct bytes event,
                                  uint32_t value)
{
    struct journal_event told = told_of(EV_EVENT_TAKEN, event, value);
    for (size_t i = 0; i < listeners->count; i++) {
        struct listener *listener = &listeners->all[i];
        if (!listener->has_taken)
            continue;
        listener->token->row.request = bytes_of(NULL, 0);
        told.task = wf_run_task(run, listener->frame)->pointer;
        TRY(wf_journal_at(decide, run, listener->token, &told));
        TRY(wf_listening_move(decide, run, listener->frame, &listener->listening));
    }
    return PAWL_OK;
}

/* Finds a task that is busy with an earlier one and will want it, or NULL. */
static enum pawl_error later_taker_find(struct decide *decide, struct run *run,
                                        const struct listeners *listeners, struct offer offer,
                                        const struct task **task_out)
{
    *task_out = NULL;
    for (size_t i = 0; i < listeners->count; i++) {
        const struct listener *listener = &listeners->all[i];
        struct listening listening = listener->listening;
        if (!listener->sets_aside || !is_eligible(run, listener, offer))
            continue;
        for (uint32_t k = 0; k < listening.filters.count && *task_out == NULL; k++) {
            enum filter_verdict verdict;
            TRY(wf_filter_take(decide, run, listener->token, listener->frame, &listening, k,
                               offer.event, &verdict));
            if (verdict == FILTER_MATCHED)
                *task_out = wf_run_task(run, listener->frame);
        }
    }
    return PAWL_OK;
}

static enum pawl_error arrival_add(struct decide *decide, struct run *run, uint32_t value,
                                   struct event_number number)
{
    const size_t count = run->row.arrivals.count;
    struct pending_event *arrivals = run->row.arrivals.elements;
    if (run->arrival_capacity < count)
        run->arrival_capacity = count;
    ARENA_RESERVE(decide->arena, &arrivals, &run->arrival_capacity, count + 1);
    arrivals[count] = (struct pending_event){.value = value, .number = number};
    if (run->definition != NULL && run->definition->is_code)
        arrivals[count].at_us = decide->context->now_us;
    run->row.arrivals = (struct list){arrivals, count + 1};
    return PAWL_OK;
}

static void arrival_remove(struct run *run, size_t place)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    const size_t behind = --run->row.arrivals.count - place;
    memmove(&arrivals[place], &arrivals[place + 1], behind * sizeof *arrivals);
}

static enum pawl_error arrival_record(struct decide *decide, struct run *run, struct bytes event,
                                      struct event_number number, const struct journal_event *sent)
{
    uint32_t value;
    TRY(wf_value_receive(decide, run, event, &value));
    TRY(arrival_add(decide, run, value, number));

    struct journal_event told = told_of(EV_EVENT_RECEIVED, event, value);
    told.by = sent->by;
    told.session = sent->session;
    return wf_journal(decide, run, &told);
}

/* The run has it from now on, and a task may take it later. */
static enum pawl_error arrive(struct decide *decide, struct run *run, struct bytes event,
                              struct event_number number, const struct journal_event *sent,
                              bool *is_known_out)
{
    struct bytes key;
    TRY(had_find(decide, run, event, &key, is_known_out));
    if (*is_known_out)
        return PAWL_OK;
    TRY(had_note(decide, run, key));
    return arrival_record(decide, run, event, number, sent);
}

enum pawl_error wf_event_postpone(struct decide *decide, struct run *run, struct bytes event,
                                  const struct journal_event *sent, bool is_starting)
{
    struct bytes key;
    bool is_known;
    TRY(had_find(decide, run, event, &key, &is_known));
    if (is_known)
        return PAWL_OK;

    const struct waiting_signal signal = {
        .event = event,
        .sender =
            is_starting ? wf_starter_to_keep(decide, wf_client_id(decide)) : (struct starter_id){},
        .by = sent->by,
        .session = sent->session,
        .digest = wf_signal_digest(run, event, is_starting)};
    TRY(had_note(decide, run, key));
    TRY(wf_backlog_add(decide, run, signal, is_starting));
    return wf_events_expect(decide, run);
}

enum pawl_error wf_event_receive_unbounded(struct decide *decide, struct run *run,
                                           struct bytes event, const struct journal_event *sent,
                                           bool *is_known_out)
{
    TRY(arrive(decide, run, event, wf_event_number(decide), sent, is_known_out));
    return wf_events_expect(decide, run);
}

enum pawl_error wf_event_receive(struct decide *decide, struct run *run, struct bytes event,
                                 const struct journal_event *sent, bool *is_known_out)
{
    TRY(wf_event_receive_unbounded(decide, run, event, sent, is_known_out));
    const unsigned limit =
        decide->context->level >= LEVEL_HIGHER_LIMITS ? ARRIVALS_ADMITTED_MAX : ARRIVALS_MAX;
    if (run->row.arrivals.count <= limit)
        return PAWL_OK;
    return wf_reject(
        decide, PAWL_E_LIMIT,
        REASON_WITH(decide->arena, MAILBOX_FULL, named_number("limit", limit)),
        "the run already has %u unconsumed events, and accepts no more until it listens", limit);
}

static enum pawl_error event_set_aside(struct decide *decide, struct run *run, struct offer offer)
{
    static const struct journal_event nobody = {.kind = 0};
    bool is_known;
    TRY(arrive(decide, run, offer.event, offer.number, &nobody, &is_known));
    assert(!is_known);

    struct pending_event *arrivals = run->row.arrivals.elements;
    arrivals[run->row.arrivals.count - 1].is_used = offer.is_used;
    return PAWL_OK;
}

/* An event at a topic: whoever wants it gets it, now or later. */
static enum pawl_error topic_take(struct decide *decide, struct run *run,
                                  const struct listeners *listeners, struct event_number number,
                                  bool *is_taken_out, bool *has_had_out)
{
    struct event_id_row id;
    struct reception reception;
    struct bytes event, key, id_key;
    uint32_t value;
    *is_taken_out = false;
    TRY(wf_event_get(decide, run->row.namespace_name, number, &event));
    TRY(had_find(decide, run, event, &key, has_had_out));
    if (*has_had_out)
        return PAWL_OK;

    TRY(wf_event_id_find(&decide->changes, run->row.namespace_name, event, &id_key, &id));
    const struct offer offer = {event, number, id.closed_us, wf_event_is_used(run, &id)};
    TRY(event_offer(decide, run, listeners, offer, &reception));
    if (reception.verdict == FILTER_MATCHED) {
        *is_taken_out = true;
        for (size_t i = 0; i < listeners->count; i++)
            if (listeners->all[i].has_taken)
                TRY(wf_event_use_record(decide, run, wf_run_task(run, listeners->all[i].frame),
                                        id_key, &id));
        TRY(had_note(decide, run, key));
        TRY(wf_value_receive(decide, run, event, &value));
        return taken_tell(decide, run, listeners, event, value);
    }

    const struct task *later;
    TRY(later_taker_find(decide, run, listeners, offer, &later));
    if (later != NULL) {
        *is_taken_out = true;
        TRY(wf_event_use_record(decide, run, later, id_key, &id));
        return event_set_aside(decide, run, offer);
    }

    if (reception.verdict != FILTER_UNFIT)
        return PAWL_OK;
    return wf_unfit_type_list(decide, run, reception.task,
                              value_map_string(event, BYTES_LITERAL("type")));
}

/* Asks for the rows that taking an event needs. Returns false if it is known to be large. */
static bool event_preload(struct decide *decide, const struct run *run, struct event_number number)
{
    struct event_id_row id;
    struct bytes event, key;
    bool has_had;
    if (wf_event_get(decide, run->row.namespace_name, number, &event) != PAWL_OK)
        return true;
    (void)had_find(decide, run, event, &key, &has_had);
    (void)!wf_event_id_get(decide, run->row.namespace_name, event, &id);
    return event.size <= AHEAD_EVENT_BYTES_MAX;
}

/* The decision waits for a load. A task that has taken many events may have a backlog, so the same
 * load brings the rows of its next events. */
static void backlog_preload(struct decide *decide, const struct run *run,
                            const struct listeners *listeners, struct event_number number)
{
    struct coming coming = {.number = number};
    struct bytes event;
    bool has_taken_many = false;
    for (size_t i = 0; i < listeners->count; i++)
        has_taken_many |= listeners->all[i].frame->round >= AHEAD_ROUNDS_MIN;
    if (!has_taken_many || wf_event_get(decide, run->row.namespace_name, number, &event) != PAWL_OK)
        return;
    for (int i = 0; i < AHEAD_EVENTS && event_preload(decide, run, coming.number); i++)
        if (wf_coming_find(decide, run, listeners, coming.number, EVENT_NOWHERE, &coming) !=
                PAWL_OK ||
            coming.number.index == EVENT_NOWHERE.index || coming.place > 0)
            return;
}

/* Records what follows from the consumption of a signal that is not plain. */
static enum pawl_error mode_apply(struct decide *decide, struct run *run,
                                  const struct listeners *listeners, struct bytes event,
                                  enum signal_mode mode)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    for (size_t i = 0; mode == SIGNAL_REQUEST && i < listeners->count; i++)
        if (listeners->all[i].has_taken)
            TRY(wf_reply_owe(decide, listeners->all[i].token, event));
    for (size_t i = 0; mode >= SIGNAL_STARTING && i < run->row.arrivals.count; i++)
        if (arrivals[i].mode == SIGNAL_INITIAL)
            arrivals[i].mode = SIGNAL_STARTING;
    if (mode >= SIGNAL_STARTING && run_backlog(&run->row) != NULL)
        run_backlog(&run->row)->is_initial = false;
    return PAWL_OK;
}

static enum pawl_error arrival_take(struct decide *decide, struct run *run,
                                    const struct listeners *listeners, size_t place,
                                    bool *is_taken_out)
{
    const struct pending_event arrival =
        ((struct pending_event *)run->row.arrivals.elements)[place];
    struct bytes event;
    TRY(wf_value_get(decide, run, arrival.value, &event));

    const struct offer offer = {.event = event,
                                .number = arrival.number,
                                .is_used = run->reliving != NULL ? was_used(run) : arrival.is_used};
    struct reception reception;
    TRY(event_offer(decide, run, listeners, offer, &reception));
    *is_taken_out = reception.verdict == FILTER_MATCHED;
    if (reception.verdict == FILTER_DECLINED)
        return PAWL_OK;
    if (!*is_taken_out)
        return wf_unfit_signal_list(decide, run, reception.task, event);

    TRY(wf_unfit_signal_unlist(decide, run, event));
    arrival_remove(run, place);
    TRY(taken_tell(decide, run, listeners, event, arrival.value));
    return mode_apply(decide, run, listeners, event, arrival.mode);
}

enum pawl_error wf_arrival_consume(struct decide *decide, struct run *run, size_t place,
                                   struct bytes event)
{
    static const struct listeners nobody;
    const struct pending_event arrival =
        ((struct pending_event *)run->row.arrivals.elements)[place];
    struct journal_event told = told_of(EV_EVENT_TAKEN, event, arrival.value);
    told.task = run->definition->tasks[CODE_FUNCTION]->pointer;

    arrival_remove(run, place);
    TRY(wf_journal(decide, run, &told));
    TRY(wf_backlog_expect(decide, run));
    return mode_apply(decide, run, &nobody, event, arrival.mode);
}

/* ---- the backlog ---- */

/* Makes a signal of the backlog the newest arrival. The run has had an inherited one already if its
 * sender has repeated it. */
static enum pawl_error backlog_admit(struct decide *decide, struct run *run,
                                     const struct found_signal *found, bool *is_known_out)
{
    const struct backlog *backlog = run_backlog(&run->row);
    const struct waiting_signal *signal = &found->signal;
    const bool is_starting = found->queue->is_starting;
    const enum signal_mode mode = backlog->is_initial ? SIGNAL_INITIAL : SIGNAL_STARTING;
    const struct journal_event sent = {.by = signal->by, .session = signal->session};
    const bool is_inherited = signal->index <= backlog->inherited_index;
    TRY(wf_backlog_remove(decide, run, found));

    if (run->event_count > 0) /* a replay takes one input from a record */
        TRY(wf_run_tell(decide, run));
    *is_known_out = false;
    TRY(is_inherited ? arrive(decide, run, signal->event, found->number, &sent, is_known_out)
                     : arrival_record(decide, run, signal->event, found->number, &sent));
    if (*is_known_out)
        return PAWL_OK;

    if (is_starting)
        wf_signal_mark(run, signal->event, mode, signal->sender);
    if (run->definition->is_code)
        ((struct pending_event *)run->row.arrivals.elements)[run->row.arrivals.count - 1].at_us =
            signal->at_us;
    return PAWL_OK;
}

/* Like event_offer, but no task gets the event. */
static enum pawl_error reception_foresee(struct decide *decide, struct run *run,
                                         const struct listeners *listeners, struct offer offer,
                                         struct reception *reception_out)
{
    *reception_out = (struct reception){.verdict = FILTER_DECLINED};
    for (size_t i = 0; i < listeners->count; i++) {
        const struct listener *listener = &listeners->all[i];
        if (!listener->is_waiting || !is_eligible(run, listener, offer))
            continue;

        decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
        for (uint32_t k = 0; k < listener->listening.filters.count; k++) {
            struct listening listening = listener->listening;
            enum filter_verdict verdict;
            TRY(wf_filter_take(decide, run, listener->token, listener->frame, &listening, k,
                               offer.event, &verdict));
            if (verdict > reception_out->verdict)
                *reception_out = (struct reception){verdict, wf_run_task(run, listener->frame)};
        }
    }
    return PAWL_OK;
}

/* `has_left_out`: the signal has left the backlog, which this decision then cannot search again. */
static enum pawl_error backlog_take(struct decide *decide, struct run *run,
                                    const struct listeners *listeners,
                                    const struct found_signal *found, bool *has_left_out)
{
    const struct offer offer = {.event = found->signal.event, .number = found->number};
    struct reception reception;
    TRY(reception_foresee(decide, run, listeners, offer, &reception));
    run_backlog(&run->row)->declined = found->signal.position;
    *has_left_out = reception.verdict == FILTER_MATCHED;
    if (reception.verdict == FILTER_UNFIT)
        return wf_unfit_signal_list(decide, run, reception.task, offer.event);
    if (!*has_left_out)
        return PAWL_OK;

    bool is_known;
    TRY(backlog_admit(decide, run, found, &is_known));
    if (is_known)
        return PAWL_OK;
    TRY(wf_run_tell(decide, run));
    return arrival_take(decide, run, listeners, run->row.arrivals.count - 1, &(bool){false});
}

/* Finds whether the header has a signal for the function that is older than `number`. */
static enum pawl_error has_awaited(struct decide *decide, struct run *run,
                                   struct event_number number, bool *has_awaited_out)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    enum pawl_error result = PAWL_OK;
    *has_awaited_out = false;
    for (size_t i = 0; i < run->row.arrivals.count && !*has_awaited_out; i++) {
        struct bytes event;
        const enum pawl_error error = wf_value_get(decide, run, arrivals[i].value, &event);
        if (error == PAWL_E_NOT_LOADED) { /* ask for the others too, so that they load together */
            result = error;
            continue;
        }
        TRY(error);
        *has_awaited_out = event_number_is_before(arrivals[i].number, number) &&
                           code_awaits_signal(run_code(&run->row), event);
    }
    return result;
}

/* Moves the newest arrival to its place in the order of their numbers. */
static void newest_sort(struct run *run)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    size_t at = run->row.arrivals.count - 1;
    const struct pending_event newest = arrivals[at];
    for (; at > 0 && event_number_is_before(newest.number, arrivals[at - 1].number); at--)
        arrivals[at] = arrivals[at - 1];
    arrivals[at] = newest;
}

/* Admits signals for the function's next turn, unless it has some. A full header still admits one,
 * but only of a type that it does not have, so it stays below ARRIVALS_ADMITTED_MAX. */
static enum pawl_error function_supply(struct decide *decide, struct run *run)
{
    const struct event_number first = wf_backlog_awaited(run);
    bool is_supplied = first.index == EVENT_NOWHERE.index;
    if (!is_supplied)
        TRY(has_awaited(decide, run, first, &is_supplied));
    if (is_supplied)
        return PAWL_OK;

    for (size_t count = 1, bytes = 0; !is_supplied; count++) {
        struct found_signal found;
        bool is_known;
        TRY(wf_backlog_find_awaited(decide, run, &found));
        if (found.queue == NULL)
            break;

        TRY(backlog_admit(decide, run, &found, &is_known));
        if (!is_known)
            newest_sort(run);
        bytes += found.signal.event.size;
        is_supplied = count == ADMITTED_MAX || bytes >= ADMITTED_BYTES_MAX ||
                      run->row.arrivals.count >= ARRIVALS_MAX + ADMITTED_MAX;
    }
    return wf_advance(decide, run);
}

/* No waiting listen wants any of these signals. */
static enum pawl_error rest_admit(struct decide *decide, struct run *run)
{
    for (bool has_admitted = false;; has_admitted = true) {
        struct found_signal found;
        bool is_known;
        TRY(wf_backlog_find_rest(decide, run, &found));
        if (found.queue == NULL)
            return has_admitted ? wf_advance(decide, run) : function_supply(decide, run);

        TRY(backlog_admit(decide, run, &found, &is_known));
        if (!is_known)
            newest_sort(run);
    }
}

/* ---- looking ---- */

/* It has had all events up to there at the topics. */
static enum pawl_error had_put(struct decide *decide, const struct run *run,
                               const struct listening *listening, struct event_number had)
{
    const struct listening_filter *filters = listening->filters.elements;
    uint8_t *value = arena_room(decide->arena, 12);
    be64_put(value, had.index);
    be32_put(value + 8, had.ordinal);
    for (size_t i = 0; i < listening->filters.count; i++)
        if (!filters[i].is_met)
            TRY(changes_put(&decide->changes, TABLE_TAKEN,
                            wf_listening_had_key(decide, run, listening, filters[i].topic),
                            bytes_of(value, 12)));
    return PAWL_OK;
}

/* How far all tasks that listen on have come by now. */
static enum pawl_error seen_note(struct decide *decide, struct run *run,
                                 const struct listeners *listeners, struct event_number seen,
                                 uint32_t had_count)
{
    for (size_t i = 0; i < listeners->count; i++) {
        struct listener *listener = &listeners->all[i];
        struct listening *listening = &listener->listening;
        struct event_number *reached = listener->is_waiting ? &listening->seen : &listening->aside;
        if (!(listener->is_waiting || listener->sets_aside) ||
            !event_number_is_before(*reached, seen))
            continue;
        *reached = seen;
        TRY(wf_listening_keep(decide, listener->frame, listening));
        if (listener->is_waiting && had_count >= HAD_MANY && !listening->has_passed)
            TRY(had_put(decide, run, listening, seen));
    }
    return PAWL_OK;
}

/* Questions that events have to answer that are older. */
static enum pawl_error questions_follow(struct decide *decide, struct run *run,
                                        const struct listeners *listeners, bool *is_behind_out)
{
    *is_behind_out = false;
    for (size_t i = 0; i < listeners->count; i++) {
        struct listener *listener = &listeners->all[i];
        if (!listener->listening.is_behind)
            continue;
        listener->listening.is_behind = false;
        TRY(wf_listening_move(decide, run, listener->frame, &listener->listening));
        *is_behind_out |= listener->listening.is_behind;
    }
    return PAWL_OK;
}

static void passed_note(const struct listeners *listeners)
{
    for (size_t i = 0; i < listeners->count; i++)
        listeners->all[i].listening.has_passed = true;
}

enum pawl_error wf_events_look(struct decide *decide, struct run *run)
{
    struct event_number seen = {0, 0}, next = EVENT_NOWHERE, last;
    struct listeners listeners;
    struct coming coming;
    uint32_t had_count = 0;
    bool is_behind, is_taken = false;
    TRY(wf_page_in_listeners(decide, run, &last));
    TRY(wf_listeners_find(decide, run, &listeners));
    TRY(questions_follow(decide, run, &listeners, &is_behind));
    if (is_behind)
        return wf_look_later(decide, run);
    if (run_signal_count(&run->row) > 0)
        TRY(wf_event_next(decide, run->row.namespace_name, &next));
    for (int i = 0; i < LOOKS_MAX && !is_taken && !wf_is_spent(decide); i++) {
        bool has_had = false;
        TRY(wf_coming_find(decide, run, &listeners, seen, next, &coming));

        struct found_signal waiting;
        TRY(wf_backlog_find_unseen(decide, run, &listeners, &waiting));
        if (waiting.queue != NULL && event_number_is_before(waiting.number, coming.number) &&
            event_number_is_before(waiting.number, next)) {
            TRY(backlog_take(decide, run, &listeners, &waiting, &is_taken));
            continue;
        }

        if (event_number_is_before(last, coming.number)) /* its listeners may be paged out */
            break;
        if (coming.number.index == EVENT_NOWHERE.index) {
            TRY(seen_note(decide, run, &listeners, seen, had_count));
            if (waiting.queue == NULL) /* listens come first */
                TRY(rest_admit(decide, run));
            return next.index == EVENT_NOWHERE.index ? PAWL_OK : wf_events_expect(decide, run);
        }
        const enum pawl_error error =
            coming.place > 0
                ? arrival_take(decide, run, &listeners, coming.place - 1, &is_taken)
                : topic_take(decide, run, &listeners, coming.number, &is_taken, &has_had);
        if (error == PAWL_E_NOT_LOADED && coming.place == 0)
            backlog_preload(decide, run, &listeners, coming.number);
        TRY(error);
        seen = coming.number;
        had_count += has_had;
        if (!is_taken && !has_had)
            passed_note(&listeners);
    }
    TRY(seen_note(decide, run, &listeners, seen, had_count));
    TRY(wf_advance(decide, run));
    return wf_events_expect(decide, run);
}

/* The listeners have nothing to look at before the newest arrival. */
static enum pawl_error turn_check(struct decide *decide, const struct run *run,
                                  const struct listeners *listeners, bool is_behind_backlog)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    struct coming coming;
    TRY(wf_coming_find(decide, run, listeners, (struct event_number){0, 0}, EVENT_NOWHERE,
                       &coming));
    bool is_early =
        is_behind_backlog ||
        event_number_is_before(coming.number, arrivals[run->row.arrivals.count - 1].number);
    for (size_t i = 0; i < listeners->count; i++)
        is_early |= listeners->all[i].listening.is_behind;
    return is_early ? diag_fail(&decide->decision->diag, PAWL_E_BUSY,
                                "the run has yet to consume an earlier event; nothing was "
                                "changed; try again")
                    : PAWL_OK;
}

enum pawl_error wf_event_offer_now(struct decide *decide, struct run *run,
                                   const struct token *token)
{
    struct listeners listeners, meant = {.count = 0};
    bool is_taken;
    TRY(wf_page_in_all(decide, run));
    TRY(wf_listeners_find(decide, run, &listeners));
    for (size_t i = 0; i < listeners.count; i++)
        if (listeners.all[i].token == token && listeners.all[i].is_waiting)
            meant = (struct listeners){.all = &listeners.all[i], .count = 1};
    TRY(turn_check(decide, run, token != NULL ? &meant : &listeners,
                   wf_backlog_is_unseen(run, &listeners)));
    TRY(wf_run_tell(decide, run)); /* a replay takes one input from a record */
    TRY(arrival_take(decide, run, &listeners, run->row.arrivals.count - 1, &is_taken));
    /* Otherwise the event would stay with the run, and answer a later task. */
    if (token != NULL && (meant.count == 0 || !meant.all->has_taken))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(EVENT_NOT_ACCEPTED),
                         "the task of that visit does not accept this event; nothing was "
                         "changed; check the event's type and the values that the task expects");
    TRY(wf_advance(decide, run));
    return wf_events_expect(decide, run);
}

/* ---- a history ---- */

/* The place of an event among the arrivals; their count: it is none of them. */
static enum pawl_error arrival_find(struct decide *decide, struct run *run, struct bytes event,
                                    size_t *place_out)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    uint64_t wanted[2], sum[2];
    wf_event_sum(event, wanted);
    for (*place_out = 0; *place_out < run->row.arrivals.count; ++*place_out) {
        struct bytes arrived;
        TRY(wf_value_get(decide, run, arrivals[*place_out].value, &arrived));
        wf_event_sum(arrived, sum);
        if (sum[0] == wanted[0] && sum[1] == wanted[1])
            break;
    }
    return PAWL_OK;
}

enum pawl_error wf_event_take_again(struct decide *decide, struct run *run, struct bytes event)
{
    struct listeners listeners;
    struct bytes key;
    uint32_t value;
    size_t place;
    bool has_had, is_taken;
    TRY(wf_listeners_find(decide, run, &listeners));
    TRY(arrival_find(decide, run, event, &place));
    if (place < run->row.arrivals.count)
        return arrival_take(decide, run, &listeners, place, &is_taken);
    TRY(had_find(decide, run, event, &key, &has_had));
    struct reception reception;
    TRY(event_offer(decide, run, &listeners,
                    (struct offer){.event = event, .is_used = was_used(run)}, &reception));
    if (reception.verdict != FILTER_MATCHED)
        return PAWL_E_CONFLICT;
    if (!has_had)
        TRY(had_note(decide, run, key));
    TRY(wf_value_receive(decide, run, event, &value));
    return taken_tell(decide, run, &listeners, event, value);
}
