/* Recovery walks lists of branches, frames and compensations. These cases put the deciding
 * element first, in the middle and last, and check that the others are left alone. */
#include "tests/workflow/recovery/steps.h"

#define THREE                 FORK("@@@")
#define IDLE(name)            TASK(name, "wait: PT1H")
#define ONCE(name)            TASK(name, "call: work, metadata: { pawl: { atMostOnce: true } }")
#define CALL(name, function)  TASK(name, "call: " function ", " UNDO)
#define FUNCTION(name, tasks) name ": { do: [ " tasks " ] }, "
#define USE(functions)        "use: { functions: { " functions " } }\n"
#define UNDO_WITH(expression)                                                                      \
    "metadata: { pawl: { compensate: { call: undo, with: { n: '${ " expression " }' } } } }"
#define TIMEOUT       "timeout: { after: PT9S }"
#define TIMED(tasks)  TASK("timed", "do: [ " tasks " ], " TIMEOUT)
#define CAUGHT(tasks) GUARD(tasks, "do: [ " NOTICE("caught") " ]")
#define RETRY         "retry: { delay: PT1S }"
#define NEVER         "errors: { with: { status: 418 } }"
/* The policy accepts an error when a drain starts, and no longer after five seconds. */
#define BRIEF_RETRY "retry: { delay: PT1S, limit: { duration: PT5S } }"
#define PENDING(names)                                                                             \
    SHOWS("[.compensations[]?.task | split(\"/\")[-1]] | sort | join(\" \")", "\"" names "\"")
#define UNKNOWN(names)                                                                             \
    SHOWS("[.unknownSteps[]?.task | split(\"/\")[-1]] | sort | join(\" \")", "\"" names "\"")

/* Checks that a timeout of nine seconds has just started. */
static void assert_times_out(void)
{
    driver_advance_ms(8999);
    SHOWS(".fault", "null");
    driver_advance_ms(1);
    SHOWS(".fault.status", "408");
}

static void fail_with(const char *part, struct msg_fault fault)
{
    const struct msg_report report = {.outcome = REPORT_FAILED, .fault = fault};
    assert_int_equal(step_report(part, report), PAWL_OK);
}

static void test_a_step_in_any_branch_makes_its_function_half_done(void **state)
{
    steps_start_among(state, SAFE USE(FUNCTION("f", THREE)) DO(CALL("pay", "f")), WORK("a"),
                      IDLE("x"), IDLE("y"));
    step_complete("/a/");

    ACCEPTED(CONTROL_CANCEL);
    INCIDENTS("outcome-unknown");
    PENDING("pay");
}

static void test_a_step_does_not_count_for_the_functions_of_other_branches(void **state)
{
    steps_start_among(state,
                      SAFE USE(FUNCTION("f", WORK("a") IDLE("rest")) FUNCTION("g", IDLE("rest")))
                          DO(THREE),
                      CALL("pay", "f"), CALL("x", "g"), CALL("y", "g"));
    step_complete("/a/");

    ACCEPTED(CONTROL_CANCEL);
    PENDING("pay");
}

static void test_a_timeout_interrupts_only_the_functions_inside_it(void **state)
{
    (void)state;
    steps_start(SAFE USE(FUNCTION("f", WORK("a") CAUGHT(TIMED(CALL("middle", "g"))))
                             FUNCTION("g", WORK("b") CALL("inner", "h"))
                                 FUNCTION("h", WORK("c") IDLE("rest"))) DO(CALL("outer", "f")));
    step_complete("/a/");
    step_complete("/b/");
    step_complete("/c/");

    driver_advance_ms(9000);
    PENDING("inner middle");
}

static void test_compensate_and_end_covers_the_function_of_any_branch(void **state)
{
    steps_start_among(state, SAFE USE(FUNCTION("f", WORK("a") IDLE("rest"))) DO(THREE),
                      CALL("pay", "f"), IDLE("x"),
                      BLOCK("y", WORK("b") TASK("back", "call: pawl.compensate, then: end")));
    step_complete("/a/");
    step_complete("/b/");

    INCIDENTS("outcome-unknown");
    PENDING("pay");
}

