/* Requests: who can submit one, and who sees what of it. */
#include "tests/workflow/tasks/callers.h"

#define OFFER(request) ", title: Laptop, metadata: { pawl: { request: " request " } }"
#define INPUT          "input: { schema: { document: { properties: { n: { type: integer } } } } }\n"
#define REST           "do: [ rest: { wait: PT1H } ]"
#define LAPTOP                                                                                     \
    DRIVER_HEAD("laptop", "1.0.0", OFFER("{ title: 'No. ${ .n * 1 }', outcome: [ ok, absent ] }")) \
    INPUT "do: [ buy: { call: work, with: { ok: true, price: 900 } } ]"

#define ADA caller("ada", "*/request", NULL)
#define BOB caller("bob", "request", NULL)

static struct credential_row *person(const char *name, char subject)
{
    struct credential_row *row = caller(name, "request", NULL);
    row->subject = bytes_of(
        memset(arena_room(&driven.lasting, SUBJECT_BYTES), subject, SUBJECT_BYTES), SUBJECT_BYTES);
    return row;
}

static struct command submission(const char *definition, const char *input)
{
    return (struct command){.kind = CMD_START,
                            .verb = VERB_REQUEST,
                            .start = {.namespace_name = space,
                                      .definition = bytes_string(definition),
                                      .input = json_value(input)}};
}

static const char *accepted(const struct credential_row *by, struct command command)
{
    assert_int_equal(decide_as(by, command), PAWL_OK);
    return answer_text("id");
}

static const char *ask(const struct credential_row *by, enum request_kind kind,
                       struct msg_tasks asked, const char *program)
{
    asked.viewer = task_viewer_of(by);
    return driver_ask(kind, &schema_tasks, &asked, program);
}

static const char *listed(const struct credential_row *by, const char *program)
{
    return ask(by, REQUEST_SUBMISSIONS, (struct msg_tasks){0}, program);
}

static enum pawl_error show_error(const struct credential_row *by, const char *id)
{
    const struct msg_tasks asked = {
        .namespace_name = space, .id = bytes_string(id), .viewer = task_viewer_of(by)};
    const struct view view = world_view(&driven);
    struct bytes answer;
    return wf_query(driven.engine, &view, REQUEST_SUBMISSIONS,
                    codec_encode_in(&driven.lasting, &schema_tasks, &asked), &driven.lasting,
                    &answer, NULL, NULL);
}

static void control(const char *id, struct msg_control asked)
{
    assert_true(id128_parse(bytes_string(id), &asked.run));
    assert_int_equal(driver_control("", asked), PAWL_OK);
}

static struct bytes unquoted(const char *json)
{
    return bytes_of(json + 1, strlen(json) - 2);
}

static void test_a_requester_sees_the_status_and_the_declared_outcome(void **state)
{
    (void)state;
    driver_deploy(LAPTOP);
    accepted(ADA, submission("laptop", "{\"n\": 7}"));
    assert_string_equal(listed(ADA, ".requests[0] | [.title, .status, .outcome]"),
                        "[\"No. 7\",\"running\",null]");
    driver_complete();
    assert_string_equal(listed(ADA, ".requests[0] | del(.id, .submittedAt, .finishedAt) | [.[]]"),
                        "[\"test\",\"laptop\",\"No. 7\",\"completed\",{\"ok\":true}]");
    driver_advance_ms(1);
    const char *id = accepted(ADA, submission("laptop", "{}"));
    control(id, (struct msg_control){.act = CONTROL_PAUSE});
    assert_string_equal(listed(ADA, ".requests[0] | [.title, .status]"),
                        "[\"Laptop\",\"running\"]");
    control(id, (struct msg_control){.act = CONTROL_TERMINATE});
    assert_string_equal(listed(ADA, ".requests[0].status"), "\"cancelled\"");
}

