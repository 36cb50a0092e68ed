/* A batch loop that ends early. */
#include "tests/workflow/recovery/steps.h"

#define LOOP(count, options, tasks)                                                                \
    TASK("vote", "for: { in: '[range(" #count ")]' }, do: [ " tasks " ], "                         \
                 "metadata: { pawl: { collect: $index, " options " } }")
#define TWO_OF_THREE "concurrency: 3, until: length >= 2"
#define ITEM(index)  "[" #index "]"

static void the_output_has_the_finished_items_in_order(void **state)
{
    (void)state;
    steps_start(SAFE DO(LOOP(9, TWO_OF_THREE, WORK("a"))));
    step_complete(ITEM(2));
    step_complete(ITEM(1));

    DISPATCHED("a a a a");
    SHOWS("[.status, .output, .unknownOutcomes]", "[\"completed\",[1,2],2]");
}

static void a_running_step_finishes_first_and_its_work_is_listed(void **state)
{
    (void)state;
    steps_start(SAFE DO(LOOP(3, TWO_OF_THREE, TASK("a", "if: $index > 0, call: work, " UNDO))
                            WORK("next")));
    step_complete(ITEM(2));
    DISPATCHED("a a");

    step_complete(ITEM(1));
    DISPATCHED("next");
    SHOWS("[[.unknownSteps[].items], (.compensations | length)]", "[[[1]],2]");
}

static void a_condition_that_holds_at_the_start_runs_no_item(void **state)
{
    (void)state;
    steps_start(SAFE DO(LOOP(3, "concurrency: 3, until: length == 0", WORK("a"))));
    DISPATCHED("");
    SHOWS(".output", "[]");
}

static void the_results_can_fill_several_chunks(void **state)
{
    (void)state;
    steps_start(SAFE DO(LOOP(10000, "until: length == 1000", TASK("a", "set: { n: 1 }"))));
    SHOWS(".output == [range(1000)]", "true");
}

static void a_failed_condition_collects_its_item_once(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        LOOP(3, "concurrency: 3, tolerate: 3, until: 'length > 0 and length * $context.n > 1'",
             WORK("a"))));
    step_complete(ITEM(2));
    INCIDENTS("fault");

    ACCEPTED(CONTROL_SET, .variables = BYTES_LITERAL("\x81\xa1n\x01"));
    ACCEPTED(CONTROL_RETRY);
    STATUS("running");
    step_complete(ITEM(1));
    SHOWS(".output", "[1,2]");
}

static void a_running_loop_can_change_its_condition_but_not_lose_it(void **state)
{
    (void)state;
    steps_start(SAFE DO(LOOP(3, TWO_OF_THREE, WORK("a"))));
    driver_deploy(SAFE_HEAD("w", "2.0.0") DO(LOOP(3, "concurrency: 3", WORK("a"))));
    driver_deploy(SAFE_HEAD("w", "3.0.0") DO(LOOP(3, "concurrency: 3, until: any", WORK("a"))));

    REJECTED("'until'", CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("3.0.0"));
    step_complete(ITEM(1));
    SHOWS(".output", "[1]");
}

static void it_has_no_item(void **state)
{
    (void)state;
    driver_assert_rejected(SAFE DO(LOOP(3, "until: $item", WORK("a"))), "$item");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(the_output_has_the_finished_items_in_order),
        CASE(a_running_step_finishes_first_and_its_work_is_listed),
        CASE(a_condition_that_holds_at_the_start_runs_no_item),
        CASE(the_results_can_fill_several_chunks),
        CASE(a_failed_condition_collects_its_item_once),
        CASE(a_running_loop_can_change_its_condition_but_not_lose_it),
        CASE(it_has_no_item),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
