#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/yaml.h"
#include "tests/workflow/support/world.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/finding.h"
#include "workflow/tasks/kinds.h"

#define HEAD "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0' }\n"

struct wrong {
    const char *text;
    enum pawl_error error;
    int line, column;
    const char *message; /* part of it */
};

/* A linter says the same, among the rest. */
static bool is_found(const struct wrong *row, const struct pawl_diag *diag)
{
    struct arena arena = {.limit = 0};
    struct findings findings;
    struct definition *definition;
    enum pawl_error error =
        definition_lint((struct definition_text){.source = bytes_string(row->text)}, task_kinds,
                        &arena, &findings, &definition);
    assert_int_equal(error, PAWL_OK);
    assert_null(definition);
    bool is_there = false;
    for (size_t i = 0; i < findings.count; i++)
        is_there |= findings.finding[i].error == row->error &&
                    findings.finding[i].diag.line == diag->line &&
                    findings.finding[i].diag.column == diag->column &&
                    strcmp(findings.finding[i].diag.text, diag->text) == 0;
    arena_done(&arena);
    return is_there;
}

static void check_wrong(const struct wrong *rows, size_t count)
{
    size_t failures = 0;
    for (size_t i = 0; i < count; i++) {
        struct definition *definition = NULL;
        struct pawl_diag diag = {.line = 0};
        enum pawl_error error =
            definition_read(bytes_string(rows[i].text), task_kinds, &definition, &diag);
        bool is_right = error == rows[i].error && diag.line == rows[i].line &&
                        diag.column == rows[i].column &&
                        strstr(diag.text, rows[i].message) != NULL && is_found(&rows[i], &diag);
        if (!is_right)
            print_error("row %zu: %s at %d:%d: %s\n  for\n%s\n", i, pawl_error_name(error),
                        diag.line, diag.column, diag.text, rows[i].text);
        failures += !is_right;
        assert_null(definition);
    }
    assert_int_equal(failures, 0);
}
#define CHECK_WRONG(rows) check_wrong(rows, sizeof(rows) / sizeof(rows)[0])

static struct definition *read_right(const char *text)
{
    struct definition *definition = NULL;
    struct pawl_diag diag = {.line = 0};
    enum pawl_error error = definition_read(bytes_string(text), task_kinds, &definition, &diag);
    if (error != PAWL_OK)
        print_error("%s at %d:%d: %s\n  for\n%s\n", pawl_error_name(error), diag.line, diag.column,
                    diag.text, text);
    assert_int_equal(error, PAWL_OK);
    return definition;
}

static void test_document_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {"", PAWL_E_INVALID, 0, 0, "empty"},
        {"[]", PAWL_E_INVALID, 1, 1, "a definition is a list; it must be a map"},
        {"do: []", PAWL_E_INVALID, 1, 1, "is missing 'document'"},
        {"document: { dsl: 1.0, namespace: n, name: d, version: '1.0.0' }\ndo: []", PAWL_E_INVALID,
         1, 18, "quotes"},
        {"document: { dsl: '0.8', namespace: n, name: d, version: '1.0.0' }\ndo: []",
         PAWL_E_INVALID, 1, 18, "not a version"},
        {"document: { dsl: '2.0.0', namespace: n, name: d, version: '1.0.0' }\ndo: []",
         PAWL_E_UNSUPPORTED, 1, 18, "version 1.0"},
        {"document: { dsl: '1.0.0', namespace: n_, name: d, version: '1.0.0' }\ndo: []",
         PAWL_E_INVALID, 1, 38, "namespace 'n_'"},
        {"document: { dsl: '1.0.0', namespace: n, name: d, version: '1.0' }\ndo: []",
         PAWL_E_INVALID, 1, 59, "semantic version"},
        {"document: { dsl: '1.0.0', namespace: n, nam: d, version: '1.0.0' }\ndo: []",
         PAWL_E_INVALID, 1, 41, "did you mean 'name'?"},
        {HEAD "do: []", PAWL_E_INVALID, 2, 5, "at least one task"},
        {HEAD "outptu: []", PAWL_E_INVALID, 2, 1, "did you mean 'output'?"},
        {HEAD "do: { a: { set: '' } }", PAWL_E_INVALID, 2, 5, "a list"},
        {HEAD "do: [ a ]", PAWL_E_INVALID, 2, 7, "a map"},
        {HEAD "schedule: {}\ndo: []", PAWL_E_INVALID, 2, 11, "one of every, cron, after and on"},
        {HEAD "schedule: { every: PT1S, cron: '@daily' }\ndo: []", PAWL_E_INVALID, 2, 11,
         "one of every, cron, after and on"},
        {HEAD "schedule: { every: PT0.1S }\ndo: []", PAWL_E_INVALID, 2, 20, "at least one second"},
        {HEAD "schedule: { cron: '* * *' }\ndo: []", PAWL_E_INVALID, 2, 19, "five fields"},
        {HEAD "evaluate: { language: js }\ndo: []", PAWL_E_UNSUPPORTED, 2, 23, "jq"},
        {HEAD "evaluate: { mode: loose }\ndo: []", PAWL_E_UNSUPPORTED, 2, 19, "strict"},
        {HEAD "use: { secrets: a }\ndo: []", PAWL_E_INVALID, 2, 17, "a list"},
        {HEAD "use: { authentications: { a: {} } }\ndo: []", PAWL_E_INVALID, 2, 30,
         "exactly one of basic or bearer"},
        {HEAD "input: { schema: {} }\ndo: []", PAWL_E_INVALID, 2, 18, "is missing 'document'"},
        {"document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: { pawl: { "
         "onFault: retry } } }\ndo: []",
         PAWL_E_INVALID, 1, 97, "compensate"},
        {"document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: { pawl: { "
         "onCancel: compensate } } }\ndo: []",
         PAWL_E_UNSUPPORTED, 1, 88, "cancel"},
        {"document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', "
         "title: 5 }\ndo: []",
         PAWL_E_INVALID, 1, 75, "document.title is a number"},
        {"document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', "
         "summary: [ a ] }\ndo: []",
         PAWL_E_INVALID, 1, 77, "document.summary is a list"},
        {"document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', "
         "tags: shop }\ndo: []",
         PAWL_E_INVALID, 1, 74, "document.tags is a string"},
    };
    CHECK_WRONG(rows);
}