static void test_an_unknown_step_has_the_index_of_every_loop(void **state)
{
    steps_start_among(
        state,
        PLAIN DO(TASK(
            "i",
            "for: { in: '[0, 1]', each: i }, do: [ " TASK(
                "j",
                "for: { in: '[0, 1]', each: j }, do: [ " TASK(
                    "k", "for: { in: '[0, 1]', each: k }, do: [ " TASK(
                             "a", "if: '[$i, $j, $k] == [@, @, @]', call: work") " ]") " ]") " ]")),
        "1", "0", "0");
    const char *items[] = {"[1,0,0]", "[0,1,0]", "[0,0,1]"};

    ACCEPTED(CONTROL_CANCEL);
    SHOWS(".unknownSteps[0].items", items[steps_position(state)]);
}

static void test_a_completion_clears_only_its_own_doubt(void **state)
{
    const char *keys[] = {"/a/", "/b/", "/c/"};
    const char *left[] = {"\"bc\"", "\"ac\"", "\"ab\""};
    steps_start(SAFE DO(FORK(SAGA("a") SAGA("b") SAGA("c"))));
    for (int i = 0; i < 3; i++)
        step_fail_to_communicate(keys[i], 502);
    driver_advance_ms(2000);

    step_complete(keys[steps_position(state)]);
    SHOWS("[.unknownSteps[].task[-1:]] | sort | add", left[steps_position(state)]);
    PENDING("a b c");
}

static void test_an_interrupted_compensation_names_only_its_scope(void **state)
{
    const char *orders[3][3] = {
        {"/x/", "/a/", "/b/"}, {"/a/", "/x/", "/b/"}, {"/a/", "/b/", "/x/"}};
    steps_start(
        PLAIN DO(FORK(SAGA("x") GUARD(SAGA("a") SAGA("b") WORK("c"), "do: [ " COMPENSATE " ]"))));
    for (int i = 0; i < 3; i++)
        step_complete(orders[steps_position(state)][i]);
    step_fail("/c/", 400);

    ACCEPTED(CONTROL_TERMINATE);
    UNKNOWN("a b");
}

static void test_a_skip_discards_only_the_compensation_without_arguments(void **state)
{
    steps_start_among(state, PLAIN DO(THREE IDLE("rest")),
                      TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo, with: { "
                                "n: '${ $output.n - 1 }' } } } }"),
                      SAGA("x"), SAGA("y"));
    for (int i = 0; i < 3; i++)
        step_complete(arena_string(&driven.lasting, driven.handouts[i].handout.idempotency_key));
    INCIDENTS("compensation-arguments");
    REJECTED("stop again", CONTROL_RETRY);

    ACCEPTED(CONTROL_SKIP);
    PENDING("x y");
    DISPATCHED("");
}

static void test_a_cancel_waits_for_any_branch(void **state)
{
    steps_start_among(state, SAFE DO(THREE), SAGA("a"), WORK("x"), IDLE("y"));
    ACCEPTED(CONTROL_CANCEL);
    UNKNOWN("x");
    DISPATCHED("");

    step_complete("/a/");
    DISPATCHED("-a");
}

static void test_a_catch_waits_for_any_branch(void **state)
{
    steps_start_among(state, SAFE DO(CAUGHT(THREE)), BLOCK("one", SAGA("a") WORK("never")),
                      WORK("x"), WORK("y"));
    step_fail("/x/", 400);
    UNKNOWN("y");
    DISPATCHED("");

    step_complete("/a/");
    DISPATCHED("caught");
    PENDING("a");
}

static void test_a_drain_leaves_the_branches_outside_its_scope(void **state)
{
    steps_start_among(state, SAFE DO(THREE), CAUGHT(FORK(SAGA("a") WORK("b"))),
                      BLOCK("one", WORK("x") SAGA("next")), WORK("y"));
    step_fail("/y/", 400);
    step_fail("/b/", 400);
    step_complete("/x/");
    DISPATCHED("next");

    step_complete("/a/");
    DISPATCHED("caught");
    SHOWS("[.incidents[].resolvedAt]", "[null]");
    UNKNOWN("a");
}

static void test_each_drain_finishes_by_itself(void **state)
{
    steps_start_among(state, SAFE DO(THREE), BLOCK("one", CAUGHT(FORK(SAGA("a") WORK("b")))),
                      BLOCK("two", CAUGHT(FORK(SAGA("c") WORK("d")))),
                      BLOCK("three", CAUGHT(FORK(SAGA("e") WORK("f")))));
    step_fail("/b/", 400);
    step_fail("/d/", 400);
    step_fail("/f/", 400);

    step_complete("/a/");
    DISPATCHED("caught");
    SAYS("waits for 2 running steps");
}

