/* `defaults: safe`: retries in place, and incidents for uncaught errors. */
#include "tests/workflow/recovery/steps.h"
#include "workflow/definition/read/problem.h"

static void test_a_step_has_ten_attempts_under_one_key(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    for (uint32_t attempt = 1; attempt <= 10; attempt++) {
        DISPATCHED("a");
        assert_int_equal(step_find("/a/")->handout.attempt, attempt);
        assert_true(bytes_equal(step_find("/a/")->handout.idempotency_key,
                                driven.handouts[0].handout.idempotency_key));
        step_fail("/a/", 503);
        step_fail("/a/", 503); /* a repeated report */
        DISPATCHED("");
        driver_advance_ms(75000);
    }
    DISPATCHED("");
    INCIDENTS("fault");
    ACCEPTED(CONTROL_RETRY);
    step_fail("/a/", 429);
    STATUS("waiting");
    SAYS("bank says no");
    ACCEPTED(CONTROL_RETRY);
    step_fail("/a/", 408);
    driver_advance_ms(1300);
    step_complete("/a/");
    STATUS("completed");
}

static void test_other_failures_are_not_retried(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        FORK(WORK("a") WORK("b") TASK("c", "call: work, metadata: { pawl: { atMostOnce: true } }")
                 GUARD(WORK("d"), "retry: { limit: { attempt: { count: 0 } } }"))));
    DISPATCHED("a b c d");
    step_fail("/a/", 400);
    assert_int_equal(
        step_report("/b/", (struct msg_report){.outcome = REPORT_FAILED,
                                               .fault = {.status = 503, .is_final = true}}),
        PAWL_OK);
    step_fail("/c/", 429);
    step_fail("/d/", 503);
    driver_advance_ms(100000);
    DISPATCHED("");
    INCIDENTS("fault fault fault fault");
}

static void test_retries_precede_the_catch_and_respect_a_pause(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(WORK("a"), "do: [ " WORK("b") " ]")));
    step_fail("/a/", 503);
    ACCEPTED(CONTROL_PAUSE);
    driver_advance_ms(5000);
    DISPATCHED("a");
    ACCEPTED(CONTROL_RESUME);
    DISPATCHED("a");
    step_fail("/a/", 400);
    DISPATCHED("b");
}

static void test_a_timeout_covers_all_attempts_and_restarts_on_retry(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, timeout: { after: PT1S }")));
    step_fail("/a/", 503);
    driver_advance_ms(700);
    step_fail("/a/", 503);
    driver_advance_ms(300);
    INCIDENTS("fault");
    SAYS("bank says no");
    driver_advance_ms(9000);
    DISPATCHED("a a");
    ACCEPTED(CONTROL_RETRY);
    driver_advance_ms(999);
    INCIDENTS("");
    driver_advance_ms(1);
    INCIDENTS("fault");
    SHOWS(".unknownOutcomes", "1");
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    STATUS("completed");
    SHOWS(".unknownOutcomes", "null");
}

static void test_an_error_stops_only_its_branch(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(WORK("a") BLOCK("rest", WORK("b") WORK("c"))) WORK("d")));
    step_fail("/a/", 400);
    step_complete("/b/");
    step_complete("/c/");
    DISPATCHED("a b c");
    STATUS("paused");
    SAYS("retry continues from there; skip (task /do/0/both/fork/branches/0/a)");
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1x\x01"));
    SHOWS(".steps[0] | [.state, .input]", "[\"failed\",{\"x\":1}]");
    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(step_find("/a/")->handout.input.size, 4);
    step_fail("/a/", 400);
    ACCEPTED(CONTROL_SKIP);
    DISPATCHED("a d");
}

static void test_give_up_fails_the_run_which_can_still_be_retried(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    step_fail("/a/", 400);
    ACCEPTED(CONTROL_GIVE_UP);
    STATUS("faulted");
    SHOWS(".fault.detail", "\"bank says no\"");
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    STATUS("completed");
}

