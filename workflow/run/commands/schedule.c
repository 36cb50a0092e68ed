/* Runs that begin by themselves, when the schedule of their definition says so.
 *
 * 1. A schedule is that of the newest release, and has one row. While releases agree on the
 * interval it goes on as it was.
 * 2. Each time, and each event, has a workflow id and a request id of its own: nothing begins twice
 * for it.
 * 3. A run is held if its time precedes a restore, whose backup may be older than an earlier run
 * for that time. Without `catchUp`, the newest time starts however late it is, and is also held
 * after more than an hour. A time waits for a quota until the next one is due. What was missed is
 * counted, and begun only by a backfill.
 * 4. A client can give a definition further schedules, each with a key. Such a row has its own
 * settings, and looks up the latest release at each start, so a deployment touches none of them.
 */
#include "workflow/run/commands/schedule.h"

#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "proto/names/workflow_id.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/rows/find.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/schedule_events.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/execute/start.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/warnings/held_start.h"
#include "workflow/time/time.h"

enum {
    OVERLAPPED_MAX = 64,           /* open runs that a schedule tracks in addition to the newest */
    SERVED_MAX = 64,               /* spans of served times; the earliest are dropped */
    SETTINGS_BYTES_MAX = 16 << 10, /* every start rewrites them with the row */
};

static constexpr uint64_t UNHELD_LATE_US_MAX = (uint64_t)3600 * 1000 * 1000;

/* One in use: its row, and what its definition says. */
struct plan {
    struct schedule_place place;
    struct schedule_row row;
    const struct schedule *schedule;
    struct zone zone;
    struct id128 superseded; /* the held run that this decision cancels; may be none */
};

/* ---- its definition ---- */

/* Of nodes that lead one after the other some may not know the zone: the row does. */
static enum pawl_error zone_get(struct decide *decide, struct plan *plan)
{
    const struct schedule *schedule = plan->schedule;
    const struct zones *zones = engine_zones(decide->engine);
    plan->zone = (struct zone){.has_summer = false};
    if (zones == NULL)
        return PAWL_OK;
    if (zone_find(zones, schedule->zone, &plan->zone)) {
        plan->row.zone = zone_rule(zones, schedule->zone);
        return PAWL_OK;
    }
    if (plan->row.zone.size > 0 && zone_find(NULL, plan->row.zone, &plan->zone))
        return PAWL_OK;
    return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                     "unknown time zone '%.*s'; use an IANA name such as Europe/Berlin, and "
                     "install tzdata on the nodes",
                     (int)schedule->zone.size, (const char *)schedule->zone.data);
}

/* Completes the plan of a schedule with a key from its row. */
static enum pawl_error settings_apply(struct decide *decide, struct plan *plan)
{
    const struct bytes space = plan->place.namespace_name, name = schedule_definition(&plan->place);
    const enum pawl_error error = changes_get(
        &decide->changes, TABLE_LATEST, key_name(decide->arena, space, name), &plan->row.version);
    if (error == PAWL_E_NOT_FOUND || (error == PAWL_OK && !version_is_release(plan->row.version)))
        return wf_reject(
            decide, PAWL_E_NOT_FOUND,
            REASON_WITH(decide->arena, DEFINITION_NOT_FOUND, named_text("definition", name)),
            "there is no release of '%.*s' in namespace '%.*s'; nothing was changed; deploy one "
            "first",
            TEXT_OF(name), TEXT_OF(space));
    TRY(error);

    TRY(schedule_settings_read(plan->row.settings, decide->arena, &plan->schedule,
                               &decide->decision->diag));
    return zone_get(decide, plan);
}

/* PAWL_E_NOT_FOUND: it has no schedule. */
static enum pawl_error plan_get(struct decide *decide, const struct schedule_place *place,
                                struct plan *plan)
{
    const struct definition *definition;
    *plan = (struct plan){.place = *place};
    TRY(wf_schedule_get(decide, place, &plan->row));
    if (schedule_has_key(place))
        return settings_apply(decide, plan);

    const struct run_row run = {.namespace_name = place->namespace_name,
                                .definition = place->name,
                                .version = plan->row.version};
    TRY(wf_version_get(decide, &run, &definition));
    plan->schedule = definition->schedule;
    if (plan->schedule == NULL)
        return PAWL_E_CORRUPT;
    return zone_get(decide, plan);
}

static uint64_t next_us(const struct plan *plan, uint64_t after_us)
{
    const uint64_t next =
        schedule_next_us(plan->schedule, &plan->zone, plan->row.begun_us, after_us);
    return next == UINT64_MAX ? 0 : next;
}

