#include "programs/connect/http/content.h"

#include <ctype.h>
#include <float.h>
#include <strings.h>

#include "programs/common/formats/charset.h"
#include "programs/common/rules/numbers.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

const struct value_limits response_limits = {
    .bytes_max = LARGE_TEXT_BYTES_MAX, .depth_max = VALUE_STACK_MAX, .nodes_max = UINT32_MAX};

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

bool content_decode(struct bytes body, struct bytes type, struct buffer *out,
                    struct pawl_diag *diag)
{
    const struct bytes charset = charset_of_body(&body, type);
    size_t line;
    if (charset_decode(body, charset, out, &line))
        return true;

    (void)diag_fail(diag, PAWL_E_INVALID, "line %zu is not %.*s", line, (int)charset.size,
                    (const char *)charset.data);
    return false;
}

void content_raw(struct bytes body, struct buffer *value_out)
{
    struct buffer binary = {.limit = LARGE_BUFFER_BYTES_MAX},
                  json = {.limit = LARGE_BUFFER_BYTES_MAX};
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
    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    struct pawl_diag cause = {};
    enum pawl_error error = PAWL_OK;
    const bool is_json = content_is_json(type);
    const bool is_decoded = (is_json || is_text(type)) && content_decode(body, type, &text, &cause);
    if (body.size == 0)
        pack_null(value_out);
    else if (is_decoded && is_json)
        error = json_read_large(buffer_bytes(&text), &response_limits, false, value_out, diag);
    else if (is_decoded)
        pack_string(value_out, buffer_bytes(&text));
    else if (is_json || (is_text(type) && charset_of_type(type).size > 0))
        error = diag_fail(diag, PAWL_E_INVALID, "in the response, %s", cause.text);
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

static bool is_other_json(struct bytes type)
{
    return begins(type, "application/x-amz-json-");
}

enum pawl_error content_read_exact(struct bytes body, struct bytes type, struct buffer *value_out,
                                   struct pawl_diag *diag)
{
    const bool is_json = content_is_json(type) || is_other_json(type);
    if (body.size == 0 || !(is_json || is_text(type) || is_other_text(type)))
        return content_read(body, type, value_out, diag);

    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    enum pawl_error error = PAWL_OK;
    struct pawl_diag cause = {};
    const bool is_decoded = content_decode(body, type, &text, &cause);
    if (is_decoded && is_json)
        error = numbers_json_read(buffer_bytes(&text), &response_limits, value_out, NULL, diag);
    else if (is_decoded)
        pack_string(value_out, buffer_bytes(&text));
    else
        error = diag_fail(diag, PAWL_E_INVALID, "in the response, %s", cause.text);

    const bool is_failed = text.is_failed || value_out->is_failed;
    buffer_done(&text);
    return error == PAWL_OK && is_failed ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error content_read_xml(struct bytes body, struct bytes type, struct xml_options options,
                                 struct buffer *value_out, struct pawl_diag *diag)
{
    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    enum pawl_error error = PAWL_E_INVALID;
    options.is_utf8 = true; /* iconv knows more encodings than the parser */

    if (content_decode(body, type, &text, diag))
        error = text.is_failed ? PAWL_E_NO_MEMORY
                               : xml_read_with(buffer_bytes(&text), options, value_out, diag);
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

bool content_may_lose(struct bytes body, struct bytes type)
{
    if (content_is_json(type)) /* the digits of UTF-16 are apart */
        return has_many_digits(body) || (body.size > 0 && memchr(body.data, 0, body.size) != NULL);
    if (is_text(type))
        return type.size > 0 && !utf8_is_valid(body);
    return is_other_text(type) || is_other_json(type);
}
