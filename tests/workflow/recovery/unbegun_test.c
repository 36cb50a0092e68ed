/* A worker that returns a lost assignment clears the doubt about that attempt, and nothing else. */
#include "tests/workflow/recovery/steps.h"

#define ONCE TASK("a", "call: work, metadata: { pawl: { atMostOnce: true } }")
#define TIMED(options)                                                                             \
    TASK("a", "call: work, timeout: { after: PT9S }, metadata: { pawl: { " options " } }")
#define UNKNOWN(count) SHOWS(".unknownOutcomes // 0", #count)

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

static void discard(struct world_handout lost)
{
    const struct command command = {.kind = CMD_STEP_REPORT,
                                    .session = lost.session,
                                    .report = {.run = lost.handout.run,
                                               .step = lost.handout.step,
                                               .fence = lost.handout.fence,
                                               .outcome = REPORT_RETURNED}};
    assert_int_equal(driver_decide(command), PAWL_E_STALE);
}

/* With `is_unsent`, this is how a connector declines to repeat a POST. */
static void fail_in_doubt(bool is_unsent)
{
    const struct msg_report report = {.outcome = REPORT_FAILED,
                                      .is_unsent = is_unsent,
                                      .fault = {.effect = EFFECT_UNKNOWN, .is_final = true}};
    assert_int_equal(step_report("/a/", report), PAWL_OK);
}

static void test_a_stopped_run_can_be_retried_and_forked(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE WORK("b")));
    const struct world_handout lost = lose();
    UNKNOWN(1);

    discard(lost);
    discard(lost);
    UNKNOWN(0);
    DISPATCHED("a");

    ACCEPTED(CONTROL_RETRY);
    assert_false(step_find("/a/")->handout.is_in_doubt);
    step_complete("/a/");
    step_complete("/b/");
    STATUS("completed");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
}

static void test_a_catch_stays_in_force(void **state)
{
    (void)state;
    steps_start(PLAIN DO(GUARD(ONCE, "do: [ " NOTICE("b") " ]")));
    discard(lose());
    UNKNOWN(0);

    step_complete("/b/");
    DISPATCHED("a b");
    STATUS("completed");
}

static void test_a_settlement_stays_in_force(void **state)
{
    (void)state;
    steps_start(SAFE DO(TIMED("atMostOnce: true, compensate: { call: undo }")));
    const struct world_handout lost = lose();
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);

    discard(lost);
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("a -a");
}

static void test_only_its_own_session_and_fence_count(void **state)
{
    (void)state;
    steps_start(PLAIN DO(ONCE));
    const struct world_handout lost = lose();
    struct world_handout other = lost;

    other.session = world_id(77);
    discard(other);
    other = lost;
    other.handout.fence.index--;
    discard(other);
    UNKNOWN(1);

    discard(lost);
    UNKNOWN(0);
    STATUS("faulted");
}

static void test_a_declined_repetition_adds_no_doubt(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    const struct world_handout lost = lose();
    fail_in_doubt(true);
    UNKNOWN(1);

    discard(lost);
    UNKNOWN(0);
}

static void test_the_statement_can_precede_the_declined_repetition(void **state)
{
    (void)state;
    steps_start(PLAIN DO(WORK("a") WORK("b")));
    discard(lose());
    fail_in_doubt(true);
    UNKNOWN(0);

    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    step_complete("/b/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
}

static void test_a_waiting_repetition_is_not_in_doubt(void **state)
{
    (void)state;
    steps_start(PLAIN DO(WORK("a")));
    ACCEPTED(CONTROL_PAUSE);
    discard(lose());

    ACCEPTED(CONTROL_RESUME);
    DISPATCHED("a a");
    assert_false(step_find("/a/")->handout.is_in_doubt);
    (void)lose();
    assert_true(step_find("/a/")->handout.is_in_doubt);
}

static void test_a_later_attempt_stays_in_doubt(void **state)
{
    (void)state;
    steps_start(PLAIN DO(WORK("a")));
    const struct world_handout lost = lose();
    discard(lost);
    discard(lost);

    fail_in_doubt(false);
    discard(lost);
    UNKNOWN(1);
}

static void test_an_earlier_attempt_stays_in_doubt(void **state)
{
    (void)state;
    steps_start(PLAIN DO(WORK("a")));
    (void)lose();
    const struct world_handout second = lose();
    fail_in_doubt(true);

    discard(second);
    UNKNOWN(1);
}

static void test_a_key_that_has_completed_before_stays_in_doubt(void **state)
{
    (void)state;
    steps_start(PLAIN DO(
        GUARD(TIMED("") WORK("b"), "retry: { delay: PT1S, limit: { attempt: { count: 1 } } }")));
    step_complete("/a/");
    step_fail("/b/", 400);
    driver_advance_ms(1000);

    discard(time_out());
    DISPATCHED("a b a");
    UNKNOWN(1);
}

static void test_a_repetition_by_an_operator_stays_in_doubt(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE));
    const struct world_handout first = lose();
    ACCEPTED(CONTROL_RETRY, .task = BYTES_LITERAL("a"), .repeats = true);

    discard(first);
    (void)lose();
    discard(first);
    UNKNOWN(1);
}

static void test_a_cancel_continues_without_the_compensation(void **state)
{
    (void)state;
    steps_start(SAFE DO(TIMED("compensate: { call: undo }")));
    ACCEPTED(CONTROL_CANCEL);
    const struct world_handout lost = time_out();
    INCIDENTS("outcome-unknown");

    discard(lost);
    STATUS("cancelled");
    DISPATCHED("a");
    UNKNOWN(0);
}

static void test_a_running_compensation_is_left_alone(void **state)
{
    (void)state;
    steps_start(
        PLAIN DO(GUARD(TIMED("compensate: { call: undo }, compensateOn: [ completed, unknown ]"),
                       "do: [ " COMPENSATE " ]")));
    discard(time_out());
    DISPATCHED("a -a");
    UNKNOWN(1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_stopped_run_can_be_retried_and_forked),
        CASE(test_a_catch_stays_in_force),
        CASE(test_a_settlement_stays_in_force),
        CASE(test_only_its_own_session_and_fence_count),
        CASE(test_a_declined_repetition_adds_no_doubt),
        CASE(test_the_statement_can_precede_the_declined_repetition),
        CASE(test_a_waiting_repetition_is_not_in_doubt),
        CASE(test_a_later_attempt_stays_in_doubt),
        CASE(test_an_earlier_attempt_stays_in_doubt),
        CASE(test_a_key_that_has_completed_before_stays_in_doubt),
        CASE(test_a_repetition_by_an_operator_stays_in_doubt),
        CASE(test_a_cancel_continues_without_the_compensation),
        CASE(test_a_running_compensation_is_left_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
