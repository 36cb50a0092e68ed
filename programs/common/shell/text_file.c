#include "programs/common/shell/text_file.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "proto/base/text_place.h"

const char *path_name(const char *path)
{
    return strcmp(path, "-") == 0 ? "standard input" : path;
}

void diag_locate(const char *name, struct pawl_diag *diag)
{
    const struct pawl_diag before = *diag;
    if (before.line == 0)
        return;
    (void)diag_fail(diag, PAWL_OK, "%s%s%d:%d: %s", name, name[0] != '\0' ? ":" : "", before.line,
                    before.column, before.text);
    diag->line = diag->column = 0;
}

static enum pawl_error file_read(const char *path, size_t bytes_max, struct buffer *content,
                                 struct pawl_diag *diag)
{
    const char *name = path_name(path);
    FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
    char chunk[16384];
    size_t size = 1;
    if (file == NULL)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", name, strerror(errno));
    errno = 0;
    while (size > 0 && content->size <= bytes_max) {
        size = fread(chunk, 1, sizeof chunk, file);
        buffer_append(content, chunk, size);
    }
    const int failed = ferror(file) != 0 ? errno : 0;
    if (file != stdin)
        fclose(file);
    if (failed != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", name, strerror(failed));
    if (content->size > bytes_max)
        return diag_fail(diag, PAWL_E_LIMIT, "%s is larger than %zu bytes", name, bytes_max);
    return content->is_failed ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for %s", name)
                              : PAWL_OK;
}

enum pawl_error text_read(const char *path, size_t bytes_max, struct buffer *text,
                          struct pawl_diag *diag)
{
    TRY(file_read(path, bytes_max, text, diag));
    TRY(text_check(buffer_bytes(text), diag));
    const uint8_t *zero = text->size > 0 ? memchr(text->data, '\0', text->size) : NULL;
    if (zero != NULL) {
        text_place_tell(buffer_bytes(text), (size_t)(zero - text->data), diag);
        return diag_fail(diag, PAWL_E_INVALID, "the file is not text: it contains a NUL byte");
    }
    const struct bytes unmarked = text_unmarked(buffer_bytes(text));
    if (unmarked.size < text->size)
        memmove(text->data, unmarked.data, unmarked.size);
    text->size = unmarked.size;
    buffer_append(text, "", 1);
    return text->is_failed ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for %s", path_name(path))
                           : PAWL_OK;
}
