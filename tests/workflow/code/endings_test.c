/* A function that ends too early stops, and a job that fails compensates. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/code/function.h"

#define CANCEL(id) COMMAND("'cancel', 'id': " #id)
#define CHILD(id)  COMMAND("'child', 'id': " #id ", 'workflow': 'fn'")
#define AT(line)   ", 'source': 'app.py:" #line "'"
#define FAILURE    COMMAND("'fail', 'error': {'status': 400}")

static const struct msg_fault rejected = {.status = 400, .is_final = true, .effect = EFFECT_NONE};

static const char *status(const char *id)
{
    return driver_show(id, ".status");
}

static void assert_stopped(const char *id, const char *check)
{
    assert_json(driver_why(id, "[.waits[].doubt.check // empty]"), text("['%s']", check));
}

static void turn_stops(const char *id, const char *events, const char *check)
{
    const struct msg_report outcome = {.turn = next_turn(id, events, "")};
    assert_string_equal(report(assigned(id, 0), outcome), "stale");
    assert_stopped(id, check);
}

static void answer(const char *id, bool is_always)
{
    const struct msg_control retry = {
        .act = CONTROL_RETRY, .accepts_doubt = true, .accepts_always = is_always};
    assert_int_equal(driver_control(id, retry), PAWL_OK);
}

/* ---- dropped work ---- */

static void corrected_code_continues_the_run(void **state)
{
    (void)state;
    turn_stops("w", START WORK(1, AT(4)) WORK(2, AT(4)) RETURN(1), "dropped-work");
    assert_incident("w", "'app.py:4', for 'w'");
    assert_string_equal(running("w"), "");
    assert_json(driver_why("w", "[.waits[0].choices[].when][:3]"),
                "['corrected-code','right-value','always-right']");

    control("w", CONTROL_RETRY);
    turn_stops("w", START WORK(1, AT(4)) RETURN(1), "dropped-work");
    control("w", CONTROL_RETRY);
    turn("w", START WORK(1, AT(4)), "");
    carry("w", 1, RESULT(1) RETURN(1));
    assert_json(status("w"), "'completed'");
}

static void an_answer_covers_one_line(void **state)
{
    (void)state;
    const char *events = START WORK(1, AT(4)) WORK(2, AT(4)) WORK(3, AT(5)) RETURN(1);
    turn_stops("w", events, "dropped-work");
    answer("w", false);
    turn_stops("w", events, "dropped-work");
    assert_incident("w", "app.py:5");
    answer("w", true);
    turn("w", events, "");
    assert_json(driver_show("w", "[.status, .unknownSteps[].cause]"), "['completed','dropped']");

    driver_start("fn", "second", "{}");
    turn("second", START WORK(1, AT(5)) RETURN(1), "");
    driver_start("fn", "third", "{}");
    turn_stops("third", events, "dropped-work");
}

static void it_does_not_matter_how_far_the_work_has_got(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), "");
    const struct msg_report carrier = {.turn = next_turn("w", RESULT(1) RETURN(1), "")};
    assert_string_equal(report(assigned("w", 1), carrier), "stale");
    assert_stopped("w", "dropped-work");
    assert_string_equal(running("w"), "work");

    complete("w", 2);
    control("w", CONTROL_RETRY);
    turn_stops("w", RESULT(1) RETURN(1), "dropped-work");
}

static void children_compensations_and_continuations_stop_too(void **state)
{
    (void)state;
    static const char *const endings[] = {
        START CHILD(1) RETURN(1),
        START COMMAND("'compensate', 'id': 1") RETURN(1),
        START WORK(1, "") COMMAND("'continue'"),
        START WORK(1, ", 'harmless': true") WORK(2, "") CANCEL(2) WORK(3, "") RETURN(1),
    };
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++) {
        turn_stops("w", endings[i], "dropped-work");
        control("w", CONTROL_RETRY);
    }
}

