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
