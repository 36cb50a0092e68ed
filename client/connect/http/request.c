#include "client/connect/http/request.h"

#include <ctype.h>
#include <stdio.h>
#include <strings.h>

#include "client/connect/http/content.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"

#define TEXT(bytes) (int)utf8_cut(bytes, 200).size, (const char *)(bytes).data

/* ---- headers ---- */

/* RFC 9110, a token. */
static bool is_token(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (!isalnum(text.data[i]) &&
            (text.data[i] == '\0' || strchr("!#$%&'*+-.^_`|~", text.data[i]) == NULL))
            return false;
    return text.size > 0;
}

static bool is_one_line(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if ((text.data[i] < ' ' && text.data[i] != '\t') || text.data[i] == 0x7f)
            return false;
    return true;
}

const struct header *request_find_header(const struct request *request, const char *name)
{
    for (size_t i = 0; i < request->header_count; i++)
        if (strcasecmp(request->headers[i].name, name) == 0)
            return &request->headers[i];
    return NULL;
}

enum pawl_error request_header(struct call *call, struct request *request, struct bytes name,
                               struct bytes value, bool is_secret)
{
    static const char *const ours[] = {"connection", "content-length", "transfer-encoding", "te",
                                       "upgrade"};
    if (!is_token(name) || !is_one_line(value))
        return call_refuse(call, "configuration",
                           "the header '%.*s' has a name or a value that HTTP cannot carry",
                           TEXT(name));
    struct header header = {.name = arena_string(&call->arena, name),
                            .value = arena_string(&call->arena, value),
                            .is_secret = is_secret};
    if (header.name == NULL || header.value == NULL ||
        !ARENA_RESERVE(&call->arena, &request->headers, &request->header_capacity,
                       request->header_count + 1))
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < sizeof ours / sizeof ours[0]; i++)
        if (strcasecmp(header.name, ours[i]) == 0)
            return call_refuse(call, "configuration", "the header '%s' is the connector's own",
                               header.name);
    if (request_find_header(request, header.name) == NULL)
        request->headers[request->header_count++] = header;
    return PAWL_OK;
}

/* What tells nothing of whoever asks may go to any host. */
static bool is_harmless(struct bytes name)
{
    static const char *const harmless[] = {"accept", "accept-language", "content-type",
                                           "user-agent"};
    for (size_t i = 0; i < sizeof harmless / sizeof harmless[0]; i++)
        if (name.size == strlen(harmless[i]) &&
            strncasecmp((const char *)name.data, harmless[i], name.size) == 0)
            return true;
    return false;
}

/* ---- parts of the arguments ---- */

typedef enum pawl_error (*take_pair)(struct call *call, struct bytes name, struct bytes value,
                                     void *user);

static enum pawl_error pairs_take(struct call *call, struct bytes arguments, const char *key,
                                  take_pair take, void *user)
{
    struct bytes map, pair_key, name, value;
    struct value_head head;
    if (!value_map_get(arguments, bytes_string(key), &map) || value_kind_of(map) == VALUE_NULL)
        return PAWL_OK;
    struct value_cursor cursor = value_cursor_of(map);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_MAP)
        return call_refuse(call, "configuration", "'%s' must be a map", key);
    while (cursor.at != cursor.end) {
        TRY(value_take(&cursor, &pair_key));
        TRY(value_take(&cursor, &value));
        (void)value_string(pair_key, &name);
        const enum value_kind kind = value_kind_of(value);
        if (kind == VALUE_NULL)
            continue;
        if (kind == VALUE_MAP || kind == VALUE_ARRAY)
            return call_refuse(call, "configuration", "'%.*s' in '%s' must be a text", TEXT(name),
                               key);
        TRY(take(call, name, value, user));
    }
    return PAWL_OK;
}

static enum pawl_error header_take(struct call *call, struct bytes name, struct bytes value,
                                   void *user)
{
    struct buffer text = {.limit = 0};
    struct bytes string;
    if (value_string(value, &string))
        buffer_append(&text, string.data, string.size);
    else
        json_write(value, JSON_COMPACT, &text);
    const enum pawl_error error =
        request_header(call, user, name, buffer_bytes(&text), !is_harmless(name));
    buffer_done(&text);
    return error;
}

static enum pawl_error query_take(struct call *call, struct bytes name, struct bytes value,
                                  void *user)
{
    (void)call;
    content_pair_write(name, value, user);
    return PAWL_OK;
}