#define EVENTS "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: "

static void test_schedule_of_events_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "schedule: { on: {} }\ndo: []", PAWL_E_INVALID, 2, 17, "'one', 'any' or 'all'"},
        {HEAD "schedule: { on: { all: [] } }\ndo: []", PAWL_E_INVALID, 2, 24, "no event"},
        {HEAD "schedule: { on: { any: [], until: '${ . }' } }\ndo: []", PAWL_E_UNSUPPORTED, 2, 28,
         "on one event, or on one event per filter"},
        {HEAD "schedule: { every: PT1S, read: data }\ndo: []", PAWL_E_INVALID, 2, 26,
         "only with 'on'"},
        {HEAD "schedule: { on: { any: [] }, read: all }\ndo: []", PAWL_E_INVALID, 2, 36,
         "schedule.read must be one of"},
        {HEAD "schedule: { on: { one: { with: { type: a, source: '${ .shop }' } } } }\ndo: []",
         PAWL_E_INVALID, 2, 24, "no workflow data yet"},
        {HEAD "schedule: { on: { any: [ { with: { type: a } },\n"
              "  { with: { type: b, data: '${ .n == $context.n }' } } ] } }\ndo: []",
         PAWL_E_INVALID, 3, 3, "no workflow data yet"},
        {HEAD "schedule:\n  on:\n    all:\n      - with: { type: a }\n"
              "      - { with: { type: b }, correlate: { n: { from: .data.n } } }\ndo: []",
         PAWL_E_INVALID, 6, 9, "'n' must be in the 'correlate' of every event"},
        {EVENTS "{ pawl: { schedule: { input: {} } } } }\nschedule: { on: { any: [] } }\ndo: []",
         PAWL_E_INVALID, 1, 100, "the events are the input"},
    };
    CHECK_WRONG(rows);
}

static void test_run_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: { run: {} }", PAWL_E_INVALID, 3, 13, "must have one of"},
        {HEAD "do:\n- a: { run: { shell: {}, script: {} } }", PAWL_E_INVALID, 3, 15, "only one"},
        {HEAD "do:\n- a: { run: { workflow: {} } }", PAWL_E_INVALID, 3, 25,
         "is missing 'namespace'"},
        {HEAD "do:\n- a: { run: { workflow: { namespace: m/n, name: x, version: '1.0.0' } } }",
         PAWL_E_INVALID, 3, 38, "the namespace 'm/n' must have"},
        {HEAD "do:\n- a: { run: { workflow: { namespace: n, name: x, version: '1' } } }",
         PAWL_E_INVALID, 3, 59, "semantic version"},
        {HEAD
         "do:\n- a: { run: { return: all, workflow: { namespace: n, name: x, version: latest } } }",
         PAWL_E_UNSUPPORTED, 3, 23, "can only be 'none'"},
    };
    CHECK_WRONG(rows);
}

static void test_task_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: {}", PAWL_E_INVALID, 3, 6, "must have one of"},
        {HEAD "do:\n- a: { if: true, set: '' }", PAWL_E_INVALID, 3, 12, "must be a string"},
        {HEAD "do:\n- a: { try: [ { b: { set: '' } } ], catch: { errors: { with: {} } } }",
         PAWL_E_INVALID, 3, 62, "filter is empty"},
        {HEAD "do:\n- a: { set: '', call: x }", PAWL_E_INVALID, 3, 8, "only one thing"},
        {HEAD "do:\n- a: { cal: x }", PAWL_E_INVALID, 3, 8, "did you mean 'call'?"},
        {HEAD "do:\n- a: { set: '' }\n  b: { set: '' }", PAWL_E_INVALID, 3, 3, "one name"},
        {HEAD "do:\n- a: { set: '' }\n- a: { set: '' }", PAWL_E_INVALID, 4, 3, "two tasks"},
        {HEAD "do:\n- a/b: { set: '' }", PAWL_E_INVALID, 3, 3, "no '/'"},
        {HEAD "do:\n- a: { set: [] }", PAWL_E_INVALID, 3, 13, "'set' must be"},
        {HEAD "do:\n- a: { set: '', catch: {} }", PAWL_E_INVALID, 3, 17, "'catch' without 'try'"},
        {HEAD "do:\n- a: { set: '', with: {} }", PAWL_E_INVALID, 3, 17, "'with' without 'call'"},
        {HEAD "do:\n- a: { set: '', then: b }", PAWL_E_INVALID, 3, 23,
         "not a task of the same list"},
        {HEAD "do:\n- a: { set: '', then: b }\n- c: { set: '', then: d }", PAWL_E_INVALID, 3, 23,
         "names 'b'"},
        {HEAD "do:\n- one: { set: '', then: tvo }\n- two: { set: '' }", PAWL_E_INVALID, 3, 25,
         "did you mean 'two'?"},
        {HEAD "do:\n- a: { do: [ { b: { set: '', then: a } } ] }", PAWL_E_INVALID, 3, 36,
         "same list"},
        {HEAD "do:\n- a: { switch: [] }", PAWL_E_INVALID, 3, 16, "at least one case"},
        {HEAD "do:\n- a: { switch: [ { b: { when: x } } ] }", PAWL_E_INVALID, 3, 23,
         "is missing 'then'"},
        {HEAD "do:\n- a: { switch: [ { b: { then: end } }, { c: { then: end } } ] }",
         PAWL_E_INVALID, 3, 40, "only one case"},
        {HEAD "do:\n- a: { wait: soon }", PAWL_E_INVALID, 3, 14, "not a duration"},
        {HEAD "do:\n- a: { wait: P1M }", PAWL_E_INVALID, 3, 14, "years or months"},
        {HEAD "do:\n- a: { wait: { fortnights: 1 } }", PAWL_E_INVALID, 3, 16, "none of days"},
        {HEAD "do:\n- a: { try: [] }", PAWL_E_INVALID, 3, 6, "is missing 'catch'"},
        {HEAD "do:\n- a: { try: [], catch: { as: input } }", PAWL_E_INVALID, 3, 30,
         "not a valid variable name"},
        {HEAD "do:\n- a: { try: [], catch: { retry: slow } }", PAWL_E_INVALID, 3, 33,
         "use.retries has no 'slow'"},
        {HEAD "do:\n- a: { try: [], catch: { retry: { backoff: { constant: {}, linear: {} } } } }",
         PAWL_E_INVALID, 3, 44, "exactly one"},
        {HEAD "do:\n- a: { try: [], catch: { retry: { limit: { attempt: { count: -1 } } } } }",
         PAWL_E_INVALID, 3, 62, "from 0"},
        {HEAD "do:\n- a: { try: [], catch: { retry: { jitter: { from: PT3S, to: PT1S } } } }",
         PAWL_E_INVALID, 3, 61, "less than its from"},
        {HEAD "do:\n- a: { try: [], catch: { errors: { with: { kind: x } } } }", PAWL_E_INVALID, 3,
         44, "has no key 'kind'"},
        {HEAD "do:\n- a: { raise: { error: { type: x } } }", PAWL_E_INVALID, 3, 24,
         "is missing 'status'"},
        {HEAD "do:\n- a: { raise: { error: mine } }", PAWL_E_INVALID, 3, 24, "use.errors"},
        {HEAD "do:\n- a: { set: '', timeout: { after: x } }", PAWL_E_INVALID, 3, 35,
         "not a duration"},
        {HEAD "do:\n- a: { set: '', timeout: patience }", PAWL_E_INVALID, 3, 26, "use.timeouts"},
        {HEAD "do:\n- a: { for: .xs, do: [] }", PAWL_E_INVALID, 3, 13, "'for' is a string"},
        {HEAD "do:\n- a: { for: { each: x }, do: [] }", PAWL_E_INVALID, 3, 13, "is missing 'in'"},
        {HEAD "do:\n- a: { for: { in: 3 }, do: [] }", PAWL_E_INVALID, 3, 19, "for.in is a number"},
        {HEAD "do:\n- a: { for: { in: $item }, do: [] }", PAWL_E_INVALID, 3, 19, "item"},
        {HEAD "do:\n- a: { for: { in: ., each: 1x }, do: [] }", PAWL_E_INVALID, 3, 28,
         "not a valid variable name"},
        {HEAD "do:\n- a: { for: { in: ., at: item }, do: [] }", PAWL_E_INVALID, 3, 13, "both"},
        {HEAD "do:\n- a: { for: { in: . } }", PAWL_E_INVALID, 3, 6, "is missing 'do'"},
        {HEAD "do:\n- a: { for: { in: . }, set: '' }", PAWL_E_INVALID, 3, 8, "only one thing"},
        {HEAD "do:\n- a: { while: true, do: [] }", PAWL_E_INVALID, 3, 8, "'while' without 'for'"},
        {HEAD "do:\n- a: { for: { in: . }, do: [] }\n- b: { set: '${ $index }' }", PAWL_E_INVALID,
         4, 13, "index"},
    };
    CHECK_WRONG(rows);
}

