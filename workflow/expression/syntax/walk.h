/* Visits the nodes of a compiled expression, and of the functions that it defines and calls. */
#ifndef PAWL_WORKFLOW_EXPRESSION_SYNTAX_WALK_H
#define PAWL_WORKFLOW_EXPRESSION_SYNTAX_WALK_H

#include "workflow/expression/syntax/compile.h"

typedef bool (*node_predicate)(const struct node *node, void *context);

/* Returns true at the first node that matches. Children come before their parent. */
bool expression_has_node(const struct expression *expression, node_predicate matches,
                         void *context);

#endif
