/* A scope waits for running steps and compensations before it ends. */
#include "tests/workflow/recovery/steps.h"

static void test_a_cancel_waits_and_then_compensates(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(BLOCK("one", SAGA("a") WORK("never")) SAGA("b") WORK("c"))));
    ACCEPTED(CONTROL_CANCEL);
    SAYS("waits for 2 running steps");
    SAYS("unknown in 10 minutes");
    ACCEPTED(CONTROL_CANCEL);
    REJECTED("cannot move", CONTROL_MOVE, .task = BYTES_LITERAL("both"));
    REJECTED("cannot migrate", CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    step_complete("/a/");
    DISPATCHED("a b c");
    step_fail("/b/", 503);
    DISPATCHED("-a");
    step_complete("/a/");
    STATUS("cancelled");
    SHOWS("[.unknownSteps[].task]", "[\"/do/0/both/fork/branches/2/c\"]");
}

static void test_the_last_step_does_not_complete_a_cancelled_run(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, then: end, " UNDO)));
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/a/");
    DISPATCHED("a -a");
}

static void test_an_operator_decides_about_unknown_outcomes_last(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("known") FORK(SAGA("lost") SAGA("slow") SAGA("skipped") SAGA(
        "away") TASK("late", "call: work, timeout: { after: PT9S }, " UNDO))));
    step_complete("/known/");
    DISPATCHED("known lost slow skipped away late");
    ACCEPTED(CONTROL_CANCEL);
    step_lose("/lost/");
    SHOWS(".unknownOutcomes", "1");
    ACCEPTED(CONTROL_SKIP, .task = BYTES_LITERAL("skipped"));
    assert_int_equal(step_report("/away/", (struct msg_report){.outcome = REPORT_DETACHED}),
                     PAWL_OK);
    SHOWS(".unknownOutcomes", "3");
    driver_advance_ms(9000);
    SHOWS(".unknownOutcomes", "4");
    driver_advance_ms(590999);
    DISPATCHED("");
    driver_advance_ms(1);
    DISPATCHED("-known");
    step_complete("/known/");
    SHOWS(".unknownOutcomes", "5");
    INCIDENTS("outcome-unknown");
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("-slow");
    step_complete("/slow/");
    for (int i = 0; i < 4; i++)
        ACCEPTED(CONTROL_SKIP);
    DISPATCHED("");
    STATUS("cancelled");
    SHOWS(".unknownOutcomes", "null");
}

static void test_a_compensation_never_runs_without_the_result_that_it_reads(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo, with: "
                                  "{ id: '${ $output.id }' } } } }")));
    ACCEPTED(CONTROL_CANCEL);
    step_lose("/a/");
    REJECTED("need the result", CONTROL_RETRY);
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa2id\x01"));
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a -a");
}

static void test_an_explicit_compensate_on_decides(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo }, "
                                  "compensateOn: [ completed, unknown ] } }")));
    ACCEPTED(CONTROL_CANCEL);
    step_lose("/a/");
    DISPATCHED("a -a");
    step_complete("/a/");
    STATUS("cancelled");
    SHOWS(".unknownSteps[0].compensated", "true");
}

static void test_terminate_ends_a_drain(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a")));
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(CONTROL_TERMINATE);
    STATUS("terminated");
    SHOWS(".unknownOutcomes", "1");
}

static void test_a_function_completes_during_a_drain(void **state)
{
    (void)state;
    steps_start(SAFE "use: { functions: { f: { do: [ " WORK("a")
                    TASK("tidy", "set: { x: 1 }") " ] } } }\n" DO(TASK("pay", "call: f, " UNDO)));
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/a/");
    DISPATCHED("a -pay");
}

static void test_a_caught_error_waits_and_consumes_no_event(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(
        FORK(WORK("a") SAGA("b")
                 TASK("hear", "listen: { to: { one: { with: { type: go }, correlate: {} } } }")),
        "do: [ " COMPENSATE " ]")));
    step_fail("/a/", 400);
    driver_signal("w", "{\"type\":\"go\"}");
    DISPATCHED("a b");
    step_complete("/b/");
    DISPATCHED("-b");
    SHOWS(".pendingEvents | length", "1");
}

static void test_a_timeout_waits_for_the_steps_outside_its_task(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(FORK(TASK("a", "call: work, timeout: { after: PT9S }") SAGA("b")),
                              "do: [ " COMPENSATE " ]")));
    driver_advance_ms(9000);
    SHOWS(".unknownOutcomes", "1");
    step_complete("/b/");
    DISPATCHED("a b -b");
}