static void test_a_failure_reveals_no_error(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD(
        "bad", "1.0.0",
        OFFER("{ outcome: [ detail ] }, defaults: standard")) "do: [ a: { set: '${ "
                                                              "error(\"secret\") }' } ]");
    accepted(ADA, submission("bad", "{}"));
    assert_string_equal(answer_text("status"), "");
    assert_string_equal(listed(ADA, ".requests[0] | [.status, .outcome]"), "[\"failed\",null]");
}

static void test_a_request_belongs_to_its_subject_and_not_to_a_name(void **state)
{
    (void)state;
    struct credential_row *successor = ADA, *renamed = person("sso:lovelace", 1);
    successor->created_us = renamed->created_us = 5;
    driver_deploy(LAPTOP);
    const char *plain = accepted(ADA, submission("laptop", "{}"));
    const char *issued = accepted(person("sso:ada", 1), submission("laptop", "{}"));
    const struct credential_row *others[] = {BOB,
                                             successor,
                                             person("sso:ada", 2),
                                             person("partner:ada", 1),
                                             caller("sso:ada", "request", NULL),
                                             caller("root", "admin", NULL)};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        assert_string_equal(listed(others[i], "[.requests, .next]"), "[[],null]");
        assert_int_equal(show_error(others[i], plain), PAWL_E_NOT_FOUND);
        assert_int_equal(show_error(others[i], issued), PAWL_E_NOT_FOUND);
    }
    assert_int_equal(show_error(ADA, plain), PAWL_OK);
    assert_int_equal(show_error(renamed, issued), PAWL_OK);
    assert_string_equal(listed(renamed, ".requests | length"), "1");
    assert_string_equal(listed(caller("ada", "other/request", NULL), ".requests"), "[]");
}

static void test_a_rejected_submission_starts_nothing(void **state)
{
    (void)state;
    driver_deploy(LAPTOP);
    driver_deploy(DRIVER_HEAD("draft", "1.0.0-rc", OFFER("{}")) REST);
    driver_deploy(DRIVER_HEAD("retired", "1.0.0", OFFER("{}")) REST);
    driver_deploy(DRIVER_HEAD("retired", "2.0.0", "") REST);
    const char *const names[] = {"absent", "draft", "retired"};
    const char *const inputs[] = {"{\"n\": \"x\"}", "{\"approved\": true}", "[]"};
    for (size_t i = 0; i < 3; i++) {
        struct command command = submission(names[i], "{}");
        command.start.version = BYTES_LITERAL("1.0.0");
        assert_int_equal(decide_as(ADA, command), PAWL_E_NOT_FOUND);
        assert_non_null(strstr(driven.decision.diag.text, "there is no request form"));
        assert_int_equal(decide_as(ADA, submission("laptop", inputs[i])), PAWL_E_INVALID);
    }
    struct command large = submission("laptop", "{}");
    large.start.input = value_of_size(65537);
    assert_int_equal(decide_as(ADA, large), PAWL_E_LIMIT);
    assert_int_equal(
        decide_as(caller("eve", "other/request,start", NULL), submission("laptop", "{}")),
        PAWL_E_FORBIDDEN);
    assert_null(world_first(&driven, TABLE_INSTANCE));
    assert_string_equal(ask(ADA, REQUEST_FORMS, (struct msg_tasks){0}, "[.forms[].definition]"),
                        "[\"laptop\"]");
}

