/* Loops with `concurrency`, `tolerate` and `collect`: isolation of items, cost, and repairs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/random.h"
#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"
#include "tests/workflow/support/inspect.h"

#define HEAD(name, version)                                                                        \
    "document: { dsl: '1.0.3', namespace: test, name: " name ", version: '" version "', "          \
    "metadata: { pawl: { defaults: standard } } }\n"
#define STEP "call: work, with: { item: '${ $item }' }"
#define CHARGE                                                                                     \
    "{ " STEP ", metadata: { pawl: { compensate: { call: undo, with: { item: '${ $item }' } } } "  \
    "} }"
#define LOOP(items, options, body)                                                                 \
    "{ bill: { for: { in: '" items "' }, metadata: { pawl: { " options " } }, do: [ " body " ] } " \
    "}"
#define MAIN(version, tasks) HEAD("main", version) "do: [ " tasks " ]\n"
#define LAST                 "{ last: { call: work, with: { item: 99, got: '${ . }' } } }"
#define TWO_STEPS            "{ charge: " CHARGE " }, { ship: { " STEP " } }"

enum { RUN_BYTES = 36, ANY = -1 };

static const struct bytes test = BYTES_INITIAL("test");
static struct world world;
static size_t written_bytes, first_open;

static enum pawl_error decide(struct command command)
{
    command.request = world_id(world.index + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(&world, &command);
    const struct decision *decision = world_decide(&world, &command);
    for (size_t i = 0; i < decision->write_count; i++)
        written_bytes += decision->writes[i].key.size + decision->writes[i].value.size;
    return decision->rejection;
}

static void timers_fire(void)
{
    const struct shelf_row *timer;
    while ((timer = world_first(&world, TABLE_TIMER)) != NULL &&
           timer_key_due_us(timer->key) <= world.now_us)
        assert_int_equal(
            decide((struct command){.kind = CMD_TIMER_FIRE,
                                    .timer_key = arena_copy(&world.lasting, timer->key)}),
            PAWL_OK);
}

static enum pawl_error deploy(const char *source)
{
    return decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}});
}

static void prepare(void)
{
    world_init(&world);
    engine_skip_lint(world.engine); /* a stored version can be any generated one */
    first_open = 0;
    const struct bytes types[] = {world_type(&world.lasting, "test", "work"),
                                  world_type(&world.lasting, "test", "undo")};
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), types, 2, 999), PAWL_OK);
}

