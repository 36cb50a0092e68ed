/* metadata.pawl.record adds the arguments of steps to the history. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"

#define RECORD       "metadata: { pawl: { record: [ arguments ] } }"
#define D(tasks)     DRIVER_HEAD("d", "1.0.0", "") "do: [ " tasks " ]\n"
#define ALL(tasks)   DRIVER_HEAD("d", "1.0.0", ", " RECORD) "do: [ " tasks " ]\n"
#define VALUES(type) "[.events[] | select(.event == \"" type "\") | .value]"

static void test_only_a_task_that_asks_is_recorded(void **state)
{
    (void)state;
    driver_deploy(
        D("{ a: { call: work, with: { n: '${ . + 1 }' }, " RECORD " } }, { b: { call: work } }"));
    driver_start("d", "w", "1");
    driver_complete();
    assert_string_equal(driver_history("w", VALUES("step-scheduled")), "[{\"n\":2},null]");
    assert_string_equal(driver_history("w", VALUES("step-handed-out")), "[null,null]");
}

static void test_the_document_sets_the_default_also_for_compensations(void **state)
{
    (void)state;
    driver_deploy(ALL(
        "{ a: { call: work, metadata: { pawl: { compensate: { call: undo, with: { u: 1 } } } } } },"
        "{ b: { call: work, metadata: { pawl: { record: [] } } } },"
        "{ c: { call: pawl.compensate } }"));
    driver_start("d", "w", "7");
    driver_complete();
    driver_complete();
    assert_string_equal(driver_history("w", VALUES("step-scheduled")), "[7,null,{\"u\":1}]");
}

static void test_large_arguments_outlive_their_step_and_reach_a_fork(void **state)
{
    const struct msg_control fork = {.act = CONTROL_FORK, .task = BYTES_LITERAL("b")};
    (void)state;
    driver_deploy(ALL("{ a: { call: work, with: { s: '${ \"x\" * 70000 }' } } },"
                      "{ b: { call: work, with: { s: '${ \"y\" * 600 }' } } }"));
    driver_start("d", "w", "null");
    driver_complete();
    for (int i = 0; i < 2; i++) {
        driver_complete();
        assert_string_equal(driver_show("w", ".status"), "\"completed\"");
        assert_string_equal(driver_history("w", VALUES("step-scheduled") " | map(.s | length)"),
                            "[70000,600]");
        assert_int_equal(driver_control("w", fork), PAWL_OK);
    }
}

static void test_each_concurrent_item_has_its_own_arguments(void **state)
{
    (void)state;
    driver_deploy(ALL("{ each: { for: { in: . }, metadata: { pawl: { concurrency: 2 } },"
                      "do: [ { a: { call: work, with: { n: '${ $item }' } } } ] } }"));
    driver_start("d", "w", "[4, 5, 6]");
    driver_complete();
    assert_string_equal(driver_history("w", VALUES("step-scheduled") " | map(.n)"), "[4,5,6]");
}

/* A lane keeps such arguments in a row, but the history event has its own copy. */
static void test_medium_arguments_of_an_item_are_stored_once(void **state)
{
    (void)state;
    driver_deploy(ALL("{ each: { for: { in: . }, metadata: { pawl: { concurrency: 2 } },"
                      "do: [ { a: { call: work, with: { s: '${ \"x\" * $item }' } } } ] } }"));
    driver_start("d", "w", "[1, 100, 500, 600]");
    for (int i = 0; i < 3; i++)
        driver_complete();
    assert_string_equal(driver_history("w", VALUES("step-scheduled") " | map(.s | length)"),
                        "[1,100,500,600]");
}

static void test_rejections(void **state)
{
    (void)state;
    driver_assert_rejected(D("{ a: { call: work, metadata: { pawl: { record: [ output ] } } } }"),
                           "only 'arguments'");
    driver_assert_rejected(D("{ a: { call: work, metadata: { pawl: { record: true } } } }"),
                           "'record'");
    driver_assert_rejected(
        D("{ a: { call: f, " RECORD " } }") "use: { functions: { f: { wait: PT1S } } }",
        "inside the reusable task");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_only_a_task_that_asks_is_recorded),
        TEST(test_the_document_sets_the_default_also_for_compensations),
        TEST(test_large_arguments_outlive_their_step_and_reach_a_fork),
        TEST(test_each_concurrent_item_has_its_own_arguments),
        TEST(test_medium_arguments_of_an_item_are_stored_once),
        TEST(test_rejections),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
