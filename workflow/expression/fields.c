#include "workflow/expression/fields.h"

#include "workflow/expression/syntax/parser.h"

struct search {
    const char *field, *ignored;
    enum field_origin origin;
};

static bool is_text(const struct node *node, const char *text)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING &&
           bytes_equal(bytes_of(node->constant.text, node->constant.size), bytes_string(text));
}

static bool is_call(const struct node *node, const char *name)
{
    return node->kind == NODE_NAME && bytes_equal(node->name, bytes_string(name));
}

/* A condition may choose between literals. */
static bool is_literal(const struct node *node)
{
    if (node->kind != NODE_IF && node->kind != NODE_OPERATE && node->kind != NODE_COMMA)
        return node->kind == NODE_CONSTANT;
    for (uint32_t i = node->kind == NODE_IF; i < node->count; i++)
        if (!is_literal(node->child[i]))
            return false;
    return true;
}

/* Returns the last key of a path, or the path itself if it ends otherwise. */
static const struct node *key_of(const struct node *path)
{
    while (path->kind == NODE_PIPE)
        path = path->child[path->count - 1];
    return path->kind == NODE_INDEX ? path->child[0] : path;
}

/* `key` is NULL unless the node is the value of a field. The parser limits the depth. */
static void node_search(struct search *search, const struct node *key, const struct node *node)
{
    if (key != NULL && is_text(key, search->ignored))
        return;
    if (key != NULL && is_text(key, search->field) && search->origin != FIELD_COMPUTED)
        search->origin = is_literal(node) ? FIELD_LITERAL : FIELD_COMPUTED;
    if (node->kind == NODE_DEFINE)
        node_search(search, NULL, node->function->body);
    const bool assigns = is_call(node, "_assign") || is_call(node, "_modify") ||
                         is_call(node, "_assign_alternative");
    for (uint32_t i = 0; i < node->count; i++) {
        const bool is_value = i % 2 == 1 && (assigns || node->kind == NODE_OBJECT);
        node_search(search, is_value ? key_of(node->child[i - 1]) : NULL, node->child[i]);
    }
}

enum field_origin expression_field_origin(struct bytes text, const char *field, const char *ignored)
{
    struct arena arena = {0};
    struct parser parser = {0};
    struct pawl_diag diag = {0};
    const struct node *root = parser_parse(&parser, text, &arena, &diag);
    struct search search = {field, ignored, root != NULL ? FIELD_UNWRITTEN : FIELD_UNKNOWN};
    if (root != NULL)
        node_search(&search, NULL, root);
    arena_done(&arena);
    return search.origin;
}

/* ---- inert outputs ---- */

static bool is_inert(const struct node *node, bool is_input_inert);

static bool are_inert(const struct node *node, uint32_t first, bool is_input_inert)
{
    for (uint32_t i = first; i < node->count; i++)
        if (!is_inert(node->child[i], is_input_inert))
            return false;
    return true;
}

static bool is_call_among(const struct node *node, const char *const *names)
{
    while (*names != NULL && !is_call(node, *names))
        names++;
    return *names != NULL;
}

static bool is_variable(const struct node *node, const char *name)
{
    return node->kind == NODE_DOLLAR && bytes_equal(node->name, bytes_string(name));
}

static bool is_number(const struct node *node)
{
    return node->kind == NODE_CONSTANT &&
           (node->constant.kind == DATUM_INTEGER || node->constant.kind == DATUM_FLOAT);
}

static bool call_is_inert(const struct node *call, bool is_input_inert)
{
    static const char *const generators[] = {"ceil",  "floor", "length", "not",      "now",
                                             "range", "round", "todate", "tonumber", NULL};
    static const char *const converters[] = {"add",  "ascii_downcase", "ascii_upcase",
                                             "join", "tostring",       NULL};
    if (is_call(call, "map"))
        return are_inert(call, 0, is_input_inert);
    return is_call_among(call, generators) ||
           (is_call_among(call, converters) && is_input_inert && are_inert(call, 0, true));
}

static bool operation_is_inert(const struct node *node, bool is_input_inert)
{
    if (node->operation >= OPERATE_REMAINDER)
        return true;

    /* A number can only be combined with a number, except that `*` repeats a string. */
    const bool has_number = is_number(node->child[0]) || is_number(node->child[1]);
    return (has_number && node->operation != OPERATE_MULTIPLY) ||
           are_inert(node, 0, is_input_inert);
}

/* The parser limits the depth. */
static bool is_inert(const struct node *node, bool is_input_inert)
{
    switch (node->kind) {
    case NODE_CONSTANT:
    case NODE_NEGATE:
    case NODE_AND:
    case NODE_OR:
        return true;
    case NODE_IDENTITY:
    case NODE_ITERATE:
    case NODE_FORMAT:
        return is_input_inert;
    case NODE_ALTERNATIVE:
    case NODE_ARRAY:
    case NODE_COMMA:
    case NODE_OBJECT:
    case NODE_TEXT:
        return are_inert(node, 0, is_input_inert);
    case NODE_IF:
        return are_inert(node, 1, is_input_inert);
    case NODE_INDEX: /* whatever the key is, it selects a part of the target */
        return is_inert(node->child[1], is_input_inert) ||
               (is_variable(node->child[1], "workflow") && is_text(node->child[0], "id"));
    case NODE_PIPE:
        for (uint32_t i = 0; i < node->count; i++)
            is_input_inert = is_inert(node->child[i], is_input_inert);
        return is_input_inert;
    case NODE_OPERATE:
        return operation_is_inert(node, is_input_inert);
    case NODE_NAME:
        return call_is_inert(node, is_input_inert);
    default:
        return is_variable(node, "secrets");
    }
}

bool expression_is_inert(struct bytes text)
{
    struct arena arena = {};
    struct parser parser = {};
    struct pawl_diag diag = {};
    const struct node *root = parser_parse(&parser, text, &arena, &diag);
    const bool result = root != NULL && is_inert(root, false);
    arena_done(&arena);
    return result;
}
