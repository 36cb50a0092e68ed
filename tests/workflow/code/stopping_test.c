/* Cancelled children that take time to stop, cancels that come too late, and late replacements. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/code/function.h"

#define CHILD(id, options) COMMAND("'child', 'id': " #id ", 'workflow': 'part'" options)
#define NAMED              ", 'workflowId': 'kid'"
#define CANCEL(id)         COMMAND("'cancel', 'id': " #id)
#define SLEEP(id)          COMMAND("'sleep', 'id': " #id ", 'until': 0") /* it only gives a turn */
#define CONTINUE           COMMAND("'continue', 'value': 7")
#define COMMITS            ", 'commit': 'workflow'"
#define SAGA_STEP          "{ call: work, metadata: { pawl: { compensate: { call: undo } } } }"
#define RUN_PART           "run: { workflow: { namespace: test, name: part, version: latest } }"
#define SHOWS(id, program, expected) assert_json(driver_show(id, program), expected)
#define RUNNING(id, types)           assert_string_equal(running(id), types)

enum { WAIT_MS = 600000 };

/* A cancel of `part` drains its step and compensates it, so the test decides when it stops. */
static int setup(void **state)
{
    const int result = function_setup(state);
    driver_deploy(DRIVER_HEAD("part", "1.0.0", "") "do: [ { render: " SAGA_STEP " } ]\n");
    return result;
}

static void step_complete(const char *part)
{
    for (size_t i = driven.handout_count; i-- > 0;) {
        const struct bytes key = driven.handouts[i].handout.idempotency_key;
        if (memmem(key.data, key.size, part, strlen(part)) != nullptr) {
            assert_string_equal(report(driven.handouts[i], (struct msg_report){}), "");
            return;
        }
    }
    fail_msg("no step has the key %s", part);
}

static void part_stop(void)
{
    step_complete("/render/");
    step_complete("/render/");
}

static const char *count_of(const char *id, const char *event)
{
    return driver_history(id, text("[.events[] | select(.event == \"%s\")] | length", event));
}

/* Starts the child as operation 1, and takes a second turn with these commands. */
static void child_then(const char *commands)
{
    turn("w", START CHILD(1, NAMED) SLEEP(2), "");
    driver_advance_ms(1000);
    turn("w", text(RESULT(2) "%s", commands), "");
}

static bool is_same_run(struct id128 run)
{
    return id128_equal(world_run(&driven, "test", "w"), run);
}

/* ---- functions ---- */

static void the_clean_up_waits_and_then_has_all_its_time(void **state)
{
    (void)state;
    turn("w", START CHILD(1, NAMED), "");
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED WORK(2, "") CANCEL(1), "");
    driver_advance_ms(120000);
    RUNNING("w", "");
    assert_json(driver_why("w", "[.waits[].says | test(\"cancelled child\")]"), "[true]");

    part_stop();
    RUNNING("w", "work");
    driver_advance_ms(59000);
    carry("w", 2, RESULT(2) RETURN(0));
    SHOWS("w", "[.status, .unknownSteps]", "['cancelled',null]");
    assert_json(count_of("w", "compensation-started"), "0");
}

static void the_wait_is_bounded_and_the_clean_up_still_runs(void **state)
{
    (void)state;
    turn("w", START CHILD(1, NAMED), "");
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED CANCEL(1) WORK(2, ""), "");
    step_complete("/render/"); /* its compensation never reports */
    driver_advance_ms(WAIT_MS - 1);
    RUNNING("w", "");
    driver_advance_ms(1);
    RUNNING("w", "work");

    step_complete("/render/");
    assert_json(count_of("w", "child-stopped"), "1");
    carry("w", 2, RESULT(2) RETURN(0));
    assert_json(count_of("w", "compensation-started"), "0");
}

static void the_id_is_free_when_the_next_child_starts(void **state)
{
    (void)state;
    child_then(CANCEL(1) CHILD(3, NAMED));
    const struct id128 first = world_run(&driven, "test", "kid");
    assert_string_equal(offered("w"), "none");

    part_stop();
    assert_string_equal(offered("w"), "none");
    assert_false(id128_equal(world_run(&driven, "test", "kid"), first));
}

