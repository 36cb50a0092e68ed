#include "programs/connect/call/values.h"

#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"
#include "proto/value/counted.h"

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

uint32_t element_count(struct bytes array)
{
    struct value_cursor cursor = value_cursor_of(array);
    struct value_head head;
    return value_kind_of(array) == VALUE_ARRAY && value_next(&cursor, &head) == PAWL_OK ? head.count
                                                                                        : 0;
}

struct bytes map_overlay(struct arena *arena, struct bytes base, struct bytes over)
{
    struct buffer pairs = {.limit = LARGE_BUFFER_BYTES_MAX};
    struct bytes name, value;
    const struct counted map = counted_map(&pairs);
    for (int is_over = 0; is_over <= 1; is_over++)
        for (struct value_cursor members = members_of(is_over ? over : base);
             member_next(&members, &name, &value);) {
            if (is_over ? value_kind_of(value) == VALUE_NULL : value_map_part(over, name).size > 0)
                continue;
            pack_string(&pairs, name);
            pack_value(&pairs, value);
        }
    counted_close(map);

    pairs.is_failed |= base.data == NULL;
    return arena_take(arena, &pairs);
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

struct bytes json_text_of(struct arena *arena, struct bytes value)
{
    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    json_write(value, JSON_COMPACT, &text);
    return arena_take(arena, &text);
}

enum pawl_error json_value_of(struct arena *arena, struct bytes text,
                              const struct value_limits *limits, struct bytes *value_out,
                              struct pawl_diag *diag)
{
    struct buffer value = {0};
    const enum pawl_error error = json_read_large(text, limits, false, &value, diag);
    *value_out = arena_take(arena, &value);
    return error == PAWL_OK && value_out->data == NULL ? PAWL_E_NO_MEMORY : error;
}
