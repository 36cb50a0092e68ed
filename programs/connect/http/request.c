#include "programs/connect/http/request.h"

#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <strings.h>

#include "client/worker/assignment.h"
#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "programs/connect/http/style.h"
#include "proto/base/array.h"
#include "proto/reasons/argument_notes.h"

/* ---- headers ---- */

/* RFC 9110, a token. */
bool is_token(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (!isalnum(text.data[i]) &&
            (text.data[i] == '\0' || strchr("!#$%&'*+-.^_`|~", text.data[i]) == NULL))
            return false;
    return text.size > 0;
}

bool is_one_line(struct bytes text)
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
        return call_refuse(
            call, "configuration", "the header '%s' has a name or a value that HTTP cannot carry%s",
            call_quote(call, name), masks_control_hint(&call->masks, &call->arena, value));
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

enum pawl_error request_own_header(struct call *call, struct request *request, struct bytes name,
                                   struct bytes value)
{
    return request_header(call, request, name, value, !is_harmless(name));
}

/* ---- credentials ---- */

/* A service may repeat the Authorization header in an error response. */
static enum pawl_error basic_mask(struct call *call, struct request *request)
{
    struct buffer pair = {0};
    buffer_append(&pair, request->user, strlen(request->user));
    buffer_append(&pair, ":", 1);
    buffer_append(&pair, request->password, strlen(request->password));
    const struct bytes plain = arena_take(&call->arena, &pair);
    const size_t size = sodium_base64_encoded_len(plain.size, sodium_base64_VARIANT_ORIGINAL);
    char *encoded = arena_alloc(&call->arena, size);
    if (plain.data == NULL || encoded == NULL)
        return PAWL_E_NO_MEMORY;
    sodium_bin2base64(encoded, size, plain.data, plain.size, sodium_base64_VARIANT_ORIGINAL);
    request->encoded_password = bytes_of(encoded, strcspn(encoded, "="));
    return masks_add(&call->masks, &call->arena, request->encoded_password);
}

enum pawl_error request_password(struct call *call, struct request *request, struct bytes user,
                                 struct bytes password, bool is_digest)
{
    request->user = arena_string(&call->arena, user);
    request->password = arena_string(&call->arena, password);
    request->is_digest = is_digest;
    if (request->user == NULL || request->password == NULL)
        return PAWL_E_NO_MEMORY;
    if (!is_one_line(user) || !is_one_line(password)) /* RFC 7617, 2 */
        return call_refuse(
            call, "configuration", "the username or the password has a control character%s",
            masks_control_hint(&call->masks, &call->arena, is_one_line(user) ? password : user));
    return is_digest ? PAWL_OK : basic_mask(call, request);
}

/* ---- the URI ---- */

enum pawl_error request_uri(struct call *call, struct request *request, struct bytes endpoint,
                            struct bytes query)
{
    struct url url;
    if (!is_one_line(endpoint))
        return call_refuse(call, "configuration", "the endpoint is no URI%s",
                           masks_control_hint(&call->masks, &call->arena, endpoint));
    request->uri = url_with_query(&call->arena, endpoint, query);
    if (request->uri == NULL)
        return PAWL_E_NO_MEMORY;
    if (strncasecmp(request->uri, "https://", 8) != 0 &&
        strncasecmp(request->uri, "http://", 7) != 0)
        return call_refuse(call, "configuration",
                           "the endpoint must begin with https:// or http://");
    const char *authority = strstr(request->uri, "://") + 3;
    const size_t authority_size = strcspn(authority, "/?");
    if (memchr(authority, '@', authority_size) != NULL)
        return call_refuse(call, "configuration",
                           "a user and a password do not belong into a URI, but under "
                           "endpoint.authentication");
    /* With an empty host, libcurl would take the first path segment as the host. */
    if (authority_size == 0 || !url_parse(&call->arena, NULL, request->uri, &url))
        return call_refuse(call, "configuration", "%s is no URI that can be asked",
                           request_place(call, request));
    return PAWL_OK;
}

#define ACCEPTANCE_HINT "accept 'missing-value' in the task's metadata.lint"

