/* Encodes a value as byte ranges of earlier rows. patch.h has the format.
 *
 * A chain of differences would make each read slower than the last, and keep every old row alive. A
 * patch therefore points directly at the rows that store its bytes. Encoding has four steps:
 *
 * 1. matches_find finds the ranges that the new value shares with the base value.
 * 2. shared_find translates those ranges, through the base's extents, into ranges of stored rows.
 * 3. sources_choose rejects the rows of which too little is used.
 * 4. patch_plan fills the gaps with *literals*, which are bytes in the patch's own row.
 *
 * The extents, in their order, always form exactly the value. A patch reads at most
 * PATCH_SOURCES_MAX other rows, and uses at least three quarters of each.
 *
 * For example, row 1 has 10,000 bytes, and value 2 changes 20 in the middle. Row 2 has three
 * extents: the start of row 1, a literal, and the rest of row 1. If value 3 changes another place,
 * its patch also points at row 1, and copies the 20 bytes instead of depending on row 2.
 */
#include <assert.h>

#include "workflow/rows/state.h"
#include "workflow/rows/values/matches.h"
#include "workflow/rows/values/patch.h"

enum { EXTENT_BYTES_MIN = 32 };

/* The parts of the new value that are in the base's sources, in order. Literal bytes may lie
 * between any two, so only half of the extents are available. */
struct shared {
    struct patch_extent extents[PATCH_EXTENTS_MAX / 2];
    size_t value_at[PATCH_EXTENTS_MAX / 2];
    size_t count;
    size_t used_bytes[1 + PATCH_SOURCES_MAX]; /* of each source */
};

/* Intersects the matches with the base's extents. Both ascend by their offset in the base value, so
 * each iteration advances the one that ends first. */
static void shared_find(const struct patch *base, const struct matches *matches,
                        struct shared *shared)
{
    size_t e = 0, m = 0, extent_begin = 0;
    while (e < base->extent_count && m < matches->count && shared->count < PATCH_EXTENTS_MAX / 2) {
        const struct patch_extent *extent = &base->extents[e];
        const struct match *match = &matches->all[m];
        const size_t extent_end = extent_begin + extent->size;
        const size_t match_end = match->base_at + match->size;
        const size_t begin = extent_begin > match->base_at ? extent_begin : match->base_at;
        const size_t end = extent_end < match_end ? extent_end : match_end;
        if (begin + EXTENT_BYTES_MIN <= end) {
            shared->value_at[shared->count] = match->at + (begin - match->base_at);
            shared->extents[shared->count++] =
                (struct patch_extent){extent->source, (uint32_t)(extent->at + begin - extent_begin),
                                      (uint32_t)(end - begin)};
            shared->used_bytes[extent->source] += end - begin;
        }
        if (end == match_end) {
            m++;
        } else {
            extent_begin = extent_end;
            e++;
        }
    }
}

/* Drops the two smallest sources, and then each next smallest that has at most 9/16 of the bytes
 * dropped so far. The new row absorbs their bytes. Small rows thus merge into much larger ones, and
 * a value that keeps growing copies each byte only a few times. */
static void smallest_drop(size_t *used_bytes, size_t count)
{
    for (size_t dropped = 0, bytes = 0; dropped < count; dropped++) {
        size_t *smallest = used_bytes;
        for (size_t i = 0; i < count; i++)
            if (used_bytes[i] != 0 && (*smallest == 0 || used_bytes[i] < *smallest))
                smallest = &used_bytes[i];
        if (dropped >= 2 && *smallest * 2 > bytes + bytes / 8)
            return;
        bytes += *smallest;
        *smallest = 0;
    }
}

/* Clears `used_bytes` of the sources whose bytes are to be copied. The others together stay within
 * 4/3 of the value's size. */
static void sources_choose(const struct patch *base, size_t *used_bytes)
{
    size_t kept = 0;
    for (size_t i = 0; i < base->source_count; i++)
        if (used_bytes[i] > VALUE_REPEATED_BYTES_MAX &&
            used_bytes[i] * 4 >= (size_t)base->sources[i].size * 3)
            kept++;
        else
            used_bytes[i] = 0;
    if (kept > PATCH_SOURCES_MAX)
        smallest_drop(used_bytes, base->source_count);
}

