/* The outcome of a step that arrives by its key or by its callback URL. */
#include "proto/text/callback_token.h"
#include "tests/workflow/support/old_rows.h"
#include "tests/workflow/tasks/callers.h"
#include "workflow/definition/read/node.h"

#define HEAD DRIVER_HEAD("scan", "1.0.0", "")
#define RETRIED(task)                                                                              \
    "do: [ guard: { try: [ scan: " task " ], catch: { retry: { delay: PT1S } } } ]"
#define SCANNER caller("scanner", "serve:*", NULL)

static const struct world_handout *newest(void)
{
    return &driven.handouts[driven.handout_count - 1];
}

static enum pawl_error detach(const struct world_handout *out)
{
    const struct msg_report report = {.run = out->handout.run,
                                      .step = out->handout.step,
                                      .fence = out->handout.fence,
                                      .outcome = REPORT_DETACHED};
    return driver_decide(
        (struct command){.kind = CMD_STEP_REPORT, .session = out->session, .report = report});
}

/* Starts the workflow `w`, and returns a command that completes its first step. */
static struct command scan_start(const char *source)
{
    const struct bytes types[] = {world_type(&driven.lasting, "test", "http"),
                                  world_type(&driven.lasting, "test", "asyncapi")};
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(2), types, 2, 9), PAWL_OK);
    driver_deploy(source);
    driver_start("scan", "w", "{}");
    return (struct command){
        .kind = CMD_FINISH,
        .verb = VERB_SERVE,
        .finish = {.key = newest()->handout.idempotency_key, .outcome = REPORT_COMPLETED}};
}

static struct command as_callback(struct command command)
{
    char name[CALLBACK_NAME_BYTES];
    callback_name(newest()->handout.run, command.finish.key, name);
    command.finish.key = arena_copy(&driven.lasting, bytes_string(name));
    command.verb = VERB_CALLBACK;
    return command;
}

static bool is_repeated(void)
{
    return value_map_is_true(driven.decision.answer, BYTES_LITERAL("repeated"));
}

static void assert_failed_once_with_unknown_outcome(void)
{
    driver_advance_ms(5000);
    assert_int_equal(driven.handout_count, 1);
    assert_string_equal(driver_history("w", "[.events[] | select(.event == \"step-failed\") | "
                                            ".value.type | endswith(\"outcome-unknown\")]"),
                        "[true]");
}

static void test_each_outcome_needs_the_permission_to_serve_the_step(void **state)
{
    (void)state;
    static const char *const weak[] = {"serve:undo", "other/serve:work", "serve:undo,other/serve:*",
                                       "serve:undo,control,callback,work"};
    struct command finish = scan_start(HEAD "do: [ scan: { call: work } ]");
    for (size_t i = 0; i < 16; i++) {
        if (i == 8)
            assert_int_equal(detach(newest()), PAWL_OK);
        finish.finish.outcome = i % 2 == 0 ? REPORT_FAILED : REPORT_COMPLETED;
        assert_int_equal(decide_as(caller("weak", weak[i / 2 % 4], NULL), finish),
                         PAWL_E_FORBIDDEN);
    }
    assert_int_equal(decide_as(caller("hooks", "callback", NULL), as_callback(finish)),
                     PAWL_E_STALE);
    assert_int_equal(decide_as(caller("scanner", "serve:work", NULL), finish), PAWL_OK);
    assert_false(is_repeated());
    assert_string_equal(answer_text("workflowId"), "w");
    finish.finish.output = value_null;
    assert_int_equal(decide_as(SCANNER, finish), PAWL_OK);
    assert_true(is_repeated());
    finish.finish.output = value_empty_map;
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_STALE);
    assert_non_null(strstr(driven.decision.diag.text, "with another result"));
    assert_int_equal(decide_as(caller("weak", weak[1], NULL), finish), PAWL_E_FORBIDDEN);
    finish.finish.namespace_name = BYTES_LITERAL("other");
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_FORBIDDEN);
}

