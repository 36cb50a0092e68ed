/* `wait` with a timestamp, and time zones in expressions.
 * The clock starts at 2023-11-14 22:13:20. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/zones.h"
#include "tests/workflow/support/driver.h"

#define D(tasks)      STANDARD_HEAD("d", "1.0.0") "do: [ " tasks " ]\n"
#define UNTIL         "{ until: { wait: '${ .at }' } }"
#define LOCAL(before) "{ local: { set: '${ " before "0 | strftime(\"%H\"; \"Europe/Berlin\") }' } }"
#define WORK(name)    "{ " name ": { call: work } }"

static enum pawl_error fork_at(const char *task, const char *id)
{
    return driver_control("w", (struct msg_control){.act = CONTROL_FORK,
                                                    .task = bytes_string(task),
                                                    .new_id = bytes_string(id)});
}

static void test_a_timestamp_fires_on_time_and_not_earlier(void **state)
{
    (void)state;
    driver_deploy(D(UNTIL));
    driver_start("d", "w", "{\"at\": \"2023-11-14T23:13:30.5+01:00\"}");
    assert_string_equal(driver_show("w", ".due"), "\"2023-11-14T22:13:30.500Z\"");
    driver_advance_ms(10499);
    assert_string_equal(driver_show("w", ".endedAt"), "null");
    driver_advance_ms(1);
    assert_string_equal(driver_show("w", ".status"), "\"completed\"");
}

static void test_values_of_the_expression(void **state)
{
    static const char *const cases[][2] = {
        {"{\"at\": \"1960-01-01\"}", "completed"},
        {"{\"at\": \"20231115T000000Z\"}", "2023-11-15T00:00:00.000Z"},
        {"{\"at\": \"PT40S\"}", "2023-11-14T22:14:00.000Z"},
        {"{\"at\": \"2027-02-30\"}", "invalid timestamp"},
        {"{\"at\": \"2200-01-01\"}", "more than 100 years"},
        {"{\"at\": 1800000000}", "'todate'"},
        {"{\"at\": 1800000000.5}", "'todate'"}};
    (void)state;
    driver_deploy(D(UNTIL));
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const char id[] = {(char)('a' + i), '\0'};
        driver_start("d", id, cases[i][0]);
        const char *shown = driver_show(id, "[.status, .due, .fault.detail]");
        if (strstr(shown, cases[i][1]) == NULL)
            fail_msg("%s: %s", cases[i][0], shown);
    }
}

static void test_each_concurrent_item_waits_for_its_own_timestamp(void **state)
{
    (void)state;
    driver_deploy(
        D("{ each: { for: { in: . }, metadata: { pawl: { concurrency: 2 } }, do: ["
          "{ until: { wait: '${ $item }' } }, { at: { set: '${ now | todate }' } } ] } }"));
    driver_start("d", "w", "[\"2023-11-14T22:15:00Z\", \"2023-11-14T22:14:00Z\"]");
    driver_advance_ms(100000);
    assert_string_equal(driver_show("w", ".output"),
                        "[\"2023-11-14T22:15:00Z\",\"2023-11-14T22:14:00Z\"]");
}

static void test_a_literal_is_checked_at_deployment(void **state)
{
    (void)state;
    driver_assert_rejected(D("{ a: { wait: '2027-13-01' } }"), "not a valid timestamp");
    driver_assert_rejected(D("{ a: { call: work, timeout: { after: '2027-01-01' } } }"), "timeout");
    driver_deploy(D("{ a: { wait: '2027-01-01 09:00' } }"));
    driver_start("d", "w", "null");
    assert_string_equal(driver_show("w", ".due"), "\"2027-01-01T09:00:00.000Z\"");
}

static void test_local_times(void **state)
{
    (void)state;
    driver_deploy(D("{ a: { set: '${ \"Europe/Berlin\" as $z | [1814425200, 1824942600, 1824946200]"
                    " | map(strftime(\"%F %R %z %Z %s\"; $z))"
                    " + [.[0] | localtime($z) | .[3], strftime(\"%R%z\"; $z)]"
                    " + [0 | strftime(\"%R %z\"; \"-03:30\"), strftime(\"%Z\"; \"UTC\")] }' } }"));
    driver_start("d", "w", "null");
    assert_string_equal(driver_show("w", ".output"),
                        "[\"2027-07-01 09:00 +0200 UTC+02:00 1814425200\","
                        "\"2027-10-31 02:30 +0200 UTC+02:00 1824942600\","
                        "\"2027-10-31 02:30 +0100 UTC+01:00 1824946200\","
                        "9,\"09:00+0200\",\"20:30 -0330\",\"UTC\"]");
}

static void zones_change(const char *berlin, const char *tokyo)
{
    static struct zone_name names[2];
    static const struct zones zones = {names, 2};
    names[0] = (struct zone_name){.name = BYTES_LITERAL("Asia/Tokyo"), .rule = bytes_string(tokyo)};
    names[1] =
        (struct zone_name){.name = BYTES_LITERAL("Europe/Berlin"), .rule = bytes_string(berlin)};
    engine_know_zones(driven.engine, &zones);
}

static void assert_forks_need_the_same_data(const char *source)
{
    zones_change("CET-1", "JST-9");
    driver_deploy(source);
    driver_start("d", "w", "null");
    driver_complete();
    zones_change("CET-1", "JST-8");
    assert_int_equal(fork_at("last", "same"), PAWL_OK);
    zones_change("CET-2", "JST-9");
    assert_int_equal(fork_at("last", "other"), PAWL_E_CONFLICT);
    assert_non_null(strstr(driven.decision.diag.text, "time zone 'Europe/Berlin'"));
    assert_int_equal(fork_at("local", "earlier"), PAWL_OK);
    driver_complete();
    assert_string_equal(driver_show("earlier", ".output"), "\"02\"");
    world_know_zones(&driven, false);
    assert_int_equal(fork_at("last", "missing"), PAWL_E_CONFLICT);
    assert_non_null(strstr(driven.decision.diag.text, "time zone 'Europe/Berlin'"));
}

static void test_a_fork_rejects_changed_zone_data_of_a_calendar_function(void **state)
{
    (void)state;
    assert_forks_need_the_same_data(
        D(WORK("first") ", { local: { set: '${ 0 | at_time(\"04:00\"; "
                        "\"Europe/Berlin\") | .[11:13] }' } }, " WORK("last")));
}

static void test_a_fork_rejects_changed_zone_data(void **state)
{
    (void)state;
    assert_forks_need_the_same_data(D(WORK("first") ", " LOCAL("") ", " WORK("last")));
}

static void test_a_heavy_expression_has_zones_and_records_them(void **state)
{
    (void)state;
    assert_forks_need_the_same_data(
        D(WORK("first") ", " LOCAL("[range(100000)] | map(. + 1) | ") ", " WORK("last")));
}

static void test_a_fork_rejects_a_zone_that_was_unknown(void **state)
{
    (void)state;
    world_know_zones(&driven, false);
    driver_deploy(
        D("{ a: { set: '${ try (0 | localtime(\"Europe/Berlin\")) catch 1 }' } }, " WORK("last")));
    driver_start("d", "w", "null");
    assert_int_equal(fork_at("last", "same"), PAWL_OK);
    world_know_zones(&driven, true);
    assert_int_equal(fork_at("last", "other"), PAWL_E_CONFLICT);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_timestamp_fires_on_time_and_not_earlier),
        TEST(test_values_of_the_expression),
        TEST(test_each_concurrent_item_waits_for_its_own_timestamp),
        TEST(test_a_literal_is_checked_at_deployment),
        TEST(test_local_times),
        TEST(test_a_fork_rejects_changed_zone_data),
        TEST(test_a_heavy_expression_has_zones_and_records_them),
        TEST(test_a_fork_rejects_changed_zone_data_of_a_calendar_function),
        TEST(test_a_fork_rejects_a_zone_that_was_unknown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
