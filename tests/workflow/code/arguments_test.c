/* An operator accepts the recorded arguments of a function whose replay computes others. */
#include "tests/workflow/code/function.h"

#define OFFER "[.waits[].choices[]? | select(.when == \"intended-change\").request]"

/* Returns the error for `count` operations, whose digests are the numbers from `first` on. */
static struct msg_fault changed(int first, int count)
{
    const char *changes = "";
    for (int i = first; i < first + count; i++)
        changes = text("%s{'digest': '%016d'},", changes, i);
    return (struct msg_fault){.is_final = true,
                              .effect = EFFECT_NONE,
                              .data.value = json(text("{'changedArguments': [%s]}", changes))};
}

static enum pawl_error arguments_accept(uint32_t incident)
{
    return driver_control("w", (struct msg_control){.act = CONTROL_RETRY,
                                                    .accepts_arguments = true,
                                                    .incident = incident});
}

static const char *accepted(const char *id)
{
    return driver_show(id, "[.acceptedArguments[]? | tonumber]");
}

static void only_the_changes_of_the_named_incident_are_accepted(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), RULES_2);
    complete("w", 1);
    fail_step("w", 0, changed(1, 1));
    assert_json(driver_why("w", OFFER), "[{'incident':1,'acceptArguments':true}]");

    control("w", CONTROL_RETRY);
    fail_step("w", 0, changed(2, 2));
    assert_int_equal(arguments_accept(1), PAWL_E_CONFLICT);
    assert_json(accepted("w"), "[]");

    assert_int_equal(arguments_accept(2), PAWL_OK);
    assert_json(accepted("w"), "[2,3]");
    assert_string_equal(offered("w"), "result 1");
}

static void forks_from_before_and_after_the_repair_inherit_it(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), RULES_2);
    carry("w", 1, RESULT(1) COMMAND("'step', 'id': 2, 'name': 'before', 'type': 'work'"));
    complete("w", 2);
    fail_step("w", 0, changed(1, 1));
    assert_int_equal(arguments_accept(0), PAWL_OK);
    turn("w", RESULT(2) COMMAND("'step', 'id': 3, 'name': 'after', 'type': 'work'"), "");

    static const char *const tasks[] = {"before", "after"};
    for (size_t i = 0; i < 2; i++) {
        const struct msg_control fork = {
            .act = CONTROL_FORK, .task = bytes_string(tasks[i]), .new_id = bytes_string(tasks[i])};
        assert_int_equal(driver_control("w", fork), PAWL_OK);
        assert_json(accepted(tasks[i]), "[1]");
    }
}

static void a_wide_function_gets_the_offer(void **state)
{
    (void)state;
    const char *events = START;
    for (int id = 1; id <= 40; id++)
        events = text("%s" COMMAND("'step', 'id': %d, 'type': 'work'"), events, id);
    turn("w", events, RULES_2);
    complete("w", 1);
    fail_step("w", 0, changed(1, 1));
    assert_json(driver_why("w", OFFER " | length"), "1");
}

static void an_inline_step_can_report_the_changes(void **state)
{
    (void)state;
    turn("w", START COMMAND("'step', 'id': 1"), RULES_2);
    fail_step("w", 1, changed(1, 1));
    turn("w", "", ", 'uncaught': 1");
    assert_json(driver_why("w", OFFER " | length"), "1");
    assert_int_equal(arguments_accept(0), PAWL_OK);
    assert_json(accepted("w"), "[1]");
}

static void other_incidents_have_nothing_to_accept(void **state)
{
    (void)state;
    turn("w", START WORK(1, "") WORK(2, ""), RULES_2);
    fail_step("w", 1, changed(1, 1));
    turn("w", "", ", 'uncaught': 1");
    complete("w", 2);
    fail_step("w", 0, (struct msg_fault){.is_final = true});

    assert_json(driver_why("w", OFFER), "[]");
    assert_int_equal(arguments_accept(0), PAWL_E_CONFLICT);
    assert_true(bytes_equal(driven.decision.reason.name, BYTES_LITERAL("no-changed-arguments")));
}

static void a_run_has_room_for_1024_changes(void **state)
{
    (void)state;
    for (int first = 0; first < 1024; first += 64) {
        fail_step("w", 0, changed(first, 64));
        assert_int_equal(arguments_accept(0), PAWL_OK);
    }
    fail_step("w", 0, changed(1023, 1));
    assert_int_equal(arguments_accept(0), PAWL_OK);
    fail_step("w", 0, changed(1024, 1));
    assert_int_equal(arguments_accept(0), PAWL_E_LIMIT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(only_the_changes_of_the_named_incident_are_accepted),
        FUNCTION_TEST(forks_from_before_and_after_the_repair_inherit_it),
        FUNCTION_TEST(a_wide_function_gets_the_offer),
        FUNCTION_TEST(an_inline_step_can_report_the_changes),
        FUNCTION_TEST(other_incidents_have_nothing_to_accept),
        FUNCTION_TEST(a_run_has_room_for_1024_changes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
