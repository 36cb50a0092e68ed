/* A worker's report answers an incident that asks for nothing else, and that nobody has touched. */
#include "tests/workflow/recovery/steps.h"

#define OPTIONS(options) ", metadata: { pawl: { " options " } }"
#define ONCE             TASK("a", "call: work" OPTIONS("atMostOnce: true"))
#define LIMIT(tasks)     TASK("timed", "do: [ " tasks " ], timeout: { after: PT9S }")
#define UNDONE(tasks)    GUARD(tasks, "do: [ " COMPENSATE " ]")
#define REFUNDED(id)                                                                               \
    TASK("a", "call: work" OPTIONS("compensate: { call: undo, with: { id: '${ " id " }' } }"))
#define UNKNOWN(count) SHOWS(".unknownOutcomes // 0", #count)

static const struct msg_report success = {.outcome = REPORT_COMPLETED,
                                          .output = BYTES_INITIAL("\x81\xa2id\x07")};
static const struct msg_report rejection = {.outcome = REPORT_FAILED,
                                            .fault = {.status = 400, .effect = EFFECT_NONE}};
static const struct msg_report unbegun = {.outcome = REPORT_RETURNED};
static const struct msg_report declined = {.outcome = REPORT_FAILED,
                                           .is_unsent = true,
                                           .fault = {.effect = EFFECT_UNKNOWN, .is_final = true}};

static struct world_handout lose(void)
{
    const struct world_handout lost = *step_find("/a/");
    step_lose("/a/");
    return lost;
}

static struct world_handout time_out(void)
{
    const struct world_handout lost = *step_find("/a/");
    driver_advance_ms(9000);
    return lost;
}

static void report_late(struct world_handout lost, struct msg_report report)
{
    report.run = lost.handout.run;
    report.step = lost.handout.step;
    report.fence = lost.handout.fence;
    const struct command command = {
        .kind = CMD_STEP_REPORT, .session = lost.session, .report = report};
    assert_int_equal(driver_decide(command), PAWL_E_STALE);
    driver_advance_ms(1);
}

static void end_attempt(const char *part, struct msg_report report)
{
    assert_int_equal(step_report(part, report), PAWL_OK);
    driver_advance_ms(1);
}

/* ---- a late report ---- */

static void test_a_late_result_completes_the_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE TASK("b", "call: work, if: '.id == 7'")));
    report_late(lose(), success);
    DISPATCHED("a b");
    UNKNOWN(0);

    step_complete("/b/");
    STATUS("completed");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
}

static void test_a_late_result_starts_the_compensation(void **state)
{
    (void)state;
    steps_start(SAFE DO(UNDONE(LIMIT(REFUNDED("$output.id"))) WORK("b")));
    const struct world_handout lost = time_out();
    INCIDENTS("outcome-unknown");

    report_late(lost, success);
    assert_true(bytes_equal(step_find("/undo")->handout.input, success.output));
    step_complete("/undo");
    step_complete("/b/");
    DISPATCHED("a -a b");
    UNKNOWN(0);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
}

static void test_a_late_rejection_drops_the_compensation(void **state)
{
    (void)state;
    steps_start(SAFE DO(UNDONE(LIMIT(SAGA("a")))));
    report_late(time_out(), rejection);
    DISPATCHED("a");
    STATUS("completed");
    UNKNOWN(0);
}

static void test_the_report_can_precede_the_incident(void **state)
{
    (void)state;
    steps_start(SAFE DO(UNDONE(SAGA("p") LIMIT(SAGA("a")))));
    step_complete("/p/");
    report_late(time_out(), success);
    DISPATCHED("p a -p");

    end_attempt("/undo", success);
    DISPATCHED("-a");
    INCIDENTS("");
}

static void test_a_declined_repetition_is_no_second_attempt(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") WORK("b")));
    report_late(lose(), success);
    end_attempt("/a/", declined);
    DISPATCHED("a a b");
    UNKNOWN(0);
}

static void test_one_of_two_attempts_answers_nothing(void **state)
{
    (void)state;
    steps_start(SAFE DO(UNDONE(LIMIT(SAGA("a")))));
    const struct world_handout first = lose(), second = time_out();
    report_late(second, rejection);
    report_late(first, success);
    INCIDENTS("outcome-unknown");
}

static void test_a_step_that_nothing_compensates_stays_listed(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(LIMIT(SAGA("a")), "") NOTICE("b")));
    const struct world_handout lost = time_out();
    step_fail("/b/", 400);

    report_late(lost, success);
    INCIDENTS("fault");
    UNKNOWN(1);
}

static void test_an_unusable_result_leaves_the_incident(void **state)
{
    (void)state;
    steps_start(SAFE DO(UNDONE(LIMIT(REFUNDED("$output.id | ascii_downcase")))));
    report_late(time_out(), success);
    INCIDENTS("outcome-unknown");
    SHOWS(".unknownSteps[0].lateReport.effect", "\"done\"");
}

static void test_only_the_deadline_of_the_step_yields_to_its_result(void **state)
{
    const bool is_own = steps_position(state) == 0;
    steps_start(is_own ? SAFE DO(TASK("a", "call: work, timeout: { after: PT9S }") WORK("b"))
                       : SAFE DO(LIMIT(WORK("a") WORK("b"))));
    report_late(time_out(), success);
    DISPATCHED(is_own ? "a b" : "a");
}

/* ---- a step that never started ---- */

