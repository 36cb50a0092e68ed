/* Large inputs, wide forks and deep nesting: they run, at a cost that grows linearly. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "tests/workflow/support/world.h"

#define HEAD "document: { dsl: '1.0.3', namespace: test, name: one, version: '1.0.0' }\n"
/* Ends a definition with a step, whose arguments are the result. */
#define REPORT "- report: { call: a.one }\n"

static struct world world;
static struct buffer text;
static size_t arena_bytes; /* of all decisions, which counts every copy of a value */

static int begin(void **state)
{
    const struct bytes type = BYTES_LITERAL("test\0a.one");
    (void)state;
    world_init(&world);
    world.misses_rows = world.is_checked_inside = false;
    arena_bytes = 0;
    return dispatch_session_put(world.dispatch, world_id(1), &type, 1, 2 * BRANCHES_MAX) != PAWL_OK;
}

static int end(void **state)
{
    (void)state;
    world_done(&world);
    buffer_done(&text);
    text = (struct buffer){0};
    return 0;
}

static void add(const char *part)
{
    buffer_append(&text, part, strlen(part));
}

static enum pawl_error decide(struct command command)
{
    command.request = world_id(++world.index);
    const enum pawl_error rejection = world_decide(&world, &command)->rejection;
    arena_bytes += world.arena.used;
    return rejection;
}

static enum pawl_error deploy(struct bytes source)
{
    return decide((struct command){.kind = CMD_DEPLOY, .deploy = {.source = source}});
}

/* Starts a run and continues it until it waits for something other than its next decision. */
static enum pawl_error start(struct bytes input)
{
    TRY(decide((struct command){.kind = CMD_START,
                                .start = {.namespace_name = BYTES_LITERAL("test"),
                                          .definition = BYTES_LITERAL("one"),
                                          .input = input}}));
    for (const struct shelf_row *timer; (timer = world_first(&world, TABLE_TIMER)) != NULL &&
                                        timer_key_due_us(timer->key) <= world.now_us + 1000;) {
        world.now_us += 1000;
        TRY(decide((struct command){.kind = CMD_TIMER_FIRE,
                                    .timer_key = arena_copy(&world.lasting, timer->key)}));
    }
    return PAWL_OK;
}

/* {n: 0, items: [records of ten fields]} */
static struct bytes records(uint32_t count)
{
    text.size = 0;
    pack_map(&text, 2);
    pack_pair_unsigned(&text, "n", 0);
    pack_text(&text, "items");
    pack_array(&text, count);
    for (uint32_t i = 0; i < count; i++) {
        pack_map(&text, 10);
        pack_pair_unsigned(&text, "qty", i);
        for (char name[] = "a"; name[0] <= 'i'; name[0]++)
            pack_pair_unsigned(&text, name, 1);
    }
    return buffer_bytes(&text);
}

/* Completes step `i` with its arguments as its result. */
static void complete(size_t i)
{
    if (i == world.handout_count)
        assert_int_equal(
            decide((struct command){.kind = CMD_DISPATCH, .type = BYTES_LITERAL("test\0a.one")}),
            PAWL_OK);
    assert_true(i < world.handout_count);
    const struct msg_handout step = world.handouts[i].handout;
    assert_int_equal(decide((struct command){.kind = CMD_STEP_REPORT,
                                             .session = world_id(1),
                                             .report = {.run = step.run,
                                                        .step = step.step,
                                                        .fence = step.fence,
                                                        .outcome = REPORT_COMPLETED,
                                                        .output = step.input}}),
                     PAWL_OK);
}

static struct bytes result(void)
{
    assert_true(world.handout_count > 0);
    return world.handouts[world.handout_count - 1].handout.input;
}

static void expect_result(const char *json)
{
    struct buffer printed = {0};
    json_write(result(), JSON_COMPACT, &printed);
    buffer_append(&printed, "", 1);
    assert_string_equal((const char *)printed.data, json);
    buffer_done(&printed);
}

static void test_loop_does_not_copy_its_input_in_each_round(void **state)
{
    enum { COUNT = 5000, COPIES_MAX = COUNT / 5 };
    static const char *const bodies[] = {
        "[ { a: { set: '${ . + { n: .n + $item.qty } }' } } ]",
        "[ { a: { set: '${ .n += .items[$index].qty }' } } ]",
        "[ { a: { set: { n: '${ .n + $item.qty }', items: '${ .items }' } } } ]",
        "[ { a: { if: .n >= 0, do: [ { b: { switch: [ { c: { when: .n < 0, then: end } } ] } },"
        " { d: { set: '${ $input | .n += $item.qty }', if: 'false' } },"
        " { e: { set: '${ .n += $workflow.input.items[$index].qty }' } } ] } } ]",
    };
    for (size_t i = 0; i < sizeof bodies / sizeof bodies[0]; i++) {
        add(HEAD "do:\n- each: { for: { in: .items }, while: .n >= 0, do: ");
        add(bodies[i]);
        add(" }\n" REPORT);
        assert_int_equal(deploy(buffer_bytes(&text)), PAWL_OK);
        const struct bytes input = records(COUNT);
        int64_t sum;
        assert_int_equal(start(input), PAWL_OK);
        assert_true(value_integer(value_map_part(result(), BYTES_LITERAL("n")), &sum));
        assert_int_equal(sum, COUNT * (COUNT - 1) / 2);
        assert_true(bytes_equal(value_map_part(result(), BYTES_LITERAL("items")),
                                value_map_part(input, BYTES_LITERAL("items"))));
        assert_in_range(arena_bytes / input.size, 1, COPIES_MAX);
        assert_int_equal(end(state) + begin(state), 0);
    }
}

