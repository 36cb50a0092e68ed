/* `attemptTimeout` limits each attempt of a step, and counts from its dispatch. */
#include "tests/workflow/recovery/steps.h"

#define LIMIT(more)   "metadata: { pawl: { attemptTimeout: PT3S" more " } }"
#define LIMITED(more) TASK("a", "call: work, " LIMIT(more))
#define TIMED         TASK("a", "call: work, timeout: { after: PT10S }")
#define EXPLAIN       "do: [ { tell: { set: '${ $error.detail }' } } ]"

static void slots_set(uint32_t slots)
{
    const struct command dispatch = {.kind = CMD_DISPATCH,
                                     .type = world_type(&driven.lasting, "test", "work")};
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(1), &dispatch.type, 1, slots),
                     PAWL_OK);
    assert_int_equal(driver_decide(dispatch), PAWL_OK);
}

static uint64_t remaining_ms(void)
{
    return step_find("/a/")->handout.deadline_ms - driven.now_us / 1000;
}

static void the_queue_does_not_count(void **state)
{
    (void)state;
    slots_set(0);
    steps_start(SAFE DO(LIMITED("")));
    driver_advance_ms(60000);
    DISPATCHED("");

    slots_set(1);
    assert_int_equal(remaining_ms(), 3000);
    driver_advance_ms(2999);
    step_complete("/a/");
    SHOWS("[.status, .steps[].attempt]", "[\"completed\",1]");
}

static void an_expired_attempt_is_revoked_and_retried_under_its_key(void **state)
{
    (void)state;
    steps_start(SAFE DO(LIMITED("")));
    const struct bytes key = step_find("/a/")->handout.idempotency_key;
    driver_advance_ms(3000);
    SHOWS(".unknownOutcomes", "1");
    assert_int_equal(step_report("/a/", (struct msg_report){.outcome = REPORT_COMPLETED}),
                     PAWL_E_STALE);

    driver_advance_ms(1000);
    assert_true(bytes_equal(step_find("/a/")->handout.idempotency_key, key));
    assert_true(step_find("/a/")->handout.is_in_doubt);
    step_complete("/a/");
    SHOWS("[.status, .steps[].attempt, .unknownOutcomes]", "[\"completed\",2,null]");
}

static void ten_attempts_end_in_an_incident(void **state)
{
    (void)state;
    steps_start(SAFE DO(LIMITED("")));
    driver_advance_ms(600000);
    assert_int_equal(driven.handout_count, 10);
    SAYS("exceeded its attempt timeout");

    ACCEPTED(CONTROL_RETRY);
    assert_int_equal(remaining_ms(), 3000);
}

static void a_policy_counts_the_attempts_and_a_fork_replays_them(void **state)
{
    (void)state;
    steps_start(PLAIN DO(GUARD(LIMITED(""), "errors: { with: { type: timeout } }, retry: { delay: "
                                            "PT1S, limit: { attempt: { count: 1 } } }, " EXPLAIN)
                             NOTICE("b")));
    driver_advance_ms(7000);
    DISPATCHED("a a b");

    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("v"));
    assert_string_equal(driver_show("v", ".steps[-1].input"),
                        "\"'a' exceeded its attempt timeout\"");
}

static void the_earlier_limit_is_the_deadline_of_each_dispatch(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, timeout: { after: PT6S }, " LIMIT(""))));
    driver_advance_ms(2000);
    step_lose("/a/");
    assert_int_equal(remaining_ms(), 3000);

    driver_advance_ms(2000);
    step_lose("/a/");
    assert_int_equal(remaining_ms(), 2000);
    driver_advance_ms(2000);
    SAYS("took too long");
}

static void an_at_most_once_step_is_not_retried(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(LIMITED(", atMostOnce: true"), "retry: { delay: PT1S }")));
    driver_advance_ms(60000);
    DISPATCHED("a");
    INCIDENTS("fault");
    REJECTED("at most once", CONTROL_RETRY);
}

static void a_detached_attempt_keeps_its_limit(void **state)
{
    (void)state;
    steps_start(PLAIN DO(LIMITED("")));
    driver_advance_ms(2000);
    assert_int_equal(step_report("/a/", (struct msg_report){.outcome = REPORT_DETACHED}), PAWL_OK);
    driver_advance_ms(1000);
    SHOWS("[.fault.status, .unknownOutcomes]", "[408,1]");
}

