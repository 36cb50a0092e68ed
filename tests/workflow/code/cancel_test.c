/* Rules 2: who may replay a run, and what a cancel and a return leave behind. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/code/function.h"

#define CANCEL(id)   COMMAND("'cancel', 'id': " #id)
#define STOP(id, of) COMMAND("'stop', 'id': " #id ", 'operation': " #of ", 'timeoutMs': 9000")

static const struct msg_fault outage = {.status = 503, .effect = EFFECT_NONE};
static const struct msg_fault defect = {.status = 500, .is_final = true, .effect = EFFECT_NONE};

/* Returns the status, and the causes of what is listed. */
static const char *ending(void)
{
    return driver_show("w", "[.status, (.unknownSteps // [])[].cause]");
}

static const char *first_value(void)
{
    return driver_show("w", "[.steps[] | select(.state == \"out\")][-1].input.inputs[0].value");
}

static enum pawl_error turns_read(uint32_t operation, uint32_t rules)
{
    const struct world_handout step = assigned("w", operation);
    return driver_decide((struct command){.kind = CMD_TURNS,
                                          .verb = VERB_SERVE,
                                          .session = step.session,
                                          .save = {.worker.namespace_name = BYTES_INITIAL("test"),
                                                   .run = step.handout.run,
                                                   .step = step.handout.step,
                                                   .fence = step.handout.fence,
                                                   .rules = rules}});
}

/* ---- the choice of rules ---- */

static void a_run_keeps_the_rules_of_its_first_turn(void **state)
{
    (void)state;
    assert_int_equal(assigned("w", 0).handout.rules, 2);
    turn_under_rules_1("w", START WORK(1, ""), "");
    complete("w", 1);
    assert_int_equal(assigned("w", 0).handout.rules, 0);
    assert_int_equal(turns_read(0, 0), PAWL_OK);

    report(assigned("w", 0), (struct msg_report){.turn = next_turn("w", RESULT(1), RULES_2)});
    assert_incident("w", "only the first turn");
}

static void no_new_run_gets_rules_1(void **state)
{
    (void)state;
    const struct bytes first = json("{'number': 1, 'events': [" START "]}");
    report(assigned("w", 0), (struct msg_report){.turn = first});
    assert_incident("w", "must have 'rules: 2'");

    control("w", CONTROL_RETRY);
    turn("w", START WORK(1, ""), RULES_2);
}

static void an_older_worker_loses_the_step_without_spending_an_attempt(void **state)
{
    (void)state;
    turn("w",
         START COMMAND(
             "'step', 'id': 1, 'arguments': 7, 'atMostOnce': true, 'retry': {'retries': 0}"),
         RULES_2);
    const struct bytes key = assigned("w", 1).handout.idempotency_key;
    for (int i = 0; i < 64; i++) {
        assert_string_equal(running("w"), "fn:1.0.0");
        assert_int_equal(turns_read(1, 0), PAWL_E_STALE);
        assert_string_equal(running("w"), "");
        driver_advance_ms(10000);
    }
    assert_incident("w", "newer SDK");

    control("w", CONTROL_RETRY);
    assert_int_equal(turns_read(1, 2), PAWL_OK);
    assert_int_equal(assigned("w", 1).handout.attempt, 1);
    assert_true(bytes_equal(assigned("w", 1).handout.idempotency_key, key));
    complete("w", 1);

    assert_int_equal(turns_read(0, 0), PAWL_E_STALE);
    driver_advance_ms(1000);
    turn("w", RESULT(1) WORK(2, ""), "");
    const uint32_t step = assigned("w", 2).handout.step;
    carry("w", 2, RESULT(2) RETURN(1));
    assert_json(ending(), "['completed']");

    assert_int_equal(
        driver_control(
            "w", (struct msg_control){.act = CONTROL_FORK, .task = bytes_string(text("%u", step))}),
        PAWL_OK);
    assert_string_equal(running("w"), "work");
}

/* ---- a cancel ---- */

