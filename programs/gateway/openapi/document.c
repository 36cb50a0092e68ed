#include "programs/gateway/openapi/document.h"

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "proto/text/yaml.h"
#include "proto/value/counted.h"

enum {
    MERGED_DEPTH = 3, /* the document, `paths` or `components`, and a path or a kind of component */
    REFERENCES_MAX = 16,
};

static const struct value_limits document_limits = {
    .bytes_max = 16 << 20, .depth_max = 64, .nodes_max = 1 << 20};

static bool is_extension(struct bytes key)
{
    return bytes_have_prefix(key, BYTES_LITERAL("x-")) && !text_is(key, "x-permission");
}

/* Lists at the top level, such as `tags`, are concatenated without repetitions. */
static void lists_merge(struct bytes a, struct bytes b, struct buffer *out)
{
    struct buffer elements = {0};
    uint32_t count = members_of(a).count;
    for (struct members at = members_of(a); members_next(&at);)
        pack_value(&elements, at.value);
    for (struct members at = members_of(b); members_next(&at);) {
        bool is_new = true;
        for (struct members old = members_of(a); members_next(&old);)
            is_new &= !bytes_equal(value_member(old.value, "name"), value_member(at.value, "name"));
        if (is_new)
            pack_value(&elements, at.value);
        count += is_new;
    }
    pack_array(out, count);
    buffer_append(out, elements.data, elements.size);
    out->is_failed |= elements.is_failed;
    buffer_done(&elements);
}

struct indexed_member {
    struct bytes key, value;
};

/* The members of a map. A search in the packed map would parse every value before the match. */
struct map_index {
    struct indexed_member *members; /* NULL: no memory */
    uint32_t count;
};

static struct map_index map_index_of(struct bytes map, struct arena *arena)
{
    struct members at = members_of(map);
    struct map_index index = {0};

    /* One spare member keeps an empty map from looking like a failure. */
    index.members = arena_array(arena, (size_t)at.count + 1, sizeof *index.members);
    while (index.members != NULL && members_next(&at))
        index.members[index.count++] = (struct indexed_member){at.key, at.value};
    return index;
}

static struct bytes map_index_find(struct map_index index, struct bytes key)
{
    for (uint32_t i = 0; i < index.count; i++)
        if (bytes_equal(index.members[i].key, key))
            return index.members[i].value;
    return bytes_of(NULL, 0);
}

/* Returns false, and sets *conflict_out to the key, if both define something differently. */
static bool merge(struct bytes a, struct bytes b, unsigned depth, struct arena *scratch,
                  struct buffer *out, struct bytes *conflict_out)
{
    if (b.size == 0 || bytes_equal(a, b)) {
        pack_value(out, a);
        return true;
    }
    if (depth == 1 && value_kind_of(a) == VALUE_ARRAY && value_kind_of(b) == VALUE_ARRAY) {
        lists_merge(a, b, out);
        return true;
    }
    if (depth == MERGED_DEPTH || value_kind_of(a) != VALUE_MAP || value_kind_of(b) != VALUE_MAP)
        return false;

    const struct map_index old = map_index_of(a, scratch), added = map_index_of(b, scratch);
    if (old.members == NULL || added.members == NULL) {
        out->is_failed = true;
        return true;
    }

    const struct counted map = counted_map(out);

    for (uint32_t i = 0; i < old.count; i++) {
        const struct indexed_member at = old.members[i];
        pack_string(out, at.key);
        *conflict_out = at.key;
        /* Top-level extensions hold each fragment's own YAML anchors. */
        const bool is_private = depth == 0 && is_extension(at.key);
        const struct bytes other = is_private ? at.value : map_index_find(added, at.key);
        if (!merge(at.value, other, depth + 1, scratch, out, conflict_out))
            return false;
    }

    for (uint32_t i = 0; i < added.count; i++)
        if (map_index_find(old, added.members[i].key).size == 0) {
            pack_string(out, added.members[i].key);
            pack_value(out, added.members[i].value);
        }
    counted_close(map);
    return true;
}

