/* What a worker states about a failed attempt, and the repairs that follow from it. */
#include <stdio.h>

#include "proto/messages/remote_messages.h"
#include "proto/reasons/reasons.h"
#include "tests/workflow/recovery/steps.h"

#define ONCE(name)                                                                                 \
    TASK(name, "call: work, metadata: { pawl: { atMostOnce: true, compensate: { call: undo } } }")
#define POLICY "retry: { delay: PT1S, limit: { attempt: { count: 3 } } }"
#define PAUSING(tasks)                                                                             \
    TASK("ask", "try: [ " tasks " ], catch: { do: [ " RAISE                                        \
                " ] }, metadata: { pawl: { onFault: pause } }")
#define FUNCTION(tasks)                                                                            \
    "use: { functions: { f: { do: [ " tasks " ] } } }\n" DO(TASK("pay", "call: f, " UNDO))
#define RESULT       .output = BYTES_LITERAL("\x07")
#define HAPPENED     CONTROL_SETTLE, .effect = EFFECT_DONE
#define NOT_HAPPENED CONTROL_SETTLE, .effect = EFFECT_NONE
#define FORKS_FROM(name)                                                                           \
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL(name), .new_id = BYTES_LITERAL("copy"))
#define FAILS(part, ...)                                                                           \
    assert_int_equal(                                                                              \
        step_report(part, (struct msg_report){.outcome = REPORT_FAILED, .fault = {__VA_ARGS__}}),  \
        PAWL_OK)
#define REJECTED_AS(id, ...)                                                                       \
    assert_true(CONTROL(__VA_ARGS__) == PAWL_E_CONFLICT &&                                         \
                reason_is(driven.decision.reason, REASON_##id))
#define REPAIRS(text)                                                                              \
    assert_string_equal(                                                                           \
        driver_why("w", "[.waits[].repairs[]? | .operation + \":\" + .when] | join(\" \")"),       \
        "\"" text "\"")

static void fails(const char *part, enum step_effect effect, uint32_t status)
{
    FAILS(part, .effect = (uint8_t)effect, .status = status, .detail = BYTES_LITERAL("201 OK"));
    driver_advance_ms(5000);
}

static struct bytes key_of(const char *part)
{
    return arena_copy(&driven.lasting, step_find(part)->handout.idempotency_key);
}

static const char *warning(void)
{
    const struct bytes found = value_map_part(driven.decision.answer, BYTES_LITERAL("warning"));
    return arena_string(&driven.lasting, value_map_string(found, BYTES_LITERAL("reason")));
}

static void test_an_accepted_step_waits_for_its_result(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a") WORK("b")));
    fails("/a/", EFFECT_DONE, 500);
    SAYS("the service accepted the call, so it is not sent again: 201 OK");
    REPAIRS("settle:always cancel:always");
    REJECTED("has taken effect", CONTROL_RETRY);
    REJECTED("has taken effect", CONTROL_RETRY, .incident = 1);
    REJECTED("no such step", NOT_HAPPENED, .settles_all = true);
    ACCEPTED(HAPPENED, RESULT);
    assert_true(bytes_equal(step_find("/b/")->handout.input, BYTES_LITERAL("\x07")));
    DISPATCHED("a b");
    FORKS_FROM("b");
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true); /* although the fork relies on `a` */
    step_complete("/a/");
    DISPATCHED("b -a");
    STATUS("cancelled");
}

static void test_an_accepted_step_and_its_compensation_are_sent_once(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a")));
    fails("/a/", EFFECT_DONE, 500);
    ACCEPTED(CONTROL_CANCEL);
    fails("/a/", EFFECT_DONE, 500);
    DISPATCHED("a -a");
    STATUS("cancelled");
}

static void test_a_statement_keeps_the_compensation_of_a_handled_accepted_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(SAGA("a"), "") WORK("b")));
    fails("/a/", EFFECT_DONE, 500);
    ACCEPTED(NOT_HAPPENED, .key = key_of("/a/"));
    SHOWS(".unknownSteps // []", "[]");

    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("a b -a");
}

static void test_no_policy_repeats_a_step_whose_error_was_handled(void **state)
{
    (void)state;
    steps_start(PLAIN DO(
        TASK("outer", "try: [ " GUARD(WORK("a"), "") NOTICE("b") " ], catch: { " POLICY " }")));
    fails("/a/", EFFECT_DONE, 500);
    fails("/b/", EFFECT_NONE, 503);
    DISPATCHED("a b");
    STATUS("faulted");
}

static void test_a_handled_step_that_was_accepted_is_listed_until_it_is_settled(void **state)
{
    steps_start_among(state, SAFE DO(FORK("@@@")), GUARD(SAGA("a"), ""), SAGA("b"), SAGA("c"));
    step_complete("/b/");
    fails("/a/", EFFECT_DONE, 500);
    step_complete("/c/");
    STATUS("completed");
    SHOWS("[.unknownSteps[] | [.task[-1:], .interrupted]]", "[[\"a\",true]]");

    ACCEPTED(HAPPENED, .key = key_of("/a/"));
    SHOWS(".unknownSteps // []", "[]");
}

static void test_a_handled_step_that_is_compensated_is_not_listed(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(SAGA("a"), "do: [ " COMPENSATE " ]")));
    fails("/a/", EFFECT_DONE, 500);
    step_complete("/a/");
    DISPATCHED("a -a");
    STATUS("completed");
    SHOWS(".unknownSteps // []", "[]");
}

static void test_why_offers_no_retry_that_repeats_a_completed_at_most_once_step(void **state)
{
    (void)state;
    engine_skip_lint(driven.engine); /* as a stored version */
    steps_start(SAFE DO(PAUSING(ONCE("a") WORK("b"))));
    step_complete("/a/");
    fails("/b/", EFFECT_NONE, 400);
    INCIDENTS("fault");
    REPAIRS("");
}

static void test_a_catch_sees_the_doubt_about_a_repeatable_step(void **state)
{
    static const char *const expected[] = {"null", "\"unknown\"", "\"unknown\""};
    const int position = steps_position(state);
    steps_start(SAFE DO(GUARD(WORK("a"), "do: [ " TASK("seen", "set: '${ $error }'") " ]")));

    if (position == 2)
        step_lose("/a/");
    else
        fails("/a/", position == 0 ? EFFECT_NONE : EFFECT_UNKNOWN, 503);
    fails("/a/", EFFECT_NONE, 402);

    DISPATCHED("a a");
    STATUS("completed");
    SHOWS(".output.effect", expected[position]);
}

