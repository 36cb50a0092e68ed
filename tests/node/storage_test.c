/* The start-up of a real node, killed at every call by which it changes its directory: whatever it
 * had lost, no later start gives its vote back; and who has lost nothing withholds nothing. */
#include <fcntl.h>
#include <ftw.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/offline/at_rest.h"
#include "node/storage/filled.h"
#include "node/storage/storage.h"
#include "node/store/rows_sum.h"
#include "tests/node/killed.h"

enum { CALLS_MAX = 400 };

/* ---- a node ---- */

static char directory[64];

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status, (void)kind, (void)place;
    return remove(path);
}

static void lose(const char *name)
{
    char path[128];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    (void)nftw(path, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

static int setup(void **state)
{
    (void)state;
    snprintf(directory, sizeof directory, "/tmp/pawl-storage-XXXXXX");
    return mkdtemp(directory) != NULL ? 0 : -1;
}

static int teardown(void **state)
{
    (void)state;
    lose("");
    return 0;
}

static const uint8_t key[32];

/* One of the members with which a cluster began, as all have written down. */
static void write_identity_of(size_t member_count)
{
    struct identity identity = {
        .data = {{1}}, .cluster = {{2}}, .node = 1, .member_count = member_count};
    struct data_dir dir;
    for (size_t i = 0; i < member_count; i++)
        identity.members[i] = (struct msg_member){.node = i + 1,
                                                  .peer_address = BYTES_LITERAL("127.0.0.1:1"),
                                                  .key = bytes_of(key, sizeof key)};
    assert_int_equal(data_dir_open(directory, &dir, NULL), PAWL_OK);
    assert_int_equal(identity_write(&dir, &identity, NULL), PAWL_OK);
    data_dir_close(&dir);
}

static void write_identity(void)
{
    write_identity_of(3);
}

static struct replica_restored last_restored; /* without what its arena held */

/* One start. What it comes to: an error, or whether the vote is withheld. */
static enum pawl_error start(bool *is_withheld_out)
{
    struct data_dir dir;
    struct identity identity;
    struct arena arena = {0};
    struct replica_restored restored;
    TRY(data_dir_open(directory, &dir, NULL));
    TRY(identity_read(&dir, &arena, &identity, NULL));
    struct storage storage = {.path = directory, .dir = &dir, .identity = &identity};
    const enum pawl_error error = storage_open(&storage, &arena, &restored, NULL);
    *is_withheld_out = error == PAWL_OK && restored.is_vote_withheld;
    if (error == PAWL_OK)
        last_restored = restored;
    storage_close(&storage);
    arena_done(&arena);
    data_dir_close(&dir);
    return error;
}

static bool start_well(void)
{
    bool is_withheld;
    return start(&is_withheld) == PAWL_OK;
}

/* has_begun: a first start has come to its end before anything is lost. */
static void kill_everywhere(const char *const lost[], bool has_begun)
{
    int calls = 0;
    for (bool was_killed = true; was_killed; calls++) {
        bool is_withheld = false;
        assert_true(calls < CALLS_MAX);
        lose("log"), lose("store"), lose("begun"), lose("identity.json");
        write_identity();
        if (has_begun)
            assert_int_equal(start(&is_withheld), PAWL_OK);
        assert_false(is_withheld);
        for (size_t i = 0; lost[i] != NULL; i++)
            lose(lost[i]);
        was_killed = killed_at(calls, start_well);
        assert_int_equal(start(&is_withheld), PAWL_OK);
        if (is_withheld != has_begun)
            fail_msg("killed at call %d, it %s", calls,
                     is_withheld ? "withholds its vote for nothing" : "votes with an empty log");
    }
    assert_true(calls > 5);
}

static void test_storage_of_a_new_member_killed_anywhere_has_lost_nothing(void **state)
{
    static const char *const nothing[] = {NULL};
    (void)state;
    kill_everywhere(nothing, false);
}

static void test_storage_without_its_log_killed_anywhere_never_votes(void **state)
{
    static const char *const all[] = {"log", "store", "begun", NULL};
    (void)state;
    kill_everywhere(all, true);
    kill_everywhere((const char *const[]){"log", NULL}, true);
    kill_everywhere((const char *const[]){"log", "store", NULL}, true);
}

enum { FILLED_INDEX = 100, FILLED_TERM = 9 };

/* As after a walk. */
static void fill(void)
{
    struct data_dir dir;
    struct rows_lmdb *store;
    assert_int_equal(data_dir_open(directory, &dir, NULL), PAWL_OK);
    const struct filled_place place = {
        .dir = &dir, .path = directory, .sum_key = rows_sum_key_of((struct id128){{2}})};
    const struct rows_mark mark = {.index = FILLED_INDEX, .term = FILLED_TERM};
    assert_int_equal(filling_open(&place, &store, NULL), PAWL_OK);
    const struct rows_port rows = rows_lmdb_port(store);
    assert_int_equal(rows.flush(rows.self, 0, &mark, NULL, 0, NULL), PAWL_OK);
    rows_lmdb_close(store);
    assert_int_equal(filling_done(&place, NULL), PAWL_OK);
    data_dir_close(&dir);
}

/* lost: what else the node has lost; NULL: nothing. */
static void take_filled_everywhere(const char *lost, bool has_begun)
{
    int calls = 0;
    for (bool was_killed = true; was_killed; calls++) {
        bool is_withheld = false;
        assert_true(calls < CALLS_MAX);
        lose("log"), lose("store"), lose("begun"), lose("identity.json");
        write_identity();
        if (has_begun)
            assert_int_equal(start(&is_withheld), PAWL_OK);
        if (lost != NULL)
            lose(lost);
        fill();
        was_killed = killed_at(calls, start_well);
        for (int again = 0; again < 2; again++) {
            assert_int_equal(start(&is_withheld), PAWL_OK);
            assert_int_equal(is_withheld, lost != NULL);
            assert_int_equal(last_restored.mark.index, FILLED_INDEX);
            assert_int_equal(last_restored.log.base_index, FILLED_INDEX);
            assert_int_equal(last_restored.log.base_term, FILLED_TERM);
            assert_true(last_restored.log.term >= FILLED_TERM);
        }
    }
    assert_true(calls > 5);
}

static void test_storage_takes_a_filled_store_wherever_it_is_killed(void **state)
{
    (void)state;
    take_filled_everywhere(NULL, false);
    take_filled_everywhere(NULL, true);
}

static void test_storage_without_its_log_never_votes_for_a_filled_store(void **state)
{
    (void)state;
    take_filled_everywhere("log", true);
}

/* ---- a store that is lost, beside a log that begins late ---- */

static void begin_late(size_t member_count)
{
    bool is_withheld;
    lose("log"), lose("store"), lose("begun"), lose("identity.json");
    write_identity_of(member_count);
    fill();
    assert_int_equal(start(&is_withheld), PAWL_OK);
    assert_false(is_withheld);
}

static void move(const char *from, const char *to)
{
    char paths[2][128];
    snprintf(paths[0], sizeof paths[0], "%s/%s", directory, from);
    snprintf(paths[1], sizeof paths[1], "%s/%s", directory, to);
    assert_int_equal(rename(paths[0], paths[1]), 0);
}

static void test_storage_without_its_store_goes_on_with_its_log_wherever_it_is_killed(void **state)
{
    int calls = 0;
    (void)state;
    for (bool was_killed = true; was_killed; calls++) {
        bool is_withheld;
        begin_late(3);
        move("begun", "store/data.mdb"); /* no store, and the mark is made again */
        was_killed = killed_at(calls, start_well);
        for (int again = 0; again < 2; again++) {
            assert_int_equal(start(&is_withheld), PAWL_OK);
            assert_true(is_withheld && last_restored.is_store_lost);
            assert_int_equal(last_restored.log.base_index, FILLED_INDEX);
            assert_int_equal(last_restored.log.term, FILLED_TERM);
        }
        fill();
        assert_int_equal(start(&is_withheld), PAWL_OK);
        assert_true(is_withheld && !last_restored.is_store_lost);
    }
}

static void test_storage_of_the_only_member_without_its_store_is_refused_and_untouched(void **state)
{
    bool is_withheld;
    (void)state;
    begin_late(1);
    move("store", "aside");
    assert_int_equal(start(&is_withheld), PAWL_E_CORRUPT);
    lose("store");
    move("aside", "store");
    assert_int_equal(start(&is_withheld), PAWL_OK);
    assert_false(is_withheld);
}

/* ---- damaged segments ---- */

enum { DAMAGE_BYTES = 1024, SMALL_SEGMENT_BYTES = 8192 };

/* Replaces the log with one of three segments. Each has one entry that the store does not have. */
static void begin_with_three_segments(size_t member_count)
{
    char folder[128];
    struct disk_posix *disk;
    begin_late(member_count);
    lose("log");
    snprintf(folder, sizeof folder, "%s/log", directory);
    assert_int_equal(mkdir(folder, 0700), 0);
    assert_int_equal(disk_posix_open(folder, &disk, NULL), PAWL_OK);

    const struct wal_options options = {.disk = disk_posix_port(disk),
                                        .cluster = {{2}},
                                        .node = 1,
                                        .salt = 1,
                                        .segment_bytes = SMALL_SEGMENT_BYTES};
    const struct wal_record state = {.kind = WAL_HARD_STATE, .term = FILLED_TERM};
    struct wal_record record = {
        .kind = WAL_START,
        .entry = {.index = FILLED_INDEX, .term = FILLED_TERM, .kind = RAFT_ENTRY_NOOP}};
    struct arena arena = {0};
    struct wal_recovery recovery;
    struct wal *wal;
    assert_int_equal(wal_open(&options, &arena, &recovery, &wal, NULL), PAWL_OK);
    assert_int_equal(wal_append(wal, &record), PAWL_OK);

    record.kind = WAL_ENTRY;
    for (int segment = 0; segment < 3; segment++) {
        record.entry.index++;
        assert_int_equal(wal_append(wal, &record), PAWL_OK);
        for (int i = 0; i < 100; i++) /* more than half a segment */
            assert_int_equal(wal_append(wal, &state), PAWL_OK);
        assert_int_equal(wal_sync(wal, NULL), PAWL_OK);
    }

    wal_close(wal);
    disk_posix_close(disk);
    arena_done(&arena);
}

/* Exchanges `content` with a part of a segment. */
static void segment_swap(unsigned segment, off_t offset, uint8_t content[DAMAGE_BYTES])
{
    char path[128];
    uint8_t before[DAMAGE_BYTES];
    snprintf(path, sizeof path, "%s/log/segment-%020u", directory, segment);
    const int fd = open(path, O_RDWR);
    assert_int_equal(pread(fd, before, DAMAGE_BYTES, offset), DAMAGE_BYTES);
    assert_int_equal(pwrite(fd, content, DAMAGE_BYTES, offset), DAMAGE_BYTES);
    close(fd);
    memcpy(content, before, DAMAGE_BYTES);
}

/* Returns the entry from which `pawl offline recover` would continue. */
static uint64_t recoverable_index(void)
{
    struct data_dir dir;
    struct at_rest node = {.path = directory, .dir = &dir};
    assert_int_equal(data_dir_open_there(directory, &dir, NULL), PAWL_OK);
    assert_int_equal(at_rest_open(&node, NULL), PAWL_OK);

    const uint64_t index = node.rows.mark.index;
    at_rest_close(&node);
    data_dir_close(&dir);
    return index;
}

static void test_storage_of_the_only_member_keeps_a_damaged_log_as_it_is(void **state)
{
    bool is_withheld;
    (void)state;
    begin_with_three_segments(1);

    /* The header, and then the first records, of each segment in turn. */
    for (unsigned i = 0; i < 6; i++) {
        uint8_t content[DAMAGE_BYTES] = {0};
        segment_swap(i % 3 + 1, i / 3 * DAMAGE_BYTES, content);
        assert_int_equal(start(&is_withheld), PAWL_E_CORRUPT);
        assert_in_range(recoverable_index(), FILLED_INDEX, FILLED_INDEX + 2);

        segment_swap(i % 3 + 1, i / 3 * DAMAGE_BYTES, content);
        assert_int_equal(start(&is_withheld), PAWL_OK);
        assert_false(is_withheld);
        assert_int_equal(last_restored.log.last_index, FILLED_INDEX + 3);
    }
}

static void test_storage_of_a_member_continues_before_a_headless_segment(void **state)
{
    (void)state;
    for (unsigned segment = 1; segment <= 3; segment++) {
        begin_with_three_segments(3);
        segment_swap(segment, 0, (uint8_t[DAMAGE_BYTES]){0});

        for (int again = 0; again < 2; again++) {
            bool is_withheld;
            assert_int_equal(start(&is_withheld), PAWL_OK);
            assert_true(is_withheld && !last_restored.is_store_lost);
            assert_int_equal(last_restored.log.last_index, FILLED_INDEX + segment - 1);
        }
    }
}

static void test_storage_notices_that_its_newest_segment_is_deleted(void **state)
{
    char path[128], moved[128];
    bool is_withheld;
    (void)state;
    snprintf(path, sizeof path, "%s/log/segment-%020u", directory, 3);
    snprintf(moved, sizeof moved, "%s/moved", directory);

    /* The only member changes nothing, so it is enough to put the file back. */
    begin_with_three_segments(1);
    assert_int_equal(rename(path, moved), 0);
    assert_int_equal(start(&is_withheld), PAWL_E_CORRUPT);
    assert_int_equal(recoverable_index(), FILLED_INDEX + 2);
    assert_int_equal(rename(moved, path), 0);
    assert_int_equal(start(&is_withheld), PAWL_OK);
    assert_false(is_withheld);
    assert_int_equal(last_restored.log.last_index, FILLED_INDEX + 3);

    begin_with_three_segments(3);
    assert_int_equal(unlink(path), 0);
    for (int again = 0; again < 2; again++) {
        assert_int_equal(start(&is_withheld), PAWL_OK);
        assert_true(is_withheld);
        assert_int_equal(last_restored.log.last_index, FILLED_INDEX + 2);
    }
}

static void test_storage_loses_nothing_with_an_old_segment_that_the_store_covers(void **state)
{
    char folder[128];
    struct rows_lmdb *store;
    (void)state;
    begin_with_three_segments(1);
    snprintf(folder, sizeof folder, "%s/store", directory);

    const struct rows_lmdb_options options = {
        .path = folder, .partition_count = 1, .sum_key = rows_sum_key_of((struct id128){{2}})};
    const struct rows_mark mark = {.index = FILLED_INDEX + 1, .term = FILLED_TERM};
    assert_int_equal(rows_lmdb_open(&options, &store, NULL), PAWL_OK);
    assert_int_equal(rows_lmdb_port(store).flush(store, 0, &mark, NULL, 0, NULL), PAWL_OK);
    rows_lmdb_close(store);

    bool is_withheld;
    segment_swap(1, 0, (uint8_t[DAMAGE_BYTES]){0});
    assert_int_equal(start(&is_withheld), PAWL_OK);
    assert_false(is_withheld);
    assert_int_equal(last_restored.log.last_index, FILLED_INDEX + 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_storage_of_a_new_member_killed_anywhere_has_lost_nothing, setup, teardown),
        cmocka_unit_test_setup_teardown(test_storage_without_its_log_killed_anywhere_never_votes,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_storage_takes_a_filled_store_wherever_it_is_killed,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_storage_without_its_log_never_votes_for_a_filled_store,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(
            test_storage_without_its_store_goes_on_with_its_log_wherever_it_is_killed, setup,
            teardown),
        cmocka_unit_test_setup_teardown(
            test_storage_of_the_only_member_without_its_store_is_refused_and_untouched, setup,
            teardown),
        cmocka_unit_test_setup_teardown(
            test_storage_of_the_only_member_keeps_a_damaged_log_as_it_is, setup, teardown),
        cmocka_unit_test_setup_teardown(
            test_storage_of_a_member_continues_before_a_headless_segment, setup, teardown),
        cmocka_unit_test_setup_teardown(test_storage_notices_that_its_newest_segment_is_deleted,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(
            test_storage_loses_nothing_with_an_old_segment_that_the_store_covers, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
