/* A provider sends each member of a message in pieces, and needs even those back that pawl does not
 * know, such as the signature of its reasoning. So one rule joins all members: texts are
 * concatenated, maps are joined member by member, and the last of other values counts.
 *
 * The pieces of one value are kept as a sequence of encoded values, and joined once, at the end.
 */
#include "programs/connect/model/deltas.h"

#include "programs/common/resources/document.h"
#include "programs/connect/call/values.h"

/* The members of one map, or the elements of one list. Each piece is compared with each of them. */
enum { GROUPS_MAX = 4096 };

struct group {
    struct bytes key;   /* of a member */
    struct bytes first; /* the first piece of an element */
    struct bytes index; /* of a tool call, in the latest piece that has its ID */
    struct buffer pieces;
};

static void pieces_join(struct bytes key, struct bytes pieces, struct buffer *out);

static bool piece_next(struct value_cursor *pieces, struct bytes *piece_out)
{
    return pieces->at < pieces->end && value_take(pieces, piece_out) == PAWL_OK;
}

/* ---- groups: a buffer of `struct group` ---- */

static size_t group_count(const struct buffer *groups)
{
    return groups->size / sizeof(struct group);
}

static struct group *group_at(const struct buffer *groups, size_t index)
{
    return (struct group *)(void *)groups->data + index;
}

/* Appends a piece to a group, which is a new one if `index` is their count. */
static void group_extend(struct buffer *groups, size_t index, struct bytes key, struct bytes piece)
{
    if (index == group_count(groups))
        buffer_append(groups, &(struct group){.key = key, .first = piece}, sizeof(struct group));
    if (index < group_count(groups))
        pack_value(&group_at(groups, index)->pieces, piece);
}

/* Frees the groups. */
static void groups_pack(struct buffer *groups, bool has_keys, struct buffer *out)
{
    for (size_t i = 0; i < group_count(groups); i++) {
        struct group *group = group_at(groups, i);
        if (has_keys)
            pack_string(out, group->key);
        pieces_join(group->key, buffer_bytes(&group->pieces), out);
        out->is_failed |= group->pieces.is_failed;
        buffer_done(&group->pieces);
    }

    out->is_failed |= groups->is_failed;
    buffer_done(groups);
}

/* ---- texts and maps ---- */

/* Some servers repeat these in every piece. */
static bool is_label(struct bytes key)
{
    static const char *const labels[] = {"role", "id", "type", "name", "format", "channel"};

    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
        if (bytes_equal(key, bytes_string(labels[i])))
            return true;
    return false;
}

/* A server can send a call twice. No valid object is a repetition of a shorter one. */
static size_t unrepeated_size(struct bytes text)
{
    for (size_t size = 1; size <= text.size / 2; size++)
        if (text.size % size == 0 && text.data[0] == '{' && text.data[size - 1] == '}' &&
            memcmp(text.data, text.data + size, text.size - size) == 0)
            return size;
    return text.size;
}

static void texts_join(struct bytes key, struct bytes pieces, struct buffer *out)
{
    struct buffer joined = {0};
    struct bytes piece, text;
    for (struct value_cursor at = value_cursor_of(pieces); piece_next(&at, &piece);)
        if (value_string(piece, &text) && (joined.size == 0 || !is_label(key)))
            buffer_append(&joined, text.data, text.size);

    if (bytes_equal(key, KEY("arguments")))
        joined.size = unrepeated_size(buffer_bytes(&joined));
    pack_string(out, buffer_bytes(&joined));
    out->is_failed |= joined.is_failed;
    buffer_done(&joined);
}

static void maps_join(struct bytes key, struct bytes pieces, struct buffer *out)
{
    struct buffer groups = {.limit = GROUPS_MAX * sizeof(struct group)};
    struct bytes piece, name, value;
    for (struct value_cursor at = value_cursor_of(pieces); piece_next(&at, &piece);)
        for (struct value_cursor members = members_of(piece);
             member_next(&members, &name, &value);) {
            size_t i = 0;
            while (i < group_count(&groups) && !bytes_equal(group_at(&groups, i)->key, name))
                i++;

            /* Only a stream numbers its tool calls. */
            if (!bytes_equal(key, KEY("tool_calls")) || !bytes_equal(name, KEY("index")))
                group_extend(&groups, i, name, value);
        }

    pack_map(out, (uint32_t)group_count(&groups));
    groups_pack(&groups, true, out);
}