static void test_a_function_with_branches_completes_during_a_drain(void **state)
{
    steps_start_among(state, SAFE USE(FUNCTION("f", THREE)) DO(CALL("pay", "f")), WORK("a"),
                      WORK("x"), WORK("y"));
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/x/");
    step_complete("/y/");
    DISPATCHED("");

    step_complete("/a/");
    DISPATCHED("-pay");
}

static void test_a_frozen_winner_does_not_revoke_an_awaited_step(void **state)
{
    steps_start_among(state, SAFE USE(FUNCTION("f", RACE("@@@"))) DO(CALL("pay", "f")), WORK("a"),
                      WORK("x"), WORK("y"));
    ACCEPTED(CONTROL_CANCEL);
    step_complete("/x/");
    step_complete("/y/");

    SAYS("waits for 1 running step");
    UNKNOWN("");
}

static void test_a_timeout_at_any_depth_replaces_the_limit_of_a_drain(void **state)
{
    steps_start_among(
        state, SAFE "@\n" DO(TASK("outer", "@ do: [ " TASK("a", "@ call: work, " UNDO) " ]")),
        steps_position(state) == 0 ? "timeout: { after: PT1H }" : "timeout: { after: PT1H },", "",
        "");
    ACCEPTED(CONTROL_CANCEL);

    driver_advance_ms(3599999);
    UNKNOWN("");
    driver_advance_ms(1);
    UNKNOWN("a");
}

static void test_the_timeout_of_another_branch_does_not_end_that_wait(void **state)
{
    steps_start_among(state, PLAIN DO(SAGA("a") THREE), COMPENSATE, WORK("x"), TIMED(IDLE("y")));
    step_complete("/a/");
    step_fail("/x/", 400);
    driver_advance_ms(9000);
    STATUS("running");

    step_complete("/a/");
    STATUS("faulted");
    UNKNOWN("");
}

static void test_an_incident_returns_after_a_drain_that_ends_nothing(void **state)
{
    steps_start_among(state, SAFE DO(GUARD(THREE, BRIEF_RETRY)), WORK("a"), WORK("x"), SAGA("y"));
    fail_with("/a/", (struct msg_fault){.status = 400, .is_final = true});
    INCIDENTS("fault");
    step_fail("/x/", 503);
    INCIDENTS("");

    driver_advance_ms(9000);
    step_complete("/y/");
    INCIDENTS("fault fault");
    DISPATCHED("");
}

static void test_a_thawed_branch_receives_what_came_during_the_drain(void **state)
{
    steps_start_among(
        state, SAFE DO(GUARD(THREE, BRIEF_RETRY)),
        FORK(BLOCK("one", TASK("nap", "wait: PT2S") WORK("woken")) BLOCK(
            "two", TASK("hear", "listen: { to: { one: { with: { type: go }, correlate: {} } } }")
                       WORK("heard")) BLOCK("three", IDLE("rest") WORK("never"))),
        WORK("x"), SAGA("y"));
    step_fail("/x/", 503);
    driver_signal("w", "{\"type\":\"go\"}");
    driver_advance_ms(9000);
    DISPATCHED("");

    step_complete("/y/");
    DISPATCHED("woken heard");
}

static void test_a_thawed_branch_that_ends_the_run_goes_first(void **state)
{
    steps_start_among(state, SAFE DO(GUARD(FORK("@@@" WORK("z")), BRIEF_RETRY)),
                      TASK("a", "call: work, then: end"), SAGA("x"),
                      BLOCK("other", SAGA("y") WORK("never")));
    step_complete("/a/");
    step_fail("/x/", 503);
    step_complete("/y/");

    STATUS("completed");
    DISPATCHED("");
}

static void test_a_thawed_error_precedes_the_branches_that_it_ends(void **state)
{
    steps_start_among(
        state,
        SAFE DO(GUARD(GUARD(FORK("@@@" WORK("z")), BRIEF_RETRY),
                      "errors: { with: { status: 402 } }, do: [ " WORK("caught") " ]")),
        SAGA("a"), BLOCK("one", SAGA("x") WORK("never")), BLOCK("two", SAGA("y") WORK("never")));
    step_fail("/z/", 503);
    driver_advance_ms(9000);
    step_fail("/a/", 402);
    step_complete("/x/");
    step_complete("/y/");

    DISPATCHED("caught");
    assert_null(strstr(driver_history("w", "."), "/never"));
}

