#include "programs/stats/rows/store.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "runtime/clock.h"
#include "runtime/disk/lmdb_inspect.h"
#include "runtime/log.h"

#define DATA_FILE "data.mdb"
/* Address space only: the file grows as it is used. */
#define MAP_BYTES ((size_t)256 << 30)

enum { LOCK_FILE_BYTES = 16 << 10, NEARLY_FULL_BYTES = 1 << 20 };

/* LMDB reports a short write as EIO. */
static bool is_disk_full(const struct store *store, int failure)
{
    struct statvfs disk;
    return failure == ENOSPC || failure == EDQUOT ||
           (failure == EIO && statvfs(store->directory, &disk) == 0 &&
            disk.f_bavail * disk.f_frsize < NEARLY_FULL_BYTES);
}

static enum pawl_error corruption_explain(const struct store *store, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_CORRUPT,
                     "the statistics in %s are corrupt; delete the directory to rebuild them from "
                     "the event feed",
                     store->directory);
}

static enum pawl_error failure_explain(const struct store *store, int failure,
                                       struct pawl_diag *diag)
{
    if (is_disk_full(store, failure))
        return diag_fail(diag, PAWL_E_DISK_FULL,
                         "the disk of %s is full; nothing is lost, and counting resumes when "
                         "there is space",
                         store->directory);
    if (failure == MDB_MAP_FULL)
        return diag_fail(diag, PAWL_E_DISK_FULL,
                         "the statistics in %s have reached 256 GiB; lower --retention",
                         store->directory);
    if (failure == MDB_INVALID || failure == MDB_CORRUPTED || failure == MDB_PAGE_NOTFOUND)
        return corruption_explain(store, diag);
    if (failure == EACCES)
        return diag_fail(diag, PAWL_E_IO,
                         "cannot use the directory %s: %s; make it and its files writable for the "
                         "user that runs pawl",
                         store->directory, mdb_strerror(failure));
    return diag_fail(diag, PAWL_E_IO, "cannot use the directory %s: %s", store->directory,
                     mdb_strerror(failure));
}

static enum pawl_error checked(struct transaction *transaction, int result)
{
    if (result == 0)
        return PAWL_OK;
    transaction->failure = result;
    return PAWL_E_IO;
}

static MDB_val val_of(struct bytes bytes)
{
    return (MDB_val){bytes.size, (void *)(uintptr_t)bytes.data}; /* NOLINT: LMDB only reads it */
}

static enum pawl_error row_seek(void *self, struct bytes key, struct bytes *key_out,
                                struct bytes *value_out)
{
    struct transaction *transaction = self;
    MDB_val found = val_of(key), value;
    const int result = mdb_cursor_get(transaction->cursor, &found, &value, MDB_SET_RANGE);
    *key_out = result == 0 ? bytes_of(found.mv_data, found.mv_size) : bytes_of(NULL, 0);
    *value_out = result == 0 ? bytes_of(value.mv_data, value.mv_size) : bytes_of(NULL, 0);
    return checked(transaction, result == MDB_NOTFOUND ? 0 : result);
}

static enum pawl_error row_put(void *self, struct bytes key, struct bytes value)
{
    struct transaction *transaction = self;
    MDB_val name = val_of(key), content = val_of(value);
    return checked(transaction, mdb_cursor_put(transaction->cursor, &name, &content, 0));
}

static enum pawl_error row_remove(void *self, struct bytes key)
{
    struct transaction *transaction = self;
    MDB_val name = val_of(key);
    const int result = mdb_del(transaction->handle, transaction->store->table, &name, NULL);
    return checked(transaction, result == MDB_NOTFOUND ? 0 : result);
}

enum pawl_error transaction_begin(struct transaction *transaction, const struct store *store,
                                  bool writes)
{
    *transaction = (struct transaction){.rows = {transaction, row_seek, row_put, row_remove, NULL},
                                        .store = store};
    TRY(checked(transaction, mdb_txn_begin(store->environment, NULL, writes ? 0 : MDB_RDONLY,
                                           &transaction->handle)));
    return checked(transaction,
                   mdb_cursor_open(transaction->handle, store->table, &transaction->cursor));
}

enum pawl_error transaction_clear(struct transaction *transaction)
{
    return checked(transaction, mdb_drop(transaction->handle, transaction->store->table, 0));
}