static void test_step_that_passes_its_input_on_does_not_store_it_again(void **state)
{
    (void)state;
    assert_int_equal(
        deploy(BYTES_LITERAL(HEAD "do:\n- each: { for: { in: .items }, do: [ { a: { call: a.one, "
                                  "with: { n: '${ $index }' }, output: { as: $input } } } ] }\n")),
        PAWL_OK);
    const struct bytes input = records(1000);
    assert_int_equal(start(input), PAWL_OK);
    for (size_t i = 0; i < 3; i++) {
        size_t written = 0;
        complete(i);
        for (size_t k = 0; k < world.decision.write_count; k++)
            written += world.decision.writes[k].value.size;
        assert_in_range(written, 1, input.size / 10);
    }
    expect_result("{\"n\":3}");
}

/* Two branches edit the same deferred value; NaN becomes null between two tasks. */
static void test_deferred_value_behaves_like_an_encoded_one(void **state)
{
    (void)state;
    assert_int_equal(deploy(BYTES_LITERAL(
                         HEAD "do:\n"
                              "- a: { set: '${ .list = [1] | .list += [2] | .n = 1 }' }\n"
                              "- b:\n"
                              "    fork:\n"
                              "      branches:\n"
                              "      - c: { set: '${ .list += [3] | .n = 2 | .x = 1 }' }\n"
                              "      - d: { set: '${ .list += [4] | .list[0] = 0 | .y = 1 }' }\n"
                              "      - e: { do: [ { f: { set: '${ .n = nan }' } }, { g: { set: '${ "
                              ".n |= type }' } } ] }\n"
                              "- h: { set: '${ map(.items |= length) }' }\n" REPORT)),
                     PAWL_OK);
    assert_int_equal(start(records(300)), PAWL_OK);
    expect_result("[{\"n\":2,\"items\":300,\"list\":[1,2,3],\"x\":1},"
                  "{\"n\":1,\"items\":300,\"list\":[0,2,4],\"y\":1},"
                  "{\"n\":\"null\",\"items\":300,\"list\":[1,2]}]");
}

static struct bytes fork_of(uint32_t count)
{
    char line[96];
    text.size = 0;
    add(HEAD "do:\n- all:\n    fork:\n      branches:\n");
    for (uint32_t i = 0; i < count; i++) {
        snprintf(line, sizeof line, "      - b%u: { call: a.one, with: { n: %u } }\n", i, i);
        add(line);
    }
    add("- sum: { set: '${ [length, (map(.n) | add, . == sort)] }' }\n" REPORT);
    return buffer_bytes(&text);
}

static void test_fork_has_256_branches(void **state)
{
    (void)state;
    assert_int_equal(deploy(fork_of(257)), PAWL_E_LIMIT);
    assert_int_equal(deploy(fork_of(256)), PAWL_OK);
    assert_int_equal(start(value_null), PAWL_OK);
    for (size_t i = 0; i < 256; i++)
        complete(i);
    expect_result("[256,32640,true]");
}

/* Tasks of `levels` levels, of which the innermost sets data of `data_levels` levels. */
static struct bytes nest_of(uint32_t levels, uint32_t data_levels)
{
    text.size = 0;
    add(HEAD "do:\n- t: ");
    for (uint32_t i = 1; i < levels; i++)
        add("{ fork: { compete: true, branches: [ { t: ");
    add("{ set: { n: '${ $workflow.input }', data: ");
    for (uint32_t i = 0; i < 2 * data_levels; i++)
        add(i < data_levels ? "[" : "]");
    add(" } }");
    for (uint32_t i = 1; i < levels; i++)
        add(" } ] } }");
    add("\n" REPORT);
    return buffer_bytes(&text);
}

static void test_tasks_nest_32_levels(void **state)
{
    (void)state;
    assert_int_equal(deploy(nest_of(33, 1)), PAWL_E_LIMIT);
    assert_int_equal(deploy(nest_of(2, VALUE_DEPTH_MAX)), PAWL_E_LIMIT);
    assert_int_equal(deploy(nest_of(32, 1)), PAWL_OK);
    assert_int_equal(start(BYTES_LITERAL("\x07")), PAWL_OK);
    expect_result("{\"n\":7,\"data\":[]}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_loop_does_not_copy_its_input_in_each_round, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_deferred_value_behaves_like_an_encoded_one, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_step_that_passes_its_input_on_does_not_store_it_again,
                                        begin, end),
        cmocka_unit_test_setup_teardown(test_fork_has_256_branches, begin, end),
        cmocka_unit_test_setup_teardown(test_tasks_nest_32_levels, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
