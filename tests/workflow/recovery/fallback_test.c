/* A write that follows a caught failure which may have had an effect. */
#include "tests/workflow/code/function.h"
#undef WORK /* the next header defines it for definitions */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"

/* clang-format off */
#define CAUGHT(tasks)     GUARD(tasks, "")
#define OR(tasks, others) GUARD(tasks, "do: [ " others " ]")
#define TIMED(tasks)      TASK("timed", "timeout: { after: PT1M }, do: [ " tasks " ]")
#define MINUTE            TASK("minute", "wait: PT1M")
#define POLICY            "retry: { delay: PT1S, limit: { attempt: { count: 1 } } }"
#define EACH(tasks, more) TASK("each", "for: { in: '${ [0, 1, 2] }' }, do: [ " tasks " ], "        \
                                       "metadata: { pawl: { " more " } }")
#define TOLERANT          "tolerate: 3, collect: $index"
#define SECOND_ITEM       TASK("z", "if: $index == 1, call: work")
#define FIRST_ITEM        TASK("a", "if: $index == 0, call: work")
#define PAYOUT            SAFE DO(OR(WORK("a"), WORK("z")) WORK("next"))
#define STEP(id, name)    COMMAND("'step', 'id': " #id ", 'name': '" name "', 'type': 'work', "    \
                                  "'arguments': 1")
#define STOPS_FOR(check)  assert_string_equal(driver_why("w", "[.waits[].doubt.check // empty]"),  \
                                              "[\"" check "\"]")
/* clang-format on */

static void fail_as(const char *part, enum step_effect effect)
{
    const struct msg_report failure = {
        .outcome = REPORT_FAILED,
        .fault = {.type = BYTES_LITERAL("runtime"), .status = 400, .effect = (uint8_t)effect}};
    assert_int_equal(step_report(part, failure), PAWL_OK);
}

static struct bytes key_of(const char *part)
{
    return step_find(part)->handout.idempotency_key;
}

static bool was_sent(const char *part)
{
    for (size_t i = 0; i < driven.handout_count; i++)
        if (strstr(arena_string(&driven.lasting, driven.handouts[i].handout.idempotency_key), part))
            return true;
    return false;
}

static void children_deploy(void)
{
    driver_deploy(SAFE_HEAD("paying", "1.0.0") DO(WORK("a")));
    driver_deploy(SAFE_HEAD("raising", "1.0.0") DO(OR(WORK("a"), RAISE)));
    driver_deploy(SAFE_HEAD("catching", "1.0.0") DO(CAUGHT(WORK("a"))));
    driver_deploy(SAFE_HEAD("above", "1.0.0") DO(OR(CHILD("c", "raising"), RAISE)));
    driver_deploy(SAFE_HEAD("waiting", "1.0.0") DO(CHILD("c", "paying")));
    driver_deploy(SAFE_HEAD("second", "1.0.0") DO(WORK("z")));
}

static void events_play(const char *events)
{
    for (; *events != '\0'; events++) {
        if (*events == 'u' || *events == 'n')
            fail_as("/a/", *events == 'u' ? EFFECT_UNKNOWN : EFFECT_NONE);
        else if (*events == 'a' || *events == 'b')
            step_complete(*events == 'a' ? "/a/" : "/b/");
        else if (*events == 'f')
            fail_as("/b/", EFFECT_NONE);
        else if (*events == 's')
            ACCEPTED(CONTROL_SKIP);
        else if (*events == '-')
            step_complete("/undo");
        else
            driver_advance_ms(60000);
    }
}

/* `a` fails as (u)nknown or with (n)o effect, `a` or `b` completes, `b` (f)ails, an operator
 * (s)kips, a compensation (-) completes, or a minute passes. The write in question is `z`. */
struct story {
    const char *source, *events;
};

