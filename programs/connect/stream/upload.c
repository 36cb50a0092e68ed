#include "programs/connect/stream/upload.h"

#include <sodium.h>

#include "programs/common/results/file_name.h"
#include "programs/common/results/row_writer.h"
#include "programs/connect/call/values.h"
#include "programs/connect/stream/media_type.h"
#include "proto/base/array.h"

enum { UPLOADS_MAX = 100 };

const char *upload_space(const struct call *call)
{
    const char *space = pawl_task_namespace(call->task);
    return space != NULL && space[0] != '\0' ? space : "default";
}

enum pawl_error store_check(struct call *call, enum pawl_error error, const struct pawl_diag *diag)
{
    const char *text = diag->text[0] != '\0' ? diag->text : pawl_error_text(error);

    if (error == PAWL_OK || error == PAWL_E_CANCELLED)
        return error;
    if (error == PAWL_E_UNSUPPORTED)
        return call_refuse(call, "configuration", "%s", text);
    if (error == PAWL_E_LIMIT || error == PAWL_E_INVALID || error == PAWL_E_FORBIDDEN ||
        error == PAWL_E_NOT_FOUND)
        return call_refuse(call, "validation", "%s", text);
    if (error == PAWL_E_CORRUPT)
        return call_refuse(call, "runtime", "%s", text);
    return call_fail(call, error == PAWL_E_QUOTA ? "runtime" : "communication", "%s", text);
}

/* ---- content in the arguments ---- */

static bool has(struct bytes map, const char *key)
{
    return value_map_part(map, bytes_string(key)).size > 0;
}

static bool is_key(struct bytes key, struct bytes value, bool has_rows)
{
    if (bytes_equal(key, KEY("name")) || bytes_equal(key, KEY("type")))
        return value_kind_of(value) == VALUE_STRING;
    if (bytes_equal(key, KEY("columns")) || bytes_equal(key, KEY("delimiter")) ||
        bytes_equal(key, KEY("exact")))
        return has_rows;
    return bytes_equal(key, KEY("text")) || bytes_equal(key, KEY("$base64")) ||
           bytes_equal(key, KEY("rows"));
}

static enum pawl_error shape_check(struct call *call, struct bytes value, const char *what)
{
    struct bytes key, member;
    if (has(value, "text") + has(value, "$base64") + has(value, "rows") != 1)
        return call_refuse(call, "configuration",
                           "%s %s a file: a reference, or a map with one of 'text', '$base64' and "
                           "'rows'",
                           what,
                           value_kind_of(value) == VALUE_NULL ? "is null, and not" : "must be");

    for (struct value_cursor rest = members_of(value); member_next(&rest, &key, &member);)
        if (!is_key(key, member, has(value, "rows")))
            return call_refuse(
                call, "configuration",
                "cannot use '%s' in %s; beside its content, a file has the strings "
                "'name' and 'type', and rows have 'columns', 'delimiter' and 'exact'",
                call_quote(call, key), what);
    return PAWL_OK;
}

static enum pawl_error rows_encode(struct call *call, struct bytes value, const char *what,
                                   struct upload *upload, struct bytes *type_out)
{
    struct pawl_diag diag = {0};
    struct row_writer writer;
    enum pawl_error error = row_writer_init(&writer, value, &diag);
    if (error == PAWL_OK)
        error = row_writer_add_all(&writer, value_map_part(value, KEY("rows")), &diag);

    upload->content = arena_take(&call->arena, &writer.text);
    upload->has_unasked_changes = writer.has_protected_cell && !has(value, "exact");
    *type_out = row_writer_media_type(&writer);
    row_writer_done(&writer);
    if (error == PAWL_E_INVALID)
        return call_refuse(call, "configuration", "in %s, %s", what, diag.text);
    return upload->content.data != NULL ? error : PAWL_E_NO_MEMORY;
}

static enum pawl_error base64_decode(struct call *call, struct bytes value, const char *what,
                                     struct bytes *content_out)
{
    struct bytes text = {0};
    size_t size = 0;
    const bool is_string = value_string(value, &text);
    uint8_t *decoded = arena_alloc(&call->arena, text.size + 1);
    if (decoded == NULL)
        return PAWL_E_NO_MEMORY;

