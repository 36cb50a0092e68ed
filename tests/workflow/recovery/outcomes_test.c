/* For every definition: unknown outcomes, and children whose work remains. */
#include "tests/workflow/recovery/steps.h"
#include "workflow/run/storage/unknown.h"

#define KID(tasks) STANDARD_HEAD("kid", "1.0.0") DO(tasks)
#define IDLE       TASK("idle", "wait: PT1H")
#define BESIDE_KID PLAIN DO(FORK(CHILD("k", "kid") WORK("x")))

static void test_only_ambiguous_failures_are_unknown(void **state)
{
    (void)state;
    steps_start(PLAIN DO(GUARD(NOTICE("a"), "") TASK("again", "set: { x: 1 }, then: guard")));
    step_fail_to_communicate("/a/", 404);
    step_fail("/a/", 500);
    SHOWS(".unknownOutcomes", "null");
    step_fail_to_communicate("/a/", 408);
    step_fail_to_communicate("/a/", 502);
    SHOWS(".unknownOutcomes", "2");
    step_lose("/a/");
    step_fail("/a/", 400);
    SHOWS(".unknownOutcomes", "3");
}

static void test_a_cancel_names_the_steps_of_all_descendants(void **state)
{
    (void)state;
    driver_deploy(KID(TASK(
        "each",
        "for: { in: '[1, 2]' }, metadata: { pawl: { concurrency: 2 } }, do: [ " WORK("a") " ]")));
    driver_deploy(STANDARD_HEAD("middle", "1.0.0") DO(CHILD("k", "kid")));
    steps_start(PLAIN DO(CHILD("m", "middle")));
    ACCEPTED(CONTROL_CANCEL);
    STATUS("cancelled");
    SAYS("2 steps are unsettled");
    SHOWS("[.unknownSteps[].items] | sort", "[[0],[1]]");
    assert_non_null(
        strstr(driver_why("w", ".unknownSteps"),
               arena_string(&driven.lasting, step_find("/a/")->handout.idempotency_key)));
}

static void test_a_completion_clears_the_outcome_in_the_parent(void **state)
{
    (void)state;
    driver_deploy(KID(WORK("a")));
    steps_start(PLAIN DO(CHILD("k", "kid")));
    step_fail_to_communicate("/a/", 502);
    SHOWS(".unknownOutcomes", "1");
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    STATUS("completed");
    SHOWS(".unknownOutcomes", "null");
}

static void test_steps_beyond_the_list_are_counted(void **state)
{
    (void)state;
    driven.misses_rows = driven.is_checked_inside = false;
    steps_start(PLAIN DO(TASK("guard", "try: [ " NOTICE("a") " ], catch: {}, then: guard")));
    for (int i = 0; i < UNKNOWN_LISTED_MAX + 8; i++)
        step_fail_to_communicate("/a/", 502);
    SHOWS("[.unknownOutcomes, (.unknownSteps | length)]", "[520,200]");
}

static void test_a_compensated_child_is_replaced(void **state)
{
    (void)state;
    driver_deploy(KID(SAGA("a") IDLE));
    steps_start(BESIDE_KID);
    step_complete("/a/");
    step_fail("/x/", 400);
    step_complete("/a/");
    DISPATCHED("x a -a");
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("x a");
}

static void test_committed_work_is_repeated_only_on_request(void **state)
{
    (void)state;
    driver_deploy(KID(SAGA("a") TASK("done", "call: pawl.commit") IDLE));
    steps_start(BESIDE_KID);
    step_complete("/a/");
    step_fail("/x/", 400);
    DISPATCHED("x a");
    const char *child = arena_string(&driven.lasting, step_find("/a/")->handout.workflow_id);
    REJECTED(child, CONTROL_RETRY, .is_dry_run = true);
    REJECTED(child, CONTROL_RETRY);
    SAYS("retry is rejected");
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("x a");
}

static void test_a_skip_stops_at_the_other_children(void **state)
{
    (void)state;
    driver_deploy(KID(WORK("a") IDLE));
    steps_start(BESIDE_KID);
    step_complete("/a/");
    step_fail("/x/", 400);
    DISPATCHED("x a");
    ACCEPTED(CONTROL_SKIP, .task = BYTES_LITERAL("x"));
    INCIDENTS("fault");
    REJECTED("would repeat", CONTROL_RETRY);
    ACCEPTED(CONTROL_SKIP);
    DISPATCHED("");
    STATUS("completed");
}

