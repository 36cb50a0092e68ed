/* Scenarios: what is wrong with a file of them, and what is told of each when it was played. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "workflow/definition/definition.h"
#include "workflow/tasks/kinds.h"
#include "workflow/trial/judge.h"

#define HEAD                                                                                       \
    "document: { dsl: '1.0.3', namespace: shop, name: d, version: '1.0.0', "                       \
    "metadata: { pawl: { defaults: standard } } }\n"

enum { SAID_MAX = 8 };

struct example {
    const char *definition;
    const char *scenarios;
    const char *said[SAID_MAX]; /* "LINE: part of the text", in order; NULL: no more */
};

static size_t failures;

static bool is_said(const struct finding *finding, const char *said)
{
    char *text;
    const long line = strtol(said, &text, 10);
    return finding->diag.line == line && strstr(finding->diag.text, text + 2) != NULL;
}

static void check_said(const struct example *example, const struct findings *findings)
{
    size_t count = 0;
    while (count < SAID_MAX && example->said[count] != NULL)
        count++;
    bool is_right = findings->count == count;
    for (size_t i = 0; i < count && is_right; i++)
        is_right = is_said(&findings->finding[i], example->said[i]);
    if (is_right)
        return;
    failures++;
    print_error("%s---\n%s", example->definition, example->scenarios);
    for (size_t i = 0; i < findings->count; i++)
        print_error("  %d: %s\n", findings->finding[i].diag.line, findings->finding[i].diag.text);
}

static void play_all(const struct example *example, struct arena *arena, struct findings *findings)
{
    struct scenarios scenarios;
    struct definition *definition = NULL;
    struct pawl_diag diag = {.line = 0};
    const struct bytes source = bytes_string(example->definition);
    assert_int_equal(scenarios_read(bytes_string(example->scenarios), arena, findings, &scenarios),
                     PAWL_OK);
    if (findings->error_count > 0)
        return;
    if (definition_read(source, task_kinds, &definition, &diag) != PAWL_OK)
        fail_msg("%s\n%s", diag.text, example->definition);
    const struct staged staged = {source, definition};
    scenarios.staged = &staged;
    scenarios.staged_count = 1;
    assert_int_equal(scenarios_check(&scenarios), PAWL_OK);
    for (size_t i = 0; i < scenarios.count && findings->error_count == 0; i++) {
        struct played played;
        if (scenario_play(&scenarios, i, arena, &played, &diag) != PAWL_OK)
            fail_msg("%s\n%s", diag.text, example->scenarios);
        assert_int_equal(scenario_judge(&scenarios, i, &played), PAWL_OK);
    }
    definition_free(definition);
}

static void check(const struct example *examples, size_t count)
{
    failures = 0;
    for (size_t i = 0; i < count; i++) {
        struct arena arena = {.limit = 0};
        struct findings findings = {.arena = &arena};
        play_all(&examples[i], &arena, &findings);
        findings_sort(&findings);
        check_said(&examples[i], &findings);
        arena_done(&arena);
    }
    assert_int_equal(failures, 0);
}
#define CHECK_ALL(rows) check(rows, sizeof(rows) / sizeof(rows)[0])

#define CHARGE HEAD "do:\n- charge: { call: bank.charge, with: { amount: '${ .n }' } }\n"
#define FILE   "definition: d.yaml\n"