static void test_doubt_about_a_repeatable_step_stops_no_policy_of_a_parent(void **state)
{
    (void)state;
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(WORK("a")));
    steps_start(PLAIN DO(GUARD(CHILD("k", "kid"), POLICY)));

    fails("/a/", EFFECT_UNKNOWN, 503);
    DISPATCHED("a a");
}

static void test_no_parent_repeats_an_accepted_step(void **state)
{
    (void)state;
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(WORK("a")));
    steps_start(PLAIN DO(GUARD(CHILD("k", "kid"), POLICY)));
    fails("/a/", EFFECT_DONE, 500);
    SHOWS(".fault.effect", "\"done\"");
    REJECTED("accepted", CONTROL_RETRY);
    ACCEPTED(HAPPENED, .key = key_of("/a/"), RESULT);
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("a");
    STATUS("completed");
}

static void test_an_at_most_once_step_without_an_effect_is_retried(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE("a") WORK("b")));
    fails("/a/", EFFECT_NONE, 429);
    FAILS("/a/", .effect = EFFECT_NONE, .status = 403, .is_retryable = true);
    driver_advance_ms(5000);
    DISPATCHED("a a a");
    fails("/a/", EFFECT_UNSTATED, 429);
    INCIDENTS("fault");
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    FORKS_FROM("b");
    DISPATCHED("a b b");
}

static void test_an_unknown_at_most_once_step_needs_an_operator(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(ONCE("a"), POLICY) WORK("b")));
    fails("/a/", EFFECT_UNKNOWN, 504);
    REPAIRS("settle:happened settle:not-happened");
    REJECTED("at most once", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    fails("/a/", EFFECT_NONE, 503);
    REJECTED("at most once", CONTROL_RETRY);
    ACCEPTED(NOT_HAPPENED);
    DISPATCHED("a a");
    REPAIRS("retry:always");
    ACCEPTED(CONTROL_RETRY);
    fails("/a/", EFFECT_NONE, 503);
    step_complete("/a/");
    FORKS_FROM("b");
    DISPATCHED("a a b b");
}

static void test_a_paused_try_does_not_repeat_its_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(PAUSING(ONCE("a")) WORK("b")));
    fails("/a/", EFFECT_UNKNOWN, 504);
    REJECTED("at most once", CONTROL_RETRY);
    REPAIRS("settle:happened settle:not-happened");
    ACCEPTED(NOT_HAPPENED);
    ACCEPTED(CONTROL_RETRY);
    fails("/a/", EFFECT_DONE, 500);
    REJECTED("was accepted", CONTROL_RETRY);
    REPAIRS("skip:always cancel:always");
    ACCEPTED(CONTROL_SKIP, RESULT);
    FORKS_FROM("b");
    DISPATCHED("a a b b");
}

static void test_a_try_does_not_repeat_what_was_settled_as_done(void **state)
{
    (void)state;
    steps_start(SAFE DO(PAUSING(WORK("a") WORK("b")) TASK("again", "set: { x: 1 }, then: ask")));
    const struct bytes earlier = key_of("/a/");
    fails("/a/", EFFECT_UNKNOWN, 400);
    ACCEPTED(CONTROL_SKIP);
    fails("/a/", EFFECT_NONE, 400);
    REPAIRS("retry:always");
    ACCEPTED(HAPPENED, .key = earlier);
    ACCEPTED(CONTROL_RETRY);

    fails("/a/", EFFECT_UNKNOWN, 400);
    ACCEPTED(HAPPENED);
    REJECTED("was accepted", CONTROL_RETRY);
    REPAIRS("cancel:always");
}

static void test_a_later_failure_clears_no_doubt(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(SAGA("a"), POLICY ", errors: { with: { status: 503 } }")));
    fails("/a/", EFFECT_UNKNOWN, 503);
    fails("/a/", EFFECT_NONE, 402);
    REPAIRS("settle:happened settle:not-happened");
    REJECTED_AS(KEY_MAY_HAVE_EFFECT, CONTROL_RETRY, .renews_key = true);
    ACCEPTED(CONTROL_CANCEL);
    INCIDENTS("outcome-unknown");
    REJECTED("settle it", CONTROL_CANCEL);
    REJECTED("settle it", CONTROL_RESUME);
}

static void test_a_stated_effect_overrules_the_error(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(SAGA("a") WORK("b") WORK("c"))));
    FAILS("/a/", .type = BYTES_LITERAL("communication"), .status = 503, .effect = EFFECT_NONE);
    FAILS("/b/", .status = 409, .effect = EFFECT_UNKNOWN);
    FAILS("/c/", .status = 400, .effect = 200);
    ACCEPTED(CONTROL_CANCEL);
    STATUS("cancelled");
    SHOWS("[.unknownSteps[].task[-1:]]", "[\"b\",\"c\"]");
}

static void test_an_older_cluster_ignores_effects_and_its_history_replays(void **state)
{
    (void)state;
    /* Version 12 has repeated the at-most-once step `a` after its effect, and reached `b`. */
    steps_resume("ignored-effects");
    FORKS_FROM("b");
    DISPATCHED("a a a b b");
}

static void test_repeat_covers_an_at_most_once_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(ONCE("a")));
    step_lose("/a/");

    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("a a");
}

static void test_a_bare_retry_of_mixed_incidents_compensates_nothing(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(GUARD(SAGA("a"), "do: [ " COMPENSATE " ]") WORK("x")) WORK("b")));
    fails("/a/", EFFECT_UNKNOWN, 400);
    fails("/x/", EFFECT_NONE, 400);
    INCIDENTS("outcome-unknown fault");
    ACCEPTED(CONTROL_RETRY);
    step_complete("/x/");
    REJECTED("settle it", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .incident = 1, .is_dry_run = true);
    ACCEPTED(CONTROL_RETRY, .task = BYTES_LITERAL("a"), .is_dry_run = true);
    ACCEPTED(NOT_HAPPENED, .incident = 1);
    FORKS_FROM("b");
    DISPATCHED("a x x b b");
}