static void test_the_check_reaches_the_children_of_a_failed_child(void **state)
{
    (void)state;
    driver_deploy(KID(WORK("a")));
    driver_deploy(STANDARD_HEAD("middle", "1.0.0") DO(FORK(CHILD("k", "kid") WORK("x"))));
    steps_start(PLAIN DO(CHILD("m", "middle")));
    step_fail("/x/", 400);
    DISPATCHED("x a");
    REJECTED("would repeat", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("x a");
}

static void test_the_work_of_a_grandchild_counts(void **state)
{
    (void)state;
    driver_deploy(STANDARD_HEAD("leaf", "1.0.0") DO(WORK("a") IDLE));
    driver_deploy(KID(CHILD("l", "leaf")));
    steps_start(BESIDE_KID);
    step_complete("/a/");
    step_fail("/x/", 400);
    REJECTED("would repeat", CONTROL_RETRY);
}

static void test_a_child_of_an_older_cluster_counts(void **state)
{
    (void)state;
    /* Version 11 has failed the step beside an idle child. */
    steps_resume("child");
    REJECTED("would repeat", CONTROL_RETRY);
}

static void test_a_deleted_child_counts(void **state)
{
    (void)state;
    driver_deploy(KID(WORK("a") IDLE));
    steps_start(BESIDE_KID);
    step_complete("/a/");
    step_fail("/x/", 400);
    ACCEPTED(CONTROL_DELETE, .run = step_find("/a/")->handout.run);
    REJECTED("would repeat", CONTROL_RETRY);
}

static void test_cancelling_a_child_does_not_accept_a_repetition(void **state)
{
    (void)state;
    driver_deploy(KID(WORK("a") IDLE));
    steps_start(PLAIN DO(CHILD("k", "kid")));
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL, .run = step_find("/a/")->handout.run);
    SAYS("retry is rejected");
    REJECTED("would repeat", CONTROL_RETRY, .is_dry_run = true);
    REJECTED("would repeat", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("a a");
}

static void test_a_fork_replays_an_accepted_repetition(void **state)
{
    (void)state;
    driver_deploy(KID(WORK("a") IDLE));
    steps_start(PLAIN DO(FORK(CHILD("k", "kid") WORK("x")) WORK("c")));
    step_complete("/a/");
    step_fail("/x/", 400);
    ACCEPTED(CONTROL_SKIP, .task = BYTES_LITERAL("x"));
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    step_complete("/a/");
    driver_advance_ms(3600000);
    DISPATCHED("x a a c");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("c");
}

static void test_an_unexpected_exception_is_unknown(void **state)
{
    (void)state;
    struct msg_report thrown = {.outcome = REPORT_FAILED,
                                .fault.title = BYTES_LITERAL("TimeoutError")};
    steps_start(SAFE DO(FORK(SAGA("a") SAGA("b"))));
    assert_int_equal(step_report("/a/", thrown), PAWL_OK);
    thrown.fault.is_final = true;
    assert_int_equal(step_report("/b/", thrown), PAWL_OK);
    ACCEPTED(CONTROL_CANCEL);
    SHOWS(".unknownOutcomes", "1");
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a b -a");
}

static void test_the_incident_of_a_child_is_not_skipped_in_its_parent(void **state)
{
    (void)state;
    driver_deploy(SAFE_HEAD("kid", "1.0.0") DO(SAGA("a")));
    steps_start(SAFE DO(CHILD("k", "kid")));
    ACCEPTED(CONTROL_CANCEL);
    step_lose("/a/");
    REJECTED("send the command to that workflow", CONTROL_SKIP);
    REJECTED("send the command to that workflow", CONTROL_RETRY);
}

static void test_a_cancel_counts_the_signals_that_it_discards(void **state)
{
    (void)state;
    steps_start(PLAIN DO(IDLE));
    driver_signal("w", "{\"type\":\"go\"}");
    ACCEPTED(CONTROL_CANCEL, .is_dry_run = true);
    assert_true(
        bytes_equal(value_map_part(driven.decision.answer, BYTES_LITERAL("discardedSignals")),
                    BYTES_LITERAL("\x01")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_only_ambiguous_failures_are_unknown),
        CASE(test_a_cancel_names_the_steps_of_all_descendants),
        CASE(test_a_completion_clears_the_outcome_in_the_parent),
        CASE(test_steps_beyond_the_list_are_counted),
        CASE(test_a_compensated_child_is_replaced),
        CASE(test_committed_work_is_repeated_only_on_request),
        CASE(test_a_skip_stops_at_the_other_children),
        CASE(test_the_check_reaches_the_children_of_a_failed_child),
        CASE(test_the_work_of_a_grandchild_counts),
        CASE(test_a_child_of_an_older_cluster_counts),
        CASE(test_a_deleted_child_counts),
        CASE(test_cancelling_a_child_does_not_accept_a_repetition),
        CASE(test_a_fork_replays_an_accepted_repetition),
        CASE(test_an_unexpected_exception_is_unknown),
        CASE(test_the_incident_of_a_child_is_not_skipped_in_its_parent),
        CASE(test_a_cancel_counts_the_signals_that_it_discards),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
