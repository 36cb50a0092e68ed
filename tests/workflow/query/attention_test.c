/* Searches and counts of the runs that need an operator although they have no incident. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/workflow/support/driver.h"
#include "tests/workflow/support/old_rows.h"

#define D(name, tasks) STANDARD_HEAD(name, "1.0.0") "do: [ " tasks " ]\n"
#define WORK           "{ work: { call: work } }"
#define NOTICE         "{ notice: { call: work, metadata: { pawl: { harmless: true } } } }"

#define CHARGE "{ charge: { call: work, metadata: { pawl: { compensate: { call: undo } } } } }"
#define CHILD  "{ child: { run: { workflow: { namespace: test, name: leaf, version: latest } } } }"

#define TRIED(catch) "{ guard: { try: [ " WORK " ], catch: { " catch " } } }"
#define DOUBTED      "{ guard: { try: [ " CHARGE " ], catch: {} } }"

enum { HOUR_MS = 3600 * 1000, DAY_MS = 24 * HOUR_MS };

static const struct msg_fault declined = {.status = 402, .effect = EFFECT_NONE};
static const struct msg_fault unanswered = {.type = BYTES_INITIAL("timeout"),
                                            .effect = EFFECT_UNKNOWN};

static const char *find(const char *query, const char *program)
{
    const struct msg_list list = {.namespace_name = BYTES_LITERAL("test"),
                                  .query = bytes_string(query),
                                  .asked_us = driven.now_us};
    return driver_ask(REQUEST_FIND, &schema_list, &list, program);
}

#define assert_found(query, ids)                                                                   \
    assert_string_equal(find(query, "[.instances[].workflowId] | sort | join(\" \")"),             \
                        "\"" ids "\"")
#define assert_indexed(query) assert_string_equal(find(query, ".scans"), "false")

static struct attention attention(void)
{
    const struct view view = world_view(&driven);
    struct attention found;
    assert_int_equal(wf_attention_find(&view, &driven.lasting, &found), PAWL_OK);
    return found;
}

static uint32_t counted(enum concern concern)
{
    const struct attention found = attention();
    return found.namespace_count > 0 ? found.namespaces[0].runs[concern] : 0;
}

static void start(const char *definition, const char *id)
{
    driver_advance_ms(1);
    driver_start(definition, id, "{}");
}

static void control(const char *id, enum control_act act)
{
    assert_int_equal(driver_control(id, (struct msg_control){.act = (uint8_t)act}), PAWL_OK);
}

static void step_fail(struct msg_fault fault)
{
    const struct world_handout *out = &driven.handouts[driven.handout_count - 1];
    const struct command command = {.kind = CMD_STEP_REPORT,
                                    .session = out->session,
                                    .report = {.run = out->handout.run,
                                               .step = out->handout.step,
                                               .fence = out->handout.fence,
                                               .outcome = REPORT_FAILED,
                                               .fault = fault}};
    assert_int_equal(driver_decide(command), PAWL_OK);
}

static void step_postpone(uint64_t ms)
{
    step_fail((struct msg_fault){.status = 429, .retry_after_ms = ms});
}

static void sweep(void)
{
    const struct view view = world_view(&driven);
    struct command command = {.kind = CMD_FORGET};
    struct bytes after;
    assert_int_equal(wf_expired(&view, driven.now_us, bytes_of(NULL, 0), &driven.lasting,
                                &command.expired, &after),
                     PAWL_OK);
    assert_int_equal(driver_decide(command), PAWL_OK);
}

static void fail_after_charge(const char *id)
{
    start("order", id);
    driver_complete();
    step_fail(declined);
}

static void test_pending_compensations_are_found_until_the_run_is_repaired(void **state)
{
    (void)state;
    driver_deploy(D("order", CHARGE ", " WORK));
    start("order", "uncharged");
    step_fail(declined);
    start("order", "open");
    driver_complete();
    fail_after_charge("cancelled");
    fail_after_charge("deleted");
    fail_after_charge("forked");
    fail_after_charge("retried");

    assert_found("@pendingCompensations = true", "cancelled deleted forked retried");
    assert_found("@unsettled = false", "open uncharged");
    assert_indexed("@unsettled = true");
    assert_int_equal(counted(CONCERN_COMPENSATIONS), 4);

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("work"), .new_id = BYTES_LITERAL("heir")};
    assert_int_equal(driver_control("forked", fork), PAWL_OK);
    control("cancelled", CONTROL_CANCEL);
    control("deleted", CONTROL_DELETE);
    control("retried", CONTROL_RETRY);
    assert_found("@unsettled = true", "");
    assert_int_equal(counted(CONCERN_COMPENSATIONS), 0);

    step_fail(declined);
    assert_found("@unsettled = true", "retried");
}

static void test_unknown_outcomes_are_unsettled_once_the_run_has_finished(void **state)
{
    (void)state;
    driver_deploy(D("d", DOUBTED ", " NOTICE));
    start("d", "w");
    step_fail(unanswered);
    assert_found("@unknownOutcomes = true", "w");
    assert_found("@unsettled = true", "");

    driver_complete();
    assert_found("@unsettled = true and @unknownOutcomes = true", "w");
    assert_found("@pendingCompensations = true", "");
    assert_int_equal(counted(CONCERN_OUTCOMES), 1);

    control("w", CONTROL_DELETE);
    sweep();
    assert_null(world_first(&driven, TABLE_SEARCH));
}

static void test_a_settled_family_gets_the_usual_retention(void **state)
{
    (void)state;
    const struct msg_retention rule = {
        .namespace_name = BYTES_LITERAL("test"), .keep_s = 60, .keep_failed_s = UINT64_MAX};
    assert_int_equal(driver_decide((struct command){.kind = CMD_RETAIN, .retention = rule}),
                     PAWL_OK);
    driver_deploy(D("leaf", DOUBTED));
    driver_deploy(D("parent", CHILD));
    start("parent", "parent");
    step_fail(unanswered);
    const struct msg_control settle = {.act = CONTROL_SETTLE,
                                       .effect = EFFECT_NONE,
                                       .key = driven.handouts[0].handout.idempotency_key};
    start("leaf", "other");
    step_fail(unanswered);
    driver_advance_ms(DAY_MS);
    sweep();
    assert_int_equal(counted(CONCERN_OUTCOMES), 3);

    assert_int_equal(driver_control("parent", settle), PAWL_OK);
    assert_found("@unsettled = true", "other");
    assert_int_equal(counted(CONCERN_OUTCOMES), 1);
    sweep();
    assert_found("status = completed", "other");
}

static void test_runs_of_an_older_cluster_version_are_found_without_new_rows(void **state)
{
    (void)state;
    /* Version 12 has a run that failed after a charge, a terminated one, and a running one. */
    old_rows_load(&driven, "unsettled-runs");
    assert_found("@unsettled = true", "charged doubtful");
    assert_int_equal(attention().namespace_count + attention().type_count, 0);

    const struct command batch = {.kind = CMD_BATCH,
                                  .batch = {.namespace_name = BYTES_LITERAL("test"),
                                            .act = BATCH_BEGIN,
                                            .query = BYTES_LITERAL("@unsettled = true"),
                                            .control = {.act = CONTROL_CANCEL}}};

    fail_after_charge("new");
    assert_found("@unsettled = true", "charged doubtful new");
    assert_found("@pendingCompensations = true", "charged new");
    assert_int_equal(driver_decide(batch), PAWL_OK);
}

