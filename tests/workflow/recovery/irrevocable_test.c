/* A step with `commit: workflow` is the point of no return of the whole run. */
#include "tests/workflow/recovery/steps.h"
#include "workflow/rows/batch.h"

#define FINAL    "metadata: { pawl: { commit: workflow } }"
#define SHIP     TASK("ship", "call: work, " FINAL)
#define REST     TASK("rest", "wait: P9D")
#define ORDER    SAFE DO(SAGA("charge") SHIP WORK("invoice"))
#define DELIVERY SAFE_HEAD("c", "1.0.0") DO(SAGA("reserve") SHIP WORK("track"))
#define DELIVER(more)                                                                              \
    TASK("deliver", "run: { workflow: { namespace: test, name: c, version: latest } }, " more FINAL)
#define HOLDS(check)                                                                               \
    assert_string_equal(driver_why("w", "[.waits[].doubt.check | strings]"), "[\"" check "\"]")
#define ACCEPT()   ACCEPTED(CONTROL_RETRY, .accepts_doubt = true)
#define UNFINISHED "[.unknownSteps[]? | select(.cause == \"unfinished\" and .note == null).task]"
#define FAMILY     SAFE DO(SAGA("charge") DELIVER("") WORK("invoice"))

static void order_start(const char *source)
{
    steps_start(source);
    step_complete("/charge/");
    (void)steps_dispatched();
}

static void family_start(const char *parent, const char *child)
{
    engine_skip_lint(driven.engine); /* a stored parent need not extend the protection */
    driver_deploy(child);
    order_start(parent);
    step_complete("/reserve/");
    DISPATCHED("ship");
}

static void ship_fail(uint8_t effect)
{
    const struct msg_report report = {.outcome = REPORT_FAILED,
                                      .fault = {.status = 503, .effect = effect}};
    assert_int_equal(step_report("/ship/", report), PAWL_OK);
}

static void ship_doubt(void)
{
    const struct msg_fault fault = {.status = 504, .effect = EFFECT_UNKNOWN, .is_final = true};
    assert_int_equal(
        step_report("/ship/", (struct msg_report){.outcome = REPORT_FAILED, .fault = fault}),
        PAWL_OK);
}

static void cancel_defer(void)
{
    ACCEPTED(CONTROL_CANCEL);
    const struct bytes warning = value_map_part(driven.decision.answer, BYTES_LITERAL("warning"));
    assert_true(bytes_equal(value_map_string(warning, BYTES_LITERAL("reason")),
                            BYTES_LITERAL("cancel-deferred")));
    DISPATCHED("");
}

static void forward_check(void)
{
    DISPATCHED("invoice");
    REJECTED("too late", CONTROL_CANCEL);
    step_complete("/invoice/");
    DISPATCHED("");
    SHOWS("[.status, .committed, .unknownOutcomes]", "[\"completed\",true,null]");
}

static void refund_check(void)
{
    DISPATCHED("-charge");
    step_complete("/charge/");
    SHOWS("[.status, .committed, .unknownOutcomes]", "[\"cancelled\",null,null]");
}

static void test_a_late_cancel_lets_the_run_finish(void **state)
{
    (void)state;
    order_start(ORDER);
    cancel_defer();
    STATUS("running");
    SAYS("goes forward if it has passed its point of no return");
    REJECTED("a cancel holds the run", CONTROL_PAUSE);
    REJECTED("a cancel holds the run", CONTROL_RESUME);

    step_complete("/ship/");
    forward_check();
}

static void test_a_branch_commits_the_whole_run(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") FORK(SHIP BLOCK("tell", WORK("mail") WORK("text")))
                            WORK("invoice")));
    cancel_defer();
    step_complete("/mail/");
    DISPATCHED("");

    step_complete("/ship/");
    DISPATCHED("text");
    step_complete("/text/");
    forward_check();
}

static void test_a_failed_step_lets_the_cancel_through(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") GUARD(SHIP, "")));
    cancel_defer();
    ship_fail(EFFECT_NONE);
    refund_check();
}

static void test_a_queued_step_defers_nothing(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") TASK("ship", "call: unserved, " FINAL)));
    ACCEPTED(CONTROL_CANCEL);
    refund_check();
}

static void test_terminate_still_ends_the_run(void **state)
{
    (void)state;
    order_start(ORDER);
    step_complete("/ship/");
    ACCEPTED(CONTROL_TERMINATE);
    STATUS("terminated");
}

