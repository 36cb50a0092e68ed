/* Failures, compensations and repairs that overlap, reduced from seeds of the repair test. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"

#define KID(tasks) STANDARD_HEAD("kid", "1.0.0") DO(tasks)
#define EAGER(name)                                                                                \
    TASK(name, "call: work, metadata: { pawl: { compensate: { call: undo }, "                      \
               "compensateOn: [completed, unknown] } }")
#define TIMED_SAGA(tasks)                                                                          \
    TASK("guard", "try: [ " tasks " ], catch: { do: [ " COMPENSATE " ] }, "                        \
                  "timeout: { after: PT5S }")
#define INTERRUPTED(json)                                                                          \
    SHOWS("[.unknownSteps[]? | select(.interrupted) | .task[-1:]] | sort", json)

static void test_a_revoked_attempt_is_named_after_a_rejected_one(void **state)
{
    (void)state;
    steps_start(PLAIN DO(EAGER("a")));
    step_fail_to_communicate("/a/", 429);
    ACCEPTED(CONTROL_RETRY);
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(CONTROL_SKIP); /* the cancel waits for the step */
    SHOWS(".unknownOutcomes", "1");
}

static void quarantine(struct id128 run)
{
    const struct defect defect = {.run = run, .at_us = driven.now_us, .cause = "test"};
    driven.defect = &defect;
    assert_true(world_decide(&driven, &(struct command){.kind = CMD_DISPATCH})->has_quarantined);
    driven.defect = NULL;
}

