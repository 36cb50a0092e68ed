/* Large values that share their unchanged parts: the encoding, and its use by the engine. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/support/driver.h"
#include "tests/workflow/support/old_rows.h"
#include "workflow/rows/values/patch.h"

enum { BYTES_MAX = 60000 };

static size_t draw(size_t count)
{
    return count > 0 ? (size_t)(world_random(&driven) % count) : 0;
}

/* Replaces a random range with random letters. Few letters give many false matches. */
static size_t edit(uint8_t *text, size_t size, size_t letter_count)
{
    const size_t at = draw(4) == 0 ? size : draw(size + 1);
    const size_t most = (size_t)1 << draw(13);
    const size_t removed = draw(2) * draw(1 + (size - at < most ? size - at : most));
    const size_t added = size + most < BYTES_MAX ? 1 + draw(most) : 0;
    memmove(text + at + added, text + at + removed, size - at - removed);
    for (size_t i = 0; i < added; i++)
        text[at + i] = (uint8_t)('a' + draw(letter_count));
    return size + added - removed;
}

static void test_every_version_reads_back_from_bounded_sources(void **state)
{
    static uint8_t text[BYTES_MAX];
    const struct view view = world_view(&driven);
    size_t written = 0, total = 0;
    (void)state;
    for (size_t letter_count = 1; letter_count <= 16; letter_count *= 2) {
        struct arena arena = {.limit = 0};
        struct changes rows = {.view = &view, .arena = &arena};
        struct bytes value = {NULL, 0}, row = {NULL, 0};
        struct patch patch;
        size_t size = 0;
        for (uint32_t number = 1; number <= 400; number++) {
            size_t source_bytes = 0;
            for (size_t edits = number % 50 == 0 ? 100 : 1 + draw(2); edits > 0; edits--)
                size = edit(text, size, letter_count);
            if (number > 1)
                assert_int_equal(
                    patch_encode(&patch, value, bytes_of(text, size), number % 2, &arena, &row), 0);
            row = row.size > 0 ? row : arena_copy(&arena, bytes_of(text, size));
            const struct bytes key = key_run_number(&arena, world_id(1), number);
            assert_int_equal(changes_put_new(&rows, TABLE_VALUE, key, row), PAWL_OK);
            assert_int_equal(stored_value_get(&rows, world_id(1), number, &value), PAWL_OK);
            assert_true(bytes_equal(value, bytes_of(text, size)));
            assert_int_equal(patch_decode(row, number, &patch), PAWL_OK);
            assert_int_equal(patch.node_count, row_is_patch(row) ? number % 2 : 0);
            for (size_t i = 1; i < patch.source_count; i++)
                source_bytes += patch.sources[i].size;
            assert_true(source_bytes * 3 <= size * 4);
            written += row.size;
            total += size;
        }
        arena_done(&arena);
    }
    assert_in_range(written, 1, total / 5);
}

static enum pawl_error read_as_second(struct bytes row, struct bytes *value_out)
{
    const struct view view = world_view(&driven);
    struct changes rows = {.view = &view, .arena = &driven.lasting};
    TRY(changes_put(&rows, TABLE_VALUE, key_run_number(rows.arena, world_id(1), 1),
                    BYTES_LITERAL("source")));
    TRY(changes_put(&rows, TABLE_VALUE, key_run_number(rows.arena, world_id(1), 2), row));
    const enum pawl_error error = stored_value_get(&rows, world_id(1), 2, value_out);
    struct bytes extent = {NULL, 0};
    assert_int_equal(stored_value_extent(&rows, world_id(1), 2, 1, &extent), error);
    assert_true(error != PAWL_OK || bytes_equal(extent, BYTES_LITERAL("ur")));
    return error;
}

