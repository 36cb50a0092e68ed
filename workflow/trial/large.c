#include "workflow/trial/large.h"

#include "workflow/rows/values/member_row.h"

static enum pawl_error chunk_upload(struct stage *stage, const struct parcel_member *member,
                                    uint32_t index)
{
    struct buffer handle = {0}, chunk = {0};
    pack_handle(&handle, &member->handle);
    chunk_compress(member_piece(member->value, index), &chunk);

    struct command command = {.kind = CMD_CHUNK_PUT,
                              .chunk_put = {.namespace_name = member->namespace_name,
                                            .handle = buffer_bytes(&handle),
                                            .digests = member->digests,
                                            .index = index,
                                            .data = buffer_bytes(&chunk)}};
    const enum pawl_error error =
        handle.is_failed || chunk.is_failed ? PAWL_E_NO_MEMORY : stage_decide(stage, &command);
    buffer_done(&handle);
    buffer_done(&chunk);
    return error != PAWL_OK ? error : stage->decision.rejection;
}

enum pawl_error stage_upload(struct stage *stage, const struct parcel *parcel)
{
    for (size_t i = 0; i < parcel->count; i++)
        for (uint32_t index = 0; index < member_chunk_count(parcel->members[i]->handle.size);
             index++)
            TRY(chunk_upload(stage, parcel->members[i], index));
    return PAWL_OK;
}

static enum pawl_error member_append(void *user, const struct value_handle *handle,
                                     struct buffer *out, struct pawl_diag *)
{
    struct stage *stage = user;
    const struct view view = shelf_view(&stage->rows);
    uint8_t *piece = arena_array(&stage->work, CHUNK_PLAIN_BYTES, 1);
    if (piece == nullptr)
        return PAWL_E_NO_MEMORY;

    for (uint32_t index = 0; index < member_chunk_count(handle->size); index++) {
        const size_t piece_bytes = member_piece_bytes(handle->size, index);
        const struct bytes key = key_chunk(&stage->work, handle->id, index);
        struct bytes chunk;
        if (key.data == nullptr)
            return PAWL_E_NO_MEMORY;
        TRY(view.get(view.self, TABLE_CHUNK, key, &chunk));
        TRY(chunk_expand(chunk, piece, piece_bytes));
        buffer_append(out, piece, piece_bytes);
    }
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

void stage_restore(struct stage *stage, struct bytes stored, struct buffer *out)
{
    if (!value_has_handle(stored))
        pack_value(out, stored);
    else if (value_restore(stored, member_append, stage, out, nullptr) != PAWL_OK)
        out->is_failed = true;
}
