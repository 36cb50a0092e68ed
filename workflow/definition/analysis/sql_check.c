#include "workflow/definition/analysis/sql_check.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/fields.h"

enum { FUNCTION_CHAIN_MAX = 16 };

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
        node = value_member(value_member(call, "with"), key);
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
    TRY(compile_warn(compile, node, FINDING(compile, SQL_INJECTION, named_string("key", key)),
                     "a computed '%s' is run as SQL, which allows injection; write it as a literal "
                     "string, and pass values in 'parameters'",
                     key));
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}

static enum pawl_error text_check(struct compile *compile, struct bytes map, const char *key)
{
    TRY(computed_check(compile, map, key));
    const struct bytes sql = value_map_string(map, bytes_string(key));
    size_t begin, end = 0;
    while (sql.size > 0 && text_expression_find(sql, end, &begin, &end)) {
        const struct bytes expression = bytes_of(sql.data + begin, end - begin);
        if (expression_is_inert(text_expression(expression)))
            continue;
        TRY(compile_warn(compile, value_member(map, key),
                         FINDING(compile, SQL_INJECTION, named_text("expression", expression)),
                         "the value of '%.*s' is run as SQL, which allows injection; pass it in "
                         "'parameters'",
                         TEXT_OF(expression)));
        compile_mark_blocking(compile, true);
    }
    return PAWL_OK;
}

/* Returns the number of parameters that the SQL takes, or -1 if that depends on the database. */
static int64_t placeholders_count(struct bytes sql, bool has_parameters)
{
    int64_t marks = 0, highest = 0;
    uint8_t quote = 0;
    for (size_t i = 0; i < sql.size; i++) {
        const uint8_t character = sql.data[i];
        const struct bytes rest = bytes_of(sql.data + i, sql.size - i);
        if (character == '\\' || character == '#' || bytes_have_prefix(rest, BYTES_LITERAL("--")) ||
            bytes_have_prefix(rest, BYTES_LITERAL("/*")))
            return -1;
        if (quote != 0 || character == '\'' || character == '"' || character == '`') {
            quote = quote == 0 ? character : quote == character ? 0 : quote;
        } else if (character == '$') {
            int64_t number = 0;
            while (i + 1 < sql.size && number < UINT16_MAX && sql.data[i + 1] >= '0' &&
                   sql.data[i + 1] <= '9')
                number = 10 * number + (sql.data[++i] - '0');
            if (number == 0)
                return -1;
            highest = number > highest ? number : highest;
        } else {
            marks += character == '?' && has_parameters; /* also an operator of PostgreSQL */
        }
    }
    return highest > 0 ? highest : marks;
}

static enum pawl_error statement_check(struct compile *compile, struct bytes map, const char *key)
{
    const struct bytes sql = value_map_string(map, bytes_string(key));
    const struct bytes list = value_member(map, "parameters");
    const bool is_list = list.size > 0 && value_kind_of(list) == VALUE_ARRAY;
    const uint32_t given = is_list ? node_elements_of(list).left : 0;
    const int64_t taken = placeholders_count(sql, given > 0);
    struct bytes word = bytes_of(sql.data, 0);
    while (word.size < sql.size && sql.data[word.size] >= 'A')
        word.size++;
    if (word_is(word, "begin") || word_is(word, "start") || word_is(word, "commit") ||
        word_is(word, "rollback"))
        TRY(compile_warn(compile, value_member(map, key),
                         FINDING(compile, TRANSACTION_STATEMENT, named_text("statement", word)),
                         "the connector can never run '%.*s': a step is one transaction",
                         TEXT_OF(word)));
    else if (sql.size > 0 && taken >= 0 && taken != given && (is_list || list.size == 0))
        TRY(compile_warn(compile, value_member(map, key),
                         FINDING(compile, PARAMETER_COUNT,
                                 named_number("expected", (uint64_t)taken),
                                 named_number("given", given)),
                         "this SQL takes %lld parameter%s, but 'parameters' has %u",
                         (long long)taken, taken == 1 ? "" : "s", given));
    else
        return text_check(compile, map, key);
    compile_mark_code(compile);
    /* Both were released under the code of a more general rule. */
    compile->findings->finding[compile->findings->count - 1].code = "bad-arguments";
    return text_check(compile, map, key);
}

static enum pawl_error statements_check(struct compile *compile, struct bytes call)
{
    const struct bytes arguments = value_member(call, "with");
    const struct bytes list = value_member(arguments, "statements");
    for (int i = 0; i < FUNCTION_CHAIN_MAX && function_of(compile, call).size > 0; i++)
        call = function_of(compile, call);
    if (!is_sql(value_map_string(call, BYTES_LITERAL("call"))))
        return PAWL_OK;
    TRY(statement_check(compile, value_member(arguments, "copy"), "query"));
    if (value_kind_of(list) != VALUE_ARRAY)
        return computed_check(compile, list, "sql");
    struct bytes statement;
    for (struct node_elements all = node_elements_of(list); node_element_next(&all, &statement);)
        TRY(statement_check(compile, statement, "sql"));
    return PAWL_OK;
}