static void test_only_what_happened_is_compensated(void **state)
{
    (void)state;
    steps_start(SAFE DO(FORK(SAGA("a") SAGA("b") SAGA("c"))));
    const struct bytes key = key_of("/a/");
    ACCEPTED(CONTROL_CANCEL);
    step_lose("/a/");
    step_lose("/b/");
    step_lose("/c/");
    REJECTED_AS(STEP_AMBIGUOUS, HAPPENED);
    REJECTED("no such step", HAPPENED, .key = BYTES_LITERAL("typo"));
    assert_int_equal(CONTROL(CONTROL_SETTLE, .effect = EFFECT_UNKNOWN), PAWL_E_INVALID);
    ACCEPTED(HAPPENED, .key = key);
    REJECTED("no such step", NOT_HAPPENED, .key = key);
    ACCEPTED(NOT_HAPPENED, .settles_all = true);
    step_complete("/a/");
    DISPATCHED("a b c -a");
    SHOWS("[.status, .unknownOutcomes]", "[\"cancelled\",null]");
}

static void test_a_running_attempt_cannot_be_settled(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a")));
    fails("/a/", EFFECT_UNKNOWN, 503);
    REJECTED("is running", NOT_HAPPENED);
    FAILS("/a/", .effect = EFFECT_UNKNOWN);
    REJECTED("specify its result", HAPPENED);
    ACCEPTED(HAPPENED, RESULT);
    SHOWS("[.status, .unknownOutcomes]", "[\"completed\",null]");
}

static void test_a_failed_run_is_settled_step_by_step(void **state)
{
    (void)state;
    steps_start(PLAIN DO(FORK(ONCE("a") ONCE("b") ONCE("c")) WORK("d")));
    fails("/a/", EFFECT_UNKNOWN, 504);
    driver_advance_ms(600000); /* the drain gives up the others */
    ACCEPTED(NOT_HAPPENED, .task = BYTES_LITERAL("c"));
    STATUS("faulted");
    ACCEPTED(HAPPENED, .task = BYTES_LITERAL("a"), RESULT);
    REJECTED("at most once", CONTROL_RETRY);
    ACCEPTED(HAPPENED, RESULT);
    step_complete("/c/");
    FORKS_FROM("d");
    DISPATCHED("a b c c d d");
}

static void test_a_failed_run_compensates_what_happened(void **state)
{
    (void)state;
    steps_start(PLAIN DO(SAGA("a")));
    fails("/a/", EFFECT_UNKNOWN, 504);
    ACCEPTED(HAPPENED);
    REJECTED("has taken effect", CONTROL_RETRY);
    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("a -a");
}

static void test_a_finished_family_is_settled(void **state)
{
    (void)state;
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(FORK(WORK("a") WORK("b"))));
    steps_start(PLAIN DO(FORK(CHILD("k", "kid") WORK("x"))));
    ACCEPTED(CONTROL_TERMINATE);
    REPAIRS("settle:happened settle:not-happened");
    ACCEPTED(HAPPENED, .key = key_of("/a/"));
    SHOWS(".unknownOutcomes", "2");
    ACCEPTED(CONTROL_DELETE, .run = step_find("/b/")->handout.run);
    ACCEPTED(NOT_HAPPENED, .settles_all = true);
    SHOWS("[.status, .unknownOutcomes]", "[\"terminated\",null]");
    REJECTED("no such step", NOT_HAPPENED, .settles_all = true);
}

static void test_a_function_is_asked_about_by_the_keys_of_its_steps(void **state)
{
    (void)state;
    steps_start(SAFE FUNCTION(WORK("a") WORK("b")));
    fails("/a/", EFFECT_UNKNOWN, 400);
    ACCEPTED(CONTROL_CANCEL);
    SAYS(arena_string(&driven.lasting, key_of("/a/")));
    ACCEPTED(NOT_HAPPENED, .key = key_of("/a/"));
    STATUS("cancelled");
}

static void test_a_partly_completed_function_has_happened(void **state)
{
    (void)state;
    steps_start(SAFE FUNCTION(WORK("a") WORK("b")));
    step_complete("/a/");
    fails("/b/", EFFECT_UNKNOWN, 400);
    ACCEPTED(CONTROL_CANCEL);
    REPAIRS("settle:always");
    ACCEPTED(NOT_HAPPENED);
    REJECTED_AS(FUNCTION_PARTLY_DONE, NOT_HAPPENED);
    ACCEPTED(HAPPENED);
    DISPATCHED("a b -pay");
}

static void test_a_compensation_asks_only_for_the_result(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo, with: "
                                  "{ n: 1, o: '${ $output }' } } } }")));
    fails("/a/", EFFECT_UNKNOWN, 400);
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(HAPPENED);
    REPAIRS("set:always");
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1o\x07"));
    REPAIRS("retry:always");
    ACCEPTED(CONTROL_RETRY);
    assert_true(
        bytes_equal(step_find("/undo")->handout.input, BYTES_LITERAL("\x82\xa1n\x01\xa1o\x07")));
}

static void test_only_a_request_renews_the_key(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(SAGA("a") WORK("b"), POLICY ", errors: { with: { status: 503 } }")
                            WORK("c")));
    const struct bytes first = key_of("/a/");
    fails("/a/", EFFECT_NONE, 402);
    REPAIRS("retry:corrected retry:always");
    ACCEPTED(CONTROL_RETRY);
    assert_true(bytes_equal(key_of("/a/"), first));
    fails("/a/", EFFECT_UNSTATED, 402);
    REPAIRS("retry:always");

    ACCEPTED(CONTROL_RETRY, .renews_key = true);
    const struct bytes second = key_of("/a/");
    assert_false(bytes_equal(second, first));
    step_complete("/a/");
    fails("/b/", EFFECT_NONE, 503);
    assert_true(bytes_equal(key_of("/a/"), second));

    fails("/a/", EFFECT_NONE, 402);
    REJECTED("may have taken effect", CONTROL_RETRY, .renews_key = true);
    ACCEPTED(CONTROL_RETRY);
    step_complete("/a/");
    step_complete("/b/");
    FORKS_FROM("c");
}

