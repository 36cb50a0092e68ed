/* What lint reports and what a node deploys, for a standard and for a safe definition. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "workflow/definition/read/compile.h"
#include "workflow/shape/deploy/admission.h"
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
    enum verdict standard, safe;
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
    assert_int_equal(linted == NULL, expected == REJECTED);
    assert_int_equal(definition_read(text.source, task_kinds, &deployed, &diag),
                     expected == REJECTED ? PAWL_E_INVALID : PAWL_OK);

    struct bytes finding;
    assert_int_equal(admission_check(text.source, &finding, &diag),
                     expected >= LINT_ERROR ? PAWL_E_INVALID : PAWL_OK);
    definition_free(linted);
    definition_free(deployed);
    arena_done(&arena);
}

static void rows_check(const struct example *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        verdict_check(&rows[i], "{ pawl: { defaults: standard } }", rows[i].standard);
        verdict_check(&rows[i], "{}", rows[i].safe);
    }
}
#define ROWS_CHECK(rows) rows_check(rows, sizeof(rows) / sizeof(rows)[0])

static void test_a_try_cannot_repeat_a_child(void **state)
{
    static const char advice[] = "move the child out of this 'try'";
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
         LINT_ERROR, advice},
        {DO(TASK("t",
                 TRY_(TASK("c", RUN("kid",
                                    ", await: false") ", if: $context.sent != true, "
                                                      "export: { as: '$context + { sent: true }' }")
                          STEP,
                      RETRY(1)))),
         WARNING, WARNING, advice},
        {DO(TASK("t", TRY_(CHILD, "then: t"))), WARNING, WARNING, advice},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_constructs_without_effect_are_errors(void **state)
{
    static const struct example rows[] = {
        {DO(TASK("t", TRY_(STEP, "") PAUSE)), LINT_ERROR, LINT_ERROR, "never pauses"},
        {DO(TASK("c", RUN("${ .n }", ""))), LINT_ERROR, LINT_ERROR, "is not evaluated"},
        {DO(TASK("g", HEAR MINUTE PAWL("gather: { quiet: PT2M }"))), LINT_ERROR, LINT_ERROR,
         "times out"},
        {"do:\n- f: { for: { in: [1] }, do: [ w: { wait: PT1S, export: { as: '{ x: 1 }' } } ]" PAWL(
             "concurrency: 2") " }\n- s: { set: '${ $context }' }\n",
         LINT_ERROR, LINT_ERROR, "is lost"},
        {DO(TASK("t", TRY_(STEP, "do: [" STEP "]") PAUSE)), WARNING, WARNING, "never pauses"},
        {DO(TASK("w", "wait: PT2M" MINUTE)), WARNING, WARNING, "can never complete"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_a_guard_or_a_compensation_must_have_an_effect(void **state)
{
#define PAID(clause)                                                                               \
    TASK("s", "switch: [ { ok: { when: .approved, then: a } }" clause " ], then: a") STEP
#define BOOKED TASK("b", "call: b" PAWL("compensate: { call: undo }"))
#define BACK   "do: [" TASK("u", "call: pawl.compensate") "]"
#define SHELL(command)                                                                             \
    TASK("a",                                                                                      \
         "run: { shell: { command: '" command "', arguments: [x] } }" PAWL("atMostOnce: false"))
#define BARRIER(type)                                                                              \
    TASK("a", "call: " type ", with: { sql: select 1 }" PAWL(                                      \
                  "compensate: { call: sql.db, with: { sql: select 2, barrier: true } }"))
    static const struct example rows[] = {
        {DO(TASK("a", "call: a, if: .approved = true")), LINT_ERROR, LINT_ERROR, "'=' assigns"},
        {DO(PAID("")), WARNING, LINT_ERROR, "decides nothing"},
        {DO(PAID(", { other: { then: a } }")), WARNING, WARNING, "decides nothing"},
        {DO(PAID(", { other: { then: end } }")), CLEAN, CLEAN, ""},
        {DO(BOOKED TASK("t", TRY_(STEP, BACK))), LINT_ERROR, LINT_ERROR, "compensates nothing"},
        {DO(TASK("t", TRY_(BOOKED STEP, BACK))), CLEAN, CLEAN, ""},
        {DO(TASK("a", "call: a, metadata: { atMostOnce: true }")), LINT_ERROR, LINT_ERROR,
         "has no effect"},
        {DO(TASK("a", "call: a, metadata: { commit: 4f14038 }")), WARNING, WARNING,
         "has no effect"},
        {DO(SHELL("cd old; rm -r")), WARNING, LINT_ERROR, "ignores its arguments"},
        {DO(SHELL("cd old; rm -r \"$1\"")), CLEAN, CLEAN, ""},
        {DO(BARRIER("sql.other")), LINT_ERROR, LINT_ERROR, "always skips"},
        {DO(BARRIER("sql.db")), CLEAN, CLEAN, ""},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_only_steps_need_no_timeout(void **state)
{
    static const struct example rows[] = {
        {DO(TASK("a", "call: a")), CLEAN, CLEAN, ""},
        {DO(TASK("a", "run: { shell: { command: ls } }" PAWL("atMostOnce: false"))), CLEAN, CLEAN,
         ""},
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
        {ONLY(HTTP("post")), WARNING, LINT_ERROR, "'a' does not state whether it may send"},
        {ONLY(HTTP("PATCH")), WARNING, LINT_ERROR, "its request again"},
        {ONLY(HTTP("'${ .method }'")), WARNING, WARNING, "its request again"},
        {ONLY(HTTP("post, headers: '${ .headers }'")), WARNING, WARNING, "its request again"},
        {ONLY(HTTP("post, headers: { X-Trace: a }")), WARNING, LINT_ERROR, "its request again"},
        {ONLY(OPENAPI("body: {}")), WARNING, LINT_ERROR, "its request again"},
        {ONLY(MCP("tools/call")), WARNING, LINT_ERROR, "its tool again"},
        {ONLY(SCRIPT("")), WARNING, LINT_ERROR, "its program again"},
        {ONLY(SCRIPT(", await: false")), WARNING, LINT_ERROR, "its program again"},
        {ONLY("run: { shell: { command: ls } }"), WARNING, LINT_ERROR, "its program again"},
        {FUNCTION(HTTP("post")) ONLY("call: f"), WARNING, LINT_ERROR, "'a' does not state"},
        {FUNCTION(HTTP("post") MINUTE) DO(TASK("a", "call: f") TASK("b", "call: f")), WARNING,
         LINT_ERROR, "'f' does not state"},
        {FUNCTION(HTTP("post") MINUTE)
             DO(TASK("a", "call: f" PAWL("atMostOnce: false")) TASK("b", "call: f")),
         WARNING, LINT_ERROR, "'f' does not state"},

        {ONLY(MAIL), CLEAN, CLEAN, ""},
        {ONLY(HTTP("post") PAWL("harmless: true")), CLEAN, CLEAN, ""},
        {ONLY(HTTP("post, headers: { idempotency-key: '${ .id }' }")), CLEAN, CLEAN, ""},
        {ONLY(OPENAPI("body: {}, Idempotency-Key: '${ .id }'")), CLEAN, CLEAN, ""},
        {FUNCTION(HTTP("post") MINUTE) ONLY("call: f" PAWL("atMostOnce: false")), CLEAN, CLEAN, ""},
        {ONLY(HTTP("post") ", metadata: { lint: { accept: { repeatable-write: It searches. } } }"),
         CLEAN, CLEAN, ""},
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

/* clang-format off */
#define CALL(name, more) TASK(name, "call: " name MINUTE more)
/* NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is joined to a string literal */
#define PAY(more)        CALL("pay", PAWL("atMostOnce: true") more)
#define UNDONE           CALL("pay", PAWL("atMostOnce: true, compensate: { call: refund }"))
#define RETRIED(tasks)   DO(TASK("t", TRY_(tasks, RETRY(1))))
#define RAISE            TASK("r", "raise: { error: { type: 'https://a.example', status: 500 } }")
#define CHOICE           TASK("s", "switch: [x: { when: .ok, then: a }, y: { then: b }]")
#define EACH(task)       CALL("list", "") TASK("f", "for: { in: . }, do: [" task "]")
#define SERVICE(with)    TASK("p", "call: api.bank, with: { " with " }" MINUTE)
#define SQL(text)        ONLY("call: sql.db, with: { statements: [{ sql: '" text "' }] }")
#define SORT(schema)                                                                               \
    "input: { schema: { document: { required: [sort], type: object, properties: { sort: "         \
    schema " } } } }\n"
