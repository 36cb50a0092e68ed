/* How long the store's file is, and which of its pages are free. LMDB leaves pages that it took and
 * gave back unwritten, also the last ones. */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/store/lmdb/lmdb_store.h"
#include "runtime/disk/lmdb_inspect.h"

enum { META_PAGES = 2 };
enum { FREE_PAGES = 0, NAMES = 1 }; /* LMDB's own tables */

/* For every page that is in use. */
static uint64_t bytes_needed(const struct rows_lmdb *store)
{
    MDB_envinfo info;
    MDB_stat stat;
    mdb_env_info(store->env, &info);
    mdb_env_stat(store->env, &stat);
    return ((uint64_t)info.me_last_pgno + 1) * stat.ms_psize;
}

static uint64_t bytes_there(const struct rows_lmdb *store)
{
    mdb_filehandle_t file;
    struct stat stat;
    bool is_known = mdb_env_get_fd(store->env, &file) == 0 && fstat(file, &stat) == 0;
    return is_known ? (uint64_t)stat.st_size : 0;
}

static enum pawl_error file_check(int file, struct pawl_diag *diag)
{
    switch (lmdb_inspect(file)) {
    case LMDB_COMPLETE:
        return PAWL_OK;
    case LMDB_TRUNCATED:
        return diag_fail(diag, PAWL_E_CORRUPT, "the store: the file is truncated");
    case LMDB_BAD_HEADER:
    case LMDB_UNREADABLE:
        break;
    }
    return lmdb_damaged("the file header", diag);
}

enum pawl_error lmdb_file_check(const char *path, struct pawl_diag *diag)
{
    char name[4096];
    snprintf(name, sizeof name, "%s/data.mdb", path);
    const int file = open(name, O_RDONLY | O_CLOEXEC);
    if (file < 0) /* there is none yet, or LMDB says what is wrong */
        return PAWL_OK;
    const enum pawl_error error = file_check(file, diag);
    close(file);
    return error;
}

/* How many follow, and their numbers from the highest down. There may be room behind them. */
static bool are_pages_sound(MDB_val list, size_t last_page)
{
    const uint8_t *at = list.mv_data;
    size_t count, page, above = last_page + 1;
    if (list.mv_size < sizeof count || list.mv_size / sizeof count > last_page)
        return false;
    memcpy(&count, at, sizeof count);
    if (count >= list.mv_size / sizeof count)
        return false;
    for (size_t i = 1; i <= count; i++, above = page) {
        memcpy(&page, at + i * sizeof page, sizeof page);
        if (page < META_PAGES || page >= above)
            return false;
    }
    return true;
}

static int free_pages_read(MDB_txn *txn, size_t last_page)
{
    MDB_cursor *cursor;
    MDB_val key, list;
    int code = mdb_cursor_open(txn, FREE_PAGES, &cursor);
    if (code != 0)
        return code;
    while ((code = mdb_cursor_get(cursor, &key, &list, MDB_NEXT)) == 0 &&
           are_pages_sound(list, last_page))
        continue;
    mdb_cursor_close(cursor);
    return code == MDB_NOTFOUND ? 0 : code == 0 ? MDB_CORRUPTED : code;
}

enum pawl_error lmdb_file_check_free(const struct rows_lmdb *store, struct pawl_diag *diag)
{
    MDB_envinfo info;
    MDB_txn *txn;
    mdb_env_info(store->env, &info);
    int code = mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn);
    if (code == 0) {
        code = free_pages_read(txn, info.me_last_pgno);
        mdb_txn_abort(txn);
    }
    return code == 0 ? PAWL_OK : lmdb_fail(store, code, "its list of free pages", diag);
}

void lmdb_file_complete(const struct rows_lmdb *store)
{
    mdb_filehandle_t file;
    uint64_t needed = bytes_needed(store);
    if (bytes_there(store) < needed && mdb_env_get_fd(store->env, &file) == 0) {
        int ignored = ftruncate(file, (off_t)needed);
        (void)ignored;
    }
}

static uint64_t pages_of(MDB_txn *txn, MDB_dbi dbi)
{
    MDB_stat stat;
    return mdb_stat(txn, dbi, &stat) == 0
               ? stat.ms_branch_pages + stat.ms_leaf_pages + stat.ms_overflow_pages
               : 0;
}

/* Of all tables, and of LMDB's lists of tables and of free pages. */
static uint64_t pages_used(const struct rows_lmdb *store, MDB_txn *txn)
{
    uint64_t pages = META_PAGES + pages_of(txn, FREE_PAGES) + pages_of(txn, NAMES);
    for (uint32_t partition = 0; partition < store->options.partition_count; partition++)
        for (unsigned table = 0; table < LMDB_TABLE_COUNT; table++)
            pages += pages_of(txn, store->tables[partition][table]);
    return pages + pages_of(txn, store->states);
}

void rows_lmdb_measure(struct rows_lmdb *store, struct rows_size *size_out)
{
    MDB_txn *txn;
    MDB_stat stat;
    *size_out = (struct rows_size){.file_bytes = 0};
    pthread_rwlock_rdlock(&store->map_lock);
    if (mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn) == 0) {
        mdb_env_stat(store->env, &stat);
        size_out->used_bytes = pages_used(store, txn) * stat.ms_psize;
        size_out->file_bytes = bytes_there(store);
        mdb_txn_abort(txn);
    }
    pthread_rwlock_unlock(&store->map_lock);
}
