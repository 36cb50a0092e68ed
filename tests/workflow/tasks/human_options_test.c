/* Forms that take data from the run, and an operator's changes to an open human task. */
#include "tests/workflow/support/inbox.h"
#include "tests/workflow/tasks/callers.h"

#define ASK(more)                                                                                  \
    STANDARD_HEAD("ask", "1.0.0")                                                                  \
    "do: [ ask: { call: pawl.human, timeout: { after: PT1H }, with: { title: t, users: [ ada, "    \
    "una ], groups: [ legal ], except: [ rex ]" more " } }, next: { call: work } ]"
#define FORM                                                                                       \
    ", form: { required: [ approved, quote ], properties: { approved: { type: boolean }, amount: " \
    "{ default: 1 }, quote: {}, tags: { type: array }, note: { default: n } } }"
#define OPTIONS                                                                                    \
    ", defaults: { amount: '${ .amount }', note: '${ .note }' }, requiredToReject: [ note ], "     \
    "choices: { quote: '${ .quotes }', tags: [ a, b ] }"

#define ADA caller("ada", "work", NULL)
#define BOB caller("bob", "work", NULL)
#define OPS caller("ops", "control", NULL)

static struct bytes task;

static const char *ask(const struct credential_row *by, enum request_kind kind,
                       struct msg_tasks asked, const char *program)
{
    asked.viewer = task_viewer_of(by);
    return driver_ask(kind, &schema_tasks, &asked, program);
}

static const char *open_tasks(const char *user, const char *program)
{
    return ask(OPS, REQUEST_OPEN_TASKS, (struct msg_tasks){.user = bytes_string(user)}, program);
}

static void task_open(const char *source, const char *workflow, const char *input)
{
    driver_deploy(source);
    driver_start("ask", workflow, input);
    const char *id = open_tasks(NULL, ".tasks[0].id");
    task = bytes_of(id + 1, strlen(id) - 2);
}

static struct command command_of(uint8_t verb, uint8_t act, const char *data)
{
    return (struct command){
        .kind = CMD_TASK,
        .verb = verb,
        .task = {.namespace_name = space, .id = task, .act = act, .data = json_value(data)}};
}

static enum pawl_error complete(const struct credential_row *by, const char *data)
{
    return decide_as(by, command_of(VERB_WORK, TASK_COMPLETE, data));
}

/* Each name may be NULL. */
static struct command reassignment(const char *from, const char *user, const char *group)
{
    struct command command = command_of(VERB_CONTROL, TASK_REASSIGN, "null");
    command.task.from = bytes_string(from);
    command.task.users = caller("", "work", user)->groups;
    command.task.groups = caller("", "work", group)->groups;
    command.task.reason = BYTES_LITERAL("leave");
    return command;
}

static void test_a_form_takes_defaults_and_choices_from_the_run(void **state)
{
    (void)state;
    task_open(ASK(FORM OPTIONS), "w",
              "{\"amount\": 40, \"quotes\": [{\"value\": 1, \"label\": \"Acme\"}, 2]}");
    const struct msg_tasks one = {.namespace_name = space, .id = task};
    assert_string_equal(
        ask(ADA, REQUEST_TASKS, one,
            ".form.properties | [.amount, .note, .quote.anyOf, .tags.items]"),
        "[{\"default\":40},{\"default\":\"n\"},"
        "[{\"const\":1,\"title\":\"Acme\"},{\"const\":2}],{\"enum\":[\"a\",\"b\"]}]");
    assert_int_equal(complete(ADA, "{\"approved\": true, \"quote\": 3}"), PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "{\"approved\": true, \"quote\": 1, \"tags\": [\"c\"]}"),
                     PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "{\"approved\": true, \"quote\": 1, \"tags\": [\"b\"]}"),
                     PAWL_OK);
    driver_start("ask", "null", "{}");
    driver_start("ask", "unlabelled", "{\"quotes\": [{\"value\": 1}]}");
    assert_non_null(strstr(driver_show("null", ".fault.detail"), "choices of 'quote'"));
    assert_non_null(strstr(driver_show("unlabelled", ".fault.detail"), "each choice of 'quote'"));
}

static void test_a_rejection_has_its_own_required_fields(void **state)
{
    (void)state;
    task_open(ASK(FORM OPTIONS), "w", "{\"quotes\": []}");
    assert_int_equal(complete(ADA, "{\"approved\": true, \"note\": \"x\"}"), PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "{\"note\": \"x\"}"), PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "{\"approved\": false}"), PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "{\"approved\": false, \"note\": \"x\", \"quote\": 1}"),
                     PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "{\"approved\": false, \"note\": \"x\"}"), PAWL_OK);
}

static void test_required_fields_need_an_object(void **state)
{
    (void)state;
    task_open(ASK(FORM), "w", "{}");
    assert_int_equal(complete(ADA, "null"), PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "true"), PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "[]"), PAWL_E_INVALID);
    assert_int_equal(complete(ADA, "{\"approved\": true, \"quote\": 1}"), PAWL_OK);
}

static void test_options_must_name_fields_of_the_form(void **state)
{
    (void)state;
    driver_assert_rejected(ASK(FORM ", defaults: { amont: 1 }"), "no field 'amont'");
    driver_assert_rejected(ASK(FORM ", choices: { quote: .quotes }"), "choices of a field");
    driver_assert_rejected(ASK(FORM ", requiredToReject: [ why ]"), "no field 'why'");
    driver_assert_rejected(ASK(", requiredToReject: []"), "no field 'approved'");
}