static void test_file_that_is_wrong_is_told_whole(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {CHARGE, "- a\n", {"1: a file of scenarios is a list"}},
        {CHARGE, FILE "scenarios: {}\n", {"2: no scenario"}},
        {CHARGE, FILE "scenarios: [\n", {"3: "}},
        {CHARGE,
         FILE "scenarios:\n  a: { expect: { error: [ timeout ] } }\n"
              "  b: { expect: { error: false } }\n",
         {"3: 'error' must be a type, a status", "4: 'error' must be a type, a status"}},
        {HEAD "do: [ { r: { raise: { error: { type: runtime, status: 500 } } } } ]\n",
         FILE "scenarios:\n  a: { expect: { error: true } }\n"
              "  b: { expect: { error: 500 } }\n"
              "  c: { expect: { error: 404 } }\n",
         {"5: the error's status is 500; expected 404"}},
        {CHARGE,
         "steps: { x: { outptu: 1, after: soon, times: often } }\n"
         "scenarios: { a: { now: noon, expect: { path: a, output: 1, error: 2 } } }\n",
         {"1: is missing 'definition'", "1: did you mean 'output'?", "1: 'after' is",
          "1: 'times' is", "2: 'now' must be a time", "2: one of output, error and incident",
          "2: 'path' is a string"}},
        {CHARGE,
         FILE "steps: { bank.chrage: {}, x: { output: 1, lost: true } }\n"
              "scenarios: { a: {} }\n",
         {"2: one of output, error and lost"}},
        {CHARGE,
         FILE "steps: { bank.chrage: {} }\n"
              "scenarios: { a: { expect: { path: [ charg ] } } }\n",
         {"2: did you mean 'bank.charge'?", "3: did you mean 'charge'?"}},
        {CHARGE,
         FILE "steps: { charge: { output: '${ $workflow.id }' } }\nscenarios: { a: {} }\n",
         {"2: can use only '.'"}},
    };
    CHECK_ALL(examples);
}

static void test_answer_is_that_of_the_call(void **state)
{
    (void)state;
    static const struct example examples[] = {
        /* a task goes before a type, a scenario before the file */
        {HEAD "do:\n"
              "- a: { call: x, output: { as: '[.]' } }\n"
              "- b: { call: x, with: { was: '${ . }' }, output: { as: '$input + [.]' } }\n"
              "- c: { call: y, output: { as: '$input + [.]' } }\n",
         FILE
         "steps: { x: { output: 1 }, y: { output: 9 }, /do/1/b: { output: '${ .was[0] + 1 }' } }\n"
         "scenarios:\n"
         "  a: { expect: { output: [ 1, 2, 9 ] } }\n"
         "  b: { steps: { x: { output: 5 }, y: { output: 'it is ${ .[0] }' } },\n"
         "       expect: { output: [ 5, 5, it is 5 ] } }\n",
         {NULL}},
        /* each answer of a list is for one call, and with is for some */
        {HEAD "do:\n"
              "- all:\n"
              "    for: { in: '[1, 2, 1, 1]' }\n"
              "    do: [ { one: { call: x, with: { n: '${ $item }', m: 0 }, output: { as: '$input "
              "+ [.]' } } } ]\n",
         FILE "steps:\n"
              "  x:\n"
              "    - { with: { n: 2 }, output: two }\n"
              "    - { output: first }\n"
              "    - { output: '${ .n }', times: 2 }\n"
              "scenarios: { a: { input: [], expect: { output: [ first, two, 1, 1 ] } } }\n",
         {NULL}},
        {CHARGE,
         FILE "scenarios:\n  a: { input: { n: 5 } }\n",
         {"3: the scenario has no response for the call of 'bank.charge' at /do/0/charge with "
          "{\"amount\":5}"}},
        {CHARGE,
         FILE
         "steps: { charge: [ { with: { amount: 4 } } ] }\nscenarios:\n  a: { input: { n: 5 } }\n",
         {"4: the scenario has no response"}},
    };
    CHECK_ALL(examples);
}

static void test_a_segment_of_dots_is_rejected_as_by_a_connector(void **state)
{
    static const struct example examples[] = {
        {HEAD
         "do:\n- get: { call: api.crm, with: { method: get, path: '/a/${ .id | @uri }/b' } }\n",
         FILE "steps: { get: {} }\nscenarios:\n"
              "  dots: { input: { id: .. }, expect: { status: failed } }\n"
              "  name: { input: { id: a..b }, expect: { status: completed } }\n",
         {NULL}}};
    (void)state;
    CHECK_ALL(examples);
}

