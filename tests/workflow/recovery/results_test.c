/* Results that an operator supplies, new keys after a migration, and the choices of `why`. */
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "tests/workflow/recovery/steps.h"

#define REFUND(expression, more)                                                                   \
    "metadata: { pawl: { compensate: { call: undo, with: { x: '${ " expression " }' } }" more " }" \
    " }"
#define CHARGE(name, expression) TASK(name, "call: work, " REFUND(expression, ""))
#define DATA                     TASK("data", "set: { n: 1 }, export: { as: { c: 2 } }")
#define NEXT                     SAFE_HEAD("w", "2.0.0")
#define FIXED                    TASK("a", "call: work, with: { fixed: true }")
#define HAPPENED                 CONTROL_SETTLE, .effect = EFFECT_DONE
#define SEVEN                    HAPPENED, .output = BYTES_LITERAL("\x07")
#define MIGRATE                  CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0")
#define NEW_KEY                  CONTROL_RETRY, .renews_key = true
#define FORK_FROM(name)          CONTROL_FORK, .task = BYTES_LITERAL(name)
#define REFUNDS(json)            assert_string_equal(refund_arguments(), "{\"x\":" json "}")
#define REJECTED_AS(id, ...)                                                                       \
    assert_true(CONTROL(__VA_ARGS__) == PAWL_E_CONFLICT &&                                         \
                reason_is(driven.decision.reason, REASON_##id))
#define CHOICES(text) assert_string_equal(choices(), "\"" text "\"")

static void fails(const char *part, enum step_effect effect)
{
    const struct msg_report report = {.outcome = REPORT_FAILED,
                                      .fault = {.effect = (uint8_t)effect, .status = 400}};
    assert_int_equal(step_report(part, report), PAWL_OK);
}

static const char *key_of(const char *part)
{
    return arena_string(&driven.lasting, step_find(part)->handout.idempotency_key);
}

static const char *refund_arguments(void)
{
    struct buffer json = {0};
    json_write(step_find("/undo")->handout.input, JSON_COMPACT, &json);
    const char *text = arena_string(&driven.lasting, buffer_bytes(&json));
    buffer_done(&json);
    return text;
}

static const char *choices(void)
{
    return driver_why("w", "[.waits[].choices[]? | [.operation, (.when | select(. != \"always\")), "
                           "(.needs // empty)] | join(\":\")] | join(\" \")");
}

/* ---- results ---- */

static void test_a_result_meets_the_data_that_its_step_had(void **state)
{
    (void)state;
    steps_start(SAFE DO(DATA TASK(
        "each", "for: { in: '[3]' }, do: [ " TASK(
                    "a", "call: work, output: { as: '. + $input.n' }, " REFUND(
                             "[.n, $context.c, $item, $output, $task.output, $workflow.workflowId]",
                             "")) " ]")));
    fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(CONTROL_CANCEL);
    CHOICES("settle:happened:output settle:not-happened");

    REJECTED_AS(RESULT_NOT_USABLE, HAPPENED, .output = value_empty_map);
    ACCEPTED(SEVEN);
    REFUNDS("[1,2,3,8,8,\"w\"]");
    step_complete("/undo");
    STATUS("cancelled");
}

static void test_a_misspelt_result_refunds_nothing(void **state)
{
    (void)state;
    steps_start(SAFE DO(CHARGE("a", "$output.id")));
    fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(CONTROL_CANCEL);

    REJECTED_AS(RESULT_NOT_USABLE, HAPPENED, .output = BYTES_LITERAL("\x81\xa2ID\x07"));
    ACCEPTED(HAPPENED, .output = BYTES_LITERAL("\x81\xa2id\x07"));
    REFUNDS("7");
}

static void test_a_result_can_follow_its_settlement(void **state)
{
    (void)state;
    steps_start(SAFE DO(CHARGE("a", "$output")));
    fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(HAPPENED);
    INCIDENTS("compensation-arguments");
    CHOICES("settle:output set:input retry:corrected skip");

    ACCEPTED(SEVEN, .incident = 3);
    REFUNDS("7");
    REJECTED_AS(NOTHING_TO_SETTLE, SEVEN);
}

static void test_an_accepted_step_takes_its_result_after_a_cancel(void **state)
{
    (void)state;
    steps_start(SAFE DO(CHARGE("a", "$output")));
    fails("/a/", EFFECT_DONE);
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(SEVEN);
    REFUNDS("7");
}

static void test_a_fork_inherits_a_supplied_result(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(CHARGE("a", "$output"), "") NOTICE("b") NOTICE("c")));
    fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(SEVEN);
    step_complete("/b/");
    step_complete("/c/");

    ACCEPTED(FORK_FROM("c"));
    ACCEPTED(CONTROL_CANCEL);
    REFUNDS("7");
}

