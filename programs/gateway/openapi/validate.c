#include "programs/gateway/openapi/validate.h"

#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "proto/base/suggestion.h"
#include "proto/text/json.h"

/* The path from the whole value to the part under validation; NULL for the whole. */
struct position {
    const struct position *parent;
    const struct members *member;
};

struct validation {
    const char *subject;
    struct arena *arena;
    struct pawl_diag *diag; /* NULL while an alternative is tried */
    struct regex_budget budget;
    struct regex_search search;
};

enum { PATH_BYTES = 200, REGEX_STEPS = 1 << 24, CHARACTER_BYTES_MAX = 4 };

static void position_write(const struct position *position, char path[PATH_BYTES])
{
    if (position == NULL)
        return;
    position_write(position->parent, path);
    const size_t size = strlen(path);
    if (position->member->is_map)
        snprintf(path + size, PATH_BYTES - size, "%s%.*s", size > 0 ? "." : "",
                 SHOWN(position->member->key));
    else
        snprintf(path + size, PATH_BYTES - size, "[%u]", position->member->taken - 1);
}

static enum pawl_error reject(const struct validation *validation, const struct position *position,
                              const char *format, ...) __attribute__((format(printf, 3, 4)));

static enum pawl_error reject(const struct validation *validation, const struct position *position,
                              const char *format, ...)
{
    char path[PATH_BYTES] = "", reason[sizeof validation->diag->text];
    va_list arguments;
    if (validation->diag == NULL)
        return PAWL_E_INVALID;
    va_start(arguments, format);
    (void)vsnprintf(reason, sizeof reason, format, arguments);
    va_end(arguments);
    if (position == NULL)
        return diag_fail(validation->diag, PAWL_E_INVALID, "%s %s", validation->subject, reason);
    position_write(position, path);
    return diag_fail(validation->diag, PAWL_E_INVALID, "'%s' in %s %s", path, validation->subject,
                     reason);
}

static const char *const type_names[] = {
    [SHAPE_ANY] = "null",        [SHAPE_BOOLEAN] = "a boolean", [SHAPE_INTEGER] = "an integer",
    [SHAPE_NUMBER] = "a number", [SHAPE_STRING] = "a string",   [SHAPE_ARRAY] = "an array",
    [SHAPE_OBJECT] = "an object"};

/* Returns SHAPE_ANY for null. */
static enum shape_type type_of(const struct value_head *head)
{
    static const enum shape_type types[] = {
        [VALUE_NULL] = SHAPE_ANY,        [VALUE_BOOL] = SHAPE_BOOLEAN,
        [VALUE_INTEGER] = SHAPE_INTEGER, [VALUE_UNSIGNED] = SHAPE_INTEGER,
        [VALUE_FLOAT] = SHAPE_NUMBER,    [VALUE_STRING] = SHAPE_STRING,
        [VALUE_BINARY] = SHAPE_STRING,   [VALUE_ARRAY] = SHAPE_ARRAY,
        [VALUE_MAP] = SHAPE_OBJECT};
    const bool is_whole = head->kind == VALUE_FLOAT && head->real == trunc(head->real);
    return is_whole ? SHAPE_INTEGER : types[head->kind];
}

static enum pawl_error size_check(const struct validation *validation, const struct shape *shape,
                                  const struct position *position, size_t size, const char *unit)
{
    if (size == 0 && shape->size_min > 0)
        return reject(validation, position, "must not be empty");
    if (size < shape->size_min)
        return reject(validation, position, "must have at least %u %s", shape->size_min, unit);
    if (size > shape->size_max)
        return reject(validation, position, "must have at most %u %s, but has %zu", shape->size_max,
                      unit, size);
    return PAWL_OK;
}

