/* A migration changes the options of a loop that has started. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"
#include "workflow/definition/read/node.h"

#define LOOP(version, count, options, body)                                                        \
    STANDARD_HEAD("loop", version)                                                                 \
    "do: [ { each: { for: { in: '[range(" count ")]' }, metadata: { pawl: { " options              \
    " } }, do: [ " body " ] } } ]"
#define WORK "{ work: { call: work } }"
#define REST "{ rest: { wait: PT1S } }"
#define FAIL "{ fail: { if: $item > 0, raise: { error: { type: runtime, status: 500 } } } }"

static void start(const char *source)
{
    driver_deploy(source);
    driver_start("loop", "w", "{}");
}

static enum pawl_error migrate(const char *version, const char *source)
{
    driver_deploy(source);
    return driver_control(
        "w", (struct msg_control){.act = CONTROL_MIGRATE, .version = bytes_string(version)});
}

static void retry(void)
{
    assert_string_equal(driver_show("w", ".status"), "\"faulted\"");
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
}

static void test_smaller_collect_keeps_the_results_and_repeats_no_step(void **state)
{
    (void)state;
    start(LOOP("1.0.0", "3", "collect: '\"x\" * 600000'", WORK));
    driver_complete();
    driver_complete();
    assert_int_equal(migrate("2.0.0", LOOP("2.0.0", "3", "collect: '\"x\"'", WORK)), PAWL_OK);
    retry();
    driver_complete();
    assert_string_equal(driver_show("w", ".output | map(length)"), "[600000,1,1]");
    assert_int_equal(driven.handout_count, 3);
}

static void test_reported_space_is_exactly_what_still_fits(void **state)
{
    (void)state;
#define SIZED(version, size) LOOP(version, "2", "collect: '\"x\" * " size "'", WORK)
    const struct msg_control dry = {
        .act = CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"), .is_dry_run = true};
    start(SIZED("1.0.0", "600000"));
    driver_complete();
    driver_complete();
    driver_deploy(SIZED("2.0.0", "448562"));
    assert_int_equal(driver_control("w", dry), PAWL_OK);
    struct node_elements loops =
        node_elements_of(value_map_part(driven.decision.answer, BYTES_LITERAL("collected")));
    struct bytes loop;
    int64_t bytes;
    assert_true(node_element_next(&loops, &loop));
    assert_true(value_integer(value_map_part(loop, BYTES_LITERAL("remainingBytes")), &bytes));
    assert_int_equal(bytes, 448561 + 5); /* a long string has a header of 5 bytes */
    assert_int_equal(migrate("2.0.0", SIZED("2.0.0", "448562")), PAWL_OK);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}),
                     PAWL_E_CONFLICT);
    assert_int_equal(migrate("3.0.0", SIZED("3.0.0", "448561")), PAWL_OK);
    retry();
    assert_string_equal(driver_show("w", ".status"), "\"completed\"");
}

static void test_higher_tolerate_lets_a_failed_loop_finish(void **state)
{
    (void)state;
#define TOLERANT(version, options) LOOP(version, "3", options ", collect: $error.status", FAIL)
    start(TOLERANT("1.0.0", "concurrency: 2, tolerate: 1"));
    assert_int_equal(migrate("2.0.0", TOLERANT("2.0.0", "concurrency: 2, tolerate: 2")), PAWL_OK);
    retry();
    assert_string_equal(driver_show("w", ".output"), "[null,500,500]");
}

static void test_sequential_loop_cannot_gain_tolerate(void **state)
{
    (void)state;
    start(TOLERANT("1.0.0", "tolerate: 0"));
    assert_int_equal(migrate("2.0.0", TOLERANT("2.0.0", "tolerate: 2")), PAWL_E_CONFLICT);
}

static void test_concurrency_falls_and_rises(void **state)
{
    (void)state;
#define LANES(version, count) LOOP(version, "9", "collect: $item, concurrency: " count, REST)
    start(LANES("1.0.0", "3"));
    assert_int_equal(migrate("2.0.0", LANES("2.0.0", "1")), PAWL_OK);
    driver_advance_ms(1000);
    assert_string_equal(driver_why("w", ".waits | length"), "1");
    assert_int_equal(migrate("3.0.0", LANES("3.0.0", "4")), PAWL_OK);
    driver_advance_ms(1000);
    assert_string_equal(driver_why("w", ".waits | length"), "4");
    driver_advance_ms(2000);
    assert_string_equal(driver_show("w", ".output"), "[0,1,2,3,4,5,6,7,8]");
}

static void test_running_items_count_for_the_limit_of_branches(void **state)
{
    (void)state;
#define INNER                                                                                      \
    "{ inner: { for: { each: part, at: n, in: '[1]' }, metadata: { pawl: { concurrency: 100 } }, " \
    "do: [ " WORK " ] } }"
    static const char wide[] = LOOP("3.0.0", "9", "concurrency: 2", REST ", " INNER);
    start(LANES("1.0.0", "3"));
    assert_int_equal(migrate("2.0.0", LANES("2.0.0", "2")), PAWL_OK);
    assert_int_equal(migrate("3.0.0", wide), PAWL_E_CONFLICT);
    assert_non_null(strstr(driven.decision.diag.text, "could exceed 256 concurrent branches"));
    driver_advance_ms(1000);
    assert_int_equal(migrate("3.0.0", wide), PAWL_OK);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)
    static const struct CMUnitTest tests[] = {
        TEST(test_smaller_collect_keeps_the_results_and_repeats_no_step),
        TEST(test_reported_space_is_exactly_what_still_fits),
        TEST(test_higher_tolerate_lets_a_failed_loop_finish),
        TEST(test_sequential_loop_cannot_gain_tolerate),
        TEST(test_concurrency_falls_and_rises),
        TEST(test_running_items_count_for_the_limit_of_branches),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
