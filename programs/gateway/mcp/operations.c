#include "programs/gateway/mcp/operations.h"

#include <assert.h>
#include <stdio.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/forward.h"
#include "programs/gateway/http/state.h"
#include "proto/text/json.h"
#include "proto/text/url_escape.h"

struct route operation_route(const struct request *request, struct bytes operation_id)
{
    const struct api *api = &request->gateway->api;
    struct route route = {.operation = NULL};
    for (uint32_t i = 0; i < api->operation_count && route.operation == NULL; i++)
        if (text_is(operation_id, api->operations[i].id))
            route.operation = &api->operations[i];
    assert(route.operation != NULL);
    for (uint32_t i = 0; i < route.operation->parameter_count; i++)
        if (strcmp(route.operation->parameters[i].name, "namespace") == 0)
            route.segments[route.operation->parameters[i].segment] = request->namespace_name;
    return route;
}

static struct route route_of(const struct request *request, struct bytes entry)
{
    return operation_route(request, value_map_string(entry, BYTES_LITERAL("operation")));
}

static bool is_read_only(struct bytes entry)
{
    return text_is(value_map_string(entry, BYTES_LITERAL("effect")), "read");
}

static bool is_omitted(struct bytes entry, struct bytes name)
{
    struct bytes text;
    for (struct members at = members_of(value_member(entry, "omit")); members_next(&at);)
        if (value_string(at.value, &text) && bytes_equal(text, name))
            return true;
    return false;
}

static bool is_argument(struct bytes entry, const struct parameter *parameter)
{
    return parameter->location != IN_HEADER && strcmp(parameter->name, "namespace") != 0 &&
           !is_omitted(entry, bytes_string(parameter->name));
}

static bool has_text_body(const struct operation *operation)
{
    return operation->body_count > 0 && operation->bodies[0].shape == NULL;
}

/* Returns a shape without properties if the body is absent or text. */
static const struct shape *body_shape(const struct operation *operation)
{
    static const struct shape none = {.type = SHAPE_OBJECT};
    return operation->body_count > 0 && !has_text_body(operation) ? operation->bodies[0].shape
                                                                  : &none;
}

/* Packs the keywords that mean the same in OpenAPI 3.0 and in JSON Schema 2020-12. */
static void shape_pack(const struct shape *shape, struct bytes description, struct buffer *out)
{
    static const char shared[] = "type,enum,pattern,minimum,maximum,minLength,maxLength,maxItems";
    struct pairs schema = {0};
    for (struct members at = members_of(shape->source); members_next(&at);)
        if (list_has(shared, at.key))
            pack_value(pairs_add(&schema, at.key), at.value);
    if (shape->items != NULL)
        shape_pack(shape->items, bytes_of(NULL, 0), pairs_add(&schema, BYTES_LITERAL("items")));
    if (description.size == 0)
        description = value_map_string(shape->source, BYTES_LITERAL("description"));
    if (description.size > 0)
        pack_string(pairs_add(&schema, BYTES_LITERAL("description")), description);
    pairs_pack_take(&schema, out);
}

struct arguments {
    struct pairs properties;
    struct buffer required;
    uint32_t required_count;
};

static void argument_add(struct arguments *arguments, struct bytes name, const struct shape *shape,
                         struct bytes description, bool is_required)
{
    shape_pack(shape, description, pairs_add(&arguments->properties, name));
    if (is_required)
        pack_string(&arguments->required, name);
    arguments->required_count += is_required;
}

