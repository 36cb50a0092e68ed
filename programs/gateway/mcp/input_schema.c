#include "programs/gateway/mcp/input_schema.h"

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "workflow/schema/dialect.h"
#include "workflow/schema/hold.h"

/* These move to the root of the tool's schema, the only place where some models resolve them. */
static bool is_definitions(struct bytes key)
{
    return text_is(key, "$defs") || text_is(key, "definitions");
}

/* Returns NULL for a keyword that is dropped. `$id` would change what `$ref` refers to. */
static const struct keyword *keyword_kept(struct bytes key)
{
    if (text_is(key, "$id") || text_is(key, "$schema"))
        return NULL;
    for (size_t i = 0; i < schema_keyword_count; i++)
        if (bytes_equal(bytes_string(schema_keywords[i].name), key))
            return &schema_keywords[i];
    return NULL;
}

static void reference_pack(struct bytes value, struct buffer *out)
{
    static const struct bytes root = BYTES_INITIAL("#/properties/input");
    struct bytes pointer = {NULL, 0};
    (void)value_string(value, &pointer);
    const char *decoded = NULL;
    struct arena scratch = {0};
    const bool is_decoded = percent_decode(pointer, false, &scratch, &decoded) == PAWL_OK;
    struct bytes rest = is_decoded ? bytes_string(decoded) : pointer;
    (void)text_split(&rest, '/');
    if (pointer.size == 0 || schema_anchor_of(pointer).size > 0 ||
        is_definitions(text_split(&rest, '/'))) {
        pack_value(out, value);
    } else {
        pack_string_head(out, (uint32_t)(root.size + pointer.size - 1));
        buffer_append(out, root.data, root.size);
        buffer_append(out, pointer.data + 1, pointer.size - 1);
    }
    arena_done(&scratch);
}

static void schema_pack(struct bytes schema, bool is_root, struct buffer *out);

/* Packs a list or a map of schemas. */
static void schemas_pack(struct bytes schemas, struct buffer *out)
{
    struct members at = members_of(schemas);
    (at.is_map ? pack_map : pack_array)(out, at.count);
    while (members_next(&at)) {
        if (at.is_map)
            pack_string(out, at.key);
        schema_pack(at.value, false, out);
    }
}

static void schema_pack(struct bytes schema, bool is_root, struct buffer *out)
{
    struct pairs kept = {0};
    if (value_kind_of(schema) != VALUE_MAP) {
        pack_value(out, schema);
        return;
    }
    for (struct members at = members_of(schema); members_next(&at);) {
        const struct keyword *keyword = keyword_kept(at.key);
        if (keyword == NULL || (is_root && is_definitions(at.key)))
            continue;
        struct buffer *value = pairs_add(&kept, at.key);
        if (keyword->argument == ARGUMENT_PLACE)
            reference_pack(at.value, value);
        else if (keyword->argument == ARGUMENT_SCHEMA)
            schema_pack(at.value, false, value);
        else if (keyword->argument == ARGUMENT_SCHEMAS ||
                 keyword->argument == ARGUMENT_SCHEMAS_BY_KEY ||
                 keyword->argument == ARGUMENT_SCHEMAS_BY_PATTERN)
            schemas_pack(at.value, value);
        else
            pack_value(value, at.value);
    }
    pairs_pack_take(&kept, out);
}

void definition_input_schema_pack(struct bytes definition, struct bytes other_arguments,
                                  struct buffer *out)
{
    struct bytes input =
        value_member(value_member(value_member(definition, "input"), "schema"), "document");
    struct pairs properties = {0};
    const bool is_declared = value_kind_of(input) == VALUE_MAP;
    if (!is_declared) /* the TypeScript client rejects a list with a boolean schema here */
        input = value_empty_map;
    struct buffer standard = {0};
    schema_standard_pack(input, &standard);
    out->is_failed |= standard.is_failed;
    input = standard.is_failed ? value_empty_map : buffer_bytes(&standard);
    schema_pack(input, true, pairs_add(&properties, BYTES_LITERAL("input")));
    for (struct members at = members_of(other_arguments); members_next(&at);)
        pack_value(pairs_add(&properties, at.key), at.value);
    struct pairs schema = tool_schema_take(&properties);
    if (is_declared) {
        pack_array(pairs_add(&schema, BYTES_LITERAL("required")), 1);
        pack_text(&schema.packed, "input");
    }
    for (struct members at = members_of(input); members_next(&at);)
        if (is_definitions(at.key))
            schemas_pack(at.value, pairs_add(&schema, at.key));
    pairs_pack_take(&schema, out);
    buffer_done(&standard);
}
