/* A fork reaches the state that the original had, whatever arrived while the original yielded. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"

/* More tasks than one decision runs. */
#define LONG_LOOP                                                                                  \
    "{ for: { in: '[range(600)]' }, do: [ { s: { set: { n: '${ $context.n }' } } } ] }"

enum interruption { SIGNAL, SET, PAUSE, PAUSE_BRIEFLY, DELAY, INTERRUPTION_COUNT };

static const struct bytes test = BYTES_INITIAL("test"), original = BYTES_INITIAL("w");

/* Leaves the timers that are due unfired. */
static void decide(struct command command)
{
    command.request = world_id(driven.index + 10000);
    if (world_decide(&driven, &command)->rejection != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
}

static void control(enum control_act act, struct bytes variables)
{
    const struct msg_control message = {
        .namespace_name = test, .workflow_id = original, .act = act, .variables = variables};
    decide((struct command){.kind = CMD_CONTROL, .control = message});
}

static void start_until_yield(void)
{
    const struct msg_start start = {
        .namespace_name = test, .definition = BYTES_LITERAL("d"), .workflow_id = original};
    decide((struct command){.kind = CMD_START, .start = start});
    assert_int_equal(driven.handout_count, 0);
}

static void interrupt(enum interruption interruption)
{
    const struct bytes variables = BYTES_LITERAL("\x81\xa1n\x07");
    switch (interruption) {
    case SIGNAL:
        driver_signal("w", "{\"type\": \"x\"}");
        break;
    case SET:
        control(CONTROL_SET, variables);
        break;
    case PAUSE:
        control(CONTROL_PAUSE, bytes_of(NULL, 0));
        driver_advance_ms(0);
        control(CONTROL_SET, variables);
        control(CONTROL_RESUME, bytes_of(NULL, 0));
        break;
    case PAUSE_BRIEFLY:
        control(CONTROL_PAUSE, bytes_of(NULL, 0));
        control(CONTROL_RESUME, bytes_of(NULL, 0));
        control(CONTROL_SET, variables);
        break;
    case DELAY:
    case INTERRUPTION_COUNT:
        driven.now_us += 5000000;
        break;
    }
    driver_advance_ms(0);
}

static void fork_from(const char *id, const char *task, const char *new_id, const char *version)
{
    const struct msg_control fork = {.act = CONTROL_FORK,
                                     .task = bytes_string(task),
                                     .new_id = bytes_string(new_id),
                                     .version = bytes_string(version)};
    if (driver_control(id, fork) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
}

/* The newest step of `id` runs again in a fork, with the same arguments. */
static void assert_same_step(const char *id, const char *task, const char *new_id)
{
    const size_t count = driven.handout_count;
    fork_from(id, task, new_id, "");
    assert_int_equal(driven.handout_count, count + 1);
    assert_true(bytes_equal(driven.handouts[count - 1].handout.input,
                            driven.handouts[count].handout.input));
}

static void test_input_during_a_yield(void **state)
{
    for (int interruption = 0; interruption < INTERRUPTION_COUNT; interruption++) {
        assert_int_equal(driver_setup(state), 0);
        driver_deploy(DRIVER_HEAD("d", "1.0.0", "") "do:\n"
                                                    "- long: " LONG_LOOP "\n"
                                                    "- at: { set: '${ [., now] }' }\n"
                                                    "- first: { call: work }\n"
                                                    "- second: { call: work }\n");
        start_until_yield();
        interrupt(interruption);
        assert_same_step("w", "first", "a");
        assert_same_step("a", "first", "b");
        driver_complete();
        assert_same_step("b", "second", "c");
        driver_teardown(state);
    }
}

/* A heavy expression spends a decision, so the run yields before the next task. */
#define HEAVY "{ set: '${ [range(200000)] | length }' }"

static void test_yield_before_the_step(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("d", "1.0.0", "") "do:\n"
                                                "- heavy: " HEAVY "\n"
                                                "- list: { do: [ { first: { call: work } } ] }\n");
    start_until_yield();
    interrupt(SIGNAL);
    assert_same_step("w", "first", "a");
    assert_same_step("a", "first", "b");
}

static void test_continuation_without_history_events(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("d", "1.0.0", "") "do:\n"
                                                "- both: { fork: { branches: [\n"
                                                "    { a: { wait: PT1S } },\n"
                                                "    { b: { do: [ { heavy: " HEAVY " },\n"
                                                "                 { none: { for: { in: '[]' }, do: "
                                                "[ { s: { wait: PT1S } } ] } } ] } } ] } }\n"
                                                "- first: { call: work }\n"
                                                "- second: { call: work }\n");
    start_until_yield();
    driver_advance_ms(1000);
    driver_complete();
    assert_same_step("w", "second", "a");
}

#define STOPPED_BRANCH                                                                             \
    "timeout: { after: PT1M }\n"                                                                   \
    "do:\n"                                                                                        \
    "- both: { timeout: { after: PT1M }, fork: { branches: [\n"                                    \
    "    { a: { try: [ { no: { raise: { error: { type: runtime, status: 500 } } } } ],\n"          \
    "           catch: { errors: { with: { status: 400 } } },\n"                                   \
    "           metadata: { pawl: { onFault: pause } } } },\n"                                     \
    "    { b: { call: work } } ] } }\n"

static void test_incident_stops_timeouts_under_another_version(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("d", "1.0.0", "") STOPPED_BRANCH);
    driver_start("d", "w", "null");
    driver_deploy(DRIVER_HEAD("d", "2.0.0", "") STOPPED_BRANCH);
    fork_from("w", "b", "a", "2.0.0");
    driver_advance_ms(120000);
    assert_string_equal(driver_show("a", ".status"), "\"paused\"");
}

#define DRIVEN(test) cmocka_unit_test_setup_teardown(test, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_input_during_a_yield),
        DRIVEN(test_yield_before_the_step),
        DRIVEN(test_continuation_without_history_events),
        DRIVEN(test_incident_stops_timeouts_under_another_version),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