/* An optional segment can be meant, except where it turns one deletion into that of all items. */
static enum pawl_error empty_segment_check(struct call *call, const struct request *request,
                                           enum empty_segment empty)
{
    if (empty != EMPTY_SEGMENT_LAST || strcmp(request->method, "DELETE") != 0)
        return PAWL_OK;

    return call_refuse(call, "configuration",
                       "the value at the end of the path is empty, so DELETE %s would address the "
                       "whole collection; no request was sent; check the ID, or write that path "
                       "without an expression",
                       request_place(call, request));
}

void request_note_parameter(struct request *request, struct bytes name, struct bytes value)
{
    const enum value_kind kind = value_kind_of(value);

    if (value.size > 0 &&
        (kind == VALUE_NULL || (kind == VALUE_ARRAY && element_count(value) == 0)))
        request->omitted_parameter = name;
}

/* The engine stops every other request with a missing value, but does not know whether an OpenAPI
 * operation writes. */
static void query_check(struct call *call, const struct request *request, enum empty_segment empty)
{
    const struct bytes name = request->omitted_parameter;
    if (method_is_read(request->method) || empty == EMPTY_SEGMENT_ACCEPTED)
        return;

    if (request->omitted_header.size > 0)
        call_warn(call,
                  "the header %s of %s %s is null, as it is if a field is missing; check its "
                  "value, or " ACCEPTANCE_HINT,
                  call_quote(call, request->omitted_header), request->method,
                  request_place(call, request));
    if (name.size > 0)
        call_warn(call,
                  "a query parameter of %s %s is null or empty, which can select more than you "
                  "meant; check the value of %s, leave it out of the query, or " ACCEPTANCE_HINT,
                  request->method, request_place(call, request), call_quote(call, name));
}

enum pawl_error request_path_check(struct call *call, const struct request *request)
{
    const enum empty_segment empty =
        call->task != NULL ? assignment_empty_segment(call->task) : EMPTY_SEGMENT_NONE;
    query_check(call, request, empty);

    if (!url_has_dot_segment(request->uri))
        return empty_segment_check(call, request, empty);
    return call_refuse(call, "configuration",
                       "the path of %s has a '.' or '..' segment, which would select another "
                       "resource; no request was sent",
                       request_place(call, request));
}

/* ---- parts of the arguments ---- */

static enum pawl_error map_get(struct call *call, struct bytes arguments, const char *key,
                               struct value_cursor *members_out)
{
    const struct bytes map = value_map_part(arguments, bytes_string(key));
    *members_out = members_of(map);
    if (value_kind_of(map) == VALUE_MAP || value_kind_of(map) == VALUE_NULL)
        return PAWL_OK;
    return call_refuse(call, "configuration", "'%s' must be a map", key);
}

enum pawl_error request_headers_read(struct call *call, struct bytes arguments,
                                     struct request *request)
{
    struct value_cursor members;
    struct bytes name, value;
    TRY(map_get(call, arguments, "headers", &members));
    while (member_next(&members, &name, &value)) {
        struct buffer text = {0};
        if (value_kind_of(value) == VALUE_NULL &&
            value_map_part(arguments, KEY("operation")).size > 0)
            request->omitted_header = name;
        if (value_kind_of(value) == VALUE_NULL)
            continue;
        if (is_structured(value))
            return call_refuse(call, "configuration", "'%s' in 'headers' must be a text",
                               call_quote(call, name));
        value_text_append(value, &text);
        value = arena_take(&call->arena, &text);
        TRY(value.data != NULL ? request_own_header(call, request, name, value) : PAWL_E_NO_MEMORY);
    }
    return PAWL_OK;
}

