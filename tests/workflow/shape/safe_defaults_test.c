/* How `defaults: safe` changes what lint reports and what a node deploys. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "workflow/definition/read/compile.h"
#include "workflow/shape/lint/warnings.h"
#include "workflow/tasks/kinds.h"

/* clang-format off */
#define DO(tasks)           "do: [" tasks "]\n"
#define TASK(name, body)    "{ " name ": { " body " } }, "
#define PAWL(options)       ", metadata: { pawl: { " options " } }"
#define TRY_(tasks, clause) "try: [" tasks "], catch: {" clause "}"
#define PAUSE               PAWL("onFault: pause")
#define RETRY(count)        "retry: { limit: { attempt: { count: " #count " } } }"
#define RUN(name, more)                                                                            \
    "run: { workflow: { namespace: n, name: '" name "', version: latest }" more " }"
#define CHILD               TASK("c", RUN("kid", ""))
#define MINUTE              ", timeout: { after: PT1M }"
#define STEP                TASK("a", "call: a" MINUTE)
#define HEAR                "listen: { to: { one: { with: { type: e }, correlate: {} } } }"
/* clang-format on */

enum verdict { CLEAN, WARNING, LINT_ERROR, REJECTED };

struct example {
    const char *body;
    enum verdict without, with;
    const char *text; /* part of each finding */
};

static void verdict_check(const struct example *row, const char *metadata, enum verdict expected)
{
    char source[2000];
    struct arena arena = {0};
    struct findings found;
    struct pawl_diag diag;
    struct definition *linted, *deployed = NULL;
    snprintf(
        source, sizeof source,
        "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: %s }\n%s",
        metadata, row->body);
    const struct definition_text text = {.source = bytes_string(source), .check = data_flow_check};
    assert_int_equal(definition_lint(text, task_kinds, &arena, &found, &linted), PAWL_OK);
    if (found.count != (expected != CLEAN) || found.error_count != (expected >= LINT_ERROR) ||
        (found.count > 0 && strstr(found.finding[0].diag.text, row->text) == NULL))
        fail_msg("%s%zu findings: %s", source, found.count,
                 found.count > 0 ? found.finding[0].diag.text : "");
    assert_true(found.count == 0 || found.finding[0].diag.line > 0);
    assert_int_equal(found.has_lint_only_error, expected == LINT_ERROR);
    assert_int_equal(definition_read(text.source, task_kinds, &deployed, &diag),
                     expected == REJECTED ? PAWL_E_INVALID : PAWL_OK);
    definition_free(linted);
    definition_free(deployed);
    arena_done(&arena);
}

static void rows_check(const struct example *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        verdict_check(&rows[i], "{}", rows[i].without);
        verdict_check(&rows[i], "{ pawl: { defaults: safe } }", rows[i].with);
    }
}
#define ROWS_CHECK(rows) rows_check(rows, sizeof(rows) / sizeof(rows)[0])