static void test_why_offers_no_cancel_that_would_only_wait(void **state)
{
    (void)state;
    const char *offers = "[.waits[].choices[]? | select(.operation == \"cancel\")] | length";
    order_start(ORDER);
    const struct msg_report lost = {.outcome = REPORT_FAILED,
                                    .fault = {.effect = EFFECT_UNKNOWN, .is_final = true}};
    assert_int_equal(step_report("/ship/", lost), PAWL_OK);
    STATUS("paused");
    assert_string_equal(driver_why("w", offers), "0");

    const struct msg_control denial = {.act = CONTROL_SETTLE, .effect = EFFECT_NONE};
    assert_int_equal(driver_control("w", denial), PAWL_OK);
    assert_string_equal(driver_why("w", offers), "1");
}

static void doubt_raise(void **state)
{
    order_start(ORDER);
    if (steps_position(state) == 0)
        ship_fail(EFFECT_UNKNOWN);
    cancel_defer();
    if (steps_position(state) == 1)
        ship_fail(EFFECT_UNKNOWN);
    if (steps_position(state) == 2)
        step_lose("/ship/");

    driver_advance_ms(60000);
    DISPATCHED("");
    INCIDENTS("fault");
    SAYS("it has received a cancel, and waits for the outcome of its committing step");
    REJECTED("settle it", CONTROL_RETRY);
}

static void test_a_doubt_that_has_happened_goes_forward(void **state)
{
    doubt_raise(state);
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE, .output = value_empty_map);
    forward_check();
}

static void test_a_doubt_that_has_not_happened_is_refunded(void **state)
{
    doubt_raise(state);
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
    refund_check();
}

#define SHIP_ONCE                                                                                  \
    TASK("ship", "call: work, metadata: { pawl: { commit: workflow, atMostOnce: true } }")

/* The cancel precedes the incident, so no operator has touched that. */
static void test_a_late_report_decides_a_deferred_cancel(void **state)
{
    const struct msg_report reports[] = {
        {.outcome = REPORT_COMPLETED, .output = value_empty_map},
        {.outcome = REPORT_FAILED, .fault = {.status = 503, .effect = EFFECT_NONE}}};
    order_start(SAFE DO(SAGA("charge") SHIP_ONCE WORK("invoice")));
    cancel_defer();
    step_lose("/ship/");
    INCIDENTS("fault");

    assert_int_not_equal(step_report("/ship/", reports[steps_position(state)]), PAWL_OK);
    driver_advance_ms(1);
    INCIDENTS("");
    if (steps_position(state) == 0)
        forward_check();
    else
        refund_check();
}

static void test_a_doubt_stops_a_retry_policy(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") GUARD(SHIP, "retry: { delay: PT1S }") WORK("invoice")));
    ship_fail(EFFECT_UNKNOWN);
    cancel_defer();
    driver_advance_ms(60000);
    DISPATCHED("");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    ACCEPTED(CONTROL_SKIP);
    forward_check();
}

#define CAUGHT(tasks) SAFE DO(GUARD(SAGA("charge") tasks WORK("invoice"), "do: [ " COMPENSATE " ]"))
#define MINUTE        "timeout: { after: PT1M }"

/* Each timeout ends the wait of the cancel, and no `catch` takes its error. */
static void test_a_timeout_makes_a_deferred_cancel_ask(void **state)
{
    static const char *const sources[] = {
        CAUGHT(TASK("ship", "call: work, " MINUTE ", " FINAL)),
        CAUGHT(TASK("ship",
                    "call: work, metadata: { pawl: { commit: workflow, attemptTimeout: PT1M } }")),
        CAUGHT(TASK("timed", MINUTE ", " DO(FORK(TASK("note", "set: { n: 1 }") SHIP))))};
    order_start(sources[steps_position(state)]);
    cancel_defer();
    driver_advance_ms(59000);
    STATUS("running");
    assert_non_null(strstr(driver_why("w", "[.waits[].task]"), "/ship"));

    driver_advance_ms(1000);
    INCIDENTS("fault");
    DISPATCHED("");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE, .output = value_empty_map);
    forward_check();
}

