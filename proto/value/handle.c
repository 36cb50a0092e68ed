#include "proto/value/handle.h"

#include <assert.h>

#include "proto/base/limits.h"
#include "proto/value/value_head.h"
#include "proto/value/value_scalar.h"

/* The stored byte of a kind is its position here. */
static const enum value_kind member_kinds[] = {VALUE_STRING, VALUE_BINARY, VALUE_ARRAY, VALUE_MAP};
enum { MEMBER_KIND_COUNT = sizeof member_kinds / sizeof member_kinds[0] };

void pack_handle(struct buffer *buffer, const struct value_handle *handle)
{
    uint8_t kind = 0;
    while (kind < MEMBER_KIND_COUNT && member_kinds[kind] != handle->kind)
        kind++;
    assert(kind < MEMBER_KIND_COUNT);

    uint8_t encoded[HANDLE_BYTES] = {HANDLE_FORM, HANDLE_CONTENT_BYTES, HANDLE_TYPE, kind};
    be32_put(encoded + 4, handle->length);
    be32_put(encoded + 8, handle->size);
    memcpy(encoded + 12, handle->id, MEMBER_ID_BYTES);
    pack_value(buffer, bytes_of(encoded, sizeof encoded));
}

bool handle_read(struct bytes content, struct value_handle *handle_out)
{
    if (content.size != HANDLE_CONTENT_BYTES || content.data[0] >= MEMBER_KIND_COUNT)
        return false;
    handle_out->kind = member_kinds[content.data[0]];
    handle_out->length = be32_get(content.data + 1);
    handle_out->size = be32_get(content.data + 5);
    memcpy(handle_out->id, content.data + 9, MEMBER_ID_BYTES);
    return handle_out->length < handle_out->size && handle_out->size <= LARGE_VALUE_BYTES_MAX;
}

bool value_handle(struct bytes value, struct value_handle *handle_out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    return head_next(&cursor, &head) == PAWL_OK && head.kind == VALUE_HANDLE &&
           handle_read(head.bytes, handle_out);
}

/* Most values do not contain the three bytes that begin a handle, and need no walk. */
static bool may_have_handle(const struct value_cursor *cursor)
{
    for (const uint8_t *at = cursor->at; cursor->end - at >= HANDLE_BYTES; at++) {
        at = memchr(at, HANDLE_FORM, (size_t)(cursor->end - at) - HANDLE_BYTES + 1);
        if (at == nullptr)
            return false;
        if (at[1] == HANDLE_CONTENT_BYTES && at[2] == HANDLE_TYPE)
            return true;
    }
    return false;
}

bool handle_next(struct value_cursor *cursor, struct value_handle *handle_out)
{
    if (!may_have_handle(cursor))
        return false;

    struct value_head head;
    while (head_next(cursor, &head) == PAWL_OK) {
        if (head.kind == VALUE_HANDLE && handle_read(head.bytes, handle_out))
            return true;
        short_scalars_skip(cursor, UINT64_MAX);
    }
    return false;
}

bool value_has_handle(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    return handle_next(&cursor, &(struct value_handle){});
}

size_t value_node_count(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    size_t count = 0;
    while (head_next(&cursor, &head) == PAWL_OK)
        count += 1 + short_scalars_skip(&cursor, UINT64_MAX);
    return count;
}

bool value_is_dense(struct bytes value)
{
    return value.size > DENSE_VALUE_NODES && value_node_count(value) > DENSE_VALUE_NODES;
}

uint64_t value_whole_size(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_handle handle;
    uint64_t size = value.size;
    while (handle_next(&cursor, &handle))
        size = size - HANDLE_BYTES + handle.size;
    return size;
}