enum pawl_error wf_schedule_adopt(struct decide *decide, const struct definition *definition)
{
    const struct schedule *schedule = definition->schedule;
    const uint64_t now_us = decide->context->now_us;
    struct plan plan = {.place = {definition->namespace_name, definition->name},
                        .schedule = schedule};
    const enum pawl_error error = wf_schedule_get(decide, &plan.place, &plan.row);
    if (error == PAWL_E_NOT_FOUND)
        plan.row = (struct schedule_row){.id = wf_id_make(decide)};
    else
        TRY(error);
    TRY(wf_schedule_listen(decide, &plan.place, &plan.row, schedule));
    if (schedule == NULL) {
        TRY(wf_schedule_arm(decide, &plan.place, &plan.row, 0));
        return error == PAWL_E_NOT_FOUND
                   ? PAWL_OK
                   : changes_delete(
                         &decide->changes, TABLE_SCHEDULE,
                         key_name(decide->arena, plan.place.namespace_name, plan.place.name));
    }
    plan.row.zone = bytes_of(NULL, 0); /* of another zone, perhaps */
    TRY(zone_get(decide, &plan));
    plan.row.version = definition->version;
    const bool is_waiting = plan.row.next_us == 0; /* for the end of a run */
    const bool goes_on = plan.row.begun_us != 0 && plan.row.interval_us == schedule->interval_us &&
                         schedule->interval_us != 0 &&
                         (!is_waiting || schedule->kind == SCHEDULE_AFTER);
    if (!goes_on) {
        plan.row.begun_us = now_us;
        plan.row.interval_us = schedule->interval_us;
        TRY(wf_schedule_arm(decide, &plan.place, &plan.row,
                            schedule->kind == SCHEDULE_AFTER ? now_us + schedule->interval_us
                                                             : next_us(&plan, now_us)));
    }
    return wf_schedule_put(decide, &plan.place, &plan.row);
}

/* ---- times that have had their run ---- */

/* Discards the spans if a release has changed the timetable, so that they would cover other times.
 */
static void served_refresh(struct plan *plan)
{
    const struct schedule *schedule = plan->schedule;
    const uint64_t origin_us = schedule->kind == SCHEDULE_EVERY ? plan->row.begun_us : 0;
    const uint64_t sum = wf_sum(wf_sum(origin_us, schedule->text), schedule->zone);
    if (plan->row.served_sum != sum)
        plan->row.served = (struct list){NULL, 0};
    plan->row.served_sum = sum;
}

/* Returns the span that contains the time, or NULL. */
static const struct time_span *served_find(struct plan *plan, uint64_t at_us)
{
    served_refresh(plan);
    const struct time_span *spans = plan->row.served.elements;
    for (size_t i = 0; i < plan->row.served.count; i++)
        if (spans[i].first_us <= at_us && at_us <= spans[i].last_us)
            return &spans[i];
    return NULL;
}

static enum pawl_error served_add(struct decide *decide, struct plan *plan, uint64_t at_us)
{
    if (served_find(plan, at_us) != NULL)
        return PAWL_OK;
    const struct list before = plan->row.served;
    const struct time_span *old = before.elements;
    struct time_span *spans = arena_array(decide->arena, before.count + 1, sizeof *spans);
    size_t from = 0, count = 0;
    while (from < before.count && old[from].last_us < at_us)
        spans[count++] = old[from++];
    if (count == 0 || next_us(plan, spans[count - 1].last_us) != at_us)
        spans[count++].first_us = at_us;
    const bool joins_next = from < before.count && next_us(plan, at_us) == old[from].first_us;
    spans[count - 1].last_us = joins_next ? old[from++].last_us : at_us;
    while (from < before.count)
        spans[count++] = old[from++];
    const size_t dropped = count > SERVED_MAX;
    plan->row.served = (struct list){spans + dropped, count - dropped};
    return PAWL_OK;
}

/* ---- beginning runs ---- */

enum occasion { WHEN_DUE, WHEN_LATE, WHEN_BACKFILLED, WHEN_TRIGGERED };

/* What a run begins for, and what that makes of it. */
struct beginning {
    struct bytes cause; /* of one schedule no two have the same */
    struct bytes workflow_id, input;
    uint64_t event_index;
    enum occasion occasion;
    struct run_starter starter;
};

/* Makes `run` the newest run. With `overlap: skip`, older open runs keep blocking the schedule. */
static enum pawl_error newest_set(struct decide *decide, struct plan *plan, struct bytes run)
{
    struct list open = {NULL, 0};
    if (plan->schedule->skips)
        TRY(wf_schedule_open_runs(decide, &plan->row, &open));
    open.count = open.count < OVERLAPPED_MAX ? open.count : OVERLAPPED_MAX;
    plan->row.overlapped = open;
    return id128_parse(run, &plan->row.last_run) ? PAWL_OK : PAWL_E_INTERNAL;
}

/* refusal_out: why it has not begun, as the diag says. */
static enum pawl_error run_begin(struct decide *decide, struct plan *plan,
                                 const struct beginning *beginning, enum pawl_error *refusal_out)
{
    const uint8_t on_reuse =
        beginning->occasion == WHEN_BACKFILLED ? ON_REUSE_REJECT : ON_REUSE_ALLOW;
    const struct command start = {.kind = CMD_START,
                                  .request = wf_schedule_request(plan->row.id, beginning->cause),
                                  .is_scheduled = true,
                                  .started_by = &beginning->starter,
                                  .is_late = beginning->occasion == WHEN_LATE,
                                  .event_index = beginning->event_index,
                                  .start = {.namespace_name = plan->place.namespace_name,
                                            .definition = schedule_definition(&plan->place),
                                            .version = plan->row.version,
                                            .workflow_id = beginning->workflow_id,
                                            .input = beginning->input,
                                            .on_reuse = on_reuse}};
    const size_t change_count = decide->changes.count;
    if (beginning->occasion == WHEN_TRIGGERED) /* any error is the answer to the trigger */
        *refusal_out = wf_decide_instead(decide, &start, wf_start_triggered);
    else
        TRY(wf_decide_if_allowed(decide, &start, wf_start, refusal_out));
    if (*refusal_out == PAWL_OK && decide->changes.count == change_count)
        *refusal_out = diag_fail(&decide->decision->diag, PAWL_E_EXISTS,
                                 "a run already started at this timestamp; nothing was changed");
    if (*refusal_out != PAWL_OK)
        return PAWL_OK;
    const struct bytes run = value_map_string(decide->decision->answer, BYTES_LITERAL("run"));
    plan->row.started_count++;
    return newest_set(decide, plan, run);
}

