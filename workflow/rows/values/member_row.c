#include "workflow/rows/values/member_row.h"

static const struct field member_fields[] = {
    FIELD(struct member_row, namespace_name, 1, FIELD_STRING),
    FIELD(struct member_row, handle, 2, FIELD_BINARY),
    FIELD(struct member_row, chunk_count, 3, FIELD_U32),
    FIELD(struct member_row, claim_count, 4, FIELD_U64),
    FIELD(struct member_row, timer_us, 5, FIELD_U64),
    FIELD(struct member_row, kept_until_us, 6, FIELD_U64),
};
const struct schema schema_member_row = SCHEMA("large-member", struct member_row, member_fields);

static const struct field unclaimed_fields[] = {
    FIELD(struct unclaimed_row, bytes, 1, FIELD_U64),
    FIELD(struct unclaimed_row, release_us, 2, FIELD_U64),
};
const struct schema schema_unclaimed_row =
    SCHEMA("unclaimed", struct unclaimed_row, unclaimed_fields);

static struct bytes key_join(struct arena *arena, struct bytes first, struct bytes second)
{
    uint8_t *key = arena_room(arena, first.size + second.size);
    if (key == nullptr)
        return bytes_of(nullptr, 0);

    memcpy(key, first.data, first.size);
    memcpy(key + first.size, second.data, second.size);
    return bytes_of(key, first.size + second.size);
}

struct bytes key_member(struct arena *arena, const uint8_t id[MEMBER_ID_BYTES])
{
    return arena_copy(arena, bytes_of(id, MEMBER_ID_BYTES));
}

struct bytes key_chunk(struct arena *arena, const uint8_t id[MEMBER_ID_BYTES], uint32_t index)
{
    uint8_t number[4];
    be32_put(number, index);
    return key_join(arena, bytes_of(id, MEMBER_ID_BYTES), bytes_of(number, sizeof number));
}

struct bytes key_holder(struct arena *arena, struct id128 run, const uint8_t id[MEMBER_ID_BYTES])
{
    return key_join(arena, id128_bytes(&run), bytes_of(id, MEMBER_ID_BYTES));
}

struct bytes key_unclaimed(struct arena *arena, struct bytes namespace_name)
{
    return key_join(arena, BYTES_LITERAL("unclaimed/"), namespace_name);
}

enum pawl_error large_member_find(const struct changes *rows, const uint8_t id[MEMBER_ID_BYTES],
                                  struct large_member *member_out)
{
    TRY(changes_get_row(rows, TABLE_MEMBER, key_member(rows->arena, id), &schema_member_row,
                        &member_out->row));
    return value_handle(member_out->row.handle, &member_out->handle) ? PAWL_OK : PAWL_E_CORRUPT;
}

enum pawl_error unclaimed_find(const struct changes *rows, struct bytes namespace_name,
                               struct unclaimed_row *row_out)
{
    *row_out = (struct unclaimed_row){};
    const enum pawl_error error =
        changes_get_row(rows, TABLE_META, key_unclaimed(rows->arena, namespace_name),
                        &schema_unclaimed_row, row_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}