#define PATIENT                                                                                    \
    HEAD "do:\n"                                                                                   \
         "- pay:\n"                                                                                \
         "    try: [ { charge: { call: bank.charge, timeout: { after: PT10S } } } ]\n"             \
         "    catch: { retry: { delay: PT5S, limit: { attempt: { count: 2 } } } }\n"               \
         "- rest: { wait: PT1M }\n"

static void test_time_is_that_of_the_scenario(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {PATIENT,
         FILE
         "scenarios:\n"
         "  works at once: { steps: { charge: {} }, expect: { took: PT1M, path: [ charge, rest ] } "
         "}\n"
         "  fails once:\n"
         "    steps: { charge: [ { error: communication }, { after: PT3S } ] }\n"
         "    expect: { took: PT1M8S, path: [ charge, charge, rest ] }\n"
         "  hangs: { steps: { charge: { after: never } }, expect: { took: PT40S, error: timeout } "
         "}\n"
         "  is late: { steps: { charge: { after: PT11S } }, expect: { error: { status: 408 } } }\n"
         "  is final: { steps: { charge: { error: { type: communication, final: true } } },\n"
         "              expect: { took: PT0S, error: communication } }\n"
         "  dies: { steps: { charge: [ { lost: true }, { output: 1 } ] }, expect: { took: PT1M } "
         "}\n",
         {NULL}},
        {HEAD "do:\n- a: { set: { at: '${ now | todate }' } }\n",
         FILE "scenarios:\n"
              "  a: { expect: { output: { at: '2026-01-01T00:00:00Z' } } }\n"
              "  b: { now: '2030-02-03T04:05:06Z', expect: { output: { at: '2030-02-03T04:05:06Z' "
              "} } }\n",
         {NULL}},
    };
    CHECK_ALL(examples);
}

static void test_workflow_that_is_run_is_answered_like_a_step(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {HEAD "do:\n"
              "- first: { run: { workflow: { namespace: mill, name: pack, version: latest } } }\n"
              "- guarded:\n"
              "    try: [ { second: { run: { workflow: { namespace: shop, name: ship, version: "
              "'2.0.0',\n"
              "                                          input: { n: '${ .n }' } } } } } ]\n"
              "    catch: { do: [ { failed: { set: { why: '${ $error.detail }' } } } ] }\n",
         FILE "steps: { first: { output: { n: 1 } }, ship: { with: { n: 1 }, output: { done: true "
              "} } }\n"
              "scenarios:\n"
              "  a: { expect: { path: [ first, second ], output: { done: true } } }\n"
              "  b: { steps: { ship: { error: { type: runtime, detail: lost } } },\n"
              "       expect: { path: [ first, second, failed ], output: { why: lost } } }\n",
         {NULL}},
        {HEAD "do: [ { a: { run: { workflow: { namespace: shop, name: pack, version: latest }, "
              "return: none }, output: { as: '[.]' } } } ]",
         FILE
         "steps: { pack: { output: 1 } }\nscenarios: { a: { expect: { output: [ null ] } } }\n",
         {NULL}},
    };
    CHECK_ALL(examples);
}

