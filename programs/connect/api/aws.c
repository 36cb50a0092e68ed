#include "programs/connect/api/aws.h"

#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "programs/connect/call/values.h"
#include "programs/connect/http/url.h"

#define ALGORITHM "AWS4-HMAC-SHA256"

enum { HASH_BYTES = crypto_hash_sha256_BYTES, HEX_BYTES = 2 * HASH_BYTES + 1, DAY_BYTES = 8 };

struct signing {
    struct call *call;
    struct request *request;
    struct bytes settings;
    bool is_s3;
    char timestamp[sizeof "20260102T030405Z"];
    struct buffer uri, canonical;
    struct buffer names; /* of the signed headers */
    struct buffer scope;
};

static void text_append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static void setting_append(const struct signing *signing, const char *key, struct buffer *out)
{
    value_text_append(value_map_part(signing->settings, bytes_string(key)), out);
}

static void hash_format(struct bytes data, char hex_out[HEX_BYTES])
{
    uint8_t hash[HASH_BYTES];

    crypto_hash_sha256(hash, data.size > 0 ? data.data : (const uint8_t *)"", data.size);
    sodium_bin2hex(hex_out, HEX_BYTES, hash, sizeof hash);
}

/* Appends the one spelling in which only the unreserved characters are not percent-encoded. */
static void respell(struct bytes text, struct buffer *out)
{
    struct buffer plain = {0};

    url_unescape(text, &plain);
    url_escape(buffer_bytes(&plain), out);
    out->is_failed |= plain.is_failed;
    buffer_done(&plain);
}

/* ---- the canonical request ---- */

/* Every service but S3 ignores empty segments, and encodes the path a second time. */
static void path_append(struct signing *signing, const char *path)
{
    for (const char *at = path; *at == '/';) {
        const struct bytes segment = bytes_of(at + 1, strcspn(at + 1, "/?"));
        const size_t begin = signing->uri.size + 1;
        at += 1 + segment.size;
        text_append(&signing->uri, "/");
        respell(segment, &signing->uri);
        if (signing->uri.is_failed || (!signing->is_s3 && segment.size == 0 && *at == '/'))
            continue;

        const struct bytes sent = bytes_of(signing->uri.data + begin, signing->uri.size - begin);
        text_append(&signing->canonical, "/");
        if (signing->is_s3)
            buffer_append(&signing->canonical, sent.data, sent.size);
        else
            url_escape(sent, &signing->canonical);
    }
    text_append(&signing->canonical, "\n");
}

static int pair_compare(const void *left, const void *right)
{
    const struct header *a = left, *b = right;
    const int order = strcmp(a->name, b->name);

    return order != 0 ? order : strcmp(a->value, b->value);
}

static const char *respelled(struct arena *arena, struct bytes text)
{
    struct buffer out = {0};

    respell(text, &out);
    return (const char *)arena_take(arena, &out).data;
}

static void pair_append(const struct header *pair, bool has_value, struct buffer *out)
{
    text_append(out, pair->name);
    text_append(out, has_value ? "=" : "");
    text_append(out, pair->value);
}

/* `query` is empty, or begins with its question mark. */
static enum pawl_error query_append(struct signing *signing, const char *query)
{
    struct arena *arena = &signing->call->arena;
    struct header *pairs = arena_array(arena, strlen(query) / 2 + 1, sizeof *pairs);
    size_t count = 0;
    if (pairs == NULL)
        return PAWL_E_NO_MEMORY;

    for (size_t size; *query != '\0'; query += size) {
        size = strcspn(++query, "&");
        if (size == 0)
            continue;

        const size_t name_size = strcspn(query, "=&");
        const size_t value_at = name_size < size ? name_size + 1 : size;
        struct header *pair = &pairs[count++];
        pair->name = respelled(arena, bytes_of(query, name_size));
        pair->value = respelled(arena, bytes_of(query + value_at, size - value_at));
        if (pair->name == NULL || pair->value == NULL)
            return PAWL_E_NO_MEMORY;
        text_append(&signing->uri, count == 1 ? "?" : "&");
        pair_append(pair, name_size < size, &signing->uri);
    }

