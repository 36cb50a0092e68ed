#include "programs/connect/file/step.h"

#include <strings.h>

#include "programs/common/resources/document.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/charset.h"
#include "programs/connect/http/content.h"
#include "programs/connect/stream/csv_write.h"
#include "programs/connect/stream/upload.h"
#include "programs/connect/table/page.h"

enum { ROWS_DEFAULT = 1000, ROWS_MAX = 10000 };

static bool is_given(const struct call *call, const char *name)
{
    return value_kind_of(member_of(call->arguments, name)) != VALUE_NULL;
}

static bool format_is(const struct call *call, const char *name)
{
    return bytes_equal(value_map_string(call->arguments, KEY("format")), bytes_string(name));
}

static enum pawl_error unreadable_reject(struct call *call, const struct upload *upload,
                                         const struct pawl_diag *diag)
{
    return call_refuse(call, "validation", "cannot read %s: %s", upload->file.name, diag->text);
}

/* ---- pawl.file.rows ---- */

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

static bool has_suffix(const char *text, const char *suffix)
{
    return strlen(text) >= strlen(suffix) &&
           strcasecmp(text + strlen(text) - strlen(suffix), suffix) == 0;
}

static bool is_json_lines(const struct call *call, const struct file_reference *file)
{
    if (is_given(call, "format"))
        return format_is(call, "jsonl");
    return has_suffix(file->name, ".jsonl") || has_suffix(file->name, ".ndjson") ||
           strstr(file->type, "ndjson") != NULL || strstr(file->type, "jsonl") != NULL;
}

static bool is_encoding(struct bytes name)
{
    struct buffer unused = {0};
    const bool is_known =
        name.size < ENCODING_BYTES && charset_decode(BYTES_LITERAL(""), name, &unused);
    buffer_done(&unused);
    return is_known;
}

/* Servers label any text as UTF-8, ASCII or Latin-1, so only another label says something. */
static const char *fallback_of(struct call *call, const struct file_reference *file)
{
    const struct bytes charset = charset_of_type(bytes_string(file->type));
    const char *name = is_encoding(charset) ? arena_string(&call->arena, charset) : NULL;

    for (const char *const *vague = NAMES("utf-8", "utf8", "us-ascii", "iso-8859-1", "latin1");
         name != NULL && *vague != NULL; vague++)
        if (strcasecmp(name, *vague) == 0)
            return NULL;
    return name;
}

static enum pawl_error encoding_read(struct call *call, struct page_request *request)
{
    const struct bytes name = value_map_string(call->arguments, KEY("encoding"));
    if (!is_given(call, "encoding"))
        return PAWL_OK;
    if (!is_encoding(name))
        return call_refuse(call, "configuration",
                           "unknown encoding '%s'; use a name such as utf-8, windows-1250 or cp932",
                           call_quote(call, name));

    request->encoding = arena_string(&call->arena, name);
    return request->encoding != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error options_read(struct call *call, struct page_request *request)
{
    const struct bytes header = member_of(call->arguments, "header");
    struct pawl_diag diag = {0};
    int64_t limit = ROWS_DEFAULT;
    bool has_header = true;

    if (is_given(call, "limit") && (!value_integer(member_of(call->arguments, "limit"), &limit) ||
                                    limit < 1 || limit > ROWS_MAX))
        return call_refuse(call, "configuration", "'limit' must be a number from 1 to %d",
                           ROWS_MAX);
    request->rows_max = (uint32_t)limit;

    request->wishes.first_column = value_map_string(call->arguments, KEY("header"));
    if (value_boolean(header, &has_header))
        request->wishes.header = has_header ? HEADER_UNKNOWN : HEADER_NONE;
    else if (is_given(call, "header") && request->wishes.first_column.size == 0 &&
             (!value_integer(header, &request->wishes.header) || request->wishes.header < 1))
        return call_refuse(call, "configuration",
                           "'header' must be the name of the first column, the number of a "
                           "line from 1, or false");

    if (csv_delimiter_read(member_of(call->arguments, "delimiter"), &request->wishes.delimiter,
                           &diag) != PAWL_OK)
        return call_refuse(call, "configuration", "%s", diag.text);
    return encoding_read(call, request);
}

enum pawl_error file_rows_run(struct call *call, struct buffer *output)
{
    struct pawl_diag diag = {0};
    struct source source = {.call = call};
    struct page_request request = {.source = {source_read, &source},
                                   .after = member_of(call->arguments, "after")};
    TRY(options_read(call, &request));
    TRY(upload_read(call, member_of(call->arguments, "file"), "'file'", &source.upload));

    const struct file_reference *file = &source.upload->file;
    request.file_id = bytes_string(file->id);
    request.is_json_lines = is_json_lines(call, file);
    request.fallback = fallback_of(call, file);
    const enum pawl_error error = page_read(&request, output, &diag);
    file_reader_close(source.reader);

    return error == PAWL_E_INVALID ? unreadable_reject(call, source.upload, &diag)
                                   : store_check(call, error, &diag);
}

/* ---- pawl.file.read ---- */

static enum pawl_error text_read(struct bytes content, struct bytes type, struct buffer *output,
                                 struct pawl_diag *diag)
{
    struct buffer text = {0};
    const bool is_decoded = content_decode(content, type, true, &text);
    pack_string(output, buffer_bytes(&text));
    output->is_failed |= text.is_failed;
    buffer_done(&text);

    if (is_decoded)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "it is not UTF-8; if it is text, name its encoding in the file's 'type', as "
                     "in text/plain; charset=windows-1252");
}

static enum pawl_error json_file_read(struct bytes content, struct buffer *output,
                                      struct pawl_diag *diag)
{
    struct pawl_diag cause = {0};
    if (content.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "it is empty");

    const enum pawl_error error =
        content_read_exact(content, KEY("application/json"), output, &cause);
    return error == PAWL_OK ? PAWL_OK
                            : diag_fail(diag, error, "line %d, column %d: %s", cause.line,
                                        cause.column, cause.text);
}

enum pawl_error file_read_run(struct call *call, struct buffer *output)
{
    const struct upload *upload;
    struct pawl_diag diag = {0};
    struct bytes content;
    TRY(upload_read(call, member_of(call->arguments, "file"), "'file'", &upload));
    if (upload->file.size > RESPONSE_BYTES_MAX)
        return call_refuse(call, "validation",
                           "%s is too large for a value; read it with pawl.file.rows or a script",
                           upload->file.name);
    TRY(upload_load(call, upload, &content));

    const struct bytes type = bytes_string(upload->file.type);
    enum pawl_error error = format_is(call, "xml") ? content_read_xml(content, type, output, &diag)
                            : format_is(call, "json") ? json_file_read(content, output, &diag)
                                                      : text_read(content, type, output, &diag);
    if (error == PAWL_OK && !output->is_failed)
        error = value_check(buffer_bytes(output), NULL, &diag);
    return error == PAWL_E_INVALID || error == PAWL_E_LIMIT ? unreadable_reject(call, upload, &diag)
                                                            : error;
}

/* ---- pawl.file.write ---- */

enum pawl_error file_write_run(struct call *call, struct buffer *output)
{
    const struct upload *upload;
    struct file_reference reference;
    struct pawl_diag diag = {0};
    TRY(upload_read(call, call->arguments, "'with'", &upload));

    const enum pawl_error error = file_store_put(
        call->connector->store, upload_space(call), upload->content,
        bytes_string(upload->file.name), bytes_string(upload->file.type), &reference, &diag);
    if (error == PAWL_OK)
        file_reference_pack(&reference, output);
    return store_check(call, error, &diag);
}
