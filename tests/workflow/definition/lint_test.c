/* What a linter says of a document: every error once, in order, and the traps. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/tasks/kinds.h"

#define ASK "call: pawl.human, with: { title: t, groups: [g] }"
#define STANDARD                                                                                   \
    "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', "                          \
    "metadata: { pawl: { defaults: standard } } }\n"
#define HEAD "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0' }\n"
/* A document without a trap of its own. */
#define PATIENT HEAD "timeout: { after: PT1H }\n"
#define SAGA    "{ call: x, metadata: { pawl: { compensate: { call: y } } } }"

enum { EXPECTED_MAX = 12 };

struct said {
    int line, column;
    const char *text; /* part of it */
};

struct example {
    const char *text;
    struct said said[EXPECTED_MAX]; /* ends with a line 0 */
};

static size_t said_count(const struct example *example)
{
    size_t count = 0;
    while (count < EXPECTED_MAX && example->said[count].line > 0)
        count++;
    return count;
}

static bool is_said(const struct finding *finding, const struct said *said, bool is_warning)
{
    return finding->diag.line == said->line && finding->diag.column == said->column &&
           strstr(finding->diag.text, said->text) != NULL &&
           (finding->error == PAWL_OK) == is_warning;
}

static void check(const struct example *examples, size_t count, bool are_warnings)
{
    size_t failures = 0;
    for (size_t i = 0; i < count; i++) {
        struct arena arena = {.limit = 0};
        struct findings found;
        struct definition *definition;
        enum pawl_error error =
            definition_lint((struct definition_text){.source = bytes_string(examples[i].text)},
                            task_kinds, &arena, &found, &definition);
        assert_int_equal(error, PAWL_OK);
        bool is_right = found.count == said_count(&examples[i]);
        for (size_t k = 0; k < found.count && is_right; k++)
            is_right = is_said(&found.finding[k], &examples[i].said[k], are_warnings);
        if (!is_right) {
            print_error("example %zu:\n%s\n", i, examples[i].text);
            for (size_t k = 0; k < found.count; k++)
                print_error("  %d:%d: %s\n", found.finding[k].diag.line,
                            found.finding[k].diag.column, found.finding[k].diag.text);
        }
        failures += !is_right;
        assert_int_equal(definition != NULL, found.error_count == 0);
        definition_free(definition);
        arena_done(&arena);
    }
    assert_int_equal(failures, 0);
}
#define CHECK_ALL(rows, are_warnings) check(rows, sizeof(rows) / sizeof(rows)[0], are_warnings)

static void test_every_error_is_told_in_order(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {"document: { dsl: '1.0.3', namespace: n_, name: d, version: '1' }\n"
         "evaluate: { language: js, mode: loose }\n"
         "do:\n"
         "- a: { wait: PT1 }\n"
         "- b: { set: { x: '${ .a + }', y: '${ $nowhere }' }, then: c }\n"
         "- d: { call: http, timeout: soon }\n",
         {{1, 38, "namespace 'n_'"},
          {1, 60, "not a semantic version"},
          {2, 23, "only jq"},
          {2, 33, "strict mode"},
          {4, 14, "'wait' is"},
          {5, 18, "the expression '"},
          {5, 34, "$nowhere is not defined"},
          {5, 59, "names 'c'"},
          {6, 14, "call: http"},
          {6, 29, "no 'soon'"}}},
        {HEAD
         "do:\n"
         "- a:\n"
         "    try: [ { b: { call: x, metadata: { pawl: { atMostOnce: 1, compensateOn: [ done ],\n"
         "      compensate: { call: http } } } } } ]\n"
         "    catch:\n"
         "      errors: { with: { status: many } }\n"
         "      retry: { delay: PT, backoff: { linear: 1 }, limit: { attempt: { count: -1 } } }\n"
         "      do: [ { c: { raise: { error: { status: x } } } } ]\n",
         {{4, 60, "true or false"},
          {4, 79, "can contain only"},
          {5, 27, "call: http"},
          {7, 33, "status of an error filter"},
          {8, 23, "delay"},
          {8, 46, "linear backoff is a number"},
          {8, 78, "from 0 to"},
          {9, 36, "is missing 'type'"},
          {9, 46, "status of an error"}}},
        {HEAD
         "do:\n- a: { switch: [ { x: { when: '.a +', then: b } }, { y: { then: end } }, 7 ] }\n",
         {{3, 31, "expression"}, {3, 45, "names 'b'"}, {3, 74, "a case of a switch is a number"}}},
        {HEAD "input: { schema: { document: { type: [ a ], minItems: -1, what: 1 } } }\n"
              "do: [ { a: { wait: PT1S } } ]\n",
         {{2, 30, "/type/0 must be"}, {2, 30, "/minItems must be"}, {2, 30, "has 'what'"}}},
        {HEAD "do:\n"
              "- a: { listen: { to: { any: [ { with: { Type: x }, corelate: 1 }, { with: {} } ], "
              "until: 7 },\n"
              "                 read: all } }\n"
              "- b: { emit: { evnt: 1 }, metadata: { pawl: { keep: long } } }\n",
         {{3, 41, "'Type' is not a valid"},
          {3, 52, "did you mean 'correlate'?"},
          {3, 75, "names no attribute"},
          {3, 90, "'until' is a number"},
          {4, 24, "one of data"},
          {5, 16, "did you mean 'event'?"}}},
    };
    CHECK_ALL(examples, false);
}

