/* Decisions that are made afresh, later and with other random bits, for each heavy evaluation. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/messages/peer_messages.h"
#include "tests/workflow/support/world.h"

#define HEAD        "document: { dsl: '1.0.3', namespace: test, name: one, version: '1.0.0' }\n"
#define HEAVY(then) "'${ last(range(200000)) | " then " }'"

enum { ATTEMPT_US = 1000000 };

static struct world world;
static size_t kept_bytes; /* by the computations of the newest command */

/* As a node does it. How many computations it took. */
static size_t decide(struct command command)
{
    const struct view view = world_view(&world);
    struct computations computations = {.first = NULL};
    size_t count = 0;
    command.request = world_id(++world.index);
    for (;; count++, world.now_us += ATTEMPT_US) {
        const struct command_context context = {.now_us = world.now_us,
                                                .term = 1,
                                                .index = ++world.index,
                                                .level = RELEASE_LEVEL,
                                                .seed = {world.index},
                                                .dispatch = world.dispatch,
                                                .arena = &world.arena,
                                                .computed = computations.first};
        arena_reset(&world.arena);
        assert_int_equal(wf_decide(world.engine, &view, &command, &context, &world.decision),
                         PAWL_OK);
        if (world.decision.wanted == NULL)
            break;
        assert_false(world.decision.wanted->is_anew);
        assert_int_equal(computations_add(&computations, world.decision.wanted), PAWL_OK);
        computations_run(&computations);
    }
    kept_bytes = computations.arena.used;
    computations_done(&computations);
    if (world.decision.rejection != PAWL_OK)
        fail_msg("%s", world.decision.diag.text);
    world_adopt(&world, &world.decision);
    return count;
}

static size_t start(const char *source)
{
    const struct bytes type = BYTES_LITERAL("test\0a.one");
    world_init(&world);
    assert_int_equal(dispatch_session_put(world.dispatch, world_id(1), &type, 1, 9), PAWL_OK);
    (void)decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}});
    return decide((struct command){.kind = CMD_START,
                                   .start = {.namespace_name = BYTES_LITERAL("test"),
                                             .definition = BYTES_LITERAL("one"),
                                             .workflow_id = BYTES_LITERAL("w")}});
}

static size_t fire(void)
{
    const struct bytes key = arena_copy(&world.lasting, world_first(&world, TABLE_TIMER)->key);
    return decide((struct command){.kind = CMD_TIMER_FIRE, .timer_key = key});
}

static struct bytes argument(size_t handout, const char *name)
{
    struct bytes value = {NULL, 0};
    assert_true(handout < world.handout_count);
    assert_true(value_map_get(world.handouts[handout].handout.input, bytes_string(name), &value));
    return value;
}

static int end(void **state)
{
    (void)state;
    world_done(&world);
    return 0;
}

static void test_heavy_and_light_expressions_see_the_same(void **state)
{
#define SEEN "[now, $workflow.id, $workflow.startedAt, $task.startedAt, $item, .]"
    (void)state;
    assert_int_equal(start(HEAD
                           "do: [ { all: { for: { in: '[7]' }, do: [ { one: { call: a.one, with: {"
                           " a: " HEAVY(SEEN) ", b: '${ 199999 | " SEEN
                                              " }', c: " HEAVY(SEEN) " } } } ] } } ]"),
                     2);
    assert_true(bytes_equal(argument(0, "a"), argument(0, "b")));
    assert_true(bytes_equal(argument(0, "c"), argument(0, "b")));
}

static void test_wait_is_not_shortened_by_what_was_computed(void **state)
{
    (void)state;
    assert_int_equal(start(HEAD "do: [ { nap: { if: " HEAVY("true") ", wait: PT5S } } ]"), 1);
    assert_int_equal(timer_key_due_us(world_first(&world, TABLE_TIMER)->key),
                     world.now_us + 5000000);
}

static void test_fork_sees_the_time_that_the_run_saw(void **state)
{
    struct command fork = {.kind = CMD_CONTROL,
                           .control = {.namespace_name = BYTES_LITERAL("test"),
                                       .workflow_id = BYTES_LITERAL("w"),
                                       .act = CONTROL_FORK,
                                       .task = BYTES_LITERAL("one"),
                                       .new_id = BYTES_LITERAL("other")}};
    (void)state;
    assert_int_equal(
        start(HEAD "do: [ { note: { set: " HEAVY("{at: now}") " } }, { one: { call: a.one } } ]"),
        1);
    assert_int_equal(fire(), 0);
    const struct bytes id = BYTES_LITERAL("w");
    (void)decide((struct command){.kind = CMD_CONTROL,
                                  .control = {.namespace_name = fork.control.namespace_name,
                                              .workflow_id = id,
                                              .act = CONTROL_TERMINATE}});
    world_past(&world, &fork);
    assert_int_equal(decide(fork), 1);
    assert_int_equal(fire(), 0);
    assert_true(bytes_equal(argument(0, "at"), argument(1, "at")));
}

static void test_large_value_is_held_against_its_schema_to_the_end(void **state)
{
    (void)state;
    assert_int_equal(start(HEAD "do: [ { all: { try: [ { many: { set: '${ [range(65000)] }', "
                                "output: { schema: { document: {"
                                " items: { type: integer, maximum: 64998 } } } } } } ], catch: { "
                                "do: [ { one: { call: a.one, with: {"
                                " why: '${ $error.detail }' } } } ] } } } ]"),
                     2);
    assert_int_equal(fire(), 0);
    const struct bytes why = argument(0, "why");
    assert_non_null(memmem(why.data, why.size, "64999", 5));
}

static void test_large_value_becomes_text_beside_the_decision(void **state)
{
    (void)state;
    assert_int_equal(start(HEAD "do: [ { one: { input: { from: '[range(3000) / 7]' }, call: a.one, "
                                "with: { a: 'x${ . }', b: '${ \"x\" + tojson }' } } } ]"),
                     2);
    assert_true(bytes_equal(argument(0, "a"), argument(0, "b")));
}

static void test_many_looks_into_large_values_keep_each_once(void **state)
{
#define TEN(text) text text text text text text text text text text
    (void)state;
    (void)start(HEAD
                "do: [ { make: { set: '${ {rows: [range(9000) | {n: ., text: (\"y\" * 90)}]} }',"
                " export: { as: '. + {a: 1}' } } },\n"
                " { one: { call: a.one, with: { all: [ &a '${ .rows | map(.n) | .[7] }',"
                " &b '${ $context.rows | map(.n) | .[8] }', " TEN(TEN("*a, *b, ")) "] } } } ]");
    assert_true(fire() > 150);
    assert_true(kept_bytes < 3 * VALUE_BYTES_MAX);
    const struct bytes all = argument(0, "all");
    assert_true(bytes_equal(bytes_of(all.data + 3, all.size - 3),
                            BYTES_LITERAL("\7\10" TEN(TEN("\7\10")))));
}

#define TEST(name) cmocka_unit_test_teardown(name, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_heavy_and_light_expressions_see_the_same),
        TEST(test_wait_is_not_shortened_by_what_was_computed),
        TEST(test_fork_sees_the_time_that_the_run_saw),
        TEST(test_large_value_is_held_against_its_schema_to_the_end),
        TEST(test_large_value_becomes_text_beside_the_decision),
        TEST(test_many_looks_into_large_values_keep_each_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