static enum pawl_error fragment_add(const struct fragment *fragment, struct buffer *document,
                                    struct pawl_diag *diag)
{
    struct arena scratch = {0};
    struct buffer value = {0}, merged = {0};
    struct pawl_diag why = {0};
    struct bytes conflict = BYTES_LITERAL("the top level");
    enum pawl_error error =
        yaml_read(fragment->text, &document_limits, &scratch, &value, NULL, &why);
    if (error != PAWL_OK)
        (void)diag_fail(diag, error, "%s:%d:%d: %s", fragment->name, why.line, why.column,
                        why.text);
    else if (!merge(buffer_bytes(document), buffer_bytes(&value), 0, &scratch, &merged, &conflict))
        error = diag_fail(diag, PAWL_E_INVALID, "%s: another fragment already defines %.*s",
                          fragment->name, SHOWN(conflict));
    buffer_done(document);
    *document = merged;
    buffer_done(&value);
    arena_done(&scratch);
    return error;
}

enum pawl_error document_merge(const struct fragment *fragments, struct arena *arena,
                               struct bytes *document_out, struct pawl_diag *diag)
{
    struct buffer document = {0};
    enum pawl_error error = PAWL_OK;
    pack_map(&document, 0);
    for (; fragments->name != NULL && error == PAWL_OK && !document.is_failed; fragments++)
        error = fragment_add(fragments, &document, diag);
    const struct bytes kept = arena_copy(arena, buffer_bytes(&document));
    if (error == PAWL_OK && (document.is_failed || kept.data == NULL))
        error = diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the OpenAPI document");
    if (error == PAWL_OK)
        *document_out = kept;
    buffer_done(&document);
    return error;
}

struct document_part {
    struct document_part *next;
    struct bytes path; /* such as "#/components/schemas" */
    struct bytes value;
};

/* Returns the member `key` of `parent`. `path` is the reference to that member. */
static struct bytes part_find(struct document_resolver *resolver, struct bytes parent,
                              struct bytes key, struct bytes path)
{
    for (const struct document_part *at = resolver->found; at != NULL; at = at->next)
        if (bytes_equal(at->path, path))
            return at->value;

    const struct bytes value = value_map_part(parent, key);
    struct document_part *part = ARENA_NEW(resolver->arena, struct document_part);
    if (part != NULL) { /* otherwise the next call searches again */
        *part = (struct document_part){.next = resolver->found, .path = path, .value = value};
        resolver->found = part;
    }
    return value;
}

enum pawl_error document_resolve(struct document_resolver *resolver, struct bytes object,
                                 struct bytes *object_out, struct pawl_diag *diag)
{
    for (unsigned followed = 0;; followed++) {
        const struct bytes reference = value_map_string(object, BYTES_LITERAL("$ref"));
        struct bytes rest = reference;
        if (reference.size == 0)
            break;
        object = text_is(text_split(&rest, '/'), "#") ? resolver->document : bytes_of(NULL, 0);
        while (rest.data != NULL) {
            const struct bytes key = text_split(&rest, '/');
            const size_t path_bytes = (size_t)(key.data - reference.data) + key.size;
            object = part_find(resolver, object, key, bytes_of(reference.data, path_bytes));
        }
        if (object.size == 0 || followed == REFERENCES_MAX)
            return diag_fail(diag, PAWL_E_INVALID, "cannot resolve %.*s", SHOWN(reference));
    }
    *object_out = object;
    return PAWL_OK;
}

static void extensions_strip(struct bytes value, struct buffer *out)
{
    const struct members all = members_of(value);
    uint32_t count = 0;
    if (all.count == 0) {
        pack_value(out, value);
        return;
    }
    for (struct members at = all; members_next(&at);)
        count += !is_extension(at.key);
    (all.is_map ? pack_map : pack_array)(out, count);
    for (struct members at = all; members_next(&at);) {
        if (is_extension(at.key))
            continue;
        if (all.is_map)
            pack_string(out, at.key);
        if (text_is(at.key, "example"))
            pack_value(out, at.value);
        else
            extensions_strip(at.value, out);
    }
}

void document_published(struct bytes document, enum json_layout layout, struct buffer *json_out)
{
    struct buffer value = {0};
    extensions_strip(document, &value);
    if (value.is_failed)
        json_out->is_failed = true;
    else
        json_write(buffer_bytes(&value), layout, json_out);
    buffer_done(&value);
}
