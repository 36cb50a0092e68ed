/* The start-up of a real node, killed at every call by which it changes its directory: whatever it
 * had lost, no later start gives its vote back; and who has lost nothing withholds nothing. */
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
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
