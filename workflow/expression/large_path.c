#include "workflow/expression/large_path.h"

#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "workflow/expression/data/text.h"

enum { KEY_BYTES_MAX = 40, PATH_BYTES_MAX = 160 }; /* a message has room for so much */

/* One step from the root towards a member. */
struct way {
    const struct way *from; /* NULL: this is the root */
    struct bytes key;       /* data NULL: the step is `index` */
    uint32_t index;
};

struct search {
    const uint8_t *member;
    struct text path;
};

static bool is_identifier(struct bytes key)
{
    for (size_t i = 0; i < key.size; i++) {
        const uint8_t lower = key.data[i] | 0x20;
        const bool is_digit = key.data[i] >= '0' && key.data[i] <= '9';
        if (!(lower >= 'a' && lower <= 'z') && key.data[i] != '_' && !(is_digit && i > 0))
            return false;
    }
    return key.size > 0;
}

static void way_append(struct text *path, const struct way *way)
{
    if (way->from == nullptr)
        return;
    way_append(path, way->from);

    const struct bytes key = utf8_cut(way->key, KEY_BYTES_MAX);
    const bool is_name = is_identifier(key);
    if (is_name || path->size == 0)
        text_append_byte(path, '.');
    if (is_name) {
        text_append(path, key);
        return;
    }
    text_append_byte(path, '[');
    text_append_json(path, way->key.data != nullptr ? datum_text(key) : datum_integer(way->index));
    text_append_byte(path, ']');
}

static bool is_found_at(struct search *search, const uint8_t *member, const struct way *way)
{
    if (search->member != nullptr && search->member != member)
        return false;

    way_append(&search->path, way);
    return true;
}

/* Moves the cursor past one value, unless the member is in it. */
static bool encoded_search(struct search *search, struct value_cursor *cursor,
                           const struct way *way)
{
    struct value_head head;
    if (value_next(cursor, &head) != PAWL_OK)
        return false;
    if (head.kind == VALUE_HANDLE)
        return is_found_at(search, head.bytes.data, way);

    const uint32_t count = head.kind == VALUE_ARRAY || head.kind == VALUE_MAP ? head.count : 0;
    for (uint32_t i = 0; i < count; i++) {
        struct value_head key = {.bytes = {}};
        if (head.kind == VALUE_MAP && value_next(cursor, &key) != PAWL_OK)
            return false;
        if (encoded_search(search, cursor, &(struct way){way, key.bytes, i}))
            return true;
    }
    return false;
}

static bool datum_search(struct search *search, struct datum datum, const struct way *way)
{
    if (datum.is_encoded)
        return encoded_search(
            search, &(struct value_cursor){datum.encoded, datum.encoded + datum.size}, way);
    if (datum.kind < DATUM_ARRAY)
        return datum.kind == DATUM_LARGE && is_found_at(search, datum.text, way);

    for (uint32_t i = 0; i < datum.size; i++) {
        const bool is_array = datum.kind == DATUM_ARRAY;
        const struct way next = {
            way, is_array ? (struct bytes){} : datum_bytes(datum.entries->at[i].key), i};
        if (datum_search(search, is_array ? datum.items->at[i] : datum.entries->at[i].value, &next))
            return true;
    }
    return false;
}

struct bytes large_path(struct arena *arena, struct bytes variable, struct datum root,
                        const uint8_t *member)
{
    struct work work = {.arena = arena, .fuel = EXPRESSION_FUEL};
    struct search search = {.member = member, .path = {.work = &work}};
    if (variable.size > 0)
        text_append_byte(&search.path, '$');
    text_append(&search.path, variable);

    if (!datum_search(&search, root, &(struct way){}) || search.path.is_failed)
        return (struct bytes){};
    if (search.path.size == 0)
        return BYTES_LITERAL(".");
    return utf8_cut(bytes_of(search.path.data, search.path.size), PATH_BYTES_MAX);
}
