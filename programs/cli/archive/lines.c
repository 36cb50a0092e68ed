#include "programs/cli/archive/lines.h"

#include <errno.h>
#include <fnmatch.h>
#include <unistd.h>
#include <zstd.h>

#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "proto/base/limits.h"
#include "proto/text/json_large.h"

enum { CHUNK_BYTES = 64 << 10 };

struct reader {
    enum pawl_error (*visit)(void *user, struct bytes text);
    void *user;
    struct buffer line;
    struct pawl_diag *diag;
};

static int is_finished(const struct dirent *entry)
{
    return fnmatch("*.jsonl.zst", entry->d_name, FNM_PERIOD) == 0 &&
           fnmatch("unfinished*", entry->d_name, 0) != 0;
}

int lines_list_files(const char *folder, struct dirent ***entries_out)
{
    return scandir(folder, entries_out, is_finished, alphasort);
}

static enum pawl_error line_end(struct reader *reader)
{
    if (reader->line.size > 0)
        TRY(reader->visit(reader->user, buffer_bytes(&reader->line)));
    buffer_reset(&reader->line);
    return PAWL_OK;
}

static enum pawl_error text_read(struct reader *reader, const uint8_t *at, const uint8_t *end)
{
    while (at < end) {
        const uint8_t *newline = memchr(at, '\n', (size_t)(end - at));
        buffer_append(&reader->line, at, (size_t)((newline != NULL ? newline : end) - at));
        if (reader->line.is_failed)
            return diag_fail(reader->diag, PAWL_E_LIMIT, "a run exceeds 1 GiB or the free memory");
        if (newline == NULL)
            break;

        TRY(line_end(reader));
        at = newline + 1;
    }
    return PAWL_OK;
}

static enum pawl_error frames_read(struct reader *reader, int fd, ZSTD_DCtx *zstd)
{
    uint8_t stored[CHUNK_BYTES], text[CHUNK_BYTES];
    size_t pending = 1; /* 0: a frame has just ended */
    ssize_t count;
    while ((count = read(fd, stored, sizeof stored)) > 0) {
        ZSTD_inBuffer in = {.src = stored, .size = (size_t)count};
        while (in.pos < in.size) {
            ZSTD_outBuffer out = {.dst = text, .size = sizeof text};
            pending = ZSTD_decompressStream(zstd, &out, &in);
            if (ZSTD_isError(pending))
                return diag_fail(reader->diag, PAWL_E_CORRUPT, "%s", ZSTD_getErrorName(pending));
            TRY(text_read(reader, text, text + out.pos));
        }
    }

    if (count < 0)
        return diag_fail(reader->diag, PAWL_E_IO, "%s", strerror(errno));
    return pending == 0 ? line_end(reader)
                        : diag_fail(reader->diag, PAWL_E_CORRUPT, "the file is truncated");
}

enum pawl_error lines_read(int fd, enum pawl_error (*visit)(void *user, struct bytes text),
                           void *user, struct pawl_diag *diag)
{
    struct reader reader = {visit, user, {.limit = LINE_BYTES_MAX}, diag};
    ZSTD_DCtx *zstd = ZSTD_createDCtx();
    memory_require(zstd != NULL);

    const enum pawl_error error = frames_read(&reader, fd, zstd);
    ZSTD_freeDCtx(zstd);
    buffer_done(&reader.line);
    return error;
}

enum pawl_error line_parse(struct bytes text, struct buffer *value, struct bytes *workflow_out,
                           struct pawl_diag *diag)
{
    const struct value_limits limits = {LINE_BYTES_MAX, VALUE_STACK_MAX, UINT32_MAX};
    buffer_reset(value);
    TRY(json_read_large(text, &limits, false, value, diag));

    *workflow_out = value_member(buffer_bytes(value), "workflow");
    if (workflow_out->size == 0 ||
        value_kind_of(value_member(buffer_bytes(value), "events")) != VALUE_ARRAY)
        return diag_fail(diag, PAWL_E_CORRUPT, "a line is not an archived run");
    return PAWL_OK;
}
