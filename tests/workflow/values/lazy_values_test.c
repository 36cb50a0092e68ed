/* A loop does not assemble its list or its input for each item when they are patches. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"

/* Returns about 120 kB of JSON, in which each of 60 items has its own text. */
static const char *input_make(void)
{
    static char json[130000];
    int size = 0;
    for (int n = 0; n < 60; n++) {
        size += snprintf(json + size, 40, "%s{\"n\":%d,\"text\":\"",
                         n == 0 ? "{\"list\":[" : "\"},", n);
        for (int k = 0; k < 400; k++)
            size += snprintf(json + size, 12, "%05d", n * 400 + k);
    }
    snprintf(json + size, 5, "\"}]}");
    return json;
}

/* The task `last` starts in its own decision, with an input that is a patch. */
#define AFTER_PATCH(last)                                                                          \
    DRIVER_HEAD("main", "1.0.0", "")                                                               \
    "do:\n"                                                                                        \
    "- mark: { set: { marked: true, list: '${ .list }' } }\n"                                      \
    "- pause: { wait: PT1S }\n"                                                                    \
    "- last: { " last " }\n"
#define ONE(more) "do: [ one: { call: work, with: { item: '${ $item }' }" more " } ]"
#define IS_INPUT  "output: { as: '. == {marked: true, list: $workflow.input.list}' }"

/* Completes the steps, and returns how many of their decisions assembled a list in their arena. */
static int run_counting_copies(const char *source, int step_count)
{
    int count = 0;
    driver_deploy(source);
    driver_start("main", "w", input_make());
    driver_advance_ms(1000);
    while (step_count-- > 0) {
        driver_complete();
        count += driven.arena.used > 80000;
    }
    assert_string_equal(driver_show("w", ".output"), "true");
    return count;
}

static void test_a_loop_that_passes_its_input_on(void **state)
{
    static const char source[] =
        AFTER_PATCH("for: { in: .list }, " ONE(", output: { as: $input }") ", " IS_INPUT);
    (void)state;
    assert_in_range(run_counting_copies(source, 60), 0, 2);
}

static void test_only_items_that_span_extents_assemble_the_list(void **state)
{
    static const char source[] =
        AFTER_PATCH("for: { in: '.list | .[20].text |= .[:900] + \"!\" + .[900:]' }, " ONE(
            "") ", "
                "metadata: { pawl: { concurrency: 1, collect: '.item | .n, (.text | length)' } }, "
                "output: { as: '. == [range(60) | ., if . == 20 then 2001 else 2000 end]' }");
    (void)state;
    assert_in_range(run_counting_copies(source, 60), 1, 4);
}

static void test_an_inner_loop_that_reads_the_outer_item(void **state)
{
    static const char source[] =
        AFTER_PATCH("for: { in: .list }, while: '$index < 2', output: { as: '.item.n == 1' }, "
                    "do: [ inner: { for: { in: '[range(10)]', each: k, at: i }, " ONE("") " } ]");
    (void)state;
    assert_in_range(run_counting_copies(source, 20), 0, 2);
}

static void test_a_step_without_arguments_receives_the_input(void **state)
{
    (void)state;
    run_counting_copies(AFTER_PATCH("call: work, " IS_INPUT), 1);
}

static void test_a_child_without_arguments_receives_the_input(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("child", "1.0.0", "") "do: [ same: { call: work } ]");
    run_counting_copies(
        AFTER_PATCH(
            "run: { workflow: { namespace: test, name: child, version: 1.0.0 } }, " IS_INPUT),
        1);
}

static void test_an_expression_reads_the_input_after_one_that_does_not(void **state)
{
    (void)state;
    run_counting_copies(AFTER_PATCH("set: { marked: '${ 1 < 2 }', "
                                    "list: '${ if false then 1 end | .list }' }, " IS_INPUT),
                        0);
}

static void test_a_heavy_expression_receives_the_input(void **state)
{
    (void)state;
    run_counting_copies(
        AFTER_PATCH("if: '([range(100000) | tostring] | length) == 100000', "
                    "set: '${ ([range(100000) | tostring] | empty), . }', " IS_INPUT),
        0);
}

#define DRIVEN(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        DRIVEN(test_a_loop_that_passes_its_input_on),
        DRIVEN(test_only_items_that_span_extents_assemble_the_list),
        DRIVEN(test_an_inner_loop_that_reads_the_outer_item),
        DRIVEN(test_a_step_without_arguments_receives_the_input),
        DRIVEN(test_a_child_without_arguments_receives_the_input),
        DRIVEN(test_an_expression_reads_the_input_after_one_that_does_not),
        DRIVEN(test_a_heavy_expression_receives_the_input),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
