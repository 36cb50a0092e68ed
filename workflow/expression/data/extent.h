/* The extent of an encoded array or object is found by reading all of it. A run that passes a large
 * value from task to task remembers the extents, so that each evaluation costs only what it uses.
 */
#ifndef PAWL_WORKFLOW_EXPRESSION_EXTENT_H
#define PAWL_WORKFLOW_EXPRESSION_EXTENT_H

#include "workflow/expression/data/work.h"

struct extent {
    const uint8_t *encoded;
    uint32_t size, node_count, depth;
};

enum { EXTENTS_MAX = 16 };

struct memos;

struct extents {
    struct extent known[EXTENTS_MAX]; /* most recently used first */
    uint64_t use_count;               /* how often an extent was put first */
    struct memos *memos;              /* NULL: nothing outlives the series */
};

/* Finds the extent of the value at the cursor. Requires work->extents. Returns false on a limit. */
bool extent_get(struct work *work, struct value_cursor cursor, struct extent *extent_out);
/* Returns false if the extent is not remembered. */
bool extent_find(struct extents *extents, const uint8_t *encoded, struct extent *extent_out);
/* Remembers an extent unless it is small. */
void extent_put(struct extents *extents, struct extent extent);

#endif
