/* Iterates over a map or an array:
 *
 *     for (struct members at = members_of(map); members_next(&at);)
 *         use(at.key, at.value);
 */
#ifndef PAWL_GATEWAY_MEMBERS_H
#define PAWL_GATEWAY_MEMBERS_H

#include "proto/value/value.h"

struct members {
    struct value_cursor cursor;
    uint32_t count; /* 0 if the value is neither a map nor an array */
    uint32_t taken;
    bool is_map;
    struct bytes key; /* the text of the current key; empty in an array */
    struct bytes value;
};

/* `container` must have no bytes after its value. */
static inline struct members members_of(struct bytes container)
{
    struct members members = {.cursor = value_cursor_of(container)};
    struct value_head head;
    if (container.size > 0 && value_next(&members.cursor, &head) == PAWL_OK &&
        (head.kind == VALUE_MAP || head.kind == VALUE_ARRAY)) {
        members.count = head.count;
        members.is_map = head.kind == VALUE_MAP;
    }
    return members;
}

static inline bool members_next(struct members *members)
{
    struct value_head key = {.bytes = {NULL, 0}};
    if (members->taken == members->count ||
        (members->is_map && value_next(&members->cursor, &key) != PAWL_OK))
        return false;
    members->taken++;
    members->key = key.bytes;
    if (members->taken < members->count)
        return value_take(&members->cursor, &members->value) == PAWL_OK;
    /* The last member, which is often the payload, needs no scan. */
    members->value =
        bytes_of(members->cursor.at, (size_t)(members->cursor.end - members->cursor.at));
    return members->value.size > 0;
}

#endif
