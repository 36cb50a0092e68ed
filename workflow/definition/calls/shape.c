#include "workflow/definition/calls/shape.h"

#include <stdio.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/uri.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/secret.h"

/* ---- what does not fit ---- */

struct phrase {
    unsigned takes;
    const char *text;
};
static const struct phrase phrases[] = {
    {SHAPE_TEXT, "a string"},
    {SHAPE_URI, "a URI such as https://example.com/things/{id}"},
    {SHAPE_EXPRESSION, "an expression in ${ }"},
    {SHAPE_HOST, "the name or address of a host"},
    {SHAPE_PORT, "a port"},
    {SHAPE_BOOL, "true or false"},
    {SHAPE_DURATION, "a duration"},
    {SHAPE_LIST, "a list"},
    {SHAPE_MAP, "a map"},
    {SHAPE_SECRET, "{ use: SECRET }"},
    {SHAPE_POLICY, "{ use: NAME }, of use.authentications"},
};
enum { PHRASES = sizeof phrases / sizeof phrases[0], WANTED_BYTES = 400 };

static void alternative_add(char wanted[WANTED_BYTES], const char *text)
{
    const size_t size = strlen(wanted);
    snprintf(wanted + size, WANTED_BYTES - size, "%s%s", size > 0 ? " or " : "", text);
}

static enum pawl_error misfit(const struct compile *compile, struct bytes node,
                              const struct shape *shape, const char *what)
{
    char wanted[WANTED_BYTES] = "";
    for (size_t i = 0; i < PHRASES; i++)
        if ((shape->takes & phrases[i].takes) != 0)
            alternative_add(wanted, phrases[i].text);
    for (size_t i = 0; shape->words != NULL && shape->words[i] != NULL; i++)
        alternative_add(wanted, shape->words[i]);
    return compile_fail(compile, node, PAWL_E_INVALID, REASON(INVALID_VALUE), "'%s' must be %s",
                        what, wanted);
}

/* ---- texts ---- */

static bool is_word(const struct shape *shape, struct bytes text)
{
    for (size_t i = 0; shape->words != NULL && shape->words[i] != NULL; i++)
        if (bytes_equal(text, bytes_string(shape->words[i])))
            return true;
    return false;
}

/* ^[a-zA-Z0-9](?:[a-zA-Z0-9-.]{0,61}[a-zA-Z0-9])?$ */
static bool is_host(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i];
        const bool is_inside = i > 0 && i + 1 < text.size;
        if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
              (is_inside && (c == '-' || c == '.'))))
            return false;
    }
    return text.size > 0 && text.size <= 63;
}

static enum pawl_error text_read(struct compile *compile, struct bytes node,
                                 const struct shape *shape, const char *what,
                                 enum expression_place place, struct template *out)
{
    struct bytes text;
    struct duration duration;
    TRY(node_want_string(compile, node, what, &text));
    const bool is_expression = text_is_expression(text);
    if ((shape->takes & SHAPE_URI) != 0 && !is_expression && uri_has_scheme(text))
        return compile_uri(compile, node, place, out);
    if ((shape->takes & SHAPE_URI) != 0 && bytes_have_prefix(text, BYTES_LITERAL("${")) &&
        !(is_expression && (shape->takes & SHAPE_EXPRESSION) != 0))
        return compile_uri(compile, node, place, out);
    if ((shape->takes & SHAPE_DURATION) != 0)
        TRY(compile_duration(compile, node, what, &duration));
    if ((shape->takes & (SHAPE_TEXT | SHAPE_DURATION)) != 0 ||
        ((shape->takes & SHAPE_EXPRESSION) != 0 && is_expression) || is_word(shape, text) ||
        ((shape->takes & SHAPE_HOST) != 0 && is_host(text)))
        return compile_text(compile, node, text, place, out);
    return misfit(compile, node, shape, what);
}

/* ---- lists and maps ---- */

static void part_note(struct template *whole, const struct template *part)
{
    whole->slots |= part->slots;
    whole->reads_dot = whole->reads_dot || part->reads_dot;
}

static enum pawl_error list_read(struct compile *compile, struct bytes node,
                                 const struct shape *shape, const char *what,
                                 enum expression_place place, struct template *out)
{
    struct node_elements elements = node_elements_of(node);
    struct template *parts = arena_array(compile->arena, elements.left, sizeof *parts);
    struct bytes element;
    *out = (struct template){.kind = TEMPLATE_ARRAY, .parts = parts};
    while (node_element_next(&elements, &element)) {
        CHECK(compile,
              compile_shape(compile, element, shape->inner, what, place, &parts[out->count]));
        part_note(out, &parts[out->count++]);
    }
    return PAWL_OK;
}

static const struct shape_field *field_find(const struct shape *shape, struct bytes key)
{
    const struct shape_field *field = shape->fields;
    while (field->name != NULL && !bytes_equal(key, bytes_string(field->name)))
        field++;
    return field->name != NULL ? field : NULL;
}

static enum pawl_error key_unknown(const struct compile *compile, struct bytes map,
                                   const struct node_pair *pair, const struct shape *shape,
                                   const char *what)
{
    struct suggestion suggestion;
    struct bytes meant = {NULL, 0};
    suggestion_begin(&suggestion);
    for (const struct shape_field *field = shape->fields; field->name != NULL; field++) {
        const size_t distance = suggestion.distance;
        suggestion_offer(&suggestion, pair->key, bytes_string(field->name));
        if (suggestion.distance < distance)
            meant = bytes_string(field->name);
    }
    if (compile->findings != NULL)
        finding_misspelt(compile->findings, map, meant);
    return compile_fail(compile, pair->key_node, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_KEY, named_text("key", pair->key),
                                named_string("suggestion", suggestion.word)),
                        "'%s' has no key '%.*s'%s", what, TEXT_OF(pair->key), suggestion.text);
}

