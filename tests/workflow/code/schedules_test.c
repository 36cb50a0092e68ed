/* Schedules with a key. */
#include <string.h>

#include "tests/workflow/code/function.h"

#define MINUTELY "{'everyMs': 60000}"

static enum pawl_error change(const char *name, enum schedule_act act, const char *settings)
{
    const struct msg_schedule asked = {.namespace_name = BYTES_INITIAL("test"),
                                       .definition = bytes_string(name),
                                       .act = (uint8_t)act,
                                       .settings =
                                           settings != NULL ? json(settings) : bytes_of(NULL, 0)};
    return driver_decide((struct command){.kind = CMD_SCHEDULE, .schedule = asked});
}

static void set(const char *name, const char *settings)
{
    if (change(name, SCHEDULE_SET, settings) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
}

static const char *listed(struct msg_list list, const char *program)
{
    return driver_ask(REQUEST_SCHEDULE_LIST, &schema_list, &list, program);
}

static const char *shown(const char *name, const char *program)
{
    return listed((struct msg_list){.definition = bytes_string(name)},
                  text("[.schedules[] | %s]", program));
}

static const char *next_id(const char *name)
{
    return text("%s@%.24s", name, shown(name, ".nextAt") + strlen("[\""));
}

static void each_key_has_its_own_times_and_input(void **state)
{
    (void)state;
    set("fn:a", "{'everyMs': 60000, 'input': 'a'}");
    set("fn:b", "{'everyMs': 120000}");
    const char *first = next_id("fn:a");
    driver_advance_ms(59999);
    assert_json(shown("fn", ".started"), "[0,0]");

    driver_advance_ms(1);
    assert_json(shown("fn", ".key, .when, .started"), "['a','PT60S',1,'b','PT120S',0]");
    assert_json(driver_show(first, ".input"), "'a'");
}

static void only_new_timing_moves_the_next_start(void **state)
{
    (void)state;
    set("fn:a", MINUTELY);
    const char *first = next_id("fn:a");
    driver_advance_ms(50000);
    set("fn:a", "{'everyMs': 60000, 'input': 2}");
    driver_advance_ms(10000);
    assert_json(driver_show(first, ".input"), "2");

    set("fn:a", "{'everyMs': 45000}");
    driver_advance_ms(45000);
    assert_json(shown("fn:a", ".started"), "[2]");
    driver_advance_ms(44000);
    assert_json(shown("fn:a", ".started, .missed"), "[2,0]");
}

static void a_pause_outlasts_a_change_and_a_deletion_ends_the_starts(void **state)
{
    (void)state;
    set("fn:a", MINUTELY);
    set("fn:b", MINUTELY);
    const char *never = next_id("fn:b");
    assert_int_equal(change("fn:a", SCHEDULE_PAUSE, NULL), PAWL_OK);
    set("fn:a", "{'cron': '* * * * *'}");
    assert_int_equal(change("fn:b", SCHEDULE_DELETE, NULL), PAWL_OK);

    driver_advance_ms(60000);
    assert_json(shown("fn", ".key, .started, .missed"), "['a',0,1]");
    assert_true(id128_is_none(world_run(&driven, "test", never)));
    assert_int_equal(change("fn:b", SCHEDULE_DELETE, NULL), PAWL_E_NOT_FOUND);
}

static void a_start_gets_the_latest_release(void **state)
{
    (void)state;
    set("fn:a", MINUTELY);
    const char *first = next_id("fn:a");
    driver_deploy(FUNCTION("2.0.0", ""));
    driver_deploy(FUNCTION("3.0.0-rc1", ""));
    assert_json(shown("fn:a", ".version"), "['2.0.0']");

    driver_advance_ms(60000);
    assert_json(driver_show(first, ".version"), "'2.0.0'");
}

static void overlap_follows_the_continuations_of_its_own_key(void **state)
{
    (void)state;
    set("fn:a@b:c", "{'everyMs': 60000, 'overlap': 'skip'}");
    set("fn:d", "{'everyMs': 60000, 'overlap': 'skip'}");
    const char *slow = next_id("fn:a@b:c"), *quick = next_id("fn:d");
    driver_advance_ms(60000);
    turn(slow, START COMMAND("'continue', 'value': 2"), "");
    turn(quick, START RETURN(1), "");

    driver_advance_ms(60000);
    assert_json(shown("fn", ".started, .missed"), "[1,1,2,0]");
}

static void invalid_settings_change_nothing(void **state)
{
    (void)state;
    const char *const wrong[] = {NULL,
                                 "[]",
                                 "{'everyMs': 999}",
                                 "{'everyMs': '1h'}",
                                 "{'everyMs': 9000000000000000000}",
                                 "{'cron': '61 * * * *'}",
                                 "{'cron': '0 0 30 2 *'}",
                                 "{'cron': '@daily', 'everyMs': 1000}",
                                 "{'cron': '@daily', 'timezone': 'UTC'}",
                                 "{'cron': '@daily', 'timeZone': 'UTC+2'}",
                                 "{'cron': '@daily', 'timeZone': 'Europe/Berlim'}",
                                 "{'cron': '@daily', 'overlap': 'queue'}",
                                 "{'everyMs': 1000, 'timeZone': 'UTC'}"};
    world_know_zones(&driven, true);
    set("fn:a", "{'cron': '@hourly', 'timeZone': 'Europe/Berlin'}");
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        if (change("fn:a", SCHEDULE_SET, wrong[i]) != PAWL_E_INVALID)
            fail_msg("settings %zu are not invalid", i);

    assert_int_equal(
        change("fn:a", SCHEDULE_SET, text("{'everyMs': 1000, 'input': '%016384d'}", 0)),
        PAWL_E_LIMIT);
    assert_json(shown("fn", ".when"), "['@hourly']");
}

static void a_name_needs_a_release_and_a_key_that_fits_a_workflow_id(void **state)
{
    (void)state;
    const char *const wrong[] = {"", "fn", "fn:", "fn:a b", text("fn:%0101d", 0)};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        assert_int_equal(change(wrong[i], SCHEDULE_SET, MINUTELY), PAWL_E_INVALID);
    assert_int_equal(change("other:a", SCHEDULE_SET, MINUTELY), PAWL_E_NOT_FOUND);

    set(text("fn:%0100d", 0), MINUTELY);
    driver_advance_ms(60000);
    assert_json(shown("fn", ".started"), "[1]");
}

static void pages_start_with_the_schedules_of_definitions(void **state)
{
    (void)state;
    const char *names = "[(.schedules[] | .key // .definition), .next]";
    driver_deploy(FUNCTION("2.0.0", "") "schedule: { every: PT1H }");
    driver_deploy(DRIVER_HEAD("fn-2", "1.0.0",
                              "") "schedule: { every: PT1H }\ndo: [ { nap: { wait: PT1S } } ]");
    set("fn:a", MINUTELY);
    set("fn:a:b", MINUTELY);
    set("fn-2:c", MINUTELY);
    assert_int_equal(change("fn", SCHEDULE_DELETE, NULL), PAWL_E_INVALID);
    assert_int_equal(change("fn", SCHEDULE_SET, MINUTELY), PAWL_E_INVALID);

    assert_json(listed((struct msg_list){.limit = 3}, names), "['fn','fn-2','c','test/fn:a']");
    struct msg_list rest = {.limit = 2, .after = BYTES_INITIAL("test/fn:a")};
    assert_json(listed(rest, names), "['a','a:b',null]");
    assert_json(shown("fn", ".key"), "[null,'a','a:b']");
    assert_json(shown("fn:a", ".key"), "['a']");

    rest.namespace_name = BYTES_LITERAL("a");
    assert_json(listed(rest, names), "[null]");
    rest.namespace_name = BYTES_LITERAL("z");
    assert_json(listed(rest, names), "[null]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(each_key_has_its_own_times_and_input),
        FUNCTION_TEST(only_new_timing_moves_the_next_start),
        FUNCTION_TEST(a_pause_outlasts_a_change_and_a_deletion_ends_the_starts),
        FUNCTION_TEST(a_start_gets_the_latest_release),
        FUNCTION_TEST(overlap_follows_the_continuations_of_its_own_key),
        FUNCTION_TEST(invalid_settings_change_nothing),
        FUNCTION_TEST(a_name_needs_a_release_and_a_key_that_fits_a_workflow_id),
        FUNCTION_TEST(pages_start_with_the_schedules_of_definitions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
