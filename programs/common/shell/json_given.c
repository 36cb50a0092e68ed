#include "programs/common/shell/json_given.h"

#include <unistd.h>

#include "programs/common/shell/text_file.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "proto/text/json_hint.h"
#include "proto/text/json_large.h"

static bool has_syntax_error(struct bytes json)
{
    struct buffer unused = {0};
    const enum pawl_error error = json_read_large(json, &value_limits_large, false, &unused, NULL);

    buffer_done(&unused);
    return error == PAWL_E_INVALID;
}

enum pawl_error json_given_read(const char *option, const char *given, struct buffer *value,
                                struct pawl_diag *diag)
{
    struct buffer text = {0};
    struct bytes json = bytes_string(given);
    const char *name = option;
    const bool is_input = strcmp(option, "--input") == 0;
    enum pawl_error error = PAWL_OK;
    if (given[0] == '@' || strcmp(given, "-") == 0) {
        const char *path = given[0] == '@' ? given + 1 : given;
        name = path_name(path);
        error = text_read(path, LARGE_TEXT_BYTES_MAX, &text, diag);
        json = bytes_of(text.data, text.size > 0 ? text.size - 1 : 0);
    }
    if (error == PAWL_OK && json.size == 0)
        error = diag_fail(diag, PAWL_E_INVALID, "%s is empty; write null for no value", name);
    if (error == PAWL_OK)
        error = json_read_large(json, &value_limits_large, is_input, value, diag);
    if (error == PAWL_E_INVALID && diag->line > 0 && (!is_input || has_syntax_error(json)))
        json_explain(json, diag);
    diag_locate(name, diag);
    buffer_done(&text);
    return error;
}

enum pawl_error json_given_text(const char *option, const char *given, struct buffer *text,
                                struct pawl_diag *diag)
{
    struct buffer value = {0};
    if (given == NULL)
        return PAWL_OK;
    enum pawl_error error = json_given_read(option, given, &value, diag);
    if (error == PAWL_OK) {
        text->limit = LARGE_BUFFER_BYTES_MAX;
        json_write(buffer_bytes(&value), JSON_COMPACT, text);
        buffer_append(text, "", 1);
        error = text->is_failed ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for %s", option)
                                : PAWL_OK;
    }
    buffer_done(&value);
    return error;
}

/* What a shell does to JSON that is not quoted is the usual mistake. */
const char *json_given_advice(const char *given)
{
    if (given[0] == '@' || strcmp(given, "-") == 0)
        return NULL;
    if (access(given, F_OK) == 0)
        return "to read a file, put @ before its name: @FILE";
    return "put JSON in single quotes, '{\"item\": \"book\"}', or in a file, @FILE";
}