static void test_event_comes_when_the_scenario_says_so(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {HEAD
         "do:\n"
         "- tell: { emit: { event: { with: { type: asked, data: 1 } } } }\n"
         "- hear:\n"
         "    listen: { to: { any: [ { with: { type: paid } }, { with: { type: left } } ] } }\n"
         "    timeout: { after: PT1H }\n",
         FILE
         "scenarios:\n"
         "  a:\n"
         "    events: [ { after: PT5M, with: { type: other } },\n"
         "              { after: PT9M, with: { type: left, data: 8 } },\n"
         "              { after: PT6M, with: { type: paid, data: 7 } } ]\n"
         "    expect: { output: [ 7 ], took: PT6M, path: [ tell, hear ], emitted: [ asked ] }\n"
         "  b: { expect: { error: timeout, took: PT1H } }\n",
         {NULL}},
        {HEAD "do: [ { hear: { listen: { to: { one: { with: { type: paid } } } } } } ]\n",
         FILE "scenarios:\n  a:\n"
              "    events: [ { with: { type: paid, data: 2 } },\n"
              "              { beforeStart: true, with: { type: paid, data: 1 } } ]\n"
              "    expect: { output: [ 1 ] }\n",
         {NULL}},
        {HEAD "do: [ { hear: { listen: { to: { one: { with: { type: paid } } } } } } ]\n",
         FILE "scenarios:\n  a: {}\n",
         {"3: the workflow waits forever: "}},
    };
    CHECK_ALL(examples);
}

#define TRIP                                                                                       \
    HEAD "do:\n"                                                                                   \
         "- trip:\n"                                                                               \
         "    try:\n"                                                                              \
         "    - room: { call: book, metadata: { pawl: { compensate: { call: cancel } } } }\n"      \
         "    - car: { call: rent, metadata: { pawl: { compensate: { call: return } } } }\n"       \
         "    - check: { raise: { error: { type: 'a://full', status: 409, title: Full } } }\n"     \
         "    catch: { do: [ { undo: { call: pawl.compensate } },\n"                               \
         "                   { again: { raise: { error: { type: '${ $error.type }', status: 1 } "  \
         "} } } ] }\n"                                                                             \
         "- never: { wait: PT1S }\n"

static void test_committed_steps_are_not_compensated(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {HEAD "do:\n"
              "- open: { call: open, metadata: { pawl: { compensate: { call: close } } } }\n"
              "- each:\n"
              "    for: { in: [ 1, 2 ] }\n"
              "    do:\n"
              "    - bill: { call: pay, metadata: { pawl: { compensate: { call: refund } } } }\n"
              "    - done: { if: $item == 1, call: pawl.commit }\n"
              "- undo: { call: pawl.compensate }\n",
         FILE "steps: { open: {}, pay: {} }\n"
              "scenarios:\n"
              "  a: { expect: { compensations: [ refund, close ],\n"
              "                 path: [ open, bill, done, bill, undo ] } }\n",
         {NULL}},
    };
    CHECK_ALL(examples);
}

static void test_what_does_not_come_true_is_told_where_it_was_expected(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {TRIP,
         FILE "steps: { book: {}, rent: {} }\n"
              "scenarios:\n"
              "  a: { expect: { error: { type: 'a://full', status: 1 },\n"
              "                 compensations: [ return, cancel ],\n"
              "                 path: [ room, car, check, undo, again ] } }\n",
         {NULL}},
        {TRIP,
         FILE "steps: { book: {}, rent: {} }\n"
              "scenarios:\n"
              "  a:\n"
              "    expect:\n"
              "      error: { type: 'a://empty',\n"
              "               status: 2 }\n"
              "      path: [ room, check ]\n"
              "      compensations: [ cancel ]\n"
              "      took: PT1S\n",
         {"6: the error's type is \"a://full\"; expected \"a://empty\"",
          "7: the error's status is 1; expected 2",
          "8: the path is [room, car, check, undo, again]; expected [\"room\",\"check\"]",
          "9: the list of compensations is [return, cancel]; expected",
          "10: the duration is PT0S; expected \"PT1S\""}},
        {TRIP,
         FILE "steps: { book: {}, rent: {} }\nscenarios:\n  a: {}\n",
         {"4: the workflow failed with status 1: a://full"}},
        {HEAD "do: [ { a: { set: { b: { c: 1, d: [ 1, 2 ] }, e: 1 } } } ]\n",
         FILE "scenarios:\n"
              "  a:\n"
              "    expect:\n"
              "      output:\n"
              "        b: { c: 2,\n"
              "             d: [ 1,\n"
              "                  3 ] }\n"
              "        f: 1\n",
         {"6: output.e is 1; expected nothing there", "6: output.b.c is 1; expected 2",
          "8: output.b.d[1] is 2; expected 3", "9: output.f is missing; expected 1"}},
    };
    CHECK_ALL(examples);
}

