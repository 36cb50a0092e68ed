#include "workflow/definition/analysis/sql_check.h"

#include "workflow/expression/fields.h"

enum { FUNCTION_CHAIN_MAX = 16 };

static struct bytes part_of(struct bytes map, const char *key)
{
    return value_map_part(map, bytes_string(key));
}

static bool is_sql(struct bytes type)
{
    return bytes_have_prefix(type, BYTES_LITERAL("sql."));
}

static bool is_true(struct bytes node)
{
    bool truth;
    return node.size > 0 && value_boolean(node, &truth) && truth;
}

/* Returns the function under use.functions that a call names, or an empty view. */
static struct bytes function_of(const struct compile *compile, struct bytes call)
{
    return value_map_part(compile->functions, value_map_string(call, BYTES_LITERAL("call")));
}

/* Returns an argument of a call, which may come from the function that it names. */
static struct bytes argument_of(const struct compile *compile, struct bytes call, const char *key)
{
    struct bytes node = {0};
    for (int i = 0; i < FUNCTION_CHAIN_MAX && call.size > 0 && node.size == 0; i++) {
        node = part_of(part_of(call, "with"), key);
        call = function_of(compile, call);
    }
    return node;
}

/* Checks a node that may be an expression whose value has SQL in the field `key`. If it does not
 * write that field, the SQL comes from data. */
static enum pawl_error computed_check(struct compile *compile, struct bytes node, const char *key)
{
    struct bytes text;
    if (node.size == 0 || !value_string(node, &text) || !text_is_expression(text))
        return PAWL_OK;
    const enum field_origin origin =
        expression_field_origin(text_expression(text), key, "parameters");
    if (origin != FIELD_COMPUTED && origin != FIELD_UNWRITTEN)
        return PAWL_OK;
    TRY(compile_warn(compile, node,
                     "a computed '%s' is run as SQL, which allows injection; write it as a literal "
                     "string, and pass values in 'parameters'",
                     key));
    compile_mark_pedantic(compile);
    return PAWL_OK;
}

static enum pawl_error text_check(struct compile *compile, struct bytes map, const char *key)
{
    TRY(computed_check(compile, map, key));
    const struct bytes sql = value_map_string(map, bytes_string(key));
    size_t begin, end;
    if (sql.size == 0 || !text_expression_find(sql, 0, &begin, &end))
        return PAWL_OK;
    const struct bytes expression = bytes_of(sql.data + begin, end - begin);
    TRY(compile_warn(compile, part_of(map, key),
                     "the value of '%.*s' is run as SQL, which allows injection; pass it in "
                     "'parameters'",
                     TEXT_OF(expression)));
    compile_mark_pedantic(compile);
    return PAWL_OK;
}

static enum pawl_error statements_check(struct compile *compile, struct bytes call)
{
    const struct bytes arguments = part_of(call, "with");
    const struct bytes list = part_of(arguments, "statements");
    for (int i = 0; i < FUNCTION_CHAIN_MAX && function_of(compile, call).size > 0; i++)
        call = function_of(compile, call);
    if (!is_sql(value_map_string(call, BYTES_LITERAL("call"))))
        return PAWL_OK;
    TRY(text_check(compile, part_of(arguments, "copy"), "query"));
    if (value_kind_of(list) != VALUE_ARRAY)
        return computed_check(compile, list, "sql");
    struct bytes statement;
    for (struct node_elements all = node_elements_of(list); node_element_next(&all, &statement);)
        TRY(text_check(compile, statement, "sql"));
    return PAWL_OK;
}

/* A barrier skips the compensation unless it finds the key of the step in its own database. */
static enum pawl_error barrier_check(struct compile *compile, const struct task *task,
                                     struct bytes compensation)
{
    const struct bytes misplaced = argument_of(compile, task->source, "barrier");
    const struct bytes barrier = argument_of(compile, compensation, "barrier");
    if (is_sql(task->call_type) && is_true(misplaced)) {
        TRY(compile_warn(compile, misplaced,
                         "the connector can never run this: 'barrier' belongs in the arguments of "
                         "a compensation"));
        compile_mark_pedantic(compile);
    }
    if (task->compensation == NULL || !is_sql(task->compensation->type) || !is_true(barrier))
        return PAWL_OK;
    if (!bytes_equal(task->call_type, task->compensation->type))
        TRY(compile_warn(compile, barrier,
                         "this barrier always skips the compensation, because '%.*s' is not a step "
                         "of the same resource, %.*s; remove 'barrier'",
                         TEXT_OF(task->name), TEXT_OF(task->compensation->type)));
    else if (is_true(argument_of(compile, task->source, "readOnly")))
        TRY(compile_warn(compile, barrier,
                         "this barrier always skips the compensation, because '%.*s' is read-only "
                         "and stores no key; remove 'barrier'",
                         TEXT_OF(task->name)));
    else
        return PAWL_OK;
    compile_mark_pedantic(compile);
    return PAWL_OK;
}

enum pawl_error sql_calls_check(struct compile *compile)
{
    struct node_pairs functions = node_pairs_of(compile->functions);
    struct node_pair function;
    while (node_pair_next(&functions, &function))
        TRY(statements_check(compile, function.value));
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        const struct bytes compensation =
            part_of(part_of(part_of(task->source, "metadata"), "pawl"), "compensate");
        TRY(statements_check(compile, task->source));
        TRY(statements_check(compile, compensation));
        TRY(barrier_check(compile, task, compensation));
    }
    return PAWL_OK;
}
