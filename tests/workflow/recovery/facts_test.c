/* Accepted steps, abandoned work and late reports stay visible until an operator has seen them. */
#include "proto/messages/remote_messages.h"
#include "tests/workflow/recovery/steps.h"

#define ONCE(name)      TASK(name, "call: work, metadata: { pawl: { atMostOnce: true } }")
#define SLEEP(name)     TASK(name, "wait: PT1H")
#define POLICY          "retry: { delay: PT1S, limit: { attempt: { count: 3 } } }"
#define FUNCTION(tasks) "use: { functions: { f: { do: [ " tasks " ] } } }\n"
#define BUY             BLOCK("buy", SAGA("a") SLEEP("rest"))
#define LOOP(count, options, tasks)                                                                \
    TASK("each", "for: { in: '[range(" count ")]' }, " options " do: [ " tasks " ]")
#define RESULT   .output = BYTES_LITERAL("\x07")
#define HAPPENED CONTROL_SETTLE, .effect = EFFECT_DONE
#define LISTED(text)                                                                               \
    SHOWS("[.unknownSteps[]? | .task[-1:] + (.items // [] | map(tostring) | join(\"\")) + \":\" "  \
          "+ (.cause // \"doubt\")] | sort | join(\" \")",                                         \
          "\"" text "\"")
#define LATE(json) SHOWS(".unknownSteps[0].lateReport | [.outcome, .effect, .result]", json)
#define NO_REPORT  "[null,null,null]"

static struct msg_report failure(enum step_effect effect)
{
    return (struct msg_report){.outcome = REPORT_FAILED,
                               .fault = {.status = 400, .effect = (uint8_t)effect}};
}

static struct msg_report success(struct bytes result)
{
    return (struct msg_report){.outcome = REPORT_COMPLETED, .output = result};
}

static void fails(const char *part, enum step_effect effect)
{
    assert_int_equal(step_report(part, failure(effect)), PAWL_OK);
}

/* ---- accepted steps ---- */

static void test_an_accepted_step_is_listed_however_its_error_is_handled(void **state)
{
    const char *sources[] = {PLAIN DO(GUARD(WORK("a"), "")), PLAIN DO(WORK("a")),
                             SAFE FUNCTION(WORK("a") WORK("b"))
                                 DO(GUARD(TASK("p", "call: f, " UNDO), ""))};
    steps_start(sources[steps_position(state)]);
    fails("/a/", EFFECT_DONE);
    LISTED("a:accepted");

    REJECTED("no such step", CONTROL_SETTLE, .effect = EFFECT_NONE, .settles_all = true);
    ACCEPTED(HAPPENED);
    LISTED("");
}

static void test_an_accepted_step_outlasts_its_incident(void **state)
{
    const uint8_t acts[] = {CONTROL_CANCEL, CONTROL_TERMINATE, CONTROL_SKIP};
    steps_start(SAFE DO(WORK("a")));
    fails("/a/", EFFECT_DONE);
    ACCEPTED(acts[steps_position(state)]);
    INCIDENTS("");
    LISTED("a:accepted");
}

static void test_a_supplied_result_settles_only_its_own_step(void **state)
{
    const int position = steps_position(state);
    steps_start(position == 0
                    ? SAFE DO(GUARD(WORK("a"), "") ONCE("b"))
                    : SAFE DO(TASK("ask", "try: [ " GUARD(WORK("a"), "") WORK("b") WORK(
                                              "c") " ], catch: { " POLICY
                                                   " }, metadata: { pawl: { onFault: pause } }")));
    fails("/a/", EFFECT_DONE);
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    fails("/b/", EFFECT_DONE);
    LISTED("a:accepted b:accepted");

    if (position == 2)
        ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("c"), .input = value_empty_map);
    else
        ACCEPTED(CONTROL_SKIP, RESULT);
    LISTED("a:accepted");
}

