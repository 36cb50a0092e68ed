/* Expires many events in one decision.
 *
 * One log entry for each expired event would make deleting events about as expensive as publishing
 * them. Expiry times are therefore rounded up to a tick, and the timer that fires also does the
 * work of others in its tick. A TIMER_EVENT_EXPIRY has one of three forms:
 *
 * - The timer of one event takes along the following such timers of its namespace.
 * - The timer of a range (`end`) covers consecutive events, and stays until none is left.
 * - The timer of a list (`ids`) deletes the IDs that were kept to detect duplicates after their
 *   events were deleted.
 *
 * This file only forms the batches; event_expiry.c decides whether each event may be deleted. An
 * event for which a run may be listening is always alone in its batch. Every event that a batch
 * leaves out still has a timer.
 *
 * For example, a range has 100 small events, and a run listens for the 41st. One decision deletes
 * 40 events and advances the start of the range. The next decides about the 41st alone, and a third
 * deletes the other 59.
 */
#include "workflow/run/expiry/expiry_batches.h"

#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/event_expiry.h"
#include "workflow/run/events/event_ids.h"
#include "workflow/run/events/expiry_timers.h"

enum {
    BATCH_EVENTS_MAX = 256,
    BATCH_TOPICS_MAX = 512, /* the rows of a batch must fit into the leader's cache together */
    BATCH_BYTES_MAX = 512 << 10,
    BATCH_IDS_MAX = 512,
    TIMER_IDS_MAX = 64, /* a page of timers must fit into the leader's cache too */
};

struct batch {
    struct expiry *all; /* the first is that of the timer that fires */
    size_t count;
    size_t found_count; /* of a range: the batch, and events that remain for a later decision */
};

/* Describes the expiry of a single event. The event's first timer carries the type and the topics
 * in its `errand`, so the event need not be loaded, and the listeners load together with the ID. */
static struct expiry expiry_of(struct bytes timer_key, const struct timer_row *timer)
{
    return (struct expiry){.namespace_name = key_namespace(timer->row),
                           .id_key = timer->row,
                           .type = timer->errand.type,
                           .id.topics = timer->errand.value,
                           .timer_key = timer_key,
                           .late_count = timer->late_count,
                           .after = timer->after};
}

/* The expiries that follow the timer that fires, and are due at the same time. */
struct following {
    struct row rows[BATCH_EVENTS_MAX - 1];
    struct timer_row *timers;
    size_t count;
};

static enum pawl_error following_find(struct decide *decide, struct following *following)
{
    static const struct id128 none;
    const struct view *view = decide->changes.view;
    const struct bytes key = decide->command->timer_key;
    const struct bytes begin = arena_next(decide->arena, key);
    const struct bytes end = key_timer(decide->arena, be64_get(key.data) + 1, none, 0);
    size_t count;
    TRY(view->scan(view->self, TABLE_TIMER, begin, end, BATCH_EVENTS_MAX - 1, following->rows,
                   &count));
    following->timers = arena_room(decide->arena, (count + 1) * sizeof *following->timers);
    for (following->count = 0; following->count < count; following->count++) {
        struct timer_row *timer = &following->timers[following->count];
        const enum pawl_error error = codec_decode(
            &schema_timer_row, following->rows[following->count].value, decide->arena, timer, NULL);
        if (error != PAWL_OK || timer->kind != TIMER_EVENT_EXPIRY)
            break;
    }
    return PAWL_OK;
}

/* Takes the first timer, and the following ones that are for single events of its namespace. */
static enum pawl_error batch_find(struct decide *decide, const struct timer_row *first,
                                  struct batch *batch)
{
    struct following following;
    TRY(following_find(decide, &following));
    batch->all = arena_room(decide->arena, (following.count + 1) * sizeof *batch->all);
    batch->all[0] = expiry_of(decide->command->timer_key, first);
    batch->count = 1;
    for (size_t i = 0; i < following.count; i++) {
        const struct timer_row *timer = &following.timers[i];
        if (timer->ids.count == 0 && timer->end.size == 0 &&
            bytes_equal(key_namespace(timer->row), batch->all[0].namespace_name))
            batch->all[batch->count++] = expiry_of(following.rows[i].key, timer);
    }
    return PAWL_OK;
}

