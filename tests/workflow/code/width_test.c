/* Rules 2: a function with many operations, a large state, or children with chosen IDs. */
#include "tests/workflow/code/function.h"

#define CHILD(id, options) COMMAND("'child', 'id': " #id ", 'workflow': 'fn'" options)
#define NAMED              ", 'workflowId': 'kid'"
#define DETACHED           ", 'detach': true"

static uint32_t last_id;

static void wide_start(void)
{
    last_id = 0;
    turn("w", START, RULES_2 ", 'more': true");
}

/* Issues `count` equal commands, and leaves the function a turn step. */
static void commands_issue(uint32_t count, const char *members)
{
    while (count > 0) {
        struct buffer events = {0};
        for (uint32_t i = 0; i < 512 && count > 0; i++, count--) {
            const char *event = text("{'id': %u, 'command': %s},", ++last_id, members);
            buffer_append(&events, event, strlen(event));
        }
        turn("w", arena_string(&driven.lasting, buffer_bytes(&events)), ", 'more': true");
        buffer_done(&events);
    }
}

static const char *sleep_for(uint64_t ms)
{
    return text("'sleep', 'until': %llu", (unsigned long long)driven.now_us / 1000 + ms);
}

static void an_early_sleep_overtakes_a_thousand_others(void **state)
{
    (void)state;
    wide_start();
    commands_issue(1000, sleep_for(9000));
    turn("w", text("{'id': 1001, 'command': %s},", sleep_for(100)), "");
    driver_advance_ms(100);
    assert_string_equal(offered("w"), "result 1001");
}

static void a_step_does_not_wait_behind_children_or_listens(void **state)
{
    (void)state;
    wide_start();
    commands_issue(70, "'child', 'workflow': 'fn'");
    commands_issue(1, "'child', 'workflow': 'fn'" NAMED);
    commands_issue(260, "'listen', 'type': 'news'");
    turn("w", WORK(400, ""), "");
    assert_string_equal(offered("kid"), "start");
    complete("w", 400);
    turn_end_early("w", RESULT(400) RETURN(1));
    assert_json(driver_show("kid", ".status"), "'cancelled'");
}

static void a_signal_just_before_the_return_is_sent(void **state)
{
    (void)state;
    driver_start("fn", "other", "1");
    turn("other", START, ", 'signals': ['a']");
    turn("w", START COMMAND("'signal', 'id': 1, 'workflowId': 'other', 'type': 'a'") RETURN(1),
         RULES_2);
    assert_string_equal(offered("other"), "signal a");
    assert_json(driver_show("w", "[.status, .unknownOutcomes]"), "['completed',null]");
}

static void an_oversized_state_is_replaced_by_its_size(void **state)
{
    (void)state;
    const char *shown = "[.state, .oversizedState]";
    turn("w", START, RULES_2 ", 'more': true, 'state': 1");
    turn("w", COMMAND("'commit'"), text(", 'more': true, 'state': '%20000s'", ""));
    assert_json(driver_show("w", shown), "[null,20003]");
    turn("w", COMMAND("'continue'"), ", 'oversizedState': 5000000");
    assert_json(driver_show("w", shown), "[null,5000000]");
    turn("w", START, ", 'state': 2");
    assert_json(driver_show("w", shown), "[2,null]");
}

/* ---- chosen IDs ---- */

static void an_id_that_is_in_use_fails_the_operation(void **state)
{
    (void)state;
    turn("w", START CHILD(1, NAMED DETACHED) CHILD(2, NAMED DETACHED), RULES_2);
    const char *values = "[.steps[] | select(.state == \"out\")][-1].input.inputs | "
                         "map(.value.workflowId // .error.status)";
    assert_json(driver_show("w", values), "['kid',409]");
    turn("w", RESULT(1) ERROR(2) CHILD(3, NAMED), "");
    assert_json(driver_show("w", values), "[409]");
    turn("w", ERROR(3) CHILD(4, NAMED DETACHED), "");
    assert_json(driver_show("w", values), "[409]");

    control("w", CONTROL_TERMINATE);
    assert_string_equal(offered("kid"), "start");
}

static void a_parent_compensates_its_child_after_a_continuation_and_a_reuse(void **state)
{
    (void)state;
    turn("w", START CHILD(1, NAMED), RULES_2);
    const char *generated = text("%.36s", driver_show("w", ".steps[-1].workflow") + 1);
    turn("kid", START COMMAND("'continue'"), RULES_2);
    assert_json(driver_show(generated, "[.workflowId, .continuedAs]"), "['kid',null]");
    turn("kid", START WORK(1, UNDOABLE), RULES_2);
    carry("kid", 1, RESULT(1) RETURN(1));

    driver_advance_ms(2 * REQUEST_HORIZON_MS);
    driver_start("fn", "kid", "1");
    turn("w", RESULT(1) COMMAND("'compensate', 'id': 2"), "");
    assert_string_equal(running(generated), "undo");
    driver_complete();
    assert_string_equal(offered("w"), "result 2");
    assert_string_equal(offered("kid"), "start");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(an_early_sleep_overtakes_a_thousand_others),
        FUNCTION_TEST(a_step_does_not_wait_behind_children_or_listens),
        FUNCTION_TEST(a_signal_just_before_the_return_is_sent),
        FUNCTION_TEST(an_oversized_state_is_replaced_by_its_size),
        FUNCTION_TEST(an_id_that_is_in_use_fails_the_operation),
        FUNCTION_TEST(a_parent_compensates_its_child_after_a_continuation_and_a_reuse),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
