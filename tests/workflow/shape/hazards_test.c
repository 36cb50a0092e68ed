/* The warnings about retries, copies of $context, conditions and routing. A row's scenario shows on
 * the engine that its warning is true, or that the remedy works. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "workflow/definition/read/node.h"
#include "workflow/shape/lint/warnings.h"
#include "workflow/tasks/kinds.h"
#include "workflow/trial/judge.h"

/* clang-format off */
#define HEAD                                                                                       \
    "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', " \
"metadata: { pawl: { defaults: standard } } }\n"                        \
    "use: { functions: { half: { if: '.n == true', wait: PT1S } } }\n"                             \
    "input: { schema: { document: { type: object, required: [kind, n], properties: {"              \
    " kind: { enum: [Late, Lost] }, n: { type: integer, minimum: 1, maximum: 5 }, ids: {},"        \
    " size: { oneOf: [{ const: 1 }, { const: 2 }] }, price: { type: string } } } } }\n"
#define TASK(name, body)    "{ " name ": { " body " } }, "
#define PAWL(options)       ", metadata: { pawl: { " options " } }"
#define CALL(name)          TASK(name, "call: " name)
#define SET(text)           TASK("set", "set: '${ " text " }'")
#define DO(name, tasks)     TASK(name, "do: [" tasks "]")
#define TRY_(tasks, clause) TASK("t", "try: [" tasks "], catch: {" clause "}")
#define PAUSE(tasks, clause)                                                                       \
    TASK("p", "try: [" tasks "], catch: {" clause "}" PAWL("onFault: pause"))
#define RETRY(count)        "retry: { limit: { attempt: { count: " #count " } } }"
#define RAISE               TASK("r", "raise: { error: { type: runtime, status: 500 } }")
#define RUN(name, more)                                                                            \
    TASK("c", "run: { workflow: { namespace: n, name: '" name "', version: latest }" more " }")
#define CHILD               RUN("kid", "")
#define FOR(list, tasks)    TASK("f", "for: { in: '" list "' }, do: [" tasks "]")
#define PAY                 TASK("pay", "call: pay, with: { id: '${ $item }' }")
#define MIXED(base)         TASK("a", "call: a, output: { as: '" base "{ ids: $input.ids, t }' }")
#define AS(text)            ", export: { as: '" text "' }"
#define EXPORT(name, text)  TASK(name, "wait: PT1S" AS(text))
#define START               EXPORT("start", "{ x: 0, to: { street: 1, flat: 2 } }")
#define WRITE               EXPORT("w", "$context + { x: 1 }")
#define READ                SET("$context.x")
#define LANES(name, tasks)  TASK(name, "for: { in: [1] }, do: [" tasks "]" PAWL("concurrency: 2"))
#define FORK(branches)      TASK("k", "fork: { branches: [" branches "] }")
#define RACE(branch)                                                                               \
    TASK("k", "fork: { compete: true, branches: [" TASK("timer", "wait: PT5S") branch "] }")
#define MOVE(text)          START FORK(EXPORT("w", text)) SET("$context.to")
#define HEAR                "listen: { to: { one: { with: { type: e }, correlate: {} } } }"
#define EACH(body)                                                                                 \
    TASK("l", "listen: { to: { any: [{ with: { type: e }, correlate: {} }], until: 'false' } },"   \
              " foreach: { " body " }")
#define GATHER(options)                                                                            \
    TASK("g", HEAR ", timeout: { after: PT1M }" PAWL("gather: { " options " }"))
#define REPLY               TASK("a", "call: pawl.reply, with: { ok: 1 }")
#define IF(text)            TASK("i", "wait: PT1S, if: '" text "'")
#define SWITCH(then, more)  TASK("s", "switch: [" TASK("big", "when: .n > 2, then: " then) more "]")
#define SQL(text)           TASK("q", "call: sql.db, with: { statements: [{ sql: '" text "' }] }")
#define ROW                 ".results[0].rows[0]"
#define DOWN(expected)      "steps: { a: { error: runtime } }, expect: { " expected " }"
#define GIVES(output)       "expect: { output: " output " }"
#define EVENT               "events: [{ with: { type: e } }], "
#define ASK                 "{ reply: true, with: { type: e } }"
#define FIVE                "steps: { q: { output: { results: [{ rows: [{ v: '5.00' }] }] } } }, "
#define RUNS                "expect: { path: [i] }"
#define SKIPS               "expect: { path: [] }"
/* clang-format on */

