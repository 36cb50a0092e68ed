#include "programs/kafka/formats/avro_type.h"

#include <search.h>

#include "programs/common/resources/document.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"

enum { FULL_NAME_BYTES_MAX = 1025 };

static const char *const kind_names[] = {
    [AVRO_NULL] = "null",   [AVRO_BOOLEAN] = "boolean", [AVRO_INT32] = "int",
    [AVRO_INT64] = "long",  [AVRO_FLOAT] = "float",     [AVRO_DOUBLE] = "double",
    [AVRO_BYTES] = "bytes", [AVRO_STRING] = "string",   [AVRO_ARRAY] = "array",
    [AVRO_MAP] = "map",     [AVRO_RECORD] = "record",   [AVRO_ENUM] = "enum",
    [AVRO_FIXED] = "fixed"};

/* A name can be used before its definition, which then fills in `type`. */
struct named_type {
    struct avro_type type;
    bool is_defined;
    struct named_type *next;
};

struct parser {
    struct arena *arena;
    void *tree;               /* of the named types, for tsearch */
    struct named_type *named; /* the same types */
    struct pawl_diag *diag;
};

/* ---- names ---- */

static int named_compare(const void *a, const void *b)
{
    return bytes_compare(((const struct named_type *)a)->type.name,
                         ((const struct named_type *)b)->type.name);
}

static struct named_type *named_find(const struct parser *parser, struct bytes full_name)
{
    const struct named_type key = {.type.name = full_name};
    struct named_type *const *found =
        (struct named_type *const *)tfind(&key, &parser->tree, named_compare);
    return found != NULL ? *found : NULL;
}

static enum pawl_error named_add(struct parser *parser, struct bytes full_name,
                                 struct named_type **named_out)
{
    struct named_type *named = *named_out = ARENA_NEW(parser->arena, struct named_type);
    if (named == NULL)
        return PAWL_E_NO_MEMORY;
    named->type.name = arena_copy(parser->arena, full_name);
    if (named->type.name.data == NULL || tsearch(named, &parser->tree, named_compare) == NULL)
        return PAWL_E_NO_MEMORY;
    named->next = parser->named;
    parser->named = named;
    return PAWL_OK;
}

static struct bytes namespace_of(struct bytes name)
{
    const uint8_t *dot = memrchr(name.data, '.', name.size);
    return bytes_of(name.data, dot != NULL ? (size_t)(dot - name.data) : 0);
}

/* Finds or adds the type that `name` means within the namespace `space`. */
static enum pawl_error name_resolve(struct parser *parser, struct bytes name, struct bytes space,
                                    bool is_reference, struct named_type **named_out)
{
    uint8_t joined[FULL_NAME_BYTES_MAX];
    struct bytes full_name = name;
    if (name.data[0] == '.' && name.size > 1) {
        full_name = bytes_of(name.data + 1, name.size - 1);
    } else if (space.size > 0 && namespace_of(name).size == 0) {
        full_name = bytes_of(joined, space.size + 1 + name.size);
        if (full_name.size > sizeof joined) {
            (void)diag_fail(parser->diag, PAWL_E_LIMIT, "a name has more than %zu bytes",
                            sizeof joined);
            return PAWL_E_LIMIT;
        }
        memcpy(joined, space.data, space.size);
        joined[space.size] = '.';
        memcpy(joined + space.size + 1, name.data, name.size);
    }
    /* As in Java, a reference falls back on an earlier type that has no namespace. */
    struct named_type *bare = is_reference ? named_find(parser, name) : NULL;
    *named_out = named_find(parser, full_name);
    if ((*named_out == NULL || !(*named_out)->is_defined) && bare != NULL && bare->is_defined)
        *named_out = bare;
    return *named_out != NULL ? PAWL_OK : named_add(parser, full_name, named_out);
}

/* ---- types ---- */

static enum pawl_error type_parse(struct parser *parser, struct bytes node, struct bytes space,
                                  const struct avro_type **type_out);

static enum pawl_error attribute_fail(const struct parser *parser, struct bytes name,
                                      const char *problem)
{
    return diag_fail(parser->diag, PAWL_E_INVALID, "'%.*s' %s", TEXT_OF(name), problem);
}

static enum pawl_error member_parse(struct parser *parser, const struct avro_type *parent,
                                    struct bytes node, struct bytes space,
                                    struct avro_member *member)
{
    struct bytes name;
    if (parent->kind == AVRO_UNION)
        return type_parse(parser, node, space, &member->type);
    if (!value_string(parent->kind == AVRO_ENUM ? node : value_member(node, "name"), &name))
        return attribute_fail(parser, parent->name, "has a field or a symbol without a name");
    member->name = bytes_of(arena_string(parser->arena, name), name.size);
    if (member->name.data == NULL)
        return PAWL_E_NO_MEMORY;
    if (parent->kind == AVRO_ENUM)
        return PAWL_OK;
    node = value_member(node, "type");
    return node.size > 0 ? type_parse(parser, node, space, &member->type)
                         : attribute_fail(parser, name, "has no type");
}

