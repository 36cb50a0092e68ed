#include "programs/connect/http/body.h"

#include "programs/common/formats/charset.h"
#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/binary.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/embedded.h"
#include "programs/connect/http/style.h"
#include "programs/connect/stream/stream.h"
#include "proto/base/array.h"
#include "proto/large/lift.h"
#include "proto/text/file_id.h"
#include "proto/text/json.h"

static enum pawl_error form_reject(struct call *call)
{
    return call_refuse(call, "configuration",
                       "the body of a form must be a map of texts and numbers");
}

static bool has_style(struct bytes options)
{
    return value_map_part(options, KEY("style")).size > 0 ||
           value_map_part(options, KEY("explode")).size > 0 ||
           value_map_part(options, KEY("allowReserved")).size > 0;
}

/* Returns a cursor over the values that a field without a style is sent as: the elements of an
 * array, or the value itself. */
static struct value_cursor occurrences_of(struct bytes value, struct bytes options)
{
    const bool is_json = content_is_json(value_map_string(options, KEY("contentType")));
    return value_kind_of(value) == VALUE_ARRAY && !is_json ? elements_of(value)
                                                           : value_cursor_of(value);
}

static enum pawl_error occurrence_encode(struct call *call, struct bytes name, struct bytes value,
                                         struct bytes options, struct bytes *text_out)
{
    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    const struct bytes type = value_map_string(options, KEY("contentType"));
    if (is_structured(value) && !content_takes_json(type))
        return call_refuse(call, "configuration",
                           "cannot encode the field '%s' as %s; pass it as a string",
                           call_quote(call, name), call_quote(call, type));
    value_text_append(value, &text);
    *text_out = arena_take(&call->arena, &text);
    return text_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error style_reject(struct call *call, struct bytes name)
{
    return call_refuse(call, "configuration",
                       "the style of the field '%s' is unsupported or cannot represent its value",
                       call_quote(call, name));
}

/* Rejects a marked value with a member that would be ignored. */
static enum pawl_error marked_check(struct call *call, struct bytes value, bool is_part)
{
    struct value_cursor members = members_of(value);
    struct bytes name, member;
    while (member_next(&members, &name, &member)) {
        const bool is_label =
            bytes_equal(name, KEY("filename")) || bytes_equal(name, KEY("contentType"));
        if (!bytes_equal(name, KEY(BINARY_KEY)) &&
            !(is_part && is_label && value_kind_of(member) == VALUE_STRING))
            return call_refuse(call, "configuration",
                               "cannot use '%s' beside '" BINARY_KEY "'; only a multipart field "
                               "can have more members, the strings 'filename' and 'contentType'",
                               call_quote(call, name));
    }
    return PAWL_OK;
}

/* ---- application/x-www-form-urlencoded ---- */

static enum pawl_error form_append(struct call *call, struct bytes form, struct bytes fields,
                                   struct buffer *out)
{
    struct value_cursor members = members_of(form);
    struct bytes name, value, occurrence, text = {0};
    while (member_next(&members, &name, &value)) {
        const struct bytes options = value_map_part(fields, name);
        if (value_kind_of(value) != VALUE_NULL && has_style(options)) {
            if (!style_append(IN_QUERY, options, name, value, out))
                return style_reject(call, name);
            continue;
        }
        struct value_cursor occurrences = occurrences_of(value, options);
        while (element_next(&occurrences, &occurrence)) {
            if (value_kind_of(occurrence) == VALUE_NULL)
                continue;
            if (is_structured(occurrence) && fields.size == 0) /* only OpenAPI defines this */
                return form_reject(call);
            TRY(occurrence_encode(call, name, occurrence, options, &text));
            url_pair_append(name, text, out);
        }
    }
    return PAWL_OK;
}

/* Percent-encoding applies to the bytes of the charset, so each run of escapes is converted. */
static bool form_convert(struct bytes form, struct bytes charset, struct buffer *out)
{
    struct buffer plain = {0}, converted = {0};
    bool is_converted = true;
    for (size_t at = 0, end; is_converted && at < form.size; at = end) {
        for (end = at; end < form.size && form.data[end] == '%';)
            end += 3;
        if (end == at) {
            buffer_append(out, form.data + end++, 1);
            continue;
        }
        buffer_reset(&plain);
        buffer_reset(&converted);
        url_unescape(bytes_of(form.data + at, end - at), &plain);
        is_converted = charset_encode(buffer_bytes(&plain), charset, &converted);
        url_escape(buffer_bytes(&converted), out);
        out->is_failed |= plain.is_failed || converted.is_failed;
    }
    buffer_done(&plain);
    buffer_done(&converted);
    return is_converted;
}

/* ---- multipart/form-data ---- */

/* A service's own data can have a member named $file too. */
static bool is_reference(struct bytes value)
{
    struct bytes space, id;
    return file_path_split(value_map_string(value, KEY(FILE_MEMBER)), &space, &id);
}

static enum pawl_error part_add(struct call *call, struct request *request, struct bytes name,
                                struct bytes value, struct bytes options)
{
    struct bytes type = value_map_string(options, KEY("contentType"));
    struct bytes filename = name;
    const bool is_marked = binary_is_marked(value);
    struct part part = {.name = arena_string(&call->arena, name),
                        .is_file = is_marked || value_map_is_true(options, KEY("isFile"))};
    if (is_reference(value) && !content_is_json(type))
        return call_refuse(call, "configuration",
                           "the field '%s' is a file reference; move it to 'files' to send the "
                           "file; no request was sent",
                           call_quote(call, name));
    if (is_marked) {
        TRY(marked_check(call, value, true));
        if (value_map_string(value, KEY("filename")).size > 0)
            filename = value_map_string(value, KEY("filename"));
        if (value_map_string(value, KEY("contentType")).size > 0)
            type = value_map_string(value, KEY("contentType"));
    }
    TRY(binary_unpack(call, value, is_marked ? type : KEY(""), &part.data));
    if (part.data.data == NULL)
        TRY(occurrence_encode(call, name, value, options, &part.data));
    if (!is_one_line(name) || !is_one_line(filename) || !is_one_line(type))
        return call_refuse(call, "configuration",
                           "the name or the media type of the field '%s' has a control character",
                           call_quote(call, name));
    /* A list or a range of media types does not say which one this content has. */
    if (type.size == 0 || memchr(type.data, ',', type.size) != NULL || content_is_range(type))
        type = is_structured(value) && !is_marked ? KEY("application/json")
               : part.is_file                     ? KEY("application/octet-stream")
                                                  : KEY("");
    part.type = arena_string(&call->arena, type);
    part.filename = arena_string(&call->arena, filename);
    if (part.name == NULL || part.type == NULL || part.filename == NULL ||
        !ARENA_RESERVE(&call->arena, &request->parts, &request->part_capacity,
                       request->part_count + 1))
        return PAWL_E_NO_MEMORY;
    request->parts[request->part_count++] = part;
    return PAWL_OK;
}

/* Returns an array as one string value, joined by the delimiter of its style. */
static enum pawl_error array_join(struct call *call, struct bytes name, struct bytes options,
                                  struct bytes *value)
{
    struct buffer text = {0}, joined = {0};
    const bool is_form = bytes_equal(value_map_string(options, KEY("style")), KEY("form"));
    const bool is_joined =
        style_append(IN_HEADER, is_form ? value_empty_map : options, name, *value, &text);
    pack_string(&joined, buffer_bytes(&text));
    joined.is_failed |= text.is_failed;
    buffer_done(&text);
    *value = arena_take(&call->arena, &joined);
    if (!is_joined)
        return style_reject(call, name);
    return value->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static struct bytes unescaped(struct call *call, const char *text, size_t size)
{
    struct buffer plain = {0};
    url_unescape(bytes_of(text, size), &plain);
    return arena_take(&call->arena, &plain);
}

/* Adds a part for each pair that the field has in a URL-encoded form, such as a[b]=1. */
static enum pawl_error deep_parts_add(struct call *call, struct request *request, struct bytes name,
                                      struct bytes value, struct bytes options)
{
    struct buffer form = {0};
    (void)style_append(IN_QUERY, options, name, value, &form);
    const char *pair = (const char *)arena_take(&call->arena, &form).data;
    if (pair == NULL)
        return PAWL_E_NO_MEMORY;

