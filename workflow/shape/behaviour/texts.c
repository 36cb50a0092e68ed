#include "workflow/shape/behaviour/texts.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/compile.h"

/* Returns whether the text is two or more expressions, with only `*` or a spaced `+` between. */
static bool is_formula(struct bytes text)
{
    size_t from = 0, begin, end, count = 0;
    for (; text_expression_find(text, from, &begin, &end); from = end, count++) {
        const struct bytes gap = bytes_of(text.data + from, begin - from);
        const bool is_operator = bytes_equal(gap, BYTES_LITERAL(" * ")) ||
                                 bytes_equal(gap, BYTES_LITERAL("*")) ||
                                 bytes_equal(gap, BYTES_LITERAL(" + "));
        if (count == 0 ? gap.size > 0 : !is_operator)
            return false;
    }
    return count > 1 && from == text.size;
}

/* The document limits the depth. */
static enum pawl_error formulas_check(const struct review *review, const struct task *task,
                                      struct bytes node)
{
    struct node_pair pair;
    struct bytes element, text;
    for (struct node_pairs at = node_pairs_of(node); node_pair_next(&at, &pair);)
        TRY(formulas_check(review, task, pair.value));
    for (struct node_elements at = node_elements_of(node); node_element_next(&at, &element);)
        TRY(formulas_check(review, task, element));
    if (node.size == 0 || !value_string(node, &text) || !is_formula(text))
        return PAWL_OK;

    return REVIEW_WARN(review, node,
                       FINDING(review->compile, FORMULA_AS_TEXT, named_text("task", task->name),
                               named_text("text", text)),
                       "'%.*s' gives a string with the operator in it; to calculate, put the whole "
                       "formula into one ${ }",
                       TEXT_OF(text));
}

static bool is_name_character(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '.' || c == ' ';
}

static bool has_braced_name(struct bytes text)
{
    for (size_t at = 0; at + 1 < text.size; at++) {
        size_t end = at + 2;
        if (text.data[at] != '{' || text.data[at + 1] != '{')
            continue;
        while (end < text.size && is_name_character(text.data[end]))
            end++;
        if (end > at + 2 && end + 1 < text.size && text.data[end] == '}' &&
            text.data[end + 1] == '}')
            return true;
    }
    return false;
}

static enum pawl_error braces_check(const struct review *review, const struct task *task,
                                    const char *key)
{
    const struct bytes with = value_member(task->source, "with");
    if (!has_braced_name(value_map_string(with, bytes_string(key))))
        return PAWL_OK;
    return REVIEW_WARN(
        review, value_member(with, key),
        FINDING(review->compile, LITERAL_BRACES, named_text("task", task->name),
                named_string("key", key)),
        "a name in double braces is sent as it is; to insert data, write ${ .name }");
}

/* Returns the read that gives this part of a text a list or an object, or NULL. */
static const struct logged_read *container_find(const struct review *review,
                                                const struct template *part)
{
    for (const struct logged_read *read = review->reads;
         part->kind == TEMPLATE_EXPRESSION && read != NULL; read = read->next) {
        const unsigned kinds = read->read.value->kinds & ~(unsigned)KIND_NULL;
        if (read_is_node(read, part->expression->root) &&
            (kinds == KIND_ARRAY || kinds == KIND_OBJECT))
            return read;
    }
    return NULL;
}

static enum pawl_error mail_text_check(const struct review *review, const struct task *task,
                                       const char *key)
{
    const struct template *text = task_argument(task, key);
    TRY(braces_check(review, task, key));
    for (size_t i = 0; text != NULL && text->kind == TEMPLATE_TEXT && i < text->count; i++) {
        const struct logged_read *read = container_find(review, &text->parts[i]);
        if (read != NULL)
            return REVIEW_WARN(
                review, value_member(value_member(task->source, "with"), key),
                FINDING(review->compile, JSON_IN_TEXT, named_text("task", task->name),
                        named_string("expression", read->read.path)),
                "the recipient sees '%s' as JSON; send a list as the mail's 'table', "
                "or insert single fields",
                read->read.path);
    }
    return PAWL_OK;
}

enum pawl_error texts_check(const struct review *review, const struct task *task)
{
    TRY(formulas_check(review, task, value_member(task->source, "set")));
    /* The expressions of a statement can be pieces of its code. */
    if (task->call_type.size > 0 && !bytes_have_prefix(task->call_type, BYTES_LITERAL("sql.")))
        TRY(formulas_check(review, task, value_member(task->source, "with")));
    if (task->is_human)
        return braces_check(review, task, "title");
    if (!task_is_mail(task))
        return PAWL_OK;

    TRY(mail_text_check(review, task, "subject"));
    return mail_text_check(review, task, "text");
}
