/* The incident about a doubtful value, and its repairs. */
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"

/* Lint cannot know the members of an input or a result. */
#define DOUBTFUL      "'$workflow.input.amount > 1'"
#define CHECKED(name) TASK(name, "call: work, if: " DOUBTFUL)
#define CATCH_ALL     "do: [ " NOTICE("caught") " ]"
#define STOPPED()     INCIDENTS("doubtful-value")
#define ACCEPT(...)   ACCEPTED(CONTROL_RETRY, .accepts_doubt = true, __VA_ARGS__)

static void start(const char *source)
{
    steps_start_with(source, "{ \"amount\": \"5\", \"text\": \"a?b\" }");
}

static void no_catch_and_no_timeout_sees_it(void **state)
{
    (void)state;
    start(PLAIN DO(
        GUARD(TASK("slow", "timeout: { after: PT1S }, do: [ " CHECKED("a") " ]"), CATCH_ALL)));
    driver_advance_ms(5000);
    STOPPED();
    DISPATCHED("");
    REJECTED("would stop again", CONTROL_RETRY);
    assert_string_equal(driver_why("w", ".waits[0] | [.doubt.check, .doubt.fix, (.choices[] | "
                                        "select(.request.accept).when)] | join(\"; \")"),
                        "\"mixed-types; ($workflow.input.amount | tonumber) > 1; right-value; "
                        "always-right\"");

    ACCEPT(.incident = 1);
    DISPATCHED("a");
    driver_advance_ms(1100); /* the timeout has restarted */
    DISPATCHED("caught");
}

/* `kid` stops with a doubt, or with an uncaught error. So does the first branch of each fork. */
#define ENDERS(stop)                                                                               \
    {SAFE_HEAD("kid", "1.0.0") DO(stop),                                                           \
     SAFE DO(GUARD(TASK("kid", "run: { workflow: { namespace: test, name: kid, "                   \
                               "version: latest, input: { amount: '5', text: a } } }, "            \
                               "timeout: { after: PT1S }"),                                        \
                   CATCH_ALL)),                                                                    \
     SAFE DO(RACE(stop TASK("nap", "wait: PT1S")) WORK("caught")),                                 \
     SAFE DO(GUARD(FORK(stop BLOCK("other", TASK("nap", "wait: PT1S") RAISE)),                     \
                   "errors: { with: { type: 'https://example.com/no' } }, " CATCH_ALL))}

static void a_parent_or_a_sibling_ends_it_like_any_incident(void **state)
{
    static const char *const sources[][4] = {
        ENDERS(CHECKED("a")),
        ENDERS(TASK("a", "call: work, if: '($workflow.input.text | tonumber) > 1'"))};

    for (size_t i = 0; i < sizeof sources / sizeof *sources; i++) {
        (void)driver_teardown(NULL);
        assert_int_equal(driver_setup(NULL), 0);
        driver_deploy(sources[i][0]);
        start(sources[i][1 + steps_position(state)]);
        driver_advance_ms(500);
        DISPATCHED("");

        driver_advance_ms(1000);
        DISPATCHED("caught");
        INCIDENTS("");
    }
}

static void giving_up_fails_the_run_past_its_catch(void **state)
{
    (void)state;
    start(PLAIN DO(GUARD(CHECKED("a"), CATCH_ALL)));
    ACCEPTED(CONTROL_GIVE_UP);
    STATUS("faulted");
    DISPATCHED("");

    ACCEPTED(CONTROL_RETRY);
    ACCEPT();
    DISPATCHED("a");
}

static void a_migration_corrects_it(void **state)
{
    (void)state;
    start(SAFE DO(CHECKED("a")));
    driver_deploy(SAFE_HEAD("w", "2.0.0") DO(
        TASK("a", "call: work, if: '($workflow.input.amount | tonumber) > 10'") WORK("b")));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    ACCEPTED(CONTROL_RETRY);
    DISPATCHED("b~1");
}