static void test_an_expression_is_repaired_in_place(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("sum", "set: { x: '${ .x - 1 }' }")
                            TASK("more", "set: { y: '${ .y - 1 }' }") WORK("a")));
    SAYS("correct its data with set");
    REJECTED("stop again", CONTROL_RETRY);
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1x\x01"));
    ACCEPTED(CONTROL_RETRY);
    SHOWS(".position", "\"/do/1/more\"");
    ACCEPTED(CONTROL_SKIP);
    DISPATCHED("a");
}

#define ROWS(amount)                                                                               \
    DO(TASK("rows", "for: { in: '[\"2\"]' }, "                                                     \
                    "do: [ a: { call: work, with: { x: '${ " amount " - 1 }' } } ]"))

static void test_a_bad_item_is_repaired_by_a_migration(void **state)
{
    (void)state;
    steps_start(SAFE ROWS("$item"));
    SAYS("its definition with migrate");

    driver_deploy(SAFE_HEAD("w", "2.0.0") ROWS("($item | tonumber)"));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a");
}

static void test_a_migration_also_repairs_the_item_of_a_failed_run(void **state)
{
    (void)state;
    steps_start(PLAIN ROWS("$item"));
    STATUS("faulted");
    SAYS("its definition with migrate");

    driver_deploy(DRIVER_HEAD("w", "2.0.0", "") ROWS("($item | tonumber)"));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a");
}

static void test_a_migration_keeps_the_incident(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    step_fail("/a/", 400);
    DISPATCHED("a");
    driver_deploy(SAFE_HEAD("w", "2.0.0") DO(TASK("a", "call: work, with: { x: 1 }")));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    DISPATCHED("");
    INCIDENTS("fault");
    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(step_find("/a/")->handout.input.size, 4);
}

static void test_a_stopped_entity_keeps_its_signals(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        TASK("next", "listen: { to: { one: { with: { type: add }, correlate: {} } } }, export: { "
                     "as: '{ sum: (($context.sum // 0) + .[0]) }' }, then: next")));
    driver_signal("w", "{\"type\":\"add\",\"data\":10}");
    driver_signal("w", "{\"type\":\"add\",\"data\":\"10\"}");
    driver_signal("w", "{\"type\":\"add\",\"data\":10}");
    INCIDENTS("fault");
    ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("next"));
    SHOWS("[.status, .variables.sum]", "[\"waiting\",20]");
}

static void test_an_escalation_fires_during_an_incident(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(TASK("slow", "do: [ " WORK("a") " ], timeout: { after: PT9S }"),
                              "errors: { with: { status: 408 } }, do: [ " WORK("b") " ]")));
    step_fail("/a/", 400);
    driver_advance_ms(9000);
    DISPATCHED("a b");
    INCIDENTS("");
}

static void test_an_uncaught_timeout_is_postponed_during_an_incident(void **state)
{
    (void)state;
    steps_start(SAFE "timeout: { after: PT9S }\n" DO(WORK("a")));
    step_fail("/a/", 400);
    driver_advance_ms(10000);
    INCIDENTS("fault");
    ACCEPTED(CONTROL_RETRY, .continues_overdue = true);
    step_complete("/a/");
    STATUS("completed");
}

static void test_the_timeout_of_a_block_fails_the_run(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("slow", "do: [ " SAGA("a") " ], timeout: { after: PT9S }")));
    driver_advance_ms(9000);
    STATUS("faulted");
    SHOWS(".unknownOutcomes", "1");
}

static void test_a_parent_catches_only_the_failures_of_its_child(void **state)
{
    (void)state;
    driver_deploy(SAFE_HEAD("kid", "1.0.0") DO(WORK("a") RAISE));
    steps_start(SAFE DO(GUARD(CHILD("k", "kid"), "do: [ " WORK("b") " ]")));
    step_fail("/a/", 400);
    DISPATCHED("a");
    SAYS("must resolve an incident of the workflow");
    ACCEPTED(CONTROL_RETRY, .run = step_find("/a/")->handout.run);
    step_complete("/a/");
    DISPATCHED("a b");
}

static void test_an_at_most_once_step_must_be_named(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, metadata: { pawl: { atMostOnce: true } }")));
    step_lose("/a/");
    SAYS("may have run");
    REJECTED("at most once", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .task = BYTES_LITERAL("a"));
    DISPATCHED("a a");
}