static enum pawl_error apart_check(const struct compile *compile, struct bytes node,
                                   const char *const *names, const char *what)
{
    char wanted[WANTED_BYTES] = "";
    struct bytes part;
    int count = 0;
    for (const char *const *name = names; *name != NULL; name++) {
        count += node_get(node, *name, &part);
        alternative_add(wanted, *name);
    }
    if (count == 1)
        return PAWL_OK;
    if (count == 0 && !node_lacks(compile, node, bytes_of(NULL, 0)))
        return PAWL_E_INVALID;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        count == 0 ? REASON(MISSING_KEY) : REASON(CONFLICTING_KEYS),
                        "'%s' must have exactly one of %s", what, wanted);
}

static enum pawl_error fields_check(const struct compile *compile, struct bytes node,
                                    const struct shape *shape, const char *what)
{
    struct bytes part;
    char name[64];
    snprintf(name, sizeof name, "'%s'", what);
    for (const struct shape_field *field = shape->fields; field->name != NULL; field++)
        if (field->is_needed)
            CHECK(compile, node_want(compile, node, name, field->name, &part));
    for (size_t i = 0; i < sizeof shape->apart / sizeof shape->apart[0]; i++)
        if (shape->apart[i] != NULL)
            CHECK(compile, apart_check(compile, node, shape->apart[i], what));
    return PAWL_OK;
}

static enum pawl_error pair_read(struct compile *compile, const struct node_pair *pair,
                                 const struct shape *shape, const char *what,
                                 enum expression_place place, struct template *out)
{
    static const struct shape anything = {.takes = SHAPE_ANYTHING};
    const bool is_free = shape->inner == NULL || (shape->takes & SHAPE_FREE_MAP) != 0;
    if (shape->fields == NULL)
        return compile_shape(compile, pair->value, is_free ? &anything : shape->inner, what, place,
                             out);
    const struct shape_field *field = field_find(shape, pair->key);
    return compile_shape(compile, pair->value, field->shape, field->name, place, out);
}

static enum pawl_error map_read(struct compile *compile, struct bytes node,
                                const struct shape *shape, const char *what,
                                enum expression_place place, struct template *out)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct template *parts = arena_array(compile->arena, pairs.left, sizeof *parts);
    struct bytes *keys = arena_array(compile->arena, pairs.left, sizeof *keys);
    struct node_pair pair;
    *out = (struct template){.kind = TEMPLATE_MAP, .parts = parts, .keys = keys};
    while (node_pair_next(&pairs, &pair)) {
        if (shape->fields != NULL && field_find(shape, pair.key) == NULL) {
            CHECK(compile, key_unknown(compile, node, &pair, shape, what));
            continue;
        }
        keys[out->count] = pair.key;
        CHECK(compile, pair_read(compile, &pair, shape, what, place, &parts[out->count]));
        part_note(out, &parts[out->count++]);
    }
    if (shape->fields != NULL)
        CHECK(compile, fields_check(compile, node, shape, what));
    return shape->check != NULL ? shape->check(compile, node) : PAWL_OK;
}

/* `{ use: NAME }` */
static bool is_use(struct bytes node, struct bytes *name_out)
{
    return node_pairs_of(node).left == 1 && node_get(node, "use", name_out);
}

/* ---- all together ---- */

enum pawl_error compile_shape(struct compile *compile, struct bytes node, const struct shape *shape,
                              const char *what, enum expression_place place, struct template *out)
{
    const enum value_kind kind = value_kind_of(node);
    struct bytes name;
    struct duration duration;
    bool truth;
    int64_t number;
    if ((shape->takes & SHAPE_ANYTHING) != 0)
        return compile_part(compile, node, place, out);
    if ((shape->takes & SHAPE_UNREAD) != 0)
        return compile_part(compile, value_empty_map, place, out);
    if (kind == VALUE_STRING)
        return text_read(compile, node, shape, what, place, out);
    if (kind == VALUE_ARRAY && (shape->takes & SHAPE_LIST) != 0)
        return list_read(compile, node, shape, what, place, out);
    if (kind == VALUE_MAP && (shape->takes & SHAPE_SECRET) != 0 && is_use(node, &name))
        return compile_secret_use(compile, name, out);
    if (kind == VALUE_MAP && (shape->takes & SHAPE_POLICY) != 0 && is_use(node, &name)) {
        TRY(compile_use(compile, compile->authentications, "authentications", name, &name));
        return compile_shape(compile, name, shape->inner, what, place, out);
    }
    if (kind == VALUE_MAP && (shape->takes & SHAPE_DURATION) != 0) {
        TRY(compile_duration(compile, node, what, &duration));
        return compile_part(compile, node, place, out);
    }
    if (kind == VALUE_MAP && (shape->takes & SHAPE_MAP) != 0)
        return map_read(compile, node, shape, what, place, out);
    if (((shape->takes & SHAPE_BOOL) != 0 && value_boolean(node, &truth)) ||
        ((shape->takes & SHAPE_PORT) != 0 && value_integer(node, &number) && number >= 0 &&
         number <= UINT16_MAX))
        return compile_part(compile, node, place, out);
    return misfit(compile, node, shape, what);
}
