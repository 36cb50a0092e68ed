/* A row of TABLE_VALUE is either the value itself, or a patch: a list of byte ranges (extents) in
 * rows of the same run (sources). An extent addresses the stored bytes of its source, not the value
 * that they describe, so reading never follows a chain.
 *
 *   0xc1, which starts no MessagePack value; the number of other sources; the number of extents
 *   each other source: its number (4 bytes), the size of its row (4), whether it is owned (1)
 *   each extent: the index of its source (1; 0 is this row), its offset (4), its size (4)
 *   the bytes that no other source has
 *   optionally, the number of nodes in the value (4)
 *
 * Integers are big-endian. An owned source is deleted with the patch, unless the patch that
 * replaces this one takes it over. Any other source lasts as long as the run.
 */
#ifndef PAWL_WORKFLOW_ROWS_VALUES_PATCH_H
#define PAWL_WORKFLOW_ROWS_VALUES_PATCH_H

#include "workflow/rows/changes.h"

enum { PATCH_MARK = 0xc1, PATCH_SOURCES_MAX = 32, PATCH_EXTENTS_MAX = 255 };
enum { PATCH_HEAD_BYTES = 3, PATCH_ITEM_BYTES = 9 }; /* an item is a source or an extent */

struct patch_source {
    uint32_t number, size;
    bool is_owned;
};

struct patch_extent {
    uint32_t source, at, size;
};

/* A decoded row. Source 0 is the row itself; a plain row has one extent. */
struct patch {
    struct patch_source sources[1 + PATCH_SOURCES_MAX];
    struct patch_extent extents[PATCH_EXTENTS_MAX];
    size_t source_count, extent_count, value_bytes;
    uint32_t node_count; /* 0: unknown */
};

static inline bool row_is_patch(struct bytes row)
{
    return row.size > 0 && row.data[0] == PATCH_MARK;
}

/* Returns PAWL_E_CORRUPT if the row is malformed. */
MUST_USE enum pawl_error patch_decode(struct bytes row, uint32_t number, struct patch *patch_out);

/* Encodes `value` as a patch on the sources of `base`, which describes `base_value`. The sources
 * keep their `is_owned`. Returns no bytes if a patch would save less than a quarter. */
MUST_USE enum pawl_error patch_encode(const struct patch *base, struct bytes base_value,
                                      struct bytes value, uint32_t node_count, struct arena *arena,
                                      struct bytes *row_out);

enum value_lifetime {
    VALUE_BORROWED, /* it may point into the view */
    VALUE_COPIED,   /* it is in the arena, and so outlives the view */
};

/* Finds a value of a run wherever it is stored: in `values`, the list in the run's header, in a
 * row, or in a patch. Returns the errors of changes_get; a missing source is PAWL_E_CORRUPT. */
MUST_USE enum pawl_error stored_value_find(const struct changes *rows, struct id128 run,
                                           const struct list *values, uint32_t number,
                                           enum value_lifetime lifetime, struct bytes *value_out);
/* Only for the storage code, which knows from a value's slot that the header does not hold it. */
MUST_USE enum pawl_error stored_value_get(const struct changes *rows, struct id128 run,
                                          uint32_t number, struct bytes *value_out);
/* Returns, without copying, the bytes of a value from offset `at` to the end of their extent. */
MUST_USE enum pawl_error stored_value_extent(const struct changes *rows, struct id128 run,
                                             uint32_t number, size_t at, struct bytes *bytes_out);

#endif