static void test_a_deputy_replaces_one_user(void **state)
{
    (void)state;
    task_open(ASK(""), "w", "{}");
    const char *before = open_tasks("ada", ".tasks[0] | [.id, .dueAt, .title]");
    assert_int_equal(decide_as(ADA, command_of(VERB_WORK, TASK_CLAIM, "null")), PAWL_OK);
    driver_advance_ms(1000);
    struct command first = reassignment("ada", "bob", NULL),
                   other = reassignment("ada", "eve", NULL);
    first.request = other.request = world_id(777777);
    assert_int_equal(decide_as(OPS, first), PAWL_OK);
    assert_int_equal(decide_as(OPS, first), PAWL_OK);
    assert_int_equal(decide_as(OPS, other), PAWL_E_CONFLICT);
    assert_int_equal(decide_as(OPS, reassignment("ada", "eve", NULL)), PAWL_E_CONFLICT);
    assert_string_equal(open_tasks("ada", ".tasks"), "[]");
    assert_string_equal(
        ask(BOB, REQUEST_TASKS, (struct msg_tasks){0}, ".tasks[0] | [.id, .dueAt, .title]"),
        before);
    assert_string_equal(driver_show("w", ".steps[0].input | .users + .groups"),
                        "[\"una\",\"bob\",\"legal\"]");
    assert_string_equal(
        driver_history("w", "[.events[] | select(.by == \"ops\") | .event, .detail, .value.users]"),
        "[\"human-task-reassigned\",\"leave\",[\"una\",\"bob\"]]");
    assert_string_equal(driver_ask(REQUEST_AUDIT, &schema_list, &(struct msg_list){0},
                                   ".acts[0] | [.act, .detail]"),
                        "[\"task-reassigned\",\"to bob\"]");
    assert_int_equal(complete(ADA, "null"), PAWL_E_NOT_FOUND);
    assert_int_equal(complete(BOB, "null"), PAWL_OK);
    assert_int_equal(decide_as(OPS, reassignment(NULL, "eve", NULL)), PAWL_E_CONFLICT);
    const struct view view = world_view(&driven);
    assert_int_equal(inbox_orphan_count(&view, "test"), 0);
    driver_complete();
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_FORK,
                                                              .task = BYTES_LITERAL("next")}),
                     PAWL_OK);
}

static void test_a_reassigned_task_keeps_its_exclusions(void **state)
{
    (void)state;
    task_open(ASK(""), "w", "{}");
    assert_int_equal(decide_as(OPS, reassignment(NULL, "Rex", NULL)), PAWL_E_CONFLICT);
    assert_int_equal(decide_as(OPS, reassignment(NULL, NULL, NULL)), PAWL_E_INVALID);
    assert_int_equal(decide_as(OPS, reassignment(NULL, "", NULL)), PAWL_E_INVALID);
    assert_int_equal(decide_as(OPS, reassignment(NULL, NULL, "sales")), PAWL_OK);
    assert_string_equal(open_tasks(NULL, ".tasks[0] | [.users, .groups, .excluded]"),
                        "[[],[\"sales\"],[\"rex\"]]");
    assert_int_equal(complete(caller("rex", "work", "sales"), "null"), PAWL_E_FORBIDDEN);
    assert_int_equal(complete(caller("sam", "work", "sales"), "null"), PAWL_OK);
}

static void test_an_operator_releases_but_never_decides(void **state)
{
    (void)state;
    task_open(ASK(""), "w", "{}");
    struct command by_candidate = reassignment(NULL, "bob", NULL);
    by_candidate.verb = VERB_WORK;
    assert_int_equal(decide_as(ADA, by_candidate), PAWL_E_INVALID);
    assert_int_equal(decide_as(OPS, command_of(VERB_CONTROL, TASK_COMPLETE, "null")),
                     PAWL_E_INVALID);
    assert_int_equal(decide_as(OPS, command_of(VERB_CONTROL, TASK_CLAIM, "null")), PAWL_E_INVALID);
    assert_string_equal(ask(caller("ada", "work,other/control", NULL), REQUEST_OPEN_TASKS,
                            (struct msg_tasks){0}, ".tasks"),
                        "[]");
    assert_int_equal(
        decide_as(caller("lee", "work", "legal"), command_of(VERB_WORK, TASK_CLAIM, "null")),
        PAWL_OK);
    assert_int_equal(decide_as(OPS, reassignment("una", "bob", NULL)), PAWL_OK);
    assert_string_equal(open_tasks("lee", ".tasks | length"), "1");
    assert_int_equal(decide_as(OPS, command_of(VERB_CONTROL, TASK_RELEASE, "null")), PAWL_OK);
    assert_int_equal(complete(ADA, "null"), PAWL_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_form_takes_defaults_and_choices_from_the_run),
        TEST(test_a_rejection_has_its_own_required_fields),
        TEST(test_required_fields_need_an_object),
        TEST(test_options_must_name_fields_of_the_form),
        TEST(test_a_deputy_replaces_one_user),
        TEST(test_a_reassigned_task_keeps_its_exclusions),
        TEST(test_an_operator_releases_but_never_decides),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