static void test_an_error_keeps_its_delay_through_a_drain(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(FORK(WORK("a") SAGA("b")), RETRY)));
    fail_with("/a/", (struct msg_fault){.status = 429, .retry_after_ms = 60000});
    step_complete("/b/");

    driver_advance_ms(59999);
    DISPATCHED("a b");
    driver_advance_ms(1);
    DISPATCHED("a b");
}

static void test_a_default_retry_waits_as_long_as_the_worker_asks(void **state)
{
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    fail_with("/a/", (struct msg_fault){.status = 500, .retry_after_ms = 60000});

    driver_advance_ms(59999);
    DISPATCHED("a");
    driver_advance_ms(1);
    DISPATCHED("a");
}

static void test_an_at_most_once_step_in_any_branch_prevents_a_retry(void **state)
{
    engine_skip_lint(driven.engine); /* as a stored version */
    steps_start_among(state, SAFE DO(GUARD(THREE, RETRY)), ONCE("a"), WORK("x"), WORK("y"));
    step_fail("/x/", 503);
    driver_advance_ms(9000);

    INCIDENTS("fault");
    DISPATCHED("");
    UNKNOWN("");
}

static void test_an_at_most_once_step_outside_the_try_does_not(void **state)
{
    steps_start_among(state, SAFE DO(THREE), ONCE("a"), GUARD(WORK("x"), RETRY), WORK("y"));
    step_fail("/x/", 503);
    driver_advance_ms(1000);

    DISPATCHED("x");
}

static void test_a_catch_at_any_depth_prevents_the_incident(void **state)
{
    steps_start_among(state, SAFE DO(GUARD(GUARD(GUARD(WORK("a"), "@"), "@"), "@")),
                      "do: [ " WORK("caught") " ]", NEVER, NEVER);
    step_fail("/a/", 400);

    DISPATCHED("caught");
}

static void test_a_policy_at_any_depth_replaces_the_default_retries(void **state)
{
    steps_start_among(state, SAFE DO(GUARD(GUARD(GUARD(WORK("a"), "@"), "@"), "@")),
                      "retry: { delay: PT1M }", NEVER, NEVER);
    step_fail("/a/", 503);

    driver_advance_ms(59999);
    DISPATCHED("");
    driver_advance_ms(1);
    DISPATCHED("a");
}

static void test_a_policy_does_not_cover_the_steps_of_its_catch(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        GUARD(WORK("a"), "retry: { limit: { attempt: { count: 0 } } }, do: [ " WORK("b") " ]")));
    step_fail("/a/", 503);
    step_fail("/b/", 503);
    driver_advance_ms(2000);

    DISPATCHED("a b b");
}

static void test_an_incident_in_any_branch_outlasts_the_timeout_around_it(void **state)
{
    steps_start_among(state, SAFE DO(TIMED(THREE)), WORK("a"), WORK("x"), IDLE("y"));
    step_fail("/a/", 400);
    driver_advance_ms(9000);

    STATUS("paused");
    UNKNOWN("");
}

static void test_an_incident_does_not_stop_the_timeout_of_another_branch(void **state)
{
    steps_start_among(state, SAFE DO(THREE), WORK("a"), TIMED(IDLE("x")), IDLE("y"));
    step_fail("/a/", 400);
    driver_advance_ms(9000);

    SHOWS("[.status, .fault.status]", "[\"faulted\",408]");
}

static void test_a_loser_that_succeeds_is_listed(void **state)
{
    steps_start_among(state, SAFE DO(RACE("@@@")), SAGA("a"), SAGA("x"), SAGA("y"));
    step_complete("/x/");
    step_complete("/a/");
    step_fail("/y/", 400);

    STATUS("completed");
    UNKNOWN("a");
    SHOWS(".unknownSteps[0].interrupted", "true");
}

static void test_a_loser_is_listed_until_it_is_compensated(void **state)
{
    steps_start_among(state, SAFE USE(FUNCTION("f", WORK("b"))) DO(CAUGHT(THREE) COMPENSATE),
                      WORK("x"), SAGA("a"), CALL("pay", "f"));
    step_fail("/x/", 400);
    step_complete("/a/");
    step_complete("/b/");
    UNKNOWN("a b");

    step_complete("/caught/");
    step_complete("/undo");
    UNKNOWN("a");
    step_complete("/undo");
    UNKNOWN("");
    DISPATCHED("caught -pay -a");
}

