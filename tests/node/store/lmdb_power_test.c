/* What a flush has returned for survives a power cut that loses everything that was not synced. The
 * calls by which LMDB writes and syncs are watched: beside the file stands what a disk surely has
 * of it. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/store/lmdb/rows_lmdb.h"
#include "node/store/rows_sum.h"
#include "tests/node/store/scratch.h"
#include "tests/sim/world/random.h"

static const struct rows_sum_key sum_key = {"of one cluster"};

/* The file that is watched, and what of it is durable. */
static struct {
    bool is_wanted; /* the next file that is written to */
    ino_t inode;    /* 0: none */
    uint8_t *bytes;
    size_t size;
    bool has_name; /* its directory was synced since it was made */
} durable;

static bool is_watched(int file)
{
    struct stat status;
    if (fstat(file, &status) != 0)
        return false;
    if (durable.is_wanted)
        durable.inode = status.st_ino;
    durable.is_wanted = false;
    return durable.inode != 0 && status.st_ino == durable.inode;
}

static void durable_grow(size_t size)
{
    if (size <= durable.size)
        return;
    durable.bytes = realloc(durable.bytes, size);
    assert_non_null(durable.bytes);
    memset(durable.bytes + durable.size, 0, size - durable.size);
    durable.size = size;
}

/* All that was written to the file is durable. */
static void durable_sync(int file)
{
    struct stat status;
    if (!is_watched(file) || fstat(file, &status) != 0)
        return;
    durable_grow((size_t)status.st_size);
    durable.size = (size_t)status.st_size;
    for (size_t at = 0; at < durable.size;) {
        const ssize_t got = pread(file, durable.bytes + at, durable.size - at, (off_t)at);
        assert_true(got > 0);
        at += (size_t)got;
    }
}

int fdatasync(int file)
{
    durable_sync(file);
    return 0;
}

int fsync(int file)
{
    struct stat status;
    assert_int_equal(fstat(file, &status), 0);
    if (S_ISDIR(status.st_mode))
        durable.has_name = true;
    durable_sync(file);
    return 0;
}

ssize_t pwrite(int file, const void *data, size_t size, off_t offset)
{
    const ssize_t put = syscall(SYS_pwrite64, file, data, size, offset);
    if (put > 0 && is_watched(file) && (fcntl(file, F_GETFL) & O_DSYNC) != 0) {
        durable_grow((size_t)offset + (size_t)put);
        memcpy(durable.bytes + offset, data, (size_t)put);
    }
    return put;
}

static struct rows_lmdb *store_open(const struct scratch *scratch)
{
    const struct rows_lmdb_options options = {
        .path = scratch->path, .partition_count = 1, .sum_key = sum_key};
    struct pawl_diag diag = {.text = ""};
    struct rows_lmdb *store = NULL;
    if (rows_lmdb_open(&options, &store, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    return store;
}

/* Rows of all sizes, new ones, other values, deletions. */
static void flush_some(struct rows_lmdb *store, struct random *random, uint64_t index)
{
    enum { ROWS = 60, KEYS = 2000, VALUE_BYTES_MAX = 20000 };
    static uint8_t value[VALUE_BYTES_MAX];
    uint8_t keys[ROWS][8];
    struct row_write writes[ROWS];
    const struct rows_port rows = rows_lmdb_port(store);
    const struct rows_mark mark = {.index = index, .term = 1};
    uint64_t key = random_below(random, KEYS);
    memset(value, (int)index, sizeof value);
    for (size_t i = 0; i < ROWS; i++) {
        be64_put(keys[i], key);
        writes[i] = (struct row_write){.table = TABLE_VALUE,
                                       .key = bytes_of(keys[i], 8),
                                       .is_deleted = random_chance(random, 400000)};
        if (!writes[i].is_deleted)
            writes[i].value = bytes_of(
                value, random_below(random, random_chance(random, 100000) ? VALUE_BYTES_MAX : 300));
        key += random_between(random, 1, 3);
    }
    assert_int_equal(rows.flush(rows.self, 0, &mark, writes, ROWS, NULL), PAWL_OK);
}

/* What a disk that lost its power now has is the store as of the last flush. */
static void expect_after_power_cut(uint64_t index)
{
    struct scratch scratch;
    char path[128];
    struct rows_sum kept[TABLE_COUNT], counted[TABLE_COUNT];
    struct rows_snapshot *snapshot;
    assert_true(durable.has_name);
    scratch_make(&scratch);
    scratch_file(&scratch, "data.mdb", path);
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    assert_int_equal(fwrite(durable.bytes, 1, durable.size, file), durable.size);
    assert_int_equal(fclose(file), 0);
    struct rows_lmdb *store = store_open(&scratch);
    const struct rows_port rows = rows_lmdb_port(store);
    assert_int_equal(rows.snapshot_open(rows.self, 0, &snapshot), PAWL_OK);
    assert_int_equal(rows.sums(rows.self, snapshot, kept), PAWL_OK);
    assert_int_equal(rows.snapshot_mark(rows.self, snapshot).index, index);
    assert_int_equal(rows_sums_count(&rows, snapshot, 0, &sum_key, counted), PAWL_OK);
    rows.snapshot_close(rows.self, snapshot);
    for (size_t i = 0; i < TABLE_COUNT; i++)
        assert_true(rows_sum_equal(&kept[i], &counted[i]));
    rows_lmdb_close(store);
    scratch_remove(&scratch);
}

static void test_rows_lmdb_flush_that_returned_survives_a_power_cut(void **state)
{
    enum { SEEDS = 3, FLUSHES = 80 };
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct scratch scratch;
        struct random random;
        random_seed(&random, seed);
        scratch_make(&scratch);
        durable.size = 0;
        durable.is_wanted = true;
        durable.has_name = false;
        struct rows_lmdb *store = store_open(&scratch);
        expect_after_power_cut(0);
        for (uint64_t index = 1; index <= FLUSHES; index++) {
            flush_some(store, &random, index);
            expect_after_power_cut(index);
        }
        rows_lmdb_close(store);
        scratch_remove(&scratch);
        durable.inode = 0;
    }
    free(durable.bytes);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rows_lmdb_flush_that_returned_survives_a_power_cut),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
