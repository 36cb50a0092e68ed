/* Which version and input a run of a function gets, and whether a signal with start may reuse its
 * ID. */
#include "tests/workflow/code/function.h"

static enum pawl_error migrate(const char *id, const char *version)
{
    return driver_control(
        id, (struct msg_control){.act = CONTROL_MIGRATE, .version = bytes_string(version)});
}

static void assert_completes_as(const char *id, const char *version)
{
    assert_string_equal(running(id), text("fn:%s", version));
    turn(id, START RETURN(1), "");
    assert_json(driver_show(id, "[.status, .version]"), text("['completed','%s']", version));
}

static void a_continuation_returns_from_a_version_without_a_worker(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("3.0.0", ""));
    turn("w", START COMMAND("'continue', 'value': 2"), ", 'state': 7");
    driver_signal("w", "{\"type\": \"add\"}");
    assert_string_equal(running("w"), "");

    assert_int_equal(migrate("w", "1.0.0"), PAWL_OK);
    assert_null(world_first(&driven, TABLE_READY));
    assert_json(driver_show("w", "[.input, .state]"), "[2,7]");
    turn("w", START, ", 'signals': ['add']");
    assert_string_equal(offered("w"), "signal add");
    assert_int_equal(migrate("w", "3.0.0"), PAWL_E_CONFLICT);
}

static void a_turn_of_the_previous_version_is_not_recorded(void **state)
{
    (void)state;
    const struct world_handout old = assigned("w", 0);
    driver_deploy(FUNCTION("2.0.0", ""));
    assert_int_equal(migrate("w", "2.0.0"), PAWL_OK);

    const struct msg_report late = {.outcome = REPORT_COMPLETED,
                                    .turn = next_turn("w", START WORK(1, ""), "")};
    assert_string_not_equal(report(old, late), "accepted");
    assert_completes_as("w", "2.0.0");
    assert_json(driver_show("w", ".unknownOutcomes | length"), "0");
}

static void a_migration_resolves_the_incident_of_the_first_turn(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", ""));
    fail_step("w", 0, (struct msg_fault){.status = 400, .detail = BYTES_INITIAL("a typo")});
    assert_incident("w", "a typo");

    assert_int_equal(migrate("w", "2.0.0"), PAWL_OK);
    assert_completes_as("w", "2.0.0");
}

static enum pawl_error input_set(const char *id, const char *input)
{
    return driver_control(id, (struct msg_control){.act = CONTROL_SET, .input = json(input)});
}

static void assert_starts_with(const char *id, const char *input)
{
    assert_json(driver_show(id, "[.steps[] | select(.state == \"out\").input.inputs[].value]"),
                text("[%s]", input));
}

static void set_corrects_the_input_before_the_first_turn(void **state)
{
    (void)state;
    assert_int_equal(input_set("w", "{'n': 2}"), PAWL_E_CONFLICT); /* a worker has the old one */
    fail_step("w", 0, (struct msg_fault){.status = 400});
    assert_int_equal(input_set("w", "{'n': 2}"), PAWL_OK);
    assert_int_equal(input_set("w", "{'value': 3}"), PAWL_OK);
    control("w", CONTROL_RETRY);
    assert_starts_with("w", "{'n':2,'value':3}");

    turn("w", START WORK(1, ""), "");
    const struct msg_control fork = {.act = CONTROL_FORK,
                                     .task =
                                         bytes_string(text("%u", assigned("w", 1).handout.step)),
                                     .new_id = BYTES_INITIAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_string_equal(running("copy"), "work");
}

static void set_corrects_the_input_of_a_run_that_waits_for_a_worker(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", ""));
    driver_deploy(FUNCTION("3.0.0", ""));
    assert_int_equal(migrate("w", "3.0.0"), PAWL_OK);
    assert_int_equal(input_set("w", "7"), PAWL_OK);
    assert_int_equal(migrate("w", "2.0.0"), PAWL_OK);
    assert_starts_with("w", "7");
}

static void set_rejects_the_input_of_a_function_that_has_run(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), "");
    fail_step("w", 1, (struct msg_fault){.status = 400});
    fail_step("w", 0, (struct msg_fault){.status = 400});

    assert_int_equal(input_set("w", "{'n': 2}"), PAWL_E_CONFLICT);
    assert_non_null(strstr(driven.decision.diag.text, "has already run with its input"));
}

