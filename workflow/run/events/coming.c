#include "workflow/run/events/coming.h"

#include "proto/base/array.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/state/listening.h"

/* Of the largest events they are half of what a run may hold. */
enum { ASIDE_MAX = 16 };

static struct event_number later_of(struct event_number a, struct event_number b)
{
    return event_number_is_before(a, b) ? b : a;
}

static bool is_waiting(const struct token *token, uint32_t depth)
{
    return depth + 1 == token->frame_count && branch_place(&token->row) == BRANCH_LISTENING &&
           token->move.kind == MOVE_NONE && !branch_is_in_drain(&token->row);
}

enum pawl_error wf_listeners_find(struct decide *decide, const struct run *run,
                                  struct listeners *listeners)
{
    *listeners = (struct listeners){.all = NULL};
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++) {
            struct task_frame *frame = &token->frames[i];
            if (frame->listening.size == 0 || wf_frame_shared(run, token, i) != NULL)
                continue;
            ARENA_RESERVE(decide->arena, &listeners->all, &listeners->capacity,
                          listeners->count + 1);
            struct listener *listener = &listeners->all[listeners->count++];
            *listener = (struct listener){
                .token = token, .frame = frame, .is_waiting = is_waiting(token, i)};
            listener->sets_aside = !listener->is_waiting && run->row.arrivals.count < ASIDE_MAX;
            TRY(wf_listening_get(decide, frame, &listener->listening));
        }
    return PAWL_OK;
}

static enum pawl_error topics_search(struct decide *decide, const struct run *run,
                                     const struct listening *listening, struct event_number after,
                                     struct coming *coming)
{
    const struct bytes namespace_name = run->row.namespace_name;
    const struct listening_filter *filters = listening->filters.elements;
    const struct event_number begin = {after.index, after.ordinal + 1};
    for (size_t i = 0; i < listening->filters.count; i++) {
        struct row row;
        if (filters[i].is_met)
            continue;
        TRY(wf_first_row(
            decide, TABLE_TOPIC, key_topic_events(decide->arena, namespace_name, filters[i].topic),
            key_topic_event(decide->arena, namespace_name, filters[i].topic, begin), &row));
        if (row.key.data == NULL ||
            !event_number_is_before(key_topic_number(row.key), coming->number))
            continue;
        *coming = (struct coming){.number = key_topic_number(row.key)};
    }
    return PAWL_OK;
}

enum pawl_error wf_coming_find(struct decide *decide, const struct run *run,
                               const struct listeners *listeners, struct event_number after,
                               struct event_number next, struct coming *coming)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    *coming = (struct coming){.number = EVENT_NOWHERE};
    for (size_t i = 0; i < listeners->count; i++) {
        const struct listener *listener = &listeners->all[i];
        const struct event_number seen = later_of(after, listener->listening.seen);
        for (size_t k = 0; k < run->row.arrivals.count && listener->is_waiting; k++)
            if (event_number_is_before(seen, arrivals[k].number) &&
                event_number_is_before(arrivals[k].number, next) &&
                event_number_is_before(arrivals[k].number, coming->number))
                *coming = (struct coming){arrivals[k].number, k + 1};
        if (listener->is_waiting)
            TRY(topics_search(decide, run, &listener->listening, seen, coming));
        else if (listener->sets_aside)
            TRY(topics_search(decide, run, &listener->listening,
                              later_of(seen, listener->listening.aside), coming));
    }
    return PAWL_OK;
}

static enum pawl_error listeners_expect(struct decide *decide, const struct run *run,
                                        const struct listeners *listeners)
{
    const struct event_number beginning = {0, 0};
    struct coming coming;
    bool is_behind = wf_backlog_is_unseen(run, listeners);
    for (size_t i = 0; i < listeners->count; i++)
        is_behind |= listeners->all[i].listening.is_behind;
    TRY(wf_coming_find(decide, run, listeners, beginning, EVENT_NOWHERE, &coming));
    return is_behind || coming.number.index != EVENT_NOWHERE.index ? wf_look_later(decide, run)
                                                                   : PAWL_OK;
}

enum pawl_error wf_coming_expect(struct decide *decide, const struct run *run)
{
    struct listeners listeners;
    if (run->reliving != NULL) /* its history says what comes */
        return PAWL_OK;
    TRY(wf_backlog_expect(decide, run));
    TRY(wf_listeners_find(decide, run, &listeners));
    return listeners_expect(decide, run, &listeners);
}

enum pawl_error wf_coming_expect_for(struct decide *decide, const struct run *run,
                                     const struct listening *listening)
{
    struct listener listener = {.listening = *listening, .is_waiting = true};
    if (run->reliving != NULL)
        return PAWL_OK;
    return listeners_expect(decide, run, &(struct listeners){.all = &listener, .count = 1});
}
