/* `pawl def simulate` with many steps and long times. The driver's world only holds the texts. */
#include "tests/workflow/sizes/sizes.h"
#include "workflow/assignment.h"
#include "workflow/trial/simulation.h"

#define START_MS 1767225600000LL

static struct simulation *simulation;

static int setup(void **state)
{
    simulation = simulation_new(NULL);
    return simulation != NULL ? driver_setup(state) : 1;
}

static int teardown(void **state)
{
    simulation_free(simulation);
    return driver_teardown(state);
}

static struct bytes try_ask(const char *members)
{
    struct buffer out = {0};
    simulation_ask(simulation, bytes_string(json_text(text("{'request': %s}", members))), &out);
    const struct bytes response = arena_copy(&driven.lasting, buffer_bytes(&out));
    buffer_done(&out);
    return response;
}

static struct bytes ask(const char *members)
{
    const struct bytes response = try_ask(members);
    assert_string_equal(string_at(value_member(response, "error"), "detail"), "");
    return response;
}

static void deploy(const char *space, const char *tasks)
{
    (void)ask(text(
        "'deploy', 'definition': 'document: { dsl: 1.0.3, namespace: %s, name: d, "
        "version: 1.0.0, metadata: { pawl: { defaults: safe, runBy: [ test ] } } }\\ndo: [ %s ]'",
        space, tasks));
}

/* The first deployment sets the namespace. */
static struct bytes start(const char *tasks)
{
    deploy("test", tasks);
    deploy("other", "{ a: { set: { a: 1 } } }");
    return ask("'start', 'definition': 'd', 'workflowId': 'w'");
}

static uint32_t count_at(struct bytes response, const char *key)
{
    return node_elements_of(value_member(response, key)).left;
}

/* Reports on the first step of a response. */
static struct bytes answer(struct bytes response, const char *outcome)
{
    struct node_elements steps = node_elements_of(value_member(response, "steps"));
    struct bytes step;
    assert_true(node_element_next(&steps, &step));
    return ask(text("'report', 'report': {'run': '%s', 'step': %d, 'fence': '%s', 'outcome': %s}",
                    string_at(step, "run"), (int)integer_at(step, "step"), string_at(step, "fence"),
                    outcome));
}

static void assert_advance(const char *members, long long elapsed_ms, bool is_idle)
{
    const struct bytes response = ask(text("'advance'%s", members));
    assert_int_equal(integer_at(response, "now") - START_MS, elapsed_ms);
    assert_int_equal(value_map_is_true(value_member(response, "answer"), BYTES_LITERAL("idle")),
                     is_idle);
}

static void all_steps_tasks_and_revocations_are_reported_once(void **state)
{
    (void)state;
    struct bytes response = start(
        text("{ f: { fork: { branches: [ %s%s%s ] } } }",
             series("{ a#: { call: same } }, ", 1, 200), series("{ b#: { call: t# } }, ", 1, 40),
             series("{ c#: { call: pawl.human, with: { title: t, users: [u] } } }, ", 1, 3)));
    assert_int_equal(count_at(response, "steps"), 240);
    assert_int_equal(count_at(response, "tasks"), 3);

    response = answer(response, "'completed'");
    assert_int_equal(count_at(response, "steps") + count_at(response, "tasks") +
                         count_at(response, "revoked"),
                     0);

    response = ask("'control', 'workflowId': 'w', 'action': 'terminate'");
    assert_int_equal(count_at(response, "revoked"), 239);
}

static void a_revoked_step_holds_up_its_queue_until_its_report(void **state)
{
    (void)state;
    const struct bytes first = start("{ a: { call: work } }");
    (void)ask("'start', 'definition': 'd', 'workflowId': 'w', 'onConflict': 'queue'");
    assert_int_equal(count_at(ask("'control', 'workflowId': 'w', 'action': 'cancel'"), "steps"), 0);

    struct node_elements steps = node_elements_of(value_member(first, "steps"));
    struct bytes step;
    assert_true(node_element_next(&steps, &step));
    const struct bytes response = try_ask(
        text("'report', 'report': {'run': '%s', 'step': 1, 'fence': '%s', 'outcome': 'returned'}",
             string_at(step, "run"), string_at(step, "fence")));
    assert_int_equal(count_at(response, "steps"), 1);
}

static void the_worker_serves_any_number_of_step_types(void **state)
{
    (void)state;
    struct bytes response =
        start(text("%s{ z: { call: t1 } }", series("{ a#: { call: t# } }, ", 1, 300)));
    for (int i = 0; i <= 300; i++)
        response = answer(response, "'completed'");
    assert_string_equal(
        string_at(value_member(ask("'show', 'workflowId': 'w'"), "answer"), "status"), "completed");
}

