/* The operations of a function have the retries, compensations and repairs of other tasks. */
#include "tests/workflow/code/function.h"
#include "tests/workflow/support/old_rows.h"

static const struct msg_fault outage = {.status = 503, .effect = EFFECT_NONE};
static const struct msg_fault declined = {
    .status = 402, .detail = BYTES_INITIAL("declined"), .is_final = true, .effect = EFFECT_NONE};

static const char *status_of(const char *id)
{
    return driver_show(id, ".status");
}

static const char *sleep_for(uint32_t id, uint64_t ms)
{
    return text("{'command': 'sleep', 'id': %u, 'until': %llu},", id,
                (unsigned long long)driven.now_us / 1000 + ms);
}

static const char *newest_type(void)
{
    return arena_string(&driven.lasting, driven.handouts[driven.handout_count - 1].handout.type);
}

/* ---- steps ---- */

static void each_step_has_its_own_retry_policy(void **state)
{
    (void)state;
    turn("w",
         START WORK(1, ", 'retry': {'retries': 2, 'delayMs': 1000, 'factor': 3}")
             WORK(2, ", 'retry': {'retries': 0}"),
         "");
    const struct bytes key = assigned("w", 1).handout.idempotency_key;
    assert_false(bytes_equal(key, assigned("w", 2).handout.idempotency_key));

    fail_step("w", 2, outage);
    turn("w", ERROR(2), "");
    for (uint32_t attempt = 1, delay_ms = 1000; attempt < 3; attempt++, delay_ms *= 3) {
        fail_step("w", 1, outage);
        driver_advance_ms(delay_ms - 1);
        assert_string_equal(running("w"), "");
        driver_advance_ms(1);
        assert_int_equal(assigned("w", 1).handout.attempt, attempt + 1);
        assert_true(bytes_equal(assigned("w", 1).handout.idempotency_key, key));
    }
    fail_step("w", 1, outage);
    assert_string_equal(offered("w"), "error 1");
}

static void a_step_without_a_policy_has_the_safe_default(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ", 'atMostOnce': true") WORK(3, ", 'timeoutMs': 500"), "");
    fail_step("w", 1, outage);
    fail_step("w", 2, (struct msg_fault){.status = 503, .effect = EFFECT_UNKNOWN});
    turn("w", ERROR(2), "");

    driver_advance_ms(5000);
    assert_int_equal(assigned("w", 1).handout.attempt, 2);
    assert_string_equal(offered("w"), "error 3");
    assert_json(driver_show("w", "[.unknownSteps[].items]"), "[[2],[3]]");
}

static void a_call_of_the_definition_renders_its_arguments(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", "calls: { twice: { call: work, with: { n: '${ . * 2 }' } } }"));
    driver_start("fn", "v", "null");
    turn("v", START COMMAND("'step', 'id': 1, 'call': 'twice', 'arguments': 4, 'retry': {}"), "");
    assert_true(bytes_equal(assigned("v", 1).handout.input, json("{'n': 8}")));
}

static void an_uncaught_error_is_an_incident_at_its_step(void **state)
{
    (void)state;
    turn("w", START WORK(1, ", 'source': 'orders.py:41'") WORK(2, ", 'retry': {}"), "");
    fail_step("w", 1, declined);
    turn("w", "", ", 'uncaught': 1");
    assert_incident("w", "declined");
    assert_json(driver_why("w", "[.waits[] | select(.incident) | [.task, .source, .items]]"),
                "[['/do/0/function/w','orders.py:41',[1]]]");

    control("w", CONTROL_RETRY);
    assert_int_equal(assigned("w", 1).handout.attempt, 2);
    carry("w", 1, RESULT(1));

    fail_step("w", 2, declined);
    turn("w", "", ", 'uncaught': 2");
    const struct msg_control skip = {
        .act = CONTROL_SKIP, .task = BYTES_INITIAL("w[2]"), .output = json("9")};
    assert_int_equal(driver_control("w", skip), PAWL_OK);
    assert_string_equal(driver_show("w", ".steps[-1].input.inputs[0].value"), "9");
}

