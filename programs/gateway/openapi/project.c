#include "programs/gateway/openapi/project.h"

#include <inttypes.h>
#include <stdio.h>

#include "proto/messages/fence_text.h"
#include "proto/text/json.h"
#include "workflow/definition/read/node.h"

struct projection {
    struct buffer *out;
    struct bytes unknown_field;
};

static void write_value(struct projection *projection, const struct shape *shape,
                        struct bytes value);

static void write_text(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static uint64_t read_number(struct bytes map, const char *key)
{
    return (uint64_t)value_member_integer(map, key);
}

static void write_fence(struct buffer *out, struct bytes parts)
{
    const struct msg_fence fence = {.partition = (uint32_t)read_number(parts, "partition"),
                                    .term = read_number(parts, "term"),
                                    .index = read_number(parts, "index"),
                                    .ordinal = (uint32_t)read_number(parts, "ordinal")};
    char text[FENCE_TEXT_BYTES];
    fence_format(&fence, text);
    write_text(out, "\"");
    write_text(out, text);
    write_text(out, "\"");
}

static bool is_absent(const struct shape *shape, struct bytes value)
{
    if (shape->conversion == SHAPE_CONVERT_FENCE)
        return read_number(value, "index") == 0;
    return shape->type != SHAPE_ANY && !shape->is_nullable && value_kind_of(value) == VALUE_NULL;
}

/* Property names come from the document and need no escapes. */
static void write_property(struct projection *projection, const struct shape_property *property,
                           struct bytes value, size_t *count)
{
    if (is_absent(property->shape, value))
        return;
    write_text(projection->out, (*count)++ > 0 ? ",\"" : "\"");
    buffer_append(projection->out, property->name.data, property->name.size);
    write_text(projection->out, "\":");
    write_value(projection, property->shape, value);
}

static const struct shape_property *find_property(const struct shape *shape, struct bytes from)
{
    for (uint32_t i = 0; i < shape->property_count; i++)
        if (bytes_equal(shape->properties[i].from, from))
            return &shape->properties[i];
    return NULL;
}

static bool is_dropped(const struct shape *shape, struct bytes key_node)
{
    struct node_elements names = node_elements_of(shape->dropped_fields);
    struct bytes name;
    while (node_element_next(&names, &name))
        if (bytes_equal(name, key_node))
            return true;
    return false;
}

static void write_object(struct projection *projection, const struct shape *shape, struct bytes map)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    size_t count = 0;
    write_text(projection->out, "{");
    while (node_pair_next(&pairs, &pair)) {
        const struct shape_property *property = find_property(shape, pair.key);
        if (property != NULL) {
            write_property(projection, property, pair.value, &count);
        } else if (shape->additional != NULL) {
            write_text(projection->out, count++ > 0 ? "," : "");
            json_write(pair.key_node, JSON_COMPACT, projection->out);
            write_text(projection->out, ":");
            write_value(projection, shape->additional, pair.value);
        } else if (!is_dropped(shape, pair.key_node)) {
            projection->unknown_field = pair.key;
        }
    }
    const struct shape_property *derived = find_property(shape, BYTES_LITERAL("."));
    if (derived != NULL)
        write_property(projection, derived, map, &count);
    write_text(projection->out, "}");
}

static void write_array(struct projection *projection, const struct shape *items,
                        struct bytes array)
{
    struct node_elements elements = node_elements_of(array);
    struct bytes element;
    write_text(projection->out, "[");
    for (size_t i = 0; node_element_next(&elements, &element); i++) {
        write_text(projection->out, i > 0 ? "," : "");
        write_value(projection, items, element);
    }
    write_text(projection->out, "]");
}

static void write_scalar(struct buffer *out, const struct shape *shape, struct bytes value)
{
    const enum value_kind kind = value_kind_of(value);
    struct bytes text;
    int64_t seconds;
    if (shape->conversion == SHAPE_CONVERT_SECONDS && value_integer(value, &seconds)) {
        char digits[24];
        snprintf(digits, sizeof digits, "%" PRIu64, (uint64_t)seconds * 1000);
        write_text(out, digits);
    } else if (shape->type == SHAPE_STRING && (kind == VALUE_INTEGER || kind == VALUE_UNSIGNED)) {
        write_text(out, "\"");
        json_write(value, JSON_COMPACT, out);
        write_text(out, "\"");
    } else {
        if (shape->renamed_values.size > 0 && value_string(value, &text))
            (void)value_map_get(shape->renamed_values, text, &value);
        json_write(value, JSON_COMPACT, out);
    }
}

static void write_value(struct projection *projection, const struct shape *shape,
                        struct bytes value)
{
    const enum value_kind kind = value_kind_of(value);
    if (shape->conversion == SHAPE_CONVERT_VERBATIM)
        json_write(value, JSON_COMPACT, projection->out);
    else if (shape->conversion == SHAPE_CONVERT_FENCE)
        write_fence(projection->out, value);
    else if (kind == VALUE_MAP && (shape->property_count > 0 || shape->additional != NULL))
        write_object(projection, shape, value);
    else if (kind == VALUE_ARRAY && shape->items != NULL)
        write_array(projection, shape->items, value);
    else
        write_scalar(projection->out, shape, value);
}

struct bytes project_json(const struct shape *shape, struct bytes value, struct buffer *json_out)
{
    struct projection projection = {.out = json_out};
    write_value(&projection, shape, value);
    return projection.unknown_field;
}

struct bytes project_value_from_public(const struct shape *shape, struct bytes name)
{
    struct node_pairs pairs = node_pairs_of(shape->renamed_values);
    struct node_pair pair;
    struct bytes text;
    while (node_pair_next(&pairs, &pair))
        if (value_string(pair.value, &text) && bytes_equal(text, name))
            return pair.key;
    return name;
}