static void test_request_ids_are_separate_for_each_requester(void **state)
{
    (void)state;
    struct command command = submission("laptop", "{}");
    char taken[37];
    command.request = world_id(777777);
    id128_format(command.request, taken);
    command.start.workflow_id = bytes_string(taken);
    command.start.on_conflict = ON_CONFLICT_TERMINATE;
    driver_deploy(LAPTOP);
    driver_start("laptop", taken, "{}");
    const char *before = driver_show(taken, "[.run, .status]"), *first = accepted(ADA, command);
    assert_string_equal(accepted(ADA, command), first);
    assert_string_not_equal(accepted(BOB, command), first);
    assert_string_equal(driver_show(taken, "[.run, .status]"), before);
    command.start.input = json_value("{\"n\": 2}");
    assert_int_equal(decide_as(ADA, command), PAWL_E_CONFLICT);
    assert_string_equal(listed(ADA, ".requests | length"), "1");

    const struct task_viewer viewer = task_viewer_of(ADA);
    struct command start = command = submission("laptop", "{}");
    command.request = world_id(777778);
    start.request = requester_request_id(requester_of(&viewer), command.request);
    start.verb = VERB_START;
    assert_int_equal(decide_as(caller("app", "start", NULL), start), PAWL_OK);
    assert_int_equal(show_error(ADA, answer_text("run")), PAWL_E_NOT_FOUND);
    assert_int_equal(decide_as(ADA, command), PAWL_E_CONFLICT);
}

static void test_a_fork_is_a_request_until_it_is_deleted_but_a_child_is_not(void **state)
{
    (void)state;
    driver_deploy(LAPTOP);
    driver_deploy(DRIVER_HEAD("parent", "1.0.0",
                              OFFER("{}")) "do: [ a: { run: { workflow: { namespace: test, name: "
                                           "laptop, version: '1.0.0', input: {} } } } ]");
    accepted(BOB, submission("parent", "{}"));
    driver_advance_ms(1);
    driver_complete();
    assert_string_equal(listed(BOB, "[.requests[] | .definition, .status, .outcome]"),
                        "[\"parent\",\"completed\",null]");
    const char *id = accepted(ADA, submission("laptop", "{\"n\": 1}"));
    driver_complete();
    driver_advance_ms(1);
    control(id, (struct msg_control){.act = CONTROL_FORK, .task = BYTES_LITERAL("buy")});
    assert_string_equal(listed(ADA, "[.requests[].status]"), "[\"running\",\"completed\"]");
    control(id, (struct msg_control){.act = CONTROL_DELETE});
    assert_string_equal(listed(ADA, "[.requests[] | .title, .status]"), "[\"No. 1\",\"running\"]");
    assert_int_equal(show_error(ADA, id), PAWL_E_NOT_FOUND);
}

static void test_pages_cover_the_permitted_namespaces(void **state)
{
    (void)state;
    static const char *const pages[] = {"[\"test\",\"hr\"]", "[\"test\",\"test\"]", "[\"hr\"]"};
    struct msg_tasks asked = {.limit = 2};
    driver_deploy(LAPTOP);
    driver_deploy("document: { dsl: '1.0.3', namespace: hr, name: laptop, version: '1.0.0'" OFFER(
        "{}") " }\n" REST);
    for (int i = 0; i < 5; i++) {
        struct command command = submission("laptop", "{}");
        accepted(BOB, command);
        command.start.namespace_name = i % 3 == 0 ? BYTES_LITERAL("hr") : space;
        accepted(ADA, command);
        driver_advance_ms(1);
    }
    for (size_t i = 0; i < 3; i++) {
        assert_string_equal(ask(ADA, REQUEST_SUBMISSIONS, asked, "[.requests[].namespace]"),
                            pages[i]);
        asked.after = unquoted(ask(ADA, REQUEST_SUBMISSIONS, asked, ".next // \"\""));
    }
    assert_int_equal(asked.after.size, 0);
    asked.limit = 1;
    assert_string_equal(ask(BOB, REQUEST_FORMS, asked, "[.forms[].namespace]"), "[\"test\"]");
    assert_string_equal(ask(ADA, REQUEST_FORMS, asked, "[.forms[].namespace]"), "[\"hr\"]");
    asked.after = unquoted(ask(ADA, REQUEST_FORMS, asked, ".next"));
    assert_string_equal(ask(ADA, REQUEST_FORMS, asked, "[.forms[].namespace]"), "[\"test\"]");
}