static void test_a_retry_does_not_repeat_a_drained_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(BLOCK("one", SAGA("a") WORK("next")) WORK("b"))));
    step_fail("/b/", 400);
    ACCEPTED(CONTROL_GIVE_UP);
    STATUS("running");
    step_complete("/a/");
    STATUS("faulted");
    DISPATCHED("a b");
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("b next");
}

static void test_a_winner_waits_and_the_loser_stays_pending(void **state)
{
    (void)state;
    steps_start(SAFE DO(RACE(SAGA("a") WORK("b")) WORK("c")));
    step_complete("/b/");
    DISPATCHED("a b");
    step_complete("/a/");
    DISPATCHED("c");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("c");
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("-a");
}

static void test_compensate_and_end_covers_the_other_branches(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(BLOCK("one", SAGA("a") WORK("never")) BLOCK(
        "two", WORK("b") TASK("back", "call: pawl.compensate, then: end")))));
    step_complete("/b/");
    step_complete("/a/");
    DISPATCHED("a b -a");
    step_complete("/a/");
    STATUS("completed");
}

static void test_branches_continue_if_the_error_is_no_longer_caught(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(FORK(WORK("a") BLOCK("two", SAGA("b") WORK("next")) WORK("c")),
                              "retry: { delay: PT1S, limit: { duration: PT5S } }")));
    step_fail("/a/", 503);
    driver_advance_ms(9000);
    DISPATCHED("a b c");
    step_complete("/b/");
    INCIDENTS("fault");
    DISPATCHED("next c");
}

static void test_another_branch_does_not_end_a_compensation(void **state)
{
    (void)state;
    steps_start(PLAIN DO(SAGA("a") SAGA("b") FORK(COMPENSATE TASK("c", "call: work, then: end"))));
    step_complete("/a/");
    step_complete("/b/");
    step_fail("/b/", 503);
    step_complete("/c/");
    driver_advance_ms(1000);
    step_complete("/b/");
    DISPATCHED("a b -b c -b -a");
    STATUS("running");
    step_complete("/a/");
    STATUS("completed");
}

static void test_a_catch_runs_after_the_compensation_of_another_branch(void **state)
{
    (void)state;
    steps_start(
        PLAIN DO(SAGA("a") GUARD(FORK(COMPENSATE WORK("b")), "do: [ " WORK("fallback") " ]")));
    step_complete("/a/");
    step_fail("/b/", 400);
    DISPATCHED("a -a b");
    assert_int_equal(
        step_report("/a/", (struct msg_report){.outcome = REPORT_FAILED, .fault.is_final = true}),
        PAWL_OK);
    INCIDENTS("compensation-exhausted");
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    DISPATCHED("-a fallback");
}

static void test_a_loser_does_not_compensate_the_winner(void **state)
{
    (void)state;
    steps_start(PLAIN DO(SAGA("a") RACE(COMPENSATE SAGA("b")) WORK("c")));
    step_complete("/a/");
    step_complete("/b/");
    DISPATCHED("a -a b");
    step_complete("/a/");
    DISPATCHED("c");
}

static void test_a_timeout_names_the_compensations_that_it_interrupts(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a") SAGA("b")
                            GUARD(TASK("slow", "call: pawl.compensate, timeout: { after: PT9S }"),
                                  "") TASK("idle", "wait: PT1H")));
    step_complete("/a/");
    step_complete("/b/");
    driver_advance_ms(9000);
    SHOWS("[.unknownSteps[].interrupted]", "[true,true]");
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/b/");
    step_complete("/a/");
    SHOWS(".unknownOutcomes", "null");
}

static void test_a_timeout_waits_for_a_compensation_under_the_setting(void **state)
{
    (void)state;
    steps_start(
        SAFE DO(SAGA("a") GUARD(TASK("slow", "do: [ " COMPENSATE " ], timeout: { after: PT9S }"),
                                "do: [ " WORK("late") " ]")));
    step_complete("/a/");
    driver_advance_ms(9000);
    DISPATCHED("a -a");
    step_complete("/a/");
    DISPATCHED("late");
    SHOWS(".unknownOutcomes", "null");
}

static void test_an_operator_decides_about_a_function_that_is_half_done(void **state)
{
    (void)state;
    steps_start(SAFE "use: { functions: { f: { do: [ " WORK("a")
                    WORK("b") " ] } } }\n" DO(TASK("pay", "call: f, " UNDO)));
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/a/");
    INCIDENTS("outcome-unknown");
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a -pay");
}