static struct run_starter starter_of(const struct decide *decide, const struct plan *plan,
                                     enum occasion occasion)
{
    struct run_starter starter = {};
    if (occasion == WHEN_TRIGGERED)
        wf_starter_add(decide, &starter, wf_client_id(decide));
    if (occasion == WHEN_BACKFILLED)
        wf_starter_add(decide, &starter, plan->row.filled_by);
    wf_starter_add(decide, &starter, plan->row.author);
    return starter;
}

/* Called after the moment that it is for. */
static enum pawl_error run_begin_at(struct decide *decide, struct plan *plan, uint64_t at_us,
                                    enum occasion occasion, enum pawl_error *refusal_out)
{
    char at[25];
    uint8_t cause[8];
    time_format(at_us, at);
    be64_put(cause, at_us);
    const struct beginning beginning = {.cause = bytes_of(cause, sizeof cause),
                                        .workflow_id =
                                            wf_text(decide, "%.*s@%s", (int)plan->place.name.size,
                                                    (const char *)plan->place.name.data, at),
                                        .input = plan->schedule->input,
                                        .occasion = occasion,
                                        .starter = starter_of(decide, plan, occasion)};
    return run_begin(decide, plan, &beginning, refusal_out);
}

static enum pawl_error missed_count(struct decide *decide, struct plan *plan,
                                    enum pawl_error refusal, uint64_t count, bool is_overlap)
{
    if (refusal == PAWL_OK)
        return PAWL_OK;
    plan->row.missed_count += count;
    if (plan->row.is_paused)
        return PAWL_OK;
    decide->decision->omission = ARENA_NEW(decide->arena, struct decision_omission);
    *decide->decision->omission = (struct decision_omission){
        plan->place.namespace_name, schedule_definition(&plan->place), count, is_overlap};
    return refusal == PAWL_E_QUOTA ? wf_quota_miss(decide, plan->place.namespace_name) : PAWL_OK;
}

/* ---- times that have come ---- */

static bool starts_newest(const struct decide *decide, const struct plan *plan)
{
    return !plan->schedule->has_catch_up && plan->schedule->kind != SCHEDULE_AFTER &&
           decide->context->level >= LEVEL_KEPT_STARTS;
}

/* Returns the moment before which all times from `due_us` on are omitted. */
static uint64_t oldest_find(const struct decide *decide, const struct plan *plan, uint64_t due_us)
{
    const uint64_t now_us = decide->context->now_us, late_us = plan->schedule->late_us;
    const uint64_t oldest_us = now_us > late_us ? now_us - late_us : 0;
    if (due_us >= oldest_us || !starts_newest(decide, plan))
        return oldest_us;

    const uint64_t newest_us =
        schedule_newest_us(plan->schedule, &plan->zone, plan->row.begun_us, due_us, now_us);
    return newest_us > oldest_us ? oldest_us : newest_us - 1;
}

/* Returns the moment at which a time stops waiting for a quota. */
static uint64_t deferral_end_us(const struct plan *plan, uint64_t due_us)
{
    const uint64_t following_us = next_us(plan, due_us);
    const uint64_t end_us =
        plan->schedule->has_catch_up ? due_us + plan->schedule->late_us : UINT64_MAX;
    return following_us != 0 && following_us < end_us ? following_us : end_us;
}

/* Sets `deferred_us`, unless the next attempt would come too late. */
static enum pawl_error time_defer(struct decide *decide, struct plan *plan, uint64_t due_us)
{
    const struct timer_row timer = {
        .kind = TIMER_SCHEDULE,
        .errand = {.namespace_name = plan->place.namespace_name, .type = plan->place.name}};
    const uint64_t end_us = deferral_end_us(plan, due_us);
    uint64_t again_us;
    TRY(wf_quota_wait(decide, plan->place.namespace_name, end_us, &again_us));
    if (again_us >= end_us)
        return PAWL_OK;

    plan->row.deferred_us = due_us;
    return changes_put_row(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, again_us, plan->row.id, SCHEDULE_QUOTA_TIMER),
                           &schema_timer_row, &timer, false);
}

/* Sets `superseded` if the run of the previous time is still held for being late. */
static enum pawl_error superseded_find(struct decide *decide, struct plan *plan)
{
    const struct id128 id = plan->row.late_run;
    struct run_row row;
    bool is_held = false;
    if (id128_is_none(id) || plan->row.is_paused)
        return PAWL_OK;

