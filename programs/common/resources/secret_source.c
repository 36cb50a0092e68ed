#include "programs/common/resources/secret_source.h"

#include <ctype.h>
#include <stdlib.h>

#include "programs/common/shell/text_file.h"
#include "proto/base/text_place.h"
#include "runtime/bounded.h"

enum { SECRET_BYTES_MAX = 1 << 20 };

/* Returns the size of the text without its final line breaks and blank lines. A space at the end of
 * the secret's own line can belong to a password. */
static size_t content_size(struct bytes text)
{
    size_t size = text.size;

    for (size_t at = text.size; at > 0 && isspace(text.data[at - 1]); at--)
        if (text.data[at - 1] == '\n' || text.data[at - 1] == '\r')
            size = at - 1;
    return size;
}

static enum pawl_error file_read(const char *path, struct arena *arena, const char **value_out,
                                 struct pawl_diag *diag)
{
    struct buffer text = {0};
    const enum pawl_error error = text_read(path, SECRET_BYTES_MAX, &text, diag);
    const size_t size = error == PAWL_OK ? content_size(bytes_of(text.data, text.size - 1)) : 0;
    *value_out = arena_string(arena, bytes_of(text.data, size));
    buffer_done(&text);
    if (error != PAWL_OK)
        return PAWL_E_INVALID;
    if (size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "the file %s is empty", path);
    return *value_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error secret_source_read(const struct secret_source *source, struct arena *arena,
                                   const char **value_out, struct pawl_diag *diag)
{
    if (source->path != NULL && !path_responds(source->path, MOUNT_PATIENCE_MS))
        return diag_fail(diag, PAWL_E_INVALID, "cannot read %s: its mount does not respond",
                         source->path);
    if (source->path != NULL)
        return file_read(source->path, arena, value_out, diag);
    const char *value = getenv(source->variable);
    if (value == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "the environment variable %s is not set",
                         source->variable);
    *value_out = (const char *)text_unmarked(bytes_string(value)).data;
    if ((*value_out)[strspn(*value_out, " \t\r\n")] == '\0')
        return diag_fail(diag, PAWL_E_INVALID, "the environment variable %s is empty",
                         source->variable);
    return PAWL_OK;
}

enum pawl_error secret_source_parse(const struct document *document, struct bytes node,
                                    const char *what, struct secret_source *source_out,
                                    const char **value_out)
{
    TRY(document_keys(document, node, what, NAMES("file", "env")));
    return secret_source_take(document, node, what, source_out, value_out);
}

enum pawl_error secret_source_take(const struct document *document, struct bytes node,
                                   const char *what, struct secret_source *source_out,
                                   const char **value_out)
{
    struct secret_source source = {0};
    struct pawl_diag diag = {0};
    TRY(document_member(document, node, "file", &source.path));
    TRY(document_member(document, node, "env", &source.variable));
    if ((source.path == NULL) == (source.variable == NULL))
        return document_fail(document, node, "%s needs either 'file' or 'env'", what);
    if (source.path != NULL && (source.path = document_path(document, source.path)) == NULL)
        return PAWL_E_NO_MEMORY;
    *source_out = source;
    const enum pawl_error error = secret_source_read(&source, document->arena, value_out, &diag);
    return error == PAWL_E_INVALID ? document_fail(document, node, "%s", diag.text) : error;
}

enum pawl_error secret_user_parse(const struct document *document, struct bytes node,
                                  const char **user_out)
{
    struct secret_source source;
    if (value_kind_of(node) == VALUE_MAP)
        return secret_source_parse(document, node, "'user'", &source, user_out);
    if (value_kind_of(node) == VALUE_STRING) /* YAML reads 007 as 7 */
        return document_text(document, node, "user", user_out);
    return document_fail(document, node,
                         "'user' must be a quoted string, { file: PATH } or { env: NAME }");
}

enum pawl_error secret_login_parse(const struct document *document, struct bytes map,
                                   const char *what, const char **user_out,
                                   struct secret_source *password_out)
{
    const struct bytes user = value_member(map, "user"), password = value_member(map, "password");
    const char *value;
    if (user.size == 0 && password.size == 0)
        return PAWL_OK;
    TRY(document_require(document, map, what, "user"));
    TRY(document_require(document, map, what, "password"));
    TRY(secret_user_parse(document, user, user_out));
    if (value_kind_of(password) != VALUE_MAP)
        return document_fail(document, password,
                             "'password' must be { file: PATH } or { env: NAME }");
    return secret_source_parse(document, password, "'password'", password_out, &value);
}
