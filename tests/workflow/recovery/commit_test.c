/* A step with `commit: true` is the point of no return of a saga. */
#include <stdio.h>

#include "tests/workflow/recovery/steps.h"

#define COMMIT    "metadata: { pawl: { commit: true } }"
#define SHIP      TASK("ship", "call: work, " COMMIT)
#define SLOW_SHIP TASK("ship", "call: work, timeout: { after: PT9S }, " COMMIT)
#define REST      TASK("rest", "wait: P9D")
#define ORDER     SAFE DO(SAGA("charge") SHIP)
#define NEXT      SAFE_HEAD("w", "2.0.0")
#define MIGRATE   CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0")
#define FUNCTION  "use: { functions: { f: { do: [ " SHIP " ] } } }\n"
#define UNFINISHED(status, task)                                                                   \
    SHOWS("[.status, (.unknownSteps[] | .task, .cause, .note)]",                                   \
          "[\"" status "\",\"" task "\",\"unfinished\",null]")
#define HOLDS(check)                                                                               \
    assert_string_equal(driver_why("w", "[.waits[].doubt.check | strings]"), "[\"" check "\"]")
#define ACCEPT(...)   ACCEPTED(CONTROL_RETRY, .accepts_doubt = true __VA_OPT__(, ) __VA_ARGS__)
#define MEANT(reason) "lint: { accept: { " reason ": meant } }"
#define WITH(option)                                                                               \
    SAFE DO(TASK("a", "call: work, metadata: { pawl: { commit: true, " option " } }"))

/* Lint rejects many of these definitions, but a stored version can be any of them. */
static void order_start(const char *source)
{
    engine_skip_lint(driven.engine);
    steps_start(source);
    step_complete("/charge/");
    (void)steps_dispatched();
}

static const char *key_at(size_t assignment)
{
    assert_true(assignment < driven.handout_count);
    return arena_string(&driven.lasting, driven.handouts[assignment].handout.idempotency_key);
}

/* The key of the first item is a part of the others' keys, so step_report cannot select it. */
static void report_at(size_t assignment, uint8_t effect)
{
    const struct world_handout *out = &driven.handouts[assignment];
    const struct msg_report report = {.run = out->handout.run,
                                      .step = out->handout.step,
                                      .fence = out->handout.fence,
                                      .outcome =
                                          effect == EFFECT_DONE ? REPORT_COMPLETED : REPORT_FAILED,
                                      .fault.effect = effect};
    const struct command command = {
        .kind = CMD_STEP_REPORT, .session = out->session, .report = report};
    assert_int_equal(driver_decide(command), PAWL_OK);
}

static void ship_fail(uint8_t effect)
{
    const struct msg_report report = {.outcome = REPORT_FAILED,
                                      .fault = {.status = 503, .effect = effect}};
    assert_int_equal(step_report("/ship/", report), PAWL_OK);
}

static bool is_too_late(void)
{
    return value_map_is_true(driven.decision.answer, BYTES_LITERAL("committed"));
}

static void kept_check(void)
{
    DISPATCHED("");
    SHOWS("[.status, .committed, .unknownOutcomes]", "[\"cancelled\",true,null]");
}

static void refund_check(void)
{
    DISPATCHED("-charge");
    step_complete("/charge/");
    SHOWS("[.status, .committed, .unknownOutcomes]", "[\"cancelled\",null,null]");
}

/* Resolves the incident of a cancelled order in the way that the case's position selects. */
static void question_answer(void **state)
{
    DISPATCHED("");
    INCIDENTS("outcome-unknown");

    if (steps_position(state) == 0) {
        ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
        kept_check();
        return;
    }

    if (steps_position(state) == 1)
        ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
    else
        ACCEPTED(CONTROL_SKIP);
    refund_check();
}

static void test_a_cancel_waits_and_comes_too_late(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") SHIP WORK("never")));
    ACCEPTED(CONTROL_CANCEL);
    assert_false(is_too_late());
    SAYS("waits for 1 running step");

    step_complete("/ship/");
    DISPATCHED("");
    UNFINISHED("cancelled", "/do/2/never");
    assert_string_equal(
        driver_history("w", "[.. | .detail? | select(. == \"1 committed\")] | length"), "1");

    ACCEPTED(CONTROL_CANCEL);
    assert_true(is_too_late());
}