static void test_a_caught_doubt_is_settled_before_a_cancel(void **state)
{
    order_start(
        SAFE DO(SAGA("charge") GUARD(SHIP, "") TASK("nap", "wait: PT1M") NOTICE("invoice")));
    ship_doubt();
    REJECTED("settle it, and cancel again", CONTROL_CANCEL);

    if (steps_position(state) == 0) {
        ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
        ACCEPTED(CONTROL_CANCEL);
        refund_check();
        return;
    }
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    driver_advance_ms(60000);
    forward_check();
}

/* Returns the workflow ID of the child, whose `catch` has taken the doubt about its shipment. */
static const char *child_doubt_leave(const char *parent, const char *child)
{
    family_start(parent, child);
    const char *id = arena_string(&driven.lasting, step_find("/ship/")->handout.workflow_id);
    ship_doubt();
    return id;
}

static void test_a_parents_cancel_asks_about_a_caught_doubt(void **state)
{
    const char *child = child_doubt_leave(
        FAMILY, SAFE_HEAD("c", "1.0.0")
                    DO(SAGA("reserve") GUARD(SHIP, "") TASK("nap", "wait: PT1M") NOTICE("track")));
    ACCEPTED(CONTROL_CANCEL);
    SAYS("an operator must resolve an incident of the workflow");
    assert_string_equal(driver_show(child, "[.status, .incidents[].kind]"),
                        "[\"paused\",\"outcome-unknown\"]");
    assert_string_equal(driver_why(child, "[.waits[].choices[]? | .operation, .request.incident]"),
                        "[\"settle\",1,\"settle\",1]");

    /* No other repair answers the question, and the wait goes on meanwhile. */
    static const uint8_t others[] = {CONTROL_RETRY, CONTROL_SKIP, CONTROL_GIVE_UP};
    for (size_t i = 0; i < sizeof others; i++) {
        assert_int_equal(driver_control(child, (struct msg_control){.act = others[i]}),
                         PAWL_E_CONFLICT);
        assert_non_null(strstr(driven.decision.diag.text, "settle it"));
    }
    driver_advance_ms(59000);

    const bool has_happened = steps_position(state) == 0;
    const struct msg_control settle = {
        .act = CONTROL_SETTLE, .incident = 1, .effect = has_happened ? EFFECT_DONE : EFFECT_NONE};
    assert_int_equal(driver_control(child, settle), PAWL_OK);
    if (!has_happened) {
        DISPATCHED("-reserve");
        step_complete("/reserve/");
        refund_check();
        return;
    }

    DISPATCHED("");
    driver_advance_ms(1000);
    DISPATCHED("track");
    step_complete("/track/");
    forward_check();
}

/* The child has failed, so it cannot go forward, whatever the answer is. */
static void test_a_parents_cancel_asks_about_the_doubt_of_a_failed_child(void **state)
{
    const char *child = child_doubt_leave(FAMILY, SAFE_HEAD("c", "1.0.0")
                                                      DO(SAGA("reserve") GUARD(SHIP, "") RAISE));
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("");
    SAYS("'ship' may have taken effect");

    const bool has_happened = steps_position(state) == 0;
    const struct msg_control settle = {.act = CONTROL_SETTLE,
                                       .effect = has_happened ? EFFECT_DONE : EFFECT_NONE};
    assert_int_equal(driver_control(child, settle), PAWL_OK);
    if (has_happened) {
        DISPATCHED("");
        SHOWS("[.status, .committed]", "[\"cancelled\",true]");
        SHOWS(UNFINISHED, "[\"/do/2/invoice\"]");
        return;
    }

    DISPATCHED("-reserve");
    step_complete("/reserve/");
    refund_check();
}

static void test_a_completed_child_that_has_shipped_stays_completed(void **state)
{
    (void)state;
    const char *child =
        child_doubt_leave(SAFE DO(SAGA("charge") CHILD("deliver", "c") REST),
                          SAFE_HEAD("c", "1.0.0") DO(SAGA("reserve") GUARD(SHIP, "") SAGA("bonus")
                                                         TASK("sum", "set: { n: 7 }")));
    const struct msg_control accept = {.act = CONTROL_RETRY, .accepts_doubt = true};
    assert_int_equal(driver_control(child, accept), PAWL_OK);
    step_complete("/bonus/");
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("bonus");

    const struct msg_control settle = {.act = CONTROL_SETTLE, .effect = EFFECT_DONE};
    assert_int_equal(driver_control(child, settle), PAWL_OK);
    assert_string_equal(driver_show(child, "[.status, .output]"), "[\"completed\",{\"n\":7}]");
    DISPATCHED("");
    HOLDS("precedes-commit");
}