static void results_arrive_before_the_cancel(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, "") WORK(3, ""), RULES_2);
    complete("w", 1);
    control("w", CONTROL_CANCEL);
    assert_string_equal(offered("w"), "result 1,cancel");

    driver_advance_ms(1);
    complete("w", 2);
    fail_step("w", 3, defect);
    const struct msg_report outdated = {.turn = next_turn("w", RESULT(1) CANCELLED CANCEL(2), "")};
    assert_string_equal(report(assigned("w", 0), outdated), "stale");
    assert_string_equal(offered("w"), "result 1,result 2,cancel");

    turn("w", RESULT(1) RESULT(2) CANCELLED CANCEL(3) RETURN(1), "");
    assert_json(ending(), "['cancelled','dropped']");
}

static void nothing_starts_until_the_function_has_answered(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, "") WORK(3, ""), RULES_2);
    fail_step("w", 1, outage);
    fail_step("w", 2, outage);
    control("w", CONTROL_CANCEL);
    carry("w", 3, RESULT(3) WORK(4, ""));
    driver_advance_ms(5000);
    turn("w", CANCELLED CANCEL(2), ", 'more': true");
    assert_string_equal(running("w"), "fn:1.0.0");

    turn("w", CANCEL(4), "");
    assert_string_equal(running("w"), "work");
    assert_int_equal(assigned("w", 1).handout.attempt, 2);
    carry("w", 1, RESULT(1) RETURN(1));
    assert_json(ending(), "['cancelled','dropped']");
}

static void a_spared_step_outlasts_a_pause(void **state)
{
    (void)state;
    turn("w", START WORK(1, ", 'retry': {}"), RULES_2);
    fail_step("w", 1, outage);
    control("w", CONTROL_PAUSE);
    driver_advance_ms(5000);
    control("w", CONTROL_CANCEL);
    assert_string_equal(running("w"), "fn:1.0.0");
    turn("w", CANCELLED, "");
    assert_string_equal(running("w"), "work");
}

static void a_cancel_precedes_the_inputs_on_which_a_turn_has_failed(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), RULES_2);
    complete("w", 1);
    fail_step("w", 0, defect);
    control("w", CONTROL_CANCEL);
    assert_string_equal(offered("w"), "cancel");
    turn("w", CANCELLED CANCEL(1) RETURN(1), "");
    assert_json(ending(), "['cancelled']");
}

static void a_cancel_lists_a_queued_operation_that_may_be_a_clean_up(void **state)
{
    static const struct {
        const char *events, *types;
    } cases[] = {
        {WORK(2, "") CANCELLED CANCEL(2), "['work']"},
        {WORK(2, UNDOABLE) WORK(3, "") WORK(4, "") CANCELLED CANCEL(4) CANCEL(3) CANCEL(2),
         "['work']"},
        {COMMAND("'signal', 'id': 2, 'workflowId': 'w', 'type': 'unlock'") CANCELLED CANCEL(2),
         "['unlock']"},
        {COMMAND("'child', 'id': 2, 'workflow': 'fn'") CANCELLED CANCEL(2), "['fn']"},
        {WORK(2, UNDOABLE) CANCELLED CANCEL(2), "[]"},
        {WORK(2, "") WORK(3, UNDOABLE) CANCEL(2) CANCELLED CANCEL(3), "[]"},
        {WORK(2, "") WORK(3, UNDOABLE) CANCELLED STOP(4, 2) CANCEL(3), "[]"},
    };
    (void)state;

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *id = text("case-%zu", i);
        driver_start("fn", id, "1");
        turn(id, START WORK(1, ""), RULES_2);
        complete(id, 1);
        control(id, CONTROL_CANCEL);
        turn(id, text(RESULT(1) "%s" RETURN(1), cases[i].events), "");
        assert_json(driver_show(id, "[(.unknownSteps // [])[].type]"), cases[i].types);
    }
}

