/* The warnings about the flow of data, and the schemas that tools get. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/shape/flow.h"
#include "workflow/shape/lint/warnings.h"
#include "workflow/tasks/kinds.h"

/* clang-format off */
#define HEAD                                                                                       \
    "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: { pawl: {"       \
    " steps: { pay: { input: { type: object, required: [amount], properties: { amount: { type:"    \
    " number }, note: { type: string }, lines: { type: array, items: { type: object,"              \
    " additionalProperties: false, properties: { sku: {} } } } } },"                               \
    " output: { type: object, required: [receipt], properties: { receipt: { type: string } } } }," \
    " ping: { output: { type: 'null' } } } } } }\n"
#define INPUT                                                                                      \
    "input: { schema: { document: { type: object, required: [amount], properties: { amount: {"     \
    " type: number }, lines: { type: array, items: { type: object, properties: { sku: { type:"     \
    " string } } } } } } } }\n"
#define GET  "call: http, with: { method: get, endpoint: 'https://a.example' }"
#define HEAR "listen: { to: { one: { with: { type: t }, correlate: {} } } }"
#define ASK                                                                                        \
    "call: pawl.human, with: { title: t, groups: [g], form: { type: object, properties: {"         \
    " approved: { type: boolean } }, if: { required: [a] }, then: { required: [b] } } }"
#define PAY               "call: pay, with: { amount: 1 }"
#define TASKS(a, b)       INPUT "do: [ { a: { " a " } }, { b: { " b " } } ]"
#define THEN_IF(a, test)  TASKS(a, "wait: PT1S, if: '" test "'")
#define THEN_SET(a, text) TASKS(a, "set: '${ " text " }'")
#define ONLY(a)           INPUT "do: [ { a: { " a " } } ]"
#define SET(text)         "{ s: { set: '${ " text " }' } }"
#define CHOICE(more)      "{ s: { switch: [ { x: { when: .amount > 5, then: end } } ]" more " } }"
#define REST              "{ r: { wait: PT1S } }"
#define LISTEN(to)        ONLY("listen: { to: " to " }")
#define MINE              "{ with: { type: t, subject: '${ $workflow.id }' } }"
#define MCP(method)       "call: mcp, with: { method: " method ", parameters: { name: n }," \
                          " transport: { http: { endpoint: 'https://a.example' } } }"
#define GET_OR(value)     "try: [ { g: { " GET " } } ], catch: { do: [ " SET(value) " ] }"
#define ANYONES           "{ with: { type: t } }"
/* clang-format on */

struct row {
    const char *document;
    const char *warning; /* the start of "CODE: TEXT" of the only one; NULL: there is none */
};

static struct definition *lint(struct bytes source, struct arena *arena, struct findings *found)
{
    struct definition *definition;
    const struct definition_text text = {.source = source, .check = data_flow_check};
    assert_int_equal(definition_lint(text, task_kinds, arena, found, &definition), PAWL_OK);
    return definition;
}

static bool is_as_expected(const struct row *row)
{
    char text[3000];
    struct arena arena = {0};
    struct findings found;
    size_t count = 0;
    snprintf(text, sizeof text, HEAD "%s\n", row->document);
    definition_free(lint(bytes_string(text), &arena, &found));
    bool is_right = true;
    for (size_t i = 0; i < found.count; i++) {
        const struct finding *finding = &found.finding[i];
        is_right &= finding->error == PAWL_OK || finding->is_blocking;
        if (finding->code == NULL || strcmp(finding->code, "unused-schema") == 0 ||
            strcmp(finding->code, "repeatable-write") == 0 ||
            strcmp(finding->code, "discarded-export") == 0) /* see hazards_test.c */
            continue;
        count++;
        snprintf(text, sizeof text, "%s: %s", finding->code, finding->diag.text);
        is_right &= row->warning != NULL &&
                    strncmp(text, row->warning, strlen(row->warning)) == 0 &&
                    finding->diag.line > 1;
    }
    is_right &= count == (row->warning != NULL);
    if (!is_right)
        print_error("%s\n", row->document);
    for (size_t i = 0; i < found.count && !is_right; i++)
        print_error("  %d: %s\n", found.finding[i].diag.line, found.finding[i].diag.text);
    arena_done(&arena);
    return is_right;
}