static void test_workflow_that_does_not_end_is_told(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {CHARGE,
         FILE "steps: { charge: { after: never } }\nscenarios:\n  a: {}\n",
         {"4: waits forever: 'bank.charge' is never answered"}},
        {HEAD "do: [ { a: { wait: PT1S, then: a } } ]\n",
         FILE "scenarios:\n  a: {}\n",
         {"3: the workflow does not finish"}},
        {HEAD
         "do:\n"
         "- pay: { try: [ { charge: { call: x } } ], catch: { errors: { with: { status: 1 } } },\n"
         "         metadata: { pawl: { onFault: pause } } }\n",
         FILE "steps: { x: { error: communication } }\n"
              "scenarios:\n"
              "  a: { expect: { incident: pay } }\n"
              "  b: { expect: { incident: charge } }\n",
         {"5: the task with the incident is 'pay'; expected \"charge\""}},
    };
    CHECK_ALL(examples);
}

#define SAGA                                                                                       \
    HEAD "do:\n"                                                                                   \
         "- room: { call: book, metadata: { pawl: { compensate: { call: free } } } }\n"            \
         "- stay: { wait: P1D }\n"
#define PAUSING(name)                                                                              \
    "{ " name ": { try: [ { s: { call: book } } ], catch: { when: .status == 1 },"                 \
    " metadata: { pawl: { onFault: pause } } } }"
#define ONE(members) FILE "steps: { book: {} }\nscenarios: { a: { " members " } }\n"
#define CANCEL       "cancel: { after: PT1H }, "
#define STOP         "stop: { after: PT2H }, "
#define FAILING      "steps: { book: { error: { type: runtime, status: 500, detail: No room } } }, "

static void test_cancel(void **state)
{
    static const struct example examples[] = {
        {SAGA, ONE(CANCEL "expect: { compensations: [free], took: PT1H }"), {NULL}},
        {SAGA, ONE("cancel: { after: PT0S }, expect: { path: [room, stay] }"), {NULL}},
        {SAGA, ONE(CANCEL "steps: { book: { after: never } }, expect: { incident: room }"), {NULL}},
        {SAGA,
         ONE(CANCEL "steps: { free: { error: runtime } }, expect: { incident: room }"),
         {NULL}},
        {SAGA,
         ONE("cancel: { after: P1D }"),
         {"3: completed with null; expected it to be cancelled"}},
        {SAGA, ONE(CANCEL FAILING), {"3: failed with status 500: No room; expected it to be"}},
        {SAGA, ONE(CANCEL "expect: { status: failed }"), {"3: was cancelled; expected an error"}},
        {SAGA "- " PAUSING("p"),
         ONE("cancel: { after: P2D }, expect: { status: open }, steps: { s: { error: runtime }, "
             "free: { after: never } }"),
         {NULL}},
    };
    (void)state;
    CHECK_ALL(examples);
}

static void test_open_runs_and_incidents(void **state)
{
    static const char both[] =
        HEAD "do: [ { f: { fork: { branches: [" PAUSING("p") ", " PAUSING("q") "] } } } ]";
    static const struct example examples[] = {
        {SAGA, ONE(STOP "expect: { status: open, path: [room, stay], took: PT2H }"), {NULL}},
        {SAGA, ONE("steps: { book: { after: never } }, expect: { status: open }"), {NULL}},
        {SAGA, ONE("stop: { after: P1D }"), {NULL}},
        {SAGA, ONE(STOP), {"3: the workflow is still open"}},
        {SAGA, ONE("expect: { status: open }"), {"3: expected it to be open; to check earlier"}},
        {both, ONE(FAILING "expect: { incident: p }"), {NULL}},
        {both, ONE(FAILING "expect: { incident: q }"), {NULL}},
        {both, ONE(FAILING STOP "expect: { status: incident }"), {NULL}},
        {both, ONE(FAILING "expect: { status: open }"), {"3: has an incident"}},
    };
    (void)state;
    CHECK_ALL(examples);
}