static void always_covers_one_task_of_one_version(void **state)
{
    (void)state;
    start(
        PLAIN DO(TASK("each", "for: { in: '[1, 2, 3]' }, do: [ " CHECKED("a") " ]") CHECKED("b")));
    ACCEPT();
    step_complete("/a/");
    STOPPED(); /* the second item */

    assert_int_equal(CONTROL(CONTROL_RETRY, .accepts_always = true), PAWL_E_INVALID);
    ACCEPT(.accepts_always = true);
    assert_non_null(world_first(&driven, TABLE_BATCH_OPEN));
    step_complete("/a/");
    step_complete("/a/");
    DISPATCHED("a a a");
    STOPPED();

    driver_start("w", "later", "{ \"amount\": \"5\" }");
    DISPATCHED("a");
    driver_deploy(DRIVER_HEAD("w", "2.0.0", "")
                      DO(TASK("each", "for: { in: '[1]' }, do: [ " CHECKED("a") " ]")));
    driver_start("w", "newer", "{ \"amount\": \"5\" }");
    DISPATCHED("");
}

static void always_covers_only_the_path_that_was_shown(void **state)
{
    (void)state;
    start(PLAIN DO(
        TASK("a", "call: api.crm, with: { method: post, body: '${ { note, amount } }' }")));
    ACCEPT(.accepts_always = true);
    INCIDENTS("");

    driver_start("w", "same", "{ \"amount\": 1 }");
    assert_string_equal(driver_why("same", "any(.waits[]; .doubt)"), "false");
    driver_start("w", "other", "{}");
    assert_string_equal(driver_why("other", ".waits[0].doubt.subject"), "\"amount\"");
}

static void a_question_mark_in_a_url_is_accepted_only_once(void **state)
{
    (void)state;
    start(PLAIN DO(TASK("a", "call: api.crm, with: { method: get, path: '/a/${ .text }' }")));
    REJECTED("only for one run", CONTROL_RETRY, .accepts_doubt = true, .accepts_always = true);
    ACCEPT();
    INCIDENTS("");
    REJECTED("no open incident", CONTROL_RETRY, .accepts_doubt = true);
}

#define DOUBTED_SAGA                                                                               \
    TASK("a", "call: work, output: { as: " DOUBTFUL " }, metadata: { pawl: { compensate: "         \
              "{ call: undo, with: { was: '${ $output }' } } } }")

static void a_cancel_compensates_a_step_with_a_doubtful_output(void **state)
{
    (void)state;
    start(SAFE DO(DOUBTED_SAGA));
    step_complete("/a/");
    ACCEPTED(CONTROL_CANCEL);
    STOPPED(); /* the compensation reads that output */
    SAYS("the compensation of 'a'");

    ACCEPT();
    DISPATCHED("a -a");
}

static void an_accepted_output_needs_no_second_answer(void **state)
{
    (void)state;
    start(SAFE DO(DOUBTED_SAGA COMPENSATE));
    step_complete("/a/");
    ACCEPT();
    DISPATCHED("a -a");
    assert_true(value_map_is_true(step_find("/a/")->handout.input, BYTES_LITERAL("was")));
}

static void a_key_from_an_earlier_task_is_corrected_there(void **state)
{
    (void)state;
    start(PLAIN DO(TASK("s", "set: { key: 'k-${ .month }' }") TASK(
        "a", "call: api.crm, with: { method: post, headers: { Idempotency-Key: '${ .key }' } }")));
    SAYS("the expression that has built this value");
}

static void a_condition_of_a_catch_keeps_the_error(void **state)
{
    (void)state;
    start(PLAIN DO(GUARD(WORK("a"), "when: " DOUBTFUL ", " CATCH_ALL) WORK("b")));
    step_fail("/a/", 400);
    STOPPED();
    ACCEPT();
    step_complete("/caught/");
    DISPATCHED("a caught b");

    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("b");
}

static void an_event_stops_only_the_run_that_takes_it(void **state)
{
    (void)state;
    start(PLAIN DO(TASK("hear", "listen: { to: { one: { with: { type: paid, "
                                "data: '${ .sum > 1 }' } } } }") WORK("a")));
    driver_signal("w", "{ \"type\": \"paid\", \"id\": \"1\", \"data\": {} }");
    INCIDENTS("");
    driver_signal("w", "{ \"type\": \"paid\", \"id\": \"2\", \"data\": { \"sum\": \"0\" } }");
    STOPPED();
    ACCEPT();
    DISPATCHED("a");
}

