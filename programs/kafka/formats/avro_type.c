#include "programs/kafka/formats/avro_type.h"

#include <avro/errors.h>
#include <avro/schema.h>

#include "programs/common/resources/document.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"

enum { TYPE_NAME_BYTES_MAX = 512 };

/* ---- the input of libavro ---- */

static bool is_one_of(struct bytes text, const char *const *names)
{
    while (*names != NULL && !bytes_equal(text, bytes_string(*names)))
        names++;
    return *names != NULL;
}

/* Copies a schema with null for each attribute that does not affect the encoding, because libavro
 * rejects valid ones such as the default "\u0000". Names are bounded, because libavro copies a
 * namespace into every type within it. */
static enum pawl_error essentials_pack(struct bytes node, struct buffer *out,
                                       struct pawl_diag *diag)
{
    struct bytes text;
    if (value_kind_of(node) == VALUE_ARRAY) {
        struct node_elements all = node_elements_of(node);
        for (pack_array(out, all.left); node_element_next(&all, &node);)
            TRY(essentials_pack(node, out, diag));
    } else if (value_kind_of(node) == VALUE_MAP) {
        struct node_pairs all = node_pairs_of(node);
        pack_map(out, all.left);
        for (struct node_pair pair; node_pair_next(&all, &pair);) {
            const bool is_kept = is_one_of(pair.key, NAMES("type", "name", "namespace", "fields",
                                                           "symbols", "items", "values", "size"));
            pack_string(out, pair.key);
            TRY(essentials_pack(is_kept ? pair.value : value_null, out, diag));
        }
    } else if (value_string(node, &text) && text.size > TYPE_NAME_BYTES_MAX) {
        return diag_fail(diag, PAWL_E_LIMIT, "a name has more than %d bytes", TYPE_NAME_BYTES_MAX);
    } else {
        pack_value(out, node);
    }
    return PAWL_OK;
}

static enum pawl_error library_parse(struct bytes node, avro_schema_t *schema_out,
                                     struct pawl_diag *diag)
{
    struct buffer essentials = {0}, text = {0};
    enum pawl_error error = essentials_pack(node, &essentials, diag);
    if (error == PAWL_OK && !essentials.is_failed)
        json_write(buffer_bytes(&essentials), JSON_COMPACT, &text);
    if (essentials.is_failed || text.is_failed)
        error = PAWL_E_NO_MEMORY;
    if (error == PAWL_OK &&
        avro_schema_from_json_length((const char *)text.data, text.size, schema_out) != 0)
        error = diag_fail(diag, PAWL_E_INVALID, "%s", avro_strerror());
    buffer_done(&essentials);
    buffer_done(&text);
    return error;
}

/* ---- its result, with the logical types that it drops ---- */

struct named_type {
    avro_schema_t schema;
    const struct avro_type *type;
};

struct conversion {
    struct arena *arena;
    struct named_type *named;
    size_t named_count, named_capacity;
    struct pawl_diag *diag;
};

static enum pawl_error type_convert(struct conversion *conversion, avro_schema_t schema,
                                    struct bytes node, const struct avro_type **type_out);

static enum pawl_error member_convert(struct conversion *conversion, avro_schema_t parent,
                                      int index, struct bytes node, struct avro_member *member)
{
    if (is_avro_union(parent))
        return type_convert(conversion, avro_schema_union_branch(parent, index), node,
                            &member->type);
    const char *name = is_avro_enum(parent) ? avro_schema_enum_get(parent, index)
                                            : avro_schema_record_field_name(parent, index);
    member->name = bytes_string(arena_string(conversion->arena, bytes_string(name)));
    if (member->name.data == NULL)
        return PAWL_E_NO_MEMORY;
    if (is_avro_enum(parent))
        return PAWL_OK;
    return type_convert(conversion, avro_schema_record_field_get_by_index(parent, index),
                        member_of(node, "type"), &member->type);
}

static enum pawl_error members_convert(struct conversion *conversion, avro_schema_t schema,
                                       struct bytes list, struct avro_type *type)
{
    struct node_elements all = node_elements_of(list);
    struct bytes node;
    type->member_count = all.left;
    type->members = arena_array(conversion->arena, all.left + 1, sizeof *type->members);
    if (type->members == NULL)
        return PAWL_E_NO_MEMORY;
    for (int i = 0; node_element_next(&all, &node); i++)
        TRY(member_convert(conversion, schema, i, node, &type->members[i]));
    return PAWL_OK;
}

