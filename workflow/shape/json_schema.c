#include "workflow/shape/json_schema.h"

#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/schema/dialect.h"

enum { NESTING_MAX = 4 * SHAPE_DEPTH_MAX, WRITTEN_PARTS_MAX = 20000 };

static const struct {
    const char *name;
    unsigned kind;
} types[] = {{"object", KIND_OBJECT}, {"array", KIND_ARRAY},     {"string", KIND_STRING},
             {"number", KIND_NUMBER}, {"boolean", KIND_BOOLEAN}, {"null", KIND_NULL}};
enum { TYPE_COUNT = sizeof types / sizeof types[0] };

static bool has(struct bytes schema, const char *name)
{
    return value_member(schema, name).size > 0;
}

static bool is_false(struct bytes value)
{
    bool truth;
    return value_boolean(value, &truth) && !truth;
}

/* Returns true if a string, or a list of strings, contains the name. */
static bool lists(struct bytes value, struct bytes name)
{
    struct bytes text;
    struct node_elements elements = node_elements_of(value);
    do {
        if (value_string(value, &text) && bytes_equal(text, name))
            return true;
    } while (node_element_next(&elements, &value));
    return false;
}

/* ---- reading ---- */

/* A schema that is being read, and those around it. */
struct reading {
    struct shapes *shapes;
    struct bytes root, schema;
    uint32_t origin, depth;
    const struct reading *outer;
};

static const struct shape *part_read(const struct reading *outer, struct bytes schema);

static unsigned kinds_read(struct bytes schema)
{
    const struct bytes type = value_member(schema, "type");
    struct node_elements values = node_elements_of(value_member(schema, "enum"));
    unsigned kinds = lists(type, BYTES_LITERAL("integer")) ? KIND_NUMBER : 0;
    for (size_t i = 0; i < TYPE_COUNT; i++)
        kinds |= lists(type, bytes_string(types[i].name)) ? types[i].kind : 0;
    if (kinds != 0)
        return kinds;
    if (has(schema, "const"))
        return value_shape_kind(value_member(schema, "const"));
    for (struct bytes value; node_element_next(&values, &value);)
        kinds |= value_shape_kind(value);
    return kinds != 0 ? kinds : KIND_ANY;
}

/* A branch that only requires fields declares no new one. */
static bool declares_more(struct bytes branch)
{
    return node_pairs_of(branch).left > (has(branch, "required") ? 1U : 0U);
}

static enum shape_rest rest_read(struct bytes schema)
{
    static const char *const extending[] = {"additionalProperties", "allOf", "anyOf", "oneOf",
                                            "dependentSchemas",     "$ref"};
    if (has(schema, "patternProperties"))
        return REST_OPEN;
    if (is_false(value_member(schema, "additionalProperties")))
        return REST_CLOSED;
    for (size_t i = 0; i < sizeof extending / sizeof extending[0]; i++)
        if (has(schema, extending[i]))
            return REST_OPEN;
    if (declares_more(value_member(schema, "then")) || declares_more(value_member(schema, "else")))
        return REST_OPEN;
    return node_pairs_of(value_member(schema, "properties")).left > 0 ? REST_DECLARED : REST_OPEN;
}

static const struct shape *keywords_read(const struct reading *reading)
{
    const struct bytes schema = reading->schema, properties = value_member(schema, "properties");
    const struct bytes required = value_member(schema, "required");
    struct node_pairs pairs = node_pairs_of(properties);
    struct node_elements names = node_elements_of(required);
    struct shape_field *fields =
        shapes_alloc(reading->shapes, pairs.left + names.left, sizeof *fields);
    struct shape draft = {.kinds = kinds_read(schema),
                          .rest = rest_read(schema),
                          .origin = reading->origin,
                          .fields = fields,
                          .schema = schema};
    if (fields == NULL || !shapes_charge(reading->shapes, (uint64_t)pairs.left * names.left))
        return &shape_any;
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        fields[draft.field_count++] = (struct shape_field){pair.key, part_read(reading, pair.value),
                                                           !lists(required, pair.key)};
    for (struct bytes name; node_element_next(&names, &name) && value_string(name, &name);)
        if (draft.field_count <= SHAPE_FIELDS_MAX && shape_field_find(&draft, name) == NULL)
            fields[draft.field_count++] = (struct shape_field){name, &shape_any, false};
    if (has(schema, "items") && !has(schema, "prefixItems"))
        draft.element = part_read(reading, value_member(schema, "items"));
    return shape_make(reading->shapes, draft);
}