static void rows_check(const struct row *rows, size_t count)
{
    size_t failures = 0;
    for (size_t i = 0; i < count; i++)
        failures += !is_as_expected(&rows[i]);
    assert_int_equal(failures, 0);
}
#define ROWS_CHECK(rows) rows_check(rows, sizeof(rows) / sizeof(rows)[0])

static void test_replaced_data(void **state)
{
    static const struct row rows[] = {
        {THEN_IF(GET, ".amount > 500"),
         "replaced-data: '.amount' reads the result of 'a', which has replaced the data that had "
         "this field; write '$workflow.input.amount', or declare the result in output.schema"},
        {INPUT "do: [ { a: { call: x } }, { b: { " GET " } }, " CHOICE("") ", " REST " ]",
         "replaced-data: '.amount' reads the result of 'b'"},
        {"do: [ { n: { set: { amount: 1 } } }, { a: { " GET " } }, " CHOICE("") ", " REST " ]",
         "replaced-data: '.amount' reads the result of 'a', which has replaced the data that had "
         "this field; keep the data with 'output: { as: $input }' on 'a'"},
        {THEN_IF(GET, "$workflow.input.amount > 500"), NULL},
        {THEN_IF(GET_OR("{ rate: 1 }"), ".amount > 500"),
         "replaced-data: '.amount' reads the result of 'g'"},
        {THEN_IF(GET_OR("{ amount: 0 }"), ".amount > 500"), NULL},
        {THEN_IF(GET_OR("tojson | fromjson"), ".amount > 500"), NULL},
        {THEN_IF(GET, ".rate > 1"), NULL},
        {THEN_SET(GET, ".amount"), NULL},
        {THEN_IF(GET ", output: { as: $input }", ".amount > 500"), NULL},
        {THEN_IF(GET ", output: { schema: { document: {} } }", ".amount > 500"), NULL},
        {INPUT "do: [ " CHOICE("") ", { c: { call: x, then: s } } ]", NULL},
        {"do: [ { a: { " GET " } }, " CHOICE("") ", " REST " ]", NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_missing_fields(void **state)
{
    static const char null[] = "no-such-field: '.amount' is always null, because the data from 'a' "
                               "has no such field; write '$workflow.input.amount'";
    static const struct row rows[] = {
        {THEN_IF("set: { n: 1 }", ".n > 0 and .amount.net * 2 > .amount"), null},
        {THEN_SET("set: { n: 1 }", "{ amount }"), null},
        {TASKS("set: { n: 1 }",
               "call: http, with: { method: get, endpoint: 'https://a/{amount}' }"),
         "no-such-field: '.amount' is always null, because the data from 'a' has no such field; "
         "replace '{amount}' with '${ $workflow.input.amount | @uri }'"},
        {THEN_SET("set: { total: 1 }", ".totl"),
         "no-such-field: '.totl' is always null, because the data from 'a' has no such field; "
         "write '.total'"},
        {THEN_SET("set: { n: 1, m: 2 }", ".other"),
         "no-such-field: '.other' is always null, because the data from 'a' has no such field; it "
         "has n, m"},
        {THEN_SET("set: { n: 1 }, export: { as: '{ kept: .n }' }", "$context.n"),
         "no-such-field: '$context.n' is always null, because the $context from 'a' has no such "
         "field; write '.n'"},
        {THEN_SET("call: ping", ".amount"),
         "no-such-field: '.amount' is always null, because the data from 'a' is null"},
        {THEN_SET(PAY, ".reciept"),
         "undeclared-field: '.reciept' is not declared for the data from 'a'; write '.receipt'"},
        {THEN_SET(PAY, "$workflow.input.lines | map(.sk)"),
         "undeclared-field: '.sk' is not declared for the workflow's input; write '.sku'"},
        {THEN_SET(PAY, "$workflow.inptu"), "no-such-field: '$workflow.inptu' is always null"},
        {THEN_SET("set: '${ .n = 1 | .m.k += 2 }'", ".m.k + .n + .amount"), NULL},
        {THEN_SET("set: '${ {} | .n = 1 }'", ".amount"), null},
        {THEN_SET("set: { n: 1 }", "(.other // .n), .b?, (try .c), .d == null, .e[]?"), NULL},
        {THEN_SET("set: { n: 1 }", "if has(\"other\") then .other else 0 end"), NULL},
        {THEN_SET("set: { n: 1 }", ".amount // 0"), null},
        {THEN_SET("set: { n: 1 }", ".amount // $workflow.input.amount"), NULL},
        {THEN_SET(PAY, ".reciept // 0"), "undeclared-field: '.reciept'"},
        {THEN_SET(PAY, ".receipts // .receipt"), NULL},
        {THEN_IF(GET, ".amount != null"), NULL},
        {TASKS(PAY, "listen: { to: { one: { with: { subject: '${ .reciept }' } } } }"),
         "undeclared-field"},
        {TASKS("set: { n: 1 }", "if: .m != null, set: '${ .m }'"), NULL},
        {THEN_SET("set: '${ . + { n: 1 } }'", ".amount + .n"), NULL},
        {THEN_SET("set: '${ { (.amount | tostring): 1 } }'", ".amount"), NULL},
        {THEN_SET("set: { n: 1 }, if: .amount > 1", ".amount + .n"), NULL},
        {THEN_SET("set: { n: 1 }, output: { schema: { document: { properties: { m: {} } } } }",
                  ".n"),
         NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_wrong_kinds(void **state)
{
    static const char list[] = "wrong-kind: '.approved' always fails, because the data from 'a' is "
                               "an array; write '.[0].approved'";
    static const struct row rows[] = {
        {THEN_IF(HEAR, "${ .approved }"), list},
        {THEN_IF(HEAR, ".approved // false"), list},
        {THEN_IF(HEAR, ".[0].approved"), NULL},
        {THEN_IF(HEAR, "if type == \"object\" then .approved else .[0] end"), NULL},
        {THEN_IF(PAY, ".receipt > 5"),
         "wrong-kind: '.receipt > 5' compares a string (the data from 'a') with a number"},
        {THEN_SET(PAY, ".receipt + 5"),
         "wrong-kind: '.receipt + 5' always fails: it combines a string"},
        {THEN_SET(PAY, ".[0]"),
         "wrong-kind: '.[0]' always fails: it indexes an object (the data from 'a')"},
        {THEN_SET(PAY, ".receipt | map(.)"),
         "wrong-kind: '.receipt | map(.)' always fails: it iterates"},
        {TASKS(PAY, "for: { in: . }, do: []"),
         "wrong-kind: 'for.in' must give an array, but gives an object"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_connector_arguments(void **state)
{
    static const struct row rows[] = {
        {ONLY("call: sql.a, with: { statement: 'select 1' }"),
         "bad-arguments: 'sql.a' has no argument 'statement'; write 'statements'"},
        {ONLY("call: sql.a, with: { statements: [ { sql: a }, { sql: b, params: [] } ] }"),
         "bad-arguments: 'sql.a' has no argument 'statements[].params'"},
        {ONLY("call: sql.a, with: { statements: [ { sql: a } ], readonly: true }"),
         "bad-arguments: 'sql.a' has no argument 'readonly'"},
        {ONLY("call: sql.a, with: { statements: [ { sql: a, expect: { row: 1 } } ] }"),
         "bad-arguments: 'sql.a' has no argument 'statements[].expect.row'"},
        {ONLY("call: sql.a, with: { statements: [ { sql: BEGIN } ] }"),
         "bad-arguments: the connector can never run 'BEGIN'"},
        {ONLY("call: sql.a, with: { statements: [ { sql: a $2, parameters: [ 1 ] } ] }"),
         "bad-arguments: this SQL takes 2 parameters"},
        {ONLY("call: sql.a, with: { statements: [ { sql: 'a ? `?`', parameters: [ 1 ] } ] }"),
         NULL},
        {ONLY("call: sql.a, with: { statements: [ { sql: 'a ? b' }, { sql: do $$ $1 $$ } ] }"),
         NULL},
        {ONLY("call: sql.a, with: { copy: { from: b, query: c, key: [ d ] } }"),
         "bad-arguments: 'sql.a' requires the argument 'into'"},
        {ONLY("call: sql.a, with: { into: { table: t, upsrt: [ a ] } }"),
         "bad-arguments: 'sql.a' has no argument 'into.upsrt'"},
        {ONLY("call: mail.a, with: { to: a, subjet: b }"),
         "bad-arguments: 'mail.a' has no argument 'subjet'; write 'subject'"},
        {ONLY("call: mail.a, with: { to: a, subject: b, body: c }"),
         "bad-arguments: 'mail.a' has no argument 'body'"},
        {ONLY("call: mail.a, with: { bcc: a, replyTo: b, subject: c, text: d }"), NULL},
        {ONLY("call: mail.a, with: { to: a, template: b }"), NULL},
        {ONLY("call: model.a, with: { messages: [], shema: {} }"),
         "bad-arguments: 'model.a' has no argument 'shema'"},
        {ONLY("call: model.a, with: { messages: [], tools: [ { name: a, paramters: {} } ] }"),
         "bad-arguments: 'model.a' has no argument 'tools[].paramters'"},
        {ONLY("call: model.a, with: { features: [] }"), NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_arguments(void **state)
{
    static const struct row rows[] = {
        {ONLY("call: pay, with: { amount: '${ .amount }', note: x, own: 1 }"), NULL},
        {ONLY("call: pay"), NULL},
        {ONLY("call: pay, with: { note: x }"),
         "bad-arguments: 'pay' requires the argument 'amount'"},
        {ONLY("call: pay, with: { amount: 'EUR ${ .amount }' }"),
         "bad-arguments: 'pay' takes a number as 'amount', but gets a string"},
        {ONLY("call: pay, with: { amount: 1, nte: x }"),
         "bad-arguments: 'pay' has no argument 'nte'; write 'note'"},
        {ONLY("call: pay, with: { amount: 1, lines: [ { id: 1 } ] }"),
         "bad-arguments: 'pay' has no argument 'lines[].id'; it has sku"},
        {TASKS("set: { n: 1 }", "call: pay"),
         "bad-arguments: 'pay' requires the argument 'amount'; add it to 'with'; without 'with', "
         "it gets the data from 'a'"},
        {TASKS("set: { n: 1 }", "call: pay, with: { amount: '${ .m }' }"), "no-such-field"},
        {ONLY(PAY ", metadata: { pawl: { compensate: { call: pay, with: { amount: '${ "
                  "$output.receipt }' } } } }"),
         "bad-arguments: 'pay' takes a number"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_kinds_of_tasks(void **state)
{
    static const struct row rows[] = {
        {THEN_IF(ASK, ".approved"), "no-such-field: '.approved' is always null, because the data "
                                    "from 'a' has no such field; write '.value.approved'"},
        {THEN_IF(ASK, ".value.aproved"), "undeclared-field: '.value.aproved'"},
        {THEN_SET("call: sql.db, with: { statements: [ { sql: select 1 } ] }", ".rows"),
         "undeclared-field: '.rows' is not declared for the data from 'a'; write "
         "'.results[0].rows'"},
        {THEN_SET("call: mail.m, with: { to: a, subject: b, text: c }", ".messageID"),
         "undeclared-field"},
        {THEN_SET(
             "call: sql.db, with: { copy: { from: a, query: b, key: [c] }, into: { table: d } }",
             ".after[0] + .row"),
         "undeclared-field: '.row' is not declared for the data from 'a'; write '.rows'"},
        {THEN_SET(MCP("tools/call"), ".structuredContent.id + .contents[0].text"),
         "undeclared-field: '.contents' is not declared for the data from 'a'; write '.content'"},
        {THEN_SET(MCP("resources/read"), ".contents[0].text"), NULL},
        {THEN_SET("call: mail.m, with: { order: 1 }", ".id"), NULL},
        {THEN_SET("call: model.m, with: { messages: [] }", ".txt"), "undeclared-field"},
        {THEN_SET("emit: { event: { with: { type: t, data: { k: 1 } } } }", ".id + .k"),
         "no-such-field: '.k' is always null, because the data from 'a' has no such field; write "
         "'.data.k'"},
        {THEN_SET("fork: { branches: [ { x: { set: { p: 1 } } }, { y: { " PAY " } } ] }",
                  ".[0].receipt"),
         "no-such-field: '.[0].receipt' is always null, because the data from 'x' has no such "
         "field; write '.[1].receipt'"},
        {ONLY("for: { in: .lines, each: line }, do: [ " SET("{ x: $line.id }") " ]"),
         "undeclared-field: '$line.id'"},
        {THEN_SET("for: { in: .lines }, metadata: { pawl: { concurrency: 2 } }, do: [ { p: { " PAY
                  " } } ]",
                  ".receipt"),
         "wrong-kind: '.receipt' always fails, because the data from 'a' is an array; write "
         "'.[0].receipt'"},
        {THEN_SET("for: { in: .lines }, metadata: { pawl: { concurrency: 2 } }, do: [ { p: { " PAY
                  ", export: { as: . } } } ]",
                  "$context.receipt"),
         "no-such-field: '$context.receipt' is always null, because the initial $context"},
        {ONLY("try: [ { p: { " PAY ", export: { as: . } } } ], catch: { do: [ " SET(
             "$context.receipt + $error.titel") " ] }"),
         "undeclared-field: '$error.titel' is not declared for '$error'; write '$error.title'"},
        {"do: [ { a: { set: { n: '${ $context.m + 1 }' }, export: { as: '{ m: .n }' } } }, { b: { "
         "wait: PT1S, then: a } } ]",
         NULL},
        {"do: [ { a: { set: { x: '${ . }', y: '${ [., .] }' }, then: a } } ]", NULL},
        {"use: { functions: { f: { set: '${ .gift }' } } }\n" TASKS("call: f, with: { n: 1 }",
                                                                    "call: f, with: { gift: 1 }"),
         NULL},
        {"use: { functions: { f: { set: '${ .gfit }' } } }\n" ONLY("call: f, with: { gift: 1 }"),
         "no-such-field"},
        {"use: { extensions: [ { e: { extend: set, before: [ { x: { call: x, then: exit } } ] } } "
         "] }\n" THEN_IF("set: { n: 1 }", ".m"),
         NULL},
        {"use: { extensions: [ { e: { extend: set, before: [ { x: { call: x } } ] } } ] "
         "}\n" THEN_IF("set: { n: 1 }", ".m"),
         "no-such-field"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_uncorrelated_listens(void **state)
{
    static const char warning[] = "uncorrelated-listen: one published event can complete 'a'";
    static const struct row rows[] = {
        {LISTEN("{ one: " ANYONES " }"), warning},
        {LISTEN("{ one: { with: { type: t }, correlate: { k: { from: .id, expect: x } } } }"),
         warning},
        {LISTEN("{ one: { with: { type: t }, correlate: { k: { from: .id } } } }"), warning},
        {LISTEN("{ any: [ " MINE ", " ANYONES " ] }"), warning},
        {LISTEN("{ any: [ " MINE " ], until: { one: " ANYONES " } }"), warning},
        {LISTEN("{ all: [ " MINE ", " ANYONES " ] }"), NULL},
        {LISTEN("{ any: [ " ANYONES " ], until: 'length > 9' }"), NULL},
        {LISTEN("{ one: " MINE " }"), NULL},
        {LISTEN("{ one: { with: { type: t, data: '${ .id == $workflow.id }' } } }"), NULL},
        {LISTEN("{ one: { with: { type: t }, correlate: { k: { from: .id, expect: '${ .amount }' } "
                "} } }"),
         NULL},
        {ONLY(HEAR), NULL},
        {TASKS("listen: { to: { one: " ANYONES " } }", "call: pawl.reply"), warning},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void assert_json(struct buffer *value, const char *expected)
{
    struct buffer text = {0};
    json_write(buffer_bytes(value), JSON_COMPACT, &text);
    buffer_append(&text, "", 1);
    assert_string_equal((const char *)text.data, expected);
    buffer_done(&text);
    buffer_done(value);
}

static void test_schemas_for_generators(void **state)
{
    static const char source[] = HEAD TASKS(PAY, "call: pay, with: { amount: 2, note: '${ .receipt "
                                                 "}' }, output: { as: '[.receipt] | map(.)' }");
    struct arena arena = {0};
    struct findings found;
    struct buffer output = {0}, arguments = {0}, unknown = {0};
    const struct data_flow *flow;
    struct definition *definition = lint(bytes_string(source), &arena, &found);
    (void)state;
    assert_string_equal(found.finding[0].diag.text, "no task calls the step type 'ping'");
    assert_int_equal(data_flow_infer(definition, &arena, &flow), PAWL_OK);
    data_flow_output_schema(flow, &output);
    assert_json(&output, "{\"type\":\"array\",\"items\":{\"type\":\"string\"}}");
    data_flow_arguments_schema(flow, BYTES_LITERAL("pay"), &arguments);
    assert_json(&arguments, "{\"type\":\"object\",\"properties\":{\"amount\":{\"type\":\"number\"},"
                            "\"note\":{\"type\":\"string\"}},\"required\":[\"amount\"],"
                            "\"additionalProperties\":false}");
    data_flow_arguments_schema(flow, BYTES_LITERAL("other"), &unknown);
    assert_json(&unknown, "{}");
    definition_free(definition);
    arena_done(&arena);
}

/* Each round of the loop moves a number on by one of 250 fields, and 1,000 tasks see the change. */
static void test_analysis_that_takes_too_long_rejects_nothing(void **state)
{
    static const char start[] =
        HEAD "do:\n- start: { set: { g: 1 } }\n- shift:\n    set:\n      f0: 1\n";
    struct arena arena = {0};
    struct buffer source = {0};
    struct findings found;
    char line[200];
    size_t count = 0;
    (void)state;
    buffer_append(&source, start, sizeof start - 1);
    for (int i = 1; i < 1250; i++) {
        const int size =
            i < 250 ? snprintf(line, sizeof line, "      f%d: ${ .f%d }\n", i, i - 1)
                    : snprintf(line, sizeof line, "- t%d: { set: '${ . + { g: 1 } }', then: %s }\n",
                               i, i < 1249 ? "continue" : "shift");
        buffer_append(&source, line, (size_t)size);
    }
    struct definition *definition = lint(buffer_bytes(&source), &arena, &found);
    assert_non_null(definition);
    for (size_t i = 0; i < found.count; i++)
        if (found.finding[i].code != NULL && ++count > 0)
            assert_string_equal(found.finding[i].code, "too-complex");
    assert_int_equal(count, 1);
    definition_free(definition);
    buffer_done(&source);
    arena_done(&arena);
}

#define OUTCOME(task)                                                                              \
    "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: { pawl: { "      \
    "request: { outcome: [ decision ] } } } }\ndo: [ a: { " task " } ]"

static void test_an_outcome_that_the_output_lacks(void **state)
{
    (void)state;
    const char *const sources[] = {OUTCOME("set: { decison: 1 }"), OUTCOME("set: { decision: 1 }"),
                                   OUTCOME("wait: PT1S")};
    for (size_t i = 0; i < 3; i++) {
        struct arena arena = {0};
        struct findings found;
        definition_free(lint(bytes_string(sources[i]), &arena, &found));
        assert_int_equal(found.count, i == 0);
        arena_done(&arena);
    }
}

#define NOTE(more)                                                                                 \
    "call: pawl.human, with: { title: t, groups: [g], form: { type: object, required: [note], "    \
    "properties: { approved: {}, note: { type: string } } }" more " }"

static void test_a_rejection_can_omit_required_fields(void **state)
{
    (void)state;
    assert_true(
        is_as_expected(&(struct row){THEN_IF(NOTE(""), ".value.note"), "constant-condition"}));
    assert_true(is_as_expected(
        &(struct row){THEN_IF(NOTE(", requiredToReject: []"), ".value.note"), NULL}));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_rejection_can_omit_required_fields),
        cmocka_unit_test(test_an_outcome_that_the_output_lacks),
        cmocka_unit_test(test_replaced_data),
        cmocka_unit_test(test_missing_fields),
        cmocka_unit_test(test_wrong_kinds),
        cmocka_unit_test(test_arguments),
        cmocka_unit_test(test_connector_arguments),
        cmocka_unit_test(test_kinds_of_tasks),
        cmocka_unit_test(test_uncorrelated_listens),
        cmocka_unit_test(test_schemas_for_generators),
        cmocka_unit_test(test_analysis_that_takes_too_long_rejects_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
