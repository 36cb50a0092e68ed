/* Used events, repeated waits and unfit messages in a function. */
#include <string.h>

#include "tests/workflow/code/function.h"

/* clang-format off */
#define LISTEN(more) \
    COMMAND("'listen', 'id': 1, 'type': 'approved', 'correlate': {'data.trip': 7}" more)
#define REPEATED \
    ", 'signals': ['go'], 'memo': {'repeatedWait': {'type': 'go', 'source': 'a.py:3'}}"
/* clang-format on */

#define STOPS(id, checks)                                                                          \
    assert_string_equal(driver_why(id, "[.waits[].doubt.check | values] | join(\" \")"),           \
                        "\"" checks "\"")

static void publish(const char *data)
{
    const struct msg_publish event = {.namespace_name = BYTES_INITIAL("test"),
                                      .event =
                                          json(text("{'type': 'approved', 'data': %s}", data))};
    assert_int_equal(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = event}),
                     PAWL_OK);
}

static void function_listen(const char *id, const char *events)
{
    driver_start("fn", id, "null");
    turn(id, events, "");
}

static void a_function_stops_at_a_used_event_unless_it_states_since(void **)
{
    function_listen("first", START LISTEN(""));
    publish("{'trip': 7}");
    assert_string_equal(offered("first"), "result 1");

    function_listen("any", START LISTEN(", 'since': 'any'"));
    assert_string_equal(offered("any"), "result 1");
    function_listen("run", START LISTEN(", 'since': 'run'"));
    assert_string_equal(offered("run"), "none");
    STOPS("run", "");

    function_listen("later", START LISTEN(""));
    STOPS("later", "used-event");
    assert_int_equal(driver_control("later", (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    assert_string_equal(offered("later"), "none");
    publish("{'trip': 7}");
    assert_string_equal(offered("later"), "result 1");
    assert_string_equal(offered("run"), "result 1");
}

static void a_continuation_never_sees_earlier_events(void **)
{
    publish("{'trip': 7}");
    turn("w", START COMMAND("'continue', 'value': 2"), "");
    turn("w", START LISTEN(", 'since': 'any'"), "");
    assert_string_equal(offered("w"), "none");
}

static void repetition_report(void)
{
    turn("w", START WORK(1, "") WORK(2, ""), REPEATED);
    STOPS("w", "repeated-wait");
    assert_incident("w", "'go' in 'a.py:3'");
    driver_signal("w", "{\"type\": \"go\"}");
    assert_string_equal(offered("w"), "none");
}

static void a_repeated_wait_stops_all_turns_until_it_is_accepted(void **)
{
    repetition_report();
    const struct msg_report carrying = {
        .outcome = REPORT_COMPLETED, .output = json("1"), .turn = next_turn("w", RESULT(1), "")};
    assert_string_equal(report(assigned("w", 1), carrying), "stale");
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}),
                     PAWL_E_CONFLICT);

    const struct msg_control accept = {
        .act = CONTROL_RETRY, .accepts_doubt = true, .accepts_always = true};
    assert_int_equal(driver_control("w", accept), PAWL_OK);
    assert_non_null(strstr(offered("w"), "signal go"));
    turn("w", RESULT(1) COMMAND("'step', 'id': 3, 'name': 'last', 'type': 'work'"), REPEATED);
    STOPS("w", "");

    control("w", CONTROL_TERMINATE);
    const struct msg_control fork = {.act = CONTROL_FORK, .task = BYTES_INITIAL("last")};
    assert_string_equal(driver_control("w", fork) == PAWL_OK ? "" : driven.decision.diag.text, "");
    STOPS("w", "");
}

static void a_cancel_reaches_a_function_that_has_repeated_a_wait(void **)
{
    repetition_report();
    control("w", CONTROL_CANCEL);
    STOPS("w", "");
    assert_string_equal(offered("w"), "cancel");
}

static void a_repeated_wait_during_a_turn_step_stops_after_that_step(void **)
{
    turn("w", START WORK(1, ""), ", 'signals': ['go']");
    driver_signal("w", "{\"type\": \"go\"}");
    const struct msg_report carrying = {.outcome = REPORT_COMPLETED,
                                        .output = json("1"),
                                        .turn = next_turn("w", RESULT(1), REPEATED)};
    assert_string_equal(report(assigned("w", 1), carrying), "accepted");

    const struct msg_report ending = {
        .outcome = REPORT_COMPLETED, .output = json("null"), .turn = next_turn("w", RETURN(1), "")};
    assert_string_equal(report(assigned("w", 0), ending), "stale");
    STOPS("w", "repeated-wait");

    const struct msg_control accept = {.act = CONTROL_RETRY, .accepts_doubt = true};
    assert_int_equal(driver_control("w", accept), PAWL_OK);
    assert_string_equal(offered("w"), "signal go");
}

static void unfit_messages_leave_the_run_unsettled(void **)
{
    turn("w", START RETURN(1), ", 'memo': {'unfitMessages': ['add', 7, 'add']}");
    assert_json(driver_show("w", "[.status, .noteCount, (.unknownSteps[] | .type, .cause)]"),
                "['completed',null,'add','unfit']");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(a_function_stops_at_a_used_event_unless_it_states_since),
        FUNCTION_TEST(a_continuation_never_sees_earlier_events),
        FUNCTION_TEST(a_repeated_wait_stops_all_turns_until_it_is_accepted),
        FUNCTION_TEST(a_cancel_reaches_a_function_that_has_repeated_a_wait),
        FUNCTION_TEST(a_repeated_wait_during_a_turn_step_stops_after_that_step),
        FUNCTION_TEST(unfit_messages_leave_the_run_unsettled),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
