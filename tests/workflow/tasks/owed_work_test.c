/* Retention of failed runs, and of the work that they owe. */
#include "tests/workflow/tasks/expiry.h"

/* Completes a step with a compensation, and fails if the input is true. */
static void order_run(const char *id, const char *input, int signal_count)
{
    driver_deploy(DRIVER_HEAD(
        "order", "1.0.0",
        "") "do: [ pay: { call: work, metadata: { pawl: { compensate: { call: undo } } } },"
            " ship: { call: work },"
            " f: { if: $workflow.input, raise: { error: { type: runtime, status: 500 } } } ]");
    driver_start("order", id, input);
    for (int i = 0; i < signal_count; i++)
        driver_signal(id, "{\"type\": \"a\"}");
    driver_complete();
    driver_complete();
}

/* Fails with nothing to settle, so that retention may delete it. */
static void failure_run(const char *id, int signal_count)
{
    driver_deploy(DRIVER_HEAD(
        "failure", "1.0.0",
        "") "do: [ a: { call: work }, f: { raise: { error: { type: runtime, status: 500 } } } ]");
    driver_start("failure", id, "{}");
    for (int i = 0; i < signal_count; i++)
        driver_signal(id, "{\"type\": \"a\"}");
    driver_complete();
}

static const char *stored(void)
{
    const struct msg_list list = {.namespace_name = space};
    return driver_ask(REQUEST_LIST, &schema_list, &list,
                      "[.instances[].workflowId] | sort | join(\" \")");
}

static const char *audited(void)
{
    return driver_ask(
        REQUEST_AUDIT, &schema_list, &(struct msg_list){.limit = 0},
        "[.acts[] | select(.act == \"workflow-expired\") | .detail + .reason[40:]] | sort");
}

static void test_many_runs_do_not_displace_the_audit_log(void **state)
{
    (void)state;
    driven.misses_rows = false;
    order_run("a", "false", 0);
    assert_int_equal(retention_set(10, 0), PAWL_OK);
    for (int i = 0; i < 110; i++) {
        failure_run("a", 1);
        assert_int_equal(expire_after_s(10), 1);
    }
    assert_string_equal(driver_ask(REQUEST_AUDIT, &schema_list, &(struct msg_list){.limit = 200},
                                   "[(.acts | length), ([.acts[].count] | add)]"),
                        "[102,10]");
}

static void test_an_open_parent_keeps_a_child_with_unknown_outcomes(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") "do: [ a: { call: work } ]");
    driver_deploy(
        DRIVER_HEAD("parent", "1.0.0", "") "do: [ c: { run: { workflow: { namespace: test, name: "
                                           "kid, version: 1.0.0 } } }, w: { wait: P1D } ]");
    driver_start("parent", "p", "{}");
    assert_int_equal(driver_control("p", (struct msg_control){.act = CONTROL_SKIP}), PAWL_OK);
    assert_int_equal(retention_set(10, 0), PAWL_OK);
    assert_int_equal(expire_after_s(10), 0);
    assert_string_equal(driver_show("p", ".unknownSteps | length"), "1");
}

static void test_a_forked_run_and_a_completed_child_owe_nothing(void **state)
{
    (void)state;
    order_run("a", "true", 1);
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("ship"), .new_id = BYTES_LITERAL("fork")};
    assert_int_equal(driver_control("a", fork), PAWL_OK);
    driver_deploy(DRIVER_HEAD(
        "parent", "1.0.0",
        "") "do: [ c: { run: { workflow: { namespace: test, name: order, version: 1.0.0 } } } ]");
    driver_start("parent", "p", "false");
    driver_complete();
    driver_complete();
    assert_string_equal(driver_show("p", ".status"), "\"completed\"");
    assert_int_equal(retention_set(10, 0), PAWL_OK);
    assert_int_equal(expire_after_s(10), 0);
    assert_string_equal(stored(), "\"fork\"");
}