static void test_a_cancel_lets_a_running_compensation_finish(void **state)
{
    steps_start(SAFE DO(GUARD(SAGA("a") SAGA("b") RAISE, "do: [ " COMPENSATE " ]") WORK("c")));
    step_complete("/a/");
    step_complete("/b/");
    DISPATCHED("a b -b");
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("");
    SAYS("it compensates and is cancelled");

    /* After its attempt has failed, or after ten minutes, the cancel sends it again. */
    if (steps_position(state) == 1)
        step_fail("/b/0/undo", 503);
    if (steps_position(state) == 2)
        driver_advance_ms(600000);
    DISPATCHED(steps_position(state) > 0 ? "-b" : "");

    step_complete("/b/0/undo");
    DISPATCHED("-a");
    step_complete("/a/0/undo");
    STATUS("cancelled");
}

static void test_a_cancelled_run_takes_no_signal_with_start(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        SAGA("a") TASK("hear", "listen: { to: { one: { with: { type: go }, correlate: {} } } }")));
    ACCEPTED(CONTROL_CANCEL);
    const struct msg_publish signal = {.namespace_name = BYTES_LITERAL("test"),
                                       .event = BYTES_LITERAL("\x81\xa4type\xa2go"),
                                       .is_for_run = true,
                                       .workflow_id = BYTES_LITERAL("w"),
                                       .definition = BYTES_LITERAL("w")};
    assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal}),
                     PAWL_E_BUSY);
}

static void test_a_race_that_was_won_does_not_time_out(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("race", "fork: { compete: true, branches: [ " SAGA("a")
                                         WORK("b") " ] }, timeout: { after: PT9S }") WORK("c")));
    step_complete("/b/");
    driver_advance_ms(9000);
    DISPATCHED("a b c");
    SHOWS(".unknownOutcomes", "1");
}

static void test_terminate_names_what_the_cancel_would_have_compensated(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a") SAGA("b")));
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(CONTROL_TERMINATE);
    SHOWS(".unknownOutcomes", "2");
}

static void test_large_compensations_of_many_lanes_fit_into_one_entry(void **state)
{
    (void)state;
    driven.misses_rows = false;
    steps_start(SAFE "timeout: { after: PT9S }\n" DO(
        TASK("big", "set: { x: '${ \"x\" * 200000 }' }")
            TASK("each",
                 "for: { in: '[range(50)]' }, metadata: { pawl: { concurrency: 50 } }, do: [ " TASK(
                     "a", "call: work, with: {}, metadata: { pawl: { compensate: { call: undo, "
                          "with: { x: '${ .x }' } } } }") " ]")));
    driver_advance_ms(9000);
    size_t bytes = 0;
    for (size_t i = 0; i < driven.decision.write_count; i++)
        bytes += driven.decision.writes[i].value.size;
    assert_in_range(bytes, 200000, DECISION_BYTES_MAX);
    SHOWS(".unknownOutcomes", "50");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_cancel_waits_and_then_compensates),
        CASE(test_the_last_step_does_not_complete_a_cancelled_run),
        CASE(test_an_operator_decides_about_unknown_outcomes_last),
        CASE(test_a_compensation_never_runs_without_the_result_that_it_reads),
        CASE(test_an_explicit_compensate_on_decides),
        CASE(test_terminate_ends_a_drain),
        CASE(test_a_function_completes_during_a_drain),
        CASE(test_a_caught_error_waits_and_consumes_no_event),
        CASE(test_a_timeout_waits_for_the_steps_outside_its_task),
        CASE(test_a_retry_does_not_repeat_a_drained_step),
        CASE(test_a_winner_waits_and_the_loser_stays_pending),
        CASE(test_compensate_and_end_covers_the_other_branches),
        CASE(test_branches_continue_if_the_error_is_no_longer_caught),
        CASE(test_another_branch_does_not_end_a_compensation),
        CASE(test_a_catch_runs_after_the_compensation_of_another_branch),
        CASE(test_a_loser_does_not_compensate_the_winner),
        CASE(test_a_timeout_names_the_compensations_that_it_interrupts),
        CASE(test_a_timeout_waits_for_a_compensation_under_the_setting),
        CASE(test_an_operator_decides_about_a_function_that_is_half_done),
        AT_EACH_POSITION(test_a_cancel_lets_a_running_compensation_finish),
        CASE(test_a_cancelled_run_takes_no_signal_with_start),
        CASE(test_a_race_that_was_won_does_not_time_out),
        CASE(test_terminate_names_what_the_cancel_would_have_compensated),
        CASE(test_large_compensations_of_many_lanes_fit_into_one_entry),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
