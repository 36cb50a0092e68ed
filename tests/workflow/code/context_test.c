/* What travels with a run and its errors: baggage, the parent, and data. */
#include "proto/messages/traceparent.h"
#include "tests/workflow/code/function.h"

#define BAGGAGE     "tenant=acme"
#define FIRST_INPUT ".steps[-1].input.inputs[0]"
#define CHILD(name) COMMAND("'child', 'id': 1, 'workflowId': 'kid', 'workflow': '" name "'")

static enum pawl_error start(const char *definition, const char *baggage)
{
    return driver_decide((struct command){.kind = CMD_START,
                                          .start = {.namespace_name = BYTES_LITERAL("test"),
                                                    .definition = bytes_string(definition),
                                                    .workflow_id = BYTES_LITERAL("b"),
                                                    .baggage = bytes_string(baggage)}});
}

static struct world_handout newest(void)
{
    return driven.handouts[driven.handout_count - 1];
}

static void fork_make(const char *id, const char *task)
{
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = bytes_string(task), .new_id = BYTES_LITERAL("copy")};
    assert_int_equal(driver_control(id, fork), PAWL_OK);
}

static const char *list(void)
{
    const struct msg_list all = {.namespace_name = BYTES_LITERAL("test"), .has_details = true};
    return driver_ask(REQUEST_LIST, &schema_list, &all, ".");
}

static void baggage_reaches_every_assignment_of_a_family(void **state)
{
    (void)state;
    const size_t first = driven.handout_count;
    assert_int_equal(start("fn", BAGGAGE), PAWL_OK);
    assert_json(driver_show("b", "[.baggage, (" FIRST_INPUT " | .baggage, .parentWorkflowId)]"),
                "['" BAGGAGE "','" BAGGAGE "',null]");

    turn("b", START CHILD("fn"), RULES_2);
    turn("kid", START COMMAND("'continue'"), RULES_2);
    assert_json(driver_show("kid", FIRST_INPUT " | [.baggage, .parentWorkflowId]"),
                "['" BAGGAGE "','b']");
    assert_string_equal(driver_show("kid", FIRST_INPUT ".parentRun"), driver_show("b", ".run"));

    turn("kid", START WORK(1, UNDOABLE), RULES_2);
    carry("kid", 1, RESULT(1) COMMAND("'compensate', 'id': 2"));
    assert_true(newest().handout.is_compensation);
    for (size_t i = first; i < driven.handout_count; i++)
        assert_true(bytes_equal(driven.handouts[i].handout.baggage, BYTES_LITERAL(BAGGAGE)));
    assert_null(strstr(list(), "acme"));
}

static bool is_stored(const char *part)
{
    enum { ROWS_MAX = 100 };
    const struct view view = world_view(&driven);
    const struct bytes open_end = {NULL, 0};
    for (unsigned table = 1; table < TABLE_COUNT; table++) {
        struct row rows[ROWS_MAX];
        size_t count;
        assert_int_equal(view.scan(view.self, table, open_end, open_end, ROWS_MAX, rows, &count),
                         PAWL_OK);
        for (size_t i = 0; i < count; i++)
            if (rows[i].value.size > 0 &&
                memmem(rows[i].value.data, rows[i].value.size, part, strlen(part)) != NULL)
                return true;
    }
    return false;
}

static void baggage_is_deleted_with_its_run(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("yaml", "1.0.0", "") "do: [ { a: { call: work } } ]");
    assert_int_equal(start("yaml", BAGGAGE), PAWL_OK);
    driver_complete();
    assert_true(is_stored(BAGGAGE));
    control("b", CONTROL_DELETE);
    assert_false(is_stored(BAGGAGE));
}

static void a_definition_and_its_fork_read_the_baggage(void **state)
{
    (void)state;
    driver_deploy(
        DRIVER_HEAD("yaml", "1.0.0",
                    "") "do: [ { a: { call: work, with: { b: '${ $workflow.baggage }' } } } ]");
    assert_int_equal(start("yaml", BAGGAGE), PAWL_OK);
    fork_make("b", "a");
    assert_json(driver_show("copy", ".steps[0].input"), "{'b':'" BAGGAGE "'}");
}

static void baggage_stays_in_its_namespace(void **state)
{
    (void)state;
    driver_deploy("document: { dsl: '1.0.3', namespace: other, name: tell, version: '1.0.0',"
                  " metadata: { pawl: { runBy: [test] } } }\n"
                  "do: [ { a: { set: { seen: '${ $workflow.baggage }' } } } ]");
    driver_deploy(DRIVER_HEAD("yaml", "1.0.0",
                              "") "do: [ { a: { run: { workflow:"
                                  " { namespace: other, name: tell, version: latest } } } } ]");
    assert_int_equal(start("yaml", BAGGAGE), PAWL_OK);
    assert_json(driver_show("b", ".output"), "{'seen':null}");
}