static void test_a_rule_keeps_failed_runs_longer_but_prevents_no_erasure(void **state)
{
    (void)state;
    failure_run("before", 1);
    assert_int_equal(retention_set(10, 60), PAWL_OK);
    driver_advance_ms(1);
    failure_run("after", 1);
    order_run("completed", "false", 0);
    assert_int_equal(expire_after_s(59), 0);
    assert_string_equal(stored(), "\"after before\"");
    assert_int_equal(expire_after_s(1), 2);

    failure_run("erased", 1);
    failure_run("kept", 1);
    assert_int_equal(retention_set(10, UINT64_MAX), PAWL_OK);
    assert_int_equal(driver_control("erased", (struct msg_control){.act = CONTROL_DELETE}),
                     PAWL_OK);
    assert_int_equal(expire_after_s(1000000), 0);
    assert_string_equal(stored(), "\"kept\"");
    assert_int_equal(retention_set(10, 0), PAWL_OK); /* keeps the period of failed runs */
    assert_int_equal(expire_after_s(0), 0);
    assert_int_equal(retention_set(10, 10), PAWL_OK);
    assert_int_equal(expire_after_s(0), 1);
    assert_null(world_first(&driven, TABLE_INSTANCE));
}

static void control(const char *id, struct msg_control message)
{
    assert_int_equal(driver_control(id, message), PAWL_OK);
}

static void test_an_unsettled_run_outlives_every_period(void **state)
{
    (void)state;
    assert_int_equal(retention_set(10, 60), PAWL_OK);
    order_run("cancelled", "true", 0);
    order_run("completed", "false", 0);
    order_run("erased", "true", 0);
    order_run("forked", "true", 0);
    order_run("refunded", "true", 0);
    driver_start("order", "unknown", "false");
    control("unknown", (struct msg_control){.act = CONTROL_TERMINATE});
    assert_int_equal(expire_after_s(1000000), 0);
    assert_string_equal(stored(), "\"cancelled erased forked refunded unknown\"");
    assert_null(world_first(&driven, TABLE_EXPIRY));

    control("cancelled", (struct msg_control){.act = CONTROL_CANCEL});
    driver_complete();
    control("erased", (struct msg_control){.act = CONTROL_DELETE});
    control("forked", (struct msg_control){.act = CONTROL_FORK,
                                           .task = BYTES_LITERAL("ship"),
                                           .new_id = BYTES_LITERAL("fork")});
    control("refunded", (struct msg_control){.act = CONTROL_SETTLE,
                                             .effect = EFFECT_NONE,
                                             .task = BYTES_LITERAL("pay"),
                                             .reason = BYTES_LITERAL("refunded by hand")});
    control("unknown", (struct msg_control){.act = CONTROL_SETTLE, .effect = EFFECT_DONE});
    assert_int_equal(expire_after_s(10), 0);
    assert_string_equal(stored(), "\"fork\"");
}

static void test_a_settled_failed_run_stays_for_its_period(void **state)
{
    (void)state;
    order_run("a", "true", 1);
    assert_int_equal(retention_set(10, 60), PAWL_OK);
    assert_int_equal(expire_after_s(10), 0);
    control("a", (struct msg_control){.act = CONTROL_SETTLE,
                                      .effect = EFFECT_NONE,
                                      .task = BYTES_LITERAL("pay"),
                                      .reason = BYTES_LITERAL("refunded by hand")});
    assert_int_equal(expire_after_s(49), 0);
    assert_int_equal(expire_after_s(1), 1);
    assert_string_equal(audited(), "[\"a of order had 1 unconsumed signal\"]");
}

static void test_the_period_must_be_longer(void **state)
{
    (void)state;
    assert_int_equal(retention_set(60, 59), PAWL_E_INVALID);
    assert_int_equal(retention_set(0, 60), PAWL_E_INVALID);
    assert_int_equal(retention_set(60, UINT64_MAX - 1), PAWL_E_INVALID);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_an_open_parent_keeps_a_child_with_unknown_outcomes,
                                        driver_setup, driver_teardown),
        cmocka_unit_test_setup_teardown(test_many_runs_do_not_displace_the_audit_log, driver_setup,
                                        driver_teardown),
        TEST(test_a_forked_run_and_a_completed_child_owe_nothing),
        TEST(test_a_rule_keeps_failed_runs_longer_but_prevents_no_erasure),
        TEST(test_an_unsettled_run_outlives_every_period),
        TEST(test_a_settled_failed_run_stays_for_its_period),
        TEST(test_the_period_must_be_longer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
