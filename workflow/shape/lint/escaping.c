#include "workflow/shape/lint/escaping.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/shape/lint/insertions.h"

/* A user's worker can serve a type such as `mail.send`, so a prefix counts only together with an
 * argument that its connector requires. */
static const struct argument {
    const char *type; /* with a final dot, a prefix */
    const char *required, *name;
    enum syntax syntax;
} arguments[] = {
    {"http", "method", "endpoint", SYNTAX_URL},
    {"http", "method", "body", SYNTAX_UNDECIDED},
    {"http", "method", "query", SYNTAX_UNDECIDED},
    {"http", "method", "headers", SYNTAX_UNDECIDED},
    {"api.", "method", "path", SYNTAX_URL},
    {"api.", "method", "query", SYNTAX_UNDECIDED},
    {"api.", "method", "headers", SYNTAX_UNDECIDED},
    {"api.", "method", "body", SYNTAX_UNDECIDED},
    {"api.", "operation", "body", SYNTAX_UNDECIDED},
    {"api.", "operation", "parameters", SYNTAX_UNDECIDED},
    {"openapi", "operationId", "parameters", SYNTAX_UNDECIDED},
    {"mcp", "method", "parameters", SYNTAX_JSON},
    {"mail.", "subject", "html", SYNTAX_MARKUP},
    {"pawl.file.write", "name", "text", SYNTAX_UNDECIDED},
};

static const struct advice {
    const char *filter, *danger, *addition;
} advices[] = {
    [SYNTAX_URL] = {"@uri", "a URL, where +, & and / have a meaning", ""},
    [SYNTAX_FORM] = {"@uri", "a form, where + and & have a meaning", ", or write a map"},
    [SYNTAX_MARKUP] = {"@html", "HTML or XML, where < and & start markup", ""},
    [SYNTAX_JSON] = {"tojson", "a JSON string, which a quote ends",
                     " and remove the quotes, or write a map"},
};

struct check {
    struct compile *compile;
    struct data_flow *flow;
    const struct node_shapes *shapes; /* NULL until an argument needs them */
};

/* Returns false if the analysis is exhausted. */
static bool shapes_prepare(struct check *check)
{
    if (check->shapes == NULL && !check->flow->shapes->is_exhausted)
        check->shapes = node_shapes_record(check->flow);
    return check->shapes != NULL;
}

static enum pawl_error insertion_warn(struct compile *compile, const struct argument *argument,
                                      const struct insertion *insertion)
{
    const struct advice *advice = &advices[insertion->syntax];
    assert(advice->filter != NULL);

    size_t site = 0;
    while (site < compile->site_count && compile->sites[site].expression != insertion->expression)
        site++;
    assert(site < compile->site_count);

    char path[ACCESS_PATH_BYTES] = "";
    const bool has_path = access_path_write(insertion->value, path) && path[0] != '\0';
    const struct bytes value =
        has_path ? bytes_string(path) : expression_text(insertion->expression);

    TRY(compile_warn(
        compile, compile->sites[site].node,
        FINDING(compile, UNESCAPED_TEXT, named_text("expression", value),
                named_string("key", argument->name), named_string("filter", advice->filter)),
        "'%s' gets '%.*s' unescaped in %s; add '| %s' where the value is inserted%s",
        argument->name, TEXT_OF(value), advice->danger, advice->filter, advice->addition));
    compile_mark_code(compile);
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}

/* Returns the literal Content-Type among the headers, or an empty view. */
static struct bytes content_type_of(const struct template *with)
{
    const struct template *headers = template_member(with, BYTES_LITERAL("headers"));
    struct bytes type = {0};
    if (headers == NULL)
        return type;

    if (headers->kind == TEMPLATE_VALUE) {
        struct node_pairs pairs = node_pairs_of(headers->value);
        for (struct node_pair pair; node_pair_next(&pairs, &pair);)
            if (word_is(pair.key, "content-type"))
                (void)value_string(pair.value, &type);
    }
    for (size_t i = 0; headers->kind == TEMPLATE_MAP && i < headers->count; i++)
        if (word_is(headers->keys[i], "content-type") && headers->parts[i].kind == TEMPLATE_VALUE)
            (void)value_string(headers->parts[i].value, &type);
    return type;
}

static enum syntax syntax_of(const struct argument *argument, const struct template *with)
{
    if (argument->syntax != SYNTAX_UNDECIDED || strcmp(argument->name, "body") != 0)
        return argument->syntax;