static void test_a_lost_result_is_listed_until_a_retry_completes(void **state)
{
    (void)state;
    struct msg_report report = failure(EFFECT_UNSTATED);
    report.fault.title = BYTES_LITERAL(REPORT_UNDELIVERABLE);
    steps_start(PLAIN DO(GUARD(WORK("a"), POLICY)));
    assert_int_equal(step_report("/a/", report), PAWL_OK);
    LISTED("a:accepted");

    driver_advance_ms(5000);
    step_complete("/a/");
    LISTED("");
}

/* ---- abandoned branches ---- */

static void test_a_race_lists_only_the_compensable_work_of_its_losers(void **state)
{
    steps_start_among(state, PLAIN DO(SAGA("z") RACE("@@@") SLEEP("after")), SAGA("w"), BUY,
                      BLOCK("ask", WORK("b") SLEEP("idle")));
    step_complete("/z/");
    step_complete("/a/");
    step_complete("/b/");
    step_complete("/w/");
    LISTED("a:abandoned");

    ACCEPTED(CONTROL_CANCEL);
    step_complete("/w/");
    step_complete("/a/");
    LISTED("");
}

static void test_the_winner_of_an_earlier_iteration_is_not_listed(void **state)
{
    (void)state;
    steps_start(SAFE DO(LOOP("2", "", RACE(BUY TASK("d", "wait: PT90M")))));
    step_complete("/a/");
    driver_advance_ms(3600000);
    driver_advance_ms(3600000);
    step_complete("/a/");
    driver_advance_ms(1800000);
    STATUS("completed");
    LISTED("a1:abandoned");
}

static void test_then_end_spares_the_branches_that_it_is_in(void **state)
{
    steps_start_among(
        state, SAFE DO(FORK("@@@")),
        BLOCK("own", SAGA("o") RACE(SLEEP("idle") TASK("e", "call: work, then: end"))), BUY,
        SAGA("b"));
    step_complete("/a/");
    step_complete("/b/");
    step_complete("/o/");
    step_complete("/e/");
    STATUS("completed");
    LISTED("a:abandoned b:abandoned");
}

static void test_a_caught_error_abandons_the_other_branches(void **state)
{
    steps_start_among(state, SAFE DO(GUARD(FORK("@@@"), "")), BLOCK("own", SAGA("o") RAISE), BUY,
                      SAGA("b"));
    step_complete("/a/");
    step_complete("/o/");
    step_complete("/b/");
    STATUS("completed");
    LISTED("a:abandoned b:abandoned");
}

static void test_a_caught_timeout_abandons_every_branch(void **state)
{
    steps_start_among(
        state,
        SAFE DO(GUARD(TASK("timed", "timeout: { after: PT1S }, do: [ " FORK("@@@") " ]"), "")), BUY,
        SAGA("b"), SLEEP("idle"));
    step_complete("/a/");
    step_complete("/b/");
    driver_advance_ms(1000);
    LISTED("a:abandoned b:abandoned");
}

static void test_a_failed_run_abandons_nothing(void **state)
{
    (void)state;
    steps_start(PLAIN DO(FORK(SAGA("a") WORK("b"))));
    step_complete("/a/");
    fails("/b/", EFFECT_NONE);
    LISTED("");

    ACCEPTED(CONTROL_RETRY);
    step_complete("/b/");
    STATUS("completed");
    LISTED("");
}

static void test_a_retry_takes_abandoned_work_up_again(void **state)
{
    (void)state;
    steps_start(SAFE FUNCTION(WORK("i"))
                    DO(GUARD(FORK(SAGA("a") TASK("p", "call: f, " UNDO) WORK("b")), POLICY)));
    step_complete("/a/");
    step_complete("/i/");
    fails("/b/", EFFECT_NONE);
    LISTED("a:abandoned p:abandoned");

    driver_advance_ms(5000);
    step_complete("/a/");
    step_complete("/i/");
    LISTED("");
}

