/* How events go when their time is over.
 *
 * 1. An event does not go before all have been told that were listening when it came, nor while
 * timers are late: runs may be, too, that were to listen in time.
 * 2. It does not go while it is owed to a task: one that listens at a topic of it, began to in
 * time, and has not come to it. However slow that one is, it misses nothing.
 * 3. It is closed then: for tasks that begin later, and for schedules, it has gone.
 * 4. The namespace remembers to whom the oldest such event is owed, for when it keeps too many.
 * 5. Late timers postpone an event a few times at most. A large backlog of expiries is itself late,
 * and would otherwise postpone itself forever.
 * 6. Events expire in ticks. One decision deletes many of a tick, if no run listens for them.
 */
#include "workflow/run/events/event_expiry.h"

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/event_budget.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/state/listening.h"

#define LATE_US     ((uint64_t)1000000)
#define OWED_US_MAX ((uint64_t)600 * 1000000) /* until an event that is owed is asked about again */

enum {
    ASKED_MAX = 64, /* listeners, in one decision */
    LATE_COUNT_MAX = 3,
    BATCH_EVENTS_MAX = 256,
    BATCH_TOPICS_MAX = 512, /* the rows of a batch must fit into the leader's cache together */
    BATCH_BYTES_MAX = 512 << 10,
};

struct expiry {
    struct bytes namespace_name, id_key, type;
    struct bytes timer_key;
    struct id128 request; /* its row is deleted with the ID; none: it has a timer of its own */
    uint8_t late_count;
    bool is_of_id;      /* the event is deleted already */
    bool has_listeners; /* a run may listen at one of its topics */
    struct event_id_row id;
    uint64_t closed_us; /* as it is, or would be */
    struct bytes after; /* the listeners up to this one are owed nothing; empty: none was asked */
    size_t asked_count;
    enum { OWED_NOT, OWED_PERHAPS, OWED } owed;
    struct id128 owed_to; /* none: no run is known */
};

/* ---- to whom it is owed ---- */

static enum pawl_error run_ask(struct decide *decide, const struct expiry *expiry,
                               struct topic topic, struct id128 id, bool *is_owed_out)
{
    struct listeners listeners;
    struct run run;
    const enum pawl_error error = wf_run_load(decide, id, &run);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(wf_listeners_find(decide, &run, &listeners));
    for (size_t i = 0; i < listeners.count; i++) {
        const struct listener *listener = &listeners.all[i];
        *is_owed_out |=
            listener->frame->started_us < expiry->closed_us &&
            wf_listening_is_at(&listener->listening, topic) &&
            event_number_is_before(wf_listening_reach(&listener->listening), expiry->id.number);
    }
    return PAWL_OK;
}

/* Their headers are loaded together. */
static enum pawl_error runs_touch(struct decide *decide, const struct row *rows, size_t count)
{
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < count; i++) {
        const struct bytes key = key_run(decide->arena, key_topic_listener(rows[i].key));
        struct bytes header;
        if (changes_get(&decide->changes, TABLE_INSTANCE, key, &header) == PAWL_E_NOT_LOADED)
            error = PAWL_E_NOT_LOADED;
    }
    return error;
}

static enum pawl_error topic_ask(struct decide *decide, struct expiry *expiry, struct topic topic)
{
    const struct view *view = decide->changes.view;
    const struct bytes prefix = key_topic_runs(decide->arena, expiry->namespace_name, topic);
    const struct bytes begin = bytes_have_prefix(expiry->after, prefix)
                                   ? arena_next(decide->arena, expiry->after)
                                   : prefix;
    struct row rows[ASKED_MAX];
    size_t count;
    bool is_owed = false;
    if (begin.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_TOPIC, begin, key_end(decide->arena, prefix),
                   ASKED_MAX - expiry->asked_count, rows, &count));
    TRY(runs_touch(decide, rows, count));
    for (size_t i = 0; i < count && !is_owed; i++) {
        if (rows[i].value.size == 0) /* else a schedule, which has had it */
            TRY(run_ask(decide, expiry, topic, key_topic_listener(rows[i].key), &is_owed));
        if (is_owed)
            expiry->owed_to = key_topic_listener(rows[i].key);
        else
            expiry->after = rows[i].key;
    }
    expiry->asked_count += count;
    expiry->owed = is_owed ? OWED : expiry->asked_count == ASKED_MAX ? OWED_PERHAPS : OWED_NOT;
    return PAWL_OK;
}