static enum pawl_error number_check(const struct validation *validation, const struct shape *shape,
                                    const struct position *position, struct bytes value,
                                    const struct value_head *head)
{
    const double number = head->kind == VALUE_INTEGER    ? (double)head->integer
                          : head->kind == VALUE_UNSIGNED ? (double)head->unsigned_integer
                                                         : head->real;
    int64_t integer;
    if (number < shape->minimum)
        return reject(validation, position, "must be at least %.17g", shape->minimum);
    if (number > shape->maximum)
        return reject(validation, position, "must be at most %.17g", shape->maximum);
    if (shape->type == SHAPE_INTEGER && !value_integer(value, &integer))
        return reject(validation, position, "must fit into 64 bits");
    return PAWL_OK;
}

static enum pawl_error string_check(struct validation *validation, const struct shape *shape,
                                    const struct position *position, struct bytes text)
{
    bool is_found = false;
    if (shape->type == SHAPE_STRING && text.size > 0 && memchr(text.data, '\0', text.size) != NULL)
        return reject(validation, position, "must not contain a NUL character");
    if (text.size > shape->size_max || text.size / CHARACTER_BYTES_MAX < shape->size_min) {
        size_t length = 0;
        for (size_t i = 0; i < text.size; i++)
            length += (text.data[i] & 0xc0) != 0x80;
        TRY(size_check(validation, shape, position, length, "characters"));
    }
    if (shape->pattern.size == 0)
        return PAWL_OK;
    /* As in ECMA-262, a final $ does not match before a trailing newline. */
    const bool has_tail = text.size > 0 && text.data[text.size - 1] == '\n' &&
                          shape->pattern.data[shape->pattern.size - 1] == '$';
    if (has_tail || regex_find(&shape->regex, text, 0, &validation->search, &is_found) != PAWL_OK ||
        !is_found)
        return reject(validation, position, "must match %.*s", (int)shape->pattern.size,
                      (const char *)shape->pattern.data);
    return PAWL_OK;
}

static enum pawl_error choices_check(const struct validation *validation, const struct shape *shape,
                                     const struct position *position, struct bytes value)
{
    struct buffer list = {0};
    for (struct members at = members_of(shape->choices); members_next(&at);)
        if (bytes_equal(at.value, value))
            return PAWL_OK;
    for (struct members at = members_of(shape->choices); members_next(&at);) {
        buffer_append(&list, ", ", list.size > 0 ? 2 : 0);
        json_write(at.value, JSON_COMPACT, &list);
    }
    (void)reject(validation, position, "must be one of %.*s", (int)list.size,
                 list.size > 0 ? (const char *)list.data : "");
    buffer_done(&list);
    return PAWL_E_INVALID;
}

static enum pawl_error check(struct validation *validation, const struct shape *shape,
                             const struct position *position, struct bytes value);

static int item_compare(const void *a, const void *b)
{
    return bytes_compare(*(const struct bytes *)a, *(const struct bytes *)b);
}

static enum pawl_error uniqueness_check(const struct validation *validation,
                                        const struct position *position, struct bytes array)
{
    struct members at = members_of(array);
    struct bytes *items = arena_array(validation->arena, at.count + 1, sizeof *items);
    if (items == NULL)
        return PAWL_E_NO_MEMORY;
    while (members_next(&at))
        items[at.taken - 1] = at.value;
    qsort(items, at.count, sizeof *items, item_compare);
    for (uint32_t i = 1; i < at.count; i++)
        if (bytes_equal(items[i - 1], items[i]))
            return reject(validation, position, "must not contain an item twice");
    return PAWL_OK;
}

static enum pawl_error array_check(struct validation *validation, const struct shape *shape,
                                   const struct position *position, struct bytes array)
{
    struct members at = members_of(array);
    const struct position inner = {position, &at};
    TRY(size_check(validation, shape, position, at.count, "items"));
    while (shape->items != NULL && members_next(&at))
        TRY(check(validation, shape->items, &inner, at.value));
    return shape->has_unique_items ? uniqueness_check(validation, position, array) : PAWL_OK;
}

