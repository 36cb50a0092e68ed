#include "workflow/expression/syntax/walk.h"

#include "proto/base/array.h"

/* The bodies of the program's own functions that it calls, each once. */
struct bodies {
    struct arena arena;
    const struct node **at;
    size_t count, capacity;
};

/* Without memory, the body is skipped. */
static void body_add(struct bodies *bodies, const struct node *body)
{
    for (size_t i = 0; i < bodies->count; i++)
        if (bodies->at[i] == body)
            return;
    if (ARENA_RESERVE(&bodies->arena, &bodies->at, &bodies->capacity, bodies->count + 1))
        bodies->at[bodies->count++] = body;
}

static bool walk(const struct node *node, struct bodies *bodies, node_predicate matches,
                 void *context)
{
    if (node->kind == NODE_CALL && node->hops != HOPS_TO_ROOT)
        body_add(bodies, node->function->body);
    for (uint32_t i = 0; i < node->count; i++)
        if (walk(node->child[i], bodies, matches, context))
            return true;
    return matches(node, context);
}

bool expression_has_node(const struct expression *expression, node_predicate matches, void *context)
{
    struct bodies bodies = {.count = 0};
    bool is_found = walk(expression->root, &bodies, matches, context);
    for (size_t i = 0; i < bodies.count && !is_found; i++)
        is_found = walk(bodies.at[i], &bodies, matches, context);
    arena_done(&bodies.arena);
    return is_found;
}