static void test_a_loop_abandons_only_its_unfinished_items(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(LOOP("3", "metadata: { pawl: { concurrency: 3 } },",
                                   TASK("b", "if: '$index == 2', call: work")
                                       TASK("a", "if: '$index == 1', call: work, " UNDO)
                                           TASK("c", "if: '$index == 0', call: work, " UNDO)
                                               TASK("rest", "if: '$index == 1', wait: PT1H")),
                              "")));
    step_complete("/a/");
    step_complete("/c/");
    fails("/b/", EFFECT_NONE);
    LISTED("a1:abandoned");
}

static void test_only_a_child_that_has_finished_is_listed(void **state)
{
    (void)state;
    driver_deploy(SAFE_HEAD("quick", "1.0.0") DO(SAGA("q")));
    driver_deploy(SAFE_HEAD("slow", "1.0.0") DO(BUY));
    steps_start(SAFE DO(RACE(BLOCK("kids", CHILD("k", "quick") CHILD("l", "slow")) WORK("w"))));
    step_complete("/q/");
    step_complete("/a/");
    step_complete("/w/");
    DISPATCHED("w q a -a");
    LISTED("k:abandoned");
}

static void test_a_statement_without_a_key_means_the_step_in_doubt(void **state)
{
    (void)state;
    steps_start(SAFE DO(RACE(BLOCK("buy", SAGA("a") WORK("b")) WORK("w"))));
    step_complete("/a/");
    step_complete("/w/");
    LISTED("a:abandoned b:doubt");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
    REJECTED("no such step", CONTROL_SETTLE, .effect = EFFECT_NONE);
    LISTED("a:abandoned");
    ACCEPTED(HAPPENED, .settles_all = true);
    LISTED("");
}

static void test_compensating_more_work_than_the_list_holds_clears_the_count(void **state)
{
    (void)state;
    steps_start(SAFE FUNCTION(TASK("s", "set: { n: 1 }")) DO(RACE(BLOCK(
        "buy", LOOP("520", "", TASK("p", "call: f, " UNDO)) SLEEP("rest")) WORK("w")) COMPENSATE));
    step_complete("/w/");
    SHOWS(".unknownOutcomes", "520");

    for (int i = 0; i < 520; i++)
        step_complete("/p/");
    STATUS("completed");
    SHOWS(".unknownOutcomes", "null");
}

/* ---- late reports ---- */

static void report_late(struct world_handout assignment, struct msg_report report)
{
    report.run = assignment.handout.run;
    report.step = assignment.handout.step;
    report.fence = assignment.handout.fence;
    assert_int_equal(driver_decide((struct command){
                         .kind = CMD_STEP_REPORT, .session = assignment.session, .report = report}),
                     PAWL_E_STALE);
}

static struct world_handout lose(const char *part)
{
    const struct world_handout assignment = *step_find(part);
    step_lose(part);
    return assignment;
}

static void test_a_late_result_is_kept_but_advances_nothing(void **state)
{
    const char *sources[] = {SAFE DO(ONCE("a") WORK("b")), PLAIN DO(ONCE("a") WORK("b")),
                             PLAIN DO(GUARD(ONCE("a") WORK("b"), ""))};
    steps_start(sources[steps_position(state)]);
    const struct world_handout lost = lose("/a/");
    report_late(lost, success(BYTES_LITERAL("\x07")));
    report_late(lost, success(BYTES_LITERAL("\x08")));
    report_late(lost, failure(EFFECT_NONE));

    LATE("[\"completed\",\"done\",7]");
    assert_string_equal(driver_why("w", ".unknownSteps[0].lateReport.result"), "7");
    assert_string_equal(
        driver_history("w", "[.events[] | select(.event == \"report-rejected\") | .value]"),
        "[7,null,null]");
    DISPATCHED("a");
}

static void test_a_report_under_a_foreign_fence_is_no_evidence(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE("a")));
    struct world_handout lost = lose("/a/");
    lost.handout.fence.index--;
    report_late(lost, success(value_null));
    LATE(NO_REPORT);
}