static void a_continuation_waits_for_the_child(void **state)
{
    (void)state;
    const struct id128 first = world_run(&driven, "test", "w");
    child_then(CANCEL(1) CONTINUE);
    assert_true(is_same_run(first));
    assert_json(driver_why("w", "[.waits[].says | test(\"cancelled child\")]"), "[true]");

    control("w", CONTROL_PAUSE);
    part_stop();
    assert_true(is_same_run(first));
    control("w", CONTROL_RESUME);
    assert_false(is_same_run(first));
    assert_string_equal(offered("w"), "start");
}

static void a_continuation_outlasts_a_child_that_never_stops(void **state)
{
    (void)state;
    const struct id128 first = world_run(&driven, "test", "w");
    child_then(CANCEL(1) CONTINUE);
    step_complete("/render/");
    driver_advance_ms(WAIT_MS);
    assert_false(is_same_run(first));
    RUNNING("kid", "undo");
}

static void a_cancel_ends_a_run_that_waits_to_continue(void **state)
{
    (void)state;
    const struct id128 first = world_run(&driven, "test", "w");
    child_then(CANCEL(1) CONTINUE);
    control("w", CONTROL_CANCEL);
    part_stop();
    assert_true(is_same_run(first));
    SHOWS("w", ".status", "'cancelled'");
}

/* The child completes, and its report crosses the cancel. */
static void cancel_too_late_for_child(const char *ending)
{
    turn("w", START CHILD(1, NAMED) SLEEP(2), "");
    driver_advance_ms(1000);
    driver_delay_timers();
    const struct world_handout step = assigned("w", 0);
    const struct command command = {
        .kind = CMD_STEP_REPORT,
        .verb = VERB_SERVE,
        .session = step.session,
        .report = {.run = step.handout.run,
                   .step = step.handout.step,
                   .fence = step.handout.fence,
                   .outcome = REPORT_COMPLETED,
                   .turn = next_turn("w", text(RESULT(2) CANCEL(1) "%s", ending), "")}};
    assert_int_equal(world_decide(&driven, &command)->rejection, PAWL_OK);
    step_complete("/render/");
}

static void work_that_a_child_has_left_is_compensated_before_a_continuation(void **state)
{
    (void)state;
    const struct id128 first = world_run(&driven, "test", "w");
    cancel_too_late_for_child(CONTINUE);
    RUNNING("kid", "undo");
    assert_true(is_same_run(first));

    step_complete("/render/");
    assert_false(is_same_run(first));
    SHOWS("kid", ".status", "'cancelled'");
}

static void work_that_a_child_has_left_is_listed_at_a_return(void **state)
{
    (void)state;
    cancel_too_late_for_child(RETURN(0));
    SHOWS("w", "[.status, .unknownSteps[].cause]", "['completed','abandoned']");
}

static void a_job_whose_child_times_out_calls_nobody(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", "mayFail: true"));
    driver_start("fn", "job", "{}");
    turn("job", START CHILD(1, ", 'timeoutMs': 1000"), "");
    driver_advance_ms(1000);
    turn("job", ERROR(1) COMMAND("'fail', 'error': {'status': 408}"), "");
    part_stop();
    SHOWS("job", "[.status, .unknownSteps, (.compensations // [] | length)]", "['faulted',null,0]");
}

static void a_signal_waits_and_is_still_sent_before_the_end(void **state)
{
    (void)state;
    driver_start("fn", "other", "{}");
    turn("w", START CHILD(1, "") SLEEP(2), "");
    driver_advance_ms(1000);
    turn("w",
         RESULT(2) CANCEL(1) COMMAND("'signal', 'id': 3, 'workflowId': 'other', 'type': 'free'")
             RETURN(0),
         "");
    assert_json(count_of("other", "event-received"), "0");

    part_stop();
    assert_json(count_of("other", "event-received"), "1");
    SHOWS("w", "[.status, .unknownSteps]", "['completed',null]");
}

static void a_child_that_returns_early_passes_the_wait_on(void **state)
{
    (void)state;
    const struct id128 first = world_run(&driven, "test", "w");
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'fn', 'workflowId': 'middle'"), "");
    turn("middle", START CHILD(1, "") SLEEP(2), "");
    driver_advance_ms(1000);
    turn("middle", RESULT(2) CANCEL(1) RETURN(0), "");
    turn("w", RESULT(1) CONTINUE, "");
    assert_true(is_same_run(first));

    part_stop();
    assert_false(is_same_run(first));
    SHOWS("middle", ".status", "'completed'");
}