    while (*pair != '\0') {
        const size_t size = strcspn(pair, "&"), name_size = strcspn(pair, "=");
        const struct bytes key = unescaped(call, pair, name_size);
        const struct bytes text = unescaped(call, pair + name_size + 1, size - name_size - 1);
        struct buffer packed = {0};
        pack_string(&packed, text);
        const struct bytes string = arena_take(&call->arena, &packed);
        if (key.data == NULL || text.data == NULL || string.data == NULL)
            return PAWL_E_NO_MEMORY;

        TRY(part_add(call, request, key, string, value_empty_map));
        pair += size + (pair[size] == '&');
    }
    return PAWL_OK;
}

static enum pawl_error multipart_set(struct call *call, struct request *request, struct bytes form,
                                     struct bytes fields)
{
    struct value_cursor members = members_of(form);
    struct bytes name, value, occurrence;
    while (member_next(&members, &name, &value)) {
        const struct bytes options = value_map_part(fields, name);
        bool explodes = true;
        if (is_structured(value) && !binary_is_marked(value) &&
            bytes_equal(value_map_string(options, KEY("style")), KEY("deepObject"))) {
            TRY(deep_parts_add(call, request, name, value, options));
            continue;
        }
        if (value_kind_of(value) == VALUE_MAP && !binary_is_marked(value) && has_style(options))
            return style_reject(call, name);
        if (value_kind_of(value) == VALUE_ARRAY &&
            value_boolean(value_map_part(options, KEY("explode")), &explodes) && !explodes)
            TRY(array_join(call, name, options, &value));
        struct value_cursor occurrences = occurrences_of(value, options);
        while (element_next(&occurrences, &occurrence))
            if (value_kind_of(occurrence) != VALUE_NULL)
                TRY(part_add(call, request, name, occurrence, options));
    }
    if (request->part_count == 0)
        return call_refuse(call, "configuration", "a multipart body needs at least one field");
    return PAWL_OK;
}

/* ---- any body ---- */

/* Appends the body in UTF-8. A string is taken as already encoded in the media type. */
static enum pawl_error text_append(struct call *call, struct bytes value, struct bytes type,
                                   struct bytes fields, struct buffer *out)
{
    if (value_kind_of(value) != VALUE_STRING && content_is(type, CONTENT_FORM))
        return value_kind_of(value) == VALUE_MAP ? form_append(call, value, fields, out)
                                                 : form_reject(call);
    if (is_structured(value) && !content_takes_json(type))
        return call_refuse(call, "configuration",
                           "cannot encode a map or an array as %s; pass the body as a string",
                           call_quote(call, type));
    value_text_append(value, out);
    return PAWL_OK;
}

static enum pawl_error charset_apply(struct call *call, struct bytes type, bool is_form,
                                     struct bytes *body)
{
    struct buffer converted = {0};
    const struct bytes charset = charset_of_type(type);
    if (charset.size == 0 || charset_is_utf8(charset))
        return PAWL_OK;
    const bool is_converted = is_form ? form_convert(*body, charset, &converted)
                                      : charset_encode(*body, charset, &converted);
    *body = arena_take(&call->arena, &converted);
    if (!is_converted)
        return call_refuse(call, "configuration",
                           "cannot encode the body in the charset '%s'; use charset=utf-8",
                           call_quote(call, charset));
    return body->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error files_embed(struct call *call, struct request *request, struct bytes value,
                                   struct bytes type)
{
    const struct bytes charset = charset_of_type(type);