static void test_an_end_lists_the_step_of_a_half_done_function(void **state)
{
    (void)state;
    steps_start(SAFE USE(FUNCTION("f", WORK("a") IDLE("rest")))
                    DO(FORK(CALL("pay", "f") TASK("x", "call: work, then: end"))));
    step_complete("/x/");
    step_complete("/a/");

    STATUS("completed");
    assert_non_null(
        strstr(driver_show("w", ".unknownSteps[0].key"),
               arena_string(&driven.lasting, step_find("/a/")->handout.idempotency_key)));
}

static void test_a_drain_for_a_retry_lists_until_the_next_attempt(void **state)
{
    steps_start_among(state, SAFE DO(THREE), GUARD(FORK(SAGA("a") WORK("b")), RETRY),
                      RACE(SAGA("c") WORK("d")), SAGA("e"));
    step_fail("/b/", 503);
    step_complete("/d/");
    step_complete("/a/");
    step_complete("/e/");
    step_complete("/c/");
    UNKNOWN("a c");

    driver_advance_ms(5000);
    step_complete("/a/");
    UNKNOWN("c");
}

static void test_a_timeout_restarts_after_the_last_incident_inside_it(void **state)
{
    steps_start_among(state, SAFE DO(TIMED(THREE)), WORK("a"), WORK("x"), IDLE("y"));
    step_fail("/a/", 400);
    step_fail("/x/", 400);
    driver_advance_ms(60000);
    ACCEPTED(CONTROL_RETRY, .task = BYTES_LITERAL("x"));
    driver_advance_ms(5000);

    ACCEPTED(CONTROL_SKIP, .task = BYTES_LITERAL("a"));
    assert_times_out();
    ACCEPTED(CONTROL_RETRY);
    assert_times_out();
}

static void test_a_timeout_at_any_depth_restarts(void **state)
{
    steps_start_among(
        state,
        SAFE "@\n" DO(TASK("outer", "@ do: [ " TASK("inner", "@ do: [ " WORK("a") " ]") " ]")),
        steps_position(state) == 0 ? TIMEOUT : TIMEOUT ",", "", "");
    step_fail("/a/", 400);
    driver_advance_ms(60000);

    ACCEPTED(CONTROL_RETRY, .continues_overdue = steps_position(state) == 0);
    DISPATCHED("a");
    assert_times_out();
}

static void test_a_timeout_that_has_not_expired_keeps_its_time(void **state)
{
    (void)state;
    steps_start(SAFE DO(TIMED(WORK("a"))));
    step_fail("/a/", 400);
    driver_advance_ms(8000);
    ACCEPTED(CONTROL_RETRY);

    driver_advance_ms(1000);
    STATUS("faulted");
}

static void test_a_timeout_restarts_after_a_give_up_and_a_retry(void **state)
{
    (void)state;
    steps_start(SAFE DO(TIMED(WORK("a"))));
    step_fail("/a/", 400);
    driver_advance_ms(60000);
    ACCEPTED(CONTROL_GIVE_UP);

    ACCEPTED(CONTROL_RETRY);
    assert_times_out();
}

static void test_a_timeout_restarts_after_a_try_that_pauses(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        TIMED(TASK("ask", "try: [ " WORK("a") " ], catch: { " NEVER
                                              " }, metadata: { pawl: { onFault: pause } }"))));
    step_fail("/a/", 400);
    driver_advance_ms(60000);

    ACCEPTED(CONTROL_RETRY);
    assert_times_out();
}

static void test_the_limit_of_an_attempt_restarts_after_a_skip(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(WORK("a") IDLE("rest"),
                              NEVER ", retry: { limit: { attempt: { duration: PT9S } } }")));
    step_fail("/a/", 400);
    driver_advance_ms(60000);

    ACCEPTED(CONTROL_SKIP);
    assert_times_out();
}

static void test_a_timeout_that_cannot_be_computed_again_expires(void **state)
{
    (void)state;
    steps_start(
        SAFE DO(TASK("timed", "timeout: { after: '${ $context.x // \"PT9S\" }' }, do: [ " TASK(
                                  "spoil", "set: { x: never }, export: { as: . }") WORK("a")
                                  IDLE("rest") " ]")));
    step_fail("/a/", 400);
    driver_advance_ms(60000);

    ACCEPTED(CONTROL_SKIP);
    SHOWS(".fault.status", "408");
}