    if (!is_string || sodium_base642bin(decoded, text.size, (const char *)text.data, text.size,
                                        "\r\n", &size, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
        return call_refuse(call, "configuration", "'$base64' in %s is not a base64 string", what);
    *content_out = bytes_of(decoded, size);
    return PAWL_OK;
}

static enum pawl_error content_get(struct call *call, struct bytes value, const char *what,
                                   struct upload *upload)
{
    struct bytes name = KEY("file"), type = {0};

    if (has(value, "rows")) {
        name = KEY("rows.csv");
        TRY(rows_encode(call, value, what, upload, &type));
    } else if (has(value, "text")) {
        name = KEY("text.txt");
        type = KEY("text/plain; charset=utf-8");
        if (!value_string(value_map_part(value, KEY("text")), &upload->content))
            return call_refuse(call, "configuration", "'text' in %s must be a string", what);
    } else {
        TRY(base64_decode(call, value_map_part(value, KEY("$base64")), what, &upload->content));
    }

    (void)value_string(value_map_part(value, KEY("name")), &name);
    (void)value_string(value_map_part(value, KEY("type")), &type);

    struct pawl_diag diag = {};
    if (has(value, "text") && file_name_check_text(name, upload->content, &diag) != PAWL_OK)
        return call_refuse(call, "configuration", "in %s, %s", what, diag.text);

    file_reference_rename(&upload->file, name, type);
    if (type.size == 0)
        file_reference_rename(&upload->file, name, bytes_string(media_type_of(upload->file.name)));
    upload->file.size = upload->content.size;
    return PAWL_OK;
}

/* ---- any file ---- */

static enum pawl_error stored_check(struct call *call, struct bytes value, struct upload *upload)
{
    struct pawl_diag diag = {0};
    struct file_reader *reader = NULL;
    upload->is_stored = true;
    enum pawl_error error = file_reference_read(value, &upload->file, &diag);
    if (error == PAWL_OK)
        error = file_reader_open(call->connector->store, upload_space(call), &upload->file, 0,
                                 &reader, &diag);
    if (error == PAWL_OK)
        upload->file.size = file_reader_size(reader);

    file_reader_close(reader);
    return store_check(call, error, &diag);
}

enum pawl_error upload_read(struct call *call, struct bytes value, const char *what,
                            const struct upload **upload_out)
{
    struct upload *upload = ARENA_NEW(&call->arena, struct upload);
    if (upload == NULL)
        return PAWL_E_NO_MEMORY;

    *upload_out = upload;
    if (file_reference_is(value))
        return stored_check(call, value, upload);

    TRY(shape_check(call, value, what));
    const struct bytes content =
        value_map_part(value, has(value, "text") ? KEY("text") : KEY("$base64"));
    if (!file_reference_is(content))
        return content_get(call, value, what, upload);

    TRY(stored_check(call, content, upload));
    const struct file_reference stored = upload->file;
    struct bytes name = bytes_string(stored.name), type = bytes_string(stored.type);
    (void)value_string(value_map_part(value, KEY("name")), &name);
    (void)value_string(value_map_part(value, KEY("type")), &type);
    file_reference_rename(&upload->file, name, type);
    return PAWL_OK;
}

enum pawl_error uploads_read(struct call *call, struct bytes value, const char *what,
                             struct uploads *uploads_out)
{
    struct uploads *all = uploads_out;
    struct value_cursor rest =
        value_kind_of(value) == VALUE_ARRAY ? elements_of(value) : value_cursor_of(value);
    *all = (struct uploads){0};
    if (element_count(value) > UPLOADS_MAX)
        return call_refuse(call, "configuration", "%s can have at most %d files", what,
                           UPLOADS_MAX);

    for (struct bytes item; element_next(&rest, &item); all->count++) {
        if (!ARENA_RESERVE(&call->arena, &all->at, &all->capacity, all->count + 1))
            return PAWL_E_NO_MEMORY;
        TRY(upload_read(call, item, what, &all->at[all->count]));
        all->size += all->at[all->count]->file.size;
    }
    return PAWL_OK;
}

enum pawl_error upload_check_for_service(struct call *call, const struct upload *upload)
{
    if (!upload->has_unasked_changes)
        return PAWL_OK;
    return call_refuse(
        call, "configuration",
        "a cell of %s starts like a formula, and would get an apostrophe; no request "
        "was sent; set 'exact' to true for a program, or to false for a spreadsheet",
        upload->file.name);
}

enum pawl_error upload_append(struct call *call, const struct upload *upload, struct buffer *out)
{
    if (!upload->is_stored) {
        buffer_append(out, upload->content.data, upload->content.size);
        return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    }

    struct pawl_diag diag = {0};
    struct file_reader *reader = NULL;
    const size_t capacity = upload->file.size + 1;
    uint8_t *data = buffer_extend(out, capacity);
    if (data == NULL)
        return PAWL_E_NO_MEMORY;

    size_t size = 0;
    enum pawl_error error = file_reader_open(call->connector->store, upload_space(call),
                                             &upload->file, 0, &reader, &diag);
    for (size_t count = 1; error == PAWL_OK && count > 0 && size < capacity; size += count)
        error = file_reader_read(reader, data + size, capacity - size, &count, &diag);
    file_reader_close(reader);

    out->size -= capacity - size;
    return store_check(call, error, &diag);
}

enum pawl_error upload_load(struct call *call, const struct upload *upload,
                            struct bytes *content_out)
{
    struct buffer content = {0};
    const enum pawl_error error = upload_append(call, upload, &content);

    *content_out = arena_take(&call->arena, &content);
    return error == PAWL_OK && content_out->data == NULL ? PAWL_E_NO_MEMORY : error;
}