struct example {
    const char *tasks;
    const char *warning;  /* part of the only one that is not incidental; NULL: there is none */
    const char *scenario; /* must pass; may be NULL */
};

static void scenario_check(const struct staged *staged, const struct example *row,
                           struct findings *found)
{
    const char *scenario = row->scenario;
    char text[1000];
    struct scenarios scenarios;
    struct played played;
    struct pawl_diag diag;
    snprintf(text, sizeof text,
             "scenarios: { s: { input: { kind: Late, n: 3, ids: [1, 2], price: '5' }, %s } }",
             scenario);
    const size_t blocking_count = found->error_count;
    assert_int_equal(scenarios_read_inline(bytes_string(text), found->arena, found, &scenarios),
                     PAWL_OK);
    assert_int_equal(found->error_count, blocking_count);
    scenarios.staged = staged;
    scenarios.staged_count = 1;
    scenarios.echoes_unmocked = true;
    if (scenario_play(&scenarios, 0, found->arena, &played, &diag) != PAWL_OK)
        fail_msg("%s: %s", scenario, diag.text);
    /* A run that stops at a doubt confirms a warning as well as its wrong result does. */
    if (row->warning == NULL || !played.has_doubt)
        assert_int_equal(scenario_judge(&scenarios, 0, &played), PAWL_OK);
}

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

static bool is_as_expected(const struct example *row)
{
    char source[3000];
    struct arena arena = {0};
    struct findings found;
    size_t count = 0, matches = 0;
    snprintf(source, sizeof source, HEAD "do: [ %s ]\n", row->tasks);
    struct staged staged = {.source = bytes_string(source)};
    const struct definition_text text = {.source = staged.source, .check = data_flow_check};
    assert_int_equal(definition_lint(text, task_kinds, &arena, &found, &staged.definition),
                     PAWL_OK);
    for (size_t i = 0; i < found.count; i++) {
        const struct finding *finding = &found.finding[i];
        if (is_incidental(finding) || strstr(finding->diag.text, "nothing calls it") != NULL)
            continue;
        count++;
        matches += row->warning != NULL && strstr(finding->diag.text, row->warning) != NULL &&
                   finding->diag.line > 1;
    }
    const size_t blocking_count = found.error_count;
    if (staged.definition != NULL && row->scenario != NULL)
        scenario_check(&staged, row, &found);
    const bool is_right = staged.definition != NULL && found.error_count == blocking_count &&
                          count == matches && count == (row->warning != NULL);
    if (!is_right)
        print_error("%s\n", row->tasks);
    for (size_t i = 0; i < found.count && !is_right; i++)
        print_error("  %s\n", found.finding[i].diag.text);
    definition_free(staged.definition);
    arena_done(&arena);
    return is_right;
}

static void rows_check(const struct example *rows, size_t count)
{
    size_t failures = 0;
    for (size_t i = 0; i < count; i++)
        failures += !is_as_expected(&rows[i]);
    assert_int_equal(failures, 0);
}
#define ROWS_CHECK(rows) rows_check(rows, sizeof(rows) / sizeof(rows)[0])

