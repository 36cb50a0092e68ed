#include "proto/reasons/reasons.h"

#include <assert.h>

#include "proto/base/arena_take.h"
#include "proto/base/utf8.h"
#include "proto/value/counted.h"

/* Longer than any name, and short enough that a hostile input cannot inflate its own error. */
enum { TEXT_BYTES_MAX = 1024 };

static const char *const names[] = {
#define REASON_ROW(group, id, name, meaning) name,
#include "proto/reasons/reasons.def"
#undef REASON_ROW
};

struct reason_value named_text(const char *key, struct bytes text)
{
    /* A string that is not UTF-8 would make the whole response undecodable. */
    text = utf8_cut(text, TEXT_BYTES_MAX);
    text.size = utf8_valid_size(text);
    return (struct reason_value){.key = key, .kind = NAMED_TEXT, .bytes = text};
}

struct reason_value named_string(const char *key, const char *text)
{
    return named_text(key, bytes_string(text));
}

struct reason_value named_number(const char *key, uint64_t number)
{
    return (struct reason_value){.key = key, .kind = NAMED_NUMBER, .number = number};
}

struct reason_value named_flag(const char *key, bool flag)
{
    return (struct reason_value){.key = key, .kind = NAMED_FLAG, .number = flag};
}

struct reason_value named_packed(const char *key, struct bytes value)
{
    return (struct reason_value){.key = key, .kind = NAMED_PACKED, .bytes = value};
}

struct reason reason_from(enum reason_id id)
{
    assert((size_t)id < sizeof names / sizeof names[0]);
    return (struct reason){.name = bytes_string(names[id])};
}

static struct bytes values_of(struct reason reason)
{
    return reason.values.size > 0 ? reason.values : value_empty_map;
}

static bool is_added(struct reason reason, const struct reason_value *value)
{
    const bool has_bytes = value->kind == NAMED_TEXT || value->kind == NAMED_PACKED;
    if (has_bytes && value->bytes.size == 0)
        return false;

    struct bytes earlier;
    return !value_map_get(values_of(reason), bytes_string(value->key), &earlier);
}

static void member_pack(struct buffer *out, const struct reason_value *value)
{
    pack_text(out, value->key);
    switch (value->kind) {
    case NAMED_TEXT:
        pack_string(out, value->bytes);
        break;
    case NAMED_NUMBER:
        pack_unsigned(out, value->number);
        break;
    case NAMED_FLAG:
        pack_bool(out, value->number != 0);
        break;
    case NAMED_PACKED:
        pack_value(out, value->bytes);
        break;
    }
}

struct reason reason_add(struct arena *arena, struct reason reason,
                         const struct reason_value *values, size_t count)
{
    struct value_cursor earlier = value_cursor_of(values_of(reason));
    struct value_head head;
    if (value_next(&earlier, &head) != PAWL_OK || head.kind != VALUE_MAP)
        return reason;

    struct buffer map = {0};
    const struct counted merged = counted_map(&map);
    buffer_append(&map, earlier.at, (size_t)(earlier.end - earlier.at));
    for (size_t i = 0; i < count; i++)
        if (is_added(reason, &values[i]))
            member_pack(&map, &values[i]);
    counted_close(merged);

    const struct bytes copy = arena_take(arena, &map);
    if (copy.data != NULL)
        reason.values = copy;
    return reason;
}

struct reason reason_or_general(struct reason reason, const char *code,
                                char name[REASON_GENERAL_BYTES])
{
    if (reason.name.size > 0)
        return reason;

    size_t size = 0;
    for (; code[size] != '\0' && size < REASON_GENERAL_BYTES; size++) {
        const bool is_capital = code[size] >= 'A' && code[size] <= 'Z';
        name[size] = (char)(is_capital          ? code[size] - 'A' + 'a'
                            : code[size] == '_' ? '-'
                                                : code[size]);
    }
    return (struct reason){.name = bytes_of(name, size)};
}

bool reason_is(struct reason reason, enum reason_id id)
{
    return bytes_equal(reason.name, reason_from(id).name);
}

bool reason_has(struct reason reason, const char *key)
{
    struct bytes value;
    bool flag = false;
    if (!value_map_get(values_of(reason), bytes_string(key), &value))
        return false;
    return !value_boolean(value, &flag) || flag;
}

uint32_t reason_pair_count(struct reason reason)
{
    return reason.name.size > 0 ? 2 : 0;
}

void reason_pack(struct buffer *out, struct reason reason)
{
    if (reason.name.size == 0)
        return;

    pack_pair_string(out, "reason", reason.name);
    pack_text(out, "values");
    pack_value(out, values_of(reason));
}

struct reason reason_unpack(struct bytes map)
{
    struct reason reason = {.name = value_map_string(map, BYTES_LITERAL("reason"))};
    (void)value_map_get(map, BYTES_LITERAL("values"), &reason.values);
    return reason;
}
