/* A `listen` discards a list that nothing reads, and can ask for new events only. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/old_rows.h"
#include "tests/workflow/support/world.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/rows/find.h"
#include "workflow/tasks/kinds.h"

#define HEAD(version)                                                                              \
    "document: { dsl: '1.0.3', namespace: test, name: d, version: '" version "' }\n"
#define UNTIL_CLOSED                                                                               \
    "any: [ { with: { type: e }, correlate: {} } ], "                                              \
    "until: { one: { with: { type: closed }, correlate: {} } }"
#define COUNT "{ count: { set: '${ . }', export: { as: '{ n: ($index + 1) }' } } }"
#define SERVE(more)                                                                                \
    "{ serve: { listen: { to: { " UNTIL_CLOSED " } }, foreach: { do: [ " COUNT " ] }" more " } }"
#define TOTAL      "{ total: { set: '${ $context.n }' } }"
#define LENGTH     "{ total: { set: '${ length }' } }"
#define STEP       "{ step: { call: work, with: { a: 1 } } }"
#define SINCE(how) ", metadata: { pawl: { since: " how " } }"
#define HEAR(name, more)                                                                           \
    "{ " name ": { listen: { to: { one: { with: { type: e }, correlate: {} } } },"                 \
    " export: { as: '{ heard: ($context.heard + [.[0].n]) }' }" more " } }"
#define GATE  "{ gate: { listen: { to: { one: { with: { type: go }, correlate: {} } } } } }"
#define HEARD "{ heard: { set: '${ $context.heard }' } }"

static const struct bytes test = BYTES_INITIAL("test");
static struct world world;
static struct bytes workflow_id;
static size_t reported_count, note_bytes;
static bool is_serving;

static enum pawl_error decide(struct command command)
{
    command.request = world_id(world.index + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(&world, &command);
    return world_decide(&world, &command)->rejection;
}

static struct bytes data_of(int number)
{
    char *note = arena_alloc(&world.lasting, note_bytes + 1);
    struct buffer data = {.limit = 0};
    memset(note, 'x', note_bytes);
    pack_map(&data, 2);
    pack_text(&data, "n");
    pack_integer(&data, number);
    pack_pair_string(&data, "note", bytes_of(note, note_bytes));
    const struct bytes kept = arena_copy(&world.lasting, buffer_bytes(&data));
    buffer_done(&data);
    return kept;
}

/* Fires every timer that is due, and completes every step while `is_serving`. */
static void work(void)
{
    for (;;) {
        const struct shelf_row *timer = world_first(&world, TABLE_TIMER);
        struct command command = {.kind = CMD_TIMER_FIRE};
        if (timer != NULL && timer_key_due_us(timer->key) <= world.now_us) {
            command.timer_key = arena_copy(&world.lasting, timer->key);
        } else if (is_serving && reported_count < world.handout_count) {
            const struct world_handout *out = &world.handouts[reported_count++];
            command = (struct command){.kind = CMD_STEP_REPORT,
                                       .session = out->session,
                                       .report = {.run = out->handout.run,
                                                  .step = out->handout.step,
                                                  .fence = out->handout.fence,
                                                  .outcome = REPORT_COMPLETED,
                                                  .output = data_of(0)}};
        } else {
            return;
        }
        assert_int_equal(decide(command), PAWL_OK);
    }
}

static void deploy(const char *source)
{
    const struct command command = {.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}};
    if (decide(command) != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
}

static void start(void)
{
    const struct msg_start asked = {
        .namespace_name = test, .definition = BYTES_LITERAL("d"), .workflow_id = workflow_id};
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = asked}), PAWL_OK);
    work();
}

static void event_send(const char *type, int number, bool is_signal)
{
    struct buffer event = {.limit = 0};
    pack_map(&event, 2);
    pack_pair_string(&event, "type", bytes_string(type));
    pack_text(&event, "data");
    pack_value(&event, data_of(number));
    const struct msg_publish asked = {.namespace_name = test,
                                      .event = buffer_bytes(&event),
                                      .is_for_run = is_signal,
                                      .workflow_id = is_signal ? workflow_id : bytes_of(NULL, 0)};
    assert_int_equal(decide((struct command){.kind = CMD_PUBLISH, .publish = asked}), PAWL_OK);
    buffer_done(&event);
}