static void test_a_cancel_restarts_no_timeout(void **state)
{
    (void)state;
    steps_start(SAFE TIMEOUT "\n" DO(SAGA("a") WORK("b")));
    step_complete("/a/");
    step_fail("/b/", 400);
    driver_advance_ms(60000);
    ACCEPTED(CONTROL_CANCEL);
    driver_advance_ms(60000);

    SHOWS(".fault", "null");
    assert_string_equal(driver_history("w", "[.. | select(. == \"timer-fired\")] | length"), "1");
    step_complete("/undo");
    STATUS("cancelled");
}

static void test_a_fork_replays_a_restarted_timeout(void **state)
{
    (void)state;
    steps_start(SAFE DO(TIMED(WORK("a")) WORK("b")));
    step_fail("/a/", 400);
    driver_advance_ms(60000);
    ACCEPTED(CONTROL_RETRY);
    assert_times_out();
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    step_complete("/b/");

    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"));
    DISPATCHED("a a a b b");
}

static void test_a_cancelled_child_is_replaced_only_if_no_work_remains(void **state)
{
    driver_deploy(SAFE_HEAD("clean", "1.0.0") DO(SAGA("b") IDLE("rest")));
    driver_deploy(SAFE_HEAD("dirty", "1.0.0") DO(WORK("a") IDLE("rest")));
    steps_start_among(state, SAFE DO(THREE), CHILD("k", "dirty"), CHILD("x", "clean"), IDLE("y"));
    step_complete("/a/");
    step_complete("/b/");
    ACCEPTED(CONTROL_CANCEL, .run = step_find("/a/")->handout.run);
    ACCEPTED(CONTROL_CANCEL, .run = step_find("/b/")->handout.run);
    step_complete("/undo");

    REJECTED("would repeat", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .task = BYTES_LITERAL("x"));
    DISPATCHED("-b b");
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("a");
}

static void test_the_work_of_a_half_done_function_remains(void **state)
{
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") USE(FUNCTION("f", WORK("a") IDLE("rest")))
                      DO(TASK("pay", "call: f, metadata: { pawl: { compensate: { call: undo }, "
                                     "compensateOn: [completed] } }")));
    steps_start_among(state, PLAIN DO(THREE), CHILD("k", "kid"), WORK("x"), IDLE("y"));
    step_complete("/a/");
    step_fail("/x/", 400);

    REJECTED("would repeat", CONTROL_RETRY);
}

static void test_the_work_of_a_skipped_compensation_remains(void **state)
{
    (void)state;
    driver_deploy(STANDARD_HEAD("kid", "1.0.0")
                      DO(TASK("a", "call: work, " UNDO_WITH("$output.n - 1")) IDLE("rest")));
    steps_start(PLAIN DO(FORK(CHILD("k", "kid") WORK("x"))));
    step_complete("/a/");
    ACCEPTED(CONTROL_SKIP, .run = step_find("/a/")->handout.run);
    step_fail("/x/", 400);

    REJECTED("would repeat", CONTROL_RETRY);
}

static void test_a_terminated_compensation_calls_only_completed_work_interrupted(void **state)
{
    steps_start_among(state, SAFE USE(FUNCTION("f", WORK("a"))) DO(THREE), CALL("pay", "f"),
                      SAGA("x"), SAGA("y"));
    ACCEPTED(CONTROL_CANCEL);
    for (int i = 0; i < 3; i++) {
        const char *key = arena_string(&driven.lasting, driven.handouts[i].handout.idempotency_key);
        if (i == steps_position(state))
            step_lose(key);
        else
            step_complete(key);
    }

    ACCEPTED(CONTROL_TERMINATE);
    UNKNOWN("a x y");
}

static void test_an_explicit_compensate_on_leaves_a_half_done_function(void **state)
{
    (void)state;
    steps_start(SAFE USE(FUNCTION("f", WORK("a") IDLE("rest"))) DO(TASK(
        "pay",
        "call: f, metadata: { pawl: { compensate: { call: undo }, compensateOn: [completed] } }")));
    step_complete("/a/");

    ACCEPTED(CONTROL_CANCEL);
    STATUS("cancelled");
}

static void test_a_step_that_has_completed_before_is_not_in_doubt(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(SAGA("a") WORK("b"), RETRY)));
    step_complete("/a/");
    step_fail("/b/", 503);
    driver_advance_ms(1000);
    ACCEPTED(CONTROL_CANCEL);
    step_lose("/a/");

    UNKNOWN("");
    DISPATCHED("a b a -a");
}

static void test_a_retry_may_stop_at_the_arguments_of_a_later_task(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("sum", "set: { x: '${ .x - 1 }' }")
                            TASK("a", "call: work, " UNDO_WITH(".y - 1"))));
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1x\x01"));

    ACCEPTED(CONTROL_RETRY);
    INCIDENTS("compensation-arguments");
    DISPATCHED("");
}

