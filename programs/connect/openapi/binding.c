#include "programs/connect/openapi/binding.h"

#include "programs/connect/call/values.h"
#include "programs/connect/http/body.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/style.h"
#include "proto/text/json.h"

struct binding {
    struct call *call;
    struct bytes operation, given;
    struct request *request;
    struct buffer uri, query, cookies;
    struct buffer members; /* of the body */
    uint32_t member_count;
    struct bytes body;    /* given as a whole */
    bool is_for_resource; /* a named service, whose step has the next argument too */
    struct bytes body_argument;
};

static bool is_in(struct bytes parameter, const char *location)
{
    return bytes_equal(value_map_string(parameter, KEY("in")), bytes_string(location));
}

/* Returns the first parameter with this name, or an empty value. `location` NULL: in any. */
static struct bytes parameter_find(const struct binding *binding, struct bytes name,
                                   const char *location)
{
    struct value_cursor parameters =
        elements_of(value_map_part(binding->operation, KEY("parameters")));
    struct bytes parameter;
    while (element_next(&parameters, &parameter))
        if (bytes_equal(value_map_string(parameter, KEY("name")), name) &&
            (location == NULL || is_in(parameter, location)))
            return parameter;
    return bytes_of(NULL, 0);
}

/* Returns a string value that holds the JSON text of `value`. */
static struct bytes json_string_of(struct call *call, struct bytes value)
{
    struct buffer json = {0}, string = {0};
    json_write(value, JSON_COMPACT, &json);
    pack_string(&string, buffer_bytes(&json));
    string.is_failed |= json.is_failed;
    buffer_done(&json);
    return arena_take(&call->arena, &string);
}

static enum pawl_error parameter_append(struct call *call, enum location in, struct bytes parameter,
                                        struct bytes value, struct buffer *out)
{
    const struct bytes name = value_map_string(parameter, KEY("name"));
    const struct bytes as = value_map_string(parameter, KEY("as"));
    if (bytes_equal(as, KEY("json")) ||
        (bytes_equal(as, KEY("string")) && value_kind_of(value) == VALUE_MAP))
        value = json_string_of(call, value);
    if (value.data == NULL)
        return PAWL_E_NO_MEMORY;
    if ((bytes_equal(as, KEY("scalar")) && is_structured(value)) ||
        !style_append(in, parameter, name, value, out))
        return call_refuse(call, "configuration",
                           "the style of the parameter '%s' is unsupported or cannot represent "
                           "its value",
                           call_quote(call, name));
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error header_bind(struct binding *binding, struct bytes parameter,
                                   struct bytes value)
{
    struct buffer text = {0};
    enum pawl_error error = parameter_append(binding->call, IN_HEADER, parameter, value, &text);
    if (error == PAWL_OK)
        error = request_own_header(binding->call, binding->request,
                                   value_map_string(parameter, KEY("name")), buffer_bytes(&text));
    buffer_done(&text);
    return error;
}

static void member_bind(struct binding *binding, struct bytes name, struct bytes value)
{
    pack_string(&binding->members, name);
    pack_value(&binding->members, value);
    binding->member_count++;
}

/* Returns true for a map, and for a string with the JSON text of one. */
static bool is_object(struct bytes value)
{
    struct buffer parsed = {0};
    struct bytes text;
    if (!value_string(value, &text))
        return value_kind_of(value) == VALUE_MAP;

    /* As in json_body_of, text that only exceeds a limit of values is still JSON. */
    const enum pawl_error error = json_read(text, NULL, &parsed, NULL);
    const bool is_map = error == PAWL_OK ? value_kind_of(buffer_bytes(&parsed)) == VALUE_MAP
                                         : error != PAWL_E_INVALID;
    buffer_done(&parsed);
    return is_map;
}

/* Returns true for the request body if its name in `parameters` means a member of it. The whole
 * body is then the step's argument `body`, which only a named service has. */
static bool is_body_apart(const struct binding *binding, struct bytes parameter)
{
    if (!is_in(parameter, "body"))
        return false;
    if (binding->is_for_resource)
        return value_map_is_true(binding->operation, KEY("takesMembers")) ||
               value_kind_of(binding->body_argument) != VALUE_NULL;

    const struct bytes given = value_map_part(binding->given, KEY("body"));
    return value_map_is_true(parameter, KEY("hasBodyMember")) &&
           value_kind_of(given) != VALUE_NULL && !is_object(given);
}

/* Returns true if the step's argument `file` or `files` supplies the parameter. */
static bool is_attached(const struct binding *binding, struct bytes parameter)
{
    const struct request *request = binding->request;
    const struct bytes name = value_map_string(parameter, KEY("name"));

    for (size_t i = 0; i < request->part_count && is_in(parameter, "form"); i++)
        if (bytes_equal(bytes_string(request->parts[i].name), name))
            return true;
    return request->has_body && is_in(parameter, "body");
}

/* A field that takes one string gets a list as JSON, like the `blocks` of Slack. */
static enum pawl_error field_bind(struct binding *binding, struct bytes parameter,
                                  struct bytes value)
{
    if (value_kind_of(value) == VALUE_ARRAY && value_map_is_true(parameter, KEY("isString")) &&
        binding->is_for_resource)
        value = json_string_of(binding->call, value);
    if (value.data == NULL)
        return PAWL_E_NO_MEMORY;