/* Position 0 is the step's own report, whose result the settlement and the late report have too. */
static void test_an_error_of_another_branch_keeps_the_cancel_deferred(void **state)
{
    order_start(SAFE DO(SAGA("charge") GUARD(FORK(SHIP_ONCE WORK("mail")), "") NOTICE("invoice")));
    cancel_defer();
    step_fail("/mail/", 400);
    if (steps_position(state) == 0) {
        step_complete("/ship/");
    } else {
        step_lose("/ship/");
        DISPATCHED("");
        INCIDENTS("outcome-unknown");
    }

    const struct msg_report late = {.outcome = REPORT_COMPLETED, .output = value_empty_map};
    if (steps_position(state) == 1) {
        cancel_defer();
        ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    } else if (steps_position(state) == 2) {
        assert_int_not_equal(step_report("/ship/", late), PAWL_OK);
        driver_advance_ms(1);
    }

    INCIDENTS("");
    DISPATCHED("invoice");
    step_complete("/invoice/");
    SHOWS("[.status, .committed]", "[\"completed\",true]");
}

static void test_an_error_of_another_branch_loses_no_cancel(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") FORK(SHIP BLOCK("tell", WORK("mail") RAISE))));
    step_complete("/mail/");
    cancel_defer();
    ship_fail(EFFECT_NONE);
    refund_check();
}

static void test_why_advises_no_cancel_of_a_failed_run_in_doubt(void **state)
{
    const char *offers = "[.waits[] | (.choices, .repairs)[]? | .operation] | any(. == \"cancel\")";
    const char *advises = "[.waits[].says | test(\"cancel runs\")] | any";
    const bool is_caught = steps_position(state) == 1;
    order_start(is_caught ? SAFE DO(SAGA("charge") GUARD(SHIP, "") RAISE) : ORDER);
    const char *key = arena_string(&driven.lasting, step_find("/ship/")->handout.idempotency_key);
    ship_doubt();
    if (!is_caught)
        ACCEPTED(CONTROL_GIVE_UP);
    STATUS("faulted");
    SAYS("it may have passed its point of no return, so settle that step first");
    assert_string_equal(driver_why("w", offers), "false");
    assert_string_equal(driver_why("w", advises), "false");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE, .key = bytes_string(key));
    assert_string_equal(driver_why("w", offers), "true");
    assert_string_equal(driver_why("w", advises), "true");
}

static void test_a_batch_counts_a_late_cancel_and_ends(void **state)
{
    (void)state;
    order_start(ORDER);
    step_complete("/ship/");
    driver_start("w", "early", "{}");
    (void)steps_dispatched();

    struct msg_batch batch = {.namespace_name = BYTES_LITERAL("test"),
                              .act = BATCH_BEGIN,
                              .list = BYTES_LITERAL("w\nearly"),
                              .control.act = CONTROL_CANCEL};
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH, .batch = batch}), PAWL_OK);
    assert_true(id128_parse(value_map_string(driven.decision.answer, BYTES_LITERAL("batch")),
                            &batch.batch));

    for (int round = 0; round < 3; round++) {
        const struct view view = world_view(&driven);
        struct list planned;
        assert_int_equal(wf_batch_plan(driven.engine, &view, driven.now_us, (struct list){NULL, 0},
                                       &(struct id128){{0}}, &driven.lasting, &planned),
                         PAWL_OK);
        const struct batch_step *steps = planned.elements;
        for (size_t i = 0; i < planned.count; i++)
            assert_int_equal(
                driver_decide((struct command){.kind = CMD_BATCH_STEP, .batch_step = steps[i]}),
                PAWL_OK);
        driver_advance_ms(1000);
    }

    assert_string_equal(
        driver_ask(REQUEST_BATCHES, &schema_batch, &batch,
                   ".batches[] | [.state, .done, .refused, .refusals[].stableReason]"),
        "[\"done\",1,1,\"cancel-too-late\"]");
    STATUS("running");
    step_complete("/invoice/");
    STATUS("completed");
}