static const struct story stopping[] = {
    {SAFE DO(OR(WORK("a"), WORK("z"))), "u"},
    {SAFE DO(CAUGHT(WORK("a")) MINUTE WORK("z")), "u."},
    {SAFE DO(OR(SAGA("a"), SAGA("z"))), "u"},
    {SAFE DO(OR(WORK("a"), NOTICE("b")) WORK("z")), "ub"},
    {SAFE DO(GUARD(WORK("a"), POLICY ", do: [ " WORK("z") " ]")), "u.n"},
    {SAFE DO(CAUGHT(TIMED(WORK("a"))) WORK("z")), "."},
    {SAFE DO(CAUGHT(TIMED(GUARD(WORK("a"), "retry: { delay: PT1H }"))) WORK("z")), "u."},
    {SAFE DO(CAUGHT(FORK(WORK("a") WORK("b"))) WORK("z")), "f"},
    {SAFE DO(FORK(CAUGHT(WORK("a")) WORK("b")) WORK("z")), "ub"},
    {SAFE DO(RACE(WORK("a") MINUTE) WORK("z")), "."},
    {SAFE DO(RACE(WORK("a") BLOCK("late", MINUTE NOTICE("b"))) WORK("z")), ".b"},
    {SAFE DO(EACH(FIRST_ITEM, "concurrency: 2, " TOLERANT) WORK("z")), "u"},
    {SAFE DO(EACH(CAUGHT(FIRST_ITEM) TASK("z", "if: $index == 0, call: work"), "concurrency: 2")),
     "u"},
    {SAFE DO(EACH(FIRST_ITEM SECOND_ITEM, TOLERANT)), "u"},
    {SAFE DO(EACH(FIRST_ITEM SECOND_ITEM, "concurrency: 1, until: length > 2, " TOLERANT)), "u"},
    {SAFE DO(OR(WORK("a"), CHILD("c", "second"))), "u"},
    {SAFE DO(OR(CHILD("c", "raising"), WORK("z"))), "u"},
    {SAFE DO(OR(CHILD("c", "above"), WORK("z"))), "u"},
    {SAFE DO(CHILD("c", "catching") WORK("z")), "u"},
    {SAFE DO(OR(TIMED(CHILD("c", "paying")), WORK("z"))), "."},
    {SAFE DO(OR(TIMED(CHILD("c", "waiting")), WORK("z"))), "."},
    {SAFE DO(RACE(CHILD("c", "paying") MINUTE) WORK("z")), "."},
};

static void story_start(void **state, const struct story *story)
{
    assert_int_equal(driver_setup(state), 0);
    children_deploy();
    steps_start(story->source);
    events_play(story->events);
}

static void test_a_write_waits_until_the_effect_is_ruled_out(void **state)
{
    for (size_t i = 0; i < sizeof stopping / sizeof *stopping; i++) {
        story_start(state, &stopping[i]);
        if (was_sent("/z/"))
            fail_msg("sent after '%s': %s", stopping[i].events, stopping[i].source);
        STOPS_FOR("caught-unknown");
        assert_string_equal(driver_why("w", "[.waits[].keys[]?]"),
                            text("[\"%s\"]", arena_string(&driven.lasting, key_of("/a/"))));
        assert_incident("w", "declare it harmless, unless it has compensate");
        REJECTED("would stop again", CONTROL_RETRY);

        ACCEPTED(CONTROL_SETTLE, .key = key_of("/a/"), .effect = EFFECT_NONE);
        if (!was_sent("/z/"))
            fail_msg("not sent after the settlement: %s", stopping[i].source);
        INCIDENTS("");
        assert_int_equal(driver_teardown(state), 0);
    }
}

static void test_a_write_stays_stopped_if_the_step_has_happened(void **state)
{
    for (size_t i = 0; i < sizeof stopping / sizeof *stopping; i++) {
        story_start(state, &stopping[i]);
        ACCEPTED(CONTROL_SETTLE, .key = key_of("/a/"), .effect = EFFECT_DONE);
        if (was_sent("/z/"))
            fail_msg("sent after the settlement: %s", stopping[i].source);
        STOPS_FOR("caught-effect");
        REJECTED("would stop again", CONTROL_RETRY);

        ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
        assert_true(was_sent("/z/"));
        assert_int_equal(driver_teardown(state), 0);
    }
}