static void test_a_drain_takes_back_the_steps_of_its_own_decision(void **state)
{
    steps_start_among(state, SAFE DO(THREE), RAISE, SAGA("x"), SAGA("y"));

    STATUS("faulted");
    assert_int_equal(driven.handout_count, 0);
}

static void test_the_timeout_of_the_compensating_task_interrupts_it(void **state)
{
    steps_start_among(state, SAFE DO(SAGA("a") THREE),
                      TASK("back", "call: pawl.compensate, " TIMEOUT), IDLE("x"), IDLE("y"));
    step_complete("/a/");

    assert_times_out();
    UNKNOWN("a");
}

static void test_an_incident_stops_the_timeout_of_its_own_task(void **state)
{
    steps_start_among(state, SAFE DO(GUARD(THREE, "errors: { with: { status: 408 } }")),
                      TASK("a", "call: work, " TIMEOUT), IDLE("x"), IDLE("y"));
    step_fail("/a/", 400);
    driver_advance_ms(60000);

    STATUS("paused");
}

static void test_a_final_error_stays_final_through_a_drain(void **state)
{
    steps_start_among(state, SAFE DO(GUARD(THREE, RETRY ", do: [ " WORK("caught") " ]")), WORK("a"),
                      SAGA("x"), IDLE("y"));
    fail_with("/a/", (struct msg_fault){.status = 400, .is_final = true});
    step_complete("/x/");

    DISPATCHED("caught");
}

static void test_a_tolerated_error_drains_only_its_item(void **state)
{
    steps_start_among(state,
                      SAFE DO(TASK("each", "for: { in: '[@, @, @]' }, metadata: { pawl: { "
                                           "concurrency: 3, tolerate: 1, collect: $error "
                                           "} }, do: [ " TASK("a", "if: $item, call: work")
                                               SAGA("b") WORK("c") " ]")),
                      "true", "false", "false");
    step_fail("/a/", 400);
    step_complete("/b/");

    DISPATCHED("c");
}

static void test_the_limit_of_an_attempt_replaces_the_limit_of_a_drain(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(SAGA("a"), "retry: { limit: { attempt: { duration: PT1H } } }")));
    ACCEPTED(CONTROL_CANCEL);

    driver_advance_ms(3599999);
    UNKNOWN("");
    driver_advance_ms(1);
    UNKNOWN("a");
}

static void test_a_result_does_not_extend_the_drain_of_other_steps(void **state)
{
    steps_start_among(state, SAFE DO(THREE), SAGA("a"), SAGA("x"), SAGA("y"));
    ACCEPTED(CONTROL_CANCEL);
    driver_advance_ms(300000);
    step_complete("/a/");
    driver_advance_ms(300000);

    UNKNOWN("x y");
}

