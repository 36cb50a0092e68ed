#include "proto/value/counted.h"

#include <assert.h>

#include "proto/value/pack_at.h"

struct counted counted_map(struct buffer *out)
{
    const struct counted open = {.out = out, .head = out->size, .is_map = true};
    pack_map(out, 0);
    return open;
}

struct counted counted_array(struct buffer *out)
{
    const struct counted open = {.out = out, .head = out->size};
    pack_array(out, 0);
    return open;
}

uint32_t counted_close(struct counted open)
{
    struct buffer *out = open.out;
    if (out->is_failed)
        return 0;
    assert(open.head < out->size);

    const size_t body = open.head + 1, body_bytes = out->size - body;
    struct value_cursor cursor = value_cursor_of(bytes_of(out->data + body, body_bytes));
    uint32_t count = 0;
    for (struct bytes member; cursor.at < cursor.end && !out->is_failed; count++)
        out->is_failed = value_take(&cursor, &member) != PAWL_OK;

    /* Members can come from a corrupt row, so a key without a value is an error too. */
    out->is_failed |= open.is_map && count % 2 != 0;
    if (out->is_failed)
        return 0;
    count /= open.is_map ? 2 : 1;

    uint8_t head[PACK_AT_BYTES_MAX];
    const uint8_t *end = open.is_map ? pack_at_map(head, count) : pack_at_array(head, count);
    const size_t head_bytes = (size_t)(end - head);
    if (head_bytes > 1) {
        if (buffer_extend(out, head_bytes - 1) == NULL)
            return 0;
        memmove(out->data + open.head + head_bytes, out->data + body, body_bytes);
    }
    memcpy(out->data + open.head, head, head_bytes);
    return count;
}

void pack_optional_string(struct buffer *out, const char *key, struct bytes text)
{
    if (text.size > 0)
        pack_pair_string(out, key, text);
}

void pack_optional_value(struct buffer *out, const char *key, struct bytes value)
{
    if (value.size == 0)
        return;
    pack_text(out, key);
    pack_value(out, value);
}

void pack_optional_unsigned(struct buffer *out, const char *key, uint64_t number)
{
    if (number > 0)
        pack_pair_unsigned(out, key, number);
}

void pack_optional_flag(struct buffer *out, const char *key, bool is_set)
{
    if (!is_set)
        return;
    pack_text(out, key);
    pack_bool(out, true);
}
