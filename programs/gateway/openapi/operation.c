#include "programs/gateway/openapi/operation.h"

#include <stdio.h>
#include <stdlib.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/openapi/document.h"

static const char *method_of(struct bytes key)
{
    static const char *const methods[][2] = {
        {"get", "GET"}, {"post", "POST"}, {"put", "PUT"}, {"patch", "PATCH"}, {"delete", "DELETE"}};
    for (size_t i = 0; i < sizeof methods / sizeof methods[0]; i++)
        if (text_is(key, methods[i][0]))
            return methods[i][1];
    return NULL;
}

static enum pawl_error text_keep(struct shape_compiler *compiler, struct bytes text,
                                 const char **text_out)
{
    *text_out = arena_string(compiler->arena, text);
    return *text_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error contents_compile(struct shape_compiler *compiler, struct bytes owner,
                                        const struct content **contents_out, uint32_t *count_out)
{
    struct members at = members_of(value_member(owner, "content"));
    struct content *content = arena_array(compiler->arena, at.count + 1, sizeof *content);
    if (content == NULL)
        return PAWL_E_NO_MEMORY;
    *contents_out = content;
    *count_out = at.count;
    for (; members_next(&at); content++) {
        const struct bytes schema = value_member(at.value, "schema");
        TRY(text_keep(compiler, at.key, &content->media_type));
        const bool is_json =
            text_is(at.key, "application/json") || strstr(content->media_type, "+json") != NULL;
        content->is_raw = !is_json || value_map_is_true(at.value, BYTES_LITERAL("x-raw"));
        if (is_json)
            TRY(shape_compile(compiler, schema.size > 0 ? schema : value_empty_map,
                              &content->shape));
    }
    return PAWL_OK;
}

static enum pawl_error responses_compile(struct shape_compiler *compiler,
                                         struct operation *operation)
{
    struct members at = members_of(value_member(operation->source, "responses"));
    struct response *responses = arena_array(compiler->arena, at.count + 1, sizeof *responses);
    if (responses == NULL)
        return PAWL_E_NO_MEMORY;
    operation->responses = responses;
    while (members_next(&at)) {
        struct response *response = &responses[operation->response_count];
        struct bytes source;
        const char *status;
        TRY(document_resolve(&compiler->resolver, at.value, &source, compiler->diag));
        TRY(text_keep(compiler, at.key, &status));
        if (strspn(status, "0123456789") != 3)
            continue;
        response->status = (unsigned)strtoul(status, NULL, 10);
        TRY(contents_compile(compiler, source, &response->contents, &response->content_count));
        operation->response_count++;
    }
    return PAWL_OK;
}

static enum pawl_error fallback_compile(struct shape_compiler *compiler,
                                        struct parameter *parameter)
{
    const struct bytes value = value_member(parameter->shape->source, "default");
    struct buffer json = {0};
    struct bytes text;
    if (value.size == 0)
        return PAWL_OK;
    if (value_string(value, &text))
        return text_keep(compiler, text, &parameter->fallback);
    json_write(value, JSON_COMPACT, &json);
    const enum pawl_error error = text_keep(compiler, buffer_bytes(&json), &parameter->fallback);
    buffer_done(&json);
    return error;
}

static enum pawl_error parameter_compile(struct shape_compiler *compiler, const char *path,
                                         struct bytes source, struct parameter *parameter)
{
    static const char *const kinds[] = {
        [IN_PATH] = "path parameter", [IN_QUERY] = "query parameter", [IN_HEADER] = "header"};
    char text[128];
    TRY(document_resolve(&compiler->resolver, source, &source, compiler->diag));
    const struct bytes location = value_map_string(source, BYTES_LITERAL("in"));
    const struct bytes schema = value_member(source, "schema");
    TRY(text_keep(compiler, value_map_string(source, BYTES_LITERAL("name")), &parameter->name));
    if (!list_has("path,query,header", location) || schema.size == 0)
        return diag_fail(compiler->diag, PAWL_E_INVALID,
                         "the parameter %s needs a schema and a supported location",
                         parameter->name);
    parameter->location = text_is(location, "path")    ? IN_PATH
                          : text_is(location, "query") ? IN_QUERY
                                                       : IN_HEADER;
    parameter->description = value_map_string(source, BYTES_LITERAL("description"));
    parameter->is_required = value_map_is_true(source, BYTES_LITERAL("required"));
    snprintf(text, sizeof text, "{%s}", parameter->name);
    const char *placeholder = strstr(path, text);
    if (parameter->location == IN_PATH && placeholder == NULL)
        return diag_fail(compiler->diag, PAWL_E_INVALID, "the path has no %s", text);
    for (const char *at = path + 1; placeholder != NULL && at < placeholder; at++)
        parameter->segment += *at == '/';
    snprintf(text, sizeof text, "the %s '%s'", kinds[parameter->location], parameter->name);
    TRY(text_keep(compiler, bytes_string(text), &parameter->subject));
    TRY(shape_compile(compiler, schema, &parameter->shape));
    return fallback_compile(compiler, parameter);
}

/* A parameter of the operation replaces the path item's parameter of the same name. */
static enum pawl_error parameters_compile(struct shape_compiler *compiler, struct bytes path_item,
                                          struct operation *operation)
{
    struct members lists[] = {members_of(value_member(path_item, "parameters")),
                              members_of(value_member(operation->source, "parameters"))};
    struct parameter *parameters =
        arena_array(compiler->arena, lists[0].count + lists[1].count + 1, sizeof *parameters);
    if (parameters == NULL)
        return PAWL_E_NO_MEMORY;
    operation->parameters = parameters;
    for (struct members *at = lists; at < lists + 2; at++)
        while (members_next(at)) {
            struct parameter parameter = {0};
            uint32_t i = 0;
            TRY(parameter_compile(compiler, operation->path, at->value, &parameter));
            while (i < operation->parameter_count &&
                   strcmp(parameters[i].name, parameter.name) != 0)
                i++;
            parameters[i] = parameter;
            operation->parameter_count += i == operation->parameter_count;
        }
    return PAWL_OK;
}

static enum pawl_error segments_compile(struct shape_compiler *compiler,
                                        struct operation *operation)
{
    uint32_t undeclared_count = 0;
    for (struct bytes rest = bytes_string(operation->path + 1); rest.data != NULL;) {
        const struct bytes segment = text_split(&rest, '/');
        const bool is_parameter = bytes_have_prefix(segment, BYTES_LITERAL("{"));
        if (operation->segment_count == PATH_SEGMENTS_MAX)
            return diag_fail(compiler->diag, PAWL_E_INVALID, "the path has too many segments");
        operation->segments[operation->segment_count++] =
            is_parameter ? bytes_of(NULL, 0) : segment;
        undeclared_count += is_parameter;
    }
    for (uint32_t i = 0; i < operation->parameter_count; i++)
        undeclared_count -= operation->parameters[i].location == IN_PATH;
    return undeclared_count == 0
               ? PAWL_OK
               : diag_fail(compiler->diag, PAWL_E_INVALID, "a path parameter is not declared");
}

static enum pawl_error operation_compile(struct shape_compiler *compiler,
                                         const struct members *path, struct operation *operation)
{
    const struct bytes id = value_map_string(operation->source, BYTES_LITERAL("operationId"));
    const struct bytes security = value_member(operation->source, "security");
    struct bytes body;
    if (id.size == 0 || !bytes_have_prefix(path->key, BYTES_LITERAL("/")))
        return diag_fail(compiler->diag, PAWL_E_INVALID, "it needs an operationId and a path");
    TRY(text_keep(compiler, id, &operation->id));
    TRY(text_keep(compiler, path->key, &operation->path));
    struct members tags = members_of(value_member(operation->source, "tags"));
    if (members_next(&tags))
        (void)value_string(tags.value, &operation->tag);
    operation->is_public = security.size > 0 && members_of(security).count == 0;
    operation->has_open_query = value_map_is_true(operation->source, BYTES_LITERAL("x-open-query"));
    operation->has_streamed_body =
        value_map_is_true(operation->source, BYTES_LITERAL("x-streamed-body"));
    operation->takes_large_values =
        value_map_is_true(operation->source, BYTES_LITERAL("x-large-values"));
    TRY(parameters_compile(compiler, path->value, operation));
    TRY(segments_compile(compiler, operation));
    TRY(document_resolve(&compiler->resolver, value_member(operation->source, "requestBody"), &body,
                         compiler->diag));
    operation->needs_body = value_map_is_true(body, BYTES_LITERAL("required"));
    TRY(contents_compile(compiler, body, &operation->bodies, &operation->body_count));
    return responses_compile(compiler, operation);
}

static enum pawl_error operation_add(struct api *api, struct shape_compiler *compiler,
                                     const struct members *path, const struct members *item)
{
    struct operation *operation = &api->operations[api->operation_count];
    operation->index = api->operation_count++;
    operation->method = method_of(item->key);
    operation->source = item->value;
    TRY(operation_compile(compiler, path, operation));
    for (const struct operation *other = api->operations; other < operation; other++)
        if (strcmp(other->id, operation->id) == 0)
            return diag_fail(compiler->diag, PAWL_E_INVALID, "%s has the same operationId",
                             other->path);
    return PAWL_OK;
}

enum pawl_error api_init(struct api *api, const struct fragment *fragments, struct pawl_diag *diag)
{
    struct pawl_diag why = {.text = "no memory"};
    size_t count = 1;
    *api = (struct api){0};
    TRY(document_merge(fragments, &api->arena, &api->document, diag));
    struct shape_compiler compiler = {.resolver = {.document = api->document, .arena = &api->arena},
                                      .arena = &api->arena,
                                      .diag = &why};
    const struct members paths = members_of(value_member(api->document, "paths"));
    for (struct members path = paths; members_next(&path);)
        count += members_of(path.value).count;
    api->operations = arena_array(&api->arena, count, sizeof *api->operations);
    if (api->operations == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the OpenAPI document");
    for (struct members path = paths; members_next(&path);)
        for (struct members item = members_of(path.value); members_next(&item);) {
            const enum pawl_error error =
                method_of(item.key) != NULL ? operation_add(api, &compiler, &path, &item) : PAWL_OK;
            if (error != PAWL_OK)
                return diag_fail(diag, error, "OpenAPI document: %s %.*s: %s", method_of(item.key),
                                 (int)path.key.size, (const char *)path.key.data, why.text);
        }
    const struct bytes schemas = value_member(value_member(api->document, "components"), "schemas");
    const struct bytes quota = value_member(schemas, "ExceededQuota");
    compiler.diag = diag;
    return quota.size > 0 ? shape_compile(&compiler, quota, &api->quota) : PAWL_OK;
}

void api_done(struct api *api)
{
    arena_done(&api->arena);
}

bool operation_has_parameter(const struct operation *operation, const char *name)
{
    for (uint32_t i = 0; i < operation->parameter_count; i++)
        if (strcmp(operation->parameters[i].name, name) == 0)
            return true;
    return false;
}

const struct response *operation_response(const struct operation *operation, unsigned status)
{
    for (uint32_t i = 0; i < operation->response_count; i++)
        if (operation->responses[i].status == status)
            return &operation->responses[i];
    return NULL;
}

unsigned operation_success(const struct operation *operation)
{
    for (uint32_t i = 0; i < operation->response_count; i++)
        if (operation->responses[i].status / 100 == 2)
            return operation->responses[i].status;
    return 200;
}

const struct content *response_json(const struct response *response)
{
    for (uint32_t i = 0; response != NULL && i < response->content_count; i++)
        if (response->contents[i].shape != NULL)
            return &response->contents[i];
    return NULL;
}
