#include "workflow/rows/attribute.h"

bool attribute_value_is_valid(const struct value_head *value)
{
    switch (value->kind) {
    case VALUE_BOOL:
    case VALUE_INTEGER:
    case VALUE_UNSIGNED:
    case VALUE_FLOAT:
        return true;
    case VALUE_STRING:
        return value->bytes.size == 0 || memchr(value->bytes.data, 0, value->bytes.size) == NULL;
    case VALUE_NULL:
    case VALUE_BINARY:
    case VALUE_ARRAY:
    case VALUE_MAP:
    case VALUE_HANDLE:
        break;
    }
    return false;
}

/* ---- keys ---- */

enum term { TERM_BOOL = 1, TERM_NUMBER = 2, TERM_TEXT = 3 };

struct key {
    uint8_t *data;
    size_t size;
};

static void add(struct key *key, const void *data, size_t size)
{
    if (size > 0)
        memcpy(key->data + key->size, data, size);
    key->size += size;
}

static void add_byte(struct key *key, uint8_t byte)
{
    key->data[key->size++] = byte;
}

/* So that they sort as numbers do. */
static void add_real(struct key *key, double real)
{
    const uint64_t sign = (uint64_t)1 << 63;
    uint8_t sorted[8];
    uint64_t bits;
    real = real == 0 ? 0 : real; /* there are two zeros */
    memcpy(&bits, &real, sizeof bits);
    be64_put(sorted, (bits & sign) != 0 ? ~bits : bits | sign);
    add_byte(key, TERM_NUMBER);
    add(key, sorted, sizeof sorted);
}

static void add_text(struct key *key, struct bytes text)
{
    add_byte(key, TERM_TEXT);
    add(key, text.data, text.size < ATTRIBUTE_TERM_BYTES ? text.size : ATTRIBUTE_TERM_BYTES);
}

static void add_term(struct key *key, const struct value_head *value)
{
    switch (value->kind) {
    case VALUE_BOOL:
        add_byte(key, TERM_BOOL);
        add_byte(key, value->boolean);
        return;
    case VALUE_INTEGER:
        add_real(key, (double)value->integer);
        return;
    case VALUE_UNSIGNED:
        add_real(key, (double)value->unsigned_integer);
        return;
    case VALUE_FLOAT:
        add_real(key, value->real);
        return;
    case VALUE_STRING:
        add_text(key, value->bytes);
        add_byte(key, 0);
        return;
    case VALUE_NULL:
    case VALUE_BINARY:
    case VALUE_ARRAY:
    case VALUE_MAP:
    case VALUE_HANDLE:
        return; /* no attribute is one */
    }
}

/* Of a name, with room for a value and a run. */
static struct key key_of_name(struct arena *arena, struct bytes namespace_name, struct bytes name)
{
    struct key key = {
        arena_room(arena, namespace_name.size + name.size + ATTRIBUTE_TERM_BYTES + 2 + 2 + 16), 0};
    if (key.data == NULL)
        return key;
    add(&key, namespace_name.data, namespace_name.size);
    add_byte(&key, 0);
    add(&key, name.data, name.size);
    add_byte(&key, 0);
    return key;
}

struct bytes key_search(struct arena *arena, struct bytes namespace_name, struct bytes name,
                        const struct value_head *value, const struct id128 *run)
{
    struct key key = key_of_name(arena, namespace_name, name);
    if (key.data == NULL)
        return bytes_of(NULL, 0);
    if (value != NULL)
        add_term(&key, value);
    if (run != NULL)
        add(&key, run->byte, sizeof run->byte);
    return bytes_of(key.data, key.size);
}

struct bytes key_search_term(struct arena *arena, struct bytes namespace_name, struct bytes name,
                             const struct value_head *value)
{
    const struct bytes key = key_search(arena, namespace_name, name, value, NULL);
    return bytes_of(key.data, key.size - (key.size > 0 && value->kind == VALUE_STRING));
}

