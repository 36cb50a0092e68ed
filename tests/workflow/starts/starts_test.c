/* Starts that reuse an ID or have an invalid input, and starts without a caller. */
#include <stdio.h>
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "tests/workflow/recovery/steps.h"

#define HEAD_WITH(name, version, options)                                                          \
    DRIVER_HEAD(name, version, ", metadata: { pawl: { defaults: safe, " options " } }")
#define NEEDS_N   "input: { schema: { document: { type: object, required: [ n ] } } }\n"
#define PARSES_N  "input: { from: '{ n: (.n | tonumber) }' }\n"
#define DAILY     "schedule: { cron: '0 2 * * *' }\n"
#define ON_EVENTS "schedule: { on: { one: { with: { type: go } } } }\n"
#define DETACH(input)                                                                              \
    TASK("bill", "run: { await: false, workflow: { namespace: test, name: kid, version: latest, "  \
                 "input: " input " } }")
#define ASSERT_REASON(id) assert_true(reason_is(driven.decision.reason, REASON_##id))

static constexpr uint64_t HOUR_MS = 3600 * 1000;
static constexpr uint64_t DAY_MS = 24 * HOUR_MS;
static const struct bytes space = BYTES_INITIAL("test");

static struct bytes value_of(const char *json)
{
    struct buffer value = {};
    assert_int_equal(json_read(bytes_string(json), nullptr, &value, nullptr), PAWL_OK);
    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

static struct command start_of(const char *input, struct msg_start start)
{
    start.namespace_name = space;
    start.definition = start.workflow_id = BYTES_LITERAL("w");
    start.input = value_of(input);
    return (struct command){.kind = CMD_START, .start = start};
}

#define START(input, ...) driver_decide(start_of(input, (struct msg_start){__VA_ARGS__}))

#define CONTROL_OF(id, ...)                                                                        \
    assert_string_equal(driver_control(id, (struct msg_control){.act = __VA_ARGS__}) == PAWL_OK    \
                            ? ""                                                                   \
                            : driven.decision.diag.text,                                           \
                        "")

static void quota_set(const char *document)
{
    const struct msg_quota quota = {space, document != nullptr ? value_of(document)
                                                               : bytes_of(nullptr, 0)};
    assert_int_equal(driver_decide((struct command){.kind = CMD_QUOTA, .quota = quota}), PAWL_OK);
    driver_advance_ms(1); /* a census would have to count the runs of this very moment */
}

/* Returns the workflow ID of the newest run. */
static const char *newest()
{
    const struct msg_list list = {.namespace_name = space};
    const char *quoted =
        driver_ask(REQUEST_LIST, &schema_list, &list, ".instances | max_by(.run) | .workflowId");
    return arena_string(&driven.lasting, bytes_of(quoted + 1, strlen(quoted) - 2));
}

static void assert_status(const char *id, const char *quoted)
{
    assert_string_equal(driver_show(id, ".status"), quoted);
}

static void assert_doubt(const char *id, const char *quoted)
{
    assert_string_equal(driver_why(id, ".waits[0].doubt.check"), quoted);
}

/* ---- a finished ID ---- */

static void a_finished_id_needs_a_stated_policy(void **)
{
    struct command first = start_of("{}", (struct msg_start){.is_reuse_unstated = true});
    first.request = world_id(7);
    steps_deploy(SAFE DO(WORK("a")));
    assert_int_equal(world_decide(&driven, &first)->rejection, PAWL_OK);
    const struct bytes answer = arena_copy(&driven.lasting, driven.decision.answer);
    assert_int_equal(START("{}", .is_reuse_unstated = true), PAWL_E_EXISTS);
    step_complete("/a/");

    assert_int_equal(START("{}", .is_reuse_unstated = true), PAWL_E_INVALID);
    ASSERT_REASON(REUSE_NOT_STATED);
    assert_int_equal(
        START("{}", .is_reuse_unstated = true, .on_conflict = ON_CONFLICT_USE_EXISTING),
        PAWL_E_INVALID);
    assert_int_equal(START("{}", .on_reuse = ON_REUSE_REJECT), PAWL_E_EXISTS);
    assert_int_equal(world_decide(&driven, &first)->rejection, PAWL_OK);
    assert_true(bytes_equal(driven.decision.answer, answer));
    DISPATCHED("a");

    assert_int_equal(START("{}", .on_reuse = ON_REUSE_ALLOW), PAWL_OK);
    ACCEPTED(CONTROL_TERMINATE);
    assert_int_equal(START("{}", .is_reuse_unstated = true), PAWL_E_INVALID);
    assert_int_equal(START("{}", .is_reuse_unstated = true, .on_conflict = ON_CONFLICT_QUEUE),
                     PAWL_OK);
    step_complete("/a/");
    assert_int_equal(START("{}", .is_reuse_unstated = true, .on_conflict = ON_CONFLICT_TERMINATE),
                     PAWL_OK);
    DISPATCHED("a a a");
}

/* ---- an invalid input with a caller ---- */

static void an_invalid_input_goes_back_to_its_caller(void **state)
{
    const bool has_schema = steps_position(state) < 2;
    const char *invalid = has_schema ? "{}" : "{ \"n\": \"x\" }";
    static const char *const sources[] = {SAFE NEEDS_N DO(WORK("a")),
                                          HEAD_WITH("w", "1.0.0", "runLimit: { running: 1 }")
                                              NEEDS_N DO(WORK("a")),
                                          SAFE PARSES_N DO(WORK("a"))};
    steps_deploy(sources[steps_position(state)]);
    assert_int_equal(START(invalid), PAWL_E_INVALID);
    assert_int_equal(reason_is(driven.decision.reason, REASON_SCHEMA_MISMATCH), has_schema);
    assert_null(world_first(&driven, TABLE_INSTANCE));

    /* Neither a run that would wait, nor one that would replace another. */
    assert_int_equal(START("{ \"n\": \"1\" }", .is_reuse_unstated = true), PAWL_OK);
    assert_int_equal(START(invalid, .on_conflict = ON_CONFLICT_QUEUE), PAWL_E_INVALID);
    assert_int_equal(START(invalid, .on_conflict = ON_CONFLICT_TERMINATE), PAWL_E_INVALID);
    struct command other = start_of(invalid, (struct msg_start){});
    other.start.workflow_id = BYTES_LITERAL("other");
    assert_int_equal(driver_decide(other), PAWL_E_INVALID);
    STATUS("running");
    DISPATCHED("a");
}

static void the_input_of_a_schedule_is_checked_when_it_is_set_or_triggered(void **)
{
    struct command set = {.kind = CMD_SCHEDULE,
                          .schedule = {.namespace_name = space,
                                       .definition = BYTES_LITERAL("w:acme"),
                                       .act = SCHEDULE_SET,
                                       .settings = value_of("{ \"everyMs\": 60000 }")}};
    steps_deploy(SAFE NEEDS_N DO(WORK("a")));
    assert_int_equal(driver_decide(set), PAWL_E_INVALID);
    ASSERT_REASON(SCHEMA_MISMATCH);

    set.schedule.settings = value_of("{ \"everyMs\": 60000, \"input\": { \"n\": 1 } }");
    assert_int_equal(driver_decide(set), PAWL_OK);

    driver_deploy(SAFE_HEAD("w", "2.0.0") "input: { schema: { document: { type: string } } }\n" DO(
        WORK("a")));
    set.schedule.act = SCHEDULE_TRIGGER;
    assert_int_equal(driver_decide(set), PAWL_E_INVALID);
    ASSERT_REASON(SCHEMA_MISMATCH);
}

/* ---- an invalid input without a caller ---- */

/* Returns the ID of a detached child that has stopped at its schema. */
static const char *held_child()
{
    steps_deploy(SAFE_HEAD("kid", "1.0.0") NEEDS_N DO(WORK("a") WORK("b")));
    steps_start(SAFE DO(DETACH("{ m: 1 }")));
    STATUS("completed");

    const char *id = driver_history("w", "[.events[].session | strings][0]");
    id = arena_string(&driven.lasting, bytes_of(id + 1, strlen(id) - 2));
    assert_status(id, "\"paused\"");
    assert_non_null(strstr(driver_why(id, ".waits[0].says"), "does not fit its schema"));
    assert_int_equal(driver_control(id, (struct msg_control){.act = CONTROL_RETRY}),
                     PAWL_E_CONFLICT);
    assert_int_equal(driver_control(id, (struct msg_control){.act = CONTROL_SKIP}),
                     PAWL_E_CONFLICT);
    DISPATCHED("");
    return id;
}

static void a_held_input_is_corrected_and_can_be_forked(void **)
{
    const char *id = held_child();
    CONTROL_OF(id, CONTROL_SET, .input = value_of("{ \"n\": 1 }"));
    CONTROL_OF(id, CONTROL_RETRY);
    step_complete("/a/");
    CONTROL_OF(id, CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b b");
}

static void a_held_input_is_migrated(void **)
{
    const char *id = held_child();
    driver_deploy(SAFE_HEAD("kid", "2.0.0") DO(WORK("a") WORK("b")));
    CONTROL_OF(id, CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    CONTROL_OF(id, CONTROL_RETRY);
    DISPATCHED("a");
}

static void a_held_input_is_ended(void **state)
{
    static const uint8_t acts[] = {CONTROL_CANCEL, CONTROL_TERMINATE, CONTROL_GIVE_UP};
    static const char *const statuses[] = {"\"cancelled\"", "\"terminated\"", "\"faulted\""};
    const char *id = held_child();
    CONTROL_OF(id, CONTROL_PAUSE);
    CONTROL_OF(id, CONTROL_RESUME);
    CONTROL_OF(id, acts[steps_position(state)]);
    assert_status(id, statuses[steps_position(state)]);
}

static void an_awaited_child_still_fails_its_task(void **)
{
    steps_deploy(SAFE_HEAD("kid", "1.0.0") NEEDS_N DO(WORK("a")));
    steps_start(SAFE DO(GUARD(CHILD("kid", "kid"), "errors: { with: { type: validation } }, "
                                                   "do: [ " WORK("caught") " ]")));
    DISPATCHED("caught");
}

static void an_event_that_gives_no_setting_starts_a_held_run(void **state)
{
    static const char *const sources[] = {
        HEAD_WITH("w", "1.0.0", "runLimit: { key: '.[0].team', each: { running: 1 } }"),
        HEAD_WITH("w", "1.0.0", "attributes: { team: '${ .[0].n | tonumber }' }"),
        HEAD_WITH("w", "1.0.0", "priority: '${ .[0].n }'")};
    char source[512];
    snprintf(source, sizeof source, "%s%s", sources[steps_position(state)],
             ON_EVENTS DO(WORK("a") WORK("b")));
    steps_deploy(source);

    const struct msg_publish event = {
        .namespace_name = space,
        .event = value_of("{ \"type\": \"go\", \"id\": \"1\", \"data\": { \"n\": \"x\" } }")};
    assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = event}),
                     PAWL_OK);
    assert_doubt("w@1", "\"unfit-input\"");
    DISPATCHED("");

