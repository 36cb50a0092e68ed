#include "workflow/schema/dialect.h"

#include "proto/value/counted.h"
#include "workflow/schema/hold.h"

#define IS_AMONG(name, ...) is_among(name, (const char *const[]){__VA_ARGS__, NULL})

static bool is_among(struct bytes name, const char *const *names)
{
    while (*names != NULL && !bytes_equal(name, bytes_string(*names)))
        names++;
    return *names != NULL;
}

/* Pydantic writes a constraint on a union, or after a validator, under its Python name. */
static struct bytes standard_name(struct bytes name)
{
    static const char *const names[][2] = {{"ge", "minimum"},
                                           {"gt", "exclusiveMinimum"},
                                           {"le", "maximum"},
                                           {"lt", "exclusiveMaximum"},
                                           {"multiple_of", "multipleOf"}};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (IS_AMONG(name, names[i][0]))
            return bytes_string(names[i][1]);
    return name;
}

const char *schema_bound_of(struct bytes name)
{
    if (IS_AMONG(name, "exclusiveMinimum"))
        return "minimum";
    return IS_AMONG(name, "exclusiveMaximum") ? "maximum" : NULL;
}

/* Iterates over a map or an array. Any other value has no children. */
struct children {
    struct value_cursor cursor;
    uint32_t left;
    bool is_map;
    struct bytes key, value;
};

static struct children children_of(struct bytes value)
{
    struct children at = {.cursor = value_cursor_of(value)};
    struct value_head head;
    if (value_next(&at.cursor, &head) == PAWL_OK &&
        (head.kind == VALUE_MAP || head.kind == VALUE_ARRAY)) {
        at.left = head.count;
        at.is_map = head.kind == VALUE_MAP;
    }
    return at;
}

static bool child_next(struct children *at)
{
    if (at->left == 0)
        return false;
    at->left--;
    if (at->is_map &&
        (value_take(&at->cursor, &at->key) != PAWL_OK || !value_string(at->key, &at->key)))
        return false;
    return value_take(&at->cursor, &at->value) == PAWL_OK;
}

/* Returns ARGUMENT_SCHEMAS for every list or map of schemas. */
static enum argument argument_of(struct bytes name)
{
    if (IS_AMONG(name, "additionalProperties", "components", "contains", "contentSchema", "else",
                 "if", "items", "not", "propertyNames", "then"))
        return ARGUMENT_SCHEMA;
    if (IS_AMONG(name, "$defs", "allOf", "anyOf", "definitions", "dependentSchemas", "oneOf",
                 "patternProperties", "prefixItems", "properties", "schemas"))
        return ARGUMENT_SCHEMAS;
    return ARGUMENT_ANY;
}

/* ---- anchors ---- */

struct bytes schema_anchor_of(struct bytes reference)
{
    return reference.size > 1 && reference.data[1] != '/'
               ? bytes_of(reference.data + 1, reference.size - 1)
               : bytes_of(NULL, 0);
}

struct bytes schema_anchor_find(struct bytes schema, struct bytes name, size_t *scanned_bytes)
{
    struct bytes found = {NULL, 0}, text;
    *scanned_bytes += schema.size;
    for (struct children at = children_of(schema);
         at.is_map && found.size == 0 && child_next(&at);) {
        const enum argument argument = argument_of(at.key);
        if (IS_AMONG(at.key, "$anchor") && value_string(at.value, &text) && bytes_equal(text, name))
            found = schema;
        else if (argument == ARGUMENT_SCHEMA)
            found = schema_anchor_find(at.value, name, scanned_bytes);
        else if (argument == ARGUMENT_SCHEMAS)
            for (struct children each = children_of(at.value);
                 found.size == 0 && child_next(&each);)
                found = schema_anchor_find(each.value, name, scanned_bytes);
    }
    return found;
}

/* ---- the standard form ---- */