/* Follows a reference such as "#/$defs/item". Returns no schema for one with escapes. */
static struct bytes reference_follow(struct shapes *shapes, struct bytes root,
                                     struct bytes reference)
{
    if (schema_anchor_of(reference).size > 0) {
        size_t scanned_bytes = 0;
        root = schema_anchor_find(root, schema_anchor_of(reference), &scanned_bytes);
        return shapes_charge(shapes, scanned_bytes / 4) ? root : bytes_of(NULL, 0);
    }
    if (memchr(reference.data, '~', reference.size) != NULL ||
        memchr(reference.data, '%', reference.size) != NULL)
        return bytes_of(NULL, 0);
    for (size_t begin = 2, end; begin <= reference.size; begin = end + 1) {
        for (end = begin; end < reference.size && reference.data[end] != '/';)
            end++;
        root = value_map_part(root, bytes_of(reference.data + begin, end - begin));
    }
    return root;
}

static const struct shape *standard_read(const struct reading *outer, struct bytes schema)
{
    const struct reading reading = {outer->shapes, outer->root,      schema,
                                    outer->origin, outer->depth + 1, outer};
    if (value_kind_of(schema) != VALUE_MAP || reading.depth > NESTING_MAX ||
        !shapes_charge(reading.shapes, 8 + schema.size / 4))
        return &shape_any;
    for (const struct reading *at = outer; at != NULL; at = at->outer)
        if (at->schema.data == schema.data)
            return &shape_any; /* a recursive schema */
    if (has(schema, "properties") || has(schema, "items"))
        return keywords_read(&reading);
    const struct bytes reference = value_map_string(schema, BYTES_LITERAL("$ref"));
    if (reference.size > 0)
        return part_read(&reading, reference_follow(reading.shapes, reading.root, reference));
    struct node_elements branches =
        node_elements_of(value_member(schema, has(schema, "anyOf") ? "anyOf" : "oneOf"));
    if (branches.left == 0)
        return keywords_read(&reading);
    const struct shape *shape = &shape_never;
    for (struct bytes branch; node_element_next(&branches, &branch);)
        shape = shape_union(reading.shapes, shape, part_read(&reading, branch));
    return shape_refine(reading.shapes, shape, keywords_read(&reading));
}

static const struct shape *part_read(const struct reading *outer, struct bytes schema)
{
    const struct shape *shape = standard_read(outer, schema);
    if (shape == &shape_any || !value_map_is_true(schema, BYTES_LITERAL("nullable")))
        return shape;
    struct shape draft = *shape;
    draft.kinds |= KIND_NULL;
    return shape_make(outer->shapes, draft);
}

const struct shape *shape_of_schema(struct shapes *shapes, struct bytes schema, uint32_t origin)
{
    const struct reading start = {.shapes = shapes, .root = schema, .origin = origin};
    const struct shape *shape = part_read(&start, schema);
    return shape == &shape_any ? shape_of_kinds(shapes, KIND_ANY, origin) : shape;
}

/* ---- writing ---- */