static void terminate_in_quarantine(void)
{
    quarantine(world_run(&driven, "test", "w"));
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

/* The cancel waits for `b`, and takes the failed compensation of `a` over. */
static void cancel_during_a_compensation(void)
{
    steps_start(SAFE DO(FORK(GUARD(SAGA("a") RAISE, "do: [ " COMPENSATE " ]") SAGA("b"))));
    step_complete("/a/");
    DISPATCHED("a b -a");
    ACCEPTED(CONTROL_CANCEL);
    step_fail("/a/0/undo", 503);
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
    steps_start(PLAIN DO(CHILD("k", "kid") NOTICE("c")));
    step_complete("/a/");
    step_fail_to_communicate("/b/", 502);
    step_fail("/c/", 400);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    assert_string_equal(driver_show("copy", ".unknownOutcomes"), "1");
    SHOWS(".unknownOutcomes", "null");
}

/* The child starts as that of the original, and the fork gets it only by compensating it. */
static void test_a_fork_takes_over_the_unknown_outcomes_of_a_child_that_starts_late(void **state)
{
    (void)state;
    driver_deploy(KID(WORK("a"))); /* a cancel would wait for a step with a compensation */
    steps_start(PLAIN DO(WORK("s") GUARD(FORK(CHILD("k", "kid") RAISE), "") WORK("c")));
    driver_delay_timers();
    driven.level = OLDEST_LEVEL; /* so that `c` does not wait for the child */
    step_complete("/s/");
    driven.level = RELEASE_LEVEL;
    step_fail("/c/", 400);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    driver_advance_ms(0);
    SHOWS("[.unknownOutcomes, .unknownSteps[].task]", "[1,\"/do/0/a\"]");

    assert_int_equal(driver_control("copy", (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    SHOWS(".unknownOutcomes", "null");
    assert_string_equal(driver_show("copy", "[.unknownOutcomes] + ([.unknownSteps[].task] | sort)"),
                        "[2,\"/do/0/a\",\"/do/2/c\"]");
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

static enum pawl_error child_control(struct id128 child, struct msg_control control)
{
    control.run = child;
    return driver_control("", control);
}

/* The run fails during a compensation that then wins the race. The retry dispatches the child's
 * step and abandons it in one decision. At position 1, that step has a new child. */
static void test_forks_replay_a_child_that_was_abandoned_as_it_was_retried(void **state)
{
    driver_deploy(KID(SAGA("a") WORK("b")));
    steps_start(PLAIN DO(RACE(BLOCK("other", SAGA("x") COMPENSATE) CHILD("k", "kid")) WORK("c")));
    step_complete("/x/");
    step_complete("/a/");
    step_fail("/b/", 400);
    step_complete("/x/0/undo");
    STATUS("faulted");
    if (steps_position(state) == 1) {
        const struct msg_control cancel = {.act = CONTROL_CANCEL};
        assert_int_equal(child_control(step_find("/b/")->handout.run, cancel), PAWL_OK);
        step_complete("/a/0/undo");
    }

    ACCEPTED(CONTROL_RETRY);
    driver_advance_ms(600000); /* the child does not stop */
    const char *compensations = driver_show("w", "[.compensations[].task]");
    for (int i = 0; i < 2; i++) {
        step_complete("/c/");
        ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"));
        SHOWS("[.compensations[].task]", compensations);
    }
}

/* The quarantine delays the child's answer, that it has nothing to compensate, until the parent has
 * timed out. The child would not keep the compensations of further work. */
static void test_a_child_cannot_continue_after_it_has_answered_its_compensation(void **state)
{
    (void)state;
    driver_deploy(KID(TASK("a", "call: work, metadata: { pawl: { atMostOnce: true } }") SAGA("b")));
    steps_start(PLAIN DO(
        GUARD(FORK(CHILD("k", "kid") WORK("x")),
              "do: [ " TASK("back", "call: pawl.compensate, timeout: { after: PT5S }") " ]")));
    const struct id128 child = step_find("/a/")->handout.run;
    quarantine(child);
    step_fail("/x/", 400);
    driver_advance_ms(5000);
    STATUS("faulted");

    assert_int_equal(child_control(child, (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    const struct msg_control skip = {.act = CONTROL_SKIP};
    assert_int_equal(child_control(child, skip), PAWL_E_CONFLICT);
    assert_non_null(strstr(driven.decision.diag.text, "would not compensate its further work"));

    ACCEPTED(CONTROL_RETRY);
    STATUS("completed");
    DISPATCHED("x a");
}

/* An operator continues a child whose error the parent has caught. */
static void test_a_cancel_reaches_a_continued_child_until_the_parent_commits(void **state)
{
    const bool commits = steps_position(state) == 1;
    driver_deploy(KID(SAGA("a") WORK("b")));
    steps_start(PLAIN DO(GUARD(CHILD("k", "kid"), "") WORK("c") TASK("keep", "call: pawl.commit")
                             TASK("rest", "wait: P1D")));
    step_complete("/a/");
    step_fail("/b/", 400);
    const struct id128 child = step_find("/b/")->handout.run;
    assert_int_equal(child_control(child, (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    if (commits)
        step_complete("/c/");
    DISPATCHED("a b c b");

    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED(commits ? "" : "-a");
    assert_int_equal(step_report("/b/", (struct msg_report){.outcome = REPORT_COMPLETED,
                                                            .output = value_empty_map}),
                     commits ? PAWL_OK : PAWL_E_STALE);
}

/* The child fails after its commit. Its parent is paused, so a retry does not reach it yet. */
static struct id128 fail_the_child_of_a_paused_run(void)
{
    driver_deploy(KID(SAGA("a") TASK("keep", "call: pawl.commit") WORK("b")));
    steps_start(SAFE DO(CHILD("k", "kid") WORK("c")));
    step_complete("/a/");
    step_fail("/b/", 400);
    DISPATCHED("a b");
    ACCEPTED(CONTROL_PAUSE);
    return step_find("/b/")->handout.run;
}

static void test_a_resume_does_not_replace_a_child_that_was_cancelled_since_the_retry(void **state)
{
    (void)state;
    const struct id128 child = fail_the_child_of_a_paused_run();
    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(child_control(child, (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);

    ACCEPTED(CONTROL_RESUME);
    DISPATCHED("");
    INCIDENTS("fault");
    REJECTED("would repeat work", CONTROL_RETRY);

    ACCEPTED(CONTROL_RETRY, .repeats = true);
    step_complete("/a/");
    step_complete("/b/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b c c");
}

static void test_a_resume_replaces_a_child_whose_repetition_the_retry_has_accepted(void **state)
{
    (void)state;
    const struct id128 child = fail_the_child_of_a_paused_run();
    assert_int_equal(child_control(child, (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("");

    ACCEPTED(CONTROL_RESUME);
    DISPATCHED("a");
}

/* The acceptance covers one attempt, also when a fork replays it. */
static void test_a_resume_asks_again_about_the_next_child(void **state)
{
    test_a_resume_replaces_a_child_whose_repetition_the_retry_has_accepted(state);
    step_complete("/a/");
    step_fail("/b/", 400);
    const struct id128 child = step_find("/b/")->handout.run;
    ACCEPTED(CONTROL_PAUSE);
    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(child_control(child, (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);

    ACCEPTED(CONTROL_RESUME);
    DISPATCHED("b");
    INCIDENTS("fault");

    ACCEPTED(CONTROL_RETRY, .repeats = true);
    step_complete("/a/");
    step_complete("/b/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b c c");
}

/* `w` runs `kid`, whose own child fails after its commit. */
static struct id128 fail_the_grandchild_of_a_paused_run(void)
{
    driver_deploy(STANDARD_HEAD("leaf", "1.0.0")
                      DO(SAGA("a") TASK("keep", "call: pawl.commit") WORK("b")));
    driver_deploy(KID(WORK("x") CHILD("l", "leaf") WORK("y")));
    steps_start(SAFE DO(CHILD("k", "kid")));
    step_complete("/x/");
    step_complete("/a/");
    step_fail("/b/", 400);
    DISPATCHED("x a b");
    ACCEPTED(CONTROL_PAUSE);
    return step_find("/b/")->handout.run;
}

static void test_a_resume_passes_an_accepted_repetition_on_to_the_child(void **state)
{
    (void)state;
    const struct id128 leaf = fail_the_grandchild_of_a_paused_run();
    assert_int_equal(child_control(leaf, (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    ACCEPTED(CONTROL_RETRY, .repeats = true);

    ACCEPTED(CONTROL_RESUME);
    DISPATCHED("a");
}

static void test_a_child_can_skip_the_grandchild_at_which_a_resume_has_stopped(void **state)
{
    (void)state;
    const struct id128 leaf = fail_the_grandchild_of_a_paused_run();
    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(child_control(leaf, (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    ACCEPTED(CONTROL_RESUME);
    INCIDENTS("fault");

    const struct id128 kid = step_find("/x/")->handout.run;
    assert_int_equal(child_control(kid, (struct msg_control){.act = CONTROL_SKIP}), PAWL_OK);
    ACCEPTED(CONTROL_RETRY);
    step_complete("/y/");
    DISPATCHED("y");
    STATUS("completed");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_revoked_attempt_is_named_after_a_rejected_one),
        CASE(test_terminating_a_quarantined_run_names_its_compensation),
        CASE(test_a_quarantine_hides_no_compensation_that_a_cancel_has_postponed),
        CASE(test_a_quarantine_hides_no_compensation_while_a_cancel_drains),
        CASE(test_a_fork_takes_over_the_unknown_outcomes_of_a_child),
        CASE(test_a_fork_takes_over_the_unknown_outcomes_of_a_child_that_starts_late),
        CASE(test_a_step_that_was_never_sent_is_not_in_doubt),
        CASE(test_a_step_that_a_retry_would_repeat_is_not_compensated),
        CASE(test_a_drain_keeps_the_compensation_that_is_running),
        CASE(test_forks_replay_a_child_that_was_abandoned_as_it_started),
        AT(test_forks_replay_a_child_that_was_abandoned_as_it_was_retried, 0),
        AT(test_forks_replay_a_child_that_was_abandoned_as_it_was_retried, 1),
        CASE(test_a_child_cannot_continue_after_it_has_answered_its_compensation),
        AT(test_a_cancel_reaches_a_continued_child_until_the_parent_commits, 0),
        AT(test_a_cancel_reaches_a_continued_child_until_the_parent_commits, 1),
        CASE(test_a_resume_does_not_replace_a_child_that_was_cancelled_since_the_retry),
        CASE(test_a_resume_replaces_a_child_whose_repetition_the_retry_has_accepted),
        CASE(test_a_resume_asks_again_about_the_next_child),
        CASE(test_a_resume_passes_an_accepted_repetition_on_to_the_child),
        CASE(test_a_child_can_skip_the_grandchild_at_which_a_resume_has_stopped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