static void giving_up_fails_the_run_and_a_retry_continues_it(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), "");
    fail_step("w", 1, declined);
    turn("w", "", ", 'uncaught': 1");
    control("w", CONTROL_GIVE_UP);
    assert_json(driver_show("w", "[.status, .fault.detail]"), "['faulted','declined']");
    assert_json(driver_why("w", "[.waits[].because]"), "['failed']");

    control("w", CONTROL_RETRY);
    fail_step("w", 1, declined);
    turn("w", ERROR(1) RETURN(1), "");
    assert_json(status_of("w"), "'completed'");
}

/* ---- ends ---- */

static void a_return_drains_steps_that_have_a_compensation(void **state)
{
    (void)state;
    turn("w", text(START WORK(1, "") WORK(2, UNDOABLE) WORK(3, "") "%s", sleep_for(4, 9000)), "");
    complete("w", 1);
    turn_end_early("w", RESULT(1) RETURN(5));
    assert_json(status_of("w"), "'running'");
    assert_string_equal(running("w"), "work");

    complete("w", 2);
    assert_json(driver_show("w", "[.status, .output]"), "['completed',5]");
}

static void a_failure_keeps_its_compensations_for_a_cancel(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    carry("w", 1, RESULT(1) COMMAND("'fail', 'error': {'status': 422, 'detail': 'no stock'}"));
    assert_json(driver_show("w", "[.status, .fault.status, .fault.detail]"),
                "['faulted',422,'no stock']");
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}),
                     PAWL_E_CONFLICT);

    control("w", CONTROL_CANCEL);
    assert_string_equal(running("w"), "undo");
    driver_complete();
    assert_json(status_of("w"), "'cancelled'");
}

static void a_cancelled_operation_gives_no_input(void **state)
{
    (void)state;
    turn("w", text(START WORK(1, "") WORK(2, UNDOABLE) WORK(3, "") "%s", sleep_for(4, 10)), "");
    carry("w", 1,
          RESULT(1) COMMAND("'cancel', 'id': 2") COMMAND("'cancel', 'id': 3")
              COMMAND("'cancel', 'id': 4") COMMAND("'compensate', 'id': 5"));
    driver_advance_ms(20);
    assert_string_equal(running("w"), "work");

    /* The compensation has waited for the cancelled step. */
    complete("w", 2);
    assert_true(bytes_equal(driven.handouts[driven.handout_count - 1].handout.input,
                            json("{'input': 2, 'output': 2}")));
    driver_complete();
    assert_string_equal(offered("w"), "result 5");
}

static void assert_only_listed(const char *id, struct bytes key)
{
    assert_json(driver_show(id, "[.unknownSteps[]? | [.items, .type, .interrupted, .key]]"),
                text("[[[2],'work',true,'%s']]", arena_string(&driven.lasting, key)));
}

static void a_step_that_succeeds_after_its_cancel_is_listed(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE) WORK(2, UNDOABLE ", 'retry': {}"), "");
    fail_step("w", 2, outage);
    driver_advance_ms(5000);
    const struct bytes key = assigned("w", 2).handout.idempotency_key;

    carry("w", 1, RESULT(1) COMMAND("'cancel', 'id': 2") WORK(3, ""));
    complete("w", 2);
    carry("w", 3, RESULT(3) RETURN(1));
    assert_json(status_of("w"), "'completed'");
    assert_only_listed("w", key);
}

static void a_cancelled_result_is_listed_until_it_is_compensated(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, UNDOABLE), "");
    const struct bytes key = assigned("w", 2).handout.idempotency_key;
    complete("w", 1);
    complete("w", 2);
    turn("w", RESULT(1) COMMAND("'cancel', 'id': 2") WORK(3, ""), "");
    assert_only_listed("w", key);

    carry("w", 3, RESULT(3) COMMAND("'compensate', 'id': 4"));
    driver_complete();
    assert_json(driver_show("w", "[.unknownSteps[]?]"), "[]");
}

static void a_return_lists_unconsumed_results_that_have_a_compensation(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE) WORK(2, UNDOABLE) WORK(3, ""), "");
    const struct bytes key = assigned("w", 2).handout.idempotency_key;
    for (uint32_t id = 1; id <= 3; id++)
        complete("w", id);

    turn_end_early("w", RESULT(1) RETURN(1));
    assert_json(status_of("w"), "'completed'");
    assert_only_listed("w", key);
}

