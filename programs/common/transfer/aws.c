/* The server repeats this computation on the request that it receives, so both sides first reduce
 * the request to one canonical text: the method, the path, the sorted query, the sorted headers and
 * the hash of the body. The signature is an HMAC of that text's hash. Its key is derived from the
 * secret by a chain of HMACs over the day, the region and the service, which form its scope. */
#include "programs/common/transfer/aws.h"

#include <assert.h>
#include <ctype.h>
#include <sodium.h>
#include <stdlib.h>
#include <strings.h>

#include "programs/common/transfer/url.h"
#include "proto/base/arena_take.h"

#define ALGORITHM "AWS4-HMAC-SHA256"

enum { HASH_BYTES = crypto_hash_sha256_BYTES, HEX_BYTES = 2 * HASH_BYTES + 1, DAY_BYTES = 8 };

struct signing {
    const struct aws_account *account;
    const struct aws_request *request;
    struct aws_signature *signature;
    struct arena *arena;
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

static void bytes_append(struct buffer *out, struct bytes text)
{
    buffer_append(out, text.data, text.size);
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

/* ---- headers ---- */

static size_t header_count(const struct signing *signing)
{
    return signing->request->header_count + signing->signature->header_count;
}

/* The request's own headers come before the added ones. */
static const struct aws_pair *header_at(const struct signing *signing, size_t index)
{
    const size_t own_count = signing->request->header_count;

    return index < own_count ? &signing->request->headers[index]
                             : &signing->signature->headers[index - own_count];
}

static const char *header_find(const struct signing *signing, const char *name)
{
    for (size_t i = 0; i < header_count(signing); i++)
        if (strcasecmp(header_at(signing, i)->name, name) == 0)
            return header_at(signing, i)->value;
    return NULL;
}

/* Adds a header unless the request has its own. */
static enum pawl_error header_add(struct signing *signing, const char *name, struct bytes value)
{
    struct aws_signature *signature = signing->signature;
    if (header_find(signing, name) != NULL)
        return PAWL_OK;

    const char *copy = arena_string(signing->arena, value);
    if (copy == NULL)
        return PAWL_E_NO_MEMORY;

    assert(signature->header_count < AWS_ADDED_HEADERS_MAX);
    signature->headers[signature->header_count++] = (struct aws_pair){name, copy};
    return PAWL_OK;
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
    const struct aws_pair *a = left, *b = right;
    const int order = strcmp(a->name, b->name);

    return order != 0 ? order : strcmp(a->value, b->value);
}

static const char *respelled(struct arena *arena, struct bytes text)
{
    struct buffer out = {0};

    respell(text, &out);
    return (const char *)arena_take(arena, &out).data;
}

static void pair_append(const struct aws_pair *pair, bool has_value, struct buffer *out)
{
    text_append(out, pair->name);
    text_append(out, has_value ? "=" : "");
    text_append(out, pair->value);
}

/* `query` is empty, or begins with its question mark. */
static enum pawl_error query_append(struct signing *signing, const char *query)
{
    struct arena *arena = signing->arena;
    struct aws_pair *pairs = arena_array(arena, strlen(query) / 2 + 1, sizeof *pairs);
    size_t count = 0;
    if (pairs == NULL)
        return PAWL_E_NO_MEMORY;

    for (size_t size; *query != '\0'; query += size) {
        size = strcspn(++query, "&");
        if (size == 0)
            continue;

        const size_t name_size = strcspn(query, "=&");
        const size_t value_at = name_size < size ? name_size + 1 : size;
        struct aws_pair *pair = &pairs[count++];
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
    struct arena *arena = signing->arena;
    struct aws_pair *headers = arena_array(arena, header_count(signing), sizeof *headers);
    size_t count = 0;
    if (headers == NULL)
        return PAWL_E_NO_MEMORY;

    for (size_t i = 0; i < header_count(signing); i++) {
        char *name = arena_string(arena, bytes_string(header_at(signing, i)->name));
        if (name == NULL)
            return PAWL_E_NO_MEMORY;
        for (char *at = name; *at != '\0'; at++)
            *at = (char)tolower((unsigned char)*at);
        if (is_signed(name))
            headers[count++] =
                (struct aws_pair){.name = name, .value = header_at(signing, i)->value};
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
    const struct aws_request *request = signing->request;
    const struct bytes token = signing->account->session_token;
    char body_hash[HEX_BYTES];
    struct url url;
    if (!url_parse(signing->arena, NULL, request->url, &url))
        return PAWL_E_INVALID;

    const char *host = strstr(url.text, "://") + 3, *path = host + strcspn(host, "/");
    hash_format(request->body, body_hash);
    TRY(header_add(signing, "Host", bytes_of(host, (size_t)(path - host))));
    TRY(header_add(signing, "X-Amz-Date", bytes_string(signing->timestamp)));
    TRY(header_add(signing, "X-Amz-Content-Sha256",
                   bytes_string(request->body_sha256 != NULL ? request->body_sha256 : body_hash)));
    if (token.size > 0)
        TRY(header_add(signing, "X-Amz-Security-Token", token));

    buffer_append(&signing->uri, url.text, (size_t)(path - url.text));
    text_append(&signing->canonical, request->method);
    text_append(&signing->canonical, "\n");
    path_append(signing, path);
    TRY(query_append(signing, path + strcspn(path, "?")));
    TRY(headers_append(signing));
    bytes_append(&signing->canonical, bytes_string(header_find(signing, "x-amz-content-sha256")));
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
    bytes_append(&secret, signing->account->secret_access_key);

    text_append(&text, ALGORITHM "\n");
    text_append(&text, signing->timestamp);
    text_append(&text, "\n");
    buffer_append(&text, signing->scope.data, signing->scope.size);
    text_append(&text, "\n");
    text_append(&text, canonical_hash);

    const struct bytes chain[] = {signing->account->region, signing->account->service,
                                  BYTES_LITERAL("aws4_request"), buffer_bytes(&text)};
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
    struct buffer header = {0};
    char signature[HEX_BYTES];
    buffer_append(&signing->scope, signing->timestamp, DAY_BYTES);
    text_append(&signing->scope, "/");
    bytes_append(&signing->scope, signing->account->region);
    text_append(&signing->scope, "/");
    bytes_append(&signing->scope, signing->account->service);
    text_append(&signing->scope, "/aws4_request");
    TRY(signature_compute(signing, signature));

    text_append(&header, ALGORITHM " Credential=");
    bytes_append(&header, signing->account->access_key_id);
    text_append(&header, "/");
    buffer_append(&header, signing->scope.data, signing->scope.size);
    text_append(&header, ", SignedHeaders=");
    buffer_append(&header, signing->names.data, signing->names.size);
    text_append(&header, ", Signature=");
    text_append(&header, signature);

    const struct bytes value = arena_take(signing->arena, &header);
    signing->signature->url = (const char *)arena_take(signing->arena, &signing->uri).data;
    if (value.data == NULL || signing->signature->url == NULL || signing->canonical.is_failed ||
        signing->names.is_failed || signing->scope.is_failed)
        return PAWL_E_NO_MEMORY;
    return header_add(signing, "Authorization", value);
}

enum pawl_error aws_sign(const struct aws_account *account, const struct aws_request *request,
                         time_t now, struct arena *arena, struct aws_signature *signature_out)
{
    struct signing signing = {.account = account,
                              .request = request,
                              .signature = signature_out,
                              .arena = arena,
                              .is_s3 = bytes_equal(account->service, BYTES_LITERAL("s3"))};
    struct tm utc;
    *signature_out = (struct aws_signature){0};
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