static void test_what_only_follows_from_an_error_is_not_told(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {"- a\n", {{1, 1, "must be a map"}}},
        {"a: [\n", {{2, 1, ""}}}, /* no YAML */
        {"documnet: { dsl: '1.0.3' }\ndo: [ { a: { wait: PT1S } } ]\n",
         {{1, 1, "did you mean 'document'?"}}},
        /* a task whose kind is misspelt is none without a kind */
        {HEAD "do:\n- a: { cal: x, then: end }\n- b: { catch: { do: [] }, ty: [] }\n",
         {{3, 8, "did you mean 'call'?"}, {4, 27, "no key 'ty'"}}},
        /* nor is what hangs together with a name */
        {HEAD
         "use: { retrys: { quick: {} }, errors: [], timeouts: { soon: { afer: PT1S } } }\n"
         "do:\n"
         "- a:\n"
         "    timeout: soon\n"
         "    try: [ { b: { raise: { error: broken } } } ]\n"
         "    catch: { as: $oops, retry: quick, do: [ { c: { set: '${ $oops.title }' } } ] }\n",
         {{2, 8, "did you mean 'retries'?"},
          {2, 39, "errors is a list"},
          {2, 63, "did you mean 'after'?"},
          {7, 18, "not a valid variable name"}}},
        {HEAD "do:\n"
              "- a: { wait: PT1S, then: c }\n"
              "- b: { wait: PT1S }\n"
              "  c: { wait: PT1S }\n",
         {{4, 3, "must be one name"}}},
        /* the same policy of several tasks is wrong once */
        {HEAD "use: { retries: { quick: { delay: PT } } }\n"
              "do:\n"
              "- a: { try: [], catch: { retry: quick } }\n"
              "- b: { try: [], catch: { retry: quick } }\n",
         {{2, 35, "delay"}}},
    };
    CHECK_ALL(examples, false);
}

