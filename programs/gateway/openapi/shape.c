#include "programs/gateway/openapi/shape.h"

#include <math.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/openapi/document.h"
#include "proto/value/counted.h"

struct compiled_shape {
    struct compiled_shape *next;
    struct bytes schema;
    struct shape shape;
};

static enum pawl_error no_memory(const struct shape_compiler *compiler)
{
    return diag_fail(compiler->diag, PAWL_E_NO_MEMORY, "no memory for a schema");
}

static void lists_join(struct bytes a, struct bytes b, struct buffer *out)
{
    pack_array(out, members_of(a).count + members_of(b).count);
    for (struct members at = members_of(a); members_next(&at);)
        pack_value(out, at.value);
    for (struct members at = members_of(b); members_next(&at);)
        pack_value(out, at.value);
}

/* Appends the map `under` with the members of `over` laid over it. */
static void overlay(struct bytes under, struct bytes over, bool is_schema, struct buffer *out)
{
    const struct counted copy = counted_map(out);
    for (struct members at = members_of(under); members_next(&at);) {
        const struct bytes other = value_map_part(over, at.key);
        pack_string(out, at.key);
        if (is_schema && text_is(at.key, "properties"))
            overlay(at.value, other, false, out);
        else if (is_schema && text_is(at.key, "required"))
            lists_join(at.value, other, out);
        else
            pack_value(out, other.size > 0 ? other : at.value);
    }
    for (struct members at = members_of(over); members_next(&at);)
        if (value_map_part(under, at.key).size == 0) {
            pack_string(out, at.key);
            pack_value(out, at.value);
        }
    counted_close(copy);
}

/* Lays a schema, after the parts of its allOf, over *merged. */
static enum pawl_error flatten(struct shape_compiler *compiler, struct bytes schema,
                               struct bytes *merged)
{
    struct buffer out = {0};
    TRY(document_resolve(&compiler->resolver, schema, &schema, compiler->diag));
    for (struct members at = members_of(value_member(schema, "allOf")); members_next(&at);)
        TRY(flatten(compiler, at.value, merged));
    if (merged->size == 0) {
        *merged = schema;
        return PAWL_OK;
    }
    overlay(*merged, schema, true, &out);
    *merged = out.is_failed ? bytes_of(NULL, 0) : arena_copy(compiler->arena, buffer_bytes(&out));
    buffer_done(&out);
    return merged->data != NULL ? PAWL_OK : no_memory(compiler);
}

static double bound_of(struct bytes schema, const char *keyword, double otherwise)
{
    struct value_cursor cursor = value_cursor_of(value_member(schema, keyword));
    struct value_head head;
    if (cursor.at == cursor.end || value_next(&cursor, &head) != PAWL_OK)
        return otherwise;
    return head.kind == VALUE_INTEGER ? (double)head.integer
           : head.kind == VALUE_FLOAT ? head.real
                                      : otherwise;
}

static enum pawl_error type_compile(struct shape_compiler *compiler, struct shape *shape)
{
    static const struct {
        const char *name, *size_min, *size_max;
    } types[] = {
        [SHAPE_ANY] = {"", "", ""},
        [SHAPE_BOOLEAN] = {"boolean", "", ""},
        [SHAPE_INTEGER] = {"integer", "", ""},
        [SHAPE_NUMBER] = {"number", "", ""},
        [SHAPE_STRING] = {"string", "minLength", "maxLength"},
        [SHAPE_ARRAY] = {"array", "minItems", "maxItems"},
        [SHAPE_OBJECT] = {"object", "minProperties", "maxProperties"},
    };
    const struct bytes source = shape->source;
    const struct bytes name = value_map_string(source, BYTES_LITERAL("type"));
    const bool is_int32 = text_is(value_map_string(source, BYTES_LITERAL("format")), "int32");
    while (!text_is(name, types[shape->type].name))
        if (shape->type++ == SHAPE_OBJECT)
            return diag_fail(compiler->diag, PAWL_E_INVALID, "unknown type %.*s", SHOWN(name));
    shape->minimum = bound_of(source, "minimum", is_int32 ? INT32_MIN : -INFINITY);
    shape->maximum = bound_of(source, "maximum", is_int32 ? (double)INT32_MAX : INFINITY);
    shape->size_min = (uint32_t)bound_of(source, types[shape->type].size_min, 0);
    shape->size_max = (uint32_t)bound_of(source, types[shape->type].size_max, UINT32_MAX);
    shape->is_nullable = value_map_is_true(source, BYTES_LITERAL("nullable"));
    shape->has_unique_items = value_map_is_true(source, BYTES_LITERAL("uniqueItems"));
    shape->choices = value_member(source, "enum");
    shape->required = value_member(source, "required");
    shape->pattern = value_map_string(source, BYTES_LITERAL("pattern"));
    struct regex_budget budget = {.arena = compiler->arena, .steps = UINT32_MAX};
    return shape->pattern.size > 0
               ? regex_compile(shape->pattern, 0, &budget, &shape->regex, compiler->diag)
               : PAWL_OK;
}

