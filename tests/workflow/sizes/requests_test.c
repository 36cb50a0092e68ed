/* The page of a request with many decisions, tasks and files, and with large fields. */
#include "proto/text/file_id.h"
#include "tests/workflow/sizes/sizes.h"
#include "tests/workflow/tasks/callers.h"

#define ADA  caller("ada", "request", NULL)
#define BOSS caller("boss", "work", NULL)
#define HUMAN(name, user, more)                                                                    \
    "{ " name ": { call: pawl.human, with: { title: " name ", users: [ " user " ]" more " } } }, "
#define REVIEW(name)        HUMAN(name, "boss", "")
#define TIMES(count, tasks) "{ each: { for: { in: '[range(" #count ")]' }, do: [ " tasks " ] } }, "
#define AGAIN(name)         "{ again: { set: { a: 1 }, then: " name " } }, "
#define REST                "{ rest: { wait: P1D } }"

static const char *request_id;

static enum pawl_error submit(const struct credential_row *by, const char *input)
{
    const struct command command = {.kind = CMD_START,
                                    .verb = VERB_REQUEST,
                                    .start = {.namespace_name = space,
                                              .definition = BYTES_LITERAL("order"),
                                              .input = json(input)}};
    TRY(decide_as(by, command));
    request_id = answer_text("id");
    driver_advance_ms(0);
    return PAWL_OK;
}

static void request_open(const char *options, const char *tasks)
{
    driver_deploy(text(
        "%sinput: { schema: { document: { properties: { n: {} } } } }\ndo: [ %s ]",
        text(DRIVER_HEAD("order", "1.0.0", ", metadata: { pawl: { request: { %s } } }"), options),
        tasks));
    assert_int_equal(submit(ADA, "{'n': 1}"), PAWL_OK);
}

static const char *page(const char *program)
{
    const struct msg_tasks asked = {
        .namespace_name = space, .id = bytes_string(request_id), .viewer = task_viewer_of(ADA)};
    return driver_ask(REQUEST_SUBMISSIONS, &schema_tasks, &asked, program);
}

static enum pawl_error try_decide(const char *title, const char *data)
{
    const struct msg_tasks asked = {.viewer = task_viewer_of(BOSS)};
    const char *id = driver_ask(REQUEST_TASKS, &schema_tasks, &asked,
                                text("[.tasks[] | select(.title == \"%s\")][0].id", title));
    const struct msg_task_act task = {.namespace_name = space,
                                      .id = string_content(id),
                                      .act = TASK_COMPLETE,
                                      .data = json(data)};
    return decide_as(BOSS, (struct command){.kind = CMD_TASK, .verb = VERB_WORK, .task = task});
}