static void test_an_error_reverses_only_later_work(void **state)
{
    (void)state;
    order_start(SAFE DO(GUARD(SAGA("charge") FORK(BLOCK("send", SHIP SAGA("bonus") RAISE) REST),
                              "do: [ " COMPENSATE " ]")));
    step_complete("/ship/");
    step_complete("/bonus/");
    HOLDS("passed-commit");
    ACCEPT();
    step_complete("/bonus/");
    DISPATCHED("bonus -bonus");
    STATUS("completed");
}

static void test_a_failed_run_can_reverse_its_later_work(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") SHIP SAGA("bonus") RAISE));
    step_complete("/ship/");
    step_complete("/bonus/");
    STATUS("faulted");

    ACCEPTED(CONTROL_CANCEL);
    step_complete("/bonus/");
    DISPATCHED("bonus -bonus");
    STATUS("cancelled");
}

static void test_a_branch_finishes_its_own_compensation(void **state)
{
    (void)state;
    order_start(SAFE DO(
        SAGA("charge") FORK(SHIP GUARD(SAGA("room") SAGA("car") RAISE, "do: [ " COMPENSATE " ]"))));
    step_complete("/room/");
    step_complete("/car/");
    DISPATCHED("car -car");

    step_complete("/ship/");
    step_complete("/car/");
    DISPATCHED("-room");
}

static void test_a_parent_extends_the_protection(void **state)
{
    family_start(FAMILY, DELIVERY);
    if (steps_position(state) == 0)
        ACCEPTED(CONTROL_CANCEL);
    step_complete("/ship/");
    DISPATCHED("track");
    if (steps_position(state) < 2)
        REJECTED("too late", CONTROL_CANCEL);

    step_complete("/track/");
    forward_check();
}

static void test_a_cancelled_child_lets_its_parent_refund(void **state)
{
    (void)state;
    family_start(FAMILY, DELIVERY);
    ACCEPTED(CONTROL_CANCEL);
    ship_fail(EFFECT_NONE);
    DISPATCHED("-reserve");
    step_complete("/reserve/");
    refund_check();
}

static void test_a_child_that_fails_later_has_committed(void **state)
{
    (void)state;
    family_start(SAFE DO(GUARD(SAGA("charge") DELIVER(""), "do: [ " COMPENSATE " ]")),
                 SAFE_HEAD("c", "1.0.0") DO(SAGA("reserve") SHIP RAISE));
    step_complete("/ship/");
    DISPATCHED("");
    HOLDS("passed-commit");
}

static void test_a_catch_asks_the_child_that_it_has_given_up(void **state)
{
    family_start(SAFE DO(GUARD(SAGA("charge") DELIVER("timeout: { after: PT9S }, "),
                               "do: [ " COMPENSATE " ]")),
                 DELIVERY);
    driver_advance_ms(9000);
    DISPATCHED("");

    if (steps_position(state) == 0) {
        ship_fail(EFFECT_NONE);
        step_complete("/reserve/");
        DISPATCHED("-reserve -charge");
        return;
    }
    step_complete("/ship/");
    DISPATCHED("track");
    HOLDS("passed-commit");
    ACCEPT();
    SHOWS("[.status, .committed]", "[\"completed\",true]");
}

static void test_another_parent_is_cancelled_without_waiting(void **state)
{
    family_start(SAFE DO(SAGA("charge") CHILD("deliver", "c")), DELIVERY);
    if (steps_position(state) == 0)
        ACCEPTED(CONTROL_CANCEL);
    step_complete("/ship/");
    if (steps_position(state) != 0)
        ACCEPTED(CONTROL_CANCEL);

    DISPATCHED("track");
    HOLDS("precedes-commit");
    ACCEPTED(CONTROL_SKIP);
    STATUS("cancelled");
    step_complete("/track/");
    DISPATCHED("");
}

/* ---- past the point of no return ---- */

#define SLOW_SHIP TASK("ship", "call: work, " MINUTE ", " FINAL)
#define ANNOUNCED "do: [ " COMPENSATE NOTICE("announce") " ]"
#define TIDY                                                                                       \
    DRIVER_HEAD("w", "1.0.0", ", metadata: { pawl: { defaults: safe, onFault: compensate } }")

static void ship_report_late(void)
{
    const struct msg_report late = {.outcome = REPORT_COMPLETED, .output = value_empty_map};
    assert_int_equal(step_report("/ship/", late), PAWL_E_STALE);
    driver_advance_ms(1);
}

