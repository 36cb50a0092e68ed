/* Delayed starts. The worker's assignments show which runs have begun. */
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "tests/workflow/code/function.h"
#include "workflow/time/time.h"

#define HEAD(version, options) DRIVER_HEAD("job", version, ", metadata: { pawl: { " options " } }")
#define ONE_STEP               "do: [ { a: { call: work } } ]\n"
#define JOB                    HEAD("1.0.0", "") ONE_STEP
#define LIMITED           HEAD("1.0.0", "runLimit: { key: .team, each: { running: 1 } }") ONE_STEP
#define CASE(name)        cmocka_unit_test_setup_teardown(name, setup, driver_teardown)
#define ASSERT_REASON(id) assert_true(reason_is(driven.decision.reason, REASON_##id))

static constexpr uint64_t HOUR_MS = 3600 * 1000;
static size_t seen_count; /* of assignments */

static int setup(void **state)
{
    seen_count = 0;
    const int result = driver_setup(state);
    worker_put(1, 1000);
    return result;
}

static uint64_t in_hours(int hours)
{
    return driven.now_us + (uint64_t)((int64_t)hours * (int64_t)HOUR_MS * 1000);
}

static const char *quoted(uint64_t us)
{
    char time[25];
    time_format(us, time);
    return text("\"%s\"", time);
}

static struct command start_of(const char *id, uint64_t start_at_us, struct msg_start start)
{
    start.namespace_name = BYTES_LITERAL("test");
    start.workflow_id = bytes_string(id);
    start.start_at_us = start_at_us;
    if (start.definition.size == 0)
        start.definition = BYTES_LITERAL("job");
    if (start.input.size == 0)
        start.input = json("{'team': 'a'}");
    return (struct command){.kind = CMD_START, .start = start};
}

#define TRY_START(id, at, ...) driver_decide(start_of(id, at, (struct msg_start){__VA_ARGS__}))
#define START_AT(...)          assert_int_equal(TRY_START(__VA_ARGS__), PAWL_OK)

/* Returns the workflow IDs of the assignments since the last call, such as "a b". */
static const char *begun()
{
    const char *ids = "";
    for (; seen_count < driven.handout_count; seen_count++) {
        const struct bytes id = driven.handouts[seen_count].handout.workflow_id;
        ids = text("%s%s%.*s", ids, ids[0] != '\0' ? " " : "", (int)id.size, (const char *)id.data);
    }
    return ids;
}

/* Asserts that nothing begins before that time, and these runs at it. */
static void assert_begun_at(uint64_t us, const char *ids)
{
    driver_advance_ms((us - driven.now_us) / 1000 - 1);
    assert_string_equal(begun(), "");
    driver_advance_ms(1);
    assert_string_equal(begun(), ids);
}

static void assert_waits(const char *id, const char *reasons)
{
    assert_json(driver_why(id, "[.waits[].because] | join(\" \")"), text("'%s'", reasons));
}

static void a_run_begins_at_its_time(void **)
{
    driver_deploy(HEAD("1.0.0", "") "timeout: { after: PT10M }\n"
                                    "do: [ { a: { call: work, with: { at: "
                                    "'${ $workflow.startedAt.iso8601 }' } } } ]\n");
    const uint64_t at = in_hours(2);
    START_AT("w", at);
    assert_true(bytes_equal(value_map_part(driven.decision.answer, BYTES_LITERAL("startAt")),
                            json(quoted(at))));
    assert_json(driver_show("w", "[.status, .startAt]"), text("['waiting',%s]", quoted(at)));
    assert_json(driver_why("w", "[.waits[] | .because, .due]"), text("['delayed',%s]", quoted(at)));
    assert_int_equal(TRY_START("w", 0), PAWL_E_EXISTS);

    assert_begun_at(at, "w");
    driver_advance_ms(10 * 60 * 1000 - 1); /* the timeout counts from the start time */
    driver_complete();
    assert_json(driver_show("w", "[.status, .startAt == .output.at]"), "['completed',true]");
    assert_string_equal(driver_feed(".events[-1].startAt"), quoted(at));
    assert_string_equal(
        driver_history("w", ".events[] | select(.event == \"workflow-queued\").due"), quoted(at));
}