    if (!is_structured(value) || binary_is_marked(value) || !content_takes_json(type) ||
        content_is(type, CONTENT_FORM) || (charset.size > 0 && !charset_is_utf8(charset)))
        return call_refuse(call, "configuration",
                           "'embedFiles' needs a map or a list that is sent as JSON in UTF-8; no "
                           "request was sent; otherwise use 'file' or 'files'");
    return embedded_body_set(call, request, value);
}

enum pawl_error body_set(struct call *call, struct request *request, struct bytes value,
                         struct bytes fields)
{
    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    const bool is_string = value_kind_of(value) == VALUE_STRING;
    bool is_marked = binary_is_marked(value);
    if (strcmp(request->method, "HEAD") == 0)
        return call_refuse(call, "configuration", "a HEAD request cannot have a body");
    /* A service would accept the reference in place of the file, and the run would not notice. */
    const struct header *given = request_find_header(request, "content-type");
    if (is_reference(value) && (given == NULL || !content_is_json(bytes_string(given->value))))
        return call_refuse(call, "configuration",
                           "the body is a file reference; pass it as 'file' to send the file, or "
                           "set a JSON Content-Type to send the reference; no request was sent");
    TRY(request_header(call, request, KEY("Content-Type"),
                       is_string   ? KEY("text/plain; charset=utf-8")
                       : is_marked ? KEY("application/octet-stream")
                                   : KEY("application/json"),
                       false));
    const char *const header = request_find_header(request, "content-type")->value;
    const struct bytes type = bytes_of(header, strlen(header));
    request->has_body = true;
    if (request->embeds_files)
        return files_embed(call, request, value, type);
    TRY(embedded_absence_check(call, value));