static void input_schema_pack(const struct request *request, struct bytes entry,
                              const struct operation *operation, struct buffer *out)
{
    const struct shape *body = body_shape(operation);
    struct arguments arguments = {0};
    for (uint32_t i = 0; i < operation->parameter_count; i++) {
        const struct parameter *parameter = &operation->parameters[i];
        if (is_argument(entry, parameter))
            argument_add(&arguments, bytes_string(parameter->name), parameter->shape,
                         parameter->description, parameter->is_required);
    }
    for (uint32_t i = 0; i < body->property_count; i++) {
        const struct shape_property *property = &body->properties[i];
        if (!is_omitted(entry, property->name))
            argument_add(&arguments, property->name, property->shape, bytes_of(NULL, 0),
                         property->is_required);
    }
    if (has_text_body(operation)) {
        const struct bytes content =
            value_member(value_member(operation->source, "requestBody"), "content");
        const struct shape text = {
            .source =
                value_member(value_member(content, operation->bodies[0].media_type), "schema")};
        argument_add(&arguments, BYTES_LITERAL("source"), &text,
                     BYTES_LITERAL("The text, as YAML or JSON."), true);
    }
    struct members paging =
        members_of(value_member(request->operation->source, "x-paging-arguments"));
    while (is_read_only(entry) && members_next(&paging))
        pack_value(pairs_add(&arguments.properties, paging.key), paging.value);
    struct pairs schema = tool_schema_take(&arguments.properties);
    pack_array(pairs_add(&schema, BYTES_LITERAL("required")), arguments.required_count);
    buffer_append(&schema.packed, arguments.required.data, arguments.required.size);
    schema.packed.is_failed |= arguments.required.is_failed;
    buffer_done(&arguments.required);
    pairs_pack_take(&schema, out);
}

static struct members entries_of(const struct request *request)
{
    return members_of(value_member(request->operation->source, "x-tools"));
}

void operation_tools_write(struct request *request, struct bytes whoami, struct buffer *list_out)
{
    for (struct members at = entries_of(request); members_next(&at);) {
        const struct operation *operation = route_of(request, at.value).operation;
        const char *permission = request_member_text(request, operation->source, "x-permission");
        if (permission != NULL && strcmp(permission, "read") == 0)
            permission = "observe"; /* each of these tools also works without payloads */
        if (permission != NULL && !mcp_permits(request, whoami, permission))
            continue;
        struct pairs tool = tool_begin(value_map_string(at.value, BYTES_LITERAL("name")),
                                       value_map_string(at.value, BYTES_LITERAL("description")),
                                       is_read_only(at.value));
        input_schema_pack(request, at.value, operation,
                          pairs_add(&tool, BYTES_LITERAL("inputSchema")));
        tool_write_take(&tool, list_out);
    }
}

static void query_add(const char *name, struct bytes value, struct buffer *query)
{
    text_append(query, "&");
    text_append(query, name);
    text_append(query, "=");
    url_escape(value, query);
}

/* Turns the argument into the text of its parameter, which the operation then validates. */
static enum pawl_error parameter_put(struct request *request, const struct parameter *parameter,
                                     struct bytes value, struct route *route, struct buffer *query)
{
    struct bytes text;
    if (value.size == 0)
        return PAWL_OK;
    if (value_kind_of(value) == VALUE_MAP || value_kind_of(value) == VALUE_ARRAY)
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the argument '%s' must not be an object or an array", parameter->name);
    if (!value_string(value, &text))
        text = bytes_string(request_json(request, value));
    if (text.size > HEAD_BYTES_MAX || (text.size > 0 && memchr(text.data, 0, text.size) != NULL))
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the argument '%s' is too long, or contains NUL", parameter->name);
    if (parameter->location == IN_PATH)
        route->segments[parameter->segment] = (const char *)request_keep(request, text).data;
    else
        query_add(parameter->name, text, query);
    return PAWL_OK;
}

