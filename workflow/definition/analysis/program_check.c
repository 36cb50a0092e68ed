#include "workflow/definition/analysis/program_check.h"

#include "proto/reasons/reasons.h"
#include "proto/text/shell_command.h"
#include "workflow/expression/fields.h"

static bool contains(struct bytes text, const char *part)
{
    return text.size > 0 && memmem(text.data, text.size, part, strlen(part)) != NULL;
}

static bool has_space(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] <= ' ')
            return true;
    return false;
}

/* Follows the quotes of a command, so far as a scan without the shell's grammar is certain. */
struct quoting {
    uint8_t quote; /* that is open; 0: none */
    bool is_comment;
    bool is_unknown; /* after a substitution in quotes or a here-document, which have own rules */
};

static void quoting_advance(struct quoting *quoting, struct bytes literal)
{
    for (size_t at = 0; at < literal.size && !quoting->is_unknown; at++) {
        const uint8_t c = literal.data[at];
        const struct bytes rest = bytes_of(literal.data + at, literal.size - at);
        if (quoting->is_comment) {
            quoting->is_comment = c != '\n';
        } else if (quoting->quote == '\'') {
            quoting->quote = c == '\'' ? 0 : '\'';
        } else if (c == '\\') {
            at++;
        } else if (quoting->quote == '"') {
            quoting->is_unknown = c == '`' || bytes_have_prefix(rest, BYTES_LITERAL("$("));
            quoting->quote = c == '"' ? 0 : '"';
        } else if (c == '"' || c == '\'') {
            quoting->quote = c;
        } else {
            quoting->is_comment = c == '#' && (at == 0 || literal.data[at - 1] <= ' ');
            quoting->is_unknown = bytes_have_prefix(rest, BYTES_LITERAL("<<"));
        }
    }
}

/* As in JSON.parse('${ tojson }'). Scripts have too many kinds of literals for a full scan. */
static bool is_between_quotes(struct bytes text, size_t begin, size_t end)
{
    return begin > 0 && end < text.size && text.data[begin - 1] == text.data[end] &&
           (text.data[end] == '\'' || text.data[end] == '"' || text.data[end] == '`');
}

/* `written` includes the braces. */
static enum pawl_error insertion_check(struct compile *compile, struct bytes node,
                                       struct bytes written, bool is_shell, bool is_quoted)
{
    const struct bytes inside = text_expression(written);
    if (text_is_foreign(inside) && !has_space(inside) &&
        !bytes_equal(inside, BYTES_LITERAL("tojson"))) {
        TRY(compile_warn(
            compile, node, FINDING(compile, UNESCAPED_VARIABLE, named_text("expression", inside)),
            "'${%.*s}' is evaluated as jq; %s", TEXT_OF(inside), TEMPLATE_ESCAPE_HINT));
        compile_mark_blocking(compile, true);
        return PAWL_OK;
    }

    const bool is_escaped = contains(inside, is_shell ? "@sh" : "json");
    if (expression_is_inert(inside) || contains(inside, "$secrets") || (is_escaped && !is_quoted))
        return PAWL_OK;

    const struct reason reason = FINDING(compile, CODE_INJECTION, named_text("expression", inside));
    if (is_escaped)
        TRY(compile_warn(compile, node, reason,
                         "the quotes around '${%.*s}' defeat its own quoting, which allows "
                         "injection; put it outside them, or pass the value in 'arguments' or "
                         "'environment'",
                         TEXT_OF(inside)));
    else
        TRY(compile_warn(compile, node, reason,
                         "the value of '${%.*s}' is run as %s, which allows injection; pass it "
                         "in 'arguments' or 'environment', or quote it with '| %s'",
                         TEXT_OF(inside), is_shell ? "shell code" : "code",
                         is_shell ? "@sh" : "tojson"));
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}

static enum pawl_error interpolation_check(struct compile *compile, struct bytes node,
                                           bool is_shell)
{
    struct bytes text;
    size_t begin, end;
    if (!value_string(node, &text))
        return PAWL_OK;

    struct quoting quoting = {0};
    for (size_t at = 0; text_expression_find(text, at, &begin, &end); at = end) {
        quoting_advance(&quoting, bytes_of(text.data + at, begin - at));
        const bool is_quoted = is_shell ? quoting.quote != 0 && !quoting.is_unknown
                                        : is_between_quotes(text, begin, end);
        TRY(insertion_check(compile, node, bytes_of(text.data + begin, end - begin), is_shell,
                            is_quoted));
    }
    return PAWL_OK;
}

/* A command with an expression is known only when it runs. */
static bool may_get_arguments(struct bytes command)
{
    return contains(command, "${") || shell_arguments_of(command) != SHELL_ARGUMENTS_UNUSED;
}

static enum pawl_error command_check(struct compile *compile, struct bytes program)
{
    struct bytes node, command, arguments;
    if (!node_get(program, "command", &node) || !value_string(node, &command))
        return PAWL_OK;
    TRY(interpolation_check(compile, node, true));
    if (!node_get(program, "arguments", &arguments) || may_get_arguments(command) ||
        (node_elements_of(arguments).left == 0 && node_pairs_of(arguments).left == 0))
        return PAWL_OK;
    TRY(compile_warn(compile, node_key(program, "arguments"), REASON(IGNORED_ARGUMENTS),
                     "the command ignores its arguments: the shell gets them as $1, $2 and so "
                     "on; add \"$@\" to the command to pass them on"));
    compile_mark_blocking(compile, command.size > 0 && !compile->definition->is_standard);
    return PAWL_OK;
}

enum pawl_error program_check(struct compile *compile, const struct task *task)
{
    struct bytes run, program, code;
    if (!node_get(task->source, "run", &run))
        return PAWL_OK;
    if (node_get(run, "shell", &program) || node_get(run, "container", &program))
        return command_check(compile, program);
    if (node_get(run, "script", &program) && node_get(program, "code", &code))
        return interpolation_check(compile, code, false);
    return PAWL_OK;
}