#define SETS(state)                                                                                \
    DO(CALL("a", PAWL("compensate: { call: mark, with: { state: cancelled } }"))                  \
       CALL("mark", ", with: { state: " state " }"))
/* clang-format on */

static void test_a_retry_must_not_repeat_completed_work(void **state)
{
    static const char once[] = "runs 'pay' again";
    static const struct example rows[] = {
        {RETRIED(PAY("") STEP), LINT_ERROR, LINT_ERROR, once},
        {RETRIED(TASK("f", "fork: { branches: [" STEP PAY("") "] }")), LINT_ERROR, LINT_ERROR,
         once},
        {RETRIED(PAY("") TASK("u", TRY_(STEP, "do: [" RAISE "]"))), LINT_ERROR, LINT_ERROR, once},
        {RETRIED(PAY("") TASK("u", TRY_(STEP, "when: .status == 404"))), LINT_ERROR, LINT_ERROR,
         once},
        {RETRIED(TASK("u", TRY_(UNDONE STEP, "do: [" RAISE "]"))), LINT_ERROR, LINT_ERROR, once},
        {RETRIED(PAY(", if: '$context.paid | not', export: { as: '{ paid: true }' }") STEP),
         WARNING, WARNING, once},
        {RETRIED(PAY(", if: .due, then: exit") STEP), CLEAN, CLEAN, ""},
        {RETRIED(PAY("") TASK("u", TRY_(STEP, ""))), CLEAN, CLEAN, ""},
        {RETRIED(TASK("u", TRY_(PAY(""), "do: [" RAISE "]"))), CLEAN, CLEAN, ""},
        {RETRIED(
             TASK("u", TRY_(UNDONE STEP, "do: [" TASK("c", "call: pawl.compensate") RAISE "]"))),
         CLEAN, CLEAN, ""},

        {RETRIED(SERVICE("method: post") STEP), LINT_ERROR, LINT_ERROR, "after it has succeeded"},
        {RETRIED(SERVICE("operation: find") STEP), WARNING, WARNING, "after it has succeeded"},
        {RETRIED(SERVICE("method: post, repeatable: true") STEP), CLEAN, CLEAN, ""},

        {RETRIED(EACH(STEP)), LINT_ERROR, LINT_ERROR, "computes the list"},
        {RETRIED(EACH(CALL("a", PAWL("harmless: true")))), CLEAN, CLEAN, ""},
        {RETRIED(EACH(TASK("a", HTTP("head") MINUTE))), CLEAN, CLEAN, ""},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_a_compensation_must_not_be_repeated_by_a_task(void **state)
{
    static const struct example rows[] = {
        {SETS("cancelled"), LINT_ERROR, LINT_ERROR, "leaves the compensation"},
        {SETS("shipped"), WARNING, WARNING, "leaves the compensation"},
        {"use: { functions: { undo: { " HTTP("delete") " }, find: { " HTTP("get") " } } }\n" DO(
             CALL("a", PAWL("compensate: { call: undo }")) CALL("find", "")),
         CLEAN, CLEAN, ""},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_what_the_specification_allows_is_an_error_only_with_safe_defaults(void **state)
{
    static const struct example rows[] = {
        {DO(CHOICE STEP CALL("b", "")), WARNING, LINT_ERROR, "falls through"},
        {DO(CHOICE STEP CALL("b", ", if: .late")), WARNING, WARNING, "falls through"},
        {DO(CHOICE CALL("a", ", then: continue") CALL("b", "")), CLEAN, CLEAN, ""},
        {DO(CHOICE TASK("a", "do: [" CALL("c", "") RAISE "]") CALL("b", "")), CLEAN, CLEAN, ""},
        {DO(STEP CALL("b", "") CHOICE), CLEAN, CLEAN, ""},
        {ONLY("listen: { to: { one: { with: { type: e } } } }"), WARNING, LINT_ERROR,
         "in every waiting run"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_data_must_not_become_syntax(void **state)
{
    static const struct example rows[] = {
        {SQL("select ${ .sort }"), LINT_ERROR, LINT_ERROR, "pass it in 'parameters'"},
        {SQL("select ${ 1 } ${ .sort }"), LINT_ERROR, LINT_ERROR, "'${ .sort }'"},
        {SORT("{ type: string }") SQL("select ${ .sort }"), LINT_ERROR, LINT_ERROR, "injection"},
        {SORT("{ enum: [age, name] }") SQL("select ${ .sort }"), WARNING, WARNING, "injection"},
        {SQL("select ${ if .up then \"a\" else \"b\" end } limit ${ .n | tonumber }"), CLEAN, CLEAN,
         ""},
        {SQL("select ${ .ids | map(\"null\") | join(\",\") }"), CLEAN, CLEAN, ""},
        {SQL("select ${ .ids | join(\",\") }"), LINT_ERROR, LINT_ERROR, "injection"},
        {DO(SERVICE("method: get, path: '/a?b=${ .b }'")), LINT_ERROR, LINT_ERROR,
         "is inserted; otherwise accept 'unescaped-text'"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

/* clang-format off */
#define OF(type)             "{ with: { type: " type " }, correlate: {} }"
#define SEVERAL(to, more)    TASK("hear", "listen: { to: { " to " } }" more)
#define BOTH                 "all: [" OF("legal") ", " OF("finance") "]"
#define UNTIL                "any: [" OF("line") "], until: { one: " OF("end") " }"
#define GATHER               PAWL("gather: { quiet: PT1S }")
#define LATE(tasks, clause)  TASK("t", TRY_(tasks, "errors: { with: { type: timeout } }, " clause))
#define AGAIN                "do: [" STEP "], then: t"
#define USE                  TASK("use", "call: use, with: { all: '${ . }' }" MINUTE)
#define DAYS(more, tasks)    TASK("days", "for: { in: '[1, 2]' }" more ", do: [" tasks "]")
/* clang-format on */

static void test_a_listen_must_not_lose_messages_at_a_timeout(void **state)
{
    static const char text[] = "'hear' can time out and start again";
    static const struct example rows[] = {
        {DO(LATE(SEVERAL(BOTH, MINUTE), AGAIN)), LINT_ERROR, LINT_ERROR, "its own branch"},
        {DO(LATE(SEVERAL(UNTIL, MINUTE) USE, AGAIN)), LINT_ERROR, LINT_ERROR, "around the loop"},
        {DO(LATE(SEVERAL("one: " OF("line"), GATHER MINUTE), AGAIN)), LINT_ERROR, LINT_ERROR, text},
        {DO(LATE(SEVERAL(BOTH, MINUTE), RETRY(2))), LINT_ERROR, LINT_ERROR, text},
        {DO(LATE(TASK("both", "do: [" SEVERAL(BOTH, "") "]" MINUTE), AGAIN)), LINT_ERROR,
         LINT_ERROR, text},
        {DO(DAYS("", LATE(SEVERAL(BOTH, MINUTE ", then: end"), "do: [" STEP "]"))), LINT_ERROR,
         LINT_ERROR, text},
        {DO(TASK("race", "fork: { compete: true, branches: [" SEVERAL(BOTH, "")
                             TASK("day", "wait: P1D") "] }")
                TASK("more", "call: more, if: 'type != \"array\"', then: race" MINUTE)),
         LINT_ERROR, LINT_ERROR, text},

        {DO(LATE(SEVERAL(BOTH, MINUTE PAWL("since: task")), AGAIN)), CLEAN, CLEAN, ""},
        {DO(LATE(SEVERAL("any: [" OF("yes") ", " OF("no") "]", MINUTE), AGAIN)), CLEAN, CLEAN, ""},
        {DO(LATE(SEVERAL(BOTH, MINUTE), "do: [" STEP "]")), CLEAN, CLEAN, ""},
        {DO(LATE(SEVERAL(BOTH, MINUTE ", then: hear"), "do: [" STEP "]")), CLEAN, CLEAN, ""},
        {DO(LATE(SEVERAL(BOTH, MINUTE), "then: end") TASK("next", "call: a, then: t" MINUTE)),
         CLEAN, CLEAN, ""},
        {DO(DAYS("", LATE(SEVERAL(BOTH, MINUTE), "do: [" STEP "]"))), CLEAN, CLEAN, ""},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_a_misplaced_setting_is_reported(void **state)
{
    const struct example row = {.body = DO(STEP), .text = "'defaults' has no effect"};
    (void)state;
    verdict_check(&row, "{ defaults: standard }", WARNING);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_try_cannot_repeat_a_child),
        cmocka_unit_test(test_constructs_without_effect_are_errors),
        cmocka_unit_test(test_a_guard_or_a_compensation_must_have_an_effect),
        cmocka_unit_test(test_only_steps_need_no_timeout),
        cmocka_unit_test(test_a_write_must_state_whether_it_can_repeat),
        cmocka_unit_test(test_a_retry_must_not_repeat_completed_work),
        cmocka_unit_test(test_a_compensation_must_not_be_repeated_by_a_task),
        cmocka_unit_test(test_what_the_specification_allows_is_an_error_only_with_safe_defaults),
        cmocka_unit_test(test_data_must_not_become_syntax),
        cmocka_unit_test(test_a_listen_must_not_lose_messages_at_a_timeout),
        cmocka_unit_test(test_a_misplaced_setting_is_reported),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