static void test_a_late_shipment_announces_no_refund(void **state)
{
    order_start(SAFE DO(GUARD(SAGA("charge") SLOW_SHIP WORK("invoice"), ANNOUNCED) REST));
    driver_advance_ms(60000);
    ship_report_late();
    DISPATCHED("");
    HOLDS("passed-commit");
    assert_string_equal(driver_why("w", "[.waits[].choices[]?.operation]"),
                        "[\"retry\",\"retry\",\"skip\",\"move\",\"give-up\"]");

    if (steps_position(state) == 0) {
        ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("rest"), .input = value_empty_map);
        DISPATCHED("");
        STATUS("waiting");
        return;
    }
    ACCEPT();
    step_complete("/announce/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("announce"), .new_id = BYTES_LITERAL("fork"));
    DISPATCHED("announce announce");
}

/* A drain cannot stop at an incident about the commit. */
static void test_a_compensation_that_ends_the_run_too_late_is_listed(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") FORK(SHIP BLOCK(
        "late", TASK("due", "wait: PT9S") TASK("back", "call: pawl.compensate, then: end")))));
    driver_advance_ms(9000);
    step_complete("/ship/");
    DISPATCHED("");
    SHOWS(UNFINISHED, "[\"/do/1/both/fork/branches/1/late/do/1/back\"]");
}

static void test_later_work_has_a_compensation_of_its_own(void **state)
{
    static const char *const sources[] = {
        SAFE DO(SAGA("charge") SHIP GUARD(SAGA("bonus") RAISE, ANNOUNCED)),
        SAFE DO(SAGA("charge")
                    SHIP GUARD(SAGA("bonus") RAISE TASK("more", "call: work, " FINAL), ANNOUNCED)),
        SAFE DO(GUARD(SAGA("charge") SHIP SAGA("bonus") RAISE,
                      "do: [ " TASK("back", "call: pawl.compensate, metadata: { lint: { accept: { "
                                            "passed-commit: meant } } }") WORK("announce") " ]"))};
    order_start(sources[steps_position(state)]);
    step_complete("/ship/");
    step_complete("/bonus/");
    step_complete("/bonus/");
    DISPATCHED("bonus -bonus announce");
}

static void test_a_branch_cannot_reverse_what_another_has_made_final(void **state)
{
    (void)state;
    order_start(SAFE DO(FORK(SHIP GUARD(SAGA("charge") WORK("check"), ANNOUNCED))));
    step_complete("/ship/");
    step_fail("/check/", 400);
    DISPATCHED("");
    HOLDS("passed-commit");
}

static void test_a_charge_beside_the_shipment_is_not_refunded(void **state)
{
    (void)state;
    steps_start(TIDY DO(FORK(SAGA("charge") SHIP) SAGA("bonus") RAISE));
    step_complete("/ship/");
    step_complete("/charge/");
    step_complete("/bonus/");
    step_complete("/bonus/");
    DISPATCHED("charge ship bonus -bonus");
    HOLDS("precedes-commit");
}

static void test_a_run_that_fails_past_the_point_is_listed(void **state)
{
    const bool is_timeout = steps_position(state) == 0;
    order_start(is_timeout ? SAFE MINUTE
                    "\n" DO(SAGA("charge") SHIP TASK("nap", "wait: PT90S") WORK("invoice"))
                           : TIDY DO(SAGA("charge") SHIP WORK("check") WORK("invoice")));
    step_complete("/ship/");
    if (is_timeout)
        driver_advance_ms(60000);
    else
        step_fail("/check/", 400);
    STATUS("faulted");
    SHOWS(UNFINISHED, is_timeout ? "[\"/do/3/invoice\"]" : "[\"/do/2/check\"]");

    ACCEPTED(CONTROL_RETRY, .continues_overdue = is_timeout);
    SHOWS(".unknownOutcomes", "null");
}

static void test_a_late_report_answers_for_a_failed_child(void **state)
{
    (void)state;
    const char *const child = SAFE_HEAD("c", "1.0.0") MINUTE "\n" DO(SAGA("reserve") SHIP);
    family_start(SAFE DO(SAGA("charge") DELIVER("")), child);
    driver_advance_ms(60000);
    ACCEPTED(CONTROL_CANCEL);
    SAYS("'ship' may have taken effect");

    ship_report_late();
    DISPATCHED("");
    SHOWS("[.status, .committed, .unknownOutcomes]", "[\"cancelled\",true,null]");
}