static void the_clock_skips_expiries_and_never_runs_backwards(void **state)
{
    const long long year_ms = 365 * 86400000LL;
    (void)state;
    (void)start("{ a: { wait: P365D } }, { b: { wait: P365D } }");
    for (int i = 0; i < 300; i++)
        (void)ask("'publish', 'event': {'type': 't'}");

    assert_advance(text(", 'until': %lld", START_MS + 5), 5, false);
    assert_advance(", 'until': 1", 5, false);
    assert_advance("", year_ms, false);
    assert_advance(", 'until': 9223372036854775807", 2 * year_ms, false);
    assert_advance("", 2 * year_ms, true);
    assert_advance(text(", 'until': %lld", START_MS + 3 * year_ms), 3 * year_ms, true);
}

static void a_report_keeps_its_outcome_and_the_options_of_its_error(void **state)
{
    (void)state;
    struct bytes response = start("{ a: { call: work } }");
    response = answer(answer(response, "'returned'"), "'handed-over'");
    (void)answer(response, "'failed', 'error': {'status': 400, 'effect': 'none', "
                           "'retryable': true, 'retryAfterMs': 4000000000}");

    response = ask("'advance'");
    assert_int_equal(integer_at(response, "now") - START_MS, 4000000000);
    (void)answer(response, text("'failed', 'error': {'status': 503, 'retryable': false, "
                                "'detail': '%s'}",
                                letters(9000)));
    assert_advance("", 4000000000, true);
}

static void an_invalid_output_is_a_failure_after_the_effect(void **state)
{
    (void)state;
    (void)answer(start("{ a: { call: work } }"),
                 text("'completed', 'output': %s0%s", series("[", 0, VALUE_DEPTH_MAX + 1),
                      series("]", 0, VALUE_DEPTH_MAX + 1)));
    assert_advance("", 0, true);

    const struct bytes rejected = try_ask("'control', 'workflowId': 'w', 'action': 'retry'");
    assert_string_not_equal(string_at(value_member(rejected, "error"), "reason"), "");
    assert_string_equal(string_at(value_member(try_ask("'typo'"), "error"), "reason"), "");
}

static struct bytes first_input(struct bytes response)
{
    struct node_elements steps = node_elements_of(value_member(response, "steps"));
    struct bytes step;
    assert_true(node_element_next(&steps, &step));
    return value_member(step, "input");
}

static void workers_and_results_get_large_values_whole(void **)
{
    const char *given = letters(2 * VALUE_BYTES_MAX), *made = letters(3 * VALUE_BYTES_MAX);
    deploy("test", "{ a: { run: { workflow: { namespace: other, name: d, version: 1.0.0, "
                   "input: { rows: \\\"${ .rows }\\\" } } } } }");
    deploy("other", "{ a: { call: work, with: { rows: \\\"${ .rows }\\\" } } }");

    const struct bytes started =
        ask(text("'start', 'definition': 'd', 'workflowId': 'w', 'input': {'rows': '%s'}", given));
    assert_string_equal(string_at(first_input(started), "rows"), given);
    (void)answer(started, text("'completed', 'output': {'rows': '%s'}", made));

    const struct bytes result = value_member(ask("'result', 'workflowId': 'w'"), "answer");
    assert_string_equal(string_at(value_member(result, "output"), "rows"), made);
    const struct bytes shown = value_member(ask("'show', 'workflowId': 'w'"), "answer");
    assert_true(value_member(value_member(value_member(shown, "output"), "rows"), "$large").size >
                0);
    assert_advance("", 0, true);
}

static void the_timeout_of_an_assignment_ends_at_zero(void **state)
{
    static const struct {
        uint64_t deadline_ms;
        const char *timeout;
    } cases[] = {{0, "null"},
                 {START_MS - 1, "0"},
                 {START_MS, "0"},
                 {START_MS + 1, "1"},
                 {START_MS + 5000000000, "5000000000"}};
    (void)state;

    for (uint32_t i = 0; i < COUNT_OF(cases); i++) {
        const struct msg_handout step = {.deadline_ms = cases[i].deadline_ms,
                                         .is_of_function = i > 0,
                                         .operation = i / 2,
                                         .checkpoint = i % 2 == 0 ? json("0") : bytes_of(NULL, 0)};
        struct buffer out = {0};
        wf_assignment_describe(&step, START_MS, &out);

        assert_int_equal(value_check(buffer_bytes(&out), NULL, NULL), PAWL_OK);
        assert_true(
            bytes_equal(value_member(buffer_bytes(&out), "timeoutMs"), json(cases[i].timeout)));
        assert_true(bytes_equal(value_member(buffer_bytes(&out), "checkpoint"), step.checkpoint));
        buffer_done(&out);
    }
}