static void test_a_new_key_spares_other_iterations(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(TASK("each", "for: { in: '[1, 2]' }, do: [ " WORK("a") " ]"),
                              POLICY ", errors: { with: { status: 503 } }")));
    step_complete("/a/");
    fails("/a/", EFFECT_NONE, 402);
    REPAIRS("retry:always");
    REJECTED_AS(KEY_COVERS_ITERATIONS, CONTROL_RETRY, .renews_key = true);
}

static void test_set_says_what_does_not_reach_the_step(void **state)
{
    (void)state;
    steps_start(SAFE DO(
        WORK("a") TASK("b", "call: http, with: { method: put, endpoint: 'http://bank.example' }")));
    fails("/a/", EFFECT_DONE, 500);
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1x\x07"));
    assert_string_equal(warning(), "step-accepted");
    ACCEPTED(HAPPENED, RESULT);
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1x\x07"));
    assert_string_equal(warning(), "unknown-argument");
    ACCEPTED(CONTROL_SET, .variables = BYTES_LITERAL("\x81\xa1x\x07"));
    assert_string_equal(warning(), "arguments-computed");
    ACCEPTED(CONTROL_SET, .input = BYTES_LITERAL("\x81\xa5query\x80"));
    assert_string_equal(warning(), "");
}

static void test_settling_all_spares_a_step_between_attempts(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a")));
    FAILS("/a/", .effect = EFFECT_UNKNOWN);
    REJECTED_AS(STEP_IN_PROGRESS, HAPPENED);
    REJECTED_AS(NOTHING_TO_SETTLE, NOT_HAPPENED, .settles_all = true);
    ACCEPTED(CONTROL_CANCEL);
    ACCEPTED(HAPPENED);
    DISPATCHED("a -a");
}

static void test_a_step_without_a_stored_compensation_stays_listed(void **state)
{
    (void)state;
    steps_start(
        SAFE DO(GUARD(TASK("a", "call: work, metadata: { pawl: { atMostOnce: true, "
                                "compensate: { call: undo }, compensateOn: [completed] } }"),
                      "") TASK("rest", "wait: P1D")));
    fails("/a/", EFFECT_UNKNOWN, 504);
    ACCEPTED(HAPPENED);
    assert_string_equal(warning(), "not-compensated");
    REJECTED_AS(NOTHING_TO_SETTLE, NOT_HAPPENED, .settles_all = true);
    ACCEPTED(CONTROL_CANCEL);
    SHOWS("[.status, .unknownOutcomes]", "[\"cancelled\",1]");
    ACCEPTED(HAPPENED);
    SHOWS(".unknownOutcomes", "null");
}

static void test_no_ancestor_repeats_a_step_whose_error_was_replaced(void **state)
{
    static const enum step_effect effects[] = {EFFECT_NONE, EFFECT_UNKNOWN, EFFECT_DONE};
    const enum step_effect effect = effects[steps_position(state)];
    driver_deploy(STANDARD_HEAD("leaf", "1.0.0") DO(GUARD(ONCE("a"), "do: [ " RAISE " ]")));
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(GUARD(CHILD("l", "leaf"), "do: [ " RAISE " ]")));
    steps_start(PLAIN DO(GUARD(CHILD("k", "kid"), POLICY)));
    fails("/a/", effect, 500);
    DISPATCHED(effect == EFFECT_NONE ? "a a" : "a");
}

/* The history of `w` must replay, although the replay has no children to ask. */
#define AFTER_RETRIES(tasks)                                                                       \
    PLAIN DO(TASK("outer", "try: [ " tasks " ], catch: { " POLICY ", do: [ " NOTICE("z") " ] }"))

static void test_no_policy_repeats_a_child_whose_error_the_parent_replaced(void **state)
{
    static const enum step_effect effects[] = {EFFECT_NONE, EFFECT_UNKNOWN, EFFECT_DONE};
    const enum step_effect effect = effects[steps_position(state)];
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(ONCE("a")));
    steps_start(AFTER_RETRIES(GUARD(CHILD("k", "kid"), "do: [ " RAISE " ]")));
    fails("/a/", effect, 500);
    DISPATCHED(effect == EFFECT_NONE ? "a a" : "a z");
    if (effect != EFFECT_NONE)
        FORKS_FROM("z");
}

static void test_no_policy_repeats_a_descendant_that_handled_its_error(void **state)
{
    static const enum step_effect effects[] = {EFFECT_NONE, EFFECT_UNKNOWN, EFFECT_DONE};
    const enum step_effect effect = effects[steps_position(state)];
    driver_deploy(STANDARD_HEAD("leaf", "1.0.0") DO(GUARD(ONCE("a"), "")));
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(CHILD("l", "leaf")));
    steps_start(AFTER_RETRIES(CHILD("k", "kid") RAISE));
    fails("/a/", effect, 500);
    DISPATCHED(effect == EFFECT_NONE ? "a a" : "a z");
    if (effect != EFFECT_NONE)
        FORKS_FROM("z");
}

static void test_no_policy_repeats_a_tolerated_child(void **state)
{
    (void)state;
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(WORK("a")));
    steps_start(AFTER_RETRIES(TASK("each", "for: { in: '[1]' }, metadata: { pawl: { tolerate: 1, "
                                           "collect: . } }, do: [ " CHILD("k", "kid") " ]") RAISE));
    fails("/a/", EFFECT_DONE, 500);
    DISPATCHED("a z");
}

static void test_no_policy_repeats_a_child_that_another_branch_has_ended(void **state)
{
    static const char *const leaves[] = {SAFE_HEAD("leaf", "1.0.0") DO(WORK("a")),
                                         SAFE_HEAD("leaf", "1.0.0") DO(ONCE("a")),
                                         SAFE_HEAD("leaf", "1.0.0") DO(WORK("a"))};
    const int position = steps_position(state);
    driver_deploy(leaves[position]);
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(CHILD("l", "leaf")));
    steps_start(AFTER_RETRIES(FORK(CHILD("k", "kid") WORK("x"))));
    DISPATCHED("x a");
    if (position == 2)
        fails("/a/", EFFECT_DONE, 500);

    fails("/x/", EFFECT_NONE, 503);
    if (position == 1) /* the leaf drains its step */
        driver_advance_ms(600000);
    DISPATCHED(position == 0 ? "x a" : "z");
    if (position > 0)
        FORKS_FROM("z");
}

