#include "workflow/expression/syntax/in_place.h"

#include <assert.h>

#include "workflow/expression/builtins/builtin.h"

/* Returns true for a path such as `$order.lines[]`, which cannot read the input. */
static bool is_of_variable(const struct node *node)
{
    if (node->kind == NODE_PIPE)
        return is_of_variable(node->child[0]);
    if (node->kind == NODE_INDEX)
        return node->child[0]->kind == NODE_CONSTANT && is_of_variable(node->child[1]);
    return node->kind == NODE_VARIABLE || node->kind == NODE_SLOT;
}

/* Looks behind the bindings of a pattern. Returns NULL unless they are simple. */
static struct node *update_of(const struct node *fold)
{
    const struct node *body = fold->child[2];
    while (body->kind == NODE_BIND && is_of_variable(body->child[0]))
        body = body->child[1];

    /* A `foreach` without an extract gives every state away, so each needs a copy anyway. */
    const bool keeps_state = fold->kind == NODE_REDUCE || body->count > 1;
    return body->kind == NODE_STEP && keeps_state ? body->child[0] : nullptr;
}

/* Returns the function that replaces that of an assignment, or NULL for any other node. */
static const char *replacement_of(const struct node *node)
{
    if (node->kind != NODE_CALL || !node->is_internal)
        return nullptr;
    if (bytes_equal(node->name, BYTES_LITERAL("_assign")))
        return "_assign_in_place";
    if (bytes_equal(node->name, BYTES_LITERAL("_assign_alternative")))
        return "_assign_alternative_in_place";
    if (!bytes_equal(node->name, BYTES_LITERAL("_modify")))
        return nullptr;

    return node->child[0]->is_plain && node->child[1]->is_plain ? "_modify_plain_in_place"
                                                                : "_modify_in_place";
}

static bool is_join_with_input(const struct node *node)
{
    return node->kind == NODE_OPERATE &&
           (node->operation == OPERATE_ADD || node->operation == OPERATE_MULTIPLY) &&
           node->child[1]->kind == NODE_IDENTITY;
}

static bool is_setpath(const struct node *node)
{
    return node->kind == NODE_NATIVE &&
           (node->native == object_setpath || node->native == fold_set);
}

/* Returns the first child that takes the state and gives the next one. So do all after it. */
static uint32_t first_stage(const struct node *node)
{
    if (node->kind == NODE_PIPE)
        return 0;
    return node->kind == NODE_IF || node->kind == NODE_BIND ? 1 : node->count;
}

static bool is_linear(const struct node *node)
{
    /* The source of an inner `reduce` runs while the state changes, so it must not read that. */
    if (node->kind == NODE_REDUCE)
        return is_of_variable(node->child[0]) && node->child[1]->kind == NODE_IDENTITY &&
               update_of(node) != nullptr && is_linear(update_of(node));

    for (uint32_t i = first_stage(node); i < node->count; i++)
        if (!is_linear(node->child[i]))
            return false;
    return first_stage(node) < node->count || node->kind == NODE_IDENTITY ||
           is_join_with_input(node) || is_setpath(node) || replacement_of(node) != nullptr;
}

/* An inner `reduce` has already had its own update rewritten. */
static bool stages_rewrite(struct node *node, internal_getter get, void *compiler)
{
    node->is_in_place = node->kind == NODE_REDUCE || is_join_with_input(node);
    if (is_setpath(node))
        node->native = fold_set;
    if (replacement_of(node) != nullptr) {
        node->function = get(compiler, replacement_of(node));
        return node->function != nullptr;
    }

    for (uint32_t i = first_stage(node); i < node->count; i++)
        if (!stages_rewrite(node->child[i], get, compiler))
            return false;
    return true;
}

bool in_place_rewrite(struct node *fold, internal_getter get, void *compiler)
{
    assert(fold->kind == NODE_REDUCE || fold->kind == NODE_FOREACH);
    struct node *update = update_of(fold);

    return update == nullptr || !is_linear(update) || stages_rewrite(update, get, compiler);
}