static void test_a_batch_discards_no_compensation_of_a_completed_step(void **state)
{
    (void)state;
    struct list steps;
    const struct msg_control settle = {.act = CONTROL_SETTLE,
                                       .effect = EFFECT_NONE,
                                       .task = BYTES_LITERAL("charge"),
                                       .reason = BYTES_LITERAL("the bank does not have them")};
    const struct command batch = {.kind = CMD_BATCH,
                                  .batch = {.namespace_name = BYTES_LITERAL("test"),
                                            .act = BATCH_BEGIN,
                                            .query = BYTES_LITERAL("@unsettled = true"),
                                            .control = settle}};
    driver_deploy(D("order", CHARGE ", " WORK));
    fail_after_charge("charged");
    assert_int_equal(driver_decide(batch), PAWL_OK);

    const struct view view = world_view(&driven);
    assert_int_equal(wf_batch_plan(driven.engine, &view, driven.now_us, (struct list){NULL, 0},
                                   &(struct id128){{0}}, &driven.lasting, &steps),
                     PAWL_OK);
    const struct batch_step *first = steps.elements;
    assert_true(steps.count > 0 && id128_equal(first->run, world_run(&driven, "test", "charged")));
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH_STEP, .batch_step = *first}),
                     PAWL_OK);
    assert_found("@unsettled = true", "charged");

    assert_int_equal(driver_control("charged", settle), PAWL_OK);
    assert_found("@unsettled = true", "");
}