static void test_a_fork_names_the_key_that_its_original_has_sent(void **state)
{
    steps_start(SAFE DO(GUARD(CHARGE("a", "$output"), "") NOTICE("b") NOTICE("c")));
    fails("/a/", EFFECT_UNKNOWN);
    step_complete("/b/");
    step_complete("/c/");
    const char *key = key_of("/a/");
    assert_non_null(strstr(driver_show("w", ".unknownSteps"), key));

    ACCEPTED(FORK_FROM("c"));
    ACCEPTED(CONTROL_CANCEL);
    assert_non_null(strstr(driver_show("w", ".incidents"), key));
    assert_non_null(strstr(driver_why("w", "[.waits[].keys]"), key));

    if (steps_position(state) == 0)
        ACCEPTED(SEVEN, .incident = 1);
    else
        ACCEPTED(SEVEN, .key = bytes_string(key));
    REFUNDS("7");
}

#define EAGER TASK("a", "call: work, " REFUND("$output", ", compensateOn: [completed, unknown]"))

static void test_the_result_of_an_earlier_step_leaves_the_run_failed(void **state)
{
    (void)state;
    steps_start(PLAIN DO(GUARD(EAGER, "") NOTICE("b")));
    fails("/a/", EFFECT_UNKNOWN);
    fails("/b/", EFFECT_NONE);
    ACCEPTED(SEVEN);
    STATUS("faulted");
    DISPATCHED("a b");

    ACCEPTED(CONTROL_CANCEL);
    REFUNDS("7");
}

static void test_a_running_compensation_takes_no_result(void **state)
{
    (void)state;
    steps_start(SAFE DO(EAGER));
    fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(CONTROL_CANCEL);
    REJECTED_AS(RESULT_NOT_USABLE, SEVEN);
}

static void test_a_renewal_keeps_a_supplied_result(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(CHARGE("a", "$output"), "") WORK("b")));
    fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(SEVEN);
    driver_deploy(NEXT DO(GUARD(CHARGE("a", "[$output]"), "") WORK("b")));
    ACCEPTED(MIGRATE, .renews_compensations = true);
    ACCEPTED(CONTROL_CANCEL);
    REFUNDS("[7]");
}

static void test_data_that_was_not_kept_is_not_read_as_null(void **state)
{
    (void)state;
    steps_start(SAFE DO(DATA GUARD(CHARGE("a", "$output"), "") WORK("b")));
    fails("/a/", EFFECT_UNKNOWN);
    driver_deploy(NEXT DO(DATA GUARD(CHARGE("a", "[$output, .n]"), "") WORK("b")));
    ACCEPTED(MIGRATE);
    REJECTED_AS(RESULT_NOT_USABLE, SEVEN);
}

static void test_a_compensation_of_an_older_cluster_takes_a_result(void **state)
{
    (void)state;
    /* Version 13 has cancelled CHARGE("a", "$output") after an unknown outcome. */
    for (int i = 0; i < 10; i++) /* uses up the request IDs that the stored rows remember */
        (void)CONTROL(CONTROL_CANCEL);
    steps_resume("undecided-compensation");
    ACCEPTED(SEVEN);
    REFUNDS("7");
}

#define FUNCTION(body)                                                                             \
    "use: { functions: { f: { " body " } } }\n" DO(TASK("pay", "call: f, " REFUND("$output", "")))

