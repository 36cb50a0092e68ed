/* Inside the store over LMDB: what opening, flushing and reading share.
 *
 * Only the files of rows_lmdb include this; rows_lmdb.h says what the store promises.
 */
#ifndef PAWL_NODE_STORE_LMDB_STORE_H
#define PAWL_NODE_STORE_LMDB_STORE_H

#include <lmdb.h>
#include <pthread.h>

#include "node/store/lmdb/encoded_row.h"
#include "node/store/lmdb/rows_lmdb.h"
#include "node/store/scrub.h"

enum { LMDB_STATE_TABLE = 0xff }; /* in the digests of marks, sums and the format */
/* LMDB's own list of free pages: no table of ours. One that only reads may lack tables that are
 * newer than the store; they are empty. */
enum { LMDB_NO_TABLE = 0 };
/* A partition has one more table, with the parts of its encoded rows. */
enum { LMDB_PARTS = TABLE_COUNT, LMDB_TABLE_COUNT };

struct rows_lmdb {
    struct rows_lmdb_options options; /* path is not kept; is_encoding follows the format */
    MDB_env *env;
    pthread_rwlock_t map_lock; /* held by every snapshot, and alone by a map that grows */
    struct scrub *scrubs;      /* of each partition; the flushing thread's */
    struct rows_follower follower;
    struct row_codec codec; /* the flushing thread's */
    MDB_dbi states;
    MDB_dbi tables[][LMDB_TABLE_COUNT]; /* of each partition */
};

/* What the store knows of a partition beside its rows. */
struct lmdb_state {
    struct rows_mark mark;
    struct rows_sum sums[TABLE_COUNT];
};

static inline MDB_val lmdb_val(struct bytes bytes)
{
    return (MDB_val){.mv_size = bytes.size, .mv_data = (void *)(uintptr_t)bytes.data};
}

static inline struct bytes lmdb_bytes(MDB_val val)
{
    return bytes_of(val.mv_data, val.mv_size);
}

/* ---- lmdb_state.c: values with their digests, errors, marks and sums ---- */

/* Marks and the format are read before the cluster's key is known to be right. */
extern const struct rows_sum_key lmdb_state_key;

/* What LMDB said, as an error of the store. A map that is full is PAWL_E_LIMIT, which nothing else
 * is: make it larger and begin again. */
enum pawl_error lmdb_fail(const struct rows_lmdb *store, int code, const char *what,
                          struct pawl_diag *diag);
enum pawl_error lmdb_damaged(const char *what, struct pawl_diag *diag);
/* The value without its digest; false: damaged. */
bool lmdb_value_open(const struct rows_sum_key *key, const struct row_place *place, MDB_val stored,
                     struct bytes *value_out);
/* A row of a table, in either form. */
struct lmdb_row {
    bool is_encoded;
    struct bytes value; /* of a plain row; its digest follows it */
    struct encoded_row encoded;
};
/* Returns false if the plain row or the head is damaged. Reads no parts. */
bool lmdb_row_open(const struct rows_lmdb *store, const struct row_place *place, MDB_val stored,
                   struct lmdb_row *row_out);
/* Put a value with its digest; flags as mdb_cursor_put takes them. *there_out: under
 * MDB_NOOVERWRITE, what stands there instead (MDB_KEYEXIST). */
int lmdb_value_put(MDB_cursor *cursor, struct bytes name, struct bytes value,
                   const uint8_t digest[ROW_DIGEST_BYTES], unsigned flags, MDB_val *there_out);
int lmdb_state_put(MDB_cursor *cursor, const struct row_place *place, struct bytes value);
/* A partition that was never flushed is at its beginning. */
enum pawl_error lmdb_state_read(const struct rows_lmdb *store, MDB_txn *txn, uint32_t partition,
                                struct lmdb_state *state_out, struct pawl_diag *diag);
int lmdb_state_write(const struct rows_lmdb *store, MDB_txn *txn, uint32_t partition,
                     const struct lmdb_state *state);

/* ---- lmdb_format.c ---- */

/* Checks the format, or writes that of a new store, and sets options.is_encoding. */
MUST_USE enum pawl_error lmdb_format_open(struct rows_lmdb *store, MDB_txn *txn,
                                          struct pawl_diag *diag);
/* Writes the format with encoded rows if `write` raises the cluster version far enough. */
MUST_USE enum pawl_error lmdb_format_raise(const struct rows_lmdb *store, MDB_txn *txn,
                                           const struct row_write *write, bool *is_raised_out,
                                           struct pawl_diag *diag);