/* A barrier skips the compensation unless it finds the key of the step in its own database. */
static enum pawl_error barrier_check(struct compile *compile, const struct task *task,
                                     struct bytes compensation)
{
    const struct bytes misplaced = argument_of(compile, task->source, "barrier");
    const struct bytes barrier = argument_of(compile, compensation, "barrier");
    if (is_sql(task->call_type) && is_true(misplaced))
        TRY(compile_warn(compile, misplaced, REASON(MISPLACED_BARRIER),
                         "the connector can never run this: 'barrier' belongs in the arguments of "
                         "a compensation"));
    if (task->compensation == NULL || !is_sql(task->compensation->type) || !is_true(barrier))
        return PAWL_OK;
    if (!bytes_equal(task->call_type, task->compensation->type))
        TRY(compile_warn(compile, barrier,
                         FINDING(compile, INEFFECTIVE_BARRIER, named_text("task", task->name)),
                         "this barrier always skips the compensation, because '%.*s' is not a step "
                         "of the same resource, %.*s; remove 'barrier'",
                         TEXT_OF(task->name), TEXT_OF(task->compensation->type)));
    else if (is_true(argument_of(compile, task->source, "readOnly")))
        TRY(compile_warn(compile, barrier,
                         FINDING(compile, INEFFECTIVE_BARRIER, named_text("task", task->name)),
                         "this barrier always skips the compensation, because '%.*s' is read-only "
                         "and stores no key; remove 'barrier'",
                         TEXT_OF(task->name)));
    else
        return PAWL_OK;
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}

static bool is_key_part(struct bytes node)
{
    struct bytes text;
    int64_t integer;
    return value_string(node, &text)
               ? text.size > 0
               : value_integer(node, &integer) || value_kind_of(node) == VALUE_UNSIGNED;
}

static bool is_business_key(struct bytes node)
{
    struct bytes part;
    if (value_kind_of(node) != VALUE_ARRAY)
        return is_key_part(node);
    for (struct node_elements parts = node_elements_of(node); node_element_next(&parts, &part);)
        if (!is_key_part(part))
            return false;
    return node_elements_of(node).left > 0;
}

static bool has_expression(struct bytes node)
{
    struct value_head head;
    size_t begin, end;
    for (struct value_cursor cursor = value_cursor_of(node); value_next(&cursor, &head) == PAWL_OK;)
        if (head.kind == VALUE_STRING && text_expression_find(head.bytes, 0, &begin, &end))
            return true;
    return false;
}

/* Returns the literal text with which a business key starts. */
static struct bytes key_prefix(struct bytes key)
{
    struct bytes text = {0};
    size_t begin, end;
    if (value_kind_of(key) == VALUE_ARRAY) {
        struct node_elements parts = node_elements_of(key);
        (void)node_element_next(&parts, &key);
    }
    if (value_string(key, &text) && text_expression_find(text, 0, &begin, &end))
        text.size = begin;
    return text;
}

static bool keys_can_match(struct bytes first, struct bytes second)
{
    const struct bytes a = key_prefix(first), b = key_prefix(second);
    return is_business_key(first) && is_business_key(second) &&
           (bytes_have_prefix(a, b) || bytes_have_prefix(b, a));
}

static const char *step_key_fault(const struct compile *compile, struct bytes call,
                                  struct bytes key)
{
    if (!is_business_key(key))
        return "the connector can never run this: 'businessKey' must be a non-empty string, an "
               "integer or a list of those";
    if (is_true(argument_of(compile, call, "readOnly")) ||
        argument_of(compile, call, "copy").size > 0)
        return "the connector can never run this: a read-only step or a copy takes no "
               "'businessKey'";
    if (!has_expression(key) && has_expression(argument_of(compile, call, "statements")))
        return "this 'businessKey' is the same in every run, so the step fails as soon as its "
               "parameters differ; compute the key from the data";
    return NULL;
}

static enum pawl_error business_key_check(struct compile *compile, const struct task *task,
                                          struct bytes compensation)
{
    struct bytes key = {0}, undo_key = {0};
    if (is_sql(task->call_type))
        key = argument_of(compile, task->source, "businessKey");
    if (task->compensation != NULL && is_sql(task->compensation->type))
        undo_key = argument_of(compile, compensation, "businessKey");
    const char *fault = key.size > 0 ? step_key_fault(compile, task->source, key) : NULL;
    if (fault == NULL && task->compensation != NULL && key.size + undo_key.size > 0 &&
        !(bytes_equal(task->call_type, task->compensation->type) && keys_can_match(key, undo_key)))
        fault = "a step and its compensation must have the same resource and the same "
                "'businessKey', or the compensation cannot free the key";
    if (fault == NULL)
        return PAWL_OK;
    TRY(compile_warn(compile, key.size > 0 ? key : undo_key, REASON(BUSINESS_KEY), "%s", fault));
    compile_mark_code(compile);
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
        const struct bytes compensation = value_member(
            value_member(value_member(task->source, "metadata"), "pawl"), "compensate");
        TRY(statements_check(compile, task->source));
        TRY(statements_check(compile, compensation));
        TRY(barrier_check(compile, task, compensation));
        TRY(business_key_check(compile, task, compensation));
    }
    return PAWL_OK;
}