static void type_pack(const struct shape *shape, struct buffer *out)
{
    const struct bytes declared = value_member(shape->schema, "type");
    const bool is_integer =
        lists(declared, BYTES_LITERAL("integer")) && !lists(declared, BYTES_LITERAL("number"));
    const uint32_t count = (uint32_t)__builtin_popcount(shape->kinds);
    pack_text(out, "type");
    if (count > 1)
        pack_array(out, count);
    for (size_t i = 0; i < TYPE_COUNT; i++)
        if ((shape->kinds & types[i].kind) != 0)
            pack_text(out, types[i].kind == KIND_NUMBER && is_integer ? "integer" : types[i].name);
}

/* A declared field that may be absent is read as null, which its `enum` does not list. */
static void enum_pack(const struct shape *shape, struct buffer *out)
{
    struct node_elements values = node_elements_of(value_member(shape->schema, "enum")),
                         scan = values;
    bool adds_null = (shape->kinds & KIND_NULL) != 0;
    for (struct bytes value; node_element_next(&scan, &value);)
        adds_null &= value_kind_of(value) != VALUE_NULL;
    pack_text(out, "enum");
    pack_array(out, values.left + adds_null);
    for (struct bytes value; node_element_next(&values, &value);)
        pack_value(out, value);
    if (adds_null)
        pack_null(out);
}

static void object_pack(const struct shape *shape, shape_part_writer write, void *user,
                        struct buffer *out)
{
    uint32_t required = 0;
    if (shape->field_count > 0) {
        pack_text(out, "properties");
        pack_map(out, shape->field_count);
    }
    for (uint32_t i = 0; i < shape->field_count; i++) {
        pack_string(out, shape->fields[i].name);
        write(user, shape->fields[i].shape, out);
        required += !shape->fields[i].is_optional;
    }
    if (required > 0) {
        pack_text(out, "required");
        pack_array(out, required);
    }
    for (uint32_t i = 0; i < shape->field_count; i++)
        if (!shape->fields[i].is_optional)
            pack_string(out, shape->fields[i].name);
    if (shape->rest != REST_CLOSED)
        return;
    pack_text(out, "additionalProperties");
    pack_bool(out, false);
}

static void array_pack(const struct shape *shape, shape_part_writer write, void *user,
                       struct buffer *out)
{
    const bool has_items = shape->element != &shape_any && shape->element != &shape_never;
    if (shape->position_count > 0) {
        pack_text(out, "prefixItems");
        pack_array(out, shape->position_count);
    }
    for (uint32_t i = 0; i < shape->position_count; i++)
        write(user, shape->positions[i], out);
    if (has_items) {
        pack_text(out, "items");
        write(user, shape->element, out);
    }
}

void shape_keywords_pack(const struct shape *shape, shape_part_writer write, void *user,
                         struct buffer *out)
{
    static const char *const annotations[] = {"title", "description", "format"};
    if (shape->kinds != 0 && (shape->kinds & KIND_BINARY) == 0)
        type_pack(shape, out);
    for (size_t i = 0; i < sizeof annotations / sizeof annotations[0]; i++) {
        if (!has(shape->schema, annotations[i]))
            continue;
        pack_text(out, annotations[i]);
        pack_value(out, value_member(shape->schema, annotations[i]));
    }
    if (has(shape->schema, "enum"))
        enum_pack(shape, out);
    if ((shape->kinds & KIND_OBJECT) != 0)
        object_pack(shape, write, user, out);
    if ((shape->kinds & KIND_ARRAY) != 0)
        array_pack(shape, write, user, out);
}

/* Shared parts are repeated, so a small shape can have a huge schema. */
static void part_inline(void *user, const struct shape *part, struct buffer *out)
{
    uint32_t *written = user;
    const struct counted map = counted_map(out);
    shape_keywords_pack(++*written <= WRITTEN_PARTS_MAX ? part : &shape_any, part_inline, user,
                        out);
    counted_close(map);
}

void shape_schema_pack(const struct shape *shape, struct buffer *out)
{
    uint32_t written = 0;
    part_inline(&written, shape, out);
}