static void test_a_stopped_function_keeps_its_compensation(void **state)
{
    (void)state;
    steps_start(SAFE "use: { functions: { f: { do: [ " TASK(
        "a",
        "call: work, output: { as: '.x - 1' }") " ] } } }\n" DO(TASK("pay", "call: f, " UNDO)));
    step_complete("/a/");
    INCIDENTS("fault");
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("a -pay");
}

static void test_a_fork_replays_retries_and_incidents(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a") WORK("b")));
    step_fail_to_communicate("/a/", 503);
    driver_advance_ms(1000);
    step_fail("/a/", 400);
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    step_complete("/b/");
    DISPATCHED("a a a b");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
    DISPATCHED("b");
    SHOWS(".compensations | length", "1");
}

static void test_a_misspelled_setting_is_rejected(void **state)
{
    (void)state;
    driver_assert_rejected(DRIVER_HEAD("w", "1.0.0", ", metadata: { pawl: { defaults: save } }")
                               DO(WORK("a")),
                           "must be 'standard'");
}

static void test_a_retry_restarts_the_policy_around_the_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        GUARD(WORK("a"),
              "retry: { delay: PT1S, limit: { duration: PT15S, attempt: { duration: PT9S } } }")));
    assert_int_equal(
        step_report("/a/", (struct msg_report){.outcome = REPORT_FAILED, .fault.is_final = true}),
        PAWL_OK);
    driver_advance_ms(60000);
    DISPATCHED("a");
    INCIDENTS("fault");
    ACCEPTED(CONTROL_RETRY);
    driver_advance_ms(9999);
    DISPATCHED("a");
    driver_advance_ms(1);
    DISPATCHED("a");
}

static void test_a_skip_does_not_guess_beside_an_incident(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(TASK("a", "call: work, output: { as: '.x - 1' }") WORK("b"))));
    step_complete("/a/");
    REJECTED("specify one", CONTROL_SKIP);
}

static void test_a_move_into_the_stopped_task_restarts_its_timeout(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        TASK("slow", "do: [ " WORK("a") " ], output: { as: '.x - 1' }, timeout: { after: PT9S }")));
    step_complete("/a/");
    driver_advance_ms(60000);
    ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("a"));
    driver_advance_ms(9000);
    STATUS("faulted");
}

static void test_a_correction_keeps_the_order_of_the_arguments(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, with: { n: 1, x: 0 }")));
    step_fail("/a/", 400);
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1x\x01"));
    SHOWS(".steps[0].input", "{\"n\":1,\"x\":1}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_step_has_ten_attempts_under_one_key),
        CASE(test_other_failures_are_not_retried),
        CASE(test_retries_precede_the_catch_and_respect_a_pause),
        CASE(test_a_timeout_covers_all_attempts_and_restarts_on_retry),
        CASE(test_an_error_stops_only_its_branch),
        CASE(test_give_up_fails_the_run_which_can_still_be_retried),
        CASE(test_an_expression_is_repaired_in_place),
        CASE(test_a_bad_item_is_repaired_by_a_migration),
        CASE(test_a_migration_also_repairs_the_item_of_a_failed_run),
        CASE(test_a_migration_keeps_the_incident),
        CASE(test_a_stopped_entity_keeps_its_signals),
        CASE(test_an_escalation_fires_during_an_incident),
        CASE(test_an_uncaught_timeout_is_postponed_during_an_incident),
        CASE(test_the_timeout_of_a_block_fails_the_run),
        CASE(test_a_parent_catches_only_the_failures_of_its_child),
        CASE(test_an_at_most_once_step_must_be_named),
        CASE(test_a_stopped_function_keeps_its_compensation),
        CASE(test_a_fork_replays_retries_and_incidents),
        CASE(test_a_misspelled_setting_is_rejected),
        CASE(test_a_retry_restarts_the_policy_around_the_step),
        CASE(test_a_skip_does_not_guess_beside_an_incident),
        CASE(test_a_move_into_the_stopped_task_restarts_its_timeout),
        CASE(test_a_correction_keeps_the_order_of_the_arguments),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