static void test_a_paused_try_replaces_a_cancelled_child_only_on_request(void **state)
{
    (void)state;
    driver_deploy(STANDARD_HEAD("kid", "1.0.0") DO(WORK("a") TASK("rest", "wait: P1D")));
    steps_start(PLAIN DO(PAUSING(CHILD("k", "kid")) WORK("b")));
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL, .run = step_find("/a/")->handout.run);
    REPAIRS("");
    REJECTED_AS(REPEATS_STEP, CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("a a");

    step_complete("/a/");
    driver_advance_ms(86400000);
    FORKS_FROM("b");
}

static void test_a_paused_try_does_not_repeat_a_step_of_its_catch(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("ask", "try: [ " WORK("a") " ], catch: { do: [ " ONCE(
                                        "b") " ] }, "
                                             "metadata: { pawl: { onFault: pause } }")));
    fails("/a/", EFFECT_NONE, 400);
    fails("/b/", EFFECT_UNKNOWN, 504);
    REJECTED_AS(REPEATS_STEP, CONTROL_RETRY);
    REPAIRS("settle:happened settle:not-happened");
    ACCEPTED(NOT_HAPPENED);
    ACCEPTED(CONTROL_RETRY);

    fails("/a/", EFFECT_NONE, 400);
    fails("/b/", EFFECT_DONE, 500);
    REJECTED_AS(REPEATS_STEP, CONTROL_RETRY);
    REPAIRS("cancel:always");
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("a b a b a");
}

static void test_settling_a_step_as_done_stops_the_scheduled_retry(void **state)
{
    steps_start(SAFE DO(GUARD(SAGA("a"), POLICY) WORK("b")));
    FAILS("/a/", .effect = EFFECT_UNKNOWN);
    ACCEPTED(HAPPENED);
    INCIDENTS("fault");
    driver_advance_ms(5000);
    REPAIRS("skip:always cancel:always");
    REJECTED_AS(REPEATS_STEP, CONTROL_RETRY);
    DISPATCHED("a");

    if (steps_position(state) == 0) {
        ACCEPTED(CONTROL_SKIP, RESULT);
        assert_true(bytes_equal(step_find("/b/")->handout.input, BYTES_LITERAL("\x07")));
        FORKS_FROM("b");
        ACCEPTED(CONTROL_CANCEL);
        ACCEPTED(CONTROL_RETRY, .accepts_doubt = true); /* although the fork relies on `a` */
        DISPATCHED("b b -a");
    } else if (steps_position(state) == 1) {
        ACCEPTED(CONTROL_RETRY, .repeats = true);
        step_complete("/a/");
        FORKS_FROM("b");
        DISPATCHED("a b b");
    } else {
        ACCEPTED(CONTROL_GIVE_UP);
        STATUS("faulted");
        REJECTED_AS(REPEATS_STEP, CONTROL_RETRY);
        ACCEPTED(CONTROL_RETRY, .repeats = true);
        DISPATCHED("a");
    }
}

static void test_settling_a_step_as_not_done_leaves_the_scheduled_retry(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(SAGA("a"), POLICY)));
    FAILS("/a/", .effect = EFFECT_UNKNOWN);
    ACCEPTED(NOT_HAPPENED);
    driver_advance_ms(5000);
    DISPATCHED("a a");
}

static void test_a_reopened_run_does_not_retry_what_was_settled_as_done(void **state)
{
    (void)state;
    steps_start(PLAIN DO(FORK(GUARD(WORK("a"), POLICY) WORK("x")) WORK("b")));
    FAILS("/a/", .effect = EFFECT_UNKNOWN);
    fails("/x/", EFFECT_NONE, 400);
    ACCEPTED(HAPPENED);
    ACCEPTED(CONTROL_SKIP, .task = BYTES_LITERAL("x"));
    driver_advance_ms(5000);
    DISPATCHED("a x");
    INCIDENTS("fault");

    ACCEPTED(CONTROL_SKIP, RESULT);
    FORKS_FROM("b");
}

static void test_settling_warns_of_an_attempt_that_has_started(void **state)
{
    (void)state;
    steps_start(SAFE DO(GUARD(WORK("a") WORK("b"), POLICY)));
    step_complete("/a/");
    fails("/b/", EFFECT_UNKNOWN, 503);
    DISPATCHED("a b a");
    ACCEPTED(HAPPENED);
    assert_string_equal(warning(), "attempt-started");
}

#define REVERSED(name)                                                                             \
    NOT_HAPPENED, .task = BYTES_LITERAL(name), .reason = BYTES_LITERAL("refunded by hand")

static void test_a_failed_run_is_settled_after_a_refund_by_hand(void **state)
{
    steps_start_among(state, PLAIN DO("@@@" WORK("last")), SAGA("a"), SAGA("x"), SAGA("y"));
    for (int i = 0; i < 3; i++)
        driver_complete();
    REJECTED_AS(NOTHING_TO_SETTLE, REVERSED("a"));
    fails("/last/", EFFECT_NONE, 400);
    (void)steps_dispatched();

    /* None of these says that completed work was reversed. */
    const struct bytes reason = BYTES_LITERAL("not in the bank's list");
    REJECTED("by hand", NOT_HAPPENED, .settles_all = true, .reason = reason);
    REJECTED("by hand", NOT_HAPPENED, .key = key_of("/a/"), .reason = reason);
    REJECTED("by hand", NOT_HAPPENED, .task = BYTES_LITERAL("a"));
    REJECTED("by hand", HAPPENED, .task = BYTES_LITERAL("a"), .reason = reason);

    ACCEPTED(REVERSED("a"));
    REJECTED_AS(NOTHING_TO_SETTLE, REVERSED("a"));
    REPAIRS("");
    REJECTED_AS(WORK_REVERSED, CONTROL_RETRY);
    REJECTED_AS(WORK_REVERSED, CONTROL_SKIP);
    REJECTED_AS(WORK_REVERSED, CONTROL_FORK, .task = BYTES_LITERAL("last"));

    ACCEPTED(CONTROL_CANCEL);
    driver_complete();
    driver_complete();
    DISPATCHED("-y -x");
    STATUS("cancelled");
}