static void test_an_idle_step_discloses_nothing_to_a_worker_of_another_type(void **state)
{
    (void)state;
    const struct credential_row *own = caller("own", "serve:work", NULL);
    const struct credential_row *other = caller("other", "serve:undo", NULL);
    struct command finish = scan_start(HEAD RETRIED("{ call: work }"));
    finish.finish.outcome = REPORT_FAILED;
    for (int i = 0; i < 2; i++) { /* between attempts, and then in the failed run */
        finish.finish.fault.is_final = i == 1;
        assert_int_equal(decide_as(own, finish), PAWL_OK);
        assert_int_equal(decide_as(other, finish), PAWL_E_FORBIDDEN);
        assert_int_equal(decide_as(own, finish), PAWL_E_BETWEEN_ATTEMPTS);
        driver_advance_ms(1000);
    }
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    finish.finish.outcome = REPORT_COMPLETED;
    assert_int_equal(decide_as(own, finish), PAWL_OK);
    assert_int_equal(decide_as(own, finish), PAWL_OK);
    assert_int_equal(decide_as(other, finish), PAWL_E_FORBIDDEN);
    finish.finish.output = value_empty_map;
    assert_int_equal(decide_as(other, finish), PAWL_E_FORBIDDEN);
}

static void test_a_completion_of_cluster_version_11_is_still_recognised(void **state)
{
    (void)state;
    /* Version 11 has completed a step by its key. */
    old_rows_load(&driven, "detached-step");
    const struct command finish = {
        .kind = CMD_FINISH,
        .verb = VERB_SERVE,
        .finish = {.key = newest()->handout.idempotency_key, .outcome = REPORT_COMPLETED}};
    assert_int_equal(world_first(&driven, TABLE_TAKEN)->value.size, 8);
    assert_int_equal(decide_as(SCANNER, finish), PAWL_OK);
    assert_true(is_repeated());
}

static void test_a_rejected_outcome_leaves_the_step_detached(void **state)
{
    (void)state;
    struct command finish = scan_start(HEAD "do: [ scan: { call: work } ]"), wrong = finish;
    assert_int_equal(detach(newest()), PAWL_OK);
    wrong.finish.key.size--;
    assert_int_equal(decide_as(SCANNER, wrong), PAWL_E_STALE);
    char longer[100];
    snprintf(longer, sizeof longer, "%.*s0", TEXT_OF(finish.finish.key));
    wrong.finish.key = bytes_string(longer);
    assert_int_equal(decide_as(SCANNER, wrong), PAWL_E_STALE);
    wrong = finish;
    wrong.finish.outcome = REPORT_DETACHED;
    assert_int_equal(decide_as(SCANNER, wrong), PAWL_E_INVALID);
    payload_quota_set_1024();
    finish.finish.output = value_of_size(1025);
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_QUOTA_PAYLOAD);
    finish.finish.output = value_of_size(1024);
    assert_int_equal(decide_as(SCANNER, finish), PAWL_OK);
}

static void test_a_repeated_failure_does_not_reach_the_next_attempt(void **state)
{
    (void)state;
    struct command finish = scan_start(HEAD RETRIED("{ call: work }"));
    finish.finish.outcome = REPORT_FAILED;
    struct command repeated = finish;
    repeated.request = world_id(7);
    assert_int_equal(decide_as(SCANNER, repeated), PAWL_OK);
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_BETWEEN_ATTEMPTS);
    driver_advance_ms(1000);
    assert_int_equal(detach(&driven.handouts[0]), PAWL_E_STALE);
    assert_int_equal(detach(newest()), PAWL_OK);
    assert_int_equal(detach(&driven.handouts[0]), PAWL_E_STALE);
    assert_int_equal(decide_as(SCANNER, repeated), PAWL_OK);
    assert_string_equal(driver_show("w", ".steps | map(.state)"), "[\"detached\"]");
    finish.finish.fault = (struct msg_fault){.status = 422, .is_final = true};
    assert_int_equal(decide_as(SCANNER, finish), PAWL_OK);
    driver_advance_ms(5000);
    assert_int_equal(driven.handout_count, 2);
    assert_string_equal(
        driver_history("w", "[.events[] | select(.event == \"step-failed\") | .by, .value.status]"),
        "[\"scanner\",500,\"scanner\",422]");
}