static void test_events_that_are_wrong_are_refused_with_their_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: { listen: {} }", PAWL_E_INVALID, 3, 16, "is missing 'to'"},
        {HEAD "do:\n- a: { listen: { to: {} } }", PAWL_E_INVALID, 3, 22, "'one', 'any' or 'all'"},
        {HEAD "do:\n- a: { listen: { to: { all: [] } } }", PAWL_E_INVALID, 3, 29, "no event"},
        {HEAD "do:\n- a: { listen: { to: { all: [], one: {} } } }", PAWL_E_INVALID, 3, 24,
         "one of"},
        {HEAD "do:\n- a: { listen: { to: { one: {} } } }", PAWL_E_INVALID, 3, 29,
         "is missing 'with'"},
        {HEAD "do:\n- a: { listen: { to: { one: { with: {} } } } }", PAWL_E_INVALID, 3, 37,
         "no attribute"},
        {HEAD "do:\n- a: { listen: { to: { one: { with: { orderId: 1 } } } } }", PAWL_E_INVALID, 3,
         39, "'orderId'"},
        {HEAD "do:\n- a: { listen: { to: { one: { with: { data: { a: '${ . }' } } } } } }",
         PAWL_E_INVALID, 3, 45, "one expression"},
        {HEAD "do:\n- a: { listen: { to: { one: { with: { type: a }, correlate: { b: {} } } } } }",
         PAWL_E_INVALID, 3, 66, "is missing 'from'"},
        {HEAD "do:\n- a: { listen: { to: { one: { with: { type: a }, correlate: { b: "
              "{ from: $input } } } } } }",
         PAWL_E_INVALID, 3, 66, "input"},
        {HEAD "do:\n- a: { listen: { to: { one: { with: { type: a } }, until: '.' } } }",
         PAWL_E_INVALID, 3, 59, "only with 'any'"},
        {HEAD "do:\n- a: { listen: { to: { any: [] }, read: all } }", PAWL_E_INVALID, 3, 41,
         "data, envelope and raw"},
        {HEAD "do:\n- a: { foreach: {}, set: '' }", PAWL_E_INVALID, 3, 8, "without 'listen'"},
        {HEAD "do:\n- a: { emit: {} }", PAWL_E_INVALID, 3, 14, "is missing 'event'"},
        {HEAD "do:\n- a: { emit: { event: { with: { data: 1 } } } }", PAWL_E_INVALID, 3, 31,
         "is missing 'type'"},
        {HEAD "do:\n- a: { emit: { event: { with: { type: a, who_is: 1 } } } }", PAWL_E_INVALID, 3,
         42, "'who_is'"},
    };
    CHECK_WRONG(rows);
}

static void test_fork_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: { fork: {} }", PAWL_E_INVALID, 3, 14, "'fork' is missing 'branches'"},
        {HEAD "do:\n- a: { fork: { branches: [], compete: 1 } }", PAWL_E_INVALID, 3, 39,
         "fork.compete must be true or false"},
        {HEAD "do:\n- a: { fork: { branches: [ { b: { do: [], then: c } }, { c: { do: [] } } ] } }",
         PAWL_E_INVALID, 3, 49, "'then' names 'c'"},
    };
    CHECK_WRONG(rows);
}

