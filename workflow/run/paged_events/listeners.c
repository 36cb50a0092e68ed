#include "workflow/run/paged_events/listeners.h"

#include "workflow/rows/overflow/backlog.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/paging/stub.h"
#include "workflow/run/state/value.h"

enum {
    TOPICS_PER_EVENT = 16, /* that can be read for the cost of comparing one event */
    EVENTS_BYTES_MAX = 512 << 10,
};

/* An event or a signal, as far as stubs are compared with it. */
struct candidate {
    struct event_number number;
    struct bytes topics; /* empty for a signal */
    uint32_t type_hash;  /* of a signal */
};

struct search {
    struct decide *decide;
    struct run *run;
    struct event_number first; /* among the topics that were read so far */
    enum pawl_error error;
};

static struct event_number seen_by(const struct stub *stub)
{
    return (struct event_number){le64_get(stub->listen.seen_index),
                                 le32_get(stub->listen.seen_ordinal)};
}

static bool may_want(const struct stub *stub, void *context)
{
    const struct candidate *candidate = context;
    const struct bytes topics = candidate->topics;
    if (!stub->is_listening)
        return false;

    bool is_match = topics.size == 0 && le32_get(stub->listen.type) == candidate->type_hash;
    for (size_t at = 0; at < topics.size; at += TOPIC_BYTES)
        is_match |= be64_get(topics.data + at + 8) == le64_get(stub->listen.answer) &&
                    be64_get(topics.data + at) == le64_get(stub->listen.question);
    return is_match && event_number_is_before(seen_by(stub), candidate->number);
}

static enum pawl_error is_wanted(struct decide *decide, const struct run *run,
                                 struct candidate *candidate, bool *is_wanted_out)
{
    return pages_search(&decide->changes, run->id, &run->row,
                        (struct stub_filter){may_want, candidate, .is_unique = false},
                        is_wanted_out);
}

/* ---- published events ---- */

/* Continues after a topic that is not in memory, so that all of them are loaded together. */
static bool topic_read(const struct stub *stub, void *context)
{
    struct search *search = context;
    if (!stub->is_listening)
        return false;

    struct arena *arena = search->decide->arena;
    const struct bytes space = search->run->row.namespace_name;
    const struct topic topic = {le64_get(stub->listen.question), le64_get(stub->listen.answer)};
    const struct event_number begin = {seen_by(stub).index, seen_by(stub).ordinal + 1};
    struct row row;
    const enum pawl_error error =
        wf_first_row(search->decide, TABLE_TOPIC, key_topic_events(arena, space, topic),
                     key_topic_event(arena, space, topic, begin), &row);
    if (error != PAWL_OK) {
        search->error = error;
        return error != PAWL_E_NOT_LOADED;
    }

    if (row.key.data != NULL && event_number_is_before(key_topic_number(row.key), search->first))
        search->first = key_topic_number(row.key);
    return false;
}

/* Moves the cursor to the first unseen event at any stub's topic, or to `end`. */
static enum pawl_error cursor_seek(struct decide *decide, struct run *run, struct event_number end)
{
    struct search search = {.decide = decide, .run = run, .first = end};
    TRY(pages_search(&decide->changes, run->id, &run->row,
                     (struct stub_filter){topic_read, &search, .is_unique = false},
                     &(bool){false}));
    run_paging(&run->row)->searched = search.first;
    return search.error;
}

/* Moves the cursor over a few events. It stops at `end`, or at one that it stores in `found`. */
static enum pawl_error cursor_advance(struct decide *decide, struct run *run,
                                      struct event_number end, struct candidate *found)
{
    const struct bytes space = run->row.namespace_name;
    const struct bytes prefix = key_name(decide->arena, space, bytes_of(NULL, 0));
    const uint32_t count_max = 2 + paged_count(&run->row, PAGED_LISTENERS) / TOPICS_PER_EVENT;
    struct event_number *cursor = &run_paging(&run->row)->searched;
    enum pawl_error result = PAWL_OK;