static void a_cancel_asks_about_an_expired_committing_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("charge") LIMITED(", commit: true")));
    step_complete("/charge/");
    ACCEPTED(CONTROL_CANCEL);
    driver_advance_ms(2999);
    INCIDENTS("");

    driver_advance_ms(1);
    INCIDENTS("outcome-unknown");
    DISPATCHED("charge a");
}

static void a_cancel_in_the_backoff_asks_too(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("charge") LIMITED(", commit: true")));
    step_complete("/charge/");
    driver_advance_ms(3000);
    ACCEPTED(CONTROL_CANCEL);
    INCIDENTS("outcome-unknown");
    DISPATCHED("charge a");
}

static void a_compensation_has_no_limit(void **state)
{
    (void)state;
    steps_start(SAFE DO(LIMITED(", compensate: { call: undo }") WORK("b")));
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL);
    driver_advance_ms(60000);
    DISPATCHED("a b -a");
}

static void a_migration_applies_from_the_next_dispatch(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    driver_deploy(SAFE_HEAD("w", "2.0.0") DO(LIMITED("")));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    driver_advance_ms(60000);
    DISPATCHED("a");

    step_lose("/a/");
    assert_int_equal(remaining_ms(), 3000);
}

static void a_timeout_in_the_queue_names_the_option(void **state)
{
    (void)state;
    slots_set(0);
    steps_start(SAFE DO(TIMED));
    driver_advance_ms(10000);
    SAYS("attemptTimeout");

    ACCEPTED(CONTROL_RETRY);
    driver_advance_ms(2000);
    slots_set(1);
    driver_advance_ms(8000);
    SHOWS("[.incidents[].detail | contains(\"attemptTimeout\")]", "[true,false]");
}

static void a_late_dispatch_names_it_also_in_a_fork(void **state)
{
    (void)state;
    slots_set(0);
    steps_start(SAFE DO(GUARD(TIMED, EXPLAIN) NOTICE("b")));
    driver_advance_ms(8000);
    slots_set(9);
    driver_advance_ms(2000);

    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("v"));
    assert_non_null(strstr(driver_show("v", ".steps[-1].input"), "attemptTimeout"));
}

static void the_advice_does_not_defeat_a_filter(void **state)
{
    (void)state;
    slots_set(0);
    steps_start(SAFE DO(GUARD(TIMED, "errors: { with: { detail: \"'a' took too long\" } }")));
    driver_advance_ms(10000);
    SHOWS(".status", "\"completed\"");
}

static void a_misplaced_or_invalid_limit_is_rejected(void **state)
{
    (void)state;
    driver_assert_rejected(
        SAFE DO(TASK("a", "call: work, metadata: { pawl: { attemptTimeout: PT0S } }")),
        "above zero");
    driver_assert_rejected(
        SAFE DO(TASK("a", "call: work, metadata: { pawl: { attemptTimeout: '${ .t }' } }")),
        "fixed duration");
    driver_assert_rejected(SAFE "use: { functions: { f: { do: [ " WORK("b") " ] } } }\n" DO(
                               TASK("a", "call: f, " LIMIT(""))),
                           "inside the reusable task");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(the_queue_does_not_count),
        CASE(an_expired_attempt_is_revoked_and_retried_under_its_key),
        CASE(ten_attempts_end_in_an_incident),
        CASE(a_policy_counts_the_attempts_and_a_fork_replays_them),
        CASE(the_earlier_limit_is_the_deadline_of_each_dispatch),
        CASE(an_at_most_once_step_is_not_retried),
        CASE(a_detached_attempt_keeps_its_limit),
        CASE(a_cancel_asks_about_an_expired_committing_step),
        CASE(a_cancel_in_the_backoff_asks_too),
        CASE(a_compensation_has_no_limit),
        CASE(a_migration_applies_from_the_next_dispatch),
        CASE(a_timeout_in_the_queue_names_the_option),
        CASE(a_late_dispatch_names_it_also_in_a_fork),
        CASE(the_advice_does_not_defeat_a_filter),
        CASE(a_misplaced_or_invalid_limit_is_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
