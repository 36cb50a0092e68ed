/* Which unknown outcomes keep a finished run from retention. */
#include "tests/workflow/code/function.h"
#undef WORK /* the next header defines it for definitions */
#include "tests/workflow/recovery/steps.h"
#include "tests/workflow/tasks/expiry.h"
#include "workflow/run/storage/unknown_limit.h"

#define ONCE(name)    TASK(name, "call: work, metadata: { pawl: { atMostOnce: true } }")
#define CAUGHT(tasks) GUARD(tasks, "")
#define POLICY        "retry: { delay: PT1S, limit: { attempt: { count: 1 } } }"
#define FALLBACK      "do: [ { fallback: { set: { found: false } } } ]"
#define APART         ", metadata: { pawl: { concurrency: 1 } }"
#define TIMED(tasks)  TASK("timed", "timeout: { after: PT1M }, do: [ " tasks " ]")
#define LOOP(count, tasks, more)                                                                   \
    TASK("each", "for: { in: '${ [range(" #count ")] }' }, do: [ " tasks " ]" more)

static void fails_in_doubt(void)
{
    const struct msg_report failure = {
        .outcome = REPORT_FAILED,
        .fault = {.type = BYTES_LITERAL("runtime"), .status = 400, .effect = EFFECT_UNKNOWN}};
    assert_int_equal(step_report("/a/", failure), PAWL_OK);
}

static bool finds(const char *query)
{
    const struct msg_list list = {.namespace_name = space, .query = bytes_string(query)};
    return strcmp(driver_ask(REQUEST_FIND, &schema_list, &list, ".instances | length"), "0") != 0;
}

/* Returns whether the run outlives its period. Searches and `pawl archive` must agree. */
static bool is_held(void)
{
    SHOWS(".unknownSteps | length > 0", "true");
    const bool is_unsettled = finds("@unsettled = true");
    ACCEPTED(CONTROL_DELETE, .is_dry_run = true);
    assert_int_equal(value_map_part(driven.decision.answer, BYTES_LITERAL("unknownOutcomes")).size >
                         0,
                     is_unsettled);

    assert_int_equal(retention_set(10, 0), PAWL_OK);
    assert_int_equal(expire_after_s(10), 0);
    assert_int_equal(finds("@workflowId = w"), is_unsettled);
    return is_unsettled;
}

static void event_play(char event)
{
    if (event == 'f')
        fails_in_doubt();
    else if (event == 'b')
        step_complete("/b/");
    else if (event == 'c')
        ACCEPTED(CONTROL_CANCEL);
    else if (event == 's')
        ACCEPTED(CONTROL_SKIP);
    else
        driver_advance_ms(60000);
}

static void test_only_a_handled_failure_lets_the_run_expire(void **state)
{
    static const struct {
        const char *source;
        const char *events; /* `a` fails, `b` completes, cancel, skip, or a minute passes */
        bool is_held;
    } rows[] = {
        {PLAIN DO(CAUGHT(WORK("a"))), "f", false},
        {SAFE DO(CAUGHT(WORK("a"))), "f", false},
        {PLAIN DO(GUARD(WORK("a"), POLICY ", " FALLBACK)), "f.f", false},
        {PLAIN DO(CAUGHT(TIMED(WORK("a")))), ".", false},
        {PLAIN DO(CAUGHT(TIMED(GUARD(WORK("a"), "retry: { delay: PT1H }")))), "f.", false},
        {PLAIN DO(LOOP(2, WORK("a"),
                       ", metadata: { pawl: { concurrency: 1, tolerate: 2, collect: $error } }")),
         "ff", false},
        {PLAIN DO(CAUGHT(WORK("a")) RAISE), "f", false},
        {PLAIN DO(CAUGHT(WORK("a")) TASK("rest", "wait: P1D")), "fc", false},
        {PLAIN DO(SAGA("b") CAUGHT(WORK("a"))), "bf", false},
        {PLAIN DO(CHILD("c", "handling")), "f", false},

        {PLAIN DO(WORK("a")), "f", true},
        {PLAIN DO(CAUGHT(ONCE("a"))), "f", true},
        {PLAIN DO(CAUGHT(SAGA("a"))), "f", true},
        {PLAIN "use: { functions: { f: { do: [ " CAUGHT(WORK("a")) " ] } } }\n" DO(
             TASK("pay", "call: f, " UNDO)),
         "f", true},
        {PLAIN DO(GUARD(WORK("a"), POLICY)), "f.f", true},
        {PLAIN DO(GUARD(WORK("a"), POLICY)), "fc", true},
        {PLAIN DO(GUARD(WORK("a"), "do: [ " RAISE " ]")), "f", true},
        {PLAIN DO(GUARD(CAUGHT(WORK("a")) RAISE, POLICY)), "f.c", true},
        {PLAIN DO(CAUGHT(FORK(WORK("a") WORK("b")))), "f", true},
        {PLAIN DO(RACE(WORK("a") WORK("b"))), "b", true},
        {PLAIN DO(FORK(CAUGHT(WORK("a")) WORK("b"))), "fc", true},
        {SAFE DO(WORK("a")), "fs", true},
        {PLAIN DO(CAUGHT(CHILD("c", "raising"))), "f", true},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_int_equal(driver_setup(state), 0);
        driver_deploy(DRIVER_HEAD("handling", "1.0.0", "") DO(CAUGHT(WORK("a"))));
        driver_deploy(DRIVER_HEAD("raising", "1.0.0", "")
                          DO(GUARD(WORK("a"), "do: [ " RAISE " ]")));
        steps_start(rows[i].source);
        for (const char *event = rows[i].events; *event != '\0'; event++)
            event_play(*event);

        if (is_held() != rows[i].is_held)
            fail_msg("after '%s': %s", rows[i].events, rows[i].source);
        assert_int_equal(driver_teardown(state), 0);
    }
}

static void test_a_run_of_an_older_cluster_version_stays_held(void **state)
{
    (void)state;
    /* Version 13 has caught a failure with an unknown outcome. */
    steps_resume("handled-failure");
    assert_true(is_held());
}

static void test_settling_a_handled_failure_releases_no_other_step(void **state)
{
    (void)state;
    steps_start(PLAIN DO(FORK(CAUGHT(WORK("a")) WORK("b"))));
    fails_in_doubt();
    ACCEPTED(CONTROL_TERMINATE);

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE,
             .key = step_find("/a/")->handout.idempotency_key);
    assert_true(is_held());
}