static void a_spared_step_stays_queued_between_cancelled_ones(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), RULES_2);
    complete("w", 1);
    control("w", CONTROL_CANCEL);
    turn("w",
         RESULT(1) WORK(2, UNDOABLE) WORK(3, "") WORK(4, UNDOABLE) CANCELLED CANCEL(2) CANCEL(4),
         "");
    assert_string_equal(running("w"), "work");
    carry("w", 3, RESULT(3) RETURN(1));
    assert_json(ending(), "['cancelled']");
}

static void a_cancel_lists_neither_the_first_step_nor_one_with_an_incident(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), RULES_2);
    fail_step("w", 1, outage);
    fail_step("w", 2, defect);
    turn("w", "", ", 'uncaught': 2");
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED CANCEL(1) CANCEL(2) RETURN(1), "");
    assert_json(ending(), "['cancelled']");
}

static void saga_cancel(void)
{
    turn("w", START WORK(1, UNDOABLE), RULES_2);
    carry("w", 1, RESULT(1));
    control("w", CONTROL_CANCEL);
}

static void assert_unfinished(void)
{
    assert_string_equal(running("w"), "undo");
    driver_complete();
    assert_json(ending(), "['cancelled','unfinished']");

    const struct msg_control settle = {.act = CONTROL_SETTLE, .effect = EFFECT_DONE};
    assert_int_equal(driver_control("w", settle), PAWL_OK);
    assert_json(ending(), "['cancelled']");
}

static void a_clean_up_without_a_worker_is_listed(void **state)
{
    (void)state;
    saga_cancel();
    driver_advance_ms(60000);
    assert_unfinished();
}

static void a_clean_up_with_a_defect_is_listed(void **state)
{
    (void)state;
    saga_cancel();
    fail_step("w", 0, defect);
    assert_unfinished();
}

static void a_clean_up_that_fails_is_listed(void **state)
{
    (void)state;
    saga_cancel();
    turn("w", CANCELLED COMMAND("'fail'"), "");
    assert_unfinished();
}

static void an_incident_that_outlasts_the_clean_up_is_listed(void **state)
{
    (void)state;
    saga_cancel();
    turn("w", CANCELLED WORK(2, ""), "");
    fail_step("w", 2, defect);
    turn("w", "", ", 'uncaught': 2");
    driver_advance_ms(60000);
    assert_unfinished();
}

static void a_cancel_of_a_failed_clean_up_repeats_no_step(void **state)
{
    (void)state;
    saga_cancel();
    turn("w", CANCELLED WORK(2, ", 'atMostOnce': true"), "");
    fail_step("w", 2, defect);
    turn("w", "", ", 'uncaught': 2");
    control("w", CONTROL_GIVE_UP);
    control("w", CONTROL_CANCEL);

    assert_string_equal(running("w"), "undo");
    driver_complete();
    assert_json(ending(), "['cancelled']");
}

static void a_clean_up_without_operations_waits_for_its_timeout(void **state)
{
    (void)state;
    turn("w", START WORK(1, ", 'atMostOnce': true"), RULES_2);
    fail_step("w", 1, defect);
    turn("w", "", ", 'uncaught': 1");
    control("w", CONTROL_GIVE_UP);
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED, "");

    assert_json(driver_why("w", "[.waits[].because]"), "['time']");
    driver_advance_ms(60000);
    assert_json(driver_show("w", ".status"), "'cancelled'");
}

/* ---- stop ---- */

static void a_stop_waits_for_the_report_of_the_revoked_step(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), RULES_2);
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED STOP(2, 1), "");
    driver_advance_ms(8000);
    assert_string_equal(running("w"), "");

    assert_string_equal(report(assigned("w", 1), (struct msg_report){.outcome = REPORT_FAILED}),
                        "STALE");
    assert_string_equal(first_value(), "true");
    turn("w", RESULT(2) RETURN(1), "");
    assert_json(ending(), "['cancelled']");
}

static void a_stopped_step_that_has_succeeded_stays_listed(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), RULES_2);
    carry("w", 2, RESULT(2) STOP(3, 1));
    report(assigned("w", 1), (struct msg_report){.outcome = REPORT_COMPLETED});
    turn("w", RESULT(3) RETURN(1), "");
    assert_json(ending(), "['completed',null]");
}

