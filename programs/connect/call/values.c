#include "programs/connect/call/values.h"

#include "proto/text/json.h"

static struct value_cursor content_of(struct bytes value, enum value_kind kind)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    if (value_kind_of(value) != kind || value_next(&cursor, &head) != PAWL_OK)
        cursor.at = cursor.end;
    return cursor;
}

struct value_cursor elements_of(struct bytes array)
{
    return content_of(array, VALUE_ARRAY);
}

struct value_cursor members_of(struct bytes map)
{
    return content_of(map, VALUE_MAP);
}

bool element_next(struct value_cursor *elements, struct bytes *value_out)
{
    return elements->at != elements->end && value_take(elements, value_out) == PAWL_OK;
}

bool member_next(struct value_cursor *members, struct bytes *name_out, struct bytes *value_out)
{
    struct bytes key;
    return element_next(members, &key) && value_string(key, name_out) &&
           element_next(members, value_out);
}

bool is_structured(struct bytes value)
{
    const enum value_kind kind = value_kind_of(value);
    return kind == VALUE_ARRAY || kind == VALUE_MAP;
}

void value_text_append(struct bytes value, struct buffer *out)
{
    struct bytes text;
    if (value_string(value, &text))
        buffer_append(out, text.data, text.size);
    else
        json_write(value, JSON_COMPACT, out);
}

struct bytes arena_take(struct arena *arena, struct buffer *buffer)
{
    const char *copy = buffer->is_failed ? NULL : arena_string(arena, buffer_bytes(buffer));
    const struct bytes taken = bytes_of(copy, copy != NULL ? buffer->size : 0);
    buffer_done(buffer);
    return taken;
}
