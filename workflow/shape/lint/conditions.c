#include "workflow/shape/lint/conditions.h"

#include <math.h>

#include "proto/text/json.h"
#include "workflow/definition/read/node.h"
#include "workflow/expression/syntax/compile.h"

static double number_of(struct datum datum, double fallback)
{
    return datum.kind == DATUM_INTEGER ? (double)datum.integer
           : datum.kind == DATUM_FLOAT ? datum.real
                                       : fallback;
}

/* ---- single comparisons ---- */

static bool can_equal(struct bytes option, struct datum literal)
{
    struct bytes text;
    if (!value_string(option, &text))
        return option.size == 0 ||
               number_of(datum_of_value(option), NAN) == number_of(literal, NAN);
    return memmem(text.data, text.size, "${", 2) != NULL || /* a form can compute its options */
           (literal.kind == DATUM_STRING && bytes_equal(text, datum_bytes(literal)));
}

/* Returns the values that a schema lists, if the literal is not among them. */
static struct phrase other_options(struct shapes *shapes, struct bytes schema, struct datum literal)
{
    struct phrase phrase = {""};
    if ((literal.kind != DATUM_STRING && isnan(number_of(literal, NAN))) ||
        !shapes_charge(shapes, schema.size / 4))
        return phrase;
    const bool is_enum = value_member(schema, "enum").size > 0;
    const char *list = is_enum                                  ? "enum"
                       : value_member(schema, "oneOf").size > 0 ? "oneOf"
                                                                : "anyOf";
    struct node_elements options = node_elements_of(value_member(schema, list));
    struct buffer text = {0};
    struct bytes option = schema;
    bool is_possible = is_enum && options.left == 0;
    (void)node_element_next(&options, &option);
    do {
        const struct bytes value = is_enum ? option : value_member(option, "const");
        is_possible |= can_equal(value, literal);
        if (!is_possible && text.size < sizeof phrase.text) {
            buffer_append(&text, ", ", text.size > 0 ? 2 : 0);
            json_write(value, JSON_COMPACT, &text);
        }
    } while (!is_possible && node_element_next(&options, &option));
    if (!is_possible && !text.is_failed) {
        const struct bytes shown = utf8_cut(buffer_bytes(&text), 80);
        phrase = phrase_of("%.*s%s", TEXT_OF(shown), shown.size < text.size ? "..." : "");
    }
    buffer_done(&text);
    return phrase;
}

static bool has_at(struct bytes text, size_t at, const char *word)
{
    const size_t size = strlen(word);
    return at + size <= text.size && (memcmp(text.data + at, word, size) == 0 ||
                                      word_is(bytes_of(text.data + at, size), word));
}