/* From where the last decision stopped. */
static enum pawl_error topics_ask(struct decide *decide, struct expiry *expiry)
{
    bool has_begun = expiry->after.size == 0;
    for (size_t at = 0; at < expiry->id.topics.size && expiry->owed == OWED_NOT;
         at += TOPIC_BYTES) {
        const struct topic topic = topic_at(expiry->id.topics, at);
        has_begun |= bytes_have_prefix(
            expiry->after, key_topic_runs(decide->arena, expiry->namespace_name, topic));
        if (has_begun)
            TRY(topic_ask(decide, expiry, topic));
    }
    return PAWL_OK;
}

static enum pawl_error owed_find(struct decide *decide, struct expiry *expiry)
{
    bool is_awaited = false;
    if (expiry->has_listeners)
        TRY(topics_ask(decide, expiry));
    if (expiry->owed == OWED_NOT)
        TRY(wf_answer_is_awaited(decide, expiry->namespace_name, expiry->type, expiry->id.number,
                                 &is_awaited));
    if (is_awaited)
        expiry->owed = OWED;
    return PAWL_OK;
}

/* ---- staying and going ---- */

static enum pawl_error id_put(struct decide *decide, const struct expiry *expiry)
{
    return changes_put_row(&decide->changes, TABLE_EVENT_ID,
                           arena_copy(decide->arena, expiry->id_key), &schema_event_id_row,
                           &expiry->id, false);
}

static enum pawl_error timer_put(struct decide *decide, const struct expiry *expiry,
                                 uint64_t wait_us)
{
    const uint64_t due_us = decide->context->now_us + wait_us;
    const struct timer_row row = {.kind = TIMER_EVENT_EXPIRY,
                                  .row = expiry->id_key,
                                  .after = expiry->after,
                                  .late_count = expiry->late_count,
                                  .is_of_id = expiry->is_of_id,
                                  .errand.child = expiry->request};
    return wf_timer_row_put(decide, wait_us > 0 ? wf_expiry_tick_us(due_us) : due_us,
                            wf_event_owner(expiry->id.number, 0), REQUEST_TIMER_NUMBER, &row);
}

static enum pawl_error topic_leave(struct decide *decide, const struct expiry *expiry,
                                   struct topic topic)
{
    return changes_delete(
        &decide->changes, TABLE_TOPIC,
        key_topic_event(decide->arena, expiry->namespace_name, topic, expiry->id.number));
}

/* It leaves the topics that no task can listen at: there it has waited for others, to begin a run.
 */
static enum pawl_error event_close(struct decide *decide, struct expiry *expiry)
{
    for (size_t at = 0; at < expiry->id.topics.size; at += TOPIC_BYTES) {
        const struct topic topic = topic_at(expiry->id.topics, at);
        bool is_asked;
        TRY(wf_question_is_asked(decide, expiry->namespace_name, expiry->type, topic.question,
                                 &is_asked));
        if (!is_asked)
            TRY(topic_leave(decide, expiry, topic));
    }
    expiry->id.closed_us = expiry->closed_us;
    return id_put(decide, expiry);
}

static bool is_named(const struct events_row *kept, const struct expiry *expiry)
{
    return kept->owed.index == expiry->id.number.index &&
           kept->owed.ordinal == expiry->id.number.ordinal;
}

static enum pawl_error owed_note(struct decide *decide, const struct expiry *expiry)
{
    const struct bytes key = key_events(decide->arena, expiry->namespace_name);
    struct events_row kept;
    TRY(changes_get_row(&decide->changes, TABLE_EVENT, key, &schema_events_row, &kept));
    const bool is_older =
        id128_is_none(kept.owed_to) || event_number_is_before(expiry->id.number, kept.owed);
    if (is_named(&kept, expiry) ? id128_equal(kept.owed_to, expiry->owed_to) : !is_older)
        return PAWL_OK;
    kept.owed = expiry->id.number;
    kept.owed_to = expiry->owed_to;
    return changes_put_row(&decide->changes, TABLE_EVENT, key, &schema_events_row, &kept, false);
}

