#include "proto/large/summary.h"

#include <sodium.h>

#define SUMMARY_KEY "$large"

/* A map of one pair, and its key. */
static const struct bytes beginning = BYTES_INITIAL("\x81\xa6" SUMMARY_KEY);

static const struct {
    enum value_kind kind;
    const char *name;
} types[] = {{VALUE_STRING, "string"},
             {VALUE_BINARY, "binary"},
             {VALUE_ARRAY, "array"},
             {VALUE_MAP, "object"}};
enum { TYPE_COUNT = sizeof types / sizeof types[0], SUMMARY_MEMBER_COUNT = 4 };

bool member_id_parse(struct bytes text, uint8_t id_out[MEMBER_ID_BYTES])
{
    return text.size == MEMBER_ID_TEXT_BYTES - 1 &&
           sodium_hex2bin(id_out, MEMBER_ID_BYTES, (const char *)text.data, text.size, NULL, NULL,
                          NULL) == 0;
}

void summary_pack(struct buffer *out, const struct value_handle *handle)
{
    size_t type = 0;
    while (type + 1 < TYPE_COUNT && types[type].kind != handle->kind)
        type++;
    char id[MEMBER_ID_TEXT_BYTES];
    member_id_format(handle->id, id);

    buffer_append(out, beginning.data, beginning.size);
    pack_map(out, SUMMARY_MEMBER_COUNT);
    pack_pair_string(out, "type", bytes_string(types[type].name));
    pack_pair_unsigned(out, "length", handle->length);
    pack_pair_unsigned(out, "bytes", handle->size);
    pack_pair_string(out, "id", bytes_string(id));
}

void summaries_pack(struct buffer *out, struct bytes stored)
{
    struct value_cursor cursor = value_cursor_of(stored);
    const uint8_t *copied = stored.data;
    for (struct value_handle handle; handle_next(&cursor, &handle); copied = cursor.at) {
        buffer_append(out, copied, (size_t)(cursor.at - copied) - HANDLE_BYTES);
        summary_pack(out, &handle);
    }
    buffer_append(out, copied, stored.size - (size_t)(copied - stored.data));
}

static bool count_read(struct bytes map, const char *key, uint32_t *count_out)
{
    int64_t count;
    if (!value_integer(value_map_part(map, bytes_string(key)), &count) || count < 0 ||
        (uint64_t)count > LARGE_VALUE_BYTES_MAX)
        return false;
    *count_out = (uint32_t)count;
    return true;
}

/* Nothing is skipped before the heads fit, so nested imitations do not make a search quadratic. */
static bool is_flat_map(struct value_cursor *cursor)
{
    struct value_head head;
    if (value_next(cursor, &head) != PAWL_OK || head.kind != VALUE_MAP ||
        head.count != SUMMARY_MEMBER_COUNT)
        return false;
    for (size_t i = 0; i < 2 * (size_t)SUMMARY_MEMBER_COUNT; i++)
        if (value_next(cursor, &head) != PAWL_OK || head.kind == VALUE_MAP ||
            head.kind == VALUE_ARRAY)
            return false;
    return true;
}

static bool summary_take(struct value_cursor *cursor, struct value_handle *handle_out)
{
    if (!bytes_have_prefix(bytes_of(cursor->at, (size_t)(cursor->end - cursor->at)), beginning))
        return false;
    struct value_cursor ahead = {cursor->at + beginning.size, cursor->end};
    const uint8_t *begin = ahead.at;
    if (!is_flat_map(&ahead))
        return false;

    const struct bytes map = bytes_of(begin, (size_t)(ahead.at - begin));
    const struct bytes name = value_map_string(map, BYTES_LITERAL("type"));
    size_t type = 0;
    while (type < TYPE_COUNT && !bytes_equal(name, bytes_string(types[type].name)))
        type++;
    if (type == TYPE_COUNT || !count_read(map, "length", &handle_out->length) ||
        !count_read(map, "bytes", &handle_out->size) ||
        !member_id_parse(value_map_string(map, BYTES_LITERAL("id")), handle_out->id))
        return false;

    handle_out->kind = types[type].kind;
    *cursor = ahead;
    return true;
}

bool summary_read(struct bytes value, struct value_handle *handle_out)
{
    struct value_cursor cursor = value_cursor_of(value);
    return summary_take(&cursor, handle_out);
}

bool summary_next(struct value_cursor *cursor, struct bytes *summary_out,
                  struct value_handle *handle_out)
{
    const size_t size = (size_t)(cursor->end - cursor->at);
    if (size < MEMBER_ID_TEXT_BYTES ||
        memmem(cursor->at, size, beginning.data, beginning.size) == NULL)
        return false;

    struct value_head head;
    do {
        const uint8_t *begin = cursor->at;
        if (summary_take(cursor, handle_out)) {
            *summary_out = bytes_of(begin, (size_t)(cursor->at - begin));
            return true;
        }
    } while (value_next(cursor, &head) == PAWL_OK);
    return false;
}