static void test_mistyped_cancel_stop_and_status(void **state)
{
    static const struct example examples[] = {
        {SAGA, ONE("expect: { open: true }"), {"3: write 'status: open'"}},
        {SAGA, ONE("cancel: true"), {"3: as in { after: PT5M }"}},
        {SAGA, ONE("stop: { afer: PT1S }"), {"3: did you mean 'after'?"}},
        {SAGA, ONE("cancel: { after: room }"), {"3: 'after' is"}},
        {SAGA, ONE("cancel: { after: '${ .n }' }"), {"3: cannot be an expression"}},
        {SAGA, ONE(CANCEL "stop: { after: PT1S }"), {"3: 'cancel' comes after 'stop'"}},
        {SAGA, ONE("expect: { status: canceled }"), {"3: did you mean 'cancelled'?"}},
        {SAGA, ONE("expect: { status: open, output: 1 }"), {"3: 'output' contradicts 'status'"}},
    };
    (void)state;
    CHECK_ALL(examples);
}

static void test_declared_limits_hold_nothing_back(void **state)
{
    (void)state;
    static const struct example examples[] = {
        {"document: { dsl: '1.0.3', namespace: test, name: d, version: '1.0.0',\n"
         "            metadata: { pawl: { priority: 1, limits: { q: { rate: 1/h } } } } }\n"
         "do: [ { a: { call: q } }, { b: { call: q } } ]\n",
         FILE "scenarios:\n"
              "  works: { steps: { a: {}, b: {} }, expect: { took: PT0S, path: [ a, b ] } }\n"
              "  down: { steps: { a: { error: breaker-open } }, expect: { incident: a } }\n",
         {NULL}},
    };
    CHECK_ALL(examples);
}

#define DECLARED(name)                                                                             \
    "document: { dsl: '1.0.3', namespace: shop, name: d, version: '1.0.0', metadata: { pawl: {\n"  \
    "  defaults: standard, "                                                                       \
    "steps: { " name ": { input: { properties: { amount: { type: number } } },\n"                  \
    "                       output: { required: [id], type: object } } } } } }\n"

static void test_mocks_and_arguments_match_the_schemas_of_steps(void **state)
{
    static const char charge[] =
        DECLARED("charge") "do:\n"
                           "- each: { for: { in: .ns }, do: [ { a: { call: charge, with: { amount: "
                           "'${ $item }' } } } ] }\n";
    static const char refund[] =
        DECLARED("refund") "do:\n"
                           "- a: { call: x, metadata: { pawl: { compensate: { call: refund, with: "
                           "{ amount: '${ .amount }' } } } } }\n"
                           "- b: { call: pawl.compensate }\n";
    static const struct example examples[] = {
        {charge,
         FILE "steps: { a: { output: { id: 1 } } }\nscenarios: { s: { input: { ns: [1] } } }\n",
         {NULL}},
        {charge,
         FILE "steps: { a: { output: { Id: 1 } } }\nscenarios: { s: { input: { ns: [1, 2] } } }\n",
         {"2: the output of 'charge' does not match its schema"}},
        {charge,
         FILE "steps: { a: { output: { id: 1 } } }\nscenarios: { s: { input: { ns: [1, x] } } }\n",
         {"3: the input of 'charge' does not match its schema"}},
        {charge,
         FILE "steps: { a: { error: runtime } }\nscenarios: { s: { input: { ns: [1] }, expect: { "
              "error: runtime } } }\n",
         {NULL}},
        {refund, FILE "steps: { x: {} }\nscenarios: { s: { input: { amount: 1 } } }\n", {NULL}},
        {refund,
         FILE "steps: { x: {} }\nscenarios: { s: { input: { amount: x } } }\n",
         {"3: the input of 'refund' does not match its schema"}},
    };
    (void)state;
    CHECK_ALL(examples);
}