static void test_a_try_cannot_repeat_a_child(void **state)
{
    static const char advice[] = "set 'defaults: safe' in the child";
    static const struct example rows[] = {
        {DO(TASK("t", TRY_(CHILD, RETRY(1)))), WARNING, REJECTED, advice},
        {DO(TASK("t", TRY_(CHILD, "retry: { limit: { duration: PT1M } }"))), WARNING, REJECTED,
         advice},
        {DO(TASK("t", TRY_(CHILD, RETRY(0)) PAUSE)), WARNING, REJECTED, advice},
        {DO(TASK("t", TRY_(STEP, "when: .status == 404, do: [" CHILD "]") PAUSE)), CLEAN, REJECTED,
         "the 'onFault: pause' of 't'"},
        {DO(TASK("t", TRY_(TASK("u", TRY_(STEP, "do: [" CHILD "]")), RETRY(1)))), WARNING, REJECTED,
         "of 't'"},
        {"use: { functions: { f: { " RUN("kid", "") " } } }\n" DO(
             TASK("t", TRY_(TASK("a", "call: f"), RETRY(1)))),
         WARNING, REJECTED, advice},
        {"use: { extensions: [ { x: { extend: call, after: [" CHILD
         "] } } ] }\n" DO(TASK("t", TRY_(STEP, RETRY(1)))),
         WARNING, REJECTED, advice},
        {"use: { extensions: [ { x: { extend: try, before: [" CHILD
         "] } } ] }\n" DO(TASK("t", TRY_(STEP, RETRY(1)))),
         CLEAN, CLEAN, ""},
        {DO(TASK("t", TRY_(CHILD, RETRY(0)))), CLEAN, CLEAN, ""},
        {DO(TASK("t", TRY_(STEP, RETRY(1) ", do: [" CHILD "]")) CHILD), CLEAN, CLEAN, ""},
        {DO(TASK("t", TRY_(TASK("c", RUN("kid", ", await: false")) STEP, RETRY(1)))), WARNING,
         WARNING, advice},
        {DO(TASK("t", TRY_(CHILD, "then: t"))), WARNING, WARNING, advice},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_constructs_without_effect_are_errors(void **state)
{
    static const struct example rows[] = {
        {DO(TASK("t", TRY_(STEP, "") PAUSE)), WARNING, LINT_ERROR, "never pauses"},
        {DO(TASK("c", RUN("${ .n }", ""))), WARNING, LINT_ERROR, "is not evaluated"},
        {DO(TASK("g", HEAR MINUTE PAWL("gather: { quiet: PT2M }"))), WARNING, LINT_ERROR,
         "times out"},
        {"do:\n- f: { for: { in: [1] }, do: [ w: { wait: PT1S, export: { as: '{ x: 1 }' } } ]" PAWL(
             "concurrency: 2") " }\n- s: { set: '${ $context }' }\n",
         WARNING, LINT_ERROR, "is lost"},
        {DO(TASK("w", "wait: PT2M" MINUTE)), WARNING, WARNING, "can never complete"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_only_steps_need_no_timeout(void **state)
{
    static const struct example rows[] = {
        {DO(TASK("a", "call: a")), WARNING, CLEAN, "no timeout"},
        {DO(TASK("a", "run: { shell: { command: ls } }" PAWL("atMostOnce: false"))), WARNING, CLEAN,
         "no timeout"},
        {DO(TASK("a", HEAR)), WARNING, WARNING, "no timeout"},
        {DO(TASK("a", "call: pawl.human, with: { title: t, groups: [g] }")), WARNING, WARNING,
         "no timeout"},
        {"use: { secrets: [s] }\n" DO(
             TASK("a", "call: http, with: { method: post, endpoint: 'https://example.com', body: "
                       "'${ $secrets.s }' }" PAWL("callback: { secret: s }, atMostOnce: false"))),
         WARNING, WARNING, "no timeout"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

/* clang-format off */
#define HTTP(method) "call: http, with: { method: " method ", endpoint: 'https://example.com' }"
#define MCP(method)                                                                                \
    "call: mcp, with: { method: " method ", parameters: { name: t }, "                             \
    "transport: { http: { endpoint: 'https://example.com' } } }"
#define OPENAPI(parameters)                                                                        \
    "call: openapi, with: { document: { endpoint: 'https://example.com' }, operationId: o, "       \
    "parameters: { " parameters " } }"
#define SCRIPT(more)   "run: { script: { language: python, code: pass }" more " }"
#define MAIL           "call: mail.office, with: { to: a@example.com, subject: s, text: t }"
#define ONLY(body)     DO(TASK("a", body MINUTE))
#define FUNCTION(body) "use: { functions: { f: { " body " } } }\n"
/* clang-format on */

static void test_a_write_must_state_whether_it_can_repeat(void **state)
{
    static const struct example rows[] = {
        {ONLY(HTTP("post")), CLEAN, WARNING, "'a' can send its request again"},
        {ONLY(HTTP("PATCH")), CLEAN, WARNING, "its request again"},
        {ONLY(HTTP("'${ .method }'")), CLEAN, WARNING, "its request again"},
        {ONLY(OPENAPI("body: {}")), CLEAN, WARNING, "its request again"},
        {ONLY(MCP("tools/call")), CLEAN, WARNING, "its tool again"},
        {ONLY(SCRIPT("")), CLEAN, WARNING, "its program again"},
        {ONLY(SCRIPT(", await: false")), CLEAN, WARNING, "its program again"},
        {ONLY("run: { shell: { command: ls } }"), CLEAN, WARNING, "its program again"},
        {ONLY(MAIL), CLEAN, WARNING, "its mail again"},
        {FUNCTION(HTTP("post")) ONLY("call: f"), CLEAN, WARNING, "'a' can send"},
        {FUNCTION(HTTP("post") MINUTE) DO(TASK("a", "call: f") TASK("b", "call: f")), CLEAN,
         WARNING, "'f' can send"},

        {ONLY(HTTP("post") PAWL("atMostOnce: true")), CLEAN, CLEAN, ""},
        {ONLY(MAIL PAWL("atMostOnce: false")), CLEAN, CLEAN, ""},
        {ONLY(SCRIPT(", await: false") PAWL("atMostOnce: true")), CLEAN, CLEAN, ""},
        {FUNCTION(HTTP("post")) ONLY("call: f" PAWL("atMostOnce: true")), CLEAN, CLEAN, ""},
        {FUNCTION(HTTP("get")) ONLY("call: f, with: { method: post }"), CLEAN, CLEAN, ""},
        {ONLY(HTTP("put") PAWL("compensate: { " HTTP("post") " }")), CLEAN, CLEAN, ""},
        {ONLY(OPENAPI("id: 1")), CLEAN, CLEAN, ""},
        {ONLY(MCP("prompts/get")), CLEAN, CLEAN, ""},
        {ONLY("call: mail.invoice, with: { order: 1 }"), CLEAN, CLEAN, ""},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_a_misplaced_setting_is_reported(void **state)
{
    const struct example row = {.body = DO(STEP), .text = "'defaults' has no effect"};
    (void)state;
    verdict_check(&row, "{ defaults: safe }", WARNING);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_try_cannot_repeat_a_child),
        cmocka_unit_test(test_constructs_without_effect_are_errors),
        cmocka_unit_test(test_only_steps_need_no_timeout),
        cmocka_unit_test(test_a_write_must_state_whether_it_can_repeat),
        cmocka_unit_test(test_a_misplaced_setting_is_reported),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