static void a_paused_run_stays_paused(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", ""));
    driver_deploy(FUNCTION("3.0.0", ""));
    control("w", CONTROL_PAUSE);
    assert_int_equal(migrate("w", "3.0.0"), PAWL_OK);
    assert_int_equal(migrate("w", "2.0.0"), PAWL_OK);
    assert_string_equal(running("w"), "");

    control("w", CONTROL_RESUME);
    assert_completes_as("w", "2.0.0");
}

static void a_migrated_run_can_be_forked(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", ""));
    assert_int_equal(migrate("w", "2.0.0"), PAWL_OK);
    turn("w", START WORK(1, ""), "");

    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_INITIAL("3"), .new_id = BYTES_INITIAL("copy")};
    if (driver_control("w", fork) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
    assert_string_equal(running("copy"), "work");
    assert_json(driver_show("copy", ".version"), "'2.0.0'");
}

static void a_migration_needs_two_functions(void **state)
{
    (void)state;
    driver_deploy(FUNCTION("2.0.0", ""));
    driver_deploy(DRIVER_HEAD("fn", "3.0.0", "") "do: [ { function: { wait: PT1H } } ]");
    driver_start("fn", "yaml", "null");
    assert_int_equal(migrate("w", "3.0.0"), PAWL_E_CONFLICT);
    assert_int_equal(migrate("yaml", "1.0.0"), PAWL_E_CONFLICT);
}

static enum pawl_error update_with_start(const char *id, uint8_t on_reuse)
{
    const struct msg_publish signal = {.namespace_name = BYTES_INITIAL("test"),
                                       .workflow_id = bytes_string(id),
                                       .is_for_run = true,
                                       .event = json("{'type': 'add'}"),
                                       .wants_reply = true,
                                       .definition = BYTES_INITIAL("fn"),
                                       .on_reuse = on_reuse};
    return driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal});
}

static void a_signal_with_start_obeys_its_reuse_policy(void **state)
{
    (void)state;
    assert_int_equal(update_with_start("new", ON_REUSE_REJECT), PAWL_OK);
    control("new", CONTROL_TERMINATE);
    assert_int_equal(update_with_start("new", ON_REUSE_REJECT), PAWL_E_EXISTS);
    assert_int_equal(update_with_start("new", ON_REUSE_ALLOW_IF_FAILED), PAWL_OK);

    assert_completes_as("w", "1.0.0");
    assert_int_equal(update_with_start("w", ON_REUSE_ALLOW_IF_FAILED), PAWL_E_EXISTS);
    assert_int_equal(update_with_start("w", ON_REUSE_ALLOW), PAWL_OK);
}

static void an_unconsumed_signal_with_a_policy_starts_no_second_run(void **state)
{
    (void)state;
    assert_int_equal(update_with_start("w", ON_REUSE_REJECT), PAWL_OK);
    assert_int_equal(update_with_start("w", ON_REUSE_ALLOW_IF_FAILED), PAWL_OK);
    assert_completes_as("w", "1.0.0");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_continuation_returns_from_a_version_without_a_worker),
        FUNCTION_TEST(a_turn_of_the_previous_version_is_not_recorded),
        FUNCTION_TEST(a_migration_resolves_the_incident_of_the_first_turn),
        FUNCTION_TEST(set_corrects_the_input_before_the_first_turn),
        FUNCTION_TEST(set_corrects_the_input_of_a_run_that_waits_for_a_worker),
        FUNCTION_TEST(set_rejects_the_input_of_a_function_that_has_run),
        FUNCTION_TEST(a_paused_run_stays_paused),
        FUNCTION_TEST(a_migrated_run_can_be_forked),
        FUNCTION_TEST(a_migration_needs_two_functions),
        FUNCTION_TEST(a_signal_with_start_obeys_its_reuse_policy),
        FUNCTION_TEST(an_unconsumed_signal_with_a_policy_starts_no_second_run),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
