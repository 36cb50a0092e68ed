#include "programs/common/shell/json_given.h"

#include <stdio.h>
#include <sys/stat.h>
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

#define TOO_LARGE_END                                                                              \
    "; nothing was changed; store the data with pawl file put, and pass the file's reference"

enum pawl_error json_value_read(const char *name, struct bytes json, bool is_input,
                                struct buffer *value, struct pawl_diag *diag)
{
    /* Reads on past the limit, to learn the size. The text bounds that work. */
    struct value_limits limits = value_limits_large;
    limits.bytes_max = 3 * LARGE_TEXT_BYTES_MAX;
    const size_t before = value->size;
    TRY(json_read_large(json, &limits, is_input, value, diag));

    const size_t size = value->size - before;
    if (size <= LARGE_VALUE_BYTES_MAX)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_LIMIT,
                     "the value in %s has %zu bytes as MessagePack, and the limit is %zu (%zu "
                     "MiB)" TOO_LARGE_END,
                     name, size, LARGE_VALUE_BYTES_MAX, LARGE_VALUE_BYTES_MAX >> 20);
}

static enum pawl_error text_reject(const char *path, struct pawl_diag *diag)
{
    struct stat status;
    char size[32];
    if (strcmp(path, "-") != 0 && stat(path, &status) == 0 && S_ISREG(status.st_mode))
        snprintf(size, sizeof size, "%jd bytes", (intmax_t)status.st_size);
    else
        snprintf(size, sizeof size, "more than %zu MiB", LARGE_TEXT_BYTES_MAX >> 20);

    return diag_fail(
        diag, PAWL_E_LIMIT,
        "%s has %s, and the limit of a value is %zu MiB as MessagePack, and %zu MiB as "
        "JSON" TOO_LARGE_END,
        path_name(path), size, LARGE_VALUE_BYTES_MAX >> 20, LARGE_TEXT_BYTES_MAX >> 20);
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
        if (error == PAWL_E_LIMIT)
            error = text_reject(path, diag);
        json = bytes_of(text.data, text.size > 0 ? text.size - 1 : 0);
    }
    if (error == PAWL_OK && json.size == 0)
        error = diag_fail(diag, PAWL_E_INVALID, "%s is empty; write null for no value", name);
    if (error == PAWL_OK)
        error = json_value_read(name, json, is_input, value, diag);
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
