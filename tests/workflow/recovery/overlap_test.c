/* Failures, compensations and repairs that overlap, reduced from seeds of the repair test. */
#include "tests/workflow/recovery/steps.h"

#define KID(tasks) DRIVER_HEAD("kid", "1.0.0", "") DO(tasks)
#define EAGER(name)                                                                                \
    TASK(name, "call: work, metadata: { pawl: { compensate: { call: undo }, "                      \
               "compensateOn: [completed, unknown] } }")
#define INTERRUPTED(json)                                                                          \
    SHOWS("[.unknownSteps[]? | select(.interrupted) | .task[-1:]] | sort", json)

static void test_a_revoked_attempt_is_named_after_a_rejected_one(void **state)
{
    (void)state;
    steps_start(PLAIN DO(EAGER("a")));
    step_fail_to_communicate("/a/", 429);
    ACCEPTED(CONTROL_RETRY);
    ACCEPTED(CONTROL_CANCEL);
    SHOWS(".unknownOutcomes", "1");
}

static void terminate_in_quarantine(void)
{
    const struct defect defect = {
        .run = world_run(&driven, "test", "w"), .at_us = driven.now_us, .cause = "test"};
    driven.defect = &defect;
    assert_true(world_decide(&driven, &(struct command){.kind = CMD_DISPATCH})->has_quarantined);
    driven.defect = NULL;

    ACCEPTED(CONTROL_TERMINATE);
}

static void test_terminating_a_quarantined_run_names_its_compensation(void **state)
{
    (void)state;
    steps_start(PLAIN DO(SAGA("a") COMPENSATE));
    step_complete("/a/");
    terminate_in_quarantine();
    INTERRUPTED("[\"a\"]");
}

/* The cancel revokes the compensation of `a`, and then drains `b`. */
static void cancel_during_a_compensation(void)
{
    steps_start(SAFE DO(FORK(GUARD(SAGA("a") RAISE, "do: [ " COMPENSATE " ]") SAGA("b"))));
    step_complete("/a/");
    DISPATCHED("a b -a");
    ACCEPTED(CONTROL_CANCEL);
}

static void test_a_quarantine_hides_no_compensation_that_a_cancel_has_postponed(void **state)
{
    (void)state;
    cancel_during_a_compensation();
    step_complete("/b/");
    DISPATCHED("-b");

    terminate_in_quarantine();
    INTERRUPTED("[\"a\",\"b\"]");
}

static void test_a_quarantine_hides_no_compensation_while_a_cancel_drains(void **state)
{
    (void)state;
    cancel_during_a_compensation();

    terminate_in_quarantine();
    INTERRUPTED("[\"a\"]");
}

static void test_a_fork_takes_over_the_unknown_outcomes_of_a_child(void **state)
{
    (void)state;
    driver_deploy(KID(SAGA("a") GUARD(WORK("b"), "")));
    steps_start(PLAIN DO(CHILD("k", "kid") WORK("c")));
    step_complete("/a/");
    step_fail_to_communicate("/b/", 502);
    step_fail("/c/", 400);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    assert_string_equal(driver_show("copy", ".unknownOutcomes"), "1");
    SHOWS(".unknownOutcomes", "null");
}

static void test_a_step_that_was_never_sent_is_not_in_doubt(void **state)
{
    (void)state;
    steps_start(PLAIN DO(FORK(TASK("a", "call: work, metadata: { pawl: { atMostOnce: true } }")
                                  BLOCK("other", RAISE WORK("b")))));
    DISPATCHED("");
    ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("b"), .input = value_empty_map);
    DISPATCHED("a b");
}

static void test_a_step_that_a_retry_would_repeat_is_not_compensated(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(EAGER("a") BLOCK("other", SAGA("b") COMPENSATE))));
    step_fail_to_communicate("/a/", 404);
    step_complete("/b/");
    ACCEPTED(CONTROL_GIVE_UP);
    step_complete("/b/");
    DISPATCHED("a b -b");
    STATUS("faulted");
}

static void test_a_drain_keeps_the_compensation_that_is_running(void **state)
{
    (void)state;
    steps_start(PLAIN DO(FORK(BLOCK("other", SAGA("a") COMPENSATE) SAGA("b") WORK("x"))));
    step_complete("/a/");
    step_complete("/b/");
    step_complete("/a/");
    DISPATCHED("a b x -a -b");
    step_fail("/x/", 400);
    ACCEPTED(CONTROL_TERMINATE);
    INTERRUPTED("[\"b\"]");
}

static void test_forks_replay_a_child_that_was_abandoned_as_it_started(void **state)
{
    (void)state;
    driver_deploy(KID(TASK("idle", "wait: PT1H")));
    steps_start(PLAIN DO(GUARD(FORK(CHILD("k", "kid") RAISE), "do: [ " COMPENSATE " ]") WORK("c")));
    for (int i = 0; i < 2; i++) {
        DISPATCHED("c");
        step_complete("/c/");
        ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_revoked_attempt_is_named_after_a_rejected_one),
        CASE(test_terminating_a_quarantined_run_names_its_compensation),
        CASE(test_a_quarantine_hides_no_compensation_that_a_cancel_has_postponed),
        CASE(test_a_quarantine_hides_no_compensation_while_a_cancel_drains),
        CASE(test_a_fork_takes_over_the_unknown_outcomes_of_a_child),
        CASE(test_a_step_that_was_never_sent_is_not_in_doubt),
        CASE(test_a_step_that_a_retry_would_repeat_is_not_compensated),
        CASE(test_a_drain_keeps_the_compensation_that_is_running),
        CASE(test_forks_replay_a_child_that_was_abandoned_as_it_started),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
