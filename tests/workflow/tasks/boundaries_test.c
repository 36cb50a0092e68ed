/* Long lists and exact limits of requests, migrations, unknown outcomes and scenarios. */
#include "tests/workflow/recovery/steps.h"
#include "tests/workflow/tasks/callers.h"
#include "workflow/trial/agenda.h"

#define OFFER(request) "metadata: { pawl: { request: { " request " } } }"
#define ADA            caller("ada", "a/request,d/request,e/request,test/request", NULL)

/* The workflow returns its input. */
static void form_deploy(const char *namespace_name, const char *name, const char *head)
{
    char source[500];
    snprintf(source, sizeof source,
             "document: { dsl: '1.0.3', namespace: %s, name: %s, version: '1.0.0', %s }\n"
             "input: { schema: { document: { properties: { a: {}, b: {}, c: {}, ab: {} } } } }\n"
             "do: [ a: { set: '${ . }' } ]",
             namespace_name, name, head);
    driver_deploy(source);
}

static enum pawl_error submit(const char *namespace_name, const char *input)
{
    const struct msg_start start = {.namespace_name = bytes_string(namespace_name),
                                    .definition = BYTES_LITERAL("f"),
                                    .input = json_value(input)};
    driver_advance_ms(1);
    return decide_as(caller("ada", "*/request", NULL),
                     (struct command){.kind = CMD_START, .verb = VERB_REQUEST, .start = start});
}

static const char *ask(enum request_kind kind, struct msg_tasks asked, const char *program)
{
    asked.viewer = task_viewer_of(ADA);
    return driver_ask(kind, &schema_tasks, &asked, program);
}
#define LISTS(program, json)                                                                       \
    assert_string_equal(ask(REQUEST_SUBMISSIONS, (struct msg_tasks){0}, ".requests" program), json)

/* Every size of page gives the same titles, which have one character each. */
static void assert_pages(enum request_kind kind, const char *namespace_name, const char *expected)
{
    for (uint32_t limit = 1; limit <= strlen(expected) + 1; limit++) {
        struct msg_tasks asked = {.namespace_name = bytes_string(namespace_name), .limit = limit};
        const char *rest = expected;
        do {
            char page[40];
            rest += snprintf(page, sizeof page, "\"%.*s\"", (int)limit, rest) - 2;
            assert_string_equal(ask(kind, asked, "[(.forms // .requests)[].title] | join(\"\")"),
                                page);
            const char *next = ask(kind, asked, ".next // \"\"");
            asked.after = bytes_of(next + 1, strlen(next) - 2);
        } while (asked.after.size > 0);
        assert_string_equal(rest, "");
    }
}

static void test_pages_of_forms_skip_other_definitions_and_namespaces(void **state)
{
    static const char *const rows[][3] = {{"a", "p", ""},
                                          {"a", "q", OFFER("")},
                                          {"a", "r", ""},
                                          {"a", "s", OFFER("")},
                                          {"a", "t", ""},
                                          {"b", "x", OFFER("")},
                                          {"c", "y", OFFER("")},
                                          {"d", "z", ""},
                                          {"e", "g", OFFER("")},
                                          {"e", "h", OFFER("")},
                                          {"default", "k", "title: K, summary: S, " OFFER("")},
                                          {"test", "f", OFFER("")}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        form_deploy(rows[i][0], rows[i][1], rows[i][2]);

    assert_pages(REQUEST_FORMS, NULL, "qsghf");
    assert_pages(REQUEST_FORMS, "e", "gh");
    assert_string_equal(ask(REQUEST_FORMS, (struct msg_tasks){0}, "[.forms[].form | values]"),
                        "[]");
    assert_string_equal(ask(REQUEST_FORMS, (struct msg_tasks){.id = BYTES_LITERAL("k")},
                            "[.title, .summary, (.form.properties | length)]"),
                        "[\"K\",\"S\",4]");
}

static void test_requests_of_several_namespaces_are_merged_by_time(void **state)
{
    (void)state;
    for (char name[] = "a"; name[0] <= 'e'; name[0]++)
        form_deploy(name, "f", OFFER("title: '${ .a }'"));
    for (int i = 0; i < 10; i++) {
        char input[32];
        snprintf(input, sizeof input, "{\"a\": \"%d\"}", i);
        assert_int_equal(submit((char[]){"adebedacad"[i], '\0'}, input), PAWL_OK);
    }
    assert_pages(REQUEST_SUBMISSIONS, NULL, "98654210");
    assert_pages(REQUEST_SUBMISSIONS, "d", "951");

    for (int i = 0; i < 43; i++)
        assert_int_equal(submit("a", "{}"), PAWL_OK);
    LISTS(" | length", "50");
}

static void test_a_request_has_its_times_and_only_its_own_namespace(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("f", "1.0.0", ", " OFFER("")) "do: [ a: { wait: PT1S } ]");
    assert_int_equal(submit("test", "{}"), PAWL_OK);
    const struct msg_tasks asked = {.namespace_name = BYTES_LITERAL("a"),
                                    .id = bytes_string(answer_text("id")),
                                    .viewer = task_viewer_of(ADA)};
    LISTS("[0].finishedAt", "null");
    driver_advance_ms(1000);
    LISTS("[0] | .finishedAt > .submittedAt", "true");

    const struct view view = world_view(&driven);
    const struct bytes body = codec_encode_in(&driven.lasting, &schema_tasks, &asked);
    struct bytes answer;
    assert_int_equal(wf_query(driven.engine, &view, REQUEST_SUBMISSIONS, body, &driven.lasting,
                              &answer, NULL, NULL),
                     PAWL_E_NOT_FOUND);
}

