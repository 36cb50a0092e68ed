/* Reads stored values. patch.h has the format of a patch, and patch_encode.c writes one. */
#include "workflow/rows/values/patch.h"

#include <assert.h>

#include "workflow/rows/state.h"

enum pawl_error patch_decode(struct bytes row, uint32_t number, struct patch *patch)
{
    patch->sources[0] = (struct patch_source){number, (uint32_t)row.size, true};
    patch->extents[0] = (struct patch_extent){0, 0, (uint32_t)row.size};
    patch->source_count = patch->extent_count = 1;
    patch->value_bytes = row.size;
    patch->node_count = 0;
    if (!row_is_patch(row))
        return PAWL_OK;
    if (row.size < PATCH_HEAD_BYTES || row.data[1] > PATCH_SOURCES_MAX ||
        row.size < PATCH_HEAD_BYTES + PATCH_ITEM_BYTES * ((size_t)row.data[1] + row.data[2]))
        return PAWL_E_CORRUPT;
    patch->source_count += row.data[1];
    patch->extent_count = row.data[2];
    patch->value_bytes = 0;
    const uint8_t *at = row.data + PATCH_HEAD_BYTES;
    size_t literal_bytes = 0;
    for (size_t i = 1; i < patch->source_count; i++, at += PATCH_ITEM_BYTES)
        patch->sources[i] = (struct patch_source){be32_get(at), be32_get(at + 4), at[8] != 0};
    for (size_t i = 0; i < patch->extent_count; i++, at += PATCH_ITEM_BYTES) {
        const struct patch_extent extent = {at[0], be32_get(at + 1), be32_get(at + 5)};
        if (extent.source >= patch->source_count ||
            (uint64_t)extent.at + extent.size > patch->sources[extent.source].size)
            return PAWL_E_CORRUPT;
        patch->extents[i] = extent;
        patch->value_bytes += extent.size;
        literal_bytes += extent.source == 0 ? extent.size : 0;
    }
    if ((size_t)(at - row.data) + literal_bytes + sizeof patch->node_count == row.size)
        patch->node_count = be32_get(at + literal_bytes);
    return patch->value_bytes > 0 ? PAWL_OK : PAWL_E_CORRUPT;
}

static enum pawl_error source_get(const struct changes *rows, struct id128 run,
                                  const struct patch_source *source, struct bytes *row_out)
{
    const struct bytes key = key_run_number(rows->arena, run, source->number);
    const enum pawl_error error = changes_get(rows, TABLE_VALUE, key, row_out);
    TRY(error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error);
    return row_out->size == source->size ? PAWL_OK : PAWL_E_CORRUPT;
}

/* Asks for every source even if one is not loaded, so that one load brings them all. */
static enum pawl_error sources_get(const struct changes *rows, struct id128 run,
                                   const struct patch *patch, struct bytes *sources)
{
    enum pawl_error result = PAWL_OK;
    for (size_t i = 1; i < patch->source_count; i++) {
        const enum pawl_error error = source_get(rows, run, &patch->sources[i], &sources[i]);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else if (error != PAWL_OK)
            return error;
    }
    return result;
}

static enum pawl_error assemble(const struct changes *rows, struct id128 run, struct bytes row,
                                struct bytes *value_out)
{
    struct patch patch;
    struct bytes sources[1 + PATCH_SOURCES_MAX] = {row};
    TRY(patch_decode(row, 0, &patch));
    TRY(sources_get(rows, run, &patch, sources));
    uint8_t *out = arena_room(rows->arena, patch.value_bytes);
    if (out == NULL)
        return PAWL_E_NO_MEMORY;
    *value_out = bytes_of(out, patch.value_bytes);
    for (size_t i = 0; i < patch.extent_count; i++) {
        const struct patch_extent *extent = &patch.extents[i];
        assert(sources[extent->source].data != NULL);
        memcpy(out, sources[extent->source].data + extent->at, extent->size);
        out += extent->size;
    }
    return PAWL_OK;
}

enum pawl_error stored_value_get(const struct changes *rows, struct id128 run, uint32_t number,
                                 struct bytes *value_out)
{
    struct bytes row;
    TRY(changes_get(rows, TABLE_VALUE, key_run_number(rows->arena, run, number), &row));
    if (row_is_patch(row))
        return assemble(rows, run, row, value_out);
    *value_out = row;
    return PAWL_OK;
}

enum pawl_error stored_value_find(const struct changes *rows, struct id128 run,
                                  const struct list *values, uint32_t number,
                                  enum value_lifetime lifetime, struct bytes *value_out)
{
    struct bytes stored = inlined_value(values, number);
    if (stored.size == 0)
        TRY(changes_get(rows, TABLE_VALUE, key_run_number(rows->arena, run, number), &stored));
    if (row_is_patch(stored))
        return assemble(rows, run, stored, value_out);
    *value_out = lifetime == VALUE_COPIED ? arena_copy(rows->arena, stored) : stored;
    return value_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error stored_value_extent(const struct changes *rows, struct id128 run, uint32_t number,
                                    size_t at, struct bytes *bytes_out)
{
    struct patch patch;
    struct bytes row;
    TRY(changes_get(rows, TABLE_VALUE, key_run_number(rows->arena, run, number), &row));
    TRY(patch_decode(row, number, &patch));
    for (size_t i = 0; i < patch.extent_count; i++) {
        const struct patch_extent *extent = &patch.extents[i];
        if (at < extent->size) {
            TRY(source_get(rows, run, &patch.sources[extent->source], &row));
            *bytes_out = bytes_of(row.data + extent->at + at, extent->size - at);
            return PAWL_OK;
        }
        at -= extent->size;
    }
    *bytes_out = bytes_of(row.data, 0);
    return PAWL_OK;
}