static void test_wrong_forms_are_rejected(void **state)
{
    (void)state;
    const struct command create = {.kind = CMD_CREDENTIAL,
                                   .credential = {.name = BYTES_LITERAL("bob"),
                                                  .key = person("sso:bob", 9)->subject,
                                                  .kind = CREDENTIAL_PERSON,
                                                  .rights = BOB->rights}};
    driver_assert_rejected(DRIVER_HEAD("a", "1.0.0", OFFER("{ outcome: [ '${ .a }' ] }")) REST,
                           "no expressions");
    driver_assert_rejected(
        DRIVER_HEAD("a", "1.0.0",
                    OFFER("{}")) "input: { schema: { document: { type: string } } }\n" REST,
        "needs its fields");
    assert_int_equal(driver_decide(create), PAWL_OK);
}

#define PAGE(options) OFFER("{ title: 'Größe ${ .n }', " options " }")
#define ORDER(options)                                                                             \
    DRIVER_HEAD("order", "1.0.0", PAGE(options))                                                   \
    INPUT                                                                                          \
    "do:\n"                                                                                        \
    "- open: { set: { n: '${ .n }', secret: 1 }, export: { as: '{ order: . }' } }\n"               \
    "- review:\n"                                                                                  \
    "    call: pawl.human\n"                                                                       \
    "    with: { title: Review, groups: [ boss ], form: { properties: { answer: {\n"               \
    "      x-buttons: true, oneOf: [ { const: go }, { const: back, title: Send back } ] } } } }\n" \
    "- correct:\n"                                                                                 \
    "    if: .value.answer == \"back\"\n"                                                          \
    "    call: pawl.human\n"                                                                       \
    "    with: { title: Correct, users: [ '${ $workflow.startedBy }' ] }\n"                        \
    "    export: { as: '{ order: ($context.order + .value) }' }\n"                                 \
    "    then: review\n"
#define EVERYTHING "record: order, fields: { n: {} }, decisions: true, withdraw: true"
#define BOSS       caller("boss", "work", "boss")

static const char *shown(const struct credential_row *by, const char *id, const char *program)
{
    const struct msg_tasks asked = {.namespace_name = space, .id = bytes_string(id)};
    return ask(by, REQUEST_SUBMISSIONS, asked, program);
}

static struct bytes review_id(void)
{
    return unquoted(ask(BOSS, REQUEST_TASKS, (struct msg_tasks){0}, ".tasks[0].id"));
}

static enum pawl_error act(const struct credential_row *by, enum verb verb, enum task_act kind,
                           struct bytes id, const char *data)
{
    const struct msg_task_act task = {
        .namespace_name = space, .id = id, .act = (uint8_t)kind, .data = json_value(data)};
    return decide_as(by, (struct command){.kind = CMD_TASK, .verb = verb, .task = task});
}

static void review(const char *data)
{
    assert_int_equal(act(BOSS, VERB_WORK, TASK_COMPLETE, review_id(), data), PAWL_OK);
}

static enum pawl_error withdraw(const struct credential_row *by, const char *id)
{
    return act(by, VERB_REQUEST, TASK_WITHDRAW, bytes_string(id), "null");
}