static void test_a_later_cancel_compensates_only_later_work(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") SHIP SAGA("bonus") REST));
    step_complete("/ship/");
    step_complete("/bonus/");

    ACCEPTED(CONTROL_CANCEL);
    assert_true(is_too_late());
    DISPATCHED("bonus -bonus");
    step_complete("/bonus/");
    kept_check();
}

static void test_a_queued_step_is_not_awaited(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") TASK("ship", "call: unserved, " COMMIT)));
    ACCEPTED(CONTROL_CANCEL);
    refund_check();
}

static void test_a_rejected_step_commits_nothing(void **state)
{
    (void)state;
    order_start(ORDER);
    ACCEPTED(CONTROL_CANCEL);
    ship_fail(EFFECT_NONE);
    refund_check();
}

static void test_a_failure_after_the_effect_commits(void **state)
{
    (void)state;
    order_start(SAFE DO(GUARD(SAGA("charge") SHIP, "do: [ " COMPENSATE " ]")));
    ship_fail(EFFECT_DONE);
    HOLDS("passed-commit");
    ACCEPT();
    DISPATCHED("");
    SHOWS("[.status, .committed, .unknownOutcomes]", "[\"completed\",true,1]");
}

static void test_a_failing_output_does_not_prevent_the_commit(void **state)
{
    (void)state;
    order_start(
        SAFE DO(SAGA("charge") TASK("ship", "call: work, output: { as: 'error(1)' }, " COMMIT)));
    step_complete("/ship/");
    INCIDENTS("fault");
    ACCEPTED(CONTROL_CANCEL);
    kept_check();
}

static void test_doubt_is_settled_before_any_refund(void **state)
{
    order_start(ORDER);
    ACCEPTED(CONTROL_CANCEL);
    step_lose("/ship/");
    SHOWS("[.compensations[].task]", "[\"/do/0/charge\"]");
    REJECTED("settle it", CONTROL_RETRY);
    REJECTED("settle it", CONTROL_CANCEL);
    question_answer(state);
}

static void test_an_earlier_attempt_keeps_the_doubt(void **state)
{
    order_start(ORDER);
    ship_fail(EFFECT_UNKNOWN);
    driver_advance_ms(1000);
    DISPATCHED("ship");
    ACCEPTED(CONTROL_CANCEL);
    ship_fail(EFFECT_NONE);
    question_answer(state);
}

static void test_a_failed_run_keeps_the_doubt(void **state)
{
    order_start(SAFE DO(SAGA("charge") GUARD(SLOW_SHIP, "") RAISE));
    driver_advance_ms(9000);
    STATUS("faulted");
    ACCEPTED(CONTROL_CANCEL);
    question_answer(state);
}

static void test_a_drain_does_not_wait_forever(void **state)
{
    order_start(ORDER);
    ACCEPTED(CONTROL_CANCEL);
    driver_advance_ms(600000);
    question_answer(state);
}

static void test_a_detached_step_is_in_doubt(void **state)
{
    order_start(ORDER);
    assert_int_equal(step_report("/ship/", (struct msg_report){.outcome = REPORT_DETACHED}),
                     PAWL_OK);
    ACCEPTED(CONTROL_CANCEL);
    question_answer(state);
}

static void test_a_successful_retry_ends_the_doubt(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") GUARD(SLOW_SHIP, "retry: { delay: PT1S }") REST));
    driver_advance_ms(9000);
    driver_advance_ms(1000);
    DISPATCHED("ship");
    step_complete("/ship/");
    ACCEPTED(CONTROL_CANCEL);
    kept_check();
}

static void test_a_caught_timeout_refunds_nothing_by_itself(void **state)
{
    (void)state;
    order_start(SAFE DO(GUARD(SAGA("charge") SLOW_SHIP, "do: [ " COMPENSATE " ]")));
    driver_advance_ms(9000);
    INCIDENTS("outcome-unknown");

    const struct msg_report late = {.outcome = REPORT_COMPLETED, .output = value_empty_map};
    assert_int_equal(step_report("/ship/", late), PAWL_E_STALE);
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE, .uses_late_report = true);
    HOLDS("passed-commit");
    ACCEPT();
    DISPATCHED("");
    SHOWS("[.status, .committed]", "[\"completed\",true]");
}