static void invalid_baggage_starts_nothing(void **state)
{
    (void)state;
    static const char *const invalid[] = {"a",       "=1",          "a=1,", "a=1;", "a=b c",
                                          "a=\"b\"", "a=1\r\nb: 2", "a=é",  "{}",   " "};
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++)
        assert_int_equal(start("fn", invalid[i]), PAWL_E_INVALID);
    assert_int_equal(start("fn", text("a=%0*d", BAGGAGE_BYTES_MAX - 1, 0)), PAWL_E_INVALID);
    assert_true(baggage_is_valid(BYTES_LITERAL("a = 1;p; q=2 , b=,c=x%20y==")));

    assert_int_equal(start("fn", text("a=%0*d", BAGGAGE_BYTES_MAX - 2, 0)), PAWL_OK);
}

static struct msg_fault declined(const char *data)
{
    return (struct msg_fault){.status = 402,
                              .detail = BYTES_LITERAL("declined\n  at charge"),
                              .message = BYTES_LITERAL("declined"),
                              .data.value = json(data)};
}

static void data_passes_a_catch_a_parent_and_a_function(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD(
        "yaml", "1.0.0",
        "") "do: [ { pay: { try: [ { a: { call: work } } ],\n"
            "  catch: { when: '.data.code == \"stolen\"', do: [ { b: { raise: { error: {\n"
            "    type: 'https://example.com/no', status: 402,\n"
            "    data: '${ [$error.message, $error.data.code] }' } } } } ] } } } ]");
    turn("w", START CHILD("yaml"), RULES_2);
    (void)report(newest(), (struct msg_report){.outcome = REPORT_FAILED,
                                               .fault = declined("{'code': 'stolen'}")});
    assert_json(driver_show("w", FIRST_INPUT ".error.data"), "['declined','stolen']");

    turn("w", ERROR(1) COMMAND("'fail', 'error': {'message': 'no', 'data': 'stolen'}"), "");
    assert_json(driver_show("w", ".fault | [.message, .data]"), "['no','stolen']");
    assert_null(strstr(list(), "stolen"));
}

static void a_fork_keeps_the_data(void **state)
{
    (void)state;
    turn("w", START WORK(1, ""), RULES_2);
    fail_step("w", 1, declined("false"));
    turn("w", ERROR(1) COMMAND("'step', 'id': 2, 'name': 'next', 'type': 'work'"), "");

    fork_make("w", "next");
    assert_json(
        driver_history("copy",
                       ".events[] | select(.event == \"step-failed\").value | [.message, .data]"),
        "['declined',false]");
}

static bool fork_restarts(const char *task, const char *count)
{
    struct command fork = {.kind = CMD_CONTROL,
                           .request = world_id(900000),
                           .control = {.act = CONTROL_FORK,
                                       .namespace_name = BYTES_LITERAL("test"),
                                       .workflow_id = BYTES_LITERAL("w"),
                                       .task = bytes_string(task),
                                       .new_id = BYTES_LITERAL("copy"),
                                       .is_dry_run = true}};
    world_past(&driven, &fork);
    const struct decision *decision = world_decide(&driven, &fork);
    assert_int_equal(decision->rejection, PAWL_OK);

    const struct bytes found = value_map_part(decision->answer, BYTES_LITERAL("restartedCount"));
    return count == NULL ? found.size == 0 : bytes_equal(found, json(count));
}

static void a_fork_counts_the_operations_that_it_restarts(void **state)
{
    (void)state;
    turn("w", START COMMAND("'step', 'id': 1, 'name': 'first', 'type': 'work'"), RULES_2);
    complete("w", 1);
    turn("w", RESULT(1) WORK(2, "") WORK(3, "") WORK(4, ", 'harmless': true") WORK(5, ""), "");
    complete("w", 5);
    turn("w", RESULT(5) COMMAND("'step', 'id': 6, 'name': 'next', 'type': 'work'"), "");

    assert_true(fork_restarts("first", NULL));
    assert_true(fork_restarts("next", "2"));
}

static void data_beyond_the_limit_is_dropped(void **state)
{
    (void)state;
    enum { FITTING_BYTES = ERROR_DATA_BYTES_MAX - 3 /* the head of the string */ };
    turn("w", START WORK(1, "") WORK(2, ""), RULES_2);
    fail_step("w", 1, declined(text("'%0*d'", FITTING_BYTES, 0)));
    fail_step("w", 2, declined(text("'%0*d'", FITTING_BYTES + 1, 0)));

    assert_json(driver_history("w", "[.events[] | select(.event == \"step-failed\")] | "
                                    "sort_by(.step) | map(.value | [has(\"data\"), .dataOmitted])"),
                "[[true,null],[false,true]]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        FUNCTION_TEST(baggage_reaches_every_assignment_of_a_family),
        FUNCTION_TEST(baggage_is_deleted_with_its_run),
        FUNCTION_TEST(a_definition_and_its_fork_read_the_baggage),
        FUNCTION_TEST(baggage_stays_in_its_namespace),
        FUNCTION_TEST(invalid_baggage_starts_nothing),
        FUNCTION_TEST(data_passes_a_catch_a_parent_and_a_function),
        FUNCTION_TEST(a_fork_keeps_the_data),
        FUNCTION_TEST(a_fork_counts_the_operations_that_it_restarts),
        FUNCTION_TEST(data_beyond_the_limit_is_dropped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