    const enum pawl_error error = find_header(&decide->changes, id, &row);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    /* A command for a quarantined run would be parked, and the schedule's timer with it. */
    if (error == PAWL_OK && run_status_is_open(row.status) && !row.is_quarantined &&
        !wf_version_is_quarantined(decide, &row))
        TRY(wf_start_is_held_late(decide, &row, &is_held));
    plan->superseded = is_held ? id : (struct id128){{0}};
    plan->row.late_run = (struct id128){{0}};
    return PAWL_OK;
}

/* The end of that run reads the schedule's row, so the row must have been put. */
static enum pawl_error superseded_cancel(struct decide *decide, const struct plan *plan)
{
    const struct command *timer = decide->command;
    const struct command cancel = {
        .kind = CMD_CONTROL,
        .control = {.act = CONTROL_CANCEL,
                    .run = plan->superseded,
                    .namespace_name = plan->place.namespace_name,
                    .reason = BYTES_LITERAL("the next scheduled time has come")}};
    struct run run;
    TRY(wf_run_load(decide, plan->superseded, &run));

    decide->command = &cancel;
    const enum pawl_error error = wf_control_carry_out(decide, &run);
    decide->command = timer;
    return error;
}

static enum pawl_error overlap_find(struct decide *decide, const struct plan *plan,
                                    bool *overlaps_out)
{
    struct list open = {NULL, 0};
    if (plan->schedule->skips)
        TRY(wf_schedule_open_runs(decide, &plan->row, &open));

    const struct id128 *runs = open.elements;
    *overlaps_out = false;
    for (size_t i = 0; i < open.count; i++)
        *overlaps_out |= !id128_equal(runs[i], plan->superseded);
    return PAWL_OK;
}

/* A restore in the future has had a wrong clock, and must not hold every run until then. */
static enum pawl_error hold_find(struct decide *decide, const struct plan *plan, uint64_t due_us,
                                 bool *is_held_out)
{
    const uint64_t now_us = decide->context->now_us;
    struct bytes restored;
    *is_held_out = false;
    if (decide->context->level < LEVEL_KEPT_STARTS)
        return PAWL_OK;

    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_META, META_RESTORED_AT, &restored);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && restored.size != sizeof(uint64_t))
        return PAWL_E_CORRUPT;

    const uint64_t restored_us = error == PAWL_OK ? be64_get(restored.data) : 0;
    *is_held_out = (starts_newest(decide, plan) && now_us > due_us + UNHELD_LATE_US_MAX) ||
                   (due_us <= restored_us && restored_us <= now_us);
    return PAWL_OK;
}

/* With `catchUp`, every time counts, so its held run stays unless it would block the next time. */
static bool supersedes_held_run(const struct schedule *schedule)
{
    return !schedule->has_catch_up || schedule->skips || schedule->kind == SCHEDULE_AFTER;
}

/* Starts the run of a time, lets the time wait for a quota, or counts it as missed. */
static enum pawl_error time_serve(struct decide *decide, struct plan *plan, uint64_t due_us)
{
    enum pawl_error refusal = PAWL_E_NOT_READY;
    bool is_held, overlaps;
    TRY(hold_find(decide, plan, due_us, &is_held));
    TRY(overlap_find(decide, plan, &overlaps));
    if (!plan->row.is_paused && !overlaps)
        TRY(run_begin_at(decide, plan, due_us, is_held ? WHEN_LATE : WHEN_DUE, &refusal));

    if (refusal == PAWL_E_QUOTA && decide->context->level >= LEVEL_KEPT_STARTS)
        TRY(time_defer(decide, plan, due_us));
    if (refusal != PAWL_OK)
        return plan->row.deferred_us != 0 ? PAWL_OK
                                          : missed_count(decide, plan, refusal, 1, overlaps);

    if (is_held && supersedes_held_run(plan->schedule))
        plan->row.late_run = plan->row.last_run;
    return plan->schedule->kind != SCHEDULE_AFTER ? served_add(decide, plan, due_us) : PAWL_OK;
}

/* With `after`, the next time follows the end of the run, or the time that has had none. A held
 * run counts as none, or it would stop the schedule until an operator answers. */
static enum pawl_error after_arm(struct decide *decide, struct plan *plan)
{
    bool is_open;
    TRY(wf_schedule_is_running(decide, &plan->row, &is_open));
    const bool waits = is_open && id128_is_none(plan->row.late_run);
    return wf_schedule_arm(decide, &plan->place, &plan->row,
                           waits ? 0 : decide->context->now_us + plan->row.interval_us);
}

/* An operator has answered the held run, so the next time follows its end after all. */
static enum pawl_error after_resume(struct decide *decide, struct plan *plan)
{
    struct run_row last = {};
    const enum pawl_error error = find_header(&decide->changes, plan->row.last_run, &last);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    const uint64_t end_us = last.ended_us + plan->row.interval_us;
    const uint64_t soon_us = decide->context->now_us + 1; /* not the timer that has just fired */
    const bool is_open = error == PAWL_OK && run_status_is_open(last.status);
    return wf_schedule_arm(decide, &plan->place, &plan->row,
                           is_open ? 0 : (end_us > soon_us ? end_us : soon_us));
}

/* The time has come. What is due much later than it should be is passed over, at once. */
static enum pawl_error time_take(struct decide *decide, struct plan *plan, uint64_t due_us)
{
    const bool is_after = plan->schedule->kind == SCHEDULE_AFTER;
    const uint64_t oldest_us = is_after ? 0 : oldest_find(decide, plan, due_us);

