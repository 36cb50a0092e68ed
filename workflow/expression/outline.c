#include "workflow/expression/outline.h"

#include "workflow/expression/syntax/compile.h"

static bool is_joined(const struct node *node)
{
    return node->kind == NODE_TEXT ||
           (node->kind == NODE_OPERATE && node->operation == OPERATE_ADD);
}

static bool is_string(const struct node *node)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING;
}

static bool is_empty(const struct node *node)
{
    return (is_string(node) && node->constant.size == 0) ||
           (node->kind == NODE_CONSTANT && node->constant.kind == DATUM_NULL);
}

/* Returns true if every result that is not empty starts with a literal question mark. */
static bool is_query(const struct node *node)
{
    if (node->kind == NODE_IF)
        return (is_query(node->child[1]) || is_empty(node->child[1])) &&
               (is_query(node->child[2]) || is_empty(node->child[2]));

    while (is_joined(node) && node->count > 0)
        node = node->child[node->count - 1];
    return is_string(node) && node->constant.size > 0 && node->constant.text[0] == '?';
}

static void node_outline(const struct node *node, struct buffer *out)
{
    if (is_joined(node))
        for (uint32_t i = node->count; i-- > 0;) /* the last part is the first child */
            node_outline(node->child[i], out);
    else if (is_string(node))
        buffer_append(out, node->constant.text, node->constant.size);
    else if (is_query(node))
        buffer_append(out, "?", 1);
    else
        buffer_append(out, &(char){OUTLINE_COMPUTED}, 1);
}

void expression_outline(const struct expression *expression, struct buffer *out)
{
    node_outline(expression->root, out);
}