/* Takes up to count_max events from the start of a range. */
static enum pawl_error range_find(struct decide *decide, const struct timer_row *range,
                                  size_t count_max, struct batch *batch)
{
    const struct view *view = decide->changes.view;
    struct row rows[BATCH_EVENTS_MAX + 1];
    size_t count;
    TRY(view->scan(view->self, TABLE_EVENT, range->row, range->end, count_max + 1, rows, &count));
    if (count == 0) /* its timer is deleted with its last event */
        return PAWL_E_CORRUPT;
    batch->all = arena_room(decide->arena, count * sizeof *batch->all);
    for (size_t i = 0; i < count; i++) {
        struct event_row row;
        TRY(codec_decode(&schema_event_row, rows[i].value, decide->arena, &row, NULL));
        batch->all[i] = (struct expiry){.namespace_name = key_namespace(range->row),
                                        .type = value_map_string(row.event, BYTES_LITERAL("type")),
                                        .timer_key = decide->command->timer_key,
                                        .late_count = range->late_count,
                                        .event_key = rows[i].key,
                                        .event = row.event};
    }
    batch->found_count = count;
    batch->count = count < count_max ? count : count_max;
    return PAWL_OK;
}

static enum pawl_error id_read(struct decide *decide, struct expiry *expiry)
{
    if (expiry->event.size > 0)
        return wf_event_id_find(&decide->changes, expiry->namespace_name, expiry->event,
                                &expiry->id_key, &expiry->id);
    return changes_get_row(&decide->changes, TABLE_EVENT_ID, expiry->id_key, &schema_event_id_row,
                           &expiry->id);
}

static enum pawl_error type_read(struct decide *decide, struct expiry *expiry, size_t *bytes)
{
    struct bytes event;
    *bytes += expiry->id.bytes;
    TRY(wf_event_get(decide, expiry->namespace_name, expiry->id.number, &event));
    expiry->type = value_map_string(event, BYTES_LITERAL("type"));
    return PAWL_OK;
}

/* Sets `has_listeners` if a run may be listening on the topic. Schedules, whose rows have a value,
 * do not count. A full page does, because the row of a run could follow it. */
static enum pawl_error listeners_read(struct decide *decide, struct expiry *expiry,
                                      struct topic topic)
{
    enum { SCHEDULES_MAX = 8 };
    const struct view *view = decide->changes.view;
    const struct bytes prefix = key_topic_runs(decide->arena, expiry->namespace_name, topic);
    struct row rows[SCHEDULES_MAX];
    size_t count;
    TRY(view->scan(view->self, TABLE_TOPIC, prefix, key_end(decide->arena, prefix), SCHEDULES_MAX,
                   rows, &count));
    for (size_t i = 0; i < count; i++)
        expiry->has_listeners |= rows[i].value.size == 0 || count == SCHEDULES_MAX;
    return PAWL_OK;
}

/* Continues after a missing row, so that all missing rows load together. */
static enum pawl_error miss_note(enum pawl_error error, enum pawl_error *missed)
{
    if (error != PAWL_E_NOT_LOADED)
        return error;
    *missed = error;
    return PAWL_OK;
}

/* Loads the IDs, types and listeners of the batch. Ends the batch at its limits, or before the
 * first event that has listeners, but always keeps one event. */
static enum pawl_error batch_read(struct decide *decide, struct batch *batch)
{
    enum pawl_error missed = PAWL_OK;
    size_t bytes = 0, topic_count = 0, i;
    for (i = 0; i < batch->count && bytes < BATCH_BYTES_MAX && topic_count < BATCH_TOPICS_MAX;
         i++) {
        struct expiry *expiry = &batch->all[i];
        const enum pawl_error error = id_read(decide, expiry);
        TRY(miss_note(error, &missed));
        if (expiry->id.is_over)
            continue;
        if (error == PAWL_OK && expiry->type.size == 0)
            TRY(miss_note(type_read(decide, expiry, &bytes), &missed));
        for (size_t at = 0; at < expiry->id.topics.size; at += TOPIC_BYTES, topic_count++)
            TRY(miss_note(listeners_read(decide, expiry, topic_at(expiry->id.topics, at)),
                          &missed));
        if (expiry->has_listeners) /* it needs a decision of its own */
            break;
    }
    batch->count = i > 0 ? i : 1;
    return missed;
}