    member_bind(binding, value_map_string(parameter, KEY("name")), value);
    return PAWL_OK;
}

static enum pawl_error parameter_bind(struct binding *binding, struct bytes parameter)
{
    const struct bytes name = value_map_string(parameter, KEY("name"));
    const bool is_body = is_in(parameter, "body"), is_apart = is_body_apart(binding, parameter);
    const struct bytes value =
        is_apart ? binding->body_argument : value_map_part(binding->given, name);
    /* The name "body" means the whole body only if no other parameter has it. */
    const bool is_shadowed = is_body && !is_apart &&
                             value_map_is_true(binding->operation, KEY("takesMembers")) &&
                             parameter_find(binding, name, NULL).data != parameter.data;
    /* Documents such as Slack's describe the login, which the resource adds, as a parameter. */
    const bool may_be_added =
        binding->is_for_resource && (is_in(parameter, "header") || is_in(parameter, "query") ||
                                     (is_in(parameter, "form") && bytes_equal(name, KEY("token"))));
    if (value_kind_of(value) == VALUE_NULL && value_map_is_true(parameter, KEY("takesEmptyMap")) &&
        !value_map_is_true(parameter, KEY("required")) && binding->member_count == 0 &&
        !binding->request->has_body)
        binding->body = value_empty_map;
    if (is_in(parameter, "query"))
        request_note_parameter(binding->request, name, value);
    if (is_in(parameter, "header") && value.size > 0 && value_kind_of(value) == VALUE_NULL)
        binding->request->omitted_header = name;
    if (value_kind_of(value) == VALUE_NULL || is_shadowed) {
        if (!value_map_is_true(parameter, KEY("required")) || may_be_added ||
            (is_body && binding->member_count > 0) || is_attached(binding, parameter))
            return PAWL_OK;
        return call_refuse(binding->call, "configuration", "the operation needs the parameter '%s'",
                           call_quote(binding->call, name));
    }
    if (is_in(parameter, "query"))
        return parameter_append(binding->call, IN_QUERY, parameter, value, &binding->query);
    if (is_in(parameter, "cookie"))
        return parameter_append(binding->call, IN_COOKIE, parameter, value, &binding->cookies);
    if (is_in(parameter, "header"))
        return header_bind(binding, parameter, value);
    if (is_in(parameter, "form"))
        return field_bind(binding, parameter, value);
    if (is_body)
        binding->body = value;
    return PAWL_OK;
}

static enum pawl_error parameters_bind(struct binding *binding)
{
    struct value_cursor cursor = members_of(binding->given);
    struct bytes name, value, parameter, first_member = {0};
    while (member_next(&cursor, &name, &value)) {
        parameter = parameter_find(binding, name, NULL);
        if (parameter.size > 0 && !is_body_apart(binding, parameter))
            continue;
        first_member = first_member.data == NULL ? name : first_member;
        member_bind(binding, name, value);
    }
    cursor = elements_of(value_map_part(binding->operation, KEY("parameters")));
    while (element_next(&cursor, &parameter))
        TRY(parameter_bind(binding, parameter));
    if (first_member.data != NULL &&
        (binding->body.size > 0 || !value_map_is_true(binding->operation, KEY("takesMembers"))))
        return call_refuse(binding->call, "configuration", "the operation has no parameter '%s'",
                           call_quote(binding->call, first_member));
    return PAWL_OK;
}

static enum pawl_error path_parameter_bind(struct binding *binding, struct bytes name)
{
    struct call *call = binding->call;
    const struct bytes parameter = parameter_find(binding, name, "path");
    const size_t size_before = binding->uri.size;
    if (parameter.size == 0)
        return call_refuse(call, "configuration",
                           "the operation's path has {%s}, but the document declares no such "
                           "path parameter",
                           call_quote(call, name));
    TRY(parameter_append(call, IN_PATH, parameter, value_map_part(binding->given, name),
                         &binding->uri));
    if (binding->uri.size == size_before)
        return call_refuse(call, "configuration",
                           "the path parameter '%s' is empty, which would select another "
                           "resource; no request was sent",
                           call_quote(call, name));
    return PAWL_OK;
}

static enum pawl_error uri_bind(struct binding *binding)
{
    const struct bytes template = value_map_string(binding->operation, KEY("uri"));
    for (size_t at = 0; at < template.size; at++) {
        const uint8_t *begin = template.data + at;
        const uint8_t *end = *begin == '{' ? memchr(begin, '}', template.size - at) : NULL;
        if (end == NULL) {
            buffer_append(&binding->uri, begin, 1);
            continue;
        }
        TRY(path_parameter_bind(binding, bytes_of(begin + 1, (size_t)(end - begin) - 1)));
        at += (size_t)(end - begin);
    }
    if (binding->uri.is_failed)
        return PAWL_E_NO_MEMORY;
    return request_uri(binding->call, binding->request, buffer_bytes(&binding->uri),
                       buffer_bytes(&binding->query));
}

/* A range is not a media type. The body takes its default type if the range includes that. */
static enum pawl_error media_type_bind(struct binding *binding)
{
    struct bytes type = value_map_string(binding->operation, KEY("mediaType"));
    if (request_find_header(binding->request, "content-type") != NULL || type.size == 0 ||
        content_is(type, "*/*"))
        return PAWL_OK;
    if (content_is(type, "text/*"))
        type = KEY("text/plain; charset=utf-8");
    else if (content_is(type, "application/*") || (content_is_range(type) && content_is_json(type)))
        type = KEY("application/json");
    else if (content_is_range(type))
        return call_refuse(binding->call, "configuration",
                           "cannot choose a media type for the body from the range %s; use "
                           "'call: http' with a Content-Type",
                           call_quote(binding->call, type));
    return request_own_header(binding->call, binding->request, KEY("Content-Type"), type);
}

/* A string that is JSON text is sent as it is, as in `call: http`. Any other one is quoted. */
static struct bytes json_body_of(struct call *call, struct bytes body)
{
    struct buffer parsed = {0};
    struct bytes text;
    const bool needs_quotes =
        value_string(body, &text) && json_read(text, NULL, &parsed, NULL) == PAWL_E_INVALID;
    buffer_done(&parsed);
    return needs_quotes ? json_string_of(call, body) : body;
}

static enum pawl_error body_bind(struct binding *binding)
{
    struct bytes body = binding->body;
    if (body.size == 0 && binding->member_count == 0)
        return PAWL_OK;
    if (binding->request->has_body && binding->request->part_count == 0)
        return call_refuse(binding->call, "configuration",
                           "'file' is the whole body, but 'parameters' has fields for it too");
    TRY(media_type_bind(binding));
    const struct header *type = request_find_header(binding->request, "content-type");
    if (body.size == 0) {
        struct buffer map = {0};
        pack_map(&map, binding->member_count);
        buffer_append(&map, binding->members.data, binding->members.size);
        body = arena_take(&binding->call->arena, &map);
    } else if (type != NULL && content_is_json(bytes_string(type->value))) {
        body = json_body_of(binding->call, body);
    }
    if (body.data == NULL || binding->members.is_failed)
        return PAWL_E_NO_MEMORY;
    return body_set(binding->call, binding->request, body,
                    value_map_part(binding->operation, KEY("fields")));
}

static enum pawl_error request_bind(struct binding *binding)
{
    TRY(request_method(binding->call, binding->request,
                       value_map_string(binding->operation, KEY("method"))));
    TRY(parameters_bind(binding));
    TRY(uri_bind(binding));
    if (binding->cookies.size > 0) {
        if (request_find_header(binding->request, "cookie") != NULL)
            return call_refuse(binding->call, "configuration",
                               "pass either the header Cookie or cookie parameters, not both");
        TRY(request_own_header(binding->call, binding->request, KEY("Cookie"),
                               buffer_bytes(&binding->cookies)));
    }
    return body_bind(binding);
}

static enum pawl_error binding_finish(struct binding *binding)
{
    const enum pawl_error error = request_bind(binding);
    buffer_done(&binding->uri);
    buffer_done(&binding->query);
    buffer_done(&binding->cookies);
    buffer_done(&binding->members);
    return error;
}

enum pawl_error binding_request(struct call *call, struct bytes operation, struct bytes given,
                                struct request *request_out)
{
    struct binding binding = {
        .call = call, .operation = operation, .given = given, .request = request_out};
    *request_out = (struct request){0};
    TRY(body_attach_files(call, request_out));
    return binding_finish(&binding);
}

enum pawl_error binding_extend(struct call *call, struct bytes operation, struct bytes given,
                               struct bytes body, struct request *request)
{
    struct binding binding = {.call = call,
                              .operation = operation,
                              .given = given,
                              .request = request,
                              .is_for_resource = true,
                              .body_argument = body};
    struct value_cursor parameters = elements_of(value_map_part(operation, KEY("parameters")));
    struct bytes parameter;
    bool takes_body = false, has_form = false;
    while (element_next(&parameters, &parameter)) {
        takes_body |= is_in(parameter, "body");
        has_form |= is_in(parameter, "form");
    }

    /* Version 2.0 describes the fields of a form as parameters. */
    if (!takes_body && has_form && value_kind_of(body) == VALUE_MAP) {
        binding.given = map_overlay(&call->arena, given.size > 0 ? given : value_empty_map, body);
        if (binding.given.data == NULL)
            return PAWL_E_NO_MEMORY;
    } else if (!takes_body && value_kind_of(body) != VALUE_NULL)
        return call_refuse(call, "configuration",
                           "the operation has no body; pass its fields in 'parameters'");
    return binding_finish(&binding);
}
