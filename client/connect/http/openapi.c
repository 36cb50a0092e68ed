#include "client/connect/http/openapi.h"

#include "client/connect/http/content.h"
#include "client/connect/http/http.h"
#include "client/connect/http/kept.h"
#include "client/connect/http/operation.h"
#include "client/connect/http/resource.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"
#include "proto/text/yaml.h"

#define KEY(text)  BYTES_LITERAL(text)
#define TEXT(text) (int)utf8_cut(text, 200).size, (const char *)(text).data

enum { OPERATION_MS = 5 * 60 * 1000 /* a description that has changed is seen then */ };

/* ---- the operation ---- */

/* Descriptions may be larger than what travels in a workflow. */
static enum pawl_error document_read(struct call *call, struct bytes text, const char *uri,
                                     struct buffer *out)
{
    static const struct value_limits limits = {
        .bytes_max = RESOURCE_BYTES_MAX, .depth_max = VALUE_STACK_MAX, .nodes_max = 1 << 20};
    struct pawl_diag diag = {.line = 0};
    enum pawl_error error = json_read(text, &limits, out, &diag);
    if (error == PAWL_E_INVALID)
        error = yaml_read(text, &limits, &call->arena, out, NULL, &diag);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        return call_refuse(call, "configuration", "%s cannot be read: line %d: %s", uri, diag.line,
                           diag.text);
    return error;
}

static enum pawl_error operation_read(struct call *call, struct bytes resource, struct bytes id,
                                      struct buffer *out)
{
    struct buffer document = {.limit = 0};
    struct pawl_diag diag = {.line = 0};
    struct bytes text;
    const char *uri;
    TRY(resource_fetch(call, resource, &text, &uri));
    enum pawl_error error = document_read(call, text, uri, &document);
    if (error == PAWL_OK)
        error = operation_find(buffer_bytes(&document), id, uri, out, &diag);
    buffer_done(&document);
    if (error == PAWL_E_INVALID || error == PAWL_E_NOT_FOUND)
        return call_refuse(call, "configuration", "%s: %s", uri, diag.text);
    return error;
}

/* It is kept by all that it was found with. */
static enum pawl_error operation_get(struct call *call, struct bytes *operation_out)
{
    const struct bytes resource = value_map_part(call->arguments, KEY("document"));
    const struct bytes id = value_map_string(call->arguments, KEY("operationId"));
    struct buffer question = {.limit = 0}, operation = {.limit = 0};
    pack_value(&question, resource);
    pack_string(&question, id);
    *operation_out = kept_get(call, buffer_bytes(&question));
    enum pawl_error error = PAWL_OK;
    if (operation_out->data == NULL) {
        error = operation_read(call, resource, id, &operation);
        *operation_out = arena_copy(&call->arena, buffer_bytes(&operation));
        if (error == PAWL_OK)
            kept_put(call->connector, buffer_bytes(&question), *operation_out, OPERATION_MS);
    }
    buffer_done(&question);
    buffer_done(&operation);
    TRY(error);
    return operation_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* ---- its request ---- */

/* The arguments of `call: http` that it comes to; the pairs of maps with their counts. */
struct filling {
    struct call *call;
    struct bytes operation, given;
    struct buffer query, headers, form, cookies;
    uint32_t header_count, form_count;
    struct bytes body;
    bool takes_members;
};

/* An array as one text, with what belongs between its elements. */
static void joined_pack(struct bytes value, struct bytes between, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    struct bytes element, text;
    struct buffer joined = {.limit = 0};
    if (value_kind_of(value) != VALUE_ARRAY || value_next(&cursor, &head) != PAWL_OK) {
        pack_value(out, value);
        return;
    }
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &element) == PAWL_OK; i++) {
        if (i > 0)
            buffer_append(&joined, between.data, between.size);
        if (value_string(element, &text))
            buffer_append(&joined, text.data, text.size);
        else
            json_write(element, JSON_COMPACT, &joined);
    }
    pack_string(out, buffer_bytes(&joined));
    buffer_done(&joined);
}