/* The step `b` must get an entry, so that settling it leaves only handled failures. */
static void overflow_check(const char *source)
{
    _Static_assert(UNKNOWN_LISTED_MAX < 520, "the loops exceed the list");
    driven.misses_rows = false;
    steps_start(source);
    for (int i = 0; i < 520; i++)
        fails_in_doubt();
    ACCEPTED(CONTROL_TERMINATE);
    SHOWS(".unknownOutcomes", "521");
    assert_true(finds("@unsettled = true"));

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE,
             .key = step_find("/b/")->handout.idempotency_key);
    assert_false(finds("@unsettled = true"));
}

static void test_more_handled_failures_than_the_list_holds(void **state)
{
    (void)state;
    overflow_check(PLAIN DO(FORK(LOOP(520, CAUGHT(WORK("a")), APART) WORK("b"))));
}

static void test_more_children_than_the_list_holds(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("handling", "1.0.0", "") DO(CAUGHT(WORK("a"))));
    overflow_check(PLAIN DO(FORK(LOOP(520, CHILD("c", "handling"), APART) WORK("b"))));
}

static void function_step_fail(void)
{
    turn("w", START COMMAND("'step', 'id': 1, 'name': 'a', 'type': 'work', 'arguments': 1"), "");
    fail_step("w", 1,
              (struct msg_fault){.status = 400, .effect = EFFECT_UNKNOWN, .is_final = true});
}

static void test_a_function_that_returns_has_handled_its_errors(void **state)
{
    (void)state;
    function_step_fail();
    turn("w", ERROR(1) RETURN(1), "");
    assert_false(is_held());
}

static void test_a_function_that_is_stopped_has_not(void **state)
{
    (void)state;
    function_step_fail();
    ACCEPTED(CONTROL_TERMINATE);
    assert_true(is_held());
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_handled_failure_lets_the_run_expire),
        CASE(test_a_run_of_an_older_cluster_version_stays_held),
        CASE(test_settling_a_handled_failure_releases_no_other_step),
        CASE(test_more_handled_failures_than_the_list_holds),
        CASE(test_more_children_than_the_list_holds),
        FUNCTION_TEST(test_a_function_that_returns_has_handled_its_errors),
        FUNCTION_TEST(test_a_function_that_is_stopped_has_not),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