static void test_no_other_write_stops(void **state)
{
    static const struct story rows[] = {
        {SAFE DO(OR(WORK("a"), WORK("z"))), "n"},
        {SAFE DO(OR(NOTICE("a"), WORK("z"))), "u"},
        {SAFE DO(OR(WORK("a"), NOTICE("z"))), "u"},
        {SAFE DO(GUARD(WORK("a"), POLICY) WORK("z")), "u.a"},
        {SAFE DO(TASK("again", "try: [ " WORK("b") OR(WORK("a"), RAISE) " ], catch: { " POLICY " }")
                     WORK("z")),
         "bu.ba"},
        {SAFE DO(OR(TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo }, "
                              "compensateOn: [ completed, unknown ] } }"),
                    COMPENSATE WORK("z"))),
         "u-"},
        {SAFE DO(FORK(CAUGHT(WORK("a")) BLOCK("beside", WORK("b") WORK("z")))), "ub"},
        {SAFE DO(EACH(FIRST_ITEM SECOND_ITEM, "concurrency: 1, " TOLERANT)), "u"},
        {SAFE DO(RACE(WORK("a") WORK("b")) WORK("z")), "b"},
        {SAFE DO(WORK("a") WORK("z")), "us"},
        {SAFE DO(OR(CHILD("c", "raising"), WORK("z"))), "n"},
    };

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        story_start(state, &rows[i]);
        if (!was_sent("/z/"))
            fail_msg("not sent after '%s': %s", rows[i].events, rows[i].source);
        assert_int_equal(driver_teardown(state), 0);
    }
}

static void test_a_compensation_runs_and_ends_the_doubt(void **state)
{
    (void)state;
    steps_start(SAFE DO(OR(SAGA("b") SAGA("a"), COMPENSATE WORK("z"))));
    events_play("bu-");
    INCIDENTS("outcome-unknown");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    events_play("-");
    DISPATCHED("b a -b -a z");
}

static void test_a_skip_drops_the_fallback_of_a_step_that_was_accepted(void **state)
{
    (void)state;
    steps_start(PAYOUT);
    fail_as("/a/", EFFECT_DONE);
    STOPS_FOR("caught-effect");
    assert_string_equal(driver_why("w", "[.waits[0].choices[].operation]"),
                        "[\"retry\",\"skip\",\"move\",\"cancel\",\"give-up\"]");

    ACCEPTED(CONTROL_SKIP);
    DISPATCHED("a next");
}

static void test_a_statement_from_before_the_write_counts(void **state)
{
    (void)state;
    steps_start(SAFE DO(CAUGHT(WORK("a")) MINUTE WORK("z")));
    events_play("u");
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_DONE);
    events_play(".");
    STOPS_FOR("caught-effect");
}

/* A copy has left its loop at its timeout, and the next step would delete the source. */
static void test_only_a_late_report_of_no_effect_lets_the_run_continue(void **state)
{
    static const enum step_effect effects[] = {EFFECT_UNKNOWN, EFFECT_DONE, EFFECT_NONE};
    const enum step_effect effect = effects[steps_position(state)];
    steps_start(SAFE DO(CAUGHT(TIMED(WORK("a"))) WORK("z")));
    events_play(".");

    (void)step_report(
        "/a/", (struct msg_report){.outcome = REPORT_FAILED, .fault = {.effect = (uint8_t)effect}});
    driver_advance_ms(1);
    assert_int_equal(was_sent("/z/"), effect == EFFECT_NONE);
}

static void test_one_answer_covers_later_writes_and_runs(void **state)
{
    (void)state;
    steps_start(PAYOUT);
    events_play("u");
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true, .accepts_always = true);
    step_complete("/z/");
    step_complete("/next/");
    DISPATCHED("a z next");
    SHOWS("[.unknownOutcomes, .noteCount]", "[1,null]");

    driver_start("w", "other", "{}");
    events_play("u");
    DISPATCHED("a z");
}

static void test_a_cancel_of_the_stopped_run_leaves_it_unsettled(void **state)
{
    (void)state;
    steps_start(PAYOUT);
    events_play("u");
    ACCEPTED(CONTROL_CANCEL);
    SHOWS("[.status, .unknownOutcomes, .noteCount]", "[\"cancelled\",1,null]");
}

