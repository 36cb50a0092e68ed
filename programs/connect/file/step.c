#include "programs/connect/file/step.h"

#include "programs/common/formats/charset.h"
#include "programs/common/resources/document.h"
#include "programs/common/results/row_writer.h"
#include "programs/common/rules/numbers.h"
#include "programs/connect/call/result.h"
#include "programs/connect/call/values.h"
#include "programs/connect/file/join.h"
#include "programs/connect/file/pages.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/stream/stored_list.h"

enum {
    ROWS_DEFAULT = 1000,
    UNLOCKED_BYTES_MAX = 10 << 20,
    DOCUMENT_BYTES_MAX = 60 << 20,
    DOCUMENT_MILLION_NODES_MAX = 4,
};

static bool is_given(const struct call *call, const char *name)
{
    return value_kind_of(value_member(call->arguments, name)) != VALUE_NULL;
}

static bool format_is(const struct call *call, const char *name)
{
    return bytes_equal(value_map_string(call->arguments, KEY("format")), bytes_string(name));
}

/* ---- pawl.file.rows ---- */

static enum pawl_error encoding_read(struct call *call, struct page_request *request)
{
    const struct bytes name = value_map_string(call->arguments, KEY("encoding"));
    if (!is_given(call, "encoding"))
        return PAWL_OK;
    if (name.size >= ENCODING_BYTES || !charset_is_known(name))
        return call_refuse(call, "configuration",
                           "unknown encoding '%s'; use a name such as utf-8, windows-1250 or cp932",
                           call_quote(call, name));

    request->encoding = arena_string(&call->arena, name);
    return request->encoding != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error options_read(struct call *call, struct page_request *request)
{
    const struct bytes header = value_member(call->arguments, "header");
    struct pawl_diag diag = {0};
    int64_t limit = ROWS_DEFAULT;
    bool has_header = true;

    if (is_given(call, "limit") &&
        (!value_integer(value_member(call->arguments, "limit"), &limit) || limit < 1 ||
         limit > PAGE_ROWS_MAX))
        return call_refuse(call, "configuration", "'limit' must be a number from 1 to %d",
                           PAGE_ROWS_MAX);
    request->rows_max = (uint32_t)limit;
    request->takes_short_rows = value_map_is_true(call->arguments, KEY("shortRows"));

    request->wishes.first_column = value_map_string(call->arguments, KEY("header"));
    if (value_boolean(header, &has_header))
        request->wishes.header = has_header ? HEADER_UNKNOWN : HEADER_NONE;
    else if (is_given(call, "header") && request->wishes.first_column.size == 0 &&
             (!value_integer(header, &request->wishes.header) || request->wishes.header < 1))
        return call_refuse(call, "configuration",
                           "'header' must be the name of the first column, the number of a "
                           "line from 1, or false");

    if (csv_delimiter_read(value_member(call->arguments, "delimiter"), &request->wishes.delimiter,
                           &diag) != PAWL_OK)
        return call_refuse(call, "configuration", "%s", diag.text);
    return encoding_read(call, request);
}

enum pawl_error file_rows_run(struct call *call, struct buffer *output)
{
    const struct upload *upload;
    struct page_request request = {.after = value_member(call->arguments, "after")};
    TRY(options_read(call, &request));
    TRY(upload_read(call, value_member(call->arguments, "file"), "'file'", &upload));
    return pages_next(call, upload, request, output);
}

/* ---- pawl.file.read ---- */

static enum pawl_error json_file_read(struct bytes text, struct buffer *output,
                                      struct pawl_diag *diag)
{
    struct pawl_diag cause = {0};
    if (text.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "it is empty");

    const enum pawl_error error = numbers_json_read(text, &response_limits, output, NULL, &cause);
    return error == PAWL_OK ? PAWL_OK
                            : diag_fail(diag, error, "line %d, column %d: %s", cause.line,
                                        cause.column, cause.text);
}

static enum pawl_error text_parse(const struct call *call, struct bytes text, struct buffer *output,
                                  struct pawl_diag *diag)
{
    const struct xml_options options = {.is_utf8 = true,
                                        .has_local_names =
                                            value_map_is_true(call->arguments, KEY("localNames")),
                                        .million_nodes_max = DOCUMENT_MILLION_NODES_MAX};