static void publish(const char *type, int number)
{
    event_send(type, number, false);
    work();
}

static void publish_many(int count)
{
    for (int i = 0; i < count; i++)
        publish("e", i);
}

static enum pawl_error control(struct msg_control asked)
{
    asked.namespace_name = test;
    asked.workflow_id = workflow_id;
    const enum pawl_error error = decide((struct command){.kind = CMD_CONTROL, .control = asked});
    if (error == PAWL_OK)
        work();
    return error;
}

static enum pawl_error migrate(const char *version)
{
    return control((struct msg_control){.act = CONTROL_MIGRATE, .version = bytes_string(version)});
}

static void fork_at(const char *task)
{
    if (control((struct msg_control){.act = CONTROL_FORK, .task = bytes_string(task)}) != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
}

static struct run_row header(void)
{
    const struct view view = world_view(&world);
    const struct changes rows = {.view = &view, .arena = &world.lasting};
    struct id128 run;
    struct run_row row;
    assert_int_equal(find_workflow(&rows, test, workflow_id, &run), PAWL_OK);
    assert_int_equal(find_run(&rows, run, &row), PAWL_OK);
    return row;
}

static void assert_result(const char *expected)
{
    const struct run_row row = header();
    struct buffer text = {.limit = 0};
    assert_int_equal(row.status, RUN_COMPLETED);
    json_write(inlined_value(&row.values, row.result), JSON_COMPACT, &text);
    buffer_append(&text, "", 1);
    assert_string_equal((const char *)text.data, expected);
    buffer_done(&text);
}

static int setup(void **state)
{
    (void)state;
    world_init(&world);
    workflow_id = BYTES_LITERAL("w");
    reported_count = note_bytes = 0;
    is_serving = true;
    const struct bytes types[] = {world_type(&world.lasting, "test", "work"),
                                  world_type(&world.lasting, "test", "asyncapi")};
    return dispatch_session_put(world.dispatch, world_id(1), types, 2, 9) != PAWL_OK;
}

static int teardown(void **state)
{
    (void)state;
    world_done(&world);
    return 0;
}

/* ---- what nothing reads ---- */

static bool is_unread(const char *rest)
{
    char source[2048];
    struct definition *definition;
    struct pawl_diag diag;
    bool may_discard = false;
    snprintf(source, sizeof source, HEAD("1.0.0") "%s\n", rest);
    if (definition_read(bytes_string(source), task_kinds, &definition, &diag) != PAWL_OK)
        fail_msg("%s: %s", rest, diag.text);
    for (uint32_t i = 1; i < definition->task_count; i++)
        if (bytes_equal(definition->tasks[i]->name, BYTES_LITERAL("serve")))
            may_discard |= definition->tasks[i]->may_discard;
    definition_free(definition);
    return may_discard;
}

#define THEN(tasks) "do: [ " SERVE("") ", " tasks " ]"
#define OWN(more)   "do: [ " SERVE(", " more) ", " TOTAL " ]"
#define UNTIL(text)                                                                                \
    "do: [ { serve: { listen: { to: { any: [], until: '" text "' } } } }, " TOTAL " ]"
#define CHILD "workflow: { namespace: test, name: c, version: latest"

static void test_output_that_nothing_reads_is_found(void **state)
{
    (void)state;
    static const char *const sources[] = {
        THEN(TOTAL),
        THEN(STEP),
        THEN("{ a: { set: { at: '${ now | todate }', id: 'no. ${ $workflow.id }' } } }"),
        THEN("{ a: { set: '${ if $context.a then [$context.b[] | .c] else 1 end }' } }"),
        THEN("{ a: { wait: PT1S } }, { b: { call: pawl.commit } }, " TOTAL),
        THEN("{ a: { call: work, input: { from: $context } } }"),
        THEN("{ a: { emit: { event: { with: { type: done } } } } }"),
        THEN("{ a: { raise: { error: { type: 'a://b', status: 400 } } } }"),
        THEN("{ a: { run: { " CHILD ", input: { a: 1 } } } } }"),
        THEN("{ a: { try: [ " STEP " ], catch: { retry: { delay: PT1S } } } }"),
        THEN("{ a: { fork: { branches: [ " STEP ", " TOTAL " ] } } }"),
        THEN("{ a: { switch: [ { b: { when: $context.b, then: serve } } ] } }, " TOTAL),
        "do: [ " SERVE(", output: { as: 'null' }") " ]",
        "do: [ " SERVE("") " ]\noutput: { as: $context }",
        "do: [ { a: { do: [ " SERVE(", then: exit") ", " LENGTH " ] } }, " TOTAL " ]",
        "do: [ { a: { for: { in: $workflow.input }, do: [ " SERVE("") " ] } }, " TOTAL " ]",
        OWN("export: { as: '$context + { closed: true }' }"),
        UNTIL("$context.closed"),
    };
    for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++)
        if (!is_unread(sources[i]))
            fail_msg("counts as read: %s", sources[i]);
}

