#include "workflow/definition/read/node.h"

#include <stdarg.h>
#include <stdio.h>

#include "proto/base/array.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

/* The function from elsewhere that the node is in; empty: it is in none. */
static struct bytes function_around(const struct compile *compile, struct bytes node)
{
    struct value_cursor cursor = value_cursor_of(compile->fetched);
    struct bytes name = {NULL, 0}, body;
    while (cursor.at != cursor.end && node.data >= cursor.at && node.data < cursor.end)
        if (value_take(&cursor, &name) != PAWL_OK || value_take(&cursor, &body) != PAWL_OK)
            break;
        else if (node.data < cursor.at)
            return value_string(name, &name) ? name : bytes_of(NULL, 0);
    return bytes_of(NULL, 0);
}

static void place_note(const struct compile *compile, struct bytes node, struct pawl_diag *diag)
{
    diag->line = diag->column = 0;
    if (compile->places == NULL || node.data < compile->document.data ||
        node.data > compile->document.data + compile->document.size)
        return;
    const struct bytes function = function_around(compile, node);
    if (function.size > 0) {
        char text[sizeof diag->text];
        memcpy(text, diag->text, sizeof text);
        snprintf(diag->text, sizeof diag->text, "in '%.*s': %.*s", TEXT_OF(function),
                 (int)(sizeof text / 2), text);
        diag_cut(diag);
        return;
    }
    size_t offset = (size_t)(node.data - compile->document.data);
    const struct yaml_place *place = yaml_place_at(compile->places, offset);
    if (place == NULL)
        return;
    diag->line = (int)place->line;
    diag->column = (int)place->column;
}

enum pawl_error compile_fail(const struct compile *compile, struct bytes node,
                             enum pawl_error error, struct reason reason, const char *format, ...)
{
    struct pawl_diag *diag = compile->diag;
    if (compile->findings != NULL) {
        struct finding *finding = finding_new(compile->findings, error, reason);
        diag = finding != NULL ? &finding->diag : NULL;
    }
    if (diag == NULL)
        return error;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(diag->text, sizeof diag->text, format, arguments);
    va_end(arguments);
    diag_cut(diag);
    place_note(compile, node, diag);
    return error;
}

enum pawl_error compile_go_on(const struct compile *compile, enum pawl_error error)
{
    const bool is_noted =
        error == PAWL_E_INVALID || error == PAWL_E_UNSUPPORTED || error == PAWL_E_LIMIT;
    return compile->findings != NULL && is_noted ? PAWL_OK : error;
}

bool compile_is_new(const struct compile *compile)
{
    return compile->places != NULL;
}

struct arena *compile_finding_arena(const struct compile *compile)
{
    return compile->findings != NULL ? compile->findings->arena : compile->arena;
}

static struct pawl_diag *warning_new(struct compile *compile, struct bytes node,
                                     struct reason reason)
{
    if (compile->findings != NULL) {
        struct finding *finding = finding_new(compile->findings, PAWL_OK, reason);
        if (finding == NULL)
            return NULL;
        finding->node = node;
        return &finding->diag;
    }
    if (!ARENA_RESERVE(compile->arena, &compile->warnings, &compile->warning_capacity,
                       compile->warning_count + 1))
        return NULL;
    struct definition_warning *warning = &compile->warnings[compile->warning_count++];
    *warning = (struct definition_warning){.reason = reason};
    return &warning->diag;
}

enum pawl_error compile_warn(struct compile *compile, struct bytes node, struct reason reason,
                             const char *format, ...)
{
    struct pawl_diag *diag = warning_new(compile, node, reason);
    if (diag == NULL)
        return PAWL_E_NO_MEMORY;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(diag->text, sizeof diag->text, format, arguments);
    va_end(arguments);
    diag_cut(diag);
    place_note(compile, node, diag);
    return PAWL_OK;
}

void compile_mark_blocking(struct compile *compile, bool is_blocking)
{
    compile->findings->finding[compile->findings->count - 1].is_blocking = is_blocking;
}

struct node_pairs node_pairs_of(struct bytes map)
{
    struct node_pairs pairs = {.cursor = value_cursor_of(map)};
    struct value_head head;
    if (value_next(&pairs.cursor, &head) == PAWL_OK && head.kind == VALUE_MAP)
        pairs.left = head.count;
    return pairs;
}

bool node_pair_next(struct node_pairs *pairs, struct node_pair *pair_out)
{
    if (pairs->left == 0)
        return false;
    pairs->left--;
    return value_take(&pairs->cursor, &pair_out->key_node) == PAWL_OK &&
           value_string(pair_out->key_node, &pair_out->key) &&
           value_take(&pairs->cursor, &pair_out->value) == PAWL_OK;
}

struct node_elements node_elements_of(struct bytes array)
{
    struct node_elements elements = {.cursor = value_cursor_of(array)};
    struct value_head head;
    if (value_next(&elements.cursor, &head) == PAWL_OK && head.kind == VALUE_ARRAY)
        elements.left = head.count;
    return elements;
}

bool node_element_next(struct node_elements *elements, struct bytes *element_out)
{
    if (elements->left == 0)
        return false;
    elements->left--;
    return value_take(&elements->cursor, element_out) == PAWL_OK;
}