/* 2027-03-04T23:30:00Z, which is 5 March in the zone of these cases. */
#define SYSTEM_S 1804203000LL

/* Returns the number of warnings for a turn that has a step with these arguments. The check does
 * not depend on whether the turn is accepted. */
static uint32_t warnings_for(const char *arguments)
{
    return count_at(try_ask(text("'report', 'report': {'turn': {'events': [{'input': 'start'}, "
                                 "{'command': 'step', 'arguments': %s}]}}",
                                 arguments)),
                    "warnings");
}

static void the_systems_date_is_found_in_its_usual_forms(void **state)
{
    static const char *const today[] = {"'2027-03-04'",
                                        "'2027-03-05T01:30:00+02:00'",
                                        "{'a': ['began on Thu Mar 04 2027.']}",
                                        "'March 4th, 2027'",
                                        "'4 MARCH 2027'",
                                        "'04.03.2027'",
                                        "'3/4/2027'",
                                        "'report-20270304.csv'",
                                        "{'2027/03/04': 1}",
                                        "[2027, 3, 4]",
                                        "1804202999.5",
                                        "1804203000123"};
    static const char *const others[] = {"'2026-01-01'",
                                         "'2027-03-03'",
                                         "'2027-03-06'",
                                         "'2026-03-04'",
                                         "'March 2027'",
                                         "'order 2027 has 3 of 4'",
                                         "'market 4, 2027'",
                                         "'12027-03-04'",
                                         "'20270304000000000000000'",
                                         "1804200000",
                                         "[-9223372036854775808, 1e300, 9223372036854775807]",
                                         "''"};
    (void)state;

    assert_int_equal(warnings_for(today[0]), 0);
    simulation_set_system_time(simulation, SYSTEM_S, 7200);
    for (uint32_t i = 0; i < COUNT_OF(today); i++)
        assert_string_equal(warnings_for(today[i]) == 1 ? today[i] : "none", today[i]);
    for (uint32_t i = 0; i < COUNT_OF(others); i++)
        assert_string_equal(warnings_for(others[i]) == 0 ? others[i] : "warned", others[i]);
}

static void a_date_that_the_test_may_have_supplied_is_no_mistake(void **state)
{
    static const struct {
        const char *request;
        uint32_t warnings;
    } cases[] = {{"'start', 'input': {'at': '2027-03-04'}", 0},
                 {"'signal', 'event': {'data': 'invoice of Feb 2, 2027'}", 0},
                 {"'report', 'report': {'output': 1804100000000}", 0},
                 {"'report', 'report': {'error': {'detail': 'closed on 4.3.2027'}}", 0},
                 {"'advance', 'until': 1804000000000", 0},
                 {"'start', 'input': {'born': '1990-03-04'}", 1},
                 {"'advance', 'until': 1770000000000", 1}};
    (void)state;

    for (uint32_t i = 0; i < COUNT_OF(cases); i++) {
        simulation_free(simulation);
        simulation = simulation_new(NULL);
        simulation_set_system_time(simulation, SYSTEM_S, 0);

        (void)try_ask(cases[i].request);
        assert_int_equal(warnings_for("'2027-03-04'"), cases[i].warnings);
    }
}

static void a_virtual_clock_near_the_systems_ends_the_check(void **state)
{
    (void)state;
    simulation_set_system_time(simulation, SYSTEM_S, 0);
    (void)start("{ a: { wait: P400D } }");
    assert_int_equal(warnings_for("'2027-03-04'"), 1);

    (void)ask("'advance'");
    assert_int_equal(warnings_for("'2027-03-04'"), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(all_steps_tasks_and_revocations_are_reported_once),
        TEST(a_revoked_step_holds_up_its_queue_until_its_report),
        TEST(the_worker_serves_any_number_of_step_types),
        TEST(the_clock_skips_expiries_and_never_runs_backwards),
        TEST(a_report_keeps_its_outcome_and_the_options_of_its_error),
        TEST(an_invalid_output_is_a_failure_after_the_effect),
        TEST(workers_and_results_get_large_values_whole),
        TEST(the_timeout_of_an_assignment_ends_at_zero),
        TEST(the_systems_date_is_found_in_its_usual_forms),
        TEST(a_date_that_the_test_may_have_supplied_is_no_mistake),
        TEST(a_virtual_clock_near_the_systems_ends_the_check),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
