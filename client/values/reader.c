#include "client/values/reader.h"

#include "proto/large/lift.h"
#include "proto/text/json.h"

void path_reader_done(struct path_reader *reader)
{
    arena_done(&reader->strings);
}

/* Returns where to explain an error: only the first one is kept. */
static struct pawl_diag *first_error(struct path_reader *reader, enum pawl_error error)
{
    if (reader->error != PAWL_OK)
        return NULL;
    reader->error = error;
    return &reader->diag;
}

static enum pawl_error part_reject(const struct path_part *part, const char *problem,
                                   const char *expected)
{
    const char *name = part->match.text[0] != '\0' ? part->match.text : ".";
    return diag_fail(first_error(part->reader, PAWL_E_INVALID), PAWL_E_INVALID,
                     "the %s \"%s\" is %s; expected %s", part->reader->noun, name, problem,
                     expected);
}

static enum pawl_error type_reject(const struct path_part *part, const char *expected)
{
    static const char *const kinds[] = {
        [VALUE_NULL] = "null",          [VALUE_BOOL] = "a boolean", [VALUE_INTEGER] = "a number",
        [VALUE_UNSIGNED] = "a number",  [VALUE_FLOAT] = "a number", [VALUE_STRING] = "a string",
        [VALUE_BINARY] = "binary data", [VALUE_ARRAY] = "an array", [VALUE_MAP] = "an object",
    };
    const bool is_missing = part->match.rest.size == 0;
    return part_reject(part, is_missing ? "missing" : kinds[part->head.kind], expected);
}

void path_part_find(struct path_reader *reader, const char *path, va_list *placeholders,
                    struct path_part *part)
{
    *part = (struct path_part){.reader = reader, .error = PAWL_E_NO_MEMORY};
    if (reader == NULL)
        return;

    const struct bytes value = reader->value.size > 0 ? reader->value : value_null;
    if (!path_find(value, &reader->cache, path, placeholders, &part->match)) {
        part->error =
            diag_fail(first_error(reader, PAWL_E_INVALID), PAWL_E_INVALID,
                      "the path \"%s\" is malformed; expected a form such as \"items[0].sku\"",
                      path != NULL ? path : "");
        return;
    }

    struct value_cursor cursor = value_cursor_of(part->match.rest);
    if (part->match.rest.size == 0 || value_next(&cursor, &part->head) != PAWL_OK)
        part->head.kind = VALUE_NULL;
    part->error = PAWL_OK;
}

/* Copies a string into the reader's memory. `text.data` is NULL if memory is already exhausted. */
static enum pawl_error string_keep(const struct path_part *part, struct bytes text,
                                   const char **text_out)
{
    part->reader->strings.limit = LARGE_BUFFER_BYTES_MAX;
    const char *copy = text.data != NULL ? arena_string(&part->reader->strings, text) : NULL;
    if (copy == NULL)
        return diag_fail(first_error(part->reader, PAWL_E_NO_MEMORY), PAWL_E_NO_MEMORY,
                         "no memory for the %s", part->reader->noun);
    *text_out = copy;
    return PAWL_OK;
}

enum pawl_type path_part_type(const struct path_part *part)
{
    static const enum pawl_type types[] = {
        [VALUE_NULL] = PAWL_TYPE_NULL,      [VALUE_BOOL] = PAWL_TYPE_BOOL,
        [VALUE_INTEGER] = PAWL_TYPE_NUMBER, [VALUE_UNSIGNED] = PAWL_TYPE_NUMBER,
        [VALUE_FLOAT] = PAWL_TYPE_NUMBER,   [VALUE_STRING] = PAWL_TYPE_STRING,
        [VALUE_BINARY] = PAWL_TYPE_BINARY,  [VALUE_ARRAY] = PAWL_TYPE_ARRAY,
        [VALUE_MAP] = PAWL_TYPE_OBJECT,
    };
    return part->error == PAWL_OK ? types[part->head.kind] : PAWL_TYPE_ERROR;
}

enum pawl_error path_part_string(const struct path_part *part, const char **value_out)
{
    TRY(part->error);

    if (part->head.kind != VALUE_STRING)
        return type_reject(part, "a string");
    if (memchr(part->head.bytes.data, '\0', part->head.bytes.size) != NULL)
        return part_reject(part, "a string with a NUL character", "one without");
    return string_keep(part, part->head.bytes, value_out);
}

enum pawl_error path_part_int(const struct path_part *part, int64_t *value_out)
{
    TRY(part->error);

    const enum value_kind kind = part->head.kind;
    if (kind != VALUE_INTEGER && kind != VALUE_UNSIGNED && kind != VALUE_FLOAT)
        return type_reject(part, "an integer");
    if (!value_integer(part->match.rest, value_out))
        return part_reject(part, "a fraction or out of range", "a 64-bit integer");
    return PAWL_OK;
}

enum pawl_error path_part_double(const struct path_part *part, double *value_out)
{
    TRY(part->error);

    if (part->head.kind == VALUE_FLOAT)
        *value_out = part->head.real;
    else if (part->head.kind == VALUE_INTEGER)
        *value_out = (double)part->head.integer;
    else if (part->head.kind == VALUE_UNSIGNED)
        *value_out = (double)part->head.unsigned_integer;
    else
        return type_reject(part, "a number");
    return PAWL_OK;
}

enum pawl_error path_part_bool(const struct path_part *part, bool *value_out)
{
    TRY(part->error);

    if (part->head.kind != VALUE_BOOL)
        return type_reject(part, "a boolean");
    *value_out = part->head.boolean;
    return PAWL_OK;
}

enum pawl_error path_part_length(const struct path_part *part, size_t *length_out)
{
    TRY(part->error);

    if (part->head.kind != VALUE_ARRAY)
        return type_reject(part, "an array");
    *length_out = part->head.count;
    return PAWL_OK;
}

enum pawl_error path_part_json(const struct path_part *part, const char **json_out)
{
    TRY(part->error);

    struct value_cursor cursor = value_cursor_of(part->match.rest);
    struct bytes value;
    if (part->match.rest.size == 0 || value_take(&cursor, &value) != PAWL_OK)
        return type_reject(part, "a value");

    struct buffer json = {.limit = LARGE_BUFFER_BYTES_MAX};
    json_write(value, JSON_COMPACT, &json);
    const enum pawl_error error =
        string_keep(part, json.is_failed ? bytes_of(NULL, 0) : buffer_bytes(&json), json_out);
    buffer_done(&json);
    return error;
}
