#include "workflow/expression/outline.h"

#include "workflow/expression/syntax/compile.h"

static void node_outline(const struct node *node, struct buffer *out)
{
    const bool is_joined =
        node->kind == NODE_TEXT || (node->kind == NODE_OPERATE && node->operation == OPERATE_ADD);

    if (is_joined)
        for (uint32_t i = node->count; i-- > 0;) /* the last part is the first child */
            node_outline(node->child[i], out);
    else if (node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING)
        buffer_append(out, node->constant.text, node->constant.size);
    else
        buffer_append(out, &(char){OUTLINE_COMPUTED}, 1);
}

void expression_outline(const struct expression *expression, struct buffer *out)
{
    node_outline(expression->root, out);
}