static void waits_reads_and_harmless_or_cancelled_work_pass(void **state)
{
    (void)state;
    static const char *const passing[] = {
        WORK(1, ", 'harmless': true"),
        WORK(1, UNDOABLE) CHILD(2) CANCEL(1) CANCEL(2),
        COMMAND("'step', 'id': 1, 'type': 'api.grid', 'arguments': {'method': 'get', 'path': '/'}"),
        COMMAND("'sleep', 'id': 1, 'until': 0") COMMAND("'listen', 'id': 2, 'type': 'paid'"),
        COMMAND("'signal', 'id': 1, 'workflowId': 'w', 'type': 'go'"),
    };
    for (size_t i = 0; i < sizeof passing / sizeof *passing; i++) {
        const char *id = text("run%zu", i);
        driver_start("fn", id, "{}");
        turn(id, text(START "%s" RETURN(1), passing[i]), "");
        assert_json(status(id), "'completed'");
    }
}

static void an_unread_error_stops_the_run(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), "");
    complete("w", 1);
    fail_step("w", 2, rejected);
    turn_stops("w", RESULT(1) RETURN(1), "unread-error");

    control("w", CONTROL_RETRY);
    turn_stops("w", RESULT(1) ERROR(2) COMMAND("'return', 'unread': 'mail'"), "unread-error");
    assert_incident("w", "'mail'");
}

static void a_cancel_compensates_a_stopped_run(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    complete("w", 1);
    turn_stops("w", RESULT(1) WORK(2, "") RETURN(1), "dropped-work");

    control("w", CONTROL_CANCEL);
    turn("w", CANCELLED CANCEL(1) RETURN(1), "");
    assert_string_equal(running("w"), "undo");
}

static void a_fork_repeats_the_incident_and_its_repair(void **state)
{
    (void)state;
    turn_stops("w", START WORK(1, "") RETURN(1), "dropped-work");
    answer("w", false);
    turn("w", START WORK(1, ""), "");
    carry("w", 1, RESULT(1) COMMAND("'step', 'id': 2, 'name': 'after', 'type': 'work'"));

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("after"), .new_id = BYTES_INITIAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(running("copy"), "work");
}

static void an_upgrade_that_is_not_final_only_warns(void **state)
{
    (void)state;
    driven.level = LEVEL_DOUBTS - 1;
    turn("w", START WORK(1, "") RETURN(1), "");
    assert_json(status("w"), "'completed'");
    assert_json(driver_history("w", "any(.events[].warning | values; test(\"outcome\"))"), "true");
}

/* ---- a job that fails ---- */

static void charged_job_fail(void)
{
    driver_deploy(FUNCTION("2.0.0", "mayFail: true"));
    driver_start("fn", "job", "{}");
    turn("job", START WORK(1, UNDOABLE), "");
    carry("job", 1, RESULT(1) WORK(2, "") COMMAND("'sleep', 'id': 3, 'until': 4000000000000"));
    fail_step("job", 2, rejected);
    turn("job", ERROR(2) FAILURE, "");
}

static void a_failed_job_compensates_and_is_settled(void **state)
{
    (void)state;
    charged_job_fail();
    assert_string_equal(running("job"), "undo");

    driver_complete();
    assert_json(driver_show("job", "[.status, .fault.status, .unknownSteps]"),
                "['faulted',400,null]");
}

static void a_job_keeps_its_work_until_the_upgrade_is_final(void **state)
{
    (void)state;
    driven.level = LEVEL_JOBS_REFUND - 1;
    charged_job_fail();
    assert_json(status("job"), "'faulted'");
}

static void another_function_leaves_the_compensation_to_an_operator(void **state)
{
    (void)state;
    turn("w", START WORK(1, UNDOABLE), "");
    carry("w", 1, RESULT(1) FAILURE);
    assert_json(status("w"), "'faulted'");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(corrected_code_continues_the_run),
        FUNCTION_TEST(an_answer_covers_one_line),
        FUNCTION_TEST(it_does_not_matter_how_far_the_work_has_got),
        FUNCTION_TEST(children_compensations_and_continuations_stop_too),
        FUNCTION_TEST(waits_reads_and_harmless_or_cancelled_work_pass),
        FUNCTION_TEST(an_unread_error_stops_the_run),
        FUNCTION_TEST(a_cancel_compensates_a_stopped_run),
        FUNCTION_TEST(a_fork_repeats_the_incident_and_its_repair),
        FUNCTION_TEST(an_upgrade_that_is_not_final_only_warns),
        FUNCTION_TEST(a_failed_job_compensates_and_is_settled),
        FUNCTION_TEST(a_job_keeps_its_work_until_the_upgrade_is_final),
        FUNCTION_TEST(another_function_leaves_the_compensation_to_an_operator),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
