#include "workflow/run/events/expiry_timers.h"

#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/event.h"

/* The expiry of a range loads its events, which a timer of their own avoids. */
enum { RANGE_EVENT_BYTES_MAX = 2048 };
/* A range takes a decision of its own, so short ones cost more than single timers. */
enum { RANGE_STREAK_MIN = 16 };

static struct bytes range_key(struct decide *decide, const struct events_row *kept)
{
    return key_timer(decide->arena, kept->expiry_us, wf_event_owner(kept->range, EVENT_RANGE_PART),
                     REQUEST_TIMER_NUMBER);
}

static enum pawl_error range_put(struct decide *decide, const struct events_row *kept,
                                 const struct timer_row *row)
{
    return changes_put_row(&decide->changes, TABLE_TIMER, range_key(decide, kept),
                           &schema_timer_row, row, false);
}

static enum pawl_error range_open(struct decide *decide, struct bytes namespace_name,
                                  struct event_number first, struct events_row *kept)
{
    const struct event_number last = {UINT64_MAX, UINT32_MAX};
    const struct timer_row row = {.kind = TIMER_EVENT_EXPIRY,
                                  .row = key_event(decide->arena, namespace_name, first),
                                  .end = key_event(decide->arena, namespace_name, last)};
    kept->range = first;
    return range_put(decide, kept, &row);
}

/* Ends the open range before the event `end`. Its timer is gone if all its events have expired. */
static enum pawl_error range_close(struct decide *decide, struct bytes namespace_name,
                                   struct event_number end, const struct events_row *kept)
{
    struct timer_row row;
    const enum pawl_error error = changes_get_row(&decide->changes, TABLE_TIMER,
                                                  range_key(decide, kept), &schema_timer_row, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    row.end = key_event(decide->arena, namespace_name, end);
    return range_put(decide, kept, &row);
}

enum pawl_error wf_expiry_timer_set(struct decide *decide, struct bytes id_key,
                                    const struct event_id_row *id, struct bytes event,
                                    struct events_row *kept)
{
    const struct bytes namespace_name = key_namespace(id_key);
    const uint64_t due_us = wf_expiry_tick_us(id->until_us + EVENT_GRACE_US);
    const bool can_share = event.size <= RANGE_EVENT_BYTES_MAX;
    const bool is_open = kept->range.index != 0;
    const bool is_alike = can_share && due_us == kept->expiry_us;
    if (is_alike && kept->streak >= RANGE_STREAK_MIN)
        return is_open ? PAWL_OK : range_open(decide, namespace_name, id->number, kept);
    if (is_open && !WF_MUTANT(RANGE_LEFT_OPEN))
        TRY(range_close(decide, namespace_name, id->number, kept));
    kept->range = (struct event_number){0, 0};
    kept->expiry_us = can_share ? due_us : 0;
    kept->streak = is_alike ? kept->streak + 1 : can_share;
    const struct timer_row row = {
        .kind = TIMER_EVENT_EXPIRY,
        .row = id_key,
        .errand = {.type = value_map_string(event, BYTES_LITERAL("type")), .value = id->topics}};
    return wf_timer_row_put(decide, due_us, wf_event_owner(id->number, 0), REQUEST_TIMER_NUMBER,
                            &row);
}

enum pawl_error wf_expiry_range_postpone(struct decide *decide, const struct timer_row *range,
                                         uint8_t late_count)
{
    const struct event_number next = {decide->context->index, 0};
    const struct events_row rest = {.expiry_us =
                                        wf_expiry_tick_us(decide->context->now_us + EVENT_GRACE_US),
                                    .range = key_topic_number(range->row)};
    struct timer_row row = *range;
    row.late_count = late_count;
    if (event_number_is_before(next, key_topic_number(range->end)))
        row.end = key_event(decide->arena, key_namespace(range->row), next);
    return range_put(decide, &rest, &row);
}
