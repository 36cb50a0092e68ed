#include "programs/connect/stream/stored_list.h"

#include <assert.h>

#include "programs/common/results/reduction.h"
#include "programs/common/results/row_file.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "programs/connect/stream/upload.h"

enum { LISTS_MAX = 100 };

/* ---- the path ---- */

/* Gives a list of paths, each a list of keys and indices. */
static enum pawl_error paths_find(struct call *call, struct bytes result, struct bytes *paths_out)
{
    const struct bytes path = value_map_string(call->arguments, KEY("store"));
    struct buffer program = {0}, paths = {0};
    struct pawl_diag diag = {0};
    buffer_append(&program, "[path(", strlen("[path("));
    buffer_append(&program, path.data, path.size);
    buffer_append(&program, "\n)]", strlen("\n)]"));

    const enum pawl_error error =
        program.is_failed ? PAWL_E_NO_MEMORY
                          : reduction_evaluate(buffer_bytes(&program), result, &paths, &diag);
    buffer_done(&program);
    *paths_out = arena_take(&call->arena, &paths);
    if (error == PAWL_E_EXPRESSION)
        return call_refuse(call, result.size > 0 ? "expression" : "configuration",
                           "cannot use '%s' as the path in 'store': %s", call_quote(call, path),
                           diag.text);
    return paths_out->data != NULL ? error : PAWL_E_NO_MEMORY;
}

/* Returns a view into `value`, which is empty if nothing is at the path. */
static struct bytes path_follow(struct bytes value, struct bytes path)
{
    struct bytes step, key;

    for (struct value_cursor steps = elements_of(path); element_next(&steps, &step);) {
        int64_t index;
        if (value_string(step, &key)) {
            value = value_map_part(value, key);
            continue;
        }
        if (!value_integer(step, &index))
            return bytes_of(NULL, 0);

        index += index < 0 ? element_count(value) : 0;
        if (index < 0 || index >= element_count(value))
            return bytes_of(NULL, 0);
        for (struct value_cursor rest = elements_of(value); index >= 0; index--)
            (void)element_next(&rest, &value);
    }
    return value;
}

enum pawl_error stored_list_check(struct call *call)
{
    const struct bytes form = value_map_string(call->arguments, KEY("output"));
    struct bytes unused;
    if (value_map_part(call->arguments, KEY("store")).size == 0)
        return PAWL_OK;
    if (!bytes_have_prefix(value_map_string(call->arguments, KEY("store")), KEY(".")))
        return call_refuse(call, "configuration",
                           "'store' must be a path in the result, such as .records, without ${ }");
    if (bytes_equal(form, KEY("file")) || bytes_equal(form, KEY("raw")))
        return call_refuse(call, "configuration",
                           "'store' needs a parsed response; remove 'output'");
    TRY(paths_find(call, bytes_of(NULL, 0), &unused));

    struct file_writer *writer = NULL;
    struct pawl_diag diag = {0};
    const enum pawl_error error = file_writer_open(call->connector->store, upload_space(call),
                                                   FILE_SIZE_UNKNOWN, &writer, &diag);
    file_writer_close(writer);
    return store_check(call, error, &diag);
}

/* ---- the file ---- */

/* An XML element that occurs once is not a list, so any other value is one row. */
static enum pawl_error list_write(struct call *call, struct bytes list, struct buffer *out)
{
    struct buffer packed = {0};
    pack_map(&packed, 1);
    pack_pair_string(&packed, "name", KEY("rows.jsonl"));
    const struct bytes options = arena_take(&call->arena, &packed);
    if (options.data == NULL)
        return PAWL_E_NO_MEMORY;

    struct value_cursor rows =
        value_kind_of(list) == VALUE_ARRAY ? elements_of(list) : value_cursor_of(list);
    struct pawl_diag diag = {0};
    struct row_file file;
    enum pawl_error error =
        row_file_open(&file, call->connector->store, upload_space(call), options, &diag);
    for (struct bytes row; error == PAWL_OK && element_next(&rows, &row);)
        error = row_file_add(&file, row, &diag);
    if (error == PAWL_OK)
        error = row_file_commit(&file, out, &diag);

    row_file_close(&file);
    return store_check(call, error, &diag);
}

/* `list` is a view into `result`. No enclosing value records its size in bytes. */
static enum pawl_error list_replace(struct call *call, struct bytes list, struct buffer *result)
{
    assert(result->data != NULL && list.data != NULL);

    const size_t start = (size_t)(list.data - result->data), end = start + list.size;
    struct buffer changed = {0};
    buffer_append(&changed, result->data, start);
    const enum pawl_error error = list_write(call, list, &changed);
    buffer_append(&changed, result->data + end, result->size - end);

    buffer_done(result);
    *result = changed;
    return error == PAWL_OK && changed.is_failed ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error stored_list_extract(struct call *call, struct buffer *result)
{
    const struct bytes given = value_map_string(call->arguments, KEY("store"));
    struct bytes paths, path;
    bool has_stored = false;
    if (given.size == 0 || result->is_failed)
        return PAWL_OK;

    TRY(paths_find(call, buffer_bytes(result), &paths));
    if (element_count(paths) > LISTS_MAX)
        return call_refuse(
            call, "expression",
            "'store' selects more than %d values; name the list, as in .records, and not its items",
            LISTS_MAX);

    for (struct value_cursor rest = elements_of(paths); element_next(&rest, &path);) {
        const struct bytes list = path_follow(buffer_bytes(result), path);
        if (value_kind_of(list) == VALUE_NULL)
            continue;
        TRY(list_replace(call, list, result));
        has_stored = true;
    }

    /* The path may be misspelt, but many services omit an empty list. */
    if (!has_stored)
        call_warn(call, "the result has nothing at %s, so 'store' wrote no file",
                  call_quote(call, given));
    return PAWL_OK;
}
