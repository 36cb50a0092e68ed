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
 */
#include "workflow/run/events/event_expiry.h"

#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/event_budget.h"
#include "workflow/run/events/event_ids.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/state/listening.h"

#define LATE_US     ((uint64_t)1000000)
#define OWED_US_MAX ((uint64_t)600 * 1000000) /* until an event that is owed is asked about again */

enum {
    ASKED_MAX = 64, /* listeners, in one decision */
    LATE_COUNT_MAX = 3,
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
    TRY(view->scan(view->self, TABLE_TOPIC, begin, key_end(decide->arena, prefix),
                   ASKED_MAX - expiry->asked_count, rows, &count));
    TRY(runs_touch(decide, rows, count));
    for (size_t i = 0; i < count && !is_owed; i++) {
        const bool is_asked = i > 0 && id128_equal(key_topic_listener(rows[i].key),
                                                   key_topic_listener(rows[i - 1].key));
        if (!is_asked && rows[i].value.size == 0) /* else a schedule, which has had it */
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
                                  .late_count = expiry->late_count};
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

/* Its id is remembered on, so that it does not come again. */
static enum pawl_error event_drop(struct decide *decide, struct expiry *expiry)
{
    for (size_t at = 0; at < expiry->id.topics.size; at += TOPIC_BYTES)
        TRY(topic_leave(decide, expiry, topic_at(expiry->id.topics, at)));
    TRY(changes_delete(&decide->changes, TABLE_EVENT,
                       key_event(decide->arena, expiry->namespace_name, expiry->id.number)));
    TRY(wf_event_budget_release(decide, expiry->namespace_name, &expiry->id));
    expiry->is_deleted = true;
    return PAWL_OK;
}

bool wf_expiry_yield_to_timers(const struct decide *decide, struct expiry *expiry)
{
    const struct command_context *context = decide->context;
    if (context->overtaken_us != 0 && context->overtaken_us < expiry->id.until_us + EVENT_GRACE_US)
        return true;
    const bool is_late = be64_get(expiry->timer_key.data) + LATE_US < context->now_us &&
                         expiry->late_count < LATE_COUNT_MAX;
    expiry->late_count += is_late;
    return is_late;
}

static bool is_early(const struct decide *decide, struct expiry *expiry)
{
    return expiry->id.telling > 0 || expiry->id.topics.size == 0 ||
           wf_expiry_yield_to_timers(decide, expiry);
}

enum pawl_error wf_expiry_decide(struct decide *decide, struct expiry *expiry)
{
    if (expiry->id.is_over)
        return wf_event_id_delete(decide, &(struct expired_id){expiry->id_key, expiry->id.request});
    if (expiry->id.closed_us == 0 && is_early(decide, expiry))
        return timer_put(decide, expiry, EVENT_GRACE_US);
    expiry->closed_us = expiry->id.closed_us != 0 ? expiry->id.closed_us : decide->context->now_us;
    if (!WF_MUTANT(EVENT_UNOWED))
        TRY(owed_find(decide, expiry));
    return expiry->owed == OWED_NOT ? event_drop(decide, expiry) : event_keep(decide, expiry);
}