static void test_a_settlement_commits_only_the_earlier_work(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") GUARD(SLOW_SHIP, "") SAGA("bonus") REST));
    driver_advance_ms(9000);
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    step_complete("/bonus/");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    SHOWS("[.compensations[].task]", "[\"/do/2/bonus\"]");
}

static void test_a_settled_result_commits_and_continues(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") SLOW_SHIP REST));
    driver_advance_ms(9000);
    INCIDENTS("fault");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE, .output = value_empty_map);
    STATUS("waiting");
    ACCEPTED(CONTROL_CANCEL);
    kept_check();
}

static void test_a_skipped_step_commits_nothing(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") TASK("ship", "call: unserved, " COMMIT) REST));
    ACCEPTED(CONTROL_SKIP);
    ACCEPTED(CONTROL_CANCEL);
    refund_check();
}

static void test_each_item_commits_for_itself(void **state)
{
    (void)state;
    engine_skip_lint(driven.engine);
    steps_start(SAFE DO(SAGA("open") TASK(
        "each", "for: { in: '[0, 1, 2]' }, metadata: { pawl: { concurrency: 3 } }, do: [ " SAGA(
                    "charge") SHIP " ]")));
    step_complete("/open/");
    for (size_t i = 1; i <= 3; i++)
        report_at(i, EFFECT_DONE);
    DISPATCHED("open charge charge charge ship ship ship");

    ACCEPTED(CONTROL_CANCEL);
    report_at(4, EFFECT_DONE);
    report_at(5, EFFECT_NONE);
    report_at(6, EFFECT_UNKNOWN);
    DISPATCHED("");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    assert_non_null(strstr(key_at(7), key_at(2)));
    step_complete(key_at(7));
    DISPATCHED("-charge");
    HOLDS("precedes-commit");
}

static void test_a_race_waits_and_lists_the_loser(void **state)
{
    (void)state;
    order_start(
        SAFE DO(RACE(BLOCK("sale", SAGA("charge") SHIP) TASK("late", "wait: PT9S")) COMPENSATE));
    driver_advance_ms(9000);
    STATUS("running");
    step_complete("/ship/");
    DISPATCHED("");
    SHOWS("[.status, .committed, .unknownOutcomes]", "[\"completed\",true,1]");
}

static void test_a_branch_that_ends_the_run_asks_first(void **state)
{
    (void)state;
    order_start(SAFE DO(FORK(BLOCK("sale", SAGA("charge") SHIP) BLOCK(
        "late", TASK("due", "wait: PT9S") TASK("back", "call: pawl.compensate, then: end")))));
    driver_advance_ms(9000);
    step_lose("/ship/");
    INCIDENTS("outcome-unknown");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    DISPATCHED("");
    STATUS("completed");
}

static void test_a_child_commits_only_its_own_work(void **state)
{
    (void)state;
    engine_skip_lint(driven.engine);
    driver_deploy(SAFE_HEAD("c", "1.0.0") DO(SAGA("charge") SHIP));
    steps_start(SAFE DO(SAGA("open") CHILD("sale", "c")));
    step_complete("/open/");
    step_complete("/charge/");
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("open charge ship");

    step_complete("/ship/");
    HOLDS("precedes-commit");
    ACCEPT();
    DISPATCHED("-open");
    step_complete("/open/");
    kept_check();
}

static void test_a_completed_child_remembers_its_settlement(void **state)
{
    (void)state;
    driver_deploy(SAFE_HEAD("c", "1.0.0") DO(SAGA("charge") GUARD(SLOW_SHIP, "")));
    order_start(SAFE DO(CHILD("sale", "c") REST));
    driver_advance_ms(9000);
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE, .key = bytes_string(key_at(1)));
    ACCEPTED(CONTROL_CANCEL);
    kept_check();
}

static void test_a_migration_adds_the_option_to_a_running_step(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") WORK("ship")));
    driver_deploy(NEXT DO(SAGA("charge") SHIP));
    ACCEPTED(MIGRATE);
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/ship/");
    kept_check();
}

static void test_a_step_in_doubt_cannot_gain_the_option(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") WORK("ship")));
    driver_deploy(NEXT DO(SAGA("charge") SHIP));
    ship_fail(EFFECT_UNKNOWN);
    REJECTED("gains or loses 'commit'", MIGRATE);
}