    qsort(pairs, count, sizeof *pairs, pair_compare);
    for (size_t i = 0; i < count; i++) {
        text_append(&signing->canonical, i > 0 ? "&" : "");
        pair_append(&pairs[i], true, &signing->canonical);
    }
    text_append(&signing->canonical, "\n");
    return PAWL_OK;
}

static bool is_signed(const char *name)
{
    return strcasecmp(name, "host") == 0 || strcasecmp(name, "content-type") == 0 ||
           strcasecmp(name, "content-md5") == 0 || strncasecmp(name, "x-amz-", 6) == 0;
}

static void words_append(const char *text, struct buffer *out)
{
    for (const char *separator = ""; *(text += strspn(text, " \t")) != '\0'; separator = " ") {
        const size_t size = strcspn(text, " \t");
        text_append(out, separator);
        buffer_append(out, text, size);
        text += size;
    }
}

static enum pawl_error headers_append(struct signing *signing)
{
    const struct request *request = signing->request;
    struct arena *arena = &signing->call->arena;
    struct header *headers = arena_array(arena, request->header_count, sizeof *headers);
    size_t count = 0;
    if (headers == NULL)
        return PAWL_E_NO_MEMORY;

    for (size_t i = 0; i < request->header_count; i++) {
        char *name = arena_string(arena, bytes_string(request->headers[i].name));
        if (name == NULL)
            return PAWL_E_NO_MEMORY;
        for (char *at = name; *at != '\0'; at++)
            *at = (char)tolower((unsigned char)*at);
        if (is_signed(name))
            headers[count++] = (struct header){.name = name, .value = request->headers[i].value};
    }

    qsort(headers, count, sizeof *headers, pair_compare);
    for (size_t i = 0; i < count; i++) {
        text_append(&signing->names, i > 0 ? ";" : "");
        text_append(&signing->names, headers[i].name);
        text_append(&signing->canonical, headers[i].name);
        text_append(&signing->canonical, ":");
        words_append(headers[i].value, &signing->canonical);
        text_append(&signing->canonical, "\n");
    }
    text_append(&signing->canonical, "\n");
    buffer_append(&signing->canonical, signing->names.data, signing->names.size);
    text_append(&signing->canonical, "\n");
    return PAWL_OK;
}

static enum pawl_error canonical_build(struct signing *signing)
{
    struct call *call = signing->call;
    struct request *request = signing->request;
    const struct bytes token = value_map_string(signing->settings, KEY("sessionToken"));
    char body_hash[HEX_BYTES];
    struct url url;
    if (!url_parse(&call->arena, NULL, request->uri, &url))
        return call_refuse(call, "configuration", "cannot sign %s, which is not a URL",
                           request_place(call, request));

    const char *host = strstr(url.text, "://") + 3, *path = host + strcspn(host, "/");
    hash_format(request->body, body_hash);
    if (request->stream != NULL)
        snprintf(body_hash, sizeof body_hash, "%s",
                 bytes_string(request->stream_sha256).size > 0 ? request->stream_sha256
                                                               : "UNSIGNED-PAYLOAD");
    TRY(request_header(call, request, KEY("Host"), bytes_of(host, (size_t)(path - host)), true));
    TRY(request_header(call, request, KEY("X-Amz-Date"), bytes_string(signing->timestamp), true));
    TRY(request_header(call, request, KEY("X-Amz-Content-Sha256"), bytes_string(body_hash), true));
    if (token.size > 0)
        TRY(request_header(call, request, KEY("X-Amz-Security-Token"), token, true));

    buffer_append(&signing->uri, url.text, (size_t)(path - url.text));
    text_append(&signing->canonical, request->method);
    text_append(&signing->canonical, "\n");
    path_append(signing, path);
    TRY(query_append(signing, path + strcspn(path, "?")));
    TRY(headers_append(signing));
    text_append(&signing->canonical, request_find_header(request, "x-amz-content-sha256")->value);
    return PAWL_OK;
}