static void a_past_time_starts_now_unless_it_is_a_mistake(void **)
{
    driver_deploy(JOB);
    START_AT("past", in_hours(-1));
    START_AT("now", driven.now_us);
    assert_string_equal(begun(), "past now");
    assert_json(driver_show("past", "has(\"startAt\")"), "false");

    assert_int_equal(TRY_START("milliseconds", in_hours(1) / 1000), PAWL_E_INVALID);
    assert_int_equal(TRY_START("nanoseconds", in_hours(1) * 1000), PAWL_E_INVALID);
    assert_string_equal(begun(), "");
}

static void an_older_cluster_version_rejects_it(void **)
{
    driver_deploy(JOB);
    driven.level = OLDEST_LEVEL;
    assert_int_equal(TRY_START("w", in_hours(1)), PAWL_E_VERSION);
    ASSERT_REASON(CLUSTER_VERSION_TOO_LOW);
    assert_null(world_first(&driven, TABLE_INSTANCE));
}

static void a_repeated_request_needs_the_same_time(void **)
{
    driver_deploy(JOB);
    const uint64_t at = in_hours(1);
    struct command start = start_of("w", at, (struct msg_start){});
    start.request = world_id(7);
    const struct bytes first = arena_copy(&driven.lasting, world_decide(&driven, &start)->answer);

    assert_begun_at(at, "w");
    assert_true(bytes_equal(world_decide(&driven, &start)->answer, first));
    start.start.start_at_us++;
    assert_int_not_equal(world_decide(&driven, &start)->rejection, PAWL_OK);
    ASSERT_REASON(REQUEST_ID_REUSED);
}

static void a_bad_input_is_rejected_at_the_start(void **)
{
    driver_deploy(LIMITED "input: { schema: { document: { required: [ n ] } } }\n");
    assert_int_equal(TRY_START("w", in_hours(1)), PAWL_E_INVALID);
    ASSERT_REASON(SCHEMA_MISMATCH);
    assert_int_equal(TRY_START("w", in_hours(1), .input = json("{'n': 1}")), PAWL_E_INVALID);
    ASSERT_REASON(LIMIT_INPUT_INVALID);
}

static void a_cancel_leaves_no_timer(void **)
{
    driver_deploy(JOB);
    START_AT("w", in_hours(1000));
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_SKIP}),
                     PAWL_E_CONFLICT);
    ASSERT_REASON(RUN_QUEUED);
    control("w", CONTROL_CANCEL);
    assert_json(driver_show("w", ".status"), "'cancelled'");

    driver_advance_ms(25 * HOUR_MS); /* the request has expired */
    assert_null(world_first(&driven, TABLE_TIMER));
    assert_string_equal(begun(), "");
}

static void a_start_that_terminates_reschedules(void **)
{
    driver_deploy(JOB);
    const uint64_t at = in_hours(2);
    START_AT("w", in_hours(1));
    START_AT("w", in_hours(3), .on_conflict = ON_CONFLICT_TERMINATE);
    START_AT("w", at, .on_conflict = ON_CONFLICT_TERMINATE);
    START_AT("w", in_hours(1), .on_conflict = ON_CONFLICT_USE_EXISTING);
    assert_begun_at(at, "w");
    driver_advance_ms(2 * HOUR_MS);
    assert_string_equal(begun(), "");
}

static void a_queued_run_needs_its_turn_and_its_time(void **)
{
    driver_deploy(JOB);
    const uint64_t late = in_hours(3);
    START_AT("w", 0);
    START_AT("w", in_hours(1), .on_conflict = ON_CONFLICT_QUEUE);
    START_AT("w", late, .on_conflict = ON_CONFLICT_QUEUE);
    START_AT("w", 0, .on_conflict = ON_CONFLICT_QUEUE);
    driver_advance_ms(2 * HOUR_MS);
    assert_string_equal(begun(), "w");

    driver_complete();
    assert_string_equal(begun(), "w");
    driver_complete();
    assert_waits("w", "delayed");
    assert_begun_at(late, "w");
    driver_complete();
    assert_string_equal(begun(), "w");
}

static void it_takes_a_slot_only_when_it_is_due(void **)
{
    driver_deploy(LIMITED);
    START_AT("tomorrow", in_hours(24));
    START_AT("today", 0);
    assert_string_equal(begun(), "today");

    START_AT("waiting", 0);
    driver_advance_ms(24 * HOUR_MS);
    assert_string_equal(begun(), "");
    assert_waits("tomorrow", "run-limit");
    driver_complete();
    assert_string_equal(begun(), "waiting");
    driver_complete();
    assert_string_equal(begun(), "tomorrow");
}

