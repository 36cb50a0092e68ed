#include "programs/common/rules/template.h"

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
                                    struct bytes code, const struct expression **expression_out)
{
    const char *const variables[] = {[VARIABLE_MESSAGE] = context->variable,
                                     [VARIABLE_EVENT] = "event"};
    const struct expression_names names = {variables, VARIABLE_COUNT};
    struct pawl_diag diag = {0};
    const enum pawl_error error =
        expression_compile(code, &names, context->document->arena, expression_out, &diag);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    return document_fail(context->document, node, "invalid expression: %s", diag.text);
}

/* Equal scalars, as from `.lines[].order`, are one value. Equal maps or lists are separate items,
 * of which all but the first would be lost. */
enum pawl_error template_compile(const struct template_context *context, struct bytes node,
                                 struct bytes code, const struct expression **expression_out)
{
    if (!context->rejects_several_outputs)
        return code_compile(context, node, code, expression_out);

    struct buffer whole = {0};
    code_append(&whole, "def _agree: .[0] as $first | ($first | type | . != \"object\" and "
                        ". != \"array\") and all(. == $first); ");
    code_append(&whole, "def _single(f): [f] | if length < 2 or _agree then .[0] else error(\"an "
                        "expression has several outputs; put it in [ ], or ");
    code_append(&whole, context->can_split
                            ? "give the rule a list to split, as in 'split: ${ .events }'"
                            : "choose one with first(...)");
    code_append(&whole, "\") end; ");
    buffer_append(&whole, code.data, code.size);
    const enum pawl_error error =
        whole.is_failed ? PAWL_E_NO_MEMORY
                        : code_compile(context, node, buffer_bytes(&whole), expression_out);
    buffer_done(&whole);
    return error;
}

/* `.events[].paid` would decide by the first event alone. Outputs that agree hide nothing. */
enum pawl_error template_compile_condition(const struct template_context *context,
                                           struct bytes node, struct bytes code,
                                           const struct expression **expression_out)
{
    TRY(code_compile(context, node, code, expression_out));
    if (!context->rejects_several_outputs)
        return PAWL_OK;

    struct buffer whole = {0};
    code_append(&whole, "[(");
    buffer_append(&whole, code.data, code.size);
    code_append(&whole, "\n) | not] | unique | if length < 2 then . == [false] else error(\"'if' "
                        "has both true and false outputs; use any or all\") end");
    const enum pawl_error error =
        whole.is_failed ? PAWL_E_NO_MEMORY
                        : code_compile(context, node, buffer_bytes(&whole), expression_out);
    buffer_done(&whole);
    return error;
}

/* An expression without an output gives null. */
static enum pawl_error expression_append(const struct template_context *context, struct bytes node,
                                         struct bytes text, struct buffer *code)
{
    const struct expression *checked;
    if (!text_is_expression(text))
        return document_fail(context->document, node, "an expression is missing its closing '}'");
    const struct bytes inside = text_expression(text);
    TRY(code_compile(context, node, inside, &checked));
    code_append(code, context->rejects_several_outputs ? "_single(" : "[first(");
    buffer_append(code, inside.data, inside.size);
    /* The expression may end in a comment. */
    code_append(code, context->rejects_several_outputs ? "\n)" : "\n)][0]");
    return PAWL_OK;
}

/* A null would give many records the same ID, such as "order-null". */
/* The message is a single literal, so that it can be logged; see is_literal_of in request.c. */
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