static const char *kind_name(enum value_kind kind)
{
    switch (kind) {
    case VALUE_NULL:
        return "nothing";
    case VALUE_BOOL:
        return "a boolean";
    case VALUE_INTEGER:
    case VALUE_UNSIGNED:
    case VALUE_FLOAT:
        return "a number";
    case VALUE_STRING:
        return "a string";
    case VALUE_BINARY:
        return "binary data";
    case VALUE_ARRAY:
        return "a list";
    case VALUE_MAP:
        return "a map";
    case VALUE_HANDLE:
        break;
    }
    return "something else";
}

struct reason type_mismatch(const struct compile *compile, struct bytes node,
                            enum value_kind expected)
{
    static const char *const names[] = {
        [VALUE_NULL] = "null",        [VALUE_BOOL] = "boolean", [VALUE_INTEGER] = "integer",
        [VALUE_UNSIGNED] = "integer", [VALUE_FLOAT] = "number", [VALUE_STRING] = "string",
        [VALUE_BINARY] = "binary",    [VALUE_ARRAY] = "list",   [VALUE_MAP] = "map"};
    return FINDING(compile, WRONG_TYPE, named_string("expected", names[expected]),
                   named_string("actual", names[value_kind_of(node)]));
}

static enum pawl_error kind_fail(const struct compile *compile, struct bytes node, const char *what,
                                 enum value_kind expected)
{
    return compile_fail(compile, node, PAWL_E_INVALID, type_mismatch(compile, node, expected),
                        "%s is %s; it must be %s", what, kind_name(value_kind_of(node)),
                        expected == VALUE_INTEGER ? "an integer" : kind_name(expected));
}

enum pawl_error node_want_map(const struct compile *compile, struct bytes node, const char *what)
{
    if (value_kind_of(node) != VALUE_MAP)
        return kind_fail(compile, node, what, VALUE_MAP);
    return PAWL_OK;
}

enum pawl_error node_want_array(const struct compile *compile, struct bytes node, const char *what)
{
    if (value_kind_of(node) != VALUE_ARRAY)
        return kind_fail(compile, node, what, VALUE_ARRAY);
    return PAWL_OK;
}

enum pawl_error node_want_string(const struct compile *compile, struct bytes node, const char *what,
                                 struct bytes *text_out)
{
    if (!value_string(node, text_out))
        return kind_fail(compile, node, what, VALUE_STRING);
    return PAWL_OK;
}

enum pawl_error node_want_bool(const struct compile *compile, struct bytes node, const char *what,
                               bool *truth_out)
{
    if (value_boolean(node, truth_out))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID, type_mismatch(compile, node, VALUE_BOOL),
                        "%s must be true or false", what);
}

enum pawl_error node_want_integer(const struct compile *compile, struct bytes node,
                                  const char *what, int64_t *integer_out)
{
    if (!value_integer(node, integer_out))
        return kind_fail(compile, node, what, VALUE_INTEGER);
    return PAWL_OK;
}

static enum pawl_error key_check(const struct compile *compile, struct bytes map,
                                 const struct node_pair *pair, const char *what,
                                 const struct key_rule *rules)
{
    struct suggestion suggestion;
    struct bytes meant = {NULL, 0};
    suggestion_begin(&suggestion);
    for (const struct key_rule *rule = rules; rule->name != NULL; rule++) {
        if (bytes_equal(pair->key, bytes_string(rule->name))) {
            if (rule->refusal == NULL)
                return PAWL_OK;
            return compile_fail(compile, pair->key_node, PAWL_E_UNSUPPORTED,
                                FINDING(compile, UNSUPPORTED, named_text("key", pair->key)), "%s",
                                rule->refusal);
        }
        const size_t distance = suggestion.distance;
        suggestion_offer(&suggestion, pair->key, bytes_string(rule->name));
        if (suggestion.distance < distance)
            meant = bytes_string(rule->name);
    }
    if (compile->findings != NULL)
        finding_misspelt(compile->findings, map, meant);
    return compile_fail(compile, pair->key_node, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_KEY, named_text("key", pair->key),
                                named_string("suggestion", suggestion.word)),
                        "%s has no key '%.*s'%s", what, TEXT_OF(pair->key), suggestion.text);
}

enum pawl_error node_want_keys(const struct compile *compile, struct bytes node, const char *what,
                               const struct key_rule *rules)
{
    TRY(node_want_map(compile, node, what));
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, key_check(compile, node, &pair, what, rules));
    return PAWL_OK;
}

bool node_get(struct bytes map, const char *key, struct bytes *child_out)
{
    return value_map_get(map, bytes_string(key), child_out);
}

struct bytes node_key(struct bytes map, const char *key)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        if (bytes_equal(pair.key, bytes_string(key)))
            return pair.key_node;
    return map;
}

bool node_lacks(const struct compile *compile, struct bytes map, struct bytes key)
{
    if (compile->findings == NULL)
        return true;
    return value_kind_of(map) == VALUE_MAP && !finding_is_misspelt(compile->findings, map, key);
}

enum pawl_error node_want(const struct compile *compile, struct bytes map, const char *what,
                          const char *key, struct bytes *child_out)
{
    if (node_get(map, key, child_out))
        return PAWL_OK;
    if (!node_lacks(compile, map, bytes_string(key)))
        return PAWL_E_INVALID;
    return compile_fail(compile, map, PAWL_E_INVALID,
                        FINDING(compile, MISSING_KEY, named_string("key", key)),
                        "%s is missing '%s'", what, key);
}