static void query_add(struct filling *filling, struct bytes name, struct bytes value,
                      struct bytes between)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    struct bytes element;
    struct buffer joined = {.limit = 0};
    if (between.size == 0 && value_kind_of(value) == VALUE_ARRAY &&
        value_next(&cursor, &head) == PAWL_OK) {
        while (cursor.at != cursor.end && value_take(&cursor, &element) == PAWL_OK)
            content_pair_write(name, element, &filling->query);
        return;
    }
    joined_pack(value, between, &joined);
    content_pair_write(name, buffer_bytes(&joined), &filling->query);
    buffer_done(&joined);
}

static void parameter_put(struct filling *filling, struct bytes parameter, struct bytes value)
{
    const struct bytes name = value_map_string(parameter, KEY("name"));
    const struct bytes in = value_map_string(parameter, KEY("in"));
    const struct bytes between = value_map_string(parameter, KEY("between"));
    if (bytes_equal(in, KEY("query"))) {
        query_add(filling, name, value, between);
    } else if (bytes_equal(in, KEY("header"))) {
        pack_string(&filling->headers, name);
        joined_pack(value, between, &filling->headers);
        filling->header_count++;
    } else if (bytes_equal(in, KEY("form"))) {
        pack_string(&filling->form, name);
        joined_pack(value, between, &filling->form);
        filling->form_count++;
    } else if (bytes_equal(in, KEY("cookie"))) {
        content_pair_write(name, value, &filling->cookies);
    } else if (!bytes_equal(in, KEY("path"))) { /* body, member */
        filling->body = value;
    }
}

static bool parameter_find(struct bytes operation, struct bytes name, struct bytes *parameter_out)
{
    const struct bytes parameters = value_map_part(operation, KEY("parameters"));
    struct value_cursor cursor = value_cursor_of(parameters);
    struct value_head head;
    if (value_next(&cursor, &head) != PAWL_OK)
        return false;
    while (cursor.at != cursor.end && value_take(&cursor, parameter_out) == PAWL_OK)
        if (bytes_equal(value_map_string(*parameter_out, KEY("name")), name))
            return true;
    return false;
}

static enum pawl_error parameters_put(struct filling *filling)
{
    const struct bytes parameters = value_map_part(filling->operation, KEY("parameters"));
    struct value_cursor cursor = value_cursor_of(parameters);
    struct value_head head;
    struct bytes parameter, value;
    TRY(value_next(&cursor, &head));
    while (cursor.at != cursor.end && value_take(&cursor, &parameter) == PAWL_OK) {
        const struct bytes name = value_map_string(parameter, KEY("name"));
        const bool is_member = bytes_equal(value_map_string(parameter, KEY("in")), KEY("member"));
        filling->takes_members = filling->takes_members || is_member;
        if (value_map_get(filling->given, name, &value) && value_kind_of(value) != VALUE_NULL)
            parameter_put(filling, parameter, value);
        else if (value_map_is_true(parameter, KEY("isNeeded")) && !is_member)
            return call_refuse(filling->call, "configuration",
                               "the operation needs the parameter '%.*s'", TEXT(name));
    }
    return PAWL_OK;
}

/* What is no parameter is a member of the body, if there is one. */
static enum pawl_error members_put(struct filling *filling)
{
    struct value_cursor cursor = value_cursor_of(filling->given);
    struct value_head head;
    struct bytes key, name, value, parameter;
    if (value_kind_of(filling->given) != VALUE_MAP || value_next(&cursor, &head) != PAWL_OK)
        return PAWL_OK;
    while (cursor.at != cursor.end && value_take(&cursor, &key) == PAWL_OK &&
           value_take(&cursor, &value) == PAWL_OK) {
        (void)value_string(key, &name);
        if (parameter_find(filling->operation, name, &parameter))
            continue;
        if (!filling->takes_members || filling->body.size > 0)
            return call_refuse(filling->call, "configuration",
                               "the operation has no parameter '%.*s'", TEXT(name));
        pack_string(&filling->form, name);
        pack_value(&filling->form, value);
        filling->form_count++;
    }
    return PAWL_OK;
}