static void test_the_stored_format_is_read_and_damage_is_rejected(void **state)
{
    uint8_t row[] = "\xc1\1\2"
                    "\0\0\0\1\0\0\0\6\0"
                    "\1\0\0\0\1\0\0\0\3"
                    "\0\0\0\0\36\0\0\0\1"
                    "s";
    const size_t size = sizeof row - 1, owned_at = 11;
    struct bytes value = {NULL, 0};
    (void)state;
    assert_int_equal(read_as_second(bytes_of(row, size), &value), PAWL_OK);
    assert_true(bytes_equal(value, BYTES_LITERAL("ours")));
    for (size_t at = 1; at < size; at++) {
        assert_int_equal(read_as_second(bytes_of(row, at), &value), PAWL_E_CORRUPT);
        row[at] ^= 0x40;
        if (at != owned_at && at != size - 1)
            assert_int_equal(read_as_second(bytes_of(row, size), &value), PAWL_E_CORRUPT);
        row[at] ^= 0x40;
    }
}

/* About 1.6 kB of text that depends on the number in `.`. */
#define TEXT "(. as $n | [range(200) | (. + 1) * ($n + 3) * 7919 | tostring] | join(\",\"))"
#define GROWING(list)                                                                              \
    DRIVER_HEAD("grow", "1.0.0", "")                                                               \
    "do:\n"                                                                                        \
    "- all:\n"                                                                                     \
    "    for: { in: '[range(60)]' }\n"                                                             \
    "    do:\n"                                                                                    \
    "    - add:\n"                                                                                 \
    "        call: work\n"                                                                         \
    "        with: { n: '${ $item }' }\n"                                                          \
    "        export: { as: '{n, list: (" list " + [.n | " TEXT "])}' }\n"                          \
    "- last: { call: work, with: { list: '${ $context.list }' }, output: { as: '1' } }\n"

struct value_use {
    size_t bytes, patch_count;
};

static struct value_use value_use(void)
{
    struct value_use use = {0, 0};
    for (size_t i = 0; i < driven.shelf.count; i++)
        if (driven.shelf.row[i].table == TABLE_VALUE) {
            use.bytes += driven.shelf.row[i].value.size;
            use.patch_count += row_is_patch(driven.shelf.row[i].value);
        }
    return use;
}

/* Returns the bytes that the steps' decisions have written. */
static size_t complete(int count)
{
    size_t bytes = 0;
    while (count-- > 0) {
        driver_complete();
        for (size_t i = 0; i < driven.decision.write_count; i++)
            bytes += driven.decision.writes[i].value.size;
    }
    return bytes;
}

#define ASSERT_LIST(id, range)                                                                     \
    assert_string_equal(driver_history(id,                                                         \
                                       "[.events[].value | objects | .list | arrays] == [[" range  \
                                       " | " TEXT "]]"),                                           \
                        "true")

static void test_a_growing_context_is_not_written_again(void **state)
{
    (void)state;
    driver_deploy(GROWING("$context.list"));
    driver_start("grow", "w", "{}");
    const size_t shared = complete(59);
    complete(2);
    ASSERT_LIST("w", "range(60)");
    assert_in_range(shared, 90000, 999999);
}

static void test_patches_begin_when_the_cluster_is_upgraded(void **state)
{
    (void)state;
    /* Version 10 has completed 30 steps of GROWING("$context.list"). */
    old_rows_load(&driven, "unshared-values");
    assert_int_equal(value_use().patch_count, 0);
    complete(31);
    assert_true(value_use().patch_count > 0);
    ASSERT_LIST("w", "range(60)");
}

static void test_replaced_parts_are_deleted(void **state)
{
    static const uint8_t no_list[] = "\x81\xa4list\x90";
    (void)state;
    driver_deploy(GROWING("($context.list // [])[-9:]"));
    driver_start("grow", "w", "{}");
    complete(58);
    assert_true(value_use().patch_count > 1);
    assert_in_range(value_use().bytes, 16000, 24000);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_PAUSE}), PAWL_OK);
    const struct msg_control set = {.act = CONTROL_SET, .variables = {no_list, sizeof no_list - 1}};
    assert_int_equal(driver_control("w", set), PAWL_OK);
    assert_in_range(value_use().bytes, 1, 200);
}

