/* The rows port: a partition's checkpoint. LMDB (rows_lmdb.c) and a sorted map (rows_map.c)
 * implement it and pass one model test.
 *
 * 1. A flush is atomic and durable: after a crash the store is exactly as of one flush.
 * 2. A snapshot shows one flush, whatever is flushed meanwhile.
 * 3. flush is called by one thread (the store thread); snapshots by any, one thread each. Both
 *    block.
 */
#ifndef PAWL_NODE_STORE_ROWS_PORT_H
#define PAWL_NODE_STORE_ROWS_PORT_H

#include "proto/base/arena.h"
#include "proto/messages/rows.h"

/* The point up to which the store has everything. */
struct rows_mark {
    uint64_t index;
    uint64_t term;
    uint64_t clock_us; /* cluster time of that entry */
    /* Rows that a walk has brought (walk.h) may be as of any entry up to here. The store remembers
     * it until its index has come so far; 0 in a flush: nothing new is known of it. */
    uint64_t settled_index;
};
/* Some rows may be newer than the mark: an entry behind it may have been applied in part. */
static inline bool rows_mark_is_settled(const struct rows_mark *mark)
{
    return mark->settled_index <= mark->index;
}
/* The mark after a flush that gave one; for the implementations. */
struct rows_mark rows_mark_next(const struct rows_mark *stored, const struct rows_mark *given);

/* Silent differences are found by these: one per table, order-free, kept by every flush. */
struct rows_sum {
    uint64_t count;  /* rows */
    uint64_t sum[2]; /* low, high: sum mod 2^128 of a keyed hash of each row */
};

/* The key of the rows' hashes: the same on all nodes of a cluster, for ever. */
struct rows_sum_key {
    [[gnu::nonstring]] uint8_t byte[32];
};

/* A store's file, which does not get shorter by itself. */
struct rows_size {
    uint64_t file_bytes; /* 0: not known */
    uint64_t used_bytes; /* of them, by what there is; the rest waits to be used again */
};

/* Returns the disk space that must stay free while the store is copied to defragment it. A store
 * that is mostly unused needs less, so that it can be defragmented on a nearly full disk. */
static inline uint64_t rows_copy_spare_bytes(const struct rows_size *size)
{
    const uint64_t usual = (uint64_t)256 << 20;
    return size->file_bytes > 2 * size->used_bytes && size->used_bytes < usual ? size->used_bytes
                                                                               : usual;
}

/* The smallest key above this one, for readers of all rows. Its size. */
static inline size_t row_key_next(struct bytes key, uint8_t next_out[ROW_KEY_BYTES_MAX + 1])
{
    memcpy(next_out, key.data, key.size);
    next_out[key.size] = 0;
    return key.size + 1;
}

struct rows_snapshot; /* the implementation's */

struct rows_port {
    void *self;
    enum pawl_error (*flush)(void *self, uint32_t partition, const struct rows_mark *mark,
                             const struct row_write *writes,
                             size_t write_count, /* ascending by table, key */
                             struct pawl_diag *diag);
    /* PAWL_E_DISK_FULL: nothing was written, try again later. PAWL_E_CORRUPT: a row that was to be
     * replaced is damaged, nothing was written. PAWL_E_IO: end the process. */
    /* Read on through all rows, about so many bytes, and hold them against the sums that the
     * flushes have kept (scrub.h). By the thread of flush. is_first: begin with the first row.
     * *is_over_out: those were the last. PAWL_E_CORRUPT: rows have changed or are gone. */
    enum pawl_error (*scrub)(void *self, uint32_t partition, bool is_first, size_t bytes_max,
                             bool *is_over_out, struct pawl_diag *diag);
    enum pawl_error (*snapshot_open)(void *self, uint32_t partition,
                                     struct rows_snapshot **snapshot_out);
    void (*snapshot_close)(void *self, struct rows_snapshot *snapshot);
    struct rows_mark (*snapshot_mark)(void *self, const struct rows_snapshot *snapshot);
    /* Views into the snapshot; alive until it is closed. PAWL_E_NOT_FOUND. */
    enum pawl_error (*get)(void *self, struct rows_snapshot *snapshot, enum row_table table,
                           struct bytes key, struct bytes *value_out);
    /* As struct view's scan and scan_back; views alive until the snapshot is closed. */
    enum pawl_error (*scan)(void *self, struct rows_snapshot *snapshot, enum row_table table,
                            struct bytes begin, struct bytes end, bool is_backward, size_t row_max,
                            struct row *rows_out, size_t *count_out);
    /* As scan, with empty values. NULL: scan costs no more. */
    enum pawl_error (*scan_keys)(void *self, struct rows_snapshot *snapshot, enum row_table table,
                                 struct bytes begin, struct bytes end, bool is_backward,
                                 size_t row_max, struct row *rows_out, size_t *count_out);
    /* Frees all but the oldest of the values that the snapshot has decoded, and returns how many
     * remain. Call it through rows_decoded_release. NULL: the store decodes nothing. */
    size_t (*release)(void *self, struct rows_snapshot *snapshot, size_t kept_count);
    /* Those that the flushes have kept, as of the snapshot. */
    enum pawl_error (*sums)(void *self, struct rows_snapshot *snapshot,
                            struct rows_sum sums_out[TABLE_COUNT]);
};

/* A compressed value takes memory until its snapshot is closed. A caller that reads without a bound
 * takes a mark, and releases it once it has no pointer to the values that it has read since. */
static inline size_t rows_decoded_mark(const struct rows_port *rows, struct rows_snapshot *snapshot)
{
    return rows->release != NULL ? rows->release(rows->self, snapshot, SIZE_MAX) : 0;
}

static inline void rows_decoded_release(const struct rows_port *rows,
                                        struct rows_snapshot *snapshot, size_t mark)
{
    if (rows->release != NULL)
        (void)rows->release(rows->self, snapshot, mark);
}

/* A forward scan for a caller that takes rows until their keys and values have `bytes_max` bytes.
 * It may end early, but only after at least one row that the caller will not take. */
struct rows_range {
    enum row_table table;
    struct bytes begin, end;
    size_t row_max, bytes_max;
};
MUST_USE enum pawl_error rows_scan_bounded(const struct rows_port *rows,
                                           struct rows_snapshot *snapshot,
                                           const struct rows_range *range, struct row *rows_out,
                                           size_t *count_out);

/* A view over a snapshot, for queries on reader threads. Writes, ascending by (table, key) and each
 * key once, may lie over it: the net change of what the store does not have yet. */
struct rows_view {
    const struct rows_port *rows;
    struct rows_snapshot *snapshot;
    const struct row_write *writes;
    size_t write_count;
    struct arena *arena; /* of scans; where there are writes */
    bool omits_payloads; /* scans of TABLE_VALUE and TABLE_COMPENSATION may return only keys */
    bool is_damaged;     /* a read has found that the store is */
};
struct view rows_view_of(struct rows_view *view);

#endif
