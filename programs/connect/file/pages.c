#include "programs/connect/file/pages.h"

#include <assert.h>

#include "programs/common/results/row_writer.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"

struct source {
    struct call *call;
    const struct upload *upload;
    struct file_reader *reader; /* NULL until the first read */
    uint64_t offset;            /* of the reader */
};

/* The first page reads its first rows several times. A reader verifies the file only if it reads
 * every byte from the start, so it reads up to `offset`, into `scratch`, instead of jumping. */
static enum pawl_error source_move(struct source *source, uint64_t offset, void *scratch,
                                   size_t capacity, struct pawl_diag *diag)
{
    if (offset < source->offset) {
        file_reader_seek(source->reader, 0);
        source->offset = 0;
    }

    for (size_t count = 1; source->offset < offset && count > 0; source->offset += count) {
        const uint64_t left = offset - source->offset;
        TRY(file_reader_read(source->reader, scratch, left < capacity ? left : capacity, &count,
                             diag));
    }
    return PAWL_OK;
}

static enum pawl_error source_read(void *user, uint64_t offset, void *data, size_t capacity,
                                   size_t *size_out, struct pawl_diag *diag)
{
    struct source *source = user;
    const struct upload *upload = source->upload;
    *size_out = 0;
    if (call_is_cancelled(source->call))
        return PAWL_E_CANCELLED;
    if (offset >= upload->file.size)
        return PAWL_OK;

    if (!upload->is_stored) {
        *size_out = upload->file.size - offset < capacity ? upload->file.size - offset : capacity;
        memcpy(data, upload->content.data + offset, *size_out);
        return PAWL_OK;
    }

    if (source->reader == NULL)
        TRY(file_reader_open(source->call->connector->store, upload_space(source->call),
                             &upload->file, offset, &source->reader, diag));
    else
        TRY(source_move(source, offset, data, capacity, diag));
    TRY(file_reader_read(source->reader, data, capacity, size_out, diag));
    source->offset = offset + *size_out;
    return PAWL_OK;
}

static bool is_json_lines(const struct call *call, const struct file_reference *file)
{
    const struct bytes format = value_map_string(call->arguments, KEY("format"));

    if (format.size > 0)
        return bytes_equal(format, KEY("jsonl"));
    return name_is_json_lines(bytes_string(file->name)) || strstr(file->type, "ndjson") != NULL ||
           strstr(file->type, "jsonl") != NULL;
}

enum pawl_error pages_next(struct call *call, const struct upload *upload,
                           struct page_request request, struct buffer *out)
{
    assert(upload != NULL);

    const struct file_reference *file = &upload->file;
    struct pawl_diag diag = {0}, doubt = {0};
    struct source source = {.call = call, .upload = upload};
    request.source = (struct byte_source){source_read, &source};
    request.file_id = bytes_string(file->id);
    request.is_json_lines = is_json_lines(call, file);
    request.media_type = bytes_string(file->type);
    request.doubt = &doubt;

    const enum pawl_error error = page_read(&request, out, &diag);
    file_reader_close(source.reader);
    if (error == PAWL_E_INVALID)
        return call_refuse(call, "validation", "cannot read %s: %s", file->name, diag.text);
    TRY(store_check(call, error, &diag));

    if (doubt.text[0] != '\0')
        TRY(call_doubt(call, DOUBT_UNCERTAIN_HEADER, bytes_string(doubt.text)));
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