static void test_schema_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: { set: '', output: { schema: {} } }", PAWL_E_INVALID, 3, 35,
         "is missing 'document'"},
        {HEAD "do:\n- a: { set: '', output: { schema: { resource: {} } } }", PAWL_E_UNSUPPORTED, 3,
         37, "does not fetch schemas"},
        {HEAD "do:\n- a: { set: '', output: { schema: { format: avro, document: {} } } }",
         PAWL_E_UNSUPPORTED, 3, 45, "not 'avro'"},
        {HEAD "do:\n- a: { set: '', output: { schema: { document: { type: text } } } }",
         PAWL_E_INVALID, 3, 47, "/type must be one of null"},
        {HEAD "do:\n- a: { set: '', output: { schema: { document: { items: { typ: a } } } } }",
         PAWL_E_INVALID, 3, 47, "/items has 'typ', which pawl does not know"},
        {HEAD "do:\n- a: { set: '', output: { schema: { document: { $ref: '#/$defs/a' } } } }",
         PAWL_E_INVALID, 3, 47, "/$ref must be a place in this schema"},
        {HEAD "do:\n- a: { set: '', output: { schema: { document: { $ref: '#/examples/0', "
              "examples: [ { required: a } ] } } } }",
         PAWL_E_INVALID, 3, 47, "/$ref must be a place in this schema"},
        {HEAD "do:\n- a: { set: '', output: { schema: { document: { multipleOf: 0 } } } }",
         PAWL_E_INVALID, 3, 47, "/multipleOf must be a number above 0"},
    };
    CHECK_WRONG(rows);
}

/* It would run, and the language's schema refuses it. */
static void test_what_only_the_schema_refuses_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: { set: {} }", PAWL_E_INVALID, 3, 13, "'set' is empty"},
        {HEAD "do:\n- a: { wait: 'PT1,5S' }", PAWL_E_INVALID, 3, 14, "comma"},
        {HEAD "do:\n- a: { wait: 'PT${ .n }S' }", PAWL_E_INVALID, 3, 14, "inside a string"},
        {HEAD "do:\n- a: { wait: { seconds: 1.5 } }", PAWL_E_INVALID, 3, 25, "whole number"},
        {HEAD "do:\n- a: { raise: { error: { type: x, status: 400 } } }", PAWL_E_INVALID, 3, 32,
         "must be a URI"},
        {HEAD "do:\n- a: { raise: { error: { type: 'a://b', status: [ '${ 1 }' ] } } }",
         PAWL_E_INVALID, 3, 49, "an integer"},
        {HEAD "do:\n- a: { raise: { error: { type: 'a://b', status: 1, title: ~ } } }",
         PAWL_E_INVALID, 3, 59, "a string"},
        {HEAD "do:\n- a: { raise: { error: { type: 'a://b', status: 1, instance: x } } }",
         PAWL_E_INVALID, 3, 62, "a pointer to a task"},
    };
    CHECK_WRONG(rows);
}

#define HTTP(with) HEAD "do:\n- a: { call: http, with: { method: get, " with " } }"
#define SECRET     "use: { secrets: [ key ] }\n"

#define RAISING(type) HEAD "do:\n- a: { raise: { error: { type: '" type "', status: 409 } } }"

static void test_the_type_of_an_error_is_any_uri_reference_but_a_word(void **state)
{
    (void)state;
    static const char *const texts[] = {RAISING("/errors/stock"), RAISING("errors/stock"),
                                        RAISING("urn:shop:stock")};
    static const struct wrong rows[] = {
        {RAISING("timeuot"), PAWL_E_INVALID, 3, 32, "must be a URI"},
        {RAISING("stock: too low"), PAWL_E_INVALID, 3, 32, "must be a URI"}};

    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        struct definition *definition = NULL;
        assert_int_equal(definition_read(bytes_string(texts[i]), task_kinds, &definition, NULL),
                         PAWL_OK);
        definition_free(definition);
    }
    CHECK_WRONG(rows);
}

static void test_what_connectors_do_is_refused_with_its_place_if_wrong(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HTTP("endpoint: x"), PAWL_E_INVALID, 3, 51, "'endpoint' must be a URI such as"},
        {HTTP("endpoint: 'a://{b'"), PAWL_E_INVALID, 3, 51, "a closing '}'"},
        {HTTP("endpoint: 'a://b', headers: { a: 1 }"), PAWL_E_INVALID, 3, 74, "must be a string"},
        {HTTP("endpoint: 'a://b', output: all"), PAWL_E_INVALID, 3, 68, "raw or content"},
        {HTTP("endpoint: 'a://b', file: a.pdf"), PAWL_E_INVALID, 3, 66, "'file' must be an expr"},
        {HEAD "do:\n- a: { run: { shell: { command: b }, await: false, outputs: [ c ] } }",
         PAWL_E_INVALID, 3, 52, "must be awaited"},
        {HEAD "do:\n- a: { call: pawl.file.rows, with: { file: '${ . }', delimitter: ; } }",
         PAWL_E_INVALID, 3, 54, "did you mean 'delimiter'?"},
        {HEAD "do:\n- a: { call: pawl.file.write, with: { name: b } }", PAWL_E_INVALID, 3, 37,
         "exactly one of rows or text"},
        {HTTP("endpoint: 'a://b', boddy: 1"), PAWL_E_INVALID, 3, 60, "did you mean 'body'?"},
        {HTTP("endpoint: { uri: 'a://b', authentication: { use: c } }"), PAWL_E_INVALID, 3, 90,
         "use.authentications has no 'c'"},
        {HTTP("endpoint: { uri: 'a://b', authentication: { basic: { use: c } } }"), PAWL_E_INVALID,
         3, 99, "use.secrets has no 'c'"},
        {HEAD "do:\n- a: { run: { shell: {} } }", PAWL_E_INVALID, 3, 22, "is missing 'command'"},
        {HEAD "do:\n- a: { run: { shell: { command: a }, return: b } }", PAWL_E_INVALID, 3, 46,
         "stdout or stderr"},
        {HEAD "do:\n- a: { run: { script: { language: js } } }", PAWL_E_INVALID, 3, 23,
         "exactly one of code or source"},
    };
    CHECK_WRONG(rows);
}