static enum pawl_error parameters_put(struct request *request, const struct tool_call *call,
                                      struct bytes entry, struct forward *forward)
{
    const struct operation *operation = forward->route.operation;
    struct buffer query = {0};
    enum pawl_error error = PAWL_OK;
    for (uint32_t i = 0; i < operation->parameter_count && error == PAWL_OK; i++) {
        const struct parameter *parameter = &operation->parameters[i];
        if (is_argument(entry, parameter))
            error = parameter_put(request, parameter, tool_argument(call, parameter->name),
                                  &forward->route, &query);
    }
    if (query.is_failed)
        error = diag_fail(&request->diag, PAWL_E_NO_MEMORY, "no memory for the arguments");
    forward->query = request_keep(request, buffer_bytes(&query));
    buffer_done(&query);
    return error;
}

static enum pawl_error body_write(const struct tool_call *call, const struct operation *operation,
                                  struct buffer *out, struct pawl_diag *diag)
{
    const struct shape *shape = body_shape(operation);
    struct pairs members = {0};
    struct buffer value = {0};
    struct bytes text;
    if (operation->body_count == 0)
        return PAWL_OK;
    if (has_text_body(operation)) {
        if (!value_string(tool_argument(call, "source"), &text))
            return diag_fail(diag, PAWL_E_INVALID, "the argument 'source' must be a string");
        buffer_append(out, text.data, text.size);
        return PAWL_OK;
    }
    for (uint32_t i = 0; i < shape->property_count; i++) {
        const struct bytes name = shape->properties[i].name;
        const struct bytes member = value_map_part(call->arguments, name);
        if (value_kind_of(member) != VALUE_NULL)
            pack_value(pairs_add(&members, name), member);
    }
    pairs_pack_take(&members, &value);
    rpc_value_write_take(&value, out);
    return PAWL_OK;
}

static bool arguments_check(struct request *request, const struct tool_call *call,
                            struct bytes entry, const struct operation *operation)
{
    struct buffer schema = {0};
    input_schema_pack(request, entry, operation, &schema);
    if (schema.is_failed)
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    const bool are_known =
        !schema.is_failed &&
        tool_arguments_check(request, call, value_member(buffer_bytes(&schema), "properties"));
    buffer_done(&schema);
    return are_known;
}

static enum pawl_error view_read(struct request *request, struct tool_call *call)
{
    const struct bytes part = tool_argument(call, "part"), offset = tool_argument(call, "offset");
    struct bytes pointer = BYTES_LITERAL("");
    int64_t start = 0;
    if ((part.size > 0 && !value_string(part, &pointer)) || pointer.size > RESULT_PART_BYTES_MAX ||
        (pointer.size > 0 && pointer.data[0] != '/'))
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the argument 'part' must be a JSON Pointer such as /output");
    if ((offset.size > 0 && !value_integer(offset, &start)) || start < 0 ||
        (start > 0 && pointer.size == 0))
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the argument 'offset' must be an integer from 0, and needs 'part'");
    call->view = (struct result_view){
        .is_repeatable = true, .part = request_keep(request, pointer), .offset = (size_t)start};
    return PAWL_OK;
}

static void entry_call(struct request *request, struct tool_call *call, struct bytes entry)
{
    struct forward forward = {.route = route_of(request, entry),
                              .headers = {{"Content-Type", NULL}}};
    const struct operation *operation = forward.route.operation;
    struct buffer body = {0};
    if (!arguments_check(request, call, entry, operation))
        return;
    if (operation->body_count > 0)
        forward.headers[0].value = operation->bodies[0].media_type;
    enum pawl_error error = parameters_put(request, call, entry, &forward);
    if (error == PAWL_OK && is_read_only(entry))
        error = view_read(request, call);
    if (error == PAWL_OK)
        error = body_write(call, operation, &body, &request->diag);
    if (error == PAWL_OK)
        request_forward(request, &forward, &body);
    else
        request_fail(request, error, "%s", request->diag.text);
}

bool operation_tool_call(struct request *request, struct tool_call *call)
{
    for (struct members at = entries_of(request); members_next(&at);)
        if (bytes_equal(value_map_string(at.value, BYTES_LITERAL("name")), call->name)) {
            entry_call(request, call, at.value);
            return true;
        }
    return false;
}