/* ---- the signature ---- */

static void hmac(struct bytes key, struct bytes text, uint8_t mac_out[HASH_BYTES])
{
    crypto_auth_hmacsha256_state state;

    crypto_auth_hmacsha256_init(&state, key.data, key.size);
    crypto_auth_hmacsha256_update(&state, text.data, text.size);
    crypto_auth_hmacsha256_final(&state, mac_out);
}

static enum pawl_error signature_compute(const struct signing *signing, char hex_out[HEX_BYTES])
{
    struct buffer secret = {0}, text = {0};
    char canonical_hash[HEX_BYTES];
    uint8_t mac[HASH_BYTES] = {0};
    hash_format(buffer_bytes(&signing->canonical), canonical_hash);
    text_append(&secret, "AWS4");
    setting_append(signing, "secretAccessKey", &secret);

    text_append(&text, ALGORITHM "\n");
    text_append(&text, signing->timestamp);
    text_append(&text, "\n");
    buffer_append(&text, signing->scope.data, signing->scope.size);
    text_append(&text, "\n");
    text_append(&text, canonical_hash);

    const struct bytes chain[] = {value_map_string(signing->settings, KEY("region")),
                                  value_map_string(signing->settings, KEY("service")),
                                  KEY("aws4_request"), buffer_bytes(&text)};
    const bool is_failed = secret.is_failed || text.is_failed;
    if (!is_failed)
        hmac(buffer_bytes(&secret), bytes_of(signing->timestamp, DAY_BYTES), mac);
    for (size_t i = 0; i < sizeof chain / sizeof chain[0] && !is_failed; i++)
        hmac(bytes_of(mac, sizeof mac), chain[i], mac);

    sodium_bin2hex(hex_out, HEX_BYTES, mac, sizeof mac);
    buffer_done(&secret);
    buffer_done(&text);
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error authorization_add(struct signing *signing)
{
    struct call *call = signing->call;
    struct buffer header = {0};
    char signature[HEX_BYTES];
    buffer_append(&signing->scope, signing->timestamp, DAY_BYTES);
    text_append(&signing->scope, "/");
    setting_append(signing, "region", &signing->scope);
    text_append(&signing->scope, "/");
    setting_append(signing, "service", &signing->scope);
    text_append(&signing->scope, "/aws4_request");
    TRY(signature_compute(signing, signature));

    text_append(&header, ALGORITHM " Credential=");
    setting_append(signing, "accessKeyId", &header);
    text_append(&header, "/");
    buffer_append(&header, signing->scope.data, signing->scope.size);
    text_append(&header, ", SignedHeaders=");
    buffer_append(&header, signing->names.data, signing->names.size);
    text_append(&header, ", Signature=");
    text_append(&header, signature);

    const struct bytes value = arena_take(&call->arena, &header);
    signing->request->uri = (const char *)arena_take(&call->arena, &signing->uri).data;
    if (value.data == NULL || signing->request->uri == NULL || signing->canonical.is_failed ||
        signing->names.is_failed || signing->scope.is_failed)
        return PAWL_E_NO_MEMORY;
    return request_header(call, signing->request, KEY("Authorization"), value, true);
}

enum pawl_error aws_sign(struct call *call, struct bytes settings, time_t now,
                         struct request *request)
{
    struct signing signing = {
        .call = call,
        .request = request,
        .settings = settings,
        .is_s3 = bytes_equal(value_map_string(settings, KEY("service")), KEY("s3"))};
    struct tm utc;
    if (request->part_count > 0)
        return call_refuse(call, "configuration", "cannot sign a multipart body for AWS");
    (void)strftime(signing.timestamp, sizeof signing.timestamp, "%Y%m%dT%H%M%SZ",
                   gmtime_r(&now, &utc));

    enum pawl_error error = canonical_build(&signing);
    if (error == PAWL_OK)
        error = authorization_add(&signing);

    buffer_done(&signing.uri);
    buffer_done(&signing.canonical);
    buffer_done(&signing.names);
    buffer_done(&signing.scope);
    return error;
}
