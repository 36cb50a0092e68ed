/* Segments that are reused without zeroing give the same guarantees as zeroed ones. */
#include "tests/node/log/check.h"

#include <stdio.h>

#include "node/log/residue.h"
#include "tests/node/log/suites.h"
#include "tests/node/log/trace.h"

enum { SEGMENT_BYTES = 4096, STEPS = 16 };

static struct world subject, world;

static void test_wal_recycling_survives_power_cuts_and_kills(void **state)
{
    (void)state;
    check_right(suite_power_cuts(1, STEPS));
    for (uint64_t seed = 1; seed <= 8; seed++) {
        check_right(suite_power_cuts_twice(seed, STEPS));
        check_right(suite_kills(seed, STEPS));
    }
}

static void test_wal_recycling_survives_errors_and_full_disks(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 8; seed++) {
        check_right(suite_errors(seed, STEPS));
        check_right(suite_full_writes(seed, STEPS));
        check_right(suite_full_disk(seed, STEPS));
    }
}

/* Returns the size of the last segment's file. */
static size_t last_segment(const struct world *of, char name[40])
{
    for (unsigned sequence = 100;; sequence--) {
        snprintf(name, 40, "segment-%020u", sequence);
        if (sim_disk_content(of->disk, name).data != NULL)
            return sim_disk_content(of->disk, name).size;
    }
}

/* The last group is the only one that can be mistaken for a torn write. */
static void test_wal_flip_in_a_recycled_segment_is_noticed_or_harmless(void **state)
{
    char name[40];
    size_t noticed = 0;
    (void)state;
    world_init(&subject, 1, SEGMENT_BYTES, 1);
    assert_int_equal(trace_run(&subject, 1, 0), PAWL_OK);
    world_close(&subject);
    const size_t size = last_segment(&subject, name);
    assert_int_equal(size, SEGMENT_BYTES + wal_residue_bytes(SEGMENT_BYTES));
    for (size_t offset = WAL_DATA_OFFSET; offset < size; offset++) {
        world_clone(&world, &subject);
        assert_true(sim_disk_flip(world.disk, name, offset, offset % 8));
        assert_int_equal(world_open(&world), PAWL_OK);
        if (world.recovery.health == WAL_HEALTHY)
            check_right(world_check(&world));
        noticed += world.recovery.health != WAL_HEALTHY;
        world_done(&world);
    }
    assert_true(noticed >= TRACE_WARM_UP_BYTES);
    world_done(&subject);
}

static void test_wal_residue_mask_covers_the_sector_in_which_the_log_ends(void **state)
{
    enum { END = WAL_DATA_OFFSET + 8 };
    const struct wal_segment_header header = {.sequence = 2, .salt = 3, .bytes = SEGMENT_BYTES};
    uint8_t image[SEGMENT_BYTES], map[64];
    (void)state;
    memset(image, 7, sizeof image);
    wal_residue_update(map, 0, bytes_of(image, sizeof image));
    wal_residue_seal(map, &header);
    wal_residue_mask(bytes_of(map, wal_residue_bytes(SEGMENT_BYTES)), &header, END, image,
                     sizeof image);
    assert_int_equal(image[END - 1], 7);
    assert_true(wal_is_zero(image + END, sizeof image - END));
}

static void test_wal_recycles_only_when_allowed(void **state)
{
    char name[40];
    (void)state;
    world_init(&subject, 1, SEGMENT_BYTES, 1);
    world_recycles = false;
    assert_int_equal(world_open(&subject), PAWL_OK);
    assert_int_equal(trace_warm_up(&subject), PAWL_OK);
    world_recycles = true;
    assert_int_equal(last_segment(&subject, name), SEGMENT_BYTES);
    world_done(&subject);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_wal_recycling_survives_power_cuts_and_kills),
        cmocka_unit_test(test_wal_recycling_survives_errors_and_full_disks),
        cmocka_unit_test(test_wal_flip_in_a_recycled_segment_is_noticed_or_harmless),
        cmocka_unit_test(test_wal_residue_mask_covers_the_sector_in_which_the_log_ends),
        cmocka_unit_test(test_wal_recycles_only_when_allowed),
    };
    world_recycles = true;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