/* With the parameters of its path, and the query behind it. */
static enum pawl_error uri_pack(struct filling *filling, struct buffer *out)
{
    struct bytes template = value_map_string(filling->operation, KEY("uri")), value, parameter;
    struct buffer uri = {.limit = 0}, text = {.limit = 0};
    while (template.size > 0) {
        const uint8_t *begin = memchr(template.data, '{', template.size);
        const uint8_t *end =
            begin == NULL ? NULL
                          : memchr(begin, '}', template.size - (size_t)(begin - template.data));
        const size_t before = end == NULL ? template.size : (size_t)(begin - template.data);
        buffer_append(&uri, template.data, before);
        if (end == NULL)
            break;
        const struct bytes name = bytes_of(begin + 1, (size_t)(end - begin) - 1);
        if (value_map_get(filling->given, name, &value) &&
            parameter_find(filling->operation, name, &parameter)) {
            buffer_reset(&text);
            joined_pack(value, value_map_string(parameter, KEY("between")), &text);
            content_escape(buffer_bytes(&text), &uri);
        }
        template = bytes_of(end + 1, template.size - (size_t)(end + 1 - template.data));
    }
    buffer_append(&uri, "?", filling->query.size > 0);
    buffer_append(&uri, filling->query.data, filling->query.size);
    pack_string(out, buffer_bytes(&uri));
    const bool is_failed = uri.is_failed || text.is_failed;
    buffer_done(&uri);
    buffer_done(&text);
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static void headers_pack(struct filling *filling, bool has_body, struct buffer *out)
{
    const struct bytes form = value_map_string(filling->operation, KEY("form"));
    const bool has_form = has_body && form.size > 0;
    pack_text(out, "headers");
    pack_map(out, filling->header_count + has_form + (filling->cookies.size > 0));
    buffer_append(out, filling->headers.data, filling->headers.size);
    if (has_form)
        pack_pair_string(out, "Content-Type", form);
    if (filling->cookies.size > 0)
        pack_pair_string(out, "Cookie", buffer_bytes(&filling->cookies));
}

static enum pawl_error arguments_pack(struct filling *filling, struct buffer *out)
{
    const struct bytes arguments = filling->call->arguments;
    const bool has_body = filling->body.size > 0 || filling->form_count > 0;
    const struct bytes authentication = value_map_part(arguments, KEY("authentication"));
    pack_map(out, 5 + has_body);
    pack_pair_string(out, "method", value_map_string(filling->operation, KEY("method")));
    pack_text(out, "endpoint");
    pack_map(out, 2);
    pack_text(out, "uri");
    TRY(uri_pack(filling, out));
    pack_text(out, "authentication");
    pack_value(out, authentication.size > 0 ? authentication : value_null);
    headers_pack(filling, has_body, out);
    if (has_body) {
        pack_text(out, "body");
        if (filling->body.size > 0) {
            pack_value(out, filling->body);
        } else {
            pack_map(out, filling->form_count);
            buffer_append(out, filling->form.data, filling->form.size);
        }
    }
    pack_pair_string(out, "output", value_map_string(arguments, KEY("output")));
    pack_text(out, "redirect");
    pack_bool(out, value_map_is_true(arguments, KEY("redirect")));
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error openapi_run(struct call *call, struct buffer *output)
{
    struct filling filling = {.call = call,
                              .given = value_map_part(call->arguments, KEY("parameters"))};
    struct buffer arguments = {.limit = 0};
    TRY(operation_get(call, &filling.operation));
    enum pawl_error error = parameters_put(&filling);
    if (error == PAWL_OK)
        error = members_put(&filling);
    if (error == PAWL_OK)
        error = arguments_pack(&filling, &arguments);
    call->arguments = arena_copy(&call->arena, buffer_bytes(&arguments));
    buffer_done(&arguments);
    buffer_done(&filling.query);
    buffer_done(&filling.headers);
    buffer_done(&filling.form);
    buffer_done(&filling.cookies);
    TRY(error);
    return call->arguments.data != NULL ? http_run(call, output) : PAWL_E_NO_MEMORY;
}
