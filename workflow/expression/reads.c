/* Determines which of its input and variables an expression reads. */
#include "workflow/expression/reads.h"

#include "workflow/expression/syntax/walk.h"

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

static bool node_uses_dot(const struct node *node)
{
    uint32_t count = node->count; /* of the children that get the node's input */
    if (node->kind == NODE_PIPE)
        count = 1;
    else if (node->kind == NODE_REDUCE || node->kind == NODE_FOREACH)
        count = 2;
    else if (!is_combining(node) && node->kind != NODE_RANGE && node->kind != NODE_LIMIT &&
             node->kind != NODE_LAST && node->kind != NODE_DEFINE)
        return true;

    for (uint32_t i = 0; i < count; i++)
        if (node_uses_dot(node->child[i]))
            return true;
    return false;
}

bool expression_uses_dot(const struct expression *expression)
{
    return node_uses_dot(expression->root);
}

struct member_search {
    uint32_t slot;
    struct bytes name;
    bool is_named;          /* the name occurs as a key or a string */
    size_t whole_use_count; /* uses of the variable that select no constant key */
};

static bool is_string(const struct node *node, struct bytes text)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING &&
           bytes_equal(datum_bytes(node->constant), text);
}

static bool is_slot(const struct node *node, uint32_t slot)
{
    return node->kind == NODE_SLOT && node->slot == slot;
}

static bool selects_member(const struct node *node, void *context)
{
    struct member_search *search = context;
    search->is_named |= is_string(node, search->name);
    search->whole_use_count += is_slot(node, search->slot);
    if (node->kind != NODE_INDEX || node->child[0]->kind != NODE_CONSTANT ||
        !is_slot(node->child[1], search->slot))
        return false;
    search->whole_use_count--;
    return is_string(node->child[0], search->name);
}

bool expression_reads_member(const struct expression *expression, uint32_t slot, struct bytes name)
{
    struct member_search search = {.slot = slot, .name = name};
    if ((expression->slots_used >> slot & 1) == 0)
        return false;
    return expression_has_node(expression, selects_member, &search) ||
           (search.is_named && search.whole_use_count > 0);
}

void expression_note_member(const struct expression *expression, uint32_t slot, struct bytes name,
                            bool *uses_whole, bool *has_name)
{
    struct member_search search = {.slot = slot, .name = name};
    (void)expression_has_node(expression, selects_member, &search);
    *uses_whole |= search.whole_use_count > 0;
    *has_name |= search.is_named;
}
