#include "programs/connect/model/attachment.h"

#include <assert.h>
#include <sodium.h>
#include <strings.h>

#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"
#include "proto/base/array.h"
#include "proto/value/counted.h"

enum { FILES_BYTES_MAX = 20 << 20, TEXT_FILES_BYTES_MAX = 2 << 20, MARK_BYTES = 16 };

struct model_files {
    char mark[2 * MARK_BYTES + 1]; /* random, so that no message can contain it */
    struct uploads encoded;        /* in the order of their marks */
    uint64_t text_bytes;
};

static void text_append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static void text_part_pack(struct bytes text, struct buffer *out)
{
    pack_map(out, 2);
    pack_pair_string(out, "type", KEY("text"));
    pack_pair_string(out, "text", text);
}

/* Providers accept only PDF documents as files. */
static bool is_text(const struct file_reference *file)
{
    const struct bytes type = bytes_of(file->type, strlen(file->type));
    return strncasecmp(file->type, "text/", strlen("text/")) == 0 || content_is_json(type) ||
           content_is(type, "application/xml");
}

static enum pawl_error text_file_pack(struct call *call, const struct upload *upload,
                                      struct buffer *out)
{
    struct buffer text = {0};
    struct bytes content;
    call->model_files->text_bytes += upload->file.size;
    if (call->model_files->text_bytes > TEXT_FILES_BYTES_MAX)
        return call_refuse(call, "validation", "the text files in 'files' exceed %d MiB together",
                           TEXT_FILES_BYTES_MAX >> 20);
    TRY(upload_load(call, upload, &content));

    text_append(&text, upload->file.name);
    text_append(&text, ":\n");
    struct pawl_diag diag = {};
    const bool is_decoded = content_decode(content, bytes_string(upload->file.type), &text, &diag);
    text_part_pack(buffer_bytes(&text), out);
    out->is_failed |= text.is_failed;
    buffer_done(&text);

    if (is_decoded)
        return PAWL_OK;
    return call_refuse(call, "validation", "in %s, %s; name its charset in its 'type'",
                       upload->file.name, diag.text);
}

static enum pawl_error file_pack(struct call *call, const struct upload *upload, struct buffer *out)
{
    struct uploads *encoded = &call->model_files->encoded;
    const char *type = upload->file.type;
    struct buffer url = {0};
    if (is_text(&upload->file))
        return text_file_pack(call, upload, out);
    if (!ARENA_RESERVE(&call->arena, &encoded->at, &encoded->capacity, encoded->count + 1))
        return PAWL_E_NO_MEMORY;
    encoded->at[encoded->count++] = upload;

    text_append(&url, "data:");
    buffer_append(&url, type, strcspn(type, "; "));
    text_append(&url, ";base64,");
    text_append(&url, call->model_files->mark);

    const bool is_image = strncasecmp(type, "image/", strlen("image/")) == 0;
    pack_map(out, 2);
    pack_pair_string(out, "type", is_image ? KEY("image_url") : KEY("file"));
    pack_text(out, is_image ? "image_url" : "file");
    const struct counted map = counted_map(out);
    if (!is_image)
        pack_pair_string(out, "filename", bytes_string(upload->file.name));
    pack_pair_string(out, is_image ? "url" : "file_data", buffer_bytes(&url));
    counted_close(map);

    out->is_failed |= url.is_failed;
    buffer_done(&url);
    return PAWL_OK;
}

static enum pawl_error message_extend(struct call *call, const struct uploads *files,
                                      struct bytes *message)
{
    const struct bytes content = value_map_part(*message, KEY("content"));
    const struct value_cursor parts = elements_of(content);
    struct buffer change = {0};
    struct bytes text;
    const bool is_string = value_string(content, &text);
    if (!is_string && value_kind_of(content) != VALUE_ARRAY)
        return call_refuse(call, "configuration",
                           "the 'content' of a message with files must be a string or a list");

    pack_map(&change, 1);
    pack_text(&change, "content");
    pack_array(&change, (is_string ? 1 : element_count(content)) + (uint32_t)files->count);
    if (is_string)
        text_part_pack(text, &change);
    else
        buffer_append(&change, parts.at, (size_t)(parts.end - parts.at));

    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < files->count && error == PAWL_OK; i++)
        error = file_pack(call, files->at[i], &change);
    const struct bytes over = arena_take(&call->arena, &change);
    TRY(error);

    *message = map_overlay(&call->arena, *message, over);
    return over.data != NULL && message->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error attachments_add(struct call *call, struct bytes *messages)
{
    struct uploads files;
    struct bytes last = {0}, message;
    uint8_t random[MARK_BYTES];
    TRY(uploads_read(call, value_map_part(call->arguments, KEY("files")), "'files'", &files));
    if (files.count == 0)
        return PAWL_OK;
    if (files.size > FILES_BYTES_MAX)
        return call_refuse(call, "validation", "'files' exceed %d MiB together",
                           FILES_BYTES_MAX >> 20);

    for (struct value_cursor rest = elements_of(*messages); element_next(&rest, &message);)
        if (bytes_equal(value_map_string(message, KEY("role")), KEY("user")))
            last = message;
    if (last.size == 0)
        return call_refuse(call, "configuration", "'files' need a message with the role 'user'");

    if ((call->model_files = ARENA_NEW(&call->arena, struct model_files)) == NULL)
        return PAWL_E_NO_MEMORY;
    randombytes_buf(random, sizeof random);
    sodium_bin2hex(call->model_files->mark, sizeof call->model_files->mark, random, sizeof random);
    message = last;
    TRY(message_extend(call, &files, &message));

    struct buffer all = {0};
    const size_t before = (size_t)(last.data - messages->data);
    buffer_append(&all, messages->data, before);
    pack_value(&all, message);
    buffer_append(&all, last.data + last.size, messages->size - before - last.size);
    *messages = arena_take(&call->arena, &all);
    return messages->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error attachments_stream(struct call *call, struct bytes json, struct stream **stream_out)
{
    const struct model_files *files = call->model_files;
    *stream_out = NULL;
    if (files == NULL || files->encoded.count == 0)
        return PAWL_OK;

    *stream_out = stream_new(call);
    for (size_t i = 0; i < files->encoded.count; i++) {
        const uint8_t *mark = memmem(json.data, json.size, files->mark, strlen(files->mark));
        assert(mark != NULL);
        const size_t size = (size_t)(mark - json.data);
        TRY(stream_add_text(*stream_out, bytes_of(json.data, size)));
        TRY(stream_add_file(*stream_out, files->encoded.at[i], CODING_BASE64));
        json = bytes_of(mark + strlen(files->mark), json.size - size - strlen(files->mark));
    }
    return stream_add_text(*stream_out, json);
}