static void test_secret_is_refused_where_no_connector_puts_it_in(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD SECRET "do:\n- a: { set: { b: '${ $secrets.key }' } }", PAWL_E_INVALID, 4, 18,
         "only connectors have secrets"},
        {HEAD SECRET "do:\n- a: { call: f, with: { b: '${ $secrets.key }' } }", PAWL_E_INVALID, 4,
         28, "only connectors have secrets"},
        {HEAD SECRET "do:\n- a: { run: { shell: { command: '${ $secrets.other }' } } }",
         PAWL_E_INVALID, 4, 33, "use.secrets has no 'other'"},
        {HEAD SECRET "do:\n- a: { run: { shell: { command: '${ $secrets.key | @base64 }' } } }",
         PAWL_E_INVALID, 4, 33, "expressions never see it"},
        {HEAD SECRET "do:\n- a: { run: { shell: { command: '${ \"a\" + $secrets.key }' } } }",
         PAWL_E_INVALID, 4, 33, "expressions never see it"},
        {HEAD SECRET "do:\n- a: { run: { shell: { command: '${ $secrets }' } } }", PAWL_E_INVALID,
         4, 33, "expressions never see it"},
    };
    CHECK_WRONG(rows);
}

#define EXTENSION(PARTS)                                                                           \
    HEAD "use: { extensions: [ { e: " PARTS " } ] }\ndo: [ { a: { set: 'x' } } ]\n"

static void test_extension_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "use: { extensions: {} }\ndo: []", PAWL_E_INVALID, 2, 20, "must be a list"},
        {HEAD "use: { extensions: [ { a: {}, b: {} } ] }\ndo: []", PAWL_E_INVALID, 2, 22,
         "one name with"},
        {EXTENSION("{ before: [] }"), PAWL_E_INVALID, 2, 27, "is missing 'extend'"},
        {EXTENSION("{ extend: task }"), PAWL_E_INVALID, 2, 37, "'extend' must be call"},
        {EXTENSION("{ extend: all, befor: [] }"), PAWL_E_INVALID, 2, 42, "mean 'before'?"},
        /* also when no task has it around it */
        {EXTENSION("{ extend: call, when: '. +' }"), PAWL_E_INVALID, 2, 49, "the expression"},
        {EXTENSION("{ extend: call, after: [ { b: { cal: x } } ] }"), PAWL_E_INVALID, 2, 59,
         "mean 'call'?"},
        /* nor does it know what a loop around the task does */
        {HEAD
         "use: { extensions: [ { e: { extend: set, before: [ { b: { set: '${ $item }' } } ] } } "
         "] }\n"
         "do: [ { a: { for: { in: '[1]' }, do: [ { b: { set: x } } ] } } ]\n",
         PAWL_E_INVALID, 2, 64, "$item is not defined"},
    };
    CHECK_WRONG(rows);
}

static void test_call_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: { call: http, with: {} }", PAWL_E_INVALID, 3, 26, "is missing 'method'"},
        {HEAD "do:\n- a: { call: grpc }", PAWL_E_INVALID, 3, 14, "'call: grpc' is missing 'with'"},
        {HEAD "do:\n- a: { call: 'https://x/y' }", PAWL_E_UNSUPPORTED, 3, 14, "nodes do not fetch"},
        {HEAD "do:\n- a: { call: 'x:1@other' }", PAWL_E_INVALID, 3, 14, "no 'other'"},
        {HEAD "do:\n- a: { call: 'a b' }", PAWL_E_INVALID, 3, 14, "not a valid name for a call"},
        {HEAD "do:\n- a: { call: pawl.other }", PAWL_E_INVALID, 3, 14, "pawl.compensate"},
        {HEAD "do:\n- a: { call: x, with: [] }", PAWL_E_INVALID, 3, 23, "must be a map"},
        {HEAD "do:\n- a: { call: x, with: '${ .b }' }", PAWL_E_INVALID, 3, 23,
         "input: { from: '${ .b }' }"},
        {HEAD "do:\n- a: { call: pawl.commit, with: { scope: b } }", PAWL_E_INVALID, 3, 42,
         "not an enclosing task"},
        {HEAD "do:\n- a: { call: pawl.compensate, with: { scope: b } }", PAWL_E_INVALID, 3, 46,
         "not an enclosing task"},
        {HEAD "do:\n- a: { call: pawl.compensate, with: { order: parallel } }", PAWL_E_UNSUPPORTED,
         3, 46, "reverse order"},
        {HEAD "do:\n- a: { set: '', metadata: { pawl: { atMostOnce: true } } }", PAWL_E_INVALID, 3,
         35, "only on a call"},
        {HEAD "do:\n- a: { call: x, metadata: { pawl: { atMostOnce: yes } } }", PAWL_E_INVALID, 3,
         49, "true or false"},
        {HEAD "do:\n- a: { call: x, metadata: { pawl: { compensateOn: [unknown] } } }",
         PAWL_E_INVALID, 3, 51, "without compensate"},
        {HEAD "do:\n- a: { call: x, metadata: { pawl: { compensate: { with: {} } } } }",
         PAWL_E_INVALID, 3, 49, "is missing 'call'"},
        {HEAD "do:\n- a: { call: x, metadata: { pawl: { compensat: {} } } }", PAWL_E_INVALID, 3, 37,
         "did you mean 'compensate'?"},
        {HEAD "use: { functions: { f: { st: '' } } }\ndo: [ { a: { set: '' } } ]", PAWL_E_INVALID,
         2, 26, "mean 'set'?"},
        {HEAD "use: { functions: { f: { do: [ { b: { call: f } } ], then: x } } }\ndo: []",
         PAWL_E_INVALID, 2, 60, "not a task of the same list"},
        {HEAD "use: { functions: { f: { do: [] } } }\ndo:\n"
              "- a: { call: x, metadata: { pawl: { compensate: { call: f } } } }",
         PAWL_E_UNSUPPORTED, 4, 57, "must be a single step"},
        {HEAD "use: { functions: { f: { do: [] } } }\ndo:\n"
              "- a: { call: f, metadata: { pawl: { atMostOnce: true } } }",
         PAWL_E_INVALID, 4, 35, "set them inside the reusable task"},
        {HEAD "use: { functions: { f: { call: g }, g: { call: f } } }\ndo:\n- a: { call: f }",
         PAWL_E_INVALID, 2, 32, "cycle"},
    };
    CHECK_WRONG(rows);
}