    CONTROL_OF("w@1", CONTROL_RETRY, .accepts_doubt = true);
    step_complete("/a/");
    step_complete("/b/");
    CONTROL_OF("w@1", CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b b");
}

/* ---- a detached child that is rejected ---- */

static void a_rejected_detached_child_is_listed_in_its_parent(void **state)
{
    const bool has_finished = steps_position(state) == 0;
    driven.level = steps_position(state) == 2 ? OLDEST_LEVEL : RELEASE_LEVEL;
    steps_deploy(SAFE_HEAD("kid", "1.0.0") DO(WORK("a")));
    steps_deploy(SAFE_HEAD("other", "1.0.0") DO(TASK("nap", "wait: P1D")));
    steps_deploy(has_finished ? SAFE DO(WORK("charge") DETACH("{ n: 7 }"))
                              : SAFE DO(WORK("charge") DETACH("{ n: 7 }") WORK("rest")));
    quota_set("{ \"open\": 2 }");
    driver_start("other", "other", "{}");
    driver_start("w", "w", "{}");
    quota_set("{ \"open\": 1 }");
    step_complete("/charge/");
    assert_string_equal(
        driver_history("w", "[.events[] | select(.event == \"start-refused\").value.n]"), "[7]");
    if (driven.level == OLDEST_LEVEL) {
        SHOWS(".unknownOutcomes", "null");
        return;
    }

    if (!has_finished)
        step_complete("/rest/");
    STATUS("completed");
    SHOWS("[.unknownSteps[] | .task, .type, .cause, .note]",
          "[\"/do/1/bill\",\"kid:1.0.0\",\"unstarted\",null]");
    ACCEPTED(CONTROL_SETTLE, .effect = has_finished ? EFFECT_DONE : EFFECT_NONE,
             .task = BYTES_LITERAL("bill"));
    SHOWS(".unknownOutcomes", "null");
}

/* ---- schedules ---- */

static const char *counts()
{
    const struct msg_list list = {.namespace_name = space};
    return driver_ask(REQUEST_SCHEDULE_LIST, &schema_list, &list,
                      ".schedules[0] | [.started, .missed]");
}

/* Deploys a daily schedule, and stops the cluster until that long after its first time. */
static void outage(const char *source, uint64_t late_ms)
{
    driven.now_us = (driven.now_us / 1000 / DAY_MS + 1) * DAY_MS * 1000;
    steps_deploy(source);
    driven.now_us += (2 * HOUR_MS + late_ms) * 1000;
    driver_advance_ms(0);
}

static void the_newest_missed_time_starts(void **)
{
    outage(SAFE DAILY DO(WORK("a")), 40 * DAY_MS + HOUR_MS);
    DISPATCHED("a");
    assert_string_equal(counts(), "[1,40]");
    assert_non_null(strstr(newest(), "T02:00:00.000Z"));

    driver_advance_ms(23 * HOUR_MS);
    assert_string_equal(counts(), "[2,40]");
}

static void a_stated_catch_up_decides_alone(void **state)
{
    const bool is_in_time = steps_position(state) == 0;
    if (steps_position(state) == 2) { /* no older node could read the hold */
        driven.level = OLDEST_LEVEL;
        outage(SAFE DAILY DO(WORK("a")), 2 * HOUR_MS);
    } else {
        outage(HEAD_WITH("w", "1.0.0", "schedule: { catchUp: PT6H }") DAILY DO(WORK("a")),
               (is_in_time ? 5 : 7) * HOUR_MS);
    }
    DISPATCHED(is_in_time ? "a" : "");
    assert_string_equal(counts(), is_in_time ? "[1,0]" : "[0,1]");
}

static void a_late_run_waits_for_an_answer(void **)
{
    outage(SAFE DAILY DO(WORK("a") WORK("b")), HOUR_MS + 1);
    const char *id = newest();
    assert_doubt(id, "\"late-start\"");
    assert_int_equal(driver_control(id, (struct msg_control){.act = CONTROL_RETRY}),
                     PAWL_E_CONFLICT);
    DISPATCHED("");

    CONTROL_OF(id, CONTROL_RETRY, .accepts_doubt = true);
    step_complete("/a/");
    CONTROL_OF(id, CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b b");

    driver_advance_ms(DAY_MS); /* an accepted run is not cancelled */
    assert_status(id, "\"running\"");
    DISPATCHED("a");
}

/* The restore follows the time, precedes it, or has had a clock that was far ahead. */
static void a_time_before_a_restore_is_held_however_recent(void **state)
{
    const uint64_t due_ms = (driven.now_us / 1000 / DAY_MS + 1) * DAY_MS + 2 * HOUR_MS;
    const uint64_t restores_ms[] = {due_ms + 1000, due_ms - 1000, due_ms + 9 * DAY_MS};
    uint8_t restored[8];
    be64_put(restored, restores_ms[steps_position(state)] * 1000);
    world_put(&driven, TABLE_META, META_RESTORED_AT, bytes_of(restored, sizeof restored));

    outage(SAFE DAILY DO(WORK("a")), 2000);
    DISPATCHED(steps_position(state) == 0 ? "" : "a");
    if (steps_position(state) == 0)
        assert_doubt(newest(), "\"late-start\"");

    driver_advance_ms(DAY_MS);
    DISPATCHED("a");
}

/* Deploys a schedule, and restores the cluster that long afterwards. */
static void restore_after(const char *source, uint64_t ms)
{
    uint8_t restored[8];
    steps_deploy(source);
    driven.now_us += ms * 1000;
    be64_put(restored, driven.now_us);
    world_put(&driven, TABLE_META, META_RESTORED_AT, bytes_of(restored, sizeof restored));
    driver_advance_ms(1);
    DISPATCHED("");
    assert_doubt(newest(), "\"late-start\"");
}

#define HOURLY(options)                                                                            \
    HEAD_WITH("w", "1.0.0", "schedule: { catchUp: PT6H" options " }")                              \
    "schedule: { every: PT1H }\n" DO(WORK("a"))

static void catch_up_holds_every_time_before_a_restore(void **)
{
    restore_after(HOURLY(""), 2 * HOUR_MS + 1000);
    const char *held = newest();
    driver_advance_ms(HOUR_MS);
    DISPATCHED("a");
    assert_string_equal(counts(), "[3,0]");

    CONTROL_OF(held, CONTROL_RETRY, .accepts_doubt = true);
    DISPATCHED("a");
}

static void a_held_catch_up_blocks_no_later_time(void **)
{
    restore_after(HOURLY(", overlap: skip"), 2 * HOUR_MS + 1000);
    const char *held = newest();
    driver_advance_ms(HOUR_MS);
    DISPATCHED("a");
    assert_status(held, "\"cancelled\"");
}

/* The held run gets no answer, ends before the next time, or outlasts it. */
static void a_restore_holds_one_run_of_an_after_schedule(void **state)
{
    restore_after(SAFE "schedule: { after: PT1H }\n" DO(WORK("a")), 3 * HOUR_MS);
    const char *held = newest();
    if (steps_position(state) > 0) {
        CONTROL_OF(held, CONTROL_RETRY, .accepts_doubt = true);
        driver_advance_ms(steps_position(state) == 1 ? HOUR_MS / 2 : 2 * HOUR_MS);
        DISPATCHED("a");
        step_complete("/a/");
    }

    driver_advance_ms(HOUR_MS - 10);
    DISPATCHED("");
    driver_advance_ms(10);
    DISPATCHED("a");
    assert_status(held, steps_position(state) == 0 ? "\"cancelled\"" : "\"completed\"");
    driver_advance_ms(2 * HOUR_MS);
    assert_string_equal(counts(), "[2,0]");
}

static void the_next_time_cancels_a_held_run(void **state)
{
    static const char *const sources[] = {
        HEAD_WITH("w", "1.0.0", "schedule: { overlap: skip }") DAILY DO(WORK("a")),
        HEAD_WITH("w", "1.0.0", "runLimit: { running: 1 }") DAILY DO(WORK("a")),
        SAFE DAILY DO(TASK("function", "call: pawl.code, with: {}"))};
    outage(sources[steps_position(state)], 2 * HOUR_MS);
    const char *id = newest();
    assert_doubt(id, "\"late-start\"");

    driver_advance_ms(22 * HOUR_MS);
    assert_status(id, "\"cancelled\"");
    assert_status(newest(), "\"running\"");
    assert_string_equal(counts(), "[2,0]");
    DISPATCHED(steps_position(state) < 2 ? "a" : "");
}

static void a_late_function_begins_when_it_is_accepted(void **)
{
    outage(SAFE DAILY DO(TASK("function", "call: pawl.code, with: {}")), 2 * HOUR_MS);
    CONTROL_OF(newest(), CONTROL_RETRY, .accepts_doubt = true);
    assert_string_equal(driver_show(newest(), "[.status, (.steps | length)]"), "[\"running\",1]");
}

static void a_time_waits_for_a_quota_until_the_next_one(void **state)
{
    const bool has_room_in_time = steps_position(state) != 1;
    steps_deploy(SAFE_HEAD("other", "1.0.0") DO(TASK("nap", "wait: P1D")));
    quota_set("{ \"open\": 1 }");
    driver_start("other", "other", "{}");
    steps_deploy(steps_position(state) == 2 ? SAFE "schedule: { after: PT10S }\n" DO(WORK("a"))
                                            : SAFE "schedule: { every: PT10S }\n" DO(WORK("a")));
    driver_advance_ms(has_room_in_time ? 15000 : 25000);
    DISPATCHED("");

    quota_set(nullptr);
    driver_advance_ms(2000);
    DISPATCHED("a");
    assert_string_equal(counts(), has_room_in_time ? "[1,0]" : "[1,1]");
}

int main()
{
    const struct CMUnitTest tests[] = {
        CASE(a_finished_id_needs_a_stated_policy),
        AT_EACH_POSITION(an_invalid_input_goes_back_to_its_caller),
        CASE(the_input_of_a_schedule_is_checked_when_it_is_set_or_triggered),
        CASE(a_held_input_is_corrected_and_can_be_forked),
        CASE(a_held_input_is_migrated),
        AT_EACH_POSITION(a_held_input_is_ended),
        CASE(an_awaited_child_still_fails_its_task),
        AT_EACH_POSITION(an_event_that_gives_no_setting_starts_a_held_run),
        AT_EACH_POSITION(a_rejected_detached_child_is_listed_in_its_parent),
        CASE(the_newest_missed_time_starts),
        AT_EACH_POSITION(a_stated_catch_up_decides_alone),
        CASE(a_late_run_waits_for_an_answer),
        AT_EACH_POSITION(a_time_before_a_restore_is_held_however_recent),
        CASE(catch_up_holds_every_time_before_a_restore),
        CASE(a_held_catch_up_blocks_no_later_time),
        AT_EACH_POSITION(a_restore_holds_one_run_of_an_after_schedule),
        AT_EACH_POSITION(the_next_time_cancels_a_held_run),
        CASE(a_late_function_begins_when_it_is_accepted),
        AT_EACH_POSITION(a_time_waits_for_a_quota_until_the_next_one),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