static void a_pause_neither_shortens_nor_loses_the_delay(void **)
{
    driver_deploy(JOB);
    const uint64_t at = in_hours(1);
    START_AT("resumed", at);
    START_AT("paused", at);
    control("resumed", CONTROL_PAUSE);
    control("paused", CONTROL_PAUSE);
    control("resumed", CONTROL_RESUME);
    assert_begun_at(at, "resumed");

    driver_advance_ms(HOUR_MS);
    assert_waits("paused", "paused delayed");
    control("paused", CONTROL_RESUME);
    assert_string_equal(begun(), "paused");
}

static void a_fork_replays_the_delay_and_does_not_wait(void **)
{
    const char *tasks = "do: [ { go: { listen: { to: { one: { with: { type: go } } } },"
                        "  metadata: { pawl: { signalsOnly: true } } } },\n"
                        "  { a: { set: { at: '${ $workflow.startedAt.iso8601 }' } } },\n"
                        "  { b: { call: work } } ]\n";
    driver_deploy(text(HEAD("1.0.0", "") "%s", tasks));
    driver_deploy(text(HEAD("2.0.0", "") "%s", tasks));
    const uint64_t at = in_hours(1);
    START_AT("w", at, .version = BYTES_LITERAL("1.0.0"));
    control("w", CONTROL_PAUSE);
    driver_signal("w", "{\"type\": \"go\"}");
    control("w", CONTROL_RESUME);
    const struct msg_control migrate = {.act = CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0")};
    assert_int_equal(driver_control("w", migrate), PAWL_OK);
    assert_begun_at(at, "w");
    driver_complete();

    driver_advance_ms(HOUR_MS);
    const struct msg_control fork = {.act = CONTROL_FORK, .task = BYTES_LITERAL("b")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(begun(), "w");
    driver_complete();
    assert_json(driver_show("w", "[.output.at, has(\"startAt\")]"), text("[%s,false]", quoted(at)));
}

static void a_function_gets_early_signals_and_continues_without_a_delay(void **)
{
    driver_deploy(FUNCTION("1.0.0", ""));
    const uint64_t at = in_hours(1);
    START_AT("w", at, .definition = BYTES_LITERAL("fn"));
    driver_signal("w", "{\"type\": \"add\"}");
    assert_begun_at(at, "w");
    turn("w", START, ", 'signals': ['add']");
    assert_json(text("\"%s\"", offered("w")), "'signal add'");

    turn("w", COMMAND("'continue', 'value': 2"), "");
    assert_json(driver_show("w", "[.input, .status, has(\"startAt\")]"), "[2,'running',false]");
}

static uint64_t rows_touched()
{
    return driven.cost.read_count + driven.cost.write_count;
}

static uint64_t cost_of_one(const char *id)
{
    const uint64_t before = rows_touched();
    START_AT(id, in_hours(1));
    driver_advance_ms(HOUR_MS);
    driver_complete();
    return rows_touched() - before;
}

static void its_cost_does_not_depend_on_other_delayed_runs(void **)
{
    driven.misses_rows = driven.is_checked_inside = false;
    driver_deploy(LIMITED);
    (void)cost_of_one("first");
    const uint64_t alone = cost_of_one("second");

    for (int i = 0; i < 1000; i++)
        START_AT(text("later-%d", i), in_hours(10));
    assert_int_equal(cost_of_one("third"), alone);
}

int main()
{
    const struct CMUnitTest tests[] = {
        CASE(a_run_begins_at_its_time),
        CASE(a_past_time_starts_now_unless_it_is_a_mistake),
        CASE(an_older_cluster_version_rejects_it),
        CASE(a_repeated_request_needs_the_same_time),
        CASE(a_bad_input_is_rejected_at_the_start),
        CASE(a_cancel_leaves_no_timer),
        CASE(a_start_that_terminates_reschedules),
        CASE(a_queued_run_needs_its_turn_and_its_time),
        CASE(it_takes_a_slot_only_when_it_is_due),
        CASE(a_pause_neither_shortens_nor_loses_the_delay),
        CASE(a_fork_replays_the_delay_and_does_not_wait),
        CASE(a_function_gets_early_signals_and_continues_without_a_delay),
        CASE(its_cost_does_not_depend_on_other_delayed_runs),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
