/* A result that cannot be delivered calls an operator only if the step's effect matters. */
#include "proto/messages/peer_messages.h"
#include "proto/messages/remote_messages.h"
#include "tests/workflow/code/function.h"

#define ONCE_ONLY     ", 'atMostOnce': true"
#define HARMLESS      ", 'harmless': true"
#define UNDELIVERABLE COMMAND("'return', 'undeliverable': 'it is too large'")
#define AFTER(id)     COMMAND("'step', 'id': " #id ", 'name': 'after', 'type': 'work'")
#define LIMIT         ", metadata: { pawl: { runLimit: { key: .team, each: { running: 1 } } } }"
#define LIMITED_JOB                                                                                \
    DRIVER_HEAD("fn", "2.0.0", LIMIT)                                                              \
    "do: [ { function: { call: pawl.code, with: { mayFail: true } } } ]\n"

static const struct msg_fault undeliverable = {
    .title = BYTES_INITIAL(REPORT_UNDELIVERABLE), .is_final = true, .effect = EFFECT_DONE};

static void job_start(void)
{
    driver_deploy(FUNCTION("2.0.0", "mayFail: true"));
    driver_start("fn", "job", "{}");
}

static void result_lose(const char *id, const char *step)
{
    turn(id, text(START "%s", step), "");
    fail_step(id, 1, undeliverable);
}

static bool may_fail(const char *id)
{
    struct value_cursor inputs =
        value_cursor_of(value_map_part(assigned(id, 0).handout.input, BYTES_LITERAL("inputs")));
    struct value_head head;
    struct bytes first;
    assert_int_equal(value_next(&inputs, &head), PAWL_OK);
    assert_int_equal(value_take(&inputs, &first), PAWL_OK);
    return value_map_is_true(first, BYTES_LITERAL("mayFail"));
}

static void a_job_fails_compensates_and_frees_its_slot(void **state)
{
    (void)state;
    driver_deploy(LIMITED_JOB);
    driver_start("fn", "first", "{\"team\": \"a\"}");
    driver_start("fn", "second", "{\"team\": \"a\"}");
    turn("first", START WORK(1, UNDOABLE), "");
    carry("first", 1, RESULT(1) WORK(2, ""));
    fail_step("first", 2, undeliverable);
    assert_true(may_fail("first"));

    turn("first", ERROR(2) COMMAND("'fail'"), "");
    assert_string_equal(running("first"), "undo");
    assert_string_equal(offered("second"), "none");

    driver_complete();
    assert_json(driver_show("first", "[.status, .unknownSteps[].note]"), "['faulted','harmless']");
    assert_string_equal(offered("second"), "start");
}

static void a_job_catches_the_error_and_writes_on(void **state)
{
    (void)state;
    job_start();
    result_lose("job", WORK(1, ""));
    assert_true(may_fail("job"));

    turn("job", ERROR(1) WORK(2, ONCE_ONLY), "");
    carry("job", 2, RESULT(2) RETURN(1));
    assert_json(driver_show("job", "[.status, .unknownSteps[].note]"), "['completed','harmless']");
}

static void a_step_whose_effect_matters_keeps_its_rules(void **state)
{
    (void)state;
    static const char *const steps[] = {WORK(1, ONCE_ONLY), WORK(1, UNDOABLE),
                                        WORK(1, ", 'commit': 'workflow'")};
    job_start();
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        const char *id = text("job-%zu", i);
        driver_start("fn", id, "{}");
        result_lose(id, steps[i]);
        assert_false(may_fail(id));
        assert_json(driver_show(id, "[.unknownSteps[].note]"), "[null]");
    }
}

static void a_compensation_that_needs_no_result_reverses_the_step(void **state)
{
    (void)state;
    job_start();
    result_lose("job", WORK(1, UNDOABLE ", 'compensateUnknown': true"));
    assert_true(may_fail("job"));

    turn("job", ERROR(1) COMMAND("'fail'"), "");
    assert_string_equal(running("job"), "undo");
    driver_complete();
    assert_json(driver_show("job", "[.status, .unknownSteps]"), "['faulted',null]");
}