static void test_a_migration_keeps_the_doubt(void **state)
{
    order_start(SAFE DO(SAGA("charge") GUARD(SLOW_SHIP, "") REST));
    driver_advance_ms(9000);
    driver_deploy(SAFE_HEAD("w", "1.1.0") DO(SAGA("charge") GUARD(WORK("ship"), "") REST));
    REJECTED("gains or loses 'commit'", CONTROL_MIGRATE, .version = BYTES_LITERAL("1.1.0"));

    driver_deploy(NEXT DO(WORK("new") SAGA("charge") GUARD(SLOW_SHIP, "") REST));
    ACCEPTED(MIGRATE, .renews_compensations = true);
    ACCEPTED(CONTROL_CANCEL);
    question_answer(state);
}

static void test_a_fork_does_not_refund_committed_work(void **state)
{
    (void)state;
    order_start(ORDER);
    step_complete("/ship/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("ship"));
    ACCEPTED(CONTROL_CANCEL);
    ship_fail(EFFECT_NONE);
    DISPATCHED("ship");
    STATUS("cancelled");
}

static void test_a_fork_needs_the_doubt_settled(void **state)
{
    (void)state;
    order_start(SAFE DO(SAGA("charge") SLOW_SHIP));
    driver_advance_ms(9000);
    ACCEPTED(CONTROL_GIVE_UP);
    REJECTED("settle it first", CONTROL_FORK, .task = BYTES_LITERAL("ship"));

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("ship"));
    SHOWS(".compensations | length", "1");
}

static void test_unsafe_combinations_are_rejected(void **state)
{
    (void)state;
    driver_assert_rejected(WITH("compensate: { call: undo }"), "excludes 'compensate'");
    driver_assert_rejected(WITH("harmless: true"), "excludes 'harmless'");
    driver_assert_rejected(WITH("callback: { secret: url }"), "excludes 'callback'");
    driver_assert_rejected(
        SAFE DO(TASK("ask", "call: pawl.human, with: { title: t, groups: [g] }, " COMMIT)),
        "applies only to a step");
    driver_assert_rejected(SAFE FUNCTION DO(TASK("a", "call: f, " COMMIT)),
                           "applies only to a step");

    driver_assert_rejected(SAFE FUNCTION DO(TASK("a", "call: f, " UNDO)),
                           "out of the reusable task");
    driver_assert_rejected(SAFE DO(GUARD(SAGA("charge") SHIP, "retry: {}")), "a 'try' of its own");
    driver_assert_rejected(SAFE DO(FORK(SHIP COMPENSATE)), "beyond its branch");
}

/* ---- work that a commit does not cover ---- */

#define DELIVERY    SAFE_HEAD("c", "1.0.0") DO(SHIP)
#define SEND        CHILD("send", "c")
#define EACH(tasks) TASK("each", "for: { in: '[0, 1]' }, do: [ " tasks " ]")
#define FEE                                                                                        \
    TASK("fee", "call: work, metadata: { " MEANT(                                                  \
                    "commit-too-narrow") ", "                                                      \
                                         "pawl: { compensate: { call: undo } } }")

/* The child is deployed last, so that no deployment can reject the parent. */
static void parent_start(const char *source)
{
    steps_start(source);
    driver_deploy(DELIVERY);
}

static void test_a_refund_outside_the_scope_stops(void **state)
{
    if (steps_position(state) == 0) {
        order_start(SAFE DO(SAGA("charge") FORK(SHIP REST)));
    } else {
        engine_skip_lint(driven.engine);
        driver_deploy(DELIVERY);
        order_start(steps_position(state) == 1 ? SAFE DO(SAGA("charge") SEND)
                                               : SAFE DO(SAGA("charge") SEND REST));
    }
    if (steps_position(state) < 2)
        ACCEPTED(CONTROL_CANCEL);
    step_complete("/ship/");
    if (steps_position(state) == 2)
        ACCEPTED(CONTROL_CANCEL);

    DISPATCHED("");
    HOLDS("precedes-commit");
    assert_string_equal(driver_why("w", "[.waits[].choices[]?.operation] - [\"cancel\"]"),
                        "[\"retry\",\"retry\",\"skip\"]");
    assert_int_equal(CONTROL(CONTROL_RETRY), PAWL_E_CONFLICT);
    ACCEPTED(CONTROL_SKIP);
    kept_check();
}

