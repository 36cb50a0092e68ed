/* Filters that show, without a load, that the store has no row of a group (table_place.h).
 *
 * 1. A table's filter contains the group of every row that exists and is not in memory. If a group
 *    is not in the filter, memory has all its rows.
 * 2. Evicting a row adds its group. Nothing is ever removed, so a filter fills up and is replaced.
 * 3. A new filter gets the groups of all rows from a scan of the store, and of all rows that are
 *    evicted meanwhile. A row that the scan misses was written after the scan began, and so is in
 *    memory or was evicted.
 * 4. memory_reset discards all filters, also one that is being built.
 */
#ifndef PAWL_NODE_STORE_MEMORY_FILTERS_H
#define PAWL_NODE_STORE_MEMORY_FILTERS_H

#include "node/store/memory/key_filter.h"
#include "proto/messages/rows.h"

/* Zeroed but for the seed: no filters. */
struct memory_filters {
    uint64_t seed;
    struct key_filter current[TABLE_COUNT];
    uint64_t empty_loads[TABLE_COUNT]; /* that a better filter would have avoided */
    struct key_filter next;            /* being built, if it has words */
    enum row_table next_table;
};

/* Returns the hash of a key's group. Any thread may call it. */
uint64_t memory_filters_hash(uint64_t seed, enum row_table table, struct bytes key);

/* Starts a new filter for a table that has about row_count rows in the store. The scan must use
 * snapshots that are opened after this call. Returns false if there is no memory. */
bool memory_filters_begin(struct memory_filters *filters, enum row_table table, uint64_t row_count);
/* Adds the hashes of a chunk of the scan. After the last chunk the new filter replaces the old one.
 * Returns true if more chunks are needed, and false also if the filter was discarded. */
bool memory_filters_extend(struct memory_filters *filters, const uint64_t *hashes, size_t count,
                           bool is_last);
/* Discards the filter that is being built, if any. */
void memory_filters_abandon(struct memory_filters *filters);
void memory_filters_clear(struct memory_filters *filters);

void memory_filters_note_eviction(struct memory_filters *filters, enum row_table table,
                                  struct bytes key);
/* Returns true if the row does not exist unless it is in memory. */
bool memory_filters_cover_key(const struct memory_filters *filters, enum row_table table,
                              struct bytes key);
/* Returns true if [begin, end) is within one group, and memory has all rows of that group. */
bool memory_filters_cover_range(const struct memory_filters *filters, enum row_table table,
                                struct bytes begin, struct bytes end);

#endif