/* Functions from elsewhere come into a document, whatever it has under `use`, and all that is wrong
 * behind them keeps its place. */
static void test_functions_from_elsewhere_come_into_the_document(void **state)
{
    (void)state;
    static const char *const uses[] = {
        "", "use: {}\n", "use: { secrets: [ a ] }\n", "use: { functions: { f: { set: x } } }\n",
        /* the head of a map of 16 is larger */
        "use: { functions: { a: { set: x }, b: { set: x }, c: { set: x }, d: { set: x }, "
        "e: { set: x }, f: { set: x }, g: { set: x }, h: { set: x }, i: { set: x }, "
        "j: { set: x }, k: { set: x }, l: { set: x }, m: { set: x }, n: { set: x } } }\n"};
    struct arena arena = {.limit = 0};
    struct buffer functions = {.limit = 0};
    struct pawl_diag diag;
    assert_int_equal(yaml_read(BYTES_LITERAL("'a://b': { set: y }\n'c://d': { st: y }"), NULL,
                               &arena, &functions, NULL, &diag),
                     PAWL_OK);
    for (size_t i = 0; i < sizeof uses / sizeof uses[0]; i++) {
        char text[1024];
        struct findings findings;
        struct definition *definition;
        const int line = uses[i][0] == '\0' ? 3 : 4;
        snprintf(text, sizeof text,
                 HEAD "%sdo:\n- a: { call: 'a://b', then: no }\n- b: { call: 'e://f' }", uses[i]);
        assert_int_equal(
            definition_lint((struct definition_text){.source = bytes_string(text),
                                                     .functions = buffer_bytes(&functions)},
                            task_kinds, &arena, &findings, &definition),
            PAWL_OK);
        assert_null(definition);
        assert_int_equal(findings.error_count, 3);
        assert_int_equal(findings.finding[0].diag.line, 0); /* it is in none of the text's lines */
        assert_non_null(strstr(findings.finding[0].diag.text, "in 'c://d': "));
        assert_int_equal(findings.finding[1].diag.line, line);
        assert_int_equal(findings.finding[1].diag.column, 29);
        assert_int_equal(findings.finding[2].diag.line, line + 1);
        assert_int_equal(findings.finding[2].diag.column, 14);
        assert_int_equal(findings.wanted_count, 1);
        assert_true(bytes_equal(findings.wanted[0].name, BYTES_LITERAL("e://f")));
        assert_int_equal(findings.wanted[0].line, line + 1);
    }
    buffer_done(&functions);
    arena_done(&arena);
}

static void wanted_uri(const char *use, const char *call, const char *expected)
{
    struct arena arena = {.limit = 0};
    struct findings findings;
    struct definition *definition;
    char text[512];
    snprintf(text, sizeof text, HEAD "%s\ndo: [ { a: { call: '%s' } } ]", use, call);
    assert_int_equal(definition_lint((struct definition_text){.source = bytes_string(text)},
                                     task_kinds, &arena, &findings, &definition),
                     PAWL_OK);
    assert_int_equal(findings.wanted_count, 1);
    const struct bytes endpoint =
        value_map_part(findings.wanted[0].request, BYTES_LITERAL("endpoint"));
    const struct bytes uri = value_map_string(endpoint, BYTES_LITERAL("uri"));
    if (!bytes_equal(uri, bytes_string(expected)))
        print_error("%s is %.*s\n", call, (int)uri.size, (const char *)uri.data);
    assert_true(bytes_equal(uri, bytes_string(expected)));
    arena_done(&arena);
}

static void test_function_from_elsewhere_is_wanted_from_where_it_is(void **state)
{
    (void)state;
#define CATALOG(AT) "use: { catalogs: { ours: { endpoint: '" AT "' } } }"
#define RAW         "https://raw.githubusercontent.com/a/b/"
    wanted_uri("", "https://example.com/f.yaml", "https://example.com/f.yaml");
    wanted_uri("", "https://github.com/a/b/blob/main/c/f.yaml", RAW "main/c/f.yaml");
    wanted_uri("", "https://gitlab.com/a/b/-/blob/main/f.yaml",
               "https://gitlab.com/a/b/-/raw/main/f.yaml");
    wanted_uri(CATALOG("https://example.com/all/"), "log:1.0.0@ours",
               "https://example.com/all/functions/log/1.0.0/function.yaml");
    wanted_uri(CATALOG("https://github.com/a/b"), "log:1.0.0@ours",
               RAW "HEAD/functions/log/1.0.0/function.yaml");
    wanted_uri(CATALOG("https://github.com/a/b/tree/v2"), "log:1.0.0@ours",
               RAW "v2/functions/log/1.0.0/function.yaml");
}

static void test_expression_that_is_wrong_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct wrong rows[] = {
        {HEAD "do:\n- a: { set: { x: '${ .a + }' } }", PAWL_E_INVALID, 3, 18, "the expression"},
        {HEAD "do:\n- a: { set: { x: '${ $output }' } }", PAWL_E_INVALID, 3, 18, "output"},
        {HEAD "do:\n- a: { set: '', if: $input }", PAWL_E_INVALID, 3, 21, "input"},
        {HEAD "do:\n- a: { set: { x: 'a ${ .b' } }", PAWL_E_INVALID, 3, 18, "not closed"},
        {HEAD "input: { from: $context }\ndo:\n- a: { set: '' }", PAWL_E_INVALID, 2, 16, "context"},
        {HEAD "do:\n- a: { set: { x: '${ $error }' } }", PAWL_E_INVALID, 3, 18, "error"},
        {HEAD "do:\n- a: { set: { x: '${ $secrets.x }' } }", PAWL_E_INVALID, 3, 18, "secrets"},
        {HEAD "do:\n- a: { set: { x: '${ nosuch }' } }", PAWL_E_INVALID, 3, 18, "nosuch"},
        {HEAD "do:\n- a: { set: '', output: { as: [ ] } }", PAWL_E_INVALID, 3, 31, "output.as"},
    };
    CHECK_WRONG(rows);
}

