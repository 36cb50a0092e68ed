/* A walk: all rows of a partition, in pages, each from a short snapshot of its own. Nodes are
 * filled and backups are made by it: no reader stays open, and nothing is copied on the way.
 *
 * 1. The pages are as of different flushes, the first as of `first` and the newest as of `newest`.
 *    Who has all of them and then takes the entries behind `first` at least up to `newest` has the
 *    rows as of there: entries carry whole rows.
 * 2. Until then what was born and died among these entries is not left out of a flush: the mark of
 *    a store that is filled is not settled (rows_port.h).
 * 3. Where a walk stands is plain data. It may go on at any time, and at any node whose store is
 *    not older.
 */
#ifndef PAWL_NODE_STORE_WALK_H
#define PAWL_NODE_STORE_WALK_H

#include "node/store/rows_port.h"

/* Zeroed: at its beginning. */
struct walk {
    bool has_begun, is_over;
    struct rows_mark first, newest;
    uint8_t table; /* the next row stands in this one ... */
    size_t key_bytes;
    uint8_t key[ROW_KEY_BYTES_MAX + 1]; /* ... at this key, or after it */
};

/* Its pages had the row's place, whether there was a row or not. */
static inline bool walk_has_passed(const struct walk *walk, uint8_t table, struct bytes key)
{
    return table < walk->table ||
           (table == walk->table && bytes_compare(key, bytes_of(walk->key, walk->key_bytes)) < 0);
}

struct walk_page {
    struct bytes rows; /* the payload of an entry (messages/peer_messages.h) that writes them */
    size_t row_count;
    struct rows_sum sums[TABLE_COUNT]; /* of the last page: as of `newest` */
};

/* The next page, in the arena; about bytes_max bytes, and more when a single row has more.
 * PAWL_E_NOT_READY: this store is older than the newest page, or is being filled itself; later it
 * can. PAWL_E_NO_MEMORY, errors of the port. After an error the walk stands where it did. Blocks;
 * any thread. */
MUST_USE enum pawl_error walk_read(const struct rows_port *rows, uint32_t partition,
                                   struct walk *walk, size_t bytes_max, struct arena *arena,
                                   struct walk_page *page_out);

/* Put a page into the store that is filled; pages may come in any order, and again. first is the
 * mark of the first page, with the index of the newest one so far as settled_index (UINT64_MAX: not
 * known). PAWL_E_CORRUPT: it is no page. Errors of the port's flush. */
MUST_USE enum pawl_error walk_fill(const struct rows_port *rows, uint32_t partition,
                                   const struct rows_mark *first, struct bytes page,
                                   struct pawl_diag *diag);
/* Where a walk stands whose pages came in their order, as the store tells that it has filled so
 * far. Errors of the port. */
MUST_USE enum pawl_error walk_resume(const struct rows_port *rows, uint32_t partition,
                                     struct walk *walk_out);
/* It has all of them. */
MUST_USE enum pawl_error walk_filled(const struct rows_port *rows, uint32_t partition,
                                     const struct rows_mark *first, uint64_t newest_index,
                                     struct pawl_diag *diag);

#endif
