#include "node/store/lmdb/rows_lmdb.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/store/lmdb/lmdb_store.h"

/* One that only reads has no tables that are newer than the store. */
static int table_open(const struct rows_lmdb *store, MDB_txn *txn, const char *name, MDB_dbi *out)
{
    if (!store->options.is_read_only)
        return mdb_dbi_open(txn, name, MDB_CREATE, out);
    *out = LMDB_NO_TABLE;
    const int code = mdb_dbi_open(txn, name, 0, out);
    return code == MDB_NOTFOUND ? 0 : code;
}

static enum pawl_error tables_open(struct rows_lmdb *store, MDB_txn *txn, struct pawl_diag *diag)
{
    int code = table_open(store, txn, "states", &store->states);
    if (code == 0 && store->states == LMDB_NO_TABLE)
        return lmdb_damaged("its list of tables", diag);
    for (uint32_t partition = 0; partition < store->options.partition_count; partition++) {
        for (unsigned table = 0; code == 0 && table < LMDB_TABLE_COUNT; table++) {
            char name[32];
            if (table == LMDB_PARTS)
                snprintf(name, sizeof name, "%08x.parts", (unsigned)partition);
            else
                snprintf(name, sizeof name, "%08x.%02u", (unsigned)partition, table);
            code = table_open(store, txn, name, &store->tables[partition][table]);
        }
    }
    return code == 0 ? PAWL_OK : lmdb_fail(store, code, "opening the tables", diag);
}

static enum pawl_error content_prepare(struct rows_lmdb *store, struct pawl_diag *diag)
{
    MDB_txn *txn;
    const bool is_read_only = store->options.is_read_only;
    int code = mdb_txn_begin(store->env, NULL, is_read_only ? MDB_RDONLY : 0, &txn);
    if (code != 0)
        return lmdb_fail(store, code, "reading it", diag);
    enum pawl_error error = tables_open(store, txn, diag);
    if (error == PAWL_OK)
        error = lmdb_format_open(store, txn, diag);
    if (error != PAWL_OK) {
        mdb_txn_abort(txn);
        return error;
    }
    code = mdb_txn_commit(txn);
    if (code != 0)
        return lmdb_fail(store, code, "preparing it", diag);
    if (!is_read_only)
        lmdb_file_complete(store);
    return PAWL_OK;
}

static enum pawl_error content_open(struct rows_lmdb *store, struct pawl_diag *diag)
{
    enum pawl_error error;
    if (!store->options.is_read_only)
        TRY(lmdb_file_check_free(store, diag));
    while ((error = content_prepare(store, diag)) == PAWL_E_LIMIT)
        TRY(lmdb_map_grow(store, diag));
    return error;
}

/* The file's name: without it all that is synced into the file would be lost. */
static enum pawl_error directory_sync(const char *path, struct pawl_diag *diag)
{
    const int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool is_synced = directory >= 0 && fsync(directory) == 0;
    const int error = errno;
    if (directory >= 0)
        close(directory);
    return is_synced
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_IO, "the store: syncing %s: %s", path, strerror(error));
}

/* 0: there is none yet. */
static uint64_t file_bytes_at(const char *path)
{
    char name[4096];
    struct stat file;
    snprintf(name, sizeof name, "%s/data.mdb", path);
    return stat(name, &file) == 0 ? (uint64_t)file.st_size : 0;
}

/* LMDB writes into this file through memory, which ends the process where the disk is full. So the
 * room is taken first, where the file system knows how. */
