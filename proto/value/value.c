#include "proto/value/value.h"

#include "proto/base/limits.h"
#include "proto/value/value_head.h"
#include "proto/value/value_scalar.h"

/* No value of that size has so many nodes. The count only bounds the work for YAML's aliases. */
const struct value_limits value_limits_default = {
    .bytes_max = VALUE_BYTES_MAX, .depth_max = VALUE_DEPTH_MAX, .nodes_max = VALUE_BYTES_MAX + 1};
const struct bytes value_null = {(const uint8_t[]){0xc0}, 1};
const struct bytes value_empty_map = {(const uint8_t[]){0x80}, 1};

enum pawl_error value_next(struct value_cursor *cursor, struct value_head *head_out)
{
    return head_next(cursor, head_out);
}

/* Passes short scalars and the heads of short containers, until near the end. Returns the number of
 * values that are still pending. */
static inline uint64_t short_heads_skip(struct value_cursor *cursor, uint64_t pending)
{
    if (cursor->end - cursor->at < SHORT_SCALAR_BYTES_MAX)
        return pending;

    const uint8_t *at = cursor->at, *const last = cursor->end - SHORT_SCALAR_BYTES_MAX;
    for (; pending > 0 && at <= last; pending--) {
        const uint8_t first = *at;
        if (is_short_string(first)) {
            at += first - 0x9fU;
        } else if (first == FLOAT64_FORM) {
            at += 1 + sizeof(double);
        } else if ((first & 0xe0) == 0x80) {
            pending += (first & 0x0fU) << (first < 0x90);
            at++;
        } else if (short_scalar_bytes(first) > 0) {
            at += short_scalar_bytes(first);
        } else {
            break;
        }
    }
    cursor->at = at;
    return pending;
}

enum pawl_error value_skip(struct value_cursor *cursor)
{
    struct value_cursor ahead = *cursor;
    uint64_t pending = 1; /* values still to be stepped over; each takes a byte at least */
    while (pending > 0) {
        struct value_head head;
        TRY(head_next(&ahead, &head));
        pending--;
        if (head.kind == VALUE_ARRAY)
            pending += head.count;
        else if (head.kind == VALUE_MAP)
            pending += 2 * (uint64_t)head.count;
        pending = short_heads_skip(&ahead, pending);
        if (pending > (size_t)(ahead.end - ahead.at))
            return PAWL_E_INVALID;
    }
    cursor->at = ahead.at;
    return PAWL_OK;
}

enum pawl_error value_take(struct value_cursor *cursor, struct bytes *value_out)
{
    const uint8_t *begin = cursor->at;
    TRY(value_skip(cursor));
    *value_out = bytes_of(begin, (size_t)(cursor->at - begin));
    return PAWL_OK;
}

/* The head of a value as a whole; false when there is none. */
static bool head_of(struct bytes value, struct value_head *head_out)
{
    struct value_cursor cursor = value_cursor_of(value);
    return head_next(&cursor, head_out) == PAWL_OK;
}

enum value_kind value_kind_of(struct bytes value)
{
    struct value_head head;
    return head_of(value, &head) ? head.kind : VALUE_NULL;
}

bool value_map_get(struct bytes value, struct bytes key, struct bytes *value_out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head map;
    if (head_next(&cursor, &map) != PAWL_OK || map.kind != VALUE_MAP)
        return false;
    for (uint32_t i = 0; i < map.count; i++) {
        struct value_head head;
        if (head_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_STRING)
            return false;
        if (bytes_equal(head.bytes, key))
            return value_take(&cursor, value_out) == PAWL_OK;
        if (value_skip(&cursor) != PAWL_OK)
            return false;
    }
    return false;
}

struct bytes value_map_part(struct bytes value, struct bytes key)
{
    struct bytes part;
    return value_map_get(value, key, &part) ? part : (struct bytes){NULL, 0};
}

struct bytes value_map_string(struct bytes value, struct bytes key)
{
    struct bytes found, text;
    if (!value_map_get(value, key, &found) || !value_string(found, &text))
        return (struct bytes){NULL, 0};
    return text;
}

struct bytes value_map_binary(struct bytes value, struct bytes key)
{
    struct bytes found;
    struct value_head head;
    if (!value_map_get(value, key, &found) || !head_of(found, &head) || head.kind != VALUE_BINARY)
        return (struct bytes){NULL, 0};
    return head.bytes;
}

bool value_string(struct bytes value, struct bytes *text_out)
{
    struct value_head head;
    if (!head_of(value, &head) || head.kind != VALUE_STRING)
        return false;
    *text_out = head.bytes;
    return true;
}

bool value_boolean(struct bytes value, bool *boolean_out)
{
    struct value_head head;
    if (!head_of(value, &head) || head.kind != VALUE_BOOL)
        return false;
    *boolean_out = head.boolean;
    return true;
}

bool value_map_is_true(struct bytes value, struct bytes key)
{
    struct bytes found;
    bool boolean = false;
    return value_map_get(value, key, &found) && value_boolean(found, &boolean) && boolean;
}

bool value_integer(struct bytes value, int64_t *integer_out)
{
    struct value_head head;
    if (!head_of(value, &head))
        return false;
    if (head.kind == VALUE_INTEGER) {
        *integer_out = head.integer;
        return true;
    }
    if (head.kind != VALUE_FLOAT || !(head.real >= -0x1p63 && head.real < 0x1p63) ||
        (double)(int64_t)head.real != head.real)
        return false;
    *integer_out = (int64_t)head.real;
    return true;
}
