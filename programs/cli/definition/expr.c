/* pawl expr: an expression as definitions have them, over JSON from standard input. Its options are
 * those of jq. */
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/definition/commands.h"
#include "programs/common/authoring/authoring.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/text_file.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/text/json_hint.h"
#include "workflow/expression/expression.h"

/* An expression with all that it may name. */
struct calculation {
    const struct arguments *arguments;
    const struct expression *expression;
    struct bytes variables[PAIRS_MAX];
    struct arena arena;
};

/* As it is. On a terminal nothing in it steers that. */
static void raw_print(struct bytes text)
{
    if (!isatty(STDOUT_FILENO)) {
        fwrite(text.data, 1, text.size, stdout);
        return;
    }
    for (size_t at = 0, begin = 0; at <= text.size; at++)
        if (at == text.size || text.data[at] == '\n' || text.data[at] == '\t') {
            text_print(stdout, bytes_of(text.data + begin, at - begin));
            if (at < text.size)
                fputc(text.data[at], stdout);
            begin = at + 1;
        }
}

static bool output_print(void *user, struct bytes value)
{
    const struct calculation *calculation = user;
    const char *const *options = calculation->arguments->values;
    struct buffer json = {0};
    struct bytes text;
    if (options[OPTION_RAW_OUTPUT] != NULL && value_string(value, &text)) {
        raw_print(text);
    } else {
        json_write(value, options[OPTION_COMPACT] != NULL ? JSON_COMPACT : JSON_INDENTED, &json);
        json_text_print(stdout, buffer_bytes(&json));
    }
    fputc('\n', stdout);
    buffer_done(&json);
    return true;
}

static enum pawl_error variable_read(const struct named *named, struct arena *arena,
                                     struct bytes *value_out, struct pawl_diag *diag)
{
    struct buffer value = {0};
    enum pawl_error error = PAWL_OK;
    char what[64];
    snprintf(what, sizeof what, "--argjson %s", named->name);
    if (named->option == OPTION_ARG)
        pack_text(&value, named->value);
    else
        error = json_read(bytes_string(named->value), NULL, &value, diag);
    *value_out = arena_copy(arena, buffer_bytes(&value));
    buffer_done(&value);
    diag_locate(what, diag);
    return error == PAWL_OK && value_out->data == NULL ? PAWL_E_NO_MEMORY : error;
}

static enum pawl_error prepare(struct calculation *calculation, struct pawl_diag *diag)
{
    const struct arguments *arguments = calculation->arguments;
    const char *list[PAIRS_MAX];
    const struct expression_names names = {list, arguments->named_count};
    for (size_t i = 0; i < arguments->named_count; i++) {
        list[i] = arguments->named[i].name;
        TRY(variable_read(&arguments->named[i], &calculation->arena, &calculation->variables[i],
                          diag));
    }
    const enum pawl_error error =
        expression_compile(bytes_string(arguments->words[0]), &names, &calculation->arena,
                           &calculation->expression, diag);
    diag_locate("", diag);
    return error;
}

static enum pawl_error evaluate(struct calculation *calculation, struct bytes input,
                                struct pawl_diag *diag)
{
    return authoring_evaluate(calculation->expression, input, calculation->variables, output_print,
                              calculation, diag);
}

/* One array of all the values. */
static enum pawl_error slurp(struct bytes text, struct buffer *array, struct pawl_diag *diag)
{
    struct buffer values = {0};
    enum pawl_error error = PAWL_OK;
    uint32_t count = 0;
    for (size_t at = 0; at < text.size && error == PAWL_OK; count++)
        error = json_read_next(text, &at, &values, diag);
    if (error == PAWL_E_INVALID)
        json_explain(text, diag);
    pack_array(array, count);
    pack_value(array, buffer_bytes(&values));
    buffer_done(&values);
    return error == PAWL_OK ? value_check(buffer_bytes(array), NULL, diag) : error;
}

static enum pawl_error evaluate_each(struct calculation *calculation, struct bytes text,
                                     struct pawl_diag *diag)
{
    struct buffer value = {0};
    enum pawl_error error = PAWL_OK;
    for (size_t at = 0; at < text.size && error == PAWL_OK;) {
        buffer_reset(&value);
        error = json_read_next(text, &at, &value, diag);
        if (error == PAWL_E_INVALID)
            json_explain(text, diag);
        diag_locate(path_name("-"), diag);
        if (error == PAWL_OK)
            error = evaluate(calculation, buffer_bytes(&value), diag);
    }
    buffer_done(&value);
    return error;
}

/* Nothing at all is null, and the empty array when it is slurped. */
static enum pawl_error evaluate_all(struct calculation *calculation, const char *input,
                                    struct pawl_diag *diag)
{
    const bool is_empty = input[strspn(input, " \t\r\n")] == '\0';
    const struct bytes text = bytes_string(is_empty ? "" : input);
    if (calculation->arguments->values[OPTION_SLURP] == NULL)
        return is_empty ? evaluate(calculation, value_null, diag)
                        : evaluate_each(calculation, text, diag);
    struct buffer array = {0};
    enum pawl_error error = slurp(text, &array, diag);
    diag_locate(path_name("-"), diag);
    if (error == PAWL_OK)
        error = evaluate(calculation, buffer_bytes(&array), diag);
    buffer_done(&array);
    return error;
}

enum exit_code expression_run(const struct arguments *arguments)
{
    struct calculation calculation = {.arguments = arguments};
    struct buffer text = {0};
    struct pawl_diag diag = {0};
    enum pawl_error error = prepare(&calculation, &diag);
    if (error == PAWL_OK) {
        error = text_read("-", TEXT_BYTES_MAX, &text, &diag);
        diag_locate(path_name("-"), &diag);
    }
    if (error == PAWL_OK)
        error = evaluate_all(&calculation, (const char *)text.data, &diag);
    arena_done(&calculation.arena);
    buffer_done(&text);
    return error == PAWL_OK ? EXIT_OK : error_print(arguments, error, diag.text, NULL);
}