/* An array repeats its name for each element. */
static enum pawl_error query_append(struct call *call, struct request *request,
                                    struct bytes arguments, struct buffer *out)
{
    struct value_cursor members;
    struct bytes name, value;
    TRY(map_get(call, arguments, "query", &members));
    while (member_next(&members, &name, &value)) {
        const enum value_kind kind = value_kind_of(value);
        request_note_parameter(request, name, value);
        if (kind != VALUE_NULL &&
            (kind == VALUE_MAP || !style_append(IN_QUERY, value_empty_map, name, value, out)))
            return call_refuse(call, "configuration", "'%s' in 'query' must be a text",
                               call_quote(call, name));
    }
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error request_endpoint(struct call *call, struct request *request, struct bytes endpoint,
                                 struct bytes arguments)
{
    struct buffer query = {0};
    enum pawl_error error = query_append(call, request, arguments, &query);
    if (error == PAWL_OK)
        error = request_uri(call, request, endpoint, buffer_bytes(&query));
    buffer_done(&query);
    return error;
}

static enum pawl_error endpoint_read(struct call *call, struct bytes arguments,
                                     struct request *request, struct bytes *authentication_out)
{
    struct bytes endpoint = value_map_part(arguments, KEY("endpoint")), uri;
    *authentication_out = value_map_part(endpoint, KEY("authentication"));
    if (value_kind_of(endpoint) == VALUE_MAP)
        endpoint = value_map_part(endpoint, KEY("uri"));
    if (!value_string(endpoint, &uri))
        return call_refuse(call, "configuration", "the endpoint is no URI");
    return request_endpoint(call, request, uri, arguments);
}

enum pawl_error request_method(struct call *call, struct request *request, struct bytes method)
{
    char *text = arena_string(&call->arena, method);
    if (text == NULL)
        return PAWL_E_NO_MEMORY;
    if (!is_token(method))
        return call_refuse(call, "configuration", "'%s' is no method of HTTP",
                           call_quote(call, method));
    for (char *at = text; *at != '\0'; at++)
        *at = (char)toupper((unsigned char)*at);
    request->method = text;
    return PAWL_OK;
}

enum pawl_error request_read(struct call *call, struct bytes arguments, struct request *request_out,
                             struct bytes *authentication_out)
{
    *request_out = (struct request){.method = NULL};
    TRY(request_method(call, request_out, value_map_string(arguments, KEY("method"))));
    TRY(endpoint_read(call, arguments, request_out, authentication_out));
    return request_headers_read(call, arguments, request_out);
}

/* A cluster below version 13 records no effects, so any earlier attempt of a compensation counts.
 */
static bool is_key_used(const struct pawl_task *task)
{
    return assignment_is_in_doubt(task) ||
           (assignment_is_compensation(task) && pawl_task_attempt(task) > 1);
}

enum pawl_error request_sign(struct call *call, struct request *request)
{
    char text[800];
    size_t size = 0;
    const char *name = request->service != NULL ? request->service->key_header : "Idempotency-Key";
    struct pawl_diag lost;
    if (request->is_write &&
        argument_notes_check_key(assignment_argument_notes(call->task), name, &lost) != PAWL_OK)
        return call_refuse(call, "configuration", "%s", lost.text);

    request->own_count = request->header_count;
    TRY(request_header(call, request, BYTES_LITERAL("traceparent"),
                       bytes_string(pawl_task_traceparent(call->task)), true));
    if (name == NULL)
        return PAWL_OK;

    /* Other steps can share a key that the definition has chosen. */
    const bool is_chosen = request_find_header(request, name) != NULL;
    request->key = is_chosen || is_key_used(call->task) ? KEY_REUSED : KEY_NEW;

    for (const char *at = pawl_task_idempotency_key(call->task); *at != '\0'; at++) {
        const bool is_plain = *at > ' ' && *at < 0x7f && *at != '%';
        size += (size_t)snprintf(text + size, sizeof text - size, is_plain ? "%c" : "%%%02X",
                                 (unsigned char)*at);
    }
    return request_header(call, request, bytes_string(name), bytes_string(text), true);
}

const char *request_place(struct call *call, const struct request *request)
{
    struct buffer masked = {0}; /* first, because a secret may contain a question mark */
    masks_write(&call->masks, bytes_string(request->uri), &masked);
    const char *uri = (const char *)arena_take(&call->arena, &masked).data;
    return uri != NULL ? call_quote(call, url_without_query(uri)) : "";
}
