#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/store/rows_map.h"

static struct rows_map *map_new(void)
{
    struct rows_map *map = rows_map_new(&(struct rows_map_options){.partition_count = 1});
    assert_non_null(map);
    return map;
}

static enum pawl_error put(struct rows_map *map, uint64_t index)
{
    struct rows_port rows = rows_map_port(map);
    struct rows_mark mark = {.index = index};
    struct row_write write = {
        .table = TABLE_META, .key = BYTES_LITERAL("key"), .value = BYTES_LITERAL("value")};
    return rows.flush(rows.self, 0, &mark, &write, 1, NULL);
}

static uint64_t mark_index(struct rows_map *map)
{
    struct rows_port rows = rows_map_port(map);
    struct rows_snapshot *snapshot;
    assert_int_equal(rows.snapshot_open(rows.self, 0, &snapshot), PAWL_OK);
    uint64_t index = rows.snapshot_mark(rows.self, snapshot).index;
    rows.snapshot_close(rows.self, snapshot);
    return index;
}

static void test_rows_map_faults_befall_one_flush(void **state)
{
    (void)state;
    static const struct {
        enum rows_map_fault fault;
        enum pawl_error error;
        uint64_t index; /* of the store afterwards */
    } rows[] = {
        {ROWS_MAP_SOUND, PAWL_OK, 2},
        {ROWS_MAP_DISK_FULL, PAWL_E_DISK_FULL, 1},
        {ROWS_MAP_LOST, PAWL_E_IO, 1},
        {ROWS_MAP_UNHEARD, PAWL_E_IO, 2},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct rows_map *map = map_new();
        assert_int_equal(put(map, 1), PAWL_OK);
        rows_map_fail_next(map, rows[i].fault);
        assert_int_equal(put(map, 2), rows[i].error);
        assert_int_equal(mark_index(map), rows[i].index);
        assert_int_equal(put(map, 3), PAWL_OK);
        assert_int_equal(mark_index(map), 3);
        rows_map_free(map);
    }
}

/* Of ten rows one is lost or changed, before a scrub or while it goes on and flushes go on too. */
static enum pawl_error scrub_damaged(uint64_t which, bool is_lost, struct pawl_diag *diag)
{
    struct rows_map *map = map_new();
    const struct rows_port rows = rows_map_port(map);
    enum pawl_error error = PAWL_OK;
    bool is_over = false;
    for (uint8_t i = 0; i < 10; i++) {
        const struct rows_mark mark = {.index = i};
        const struct row_write write = {.table = 1 + i / 4, .key = bytes_of(&i, 1)};
        assert_int_equal(rows.flush(rows.self, 0, &mark, &write, 1, NULL), PAWL_OK);
    }
    assert_true(rows_map_damage(map, which, is_lost));
    for (uint64_t i = 0; error == PAWL_OK && !is_over; i++) {
        error = rows.scrub(rows.self, 0, i == 0, 1, &is_over, diag);
        assert_int_equal(put(map, 100 + i), PAWL_OK);
    }
    rows_map_free(map);
    return error;
}

static void test_rows_map_scrub_finds_every_row_that_is_lost_or_changed(void **state)
{
    (void)state;
    for (uint64_t which = 0; which < 10; which++) {
        struct pawl_diag diag = {0};
        assert_int_equal(scrub_damaged(which, true, &diag), PAWL_E_CORRUPT);
        assert_non_null(strstr(diag.text, "rows, expected"));
        assert_int_equal(scrub_damaged(which, false, &diag), PAWL_E_CORRUPT);
        assert_non_null(strstr(diag.text, "checksum mismatch"));
    }
}

static void test_rows_map_clone_goes_its_own_way(void **state)
{
    (void)state;
    struct rows_map *map = map_new();
    assert_int_equal(put(map, 1), PAWL_OK);
    struct rows_map *clone = rows_map_clone(map);
    assert_non_null(clone);
    assert_int_equal(put(map, 2), PAWL_OK);
    assert_int_equal(mark_index(clone), 1);
    assert_int_equal(put(clone, 5), PAWL_OK);
    rows_map_free(map);
    assert_int_equal(mark_index(clone), 5);
    rows_map_free(clone);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rows_map_faults_befall_one_flush),
        cmocka_unit_test(test_rows_map_scrub_finds_every_row_that_is_lost_or_changed),
        cmocka_unit_test(test_rows_map_clone_goes_its_own_way),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