static void a_compensation_waits_until_an_earlier_error_is_consumed(void **state)
{
    (void)state;
    turn("w",
         START WORK(1, UNDOABLE ", 'compensateUnknown': true") COMMAND("'compensate', 'id': 2"),
         "");
    fail_step("w", 1, (struct msg_fault){.is_final = true, .effect = EFFECT_UNKNOWN});
    assert_string_equal(running("w"), "fn:1.0.0");

    turn("w", ERROR(1), "");
    assert_string_equal(running("w"), "undo");
}

static void compensate_twice(const char *id)
{
    turn(id, START WORK(1, UNDOABLE), "");
    carry(id, 1, RESULT(1) WORK(2, UNDOABLE));
    carry(id, 2, RESULT(2) COMMAND("'compensate', 'id': 3") COMMAND("'compensate', 'id': 4"));
}

static void two_compensations_run_one_at_a_time(void **state)
{
    (void)state;
    const char *undone = "[.steps[] | select(.type == \"undo\").input.input | values]";
    compensate_twice("w");
    assert_json(driver_show("w", undone), "[2]");

    driver_complete();
    assert_json(driver_show("w", undone), "[1]");

    driver_complete();
    turn("w", RESULT(3) RESULT(4) RETURN(1), "");
    assert_json(status_of("w"), "'completed'");
}

static void a_run_of_cluster_version_14_keeps_its_concurrent_compensations(void **state)
{
    (void)state;
    /* Version 14 has started the function `old`. */
    old_rows_load(&driven, "concurrent-compensations");

    compensate_twice("old");
    assert_json(driver_show("old", "[.steps[-2:][].type]"), "['undo','undo']");

    /* In sequence, the later compensation could not have completed first. */
    const size_t end = driven.handout_count;
    for (size_t i = end; i-- > end - 2;)
        assert_string_equal(report(driven.handouts[i], (struct msg_report){.step = 0}), "");
    turn("old", RESULT(4) RESULT(3) COMMAND("'step', 'id': 5, 'name': 'last', 'type': 'work'"), "");
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("copy")};
    if (driver_control("old", fork) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
    assert_string_equal(running("copy"), "work");
}

static void a_compensation_leaves_a_later_step_that_will_be_retried(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    carry("w", 1,
          RESULT(1) COMMAND("'compensate', 'id': 2")
              WORK(3, UNDOABLE ", 'compensateUnknown': true, 'retry': {'delayMs': 1000}"));
    struct msg_fault lost = outage;
    lost.effect = EFFECT_UNKNOWN;
    fail_step("w", 3, lost);
    assert_string_equal(running("w"), "undo");

    driver_complete();
    assert_string_equal(offered("w"), "result 2");
    assert_json(driver_show("w", "[.compensations[].input.input]"), "[3]");
}

static void a_compensation_leaves_a_later_step_whose_error_is_pending(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    carry("w", 1,
          RESULT(1) COMMAND("'compensate', 'id': 2")
              WORK(3, UNDOABLE ", 'compensateUnknown': true"));
    struct world_handout undo = driven.handouts[driven.handout_count - 1];
    if (undo.handout.operation == 3)
        undo = driven.handouts[driven.handout_count - 2];
    fail_step("w", 3, (struct msg_fault){.is_final = true, .effect = EFFECT_UNKNOWN});

    assert_string_equal(report(undo, (struct msg_report){.output = json("null")}), "");
    assert_string_equal(running("w"), "fn:1.0.0");
}

static void a_commit_discards_compensations(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    carry("w", 1,
          RESULT(1) COMMAND("'commit'") WORK(2, UNDOABLE)
              COMMAND("'attributes', 'values': {'stage': 'paid'}"));
    complete("w", 2);
    assert_json(driver_show("w", "[.attributes, [.compensations[].input.input]]"),
                "[{'stage':'paid'},[2]]");
}

static void a_cancel_drains_then_cleans_up_then_compensates(void **state)
{
    (void)state;
    turn_under_rules_1("w", START WORK(1, UNDOABLE) WORK(2, ""), "");
    control("w", CONTROL_CANCEL);
    assert_string_equal(running("w"), "work");

    const struct msg_report outcome = {.turn = next_turn("w", RESULT(1) RETURN(1), "")};
    assert_string_equal(report(assigned("w", 1), outcome), "stale");
    assert_string_equal(offered("w"), "cancel");
    turn("w", CANCELLED WORK(3, ""), "");
    control("w", CONTROL_CANCEL);

    carry("w", 3, RESULT(3) RETURN(1));
    assert_string_equal(running("w"), "undo");
    driver_complete();
    assert_json(status_of("w"), "'cancelled'");
}