/* The longer it has been owed, the less often is it asked about. */
static enum pawl_error event_keep(struct decide *decide, struct expiry *expiry)
{
    const uint64_t wait_us = EVENT_GRACE_US + (decide->context->now_us - expiry->closed_us) / 2;
    if (expiry->id.closed_us == 0)
        TRY(event_close(decide, expiry));
    if (expiry->owed == OWED_PERHAPS)
        return timer_put(decide, expiry, 0);
    if (!id128_is_none(expiry->owed_to))
        TRY(owed_note(decide, expiry));
    expiry->after = bytes_of(NULL, 0); /* a task may listen at another of its topics by then */
    return timer_put(decide, expiry, wait_us < OWED_US_MAX ? wait_us : OWED_US_MAX);
}

/* Its id is remembered on, so that it does not come again. Only an older leader needs the ID's row
 * to say that the event is deleted. */
static enum pawl_error event_drop(struct decide *decide, struct expiry *expiry)
{
    struct quota_rule rule;
    for (size_t at = 0; at < expiry->id.topics.size; at += TOPIC_BYTES)
        TRY(topic_leave(decide, expiry, topic_at(expiry->id.topics, at)));
    TRY(changes_delete(&decide->changes, TABLE_EVENT,
                       key_event(decide->arena, expiry->namespace_name, expiry->id.number)));
    TRY(wf_event_budget_release(decide, expiry->namespace_name, &expiry->id));
    TRY(wf_event_settings(decide, expiry->namespace_name, &rule));
    const uint64_t dedup_us = rule.dedup_us != 0 ? rule.dedup_us : EVENT_ID_KEPT_MS * 1000;
    expiry->id.topics = expiry->after = bytes_of(NULL, 0);
    expiry->is_of_id = expiry->id.is_over = true;
    expiry->id.until_us = decide->context->now_us + dedup_us;
    if (decide->context->level < LEVEL_EVENT_BUDGET)
        TRY(id_put(decide, expiry));
    return timer_put(decide, expiry, dedup_us);
}

static bool is_early(const struct decide *decide, struct expiry *expiry)
{
    const struct command_context *context = decide->context;
    const struct event_id_row *id = &expiry->id;
    if (id->telling > 0 || id->topics.size == 0 ||
        (context->overtaken_us != 0 && context->overtaken_us < id->until_us + EVENT_GRACE_US))
        return true;
    const bool is_late = be64_get(expiry->timer_key.data) + LATE_US < context->now_us &&
                         expiry->late_count < LATE_COUNT_MAX;
    expiry->late_count += is_late;
    return is_late;
}

static enum pawl_error event_expire(struct decide *decide, struct expiry *expiry)
{
    if (expiry->is_of_id && !id128_is_none(expiry->request))
        TRY(changes_delete(&decide->changes, TABLE_REQUEST,
                           key_run(decide->arena, expiry->request)));
    if (expiry->is_of_id)
        return changes_delete(&decide->changes, TABLE_EVENT_ID,
                              arena_copy(decide->arena, expiry->id_key));
    if (expiry->id.closed_us == 0 && is_early(decide, expiry))
        return timer_put(decide, expiry, EVENT_GRACE_US);
    expiry->closed_us = expiry->id.closed_us != 0 ? expiry->id.closed_us : decide->context->now_us;
    if (!WF_MUTANT(EVENT_UNOWED))
        TRY(owed_find(decide, expiry));
    return expiry->owed == OWED_NOT ? event_drop(decide, expiry) : event_keep(decide, expiry);
}

/* ---- a batch of one tick ---- */

struct batch {
    struct expiry *all; /* the first is that of the timer that fires */
    size_t count;
};

/* The first timer of an event has its type, and the topics that it had when it was published. They
 * spare loading the event, and allow loading the listeners together with the ID. */
static struct expiry expiry_of(struct bytes timer_key, const struct timer_row *timer)
{
    return (struct expiry){.namespace_name = key_namespace(timer->row),
                           .id_key = timer->row,
                           .type = timer->errand.type,
                           .id.topics = timer->errand.value,
                           .timer_key = timer_key,
                           .request = timer->errand.child,
                           .late_count = timer->late_count,
                           .is_of_id = timer->is_of_id,
                           .after = timer->after};
}