/* The original has stopped, or has run under an older cluster version. */
static void test_a_fork_replays_what_was_recorded(void **state)
{
    const int position = steps_position(state);
    driven.level = position == 0 ? LEVEL_DOUBTS - 1 : LEVEL_DOUBTS;
    steps_start(PAYOUT);
    events_play("u");
    if (position > 0)
        ACCEPTED(CONTROL_SETTLE, .effect = position == 1 ? EFFECT_NONE : EFFECT_DONE);
    if (position == 2)
        ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    step_complete("/z/");
    DISPATCHED("a z next");

    driven.level = LEVEL_DOUBTS;
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("next"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("next");
}

static void copy_stops_for(const char *checks)
{
    assert_string_equal(driver_why("copy", "[.waits[].doubt.check // empty]"), checks);
}

/* The original waits before its fallback, has stopped there, or has completed without one. */
static void test_a_fork_inherits_the_doubt(void **state)
{
    static const char *const sources[] = {
        SAFE DO(OR(WORK("a"), NOTICE("b") WORK("z"))),
        SAFE DO(CHILD("c", "catching") NOTICE("b") WORK("z")),
        SAFE DO(OR(WORK("a"), NOTICE("b") TASK("z", "if: .again, call: work")))};
    for (int i = 0; i < 6; i++) {
        const bool has_happened = i % 2 == 1;
        story_start(state, &(struct story){sources[i / 2], "u"});
        const struct bytes key = key_of("/a/");
        if (i >= 2)
            assert_int_equal(step_report("/b/", (struct msg_report){.outcome = REPORT_COMPLETED,
                                                                    .output = value_empty_map}),
                             PAWL_OK);
        ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("copy"));
        assert_int_equal(
            step_report("/b/", (struct msg_report){.outcome = REPORT_COMPLETED,
                                                   .output = BYTES_LITERAL("\x81\xa5"
                                                                           "again\xc3")}),
            PAWL_OK);
        assert_false(was_sent("/z/"));
        copy_stops_for("[\"caught-unknown\"]");
        assert_string_equal(driver_why("copy", "[.waits[].keys[]?]"),
                            text("[\"%s\"]", arena_string(&driven.lasting, key)));

        const struct msg_control settle = {
            .act = CONTROL_SETTLE, .key = key, .effect = has_happened ? EFFECT_DONE : EFFECT_NONE};
        assert_int_equal(driver_control("copy", settle), PAWL_OK);
        copy_stops_for(has_happened ? "[\"caught-effect\"]" : "[]");
        assert_true(was_sent("/z/") != has_happened);
        assert_int_equal(driver_teardown(state), 0);
    }
}

static void test_a_fork_from_the_failed_step_repeats_it(void **)
{
    steps_start(PAYOUT);
    events_play("u");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("a"), .new_id = BYTES_LITERAL("copy"));
    events_play("a");
    DISPATCHED("a a next");
}

/* ---- functions ---- */

static void test_a_function_stops_only_what_it_requests_after_the_error(void **state)
{
    (void)state;
    turn("w", START STEP(1, "a"), "");
    fail_as("/a/", EFFECT_UNKNOWN);
    turn("w", STEP(2, "b") ERROR(1) STEP(3, "y") STEP(4, "z"), "");
    assert_true(was_sent("/b/") && !was_sent("/y/") && !was_sent("/z/"));
    INCIDENTS("doubtful-value doubtful-value");

    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
    assert_true(was_sent("/y/") && was_sent("/z/"));
}

static void test_a_function_catches_the_work_of_a_child(void **state)
{
    (void)state;
    children_deploy();
    turn("w", START COMMAND("'child', 'id': 1, 'name': 'c', 'workflow': 'raising'"), "");
    fail_as("/a/", EFFECT_UNKNOWN);
    turn("w", ERROR(1) STEP(2, "z"), "");
    STOPS_FOR("caught-unknown");
}

static void test_a_function_gives_up_a_step_at_a_deadline(void **state)
{
    (void)state;
    turn("w",
         text(START STEP(1, "a") COMMAND("'sleep', 'id': 2, 'until': %llu"),
              (unsigned long long)driven.now_us / 1000 + 1000),
         "");
    events_play(".");
    turn("w", RESULT(2) COMMAND("'cancel', 'id': 1") STEP(3, "z"), "");
    STOPS_FOR("caught-unknown");
}