static void test_an_older_run_that_retention_keeps_is_counted(void **state)
{
    (void)state;
    /* Version 12 has a retention of a minute, and a run that failed after a charge. */
    old_rows_load(&driven, "retained-run");
    driver_advance_ms(DAY_MS);
    sweep();
    assert_int_equal(counted(CONCERN_COMPENSATIONS), 1);
}

static void test_only_a_long_delay_that_a_worker_asks_for_is_postponed(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("safe", "1.0.0", "") "do: [ " CHARGE ", " WORK " ]");
    driver_deploy(D("daily", TRIED("retry: { delay: P1D }")));
    start("safe", "soon");
    step_postpone(HOUR_MS);
    start("daily", "as-planned");
    step_postpone(DAY_MS);
    start("daily", "policy");
    step_postpone((uint64_t)2 * DAY_MS);
    start("safe", "default");
    step_postpone((uint64_t)46 * DAY_MS);
    start("safe", "compensation");
    driver_complete();
    step_fail(declined);
    control("compensation", CONTROL_CANCEL);
    step_postpone((uint64_t)46 * DAY_MS);

    assert_found("@postponed = true", "compensation default policy");
    assert_indexed("@postponed = true");
    assert_int_equal(counted(CONCERN_POSTPONED), 3);

    control("default", CONTROL_RETRY);
    step_postpone(0);
    control("compensation", CONTROL_TERMINATE);
    assert_found("@postponed = true", "policy");
    driver_advance_ms((uint64_t)2 * DAY_MS);
    assert_int_equal(counted(CONCERN_POSTPONED), 0);
}

static void test_a_step_is_failing_from_its_fifth_failure_until_it_completes(void **state)
{
    (void)state;
    driver_deploy(D("tried", TRIED("retry: { delay: PT1S }") ", { rest: { wait: P1D } }"));
    start("tried", "tried");
    for (int failures = 0; failures < 5; failures++) {
        driver_advance_ms(1000);
        assert_found("@failing = true", "");
        step_fail(declined);
    }
    assert_found("@failing = true", "tried");

    driver_advance_ms(1000);
    assert_found("@failing = true", "tried");
    driver_complete();
    assert_found("@failing = true", "");
}

static void test_the_age_of_a_step_counts_from_its_assignment(void **state)
{
    (void)state;
    driver_deploy(D("d", WORK ", " CHARGE));
    driver_deploy(D("leaf", "{ rest: { wait: P1D } }"));
    driver_deploy(D("parent", CHILD));
    start("parent", "parent");
    start("d", "hung");
    const uint64_t hung_us = driven.now_us;
    start("d", "hung-too");
    start("d", "moving");
    driver_advance_ms((uint64_t)2 * HOUR_MS);
    driver_complete();

    assert_found("@assignedAt < 1h ago", "hung hung-too");
    assert_found("@assignedAt > 1h ago", "moving");
    assert_indexed("@assignedAt < 1h ago");
    assert_int_equal(attention().type_count, 1);
    assert_int_equal(attention().types[0].assigned_us, hung_us);

    control("hung", CONTROL_TERMINATE);
    control("hung-too", CONTROL_TERMINATE);
    assert_found("@assignedAt < 1h ago", "");
    assert_int_equal(attention().types[0].assigned_us, driven.now_us);
}

static void test_a_subscription_has_no_age(void **state)
{
    (void)state;
    const struct bytes type = world_type(&driven.lasting, "test", "asyncapi");
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(77), &type, 1, 1), PAWL_OK);
    driver_deploy(D("d", "{ read: { call: asyncapi, with: { document: { endpoint: 'file:///a' },"
                         " operation: read, subscription: { consume: { amount: 1 } } } } }"));
    start("d", "w");
    assert_int_equal(driven.handout_count, 1);
    assert_int_equal(attention().type_count, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_pending_compensations_are_found_until_the_run_is_repaired),
        TEST(test_unknown_outcomes_are_unsettled_once_the_run_has_finished),
        TEST(test_a_batch_discards_no_compensation_of_a_completed_step),
        TEST(test_an_older_run_that_retention_keeps_is_counted),
        TEST(test_a_settled_family_gets_the_usual_retention),
        TEST(test_runs_of_an_older_cluster_version_are_found_without_new_rows),
        TEST(test_only_a_long_delay_that_a_worker_asks_for_is_postponed),
        TEST(test_a_step_is_failing_from_its_fifth_failure_until_it_completes),
        TEST(test_the_age_of_a_step_counts_from_its_assignment),
        TEST(test_a_subscription_has_no_age),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