static void test_a_function_of_one_step_has_the_result_of_that_step(void **state)
{
    (void)state;
    steps_start(SAFE FUNCTION("call: work, output: { as: '[.]' }"));
    fails("/pay", EFFECT_UNKNOWN);
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(SEVEN);
    REFUNDS("[7]");
}

static void test_a_longer_function_needs_its_own_result(void **state)
{
    (void)state;
    steps_start(SAFE FUNCTION("do: [ " WORK("a") WORK("b") " ]"));
    fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(CONTROL_CANCEL);
    REJECTED_AS(RESULT_NOT_USABLE, SEVEN);
    ACCEPTED(HAPPENED);
    ACCEPTED(SEVEN);
    REFUNDS("7");
}

/* ---- late reports ---- */

#define ONCE(name) TASK(name, "call: work, " REFUND("$output", ", atMostOnce: true"))
#define REPORTED   HAPPENED, .uses_late_report = true

static void reports_late(const char *part, const char *result)
{
    const struct msg_report report = {.outcome = REPORT_COMPLETED, .output = bytes_string(result)};
    assert_int_equal(step_report(part, report), PAWL_E_STALE);
}

static void test_late_reports_complete_only_their_own_steps(void **state)
{
    const bool has_failed = steps_position(state) == 1;
    steps_start(has_failed ? PLAIN DO(FORK(ONCE("a") ONCE("b") ONCE("c")) WORK("d") WORK("e"))
                           : SAFE DO(FORK(ONCE("a") ONCE("b") ONCE("c")) WORK("d") WORK("e")));
    step_lose("/a/");
    step_lose("/b/");
    step_lose("/c/");
    REJECTED_AS(NOTHING_TO_SETTLE, REPORTED, .settles_all = true);

    reports_late("/a/", "\x01");
    reports_late("/b/", "\x02");
    REJECTED_AS(NOTHING_TO_SETTLE, CONTROL_SETTLE, .effect = EFFECT_NONE, .uses_late_report = true);
    ACCEPTED(REPORTED, .settles_all = true);
    SHOWS(".unknownOutcomes", "1");

    ACCEPTED(SEVEN);
    DISPATCHED("a b c d");
    assert_true(bytes_equal(step_find("/d/")->handout.input, BYTES_LITERAL("\x93\x01\x02\x07")));
    step_complete("/d/");
    step_complete("/e/");
    ACCEPTED(FORK_FROM("d"));
    DISPATCHED("e d");
    assert_true(bytes_equal(step_find("/d/")->handout.input, BYTES_LITERAL("\x93\x01\x02\x07")));
}

static void test_a_late_report_reaches_the_compensation(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE("a")));
    step_lose("/a/");
    ACCEPTED(CONTROL_CANCEL);
    reports_late("/a/", "\x05");
    CHOICES("settle:reported settle:happened:output settle:not-happened");

    REJECTED_AS(NOTHING_TO_SETTLE, CONTROL_SETTLE, .effect = EFFECT_NONE, .settles_all = true);
    assert_int_equal(CONTROL(SEVEN, .uses_late_report = true), PAWL_E_INVALID);
    ACCEPTED(REPORTED);
    REFUNDS("5");
}

/* ---- new keys ---- */

static void test_a_migrated_step_gets_a_new_key(void **state)
{
    static const char *const versions[][2] = {
        {SAFE DO(WORK("a") WORK("b")), NEXT DO(FIXED WORK("b"))},
        {SAFE DO(WORK("a") WORK("b")), NEXT DO(DATA FIXED WORK("b"))},
        {PLAIN DO(WORK("a") WORK("b")), DRIVER_HEAD("w", "2.0.0", "") DO(FIXED WORK("b"))},
    };
    steps_start(versions[steps_position(state)][0]);
    const char *old = key_of("/a/");
    fails("/a/", EFFECT_NONE);
    driver_deploy(versions[steps_position(state)][1]);
    ACCEPTED(MIGRATE);
    assert_string_equal(driver_why("w", "any(.waits[].choices[]; .request.newKey)"), "true");

    ACCEPTED(NEW_KEY);
    assert_string_not_equal(key_of("/a/"), old);
    step_complete("/a/");
    step_complete("/b/");
    ACCEPTED(FORK_FROM("b"));
}