static void test_trap_is_warned_of(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {PATIENT "do:\n- a: { call: x, export: { as: .id } }\n- b: { set: { x: '${ .id }' } }\n",
         {{4, 17, "which nothing here reads"}}},
        {PATIENT "do:\n"
                 "- a: { call: x, export: { as: '{ a: .id }' } }\n"
                 "- b: { call: x, export: { as: '{ b: .id }' } }\n"
                 "- c: { call: x, export: { as: '$context + { c: .id }' } }\n"
                 "- d: { set: '${ $context }' }\n",
         {{5, 17, "replaces all of $context, including what 'a'"}}},
        {PATIENT "do:\n- a: { set: { x: .id, y: $context.id, z: [ .5, '$5', ... ] } }\n",
         {{4, 18, "'.id' is a literal"}, {4, 26, "'$context.id' is a literal"}}},
        {STANDARD "timeout: { after: PT1H }\ndo:\n"
                  "- which: { switch: [ { low: { when: .x < 9, then: a } },\n"
                  "                     { high: { when: .x > 9, then: b } } ] }\n"
                  "- a: { call: x }\n"
                  "- b: { call: y }\n",
         {{4, 3, "if no case of 'which' matches, the flow falls through into the case 'low'"},
          {6, 3, "falls through to 'b', as in the case 'high'"}}},
        {PATIENT "do:\n"
                 "- a: { wait: PT1S, then: c }\n"
                 "- b: { wait: PT1S }\n"
                 "- b2: { wait: PT1S }\n"
                 "- c: { do: [ { d: { raise: { error: { type: 'a://b', status: 1 } } } },\n"
                 "              { e: { wait: PT1S } } ] }\n",
         {{5, 3, "'b' is unreachable"}, {8, 17, "'e' is unreachable"}}},
        {HEAD "do:\n"
              "- a: { " ASK " }\n"
              "- b: { " ASK ", timeout: { after: PT1S } }\n"
              "- c: { timeout: { after: PT1S }, do: [ { d: { " ASK " } } ] }\n"
              "- e: { try: [ { f: { " ASK " } } ],\n"
              "       catch: { retry: { limit: { attempt: { count: 1, duration: PT1S } } },\n"
              "                do: [ { g: { " ASK " } } ] } }\n",
         {{3, 3, "'a' has no timeout"}, {8, 25, "'g' has no timeout"}}},
        {PATIENT "do:\n- a: { try: [], catch: { retry: {} } }\n",
         {{4, 17, "can never run"}, {4, 33, "retries forever"}}},
        {HEAD "do:\n- a: { listen: { to: { one: { with: { type: paid } } } } }\n",
         {{3, 3, "if no event arrives"}}},
        /* A race limits its branches only if another of them waits and then finishes. */
        {HEAD "do:\n- a: { fork: { compete: true, branches: [ { b: { wait: PT1S } },\n"
              "  { c: { listen: { to: { one: { with: { type: paid } } } } } } ] } }\n"
              "- d: { fork: { compete: true, branches: [ { e: { do: [ f: { wait: PT1S, then: f } ] "
              "} },\n"
              "  { g: { listen: { to: { one: { with: { type: paid } } } } } } ] } }\n",
         {{6, 5, "'g' has no timeout"}}},
        {PATIENT "do:\n- a: { try: [ { b: " SAGA
                 " } ], catch: { do: [ c: { call: pawl.compensate } ] } }\n"
                 "- d: { if: .again, wait: PT1S, then: a }\n"
                 "- e: { try: [ { f: " SAGA " } ], catch: { do: [ g: { wait: PT1S } ] } }\n"
                 "- h: { if: .again, wait: PT1S, then: e }\n",
         {{6, 17, "'f' stores a compensation in each iteration"}}},
        {HEAD "use: { extensions: [ { e: { extend: call, after: [] } } ] }\n"
              "do: [ { end: { wait: PT1S } } ]\n",
         {{2, 24, "'e' extends no task"}, {3, 9, "a task named 'end'"}}},
        {PATIENT "do:\n- a: { for: { in: .x }, do: [ { b: " SAGA " }, { c: " SAGA " } ] }\n"
                 "- d: { call: pawl.commit }\n",
         {{4, 33, "'b' stores a compensation in each iteration"}}},
        {PATIENT "do:\n- a: " SAGA "\n- b: { wait: PT1S, then: a }\n", {{4, 3, "pawl.commit"}}},
        {PATIENT "do:\n- a: { for: { in: .x }, metadata: { concurrency: 4, owner: me },\n"
                 "       do: [ { b: { call: x } } ] }\n",
         {{4, 37, "'concurrency' has no effect directly under 'metadata'"}}},
    };
    CHECK_ALL(examples, true);
}

static void test_misused_built_in_function(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {PATIENT
         "do:\n- a: { call: x, metadata: { pawl: { compensate: { call: pawl.attributes } } } }\n",
         {{4, 57, "'pawl.attributes' is a built-in call, so it cannot be a compensation"}}},
        {PATIENT
         "use: { functions: { done: { call: pawl.commit } } }\ndo: [ { a: { call: done } } ]\n",
         {{3, 35, "call it directly from a task"}}},
        {PATIENT "do: [ { a: { call: pawl.comit } } ]\n", {{3, 20, "is not a built-in call"}}},
    };
    CHECK_ALL(examples, false);
}