    plan->row.missed_count += plan->row.deferred_us != 0; /* it has not found room in time */
    plan->row.deferred_us = 0;
    if (due_us < oldest_us) {
        const uint64_t further_count =
            schedule_count(plan->schedule, &plan->zone, plan->row.begun_us, due_us, oldest_us + 1);
        TRY(missed_count(decide, plan, PAWL_E_NOT_READY, 1 + further_count, false));
        return wf_schedule_arm(decide, &plan->place, &plan->row, next_us(plan, oldest_us));
    }

    const bool was_held = !id128_is_none(plan->row.late_run) && !plan->row.is_paused;
    TRY(superseded_find(decide, plan));
    if (is_after && was_held && id128_is_none(plan->superseded))
        return after_resume(decide, plan);

    TRY(time_serve(decide, plan, due_us));
    return is_after ? after_arm(decide, plan)
                    : wf_schedule_arm(decide, &plan->place, &plan->row, next_us(plan, due_us));
}

static enum pawl_error deferred_take(struct decide *decide, struct plan *plan)
{
    const uint64_t due_us = plan->row.deferred_us;
    plan->row.deferred_us = 0;
    if (plan->schedule->kind == SCHEDULE_ON || /* a release has replaced the timetable */
        decide->context->now_us >= deferral_end_us(plan, due_us))
        return missed_count(decide, plan, PAWL_E_NOT_READY, 1, false);

    TRY(time_serve(decide, plan, due_us));
    return plan->schedule->kind == SCHEDULE_AFTER ? after_arm(decide, plan) : PAWL_OK;
}

/* ---- events ---- */

/* Called after its event. Somebody else may run under that name, or it may be too long for one:
 * then the request serves as name. */
static enum pawl_error run_begin_with(struct decide *decide, struct plan *plan,
                                      const struct heard *heard, const struct gathering *gathering,
                                      enum pawl_error *refusal_out)
{
    const struct id128 owner = wf_event_owner(heard->number, 0);
    const struct bytes id = value_map_string(heard->event, BYTES_LITERAL("id"));
    struct beginning beginning = {.cause = id128_bytes(&owner),
                                  .workflow_id =
                                      wf_text(decide, "%.*s@%.*s", (int)plan->place.name.size,
                                              (const char *)plan->place.name.data, (int)id.size,
                                              (const char *)id.data),
                                  .input = gathering->input,
                                  .starter = gathering->starter,
                                  .event_index = heard->number.index};
    if (!workflow_id_is_valid(beginning.workflow_id, decide->context->level))
        beginning.workflow_id = bytes_of(NULL, 0);
    TRY(run_begin(decide, plan, &beginning, refusal_out));
    if (*refusal_out != PAWL_E_EXISTS || beginning.workflow_id.size == 0)
        return PAWL_OK;
    beginning.workflow_id = bytes_of(NULL, 0);
    return run_begin(decide, plan, &beginning, refusal_out);
}

/* PAWL_E_QUOTA: nothing was done, and the event has time to wait for room. */
static enum pawl_error event_take(struct decide *decide, struct plan *plan,
                                  const struct heard *heard, struct gathering *gathering)
{
    enum pawl_error refusal = PAWL_E_NOT_READY;
    bool is_open = false;
    TRY(wf_schedule_gather(decide, heard, gathering));
    if (gathering->input.size == 0)
        return PAWL_OK;
    if (plan->schedule->skips)
        TRY(wf_schedule_is_running(decide, &plan->row, &is_open));
    if (!plan->row.is_paused && !is_open)
        TRY(run_begin_with(decide, plan, heard, gathering, &refusal));
    if (refusal == PAWL_E_QUOTA)
        TRY(wf_schedule_gathering_end(decide, plan->place.namespace_name, gathering));
    if (decide->context->now_us < gathering->until_us)
        return refusal;
    TRY(missed_count(decide, plan, refusal, 1, is_open));
    TRY(wf_schedule_gathered(decide, plan->place.namespace_name, gathering));
    return wf_schedule_put(decide, &plan->place, &plan->row);
}

/* Its last try is when its time is over. */
static enum pawl_error hear_later(struct decide *decide, const struct timer_row *timer,
                                  uint64_t until_us)
{
    struct id128 owner;
    uint64_t due_us;
    uint32_t number;
    if (!key_timer_parse(decide->command->timer_key, &due_us, &owner, &number))
        return PAWL_E_CORRUPT;
    TRY(wf_quota_wait(decide, timer->errand.namespace_name, until_us, &due_us));
    return wf_timer_row_put(decide, due_us, owner, number, timer);
}

enum pawl_error wf_schedule_hear(struct decide *decide, const struct timer_row *timer)
{
    const struct schedule_place place = {timer->errand.namespace_name, timer->errand.type};
    struct gathering gathering = {.count = 0};
    struct heard heard = {.place = &place};
    struct plan plan;
    TRY(wf_event_told(decide, timer->row, &heard.number, &heard.event));
    const enum pawl_error error = plan_get(decide, &place, &plan);
    if (error != PAWL_E_NOT_FOUND) /* else a later release has none */
        TRY(error);
    if (error == PAWL_OK && plan.schedule->kind == SCHEDULE_ON &&
        heard.number.index > plan.row.since_index) {
        heard.id = plan.row.id;
        heard.schedule = plan.schedule;
        const enum pawl_error taken = event_take(decide, &plan, &heard, &gathering);
        if (taken == PAWL_E_QUOTA)
            return hear_later(decide, timer, gathering.until_us);
        TRY(taken);
    }
    return wf_event_heard(decide, timer->row,
                          gathering.waits.question != 0 ? &gathering.waits : NULL);
}