    for (size_t i = 0, bytes = 0; i < count_max && bytes < EVENTS_BYTES_MAX; i++) {
        struct row row;
        TRY(wf_first_row(decide, TABLE_EVENT, prefix, key_event(decide->arena, space, *cursor),
                         &row));
        if (row.key.data == NULL || !event_number_is_before(key_topic_number(row.key), end)) {
            *cursor = end;
            break;
        }
        *cursor = key_topic_number(row.key);
        bytes += row.value.size;

        struct event_id_row id = {.bytes = 0};
        struct bytes event;
        TRY(wf_event_get(decide, space, *cursor, &event));
        const enum pawl_error error = wf_event_id_get(decide, space, event, &id);
        if (error == PAWL_E_NOT_LOADED) /* continue, so that the next ones are loaded with it */
            result = error;
        else
            TRY(error);

        struct candidate candidate = {.number = *cursor, .topics = id.topics};
        bool is_found = false;
        if (id.topics.size > 0)
            TRY(is_wanted(decide, run, &candidate, &is_found));
        if (is_found) {
            *found = candidate;
            break;
        }
        cursor->ordinal++;
    }
    return result;
}

static enum pawl_error event_find(struct decide *decide, struct run *run, struct candidate *found)
{
    /* The events from `end` on have not reached their topics. The run is told when they do. */
    const struct event_number *cursor = &run_paging(&run->row)->searched;
    struct event_number end;
    TRY(wf_event_next(decide, run->row.namespace_name, &end));
    if (end.index >= decide->context->index)
        end = (struct event_number){decide->context->index, 0};

    if (cursor->index != 0)
        TRY(cursor_advance(decide, run, end, found));
    if (found->topics.size > 0 || !event_number_is_before(*cursor, end))
        return PAWL_OK;

    TRY(cursor_seek(decide, run, end));
    return cursor_advance(decide, run, end, found);
}

/* ---- signals ---- */

/* Replaces `found` by an earlier signal. A signal has no topics, so every listen for its type may
 * want it. */
static enum pawl_error signal_find(struct decide *decide, struct run *run, struct candidate *found)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    enum pawl_error result = PAWL_OK;

    for (size_t i = 0; i < run->row.arrivals.count; i++) {
        if (!event_number_is_before(arrivals[i].number, found->number))
            continue;

        struct bytes event;
        const enum pawl_error error = wf_value_get(decide, run, arrivals[i].value, &event);
        if (error == PAWL_E_NOT_LOADED) {
            result = error;
            continue;
        }
        TRY(error);

        const uint64_t hash = wf_stub_hash(value_map_string(event, BYTES_LITERAL("type")));
        struct candidate candidate = {.number = arrivals[i].number, .type_hash = (uint32_t)hash};
        bool is_found;
        TRY(is_wanted(decide, run, &candidate, &is_found));
        if (is_found)
            *found = candidate;
    }
    return result;
}

static enum pawl_error first_find(struct decide *decide, struct run *run, struct candidate *first)
{
    *first = (struct candidate){.number = EVENT_NOWHERE};
    if (paged_count(&run->row, PAGED_LISTENERS) == 0)
        return PAWL_OK;
    TRY(event_find(decide, run, first));
    return signal_find(decide, run, first);
}

enum pawl_error wf_events_expect(struct decide *decide, struct run *run)
{
    struct candidate first;
    if (run_backlog(&run->row) != NULL && paged_count(&run->row, PAGED_LISTENERS) > 0)
        return wf_look_later(decide, run);
    TRY(first_find(decide, run, &first));
    return first.number.index != EVENT_NOWHERE.index ? wf_look_later(decide, run)
                                                     : wf_coming_expect(decide, run);
}

enum pawl_error wf_page_in_listeners(struct decide *decide, struct run *run,
                                     struct event_number *number_out)
{
    struct candidate first;
    if (run_backlog(&run->row) != NULL && paged_count(&run->row, PAGED_LISTENERS) > 0)
        TRY(wf_page_in_all(decide, run)); /* a backlog is offered to all listens together */
    TRY(first_find(decide, run, &first));
    *number_out = first.number;
    if (first.number.index == EVENT_NOWHERE.index)
        return PAWL_OK;
    return wf_page_in(decide, run, (struct stub_filter){may_want, &first, .is_unique = false});
}