static void test_safe_defaults(void **state)
{
    static const char pay[] =
        "document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0',\n"
        "            metadata: { pawl: { defaults: safe } } }\n"
        "do: [ a: { call: x, metadata: { pawl: { compensate: { call: y } } } }, b: { call: z } ]\n";
    static const struct example examples[] = {
        {pay,
         FILE "steps: { z: {}, y: [error: runtime] }\nscenarios:\n"
              "  retried: { steps: { x: [error: runtime, {}] }, expect: { path: [a, a, b] } }\n"
              "  exhausted:\n    steps: { x: { error: communication } }\n"
              "    expect: { incident: a, path: [a, a, a, a, a, a, a, a, a, a] }\n"
              "  final:\n    steps: { x: { error: { type: runtime, final: true } } }\n"
              "    expect: { incident: a, path: [a] }\n"
              "  drained:\n    steps: { x: { after: PT5S } }\n    cancel: { after: PT1S }\n"
              "    expect: { path: [a], compensations: [y] }\n"
              "  unknown:\n    steps: { x: { after: never } }\n    cancel: { after: PT1S }\n"
              "    expect: { incident: a, compensations: [] }\n"
              "  stopped:\n    steps: { x: {}, z: { error: validation } }\n"
              "    cancel: { after: PT1S }\n    expect: { compensations: [y] }\n",
         {NULL}},
        {pay,
         FILE "scenarios: { s: { steps: { x: { error: validation } }, expect: { error: 400 } } }\n",
         {"2: has an incident at '/do/0/a'"}},
    };
    (void)state;
    CHECK_ALL(examples);
}

static void test_the_mock_of_a_task_answers_the_retry_of_an_at_most_once_step(void **state)
{
    static const struct example examples[] = {
        {"document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0',\n"
         "            metadata: { pawl: { defaults: safe } } }\n"
         "do: [ pay: { call: x, metadata: { pawl: { atMostOnce: true } } } ]\n",
         FILE "steps:\n  pay:\n"
              "  - error: { type: communication, effect: none, retryable: true }\n"
              "  - output: paid\n"
              "scenarios: { retried: { expect: { path: [pay, pay], output: paid } } }\n",
         {NULL}},
    };
    (void)state;
    CHECK_ALL(examples);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_file_that_is_wrong_is_told_whole),
        cmocka_unit_test(test_answer_is_that_of_the_call),
        cmocka_unit_test(test_workflow_that_is_run_is_answered_like_a_step),
        cmocka_unit_test(test_event_comes_when_the_scenario_says_so),
        cmocka_unit_test(test_declared_limits_hold_nothing_back),
        cmocka_unit_test(test_a_segment_of_dots_is_rejected_as_by_a_connector),
        cmocka_unit_test(test_time_is_that_of_the_scenario),
        cmocka_unit_test(test_committed_steps_are_not_compensated),
        cmocka_unit_test(test_what_does_not_come_true_is_told_where_it_was_expected),
        cmocka_unit_test(test_workflow_that_does_not_end_is_told),
        cmocka_unit_test(test_cancel),
        cmocka_unit_test(test_safe_defaults),
        cmocka_unit_test(test_the_mock_of_a_task_answers_the_retry_of_an_at_most_once_step),
        cmocka_unit_test(test_open_runs_and_incidents),
        cmocka_unit_test(test_mistyped_cancel_stop_and_status),
        cmocka_unit_test(test_mocks_and_arguments_match_the_schemas_of_steps),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