static void test_one_answer_decides_about_all_earlier_work(void **state)
{
    const bool keeps = steps_position(state) == 0;
    engine_skip_lint(driven.engine);
    driver_deploy(DELIVERY);
    steps_start(SAFE DO(FEE SAGA("reserve") SAGA("charge") SEND SAGA("bonus") REST));
    static const char *const steps[] = {"/fee/", "/reserve/", "/charge/", "/ship/", "/bonus/"};
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++)
        step_complete(steps[i]);
    (void)steps_dispatched();

    ACCEPTED(CONTROL_CANCEL);
    step_complete("/bonus/");
    DISPATCHED("-bonus");
    if (keeps) {
        ACCEPTED(CONTROL_SKIP);
    } else {
        ACCEPT();
        step_complete("/charge/");
        step_complete("/reserve/");
    }
    DISPATCHED(keeps ? "-fee" : "-charge -reserve -fee");
}

static void test_a_grandchild_stops_the_refund(void **state)
{
    (void)state;
    driver_deploy(SAFE_HEAD("m", "1.0.0") DO(SEND));
    parent_start(SAFE DO(SAGA("charge") CHILD("middle", "m")));
    step_complete("/charge/");
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/ship/");
    HOLDS("precedes-commit");
}

/* Only the charge of the item that has shipped stops, and the other item is refunded. */
static void test_a_child_in_a_loop_protects_its_own_item(void **state)
{
    parent_start(SAFE DO(EACH(SAGA("charge") GUARD(SEND, "")) REST));
    step_complete("/charge/");
    step_fail("/ship/", 400);
    const char *child = arena_string(&driven.lasting, step_find("/ship/")->handout.workflow_id);
    assert_int_equal(driver_control(child, (struct msg_control){.act = CONTROL_GIVE_UP}), PAWL_OK);
    step_complete("/charge/");
    (void)steps_dispatched();

    if (steps_position(state) == 0)
        ACCEPTED(CONTROL_CANCEL);
    step_complete("/ship/");
    if (steps_position(state) == 1)
        ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("");
    HOLDS("precedes-commit");
    ACCEPTED(CONTROL_SKIP);
    DISPATCHED("-charge");
}

static void test_a_fork_replays_the_answer(void **state)
{
    parent_start(SAFE DO(GUARD(SAGA("reserve") SAGA("charge") SEND RAISE, "do: [ " COMPENSATE " ]")
                             WORK("last") REST));
    step_complete("/reserve/");
    step_complete("/charge/");
    step_complete("/ship/");
    if (steps_position(state) == 0) {
        ACCEPTED(CONTROL_SKIP);
    } else {
        ACCEPT();
        step_complete("/charge/");
        step_complete("/reserve/");
    }
    step_complete("/last/");
    (void)steps_dispatched();

    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("fork"));
    DISPATCHED("last");
}

/* The history of an earlier release has a warning in place of the incident. */
static void test_an_older_history_replays_as_recorded(void **state)
{
    (void)state;
    const uint32_t level = driven.level;
    driven.level = 16;
    order_start(SAFE DO(GUARD(SAGA("charge") FORK(SHIP) RAISE, "do: [ " COMPENSATE " ]")
                            WORK("last") REST));
    step_complete("/ship/");
    step_complete("/charge/");
    step_complete("/last/");
    DISPATCHED("-charge last");

    driven.level = level;
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("last"), .new_id = BYTES_LITERAL("fork"));
    DISPATCHED("last");
}

static void test_siblings_and_harmless_steps_call_nobody(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(SAGA("charge") SHIP)
                            TASK("log", "call: work, metadata: { pawl: { harmless: true } }")));
    step_complete("/charge/");
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/ship/");
    step_complete("/charge/");
    SHOWS("[.status, .unknownOutcomes]", "[\"cancelled\",null]");
}

static void test_an_accepted_commit_calls_nobody(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("charge") FORK(TASK(
        "ship", "call: work, metadata: { pawl: { commit: true }, " MEANT("commit-too-narrow") " }")
                                                REST) WORK("invoice")));
    step_complete("/charge/");
    step_complete("/ship/");
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/charge/");
    SHOWS("[.status, .unknownOutcomes]", "[\"cancelled\",null]");
}