static void the_input_of_the_workflow_stops_its_first_task(void **state)
{
    (void)state;
    start(PLAIN "input: { from: '.amount > 1' }\n" DO(WORK("a")));
    STOPPED();
    ACCEPT();
    DISPATCHED("a");
}

static void a_replay_stops_only_where_the_run_did(void **state)
{
    (void)state;
    driven.level = LEVEL_DOUBTS - 1;
    start(PLAIN DO(CHECKED("a") CHECKED("b") WORK("c")));
    assert_string_equal(driver_history("w", "any(.events[].warning | values; test(\"types\"))"),
                        "true");

    driven.level = LEVEL_DOUBTS;
    step_complete("/a/");
    ACCEPT();
    step_complete("/b/");
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy"));
    DISPATCHED("a b c c");
}

static void a_drain_ends_the_incident_of_a_losing_branch(void **state)
{
    (void)state;
    start(SAFE DO(RACE(CHECKED("a") SAGA("b") WORK("c")) WORK("d")));
    step_complete("/c/");
    INCIDENTS("");
    step_complete("/b/");
    DISPATCHED("b c d");
}

static void a_winner_ends_its_race_before_its_merge_stops_it(void **state)
{
    (void)state;
    start(PLAIN DO(TASK("first", "set: { n: 1 }, export: { as: . }") RACE(
        TASK("a", "call: work, export: { as: '$context | del(.[$input | keys[0]])' }")
            TASK("late", "wait: PT1S")) WORK("b")));
    step_complete("/a/");
    driver_advance_ms(2000);
    STOPPED();
    ACCEPT();
    DISPATCHED("a b");
}

static void a_design_does_not_stop_for_an_optional_field(void **state)
{
    (void)state;
    start(DRIVER_HEAD("w", "1.0.0", ", metadata: { designer: { fields: [] } }")
              DO(TASK("a", "call: work, if: '$workflow.input.optional < 1'") CHECKED("b")));
    step_complete("/a/");
    STOPPED();
}

static void a_condition_that_is_the_string_false_stops(void **state)
{
    (void)state;
    steps_start_with(SAFE DO(TASK("a", "call: work, if: 'false'")
                                 TASK("b", "call: work, if: .approved") WORK("c")),
                     "{ \"approved\": \"false\" }");
    STOPPED();
    SAYS("is the string 'false'");
    DISPATCHED("");

    ACCEPT();
    DISPATCHED("b");
}

static void an_author_accepts_the_text_order_of_timestamps(void **state)
{
#define IN_TIME "call: work, if: '$workflow.input | .paid <= .due'"
    (void)state;
    steps_start_with(
        SAFE DO(TASK("a", IN_TIME ", metadata: { lint: { accept: { timestamp-as-text: local } } }")
                    TASK("b", IN_TIME)),
        "{ \"paid\": \"2027-01-31T20:00:00-08:00\", \"due\": \"2027-02-01T00:00:00Z\" }");
    DISPATCHED("a");
    step_complete("/a");
    STOPPED();
    SAYS("fromdate");
    DISPATCHED("");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(no_catch_and_no_timeout_sees_it),
        AT_EACH_POSITION(a_parent_or_a_sibling_ends_it_like_any_incident),
        CASE(giving_up_fails_the_run_past_its_catch),
        CASE(a_migration_corrects_it),
        CASE(always_covers_one_task_of_one_version),
        CASE(always_covers_only_the_path_that_was_shown),
        CASE(a_question_mark_in_a_url_is_accepted_only_once),
        CASE(a_cancel_compensates_a_step_with_a_doubtful_output),
        CASE(an_accepted_output_needs_no_second_answer),
        CASE(a_key_from_an_earlier_task_is_corrected_there),
        CASE(a_condition_of_a_catch_keeps_the_error),
        CASE(an_event_stops_only_the_run_that_takes_it),
        CASE(the_input_of_the_workflow_stops_its_first_task),
        CASE(a_replay_stops_only_where_the_run_did),
        CASE(a_drain_ends_the_incident_of_a_losing_branch),
        CASE(a_winner_ends_its_race_before_its_merge_stops_it),
        CASE(a_design_does_not_stop_for_an_optional_field),
        CASE(a_condition_that_is_the_string_false_stops),
        CASE(an_author_accepts_the_text_order_of_timestamps),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