static enum pawl_error unknown_reject(const struct validation *validation,
                                      const struct shape *shape, const struct position *position,
                                      struct bytes key)
{
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (uint32_t i = 0; i < shape->property_count; i++)
        suggestion_offer(&suggestion, key, shape->properties[i].name);
    return reject(validation, position, "has the unknown member '%.*s'%s", SHOWN(key),
                  suggestion.text);
}

static enum pawl_error object_check(struct validation *validation, const struct shape *shape,
                                    const struct position *position, struct bytes object)
{
    struct members at = members_of(object);
    const struct position inner = {position, &at};
    uint32_t required_count = 0;
    TRY(size_check(validation, shape, position, at.count, "members"));
    const bool has_rules =
        shape->property_count > 0 || shape->additional != NULL || shape->is_closed;
    while (has_rules && members_next(&at)) {
        const struct shape_property *property = shape->properties;
        const struct shape_property *const end = property + shape->property_count;
        while (property < end && !bytes_equal(property->name, at.key))
            property++;
        required_count += property < end && property->is_required;
        const struct shape *member = property < end ? property->shape : shape->additional;
        if (member != NULL)
            TRY(check(validation, member, &inner, at.value));
        else if (shape->is_closed)
            return unknown_reject(validation, shape, position, at.key);
    }
    struct members required = members_of(shape->required);
    for (struct bytes name; required_count < required.count && members_next(&required);)
        if (value_string(required.value, &name) && value_map_part(object, name).size == 0)
            return reject(validation, position, "is missing the member '%.*s'", SHOWN(name));
    return PAWL_OK;
}

static enum pawl_error alternatives_check(struct validation *validation, const struct shape *shape,
                                          const struct position *position, struct bytes value,
                                          enum shape_type type)
{
    struct pawl_diag *const diag = validation->diag;
    const struct shape *closest = shape->alternatives[0];
    uint32_t match_count = 0;
    validation->diag = NULL;
    for (uint32_t i = shape->alternative_count; i-- > 0;) {
        match_count += check(validation, shape->alternatives[i], position, value) == PAWL_OK;
        if (shape->alternatives[i]->type == type)
            closest = shape->alternatives[i];
    }
    validation->diag = diag;
    if (match_count > 1 && shape->is_exclusive)
        return reject(validation, position, "matches several alternatives, but must match one");
    return match_count > 0 ? PAWL_OK : check(validation, closest, position, value);
}

static enum pawl_error check(struct validation *validation, const struct shape *shape,
                             const struct position *position, struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    TRY(value_next(&cursor, &head));
    const enum shape_type type = type_of(&head);
    if (head.kind == VALUE_NULL && shape->is_nullable)
        return PAWL_OK;
    if (shape->type != SHAPE_ANY && shape->type != type &&
        !(shape->type == SHAPE_NUMBER && type == SHAPE_INTEGER))
        return reject(validation, position, "must be %s, not %s", type_names[shape->type],
                      type_names[type]);
    if (shape->choices.size > 0)
        TRY(choices_check(validation, shape, position, value));
    if (shape->alternative_count > 0)
        TRY(alternatives_check(validation, shape, position, value, type));
    switch (type) {
    case SHAPE_INTEGER:
    case SHAPE_NUMBER:
        return number_check(validation, shape, position, value, &head);
    case SHAPE_STRING:
        return string_check(validation, shape, position, head.bytes);
    case SHAPE_ARRAY:
        return array_check(validation, shape, position, value);
    case SHAPE_OBJECT:
        return object_check(validation, shape, position, value);
    case SHAPE_ANY:
    case SHAPE_BOOLEAN:
        break;
    }
    return PAWL_OK;
}

enum pawl_error shape_validate(const struct shape *shape, struct bytes value, const char *subject,
                               struct arena *arena, struct pawl_diag *diag)
{
    struct validation validation = {.subject = subject,
                                    .arena = arena,
                                    .diag = diag,
                                    .budget = {.arena = arena, .steps = REGEX_STEPS}};
    validation.search.budget = &validation.budget;
    return check(&validation, shape, NULL, value);
}