static enum pawl_error members_parse(struct parser *parser, struct bytes list, struct bytes space,
                                     struct avro_type *type)
{
    if (value_kind_of(list) != VALUE_ARRAY)
        return attribute_fail(parser, type->name, "has no list of fields or symbols");
    struct node_elements all = node_elements_of(list);
    type->members = arena_array(parser->arena, all.left + 1, sizeof *type->members);
    if (type->members == NULL)
        return PAWL_E_NO_MEMORY;
    for (struct bytes node; node_element_next(&all, &node);)
        TRY(member_parse(parser, type, node, space, &type->members[type->member_count++]));
    return PAWL_OK;
}

/* The specification requires a reader to ignore an invalid logical type. */
static enum pawl_error decimal_parse(const struct parser *parser, struct bytes node,
                                     struct avro_type *type)
{
    const struct bytes given = value_member(node, "scale");
    int64_t scale = 0;
    type->is_decimal = bytes_equal(value_map_string(node, BYTES_LITERAL("logicalType")),
                                   BYTES_LITERAL("decimal")) &&
                       (given.size == 0 || (value_integer(given, &scale) && scale >= 0));
    type->scale = type->is_decimal ? (size_t)scale : 0;
    if (type->scale > DECIMAL_SCALE_MAX)
        return diag_fail(parser->diag, PAWL_E_INVALID, "the scale of a decimal is more than %d",
                         DECIMAL_SCALE_MAX);
    return PAWL_OK;
}

/* Completes a type that has its kind and its name. */
static enum pawl_error attributes_parse(struct parser *parser, struct bytes node,
                                        struct bytes space, struct avro_type *type)
{
    const enum avro_kind kind = type->kind;
    if (kind == AVRO_UNION)
        return members_parse(parser, node, space, type);
    if (kind == AVRO_RECORD || kind == AVRO_ENUM)
        return members_parse(parser, value_member(node, kind == AVRO_ENUM ? "symbols" : "fields"),
                             namespace_of(type->name), type);
    if (kind == AVRO_ARRAY || kind == AVRO_MAP) {
        type->member_count = 1;
        type->members = ARENA_NEW(parser->arena, struct avro_member);
        if (type->members == NULL)
            return PAWL_E_NO_MEMORY;
        return type_parse(parser, value_member(node, kind == AVRO_MAP ? "values" : "items"), space,
                          &type->members->type);
    }
    if (kind == AVRO_FIXED &&
        (!value_integer(value_member(node, "size"), &type->size) || type->size < 0))
        return attribute_fail(parser, type->name, "has a missing or negative size");
    return kind == AVRO_FIXED || kind == AVRO_BYTES ? decimal_parse(parser, node, type) : PAWL_OK;
}

/* Java accepts an equal second definition of an enum or a fixed type, but not of a record. */
static bool is_repetition(const struct avro_type *a, const struct avro_type *b)
{
    bool is_equal = a->kind == b->kind && a->kind != AVRO_RECORD && a->size == b->size &&
                    a->is_decimal == b->is_decimal && a->scale == b->scale &&
                    a->member_count == b->member_count;
    for (size_t i = 0; is_equal && i < b->member_count; i++)
        is_equal = bytes_equal(a->members[i].name, b->members[i].name);
    return is_equal;
}

static enum pawl_error definition_parse(struct parser *parser, enum avro_kind kind,
                                        struct bytes node, struct bytes space,
                                        const struct avro_type **type_out)
{
    const struct bytes name = value_map_string(node, BYTES_LITERAL("name"));
    struct named_type *named;
    struct bytes own_space;
    if (name.size == 0)
        return attribute_fail(parser, bytes_string(kind_names[kind]), "needs a name");
    if (value_string(value_member(node, "namespace"), &own_space))
        space = own_space;
    TRY(name_resolve(parser, name, space, false, &named));
    *type_out = &named->type;
    if (!named->is_defined) {
        named->is_defined = true;
        named->type.kind = kind;
        return attributes_parse(parser, node, space, &named->type);
    }
    struct avro_type second = {.kind = kind, .name = named->type.name};
    TRY(attributes_parse(parser, node, space, &second));
    return is_repetition(&named->type, &second)
               ? PAWL_OK
               : attribute_fail(parser, second.name, "is defined twice");
}