static enum pawl_error items_convert(struct conversion *conversion, avro_schema_t items,
                                     struct bytes node, struct avro_type *type)
{
    type->member_count = 1;
    type->members = ARENA_NEW(conversion->arena, struct avro_member);
    return type->members != NULL ? type_convert(conversion, items, node, &type->members->type)
                                 : PAWL_E_NO_MEMORY;
}

static enum pawl_error decimal_read(struct bytes node, struct avro_type *type,
                                    struct pawl_diag *diag)
{
    const struct bytes given = member_of(node, "scale");
    int64_t scale = 0;
    type->is_decimal =
        bytes_equal(value_map_string(node, BYTES_LITERAL("logicalType")), BYTES_LITERAL("decimal"));
    if (type->is_decimal && given.size > 0 &&
        (!value_integer(given, &scale) || scale < 0 || scale > DECIMAL_SCALE_MAX))
        return diag_fail(diag, PAWL_E_INVALID, "the scale of a decimal must be from 0 to %d",
                         DECIMAL_SCALE_MAX);
    type->scale = (size_t)scale;
    return PAWL_OK;
}

static enum pawl_error link_resolve(const struct conversion *conversion, avro_schema_t target,
                                    const struct avro_type **type_out)
{
    for (size_t i = 0; i < conversion->named_count; i++) {
        *type_out = conversion->named[i].type;
        if (conversion->named[i].schema == target)
            return PAWL_OK;
    }
    return diag_fail(conversion->diag, PAWL_E_INVALID, "a type is used before its definition");
}

/* `node` is the JSON from which libavro made `schema`. */
static enum pawl_error type_convert(struct conversion *conversion, avro_schema_t schema,
                                    struct bytes node, const struct avro_type **type_out)
{
    const avro_type_t kind = avro_typeof(schema);
    if (kind == AVRO_LINK)
        return link_resolve(conversion, avro_schema_link_target(schema), type_out);
    struct avro_type *type = ARENA_NEW(conversion->arena, struct avro_type);
    if (type == NULL || !ARENA_RESERVE(conversion->arena, &conversion->named,
                                       &conversion->named_capacity, conversion->named_count + 1))
        return PAWL_E_NO_MEMORY;
    type->kind = kind;
    *type_out = type;
    if (is_avro_named_type(schema))
        conversion->named[conversion->named_count++] = (struct named_type){schema, type};
    if (kind == AVRO_UNION)
        return members_convert(conversion, schema, node, type);
    if (kind == AVRO_RECORD || kind == AVRO_ENUM)
        return members_convert(conversion, schema,
                               member_of(node, kind == AVRO_ENUM ? "symbols" : "fields"), type);
    if (kind == AVRO_ARRAY)
        return items_convert(conversion, avro_schema_array_items(schema), member_of(node, "items"),
                             type);
    if (kind == AVRO_MAP)
        return items_convert(conversion, avro_schema_map_values(schema), member_of(node, "values"),
                             type);
    if (kind == AVRO_FIXED && (type->size = avro_schema_fixed_size(schema)) < 0)
        return diag_fail(conversion->diag, PAWL_E_INVALID, "a fixed type has a negative size");
    return kind == AVRO_FIXED || kind == AVRO_BYTES ? decimal_read(node, type, conversion->diag)
                                                    : PAWL_OK;
}

/* libavro has no references between schemas, but the branches of a union share their names. */
static enum pawl_error union_pack(const struct bytes *texts, size_t count, struct buffer *out,
                                  struct pawl_diag *diag)
{
    static const struct value_limits limits = {VALUE_BYTES_MAX, VALUE_STACK_MAX, VALUE_NODES_MAX};
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        TRY(json_read(texts[i], &limits, out, diag));
    return value_check(buffer_bytes(out), &limits, diag);
}

enum pawl_error avro_type_parse(const struct bytes *texts, size_t count, struct arena *arena,
                                const struct avro_type **type_out, struct pawl_diag *diag)
{
    struct conversion conversion = {.arena = arena, .diag = diag};
    struct buffer list = {0};
    struct avro_type all = {0};
    avro_schema_t schema = NULL;
    enum pawl_error error = union_pack(texts, count, &list, diag);
    if (error == PAWL_OK)
        error = library_parse(buffer_bytes(&list), &schema, diag);
    if (error == PAWL_OK) {
        error = members_convert(&conversion, schema, buffer_bytes(&list), &all);
        avro_schema_decref(schema);
    }
    if (error == PAWL_OK)
        *type_out = all.members[count - 1].type;
    buffer_done(&list);
    return error;
}