/* ---- lists ---- */

static bool have_same(struct bytes one, struct bytes other, const char *key)
{
    return bytes_equal(value_member(one, key), value_member(other, key));
}

static bool names_other_tool(struct bytes one, struct bytes other)
{
    const struct bytes name = value_map_string(value_member(one, "function"), KEY("name"));
    const struct bytes other_name = value_map_string(value_member(other, "function"), KEY("name"));

    return name.size > 0 && other_name.size > 0 && !bytes_equal(name, other_name);
}

/* Some servers omit `index`, some give every call the index 0, and some give one call several. So
 * the ID decides, and a piece without one continues the latest call that fits. */
static size_t tool_call_find(const struct buffer *groups, struct bytes piece)
{
    const bool has_id = value_map_string(piece, KEY("id")).size > 0;
    const struct bytes index = value_member(piece, "index");

    for (size_t i = group_count(groups); i > 0; i--) {
        struct group *group = group_at(groups, i - 1);
        const bool has_index = value_kind_of(index) != VALUE_INTEGER ||
                               bytes_equal(index, value_member(group->first, "index")) ||
                               bytes_equal(index, group->index);
        if (has_id ? !have_same(group->first, piece, "id") || names_other_tool(group->first, piece)
                   : !has_index)
            continue;
        if (has_id)
            group->index = index;
        return i - 1;
    }
    return group_count(groups);
}

/* A part with text continues the last part if that is of its kind. Other parts arrive complete. */
static size_t part_find(const struct buffer *groups, struct bytes piece)
{
    const size_t count = group_count(groups);
    const bool has_text =
        value_member(piece, "text").size > 0 || value_member(piece, "thinking").size > 0 ||
        value_member(piece, "summary").size > 0 || value_member(piece, "signature").size > 0;
    if (count == 0 || !has_text)
        return count;

    const struct bytes last = group_at(groups, count - 1)->first;
    return have_same(last, piece, "type") && have_same(last, piece, "index") ? count - 1 : count;
}

/* A content that starts as a list of parts can continue as plain text. */
static void elements_collect(struct bytes pieces, struct buffer *elements)
{
    struct bytes piece, text;
    for (struct value_cursor at = value_cursor_of(pieces); piece_next(&at, &piece);) {
        const struct value_cursor list = elements_of(piece);
        buffer_append(elements, list.at, (size_t)(list.end - list.at));

        if (value_string(piece, &text) && text.size > 0) {
            pack_map(elements, 2);
            pack_pair_string(elements, "type", KEY("text"));
            pack_pair_string(elements, "text", text);
        }
    }
}

static void lists_join(struct bytes key, struct bytes pieces, struct buffer *out)
{
    const bool is_tool_calls = bytes_equal(key, KEY("tool_calls"));
    struct buffer elements = {0}, groups = {.limit = GROUPS_MAX * sizeof(struct group)};
    struct bytes piece;
    elements_collect(pieces, &elements);

    for (struct value_cursor at = value_cursor_of(buffer_bytes(&elements));
         !elements.is_failed && piece_next(&at, &piece);)
        group_extend(&groups,
                     is_tool_calls ? tool_call_find(&groups, piece) : part_find(&groups, piece),
                     key, piece);

    pack_array(out, (uint32_t)group_count(&groups));
    groups_pack(&groups, false, out);
    out->is_failed |= elements.is_failed;
    buffer_done(&elements);
}

static void pieces_join(struct bytes key, struct bytes pieces, struct buffer *out)
{
    struct bytes piece, last = value_null;
    for (struct value_cursor at = value_cursor_of(pieces); piece_next(&at, &piece);)
        if (value_kind_of(piece) != VALUE_NULL && value_kind_of(last) != VALUE_ARRAY)
            last = piece;

    if (value_kind_of(last) == VALUE_ARRAY)
        lists_join(key, pieces, out);
    else if (value_kind_of(last) == VALUE_MAP)
        maps_join(key, pieces, out);
    else if (value_kind_of(last) == VALUE_STRING)
        texts_join(key, pieces, out);
    else
        pack_value(out, last);
}

void deltas_join(struct bytes deltas, struct buffer *out)
{
    maps_join(KEY("message"), deltas, out);
}