static void test_every_reader_is_found(void **state)
{
    (void)state;
    static const char *const sources[] = {
        "do: [ " SERVE("") " ]",
        THEN(LENGTH),
        THEN("{ a: { set: { a: [ 'n: ${ .[0] }' ] } } }"),
        THEN("{ a: { set: '${ $input }' } }"),
        THEN("{ a: { set: '${ { a } }' } }"),
        THEN("{ a: { set: '${ if $context.a then 1 end }' } }"),
        THEN("{ a: { set: '${ $context.a as $a | . }' } }"),
        THEN("{ a: { set: '${ $context[.[0]] }' } }"),
        THEN("{ a: { set: '${ def now: .; now }' } }"),
        THEN("{ a: { set: '${ $task.input }', input: { from: '1' } } }"),
        THEN("{ a: { set: { a: 1 }, input: { from: . } } }"),
        THEN("{ a: { set: { a: 1 }, input: { schema: { document: { maxItems: 1 } } } } }"),
        THEN("{ a: { set: { a: 1 }, output: { as: $input } } }"),
        THEN("{ a: { set: { a: 1 }, if: length > 1 } }, " TOTAL),
        THEN("{ a: { set: { a: 1 }, if: $context.a } }"),
        THEN("{ a: { call: work } }"),
        THEN("{ a: { call: work, with: { a: 1 }, metadata: { pawl: { compensate: "
             "{ call: work, with: { a: '${ . }' } } } } } }"),
        THEN("{ a: { call: f } }") "\nuse: { functions: { f: { do: [ " LENGTH " ] } } }",
        THEN("{ a: { wait: PT1S } }"),
        THEN("{ a: { run: { " CHILD " } } } }"),
        THEN("{ a: { run: { " CHILD ", input: { a: 1 } }, await: false } } }"),
        THEN("{ a: { run: { shell: { command: ls }, await: false } } }"),
        THEN("{ a: { try: [ " STEP " ], catch: { as: e } } }"),
        THEN("{ a: { try: [ " STEP " ], catch: { do: [ " LENGTH " ] } } }"),
        THEN("{ a: { fork: { branches: [ " STEP ", " LENGTH " ] } } }"),
        THEN("{ a: { for: { in: $context.a }, do: [ " STEP " ] } }"),
        THEN("{ a: { switch: [ { b: { when: $context.b, then: end } } ] } }, " TOTAL),
        THEN(TOTAL) "\nuse: { extensions: [ { x: { extend: listen, after: [ " STEP " ] } } ] }",
        "do: [ " LENGTH ", " SERVE(", then: total") ", " STEP " ]",
        "do: [ { a: { for: { in: $context.a }, do: [ " LENGTH ", " SERVE("") " ] } }, " STEP " ]",
        "do: [ { a: { for: { in: $context.a }, while: ., do: [ " SERVE("") " ] } }, " STEP " ]",
        "do: [ { a: { fork: { branches: [ " SERVE("") " ] } } }, " LENGTH " ]",
        OWN("then: end"),
        OWN("output: { as: length }"),
        OWN("output: { schema: { document: { minItems: 1 } } }"),
        OWN("export: { as: $output }"),
        OWN("export: { as: { all: '${ . }' } }"),
        UNTIL("length > 9"),
    };
    for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++)
        if (is_unread(sources[i]))
            fail_msg("counts as unread: %s", sources[i]);
}