static void test_an_unbegun_step_is_sent_again(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE WORK("b")));
    const struct world_handout lost = lose();
    report_late(lost, unbegun);
    report_late(lost, unbegun);
    DISPATCHED("a a");
    assert_false(step_find("/a/")->handout.is_in_doubt);

    step_complete("/a/");
    step_complete("/b/");
    STATUS("completed");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
}

static void test_a_declined_step_is_sent_again_in_either_order(void **state)
{
    steps_start(SAFE DO(WORK("a")));
    const struct world_handout lost = lose();
    if (steps_position(state) == 0)
        report_late(lost, unbegun);
    end_attempt("/a/", declined);
    if (steps_position(state) == 1)
        report_late(lost, unbegun);

    DISPATCHED("a a a");
    assert_false(step_find("/a/")->handout.is_in_doubt);
}

static void test_a_real_failure_is_not_retried(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    const struct world_handout lost = lose();
    end_attempt("/a/", rejection);

    report_late(lost, unbegun);
    UNKNOWN(0);
    DISPATCHED("a a");
    INCIDENTS("fault");
}

static void test_no_step_is_sent_after_its_deadline(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, timeout: { after: PT9S }")));
    report_late(time_out(), unbegun);
    UNKNOWN(0);
    DISPATCHED("a");
}

/* ---- what neither of them resumes ---- */

static struct msg_report answer_of(void **state)
{
    return steps_position(state) == 0 ? success : unbegun;
}

static void test_a_run_from_before_the_upgrade_stays_stopped(void **state)
{
    /* Version 15 has dispatched the step of SAFE DO(ONCE). */
    steps_resume("at-most-once-step");
    report_late(lose(), answer_of(state));
    INCIDENTS("fault");
    DISPATCHED("a");
}

static void test_a_paused_run_stays_stopped(void **state)
{
    steps_start(SAFE DO(ONCE));
    ACCEPTED(CONTROL_PAUSE);
    report_late(lose(), answer_of(state));
    INCIDENTS("fault");
}

static void test_a_failed_run_stays_failed(void **state)
{
    steps_start(PLAIN DO(ONCE));
    report_late(lose(), answer_of(state));
    STATUS("faulted");
}

static void test_a_changed_run_stays_stopped(void **state)
{
    steps_start(SAFE DO(ONCE));
    const struct world_handout lost = lose();
    ACCEPTED(CONTROL_SET, .variables = success.output);
    report_late(lost, answer_of(state));
    INCIDENTS("fault");
}

static void test_a_forked_run_stays_stopped(void **state)
{
    steps_start(SAFE DO(ONCE));
    const struct world_handout lost = lose();
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("a"), .new_id = BYTES_LITERAL("copy"));
    report_late(lost, answer_of(state));
    INCIDENTS("fault");
}

static void test_an_earlier_command_or_a_dry_run_does_not_count(void **state)
{
    steps_start(SAFE DO(WORK("p") ONCE));
    step_fail("/p/", 400);
    ACCEPTED(CONTROL_SKIP);
    const struct world_handout lost = lose();
    ACCEPTED(CONTROL_CANCEL, .is_dry_run = true);
    report_late(lost, answer_of(state));
    INCIDENTS("");
}

static void test_an_awaited_child_continues(void **state)
{
    driver_deploy(SAFE_HEAD("c", "1.0.0") DO(ONCE WORK("b")));
    steps_start(SAFE DO(CHILD("child", "c")));
    report_late(lose(), answer_of(state));
    DISPATCHED(steps_position(state) == 0 ? "a b" : "a a");
}

static void test_an_abandoned_child_stays_stopped(void **state)
{
    (void)state;
    driver_deploy(SAFE_HEAD("c", "1.0.0") DO(SAGA("a")));
    steps_start(PLAIN DO(GUARD(LIMIT(CHILD("child", "c")), "") WORK("b")));
    const struct world_handout lost = time_out();
    step_lose("/a/");
    driver_advance_ms(600000); /* the wait for the child, which has an incident */

    report_late(lost, success);
    DISPATCHED("a b");
    UNKNOWN(1);
}

#define BOTH(name) AT(name, 0), AT(name, 1)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_late_result_completes_the_step),
        CASE(test_a_late_result_starts_the_compensation),
        CASE(test_a_late_rejection_drops_the_compensation),
        CASE(test_the_report_can_precede_the_incident),
        CASE(test_a_declined_repetition_is_no_second_attempt),
        CASE(test_one_of_two_attempts_answers_nothing),
        CASE(test_a_step_that_nothing_compensates_stays_listed),
        CASE(test_an_unusable_result_leaves_the_incident),
        BOTH(test_only_the_deadline_of_the_step_yields_to_its_result),
        CASE(test_an_unbegun_step_is_sent_again),
        BOTH(test_a_declined_step_is_sent_again_in_either_order),
        CASE(test_a_real_failure_is_not_retried),
        CASE(test_no_step_is_sent_after_its_deadline),
        BOTH(test_a_run_from_before_the_upgrade_stays_stopped),
        BOTH(test_a_paused_run_stays_stopped),
        BOTH(test_a_failed_run_stays_failed),
        BOTH(test_a_changed_run_stays_stopped),
        BOTH(test_a_forked_run_stays_stopped),
        BOTH(test_an_earlier_command_or_a_dry_run_does_not_count),
        BOTH(test_an_awaited_child_continues),
        CASE(test_an_abandoned_child_stays_stopped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