static void nothing_holds_up_a_cancel_for_long(void **state)
{
    (void)state;
    control("w", CONTROL_CANCEL);
    assert_json(status_of("w"), "'cancelled'");

    for (int i = 0; i < 3; i++) {
        const char *id = text("w%d", i);
        driver_start("fn", id, "null");
        turn(id, START WORK(1, UNDOABLE), "");
        carry(id, 1, RESULT(1));
        control(id, CONTROL_CANCEL);

        if (i == 0)
            fail_step(id, 0, declined);
        if (i == 1)
            turn(id, text(CANCELLED "%s", sleep_for(2, 90000)), "");
        driver_advance_ms(i > 0 ? 60000 : 0);
        assert_string_equal(newest_type(), "undo");
        driver_complete();
        assert_json(status_of(id), "'cancelled'");
    }
}

/* ---- waits ---- */

static void waits_do_not_queue_behind_steps(void **state)
{
    (void)state;
    const char *events = START;
    for (uint32_t id = 1; id <= 70; id++)
        events = text("%s{'command': 'step', 'id': %u, 'type': 'work'},", events, id);
    turn_under_rules_1("w", text("%s%s" COMMAND("'cancel', 'id': 65"), events, sleep_for(71, 10)),
                       "");
    driver_advance_ms(10);
    assert_string_equal(offered("w"), "result 71");

    complete("w", 1);
    assert_int_equal(driven.handouts[driven.handout_count - 1].handout.operation, 66);

    events = RESULT(71);
    for (uint32_t id = 72; id < 72 + 191; id++)
        events = text("%s%s", events, sleep_for(id, 1000));
    (void)report(assigned("w", 0), (struct msg_report){.turn = next_turn("w", events, "")});
    assert_incident("w", "at most 190 open operations");
}

static void a_listen_takes_the_published_event_that_correlates(void **state)
{
    (void)state;
    turn("w", START COMMAND("'listen', 'id': 1, 'type': 'paid', 'correlate': {'data.id': 7}"), "");
    assert_json(driver_why("w", "[.waits[].values.events]"),
                "[[{'type':'paid','expected':[{'from':'.data.id','value':7}]}]]");

    for (int id = 6; id <= 7; id++) {
        assert_string_equal(offered("w"), "none");
        const struct msg_publish event = {
            .namespace_name = BYTES_INITIAL("test"),
            .event = json(text("{'type': 'paid', 'data': {'id': %d}}", id))};
        assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = event}),
                         PAWL_OK);
    }
    assert_json(driver_show("w", ".steps[-1].input.inputs[0].value | [.type, .data.id]"),
                "['paid',7]");
}

static void a_child_is_compensated_with_its_parent(void **state)
{
    (void)state;
    turn("w",
         START COMMAND("'child', 'id': 1, 'workflow': 'fn', 'arguments': 3")
             COMMAND("'child', 'id': 2, 'workflow': 'nobody'"),
         "");
    const char *child = arena_string(&driven.lasting,
                                     driven.handouts[driven.handout_count - 1].handout.workflow_id);
    turn("w", ERROR(2), "");
    turn(child, START WORK(1, UNDOABLE), "");
    carry(child, 1, RESULT(1) RETURN(8));

    assert_string_equal(driver_show("w", ".steps[-1].input.inputs[0].value"), "8");
    turn("w", RESULT(1) COMMAND("'compensate', 'id': 3"), "");
    assert_string_equal(running(child), "undo");
    driver_complete();
    assert_string_equal(offered("w"), "result 3");
}

/* Operation 1 of the workflow is a child, which completes after one step with these options. */
static void child_complete(const char *id, const char *options)
{
    turn(id, START COMMAND("'child', 'id': 1, 'workflow': 'fn'"), "");
    const char *child = arena_string(&driven.lasting,
                                     driven.handouts[driven.handout_count - 1].handout.workflow_id);

    turn(child, text(START WORK(1, "%s"), options), "");
    carry(child, 1, RESULT(1) RETURN(8));
}

