#include "workflow/expression/data/extent.h"

#include <assert.h>

#include "proto/value/value_head.h"
#include "proto/value/value_scalar.h"
#include "workflow/expression/data/memo.h"

enum { REMEMBERED_NODES_MIN = 128, NESTED_NODES_MIN = 1024, NESTED_LEVELS_MAX = 3 };

/* Puts `extent` first, in place of the entry at `index`. */
static void promote(struct extents *extents, size_t index, struct extent extent)
{
    memmove(&extents->known[1], &extents->known[0], index * sizeof extent);
    extents->known[0] = extent;
    extents->use_count++;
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

/* The extents that reading a value has remembered: its own, and then those of its large parts. */
struct extents_note {
    size_t count;
    struct extent known[];
};

/* Repeats the effect of an earlier read. Returns false if there is no note of one. */
static bool note_replay(struct extents *extents, const uint8_t *encoded, struct extent *extent_out)
{
    const struct extents_note *note = memo_note_find(extents->memos, encoded, NOTE_EXTENTS);
    if (note == NULL)
        return false;

    for (size_t i = note->count; i-- > 0;)
        extent_put(extents, note->known[i]);
    *extent_out = note->known[0];
    return true;
}

/* Notes a read that has just remembered `put_count` extents. */
static void note_add(struct extents *extents, struct extent read, uint64_t put_count)
{
    const size_t count = put_count < EXTENTS_MAX ? (size_t)put_count : EXTENTS_MAX;
    extents->memos->read_bytes += read.size;
    if (count == 0)
        return;

    assert(extents->known[0].encoded == read.encoded);
    struct extents_note *note = memo_note_add(extents->memos, read.encoded, NOTE_EXTENTS,
                                              sizeof *note + count * sizeof read);
    if (note == NULL)
        return;
    note->count = count;
    memcpy(note->known, extents->known, count * sizeof read);
}

/* Reads and remembers an extent that the series does not know. */
static bool extent_learn(struct extents *extents, struct value_cursor cursor,
                         struct extent *extent_out)
{
    if (extents->memos != NULL && note_replay(extents, cursor.at, extent_out))
        return true;

    const uint64_t uses_before = extents->use_count;
    if (!extent_read(extents, cursor, extent_out))
        return false;
    extent_put(extents, *extent_out);
    if (extents->memos != NULL)
        note_add(extents, *extent_out, extents->use_count - uses_before);
    return true;
}

bool extent_get(struct work *work, struct value_cursor cursor, struct extent *extent_out)
{
    if (extent_find(work->extents, cursor.at, extent_out))
        return work_charge_elements(work, 1);
    if (!extent_learn(work->extents, cursor, extent_out))
        return work_limit(work, "its input is no value");
    /* This loop, with its inlined decoder, takes half the time of looking at an element. */
    return work_charge_elements(work, 1 + extent_out->node_count / 2);
}
