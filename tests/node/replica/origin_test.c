/* Restored clusters: their first term, and whose clients they accept. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "node/replica/membership/origin.h"
#include "tests/node/replica/single.h"

#define BACKUP_US UINT64_C(1790000000000000)
#define SECOND_US UINT64_C(1000000)

static uint64_t restored_term(uint64_t backup_term, uint64_t backup_us, uint64_t now_us)
{
    struct rows_map *map = rows_map_new(&(struct rows_map_options){1, {{0}}});
    const struct rows_port rows = rows_map_port(map);
    const struct origin_cluster origin = {
        .cluster = {{1}},
        .mark = {.index = 9, .term = backup_term, .clock_us = backup_us},
        .now_us = now_us};
    struct rows_snapshot *snapshot;
    assert_int_equal(origin_write(&rows, &origin, BYTES_LITERAL("restored\n"), NULL), PAWL_OK);
    assert_int_equal(rows.snapshot_open(rows.self, 0, &snapshot), PAWL_OK);
    const uint64_t term = rows.snapshot_mark(rows.self, snapshot).term;
    rows.snapshot_close(rows.self, snapshot);
    rows_map_free(map);
    return term;
}

static void test_every_later_restore_has_higher_terms(void **state)
{
    enum { ELECTIONS = 100 };
    (void)state;
    const uint64_t first = restored_term(7, BACKUP_US, BACKUP_US + SECOND_US);
    const uint64_t again = restored_term(7, BACKUP_US, BACKUP_US + 2 * SECOND_US);
    const uint64_t of_restored =
        restored_term(again + ELECTIONS, BACKUP_US + 3 * SECOND_US, BACKUP_US + 4 * SECOND_US);
    const uint64_t of_older = restored_term(2, BACKUP_US - SECOND_US, BACKUP_US + 5 * SECOND_US);
    assert_true(first > 7 + (1 << 20));
    assert_true(again > first + ELECTIONS);
    assert_true(of_restored > again + 2 * ELECTIONS);
    assert_true(of_older > of_restored + ELECTIONS);
}

static void test_terms_rise_although_the_clock_is_behind(void **state)
{
    (void)state;
    const uint64_t first = restored_term(7, BACKUP_US, BACKUP_US + SECOND_US);
    assert_true(restored_term(7, BACKUP_US, SECOND_US) >= 7 + (1 << 20));
    assert_true(restored_term(first, BACKUP_US + 2 * SECOND_US, BACKUP_US) >= first + (1 << 20));
}

static struct msg_welcome greet(struct single *single, struct msg_hello hello)
{
    static uint64_t connection;
    struct arena arena = {0};
    struct msg_welcome welcome;
    hello.version_min = hello.version_max = PROTOCOL_VERSION;
    hello.session = (struct id128){{1}};
    single_meet(single, ++connection, bytes_of(NULL, 0));
    single_frame(single, connection, FRAME_HELLO, &schema_hello, &hello);
    if (single->sent.type != FRAME_WELCOME) /* the leader is announced to accepted clients */
        return (struct msg_welcome){.error = PAWL_OK};
    assert_int_equal(codec_decode(&schema_welcome, bytes_of(single->sent.body, single->sent.size),
                                  &arena, &welcome, NULL),
                     PAWL_OK);
    arena_done(&arena);
    return welcome;
}

static void test_clients_move_only_to_a_later_restore_of_their_lineage(void **state)
{
    const struct id128 parent = {{0xa1}}, root = {{0xa2}}, sibling = {{0xa3}}, other = {{0xa4}};
    struct single single;
    (void)state;
    single_begin(&single);
    const uint64_t term = replica_status(single.replica).term;
    struct msg_hello hello = {.cluster = sibling, .term = term - 1};
    assert_int_equal(greet(&single, hello).error, PAWL_E_WRONG_CLUSTER);
    single.replica->former_clusters[0] = parent;
    single.replica->former_clusters[1] = root;
    assert_int_equal(greet(&single, hello).error, PAWL_E_WRONG_CLUSTER);
    assert_true(id128_equal(greet(&single, hello).ancestor, root));
    hello.ancestor = other;
    assert_int_equal(greet(&single, hello).error, PAWL_E_WRONG_CLUSTER);
    hello.ancestor = root;
    assert_int_equal(greet(&single, hello).error, PAWL_OK);
    hello.term = term + 1;
    assert_int_equal(greet(&single, hello).error, PAWL_E_WRONG_CLUSTER);
    single_end(&single);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_later_restore_has_higher_terms),
        cmocka_unit_test(test_terms_rise_although_the_clock_is_behind),
        cmocka_unit_test(test_clients_move_only_to_a_later_restore_of_their_lineage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