static enum pawl_error lock_file_reserve(const char *path, struct pawl_diag *diag)
{
    enum { LOCK_BYTES = 64 << 10 };
    char name[4096];
    snprintf(name, sizeof name, "%s/lock.mdb", path);
    const int file = open(name, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    const bool is_taken = file >= 0 && fallocate(file, FALLOC_FL_KEEP_SIZE, 0, LOCK_BYTES) == 0;
    const int error = is_taken ? 0 : errno;
    if (file >= 0)
        close(file);
    return error == ENOSPC || error == EDQUOT
               ? diag_fail(diag, PAWL_E_DISK_FULL, "the store: %s: %s", name, strerror(error))
               : PAWL_OK;
}

/* LMDB lets its data file survive an exec. A node that restarts itself to replace its store would
 * keep the space of the deleted file. */
static int close_on_exec(MDB_env *env)
{
    mdb_filehandle_t file;
    const int code = mdb_env_get_fd(env, &file);
    if (code != 0)
        return code;
    return fcntl(file, F_SETFD, FD_CLOEXEC) == 0 ? 0 : errno;
}

static enum pawl_error env_open(struct rows_lmdb *store, const char *path, struct pawl_diag *diag)
{
    const struct rows_lmdb_options *options = &store->options;
    const unsigned database_count = options->partition_count * LMDB_TABLE_COUNT + 1;
    /* MDB_NOMEMINIT would copy freed memory, and with it erased values, into the file. */
    const unsigned flags = MDB_NOTLS | MDB_NORDAHEAD /* lmdb_ahead.c */ |
                           (options->is_read_only ? MDB_RDONLY | MDB_NOLOCK : 0) |
                           (options->is_synced_late ? MDB_NOSYNC : 0);
    const uint64_t map_bytes = lmdb_map_begin(options->map_bytes, file_bytes_at(path));
    TRY(lmdb_file_check(path, diag));
    if (!options->is_read_only)
        TRY(lock_file_reserve(path, diag));
    int code = mdb_env_set_mapsize(store->env, (size_t)map_bytes);
    if (code == 0)
        code = mdb_env_set_maxreaders(store->env, options->readers_max);
    if (code == 0)
        code = mdb_env_set_maxdbs(store->env, database_count);
    if (code == 0)
        code = mdb_env_open(store->env, path, flags, 0600);
    if (code == 0)
        code = close_on_exec(store->env);
    if (code == ENOMEM)
        return diag_fail(diag, PAWL_E_NO_MEMORY,
                         "the store: %s: this process cannot map the %llu MiB of address space "
                         "that the file needs; raise its limit (ulimit -v)",
                         path, (unsigned long long)(map_bytes >> 20));
    if (code != 0) {
        const enum pawl_error error = lmdb_fail(store, code, path, diag);
        return code == EIO && error == PAWL_E_IO ? PAWL_E_CORRUPT : error; /* it cannot be read */
    }
    (void)rows_lmdb_clear_readers(store);
    if (!options->is_read_only)
        TRY(directory_sync(path, diag));
    return content_open(store, diag);
}

/* A map that wants to grow does not wait for ever while snapshots follow each other. */
static void map_lock_init(pthread_rwlock_t *lock)
{
    pthread_rwlockattr_t attributes;
    pthread_rwlockattr_init(&attributes);
    pthread_rwlockattr_setkind_np(&attributes, PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP);
    pthread_rwlock_init(lock, &attributes);
    pthread_rwlockattr_destroy(&attributes);
}

/* The shared library may be newer than the one that pawld was built with. From 0.9.90 on LMDB has
 * another file format, in which a healthy store would look corrupt. */
static enum pawl_error library_check(struct pawl_diag *diag)
{
    int major, minor, patch;
    (void)mdb_version(&major, &minor, &patch);
    if (MDB_VERINT(major, minor, patch) < MDB_VERINT(0, 9, 90))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_VERSION,
                     "LMDB %d.%d.%d is not supported; the store was not opened. Install LMDB 0.9",
                     major, minor, patch);
}

enum pawl_error rows_lmdb_open(const struct rows_lmdb_options *options,
                               struct rows_lmdb **store_out, struct pawl_diag *diag)
{
    struct rows_lmdb *store;
    TRY(library_check(diag));
    store = calloc(1, sizeof *store + options->partition_count * sizeof store->tables[0]);
    if (store == NULL)
        return PAWL_E_NO_MEMORY;
    store->options = *options;
    store->options.path = NULL;
    if (options->map_bytes == 0)
        store->options.map_bytes = (uint64_t)1 << 30;
    if (options->readers_max == 0)
        store->options.readers_max = 256;
    store->scrubs = calloc(options->partition_count, sizeof *store->scrubs);
    if (store->scrubs == NULL || mdb_env_create(&store->env) != 0) {
        free(store->scrubs);
        free(store);
        return PAWL_E_NO_MEMORY;
    }
    map_lock_init(&store->map_lock);
    enum pawl_error error = env_open(store, options->path, diag);
    if (error != PAWL_OK) {
        rows_lmdb_close(store);
        return error;
    }
    *store_out = store;
    return PAWL_OK;
}