/* ---- backfill ---- */

static void fill_end(struct schedule_row *row)
{
    row->filled_us = row->fill_until_us = row->fill_from_us = row->fill_total = row->fill_done = 0;
    row->is_fill_blocked = false;
    row->filled_by = (struct starter_id){};
}

/* Returns the number of times that the backfill has yet to reach and that no span covers. */
static uint64_t fill_count(struct plan *plan)
{
    const struct schedule_row *row = &plan->row;
    uint64_t after_us = row->filled_us, count = 0;
    served_refresh(plan);
    const struct time_span *spans = row->served.elements;
    for (size_t i = 0; i < row->served.count && spans[i].first_us < row->fill_until_us; i++) {
        count +=
            schedule_count(plan->schedule, &plan->zone, row->begun_us, after_us, spans[i].first_us);
        after_us = spans[i].last_us > after_us ? spans[i].last_us : after_us;
    }
    return count +
           schedule_count(plan->schedule, &plan->zone, row->begun_us, after_us, row->fill_until_us);
}

/* One run at a time, so that others have their turn. A request id is only remembered for a day.
 * Where no span says that a time has had its run, its workflow id does until the run is deleted. */
static enum pawl_error fill_on(struct decide *decide, struct plan *plan)
{
    const uint64_t at_us = next_us(plan, plan->row.filled_us);
    enum pawl_error refusal;
    bool is_open = false;
    if (at_us == 0 || at_us >= plan->row.fill_until_us) {
        fill_end(&plan->row);
        return PAWL_OK;
    }
    const struct time_span *served = served_find(plan, at_us);
    if (served != NULL) {
        plan->row.filled_us =
            served->last_us < plan->row.fill_until_us ? served->last_us : plan->row.fill_until_us;
        return wf_schedule_fill_arm(decide, &plan->place, &plan->row, decide->context->now_us + 1);
    }
    if (plan->schedule->skips)
        TRY(wf_schedule_is_running(decide, &plan->row, &is_open));
    plan->row.is_fill_blocked = is_open;
    if (is_open)
        return PAWL_OK;
    TRY(run_begin_at(decide, plan, at_us, WHEN_BACKFILLED, &refusal));
    if (refusal == PAWL_OK)
        TRY(served_add(decide, plan, at_us));
    uint64_t due_us = decide->context->now_us + 1;
    if (refusal == PAWL_E_QUOTA)
        TRY(wf_quota_wait(decide, plan->place.namespace_name, UINT64_MAX, &due_us));
    else
        plan->row.filled_us = at_us;
    plan->row.fill_done += refusal != PAWL_E_QUOTA;
    return wf_schedule_fill_arm(decide, &plan->place, &plan->row, due_us);
}

enum pawl_error wf_schedule_due(struct decide *decide, const struct errand *what, uint64_t due_us,
                                uint32_t number)
{
    const struct schedule_place place = {what->namespace_name, what->type};
    struct plan plan;
    const enum pawl_error error = plan_get(decide, &place, &plan);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK; /* a later release has none */
    TRY(error);
    if (number == SCHEDULE_TIMER && plan.row.next_us == due_us)
        TRY(time_take(decide, &plan, due_us));
    if (number == SCHEDULE_FILL_TIMER)
        TRY(fill_on(decide, &plan));
    if (number == SCHEDULE_QUOTA_TIMER && plan.row.deferred_us != 0)
        TRY(deferred_take(decide, &plan));
    TRY(wf_schedule_put(decide, &place, &plan.row));
    return id128_is_none(plan.superseded) ? PAWL_OK : superseded_cancel(decide, &plan);
}

/* ---- what a person asks ---- */

static enum pawl_error fill_begin(struct decide *decide, struct plan *plan)
{
    const struct msg_schedule *asked = &decide->command->schedule;
    if (plan->schedule->kind == SCHEDULE_AFTER || plan->schedule->kind == SCHEDULE_ON)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "the schedule starts its runs %s, so there is nothing to backfill",
                         plan->schedule->kind == SCHEDULE_ON
                             ? "on events"
                             : "when the previous one has finished");
    if (asked->from_us >= asked->until_us || asked->until_us > decide->context->now_us)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "a backfill needs two timestamps in the past, the earlier one first");
    if (plan->row.fill_until_us != 0)
        return wf_reject(
            decide, PAWL_E_CONFLICT, REASON(BACKFILL_RUNNING),
            "an earlier backfill has not finished; nothing was changed; wait for it, or stop it");
    plan->row.filled_us = asked->from_us - (asked->from_us > 0); /* that moment included */
    plan->row.fill_until_us = asked->until_us;
    plan->row.fill_from_us = plan->row.filled_us + 1;
    plan->row.fill_total = fill_count(plan);
    plan->row.filled_by = wf_starter_to_keep(decide, wf_client_id(decide));
    return wf_schedule_fill_arm(decide, &plan->place, &plan->row, decide->context->now_us + 1);
}