static void a_recalled_child_waits_for_its_own_child_again(void **state)
{
    (void)state;
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'fn', 'workflowId': 'middle'"), "");
    turn("middle", START CHILD(1, "") WORK(2, UNDOABLE), "");
    carry("middle", 2, RESULT(2) CANCEL(1) RETURN(0));
    SHOWS("middle", ".status", "'completed'");

    turn("w", RESULT(1) COMMAND("'compensate', 'id': 2"), "");
    SHOWS("middle", ".status", "'running'");
    step_complete("/render/"); /* its compensation never reports */
    driver_advance_ms(WAIT_MS);
    assert_json(count_of("middle", "timer-fired"), "1");

    step_complete("/render/");
    step_complete("/undo");
    SHOWS("middle", "[.status, .unknownSteps]", "['cancelled',null]");
}

static void a_fork_replays_the_wait(void **state)
{
    (void)state;
    child_then(CANCEL(1) WORK(3, ""));
    part_stop();
    carry("w", 3, RESULT(3) COMMAND("'compensate', 'id': 4"));
    turn("w", RESULT(4) COMMAND("'step', 'id': 5, 'name': 'last', 'type': 'work'"), "");

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("last"), .new_id = BYTES_INITIAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    RUNNING("copy", "work");
    assert_json(count_of("copy", "child-stopped"), "1");
}

static void an_older_cluster_does_not_wait(void **state)
{
    (void)state;
    driven.level = OLDEST_LEVEL;
    child_then(CANCEL(1) WORK(3, ""));
    RUNNING("w", "work");
    part_stop();
    assert_json(count_of("w", "child-stopped"), "0");
}

/* ---- children that commit ---- */

#define LISTED "[.status, (.unknownSteps[]? | .cause)]"

static void committing_part_deploy(void)
{
    driver_deploy(DRIVER_HEAD("part", "2.0.0", "") //
                  "do: [ { ship: { call: work, metadata: { pawl: { commit: true } } } } ]\n");
}

static void a_cancelled_child_that_commits_is_listed(void **)
{
    committing_part_deploy();
    child_then(CANCEL(1) RETURN(0));
    step_complete("/ship/");
    SHOWS("w", LISTED, "['completed','abandoned']");
}

static void a_completed_loser_that_has_committed_is_listed(void **)
{
    committing_part_deploy();
    turn("w", START CHILD(1, ""), "");
    step_complete("/ship/");
    turn("w", RESULT(1) CHILD(2, ""), "");
    step_complete("/ship/");
    turn("w", RESULT(2) COMMAND("'return', 'losers': [2]"), "");
    SHOWS("w", "[.unknownSteps[] | .items, .cause]", "[[2],'abandoned']");
}

static void a_deadline_stops_the_write_after_a_child_that_commits(void **)
{
    committing_part_deploy();
    child_then(CANCEL(1) WORK(3, ""));
    step_complete("/ship/");
    RUNNING("w", "");
    assert_json(driver_why("w", "[.waits[].doubt.check | strings]"), "['caught-effect']");
}

static void the_cancel_of_a_function_lists_no_committed_child(void **)
{
    committing_part_deploy();
    turn("w", START CHILD(1, ""), "");
    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED CANCEL(1) WORK(2, ""), "");
    step_complete("/ship/");
    carry("w", 2, RESULT(2) RETURN(0));
    SHOWS("w", LISTED, "['cancelled']");
}

static void a_function_that_commits_is_listed_as_a_loser(void **)
{
    driver_deploy(DRIVER_HEAD("race", "1.0.0", "") //
                  "do: [ { race: { fork: { compete: true, branches: [ { nap: { wait: PT1S } },\n"
                  "  { send: { run: { workflow:\n"
                  "    { namespace: test, name: fn, version: latest } } } } ] } } } ]\n");
    driver_start("race", "r", "{}");
    const char *quoted = driver_history("r", "[.events[].session | strings][0]");
    const char *child = text("%.36s", quoted + 1);
    turn(child, START WORK(1, COMMITS), "");
    driver_advance_ms(1000);
    complete(child, 1);
    turn(child, RESULT(1) RETURN(0), "");
    SHOWS("r", LISTED, "['completed','abandoned']");
}

