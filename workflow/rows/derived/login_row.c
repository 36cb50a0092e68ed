#include "workflow/rows/derived/login_row.h"

#include "proto/base/arena_take.h"
#include "proto/value/value.h"

struct bytes key_login(struct arena *arena, struct bytes namespace_name, enum login_row_kind kind,
                       struct bytes name)
{
    const uint8_t separator[] = {'\0', (uint8_t)kind};
    struct buffer key = {0};

    buffer_append(&key, "login/", strlen("login/"));
    buffer_append(&key, namespace_name.data, namespace_name.size);
    buffer_append(&key, separator, sizeof separator);
    buffer_append(&key, name.data, name.size);
    return arena_take(arena, &key);
}

enum pawl_error login_problem_find(const struct changes *rows, struct bytes namespace_name,
                                   struct bytes type, struct bytes *text_out)
{
    struct bytes row;
    if (!type_has_login(type))
        return PAWL_OK;

    const enum pawl_error error = changes_get(
        rows, TABLE_META, key_login(rows->arena, namespace_name, LOGIN_ROW_PROBLEM, type), &row);
    if (error == PAWL_OK && row.size > 8)
        (void)value_string(bytes_of(row.data + 8, row.size - 8), text_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

bool type_has_login(struct bytes type)
{
    return bytes_have_prefix(type, BYTES_LITERAL("api.")) ||
           bytes_have_prefix(type, BYTES_LITERAL("mail.")) ||
           bytes_have_prefix(type, BYTES_LITERAL("model.")) ||
           bytes_equal(type, BYTES_LITERAL("http")) ||
           bytes_equal(type, BYTES_LITERAL("openapi")) || bytes_equal(type, BYTES_LITERAL("mcp"));
}