/* Answers have milliseconds, so the ranges are compared in those. */
static enum pawl_error fill_stop(struct decide *decide, struct schedule_row *row)
{
    const struct msg_schedule *asked = &decide->command->schedule;
    if (row->fill_until_us != 0 &&
        ((asked->from_us != 0 && asked->from_us / 1000 != row->fill_from_us / 1000) ||
         (asked->until_us != 0 && asked->until_us / 1000 != row->fill_until_us / 1000)))
        return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                         "the running backfill has another range; nothing was changed");
    fill_end(row);
    return PAWL_OK;
}

static enum pawl_error trigger(struct decide *decide, struct plan *plan, bool respects_overlap)
{
    struct list open = {NULL, 0};
    enum pawl_error refusal;
    char run[37];
    if (respects_overlap && plan->schedule->skips)
        TRY(wf_schedule_open_runs(decide, &plan->row, &open));
    if (open.count > 0) {
        id128_format(*(const struct id128 *)open.elements, run);
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, SCHEDULE_OVERLAP, named_string("run", run)),
                         "run %s is open and the schedule has 'overlap: skip'; no workflow was "
                         "started; trigger it again when that run has finished",
                         run);
    }
    TRY(run_begin_at(decide, plan, decide->begun_us, WHEN_TRIGGERED, &refusal));
    return refusal;
}

static enum pawl_error start_permit(struct decide *decide)
{
    return wf_permit(decide, decide->command->start.namespace_name);
}

static enum pawl_error set_check(struct decide *decide, const struct schedule_place *place)
{
    enum { SCHEDULE_NAME_BYTES_MAX = NAME_BYTES_MAX - SCHEDULE_SUFFIX_BYTES };
    const struct bytes name = place->name, settings = decide->command->schedule.settings;
    const struct command start = {
        .kind = CMD_START, .verb = VERB_START, .start.namespace_name = place->namespace_name};
    TRY(wf_decide_instead(decide, &start, start_permit));

    bool is_valid =
        name.size <= SCHEDULE_NAME_BYTES_MAX && schedule_definition(place).size + 1 < name.size;
    for (size_t i = 0; i < name.size; i++)
        is_valid = is_valid && name.data[i] > ' ' && name.data[i] != 0x7f;
    if (!is_valid)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "invalid schedule name '%.*s'; nothing was changed; write DEFINITION:KEY, "
                         "without spaces and in at most %d bytes",
                         TEXT_OF(name), SCHEDULE_NAME_BYTES_MAX);

    if (settings.size > SETTINGS_BYTES_MAX)
        return wf_reject(
            decide, PAWL_E_LIMIT,
            REASON_WITH(decide->arena, VALUE_TOO_LARGE, named_number("limit", SETTINGS_BYTES_MAX)),
            "a schedule can have at most %d bytes with its input; nothing was changed; pass large "
            "data by reference",
            SETTINGS_BYTES_MAX);
    return PAWL_OK;
}

/* Only now is there a caller to whom an invalid input can go back. */
static enum pawl_error input_check(struct decide *decide, const struct plan *plan)
{
    struct run run = {.row = {.namespace_name = plan->place.namespace_name,
                              .definition = schedule_definition(&plan->place),
                              .version = plan->row.version}};
    TRY(wf_run_define(decide, &run));

    const enum pawl_error error = wf_schema_hold(
        decide, &run, run.definition->tasks[0]->input_schema, plan->schedule->input, "input");
    if (error == PAWL_E_EXPRESSION)
        return wf_input_reject(decide, "nothing was changed");
    TRY(error);
    return wf_slot_input_check(decide, &run, plan->schedule->input, "nothing was changed");
}

/* `plan->schedule` is NULL if the schedule is new. A pause, the counters and open runs remain. */
static enum pawl_error settings_set(struct decide *decide, struct plan *plan)
{
    const struct bytes settings = decide->command->schedule.settings;
    const struct schedule *before = plan->schedule;
    TRY(set_check(decide, &plan->place));

    const struct bytes stored = settings.size > 0 ? settings : value_empty_map;
    if (plan->row.author.name.size == 0 || !bytes_equal(stored, plan->row.settings))
        plan->row.author = wf_starter_to_keep(decide, wf_client_id(decide));
    plan->row.settings = stored;
    plan->row.zone = bytes_of(NULL, 0); /* or an unknown zone would get the previous rule */
    TRY(settings_apply(decide, plan));
    TRY(wf_quota_payload(decide, plan->place.namespace_name, "the input", plan->schedule->input));
    TRY(input_check(decide, plan));

    /* A program that sets its schedules whenever it starts must not postpone them. */
    if (before != NULL && bytes_equal(before->text, plan->schedule->text) &&
        bytes_equal(before->zone, plan->schedule->zone))
        return PAWL_OK;

    fill_end(&plan->row); /* its range was meant for the previous times */
    plan->row.begun_us = decide->context->now_us;
    plan->row.interval_us = plan->schedule->interval_us;
    return wf_schedule_arm(decide, &plan->place, &plan->row, next_us(plan, plan->row.begun_us));
}

