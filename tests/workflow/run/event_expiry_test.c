/* Events that are large, or whose time is over before a slow task has come to them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/topic.h"

#define HEAD(name) "document: { dsl: '1.0.3', namespace: test, name: " name ", version: '1.0.0' }\n"
#define SLOW(count)                                                                                \
    HEAD("slow")                                                                                   \
    "do: [ { all: { listen: { to: { any: [ { with: { type: news }, correlate: {} } ], until: "     \
    "length == " #count " } }, foreach: { do: [ { nap: { wait: PT10M } } ] } } } ]"
#define ONE(name, filter) HEAD(name) "do: [ { one: { listen: { to: { one: " filter " } } } } ]"

#define MINUTE_US ((uint64_t)60 * 1000000)

static const struct bytes space = BYTES_INITIAL("test");
static struct world world;

static int begin(void **state)
{
    (void)state;
    world_init(&world);
    return 0;
}

static int end(void **state)
{
    const struct view view = world_view(&world);
    (void)state;
    wf_check_events(&view);
    world_done(&world);
    return 0;
}

static void decide(struct command command)
{
    command.request = world_id(world.index + 100);
    if (world_decide(&world, &command)->rejection != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
}

static void deploy(const char *source)
{
    decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}});
}

static void start(const char *name, const char *id)
{
    decide((struct command){.kind = CMD_START,
                            .start = {.namespace_name = space,
                                      .definition = bytes_string(name),
                                      .workflow_id = bytes_string(id)}});
}

static void control(const char *id, uint8_t act)
{
    decide((struct command){
        .kind = CMD_CONTROL,
        .control = {.namespace_name = space, .workflow_id = bytes_string(id), .act = act}});
}

/* For a second; its data are {lines: [0, 1, …], n}. */
static void publish(uint64_t n, uint32_t line_count)
{
    struct buffer event = {.limit = 0};
    pack_map(&event, 2);
    pack_pair_string(&event, "type", BYTES_LITERAL("news"));
    pack_text(&event, "data");
    pack_map(&event, 2);
    pack_text(&event, "lines");
    pack_array(&event, line_count);
    for (uint32_t i = 0; i < line_count; i++)
        pack_unsigned(&event, i);
    pack_pair_unsigned(&event, "n", n);
    decide((struct command){
        .kind = CMD_PUBLISH,
        .publish = {.namespace_name = space, .event = buffer_bytes(&event), .keep_ms = 1000}});
    buffer_done(&event);
}

/* Every timer fires at its time. How many did. */
static size_t pass(uint64_t us)
{
    const uint64_t until_us = world.now_us + us;
    size_t count = 0;
    for (const struct shelf_row *timer; (timer = world_first(&world, TABLE_TIMER)) != NULL &&
                                        timer_key_due_us(timer->key) <= until_us;
         count++) {
        const struct bytes key = arena_copy(&world.lasting, timer->key);
        assert_true(count < 20000);
        if (timer_key_due_us(key) > world.now_us)
            world.now_us = timer_key_due_us(key);
        decide((struct command){.kind = CMD_TIMER_FIRE, .timer_key = key});
    }
    world.now_us = until_us;
    return count;
}

static uint8_t status_of(const char *id)
{
    const struct id128 run = world_run(&world, "test", id);
    struct run_row row;
    struct bytes value;
    assert_true(world_get(&world, TABLE_INSTANCE, id128_bytes(&run), &value));
    assert_int_equal(run_row_read(value, &world.lasting, &row), PAWL_OK);
    return row.status;
}

static void test_slow_task_misses_nothing_and_costs_nothing_meanwhile(void **state)
{
    (void)state;
    deploy(SLOW(100));
    start("slow", "w");
    for (uint64_t n = 0; n < 100; n++)
        publish(n, 0);
    assert_in_range(pass(0), 1, 300);
    (void)pass(1001 * MINUTE_US);
    assert_int_equal(status_of("w"), RUN_COMPLETED);
    assert_null(world_first(&world, TABLE_EVENT));
}

static void test_event_that_stays_for_one_has_gone_for_who_comes_later(void **state)
{
    (void)state;
    deploy(SLOW(30));
    deploy(ONE("any", "{ with: { type: news }, correlate: {} }"));
    deploy(ONE("last", "{ with: { type: news, data: '${ .n == 29 }' }, correlate: {} }"));
    start("slow", "w");
    for (uint64_t n = 0; n < 30; n++)
        publish(n, 0);
    (void)pass(MINUTE_US);
    assert_non_null(world_first(&world, TABLE_EVENT));
    start("any", "a");
    start("last", "l");
    (void)pass(MINUTE_US);
    assert_int_equal(status_of("a"), RUN_RUNNING);
    assert_int_equal(status_of("l"), RUN_RUNNING);
    control("w", CONTROL_TERMINATE);
    (void)pass(10 * MINUTE_US);
    assert_null(world_first(&world, TABLE_EVENT));
}

