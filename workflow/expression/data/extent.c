#include "workflow/expression/data/extent.h"

#include "proto/value/value_head.h"
#include "proto/value/value_scalar.h"

enum { REMEMBERED_NODES_MIN = 128, NESTED_NODES_MIN = 1024, NESTED_LEVELS_MAX = 3 };

/* Puts `extent` first, in place of the entry at `index`. */
static void promote(struct extents *extents, size_t index, struct extent extent)
{
    memmove(&extents->known[1], &extents->known[0], index * sizeof extent);
    extents->known[0] = extent;
}

void extent_put(struct extents *extents, struct extent extent)
{
    if (extent.node_count >= REMEMBERED_NODES_MIN)
        promote(extents, EXTENTS_MAX - 1, extent);
}

/* An array or object that is being read. */
struct open {
    struct extent extent; /* node_count: the nodes before it; depth: of its children so far */
    uint32_t left;
};

static void open_close(struct extents *extents, struct open *open, uint32_t level,
                       const uint8_t *end, uint32_t node_count)
{
    struct extent *extent = &open->extent, *parent = &open[-1].extent;
    extent->size = (uint32_t)(end - extent->encoded);
    extent->node_count = node_count - extent->node_count;
    extent->depth++;
    parent->depth = extent->depth > parent->depth ? extent->depth : parent->depth;
    if (level > 1 && level <= NESTED_LEVELS_MAX && extent->node_count >= NESTED_NODES_MIN)
        extent_put(extents, *extent);
}

/* Also remembers the large parts near the top, which an expression is likely to open next. */
static bool extent_read(struct extents *extents, struct value_cursor cursor,
                        struct extent *extent_out)
{
    struct open open[VALUE_STACK_MAX + 1];
    uint32_t level = 0, node_count = 0;
    open[0] = (struct open){.extent = {.encoded = cursor.at}, .left = 1};
    while (level > 0 || open[0].left > 0) {
        const uint8_t *at = cursor.at;
        struct value_head head;
        if (open[level].left == 0) {
            open_close(extents, &open[level], level, at, node_count);
            level--;
            continue;
        }
        open[level].left--;
        if (head_next(&cursor, &head) != PAWL_OK)
            return false;
        if (head.kind == VALUE_ARRAY || head.kind == VALUE_MAP) {
            if (level == VALUE_STACK_MAX)
                return false;
            open[++level] = (struct open){.extent = {.encoded = at, .node_count = node_count},
                                          .left = head.count << (head.kind == VALUE_MAP)};
        }
        const uint32_t skipped = (uint32_t)short_scalars_skip(&cursor, open[level].left);
        open[level].left -= skipped;
        node_count += 1 + skipped;
    }
    *extent_out = open[0].extent;
    extent_out->size = (uint32_t)(cursor.at - extent_out->encoded);
    extent_out->node_count = node_count;
    return true;
}

bool extent_find(struct extents *extents, const uint8_t *encoded, struct extent *extent_out)
{
    for (size_t i = 0; i < EXTENTS_MAX && extents->known[i].encoded != NULL; i++)
        if (extents->known[i].encoded == encoded) {
            *extent_out = extents->known[i];
            promote(extents, i, *extent_out);
            return true;
        }
    return false;
}

bool extent_get(struct work *work, struct value_cursor cursor, struct extent *extent_out)
{
    if (extent_find(work->extents, cursor.at, extent_out))
        return work_charge_elements(work, 1);
    if (!extent_read(work->extents, cursor, extent_out))
        return work_limit(work, "its input is no value");
    extent_put(work->extents, *extent_out);
    /* This loop, with its inlined decoder, takes half the time of looking at an element. */
    return work_charge_elements(work, 1 + extent_out->node_count / 2);
}
