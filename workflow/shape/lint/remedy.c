#include "workflow/shape/lint/remedy.h"

#include <stdarg.h>
#include <stdio.h>

#include "proto/memory/arena_try.h"
#include "workflow/definition/read/node.h"

enum { SEARCH_DEPTH_MAX = 3, SEARCH_SHAPES_MAX = 2000, FIELDS_SHOWN_BYTES = 100 };

struct phrase phrase_of(const char *format, ...)
{
    struct phrase phrase;
    char text[2 * sizeof phrase.text];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    const struct bytes whole = utf8_cut(bytes_string(text), sizeof phrase.text - 1);
    memcpy(phrase.text, text, whole.size);
    phrase.text[whole.size] = '\0';
    return phrase;
}

struct phrase kinds_phrase(const struct shape *shape)
{
    static const char *const names[] = {"null",     "a boolean", "a number",
                                        "a string", "an array",  "an object"};
    struct phrase phrase = {""};
    for (size_t i = shape->kinds != KIND_NULL; i < sizeof names / sizeof names[0]; i++)
        if ((shape->kinds & 1U << i) != 0)
            phrase =
                phrase_of("%s%s%s", phrase.text, phrase.text[0] != '\0' ? " or " : "", names[i]);
    return phrase;
}

struct phrase origin_phrase(const struct data_flow *flow, const struct shape *shape,
                            const char *path)
{
    const bool is_context = strcmp(path, "$context") == 0;
    if (shape->origin == 0)
        return phrase_of("'%s'", path[0] != '\0' ? path : ".");
    if (shape->origin == 1)
        return phrase_of(is_context ? "the initial $context" : "the workflow's input");
    return phrase_of("the %s from '%.*s'", is_context ? "$context" : "data",
                     TEXT_OF(flow->definition->tasks[shape->origin - 1]->name));
}

const struct shape_field *field_similar(const struct shape *shape, struct bytes name)
{
    const struct shape_field *nearest = NULL;
    size_t limit = name.size > 4 ? 3 : 2;
    for (uint32_t i = 0; i < shape->field_count; i++) {
        const size_t distance = word_distance(name, shape->fields[i].name);
        if (distance < limit && distance < shape->fields[i].name.size) {
            nearest = &shape->fields[i];
            limit = distance;
        }
    }
    return nearest;
}

struct search {
    struct bytes name;
    uint32_t shapes_left;
    char path[ACCESS_PATH_BYTES];
};

/* Looks for the field exactly `depth` levels inside a shape, and extends the path to it. */
static bool field_search(struct search *search, const struct shape *shape, uint32_t depth)
{
    const size_t size = strlen(search->path);
    if (search->shapes_left == 0)
        return false;
    search->shapes_left--;
    if (depth == 0 && shape_field_find(shape, search->name) != NULL) {
        access_path_add_field(search->path, search->name);
        return true;
    }
    for (uint32_t i = 0; depth > 0 && i < shape->field_count; i++) {
        access_path_add_field(search->path, shape->fields[i].name);
        if (field_search(search, shape->fields[i].shape, depth - 1))
            return true;
        search->path[size] = '\0';
    }
    const uint32_t count = shape->position_count > 0 ? shape->position_count : 1;
    for (uint32_t i = 0; depth > 0 && (shape->kinds & KIND_ARRAY) != 0 && i < count; i++) {
        access_path_add_position(search->path, i);
        if (field_search(search, shape->position_count > 0 ? shape->positions[i] : shape->element,
                         depth - 1))
            return true;
        search->path[size] = '\0';
    }
    return false;
}

static bool roots_search(struct search *search, const struct root *roots, uint32_t count,
                         uint32_t depth)
{
    for (uint32_t i = 0; i < count; i++) {
        memcpy(search->path, roots[i].path, ACCESS_PATH_BYTES);
        if (field_search(search, roots[i].shape, depth))
            return true;
    }
    return false;
}

