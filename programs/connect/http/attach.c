#include "programs/connect/http/attach.h"

#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"
#include "programs/connect/upload/stream.h"
#include "proto/base/array.h"

static enum pawl_error body_attach(struct call *call, struct request *request, struct bytes value)
{
    const struct upload *upload;
    TRY(upload_read(call, value, "'file'", &upload));
    TRY(request_header(call, request, KEY("Content-Type"), bytes_string(upload->file.type), false));

    request->has_body = true;
    if (!upload->is_stored) {
        request->body = upload->content;
        return PAWL_OK;
    }
    request->stream = stream_new(call);
    request->stream_sha256 = upload->file.sha256;
    return stream_add_file(request->stream, upload, CODING_NONE);
}

static enum pawl_error field_attach(struct call *call, struct request *request, struct bytes name,
                                    struct bytes value)
{
    struct uploads uploads;
    if (!is_one_line(name))
        return call_refuse(call, "configuration", "a name in 'files' has a control character");
    TRY(uploads_read(call, value, "each field of 'files'", &uploads));

    for (size_t i = 0; i < uploads.count; i++) {
        const struct part part = {.name = arena_string(&call->arena, name),
                                  .type = uploads.at[i]->file.type,
                                  .stream = stream_new(call),
                                  .is_file = true,
                                  .filename = uploads.at[i]->file.name};
        TRY(stream_add_file(part.stream, uploads.at[i], CODING_NONE));
        if (part.name == NULL || !ARENA_RESERVE(&call->arena, &request->parts,
                                                &request->part_capacity, request->part_count + 1))
            return PAWL_E_NO_MEMORY;
        request->parts[request->part_count++] = part;
    }
    return PAWL_OK;
}

static enum pawl_error form_attach(struct call *call, struct request *request, struct bytes fields)
{
    const struct bytes body = value_map_part(call->arguments, KEY("body"));
    struct bytes name, value;
    if (value_kind_of(fields) != VALUE_MAP ||
        (value_kind_of(body) != VALUE_MAP && value_kind_of(body) != VALUE_NULL))
        return call_refuse(call, "configuration",
                           "'files' must map the fields of a form to files, and 'body' its other "
                           "fields to values");

    TRY(request_header(call, request, KEY("Content-Type"), KEY(CONTENT_MULTIPART), false));
    if (!content_is(bytes_string(request_find_header(request, "content-type")->value),
                    CONTENT_MULTIPART))
        return call_refuse(call, "configuration",
                           "'files' needs the Content-Type " CONTENT_MULTIPART "; remove the "
                           "header, or set it in this step");

    for (struct value_cursor rest = members_of(fields); member_next(&rest, &name, &value);)
        TRY(field_attach(call, request, name, value));
    request->has_body = request->part_count > 0;
    return PAWL_OK;
}

enum pawl_error attach_files(struct call *call, struct request *request)
{
    const struct bytes file = value_map_part(call->arguments, KEY("file"));
    const struct bytes files = value_map_part(call->arguments, KEY("files"));
    const bool has_body = value_kind_of(value_map_part(call->arguments, KEY("body"))) != VALUE_NULL;

    if (file.size > 0 && (files.size > 0 || has_body))
        return call_refuse(call, "configuration",
                           "'file' is the whole body; for a form, use 'files' and 'body'");
    if (file.size > 0)
        return body_attach(call, request, file);
    return files.size > 0 ? form_attach(call, request, files) : PAWL_OK;
}