static void a_discarded_child_is_listed_until_it_is_compensated(void **state)
{
    (void)state;
    child_complete("w", UNDOABLE);
    turn("w", COMMAND("'cancel', 'id': 1") WORK(2, ""), "");
    assert_json(driver_show("w", "[.unknownSteps[]? | [.items, .type, .interrupted]]"),
                "[[[1],'fn:1.0.0',true]]");

    carry("w", 2, RESULT(2) COMMAND("'compensate', 'id': 3"));
    driver_complete();
    assert_json(driver_show("w", "[.unknownSteps[]?]"), "[]");
}

static void a_return_lists_only_an_unused_child_that_has_compensations(void **state)
{
    (void)state;
    const struct {
        const char *options, *events, *listed;
    } cases[] = {
        {UNDOABLE, RETURN(1), "[[1]]"},
        {UNDOABLE, RESULT(1) COMMAND("'return', 'losers': [1]"), "[[1]]"},
        {UNDOABLE, RESULT(1) RETURN(1), "[]"},
        {"", RETURN(1), "[]"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *id = text("w%zu", i);
        driver_start("fn", id, "null");
        child_complete(id, cases[i].options);

        turn_end_early(id, cases[i].events);
        assert_json(driver_show(id, "[.unknownSteps[]?.items]"), cases[i].listed);
    }
}

/* ---- a child that commits ---- */

#define CHILD(id) COMMAND("'child', 'id': " #id ", 'workflow': 'fn'")
#define FINAL     ", 'commit': 'workflow'"
#define DOUBTS    "[.waits[].doubt.check | strings]"

static const char *newest_workflow(void)
{
    return arena_string(&driven.lasting,
                        driven.handouts[driven.handout_count - 1].handout.workflow_id);
}

/* Returns the ID of the child that these events start, whose committing step is then running. */
static const char *shipment_start(const char *events)
{
    turn("w", events, "");
    const char *child = newest_workflow();
    turn(child, START WORK(1, FINAL), "");
    return child;
}

static void refund_check(void)
{
    assert_string_equal(running("w"), "undo");
    driver_complete();
    assert_string_equal(driver_show("w", ".status"), "\"cancelled\"");
}

static void hold_accept(const char *check)
{
    assert_string_equal(running("w"), "");
    assert_json(driver_why("w", DOUBTS), text("['%s']", check));
    const struct msg_control accept = {.act = CONTROL_RETRY, .accepts_doubt = true};
    assert_int_equal(driver_control("w", accept), PAWL_OK);
}

static void a_refund_after_a_committed_child_stops(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    complete("w", 1);
    carry(shipment_start(RESULT(1) CHILD(2)), 1, RESULT(1) RETURN(8));
    turn("w", RESULT(2), "");
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED RETURN(1), "");
    hold_accept("precedes-commit");
    refund_check();
}

static void a_cancel_that_overtakes_a_committing_child_stops(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    complete("w", 1);
    const char *child = shipment_start(RESULT(1) CHILD(2));
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED RETURN(1), "");

    complete(child, 1);
    hold_accept("precedes-commit");
    refund_check();
}

static void a_step_beside_a_committing_child_is_compensated(void **state)
{
    (void)state;
    const char *child = shipment_start(START WORK(1, UNDOABLE) CHILD(2));
    complete("w", 1);
    turn("w", RESULT(1), "");
    carry(child, 1, RESULT(1) RETURN(8));
    turn("w", RESULT(2), "");
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED RETURN(1), "");
    refund_check();
}

static void an_earlier_child_of_the_same_type_is_compensated(void **state)
{
    (void)state;
    turn("w", START CHILD(1), "");
    const char *sibling = newest_workflow();
    turn(sibling, START WORK(1, UNDOABLE), "");
    carry(sibling, 1, RESULT(1) RETURN(8));
    carry(shipment_start(RESULT(1) CHILD(2)), 1, RESULT(1) RETURN(8));
    turn("w", RESULT(2), "");

    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED RETURN(1), "");
    assert_string_equal(running(sibling), "undo");
}

static void a_compensation_without_a_cancel_stops_too(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    complete("w", 1);
    carry(shipment_start(RESULT(1) CHILD(2)), 1, RESULT(1) RETURN(8));
    turn("w", RESULT(2) COMMAND("'compensate', 'id': 3"), "");
    hold_accept("precedes-commit");
    assert_string_equal(running("w"), "undo");
}