static enum pawl_error timers_end(struct decide *decide, struct plan *plan)
{
    if (!schedule_has_key(&plan->place))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "the schedule '%.*s' is part of its definition; nothing was changed; "
                         "pause it, or deploy a version without it",
                         TEXT_OF(plan->place.name));

    fill_end(&plan->row);
    return wf_schedule_arm(decide, &plan->place, &plan->row, 0);
}

static enum pawl_error act_carry_out(struct decide *decide, struct plan *plan)
{
    switch ((enum schedule_act)decide->command->schedule.act) {
    case SCHEDULE_PAUSE:
        fill_end(&plan->row);
        plan->row.is_paused = true;
        return PAWL_OK;
    case SCHEDULE_RESUME:
        plan->row.is_paused = false;
        return PAWL_OK;
    case SCHEDULE_TRIGGER:
        return trigger(decide, plan, false);
    case SCHEDULE_TRIGGER_RESPECT_OVERLAP:
        return trigger(decide, plan, true);
    case SCHEDULE_BACKFILL:
    case SCHEDULE_BACKFILL_DRY_RUN:
        return fill_begin(decide, plan);
    case SCHEDULE_BACKFILL_STOP:
        return fill_stop(decide, &plan->row);
    case SCHEDULE_SET:
        return settings_set(decide, plan);
    case SCHEDULE_DELETE:
        return timers_end(decide, plan);
    }
    return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "unknown schedule operation");
}

static enum pawl_error act_audit(struct decide *decide, const struct schedule_place *place)
{
    static const char *const names[] = {[SCHEDULE_PAUSE] = "schedule-paused",
                                        [SCHEDULE_RESUME] = "schedule-resumed",
                                        [SCHEDULE_TRIGGER] = "schedule-triggered",
                                        [SCHEDULE_BACKFILL] = "schedule-backfilled",
                                        [SCHEDULE_TRIGGER_RESPECT_OVERLAP] = "schedule-triggered",
                                        [SCHEDULE_BACKFILL_STOP] = "schedule-backfill-stopped",
                                        [SCHEDULE_SET] = "schedule-set",
                                        [SCHEDULE_DELETE] = "schedule-deleted"};
    const char *operation = names[decide->command->schedule.act];
    if (!schedule_has_key(place))
        return wf_audit_in(decide, place->namespace_name, operation, place->name);

    /* A record for each of thousands of keys would displace the rest of the audit log. */
    return wf_audit_counted(decide, place->namespace_name, operation,
                            wf_text(decide, "%.*s:*", TEXT_OF(schedule_definition(place))),
                            bytes_of(NULL, 0));
}

/* After a trigger, the decision's answer is that of the start. */
static enum pawl_error answer_make(struct decide *decide, const struct plan *plan)
{
    const struct bytes started =
        value_map_string(decide->decision->answer, BYTES_LITERAL("workflowId"));
    const struct id128 *overlapped = plan->row.overlapped.elements;
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    wf_schedule_pack(out, &plan->place, &plan->row, plan->schedule, started.size > 0 ? 3 : 0);
    if (started.size > 0) {
        pack_pair_string(out, "workflowId", started);
        pack_pair_id(out, "run", plan->row.last_run);
        pack_text(out, "overlaps");
        pack_array(out, (uint32_t)plan->row.overlapped.count);
        for (size_t i = 0; i < plan->row.overlapped.count; i++) {
            char run[37];
            id128_format(overlapped[i], run);
            pack_text(out, run);
        }
    }
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

static enum pawl_error plan_open(struct decide *decide, const struct schedule_place *place,
                                 struct plan *plan)
{
    const enum pawl_error error = plan_get(decide, place, plan);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    if (decide->command->schedule.act == SCHEDULE_SET) {
        *plan = (struct plan){.place = *place, .row.id = wf_id_make(decide)};
        return PAWL_OK;
    }

    const struct reason reason = REASON_WITH(decide->arena, SCHEDULE_NOT_FOUND,
                                             named_text("definition", schedule_definition(place)));
    return wf_reject(
        decide, PAWL_E_NOT_FOUND, reason,
        schedule_has_key(place)
            ? "there is no schedule '%.*s'"
            : "the definition '%.*s' does not exist, or its newest version has no schedule",
        (int)place->name.size, (const char *)place->name.data);
}

enum pawl_error wf_schedule(struct decide *decide)
{
    const struct msg_schedule *asked = &decide->command->schedule;
    struct schedule_place place = {asked->namespace_name, asked->definition};
    struct plan plan;
    bool is_answered;
    if (place.namespace_name.size == 0)
        place.namespace_name = BYTES_LITERAL("default");
    TRY(wf_permit(decide, place.namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    TRY(plan_open(decide, &place, &plan));
    TRY(act_carry_out(decide, &plan));
    TRY(answer_make(decide, &plan));
    if (asked->act == SCHEDULE_BACKFILL_DRY_RUN) {
        wf_decision_forget(decide);
        return PAWL_OK;
    }
    if (asked->act == SCHEDULE_DELETE)
        TRY(changes_delete(&decide->changes, TABLE_SCHEDULE, key_schedule(decide->arena, &place)));
    else
        TRY(wf_schedule_put(decide, &place, &plan.row));
    TRY(act_audit(decide, &place));
    return wf_request_answer_keep(decide);
}
