/* Compares lmdb_inspect with LMDB's own list of free pages, for every length of real files. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>
#include <lmdb.h>

#include "runtime/disk/lmdb_inspect.h"
#include "tests/node/store/scratch.h"

enum { FREE_TREE = 0, PAGES_MAX = 16384 };

static struct scratch scratch;
static MDB_env *env;
static MDB_dbi table;
static int fd;
static size_t page_bytes;

static int setup(void **state)
{
    MDB_stat stat;
    (void)state;
    scratch_make(&scratch);
    assert_int_equal(mdb_env_create(&env), 0);
    assert_int_equal(mdb_env_set_mapsize(env, (size_t)1 << 30), 0);
    assert_int_equal(mdb_env_open(env, scratch.path, MDB_NOSYNC | MDB_NOTLS, 0600), 0);
    assert_int_equal(mdb_env_get_fd(env, &fd), 0);
    assert_int_equal(mdb_env_stat(env, &stat), 0);
    page_bytes = stat.ms_psize;
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    mdb_env_close(env);
    scratch_remove(&scratch);
    return 0;
}

static MDB_txn *begin(unsigned flags)
{
    MDB_txn *txn;
    assert_int_equal(mdb_txn_begin(env, NULL, flags, &txn), 0);
    assert_int_equal(mdb_dbi_open(txn, NULL, 0, &table), 0);
    return txn;
}

static void put(MDB_txn *txn, char key, size_t pages)
{
    MDB_val value = {.mv_size = pages * page_bytes + 1};
    assert_int_equal(mdb_put(txn, table, &(MDB_val){1, &key}, &value, MDB_RESERVE), 0);
    memset(value.mv_data, key, value.mv_size);
}

static void commit(char key, size_t pages, int times)
{
    for (int i = 0; i < times; i++) {
        MDB_txn *txn = begin(0);
        put(txn, key, pages);
        assert_int_equal(mdb_txn_commit(txn), 0);
    }
}

static size_t page_count(void)
{
    MDB_envinfo info;
    assert_int_equal(mdb_env_info(env, &info), 0);
    return info.me_last_pgno + 1;
}

/* Returns the number of pages up to the last one that is in use, according to LMDB. */
static size_t needed_count(void)
{
    bool is_free[PAGES_MAX] = {false};
    size_t count = page_count();
    assert_in_range(count, 2, PAGES_MAX);

    MDB_txn *txn = begin(MDB_RDONLY);
    MDB_cursor *cursor;
    assert_int_equal(mdb_cursor_open(txn, FREE_TREE, &cursor), 0);
    for (MDB_val key, list; mdb_cursor_get(cursor, &key, &list, MDB_NEXT) == 0;) {
        size_t length, page;
        memcpy(&length, list.mv_data, sizeof length);
        for (size_t i = 1; i <= length; i++) {
            memcpy(&page, (const char *)list.mv_data + i * sizeof page, sizeof page);
            is_free[page] = true;
        }
    }
    mdb_cursor_close(cursor);
    mdb_txn_abort(txn);

    while (is_free[count - 1])
        count--;
    return count;
}

/* Shortens the file by half a page at a time. */
static void lengths_check(void)
{
    const size_t needed = needed_count() * page_bytes;
    for (size_t bytes = page_count() * page_bytes; bytes > 0; bytes -= page_bytes / 2) {
        assert_int_equal(ftruncate(fd, (off_t)bytes), 0);
        assert_int_equal(lmdb_inspect(fd), bytes >= needed ? LMDB_COMPLETE : LMDB_TRUNCATED);
    }
}

static void a_file_that_lmdb_leaves_short_is_complete(void **state)
{
    (void)state;
    commit('a', 0, 10);

    MDB_txn *txn = begin(0);
    put(txn, 'b', 20);
    put(txn, 'c', 20);
    assert_int_equal(mdb_del(txn, table, &(MDB_val){1, &(char){'b'}}, NULL), 0);
    assert_int_equal(mdb_del(txn, table, &(MDB_val){1, &(char){'c'}}, NULL), 0);
    assert_int_equal(mdb_txn_commit(txn), 0);

    assert_true((size_t)lseek(fd, 0, SEEK_END) < page_count() * page_bytes);
    assert_int_equal(lmdb_inspect(fd), LMDB_COMPLETE);
    lengths_check();
}

static void free_pages_do_not_make_up_for_a_lost_one(void **state)
{
    (void)state;
    commit('a', 50, 1);
    commit('b', 5, 1);
    commit('a', 0, 10);
    lengths_check();
}

static void a_tree_with_branches_and_overflow_pages_is_read(void **state)
{
    MDB_stat tree;
    (void)state;

    /* A reader prevents the reuse of pages, so each commit adds a list. */
    MDB_txn *reader = begin(MDB_RDONLY);
    commit('a', 0, (int)(page_bytes / 40));
    commit('b', page_bytes / 12, 1);
    commit('b', 0, 10);
    mdb_txn_abort(reader);
    commit('a', 0, 3);

    reader = begin(MDB_RDONLY);
    assert_int_equal(mdb_stat(reader, FREE_TREE, &tree), 0);
    mdb_txn_abort(reader);
    assert_true(tree.ms_branch_pages > 0 && tree.ms_overflow_pages > 0);
    assert_true(needed_count() < page_count());
    lengths_check();
}

static void other_errors_are_not_truncation(void **state)
{
    char path[128];
    (void)state;
    scratch_file(&scratch, "data.mdb", path);
    const int unreadable = open(path, O_WRONLY | O_CLOEXEC);
    assert_int_equal(lmdb_inspect(unreadable), LMDB_UNREADABLE);
    close(unreadable);

    enum { VERSION_OFFSET = 20 };
    assert_int_equal(pwrite(fd, "\x07", 1, VERSION_OFFSET), 1);
    assert_int_equal(lmdb_inspect(fd), LMDB_BAD_HEADER);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_file_that_lmdb_leaves_short_is_complete, setup, teardown),
        cmocka_unit_test_setup_teardown(free_pages_do_not_make_up_for_a_lost_one, setup, teardown),
        cmocka_unit_test_setup_teardown(a_tree_with_branches_and_overflow_pages_is_read, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(other_errors_are_not_truncation, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
