#include "workflow/expression/truth.h"

#include "proto/base/limits.h"
#include "workflow/expression/expression.h"
#include "workflow/expression/syntax/compile.h"

static bool is_constant(const struct node *node)
{
    if (node->kind != NODE_OPERATE && node->kind != NODE_NEGATE && node->kind != NODE_AND &&
        node->kind != NODE_OR)
        return node->kind == NODE_CONSTANT;
    for (uint32_t i = 0; i < node->count; i++)
        if (!is_constant(node->child[i]))
            return false;
    return true;
}

static enum truth truth_of(const struct expression *expression, struct arena *arena)
{
    const struct node *root = expression->root;
    uint64_t fuel = EXPRESSION_FUEL;
    const struct expression_context context = {.input = value_null, .fuel = &fuel, .arena = arena};
    struct pawl_diag ignored;
    struct bytes value;
    bool is_true = true;
    if (root->is_internal && bytes_equal(root->name, BYTES_LITERAL("_assign")) &&
        root->child[0]->kind == NODE_INDEX)
        return TRUTH_ASSIGNMENT;
    if (!is_constant(root) ||
        expression_evaluate(expression, &context, &value, NULL, &ignored) != PAWL_OK)
        return TRUTH_UNKNOWN;
    if (value_kind_of(value) == VALUE_NULL || (value_boolean(value, &is_true) && !is_true))
        return TRUTH_NEVER;
    return TRUTH_ALWAYS;
}

enum truth expression_truth(struct bytes text)
{
    struct arena arena = {0};
    struct pawl_diag ignored;
    const struct expression *expression;
    const enum truth truth =
        expression_compile(text, NULL, &arena, &expression, &ignored) == PAWL_OK
            ? truth_of(expression, &arena)
            : TRUTH_UNKNOWN;
    arena_done(&arena);
    return truth;
}

bool expression_is_empty_list(struct bytes text)
{
    const char *expected = "[]";
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] > ' ' && text.data[i] != (uint8_t)*expected++)
            return false;
    return *expected == '\0';
}