static void decide(const char *title, const char *data)
{
    if (try_decide(title, data) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
    driver_advance_ms(1);
}

/* ---- decisions ---- */

static void the_newest_100_decisions_are_listed_with_their_rounds(void **state)
{
    (void)state;
    checks_skip();
    request_open("decisions: true", REVIEW("a") REVIEW("b") AGAIN("a"));
    assert_json(page("[.decisions, .truncated]"), "[[],false]");

    for (int i = 1; i <= 100; i++)
        decide(i % 2 == 1 ? "a" : "b", text("{'reason': '%d'}", i));
    assert_json(page("[.truncated, (.decisions[] | .title, .round)]"),
                text("[false,%s]", series("'a',#,'b',#,", 1, 50)));

    decide("a", "{'reason': '101'}");
    assert_json(page("[.truncated, .decisions[].reason]"),
                text("[true,%s]", series("'#',", 2, 101)));
}

static void a_round_starts_when_a_task_recurs_for_the_same_item(void **state)
{
    (void)state;
    request_open("decisions: true", REVIEW("a") TIMES(3, REVIEW("b")) AGAIN("each"));
    decide("a", "{}");
    for (int i = 0; i < 7; i++)
        decide("b", "{}");
    assert_json(page("[.decisions[].round]"), "[1,1,1,1,2,2,2,3]");
}

static void concurrent_decisions_keep_their_titles_and_a_skip_is_no_decision(void **state)
{
    struct msg_control skip = {.act = CONTROL_SKIP, .task = BYTES_INITIAL("d")};
    (void)state;
    request_open("decisions: true", "{ all: { fork: { branches: [ " REVIEW("a") REVIEW("b")
                                        REVIEW("c") REVIEW("d") " ] } } }");
    assert_true(id128_parse(bytes_string(request_id), &skip.run));

    decide("b", "{'reason': 'b'}");
    assert_int_equal(driver_control("", skip), PAWL_OK);
    decide("c", "{'reason': 'c'}");
    decide("a", "{'reason': 'a'}");
    assert_json(page("[.truncated, (.decisions[] | .title + .reason)]"), "[false,'bb','cc','aa']");
}

static void decisions_are_sought_in_the_last_5000_records(void **state)
{
    const char *titles = "[.truncated, .decisions[].title]";
    (void)state;
    checks_skip();
    request_open("decisions: true",
                 REVIEW("a") "{ all: { fork: { branches: [ " REVIEW("b") "{ busy: { do: [ " TIMES(
                     51, TIMES(100, "{ w: { call: work } }")) REVIEW("c") " ] } } ] } } }");
    decide("a", "{}");
    for (int i = 0; i < 4900; i++)
        driver_complete();
    assert_json(page(titles), "[false,'a']");

    for (int i = 0; i < 200; i++)
        driver_complete();
    assert_json(page(titles), "[true]");

    /* The opening of `b` is too old as well. */
    decide("b", "{}");
    decide("c", "{}");
    assert_json(page(titles), "[true,'c']");
}

static void a_decision_has_the_label_of_its_answer_and_a_bounded_reason(void **state)
{
    (void)state;
    request_open("decisions: true",
                 text(HUMAN("a", "boss",
                            ", form: { properties: { answer: { x-buttons: true, anyOf: [ %s "
                            "{ const: long, title: %s } ] } } }") AGAIN("a"),
                      series("{ const: v#, title: t# }, ", 1, 3), letters(200)));

    decide("a", text("{'answer': 'v3', 'reason': '%sé'}", letters(1999)));
    decide("a", text("{'answer': 'long', 'reason': '%s'}", letters(40000)));
    assert_json(page("[.decisions[] | .answer, .label[:2], (.label, .reason | length)]"),
                "['v3','t3',2,1999,'long','xx',128,2000]");
}

/* ---- fields and tasks ---- */

#define RECORD(value) "{ note: { call: work, export: { as: '{ order: " value " }' } } }, "

static void fields_beyond_128_kib_are_omitted_and_the_page_is_marked(void **state)
{
    const char *sizes = "[.truncated, (.fields.n, .fieldSchemas | length)]";
    (void)state;
    request_open("record: order, fields: { n: {} }, decisions: true",
                 TIMES(2, RECORD("{ n: (\"x\" * (131060 + $item)), other: (\"y\" * 200000) }")));
    assert_json(page(".fields"), "{'n':1}");

    driver_complete();
    assert_json(page(sizes), "[false,131060,1]");
    driver_complete();
    assert_json(page(sizes), "[true,0,0]");
}

static void undeclared_members_are_hidden_in_every_row_and_at_every_depth(void **state)
{
    (void)state;
    request_open(
        "record: order, fields: { a: {}, n: { items: { properties: { rows: { items: "
        "{ properties: { k: {} } } } } } } }",
        RECORD(
            "{ a: false, n: [range(1; 21) | { s: 1, rows: [null, { s: 1, k: . }, { s: 1 }] }] }"));
    driver_complete();
    assert_json(page("[.fields.a, .fields.n[]]"),
                text("[false,%s]", series("{'rows':[null,{'k':#},{}]},", 1, 20)));
}

static void a_requester_sees_eight_own_tasks_among_those_of_others(void **state)
{
    (void)state;
    request_open("outcome: []", text("{ all: { fork: { branches: [ %s ] } } }",
                                     series(text("{ w#: { wait: P1D } }, " REVIEW("b#")
                                                     HUMAN("a#", "ada", ", show: { text: %s# }"),
                                                 letters(5000)),
                                            1, 9)));
    assert_json(page("[.tasks[] | .title, .show.text[-1:]]"),
                text("[%s]", series("'a#','#',", 1, 8)));
}

static void a_request_that_compensates_cannot_be_withdrawn_again(void **state)
{
    (void)state;
    request_open(
        "withdraw: true",
        "{ a: { call: work, metadata: { pawl: { compensate: { call: undo } } } } }, " REST);
    const struct command withdrawal = {
        .kind = CMD_TASK,
        .verb = VERB_REQUEST,
        .task = {.namespace_name = space, .id = bytes_string(request_id), .act = TASK_WITHDRAW}};
    driver_complete();

    /* The page follows the version of the run. */
    driver_deploy(DRIVER_HEAD("order", "2.0.0", "") "do: [ " REST " ]");
    assert_json(page("[.status, .cancellable]"), "['running',true]");
    assert_int_equal(decide_as(ADA, withdrawal), PAWL_OK);
    assert_json(page("[.status, .cancellable]"), "['running',null]");
}

/* ---- files ---- */

static const char *file_of(const char *owner)
{
    static const uint8_t key[FILE_KEY_BYTES], content[FILE_HASH_BYTES];
    char id[FILE_ID_DIGITS + 1];
    file_id_make(key, space, content, bytes_string(owner), id);
    return text("{'$file': 'test/%s'},", id);
}

static void each_of_100_files_must_be_own_or_shown(void **state)
{
    const char *own = file_of("ada"), *foreign = file_of("bob"), *shown = file_of("cy");
    (void)state;
    request_open("outcome: []",
                 text(HUMAN("a", "boss", ", show: { files: [ %s %s ] }"), own, shown));

    assert_int_equal(try_decide("a", text("{'n': [%s%s]}", shown, foreign)), PAWL_E_INVALID);
    decide("a", text("{'n': [%s%s%s]}", shown, file_of("boss"), own));

    const char *many = series(own, 1, 99);
    assert_int_equal(submit(ADA, text("{'n': [%s%s]}", many, own)), PAWL_OK);
    assert_int_equal(submit(ADA, text("{'n': [%s%s%s]}", many, own, own)), PAWL_E_LIMIT);
    assert_int_equal(submit(ADA, text("{'n': [%s[%s]]}", many, foreign)), PAWL_E_INVALID);
    assert_int_equal(submit(caller("ada", "request,read", NULL), text("{'n': [%s]}", foreign)),
                     PAWL_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(the_newest_100_decisions_are_listed_with_their_rounds),
        TEST(a_round_starts_when_a_task_recurs_for_the_same_item),
        TEST(concurrent_decisions_keep_their_titles_and_a_skip_is_no_decision),
        TEST(decisions_are_sought_in_the_last_5000_records),
        TEST(a_decision_has_the_label_of_its_answer_and_a_bounded_reason),
        TEST(fields_beyond_128_kib_are_omitted_and_the_page_is_marked),
        TEST(undeclared_members_are_hidden_in_every_row_and_at_every_depth),
        TEST(a_requester_sees_eight_own_tasks_among_those_of_others),
        TEST(a_request_that_compensates_cannot_be_withdrawn_again),
        TEST(each_of_100_files_must_be_own_or_shown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
