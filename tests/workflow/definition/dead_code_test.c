/* The linter reports what can never run, once for each cause, and nothing that can. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/definition/read/node.h"
#include "workflow/tasks/kinds.h"

#define WAIT       "{ w: { wait: PT1S } }"
#define END        "{ e: { wait: PT1S, then: end } }"
#define RAISE      "{ r: { raise: { error: { type: runtime, status: 500 } } } }"
#define THEN_B(a)  "do: [ { a: { " a " } }, { b: { wait: PT1S } } ]"
#define REPEATABLE ", metadata: { pawl: { atMostOnce: false } }"
#define HTTP(with) THEN_B("call: http, with: { " with " }")

struct row {
    const char *document;
    const char *warning; /* part of the only one that is not incidental; NULL: there is none */
};

/* The examples are short, and so get these warnings too. */
static bool is_incidental(const struct finding *finding)
{
    char name[64];
    snprintf(name, sizeof name, " %.*s ", TEXT_OF(finding->reason.name));
    return strstr(" fall-through repeatable-write missing-default-case no-timeout replaced-context "
                  "unlimited-retry "
                  "unreachable-task unread-export short-error-type ",
                  name) != NULL;
}

static bool is_as_expected(const struct row *row)
{
    char text[1000];
    struct arena arena = {0};
    struct findings found;
    struct definition *definition;
    size_t count = 0;
    snprintf(text, sizeof text,
             "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0' }\n%s\n",
             row->document);
    assert_int_equal(definition_lint((struct definition_text){.source = bytes_string(text)},
                                     task_kinds, &arena, &found, &definition),
                     PAWL_OK);
    const bool is_assignment = row->warning != NULL && strstr(row->warning, "'=") != NULL;
    bool is_right = found.error_count == is_assignment;
    for (size_t i = 0; i < found.count; i++) {
        const struct finding *finding = &found.finding[i];
        count += !is_incidental(finding);
        if (!is_incidental(finding) && row->warning != NULL)
            is_right &= strstr(finding->diag.text, row->warning) != NULL && finding->diag.line > 1;
    }
    is_right &= count == (row->warning != NULL);
    if (!is_right)
        print_error("%s\n", row->document);
    for (size_t i = 0; i < found.count && !is_right; i++)
        print_error("  %d: %s\n", found.finding[i].diag.line, found.finding[i].diag.text);
    definition_free(definition);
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

static void test_constant_conditions(void **state)
{
    static const struct row rows[] = {
        {THEN_B("wait: PT1S, if: 'false'"), "'a' can never run: its 'if' is always false"},
        {THEN_B("wait: PT1S, if: '${ 1 > 2 or null }'"), "its 'if' is always false"},
        {THEN_B("wait: PT1S, if: .x"), NULL},
        {THEN_B("wait: PT1S, if: 'now < 1'"), NULL},
        {THEN_B("wait: PT1S, if: $context.x == null"), NULL},
        {THEN_B("wait: PT1S, if: .x = 1"), "'if' is always true, because '=' assigns"},
        {THEN_B("switch: [ { x: { when: '.s = \"ok\"', then: end } } ]"), "compare with '=='"},
        {THEN_B("switch: [ { x: { when: 'false', then: b } } ]"), "the case 'x' can never run"},
        {THEN_B("switch: [ { x: { when: .n, then: b } }, { y: { when: .n, then: end } } ]"),
         "'y' can never run: an earlier case has the same"},
        {THEN_B("switch: [ { x: { when: '\"no\"', then: b } }, { y: { when: .n, then: end } } ]"),
         "'y' can never run: the 'when' of another case is always true"},
        {THEN_B("switch: [ { x: { then: end } }, { y: { when: 'true', then: b } } ]"),
         "the case 'x' can never run"},
        {THEN_B("switch: [ { x: { when: .n, then: end } }, { y: { when: 'true', then: b } } ]"),
         NULL},
        {THEN_B("for: { in: [] }, do: [ " WAIT " ]"), "the body of 'a' can never run"},
        {THEN_B("for: { in: '${ [ ] }' }, do: [ " WAIT " ]"), "its list is empty"},
        {THEN_B("for: { in: '[[]]' }, do: [ " WAIT " ]"), NULL},
        {THEN_B("for: { in: .x }, while: 'false', do: [ " WAIT " ]"), "'while' is always false"},
        {THEN_B("try: [ " WAIT " ], catch: { when: 'false' }"), "the catch of 'a' can never run"},
        {THEN_B("try: [ " WAIT " ], catch: { exceptWhen: 'true' }"), "'exceptWhen' is always"},
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

static void test_tasks_after_one_that_never_continues(void **state)
{
    static const char blocked[] = "'b' can never run: 'a' never continues to it";
    static const struct row rows[] = {
        {THEN_B("do: [ " WAIT ", " END " ]"), blocked},
        {THEN_B("do: [ { c: { do: [ " RAISE " ] } } ]"), blocked},
        {THEN_B("do: [ { c: { wait: PT1S, then: c } } ]"), blocked},
        {THEN_B("do: [ { c: { wait: PT1S, then: exit } } ]"), NULL},
        {THEN_B("do: [ " END " ], if: .x"), NULL},
        {THEN_B("wait: PT1S, if: 'true', then: end"), blocked},
        {THEN_B("switch: [ { x: { when: 'true', then: end } } ]"), blocked},
        {THEN_B("try: [ " END " ], catch: { do: [ " RAISE " ] }"), blocked},
        {THEN_B("try: [ " END " ], catch: { then: end }"), blocked},
        {THEN_B("try: [ " RAISE " ], catch: { retry: { limit: { attempt: { count: 2 } } } }"),
         blocked},
        {THEN_B("try: [ " RAISE " ], catch: {}"), NULL},
        {THEN_B("try: [ " WAIT " ], catch: { do: [ " RAISE " ] }"), NULL},
        {THEN_B("try: [ " WAIT " ], catch: { do: [ " RAISE " ], then: b }, then: end"), blocked},
        {THEN_B("fork: { branches: [ " WAIT ", " RAISE " ] }"), blocked},
        {THEN_B("fork: { compete: true, branches: [ " RAISE ", " WAIT " ] }"), NULL},
        {THEN_B("fork: { branches: [ " WAIT ", { c: { do: [ " END " ] } } ] }"), NULL},
        {THEN_B("for: { in: .x }, do: [ " END " ]"), NULL},
        {THEN_B("listen: { to: { any: [ { with: { type: t } } ], until: 'false' } }"), blocked},
        {THEN_B("listen: { to: { any: [ { with: { type: t } } ], until: 'length > 1' } }"), NULL},
        {"do: [ { o: { for: { in: .x }, " THEN_B("do: [ " END " ]") " } } ]", blocked},
        {THEN_B("wait: PT1S, then: end"), NULL}, /* an ordinary warning reports this one */
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

static void test_functions_that_nothing_calls(void **state)
{
    static const struct row rows[] = {
        {"use: { functions: { f: { call: x } } }\n" THEN_B("call: g"),
         "the reusable task 'f' can never run"},
        {"use: { functions: { f: { call: x } } }\n" THEN_B("call: f"), NULL},
        {"use: { functions: { f: { call: x } } }\n" THEN_B(
             "call: g, metadata: { pawl: { compensate: { call: f } } }"),
         NULL},
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

static void test_arguments_that_the_connector_rejects(void **state)
{
    static const struct row rows[] = {
        {HTTP("method: get, endpoint: 'ftp://a.example'"), "must begin with https://"},
        {HTTP("method: get, endpoint: { uri: 'https://u:p@a.example' }"), "a user and a password"},
        {HTTP("method: get, endpoint: 'HTTPS://a.example/@me'"), NULL},
        {HTTP("method: 'get,', endpoint: 'https://a'"), "a method is one word"},
        {HTTP("method: '${ .m }', endpoint: 'https://a', headers: { X-A_b: c }"), NULL},
        {HTTP("method: get, endpoint: 'https://a', headers: { API Key: k }"), "valid header name"},
        {HTTP("method: get, endpoint: 'https://${ .host | @uri }/'"), NULL},
        {HTTP("method: get, endpoint: '${ .base }/items'"), NULL},
        {HTTP("method: HEAD, endpoint: 'https://a.example', body: 1"), "cannot have a body"},
        {HTTP("method: put, endpoint: 'https://a.example', headers: { Content-Length: '1' }"),
         "sets this header itself"},
        {"use: { authentications: { p: { oidc: { grant: authorization_code } } } }\n" HTTP(
             "method: get, endpoint: { uri: 'https://a.example', authentication: { use: p } }"),
         "needs a user who signs in"},
        {"use: { functions: { f: { call: http, with: { method: get, endpoint: 'ftp://a' } } } }\n"
         "do: [ { a: { call: f } }, { b: { call: f } } ]",
         "must begin with https://"},
        {THEN_B("run: { script: { language: ruby, code: x } }" REPEATABLE),
         "must be in 'js' or 'python'"},
        {THEN_B("run: { script: { language: python, code: x } }" REPEATABLE), NULL},
        {THEN_B("run: { container: { image: i, lifetime: { cleanup: eventually, after: PT1S } } "
                "}" REPEATABLE),
         "'cleanup' must be"},
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

#define DOCUMENT       "document: { endpoint: 'https://a' }"
#define ASYNCAPI(more) THEN_B("call: asyncapi, with: { " DOCUMENT ", operation: o, " more " }")

static void test_calls_that_no_connector_serves(void **state)
{
    static const struct row rows[] = {
        {THEN_B("call: grpc, with: { proto: { endpoint: 'https://a' }, method: m, "
                "service: { name: s, host: h } }"),
         "no connector of pawl serves 'grpc'"},
        {THEN_B("call: a2a, with: { server: 'https://a', method: tasks/list }"), "serves 'a2a'"},
        {THEN_B("call: mcp, with: { method: tools/list, transport: { stdio: { command: c } } }"),
         NULL},
        {THEN_B("call: mcp, with: { method: tools/list, transport: { http: "
                "{ endpoint: 'ws://a' } } }"),
         "must begin with https://"},
        {ASYNCAPI("protocol: mqtt, message: {}"), "serves 'mqtt'"},
        {ASYNCAPI("protocol: kafka, message: {}"), NULL},
        {ASYNCAPI("message: {}"), NULL},
        {THEN_B("call: payment.charge"), NULL},
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

#define SET(program) THEN_B("set: { v: '${ " program " }' }")

static void test_invalid_regular_expressions(void **state)
{
    static const char fails[] = "always fails: Regex failure";
    static const struct row rows[] = {
        {THEN_B("wait: PT1S, if: '.s | test(\"(\")'"), fails},
        {SET("[.[] | select(test(\"a)\"; \"i\"))]"), fails},
        {SET("match(\"[a\")"), fails},
        {SET("capture(\"(?<a\"; null)"), fails},
        {SET("[scan(\"(\")]"), fails},
        {SET("[scan(\"(\"; \"i\")]"), fails},
        {SET("[splits(\"(\")]"), fails},
        {SET("split(\"(\"; null)"), fails},
        {SET("sub(\"(\"; .x)"), fails},
        {SET("gsub(\"(\"; \"\"; \"i\")"), fails},
        {SET("test(\"a\"; \"q\")"), "not a valid modifier"},
        {"use: { functions: { f: { set: '${ test(\"(\") }' } } }\n"
         "do: [ { a: { call: f } }, { b: { call: f } } ]",
         fails},
        {SET("test(\"(a)\") and test(\"[(]\"; \"gi\") and test([\"a\", \"i\"])"), NULL},
        {SET("def f: test(\"(\"); f"), fails},
        {SET("def f: def g: gsub(\"(\"; \"\"); g; def h: .[] | h, f; h"), fails},
        {SET("test([\"(\", \"i\"])"), fails},
        {SET("match([\"(\"])"), fails},
        {SET("capture([\"a\", \"q\"])"), "not a valid modifier"},
        {SET("def f: .[] | f, test(\"a\"); f"), NULL},
        {SET("test([\"a#(\", \"x\"]) or test([\"a#(\", .flags]) or test([.[], \"(\"])"), NULL},
        {SET("split(\"(\")"), NULL},
        {SET("gsub(\"a\"; \"(\")"), NULL},
        {SET("test(\"a#(\"; \"x\")"), NULL},
        {SET("test(\"a#(\"; $context.flags)"), NULL},
        {SET("test(\"(\" + $context.rest)"), NULL},
        {SET("def sub(a; b): a; sub(\"(\"; 1)"), NULL},
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

#define ATTEMPT(limit) "retry: { limit: { attempt: { count: 1, duration: " limit " } } }"

static void test_waits_that_a_timeout_ends(void **state)
{
    static const struct row rows[] = {
        {THEN_B("wait: PT2S, timeout: { after: PT1S }"), "'a' can never complete"},
        {THEN_B("do: [ " WAIT " ], timeout: { after: { milliseconds: 5 } }"), "timeout of 'a'"},
        {"timeout: { after: PT1M }\n" THEN_B("wait: { hours: 1 }"), "the workflow's timeout"},
        {"use: { timeouts: { t: { after: PT1S } } }\n" THEN_B("wait: PT2S, timeout: t"),
         "timeout of 'a'"},
        {THEN_B("try: [ " WAIT " ], catch: { " ATTEMPT("PT0.5S") " }"),
         "'w' can never complete: it waits longer than the limit.attempt.duration of 'a'"},
        {THEN_B("try: [ " WAIT " ], catch: { " ATTEMPT("PT2S") " }"), NULL},
        {THEN_B("try: [ { c: { call: c } } ], catch: { do: [ " WAIT " ], " ATTEMPT("PT0.5S") " }"),
         NULL},
        {THEN_B("wait: PT1S, timeout: { after: PT2S }"), NULL},
        {THEN_B("wait: '${ .d }', timeout: { after: PT1S }"), NULL},
        {THEN_B("wait: PT2S, timeout: { after: '${ .d }' }"), NULL},
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

#define UNDONE        "metadata: { pawl: { compensate: { call: undo } } }"
#define CALLS_F(body) "use: { functions: { f: { " body " } } }\n" THEN_B("call: f, " UNDONE)

static void test_steps_that_a_failed_function_leaves_uncompensated(void **state)
{
    static const char left[] = "'s' is not compensated automatically if the reusable task fails";
    static const struct row rows[] = {
        {CALLS_F("do: [ { s: { call: s } }, { t: { call: t } }, { u: { call: u } } ]"), left},
        {CALLS_F("for: { in: .all }, do: [ { s: { call: s } } ]"), left},
        {CALLS_F("do: [ { s: { call: s, " UNDONE " } }, { t: { call: t } } ]"), NULL},
        {CALLS_F("do: [ " WAIT ", { s: { call: s } } ]"), NULL},
        {CALLS_F("call: s, output: { as: .id }"), NULL},
    };
    (void)state;
    rows_check(rows, sizeof rows / sizeof *rows);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_constant_conditions),
        cmocka_unit_test(test_tasks_after_one_that_never_continues),
        cmocka_unit_test(test_functions_that_nothing_calls),
        cmocka_unit_test(test_arguments_that_the_connector_rejects),
        cmocka_unit_test(test_calls_that_no_connector_serves),
        cmocka_unit_test(test_invalid_regular_expressions),
        cmocka_unit_test(test_waits_that_a_timeout_ends),
        cmocka_unit_test(test_steps_that_a_failed_function_leaves_uncompensated),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