static void literal_add(struct patch *patch, size_t end)
{
    assert(end >= patch->value_bytes);
    if (end == patch->value_bytes)
        return;
    assert(patch->extent_count < PATCH_EXTENTS_MAX);
    const uint32_t size = (uint32_t)(end - patch->value_bytes);
    patch->extents[patch->extent_count++] =
        (struct patch_extent){0, (uint32_t)patch->value_bytes, size};
    patch->sources[0].size += size;
    patch->value_bytes = end;
}

/* Lists the sources and extents of the new patch. The size of the row's head is not known yet, so a
 * literal has its offset in the value, which patch_write converts. The size of source 0 is the
 * total of the literals. */
static void patch_plan(const struct patch *base, const struct shared *shared, size_t value_bytes,
                       struct patch *patch)
{
    uint32_t indexes[1 + PATCH_SOURCES_MAX] = {0};
    for (size_t i = 0; i < base->source_count; i++)
        if (shared->used_bytes[i] > 0) {
            assert(patch->source_count <= PATCH_SOURCES_MAX);
            indexes[i] = (uint32_t)patch->source_count;
            patch->sources[patch->source_count++] = base->sources[i];
        }
    for (size_t i = 0; i < shared->count; i++) {
        struct patch_extent extent = shared->extents[i];
        extent.source = indexes[extent.source];
        if (extent.source == 0)
            continue;
        literal_add(patch, shared->value_at[i]);
        assert(patch->extent_count < PATCH_EXTENTS_MAX);
        assert((uint64_t)extent.at + extent.size <= patch->sources[extent.source].size);
        patch->extents[patch->extent_count++] = extent;
        patch->value_bytes += extent.size;
    }
    literal_add(patch, value_bytes);
}

static void patch_write(const struct patch *patch, struct bytes value, size_t literals_at,
                        uint8_t *row)
{
    uint8_t *at = row + PATCH_HEAD_BYTES;
    row[0] = PATCH_MARK;
    row[1] = (uint8_t)(patch->source_count - 1);
    row[2] = (uint8_t)patch->extent_count;
    for (size_t i = 1; i < patch->source_count; i++, at += PATCH_ITEM_BYTES) {
        be32_put(at, patch->sources[i].number);
        be32_put(at + 4, patch->sources[i].size);
        at[8] = patch->sources[i].is_owned;
    }
    for (size_t i = 0; i < patch->extent_count; i++, at += PATCH_ITEM_BYTES) {
        const struct patch_extent *extent = &patch->extents[i];
        at[0] = (uint8_t)extent->source;
        be32_put(at + 1, extent->source == 0 ? (uint32_t)literals_at : extent->at);
        be32_put(at + 5, extent->size);
        if (extent->source == 0) {
            memcpy(row + literals_at, value.data + extent->at, extent->size);
            literals_at += extent->size;
        }
    }
}

enum pawl_error patch_encode(const struct patch *base, struct bytes base_value, struct bytes value,
                             uint32_t node_count, struct arena *arena, struct bytes *row_out)
{
    struct matches matches;
    struct shared shared = {.count = 0};
    struct patch patch = {.source_count = 1};
    assert(base->value_bytes == base_value.size);
    *row_out = bytes_of(NULL, 0);
    matches_find(base_value, value, &matches);
    shared_find(base, &matches, &shared);
    sources_choose(base, shared.used_bytes);
    patch_plan(base, &shared, value.size, &patch);
    const size_t literals_at =
        PATCH_HEAD_BYTES + PATCH_ITEM_BYTES * (patch.source_count - 1 + patch.extent_count);
    const size_t size =
        literals_at + patch.sources[0].size + (node_count > 0 ? sizeof node_count : 0);
    if (size * 4 > value.size * 3)
        return PAWL_OK;
    uint8_t *row = arena_room(arena, size);
    assert(patch.source_count > 1 && patch.value_bytes == value.size);
    patch_write(&patch, value, literals_at, row);
    if (node_count > 0)
        be32_put(row + size - sizeof node_count, node_count);
    *row_out = bytes_of(row, size);
    return PAWL_OK;
}