struct bytes key_search_kind(struct arena *arena, struct bytes namespace_name, struct bytes name,
                             const struct value_head *value)
{
    const struct bytes key = key_search(arena, namespace_name, name, value, NULL);
    const size_t size = namespace_name.size + 1 + name.size + 1 + 1;
    return bytes_of(key.data, key.size > 0 ? size : 0);
}

struct bytes key_search_status(struct arena *arena, struct bytes namespace_name, uint8_t status,
                               struct id128 run)
{
    const struct value_head value = {.kind = VALUE_STRING,
                                     .bytes = bytes_string(run_status_name(status))};
    return key_search(arena, namespace_name, SEARCH_STATUS, &value, &run);
}

struct bytes key_search_id(struct arena *arena, struct bytes namespace_name,
                           struct bytes workflow_id, struct id128 run)
{
    const struct value_head value = {.kind = VALUE_STRING, .bytes = workflow_id};
    return key_search(arena, namespace_name, SEARCH_ID, &value, &run);
}

bool key_search_run(struct bytes key, struct id128 *run_out)
{
    if (key.size < sizeof run_out->byte)
        return false;
    memcpy(run_out->byte, key.data + key.size - sizeof run_out->byte, sizeof run_out->byte);
    return true;
}

/* ---- since when ---- */

#define SINCE_FOR_BOTH ((uint64_t)1 << 63)

bool search_since_read(struct bytes row, struct search_since *since_out)
{
    if (row.size != 8 && row.size != 16 && row.size != 24 && row.size != 40)
        return false;
    const uint64_t first = be64_get(row.data);
    since_out->statuses_us = first & ~SINCE_FOR_BOTH;
    since_out->concerns_us = row.size >= 24 ? be64_get(row.data + 16) : 0;
    since_out->ids_us = row.size >= 16                  ? be64_get(row.data + 8)
                        : (first & SINCE_FOR_BOTH) != 0 ? since_out->statuses_us
                                                        : 0;
    since_out->has_run_index = row.size == 40;
    since_out->indexed_from = (struct id128){{0}};
    if (since_out->has_run_index)
        memcpy(since_out->indexed_from.byte, row.data + 24, 16);
    return true;
}

struct bytes search_since_pack(struct arena *arena, struct search_since since)
{
    const bool is_same = since.ids_us == since.statuses_us && since.concerns_us == 0;
    uint8_t *row = arena_alloc(arena, 40);
    be64_put(row, since.statuses_us | (is_same ? SINCE_FOR_BOTH : 0));
    be64_put(row + 8, since.ids_us);
    be64_put(row + 16, since.concerns_us);
    memcpy(row + 24, since.indexed_from.byte, 16);
    if (since.has_run_index)
        return bytes_of(row, 40);
    if (since.concerns_us != 0)
        return bytes_of(row, 24);
    return bytes_of(row, is_same || since.ids_us == 0 ? 8 : 16);
}

/* ---- the map ---- */

bool attributes_next(struct attributes *attributes, struct bytes *name_out,
                     struct value_head *value_out)
{
    struct value_head head;
    if (!attributes->has_begun) {
        attributes->has_begun = true;
        attributes->cursor = value_cursor_of(attributes->map);
        attributes->is_broken =
            value_next(&attributes->cursor, &head) != PAWL_OK || head.kind != VALUE_MAP;
        attributes->left = attributes->is_broken ? 0 : head.count;
    }
    if (attributes->left == 0)
        return false;
    attributes->left--;
    attributes->is_broken = value_next(&attributes->cursor, &head) != PAWL_OK ||
                            head.kind != VALUE_STRING ||
                            value_next(&attributes->cursor, value_out) != PAWL_OK ||
                            !(attribute_value_is_valid(value_out) ||
                              (attributes->has_nulls && value_out->kind == VALUE_NULL));
    if (attributes->is_broken)
        return false;
    if (value_out->kind == VALUE_NULL)
        return attributes_next(attributes, name_out, value_out);
    *name_out = head.bytes;
    return true;
}