static void test_a_requester_corrects_and_sees_each_round(void **state)
{
    (void)state;
    driver_deploy(ORDER(EVERYTHING));
    const char *id = accepted(ADA, submission("order", "{\"n\": 10}"));
    review("{\"answer\": \"back\", \"reason\": \"Too many\", \"note\": \"secret\"}");
    assert_string_equal(listed(ADA, "[.requests[].tasks[] | [.title, .form]]"),
                        "[[\"Correct\",null]]");

    const struct bytes task = unquoted(shown(ADA, id, ".tasks[0].id"));
    assert_int_equal(act(BOB, VERB_REQUEST, TASK_COMPLETE, task, "{}"), PAWL_E_NOT_FOUND);
    assert_int_equal(act(ADA, VERB_REQUEST, TASK_CLAIM, task, "{}"), PAWL_E_INVALID);
    assert_int_equal(act(ADA, VERB_REQUEST, TASK_COMPLETE, task, "{\"n\": 1}"), PAWL_OK);
    const struct msg_tasks one = {.namespace_name = space, .id = review_id()};
    assert_string_equal(
        ask(BOSS, REQUEST_TASKS, one, ".request | [.requestedBy, .fields, .cancellable]"),
        "[\"ada\",{\"n\":1},null]");

    review("{\"answer\": \"go\"}");
    assert_string_equal(shown(ADA, id, "[.status, .fields, .truncated, .cancellable]"),
                        "[\"completed\",{\"n\":1},false,null]");
    assert_string_equal(
        shown(ADA, id, "[.decisions[] | [.round, .actor, .answer, .label, .reason]]"),
        "[[1,\"boss\",\"back\",\"Send back\",\"Too many\"],"
        "[1,\"ada\",null,null,null],[2,\"boss\",\"go\",null,null]]");
    assert_string_equal(shown(ADA, id, "tojson | test(\"secret\")"), "false");
    assert_int_equal(withdraw(ADA, id), PAWL_E_CONFLICT);
}

static void test_a_requester_cannot_answer_for_a_group_or_a_namesake(void **state)
{
    (void)state;
    const struct credential_row *member = caller("ada", "request", "boss");
    struct credential_row *namesake = caller("ada", "request", NULL);
    namesake->created_us = 1;
    driver_deploy(ORDER(EVERYTHING));
    const char *id = accepted(member, submission("order", "{\"n\": 1}"));
    assert_string_equal(shown(member, id, ".tasks"), "null");
    assert_int_equal(act(member, VERB_REQUEST, TASK_COMPLETE, review_id(), "{}"), PAWL_E_NOT_FOUND);

    review("{\"answer\": \"back\"}");
    const struct bytes task = unquoted(shown(member, id, ".tasks[0].id"));
    assert_int_equal(act(namesake, VERB_REQUEST, TASK_COMPLETE, task, "{}"), PAWL_E_NOT_FOUND);
    assert_int_equal(withdraw(namesake, id), PAWL_E_NOT_FOUND);
}

static void test_a_page_has_only_what_the_definition_offers(void **state)
{
    (void)state;
    driver_deploy(ORDER("outcome: []"));
    const char *id = accepted(ADA, submission("order", "{\"n\": 1}"));
    const struct msg_tasks one = {.namespace_name = space, .id = review_id()};
    assert_string_equal(ask(BOSS, REQUEST_TASKS, one, ".request"), "null");

    review("{\"answer\": \"back\"}");
    assert_string_equal(shown(ADA, id, "[.fields, .decisions, .cancellable]"), "[null,null,null]");
    assert_int_equal(withdraw(ADA, id), PAWL_E_CONFLICT);
    assert_string_equal(shown(ADA, id, ".status"), "\"running\"");
}

static void test_a_table_has_only_its_declared_columns(void **state)
{
    (void)state;
    driver_deploy(
        ORDER("record: order, fields: { rows: { items: { properties: { a: {} } } }, whole: {} }"));
    const char *id = accepted(ADA, submission("order", "{\"n\": 1}"));
    review("{\"answer\": \"back\"}");

    const struct bytes task = unquoted(shown(ADA, id, ".tasks[0].id"));
    const char *data = "{\"rows\": [{\"a\": 1, \"b\": 2}], \"whole\": {\"b\": 3}}";
    assert_int_equal(act(ADA, VERB_REQUEST, TASK_COMPLETE, task, data), PAWL_OK);
    assert_string_equal(shown(ADA, id, ".fields | [.rows, .whole]"), "[[{\"a\":1}],{\"b\":3}]");
}