static void test_a_migration_keeps_the_doubt_about_a_key(void **state)
{
    steps_start(SAFE DO(WORK("a")));
    fails("/a/", EFFECT_UNKNOWN);
    driver_deploy(NEXT DO(FIXED));
    ACCEPTED(MIGRATE);
    REJECTED_AS(KEY_MAY_HAVE_EFFECT, NEW_KEY);

    const bool has_happened = steps_position(state) == 1;
    ACCEPTED(CONTROL_SETTLE, .effect = has_happened ? EFFECT_DONE : EFFECT_NONE);
    assert_int_equal(CONTROL(NEW_KEY), has_happened ? PAWL_E_CONFLICT : PAWL_OK);
}

#define RETRIED(tasks) GUARD(tasks, "errors: { with: { status: 503 } }, retry: { delay: PT1S }")

static void test_a_key_stays_if_an_earlier_attempt_has_completed(void **state)
{
    (void)state;
    steps_start(SAFE DO(RETRIED(SAGA("a") WORK("b"))));
    step_complete("/a/");
    step_fail("/b/", 503);
    driver_advance_ms(5000);
    fails("/a/", EFFECT_NONE);

    driver_deploy(NEXT DO(RETRIED(TASK("a", "call: work, with: { x: 1 }, " UNDO) WORK("b"))));
    ACCEPTED(MIGRATE);
    REJECTED_AS(KEY_MAY_HAVE_EFFECT, NEW_KEY);
}

/* ---- choices ---- */

static void test_the_choices_follow_the_effect(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a") TASK("b", "call: work, metadata: { pawl: { atMostOnce: true } }")
                            TASK("c", "set: '${ .x.y }'")));
    fails("/a/", EFFECT_NONE);
    CHOICES("retry set:wrong-data:input migrate:wrong-definition:version retry:corrected skip "
            "cancel give-up");
    ACCEPTED(CONTROL_RETRY);
    fails("/a/", EFFECT_UNKNOWN);
    CHOICES("settle:happened:output settle:not-happened retry:repeatable cancel");
    ACCEPTED(HAPPENED);
    CHOICES("settle:output cancel");

    ACCEPTED(SEVEN);
    step_lose("/b/");
    CHOICES("settle:happened:output settle:not-happened cancel");
    ACCEPTED(SEVEN);
    CHOICES("set:wrong-data:input migrate:wrong-definition:version retry:corrected skip move:task "
            "cancel give-up");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_result_meets_the_data_that_its_step_had),
        CASE(test_a_misspelt_result_refunds_nothing),
        CASE(test_a_result_can_follow_its_settlement),
        CASE(test_an_accepted_step_takes_its_result_after_a_cancel),
        CASE(test_a_fork_inherits_a_supplied_result),
        AT(test_a_fork_names_the_key_that_its_original_has_sent, 0),
        AT(test_a_fork_names_the_key_that_its_original_has_sent, 1),
        CASE(test_the_result_of_an_earlier_step_leaves_the_run_failed),
        CASE(test_a_running_compensation_takes_no_result),
        CASE(test_a_renewal_keeps_a_supplied_result),
        CASE(test_data_that_was_not_kept_is_not_read_as_null),
        CASE(test_a_compensation_of_an_older_cluster_takes_a_result),
        CASE(test_a_function_of_one_step_has_the_result_of_that_step),
        CASE(test_a_longer_function_needs_its_own_result),
        AT(test_late_reports_complete_only_their_own_steps, 0),
        AT(test_late_reports_complete_only_their_own_steps, 1),
        CASE(test_a_late_report_reaches_the_compensation),
        AT_EACH_POSITION(test_a_migrated_step_gets_a_new_key),
        AT(test_a_migration_keeps_the_doubt_about_a_key, 0),
        AT(test_a_migration_keeps_the_doubt_about_a_key, 1),
        CASE(test_a_key_stays_if_an_earlier_attempt_has_completed),
        CASE(test_the_choices_follow_the_effect),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