static void a_compensation_past_the_point_of_no_return_stops(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE) WORK(2, FINAL), "");
    complete("w", 2);
    complete("w", 1);
    turn("w", RESULT(2) RESULT(1) COMMAND("'compensate', 'id': 3"), "");
    hold_accept("passed-commit");

    /* The charge has completed after the shipment, but had begun before it. */
    hold_accept("precedes-commit");
    driver_complete();
    assert_string_equal(offered("w"), "result 3");
}

static void a_function_that_fails_past_that_point_is_listed(void **state)
{
    (void)state;
    turn("w", START WORK(1, FINAL), "");
    carry("w", 1, RESULT(1) COMMAND("'fail', 'error': {'status': 400}"));
    assert_json(driver_show("w", "[.status, .unknownSteps[].cause]"), "['faulted','unfinished']");
}

static void a_cancelled_step_that_commits_is_listed(void **state)
{
    (void)state;
    turn("w", START WORK(1, FINAL) WORK(2, ""), "");
    carry("w", 2, RESULT(2) COMMAND("'cancel', 'id': 1") WORK(3, ""));
    complete("w", 1);
    carry("w", 3, RESULT(3) RETURN(1));
    assert_json(driver_show("w", "[.status, (.unknownSteps[] | .items, .cause, .note)]"),
                "['completed',[1],'abandoned',null]");
}

/* Cancels the run while the function's `compensate` reverses the second of two steps. */
static struct world_handout cancel_during_compensation(void)
{
    turn("w", START WORK(1, UNDOABLE), "");
    carry("w", 1, RESULT(1) WORK(2, UNDOABLE));
    carry("w", 2, RESULT(2) COMMAND("'compensate', 'id': 3"));
    const struct world_handout undo = driven.handouts[driven.handout_count - 1];
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED COMMAND("'cancel', 'id': 3") RETURN(1), "");
    return undo;
}

static void a_cancel_lets_a_running_compensation_finish(void **state)
{
    (void)state;
    const struct world_handout undo = cancel_during_compensation();
    assert_string_equal(report(undo, (struct msg_report){.outcome = REPORT_COMPLETED}), "");
    refund_check();
}

static void a_cancel_repeats_a_compensation_that_hangs(void **state)
{
    (void)state;
    const struct world_handout undo = cancel_during_compensation();
    driver_advance_ms(300000);
    assert_string_equal(report(undo, (struct msg_report){.outcome = REPORT_COMPLETED}), "STALE");
    driver_complete();
    refund_check();
    assert_json(driver_show("w", ".unknownSteps"), "null");
}

static void a_commit_does_not_hide_a_loser(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE) WORK(2, UNDOABLE) WORK(3, ""), "");
    for (uint32_t id = 1; id <= 3; id++)
        complete("w", id);
    turn("w", RESULT(1), "");
    turn("w", RESULT(2) RESULT(3) COMMAND("'commit'") COMMAND("'return', 'losers': [2, 3]"), "");
    assert_json(driver_show("w", "[.unknownSteps[] | .items, .cause]"), "[[2],'abandoned']");
}

static void a_supplied_result_reaches_the_compensation(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    fail_step("w", 1, (struct msg_fault){.effect = EFFECT_UNKNOWN, .is_final = true});
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED RETURN(1), "");

    const struct msg_control settle = {
        .act = CONTROL_SETTLE, .effect = EFFECT_DONE, .output = json("7")};
    assert_int_equal(driver_control("w", settle), PAWL_OK);
    assert_string_equal(running("w"), "undo");
    assert_json(driver_show("w", "[.steps[] | select(.type == \"undo\").input]"),
                "[{'input':1,'output':7}]");
}

static void a_loser_is_listed_until_it_is_settled(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE) WORK(2, UNDOABLE ", 'retry': {}") WORK(3, ""), "");
    const struct msg_control settle = {.act = CONTROL_SETTLE,
                                       .effect = EFFECT_DONE,
                                       .key = assigned("w", 2).handout.idempotency_key};
    carry("w", 1, RESULT(1));
    carry("w", 2, RESULT(2));
    carry("w", 3, RESULT(3) COMMAND("'return', 'losers': [2, 3]"));
    assert_json(driver_show("w", "[.status, .unknownSteps[].items]"), "['completed',[2]]");
    assert_json(driver_show("w", "[.unknownSteps[].type]"), "['w']"); /* its name, not 'undo' */

    assert_int_equal(driver_control("w", settle), PAWL_OK);
    assert_json(driver_show("w", "[.unknownSteps[]?]"), "[]");
}