static void test_pause_behind_a_catch_all(void **state)
{
    static const struct example rows[] = {
        {PAUSE(CALL("a"), ""), "'p' never pauses", DOWN("status: completed")},
        {PAUSE(CALL("a"), "when: 'true', " RETRY(1) ", do: [" SET("1") "]"), "never pauses",
         DOWN("output: 1")},
        {PAUSE(TRY_(CALL("a"), ""), RETRY(1)), "the catch of 't' takes", DOWN("status: completed")},
        {PAUSE(CALL("a"), RETRY(0)), NULL, DOWN("incident: p, path: [a]")},
        {PAUSE(CALL("a"), "do: [" RAISE "]"), NULL, DOWN("incident: p")},
        {PAUSE(CALL("a"), "do: [" CALL("b") "]"), "under its 'try'", DOWN("path: [a, b]")},
        {PAUSE(RAISE, "do: [" CALL("a") "]"), "under its 'try'", DOWN("incident: p")},
        {PAUSE(CALL("a"),
               "do: [" TASK("b", "call: b, metadata: { pawl: { harmless: true } }") RAISE "]"),
         NULL, DOWN("incident: p")},
        {PAUSE(TRY_(RAISE, "do: [" CALL("a") "]"), RETRY(0)), NULL, DOWN("incident: p")},
        {PAUSE(CALL("a"), "when: .status == 404"), NULL, DOWN("incident: p")},
        {PAUSE(CALL("a"), "errors: { with: { status: 404 } }"), NULL, DOWN("incident: p")},
        {PAUSE(TRY_(CALL("b"), "") CALL("a"), RETRY(0)), NULL, DOWN("incident: p")},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_children(void **state)
{
    static const struct example rows[] = {
        {TRY_(CHILD RAISE, RETRY(1)), "a retry of 't' starts 'c' as a new child",
         "expect: { status: failed, path: [c, r, c, r] }"},
        {PAUSE(LANES("f", CHILD), RETRY(0)), "a retry of 'p' starts 'c'", NULL},
        {TRY_(RUN("kid", ", await: false") CALL("a"), RETRY(1)), "new child",
         DOWN("status: failed, path: [c, a, c, a]")},
        {TRY_(CALL("a") RUN("kid", ", await: false"), RETRY(1)), NULL, NULL},
        {TRY_(CALL("a"), RETRY(1) ", do: [" CHILD "]") CHILD, NULL, NULL},
        {TRY_(CHILD CALL("a"), "then: t"), "a retry of 't' starts 'c'",
         "steps: { a: [{ error: runtime }, {}] }, expect: { path: [c, a, c, a] }"},
        {CALL("a") TRY_(CHILD, "then: a"), "new child", NULL},
        {TRY_(CHILD, "then: z") TASK("a", "call: a, then: end") TASK("z", "wait: PT1S, then: t"),
         "new child", NULL},
        {TRY_(CHILD, "then: b") CALL("a") CALL("b"), NULL, NULL},
        {TRY_(CHILD, "then: s") CALL("a") SWITCH("t", ""), NULL, NULL},
        {TRY_(CHILD, RETRY(0)), NULL, NULL},
        {RUN("${ .kind }", ""), "is not evaluated", "expect: { status: failed }"},
        {RUN("pay-${ .kind }", ""), "is not evaluated", NULL},
        {TRY_(FOR(".ids", CHILD), "do: [" TASK("u", "call: pawl.compensate") "]"),
         "whose child leaves one", NULL},
        {FOR(".ids", CHILD TASK("z", "call: pawl.commit")) TASK("u", "call: pawl.compensate"), NULL,
         NULL},
        {FOR(".ids", CHILD), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_recomputed_lists(void **state)
{
    static const struct example rows[] = {
        {TRY_(CALL("a") FOR(".", PAY), RETRY(1)), "computes the list of 'f' again",
         "steps: { a: [{ output: [1, 2] }, { output: [2] }], pay: [{}, { error: runtime }, {}] }, "
         "expect: { path: [a, pay, pay, a, pay] }"},
        {PAUSE(CALL("a") SET("{ l: .rows }") DO("d", FOR(".l | sort", PAY)), RETRY(0)), "again",
         NULL},
        {TRY_(TASK("a", "call: a" AS("$context + { l: . }")) FOR("$context.l", PAY), RETRY(1)),
         "again", NULL},
        {TRY_(FORK(SET("1") CALL("a")) FOR(".[1]", PAY), RETRY(1)), "again", NULL},
        {TRY_(FOR(".ids | map(select(. < now))", PAY), RETRY(1)), "again", NULL},
        {EXPORT("e", "{ l: .ids }")
             TRY_(FOR("$context.l", PAY EXPORT("w", "$context | .l -= [$item]")), RETRY(1)),
         "again", NULL},
        {CALL("a") TRY_(FOR(".", PAY), RETRY(1)), NULL, NULL},
        {TRY_(CALL("a") FOR(".", TASK("p", "call: sql.a, with: { businessKey: '${ $item }' }")),
              RETRY(1)),
         NULL, NULL},
        {CALL("a") FOR(".", TRY_(PAY, RETRY(1))), NULL, NULL},
        {TRY_(CALL("a") FOR("$workflow.input.ids", PAY), RETRY(1)), NULL, NULL},
        {TRY_(TASK("a", "call: a, output: { as: '$input + { t: .t }' }") FOR(".ids", PAY),
              RETRY(1)),
         NULL, NULL},
        {EXPORT("e", "{ l: .ids }")
             TRY_(TASK("a", "call: a" AS("$context + { t: . }")) FOR("$context.l", PAY), RETRY(1)),
         NULL, NULL},
        {TRY_(MIXED("") FOR(".ids", PAY), RETRY(1)), NULL, NULL},
        {TRY_(MIXED("$input + ") FOR(".ids", PAY), RETRY(1)), NULL, NULL},
        {TRY_(MIXED("") FOR(".t", PAY), RETRY(1)), "again", NULL},
        {TRY_(CALL("b") MIXED("") FOR(".ids", PAY), RETRY(1)), "again", NULL},
        {TRY_(TASK("a", "call: a" AS("{ l: $input.ids, t: . }")) FOR("$context.l", PAY), RETRY(1)),
         NULL, NULL},
        {TRY_(CALL("a") FOR(".", PAY), "then: t"), NULL, NULL},
        {TRY_(CALL("a") FOR(".", SET("$item")), RETRY(1)), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_discarded_exports(void **state)
{
    static const struct example rows[] = {
        {START LANES("f", WRITE) READ, "'$context.x' is lost before 'set' reads it: each item",
         GIVES("0")},
        {START LANES("f", FORK(EXPORT("w", "$context | .x += 1"))) READ, "each item", GIVES("0")},
        {START LANES("f", TASK("w", "set: { x: 1 }" AS("$context + ."))) READ, "'$context.x'",
         GIVES("0")},
        {START FOR("[1, 2]", READ LANES("g", WRITE)), "each item", NULL},
        {START LANES("f", WRITE) SET("$context"), "each item", NULL},
        {START RACE(DO("b", WRITE TASK("z", "wait: PT1S, then: w"))) READ, "never completes",
         GIVES("0")},
        {START RACE(EACH("do: [" WRITE "]")) READ, "never completes", EVENT GIVES("0")},
        {START RACE(EACH("do: []" AS("$context + { x: 1 }"))) READ, "never completes",
         EVENT GIVES("0")},
        {START RACE(DO("b", WRITE TASK("z", "wait: P1D"))) READ, "never completes", GIVES("0")},
        {START TRY_(FORK(DO("b", WRITE RAISE)), "do: [" READ "]"), "never completes", GIVES("0")},
        {START FORK(WRITE EXPORT("v", "$context | .x += 2")) READ, "'v' in a later branch",
         GIVES("2")},
        {START FORK(WRITE TASK("v", "if: .n > 4, wait: PT1S" AS("$context + { x: 2 }"))) READ, NULL,
         GIVES("1")},
        {START RACE(WRITE) READ, NULL, GIVES("1")},
        {START FOR("[1]", WRITE) READ, NULL, GIVES("1")},
        {START READ LANES("f", WRITE) EXPORT("e", "$context + { y: 1 }"), NULL, NULL},
        {START LANES("f", WRITE READ) SET("$context"), NULL, NULL},
        {LANES("f", WRITE READ) LANES("g", WRITE READ), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_merged_exports(void **state)
{
    static const struct example rows[] = {
        {MOVE("$context + { to: { street: 9 } }"), "'$context.to.flat' keeps its old value",
         GIVES("{ street: 9, flat: 2 }")},
        {MOVE("$context | .to = {}"), "keeps its old value", GIVES("{ street: 1, flat: 2 }")},
        {MOVE("$context | del(.to.flat)"), "has no effect", GIVES("{ street: 1, flat: 2 }")},
        {MOVE("$context | del(.to)"), "has no effect", GIVES("{ street: 1, flat: 2 }")},
        {START RACE(TASK("a", "call: a" AS("$context + { to: . }"))) SET("$context.to"), "keeps",
         "steps: { a: { output: { flat: 9 } } }, " GIVES("{ street: 1, flat: 9 }")},
        {MOVE("$context + { to: { street: 9, flat: null } }"), NULL,
         GIVES("{ street: 9, flat: null }")},
        {MOVE("$context + { to: .ids[9] }"), "keeps its old value", NULL},
        {MOVE("$context * { to: .ids[9] }"), NULL, NULL},
        {MOVE("$context + { to: ($context.to + .ids[9]) }"), NULL, NULL},
        {MOVE("$context | .to.street = 9 | del(.x)"), NULL, NULL},
        {MOVE("$context | .to.street = 9"), NULL, NULL},
        {MOVE("$context * { to: { street: 9 } }"), NULL, NULL},
        {MOVE("$context + { to: [] }"), NULL, GIVES("[]")},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_constant_conditions(void **state)
{
    static const struct example rows[] = {
        {IF(".kind == \"late\""), "allows only \"Late\", \"Lost\"", SKIPS},
        {IF("3 != .size and .n > 1"), "allows only 1, 2", RUNS},
        {SET("if .kind == \"x\" then 1 else 2 end"), "never occurs", GIVES("2")},
        {IF(".kind"), "always true: it tests a string", RUNS},
        {IF(".ids | length"), "always true: it tests a number", RUNS},
        {IF(".kind == \"Lost\" or \"Late\""), "always true", RUNS},
        {IF(".n | not"), "always false", SKIPS},
        {IF(".kind == true"), "always false: it compares a string with a boolean", SKIPS},
        {IF("[.n] > 9"), "always true: it compares an array with a number", RUNS},
        {IF(".n == null"), "always false: the value is never null", SKIPS},
        {IF(".n > 5"), "always false: the schema's minimum", SKIPS},
        {IF(".n >= 1"), "always true", RUNS},
        {IF(".n >= 5"), NULL, NULL},
        {IF(".n > 1"), NULL, NULL},
        {IF(".n == 5"), NULL, NULL},
        {IF(".price"), NULL, NULL},
        {IF(".size == 2.0 or .size == null"), NULL, NULL},
        {IF("(.size // 0) == 0"), NULL, NULL},
        {IF(".kind + \"r\" == \"Later\""), NULL, RUNS},
        {IF(".n != null and .n > 2"), NULL, NULL},
        {TASK("a", "call: half"), "always false", NULL},
        {TASK("a", "call: half") TASK("b", "call: half, with: { n: true }"), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_strings_ordered_against_numbers(void **state)
{
    static const struct example rows[] = {
        {SQL("select v") SET(ROW ".v >= 1000"), "a SQL column", FIVE GIVES("true")},
        {SQL("select count(*) as c, v") FOR(".results[0].rows", SET("9 < ($item.v // 0)")),
         "a SQL column", FIVE GIVES("true")},
        {SQL("select v") SET("(" ROW ".v | tonumber) >= 1000"), NULL, FIVE GIVES("false")},
        {SQL("select COUNT(*) AS v") SET(ROW ".v > 0"), NULL, NULL},
        {SQL("select user_id") SET(ROW ".user_id > 0"), NULL, NULL},
        {IF("(.price // 0) > 9"), "can be a string", RUNS},
        {IF(".ids[1] > \"1\""), "a number in quotes", SKIPS},
        {IF(".ids[1] >= \"2024\" or .ids[1] < \"19991231\" or .ids[1] < \"09\""), NULL, NULL},
        {IF(".ids[1] > \"1000\""), "apply 'tostring' to it", SKIPS},
        {IF(".ids[1] > \"200000\""), "if the value is a number", SKIPS},
        {IF("(.ids[1] | tostring) > \"1\""), NULL, RUNS},
        {IF(".price > \"1\""), NULL, NULL},
        {IF(".ids[1] > \"2026-01-01\""), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_decisions(void **state)
{
    static const struct example rows[] = {
        {SWITCH("continue", TASK("other", "then: a")) CALL("a"), "leads to 'a' whichever",
         "expect: { path: [s, a] }"},
        {SWITCH("a", "") CALL("a"), "and if none does", NULL},
        {SWITCH("end", TASK("other", "then: end")), "leads to the end", NULL},
        {SWITCH("b", "") CALL("a") CALL("b"), NULL, NULL},
        {SWITCH("continue", TASK("other", "then: end")), "leads to the end whichever", NULL},
        {SWITCH("exit", TASK("other", "then: end")), "leads to the end whichever", NULL},
        {DO("d", SWITCH("exit", "")) CALL("a"), "the end of its list", "expect: { path: [s, a] }"},
        {FOR(".ids", SWITCH("exit", "")), "the end of its list", "expect: { path: [s, s] }"},
        {DO("d", SWITCH("exit", "") CALL("a")), NULL, NULL},
        {DO("d", SWITCH("end", TASK("other", "then: exit"))) CALL("a"), NULL,
         "expect: { path: [s] }"},
        {TASK("s", "switch: [" TASK("only", "then: a") "]") CALL("a"), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

static void test_gathers(void **state)
{
    static const struct example rows[] = {
        {GATHER("quiet: PT2M"), "times out unless", EVENT "expect: { error: timeout }"},
        {GATHER("max: PT1M"), "times out unless", EVENT "expect: { error: timeout }"},
        {GATHER("quiet: PT2M, max: PT59S"), NULL, EVENT "expect: { took: PT59S }"},
        {GATHER("quiet: PT2M, count: 1") REPLY, NULL, EVENT "expect: { took: PT0S }"},
        {DO("d", GATHER("count: 2")) FOR(".", REPLY), "only the last signal that 'g'",
         "events: [" ASK ", " ASK "], expect: { replies: [{ ok: 1 }] }"},
        {EACH("do: [" REPLY "]"), NULL,
         "events: [" ASK ", " ASK "], expect: { status: open, replies: [{ ok: 1 }, { ok: 1 }] }"},
        {GATHER("count: 2") TASK("h", HEAR) REPLY, NULL, NULL},
        {FORK(GATHER("count: 2") DO("d", TASK("h", HEAR) REPLY)), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

#define REMIND(deadline, more)                                                                     \
    TASK("k",                                                                                      \
         "fork: { compete: true, branches: [" TASK("l", HEAR ", timeout: { after: " deadline " }") \
             DO("r", TASK("w", "wait: P3D") TASK("m", "call: m" more)) "] }")

static void test_reminders(void **state)
{
    static const struct example rows[] = {
        {REMIND("P7D", ""), "it cancels 'l'", "expect: { status: completed, took: P3D }"},
        {REMIND("P7D", ", then: exit"), NULL, "expect: { took: P3D }"},
        {REMIND("P7D", ", then: w"), NULL, "expect: { error: timeout, took: P7D }"},
        {REMIND("P1D", ", then: w"), "'r' comes too late",
         "expect: { error: timeout, path: [l, w, l] }"},
        {RACE(TASK("l", HEAR)), NULL, "expect: { took: PT5S }"},
    };
    (void)state;
    ROWS_CHECK(rows);
}

#define BOOK       TASK("b", "call: b" PAWL("compensate: { call: c }"))
#define UNDO(more) "do: [" TASK("u", "call: pawl.compensate" more) "]"

static void test_compensation_scopes(void **state)
{
    static const struct example rows[] = {
        {BOOK TRY_(CALL("a"), UNDO("")), "'u' compensates nothing", DOWN("compensations: []")},
        {TRY_(BOOK CALL("a"), UNDO("")), NULL, DOWN("compensations: [c]")},
        {DO("g", BOOK TRY_(CALL("a"), UNDO(", with: { scope: g }"))), NULL,
         DOWN("compensations: [c]")},
        {BOOK TRY_(CHILD, UNDO("")), NULL, NULL},
    };
    (void)state;
    ROWS_CHECK(rows);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_pause_behind_a_catch_all),
        cmocka_unit_test(test_children),
        cmocka_unit_test(test_recomputed_lists),
        cmocka_unit_test(test_discarded_exports),
        cmocka_unit_test(test_merged_exports),
        cmocka_unit_test(test_constant_conditions),
        cmocka_unit_test(test_strings_ordered_against_numbers),
        cmocka_unit_test(test_decisions),
        cmocka_unit_test(test_gathers),
        cmocka_unit_test(test_compensation_scopes),
        cmocka_unit_test(test_reminders),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