static void test_a_thawed_branch_repeats_only_what_may_be_repeated(void **state)
{
    driver_deploy(SAFE_HEAD("kid", "1.0.0") DO(IDLE("rest")));
    /* The `catch` accepts the error when the drain starts, and no longer when it finishes. */
    steps_start_among(state,
                      SAFE DO(TASK("start", "set: { t: '${ now }' }") GUARD(
                          FORK("@@@" WORK("x") SAGA("y")), "when: 'now < $input.t + 5'")),
                      CHILD("k", "kid"), ONCE("once"), WORK("a"));
    fail_with("/a/", (struct msg_fault){.status = 429, .retry_after_ms = 60000});
    step_fail("/x/", 400);
    driver_advance_ms(9000);
    step_complete("/y/");

    INCIDENTS("fault fault fault");
    DISPATCHED("");
    driver_advance_ms(51000);
    DISPATCHED("a");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_EACH_POSITION(test_a_step_in_any_branch_makes_its_function_half_done),
        AT_EACH_POSITION(test_a_step_does_not_count_for_the_functions_of_other_branches),
        CASE(test_a_timeout_interrupts_only_the_functions_inside_it),
        AT_EACH_POSITION(test_compensate_and_end_covers_the_function_of_any_branch),
        AT_EACH_POSITION(test_an_unknown_step_has_the_index_of_every_loop),
        AT_EACH_POSITION(test_a_completion_clears_only_its_own_doubt),
        AT_EACH_POSITION(test_an_interrupted_compensation_names_only_its_scope),
        AT_EACH_POSITION(test_a_skip_discards_only_the_compensation_without_arguments),
        AT_EACH_POSITION(test_a_cancel_waits_for_any_branch),
        AT_EACH_POSITION(test_a_catch_waits_for_any_branch),
        AT_EACH_POSITION(test_a_drain_leaves_the_branches_outside_its_scope),
        AT_EACH_POSITION(test_each_drain_finishes_by_itself),
        AT_EACH_POSITION(test_a_function_with_branches_completes_during_a_drain),
        AT_EACH_POSITION(test_a_frozen_winner_does_not_revoke_an_awaited_step),
        AT_EACH_POSITION(test_a_timeout_at_any_depth_replaces_the_limit_of_a_drain),
        AT_EACH_POSITION(test_the_timeout_of_another_branch_does_not_end_that_wait),
        AT_EACH_POSITION(test_an_incident_returns_after_a_drain_that_ends_nothing),
        AT_EACH_POSITION(test_a_thawed_branch_receives_what_came_during_the_drain),
        AT_EACH_POSITION(test_a_thawed_branch_that_ends_the_run_goes_first),
        AT_EACH_POSITION(test_a_thawed_error_precedes_the_branches_that_it_ends),
        CASE(test_an_error_keeps_its_delay_through_a_drain),
        CASE(test_a_default_retry_waits_as_long_as_the_worker_asks),
        AT_EACH_POSITION(test_an_at_most_once_step_in_any_branch_prevents_a_retry),
        AT_EACH_POSITION(test_an_at_most_once_step_outside_the_try_does_not),
        AT_EACH_POSITION(test_a_catch_at_any_depth_prevents_the_incident),
        AT_EACH_POSITION(test_a_policy_at_any_depth_replaces_the_default_retries),
        CASE(test_a_policy_does_not_cover_the_steps_of_its_catch),
        AT_EACH_POSITION(test_an_incident_in_any_branch_outlasts_the_timeout_around_it),
        AT_EACH_POSITION(test_an_incident_does_not_stop_the_timeout_of_another_branch),
        AT_EACH_POSITION(test_a_loser_that_succeeds_is_listed),
        AT_EACH_POSITION(test_a_loser_is_listed_until_it_is_compensated),
        CASE(test_an_end_lists_the_step_of_a_half_done_function),
        AT_EACH_POSITION(test_a_drain_for_a_retry_lists_until_the_next_attempt),
        AT_EACH_POSITION(test_a_timeout_restarts_after_the_last_incident_inside_it),
        AT_EACH_POSITION(test_a_timeout_at_any_depth_restarts),
        CASE(test_a_timeout_that_has_not_expired_keeps_its_time),
        CASE(test_a_timeout_restarts_after_a_give_up_and_a_retry),
        CASE(test_a_timeout_restarts_after_a_try_that_pauses),
        CASE(test_the_limit_of_an_attempt_restarts_after_a_skip),
        CASE(test_a_timeout_that_cannot_be_computed_again_expires),
        CASE(test_a_cancel_restarts_no_timeout),
        CASE(test_a_fork_replays_a_restarted_timeout),
        AT_EACH_POSITION(test_a_cancelled_child_is_replaced_only_if_no_work_remains),
        AT_EACH_POSITION(test_the_work_of_a_half_done_function_remains),
        CASE(test_the_work_of_a_skipped_compensation_remains),
        AT_EACH_POSITION(test_a_terminated_compensation_calls_only_completed_work_interrupted),
        CASE(test_an_explicit_compensate_on_leaves_a_half_done_function),
        CASE(test_a_step_that_has_completed_before_is_not_in_doubt),
        CASE(test_a_retry_may_stop_at_the_arguments_of_a_later_task),
        AT_EACH_POSITION(test_a_drain_takes_back_the_steps_of_its_own_decision),
        AT_EACH_POSITION(test_the_timeout_of_the_compensating_task_interrupts_it),
        AT_EACH_POSITION(test_an_incident_stops_the_timeout_of_its_own_task),
        AT_EACH_POSITION(test_a_final_error_stays_final_through_a_drain),
        AT_EACH_POSITION(test_a_tolerated_error_drains_only_its_item),
        CASE(test_the_limit_of_an_attempt_replaces_the_limit_of_a_drain),
        AT_EACH_POSITION(test_a_result_does_not_extend_the_drain_of_other_steps),
        AT_EACH_POSITION(test_a_thawed_branch_repeats_only_what_may_be_repeated),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