/* Leaves the third run stopped before `z`, for a failure that the first one has caught. */
static void continuation_stop(void)
{
    turn("w", START STEP(1, "a"), "");
    fail_as("/a/", EFFECT_UNKNOWN);
    turn("w", ERROR(1) COMMAND("'continue', 'value': 2"), "");
    turn("w", START COMMAND("'continue', 'value': 3"), "");
    turn("w", START STEP(1, "z"), "");
    STOPS_FOR("caught-unknown");
    assert_false(was_sent("/z/"));
    assert_string_equal(driver_why("w", "[.waits[].keys[]?]"),
                        text("[\"%s\"]", arena_string(&driven.lasting, key_of("/a/"))));
}

static void test_a_continuation_waits_until_the_effect_is_ruled_out(void **state)
{
    (void)state;
    continuation_stop();
    ACCEPTED(CONTROL_SETTLE, .key = key_of("/a/"), .effect = EFFECT_NONE);
    assert_true(was_sent("/z/"));
}

static void test_a_continuation_stays_stopped_if_the_step_has_happened(void **state)
{
    (void)state;
    continuation_stop();
    ACCEPTED(CONTROL_SETTLE, .key = key_of("/a/"), .effect = EFFECT_DONE);
    STOPS_FOR("caught-effect");
    assert_false(was_sent("/z/"));
}

static void test_a_continuation_inherits_no_settled_failure(void **state)
{
    (void)state;
    turn("w", START STEP(1, "a"), "");
    fail_as("/a/", EFFECT_UNKNOWN);
    turn("w",
         text(ERROR(1) COMMAND("'sleep', 'id': 2, 'until': %llu"),
              (unsigned long long)driven.now_us / 1000 + 1000),
         "");
    ACCEPTED(CONTROL_SETTLE, .key = key_of("/a/"), .effect = EFFECT_NONE);
    events_play(".");
    turn("w", RESULT(2) COMMAND("'continue', 'value': 2"), "");
    turn("w", START STEP(1, "z"), "");
    assert_true(was_sent("/z/"));
}

static void test_the_clean_up_of_a_function_runs(void **state)
{
    (void)state;
    turn("w", START STEP(1, "a"), "");
    fail_as("/a/", EFFECT_UNKNOWN);
    turn("w", ERROR(1) STEP(2, "y"), "");
    ACCEPTED(CONTROL_CANCEL);
    turn("w", CANCELLED COMMAND("'cancel', 'id': 2") STEP(3, "z"), "");
    assert_true(!was_sent("/y/") && was_sent("/z/"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_write_waits_until_the_effect_is_ruled_out),
        cmocka_unit_test(test_a_write_stays_stopped_if_the_step_has_happened),
        cmocka_unit_test(test_no_other_write_stops),
        CASE(test_a_compensation_runs_and_ends_the_doubt),
        CASE(test_a_skip_drops_the_fallback_of_a_step_that_was_accepted),
        CASE(test_a_statement_from_before_the_write_counts),
        AT_EACH_POSITION(test_only_a_late_report_of_no_effect_lets_the_run_continue),
        CASE(test_one_answer_covers_later_writes_and_runs),
        CASE(test_a_cancel_of_the_stopped_run_leaves_it_unsettled),
        AT_EACH_POSITION(test_a_fork_replays_what_was_recorded),
        cmocka_unit_test(test_a_fork_inherits_the_doubt),
        CASE(test_a_fork_from_the_failed_step_repeats_it),
        FUNCTION_TEST(test_a_function_stops_only_what_it_requests_after_the_error),
        FUNCTION_TEST(test_a_function_catches_the_work_of_a_child),
        FUNCTION_TEST(test_a_function_gives_up_a_step_at_a_deadline),
        FUNCTION_TEST(test_a_continuation_waits_until_the_effect_is_ruled_out),
        FUNCTION_TEST(test_a_continuation_stays_stopped_if_the_step_has_happened),
        FUNCTION_TEST(test_a_continuation_inherits_no_settled_failure),
        FUNCTION_TEST(test_the_clean_up_of_a_function_runs),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