static void test_every_field_of_an_input_and_an_outcome_counts(void **state)
{
    static char input[66000];
    (void)state;
    form_deploy("a", "f", OFFER("title: '${ .a }', outcome: [ a, b, c ]"));
    assert_int_equal(submit("a", "{\"A\": 1, \"a\": 1, \"b\": 1}"), PAWL_E_INVALID);
    assert_int_equal(submit("a", "{\"a\": 1, \"aa\": 1, \"b\": 1}"), PAWL_E_INVALID);
    assert_int_equal(submit("a", "{\"a\": 1, \"b\": 1, \"x\": 1}"), PAWL_E_INVALID);

    assert_int_equal(submit("a", "{\"a\": \"\", \"ab\": 1, \"b\": 2, \"c\": 3}"), PAWL_OK);
    LISTS("[0] | [.title, .outcome]", "[\"f\",{\"a\":\"\",\"b\":2,\"c\":3}]");
    assert_int_equal(submit("a", "{\"ab\": 1}"), PAWL_OK);
    LISTS("[0].outcome", "null");

    /* The encoding has 64 KiB, and the title's 200th byte is inside a character. */
    snprintf(input, sizeof input, "{\"a\": \"%199s\\u00e9%65329s\"}", "", "");
    for (int i = 0; i < 5; i++)
        assert_int_equal(submit("a", input), PAWL_OK);
    LISTS(" | [length, (.[0].title | length)]", "[4,199]");
}

static void test_a_run_remembers_each_of_64_migrations(void **state)
{
    struct run_row row;
    struct bytes value;
    (void)state;
    steps_start(PLAIN DO(WORK("a") WORK("b")));
    driver_deploy(DRIVER_HEAD("w", "2.0.0", "") DO(WORK("a") WORK("b")));
    for (int i = 0; i <= 64; i++) {
        if (i == 9)
            step_complete("/a/");
        assert_int_equal(
            CONTROL(CONTROL_MIGRATE, .version = bytes_string(i % 2 == 0 ? "2.0.0" : "1.0.0")),
            i < 64 ? PAWL_OK : PAWL_E_LIMIT);
    }

    assert_true(world_get(&driven, TABLE_INSTANCE,
                          key_run(&driven.lasting, world_run(&driven, "test", "w")), &value));
    assert_int_equal(run_row_read(value, &driven.lasting, &row), PAWL_OK);
    const struct past_version *past = row.past_versions.elements;
    for (int i = 0; i < 64; i++) {
        assert_int_equal(past[i].version.data[0], '1' + i % 2);
        assert_int_equal(past[i].step_last, i < 9 ? 1 : 2);
    }
}

