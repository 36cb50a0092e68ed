#include "programs/common/transfer/url.h"

#include <curl/curl.h>
#include <strings.h>

#include "proto/base/arena_take.h"

static const char *part_get(struct arena *arena, CURLU *parsed, CURLUPart which, unsigned flags)
{
    char *part = NULL;
    if (curl_url_get(parsed, which, &part, flags) != CURLUE_OK)
        return NULL;
    const char *copy = arena_string(arena, bytes_string(part));
    curl_free(part);
    return copy;
}

/* RFC 3987, 3.1. The host is left to libcurl, which applies IDNA to it. */
static const char *non_ascii_escape(struct arena *arena, const char *text)
{
    struct buffer out = {0};
    const char *authority = strstr(text, "://") + 3;
    const char *at = authority + strcspn(authority, "/?#");
    buffer_append(&out, text, (size_t)(at - text));
    for (; *at != '\0'; at++) {
        if ((unsigned char)*at < 0x80)
            buffer_append(&out, at, 1);
        else
            url_escape(bytes_of(at, 1), &out);
    }
    return (const char *)arena_take(arena, &out).data;
}

bool url_parse(struct arena *arena, const char *base, const char *reference, struct url *url_out)
{
    CURLU *parsed = curl_url();
    *url_out = (struct url){0};
    if (parsed != NULL &&
        (base == NULL || curl_url_set(parsed, CURLUPART_URL, base, 0) == CURLUE_OK) &&
        curl_url_set(parsed, CURLUPART_URL, reference, 0) == CURLUE_OK) {
        const char *text = part_get(arena, parsed, CURLUPART_URL, 0);
        url_out->scheme = part_get(arena, parsed, CURLUPART_SCHEME, 0);
        url_out->host = part_get(arena, parsed, CURLUPART_HOST, 0);
        url_out->ascii_host = part_get(arena, parsed, CURLUPART_HOST, CURLU_PUNYCODE);
        if (url_out->ascii_host == NULL)
            url_out->ascii_host = url_out->host;
        url_out->port = part_get(arena, parsed, CURLUPART_PORT, CURLU_DEFAULT_PORT);
        if (text != NULL && url_out->host != NULL)
            url_out->text = non_ascii_escape(arena, text);
    }
    curl_url_cleanup(parsed);
    return url_out->text != NULL && url_out->scheme != NULL && url_out->port != NULL;
}

bool url_same_origin(const struct url *a, const struct url *b)
{
    return strcasecmp(a->scheme, b->scheme) == 0 && strcasecmp(a->host, b->host) == 0 &&
           strcmp(a->port, b->port) == 0;
}

struct bytes url_without_query(const char *text)
{
    return bytes_of(text, strcspn(text, "?#"));
}

const char *url_with_query(struct arena *arena, struct bytes text, struct bytes query)
{
    struct buffer out = {0};
    const uint8_t *fragment = memchr(text.data, '#', text.size);
    if (fragment != NULL)
        text.size = (size_t)(fragment - text.data);
    buffer_append(&out, text.data, text.size);
    if (query.size > 0)
        buffer_append(&out, memchr(text.data, '?', text.size) != NULL ? "&" : "?", 1);
    buffer_append(&out, query.data, query.size);
    return (const char *)arena_take(arena, &out).data;
}

/* Appends and frees a result of libcurl. */
static void result_append(char *result, size_t size, struct buffer *out)
{
    if (result == NULL)
        out->is_failed = true;
    else
        buffer_append(out, result, size);
    curl_free(result);
}

void url_unescape(struct bytes text, struct buffer *out)
{
    int size = 0;
    if (text.size == 0)
        return;
    char *plain = curl_easy_unescape(NULL, (const char *)text.data, (int)text.size, &size);
    result_append(plain, (size_t)size, out);
}

void url_pair_append(struct bytes name, struct bytes value, struct buffer *out)
{
    buffer_append(out, "&", out->size > 0);
    url_escape(name, out);
    buffer_append(out, "=", 1);
    url_escape(value, out);
}