static bool list_holds(struct bytes list, struct bytes wanted)
{
    struct bytes text;
    for (struct members at = members_of(list); members_next(&at);)
        if (value_string(at.value, &text) && bytes_equal(text, wanted))
            return true;
    return false;
}

static enum pawl_error properties_compile(struct shape_compiler *compiler, struct shape *shape)
{
    struct members at = members_of(value_member(shape->source, "properties"));
    struct shape_property *property = arena_array(compiler->arena, at.count + 1, sizeof *property);
    if (property == NULL)
        return no_memory(compiler);
    shape->properties = property;
    shape->property_count = at.count;
    for (; members_next(&at); property++) {
        const struct bytes from = value_map_string(at.value, BYTES_LITERAL("x-from"));
        property->name = at.key;
        property->from = from.size > 0 ? from : at.key;
        property->is_required = list_holds(shape->required, at.key);
        TRY(shape_compile(compiler, at.value, &property->shape));
    }
    const struct bytes additional = value_member(shape->source, "additionalProperties");
    bool is_open = true;
    const bool is_flag = value_boolean(additional, &is_open);
    shape->is_closed = !is_open;
    return additional.size > 0 && is_open
               ? shape_compile(compiler, is_flag ? value_empty_map : additional, &shape->additional)
               : PAWL_OK;
}

static enum pawl_error alternatives_compile(struct shape_compiler *compiler, struct shape *shape)
{
    shape->is_exclusive = value_member(shape->source, "oneOf").size > 0;
    struct members at =
        members_of(value_member(shape->source, shape->is_exclusive ? "oneOf" : "anyOf"));
    const struct shape **alternatives = arena_array(compiler->arena, at.count + 1, sizeof(void *));
    if (alternatives == NULL)
        return no_memory(compiler);
    shape->alternatives = alternatives;
    shape->alternative_count = at.count;
    while (members_next(&at))
        TRY(shape_compile(compiler, at.value, alternatives++));
    return PAWL_OK;
}

static enum pawl_error extensions_compile(struct shape_compiler *compiler, struct shape *shape)
{
    static const char *const conversions[] = {"", "verbatim", "seconds", "fence"};
    const struct bytes name = value_map_string(shape->source, BYTES_LITERAL("x-convert"));
    shape->renamed_values = value_member(shape->source, "x-values");
    shape->dropped_fields = value_member(shape->source, "x-dropped");
    while (!text_is(name, conversions[shape->conversion]))
        if (shape->conversion++ == SHAPE_CONVERT_FENCE)
            return diag_fail(compiler->diag, PAWL_E_INVALID, "unknown x-convert %.*s", SHOWN(name));
    return PAWL_OK;
}

/* A constraint that validation would ignore must not be published. */
static enum pawl_error keywords_check(struct shape_compiler *compiler, struct bytes schema)
{
    for (struct members at = members_of(schema); members_next(&at);)
        if (list_has("not,multipleOf,exclusiveMinimum,exclusiveMaximum", at.key))
            return diag_fail(compiler->diag, PAWL_E_INVALID, "the keyword %.*s is not supported",
                             SHOWN(at.key));
    return PAWL_OK;
}

enum pawl_error shape_compile(struct shape_compiler *compiler, struct bytes schema,
                              const struct shape **shape_out)
{
    TRY(document_resolve(&compiler->resolver, schema, &schema, compiler->diag));
    for (const struct compiled_shape *at = compiler->compiled; at != NULL; at = at->next)
        if (bytes_equal(at->schema, schema)) {
            *shape_out = &at->shape;
            return PAWL_OK;
        }
    struct compiled_shape *compiled = ARENA_NEW(compiler->arena, struct compiled_shape);
    if (compiled == NULL)
        return no_memory(compiler);
    /* Listed before its parts, which may refer back to it. */
    *compiled = (struct compiled_shape){.next = compiler->compiled, .schema = schema};
    compiler->compiled = compiled;
    struct shape *shape = &compiled->shape;
    TRY(flatten(compiler, schema, &shape->source));
    TRY(keywords_check(compiler, shape->source));
    TRY(type_compile(compiler, shape));
    TRY(extensions_compile(compiler, shape));
    TRY(properties_compile(compiler, shape));
    TRY(alternatives_compile(compiler, shape));
    const struct bytes items = value_member(shape->source, "items");
    if (items.size > 0)
        TRY(shape_compile(compiler, items, &shape->items));
    *shape_out = shape;
    return PAWL_OK;
}
