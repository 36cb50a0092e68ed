#include "programs/connect/http/content.h"

#include <ctype.h>
#include <float.h>
#include <strings.h>

#include "programs/common/formats/charset.h"
#include "programs/common/rules/numbers.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"

const struct value_limits response_limits = {
    .bytes_max = BUFFER_BYTES_MAX, .depth_max = VALUE_STACK_MAX, .nodes_max = RESPONSE_BYTES_MAX};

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

bool content_is(struct bytes type, const char *name)
{
    return bare(type).size == strlen(name) && begins(type, name);
}

bool content_is_range(struct bytes type)
{
    return type.size > 0 && memchr(type.data, '*', bare(type).size) != NULL;
}

bool content_takes_json(struct bytes type)
{
    static const char *const prefixes[] = {"multipart/", "image/", "audio/", "video/"};
    static const char *const suffixes[] = {"xml",  "/html",    "/csv",    "/pdf",  "zip",
                                           "cbor", "protobuf", "msgpack", "/toml", "-values"};
    type = bare(type);
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++)
        if (begins(type, prefixes[i]))
            return false;
    for (size_t i = 0; i < sizeof suffixes / sizeof suffixes[0]; i++)
        if (ends(type, suffixes[i]))
            return false;
    return true;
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

bool content_is_binary(struct bytes type)
{
    static const char *const prefixes[] = {"image/",
                                           "audio/",
                                           "video/",
                                           "font/",
                                           "application/vnd.openxmlformats-officedocument.",
                                           "application/vnd.oasis.opendocument."};
    static const char *const suffixes[] = {"/pdf", "zip",     "/zstd",    "/x-tar",   "/msword",
                                           "cbor", "msgpack", "protobuf", ".parquet", "/wasm"};
    /* A parameter such as ";base64" says that the service expects the encoded form. */
    if (is_text(type) || content_is_json(type) || memmem(type.data, type.size, "base64", 6) != NULL)
        return false;
    type = bare(type);
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++)
        if (begins(type, prefixes[i]))
            return true;
    for (size_t i = 0; i < sizeof suffixes / sizeof suffixes[0]; i++)
        if (ends(type, suffixes[i]))
            return true;
    return false;
}

bool content_decode(struct bytes body, struct bytes type, bool prefers_utf8, struct buffer *out)
{
    const struct bytes mark = BYTES_LITERAL("\xef\xbb\xbf");
    const struct bytes charset = charset_of_body(body, type);
    const bool is_utf8 = utf8_is_valid(body);
    const bool may_be_utf16 = body.size > 0 && memchr(body.data, '\0', body.size) != NULL;
    const bool is_taken_as_utf8 =
        charset.size == 0 || charset_is_utf8(charset) || (prefers_utf8 && is_utf8 && !may_be_utf16);
    if (!is_taken_as_utf8 && charset_decode(body, charset, out))
        return true;
    if (bytes_have_prefix(body, mark))
        body = bytes_of(body.data + mark.size, body.size - mark.size);
    if (is_utf8) /* also under a wrong label such as us-ascii */
        buffer_append(out, body.data, body.size);
    return is_utf8;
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
    struct buffer text = {0};
    enum pawl_error error = PAWL_OK;
    const bool is_json = content_is_json(type);
    const struct bytes charset = charset_of_type(type);
    const bool is_decoded =
        (is_json || is_text(type)) && content_decode(body, type, is_json, &text);
    if (body.size == 0)
        pack_null(value_out);
    else if (is_json)
        error =
            json_read(is_decoded ? buffer_bytes(&text) : body, &response_limits, value_out, diag);
    else if (is_decoded)
        pack_string(value_out, buffer_bytes(&text));
    else if (is_text(type) && charset.size > 0)
        error = diag_fail(diag, PAWL_E_INVALID, "cannot decode the response as %.*s",
                          (int)utf8_cut(charset, 64).size, (const char *)charset.data);
    else
        content_raw(body, value_out);
    const bool is_failed = text.is_failed || value_out->is_failed;
    buffer_done(&text);
    return error == PAWL_OK && is_failed ? PAWL_E_NO_MEMORY : error;
}

/* content_read returns these in base64, as it always has. */
static bool is_other_text(struct bytes type)
{
    static const char *const suffixes[] = {"ndjson",  "jsonl", "jsonlines", "/csv",
                                           "/x-yaml", "/toml", "/graphql",  "/sql"};
    for (size_t i = 0; i < sizeof suffixes / sizeof suffixes[0]; i++)
        if (ends(bare(type), suffixes[i]))
            return true;
    return false;
}

enum pawl_error content_read_exact(struct bytes body, struct bytes type, struct buffer *value_out,
                                   struct pawl_diag *diag)
{
    const bool is_json = content_is_json(type) || begins(type, "application/x-amz-json-");
    if (body.size == 0 || !(is_json || is_text(type) || is_other_text(type)))
        return content_read(body, type, value_out, diag);

    struct buffer text = {0};
    enum pawl_error error = PAWL_OK;
    const struct bytes charset = charset_of_body(body, type);
    const bool is_decoded = content_decode(body, type, is_json, &text);
    if (is_json)
        error = numbers_json_read(is_decoded ? buffer_bytes(&text) : body, &response_limits,
                                  value_out, NULL, diag);
    else if (is_decoded)
        pack_string(value_out, buffer_bytes(&text));
    else if (charset.size > 0)
        error = diag_fail(diag, PAWL_E_INVALID, "cannot decode the response as %.*s",
                          (int)utf8_cut(charset, 64).size, (const char *)charset.data);
    else
        error = diag_fail(diag, PAWL_E_INVALID,
                          "the response is not UTF-8, and its Content-Type names no charset");

    const bool is_failed = text.is_failed || value_out->is_failed;
    buffer_done(&text);
    return error == PAWL_OK && is_failed ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error content_read_xml(struct bytes body, struct bytes type, struct xml_options options,
                                 struct buffer *value_out, struct pawl_diag *diag)
{
    struct buffer text = {0};
    /* iconv knows more encodings than the parser, which explains what remains undecoded. */
    options.is_utf8 = content_decode(body, type, true, &text);

    const enum pawl_error error =
        text.is_failed
            ? PAWL_E_NO_MEMORY
            : xml_read_with(options.is_utf8 ? buffer_bytes(&text) : body, options, value_out, diag);
    buffer_done(&text);
    return error;
}

/* Most responses have no number that a double could round, and need no second reading. */
static bool has_many_digits(struct bytes text)
{
    size_t count = 0;

    for (size_t i = 0; i < text.size && count <= DBL_DIG; i++)
        if (text.data[i] != '.')
            count = isdigit(text.data[i]) ? count + 1 : 0;
    return count > DBL_DIG;
}

const char *content_loss(struct bytes body, struct bytes type)
{
    struct buffer text = {0}, exact = {0}, rounded = {0};
    const bool is_json = content_is_json(type);
    const char *loss = NULL;
    if (!is_json && (type.size == 0 || !is_text(type)))
        return NULL;

    if (!content_decode(body, type, is_json, &text))
        loss = "is text that cannot be decoded, and is passed on in base64";
    else if (is_json && has_many_digits(buffer_bytes(&text)) &&
             numbers_json_read(buffer_bytes(&text), &response_limits, &exact, &rounded, NULL) ==
                 PAWL_OK &&
             rounded.size > 0)
        loss = "has a number with more digits than a double keeps, which is rounded";

    buffer_done(&text);
    buffer_done(&exact);
    buffer_done(&rounded);
    return loss;
}