/* Returns false for a reference. Outside an object, a word such as "map" is one. */
static bool kind_find(struct bytes word, bool is_object, enum avro_kind *kind_out)
{
    for (unsigned i = 0; i <= (is_object ? AVRO_FIXED : AVRO_STRING); i++) {
        *kind_out = (enum avro_kind)i;
        if (bytes_equal(word, bytes_string(kind_names[i])))
            return true;
    }
    *kind_out = AVRO_RECORD;
    return is_object && bytes_equal(word, BYTES_LITERAL("error"));
}

static enum pawl_error type_parse(struct parser *parser, struct bytes node, struct bytes space,
                                  const struct avro_type **type_out)
{
    const bool is_object = value_kind_of(node) == VALUE_MAP;
    enum avro_kind kind = AVRO_UNION;
    struct named_type *named;
    struct bytes word;
    if (value_kind_of(node) != VALUE_ARRAY) {
        if (!value_string(is_object ? value_member(node, "type") : node, &word) || word.size == 0)
            return diag_fail(parser->diag, PAWL_E_INVALID,
                             "a type must be a name, a list, or an object whose 'type' is a name");
        if (!kind_find(word, is_object, &kind)) {
            TRY(name_resolve(parser, word, space, true, &named));
            *type_out = &named->type;
            return PAWL_OK;
        }
    }
    if (kind == AVRO_RECORD || kind == AVRO_ENUM || kind == AVRO_FIXED)
        return definition_parse(parser, kind, node, space, type_out);
    struct avro_type *type = ARENA_NEW(parser->arena, struct avro_type);
    if (type == NULL)
        return PAWL_E_NO_MEMORY;
    type->kind = kind;
    type->name = bytes_string(kind == AVRO_UNION ? "union" : kind_names[kind]);
    *type_out = type;
    return attributes_parse(parser, node, space, type);
}

/* ---- texts ---- */

/* Overwrites the comments, which Java allows in a schema, with spaces. */
static void comments_erase(uint8_t *text, size_t size)
{
    bool is_in_string = false;
    for (size_t at = 0; at + 1 < size; at++) {
        is_in_string ^= text[at] == '"';
        if (is_in_string) {
            at += text[at] == '\\';
        } else if (text[at] == '/' && text[at + 1] == '/') {
            for (; at < size && text[at] != '\n' && text[at] != '\r'; at++)
                text[at] = ' ';
        } else if (text[at] == '/' && text[at + 1] == '*') {
            const uint8_t *end = memmem(text + at + 2, size - at - 2, "*/", 2);
            if (end == NULL)
                return;
            memset(text + at, ' ', (size_t)(end - text) + 2 - at);
        }
    }
}

/* Packs the schemas as an array, so that the limits apply to all of them together. */
static enum pawl_error texts_pack(const struct bytes *texts, size_t count, struct buffer *out,
                                  struct pawl_diag *diag)
{
    static const struct value_limits limits = {VALUE_BYTES_MAX, VALUE_STACK_MAX, UINT32_MAX};
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        struct buffer text = {0};
        buffer_append(&text, texts[i].data, texts[i].size);
        buffer_append(&text, "\n", 1);
        comments_erase(text.data, text.size);
        const enum pawl_error error =
            text.is_failed ? PAWL_E_NO_MEMORY : json_read(buffer_bytes(&text), &limits, out, diag);
        buffer_done(&text);
        if (error != PAWL_OK)
            return error;
    }
    return value_check(buffer_bytes(out), &limits, diag);
}

static enum pawl_error schemas_parse(struct parser *parser, struct bytes list,
                                     const struct avro_type **type_out)
{
    struct node_elements all = node_elements_of(list);
    for (struct bytes node; node_element_next(&all, &node);)
        TRY(type_parse(parser, node, bytes_of(NULL, 0), type_out));
    for (const struct named_type *named = parser->named; named != NULL; named = named->next)
        if (!named->is_defined)
            return attribute_fail(parser, named->type.name, "is not a defined type");
    return PAWL_OK;
}

enum pawl_error avro_type_parse(const struct bytes *texts, size_t count, struct arena *arena,
                                const struct avro_type **type_out, struct pawl_diag *diag)
{
    struct parser parser = {.arena = arena, .diag = diag};
    struct buffer list = {0};
    enum pawl_error error = texts_pack(texts, count, &list, diag);
    if (error == PAWL_OK)
        error = schemas_parse(&parser, buffer_bytes(&list), type_out);
    if (error != PAWL_OK)
        *type_out = NULL;
    for (const struct named_type *named = parser.named; named != NULL; named = named->next)
        (void)tdelete(named, &parser.tree, named_compare);
    buffer_done(&list);
    return error;
}
