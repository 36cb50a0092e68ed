/* The item indices in the history of a loop, and its progress in answers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"
#include "tests/workflow/support/old_rows.h"

#define FLOW(tasks) DRIVER_HEAD("loop", "1.0.0", "") "do: [ " tasks " ]"
#define LOOP(options, body)                                                                        \
    "{ each: { for: { in: '[range(3)]' }, metadata: { pawl: { " options " } }, do: [ " body        \
    " ] } }, "
#define INNER(body) "{ inner: { for: { each: p, at: n, in: [1, 2] }, do: [ " body " ] } }, "
#define UNDO        "metadata: { pawl: { compensate: { call: undo }, compensateOn: [completed] } }"
#define WORK        "{ work: { call: work, " UNDO " } }, "
#define REST        "{ rest: { wait: PT1S } }, "
#define ERROR       "{ error: { type: runtime, status: 500 } }"
#define FAIL        "{ fail: { if: $item == 1, raise: " ERROR " } }, "
#define ITEMS_OF(name) "[.events[] | select(.event == \"" name "\") | .items]"

static void start(const char *source)
{
    driver_deploy(source);
    driver_start("loop", "w", "{}");
}

static void assert_progress(const char *expected)
{
    static const char program[] = "[.loops[]? | .items + [.finished, .total]]";
    assert_string_equal(driver_show("w", program), expected);
    assert_string_equal(driver_why("w", program), expected);
}

static void test_plain_loop_and_its_fork(void **state)
{
    (void)state;
    start(FLOW(LOOP("", WORK) "{ last: { call: work } }"));
    assert_progress("[[0,3]]");
    driver_complete();
    driver_complete();
    assert_progress("[[2,3]]");
    driver_complete();
    assert_progress("[]");
    assert_string_equal(driver_feed(ITEMS_OF("step-completed")), "[[0],[1],[2]]");
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(driver_history("copy", ITEMS_OF("step-handed-out")), "[[0],[1],[2],null]");
}

static void test_concurrent_items_finish_out_of_order_and_are_compensated(void **state)
{
    (void)state;
    start(FLOW(LOOP("concurrency: 2", WORK)));
    assert_progress("[[0,3]]");
    driver_complete();
    driver_complete();
    assert_progress("[[2,3]]");
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_SKIP}), PAWL_OK);
    driver_complete();
    driver_complete();
    assert_string_equal(driver_history("w", ITEMS_OF("step-abandoned")), "[[0]]");
    assert_string_equal(driver_history("w", ITEMS_OF("step-completed")), "[[1],[2],[2],[1]]");
    assert_string_equal(driver_history("w", ITEMS_OF("undo-completed")), "[[2],[1]]");
}

static void test_incident_of_a_compensation_names_its_item(void **state)
{
    (void)state;
    start(FLOW(LOOP("", WORK)));
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    driver_complete();
    const struct world_handout *out = &driven.handouts[driven.handout_count - 1];
    const struct msg_report report = {.run = out->handout.run,
                                      .step = out->handout.step,
                                      .fence = out->handout.fence,
                                      .outcome = REPORT_FAILED,
                                      .fault = {.is_final = true}};
    assert_int_equal(driver_decide((struct command){
                         .kind = CMD_STEP_REPORT, .session = out->session, .report = report}),
                     PAWL_OK);
    assert_string_equal(driver_history("w", ITEMS_OF("incident-raised")), "[[0]]");
}

static void test_nested_loops_and_branches(void **state)
{
    (void)state;
    start(FLOW(LOOP("concurrency: 2", INNER("{ both: { fork: { branches: [ " REST
                                            "{ note: { set: { a: 1 } } } ] } } }"))));
    driver_advance_ms(1000);
    assert_progress("[[0,3],[0,1,2],[1,1,2]]");
    assert_string_equal(driver_history("w", ITEMS_OF("timer-fired")), "[[0,0],[1,0]]");
    assert_string_equal(driver_history("w", "[.events[1:][].items | length] | unique"), "[2]");
}

static void test_failed_item_is_not_finished(void **state)
{
    (void)state;
    start(FLOW(LOOP("concurrency: 2", REST FAIL)));
    driver_advance_ms(1000);
    assert_progress("[[1,3]]");
    assert_string_equal(
        driver_history("w", ITEMS_OF("task-skipped") " + " ITEMS_OF("task-faulted")), "[[0],[1]]");
}

static void test_tolerated_item_is_finished(void **state)
{
    (void)state;
    start(FLOW(LOOP("tolerate: 1, collect: $error", FAIL REST)));
    driver_advance_ms(1000);
    assert_progress("[[2,3]]");
    assert_string_equal(driver_history("w", ITEMS_OF("fault-caught")), "[[1]]");
}

static void test_timeout_of_the_loop_has_no_item(void **state)
{
    (void)state;
    start(FLOW("{ each: { for: { in: '[1]' }, timeout: { after: PT1S }, do: [ " WORK " ] } }"));
    driver_advance_ms(1000);
    assert_string_equal(driver_history("w", ITEMS_OF("timer-fired") " + " ITEMS_OF("task-faulted")),
                        "[null,null]");
}

static void test_indices_start_with_the_cluster_version(void **state)
{
    (void)state;
    /* Version 11 has dispatched the first of three items. */
    old_rows_load(&driven, "loop");
    assert_progress("[[0,3]]");
    driver_complete();
    driver_complete();
    assert_string_equal(driver_history("w", ITEMS_OF("step-completed")), "[null,[1]]");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)
    static const struct CMUnitTest tests[] = {
        TEST(test_plain_loop_and_its_fork),
        TEST(test_concurrent_items_finish_out_of_order_and_are_compensated),
        TEST(test_incident_of_a_compensation_names_its_item),
        TEST(test_nested_loops_and_branches),
        TEST(test_failed_item_is_not_finished),
        TEST(test_tolerated_item_is_finished),
        TEST(test_timeout_of_the_loop_has_no_item),
        TEST(test_indices_start_with_the_cluster_version),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