static void test_a_dropped_step_is_listed(void **state)
{
    order_start(SAFE DO(EACH(SAGA("charge") SHIP TASK("invoice", "call: unserved"))));
    if (steps_position(state) == 0)
        ACCEPTED(CONTROL_CANCEL);
    if (steps_position(state) == 2) {
        ACCEPTED(CONTROL_CANCEL);
        step_lose("/ship/");
        ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    } else {
        step_complete("/ship/");
    }
    if (steps_position(state) == 1)
        ACCEPTED(CONTROL_CANCEL);

    UNFINISHED("cancelled", "/do/0/each/do/2/invoice");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    kept_check();
}

static void test_an_item_that_has_not_shipped_owes_nothing(void **state)
{
    (void)state;
    order_start(SAFE DO(EACH(SAGA("charge") SHIP WORK("invoice")) WORK("report")));
    step_complete("/ship/");
    step_complete("/invoice/");
    step_complete("/charge/");
    ACCEPTED(CONTROL_CANCEL);
    ship_fail(EFFECT_NONE);
    step_complete("/charge/");
    SHOWS("[.status, .unknownOutcomes]", "[\"cancelled\",null]");
}

static void test_an_item_that_has_shipped_announces_no_refund(void **state)
{
    (void)state;
    steps_start(SAFE DO(EACH(
        GUARD(SAGA("charge") SHIP WORK("invoice"), "do: [ " COMPENSATE WORK("announce") " ]"))));
    step_complete("/charge/");
    step_complete("/ship/");
    step_fail("/invoice/", 400);
    DISPATCHED("charge ship invoice");
    HOLDS("passed-commit");

    /* The commit of the first item does not stop the compensation of the second. */
    ACCEPT();
    step_complete("/announce/");
    step_complete("/charge/");
    step_fail("/ship/", 400);
    step_complete("/charge/");
    DISPATCHED("announce charge ship -charge announce");
}

static void test_a_reusable_task_that_fails_after_a_write_asks(void **state)
{
    const bool has_written = steps_position(state) == 0;
#define REUSED(first)                                                                              \
    SAFE "use: { functions: { f: { do: [ " first WORK("b") " ] } } }\n" DO(                        \
        GUARD(TASK("both", "call: f, " UNDO), "do: [ " COMPENSATE " ]"))
    steps_start(has_written
                    ? REUSED(WORK("a"))
                    : REUSED(TASK("a", "call: work, metadata: { pawl: { harmless: true } }")));
    step_complete("/a/");
    step_fail("/b/", 400);
    DISPATCHED("a b");
    if (!has_written) {
        STATUS("completed");
        return;
    }

    SAYS("some of its steps have completed");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    DISPATCHED("-both");
}

static void test_a_narrow_commit_does_not_deploy(void **state)
{
    (void)state;
    driver_assert_rejected(SAFE DO(SAGA("charge") FORK(SHIP REST)), "still compensates 'charge'");
    driver_assert_rejected(SAFE DO(SAGA("charge") SHIP WORK("invoice")), "still drops 'invoice'");
    driver_deploy(SAFE DO(FEE FORK(SHIP REST)));
    driver_deploy(SAFE_HEAD("w", "1.1.0") DO(
        TASK("pick", "switch: [ { a: { when: .ok, then: sale } }, { b: { then: no } } ]")
            TASK("sale", "do: [ " SAGA("charge") SHIP " ], then: end") WORK("no")));
}

static void test_a_parent_of_a_committing_child_does_not_deploy(void **state)
{
    (void)state;
    driver_deploy(SAFE DO(SAGA("charge") SEND));
    driver_deploy(DELIVERY);
    driver_deploy(SAFE_HEAD("d", "1.0.0") DO(SAGA("hold")));

    driver_deploy(SAFE DO(SAGA("charge") SEND)); /* a stored version */
    driver_assert_rejected(NEXT DO(SAGA("charge") SEND), "on that step and on 'send'");
    driver_deploy(NEXT DO(SAGA("charge") CHILD("send", "d")));
    driver_deploy(SAFE_HEAD("w", "3.0.0") DO(FORK(SAGA("charge") SEND)));
    driver_deploy(SAFE_HEAD("w", "4.0.0") DO(FEE SEND));
}