/* ---- definitions ---- */

static void a_catch_waits_but_another_branch_does_not(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("video", "1.0.0", "") //
                  "do: [ { both: { fork: { branches: [\n"
                  "  { guard: { try: [ { part: { " RUN_PART ", timeout: { after: PT1S } } } ],\n"
                  "             catch: { do: [ { remove: { call: work, timeout: { after: PT5S },\n"
                  "                 metadata: { pawl: { harmless: true } } } } ] } } },\n"
                  "  { other: { do: [ { nap: { wait: PT2S } }, { mail: { call: undo,\n"
                  "                 metadata: { pawl: { harmless: true } } } } ] } } ] } } } ]\n");
    driver_start("video", "v", "{}");
    driver_advance_ms(1000);
    driver_advance_ms(60000);
    RUNNING("v", "undo");

    step_complete("/mail/");
    part_stop();
    RUNNING("v", "work");
}

static void a_failed_run_loses_the_compensation_of_its_stopped_child(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("video", "1.0.0", "") //
                  "do: [ { part: { " RUN_PART ", timeout: { after: PT1S } } } ]\n");
    driver_start("video", "v", "{}");
    driver_advance_ms(1000);
    SHOWS("v", "[.status, (.compensations | length)]", "['faulted',1]");
    part_stop();
    SHOWS("v", "[.status, (.compensations | length)]", "['faulted',0]");
}

/* ---- kept cancels ---- */

static void cancel_and_keep(const char *id)
{
    driver_delay_timers();
    assert_int_equal(driver_control(id, (struct msg_control){.act = CONTROL_CANCEL}), PAWL_OK);
    assert_true(value_map_is_true(driven.decision.answer, BYTES_LITERAL("kept")));
    driver_advance_ms(0);
}

static void a_late_cancel_ends_the_loop_at_its_continuation(void **state)
{
    (void)state;
    const struct id128 first = world_run(&driven, "test", "w");
    turn("w", START WORK(1, COMMITS), "");
    carry("w", 1, RESULT(1) SLEEP(2));
    cancel_and_keep("w");
    SHOWS("w", "[.status, .cancelKept, .incidents]", "['running',true,[]]");

    driver_signal("w", "{\"id\": \"1\", \"source\": \"test\", \"type\": \"edit\"}");
    driver_advance_ms(1000);
    turn("w", RESULT(2) CONTINUE, "");
    assert_true(is_same_run(first));
    assert_json(driver_history("w", "[.events[-3:][].event]"),
                "['continuation-dropped','event-dropped','workflow-cancelled']");
    assert_json(driver_history("w", ".events[-3].value"), "7");
    SHOWS("w", "[.status, .cancelKept, .unknownSteps]", "['cancelled',null,null]");
}

static void why_mentions_a_kept_cancel_once(void **)
{
    const char *mentions = "[.waits[].says | select(contains(\"a cancel is kept\"))] | length";
    turn("w", START WORK(1, COMMITS), "");
    carry("w", 1, RESULT(1) SLEEP(2) WORK(3, ""));
    assert_string_equal(driver_why("w", mentions), "0");

    cancel_and_keep("w");
    assert_string_equal(driver_why("w", mentions), "1");
}

static void a_deferred_cancel_is_kept_too(void **state)
{
    (void)state;
    turn("w", START WORK(1, COMMITS), "");
    cancel_and_keep("w");
    complete("w", 1);
    turn("w", RESULT(1) WORK(2, ""), "");

    /* The cancel was not meant for a fork. */
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("w"), .new_id = BYTES_INITIAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    SHOWS("copy", ".cancelKept", "null");

    carry("w", 2, RESULT(2) CONTINUE);
    SHOWS("w", ".status", "'cancelled'");
}

static void a_run_that_returns_completes_despite_a_kept_cancel(void **state)
{
    (void)state;
    turn("w", START WORK(1, COMMITS), "");
    complete("w", 1);
    cancel_and_keep("w");
    turn("w", RESULT(1) RETURN(0), "");
    SHOWS("w", "[.status, .cancelKept]", "['completed',null]");
}