static void launch(const char *source)
{
    if (deploy(source) != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
    written_bytes = 0;
    const struct msg_start asked = {.namespace_name = test,
                                    .definition = BYTES_LITERAL("main"),
                                    .workflow_id = BYTES_LITERAL("w")};
    assert_int_equal(decide((struct command){.kind = CMD_START, .start = asked}), PAWL_OK);
    timers_fire();
}

static void start(const char *source)
{
    prepare();
    launch(source);
}

static int finish(void **state)
{
    (void)state;
    world_done(&world);
    return 0;
}

static enum pawl_error control(struct msg_control asked)
{
    asked.namespace_name = test;
    asked.workflow_id = BYTES_LITERAL("w");
    const enum pawl_error error = decide((struct command){.kind = CMD_CONTROL, .control = asked});
    if (error == PAWL_OK)
        timers_fire();
    return error;
}

static void accept(struct msg_control asked)
{
    if (control(asked) != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
}

static void reject(struct msg_control asked, const char *reason)
{
    assert_int_equal(control(asked), PAWL_E_CONFLICT);
    if (strstr(world.decision.diag.text, reason) == NULL)
        fail_msg("%s", world.decision.diag.text);
}

static struct run_row header(void)
{
    return inspect_run(&world, world_run(&world, "test", "w"));
}

static int64_t item_of(const struct msg_handout *step)
{
    int64_t item = ANY;
    assert_true(value_integer(value_map_part(step->input, BYTES_LITERAL("item")), &item));
    return item;
}

static bool is_out(const struct world_handout *out)
{
    struct bytes row;
    return world_get(&world, TABLE_HANDOUT,
                     key_handout(&world.arena, out->session, &out->handout.fence), &row);
}

/* Returns the oldest step of the item that a worker has, or NULL. */
static const struct msg_handout *step_of(int64_t item)
{
    while (first_open < world.handout_count && !is_out(&world.handouts[first_open]))
        first_open++;
    for (size_t i = first_open; i < world.handout_count; i++)
        if ((item == ANY || item_of(&world.handouts[i].handout) == item) &&
            is_out(&world.handouts[i]))
            return &world.handouts[i].handout;
    return NULL;
}

static size_t out_count(void)
{
    size_t count = 0;
    for (size_t i = 0; i < world.handout_count; i++)
        count += is_out(&world.handouts[i]);
    return count;
}

/* A step that completes returns its arguments. */
static void report(int64_t item, uint8_t outcome)
{
    const struct msg_handout *step = step_of(item);
    assert_non_null(step);
    const struct msg_report report = {.run = step->run,
                                      .step = step->step,
                                      .fence = step->fence,
                                      .outcome = outcome,
                                      .fault.effect = EFFECT_NONE,
                                      .output = outcome == REPORT_COMPLETED ? step->input
                                                                            : bytes_of(NULL, 0)};
    const struct command sent = {.kind = CMD_STEP_REPORT, .session = world_id(1), .report = report};
    assert_int_equal(decide(sent), PAWL_OK);
    timers_fire();
}

static void complete(int64_t item)
{
    report(item, REPORT_COMPLETED);
}

static void complete_all(void)
{
    while (step_of(ANY) != NULL)
        complete(ANY);
}

static const char *text_of(struct bytes bytes)
{
    return arena_string(&world.lasting, bytes);
}

static const char *key_of(const struct msg_handout *step)
{
    assert_non_null(step);
    return text_of(step->idempotency_key) + RUN_BYTES;
}

static const char *json_of(struct bytes value)
{
    struct buffer text = {0};
    json_write(value, JSON_COMPACT, &text);
    const char *copy = text_of(buffer_bytes(&text));
    buffer_done(&text);
    return copy;
}

/* The output of the loop, while the task LAST runs. */
static const char *collected(void)
{
    assert_non_null(step_of(99));
    return json_of(value_map_part(step_of(99)->input, BYTES_LITERAL("got")));
}

/* The items that were compensated, in order. */
static const char *compensated(void)
{
    static char text[200];
    int size = 0;
    text[0] = '\0';
    for (size_t i = 0; i < world.handout_count; i++)
        if (bytes_equal(world.handouts[i].handout.type, BYTES_LITERAL("undo")))
            size += snprintf(text + size, sizeof text - (size_t)size, "%d ",
                             (int)item_of(&world.handouts[i].handout));
    return text;
}

/* ---- results and errors ---- */

static void test_results_are_in_item_order(void **state)
{
    (void)state;
    start(MAIN("1.0.0", LOOP("[range(5)]", "concurrency: 3", "{ a: { " STEP " } }") ", " LAST));
    static const int order[] = {2, 3, 1, 4, 0}, left[] = {3, 3, 3, 2, 1};
    for (size_t i = 0; i < 5; i++) {
        assert_int_equal(out_count(), left[i]);
        complete(order[i]);
    }
    assert_string_equal(collected(),
                        "[{\"item\":0},{\"item\":1},{\"item\":2},{\"item\":3},{\"item\":4}]");
}

#define TOLERANT(version, options)                                                                 \
    MAIN(version,                                                                                  \
         LOOP("[range(3)]", options ", collect: '$error.status // .item'", TWO_STEPS) ", " LAST)

static void test_tolerated_item_is_compensated_before_it_is_recorded(void **state)
{
    (void)state;
    start(TOLERANT("1.0.0", "concurrency: 3, tolerate: 1"));
    complete(1), complete(0), complete(2);
    report(1, REPORT_FAILED);
    complete(0), complete(2);
    assert_null(step_of(99));
    complete(1);
    assert_string_equal(compensated(), "1 ");
    assert_string_equal(collected(), "[0,500,2]");
    accept((struct msg_control){.act = CONTROL_CANCEL});
    complete_all();
    assert_string_equal(compensated(), "1 2 0 ");
}

static void test_retry_continues_a_loop_with_too_many_errors(void **state)
{
    (void)state;
    start(TOLERANT("1.0.0", "concurrency: 3, tolerate: 1"));
    complete(0), complete(1), complete(2), report(1, REPORT_FAILED);
    const char *keys[] = {key_of(step_of(0)), key_of(step_of(1)), key_of(step_of(2))};
    report(2, REPORT_FAILED), complete(1); /* item 1 counts already, and finishes compensating */
    assert_int_equal(header().status, RUN_FAULTED);
    assert_int_equal(out_count(), 0);
    accept((struct msg_control){.act = CONTROL_RETRY});
    for (int item = 0; item < 3; item += 2) {
        assert_string_equal(key_of(step_of(item)), keys[item]);
        complete(item);
    }
    assert_string_equal(collected(), "[0,500,2]");
}

static void test_outer_retry_renews_only_compensated_keys(void **state)
{
    (void)state;
    start(MAIN("1.0.0", "{ all: { try: [ " LOOP(
                            "[range(2)]", "concurrency: 2, tolerate: 1, collect: .",
                            TWO_STEPS) ", " LAST " ], catch: { retry: { delay: PT0S } } } }"));
    const char *keys[] = {key_of(step_of(0)), key_of(step_of(1))};
    complete(0), complete(0), complete(1);
    report(1, REPORT_FAILED);
    complete(1);
    report(99, REPORT_FAILED);
    assert_string_equal(key_of(step_of(0)), keys[0]);
    assert_string_not_equal(key_of(step_of(1)), keys[1]);
    report(0, REPORT_FAILED); /* its charge from the first attempt is still pending */
    assert_string_equal(compensated(), "1 0 ");
}

#define HELD                                                                                       \
    LOOP("[0, 1]", "concurrency: 2, tolerate: 1, collect: $item",                                  \
         "{ hold: " CHARGE " }, " TWO_STEPS)

static void test_timeouts_of_an_item_and_of_the_loop(void **state)
{
    (void)state;
    start(MAIN("1.0.0",
               "{ all: { timeout: { after: PT9S }, do: [ " LOOP(
                   "[1, 20, 30]", "concurrency: 2, tolerate: 9, collect: .",
                   "{ a: { " STEP ", timeout: { after: '${ { seconds: $item } }' } } }") " ] } }"));
    world.now_us += 2000000;
    timers_fire();
    assert_true(step_of(1) == NULL && step_of(20) != NULL && step_of(30) != NULL);
    world.now_us += 8000000;
    timers_fire();
    assert_int_equal(header().status, RUN_FAULTED);
    assert_int_equal(out_count(), 0);
}

static void test_lost_leases_do_not_share_the_attempts_of_an_outer_try(void **state)
{
    (void)state;
    start(MAIN("1.0.0",
               "{ all: { try: [ " LOOP(
                   "[range(4)]", "concurrency: 1",
                   "{ a: { " STEP
                   " } }") " ], catch: { retry: { limit: { attempt: { count: 1 } } } } } }"));
    for (int item = 0; item < 4; item++) {
        const struct command lost = {.kind = CMD_LEASE_LOST,
                                     .lease = {world_id(1), step_of(item)->fence}};
        assert_int_equal(decide(lost), PAWL_OK);
        complete(item);
    }
    assert_int_equal(header().status, RUN_COMPLETED);
}

static void test_cancel_reaches_all_children(void **state)
{
    (void)state;
    prepare();
    assert_int_equal(
        deploy(HEAD("child", "1.0.0") "do: [ { one: { for: { in: '[.item]' }, do: [ " TWO_STEPS
                                      " ] } } ]"),
        PAWL_OK);
    launch(MAIN("1.0.0", LOOP("[range(9)]", "concurrency: 3",
                              "{ child: { run: { workflow: { namespace: test, name: child, "
                              "version: latest, input: { item: '${ $item }' } } } } }")));
    complete(1), complete(1), complete(0), complete(2), complete(3);
    accept((struct msg_control){.act = CONTROL_CANCEL});
    complete_all();
    assert_int_equal(header().status, RUN_CANCELLED);
    assert_int_equal(strlen(compensated()), strlen("0 1 2 3 "));
    for (const char *item = "0123"; *item != '\0'; item++)
        assert_non_null(strchr(compensated(), *item));
}

/* ---- isolation ---- */

#define RETRY "retry: { delay: PT0S, limit: { attempt: { count: 1 } } }"
#define UNDO  "do: [ { undo: { call: pawl.compensate } } ]"
#define TANGLED                                                                                    \
    "{ first: " CHARGE " }, { outer: { try: [ { a: " CHARGE " }, "                                 \
    "{ both: { fork: { branches: [ "                                                               \
    "  { left: { try: [ " TWO_STEPS " ], catch: { " RETRY ", " UNDO " } } }, "                     \
    "  { right: { for: { each: part, in: [1, 2, 3] }, do: [ " TWO_STEPS " ], "                     \
    "    metadata: { pawl: { concurrency: 2, tolerate: 1, collect: . } } } } ] } } }, "            \
    "{ b: " CHARGE " } ], catch: { " RETRY " } } }, "                                              \
    "{ last: { if: '$item == 3', call: pawl.compensate } }, { done: { if: '$item == 4', "          \
    "call: pawl.commit } }, { end: { " STEP " } }"

enum { TANGLED_ITEMS = 6, TRACE_BYTES = 20000 };

/* Runs the loop, with all items or only one. Whether a step fails depends on nothing but the seed,
 * its item, and how many steps that item had before. */
static void traces_record(uint64_t seed, int only, char traces[TANGLED_ITEMS][TRACE_BYTES])
{
    char source[8000];
    uint64_t order = seed, step_counts[TANGLED_ITEMS] = {0};
    (void)snprintf(
        source, sizeof source,
        MAIN("1.0.0", LOOP("[range(6)]", "concurrency: 4, tolerate: 6, collect: empty",
                           "{ it: { if: '[-1, $item] | index(%d)', do: [ " TANGLED " ] } }")),
        only);
    prepare();
    world.misses_rows = world.is_checked_inside = only == ANY;
    world.level = LEVEL_DOUBTS - 1; /* so that an item goes on after it has interrupted a step */
    launch(source);
    while (step_of(ANY) != NULL) {
        const int64_t item = (int64_t)(random_next(&order) % TANGLED_ITEMS);
        const struct msg_handout *step = step_of(item);
        if (step == NULL)
            continue;
        const uint64_t luck = random_mix(seed << 32 | (uint64_t)item << 16 | step_counts[item]++);
        const size_t size = strlen(traces[item]);
        (void)snprintf(traces[item] + size, TRACE_BYTES - size, "%s #%u\n", key_of(step),
                       step->attempt);
        const bool fails = luck % 4 == 0 && bytes_equal(step->type, BYTES_LITERAL("work"));
        report(item, fails ? REPORT_FAILED : REPORT_COMPLETED);
    }
    assert_int_equal(header().status, RUN_COMPLETED);
    world_done(&world);
}

static void test_each_item_runs_as_if_it_were_alone(void **state)
{
    (void)state;
    static char together[TANGLED_ITEMS][TRACE_BYTES], alone[TANGLED_ITEMS][TRACE_BYTES];
    size_t renewed_count = 0;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        memset(together, 0, sizeof together);
        memset(alone, 0, sizeof alone);
        traces_record(seed, ANY, together);
        for (int item = 0; item < TANGLED_ITEMS; item++) {
            traces_record(seed, item, alone);
            assert_string_equal(together[item], alone[item]);
            renewed_count += strchr(together[item], '+') != NULL;
        }
    }
    assert_true(renewed_count > 0);
}

/* ---- cost and limits ---- */

static size_t bytes_for(int count, const char *options)
{
    char source[1000];
    (void)snprintf(source, sizeof source,
                   MAIN("1.0.0", LOOP("[range(100; 100 + %d)]",
                                      "%s tolerate: 9999, collect: '\"result of item \\($index)\"'",
                                      TWO_STEPS ", { done: { call: pawl.commit } }") ", " LAST),
                   count, options);
    prepare();
    world.misses_rows = world.is_checked_inside = false;
    launch(source);
    for (const struct msg_handout *step; item_of(step = step_of(ANY)) != 99;) {
        const bool fails = item_of(step) % 5 == 0 && strstr(key_of(step), "/ship/") != NULL;
        report(ANY, fails ? REPORT_FAILED : REPORT_COMPLETED);
    }
    const char *results = collected();
    for (int i = 0; i < count; i++) {
        (void)snprintf(source, sizeof source, "\"result of item %d\"", i);
        assert_memory_equal(++results, source, strlen(source));
        results += strlen(source);
    }
    assert_string_equal(results, "]");
    const struct view view = world_view(&world);
    wf_check(world.engine, &view, world_run(&world, "test", "w"));
    world_done(&world);
    return written_bytes;
}

static void test_bytes_written_grow_linearly(void **state)
{
    (void)state;
    assert_true(bytes_for(3000, "") <= 12 * bytes_for(300, ""));
    assert_true(bytes_for(3000, "concurrency: 8,") <= 12 * bytes_for(300, "concurrency: 8,"));
}

#define WIDE "{ a: { call: work, with: { item: '${ $item }', text: '${ \"x\" * %d }' } } }"

static size_t step_bytes(int lanes, int text_bytes)
{
    char source[1000];
    (void)snprintf(source, sizeof source,
                   MAIN("1.0.0", LOOP("[range(640)]", "concurrency: %d, collect: .item", WIDE)),
                   lanes, text_bytes);
    start(source);
    world.misses_rows = world.is_checked_inside = false;
    complete_all();
    assert_int_equal(header().status, RUN_COMPLETED);
    world_done(&world);
    return written_bytes / 640;
}

static void test_a_lane_adds_few_bytes_to_a_step(void **state)
{
    (void)state;
    assert_in_range(step_bytes(64, 1) - step_bytes(1, 1), 0, 64 * 60);
    assert_in_range(step_bytes(64, 400) - step_bytes(1, 400), 0, 64 * 60);
}

static void test_too_large_output_fails_at_the_item_that_exceeds_it(void **state)
{
    (void)state;
    start(MAIN("1.0.0", LOOP("[range(9)]", "tolerate: 9, collect: '\"x\" * 300000'",
                             "{ a: { " STEP " } }")));
    complete_all();
    assert_int_equal(header().status, RUN_FAULTED);
    assert_int_equal(world.handout_count, 4);
}

/* ---- repairs ---- */

static void test_move_only_leaves_the_loop(void **state)
{
    (void)state;
    start(TOLERANT("1.0.0", "concurrency: 2"));
    struct msg_control move = {.act = CONTROL_MOVE, .input = value_empty_map};
    move.task = BYTES_LITERAL("ship");
    reject(move, "cannot move within 'bill'");
    move.task = BYTES_LITERAL("last");
    accept(move);
    assert_int_equal(out_count(), 1);
    assert_string_equal(collected(), "{}");
}

static void test_fork_replays_the_loop_but_does_not_start_inside_it(void **state)
{
    (void)state;
    start(TOLERANT("1.0.0", "concurrency: 2, tolerate: 1"));
    complete(1);
    report(1, REPORT_FAILED);
    complete(1), complete(2), complete(2), complete(0), complete(0), complete(99);
    reject((struct msg_control){.act = CONTROL_FORK, .task = BYTES_LITERAL("ship")},
           "cannot fork while 'bill' is collecting");
    accept((struct msg_control){.act = CONTROL_FORK, .task = BYTES_LITERAL("last")});
    assert_string_equal(collected(), "[0,500,2]");
}

static void test_fork_rejects_a_history_with_ambiguous_timers(void **state)
{
    (void)state;
    start(MAIN("1.0.0", LOOP("[2, 1]", "concurrency: 2",
                             "{ a: { wait: '${ { seconds: $item } }' } }") ", " LAST));
    world.now_us += 2000000;
    timers_fire();
    complete(99);
    reject((struct msg_control){.act = CONTROL_FORK, .task = BYTES_LITERAL("last")},
           "which item a timer belonged to");
}

static void test_migration_keeps_an_active_loop_concurrent(void **state)
{
    (void)state;
    start(TOLERANT("1.0.0", "concurrency: 2"));
    assert_int_equal(deploy(TOLERANT("2.0.0", "tolerate: 0")), PAWL_OK);
    assert_int_equal(deploy(TOLERANT("3.0.0", "concurrency: 2")), PAWL_OK);
    struct msg_control migrate = {.act = CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0")};
    reject(migrate, "cannot gain or lose 'concurrency'");
    migrate.version = BYTES_LITERAL("3.0.0");
    accept(migrate);
    for (int i = 0; i < 6; i++)
        complete(ANY);
    assert_string_equal(collected(), "[0,1,2]");
}

static void test_set_variables_reach_running_and_later_items(void **state)
{
    (void)state;
    static const uint8_t variables[] = {0x81, 0xa1, 'n', 0x07};
    start(MAIN("1.0.0", LOOP("[range(3)]", "concurrency: 2, collect: $context.n",
                             "{ a: { " STEP " } }") ", " LAST));
    accept((struct msg_control){.act = CONTROL_SET, .variables = {variables, sizeof variables}});
    complete(0), complete(1), complete(2);
    assert_string_equal(collected(), "[7,7,7]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_results_are_in_item_order, finish),
        cmocka_unit_test_teardown(test_tolerated_item_is_compensated_before_it_is_recorded, finish),
        cmocka_unit_test_teardown(test_retry_continues_a_loop_with_too_many_errors, finish),
        cmocka_unit_test_teardown(test_outer_retry_renews_only_compensated_keys, finish),
        cmocka_unit_test_teardown(test_timeouts_of_an_item_and_of_the_loop, finish),
        cmocka_unit_test_teardown(test_lost_leases_do_not_share_the_attempts_of_an_outer_try,
                                  finish),
        cmocka_unit_test_teardown(test_cancel_reaches_all_children, finish),
        cmocka_unit_test(test_each_item_runs_as_if_it_were_alone),
        cmocka_unit_test(test_bytes_written_grow_linearly),
        cmocka_unit_test_teardown(test_too_large_output_fails_at_the_item_that_exceeds_it, finish),
        cmocka_unit_test_teardown(test_move_only_leaves_the_loop, finish),
        cmocka_unit_test_teardown(test_fork_replays_the_loop_but_does_not_start_inside_it, finish),
        cmocka_unit_test_teardown(test_fork_rejects_a_history_with_ambiguous_timers, finish),
        cmocka_unit_test_teardown(test_migration_keeps_an_active_loop_concurrent, finish),
        cmocka_unit_test_teardown(test_set_variables_reach_running_and_later_items, finish),
        cmocka_unit_test(test_a_lane_adds_few_bytes_to_a_step),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