static void a_late_undeliverable_result_leaves_a_note(void **state)
{
    (void)state;
    job_start();
    turn("job", START WORK(1, ""), "");
    const struct world_handout step = assigned("job", 1);
    control("job", CONTROL_TERMINATE);

    (void)report(step, (struct msg_report){.outcome = REPORT_FAILED, .fault = undeliverable});
    assert_json(driver_show("job", "[.unknownSteps[] | .note, .lateReport.effect]"),
                "['harmless','done']");
}

static void a_harmless_step_is_retried_without_consent(void **state)
{
    (void)state;
    result_lose("w", WORK(1, HARMLESS));
    turn("w", "", ", 'uncaught': 1");
    assert_json(driver_why("w", "[.waits[0].choices[].operation]"), "['retry','settle','cancel']");
    control("w", CONTROL_RETRY);
    carry("w", 1, RESULT(1) AFTER(2));

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("after"), .new_id = BYTES_INITIAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);

    driver_start("fn", "write", "{}");
    result_lose("write", WORK(1, ""));
    turn("write", "", ", 'uncaught': 1");
    assert_json(driver_why("write", "[.waits[0].choices[].operation]"), "['settle','cancel']");
    assert_int_equal(driver_control("write", (struct msg_control){.act = CONTROL_RETRY}),
                     PAWL_E_CONFLICT);
}

static void nothing_changes_until_the_upgrade_is_final(void **state)
{
    (void)state;
    driven.level = LEVEL_LOST_RESULTS - 1;
    job_start();
    result_lose("job", WORK(1, ""));
    assert_false(may_fail("job"));

    (void)report(assigned("job", 0),
                 (struct msg_report){.turn = next_turn("job", ERROR(1) UNDELIVERABLE, "")});
    assert_incident("job", "it is too large, and retry");
}

/* ---- the function's own output ---- */

static void a_job_fails_for_its_output_and_keeps_what_it_has_committed(void **state)
{
    (void)state;
    job_start();
    turn("job", START WORK(1, UNDOABLE), "");
    carry("job", 1, RESULT(1) COMMAND("'commit'") UNDELIVERABLE);
    assert_json(driver_show("job", "[.status, .fault.title, .fault.detail]"),
                "['faulted','" REPORT_UNDELIVERABLE "','it is too large']");
}

static void a_job_fails_for_an_output_beyond_the_quota(void **state)
{
    (void)state;
    const struct command quota = {.kind = CMD_QUOTA,
                                  .quota = {BYTES_LITERAL("test"), json("{'payload': 64}")}};
    job_start();
    assert_int_equal(driver_decide(quota), PAWL_OK);

    turn("job", text(START COMMAND("'return', 'value': '%070d'"), 0), "");
    assert_json(driver_show("job", "[.status, (.fault.detail | test(\"quota\"))]"),
                "['faulted',true]");
}

static void a_job_fails_for_its_attributes_and_another_function_stops(void **)
{
    const char *events =
        text(RESULT(1) COMMAND("'attributes', 'values': {'title': '%05000d'}") WORK(2, ""), 0);
    job_start();
    assert_true(may_fail("job") && !may_fail("w"));
    turn("job", START WORK(1, UNDOABLE), "");
    carry("job", 1, events);
    assert_string_equal(running("job"), "undo");
    driver_complete();
    assert_json(driver_show("job", "[.status, (.fault.detail | test(\"attributes\"))]"),
                "['faulted',true]");

    const char *first = text(START "%s", events + sizeof RESULT(1) - 1);
    const struct msg_report taken = {.outcome = REPORT_COMPLETED,
                                     .turn = next_turn("w", first, "")};
    (void)report(assigned("w", 0), taken);
    assert_incident("w", "attributes");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_job_fails_compensates_and_frees_its_slot),
        FUNCTION_TEST(a_job_catches_the_error_and_writes_on),
        FUNCTION_TEST(a_step_whose_effect_matters_keeps_its_rules),
        FUNCTION_TEST(a_compensation_that_needs_no_result_reverses_the_step),
        FUNCTION_TEST(a_late_undeliverable_result_leaves_a_note),
        FUNCTION_TEST(a_harmless_step_is_retried_without_consent),
        FUNCTION_TEST(nothing_changes_until_the_upgrade_is_final),
        FUNCTION_TEST(a_job_fails_for_its_output_and_keeps_what_it_has_committed),
        FUNCTION_TEST(a_job_fails_for_an_output_beyond_the_quota),
        FUNCTION_TEST(a_job_fails_for_its_attributes_and_another_function_stops),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