/* ---- lmdb_convert.c ---- */

/* Encodes the large plain rows between two positions of a scrub, if there is room. The flushing
 * thread. PAWL_E_CORRUPT, PAWL_E_IO. */
MUST_USE enum pawl_error lmdb_convert(struct rows_lmdb *store, uint32_t partition,
                                      const struct rows_count *from, const struct rows_count *to,
                                      struct pawl_diag *diag);

/* ---- lmdb_map.c: the address space that it grows in ---- */

/* How large the map of a file begins: at least bytes_min if there is room. */
uint64_t lmdb_map_begin(uint64_t bytes_min, uint64_t file_bytes);
/* Double it, or as far as there is room. Waits for every snapshot to be closed. PAWL_E_DISK_FULL:
 * there is no address space; PAWL_E_IO: end the process. */
enum pawl_error lmdb_map_grow(struct rows_lmdb *store, struct pawl_diag *diag);

/* ---- lmdb_file.c: how long the file is ---- */

/* Extends the file to its last page after a commit. Releases before 0.7.0 reject a shorter file,
 * even if only free pages are absent. */
void lmdb_file_complete(const struct rows_lmdb *store);
/* Before LMDB opens the one in a folder: it divides by the size of a page and maps up to the last
 * one, whatever the file says that these are. PAWL_E_CORRUPT. */
MUST_USE enum pawl_error lmdb_file_check(const char *path, struct pawl_diag *diag);
/* Before anything is written: LMDB writes wherever its list says that a page is free, and a number
 * beyond all bounds would pass for a full disk. PAWL_E_CORRUPT. */
MUST_USE enum pawl_error lmdb_file_check_free(const struct rows_lmdb *store,
                                              struct pawl_diag *diag);

/* ---- lmdb_ahead.c: what will be wanted of the disk ---- */

/* Where the scans of a snapshot have been. Zeroed: nowhere. */
struct lmdb_ahead {
    uintptr_t page;
    uint32_t near_count;
};
/* A scan has come to this value. */
void lmdb_ahead_row(struct lmdb_ahead *ahead, MDB_val value);
/* All of it is about to be read. */
void lmdb_ahead_value(MDB_val value);

/* ---- lmdb_decoded.c: the values that one snapshot has decoded ---- */

/* A zeroed one is empty. */
struct lmdb_decoded {
    struct decoded_value **buckets, *newest;
    size_t count;
    struct row_codec codec;
    struct lmdb_ahead ahead; /* among the parts */
};
/* Decodes a row of the read transaction, at most once. Errors of encoded_row_read. */
MUST_USE enum pawl_error lmdb_decoded_get(struct lmdb_decoded *decoded,
                                          const struct rows_lmdb *store, MDB_txn *txn,
                                          const struct encoded_row *row, struct bytes *value_out);
/* Frees all but the oldest values. */
void lmdb_decoded_release(struct lmdb_decoded *decoded, size_t kept_count);
void lmdb_decoded_done(struct lmdb_decoded *decoded);

/* ---- lmdb_flush.c ---- */

enum pawl_error lmdb_flush(void *self, uint32_t partition, const struct rows_mark *mark,
                           const struct row_write *writes, size_t write_count,
                           struct pawl_diag *diag);

/* ---- lmdb_read.c ---- */

enum pawl_error lmdb_snapshot_open(void *self, uint32_t partition,
                                   struct rows_snapshot **snapshot_out);
void lmdb_snapshot_close(void *self, struct rows_snapshot *snapshot);
struct rows_mark lmdb_snapshot_mark(void *self, const struct rows_snapshot *snapshot);
enum pawl_error lmdb_get(void *self, struct rows_snapshot *snapshot, enum row_table table,
                         struct bytes key, struct bytes *value_out);
enum pawl_error lmdb_scan(void *self, struct rows_snapshot *snapshot, enum row_table table,
                          struct bytes begin, struct bytes end, bool is_backward, size_t row_max,
                          struct row *rows_out, size_t *count_out);
enum pawl_error lmdb_scan_keys(void *self, struct rows_snapshot *snapshot, enum row_table table,
                               struct bytes begin, struct bytes end, bool is_backward,
                               size_t row_max, struct row *rows_out, size_t *count_out);
size_t lmdb_release(void *self, struct rows_snapshot *snapshot, size_t kept_count);
enum pawl_error lmdb_sums(void *self, struct rows_snapshot *snapshot,
                          struct rows_sum sums_out[TABLE_COUNT]);

#endif