    if (format_is(call, "xml"))
        return xml_read_with(text, options, output, diag);
    if (format_is(call, "json"))
        return json_file_read(text, output, diag);

    pack_string(output, text);
    return PAWL_OK;
}

static enum pawl_error document_parse(const struct call *call, struct bytes content,
                                      struct bytes type, struct buffer *output,
                                      struct pawl_diag *diag)
{
    if (format_is(call, "base64")) {
        content_raw(content, output);
        return PAWL_OK;
    }

    struct buffer text = {};
    struct pawl_diag cause = {};
    enum pawl_error error = PAWL_E_NO_MEMORY;
    if (!content_decode(content, type, &text, &cause))
        error = diag_fail(diag, PAWL_E_INVALID,
                          "%s; if it is text, name its encoding in the file's 'type', as in "
                          "text/plain; charset=windows-1252",
                          cause.text);
    else if (!text.is_failed)
        error = text_parse(call, buffer_bytes(&text), output, diag);
    buffer_done(&text);
    return error;
}

static enum pawl_error document_load(struct call *call, const struct upload *upload,
                                     struct buffer *output)
{
    struct pawl_diag diag = {0};
    struct buffer content = {0};
    enum pawl_error error = upload_append(call, upload, &content);
    if (error == PAWL_OK) {
        result_privacy_begin(call);
        error = document_parse(call, buffer_bytes(&content), bytes_string(upload->file.type),
                               output, &diag);
    }
    buffer_done(&content);

    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        return call_refuse(call, "validation", "cannot read %s: %s", upload->file.name, diag.text);
    TRY(error);
    TRY(stored_list_extract(call, output));
    return result_fit(call, output); /* while a large document still has its lock */
}

enum pawl_error file_read_run(struct call *call, struct buffer *output)
{
    const struct upload *upload;
    if (value_map_is_true(call->arguments, KEY("localNames")) && !format_is(call, "xml"))
        return call_refuse(call, "configuration", "'localNames' needs 'format: xml'");
    if (is_given(call, "store") && !format_is(call, "xml") && !format_is(call, "json"))
        return call_refuse(call, "configuration", "'store' needs the 'format' xml or json");
    TRY(stored_list_check(call));

    TRY(upload_read(call, value_member(call->arguments, "file"), "'file'", &upload));
    if (upload->file.size > DOCUMENT_BYTES_MAX)
        return call_refuse(call, "validation",
                           "%s is larger than %d MiB; read it with pawl.file.rows or a script",
                           upload->file.name, DOCUMENT_BYTES_MAX >> 20);
    if (!call_await_memory(call, upload->file.size))
        return PAWL_E_CANCELLED;
    if (upload->file.size <= UNLOCKED_BYTES_MAX)
        return document_load(call, upload, output);

    struct kept_lock lock;
    TRY(kept_lock(call, KEY("large document"), &lock)); /* one at a time, to bound memory */
    const enum pawl_error error = document_load(call, upload, output);
    kept_unlock(call->connector, &lock);
    return error;
}

/* ---- pawl.file.write ---- */

enum pawl_error file_write_run(struct call *call, struct buffer *output)
{
    const struct upload *upload;
    struct file_reference reference;
    struct pawl_diag diag = {0};
    if (value_member(call->arguments, "from").size > 0)
        return join_run(call, output);

    TRY(upload_read(call, call->arguments, "'with'", &upload));
    if (upload->is_stored) {
        file_reference_pack(&upload->file, output);
        return PAWL_OK;
    }

    const enum pawl_error error = file_store_put(
        call->connector->store, upload_space(call), upload->content,
        bytes_string(upload->file.name), bytes_string(upload->file.type), &reference, &diag);
    if (error == PAWL_OK)
        file_reference_pack(&reference, output);
    return store_check(call, error, &diag);
}