static void a_loser_must_be_an_operation(void **state)
{
    (void)state;
    const struct bytes invalid = next_turn("w", START COMMAND("'return', 'losers': [1]"), "");
    (void)report(assigned("w", 0), (struct msg_report){.turn = invalid});
    assert_incident("w", "the IDs of operations");
}

/* ---- operators ---- */

static void why_offers_only_a_retry_for_a_failed_turn(void **state)
{
    (void)state;
    const char *const advice = ".waits[0] | [.keys, [.repairs[] | [.operation, .when, .request]]]";
    turn("w", START WORK(1, UNDOABLE), "");
    complete("w", 1);
    fail_step("w", 0, declined);
    assert_json(driver_why("w", advice), "[[],[['retry','always',{'incident':1}]]]");
    assert_null(strstr(driver_why("w", ".waits[0].says"), "skip"));
    assert_non_null(strstr(driver_why("w", ".waits[0].says"), "runs the function again"));

    control("w", CONTROL_GIVE_UP);
    assert_json(driver_why("w", advice), "[[],[['retry','always',{}]]]");
    assert_null(strstr(driver_why("w", ".waits[0].says"), "skip"));

    control("w", CONTROL_RETRY);
    turn("w", RESULT(1) RETURN(1), "");
}

static void why_offers_no_retry_after_a_function_has_failed_its_run(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    carry("w", 1, RESULT(1) COMMAND("'fail', 'error': {'detail': 'no stock'}"));
    assert_json(driver_why("w", ".waits[0] | [.repairs, .says]"),
                "[null,'it faulted 0 s ago: no stock; cancel runs its compensations']");
}

static void only_the_code_decides_where_the_run_goes(void **state)
{
    (void)state;
    const struct msg_control commands[] = {
        {.act = CONTROL_MOVE, .task = BYTES_INITIAL("function")},
        {.act = CONTROL_SET, .variables = json("{'a': 1}")},
        {.act = CONTROL_MIGRATE, .version = BYTES_INITIAL("2.0.0")},
        {.act = CONTROL_FORK,
         .task = BYTES_INITIAL("2"),
         .version = BYTES_INITIAL("2.0.0"),
         .new_id = BYTES_INITIAL("copy")},
    };
    driver_deploy(FUNCTION("2.0.0", ""));
    turn("w", START WORK(1, ""), "");

    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        assert_int_equal(driver_control("w", commands[i]), PAWL_E_CONFLICT);
        assert_true(bytes_equal(driven.decision.reason.name, BYTES_LITERAL("follows-function")));
    }
}

static void a_fork_replays_the_recorded_turns(void **state)
{
    (void)state;
    turn("w", text(START WORK(1, UNDOABLE) "%s%s", sleep_for(2, 900), sleep_for(3, 100)),
         ", 'signals': ['go']");
    carry("w", 1, RESULT(1));
    driver_advance_ms(100);
    turn("w", RESULT(3), "");
    driver_signal("w", "{\"type\": \"go\"}");
    turn("w",
         text("{'input': 'signal', 'signal': '%s'}," WORK(4, ", 'retry': {}"), signal_name("w", 0)),
         "");
    carry("w", 4, RESULT(4) COMMAND("'fail'"));

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("5"), .new_id = BYTES_INITIAL("copy")};
    if (driver_control("w", fork) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
    const char *const turns = "[.events[] | select(.event == \"turn-accepted\").value][:4]";
    assert_string_equal(driver_history("copy", turns), driver_history("w", turns));

    carry("copy", 4, RESULT(4));
    driver_advance_ms(800);
    turn("copy", RESULT(2) RETURN(1), "");
}

/* Under rules 1, a cancel forgets all operations. A replay adds others in the same decision. */
static void a_fork_replays_a_clean_up(void **state)
{
    (void)state;
    turn_under_rules_1("w", START WORK(1, ""), "");
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED WORK(2, ""), "");
    const uint32_t step = assigned("w", 2).handout.step;
    carry("w", 2, RESULT(2) RETURN(1));

    const struct msg_control fork = {.act = CONTROL_FORK,
                                     .task = bytes_string(text("%u", step)),
                                     .new_id = BYTES_INITIAL("copy")};
    if (driver_control("w", fork) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);

    assert_string_equal(running("copy"), "work");
    carry("copy", 2, RESULT(2) RETURN(1));
    assert_json(driver_show("copy", "[.status]"), "['cancelled']");
}