    /* JSON and forms can carry the mark as data, and an OpenAPI document can ask for base64. */
    is_marked = is_marked && !content_is_json(type) && !content_is(type, CONTENT_FORM);
    if (is_marked)
        TRY(marked_check(call, value, false));
    if (is_marked || (is_string && fields.size == 0 &&
                      request_find_header(request, "content-transfer-encoding") == NULL))
        TRY(binary_unpack(call, value, type, &request->body));
    if (request->body.data != NULL)
        return PAWL_OK;
    if (content_is(type, CONTENT_MULTIPART) && value_kind_of(value) == VALUE_MAP)
        return multipart_set(call, request, value, fields);
    if (content_is(type, CONTENT_MULTIPART) && strstr(header, "boundary=") == NULL)
        return form_reject(call); /* only a string with its own boundary is sent as it is */
    const enum pawl_error error = text_append(call, value, type, fields, &text);
    request->body = arena_take(&call->arena, &text);
    TRY(error);
    if (request->body.data == NULL)
        return PAWL_E_NO_MEMORY;
    return charset_apply(call, type, !is_string && content_is(type, CONTENT_FORM), &request->body);
}

/* ---- files ---- */

static enum pawl_error file_attach(struct call *call, struct request *request, struct bytes value)
{
    const struct upload *upload;
    TRY(upload_read(call, value, "'file'", &upload));
    TRY(upload_check_for_service(call, upload));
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
        TRY(upload_check_for_service(call, uploads.at[i]));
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

enum pawl_error body_attach_files(struct call *call, struct request *request)
{
    const struct bytes file = value_map_part(call->arguments, KEY("file"));
    const struct bytes files = value_map_part(call->arguments, KEY("files"));
    const bool has_body = value_kind_of(value_map_part(call->arguments, KEY("body"))) != VALUE_NULL;
    request->embeds_files = value_map_is_true(call->arguments, KEY("embedFiles"));

    if (file.size > 0 && (files.size > 0 || has_body))
        return call_refuse(call, "configuration",
                           "'file' is the whole body; for a form, use 'files' and 'body'");
    if (file.size > 0)
        return file_attach(call, request, file);
    return files.size > 0 ? form_attach(call, request, files) : PAWL_OK;
}