static bool has_name_at(struct bytes text, size_t at, const char *name)
{
    const size_t end = at + strlen(name);
    const int next = end < text.size ? text.data[end] : ' ';
    const bool is_letter = (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z');
    const bool continues = is_letter || (next >= '0' && next <= '9') || next == '_';
    return has_at(text, at, name) && !continues;
}

/* Returns true if the name or the SQL shows that a column is no decimal. */
static bool is_plain_number(struct bytes sql, const char *path)
{
    static const char *const marks[] = {"count(",  "::int",   "::bigint",
                                        "::float", " as int", " as signed"};
    const char *name = strrchr(path, '.');
    if (name++ == NULL)
        return false;
    const char *last_word = strrchr(name, '_') != NULL ? strrchr(name, '_') + 1 : name;
    bool is_marked = false; /* since the last comma */
    for (size_t at = 0; at < sql.size; at++) {
        is_marked &= sql.data[at] != ',';
        if (is_marked && has_at(sql, at, " as ") && has_name_at(sql, at + 4, name))
            return true;

        /* This comes second, so that the alias in "sum(a) as interest" is not its own cast. */
        for (size_t i = 0; i < sizeof marks / sizeof marks[0]; i++)
            is_marked |= has_at(sql, at, marks[i]);
    }
    return strcmp(last_word, "id") == 0 || strcmp(last_word, "count") == 0;
}

/* Returns true for digits that are usually text: "2024", "202401", "20240131" or "09". */
static bool is_date_or_code(struct bytes digits)
{
    return (digits.size > 1 && digits.data[0] == '0') ||
           ((digits.size == 4 ||
             ((digits.size == 6 || digits.size == 8) && !has_at(digits, 4, "00"))) &&
            (has_at(digits, 0, "19") || has_at(digits, 0, "20")));
}

static bool is_quoted_number(const struct datum *literal)
{
    if (literal == NULL || literal->kind != DATUM_STRING)
        return false;
    const struct bytes text = datum_bytes(*literal);
    size_t digits = 0, points = 0;
    for (size_t i = 0; i < text.size; i++) {
        digits += text.data[i] >= '0' && text.data[i] <= '9';
        points += text.data[i] == '.';
    }
    if (digits == text.size && is_date_or_code(text))
        return false;
    return digits > 0 && points <= 1 && digits + points + (text.data[0] == '-') == text.size;
}

static struct phrase order_explain(const struct data_flow *flow, const struct misuse *misuse,
                                   struct comparison_facts *facts)
{
    const struct shape *target = misuse->target;
    if ((target->kinds & KIND_NUMBER) != 0 && is_quoted_number(misuse->literal))
        return phrase_of("orders a value against a number in quotes, and every string is greater "
                         "than every number; remove the quotes if the value is a number, or else "
                         "apply 'tostring' to it");
    if ((misuse->other->kinds & ~(unsigned)KIND_NULL) != KIND_NUMBER)
        return (struct phrase){""};
    if ((target->kinds & ~(unsigned)KIND_NULL) == (KIND_STRING | KIND_NUMBER))
        return phrase_of("orders a value that can be a string against a number, and every string "
                         "is greater than every number; convert it with 'tonumber'");
    if (!known_is_column(target))
        return (struct phrase){""};
    const struct bytes sql = flow->definition->tasks[target->origin - 1]->source;
    if (!shapes_charge(flow->shapes, 4 * sql.size) || is_plain_number(sql, misuse->path))
        return (struct phrase){""};
    facts->is_column = true;
    return phrase_of("orders a SQL column against a number, but a decimal arrives as a string, "
                     "which is greater than every number; convert it with 'tonumber', or declare "
                     "the column in output.schema");
}

struct phrase comparison_explain(const struct data_flow *flow, const struct misuse *misuse,
                                 struct comparison_facts *facts)
{
    if (misuse->kind == MISUSE_ORDER)
        return order_explain(flow, misuse, facts);
    if (misuse->literal == NULL)
        return (struct phrase){""};
    const struct phrase options =
        other_options(flow->shapes, misuse->target->schema, *misuse->literal);
    if (options.text[0] == '\0')
        return options;
    facts->options = options;
    return phrase_of("compares with a value that never occurs, because the schema allows only %s; "
                     "correct the value or the schema",
                     options.text);
}

bool compares_timestamp_as_text(const struct misuse *misuse)
{
    const struct bytes format = value_map_string(misuse->target->schema, BYTES_LITERAL("format"));
    const struct datum *literal = misuse->literal;
    const bool is_blank =
        literal != NULL && literal->kind == DATUM_STRING && datum_bytes(*literal).size == 0;

    return bytes_equal(format, BYTES_LITERAL("date-time")) &&
           (misuse->other->kinds & KIND_STRING) != 0 && !is_blank;
}

/* ---- whole conditions ---- */

static const struct verdict unknown = {TRUTH_UNKNOWN, {""}};

/* The node must be outside of all bindings of its expression. */
static const struct shape *shape_of_node(const struct data_flow *flow, struct scope scope,
                                         const struct node *node)
{
    struct data_flow unobserved = *flow;
    const struct expression expression = {.root = node};
    unobserved.observe = NULL;
    return scope_render(&unobserved, scope,
                        &(struct template){.kind = TEMPLATE_EXPRESSION, .expression = &expression});
}

static double bound_of(const struct node *node, const struct shape *shape, bool is_upper)
{
    const double none = is_upper ? HUGE_VAL : -HUGE_VAL;
    const struct bytes bound = value_member(shape->schema, is_upper ? "maximum" : "minimum");
    if (node->kind == NODE_CONSTANT)
        return number_of(node->constant, none);
    if (bound.size == 0 || (!is_upper && (shape->kinds & KIND_NULL) != 0))
        return none;
    return number_of(datum_of_value(bound), none);
}

/* Kinds are ordered as their bits are. */
static bool kinds_precede(unsigned a, unsigned b)
{
    return ((a | b) & KIND_BINARY) == 0 && a < (b & -b);
}

static struct verdict comparison_judge(const struct data_flow *flow, struct scope scope,
                                       const struct node *node)
{
    const enum operation operation = (enum operation)node->operation;
    const bool is_mirrored = operation == OPERATE_GREATER || operation == OPERATE_GREATER_EQUAL;
    const bool is_strict = operation == OPERATE_LESS || operation == OPERATE_GREATER;
    const struct node *left = node->child[!is_mirrored], *right = node->child[is_mirrored];
    const struct shape *a = shape_of_node(flow, scope, left),
                       *b = shape_of_node(flow, scope, right);
    if ((a->kinds <= KIND_NULL && left->kind != NODE_CONSTANT) ||
        (b->kinds <= KIND_NULL && right->kind != NODE_CONSTANT))
        return unknown; /* a missing field has its own rules */
    bool is_less = kinds_precede(a->kinds, b->kinds),
         is_greater = kinds_precede(b->kinds, a->kinds);
    bool differs = (a->kinds & b->kinds) == 0;
    struct verdict verdict = {
        .cause = phrase_of("it compares %s with %s; compare values of the same kind",
                           kinds_phrase(is_mirrored ? b : a).text,
                           kinds_phrase(is_mirrored ? a : b).text)};
    if (a->kinds == KIND_NULL || b->kinds == KIND_NULL)
        verdict.cause =
            phrase_of("the value is never null; remove the test, or make the field optional");
    if (!differs && (a->kinds & b->kinds) == KIND_NUMBER &&
        (a->kinds | b->kinds) <= (KIND_NUMBER | KIND_NULL)) {
        const double above = bound_of(right, b, false) - bound_of(left, a, true);
        const double below = bound_of(left, a, false) - bound_of(right, b, true);
        differs = above > 0 || below > 0;
        is_less = is_strict ? above > 0 : above >= 0;
        is_greater = is_strict ? below >= 0 : below > 0;
        verdict.cause = phrase_of(
            "the schema's minimum or maximum decides it; correct the value or the schema");
    }
    if (operation == OPERATE_EQUAL || operation == OPERATE_UNEQUAL)
        verdict.truth = !differs                     ? TRUTH_UNKNOWN
                        : operation == OPERATE_EQUAL ? TRUTH_NEVER
                                                     : TRUTH_ALWAYS;
    else
        verdict.truth = is_less ? TRUTH_ALWAYS : is_greater ? TRUTH_NEVER : TRUTH_UNKNOWN;
    return verdict;
}

static struct verdict node_judge(const struct data_flow *flow, struct scope scope,
                                 const struct node *node);

static struct verdict pipe_judge(const struct data_flow *flow, struct scope scope,
                                 const struct node *pipe)
{
    uint32_t last = pipe->count - 1;
    const bool is_negated = pipe->child[last]->kind == NODE_NATIVE &&
                            bytes_equal(pipe->child[last]->name, BYTES_LITERAL("not"));
    last -= is_negated;
    for (uint32_t i = 0; i < last; i++)
        scope.dot = shape_of_node(flow, scope, pipe->child[i]);
    struct verdict verdict = node_judge(flow, scope, pipe->child[last]);
    if (is_negated && verdict.truth != TRUTH_UNKNOWN)
        verdict.truth = verdict.truth == TRUTH_NEVER ? TRUTH_ALWAYS : TRUTH_NEVER;
    return verdict;
}

static struct verdict node_judge(const struct data_flow *flow, struct scope scope,
                                 const struct node *node)
{
    if (node->is_plain && node->kind == NODE_PIPE)
        return pipe_judge(flow, scope, node);
    if (node->is_plain && node->kind == NODE_OPERATE && node->operation >= OPERATE_EQUAL)
        return comparison_judge(flow, scope, node);
    if (node->is_plain && (node->kind == NODE_AND || node->kind == NODE_OR)) {
        const enum truth decisive = node->kind == NODE_AND ? TRUTH_NEVER : TRUTH_ALWAYS;
        const struct verdict left = node_judge(flow, scope, node->child[0]);
        const struct verdict right = node_judge(flow, scope, node->child[1]);
        if (left.truth == decisive || left.truth == right.truth)
            return left;
        return right.truth == decisive ? right : unknown;
    }
    const struct shape *shape = shape_of_node(flow, scope, node);
    if (shape->kinds == 0 || (shape->kinds & (KIND_NULL | KIND_BOOLEAN)) != 0)
        return unknown;
    return (struct verdict){TRUTH_ALWAYS,
                            phrase_of("it tests %s, and only false and null count as false; "
                                      "write a comparison",
                                      kinds_phrase(shape).text)};
}

struct verdict condition_judge(const struct data_flow *flow, const struct scope *scope,
                               const struct expression *condition)
{
    struct guards guards = {.count = 0};
    struct scope own = *scope;
    own.guards = &guards;
    const struct verdict verdict = node_judge(flow, own, condition->root);
    return verdict.truth != TRUTH_UNKNOWN && expression_truth(condition->text) == TRUTH_UNKNOWN
               ? verdict
               : unknown;
}