static void test_a_document_is_stored_once_and_a_fork_has_its_own(void **state)
{
    static const char stages[] =
        "[.events[].value | objects | select(.list == [range(8) | " TEXT "]) | .n]";
    (void)state;
    driver_deploy(DRIVER_HEAD("pass", "1.0.0",
                              "") "do:\n"
                                  "- a: { call: work, with: { n: 1, list: '${ [range(8) | " TEXT
                                  "] }' } }\n"
                                  "- b: { call: work, with: { n: 2000, list: '${ .list }' } }\n"
                                  "- c: { call: work, with: { n: three, list: '${ .list }' } }\n");
    driver_start("pass", "w", "{}");
    const size_t one = value_use().bytes;
    complete(3);
    assert_in_range(value_use().bytes, one, one + 300);
    assert_string_equal(driver_history("w", stages), "[1,2000,\"three\",\"three\"]");
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("c"), .new_id = BYTES_LITERAL("copy")};
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    complete(1);
    assert_in_range(value_use().bytes, 2 * one, 2 * one + 600);
    assert_string_equal(driver_history("copy", stages), "[1,2000,\"three\",\"three\"]");
}

static void test_a_run_with_a_corrupt_patch_can_be_terminated(void **state)
{
    (void)state;
    driver_deploy(GROWING("$context.list"));
    driver_start("grow", "w", "{}");
    complete(10);
    driven.is_checked_inside = false;
    for (size_t i = 0; i < driven.shelf.count; i++)
        if (driven.shelf.row[i].table == TABLE_VALUE && row_is_patch(driven.shelf.row[i].value))
            world_put(&driven, TABLE_VALUE, arena_copy(&driven.lasting, driven.shelf.row[i].key),
                      BYTES_LITERAL("\xc1"));
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_TERMINATE}), PAWL_OK);
}

#define GATHERING(each)                                                                            \
    DRIVER_HEAD("all", "1.0.0", "")                                                                \
    "do:\n"                                                                                        \
    "- all:\n"                                                                                     \
    "    listen: { to: { any: [{ with: { type: e } }], until: 'length == 1000' } }\n"              \
    "    foreach: { output: { as: '" each "' } }\n"

static void signal_send(int number)
{
    char event[80];
    snprintf(event, sizeof event, "{\"type\":\"e\",\"data\":%d}", number);
    driver_signal("w", event);
}

static void assert_gathered_too_much(const char *wanted)
{
    assert_string_equal(driver_history("w", "tojson | contains(\"has gathered too much\")"),
                        wanted);
}

static void test_a_gathered_list_reaches_the_limit_of_nodes_exactly(void **state)
{
    (void)state;
    driven.level = LEVEL_DENSE_VALUES - 1; /* later versions have no such limit */
    driver_deploy(GATHERING("[range(. - 1)]"));
    driver_start("all", "w", "{}");
    for (int i = 0; i < 40; i++)
        signal_send(3000);
    assert_true(value_use().patch_count > 0);
    signal_send(DENSE_VALUE_NODES - 40 * 3000 - 1);
    assert_gathered_too_much("false");
    signal_send(1);
    assert_gathered_too_much("true");
}

static void test_no_move_enters_the_round_of_an_event_that_does_not_fit(void **state)
{
    (void)state;
    driven.level = LEVEL_DENSE_VALUES - 1;
    driver_deploy(DRIVER_HEAD(
        "all", "1.0.0",
        ", metadata: { pawl: { defaults: safe } }") "do:\n"
                                                    "- all:\n"
                                                    "    listen: { to: { any: [{ with: { type: e } "
                                                    "}], until: 'length == 3' } }\n"
                                                    "    foreach: { do: [{ grow: { set: '${ "
                                                    "[range($item)] }' } }] }\n"
                                                    "- last: { set: { done: true } }\n");
    driver_start("all", "w", "{}");
    signal_send(DENSE_VALUE_NODES - 2);
    assert_gathered_too_much("false");
    signal_send(1);
    assert_gathered_too_much("true");

    const struct msg_control inside = {.act = CONTROL_MOVE, .task = BYTES_INITIAL("grow")};
    assert_int_equal(driver_control("w", inside), PAWL_E_CONFLICT);

    const struct msg_control past = {.act = CONTROL_MOVE, .task = BYTES_INITIAL("last")};
    assert_int_equal(driver_control("w", past), PAWL_OK);
    assert_string_equal(driver_show("w", ".status"), "\"completed\"");
}