struct phrase remedy_path(const struct data_flow *flow, const struct scope *scope,
                          const struct misuse *misuse)
{
    struct search search = {.name = misuse->field, .shapes_left = SEARCH_SHAPES_MAX};
    struct root roots[ROOTS_MAX], target = {.shape = misuse->target};
    const uint32_t count = scope_roots(flow, scope, roots);
    roots[0].shape = misuse->input;
    memcpy(target.path, misuse->path, ACCESS_PATH_BYTES);
    bool is_found = roots_search(&search, &target, 1, 1);
    if (!is_found && (target.shape->kinds & ~(unsigned)KIND_NULL) == KIND_ARRAY &&
        target.shape->element->rest == REST_OPEN) { /* such as the events of a listen */
        access_path_add_position(search.path, 0);
        access_path_add_field(search.path, search.name);
        is_found = true;
    }
    for (uint32_t depth = 0; depth <= SEARCH_DEPTH_MAX && !is_found; depth++)
        is_found = roots_search(&search, roots, count, depth);
    const struct shape_field *similar = field_similar(target.shape, misuse->field);
    if (!is_found && similar != NULL) {
        memcpy(search.path, target.path, ACCESS_PATH_BYTES);
        access_path_add_field(search.path, similar->name);
    }
    return phrase_of("%s", is_found || similar != NULL ? search.path : "");
}

struct phrase remedy_find(const struct data_flow *flow, const struct scope *scope,
                          const struct misuse *misuse)
{
    const struct phrase path = remedy_path(flow, scope, misuse);
    return path.text[0] != '\0' ? phrase_of("; write '%s'", path.text) : path;
}

struct phrase remedy_for_uri(const struct data_flow *flow, const struct scope *scope,
                             const struct misuse *misuse)
{
    const struct phrase path = remedy_path(flow, scope, misuse);
    return path.text[0] != '\0' ? phrase_of("; replace '{%.*s}' with '${ %s | @uri }'",
                                            TEXT_OF(misuse->field), path.text)
                                : path;
}

static bool is_name_character(uint8_t c)
{
    return c == '_' || (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
}

bool remedy_is_new(const struct data_flow *flow, const struct scope *scope,
                   const struct misuse *misuse, struct bytes text)
{
    const struct phrase phrase = remedy_path(flow, scope, misuse);
    const struct bytes path = bytes_string(phrase.text);
    for (size_t at = 0, end = path.size; end <= text.size; at++, end++)
        if (memcmp(text.data + at, path.data, path.size) == 0 &&
            (at == 0 || !is_name_character(text.data[at - 1])) &&
            (end == text.size || !is_name_character(text.data[end])))
            return false;
    return path.size > 0;
}

struct phrase fields_phrase(const struct shape *shape)
{
    struct phrase phrase = {""};
    for (uint32_t i = 0; i < shape->field_count; i++) {
        if (strlen(phrase.text) > FIELDS_SHOWN_BYTES)
            return phrase_of("%s, ...", phrase.text);
        phrase = phrase_of("%s%s%.*s", phrase.text, i == 0 ? "; it has " : ", ",
                           TEXT_OF(shape->fields[i].name));
    }
    return phrase;
}

static const char *origin_name(const struct shape *shape, const char *path)
{
    const bool is_context = strcmp(path, "$context") == 0;
    if (shape->origin == 0)
        return NULL;
    if (shape->origin == 1)
        return is_context ? "initial-context" : "input";
    return is_context ? "context" : "data";
}

struct reason_value named_shape(struct arena *arena, const char *key, const struct data_flow *flow,
                                const struct shape *shape, const char *path)
{
    enum { FIELDS_MAX = 12 };
    const uint32_t count = shape->field_count < FIELDS_MAX ? shape->field_count : FIELDS_MAX;
    struct buffer fields = {0};
    BUFFER_SCOPED(&fields);
    pack_array(&fields, count);
    for (uint32_t i = 0; i < count; i++)
        pack_string(&fields, utf8_cut(shape->fields[i].name, FIELDS_SHOWN_BYTES));

    const struct bytes none = {NULL, 0};
    const struct phrase kinds = kinds_phrase(shape);
    const struct reason described = REASON_ADD(
        arena, NO_REASON, named_string("kinds", kinds.text),
        named_string("origin", origin_name(shape, path)),
        named_text("task",
                   shape->origin > 1 ? flow->definition->tasks[shape->origin - 1]->name : none),
        named_string("path", path), named_flag("hasMoreFields", count < shape->field_count),
        named_packed("fields", fields.is_failed ? none : buffer_bytes(&fields)));
    return named_packed(key, described.values);
}
