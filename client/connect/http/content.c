#include "client/connect/http/content.h"

#include <strings.h>

#include "proto/base/utf8.h"
#include "proto/text/json.h"

/* Without its parameters. */
static struct bytes bare(struct bytes type)
{
    const uint8_t *end = type.size > 0 ? memchr(type.data, ';', type.size) : NULL;
    if (end != NULL)
        type.size = (size_t)(end - type.data);
    while (type.size > 0 && type.data[type.size - 1] == ' ')
        type.size--;
    return type;
}

static bool begins(struct bytes type, const char *text)
{
    const size_t size = strlen(text);
    return type.size >= size && strncasecmp((const char *)type.data, text, size) == 0;
}

static bool ends(struct bytes type, const char *text)
{
    const size_t size = strlen(text);
    return type.size >= size &&
           strncasecmp((const char *)type.data + type.size - size, text, size) == 0;
}

bool content_is_json(struct bytes type)
{
    type = bare(type);
    return ends(type, "/json") || ends(type, "+json");
}

static bool is_text(struct bytes type)
{
    type = bare(type);
    return type.size == 0 || begins(type, "text/") || ends(type, "/xml") || ends(type, "+xml") ||
           ends(type, "/yaml") || ends(type, "+yaml") || ends(type, "/javascript") ||
           begins(type, CONTENT_FORM);
}

/* Everything but what RFC 3986 leaves as it is. */
static void escaped_add(struct bytes text, struct buffer *out)
{
    static const char digits[] = "0123456789ABCDEF";
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i];
        if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
            (c != '\0' && strchr("-._~", c) != NULL))
            buffer_append(out, &c, 1);
        else
            buffer_append(out, (const char[]){'%', digits[c >> 4], digits[c & 15]}, 3);
    }
}

void content_escape(struct bytes value, struct buffer *out)
{
    struct bytes text;
    struct buffer json = {.limit = 0};
    if (!value_string(value, &text)) {
        json_write(value, JSON_COMPACT, &json);
        text = buffer_bytes(&json);
    }
    escaped_add(text, out);
    buffer_done(&json);
}

void content_pair_write(struct bytes name, struct bytes value, struct buffer *out)
{
    if (out->size > 0)
        buffer_append(out, "&", 1);
    escaped_add(name, out);
    buffer_append(out, "=", 1);
    content_escape(value, out);
}

static bool form_write(struct bytes value, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    struct bytes key, name, part;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_MAP)
        return false;
    while (cursor.at != cursor.end) {
        if (value_take(&cursor, &key) != PAWL_OK || !value_string(key, &name) ||
            value_take(&cursor, &part) != PAWL_OK)
            return false;
        const enum value_kind kind = value_kind_of(part);
        if (kind == VALUE_MAP || kind == VALUE_ARRAY)
            return false;
        if (kind != VALUE_NULL)
            content_pair_write(name, part, out);
    }
    return true;
}

bool content_write(struct bytes value, struct bytes type, struct buffer *out,
                   struct bytes *type_out)
{
    struct bytes text;
    *type_out = type;
    if (value_string(value, &text)) { /* as it is, JSON that somebody has written too */
        if (type.size == 0)
            *type_out = BYTES_LITERAL("text/plain; charset=utf-8");
        buffer_append(out, text.data, text.size);
        return true;
    }
    if (begins(type, CONTENT_FORM))
        return form_write(value, out);
    if (type.size == 0)
        *type_out = BYTES_LITERAL("application/json");
    json_write(value, JSON_COMPACT, out);
    return true;
}

void content_raw(struct bytes body, struct buffer *value_out)
{
    struct buffer binary = {.limit = 0}, json = {.limit = 0};
    pack_binary(&binary, body);
    json_write(buffer_bytes(&binary), JSON_COMPACT, &json); /* "base64" */
    if (binary.is_failed || json.is_failed)
        value_out->is_failed = true;
    else
        pack_string(value_out, bytes_of(json.data + 1, json.size - 2));
    buffer_done(&binary);
    buffer_done(&json);
}

enum pawl_error content_read(struct bytes body, struct bytes type, struct buffer *value_out,
                             struct pawl_diag *diag)
{
    if (body.size == 0)
        pack_null(value_out);
    else if (content_is_json(type))
        return json_read(body, NULL, value_out, diag);
    else if (is_text(type) && utf8_is_valid(body))
        pack_string(value_out, body);
    else
        content_raw(body, value_out);
    return value_out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
