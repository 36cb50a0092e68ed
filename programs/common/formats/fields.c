#include "programs/common/formats/fields.h"

#include <stdlib.h>

#include "proto/value/counted.h"

struct field {
    struct bytes name, value; /* both encoded */
};

static int by_name_and_position(const void *left, const void *right)
{
    const struct field *a = left, *b = right;
    struct bytes first = {0}, second = {0};
    (void)value_string(a->name, &first);
    (void)value_string(b->name, &second);
    const int order = bytes_compare(first, second);
    return order != 0 ? order : (a->name.data > b->name.data) - (a->name.data < b->name.data);
}

/* Returns how many consecutive fields have the name of the first. */
static uint32_t repeat_count(const struct field *first, const struct field *end)
{
    const struct field *at = first + 1;
    while (at < end && bytes_equal(at->name, first->name))
        at++;
    return (uint32_t)(at - first);
}

static void map_pack(struct field *all, size_t count, struct buffer *out)
{
    const struct field *end = all + count;
    qsort(all, count, sizeof *all, by_name_and_position);

    const struct counted map = counted_map(out);
    for (const struct field *at = all; at < end;) {
        uint32_t repeats = repeat_count(at, end);
        pack_value(out, at->name);
        if (repeats > 1)
            pack_array(out, repeats);
        for (; repeats > 0; repeats--, at++)
            pack_value(out, at->value);
    }
    counted_close(map);
}

static bool field_next(struct value_cursor *cursor, struct field *field_out)
{
    return cursor->at != cursor->end && value_take(cursor, &field_out->name) == PAWL_OK &&
           value_take(cursor, &field_out->value) == PAWL_OK;
}

void fields_take(struct fields *fields, struct buffer *value_out)
{
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&fields->pairs)), ahead = cursor;
    size_t count = 0;
    for (struct field field; field_next(&ahead, &field);)
        count++;

    /* The index of millions of siblings exceeds the limit of a buffer. */
    struct field *index = calloc(count + 1, sizeof *index);
    for (size_t i = 0; index != NULL && i < count; i++)
        (void)field_next(&cursor, &index[i]);

    if (fields->pairs.is_failed || index == NULL)
        value_out->is_failed = true;
    else
        map_pack(index, count, value_out);
    free(index);
    buffer_done(&fields->pairs);
}