static void test_a_step_that_waits_for_a_worker_takes_no_outcome(void **state)
{
    (void)state;
    char key[100];
    struct command finish = scan_start(HEAD "do: [ a: { call: work }, b: { call: unserved } ]");
    driver_complete();
    finish.finish.output = value_empty_map; /* equal, but the worker has reported it */
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_STALE);
    snprintf(key, sizeof key, "%.36s/do/1/b/0", finish.finish.key.data);
    finish.finish.key = bytes_string(key);
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_BETWEEN_ATTEMPTS);
}

static void test_a_child_workflow_cannot_be_finished_by_its_key(void **state)
{
    (void)state;
    char key[100];
    driver_deploy(DRIVER_HEAD("child", "1.0.0", "") "do: [ rest: { wait: PT1H } ]");
    struct command finish =
        scan_start(HEAD "do: [ a: { call: work }, b: { run: { workflow: "
                        "{ namespace: test, name: child, version: '1.0.0' } } } ]");
    driver_complete();
    snprintf(key, sizeof key, "%.36s/do/1/b/0", finish.finish.key.data);
    finish.finish.key = bytes_string(key);
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_CONFLICT);
}

static void test_the_step_of_a_subscription_cannot_be_detached(void **state)
{
    (void)state;
    const struct command finish = scan_start(HEAD RETRIED(
        "{ call: asyncapi, with: { document: { endpoint: 'https://example.com' }, operation: in,"
        " subscription: { consume: { amount: 2 } } } }"));
    assert_int_equal(decide_as(SCANNER, finish), PAWL_E_CONFLICT);
    assert_int_equal(detach(newest()), PAWL_OK);
    assert_failed_once_with_unknown_outcome();
}

#define CALLBACK                                                                                   \
    HEAD "use: { secrets: [ url ] }\n" RETRIED(                                                    \
        "{ call: http, with: { method: post, endpoint: 'https://example.com',"                     \
        " body: '${ $secrets.url }' },"                                                            \
        " metadata: { pawl: { callback: { secret: url }, atMostOnce: false } } }")

static void test_a_callback_needs_its_namespace_and_repeats_only_an_equal_failure(void **state)
{
    (void)state;
    const struct bytes text = BYTES_LITERAL("x");
    const struct msg_fault others[] = {{.type = text}, {.title = text}, {.detail = text}};
    const struct credential_row *hooks = caller("hooks", "callback", NULL);
    struct command finish = as_callback(scan_start(CALLBACK));
    finish.finish.outcome = REPORT_FAILED;
    assert_int_equal(decide_as(caller("far", "other/callback,serve:*", NULL), finish),
                     PAWL_E_FORBIDDEN);
    for (int repeat = 0; repeat < 2; repeat++) {
        assert_int_equal(decide_as(hooks, finish), PAWL_OK);
        assert_int_equal(is_repeated(), repeat);
    }
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        finish.finish.fault = others[i];
        assert_int_equal(decide_as(hooks, finish), PAWL_E_BETWEEN_ATTEMPTS);
    }
}

static void test_a_skipped_step_is_not_compensated(void **state)
{
    (void)state;
    (void)scan_start(HEAD
                     "do: [ scan: { call: work, metadata: { pawl: { compensate: { call: undo },"
                     " compensateOn: [ unknown ] } } }, back: { call: pawl.compensate } ]");
    assert_int_equal(detach(newest()), PAWL_OK);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_SKIP}), PAWL_OK);
    assert_string_equal(driver_show("w", ".status"), "\"completed\"");
    assert_int_equal(driven.handout_count, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_each_outcome_needs_the_permission_to_serve_the_step),
        TEST(test_an_idle_step_discloses_nothing_to_a_worker_of_another_type),
        TEST(test_a_completion_of_cluster_version_11_is_still_recognised),
        TEST(test_a_rejected_outcome_leaves_the_step_detached),
        TEST(test_a_repeated_failure_does_not_reach_the_next_attempt),
        TEST(test_a_step_that_waits_for_a_worker_takes_no_outcome),
        TEST(test_a_child_workflow_cannot_be_finished_by_its_key),
        TEST(test_the_step_of_a_subscription_cannot_be_detached),
        TEST(test_a_callback_needs_its_namespace_and_repeats_only_an_equal_failure),
        TEST(test_a_skipped_step_is_not_compensated),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
