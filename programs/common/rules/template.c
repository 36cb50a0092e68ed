#include "programs/common/rules/template.h"

#include <stdio.h>

#include "proto/base/array.h"
#include "proto/text/json.h"
#include "workflow/definition/read/template.h"

void code_append(struct buffer *code, const char *text)
{
    buffer_append(code, text, strlen(text));
}

static void literal_append(struct buffer *code, struct bytes text)
{
    struct buffer value = {0};
    pack_string(&value, text);
    json_write(buffer_bytes(&value), JSON_COMPACT, code);
    code->is_failed |= value.is_failed;
    buffer_done(&value);
}

static enum pawl_error code_compile(const struct template_context *context, struct bytes node,
                                    struct bytes code, size_t variable_count,
                                    const struct expression **expression_out)
{
    const char *const variables[] = {[VARIABLE_MESSAGE] = context->variable,
                                     [VARIABLE_EVENT] = "event",
                                     [VARIABLE_VALUES] = "values"};
    const struct expression_names names = {variables, variable_count};
    struct pawl_diag diag = {0};
    const enum pawl_error error =
        expression_compile(code, &names, context->document->arena, expression_out, &diag);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    return document_fail(context->document, node, "invalid expression: %s", diag.text);
}

enum pawl_error template_compile(const struct template_context *context, struct bytes node,
                                 struct bytes code, const struct expression **expression_out)
{
    return code_compile(context, node, code, VARIABLE_VALUES, expression_out);
}

enum pawl_error template_compile_whole(const struct template_context *context, struct bytes node,
                                       const struct buffer *code)
{
    if (code->is_failed)
        return PAWL_E_NO_MEMORY;
    return code_compile(context, node, buffer_bytes(code), VARIABLE_COUNT,
                        &context->program->whole);
}

/* Gives the program a string, to which its expressions are then added. */
static enum pawl_error string_begin(const struct template_context *context, bool is_text)
{
    struct rule_program *program = context->program;
    if (program == NULL)
        return PAWL_OK;
    if (!ARENA_RESERVE(context->document->arena, &program->strings, &program->string_capacity,
                       program->string_count + 1))
        return PAWL_E_NO_MEMORY;

    program->strings[program->string_count] = context->string;
    program->strings[program->string_count++].is_text = is_text;
    return PAWL_OK;
}

static enum pawl_error value_append(const struct template_context *context,
                                    const struct expression *expression, struct buffer *code)
{
    struct rule_program *program = context->program;
    struct rule_string *string = &program->strings[program->string_count - 1];
    char term[32];
    if (!ARENA_RESERVE(context->document->arena, &string->expressions, &string->capacity,
                       string->count + 1))
        return PAWL_E_NO_MEMORY;

    string->expressions[string->count++] = expression;
    snprintf(term, sizeof term, "$values[%zu]", program->value_count++);
    code_append(code, term);
    return PAWL_OK;
}

/* An expression without an output gives null. */
static enum pawl_error expression_append(const struct template_context *context, struct bytes node,
                                         struct bytes text, struct buffer *code)
{
    const struct expression *expression = NULL;
    if (!text_is_expression(text))
        return document_fail(context->document, node, "an expression is missing its closing '}'");
    const struct bytes inside = text_expression(text);
    TRY(template_compile(context, node, inside, &expression));
    if (context->program != NULL)
        return value_append(context, expression, code);

    code_append(code, "[first(");
    buffer_append(code, inside.data, inside.size);
    code_append(code, "\n)][0]"); /* the expression may end in a comment */
    return PAWL_OK;
}

/* A null, even a marked one, would give many records the same ID, such as "order-null". The message
 * is a single literal, so that it can be logged; see is_literal_of in evaluate.c. */
static void null_error_append(struct buffer *code, struct bytes expression)
{
    struct buffer message = {0};
    buffer_append(&message, expression.data, expression.size);
    code_append(&message, " is null");
    literal_append(code, buffer_bytes(&message));
    code->is_failed |= message.is_failed;
    buffer_done(&message);
}

static enum pawl_error string_append(const struct template_context *context, struct bytes node,
                                     struct bytes text, struct buffer *code)
{
    size_t at = 0, begin, end;
    if (text_is_expression(text) || text_expression_find(text, 0, &begin, &end))
        TRY(string_begin(context, !text_is_expression(text)));
    if (text_is_expression(text))
        return expression_append(context, node, text, code);
    code_append(code, "(");
    for (; text_expression_find(text, at, &begin, &end); at = end) {
        const struct bytes expression = bytes_of(text.data + begin, end - begin);
        literal_append(code, bytes_of(text.data + at, begin - at));
        code_append(code, "+(");
        TRY(expression_append(context, node, expression, code));
        code_append(code, "|if . == null then error(");
        null_error_append(code, expression);
        code_append(code, ") else tostring end)+");
    }
    literal_append(code, bytes_of(text.data + at, text.size - at));
    code_append(code, ")");
    return PAWL_OK;
}

static enum pawl_error map_append(const struct template_context *context, struct bytes node,
                                  struct buffer *code)
{
    struct node_pair pair;
    code_append(code, "{");
    for (struct node_pairs pairs = node_pairs_of(node); node_pair_next(&pairs, &pair);) {
        literal_append(code, pair.key);
        code_append(code, ":(");
        TRY(template_append(context, pair.value, code));
        code_append(code, pairs.left > 0 ? ")," : ")");
    }
    code_append(code, "}");
    return PAWL_OK;
}

static enum pawl_error array_append(const struct template_context *context, struct bytes node,
                                    struct buffer *code)
{
    struct bytes element;
    code_append(code, "[");
    for (struct node_elements all = node_elements_of(node); node_element_next(&all, &element);) {
        TRY(template_append(context, element, code));
        code_append(code, all.left > 0 ? "," : "");
    }
    code_append(code, "]");
    return PAWL_OK;
}

enum pawl_error template_append(const struct template_context *context, struct bytes node,
                                struct buffer *code)
{
    struct bytes text;
    if (value_string(node, &text))
        return string_append(context, node, text, code);
    if (value_kind_of(node) == VALUE_MAP)
        return map_append(context, node, code);
    if (value_kind_of(node) == VALUE_ARRAY)
        return array_append(context, node, code);
    json_write(node, JSON_COMPACT, code);
    return PAWL_OK;
}