static void test_items_that_were_refunded_by_hand_are_settled(void **state)
{
    (void)state;
    steps_start(PLAIN DO(TASK("each", "for: { in: '[1, 2, 3]' }, do: [ " SAGA("a") " ]") RAISE));
    for (int i = 0; i < 3; i++)
        driver_complete();
    REJECTED_AS(STEP_AMBIGUOUS, REVERSED("a"));
    ACCEPTED(REVERSED("a[1]"));
    REJECTED_AS(NOTHING_TO_SETTLE, REVERSED("a[1]"));
    ACCEPTED(REVERSED("a"), .settles_all = true);
    SHOWS("[.status, (.compensations | length)]", "[\"faulted\",0]");
}

static void test_a_skipped_wait_of_a_failed_run_returns_the_given_result(void **state)
{
    (void)state;
    steps_start(PLAIN DO(TASK("rest", "wait: P1D, timeout: { after: PT1S }") WORK("b")));
    driver_advance_ms(1000);
    STATUS("faulted");
    ACCEPTED(CONTROL_SKIP, RESULT);
    assert_true(bytes_equal(step_find("/b/")->handout.input, BYTES_LITERAL("\x07")));
    FORKS_FROM("b");
    assert_true(bytes_equal(step_find("/b/")->handout.input, BYTES_LITERAL("\x07")));
}

static void test_a_compensation_that_meets_a_login_has_not_completed(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a") TASK("rest", "wait: P1D")));
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL);
    assert_true(step_find("/a/")->handout.is_compensation);
    FAILS("/a/", .type = BYTES_LITERAL("outcome-unknown"), .effect = EFFECT_UNKNOWN,
          .is_final = true);
    driver_advance_ms(5000);
    DISPATCHED("a -a");
    INCIDENTS("compensation-exhausted");
    SAYS("the compensation may have taken effect");
    REPAIRS("settle:happened settle:not-happened");
    assert_non_null(
        strstr(driver_why("w", "[.waits[].keys]"), arena_string(&driven.lasting, key_of("/a/"))));
}

static void refund_fails(const char *part, enum step_effect effect)
{
    assert_true(step_find(part)->handout.is_compensation);
    FAILS(part, .effect = (uint8_t)effect, .status = 503, .is_final = true);
}

/* Cancels a run after three steps, and continues until the compensation of `a` is running. */
static void refund_reach(void **state)
{
    steps_start_among(state, SAFE DO("@@@" WORK("last")), SAGA("a"), SAGA("x"), SAGA("y"));
    for (int i = 0; i < 3; i++)
        driver_complete();
    fails("/last/", EFFECT_NONE, 400);
    ACCEPTED(CONTROL_CANCEL);
    for (int i = 2; i > steps_position(state); i--)
        driver_complete();
    (void)steps_dispatched();
}

static void refunds_finish(void **state, const char *first)
{
    static const char *const rest[] = {"", " -x", " -y -x"};
    char expected[16];
    snprintf(expected, sizeof expected, "%s%s", first, rest[steps_position(state)]);
    for (int i = 0; i < steps_position(state) + (first[0] != '\0'); i++)
        driver_complete();
    DISPATCHED(expected + (expected[0] == ' '));
    SHOWS("[.status, .unknownOutcomes]", "[\"cancelled\",null]");
}

static void test_a_compensation_that_happened_is_not_sent_again(void **state)
{
    refund_reach(state);
    const struct bytes key = key_of("/a/");
    REJECTED_AS(NOTHING_TO_SETTLE, HAPPENED, .key = key);
    refund_fails("/a/", EFFECT_UNKNOWN);
    REPAIRS("settle:happened settle:not-happened");

    /* These could be meant for the step, whose key is shorter. */
    REJECTED("specify the key", HAPPENED);
    REJECTED("specify the key", HAPPENED, .settles_all = true);
    REJECTED("specify the key", HAPPENED, .key = bytes_of(key.data, key.size - 5));

    ACCEPTED(HAPPENED, .key = key);
    REJECTED_AS(NOTHING_TO_SETTLE, NOT_HAPPENED, .key = key);
    refunds_finish(state, "");
    assert_string_equal(
        driver_history("w", "[.events[] | select(.event == \"undo-completed\")] | length"), "3");
}

static void test_a_compensation_stays_in_doubt_until_it_is_settled(void **state)
{
    refund_reach(state);
    fails("/a/", EFFECT_UNKNOWN, 503);
    assert_true(step_find("/a/")->handout.is_in_doubt);
    refund_fails("/a/", EFFECT_NONE);
    REPAIRS("settle:happened settle:not-happened");

    ACCEPTED(NOT_HAPPENED, .key = key_of("/a/"));
    DISPATCHED("-a");
    REPAIRS("retry:always");
    REJECTED_AS(NOTHING_TO_SETTLE, HAPPENED, .key = key_of("/a/"));
    ACCEPTED(CONTROL_RETRY);
    assert_false(step_find("/a/")->handout.is_in_doubt);
    refunds_finish(state, "-a");
}

static void test_a_compensation_whose_result_is_lost_has_completed(void **state)
{
    refund_reach(state);
    FAILS("/a/", .title = BYTES_LITERAL(REPORT_UNDELIVERABLE), .is_final = true);
    refunds_finish(state, "");
}

static void test_a_compensation_whose_worker_was_lost_is_in_doubt(void **state)
{
    refund_reach(state);
    step_lose("/a/");
    refund_fails("/a/", EFFECT_NONE);
    REPAIRS("settle:happened settle:not-happened");
}

static void test_an_interrupted_compensation_keeps_its_doubt(void **state)
{
    enum { RUNNING, UNKNOWN, REJECTED_BY_SERVICE };
    const int progress = steps_position(state);
    steps_start(SAFE DO(SAGA("x") SAGA("a") COMPENSATE));
    step_complete("/x/");
    step_complete("/a/");
    if (progress != RUNNING)
        refund_fails("/a/", progress == UNKNOWN ? EFFECT_UNKNOWN : EFFECT_NONE);

    ACCEPTED(CONTROL_CANCEL);
    if (progress == RUNNING) { /* the cancel takes over when the next attempt has failed */
        step_lose("/a/");
        assert_true(step_find("/a/")->handout.is_in_doubt);
        refund_fails("/a/", EFFECT_NONE);
        assert_string_equal(
            driver_history("w", "[.events[].event | select(test(\"incident|paused\"))]"), "[]");
        DISPATCHED("x a -a -a -a");
    }
    assert_int_equal(step_find("/a/")->handout.is_in_doubt, progress != REJECTED_BY_SERVICE);

    refund_fails("/a/", EFFECT_NONE);
    if (progress != REJECTED_BY_SERVICE)
        ACCEPTED(NOT_HAPPENED, .key = key_of("/a/"));
    ACCEPTED(CONTROL_RETRY);
    assert_false(step_find("/a/")->handout.is_in_doubt);
    step_complete("/a/");
    assert_false(step_find("/x/")->handout.is_in_doubt);
}