#define LISTEN TASK("l", "listen: { to: { any: [] } }")
#define ELSEWHERE(name)                                                                            \
    "document: { dsl: '1.0.3', namespace: other, name: " name ", version: '1.0.0' }\n"

static void test_signal_ids_are_separate_in_each_namespace(void **state)
{
    (void)state;
    driver_deploy(PLAIN DO(WORK("a") LISTEN));
    driver_deploy(ELSEWHERE("w") DO(WORK("a") LISTEN));
    for (int i = 0; i < 4; i++) {
        const struct msg_publish signal = {
            .namespace_name = bytes_string(i % 2 == 0 ? "test" : "other"),
            .workflow_id = BYTES_LITERAL("w"),
            .is_for_run = true,
            .definition = BYTES_LITERAL("w"),
            .event = json_value("{\"type\": \"a\", \"source\": \"/s\", \"id\": \"1\"}")};
        assert_int_equal(decide_as(NULL, (struct command){.kind = CMD_PUBLISH, .publish = signal}),
                         PAWL_OK);
        assert_int_equal(value_map_is_true(driven.decision.answer, BYTES_LITERAL("known")), i >= 2);
    }
    driver_advance_ms(3700000);
    assert_null(world_first(&driven, TABLE_EVENT_ID));
}

static void test_a_skip_counts_its_signals_and_wakes_any_sender_that_waits(void **state)
{
    (void)state;
    steps_start(PLAIN DO(WORK("a") LISTEN TASK("r", "call: pawl.reply")));
    driver_signal("w", "{\"type\": \"ab\"}");
    const struct msg_control skip = {.act = CONTROL_SKIP_SIGNALS,
                                     .namespace_name = space,
                                     .workflow_id = BYTES_LITERAL("w"),
                                     .signals = BYTES_LITERAL("a")};
    for (int waiting = 0; waiting <= 3; waiting++) {
        for (int i = 0; i < 3; i++) {
            const struct msg_publish signal = {.namespace_name = space,
                                               .workflow_id = skip.workflow_id,
                                               .is_for_run = true,
                                               .wants_reply = i == waiting,
                                               .event = json_value("{\"type\": \"a\"}")};
            assert_int_equal(
                driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal}), PAWL_OK);
        }
        assert_int_equal(CONTROL(skip.act, .signals = skip.signals, .task = skip.signals),
                         PAWL_E_INVALID);
        assert_int_equal(CONTROL(skip.act, .signals = skip.signals, .output = value_empty_map),
                         PAWL_E_INVALID);
        assert_int_not_equal(CONTROL(skip.act, .signals = skip.signals, .incident = 1), PAWL_OK);

        assert_int_equal(decide_as(NULL, (struct command){.kind = CMD_CONTROL, .control = skip}),
                         PAWL_OK);
        assert_int_equal(driven.decision.closed_count, waiting < 3);
        assert_true(
            bytes_equal(value_map_part(driven.decision.answer, BYTES_LITERAL("discardedSignals")),
                        json_value("3")));
    }
}

static void test_show_lists_200_unknown_steps_and_counts_all(void **state)
{
    const struct bytes type = world_type(&driven.lasting, "test", "work");
    (void)state;
    driven.is_checked_inside = driven.misses_rows = false;
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(1), &type, 1, 300), PAWL_OK);
    driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") DO(TASK(
        "each", "for: { in: '[range(51)]' }, metadata: { pawl: { concurrency: 51 } }, do: [ " WORK(
                    "x") " ]")));
    steps_start(
        PLAIN DO(FORK(CHILD("a", "kid") CHILD("b", "kid") CHILD("c", "kid") CHILD("d", "kid"))));

    ACCEPTED(CONTROL_CANCEL);
    driver_advance_ms(1000);
    SHOWS("[.unknownOutcomes, ([.unknownSteps[].key] | unique | length)]", "[204,200]");
}

