#include "workflow/expression/patterns.h"

#include "proto/base/limits.h"
#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/syntax/walk.h"

/* The only argument is a pattern, or an array of a pattern and its flags. */
static void array_unpack(struct node *arguments[2])
{
    if (arguments[1]->kind != NODE_ARRAY)
        return;
    struct node *elements = arguments[1]->child[0];
    const bool has_flags = elements->kind == NODE_COMMA;
    arguments[1] = has_flags ? elements->child[0] : elements;
    if (has_flags)
        arguments[0] = elements->child[1];
}

/* Sets the arguments of the equivalent call of test/2, which has its flags first. */
static bool arguments_find(const struct node *node, struct node *arguments[2])
{
    static const struct {
        const char *name;
        uint32_t flags; /* the position of that argument */
    } functions[] = {{"gsub", 2}, {"scan", 1}, {"split", 1}, {"splits", 1}, {"sub", 2}};
    if (node->kind == NODE_NATIVE && (bytes_equal(node->name, BYTES_LITERAL("test")) ||
                                      bytes_have_prefix(node->name, BYTES_LITERAL("_regex_")))) {
        arguments[1] = node->child[node->count - 1];
        if (node->count > 1)
            arguments[0] = node->child[0];
        else
            array_unpack(arguments);
        return true;
    }
    if (node->kind != NODE_CALL || node->hops != HOPS_TO_ROOT)
        return false;
    for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
        if (!bytes_equal(node->name, bytes_string(functions[i].name)))
            continue;
        arguments[1] = node->child[0];
        if (node->count > functions[i].flags)
            arguments[0] = node->child[functions[i].flags];
        return true;
    }
    return false;
}

static bool is_invalid_call(const struct node *node, void *diag)
{
    struct node no_flags = {.kind = NODE_CONSTANT, .is_plain = true, .constant = datum_null()};
    struct node *arguments[2] = {&no_flags, NULL};
    if (!arguments_find(node, arguments) || arguments[0]->kind != NODE_CONSTANT ||
        arguments[1]->kind != NODE_CONSTANT || arguments[1]->constant.kind != DATUM_STRING)
        return false;
    const struct node test = {.kind = NODE_NATIVE,
                              .is_plain = true,
                              .count = 2,
                              .child = arguments,
                              .native = builtin_find(BYTES_LITERAL("test"), 2)->native};
    const struct expression expression = {.root = &test};
    struct arena arena = {0};
    uint64_t fuel = EXPRESSION_FUEL;
    const struct expression_context context = {
        .input = BYTES_LITERAL("\xa0") /* the empty string */, .fuel = &fuel, .arena = &arena};
    struct bytes value;
    const enum pawl_error error = expression_evaluate(&expression, &context, &value, NULL, diag);
    arena_done(&arena);
    return error == PAWL_E_EXPRESSION;
}

bool expression_has_invalid_pattern(const struct expression *expression, struct pawl_diag *diag)
{
    return expression_has_node(expression, is_invalid_call, diag);
}