static void test_a_settled_compensation_is_replayed(void **state)
{
    (void)state;
    steps_start(SAFE DO(SAGA("a") COMPENSATE WORK("b")));
    step_complete("/a/");
    refund_fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(NOT_HAPPENED, .key = key_of("/a/"));
    ACCEPTED(CONTROL_RETRY);
    refund_fails("/a/", EFFECT_UNKNOWN);
    ACCEPTED(HAPPENED, .key = key_of("/a/"));
    FORKS_FROM("b");
    DISPATCHED("a -a -a b b");
}

static void test_a_skipped_compensation_passes_no_key_to_the_next(void **state)
{
    (void)state;
    steps_start(SAFE DO(TASK("each", "for: { in: '[1, 2]' }, do: [ " GUARD(SAGA("a"), "") " ]")
                            COMPENSATE));
    const struct bytes first = key_of("/a/");
    fails("/a/", EFFECT_UNKNOWN, 400);
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    step_complete("/a/");
    refund_fails("/a/", EFFECT_NONE);
    ACCEPTED(CONTROL_SKIP);
    ACCEPTED(HAPPENED, .key = first);
    assert_true(bytes_have_prefix(key_of("/a/"), first));
}

#define STRICT(tasks)                                                                              \
    TASK("ask", "try: [ " tasks " ], catch: { " POLICY " }, metadata: { pawl: { onFault: pause } " \
                "}")

static void test_a_paused_try_continues_after_its_accepted_step(void **state)
{
    const int position = steps_position(state);
    steps_start_among(state, SAFE DO(STRICT("@@@") WORK("z")), SAGA("a"), WORK("x"), WORK("y"));
    for (int i = 0; i < position; i++)
        driver_complete();
    (void)steps_dispatched();
    fails("/a/", EFFECT_DONE, 500);
    REJECTED_AS(REPEATS_STEP, CONTROL_RETRY);
    SAYS("; cancel runs its compensations");

    if (position == 2) {
        REPAIRS("skip:always cancel:always");
        SAYS("skip with its result continues after the try");
        ACCEPTED(CONTROL_SKIP, RESULT);
    } else {
        const char *next = position == 0 ? "/do/0/ask/try/1/x" : "/do/0/ask/try/2/y";
        REPAIRS("move:always cancel:always");
        SAYS(next);
        assert_non_null(strstr(driver_why("w", ".waits[0].repairs[0].request.task"), next));
        ACCEPTED(CONTROL_MOVE, .task = bytes_string(next), .input = BYTES_LITERAL("\x07"));
    }
    for (int i = position; i < 2; i++)
        driver_complete();
    DISPATCHED(position == 0 ? "x y z" : position == 1 ? "y z" : "z");

    ACCEPTED(CONTROL_CANCEL);
    DISPATCHED("-a");
}

static void test_a_paused_try_asks_before_it_continues_after_an_unknown_step(void **state)
{
    (void)state;
    engine_skip_lint(driven.engine); /* as a stored version */
    steps_start(SAFE DO(STRICT(ONCE("a") WORK("b"))));
    fails("/a/", EFFECT_UNKNOWN, 504);
    SAYS("look up its key, and settle it first");
    ACCEPTED(HAPPENED);
    REPAIRS("move:always cancel:always");
}

static void test_why_offers_no_move_that_gives_finished_work_a_new_key(void **state)
{
    (void)state;
    steps_start(SAFE DO(STRICT(WORK("a") WORK("b") WORK("c"))));
    step_complete("/a/");
    step_complete("/b/");
    fails("/c/", EFFECT_NONE, 503);
    fails("/a/", EFFECT_DONE, 500);
    REPAIRS("cancel:always");
    SAYS("check the history for the work that remains");
}

static void test_why_offers_no_skip_of_a_try_that_has_compensated(void **state)
{
    (void)state;
    steps_start(
        SAFE DO(TASK("ask", "try: [ " SAGA("a") " ], catch: { do: [ " COMPENSATE RAISE
                                                " ] }, metadata: { pawl: { onFault: pause } }")));
    fails("/a/", EFFECT_DONE, 500);
    step_complete("/a/");
    REPAIRS("cancel:always");
}

static void test_the_attempts_of_an_at_most_once_step_are_counted(void **state)
{
    static const char *const sources[] = {SAFE DO(ONCE("a")), PLAIN DO(ONCE("a")),
                                          SAFE DO(STRICT(ONCE("a")))};
    steps_start(sources[steps_position(state)]);
    for (uint32_t attempt = 1; attempt <= 3; attempt++) {
        assert_int_equal(step_find("/a/")->handout.attempt, attempt);
        fails("/a/", EFFECT_UNKNOWN, 504);
        ACCEPTED(NOT_HAPPENED);
        ACCEPTED(CONTROL_RETRY);
    }
    SHOWS("[.steps[].attempt]", "[1,2,3,4]");
}

static void test_the_rejections_of_a_move_and_a_fork_have_reasons(void **state)
{
#define TO(name) .task = BYTES_LITERAL(name), .input = value_empty_map
    (void)state;
    steps_start(SAFE DO(SAGA("a") WORK("b") FORK(BLOCK("p", WORK("c")) BLOCK(
        "q", WORK("c") GUARD(TASK("each", "for: { in: '[1, 2]' }, do: [ " WORK("d") " ]"), POLICY)))
                            TASK("all", "for: { in: '[1]' }, metadata: { pawl: { concurrency: 2 } "
                                        "}, do: [ " WORK("e") " ]") COMPENSATE WORK("f")));
    REJECTED_AS(MOVE_TARGET_NOT_FOUND, CONTROL_MOVE, TO("typo"));
    step_complete("/a/");
    step_complete("/b/");
    REJECTED_AS(MOVE_TARGET_AMBIGUOUS, CONTROL_MOVE, TO("c"));

    step_complete("/p/");
    step_complete("/q/");
    step_complete("/d/");
    REJECTED_AS(MOVE_REPEATS_ITERATIONS, CONTROL_MOVE, TO("d"));
    step_complete("/d/");
    REJECTED_AS(MOVE_IN_LOOP, CONTROL_MOVE, TO("e"));
    REJECTED_AS(FORK_IN_LOOP, CONTROL_FORK, TO("e"), .new_id = BYTES_LITERAL("copy"));

    step_complete("/e/");
    step_complete("/a/");
    REJECTED_AS(FORK_WORK_COMPENSATED, CONTROL_FORK, TO("b"), .new_id = BYTES_LITERAL("copy"));
}