static void test_what_is_meant_is_no_trap(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {PATIENT
         "do:\n"
         "- which: { switch: [ { low: { when: .x < 9, then: a } }, { high: { then: b } } ] }\n"
         "- a: { call: x, then: b }\n"
         "- b: { call: y }\n",
         {{0}}},
        {PATIENT "do:\n"
                 "- a: { if: .x, raise: { error: { type: 'a://b', status: 1 } } }\n"
                 "- again: { switch: [ { yes: { when: .y, then: a } } ] }\n"
                 "- last: { wait: PT1S, then: end }\n",
         {{0}}},
        {PATIENT "do:\n- a: { for: { in: .x }, do: [ { b: { for: { in: .y }, do: [ { c: " SAGA
                 " } ] } }, { d: { call: pawl.commit } } ] }\n"
                 "- e: { for: { in: [ 1, 2 ] }, do: [ { f: " SAGA " } ] }\n",
         {{0}}},
        /* branches do not replace what others export */
        {PATIENT
         "do:\n"
         "- a: { fork: { branches: [ { b: { call: x, export: { as: '{ b: .id }' } } },\n"
         "                           { c: { call: x, export: { as: '{ c: .id }' } } } ] } }\n"
         "- d: { set: '${ $context }' }\n",
         {{0}}},
    };
    CHECK_ALL(examples, true);
}

static void test_an_error_states_its_kind_and_values(void **state)
{
    static const struct {
        const char *tasks, *reason, *values;
    } rows[] = {
        {"[", "invalid-syntax", "{}"},
        {"[]", "empty-value", "{\"key\":\"do\"}"},
        {"7", "wrong-type", "{\"expected\":\"list\",\"actual\":\"integer\"}"},
        {"[a: {call: x, wiht: {}}]", "unknown-key", "{\"key\":\"wiht\",\"suggestion\":\"with\"}"},
        {"[a: {call: x, nonsense: 1}]", "unknown-key", "{\"key\":\"nonsense\"}"},
        {"[a: {raise: {}}]", "missing-key", "{\"key\":\"error\"}"},
        {"[a: {call: x}, a: {call: y}]", "duplicate-name", "{\"name\":\"a\"}"},
        {"[pay: {call: x, then: pai}]", "unknown-task",
         "{\"name\":\"pai\",\"suggestion\":\"pay\"}"},
        {"[a: {raise: {error: gone}}]", "undefined-name",
         "{\"section\":\"errors\",\"name\":\"gone\"}"},
        {"[a: {call: x, metadata: {pawl: {priority: 9}}}]", "out-of-range",
         "{\"key\":\"priority\",\"min\":1,\"max\":5}"},
        {"[a: {call: x, metadata: {pawl: {compensateOn: [completed]}}}]", "misplaced-key",
         "{\"key\":\"compensateOn\",\"requiredKey\":\"compensate\"}"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char source[256];
        struct arena arena = {.limit = 0};
        struct buffer json = {0};
        struct findings found;
        struct definition *definition;
        snprintf(source, sizeof source, PATIENT "do: %s", rows[i].tasks);
        assert_int_equal(definition_lint((struct definition_text){.source = bytes_string(source)},
                                         task_kinds, &arena, &found, &definition),
                         PAWL_OK);
        assert_int_equal(found.count, 1);

        const struct reason reason = found.finding[0].reason;
        json_write(reason.values.size > 0 ? reason.values : value_empty_map, JSON_COMPACT, &json);
        assert_string_equal(arena_string(&arena, reason.name), rows[i].reason);
        assert_string_equal(arena_string(&arena, buffer_bytes(&json)), rows[i].values);
        buffer_done(&json);
        arena_done(&arena);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_error_is_told_in_order),
        cmocka_unit_test(test_what_only_follows_from_an_error_is_not_told),
        cmocka_unit_test(test_an_error_states_its_kind_and_values),
        cmocka_unit_test(test_trap_is_warned_of),
        cmocka_unit_test(test_misused_built_in_function),
        cmocka_unit_test(test_what_is_meant_is_no_trap),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
