/* A function settles a step whose error it has caught. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/code/function.h"

#define SETTLE(id, effect) COMMAND("'settle', 'operation': " #id ", 'effect': '" effect "'")
#define ONCE               ", 'atMostOnce': true"
#define COMMITS            ", 'commit': 'workflow'"
#define AFTER(id)          COMMAND("'step', 'id': " #id ", 'name': 'after', 'type': 'work'")

static const struct msg_fault lost = {.status = 504, .is_final = true, .effect = EFFECT_UNKNOWN};
static const struct msg_fault accepted = {.status = 500, .is_final = true, .effect = EFFECT_DONE};

static const char *notes(const char *id)
{
    return driver_show(id, "[.unknownSteps[]?.note]");
}

static void first_step_fail(const char *id, const char *step, struct msg_fault fault)
{
    turn(id, text(START "%s", step), "");
    fail_step(id, 1, fault);
}

static void each_effect_lets_the_next_write_start(void **state)
{
    (void)state;
    static const struct {
        const char *id, *settlement, *notes;
    } cases[] = {{"done", SETTLE(1, "done"), "[]"},
                 {"none", SETTLE(1, "none"), "['no-effect']"},
                 {"unknown", SETTLE(1, "unknown"), "['handled']"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *id = cases[i].id;
        driver_start("fn", id, "{}");
        first_step_fail(id, WORK(1, ONCE), lost);
        turn(id, text(ERROR(1) "%s" WORK(2, ""), cases[i].settlement), "");
        carry(id, 2, RESULT(2) COMMAND("'fail'")); /* which would revoke a handled note */

        assert_json(notes(id), cases[i].notes);
        assert_json(driver_history(id, "[.events[] | select(.detail == \"pawl.settle\").value |"
                                       " .operation, .effect, .steps[].task]"),
                    text("[1,'%s','/do/0/function/w']", id));
    }
}

static void a_settlement_covers_only_its_own_step(void **state)
{
    (void)state;
    turn("w", START WORK(1, ONCE) WORK(2, ONCE), "");
    fail_step("w", 1, lost);
    fail_step("w", 2, lost);
    turn("w", ERROR(1), "");
    turn("w", ERROR(2) SETTLE(1, "unknown") WORK(3, ""), "");

    assert_json(driver_why("w", "[.waits[].doubt.check // empty]"), "['caught-unknown']");
    assert_json(notes("w"), "['handled',null]");
}

static void a_doubt_that_was_dealt_with_can_be_settled_later(void **state)
{
    (void)state;
    first_step_fail("w", WORK(1, ONCE), lost);
    turn("w", ERROR(1) SETTLE(1, "unknown") WORK(2, ""), "");
    carry("w", 2, RESULT(2) SETTLE(1, "done") SETTLE(2, "none") RETURN(1));
    assert_json(driver_show("w", "[.status, .unknownSteps]"), "['completed',null]");
}

static void a_continuation_inherits_no_settled_failure(void **state)
{
    (void)state;
    first_step_fail("w", WORK(1, ONCE), lost);
    turn("w", ERROR(1) SETTLE(1, "unknown") COMMAND("'continue'"), "");
    turn("w", START WORK(1, ONCE), "");
    assert_string_equal(running("w"), "work");
}

static void a_loop_settles_more_steps_than_a_run_lists(void **state)
{
    (void)state;
    static const char step[] = COMMAND("'step', 'id': %u, 'type': 'work'" ONCE);
    enum { COUNT = 205 };
    turn("w", text(START "%s", text(step, 1)), "");
    for (uint32_t id = 1; id <= COUNT; id++) {
        static const char settlement[] = COMMAND("'settle', 'operation': %u, 'effect': 'unknown'");
        fail_step("w", id, lost);
        turn("w",
             text("{'input': 'error', 'id': %u},%s%s", id, id < COUNT ? text(settlement, id) : "",
                  text(step, id + 1)),
             "");
    }

    assert_json(driver_why("w", "[.waits[].doubt.check // empty]"), "['caught-unknown']");
    assert_json(driver_show("w", ".unknownOutcomes - .noteCount"), "1");
}

/* ---- a worker knows better ---- */

static void none_does_not_overrule_an_accepted_step(void **state)
{
    (void)state;
    first_step_fail("w", WORK(1, ""), accepted);
    turn("w", ERROR(1) SETTLE(1, "none") WORK(2, ""), "");
    assert_json(driver_why("w", "[.waits[].doubt.check // empty]"), "['caught-effect']");

    driver_start("fn", "done", "{}");
    first_step_fail("done", WORK(1, ""), accepted);
    turn("done", ERROR(1) SETTLE(1, "done") WORK(2, ""), "");
    assert_string_equal(running("done"), "work");
    assert_json(notes("done"), "[]");
}

static struct world_handout step_time_out(void)
{
    turn("w", START WORK(1, ONCE ", 'timeoutMs': 1000"), "");
    const struct world_handout step = assigned("w", 1);
    driver_advance_ms(1000);
    return step;
}