static void test_a_gathered_list_reaches_the_limit_of_bytes_exactly(void **state)
{
    enum { LIST_HEAD_BYTES = 1, STRING_HEAD_BYTES = 5, FIRST_BYTES = 900000 };
    (void)state;
    driver_deploy(GATHERING("if . > 0 then \"x\" * . else 0 end"));
    driver_start("all", "w", "{}");
    signal_send(FIRST_BYTES);
    signal_send((int)VALUE_BYTES_MAX - LIST_HEAD_BYTES - 2 * STRING_HEAD_BYTES - FIRST_BYTES);
    assert_gathered_too_much("false");
    signal_send(0);
    assert_gathered_too_much("true");
}

static void test_a_gathered_list_counts_as_a_level(void **state)
{
    (void)state;
    driver_deploy(GATHERING("reduce range(.) as $i (0; [.])"));
    driver_start("all", "w", "{}");
    signal_send(VALUE_DEPTH_MAX - 1);
    assert_gathered_too_much("false");
    signal_send(VALUE_DEPTH_MAX);
    assert_gathered_too_much("true");
}

static void test_gathered_results_keep_their_order_through_merges(void **state)
{
    (void)state;
    driver_deploy(GATHERING(
        "[range(.; . + 30)]") "    output: { as: '. == [range(1000) | [range(.; . + 30)]]' }\n");
    driver_start("all", "w", "{}");
    driven.is_checked_inside = false;
    for (int i = 0; i < 1000; i++)
        signal_send(i);
    assert_string_equal(driver_show("w", ".output"), "true");
}

/* The world repeats each decision with rows that are not loaded, which makes it read ahead. */
static void test_a_backlog_is_gathered_in_order(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD(
        "all", "1.0.0",
        "") "do:\n"
            "- each:\n"
            "    for: { in: '[range(200)]' }\n"
            "    do:\n"
            "    - one: { emit: { event: { with: { type: e, data: { n: '${ $item }' } } } } }\n"
            "- all:\n"
            "    listen: { to: { any: [{ with: { type: e } }], until: 'length == 200' } }\n"
            "    metadata: { pawl: { since: run } }\n"
            "    output: { as: 'map(.n) == [range(200)]' }\n");
    driver_start("all", "w", "{}");
    assert_string_equal(driver_show("w", ".output"), "true");
}

#define DRIVEN(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        DRIVEN(test_every_version_reads_back_from_bounded_sources),
        DRIVEN(test_the_stored_format_is_read_and_damage_is_rejected),
        DRIVEN(test_a_growing_context_is_not_written_again),
        DRIVEN(test_patches_begin_when_the_cluster_is_upgraded),
        DRIVEN(test_a_run_with_a_corrupt_patch_can_be_terminated),
        DRIVEN(test_a_gathered_list_reaches_the_limit_of_nodes_exactly),
        DRIVEN(test_no_move_enters_the_round_of_an_event_that_does_not_fit),
        DRIVEN(test_a_gathered_list_reaches_the_limit_of_bytes_exactly),
        DRIVEN(test_a_gathered_list_counts_as_a_level),
        DRIVEN(test_gathered_results_keep_their_order_through_merges),
        DRIVEN(test_a_backlog_is_gathered_in_order),
        DRIVEN(test_replaced_parts_are_deleted),
        DRIVEN(test_a_document_is_stored_once_and_a_fork_has_its_own),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