void rows_lmdb_close(struct rows_lmdb *store)
{
    mdb_env_close(store->env);
    pthread_rwlock_destroy(&store->map_lock);
    row_codec_done(&store->codec);
    free(store->scrubs);
    free(store);
}

enum pawl_error rows_lmdb_sync(struct rows_lmdb *store, bool does_for_good, struct pawl_diag *diag)
{
    int code = mdb_env_sync(store->env, 1);
    if (code == 0 && does_for_good)
        code = mdb_env_set_flags(store->env, MDB_NOSYNC, 0);
    return code == 0 ? PAWL_OK : lmdb_fail(store, code, "syncing it", diag);
}

bool rows_lmdb_is_encoding(const struct rows_lmdb *store)
{
    return store->options.is_encoding;
}

void rows_lmdb_follow(struct rows_lmdb *store, const struct rows_follower *follower)
{
    store->follower = follower != NULL ? *follower : (struct rows_follower){.self = NULL};
}

void rows_lmdb_exchange(struct rows_lmdb *store, struct rows_lmdb *other)
{
    assert(store->options.partition_count == other->options.partition_count);
    pthread_rwlock_wrlock(&store->map_lock);
    MDB_env *env = store->env;
    const MDB_dbi states = store->states;
    const bool is_encoding = store->options.is_encoding;
    store->env = other->env;
    store->states = other->states;
    store->options.is_encoding = other->options.is_encoding;
    other->env = env;
    other->states = states;
    other->options.is_encoding = is_encoding;
    for (uint32_t partition = 0; partition < store->options.partition_count; partition++)
        for (unsigned table = 0; table < LMDB_TABLE_COUNT; table++) {
            const MDB_dbi dbi = store->tables[partition][table];
            store->tables[partition][table] = other->tables[partition][table];
            other->tables[partition][table] = dbi;
        }
    pthread_rwlock_unlock(&store->map_lock);
}

static enum pawl_error scrub(void *self, uint32_t partition, bool is_first, size_t bytes_max,
                             bool *is_over_out, struct pawl_diag *diag)
{
    struct rows_lmdb *store = self;
    const struct rows_port rows = rows_lmdb_port(store);
    const struct scrub_piece piece = {partition, &store->options.sum_key, is_first, bytes_max};
    assert(partition < store->options.partition_count);
    struct scrub *scrub = &store->scrubs[partition];
    const struct rows_count from = is_first ? (struct rows_count){.table = 0} : scrub->read;
    TRY(scrub_go_on(scrub, &rows, &piece, is_over_out, diag));

    const struct rows_count to =
        *is_over_out ? (struct rows_count){.table = TABLE_COUNT} : scrub->read;
    return lmdb_convert(store, partition, &from, &to, diag);
}

struct rows_port rows_lmdb_port(struct rows_lmdb *store)
{
    return (struct rows_port){
        .self = store,
        .flush = lmdb_flush,
        .scrub = scrub,
        .snapshot_open = lmdb_snapshot_open,
        .snapshot_close = lmdb_snapshot_close,
        .snapshot_mark = lmdb_snapshot_mark,
        .get = lmdb_get,
        .scan = lmdb_scan,
        .scan_keys = lmdb_scan_keys,
        .release = lmdb_release,
        .sums = lmdb_sums,
    };
}

int rows_lmdb_clear_readers(struct rows_lmdb *store)
{
    int dead = 0;
    return mdb_reader_check(store->env, &dead) == 0 ? dead : 0;
}