static void test_slow_task_is_found_among_many_that_are_not(void **state)
{
    (void)state;
    world.misses_rows = false;
    deploy(SLOW(20));
    deploy(ONE("deaf", "{ with: { type: news, data: '${ .n == $workflow.id }' }, correlate: {} }"));
    for (int i = 0; i < 150; i++) {
        char id[16];
        (void)snprintf(id, sizeof id, "d%d", i);
        start("deaf", id);
    }
    (void)pass(MINUTE_US);
    start("slow", "w");
    for (uint64_t n = 0; n < 20; n++)
        publish(n, 0);
    (void)pass(201 * MINUTE_US);
    assert_int_equal(status_of("w"), RUN_COMPLETED);
    assert_null(world_first(&world, TABLE_EVENT));
}

/* What a publisher would be told if the namespace were full now. NULL: no workflow is named. */
static void assert_refusal_says(const char *words)
{
    const struct bytes key = key_events(&world.lasting, space);
    const struct command command = {
        .kind = CMD_PUBLISH,
        .request = world_id(world.index + 100),
        .publish = {.namespace_name = space, .event = BYTES_LITERAL("\x81\xa4type\xa1t")}};
    struct events_row kept;
    struct bytes row;
    assert_true(world_get(&world, TABLE_EVENT, key, &row));
    row = arena_copy(&world.lasting, row);
    assert_int_equal(codec_decode(&schema_events_row, row, &world.lasting, &kept, NULL), PAWL_OK);
    kept.bytes = EVENTS_KEPT_BYTES_MAX;
    world_put(&world, TABLE_EVENT, key, codec_encode_in(&world.lasting, &schema_events_row, &kept));
    assert_int_equal(world_decide(&world, &command)->rejection, PAWL_E_QUOTA);
    if (words == NULL)
        assert_null(strstr(world.decision.diag.text, "workflow"));
    else if (strstr(world.decision.diag.text, words) == NULL)
        fail_msg("'%s' lacks '%s'", world.decision.diag.text, words);
    world_put(&world, TABLE_EVENT, key, row);
}

static void test_full_namespace_names_for_whom_its_oldest_events_stay(void **state)
{
    static const char *const ids[] = {"first", "second"};
    (void)state;
    deploy(SLOW(100));
    for (size_t i = 0; i < 2; i++) {
        start("slow", ids[i]);
        control(ids[i], CONTROL_PAUSE);
        for (uint64_t n = 0; n < 30; n++)
            publish(n, 0);
        assert_refusal_says(i == 0 ? NULL : "'first'");
        (void)pass(MINUTE_US);
        assert_refusal_says("'first'");
    }
    control("first", CONTROL_TERMINATE);
    assert_refusal_says(NULL);
    (void)pass(10 * MINUTE_US);
    assert_refusal_says("'second'");
    control("second", CONTROL_RESUME);
    (void)pass(310 * MINUTE_US);
    publish(0, 0);
    assert_refusal_says(NULL);
}

/* They answer a new question in several decisions; their timers come before the second. */
static void test_event_stays_that_has_yet_to_answer_who_came_in_time(void **state)
{
    (void)state;
    world.misses_rows = false;
    deploy(ONE("last", "{ with: { type: news, data: '${ .n == 299 }' }, correlate: {} }"));
    for (uint64_t n = 0; n < 300; n++)
        publish(n, 0);
    (void)pass(0);
    world.now_us = timer_key_due_us(world_first(&world, TABLE_TIMER)->key) + 1;
    start("last", "l");
    world.now_us++;
    (void)pass(0);
    assert_int_equal(status_of("l"), RUN_COMPLETED);
    (void)pass(MINUTE_US);
    assert_null(world_first(&world, TABLE_EVENT));
}

static void test_largest_event_is_picked_by_a_heavy_filter(void **state)
{
    (void)state;
    deploy(ONE("key",
               "{ with: { type: news }, correlate: { n: { from: .data.n, expect: '${ 7 }' } } }"));
    deploy(
        ONE("sum",
            "{ with: { type: news, data: '${ .lines | map(. + 1) | add > 9 }' }, correlate: {} }"));
    deploy(
        ONE("late",
            "{ with: { type: news, data: '${ .lines | map(. + 2) | add > 9 }' }, correlate: {} }"));
    deploy(
        HEAD("begun") "schedule: { on: { one: { with: { type: news, data: '${ .lines | map(-.) | "
                      "add < 0 }' }, correlate: {} } } }\ndo: [ { tell: { emit: { event: { with: { "
                      "type: begun } "
                      "} } } } ]");
    deploy(ONE("witness", "{ with: { type: begun }, correlate: {} }"));
    start("key", "key");
    start("sum", "sum");
    start("witness", "witness");
    publish(7, 60000);
    (void)pass(0);
    start("late", "late");
    (void)pass(0);
    assert_int_equal(status_of("key"), RUN_COMPLETED);
    assert_int_equal(status_of("sum"), RUN_COMPLETED);
    assert_int_equal(status_of("late"), RUN_COMPLETED);
    assert_int_equal(status_of("witness"), RUN_COMPLETED);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_slow_task_misses_nothing_and_costs_nothing_meanwhile),
        TEST(test_event_that_stays_for_one_has_gone_for_who_comes_later),
        TEST(test_slow_task_is_found_among_many_that_are_not),
        TEST(test_full_namespace_names_for_whom_its_oldest_events_stay),
        TEST(test_event_stays_that_has_yet_to_answer_who_came_in_time),
        TEST(test_largest_event_is_picked_by_a_heavy_filter),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
