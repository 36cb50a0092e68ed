/* A `try` repeats a loop in which many items were compensated: their keys, and the cost. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "tests/workflow/support/inspect.h"

#define UNDONE "metadata: { pawl: { compensate: { call: undo, with: { item: '${ $item }' } } } }"
#define SOURCE                                                                                     \
    "document: { dsl: '1.0.3', namespace: test, name: main, version: '%d.0.0' }\n"                 \
    "do:\n"                                                                                        \
    "- all:\n"                                                                                     \
    "    catch: { retry: { delay: PT0S } }\n"                                                      \
    "    try:\n"                                                                                   \
    "    - pages:\n"                                                                               \
    "        for: { each: page, in: '[range(%d)]' }\n"                                             \
    "        metadata: { pawl: { collect: empty, concurrency: 2 } }\n"                             \
    "        do:\n"                                                                                \
    "        - bill:\n"                                                                            \
    "            for: { in: '%d as $n | [range($page * $n; $page * $n + $n)]' }\n"                 \
    "            metadata: { pawl: { %s tolerate: 9999, collect: empty } }\n"                      \
    "            do:\n"                                                                            \
    "            - charge: { call: charge, with: { item: '${ $item }' }, " UNDONE " }\n"           \
    "            - ship: { call: ship, with: { item: '${ $item }' } }\n"                           \
    "            - done: { call: pawl.commit }\n"                                                  \
    "    - last: { call: last }\n"

enum { ITEMS_MAX = 3000 };

struct shape {
    int pages, size;
    const char *options;
};

static struct world world;
static size_t written_bytes, reported;

static void decide(struct command command)
{
    command.request = world_id(world.index + 100);
    const struct decision *decision = world_decide(&world, &command);
    if (decision->rejection != PAWL_OK)
        fail_msg("%s", decision->diag.text);
    for (size_t i = 0; i < decision->write_count; i++)
        written_bytes += decision->writes[i].key.size + decision->writes[i].value.size;
}

static void timers_fire(void)
{
    const struct shelf_row *timer;
    while ((timer = world_first(&world, TABLE_TIMER)) != NULL &&
           timer_key_due_us(timer->key) <= world.now_us)
        decide((struct command){.kind = CMD_TIMER_FIRE,
                                .timer_key = arena_copy(&world.lasting, timer->key)});
}

/* Version 2 has two more tasks before the loops, which changes the indices of the others. */
static void deploy(struct shape shape, int version)
{
    char source[2000], moved[2200];
    (void)snprintf(source, sizeof source, SOURCE, version, shape.pages, shape.size, shape.options);
    const char *list = strstr(source, "- all:");
    (void)snprintf(moved, sizeof moved, "%.*s%s%s", (int)(list - source), source,
                   version == 2 ? "- a: { set: { a: 1 } }\n- b: { set: { b: 1 } }\n" : "", list);
    decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(moved)}});
}

static void start(struct shape shape, bool misses_rows)
{
    static const char *const names[] = {"charge", "ship", "undo", "last"};
    struct bytes types[4];
    world_init(&world);
    world.misses_rows = misses_rows;
    world.is_checked_inside = false;
    written_bytes = reported = 0;
    for (size_t i = 0; i < 4; i++)
        types[i] = world_type(&world.lasting, "test", names[i]);
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), types, 4, 999), PAWL_OK);
    deploy(shape, 1);
    decide((struct command){.kind = CMD_START,
                            .start = {.namespace_name = BYTES_LITERAL("test"),
                                      .definition = BYTES_LITERAL("main"),
                                      .workflow_id = BYTES_LITERAL("w")}});
}

static void report(bool fails)
{
    const struct msg_handout *step = &world.handouts[reported++].handout;
    const struct msg_report sent = {.run = step->run,
                                    .step = step->step,
                                    .fence = step->fence,
                                    .outcome = fails ? REPORT_FAILED : REPORT_COMPLETED,
                                    .fault.effect = EFFECT_NONE};
    decide((struct command){.kind = CMD_STEP_REPORT, .session = world_id(1), .report = sent});
    timers_fire();
}

/* Runs until the task `last`. The key of each charge must count the item's compensations. */
static void attempt_run(int attempt, int compensations[ITEMS_MAX])
{
    for (;;) {
        assert_true(reported < world.handout_count);
        const struct msg_handout *step = &world.handouts[reported].handout;
        int64_t item;
        if (!value_integer(value_map_part(step->input, BYTES_LITERAL("item")), &item))
            break;
        if (bytes_equal(step->type, BYTES_LITERAL("charge"))) {
            char expected[32] = "";
            const char *renewal = strchr(arena_string(&world.arena, step->idempotency_key), '+');
            if (compensations[item] > 0)
                (void)snprintf(expected, sizeof expected, "+0+%d", compensations[item]);
            assert_string_equal(renewal != NULL ? renewal : "", expected);
        }
        compensations[item] += bytes_equal(step->type, BYTES_LITERAL("undo"));
        report(bytes_equal(step->type, BYTES_LITERAL("ship")) && item % (attempt + 2) != 0);
    }
    const struct view view = world_view(&world);
    wf_check(world.engine, &view, world_run(&world, "test", "w"));
}

static void test_each_item_keeps_its_renewals_over_attempts_and_a_migration(void **state)
{
    (void)state;
    static const struct shape shapes[] = {
        {1, 500, ""}, {2, 300, "concurrency: 7,"}, {150, 3, "concurrency: 2,"}};
    for (size_t i = 0; i < sizeof shapes / sizeof shapes[0]; i++) {
        int compensations[ITEMS_MAX] = {0};
        start(shapes[i], true);
        for (int attempt = 0; attempt < 3; attempt++) {
            attempt_run(attempt, compensations);
            assert_int_not_equal(inspect_run(&world, world_run(&world, "test", "w")).archive, 0);
            if (attempt == 1) {
                deploy(shapes[i], 2);
                decide((struct command){.kind = CMD_CONTROL,
                                        .control = {.act = CONTROL_MIGRATE,
                                                    .namespace_name = BYTES_LITERAL("test"),
                                                    .workflow_id = BYTES_LITERAL("w"),
                                                    .version = BYTES_LITERAL("2.0.0")}});
            }
            report(attempt < 2);
        }
        assert_int_equal(inspect_run(&world, world_run(&world, "test", "w")).status, RUN_COMPLETED);
        world_done(&world);
    }
}

static size_t bytes_for(int count)
{
    int compensations[ITEMS_MAX] = {0};
    start((struct shape){1, count, "concurrency: 4,"}, false);
    attempt_run(0, compensations);
    report(true);
    attempt_run(1, compensations);
    world_done(&world);
    return written_bytes;
}

static void test_bytes_written_grow_linearly(void **state)
{
    (void)state;
    assert_in_range(bytes_for(ITEMS_MAX), 0, 13 * bytes_for(ITEMS_MAX / 10));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_item_keeps_its_renewals_over_attempts_and_a_migration),
        cmocka_unit_test(test_bytes_written_grow_linearly),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
