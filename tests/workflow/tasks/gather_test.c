/* A `listen` with metadata.pawl.gather. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"

#define ANY            "to: { any: [ { with: { type: e }, correlate: {} } ] }"
#define OPTION(limits) "metadata: { pawl: { gather: { " limits " } } }"
#define VERSION(version, listen, more)                                                             \
    DRIVER_HEAD("d", version, "")                                                                  \
    "do: [ { g: { listen: { " listen " }, " more " } }, { push: { call: work } } ]\n"
#define D(limits) VERSION("1.0.0", ANY, OPTION(limits))

static void begin(const char *source)
{
    driver_deploy(source);
    driver_start("d", "w", "{\"quiet\": \"PT2S\"}");
}

static void send_after(uint64_t ms, int number)
{
    char event[64];
    snprintf(event, sizeof event, "{\"type\": \"e\", \"data\": %d}", number);
    driver_advance_ms(ms);
    driver_signal("w", event);
}

static enum pawl_error control(enum control_act act)
{
    return driver_control("w", (struct msg_control){.act = (uint8_t)act});
}

/* The task completes in exactly `ms`. */
static void assert_batch(uint64_t ms, const char *batch)
{
    if (ms > 0) {
        driver_advance_ms(ms - 1);
        assert_string_equal(driver_show("w", ".position"), "\"/do/0/g\"");
        driver_advance_ms(1);
    }
    assert_string_equal(driver_show("w", ".position"), "\"/do/1/push\"");
    driver_complete();
    assert_string_equal(driver_show("w", ".output"), batch);
}

static void test_each_event_restarts_the_quiet_period(void **state)
{
    (void)state;
    begin(D("quiet: '${ .quiet }'"));
    send_after(60000, 1);
    send_after(1999, 2);
    driver_advance_ms(1000);
    driver_signal("w", "{\"type\": \"other\"}");
    assert_non_null(strstr(driver_why("w", ".waits[0].says"),
                           "gathered 2, and without another one it continues in 1"));
    assert_string_equal(driver_show("w", ".due"), "\"2023-11-14T22:14:23.999Z\"");
    assert_batch(1000, "[1,2]");
}

static void test_the_maximum_counts_from_the_first_event(void **state)
{
    (void)state;
    begin(D("quiet: PT2S, max: PT4S"));
    send_after(9000, 1);
    send_after(1500, 2);
    send_after(1500, 3);
    assert_batch(1000, "[1,2,3]");
}

static void test_the_count_leaves_later_events(void **state)
{
    (void)state;
    begin(D("max: PT4S, count: 2"));
    for (int i = 1; i <= 3; i++)
        send_after(0, i);
    assert_string_equal(driver_show("w", ".pendingEvents | length"), "1");
    driver_advance_ms(5000);
    assert_batch(0, "[1,2]");
}

static void test_large_events_complete_the_batch_before_it_overflows(void **state)
{
    static char event[250000];
    (void)state;
    begin(VERSION("1.0.0", ANY, OPTION("quiet: PT2S") ", output: { as: length }"));
    snprintf(event, sizeof event, "{\"type\": \"e\", \"data\": \"%0249000d\"}", 0);
    for (int i = 0; i < 5; i++)
        driver_signal("w", event);
    assert_batch(0, "3");
}

static void test_a_paused_run_keeps_gathering(void **state)
{
    (void)state;
    begin(D("quiet: PT2S"));
    send_after(0, 1);
    assert_int_equal(control(CONTROL_PAUSE), PAWL_OK);
    send_after(5000, 2);
    driver_advance_ms(5000);
    assert_int_equal(driven.handout_count, 0);
    assert_int_equal(control(CONTROL_RESUME), PAWL_OK);
    assert_batch(0, "[1,2]");
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_FORK,
                                                              .task = BYTES_LITERAL("push")}),
                     PAWL_OK);
    assert_batch(0, "[1,2]");
}

static void test_a_retry_after_a_timeout_keeps_the_events(void **state)
{
    (void)state;
    begin(VERSION("1.0.0", ANY, OPTION("quiet: PT4S") ", timeout: { after: PT5S }"));
    send_after(3000, 1);
    driver_advance_ms(3000);
    assert_string_equal(driver_show("w", ".status"), "\"faulted\"");
    assert_int_equal(control(CONTROL_RETRY), PAWL_OK);
    assert_batch(1000, "[1]");
}

static void test_an_invalid_duration_fails_before_the_first_event(void **state)
{
    static const uint8_t input[] = "\x81\xa3max\xa4PT3S";
    const struct msg_control set = {.act = CONTROL_SET, .input = {input, sizeof input - 1}};
    (void)state;
    begin(D("max: '${ .max }'"));
    assert_string_equal(driver_show("w", ".status"), "\"paused\"");
    assert_int_equal(driver_control("w", set), PAWL_OK);
    assert_int_equal(control(CONTROL_RETRY), PAWL_OK);
    send_after(0, 1);
    assert_batch(3000, "[1]");
}

static void test_a_migration_keeps_the_limits_of_a_started_batch(void **state)
{
    struct msg_control migrate = {.act = CONTROL_MIGRATE, .version = BYTES_LITERAL("1.1.0")};
    (void)state;
    begin(D("count: 5"));
    driver_deploy(VERSION("1.1.0", ANY, OPTION("quiet: PT2S")));
    assert_int_equal(driver_control("w", migrate), PAWL_OK);
    send_after(0, 1);
    migrate.version = BYTES_LITERAL("1.0.0");
    assert_int_equal(driver_control("w", migrate), PAWL_E_CONFLICT);
    assert_batch(2000, "[1]");
}

static void test_rejections(void **state)
{
    static const char *const cases[][2] = {
        {D(""), "at least one"},
        {D("qiuet: PT1S"), "quiet"},
        {D("quiet: PT0S"), "longer than zero"},
        {D("max: soon"), "gather.max"},
        {D("count: 0"), "from 1 to 1000"},
        {D("count: 1001"), "from 1 to 1000"},
        {VERSION("1.0.0", "to: { any: [], until: 'false' }", OPTION("count: 2")), "'until'"},
        {VERSION("1.0.0", "to: { any: [], until: { one: { with: { type: f }, correlate: {} } } }",
                 OPTION("count: 2")),
         "'until'"},
        {VERSION("1.0.0", "to: { all: [ { with: { type: e }, correlate: {} } ] }",
                 OPTION("count: 2")),
         "'all'"},
        {VERSION("1.0.0", ANY, OPTION("count: 2") ", foreach: { item: x }"), "'foreach'"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        driver_assert_rejected(cases[i][0], cases[i][1]);
    driver_assert_rejected(
        DRIVER_HEAD("d", "1.0.0",
                    "") "do: [ { each: { for: { in: . }, metadata: { pawl: { concurrency: 2 } }, "
                        "do: [ { g: { listen: { " ANY " }, " OPTION("count: 2") " } } ] } } ]",
        "concurrency");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_each_event_restarts_the_quiet_period),
        TEST(test_the_maximum_counts_from_the_first_event),
        TEST(test_the_count_leaves_later_events),
        TEST(test_large_events_complete_the_batch_before_it_overflows),
        TEST(test_a_paused_run_keeps_gathering),
        TEST(test_a_retry_after_a_timeout_keeps_the_events),
        TEST(test_an_invalid_duration_fails_before_the_first_event),
        TEST(test_a_migration_keeps_the_limits_of_a_started_batch),
        TEST(test_rejections),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