enum pawl_error transaction_end(struct transaction *transaction, enum pawl_error error,
                                struct pawl_diag *diag)
{
    const struct store *store = transaction->store;
    if (transaction->cursor != NULL)
        mdb_cursor_close(transaction->cursor);
    if (error == PAWL_OK)
        error = checked(transaction, mdb_txn_commit(transaction->handle));
    else if (transaction->handle != NULL)
        mdb_txn_abort(transaction->handle);
    if (transaction->failure != 0)
        return failure_explain(store, transaction->failure, diag);
    return error == PAWL_E_CORRUPT ? corruption_explain(store, diag) : error;
}

/* LMDB maps its lock file, and a full disk would make a write to a sparse one a SIGBUS. */
static int lock_file_allocate(int directory_fd)
{
    const int fd = openat(directory_fd, "lock.mdb", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return errno;
    const int result = posix_fallocate(fd, 0, LOCK_FILE_BYTES);
    close(fd);
    return result;
}

/* The statistics are derived data, so an empty store can take the place of a truncated one. */
static int truncated_set_aside(const struct store *store, int directory_fd)
{
    char name[48];
    snprintf(name, sizeof name, "truncated-%" PRIu64 ".mdb", clock_wall_us());
    if (renameat(directory_fd, DATA_FILE, directory_fd, name) != 0)
        return errno;

    log_plain("warn",
              "the statistics in %s are truncated; rebuilding them. The damaged file is kept as %s",
              store->directory, name);
    return 0;
}

/* Reading beyond the end of a truncated file would be a SIGBUS too. */
static int data_file_check(const struct store *store, int directory_fd)
{
    const int fd = openat(directory_fd, DATA_FILE, O_RDWR | O_CLOEXEC);
    if (fd < 0)
        return errno == ENOENT ? 0 : errno;

    const enum lmdb_condition condition = lmdb_inspect(fd);
    const int read_error = errno;
    close(fd);

    switch (condition) {
    case LMDB_COMPLETE:
        break;
    case LMDB_TRUNCATED:
        return truncated_set_aside(store, directory_fd);
    case LMDB_BAD_HEADER:
        return MDB_INVALID;
    case LMDB_UNREADABLE:
        return read_error;
    }
    return 0;
}

static int environment_open(struct store *store)
{
    MDB_txn *first = NULL;
    int result = mdb_env_create(&store->environment);
    if (result == 0)
        result = mdb_env_set_mapsize(store->environment, MAP_BYTES);
    if (result == 0)
        result = mdb_env_open(store->environment, store->directory, MDB_NOTLS, 0600);
    if (result == 0)
        result = mdb_txn_begin(store->environment, NULL, MDB_RDONLY, &first);
    if (result == 0) {
        result = mdb_dbi_open(first, NULL, 0, &store->table);
        mdb_txn_abort(first);
    }
    return result;
}

static enum pawl_error format_check(const struct store *store, struct pawl_diag *diag)
{
    struct transaction transaction;
    struct progress progress;
    enum pawl_error error = transaction_begin(&transaction, store, false);
    if (error == PAWL_OK)
        error = progress_read(&transaction.rows, &progress);
    if (error == PAWL_E_VERSION)
        (void)diag_fail(diag, error, "%s was written by a later release of pawl; upgrade this one",
                        store->directory);
    return transaction_end(&transaction, error, diag);
}

enum pawl_error store_open(struct store *store, const char *directory, struct pawl_diag *diag)
{
    *store = (struct store){.directory = directory};
    if (mkdir(directory, 0700) != 0 && errno != EEXIST)
        return failure_explain(store, errno, diag);
    const int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC); /* holds the lock */
    if (fd < 0)
        return failure_explain(store, errno, diag);
    if (flock(fd, LOCK_EX | LOCK_NB) != 0)
        return errno != EWOULDBLOCK
                   ? failure_explain(store, errno, diag)
                   : diag_fail(diag, PAWL_E_LOCKED,
                               "another pawl stats is running in %s; stop it, or choose another "
                               "directory",
                               directory);
    int result = lock_file_allocate(fd);
    if (result == 0)
        result = data_file_check(store, fd);
    if (result == 0)
        result = environment_open(store);
    return result == 0 ? format_check(store, diag) : failure_explain(store, result, diag);
}
