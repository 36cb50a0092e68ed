#include "proto/value/value_merge.h"

/* Counts the pairs of `map` that `except` does not have, and packs them unless `out` is NULL. */
static uint32_t pairs_copy(struct bytes map, struct bytes except, bool keeps_nulls,
                           struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head, name;
    struct bytes value, other;
    uint32_t count = 0;
    if (map.size == 0 || value_next(&cursor, &head) != PAWL_OK)
        return 0;
    while (value_next(&cursor, &name) == PAWL_OK && value_take(&cursor, &value) == PAWL_OK) {
        if ((!keeps_nulls && value_kind_of(value) == VALUE_NULL) ||
            (except.size > 0 && value_map_get(except, name.bytes, &other)))
            continue;
        count++;
        if (out == NULL)
            continue;
        pack_string(out, name.bytes);
        pack_value(out, value);
    }
    return count;
}

uint32_t value_map_merge(struct bytes base, struct bytes changes, bool keeps_nulls,
                         struct buffer *out)
{
    const struct bytes none = {NULL, 0};
    const uint32_t count =
        pairs_copy(base, changes, keeps_nulls, NULL) + pairs_copy(changes, none, keeps_nulls, NULL);
    pack_map(out, count);
    (void)pairs_copy(base, changes, keeps_nulls, out);
    (void)pairs_copy(changes, none, keeps_nulls, out);
    return count;
}