    const struct bytes type = content_type_of(with);
    if (bytes_have_prefix(type, BYTES_LITERAL("application/x-www-form-urlencoded")))
        return SYNTAX_FORM;
    if (bytes_have_prefix(type, BYTES_LITERAL("text/html")))
        return SYNTAX_MARKUP;
    return bytes_have_prefix(type, BYTES_LITERAL("text/plain")) ? SYNTAX_NONE : SYNTAX_UNDECIDED;
}

/* The connector encodes a map or an array, but a string inside one can itself be markup or JSON. */
static enum pawl_error template_check(struct check *check, const struct argument *argument,
                                      const struct template *text, enum syntax syntax)
{
    if (text == NULL || text->kind == TEMPLATE_VALUE)
        return PAWL_OK;
    if (text->kind == TEMPLATE_MAP || (text->kind == TEMPLATE_ARRAY && !text->has_secret)) {
        for (size_t i = 0; i < text->count; i++)
            TRY(template_check(check, argument, &text->parts[i], SYNTAX_UNDECIDED));
        return PAWL_OK;
    }

    if (!shapes_prepare(check))
        return PAWL_OK;

    struct insertions found;
    insertions_find(check->shapes, text, syntax, &found);
    for (size_t i = 0; i < found.count; i++)
        TRY(insertion_warn(check->compile, argument, &found.at[i]));
    return PAWL_OK;
}

static enum pawl_error argument_check(struct check *check, const struct argument *argument,
                                      const struct template *with)
{
    const struct template *text = template_member(with, bytes_string(argument->name));
    if (text != NULL && text->kind == TEMPLATE_MAP && argument->syntax == SYNTAX_URL)
        text = template_member(text, BYTES_LITERAL("uri"));

    return template_check(check, argument, text, syntax_of(argument, with));
}

static enum pawl_error call_check(struct check *check, struct bytes type,
                                  const struct template *with)
{
    for (size_t i = 0; i < sizeof arguments / sizeof arguments[0]; i++) {
        const struct bytes wanted = bytes_string(arguments[i].type);
        assert(wanted.size > 0);
        const bool is_prefix = wanted.data[wanted.size - 1] == '.';

        if ((is_prefix ? bytes_have_prefix(type, wanted) : bytes_equal(type, wanted)) &&
            template_member(with, bytes_string(arguments[i].required)) != NULL)
            TRY(argument_check(check, &arguments[i], with));
    }
    return PAWL_OK;
}

/* Returns whether schemas allow only numbers or identifiers for the value of an injection. */
static bool is_constrained(struct check *check, const struct finding *finding)
{
    const struct bytes text =
        text_expression(value_map_string(finding->reason.values, BYTES_LITERAL("expression")));
    if (text.size == 0 || !shapes_prepare(check) ||
        !shapes_charge(check->flow->shapes, check->compile->site_count))
        return false;

    /* A reusable task has a site for each call. */
    bool is_found = false;
    for (size_t i = 0; i < check->compile->site_count; i++) {
        const struct expression_site *site = &check->compile->sites[i];
        if (site->node.data != finding->node.data ||
            !bytes_equal(expression_text(site->expression), text))
            continue;

        const struct shape *shape = node_shapes_find(check->shapes, site->expression);
        if (shape != NULL && !shape_needs_no_escape(shape))
            return false;
        is_found |= shape != NULL;
    }
    return is_found;
}

/* The rules for SQL and scripts judge by the text alone. A column from an `enum` cannot be a
 * parameter, so its finding remains a warning. */
static void injections_review(struct check *check)
{
    const struct findings *findings = check->compile->findings;
    for (size_t i = 0; i < findings->count; i++) {
        struct finding *finding = &findings->finding[i];
        if (reason_is(finding->reason, REASON_SQL_INJECTION) ||
            reason_is(finding->reason, REASON_CODE_INJECTION))
            finding->is_blocking = !is_constrained(check, finding);
    }
}

enum pawl_error escaping_check(struct compile *compile, struct data_flow *flow)
{
    struct check check = {.compile = compile, .flow = flow};
    injections_review(&check);

    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (flow->tasks[i].arguments != NULL)
            TRY(call_check(&check, task->call_type, task->spec));
        if (flow->tasks[i].undo_arguments != NULL)
            TRY(call_check(&check, task->compensation->type, task->compensation->with));
    }
    return PAWL_OK;
}