static void test_a_retry_with_a_new_key_is_another_request(void **state)
{
    struct command retry = {.kind = CMD_CONTROL,
                            .request = world_id(7777),
                            .control = {.act = CONTROL_RETRY,
                                        .namespace_name = BYTES_LITERAL("test"),
                                        .workflow_id = BYTES_LITERAL("w")}};
    (void)state;
    steps_start(SAFE DO(WORK("a")));
    fails("/a/", EFFECT_NONE, 402);
    assert_int_equal(world_decide(&driven, &retry)->rejection, PAWL_OK);
    retry.control.renews_key = true;
    assert_true(reason_is(world_decide(&driven, &retry)->reason, REASON_REQUEST_ID_REUSED));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_an_accepted_step_waits_for_its_result),
        CASE(test_an_accepted_step_and_its_compensation_are_sent_once),
        CASE(test_a_statement_keeps_the_compensation_of_a_handled_accepted_step),
        CASE(test_no_policy_repeats_a_step_whose_error_was_handled),
        AT_EACH_POSITION(test_a_handled_step_that_was_accepted_is_listed_until_it_is_settled),
        CASE(test_a_handled_step_that_is_compensated_is_not_listed),
        CASE(test_why_offers_no_retry_that_repeats_a_completed_at_most_once_step),
        AT_EACH_POSITION(test_a_catch_sees_the_doubt_about_a_repeatable_step),
        CASE(test_doubt_about_a_repeatable_step_stops_no_policy_of_a_parent),
        CASE(test_no_parent_repeats_an_accepted_step),
        CASE(test_an_at_most_once_step_without_an_effect_is_retried),
        CASE(test_an_unknown_at_most_once_step_needs_an_operator),
        CASE(test_a_paused_try_does_not_repeat_its_step),
        CASE(test_a_try_does_not_repeat_what_was_settled_as_done),
        CASE(test_a_later_failure_clears_no_doubt),
        CASE(test_a_stated_effect_overrules_the_error),
        CASE(test_an_older_cluster_ignores_effects_and_its_history_replays),
        CASE(test_repeat_covers_an_at_most_once_step),
        CASE(test_a_bare_retry_of_mixed_incidents_compensates_nothing),
        CASE(test_only_what_happened_is_compensated),
        CASE(test_a_running_attempt_cannot_be_settled),
        CASE(test_a_failed_run_is_settled_step_by_step),
        CASE(test_a_failed_run_compensates_what_happened),
        CASE(test_a_finished_family_is_settled),
        CASE(test_a_function_is_asked_about_by_the_keys_of_its_steps),
        CASE(test_a_partly_completed_function_has_happened),
        CASE(test_a_compensation_asks_only_for_the_result),
        CASE(test_only_a_request_renews_the_key),
        CASE(test_a_new_key_spares_other_iterations),
        CASE(test_set_says_what_does_not_reach_the_step),
        CASE(test_settling_all_spares_a_step_between_attempts),
        CASE(test_a_step_without_a_stored_compensation_stays_listed),
        AT_EACH_POSITION(test_no_ancestor_repeats_a_step_whose_error_was_replaced),
        AT_EACH_POSITION(test_no_policy_repeats_a_child_whose_error_the_parent_replaced),
        AT_EACH_POSITION(test_no_policy_repeats_a_descendant_that_handled_its_error),
        CASE(test_no_policy_repeats_a_tolerated_child),
        AT_EACH_POSITION(test_no_policy_repeats_a_child_that_another_branch_has_ended),
        CASE(test_a_paused_try_replaces_a_cancelled_child_only_on_request),
        CASE(test_a_paused_try_does_not_repeat_a_step_of_its_catch),
        AT_EACH_POSITION(test_settling_a_step_as_done_stops_the_scheduled_retry),
        CASE(test_settling_a_step_as_not_done_leaves_the_scheduled_retry),
        CASE(test_a_reopened_run_does_not_retry_what_was_settled_as_done),
        CASE(test_settling_warns_of_an_attempt_that_has_started),
        AT_EACH_POSITION(test_a_failed_run_is_settled_after_a_refund_by_hand),
        CASE(test_items_that_were_refunded_by_hand_are_settled),
        CASE(test_a_skipped_wait_of_a_failed_run_returns_the_given_result),
        CASE(test_a_compensation_that_meets_a_login_has_not_completed),
        AT_EACH_POSITION(test_a_compensation_that_happened_is_not_sent_again),
        AT_EACH_POSITION(test_an_interrupted_compensation_keeps_its_doubt),
        AT_EACH_POSITION(test_a_compensation_stays_in_doubt_until_it_is_settled),
        AT_EACH_POSITION(test_a_compensation_whose_result_is_lost_has_completed),
        AT_EACH_POSITION(test_a_compensation_whose_worker_was_lost_is_in_doubt),
        AT_EACH_POSITION(test_a_paused_try_continues_after_its_accepted_step),
        AT_EACH_POSITION(test_the_attempts_of_an_at_most_once_step_are_counted),
        CASE(test_a_settled_compensation_is_replayed),
        CASE(test_a_skipped_compensation_passes_no_key_to_the_next),
        CASE(test_a_paused_try_asks_before_it_continues_after_an_unknown_step),
        CASE(test_why_offers_no_move_that_gives_finished_work_a_new_key),
        CASE(test_why_offers_no_skip_of_a_try_that_has_compensated),
        CASE(test_the_rejections_of_a_move_and_a_fork_have_reasons),
        CASE(test_a_retry_with_a_new_key_is_another_request),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
