/* What decides when work starts: schedules, workers, queues and limits. */
#include "programs/gateway/routes/once.h"
#include "programs/gateway/routes/route.h"
#include "workflow/time/timestamp.h"

/* ---- schedules ---- */

void route_list_schedules(struct request *request)
{
    struct pawl_list list = route_page(request);
    list.definition = request_text(request, "definition");
    REQUEST_CALL(request, request_relay, pawl_schedule_list, &list);
}

static bool has_name(struct bytes schedule, const char *name)
{
    const size_t size = strcspn(name, ":");
    const struct bytes key = value_map_string(schedule, BYTES_LITERAL("key"));
    return bytes_equal(value_map_string(schedule, BYTES_LITERAL("definition")),
                       bytes_of(name, size)) &&
           (name[size] == '\0' ? key.size == 0 : bytes_equal(key, bytes_string(name + size + 1)));
}

/* A definition's name also selects its schedules with keys. */
static void on_schedule(struct request *request, struct pawl_answer *answer)
{
    const char *name = request_text(request, "name");
    if (request_relay_error(request, answer))
        return;

    struct members items = members_of(value_member(answer_value(answer), "schedules"));
    while (members_next(&items))
        if (has_name(items.value, name)) {
            request_reply(request, 200, items.value);
            return;
        }
    request_fail(request, PAWL_E_NOT_FOUND, "there is no schedule '%s'", name);
}

void route_get_schedule(struct request *request)
{
    const struct pawl_list list = {
        .size = sizeof list, .definition = request_text(request, "name"), .limit = 1};
    REQUEST_CALL(request, on_schedule, pawl_schedule_list, &list);
}

static void change_schedule(struct request *request, struct pawl_schedule schedule)
{
    schedule.size = sizeof schedule;
    schedule.definition = request_text(request, "name");
    REQUEST_CALL(request, request_relay, pawl_schedule, &schedule);
}

void route_set_schedule(struct request *request)
{
    change_schedule(request,
                    (struct pawl_schedule){.act = PAWL_SCHEDULE_SET,
                                           .settings_json = request_json(request, request->body)});
}

void route_delete_schedule(struct request *request)
{
    change_schedule(request, (struct pawl_schedule){.act = PAWL_SCHEDULE_DELETE});
}

void route_change_schedule(struct request *request)
{
    const enum pawl_schedule_act act =
        route_action_is(request, "pause") ? PAWL_SCHEDULE_PAUSE : PAWL_SCHEDULE_RESUME;
    change_schedule(request, (struct pawl_schedule){.act = act});
}

void route_trigger_schedule(struct request *request)
{
    const enum pawl_schedule_act act =
        value_map_is_true(request->body, BYTES_LITERAL("respectOverlap"))
            ? PAWL_SCHEDULE_TRIGGER_RESPECT_OVERLAP
            : PAWL_SCHEDULE_TRIGGER;
    change_schedule(request, (struct pawl_schedule){.act = act});
}

static enum pawl_error read_timestamp(struct request *request, const char *key, uint64_t *us_out)
{
    int64_t us = 0;
    if (body_text(request, key) == NULL)
        return PAWL_OK;
    const char *problem = timestamp_parse(value_map_string(request->body, bytes_string(key)), &us);
    if (problem != NULL || us < 0)
        return diag_fail(&request->diag, PAWL_E_INVALID, "'%s' is %s", key,
                         problem != NULL ? problem : "before 1970");
    *us_out = (uint64_t)us;
    return PAWL_OK;
}

void route_backfill_schedule(struct request *request)
{
    struct pawl_schedule schedule = {.act = PAWL_SCHEDULE_BACKFILL};
    if (route_action_is(request, "stop-backfill"))
        schedule.act = PAWL_SCHEDULE_BACKFILL_STOP;
    else if (value_map_is_true(request->body, BYTES_LITERAL("dryRun")))
        schedule.act = PAWL_SCHEDULE_BACKFILL_DRY_RUN;
    enum pawl_error error = read_timestamp(request, "from", &schedule.from_us);
    if (error == PAWL_OK)
        error = read_timestamp(request, "until", &schedule.until_us);
    if (error != PAWL_OK)
        route_fail(request, error);
    else
        change_schedule(request, schedule);
}

/* ---- workers and queues ---- */

void route_list_workers(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_workers, request_text(request, "worker"));
}

static void worker_drain(struct request *request)
{
    REQUEST_CALL(request, once_relay, pawl_worker_drain, request_text(request, "worker"),
                 route_action_is(request, "resume"));
}

void route_drain_worker(struct request *request)
{
    once_begin(request, ONCE_NEEDS_LEADER, worker_drain);
}

void route_list_queues(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_steps);
}

void route_list_orphans(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_orphans);
}

/* ---- limits ---- */

void route_list_limits(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_limits, NULL, NULL);
}

static void on_limit(struct request *request, struct pawl_answer *answer)
{
    route_relay_item(request, answer, "limits", "the step type has no limits");
}

void route_get_limit(struct request *request)
{
    REQUEST_CALL(request, on_limit, pawl_limits, request_text(request, "type"),
                 request_text(request, "after"));
}

static void change_limit(struct request *request, struct pawl_limit limit)
{
    limit.size = sizeof limit;
    limit.type = request_text(request, "type");
    REQUEST_CALL(request, request_relay, pawl_limit, &limit);
}

void route_set_limit(struct request *request)
{
    change_limit(request, (struct pawl_limit){.act = PAWL_LIMIT_SET,
                                              .limits_json = request_json(request, request->body)});
}

void route_delete_limit(struct request *request)
{
    change_limit(request, (struct pawl_limit){.act = PAWL_LIMIT_REMOVE});
}

void route_pause_limit(struct request *request)
{
    const enum pawl_limit_act act =
        route_action_is(request, "pause") ? PAWL_LIMIT_PAUSE : PAWL_LIMIT_RESUME;
    change_limit(request, (struct pawl_limit){.act = act, .key = body_text(request, "key")});
}