static const struct task *task_at(const struct definition *definition, const char *pointer)
{
    for (uint32_t i = 0; i < definition->task_count; i++)
        if (bytes_equal(definition->tasks[i]->pointer, bytes_string(pointer)))
            return definition->tasks[i];
    fail_msg("no task at %s", pointer);
    return NULL;
}

static void test_tasks_that_nest_are_numbered_in_document_order(void **state)
{
    (void)state;
    struct definition *definition =
        read_right(HEAD "do:\n"
                        "- a: { do: [ { b: { set: '' } }, { c: { set: '', then: b } } ] }\n"
                        "- d:\n"
                        "    try: [ { e: { call: x } } ]\n"
                        "    catch: { do: [ { f: { call: pawl.compensate } } ], then: a }\n");
    static const char *const pointers[] = {
        "",        "/do/0/a",         "/do/0/a/do/0/b",      "/do/0/a/do/1/c",
        "/do/1/d", "/do/1/d/try/0/e", "/do/1/d/catch/do/0/f"};
    assert_int_equal(definition->task_count, 7);
    for (uint32_t i = 0; i < 7; i++)
        assert_int_equal(task_at(definition, pointers[i])->index, i);
    assert_int_equal(definition->tasks[1]->next, 4);
    assert_int_equal(definition->tasks[1]->last, 3);
    assert_int_equal(definition->tasks[3]->flow.task, 2);
    assert_int_equal(definition->tasks[4]->first, 5);
    assert_int_equal(definition->tasks[4]->catch_spec->first, 6);
    assert_int_equal(definition->tasks[4]->catch_spec->flow.task, 1);
    assert_true(definition->tasks[6]->has_scope);
    assert_int_equal(definition->tasks[6]->scope, 4);
    definition_free(definition);
}

static void test_functions_that_use_names_resolve_to_step_types(void **state)
{
    (void)state;
    struct definition *definition = read_right(
        HEAD
        "use:\n"
        "  functions:\n"
        "    charge: { call: 'payment.charge:1.0.0@default', with: { currency: EUR, amount: 1 } }\n"
        "    payment.refund: { call: payment.refund }\n"
        "do:\n"
        "- a: { call: charge, with: { amount: 2 } }\n"
        "- b: { call: payment.refund }\n"
        "- c: { call: 'x.y:2@default' }\n");
    const struct task *a = definition->tasks[1];
    assert_true(bytes_equal(a->call_type, BYTES_LITERAL("payment.charge:1.0.0")));
    const struct template *with = a->spec;
    assert_int_equal(with->count, 2);
    assert_true(bytes_equal(with->keys[0], BYTES_LITERAL("amount")));
    assert_true(bytes_equal(with->parts[0].value, bytes_of("\x02", 1)));
    assert_true(bytes_equal(definition->tasks[2]->call_type, BYTES_LITERAL("payment.refund")));
    assert_true(bytes_equal(definition->tasks[3]->call_type, BYTES_LITERAL("x.y:2")));
    definition_free(definition);
}

static void test_definition_that_was_stored_compiles_the_same(void **state)
{
    (void)state;
    struct definition *read = read_right(HEAD "do:\n- a: { set: { x: '${ .y }' } }\n"),
                      *loaded = NULL;
    assert_int_equal(definition_load(definition_value(read), task_kinds, &loaded, NULL), PAWL_OK);
    assert_true(bytes_equal(definition_value(read), definition_value(loaded)));
    assert_true(bytes_equal(definition_name(loaded), BYTES_LITERAL("d")));
    assert_true(bytes_equal(definition_namespace(loaded), BYTES_LITERAL("n")));
    assert_true(bytes_equal(definition_version(loaded), BYTES_LITERAL("1.0.0")));
    assert_int_equal(loaded->task_count, read->task_count);
    definition_free(read);
    definition_free(loaded);
}

/* Checks that came later refuse what is deployed, and not what was. */
static void test_definition_of_an_earlier_release_runs_on(void **state)
{
    (void)state;
    static const char text[] =
        "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', title: 5,\n"
        "  metadata: { pawl: { limits: { t: { breaker: { failures: 1, errors: [ timeut ] } } } } } "
        "}\n"
        "do:\n- a: { if: true, set: {} }\n- t: { call: t }\n"
        "- b: { try: [ { c: { set: {} } } ], catch: { errors: { with: {} } } }\n"
        "- d: { for: { in: [ 1 ] }, do: [ { e: { wait: { seconds: 1.5 } } } ] }\n"
        "- f: { wait: 'PT1,5S', timeout: { after: 'PT${ .n }S' } }\n"
        "- g: { raise: { error: { type: x, status: 400, title: ~, instance: here } } }\n";
    struct definition *definition = NULL;
    struct buffer value = {0};
    struct arena work = {0};
    struct pawl_diag diag;
    assert_int_equal(yaml_read(bytes_string(text), NULL, &work, &value, NULL, &diag), PAWL_OK);
    assert_int_equal(definition_load(buffer_bytes(&value), task_kinds, &definition, &diag),
                     PAWL_OK);
    definition_free(definition);
    buffer_done(&value);
    arena_done(&work);
}