/* The endpoint with the pairs of `query` behind what it has. */
static enum pawl_error uri_make(struct call *call, struct bytes arguments, struct bytes endpoint,
                                const char **uri_out)
{
    struct buffer query = {.limit = 0}, uri = {.limit = 0};
    const uint8_t *fragment = memchr(endpoint.data, '#', endpoint.size);
    if (fragment != NULL)
        endpoint.size = (size_t)(fragment - endpoint.data);
    const bool has_query = memchr(endpoint.data, '?', endpoint.size) != NULL;
    const enum pawl_error error = pairs_take(call, arguments, "query", query_take, &query);
    buffer_append(&uri, endpoint.data, endpoint.size);
    if (query.size > 0)
        buffer_append(&uri, has_query ? "&" : "?", 1);
    buffer_append(&uri, query.data, query.size);
    *uri_out = arena_string(&call->arena, buffer_bytes(&uri));
    const bool is_whole = !query.is_failed && !uri.is_failed && *uri_out != NULL;
    buffer_done(&query);
    buffer_done(&uri);
    TRY(error);
    return is_whole ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* With whatever else stands there before the path. */
static struct bytes uri_host(struct bytes uri)
{
    const uint8_t *begin = (const uint8_t *)memmem(uri.data, uri.size, "://", 3) + 3;
    const uint8_t *const end = uri.data + uri.size, *at = begin;
    while (at < end && memchr("/?#\\", *at, 4) == NULL)
        at++;
    return bytes_of(begin, (size_t)(at - begin));
}

static enum pawl_error endpoint_read(struct call *call, struct bytes arguments,
                                     struct bytes *uri_out, struct bytes *authentication_out)
{
    struct bytes endpoint = value_map_part(arguments, BYTES_LITERAL("endpoint")), uri = endpoint;
    *authentication_out = value_map_part(endpoint, BYTES_LITERAL("authentication"));
    if (value_kind_of(endpoint) == VALUE_MAP)
        uri = value_map_part(endpoint, BYTES_LITERAL("uri"));
    if (!value_string(uri, uri_out) || !is_one_line(*uri_out))
        return call_refuse(call, "configuration", "the endpoint is no URI");
    if (!bytes_have_prefix(*uri_out, BYTES_LITERAL("https://")) &&
        !bytes_have_prefix(*uri_out, BYTES_LITERAL("http://")))
        return call_refuse(call, "configuration",
                           "the endpoint must begin with https:// or http://");
    const struct bytes host = uri_host(*uri_out);
    if (host.size > 0 && memchr(host.data, '@', host.size) != NULL)
        return call_refuse(call, "configuration",
                           "a user and a password do not belong into a URI, but under "
                           "endpoint.authentication");
    return PAWL_OK;
}

static enum pawl_error method_read(struct call *call, struct bytes arguments,
                                   const char **method_out)
{
    const struct bytes method = value_map_string(arguments, BYTES_LITERAL("method"));
    char *text = arena_string(&call->arena, method);
    if (text == NULL)
        return PAWL_E_NO_MEMORY;
    if (!is_token(method))
        return call_refuse(call, "configuration", "'%.*s' is no method of HTTP", TEXT(method));
    for (char *at = text; *at != '\0'; at++)
        *at = (char)toupper((unsigned char)*at);
    *method_out = text;
    return PAWL_OK;
}

static enum pawl_error request_body(struct call *call, struct request *request, struct bytes value)
{
    struct buffer body = {.limit = VALUE_BYTES_MAX};
    const struct header *given = request_find_header(request, "content-type");
    struct bytes type = bytes_string(given != NULL ? given->value : NULL);
    const bool is_written = content_write(value, type, &body, &type);
    request->body = arena_copy(&call->arena, buffer_bytes(&body));
    request->has_body = true;
    const bool is_failed = body.is_failed;
    buffer_done(&body);
    if (!is_written)
        return call_refuse(call, "configuration",
                           "the body of a form must be a map of texts and numbers");
    if (is_failed)
        return call_refuse(call, "configuration", "the body has more than 1 MiB");
    return given != NULL
               ? PAWL_OK
               : request_header(call, request, BYTES_LITERAL("Content-Type"), type, false);
}

enum pawl_error request_read(struct call *call, struct bytes arguments, struct request *request_out,
                             struct bytes *authentication_out)
{
    struct request request = {.method = NULL};
    struct bytes uri, body;
    TRY(method_read(call, arguments, &request.method));
    TRY(endpoint_read(call, arguments, &uri, authentication_out));
    TRY(uri_make(call, arguments, uri, &request.uri));
    TRY(pairs_take(call, arguments, "headers", header_take, &request));
    if (value_map_get(arguments, BYTES_LITERAL("body"), &body) && value_kind_of(body) != VALUE_NULL)
        TRY(request_body(call, &request, body));
    *request_out = request;
    return PAWL_OK;
}

enum pawl_error request_sign(struct call *call, struct request *request)
{
    char text[800], run[33];
    size_t size = 0;
    request->own_count = request->header_count;
    for (const char *at = pawl_task_idempotency_key(call->task); *at != '\0'; at++) {
        const bool is_plain = *at > ' ' && *at < 0x7f && *at != '%';
        size += (size_t)snprintf(text + size, sizeof text - size, is_plain ? "%c" : "%%%02X",
                                 (unsigned char)*at);
    }
    TRY(request_header(call, request, BYTES_LITERAL("Idempotency-Key"), bytes_string(text), true));
    size = 0;
    for (const char *at = pawl_task_run(call->task); *at != '\0'; at++)
        if (*at != '-' && size < sizeof run - 1)
            run[size++] = *at;
    run[size] = '\0';
    snprintf(text, sizeof text, "00-%s-%08x%08x-01", run, pawl_task_step(call->task),
             pawl_task_attempt(call->task)); /* W3C Trace Context */
    return request_header(call, request, BYTES_LITERAL("traceparent"), bytes_string(text), true);
}

struct bytes request_place(const struct request *request)
{
    const struct bytes uri = bytes_string(request->uri);
    const uint8_t *query = memchr(uri.data, '?', uri.size);
    return query != NULL ? bytes_of(uri.data, (size_t)(query - uri.data)) : uri;
}
