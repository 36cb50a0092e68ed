/* Finds the operations for which a numeric string is not a number (data/numeric_string.h). */
#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/syntax/walk.h"

static bool needs_numbers(const struct node *node, void *context)
{
    static const native_function ordering[] = {array_group_by, array_max,    array_max_by,
                                               array_min,      array_min_by, array_sort,
                                               array_sort_by,  array_unique, array_unique_by};
    (void)context;

    for (size_t i = 0; node->kind == NODE_NATIVE && i < sizeof ordering / sizeof *ordering; i++)
        if (node->native == ordering[i])
            return true;
    return node->kind == NODE_OPERATE &&
           (node->operation == OPERATE_MULTIPLY || node->operation >= OPERATE_LESS);
}

bool expression_needs_numbers(const struct expression *expression)
{
    return expression_has_node(expression, needs_numbers, NULL);
}
