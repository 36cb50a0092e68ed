/* What runs are found by: attributes, which a start or a definition gives them, and the statuses
 * that few runs have. Each is a row of TABLE_SEARCH, whose key ends with the run:
 *
 *     namespace NUL name NUL value run
 *
 * 1. Rows of one value sort by run, which is by time; those of one name by value. Texts sort by
 *    their first ATTRIBUTE_TERM_BYTES, numbers as the float64 nearest to them: whoever looks for a
 *    value finds all runs that have it, and perhaps some that do not.
 * 2. Those of a run's start stand in TABLE_ATTRIBUTES too, as a map that never changes. Decisions
 *    cannot read it, so later changes are a second map in the header, which overrides the first and
 *    has null for a removed attribute. An overridden attribute of the start may keep its row.
 */
#ifndef PAWL_WORKFLOW_ROWS_ATTRIBUTE_H
#define PAWL_WORKFLOW_ROWS_ATTRIBUTE_H

#include "proto/base/arena.h"
#include "proto/messages/rows.h"
#include "proto/value/value.h"
#include "workflow/rows/run_status.h"

enum { ATTRIBUTE_TERM_BYTES = 64 };
enum { ATTRIBUTES_MAX = 32, ATTRIBUTES_BYTES_MAX = 4096 }; /* of one run */

/* In TABLE_META: since when runs are indexed. Earlier ones are not, and are looked through. The row
 * has 8 bytes for each member, in microseconds. The second is left out if it is 0, or if it equals
 * the first, whose top bit is then set. A row with the third member has all three in full. From
 * cluster version 13 on, the 16 bytes of `indexed_from` follow them. */
#define META_SEARCH_SINCE BYTES_LITERAL("search-since")
struct search_since {
    uint64_t statuses_us; /* by a status of few */
    uint64_t ids_us;      /* by a workflow ID that another run has taken; 0: not yet */
    uint64_t concerns_us; /* by a concern (attention.h); 0: not yet */
    bool has_run_index;
    struct id128 indexed_from; /* by phase and definition (run_index.h) */
};
/* Returns false if the row is corrupt. */
bool search_since_read(struct bytes row, struct search_since *since_out);
struct bytes search_since_pack(struct arena *arena, struct search_since since);

/* The name by which a run is found once a later one has its workflow ID. */
#define SEARCH_ID BYTES_LITERAL("id")

/* The name by which statuses are found. */
#define SEARCH_STATUS BYTES_LITERAL("status")
/* Runs that have it are found by it: the others are many, or change too often. */
static inline bool run_status_is_found(uint8_t status)
{
    return status == RUN_PAUSED || status == RUN_FAULTED || status == RUN_TERMINATED ||
           status == RUN_CANCELLED;
}

/* A text without a NUL, a number or a truth. */
bool attribute_value_is_valid(const struct value_head *value);

/* Keys of TABLE_SEARCH, in the arena; no data: no memory. value NULL: the prefix of all runs that
 * have the name; run NULL: that of all that have the value. */
struct bytes key_search(struct arena *arena, struct bytes namespace_name, struct bytes name,
                        const struct value_head *value, const struct id128 *run);
/* Where all texts, numbers or truths begin; and this one: a text may go on as it likes. */
struct bytes key_search_kind(struct arena *arena, struct bytes namespace_name, struct bytes name,
                             const struct value_head *value);
struct bytes key_search_term(struct arena *arena, struct bytes namespace_name, struct bytes name,
                             const struct value_head *value);
struct bytes key_search_status(struct arena *arena, struct bytes namespace_name, uint8_t status,
                               struct id128 run);
struct bytes key_search_id(struct arena *arena, struct bytes namespace_name,
                           struct bytes workflow_id, struct id128 run);
/* The run at the end of such a key. False: it is none. */
bool key_search_run(struct bytes key, struct id128 *run_out);

/* The pairs of a row of TABLE_ATTRIBUTES, one by one; zeroed but for `map`. False: no more, or it
 * is damaged, and then is_broken. */
struct attributes {
    struct bytes map;
    struct value_cursor cursor;
    uint32_t left;
    bool has_begun, is_broken;
    bool has_nulls; /* the map is one of changes; they are skipped */
};
bool attributes_next(struct attributes *attributes, struct bytes *name_out,
                     struct value_head *value_out);

#endif