/* Takes the namespace's expiries that follow the first one and are due at the same time. */
static enum pawl_error batch_find(struct decide *decide, const struct timer_row *first,
                                  struct batch *batch)
{
    static const struct id128 none;
    const struct view *view = decide->changes.view;
    const struct bytes key = decide->command->timer_key;
    const struct bytes begin = arena_next(decide->arena, key);
    const struct bytes end = key_timer(decide->arena, be64_get(key.data) + 1, none, 0);
    struct row rows[BATCH_EVENTS_MAX - 1];
    size_t count;
    if (begin.data == NULL || end.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_TIMER, begin, end, BATCH_EVENTS_MAX - 1, rows, &count));
    batch->all = arena_room(decide->arena, (count + 1) * sizeof *batch->all);
    if (batch->all == NULL)
        return PAWL_E_NO_MEMORY;
    batch->all[0] = expiry_of(key, first);
    batch->count = 1;
    for (size_t i = 0; i < count; i++) {
        struct timer_row timer;
        const enum pawl_error error =
            codec_decode(&schema_timer_row, rows[i].value, decide->arena, &timer, NULL);
        if (error == PAWL_E_NO_MEMORY)
            return error;
        if (error != PAWL_OK || timer.kind != TIMER_EVENT_EXPIRY)
            break;
        if (bytes_equal(key_namespace(timer.row), batch->all[0].namespace_name))
            batch->all[batch->count++] = expiry_of(rows[i].key, &timer);
    }
    return PAWL_OK;
}

static enum pawl_error id_read(struct decide *decide, struct expiry *expiry)
{
    TRY(changes_get_row(&decide->changes, TABLE_EVENT_ID, expiry->id_key, &schema_event_id_row,
                        &expiry->id));
    expiry->is_of_id = expiry->id.is_over;
    return PAWL_OK;
}

static enum pawl_error type_read(struct decide *decide, struct expiry *expiry, size_t *bytes)
{
    struct bytes event;
    *bytes += expiry->id.bytes;
    TRY(wf_event_get(decide, expiry->namespace_name, expiry->id.number, &event));
    expiry->type = value_map_string(event, BYTES_LITERAL("type"));
    return PAWL_OK;
}

/* The row of a schedule has a value, and that of a run has none. */
static enum pawl_error listeners_read(struct decide *decide, struct expiry *expiry,
                                      struct topic topic)
{
    enum { SCHEDULES_MAX = 8 };
    const struct view *view = decide->changes.view;
    const struct bytes prefix = key_topic_runs(decide->arena, expiry->namespace_name, topic);
    struct row rows[SCHEDULES_MAX];
    size_t count;
    if (prefix.data == NULL)
        return PAWL_E_NO_MEMORY;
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

/* Reads what the expiries depend on, and shortens the batch if that is too much. */
static enum pawl_error batch_read(struct decide *decide, struct batch *batch)
{
    enum pawl_error missed = PAWL_OK;
    size_t bytes = 0, topic_count = 0, i;
    for (i = 0; i < batch->count && bytes < BATCH_BYTES_MAX && topic_count < BATCH_TOPICS_MAX;
         i++) {
        struct expiry *expiry = &batch->all[i];
        const enum pawl_error error = expiry->is_of_id ? PAWL_OK : id_read(decide, expiry);
        TRY(miss_note(error, &missed));
        if (expiry->is_of_id)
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

enum pawl_error wf_event_expire(struct decide *decide, const struct timer_row *timer)
{
    struct expiry first = expiry_of(decide->command->timer_key, timer);
    struct batch batch = {&first, 1};
    enum pawl_error missed = PAWL_OK;
    TRY(miss_note(batch_read(decide, &batch), &missed));
    if (!first.has_listeners) {
        TRY(batch_find(decide, timer, &batch));
        TRY(batch_read(decide, &batch));
    }
    TRY(missed);
    for (size_t i = 0; i < batch.count; i++) {
        if (i > 0)
            TRY(changes_delete(&decide->changes, TABLE_TIMER,
                               arena_copy(decide->arena, batch.all[i].timer_key)));
        TRY(event_expire(decide, &batch.all[i]));
    }
    return PAWL_OK;
}