/* Sets one timer for the IDs of those events that have been deleted. */
static enum pawl_error ids_schedule(struct decide *decide, const struct expiry *expiries,
                                    size_t count)
{
    struct expired_id ids[TIMER_IDS_MAX];
    struct timer_row row = {.kind = TIMER_EVENT_EXPIRY, .ids = {ids, 0}};
    const struct expiry *last = NULL;
    uint64_t dedup_us;
    for (size_t i = 0; i < count; i++)
        if (expiries[i].is_deleted) {
            last = &expiries[i];
            ids[row.ids.count++] = (struct expired_id){last->id_key, last->id.request};
        }
    if (last == NULL)
        return PAWL_OK;
    TRY(wf_event_dedup_get(decide, last->namespace_name, &dedup_us));
    return wf_timer_row_put(decide, wf_expiry_tick_us(decide->context->now_us + dedup_us),
                            wf_event_owner(last->id.number, 0), REQUEST_TIMER_NUMBER, &row);
}

static enum pawl_error batch_expire(struct decide *decide, const struct batch *batch)
{
    for (size_t i = 0; i < batch->count; i++)
        TRY(wf_expiry_decide(decide, &batch->all[i]));
    for (size_t i = 0; i < batch->count; i += TIMER_IDS_MAX) {
        const size_t left = batch->count - i;
        TRY(ids_schedule(decide, &batch->all[i], left < TIMER_IDS_MAX ? left : TIMER_IDS_MAX));
    }
    return PAWL_OK;
}

static enum pawl_error ids_delete(struct decide *decide, const struct timer_row *timer)
{
    const struct expired_id *ids = timer->ids.elements;
    for (size_t i = 0; i < timer->ids.count; i++)
        TRY(wf_event_id_delete(decide, &ids[i]));
    return PAWL_OK;
}

/* A full list is enough for one decision. A shorter one takes the following lists with it. */
static enum pawl_error ids_expire(struct decide *decide, const struct timer_row *first)
{
    struct following following;
    size_t id_count = first->ids.count;
    TRY(ids_delete(decide, first));
    if (id_count == TIMER_IDS_MAX)
        return PAWL_OK;
    TRY(following_find(decide, &following));
    for (size_t i = 0; i < following.count && id_count < BATCH_IDS_MAX; i++) {
        if (following.timers[i].ids.count == 0)
            continue;
        id_count += following.timers[i].ids.count;
        TRY(ids_delete(decide, &following.timers[i]));
        TRY(changes_delete(&decide->changes, TABLE_TIMER,
                           arena_copy(decide->arena, following.rows[i].key)));
    }
    return PAWL_OK;
}

static enum pawl_error timers_expire(struct decide *decide, const struct timer_row *timer)
{
    struct expiry first = expiry_of(decide->command->timer_key, timer);
    struct batch batch = {.all = &first, .count = 1};
    enum pawl_error missed = PAWL_OK;
    TRY(miss_note(batch_read(decide, &batch), &missed));
    if (!first.has_listeners) {
        TRY(batch_find(decide, timer, &batch));
        TRY(batch_read(decide, &batch));
    }
    TRY(missed);
    for (size_t i = 1; i < batch.count; i++)
        TRY(changes_delete(&decide->changes, TABLE_TIMER,
                           arena_copy(decide->arena, batch.all[i].timer_key)));
    return batch_expire(decide, &batch);
}

/* The timer keeps its key until the range is empty, so that a publication can find and close it. */
static enum pawl_error range_expire(struct decide *decide, const struct timer_row *timer)
{
    struct batch batch;
    enum pawl_error missed = PAWL_OK;
    TRY(range_find(decide, timer, 1, &batch));
    TRY(miss_note(batch_read(decide, &batch), &missed));
    if (wf_expiry_yield_to_timers(decide, &batch.all[0]))
        return wf_expiry_range_postpone(decide, timer, batch.all[0].late_count);
    if (!batch.all[0].has_listeners) {
        TRY(range_find(decide, timer, BATCH_EVENTS_MAX, &batch));
        TRY(batch_read(decide, &batch));
    }
    TRY(missed);
    TRY(batch_expire(decide, &batch));
    if (batch.count == batch.found_count)
        return PAWL_OK;
    struct timer_row rest = *timer;
    rest.row = batch.all[batch.count].event_key;
    return changes_put_row(&decide->changes, TABLE_TIMER,
                           arena_copy(decide->arena, decide->command->timer_key), &schema_timer_row,
                           &rest, false);
}

enum pawl_error wf_event_expire(struct decide *decide, const struct timer_row *timer)
{
    if (timer->ids.count > 0)
        return ids_expire(decide, timer);
    return timer->end.size > 0 ? range_expire(decide, timer) : timers_expire(decide, timer);
}