static void test_a_late_rejection_proves_nothing_about_another_attempt(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE("a")));
    report_late(lose("/a/"), failure(EFFECT_NONE));
    LATE("[\"failed\",\"none\",null]");
    SHOWS(".unknownSteps[0].lateReport.error.status", "400");

    ACCEPTED(CONTROL_RETRY, .repeats = true);
    const struct world_handout second = lose("/a/");
    LATE("[\"failed\",\"unknown\",null]");

    for (int i = 0; i < 10; i++) { /* more attempts than an entry remembers */
        ACCEPTED(CONTROL_RETRY, .repeats = true);
        step_lose("/a/");
        report_late(second, failure(EFFECT_DONE));
    }
    LATE("[\"failed\",\"done\",null]");
    report_late(*step_find("/a/"), success(value_null));
    LATE("[\"completed\",\"done\",null]");
}

static void test_a_step_that_is_being_retried_keeps_a_late_result(void **state)
{
    steps_start(PLAIN DO(SAGA("a")));
    report_late(lose("/a/"), success(BYTES_LITERAL("\x07")));

    if (steps_position(state) == 0) {
        step_complete("/a/");
        LISTED("");
        return;
    }
    if (steps_position(state) == 1)
        ACCEPTED(CONTROL_CANCEL);
    else
        fails("/a/", EFFECT_NONE);
    LISTED("a:doubt");
    LATE("[\"completed\",\"done\",7]");
}

static void test_large_late_results_are_shown_up_to_a_total(void **state)
{
    (void)state;
    static char text[40001];
    struct buffer result = {0};
    memset(text, 'x', sizeof text - 1);
    pack_text(&result, text);

    steps_start(SAFE DO(FORK(ONCE("a") ONCE("b"))));
    report_late(lose("/a/"), success(buffer_bytes(&result)));
    ACCEPTED(CONTROL_TERMINATE);
    report_late(*step_find("/b/"), success(buffer_bytes(&result)));
    buffer_done(&result);

    SHOWS("[.unknownSteps[].lateReport | .omitted // (.result | length)]", "[40000,true]");
    assert_string_equal(driver_history("w", ".events[-1].value | length"), "40000");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_EACH_POSITION(test_an_accepted_step_is_listed_however_its_error_is_handled),
        AT_EACH_POSITION(test_an_accepted_step_outlasts_its_incident),
        AT_EACH_POSITION(test_a_supplied_result_settles_only_its_own_step),
        CASE(test_a_lost_result_is_listed_until_a_retry_completes),
        AT_EACH_POSITION(test_a_race_lists_only_the_compensable_work_of_its_losers),
        CASE(test_the_winner_of_an_earlier_iteration_is_not_listed),
        AT_EACH_POSITION(test_then_end_spares_the_branches_that_it_is_in),
        AT_EACH_POSITION(test_a_caught_error_abandons_the_other_branches),
        AT_EACH_POSITION(test_a_caught_timeout_abandons_every_branch),
        CASE(test_a_failed_run_abandons_nothing),
        CASE(test_a_retry_takes_abandoned_work_up_again),
        CASE(test_a_loop_abandons_only_its_unfinished_items),
        CASE(test_only_a_child_that_has_finished_is_listed),
        CASE(test_a_statement_without_a_key_means_the_step_in_doubt),
        CASE(test_compensating_more_work_than_the_list_holds_clears_the_count),
        AT_EACH_POSITION(test_a_late_result_is_kept_but_advances_nothing),
        CASE(test_a_report_under_a_foreign_fence_is_no_evidence),
        CASE(test_a_late_rejection_proves_nothing_about_another_attempt),
        AT_EACH_POSITION(test_a_step_that_is_being_retried_keeps_a_late_result),
        CASE(test_large_late_results_are_shown_up_to_a_total),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