static void a_kept_cancel_reaches_a_committing_child_that_repeats(void **state)
{
    (void)state;
    turn("w", START COMMAND("'child', 'id': 1, 'workflow': 'fn'" NAMED COMMITS), "");
    turn("kid", START WORK(1, COMMITS), "");
    complete("kid", 1);
    cancel_and_keep("w");
    turn("kid", RESULT(1) CONTINUE, "");
    SHOWS("kid", ".status", "'cancelled'");

    assert_string_equal(offered("w"), "cancel");
    turn("w", CANCELLED CANCEL(1) RETURN(0), "");
    SHOWS("w", "[.status, .unknownSteps]", "['cancelled',null]");
}

/* ---- replacements ---- */

static enum pawl_error replace(void)
{
    static uint64_t count;
    return driver_decide((struct command){.kind = CMD_START,
                                          .request = world_id(9000 + ++count),
                                          .start = {.namespace_name = BYTES_INITIAL("test"),
                                                    .definition = BYTES_INITIAL("fn"),
                                                    .workflow_id = BYTES_INITIAL("w"),
                                                    .on_conflict = ON_CONFLICT_TERMINATE}});
}

static void a_run_is_not_replaced_at_or_after_its_point_of_no_return(void **state)
{
    (void)state;
    turn("w", START WORK(1, COMMITS), "");
    assert_int_equal(replace(), PAWL_E_CONFLICT);
    carry("w", 1, RESULT(1) SLEEP(2));
    assert_int_equal(replace(), PAWL_E_CONFLICT);

    driver_advance_ms(1000);
    turn("w", RESULT(2) CONTINUE, "");
    assert_int_equal(replace(), PAWL_OK);
}

static void a_committing_child_counts_once_it_reaches_that_point(void **state)
{
    (void)state;
    const char *call = START COMMAND("'child', 'id': 1, 'workflow': 'fn'" NAMED COMMITS);
    turn("w", call, "");
    assert_int_equal(replace(), PAWL_OK);

    turn("w", call, "");
    turn("kid", START WORK(1, COMMITS), "");
    assert_int_equal(replace(), PAWL_E_CONFLICT);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(the_clean_up_waits_and_then_has_all_its_time),
        CASE(the_wait_is_bounded_and_the_clean_up_still_runs),
        CASE(the_id_is_free_when_the_next_child_starts),
        CASE(a_continuation_waits_for_the_child),
        CASE(a_continuation_outlasts_a_child_that_never_stops),
        CASE(a_cancel_ends_a_run_that_waits_to_continue),
        CASE(work_that_a_child_has_left_is_compensated_before_a_continuation),
        CASE(work_that_a_child_has_left_is_listed_at_a_return),
        CASE(a_job_whose_child_times_out_calls_nobody),
        CASE(a_signal_waits_and_is_still_sent_before_the_end),
        CASE(a_child_that_returns_early_passes_the_wait_on),
        CASE(a_recalled_child_waits_for_its_own_child_again),
        CASE(a_fork_replays_the_wait),
        CASE(an_older_cluster_does_not_wait),
        CASE(a_cancelled_child_that_commits_is_listed),
        CASE(a_completed_loser_that_has_committed_is_listed),
        CASE(a_deadline_stops_the_write_after_a_child_that_commits),
        CASE(the_cancel_of_a_function_lists_no_committed_child),
        CASE(a_function_that_commits_is_listed_as_a_loser),
        CASE(a_catch_waits_but_another_branch_does_not),
        CASE(a_failed_run_loses_the_compensation_of_its_stopped_child),
        CASE(a_late_cancel_ends_the_loop_at_its_continuation),
        CASE(why_mentions_a_kept_cancel_once),
        CASE(a_deferred_cancel_is_kept_too),
        CASE(a_run_that_returns_completes_despite_a_kept_cancel),
        CASE(a_kept_cancel_reaches_a_committing_child_that_repeats),
        CASE(a_run_is_not_replaced_at_or_after_its_point_of_no_return),
        CASE(a_committing_child_counts_once_it_reaches_that_point),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