static void test_show_only_counts_the_unknown_steps_of_another_namespace(void **state)
{
    const struct bytes type = world_type(&driven.lasting, "other", "work");
    (void)state;
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(2), &type, 1, 1), PAWL_OK);
    driver_deploy("document: { dsl: '1.0.3', namespace: other, name: kid, version: '1.0.0', "
                  "metadata: { pawl: { runBy: [ test ] } } }\n" DO(WORK("x")));
    steps_start(PLAIN DO(FORK(TASK(
        "c", "run: { workflow: { namespace: other, name: kid, version: latest } }") WORK("a"))));

    ACCEPTED(CONTROL_CANCEL);
    driver_advance_ms(1000);
    SHOWS("[.unknownOutcomes, .unknownSteps[].workflowId]", "[2,\"w\"]");
}

static void test_a_request_has_defaults_and_a_wrong_cursor_is_rejected(void **state)
{
    const struct command bare = {
        .kind = CMD_START, .verb = VERB_REQUEST, .start = {.definition = BYTES_LITERAL("f")}};
    (void)state;
    form_deploy("default", "f", OFFER(""));
    assert_int_equal(decide_as(caller("ada", "*/request", NULL), bare), PAWL_OK);
    assert_string_equal(answer_text("namespace"), "default");

    const struct msg_tasks asked = {.after = BYTES_LITERAL("x"), .viewer = task_viewer_of(ADA)};
    const struct bytes body = codec_encode_in(&driven.lasting, &schema_tasks, &asked);
    const struct view view = world_view(&driven);
    struct bytes answer;
    for (int i = 0; i < 2; i++)
        assert_int_equal(wf_query(driven.engine, &view,
                                  i == 0 ? REQUEST_FORMS : REQUEST_SUBMISSIONS, body,
                                  &driven.lasting, &answer, NULL, NULL),
                         PAWL_E_INVALID);
}

static void test_a_scenario_takes_its_events_by_time_and_then_in_order(void **state)
{
    (void)state;
    for (unsigned times = 0; times < 27; times++) {
        struct timed_event events[] = {
            {.after_us = times % 3}, {.after_us = times / 3 % 3}, {.after_us = times / 9}};
        const struct scenario scenario = {.events = events, .event_count = 3};
        bool is_published[3] = {false};

        for (uint64_t now_us = 0; now_us < 3; now_us++)
            for (size_t i = 0; i < 3; i++)
                if (events[i].after_us == now_us) {
                    assert_ptr_equal(agenda_event(&scenario, is_published), &events[i]);
                    is_published[i] = true;
                }
        assert_null(agenda_event(&scenario, is_published));
    }
}

static void test_a_scenario_continues_if_any_timer_is_more_than_an_expiry(void **state)
{
    (void)state;
    for (uint32_t waiting = 1; waiting <= 4; waiting++) {
        struct row first;
        bool moves;
        for (uint32_t i = 1; i <= 3; i++) {
            const uint8_t expiry = i == 2 ? TIMER_EVENT_EXPIRY : TIMER_REQUEST_EXPIRY;
            const struct timer_row timer = {.kind = i == waiting ? TIMER_WAIT : expiry};
            world_put(&driven, TABLE_TIMER, key_timer(&driven.lasting, i, world_id(1), i),
                      codec_encode_in(&driven.lasting, &schema_timer_row, &timer));
        }

        assert_int_equal(agenda_timer(&driven.shelf, &driven.lasting, &first, &moves), PAWL_OK);
        assert_int_equal(timer_key_due_us(first.key), 1);
        assert_int_equal(moves, waiting <= 3);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_pages_of_forms_skip_other_definitions_and_namespaces),
        CASE(test_requests_of_several_namespaces_are_merged_by_time),
        CASE(test_a_request_has_its_times_and_only_its_own_namespace),
        CASE(test_every_field_of_an_input_and_an_outcome_counts),
        CASE(test_a_run_remembers_each_of_64_migrations),
        CASE(test_signal_ids_are_separate_in_each_namespace),
        CASE(test_a_skip_counts_its_signals_and_wakes_any_sender_that_waits),
        CASE(test_show_lists_200_unknown_steps_and_counts_all),
        CASE(test_show_only_counts_the_unknown_steps_of_another_namespace),
        CASE(test_a_request_has_defaults_and_a_wrong_cursor_is_rejected),
        CASE(test_a_scenario_takes_its_events_by_time_and_then_in_order),
        CASE(test_a_scenario_continues_if_any_timer_is_more_than_an_expiry),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
