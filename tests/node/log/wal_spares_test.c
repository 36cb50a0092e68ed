/* Spares are made in slices, and the log goes on between them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/node/log/world.h"

enum { SPARES = 8, SEGMENT_BYTES = 1 << 20 };

static struct world world;

/* The last spare of all, a fresh one, is in the making. */
static void begin_last_spare(void)
{
    while (wal_figures(world.wal).spare_count < SPARES - 1)
        assert_int_equal(wal_prepare(world.wal, &world.diag), PAWL_OK);
    assert_int_equal(wal_prepare(world.wal, &world.diag), PAWL_OK);
}

static void append(uint32_t bytes)
{
    assert_int_equal(world_append_entry(&world, 0, bytes), PAWL_OK);
    assert_int_equal(world_sync(&world), PAWL_OK);
}

static void test_wal_retire_while_a_fresh_spare_is_made_keeps_room_for_it(void **state)
{
    (void)state;
    world_init(&world, 1, SEGMENT_BYTES, SPARES);
    assert_int_equal(world_open(&world), PAWL_OK);
    begin_last_spare();
    append(SEGMENT_BYTES / 2 + 1000);
    append(SEGMENT_BYTES / 2 + 1000); /* a new segment: one of the spares */
    begin_last_spare();
    append(10);
    assert_int_equal(world_cut(&world, 0, 2), PAWL_OK);
    for (int i = 0; i < 20; i++)
        assert_int_equal(wal_prepare(world.wal, &world.diag), PAWL_OK);
    assert_int_equal(wal_figures(world.wal).spare_count, SPARES);
    world_done(&world);
}

struct files {
    size_t summaries, others;
    bool has_fresh;
};

static void count_file(void *user, const char *name)
{
    struct files *files = user;
    ++*(strncmp(name, "summary-", 8) == 0 ? &files->summaries : &files->others);
    files->has_fresh |= strcmp(name, "fresh") == 0;
}

/* What a log holds on its disk is its segments, a summary of each that is full, and as many blanks
 * as were asked for, plus one for reuse. */
static void test_wal_retired_segments_and_new_spares_are_no_more_than_wanted(void **state)
{
    enum { ROUNDS = 60 };
    (void)state;
    world_init(&world, 1, SEGMENT_BYTES, 2);
    assert_int_equal(world_open(&world), PAWL_OK);
    for (uint64_t i = 1; i <= ROUNDS; i++) {
        struct files files = {0};
        append(SEGMENT_BYTES / 5);
        assert_int_equal(wal_prepare(world.wal, &world.diag), PAWL_OK);
        if (i % 7 == 0)
            assert_int_equal(world_cut(&world, 0, i), PAWL_OK);
        const struct disk_port disk = sim_disk_port(world.disk);
        assert_int_equal(disk.list(disk.self, count_file, &files), 0);
        const size_t segments = wal_figures(world.wal).segment_count;
        assert_true(files.others <= segments + 3);
        assert_true(files.summaries < segments);
    }
    world_done(&world);
}

/* Compaction lags behind the writes, as it does in a node. */
static void test_wal_steady_load_allocates_no_new_files(void **state)
{
    enum { WARM_UP = 60, ROUNDS = 160, LAG = 10 };
    (void)state;
    world_init(&world, 1, SEGMENT_BYTES, 2);
    assert_int_equal(world_open(&world), PAWL_OK);
    for (uint64_t i = 1; i <= ROUNDS; i++) {
        struct files files = {0};
        append(SEGMENT_BYTES / 16);
        assert_int_equal(wal_prepare(world.wal, &world.diag), PAWL_OK);
        if (i > LAG)
            assert_int_equal(world_cut(&world, 0, i - LAG), PAWL_OK);
        const struct disk_port disk = sim_disk_port(world.disk);
        assert_int_equal(disk.list(disk.self, count_file, &files), 0);
        assert_true(i <= WARM_UP || !files.has_fresh);
    }
    world_done(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_wal_retire_while_a_fresh_spare_is_made_keeps_room_for_it),
        cmocka_unit_test(test_wal_retired_segments_and_new_spares_are_no_more_than_wanted),
        cmocka_unit_test(test_wal_steady_load_allocates_no_new_files),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