static void old_entity_load(const char *name)
{
    note_bytes = 40000;
    old_rows_load(&world, name);
    reported_count = world.handout_count;
}

static void entity_start(const char *source)
{
    note_bytes = 40000;
    deploy(source);
    start();
}

static void test_entity_outlives_the_value_limit_and_forks(void **state)
{
    (void)state;
    entity_start(HEAD("1.0.0") THEN(STEP ", " TOTAL));
    publish_many(30);
    publish("closed", 0);
    assert_result("30");
    fork_at("step");
    assert_result("30");
}

static void test_subscription_outlives_the_value_limit(void **state)
{
    (void)state;
    entity_start(HEAD("1.0.0") "do: [ { a: { call: asyncapi, with: { channel: c, document: "
                               "{ endpoint: 'https://example.com' }, subscription: { consume: "
                               "{ amount: 30 }, foreach: { do: [ " COUNT " ] } } } } }, " TOTAL
                               " ]");
    assert_result("30");
}

static void test_output_that_is_read_stays_complete(void **state)
{
    (void)state;
    entity_start(HEAD("1.0.0") THEN(LENGTH));
    publish_many(5);
    publish("closed", 0);
    assert_result("5");
}

static void test_run_that_failed_before_the_upgrade_can_be_retried(void **state)
{
    (void)state;
    /* Version 9 has failed a listen after too many large events. */
    old_entity_load("failed-listen");
    assert_int_equal(header().status, RUN_FAULTED);
    assert_int_equal(control((struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    publish("closed", 0);
    assert_result("30");
}

static void test_error_from_before_the_upgrade_replays(void **state)
{
    (void)state;
    /* Version 9 has caught that failure, and finished the run. */
    old_entity_load("caught-listen");
    assert_result("26");
    fork_at("step");
    assert_result("26");
}

static void test_migration_never_yields_a_partial_list(void **state)
{
    (void)state;
    entity_start(HEAD("1.0.0") THEN("{ rest: { wait: PT1S } }, " TOTAL));
    deploy(HEAD("1.1.0") THEN("{ rest: { wait: PT1S } }, { total: { set: '${ . }' } }"));
    deploy(HEAD("1.2.0") THEN("{ rest: { wait: PT1S } }, " TOTAL));
    publish_many(1);
    assert_int_equal(migrate("1.1.0"), PAWL_OK);
    assert_int_equal(migrate("1.0.0"), PAWL_OK);
    publish_many(1);
    assert_int_equal(migrate("1.1.0"), PAWL_E_CONFLICT);
    assert_non_null(strstr(world.decision.diag.text, "reads its output, which was discarded"));
    assert_int_equal(migrate("1.2.0"), PAWL_OK);
    publish("closed", 0);
    assert_int_equal(migrate("1.1.0"), PAWL_OK);
    world.now_us += 2000000;
    work();
    assert_result("null");
}

/* ---- since ---- */

static void test_since_run_takes_an_early_answer_but_no_older_one(void **state)
{
    (void)state;
    deploy(HEAD("1.0.0") "do: [ " GATE ", " HEAR("a", SINCE("run")) ", " HEAR("b", "") ", " HEARD
                                                                                       " ]");
    publish("e", 1);
    start();
    publish("e", 2);
    publish("go", 0);
    assert_result("[2,1]");
}

static void test_since_task_leaves_earlier_events_and_signals(void **state)
{
    (void)state;
    deploy(HEAD("1.0.0") "do: [ " GATE ", " HEAR("a", SINCE("task")) ", " HEAR("b", "") ", " HEAR(
        "c", "") ", " HEARD " ]");
    start();
    publish("e", 1);
    event_send("e", 2, true);
    publish("go", 0);
    publish("e", 3);
    assert_result("[3,1,2]");
}

/* A task that passes many consumed events records how far the run has come. */
static void test_older_event_remains_after_a_long_loop(void **state)
{
    (void)state;
    deploy(HEAD("1.0.0") "do: [ { loop: { for: { in: '[range(20)]' }, do: [ " HEAR(
        "a", SINCE("run")) " ] } }, " HEAR("b", "") ", { c: { set: '${ .[0].n }' } } ]");
    publish("e", 99);
    start();
    publish_many(20);
    assert_result("99");
}

static void test_fork_counts_from_the_original_start(void **state)
{
    (void)state;
    deploy(HEAD("1.0.0") "do: [ " STEP ", " HEAR("a", SINCE("run")) ", " HEARD " ]");
    publish("e", 1);
    is_serving = false;
    start();
    publish("e", 2);
    assert_int_equal(control((struct msg_control){.act = CONTROL_TERMINATE}), PAWL_OK);
    reported_count = world.handout_count;
    is_serving = true;
    fork_at("step");
    assert_result("[2]");
}

static void test_set_and_retry_do_not_admit_older_events(void **state)
{
    (void)state;
    deploy(HEAD("1.0.0") "do: [ { a: { listen: { to: { one: { with: { type: e }, correlate: { n: "
                         "{ from: .data.n, expect: '${ $context.n // 0 }' } } } } }, timeout: "
                         "{ after: PT1S }" SINCE("run") " } }, { b: { set: '${ .[0].n }' } } ]");
    publish("e", 1);
    start();
    assert_int_equal(control((struct msg_control){.act = CONTROL_SET, .variables = data_of(1)}),
                     PAWL_OK);
    world.now_us += 2000000;
    work();
    assert_int_equal(header().status, RUN_FAULTED);
    assert_int_equal(control((struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    assert_true(run_status_is_open(header().status));
    publish("e", 1);
    assert_result("1");
}

static void test_run_that_an_event_starts_counts_from_that_event(void **state)
{
    (void)state;
    deploy(HEAD("1.0.0") "schedule: { on: { one: { with: { type: go } } } }\n"
                         "do: [ " HEAR("a", SINCE("run")) ", " HEARD " ]");
    char id[64] = "d@";
    publish("e", 1);
    id128_format(world_id(world.index + 100), id + 2);
    event_send("go", 0, false);
    publish("e", 2); /* before the timer that starts the run */
    workflow_id = bytes_string(id);
    assert_result("[2]");
}

static void test_since_is_validated(void **state)
{
    (void)state;
    struct command command = {
        .kind = CMD_DEPLOY,
        .deploy = {.source = BYTES_LITERAL(HEAD("1.0.0") "do: [ " HEAR("a", SINCE("now")) " ]")}};
    assert_int_equal(decide(command), PAWL_E_INVALID);
    assert_non_null(
        strstr(world.decision.diag.text, "'since' must be 'any', 'run' or 'task', not 'now'"));
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_output_that_nothing_reads_is_found),
        CASE(test_every_reader_is_found),
        CASE(test_entity_outlives_the_value_limit_and_forks),
        CASE(test_subscription_outlives_the_value_limit),
        CASE(test_output_that_is_read_stays_complete),
        CASE(test_run_that_failed_before_the_upgrade_can_be_retried),
        CASE(test_error_from_before_the_upgrade_replays),
        CASE(test_migration_never_yields_a_partial_list),
        CASE(test_since_run_takes_an_early_answer_but_no_older_one),
        CASE(test_since_task_leaves_earlier_events_and_signals),
        CASE(test_older_event_remains_after_a_long_loop),
        CASE(test_fork_counts_from_the_original_start),
        CASE(test_set_and_retry_do_not_admit_older_events),
        CASE(test_run_that_an_event_starts_counts_from_that_event),
        CASE(test_since_is_validated),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