static void a_step_that_does_not_stop_stays_listed(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), RULES_2);
    carry("w", 2, RESULT(2) STOP(3, 1));
    driver_advance_ms(9000);
    assert_string_equal(first_value(), "false");
    turn("w", RESULT(3) RETURN(1), "");
    assert_json(ending(), "['completed',null]");
}

static void a_stop_waits_for_a_draining_step_but_not_for_a_queued_one(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE) WORK(2, "") STOP(3, 2), RULES_2);
    assert_string_equal(first_value(), "true");
    turn("w", RESULT(3) STOP(4, 1), "");
    assert_string_equal(running("w"), "work");
    complete("w", 1);
    assert_string_equal(offered("w"), "result 4");
    assert_string_equal(first_value(), "true");
}

/* ---- a return ---- */

static void a_return_lists_a_step_that_it_drops(void **state)
{
    (void)state;
    turn_end_early("w", START WORK(1, "") WORK(2, "") CANCEL(1) RETURN(1));
    assert_json(ending(), "['completed','dropped']");
}

static void a_return_lists_a_step_between_its_attempts(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), RULES_2);
    fail_step("w", 1, outage);
    complete("w", 2);
    turn_end_early("w", RESULT(2) RETURN(1));
    assert_json(ending(), "['completed','dropped']");
}

static void a_continuation_lists_an_unread_error(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), RULES_2);
    const struct msg_target first = {.run = assigned("w", 1).handout.run};
    complete("w", 1);
    turn_end_early("w", RESULT(1) COMMAND("'continue', 'unread': 'mail'"));
    assert_json(driver_ask(REQUEST_SHOW, &schema_target, &first, "[.unknownSteps[].cause]"),
                "['dropped']");

    const char *events = START COMMAND("'return', 'unread': 'mail'");
    driven.level = LEVEL_NO_NEW_RULES_1 - 1;
    report(assigned("w", 0), (struct msg_report){.turn = next_turn("w", events, RULES_1)});
    assert_incident("w", "needs rules 2");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_run_keeps_the_rules_of_its_first_turn),
        FUNCTION_TEST(no_new_run_gets_rules_1),
        FUNCTION_TEST(an_older_worker_loses_the_step_without_spending_an_attempt),
        FUNCTION_TEST(results_arrive_before_the_cancel),
        FUNCTION_TEST(nothing_starts_until_the_function_has_answered),
        FUNCTION_TEST(a_spared_step_outlasts_a_pause),
        FUNCTION_TEST(a_cancel_precedes_the_inputs_on_which_a_turn_has_failed),
        FUNCTION_TEST(a_cancel_lists_a_queued_operation_that_may_be_a_clean_up),
        FUNCTION_TEST(a_spared_step_stays_queued_between_cancelled_ones),
        FUNCTION_TEST(a_cancel_lists_neither_the_first_step_nor_one_with_an_incident),
        FUNCTION_TEST(a_clean_up_without_a_worker_is_listed),
        FUNCTION_TEST(a_clean_up_with_a_defect_is_listed),
        FUNCTION_TEST(a_clean_up_that_fails_is_listed),
        FUNCTION_TEST(an_incident_that_outlasts_the_clean_up_is_listed),
        FUNCTION_TEST(a_cancel_of_a_failed_clean_up_repeats_no_step),
        FUNCTION_TEST(a_clean_up_without_operations_waits_for_its_timeout),
        FUNCTION_TEST(a_stop_waits_for_the_report_of_the_revoked_step),
        FUNCTION_TEST(a_stopped_step_that_has_succeeded_stays_listed),
        FUNCTION_TEST(a_step_that_does_not_stop_stays_listed),
        FUNCTION_TEST(a_stop_waits_for_a_draining_step_but_not_for_a_queued_one),
        FUNCTION_TEST(a_return_lists_a_step_that_it_drops),
        FUNCTION_TEST(a_return_lists_a_step_between_its_attempts),
        FUNCTION_TEST(a_continuation_lists_an_unread_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