static void test_a_committing_child_in_a_race_does_not_deploy(void **state)
{
#define NAP TASK("nap", "wait: PT1H")
    (void)state;
    driver_deploy(DELIVERY);
    driver_deploy(SAFE_HEAD("d", "1.0.0") DO(SAGA("hold")));

    driver_assert_rejected(SAFE DO(RACE(SEND CHILD("again", "c"))), "'send' loses the race 'race'");
    driver_assert_rejected(SAFE DO(RACE(NAP BLOCK("late", FORK(WORK("a") SEND)))),
                           "loses the race");
    driver_deploy(SAFE DO(RACE(NAP CHILD("send", "d")) SEND));
    driver_deploy(NEXT DO(TASK("race", "fork: { compete: true, branches: [ " SEND NAP " ] }, "
                                       "metadata: { pawl: { background: [ nap ] } }")));
    driver_deploy(SAFE_HEAD("w", "3.0.0") DO(RACE(
        NAP TASK("send", "run: { workflow: { namespace: test, name: c, version: latest } }, "
                         "metadata: { lint: { accept: { abandoned-compensation: samples } } }"))));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_a_cancel_waits_and_comes_too_late),
        CASE(test_a_later_cancel_compensates_only_later_work),
        CASE(test_a_queued_step_is_not_awaited),
        CASE(test_a_rejected_step_commits_nothing),
        CASE(test_a_failure_after_the_effect_commits),
        CASE(test_a_failing_output_does_not_prevent_the_commit),
        AT_EACH_POSITION(test_doubt_is_settled_before_any_refund),
        AT_EACH_POSITION(test_an_earlier_attempt_keeps_the_doubt),
        AT_EACH_POSITION(test_a_failed_run_keeps_the_doubt),
        AT_EACH_POSITION(test_a_drain_does_not_wait_forever),
        AT_EACH_POSITION(test_a_detached_step_is_in_doubt),
        CASE(test_a_successful_retry_ends_the_doubt),
        CASE(test_a_caught_timeout_refunds_nothing_by_itself),
        CASE(test_a_settlement_commits_only_the_earlier_work),
        CASE(test_a_settled_result_commits_and_continues),
        CASE(test_a_skipped_step_commits_nothing),
        CASE(test_each_item_commits_for_itself),
        CASE(test_a_race_waits_and_lists_the_loser),
        CASE(test_a_branch_that_ends_the_run_asks_first),
        CASE(test_a_child_commits_only_its_own_work),
        CASE(test_a_completed_child_remembers_its_settlement),
        CASE(test_a_migration_adds_the_option_to_a_running_step),
        CASE(test_a_step_in_doubt_cannot_gain_the_option),
        AT_EACH_POSITION(test_a_migration_keeps_the_doubt),
        CASE(test_a_fork_does_not_refund_committed_work),
        CASE(test_a_fork_needs_the_doubt_settled),
        AT_EACH_POSITION(test_a_refund_outside_the_scope_stops),
        AT(test_one_answer_decides_about_all_earlier_work, 0),
        AT(test_one_answer_decides_about_all_earlier_work, 1),
        CASE(test_a_grandchild_stops_the_refund),
        AT(test_a_child_in_a_loop_protects_its_own_item, 0),
        AT(test_a_child_in_a_loop_protects_its_own_item, 1),
        AT(test_a_fork_replays_the_answer, 0),
        AT(test_a_fork_replays_the_answer, 1),
        CASE(test_an_older_history_replays_as_recorded),
        CASE(test_siblings_and_harmless_steps_call_nobody),
        CASE(test_an_accepted_commit_calls_nobody),
        AT_EACH_POSITION(test_a_dropped_step_is_listed),
        CASE(test_an_item_that_has_not_shipped_owes_nothing),
        CASE(test_an_item_that_has_shipped_announces_no_refund),
        AT(test_a_reusable_task_that_fails_after_a_write_asks, 0),
        AT(test_a_reusable_task_that_fails_after_a_write_asks, 1),
        CASE(test_a_narrow_commit_does_not_deploy),
        CASE(test_a_parent_of_a_committing_child_does_not_deploy),
        CASE(test_a_committing_child_in_a_race_does_not_deploy),
        CASE(test_unsafe_combinations_are_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