static void test_a_withdrawal_cancels_unless_an_operator_has_paused(void **state)
{
    (void)state;
    driver_deploy(ORDER(EVERYTHING));
    const char *id = accepted(ADA, submission("order", "{\"n\": 1}"));
    control(id, (struct msg_control){.act = CONTROL_PAUSE});
    assert_int_equal(withdraw(ADA, id), PAWL_E_CONFLICT);
    control(id, (struct msg_control){.act = CONTROL_RESUME});
    assert_int_equal(withdraw(BOB, id), PAWL_E_NOT_FOUND);

    for (int i = 0; i < 2; i++)
        assert_int_equal(withdraw(ADA, id), PAWL_OK);
    assert_string_equal(shown(ADA, id, "[.status, .fields]"), "[\"cancelled\",{\"n\":1}]");
    assert_string_equal(ask(BOSS, REQUEST_TASKS, (struct msg_tasks){0}, ".tasks"), "[]");
}

static void test_the_point_of_no_return_ends_the_time_for_an_exit(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("sale", "1.0.0",
                              ", metadata: { pawl: { request: { withdraw: exit } } "
                              "}") "do:\n"
                                   "- all:\n"
                                   "    try:\n"
                                   "    - ship: { call: work, metadata: { pawl: { commit: workflow "
                                   "} } }\n"
                                   "    - rest: { wait: PT1H }\n"
                                   "    catch: { errors: { with: { type: "
                                   "'https://pawl.dev/exits/request' } } }\n");
    const char *id = accepted(ADA, submission("sale", "{}"));
    assert_int_equal(withdraw(ADA, id), PAWL_E_CONFLICT);

    driver_complete();
    assert_int_equal(withdraw(ADA, id), PAWL_E_CONFLICT);
    assert_string_equal(shown(ADA, id, "[.status, .cancellable]"), "[\"running\",null]");
}

static const char *found(const char *text)
{
    char query[100];
    (void)snprintf(query, sizeof query, "@request = \"%s\"", text);
    const struct msg_list list = {
        .namespace_name = space, .has_details = true, .query = bytes_string(query)};
    return driver_ask(REQUEST_FIND, &schema_list, &list, "[.instances[].requestedBy] | sort");
}

static void test_a_request_is_found_by_title_requester_or_id(void **state)
{
    (void)state;
    driver_deploy(ORDER("outcome: []"));
    const char *id = accepted(ADA, submission("order", "{\"n\": 17}"));
    (void)accepted(BOB, submission("order", "{\"n\": 2}"));
    driver_start("order", "no-request", "{\"n\": 17}");

    assert_string_equal(found("GRÖ"), "[\"ada\",\"bob\"]");
    assert_string_equal(found("e 17"), "[\"ada\"]");
    assert_string_equal(found("Bob"), "[\"bob\"]");
    assert_string_equal(found(id), "[\"ada\"]");
    assert_string_equal(found("170"), "[]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_requester_corrects_and_sees_each_round),
        TEST(test_a_requester_cannot_answer_for_a_group_or_a_namesake),
        TEST(test_a_page_has_only_what_the_definition_offers),
        TEST(test_a_table_has_only_its_declared_columns),
        TEST(test_a_withdrawal_cancels_unless_an_operator_has_paused),
        TEST(test_the_point_of_no_return_ends_the_time_for_an_exit),
        TEST(test_a_request_is_found_by_title_requester_or_id),
        TEST(test_a_requester_sees_the_status_and_the_declared_outcome),
        TEST(test_a_failure_reveals_no_error),
        TEST(test_a_request_belongs_to_its_subject_and_not_to_a_name),
        TEST(test_a_rejected_submission_starts_nothing),
        TEST(test_request_ids_are_separate_for_each_requester),
        TEST(test_a_fork_is_a_request_until_it_is_deleted_but_a_child_is_not),
        TEST(test_pages_cover_the_permitted_namespaces),
        TEST(test_wrong_forms_are_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
