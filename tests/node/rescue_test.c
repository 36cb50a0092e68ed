/* A new cluster is made of what a stopped node has, killed at every call by which the directory
 * changes: the old node is whole until the takeover begins, and after that the same again finishes
 * it. */
#include <ftw.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/offline/at_rest.h"
#include "node/offline/rescue.h"
#include "node/storage/storage.h"
#include "node/storage/system.h"
#include "node/storage/takeover.h"
#include "tests/node/killed.h"

enum { LAST_INDEX = 6, FLUSHED_INDEX = 2, TERM = 3 };

static char directory[64];
static const struct id128 old_cluster = {{2}};

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status, (void)kind, (void)place;
    return remove(path);
}

static int setup(void **state)
{
    (void)state;
    /* In memory, if there is such a place: hundreds of nodes are made, and each syncs its log. */
    snprintf(directory, sizeof directory, "%s/pawl-rescue-XXXXXX",
             access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp");
    return system_begin(NULL) == PAWL_OK && mkdtemp(directory) != NULL ? 0 : -1;
}

static int teardown(void **state)
{
    (void)state;
    (void)nftw(directory, remove_one, 8, FTW_DEPTH | FTW_PHYS);
    return 0;
}

/* ---- a node that has worked ---- */

static struct row_write write_of(uint64_t index, uint8_t key[8])
{
    be64_put(key, index);
    return (struct row_write){
        .table = TABLE_META, .key = bytes_of(key, 8), .value = BYTES_LITERAL("row")};
}

static void append_entries(struct wal *wal)
{
    const struct wal_record state = {.kind = WAL_HARD_STATE, .term = TERM + 1};
    assert_int_equal(wal_append(wal, &state), PAWL_OK);
    for (uint64_t index = 1; index <= LAST_INDEX; index++) {
        uint8_t key[8];
        struct row_write write = write_of(index, key);
        struct buffer payload = {0};
        entry_encode(&(struct entry){.clock_us = index, .writes = &write, .write_count = 1},
                     &payload);
        const struct wal_record record = {.kind = WAL_ENTRY,
                                          .entry = {.index = index,
                                                    .term = TERM,
                                                    .kind = RAFT_ENTRY_COMMAND,
                                                    .payload = buffer_bytes(&payload)}};
        assert_int_equal(wal_append(wal, &record), PAWL_OK);
        buffer_done(&payload);
    }
    assert_int_equal(wal_sync(wal, NULL), PAWL_OK);
}

static void flush_some(struct rows_lmdb *store)
{
    const struct rows_port rows = rows_lmdb_port(store);
    const struct rows_mark mark = {.index = FLUSHED_INDEX, .term = TERM};
    uint8_t keys[FLUSHED_INDEX][8];
    struct row_write writes[FLUSHED_INDEX];
    for (uint64_t i = 0; i < FLUSHED_INDEX; i++)
        writes[i] = write_of(i + 1, keys[i]);
    assert_int_equal(rows.flush(rows.self, 0, &mark, writes, FLUSHED_INDEX, NULL), PAWL_OK);
}

static const uint8_t node_key[32];

/* One of three, the others are gone. */
static void make_node(void)
{
    struct identity identity = {
        .data = {{1}}, .cluster = old_cluster, .node = 1, .member_count = 3};
    struct arena arena = {0};
    struct replica_restored restored;
    struct data_dir dir;
    (void)nftw(directory, remove_one, 8, FTW_DEPTH | FTW_PHYS);
    for (size_t i = 0; i < 3; i++)
        identity.members[i] = (struct msg_member){.node = i + 1,
                                                  .name = BYTES_LITERAL("n"),
                                                  .peer_address = BYTES_LITERAL("127.0.0.1:1"),
                                                  .key = bytes_of(node_key, sizeof node_key)};
    assert_int_equal(data_dir_open(directory, &dir, NULL), PAWL_OK);
    assert_int_equal(identity_write(&dir, &identity, NULL), PAWL_OK);
    struct storage storage = {.path = directory, .dir = &dir, .identity = &identity};
    assert_int_equal(storage_open(&storage, &arena, &restored, NULL), PAWL_OK);
    append_entries(storage.wal);
    flush_some(storage.store);
    storage_close(&storage);
    arena_done(&arena);
    data_dir_close(&dir);
}

/* ---- what is in the directory ---- */

static void check_rows(struct at_rest *node)
{
    const struct rows_port rows = rows_ahead_port(&node->rows);
    struct rows_snapshot *snapshot;
    assert_int_equal(rows.snapshot_open(rows.self, 0, &snapshot), PAWL_OK);
    for (uint64_t index = 1; index <= LAST_INDEX; index++) {
        uint8_t key[8];
        struct bytes value;
        be64_put(key, index);
        assert_int_equal(
            rows.get(rows.self, snapshot, TABLE_META, bytes_of(key, sizeof key), &value), PAWL_OK);
        assert_true(bytes_equal(value, BYTES_LITERAL("row")));
    }
    rows.snapshot_close(rows.self, snapshot);
}

/* The node there is whole; whether it is still the old one. */
static bool is_old(void)
{
    struct data_dir dir;
    struct at_rest node = {.path = directory, .dir = &dir};
    assert_int_equal(data_dir_open_there(directory, &dir, NULL), PAWL_OK);
    assert_int_equal(at_rest_open(&node, NULL), PAWL_OK);
    const bool is_the_old = id128_equal(node.identity.cluster, old_cluster);
    assert_int_equal(node.rows.mark.index, LAST_INDEX);
    assert_false(node.restored.is_vote_withheld);
    assert_int_equal(node.configuration.member_count, is_the_old ? 3 : 1);
    if (!is_the_old) {
        assert_true(id128_equal(node.restored.former_clusters[0], old_cluster));
        assert_true(node.restored.log.term > TERM + 1);
    }
    check_rows(&node);
    at_rest_close(&node);
    data_dir_close(&dir);
    return is_the_old;
}

static bool is_between(void)
{
    struct data_dir dir;
    assert_int_equal(data_dir_open_there(directory, &dir, NULL), PAWL_OK);
    const bool has_begun = takeover_has_begun(&dir);
    data_dir_close(&dir);
    return has_begun;
}

static enum pawl_error recover(const char *abandoned)
{
    const struct daemon_options daemon = {.data_path = directory};
    const struct offline_options options = {.daemon = &daemon, .abandoned = abandoned};
    struct buffer answer = {0};
    struct pawl_diag diag = {0};
    const enum pawl_error error = rescue_recover(&options, &answer, &diag);
    if (error != PAWL_OK)
        print_message("%s\n", diag.text);
    buffer_done(&answer);
    return error;
}

static bool recover_well(void)
{
    char cluster[37];
    id128_format(old_cluster, cluster);
    return recover(cluster) == PAWL_OK;
}

/* ---- */

/* All calls of the takeover, and some of the many that fill the new node. */
static void test_recover_killed_anywhere_is_finished_by_the_same_again(void **state)
{
    enum { TAKEOVER_CALLS = 36, STEP = 9 };
    int old_count = 0, between_count = 0;
    (void)state;
    make_node();
    const int count = calls_of(recover_well);
    for (int calls = 0; calls < count; calls += calls < count - TAKEOVER_CALLS ? STEP : 1) {
        make_node();
        assert_true(killed_at(calls, recover_well));
        if (is_between())
            between_count++;
        else
            old_count += is_old();
        assert_true(recover_well());
        assert_false(is_between());
        assert_false(is_old());
    }
    print_message("%d calls, %d left the old node, %d neither\n", count, old_count, between_count);
    assert_true(old_count > 0);
    assert_true(between_count > 0);
}

static void test_recover_without_a_name_changes_nothing(void **state)
{
    (void)state;
    make_node();
    assert_int_equal(recover(NULL), PAWL_E_INVALID);
    assert_int_equal(recover("no id"), PAWL_E_INVALID);
    assert_int_equal(recover("00000000-0000-0000-0000-000000000001"), PAWL_E_CONFLICT);
    assert_true(is_old());
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_recover_killed_anywhere_is_finished_by_the_same_again,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_recover_without_a_name_changes_nothing, setup,
                                        teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