static void none_does_not_overrule_a_late_result(void **state)
{
    (void)state;
    assert_string_equal(report(step_time_out(), (struct msg_report){}), "STALE");
    turn("w", ERROR(1) SETTLE(1, "none") WORK(2, ""), "");
    assert_string_equal(running("w"), "");
    assert_json(notes("w"), "[null]");
}

static void a_later_result_revokes_none(void **state)
{
    (void)state;
    const struct world_handout step = step_time_out();
    turn("w", ERROR(1) SETTLE(1, "none") RETURN(1), "");
    assert_json(driver_show("w", "[.unknownOutcomes, .noteCount]"), "[1,1]");

    assert_string_equal(report(step, (struct msg_report){}), "STALE");
    assert_json(driver_show("w", "[.unknownOutcomes, .noteCount]"), "[1,null]");
}

/* ---- compensations and commits ---- */

static void doubt_compensate(const char *id, const char *step, const char *settlement)
{
    driver_start("fn", id, "{}");
    turn(id, START WORK(1, UNDOABLE), "");
    carry(id, 1, text(RESULT(1) "%s", step));
    fail_step(id, 2, lost);
    turn(id, text(ERROR(2) "%s" COMMAND("'compensate', 'id': 3"), settlement), "");
}

static void none_discards_the_compensation(void **state)
{
    (void)state;
    doubt_compensate("a", WORK(2, ", 'compensate': 'work', 'compensateUnknown': true"),
                     SETTLE(2, "none"));
    assert_string_equal(running("a"), "undo");

    doubt_compensate("b", WORK(2, ", 'compensate': 'work', 'compensateUnknown': true"),
                     SETTLE(2, "done"));
    assert_string_equal(running("b"), "work");

    doubt_compensate("c", WORK(2, UNDOABLE), SETTLE(2, "unknown"));
    driver_complete(); /* what is certain comes first */
    assert_incident("c", "find out, then settle it");
}

static void the_effect_decides_a_pending_commit(void **state)
{
    (void)state;
    doubt_compensate("none", WORK(2, COMMITS), SETTLE(2, "none"));
    assert_string_equal(running("none"), "undo");

    doubt_compensate("unknown", WORK(2, COMMITS), SETTLE(2, "unknown"));
    assert_string_equal(running("unknown"), "");
    assert_incident("unknown", "find out, then settle it");

    driver_start("fn", "done", "{}");
    first_step_fail("done", WORK(1, COMMITS), lost);
    turn("done", ERROR(1) SETTLE(1, "done") WORK(2, ""), "");
    control("done", CONTROL_CANCEL); /* which is too late for a run that has committed */
    assert_json(driver_show("done", "[.status, .cancelKept]"), "['running',true]");
    carry("done", 2, RESULT(2) RETURN(1));
    assert_json(driver_show("done", "[.status, .unknownSteps]"), "['completed',null]");
}

static void a_fork_repeats_the_settlement(void **state)
{
    (void)state;
    first_step_fail("w", WORK(1, UNDOABLE), lost);
    turn("w", ERROR(1) SETTLE(1, "none") COMMAND("'compensate', 'id': 2"), "");
    turn("w", RESULT(2) AFTER(3), "");

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("after"), .new_id = BYTES_INITIAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(running("copy"), "work");
}

/* ---- mistakes ---- */

static void turn_fails(const char *events, const char *cause)
{
    (void)report(assigned("w", 0), (struct msg_report){.turn = next_turn("w", events, "")});
    assert_incident("w", cause);
    control("w", CONTROL_RETRY);
}

static void a_malformed_or_early_settlement_is_rejected(void **state)
{
    (void)state;
    first_step_fail("w", WORK(1, ONCE), lost);
    turn_fails(SETTLE(1, "none") ERROR(1), "after its error has arrived");
    turn_fails(ERROR(1) SETTLE(2, "none"), "the ID of an earlier step");
    turn_fails(ERROR(1) SETTLE(1, "maybe"), "not 'maybe'");

    driven.level = LEVEL_OWN_SETTLEMENTS - 1;
    turn_fails(ERROR(1) SETTLE(1, "none"), "finish the upgrade");
    assert_json(notes("w"), "[null]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(each_effect_lets_the_next_write_start),
        FUNCTION_TEST(a_settlement_covers_only_its_own_step),
        FUNCTION_TEST(a_doubt_that_was_dealt_with_can_be_settled_later),
        FUNCTION_TEST(a_continuation_inherits_no_settled_failure),
        FUNCTION_TEST(a_loop_settles_more_steps_than_a_run_lists),
        FUNCTION_TEST(none_does_not_overrule_an_accepted_step),
        FUNCTION_TEST(none_does_not_overrule_a_late_result),
        FUNCTION_TEST(a_later_result_revokes_none),
        FUNCTION_TEST(none_discards_the_compensation),
        FUNCTION_TEST(the_effect_decides_a_pending_commit),
        FUNCTION_TEST(a_fork_repeats_the_settlement),
        FUNCTION_TEST(a_malformed_or_early_settlement_is_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