static void test_unclear_combinations_are_rejected(void **state)
{
    (void)state;
    driver_assert_rejected(SAFE DO(RACE(SHIP REST)), "a race that it can lose");
    driver_assert_rejected(SAFE DO(TASK("each", "for: { in: .items }, do: [ " SHIP " ]")),
                           "repeats it");
    driver_assert_rejected(SAFE DO(BLOCK("a", SHIP) TASK("b", "if: .again, set: {n: 1}, then: a")),
                           "jumps back");
    driver_assert_rejected(SAFE DO(FORK(SHIP DELIVER(""))), "parallel branch");
    driver_assert_rejected(SAFE DO(GUARD(DELIVER(""), "retry: {}")), "child");
    driver_assert_rejected(SAFE DO(TASK("a", "call: work, metadata: { pawl: { commit: all } }")),
                           "true, false or 'workflow'");
    driver_assert_rejected(
        SAFE DO(TASK("a", "run: { workflow: { namespace: test, name: c, version: latest } }, "
                          "metadata: { pawl: { commit: true } }")),
        "only 'commit: workflow'");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_late_cancel_lets_the_run_finish),
        CASE(test_a_branch_commits_the_whole_run),
        CASE(test_a_failed_step_lets_the_cancel_through),
        CASE(test_a_queued_step_defers_nothing),
        CASE(test_terminate_still_ends_the_run),
        CASE(test_why_offers_no_cancel_that_would_only_wait),
        AT_EACH_POSITION(test_a_doubt_that_has_happened_goes_forward),
        AT_EACH_POSITION(test_a_doubt_that_has_not_happened_is_refunded),
        AT(test_a_late_report_decides_a_deferred_cancel, 0),
        AT(test_a_late_report_decides_a_deferred_cancel, 1),
        CASE(test_a_doubt_stops_a_retry_policy),
        AT_EACH_POSITION(test_a_timeout_makes_a_deferred_cancel_ask),
        AT(test_a_caught_doubt_is_settled_before_a_cancel, 0),
        AT(test_a_caught_doubt_is_settled_before_a_cancel, 1),
        AT(test_a_parents_cancel_asks_about_a_caught_doubt, 0),
        AT(test_a_parents_cancel_asks_about_a_caught_doubt, 1),
        AT(test_a_parents_cancel_asks_about_the_doubt_of_a_failed_child, 0),
        AT(test_a_parents_cancel_asks_about_the_doubt_of_a_failed_child, 1),
        CASE(test_a_completed_child_that_has_shipped_stays_completed),
        AT_EACH_POSITION(test_an_error_of_another_branch_keeps_the_cancel_deferred),
        CASE(test_an_error_of_another_branch_loses_no_cancel),
        AT(test_why_advises_no_cancel_of_a_failed_run_in_doubt, 0),
        AT(test_why_advises_no_cancel_of_a_failed_run_in_doubt, 1),
        CASE(test_a_batch_counts_a_late_cancel_and_ends),
        CASE(test_an_error_reverses_only_later_work),
        CASE(test_a_failed_run_can_reverse_its_later_work),
        CASE(test_a_branch_finishes_its_own_compensation),
        AT_EACH_POSITION(test_a_parent_extends_the_protection),
        CASE(test_a_cancelled_child_lets_its_parent_refund),
        CASE(test_a_child_that_fails_later_has_committed),
        AT(test_a_catch_asks_the_child_that_it_has_given_up, 0),
        AT(test_a_catch_asks_the_child_that_it_has_given_up, 1),
        AT(test_another_parent_is_cancelled_without_waiting, 0),
        AT(test_another_parent_is_cancelled_without_waiting, 1),
        AT(test_a_late_shipment_announces_no_refund, 0),
        AT(test_a_late_shipment_announces_no_refund, 1),
        CASE(test_a_compensation_that_ends_the_run_too_late_is_listed),
        AT_EACH_POSITION(test_later_work_has_a_compensation_of_its_own),
        CASE(test_a_branch_cannot_reverse_what_another_has_made_final),
        CASE(test_a_charge_beside_the_shipment_is_not_refunded),
        AT(test_a_run_that_fails_past_the_point_is_listed, 0),
        AT(test_a_run_that_fails_past_the_point_is_listed, 1),
        CASE(test_a_late_report_answers_for_a_failed_child),
        CASE(test_unclear_combinations_are_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