/* Packs a list, or a single value, as a list that contains `wanted`. */
static void widened_pack(struct bytes values, struct bytes wanted, struct buffer *out)
{
    const bool is_single = value_kind_of(values) != VALUE_ARRAY;
    bool has_wanted = value_equal(values, wanted);
    for (struct children at = children_of(values); child_next(&at);)
        has_wanted |= value_equal(at.value, wanted);
    pack_array(out, children_of(values).left + is_single + !has_wanted);
    if (is_single)
        pack_value(out, values);
    for (struct children at = children_of(values); child_next(&at);)
        pack_value(out, at.value);
    if (!has_wanted)
        pack_value(out, wanted);
}

static void argument_pack(struct bytes schema, const struct children *at, bool is_nullable,
                          struct buffer *out)
{
    const enum argument argument = argument_of(at->key);
    const char *bound = schema_bound_of(at->key);
    if (argument == ARGUMENT_SCHEMA) {
        schema_standard_pack(at->value, out);
    } else if (argument == ARGUMENT_SCHEMAS) {
        struct children each = children_of(at->value);
        (each.is_map ? pack_map : pack_array)(out, each.left);
        while (child_next(&each)) {
            if (each.is_map)
                pack_string(out, each.key);
            schema_standard_pack(each.value, out);
        }
    } else if (bound != NULL && value_kind_of(at->value) == VALUE_BOOL) {
        pack_value(out, value_map_part(schema, bytes_string(bound)));
    } else if (is_nullable && IS_AMONG(at->key, "type", "enum")) {
        const struct bytes null_name = BYTES_LITERAL("\xa4null"); /* the encoded string */
        widened_pack(at->value, IS_AMONG(at->key, "type") ? null_name : value_null, out);
    } else {
        pack_value(out, at->value);
    }
}

/* In a nullable schema, the keywords that could still reject null move into a branch of `anyOf`. */
enum placement { PLACEMENT_KEPT, PLACEMENT_BRANCH, PLACEMENT_DROPPED, PLACEMENTS };

static enum placement placement_of(const struct children *at, bool is_nullable)
{
    bool flag;
    if (IS_AMONG(at->key, "nullable") ||
        (schema_bound_of(at->key) != NULL && value_boolean(at->value, &flag) && !flag))
        return PLACEMENT_DROPPED;
    if (is_nullable && IS_AMONG(at->key, "$ref", "allOf", "anyOf", "const", "discriminator", "else",
                                "if", "not", "oneOf", "then"))
        return PLACEMENT_BRANCH;
    return PLACEMENT_KEPT;
}

static void keywords_pack(struct bytes schema, bool is_nullable, enum placement placement,
                          struct buffer *out)
{
    for (struct children at = children_of(schema); child_next(&at);)
        if (placement_of(&at, is_nullable) == placement) {
            const struct bytes name = standard_name(at.key);
            const bool is_renamed =
                name.data != at.key.data && value_map_part(schema, name).size == 0;
            pack_string(out, is_renamed ? name : at.key);
            argument_pack(schema, &at, is_nullable, out);
        }
}

void schema_standard_pack(struct bytes schema, struct buffer *out)
{
    uint32_t counts[PLACEMENTS] = {0};
    if (value_kind_of(schema) != VALUE_MAP) {
        pack_value(out, schema);
        return;
    }
    const bool is_nullable = value_map_is_true(schema, BYTES_LITERAL("nullable"));
    for (struct children at = children_of(schema); child_next(&at);)
        counts[placement_of(&at, is_nullable)]++;
    const struct counted map = counted_map(out);
    keywords_pack(schema, is_nullable, PLACEMENT_KEPT, out);
    if (counts[PLACEMENT_BRANCH] > 0) {
        pack_text(out, "anyOf");
        pack_array(out, 2);
        pack_map(out, counts[PLACEMENT_BRANCH]);
        keywords_pack(schema, is_nullable, PLACEMENT_BRANCH, out);
        pack_map(out, 1);
        pack_pair_string(out, "type", BYTES_LITERAL("null"));
    }
    counted_close(map);
}
