#include "programs/common/shell/text_file.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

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

static enum pawl_error stream_read(FILE *file, const char *name, size_t bytes_max,
                                   struct buffer *content, struct pawl_diag *diag)
{
    struct stat status;
    char chunk[16384];
    bool is_too_large = file != stdin && fstat(fileno(file), &status) == 0 &&
                        S_ISREG(status.st_mode) && (uint64_t)status.st_size > bytes_max;

    content->limit = bytes_max + 1; /* with the NUL */
    for (size_t size = 1; size > 0 && !is_too_large && !content->is_failed;) {
        size = fread(chunk, 1, sizeof chunk, file);
        if (ferror(file) != 0)
            return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", name, strerror(errno));
        is_too_large = content->size + size > bytes_max;
        buffer_append(content, chunk, is_too_large ? 0 : size);
    }
    if (is_too_large)
        return diag_fail(diag, PAWL_E_LIMIT, "%s is larger than %zu bytes", name, bytes_max);
    return content->is_failed ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for %s", name)
                              : PAWL_OK;
}

static enum pawl_error file_read(const char *path, size_t bytes_max, struct buffer *content,
                                 struct pawl_diag *diag)
{
    const char *name = path_name(path);
    FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
    if (file == NULL)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", name, strerror(errno));

    const enum pawl_error error = stream_read(file, name, bytes_max, content, diag);
    if (file != stdin)
        fclose(file);
    return error;
}

enum pawl_error text_read(const char *path, size_t bytes_max, struct buffer *text,
                          struct pawl_diag *diag)
{
    TRY(file_read(path, bytes_max, text, diag));
    TRY(text_check_encoding(buffer_bytes(text), diag));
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