static void an_attempt_timeout_spends_the_retries_of_its_step(void **state)
{
    (void)state;
    turn("w", START WORK(1, ", 'attemptTimeoutMs': 1000, 'retry': {'retries': 1}"), RULES_2);
    driver_advance_ms(2499);
    assert_int_equal(assigned("w", 1).handout.attempt, 2);
    assert_string_equal(offered("w"), "none");
    driver_advance_ms(1);
    assert_string_equal(offered("w"), "error 1");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(each_step_has_its_own_retry_policy),
        FUNCTION_TEST(a_step_without_a_policy_has_the_safe_default),
        FUNCTION_TEST(a_call_of_the_definition_renders_its_arguments),
        FUNCTION_TEST(an_uncaught_error_is_an_incident_at_its_step),
        FUNCTION_TEST(giving_up_fails_the_run_and_a_retry_continues_it),
        FUNCTION_TEST(a_return_drains_steps_that_have_a_compensation),
        FUNCTION_TEST(a_failure_keeps_its_compensations_for_a_cancel),
        FUNCTION_TEST(a_cancelled_operation_gives_no_input),
        FUNCTION_TEST(a_step_that_succeeds_after_its_cancel_is_listed),
        FUNCTION_TEST(a_cancelled_result_is_listed_until_it_is_compensated),
        FUNCTION_TEST(a_return_lists_unconsumed_results_that_have_a_compensation),
        FUNCTION_TEST(a_compensation_waits_until_an_earlier_error_is_consumed),
        FUNCTION_TEST(two_compensations_run_one_at_a_time),
        FUNCTION_TEST(a_run_of_cluster_version_14_keeps_its_concurrent_compensations),
        FUNCTION_TEST(a_compensation_leaves_a_later_step_that_will_be_retried),
        FUNCTION_TEST(a_compensation_leaves_a_later_step_whose_error_is_pending),
        FUNCTION_TEST(a_commit_discards_compensations),
        FUNCTION_TEST(a_cancel_drains_then_cleans_up_then_compensates),
        FUNCTION_TEST(nothing_holds_up_a_cancel_for_long),
        FUNCTION_TEST(waits_do_not_queue_behind_steps),
        FUNCTION_TEST(a_listen_takes_the_published_event_that_correlates),
        FUNCTION_TEST(a_child_is_compensated_with_its_parent),
        FUNCTION_TEST(a_discarded_child_is_listed_until_it_is_compensated),
        FUNCTION_TEST(a_return_lists_only_an_unused_child_that_has_compensations),
        FUNCTION_TEST(a_refund_after_a_committed_child_stops),
        FUNCTION_TEST(a_cancel_that_overtakes_a_committing_child_stops),
        FUNCTION_TEST(a_step_beside_a_committing_child_is_compensated),
        FUNCTION_TEST(an_earlier_child_of_the_same_type_is_compensated),
        FUNCTION_TEST(a_compensation_without_a_cancel_stops_too),
        FUNCTION_TEST(a_compensation_past_the_point_of_no_return_stops),
        FUNCTION_TEST(a_function_that_fails_past_that_point_is_listed),
        FUNCTION_TEST(a_cancelled_step_that_commits_is_listed),
        FUNCTION_TEST(a_cancel_lets_a_running_compensation_finish),
        FUNCTION_TEST(a_cancel_repeats_a_compensation_that_hangs),
        FUNCTION_TEST(a_commit_does_not_hide_a_loser),
        FUNCTION_TEST(a_supplied_result_reaches_the_compensation),
        FUNCTION_TEST(a_loser_is_listed_until_it_is_settled),
        FUNCTION_TEST(a_loser_must_be_an_operation),
        FUNCTION_TEST(why_offers_only_a_retry_for_a_failed_turn),
        FUNCTION_TEST(why_offers_no_retry_after_a_function_has_failed_its_run),
        FUNCTION_TEST(only_the_code_decides_where_the_run_goes),
        FUNCTION_TEST(a_fork_replays_the_recorded_turns),
        FUNCTION_TEST(a_fork_replays_a_clean_up),
        FUNCTION_TEST(an_attempt_timeout_spends_the_retries_of_its_step),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