/* Its author deploys all that he has, as every day. */
static void test_definition_of_an_earlier_release_is_deployed_again_without_change(void **state)
{
    (void)state;
    const struct bytes text = BYTES_LITERAL(HEAD "do: [ { a: { set: {} } } ]");
    struct command command = {.kind = CMD_DEPLOY, .request = world_id(1), .deploy.source = text};
    struct buffer value = {0}, row = {0};
    struct world world;
    struct arena work = {0};
    struct pawl_diag diag;
    world_init(&world);
    assert_int_equal(world_decide(&world, &command)->rejection, PAWL_E_INVALID);
    assert_int_equal(yaml_read(text, NULL, &work, &value, NULL, &diag), PAWL_OK);
    const struct definition_row stored = {.value = buffer_bytes(&value), .deployed_us = 1};
    codec_encode(&schema_definition_row, &stored, &row);
    world_put(&world, TABLE_DEFINITION,
              key_definition(&work, BYTES_LITERAL("n"), BYTES_LITERAL("d"), BYTES_LITERAL("1.0.0")),
              buffer_bytes(&row));
    command.request = world_id(2);
    assert_int_equal(world_decide(&world, &command)->rejection, PAWL_OK);
    assert_true(value_map_is_true(world.decision.answer, BYTES_LITERAL("existing")));
    command.deploy.source = BYTES_LITERAL(HEAD "do: [ { b: { set: {} } } ]");
    command.request = world_id(3);
    assert_int_equal(world_decide(&world, &command)->rejection, PAWL_E_INVALID);
    world_done(&world);
    buffer_done(&value);
    buffer_done(&row);
    arena_done(&work);
}

static void test_retry_without_limit_is_warned_about(void **state)
{
    (void)state;
    size_t count;
    struct definition *definition =
        read_right(HEAD "do:\n- a: { try: [], catch: { retry: { delay: PT1S } } }\n");
    const struct definition_warning *warnings = definition_warnings(definition, &count);
    assert_int_equal(count, 1);
    assert_int_equal(warnings[0].diag.line, 3);
    assert_non_null(strstr(warnings[0].diag.text, "forever"));
    definition_free(definition);
}

/* What stands `count` times, before and after a middle; each before has a number in it. */
struct nest {
    const char *before, *before_end;
    const char *middle;
    const char *after;
};

static char *nest_write(size_t count, const struct nest *nest)
{
    struct buffer text = {.limit = 0};
    buffer_append(&text, HEAD "do: ", strlen(HEAD "do: "));
    for (size_t i = 0; i < count; i++) {
        char number[24];
        (void)snprintf(number, sizeof number, "a%zu", i);
        buffer_append(&text, nest->before, strlen(nest->before));
        buffer_append(&text, number, strlen(number));
        buffer_append(&text, nest->before_end, strlen(nest->before_end));
    }
    buffer_append(&text, nest->middle, strlen(nest->middle));
    for (size_t i = 0; i < count; i++)
        buffer_append(&text, nest->after, strlen(nest->after));
    buffer_append(&text, "", 1);
    assert_false(text.is_failed);
    return (char *)text.data;
}

static void test_definition_past_its_limits_is_refused(void **state)
{
    (void)state;
    struct definition *definition = NULL;
    struct pawl_diag diag;
    char *many = nest_write(1024, &(struct nest){"\n- ", ": { set: '' }", "\n", ""});
    assert_int_equal(definition_read(bytes_string(many), task_kinds, &definition, &diag),
                     PAWL_E_LIMIT);
    assert_non_null(strstr(diag.text, "1023 tasks"));
    free(many);
    many = nest_write(1023, &(struct nest){"\n- ", ": { set: '' }", "\n", ""});
    assert_int_equal(definition_read(bytes_string(many), task_kinds, &definition, &diag), PAWL_OK);
    definition_free(definition);
    free(many);
    char *deep =
        nest_write(15, &(struct nest){"[ { ", ": { do: ", "[ { x: { set: '' } } ]", " } } ]"});
    assert_int_equal(definition_read(bytes_string(deep), task_kinds, &definition, &diag), PAWL_OK);
    definition_free(definition);
    free(deep);
    char *long_text = calloc(1, DEFINITION_BYTES_MAX + 2);
    assert_non_null(long_text);
    memset(long_text, ' ', DEFINITION_BYTES_MAX + 1);
    assert_int_equal(definition_read(bytes_string(long_text), task_kinds, &definition, &diag),
                     PAWL_E_LIMIT);
    free(long_text);
}

static void test_definition_that_compiles_to_too_much_memory_is_refused(void **state)
{
    static const char head[] =
        "document: { dsl: '1.0.3', namespace: test, name: one, version: '1.0.0' }\n"
        "do: [ { a: { set: { all: [ ";
    static const char one[] = "'${any(.)}',", end[] = "1 ] } } } ]\n";
    struct definition *definition = NULL;
    struct pawl_diag diag;
    struct buffer text = {0};
    (void)state;
    buffer_append(&text, head, sizeof head - 1);
    while (text.size + sizeof one + sizeof end < DEFINITION_BYTES_MAX)
        buffer_append(&text, one, sizeof one - 1);
    buffer_append(&text, end, sizeof end - 1);
    assert_int_equal(definition_read(buffer_bytes(&text), task_kinds, &definition, &diag),
                     PAWL_E_LIMIT);
    assert_non_null(strstr(diag.text, "needs too much memory"));
    buffer_done(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_document_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_schedule_of_events_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_run_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_task_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_events_that_are_wrong_are_refused_with_their_place),
        cmocka_unit_test(test_fork_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_schema_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_what_only_the_schema_refuses_is_refused_with_its_place),
        cmocka_unit_test(test_what_connectors_do_is_refused_with_its_place_if_wrong),
        cmocka_unit_test(test_secret_is_refused_where_no_connector_puts_it_in),
        cmocka_unit_test(test_extension_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_call_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_functions_from_elsewhere_come_into_the_document),
        cmocka_unit_test(test_function_from_elsewhere_is_wanted_from_where_it_is),
        cmocka_unit_test(test_expression_that_is_wrong_is_refused_with_its_place),
        cmocka_unit_test(test_tasks_that_nest_are_numbered_in_document_order),
        cmocka_unit_test(test_functions_that_use_names_resolve_to_step_types),
        cmocka_unit_test(test_definition_that_was_stored_compiles_the_same),
        cmocka_unit_test(test_definition_of_an_earlier_release_runs_on),
        cmocka_unit_test(test_definition_of_an_earlier_release_is_deployed_again_without_change),
        cmocka_unit_test(test_retry_without_limit_is_warned_about),
        cmocka_unit_test(test_the_type_of_an_error_is_any_uri_reference_but_a_word),
        cmocka_unit_test(test_definition_past_its_limits_is_refused),
        cmocka_unit_test(test_definition_that_compiles_to_too_much_memory_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
