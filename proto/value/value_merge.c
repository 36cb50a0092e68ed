#include "proto/value/value_merge.h"

#include "proto/value/counted.h"

/* Packs the pairs of `map` that `except` does not have. */
static void pairs_copy(struct bytes map, struct bytes except, bool keeps_nulls, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head, name;
    struct bytes value, other;
    if (map.size == 0 || value_next(&cursor, &head) != PAWL_OK)
        return;
    while (value_next(&cursor, &name) == PAWL_OK && value_take(&cursor, &value) == PAWL_OK) {
        if ((!keeps_nulls && value_kind_of(value) == VALUE_NULL) ||
            (except.size > 0 && value_map_get(except, name.bytes, &other)))
            continue;
        pack_string(out, name.bytes);
        pack_value(out, value);
    }
}

uint32_t value_map_merge(struct bytes base, struct bytes changes, bool keeps_nulls,
                         struct buffer *out)
{
    const struct bytes none = {NULL, 0};
    const struct counted map = counted_map(out);
    pairs_copy(base, changes, keeps_nulls, out);
    pairs_copy(changes, none, keeps_nulls, out);
    return counted_close(map);
}
