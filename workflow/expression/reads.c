/* Determines whether an expression can depend on its input. */
#include "workflow/expression/expression.h"
#include "workflow/expression/syntax/compile.h"

/* These nodes evaluate their children on the input, and do not look at it themselves. */
static bool is_combining(const struct node *node)
{
    static const bool combines[NODE_KINDS] = {
        [NODE_CONSTANT] = true, [NODE_VARIABLE] = true,    [NODE_SLOT] = true,
        [NODE_EMPTY] = true,    [NODE_INDEX] = true,       [NODE_SLICE] = true,
        [NODE_COMMA] = true,    [NODE_OPERATE] = true,     [NODE_NEGATE] = true,
        [NODE_AND] = true,      [NODE_OR] = true,          [NODE_IF] = true,
        [NODE_BIND] = true,     [NODE_ARRAY] = true,       [NODE_OBJECT] = true,
        [NODE_TEXT] = true,     [NODE_ALTERNATIVE] = true, [NODE_TRY] = true};
    return combines[node->kind] ||
           (node->kind == NODE_NATIVE && bytes_equal(node->name, BYTES_LITERAL("now")));
}

static bool node_reads_input(const struct node *node)
{
    if (node->kind == NODE_PIPE)
        return node_reads_input(node->child[0]);
    if (!is_combining(node))
        return true;
    for (uint32_t i = 0; i < node->count; i++)
        if (node_reads_input(node->child[i]))
            return true;
    return false;
}

bool expression_reads_input(const struct expression *expression)
{
    return node_reads_input(expression->root);
}
