#include "programs/gateway/openapi/input.h"

#include <stdio.h>

#include "programs/gateway/base/config.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/openapi/validate.h"
#include "proto/base/suggestion.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

enum { NOT_ACCEPTABLE = 406, UNSUPPORTED_MEDIA_TYPE = 415 };

static enum pawl_error query_unknown(const struct operation *operation, const char *name,
                                     struct pawl_diag *diag)
{
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (uint32_t i = 0; i < operation->parameter_count; i++)
        if (operation->parameters[i].location == IN_QUERY)
            suggestion_offer(&suggestion, bytes_string(name),
                             bytes_string(operation->parameters[i].name));
    return diag_fail(diag, PAWL_E_INVALID, "unknown query parameter '%.64s'%s", name,
                     suggestion.text);
}

static enum pawl_error pair_read(const struct operation *operation, struct bytes pair,
                                 struct arena *arena, struct input *input, struct pawl_diag *diag)
{
    const char *name = NULL, *value = NULL;
    enum pawl_error error = percent_decode(text_split(&pair, '='), true, arena, &name);
    if (error == PAWL_OK)
        error = percent_decode(pair, true, arena, &value);
    if (error != PAWL_OK)
        return diag_fail(diag, error, "the query is not percent-encoded UTF-8 without NUL");
    for (uint32_t i = 0; i < operation->parameter_count; i++) {
        const struct parameter *parameter = &operation->parameters[i];
        if (parameter->location != IN_QUERY || strcmp(parameter->name, name) != 0)
            continue;
        if (input->parameters[i] != NULL)
            return diag_fail(
                diag, PAWL_E_INVALID, "%s is repeated%s", parameter->subject,
                parameter->shape->type == SHAPE_ARRAY ? "; separate its values with commas" : "");
        const bool is_bare_flag = pair.data == NULL && parameter->shape->type == SHAPE_BOOLEAN;
        input->parameters[i] = is_bare_flag ? "true" : value;
        return PAWL_OK;
    }
    return operation->has_open_query ? PAWL_OK : query_unknown(operation, name, diag);
}

/* Packs the text as the type that the shape expects if it has that form, and else as a string. */
static void text_pack(const struct shape *shape, struct bytes text, struct buffer *out)
{
    const enum shape_type type = shape != NULL ? shape->type : SHAPE_STRING;
    if (type == SHAPE_ARRAY) {
        uint32_t count = 1;
        for (size_t i = 0; i < text.size; i++)
            count += text.data[i] == ',';
        pack_array(out, count);
        while (count-- > 0)
            text_pack(shape->items, text_split(&text, ','), out);
        return;
    }
    const bool is_literal =
        type == SHAPE_BOOLEAN
            ? text_is(text, "true") || text_is(text, "false")
            : (type == SHAPE_INTEGER || type == SHAPE_NUMBER) && text.size > 0 &&
                  strspn((const char *)text.data,
                         type == SHAPE_INTEGER ? "-0123456789" : "-+.eE0123456789") >= text.size;
    if (!is_literal || json_read(text, NULL, out, NULL) != PAWL_OK)
        pack_string(out, text);
}

static enum pawl_error parameter_check(const struct parameter *parameter, const char *text,
                                       struct arena *arena, struct buffer *scratch,
                                       struct pawl_diag *diag)
{
    if (text == NULL)
        return parameter->is_required
                   ? diag_fail(diag, PAWL_E_INVALID, "%s is required", parameter->subject)
                   : PAWL_OK;
    if (parameter->location == IN_HEADER && !utf8_is_valid(bytes_string(text)))
        return diag_fail(diag, PAWL_E_INVALID, "%s is not UTF-8", parameter->subject);
    buffer_reset(scratch);
    text_pack(parameter->shape, bytes_string(text), scratch);
    if (scratch->is_failed)
        return PAWL_E_NO_MEMORY;
    return shape_validate(parameter->shape, buffer_bytes(scratch), parameter->subject, arena, diag);
}

static enum pawl_error parameters_read(const struct route *route, const struct message *message,
                                       struct arena *arena, struct input *input,
                                       struct pawl_diag *diag)
{
    const struct operation *operation = route->operation;
    input->parameters = arena_array(arena, operation->parameter_count + 1, sizeof(const char *));
    if (input->parameters == NULL)
        return PAWL_E_NO_MEMORY;
    for (struct bytes rest = message->query; rest.data != NULL;) {
        const struct bytes pair = text_split(&rest, '&');
        if (pair.size > 0)
            TRY(pair_read(operation, pair, arena, input, diag));
    }
    for (uint32_t i = 0; i < operation->parameter_count; i++) {
        const struct parameter *parameter = &operation->parameters[i];
        const char **text = &input->parameters[i];
        if (parameter->location == IN_PATH)
            *text = route->segments[parameter->segment];
        else if (parameter->location == IN_HEADER)
            *text = message->header(message->user, parameter->name);
        TRY(parameter_check(parameter, *text, arena, &input->body, diag));
        if (*text == NULL)
            *text = parameter->fallback;
    }
    buffer_reset(&input->body);
    return PAWL_OK;
}

static enum pawl_error accept_check(const struct operation *operation, const char *accept,
                                    struct input *input, struct pawl_diag *diag)
{
    const struct response *response = operation_response(operation, operation_success(operation));
    if (operation->is_public || response == NULL || response->content_count == 0)
        return PAWL_OK;
    for (uint32_t i = 0; i < response->content_count; i++)
        if (field_weight(accept, response->contents[i].media_type) > 0)
            return PAWL_OK;
    /* curl --json asks for JSON, which each line is. */
    if (strcmp(response->contents[0].media_type, "application/x-ndjson") == 0 &&
        field_weight(accept, "application/json") > 0)
        return PAWL_OK;
    input->status = NOT_ACCEPTABLE;
    return diag_fail(diag, PAWL_E_UNSUPPORTED, "the response is %s, which Accept excludes",
                     response->contents[0].media_type);
}

/* Returns the content with the media type, or else one whose wildcard covers it, or else NULL. */
static const struct content *content_find(const struct operation *operation, const char *type)
{
    const struct content *found = NULL;
    for (uint32_t i = 0; i < operation->body_count; i++) {
        const struct content *content = &operation->bodies[i];
        if (strcmp(content->media_type, type) == 0)
            return content;
        if (media_type_matches(bytes_string(content->media_type), bytes_string(type)))
            found = content;
    }
    return found;
}

static enum pawl_error media_type_reject(const struct operation *operation, struct input *input,
                                         struct pawl_diag *diag)
{
    char types[256] = "";
    for (uint32_t i = 0; i < operation->body_count; i++)
        snprintf(types + strlen(types), sizeof types - strlen(types), "%s%s", i > 0 ? " or " : "",
                 operation->bodies[i].media_type);
    input->status = UNSUPPORTED_MEDIA_TYPE;
    return diag_fail(diag, PAWL_E_UNSUPPORTED, "Content-Type must be %s, but is %.80s", types,
                     input->media_type[0] != '\0' ? input->media_type : "missing");
}

/* An MCP client sends the body as the arguments of a tool. */
static bool has_input(struct bytes body)
{
    const struct bytes arguments =
        value_map_part(value_map_part(body, BYTES_LITERAL("params")), BYTES_LITERAL("arguments"));

    return value_map_part(arguments.size > 0 ? arguments : body, BYTES_LITERAL("input")).size > 0;
}

enum pawl_error input_json_read_within(struct bytes text, const struct value_limits *limits,
                                       struct input *input, struct pawl_diag *diag)
{
    struct pawl_diag why = {0};
    const enum pawl_error error = json_read_large(text, limits, true, &input->body, &why);
    if (error == PAWL_OK)
        return PAWL_OK;

    /* A long number elsewhere, as in a result, reports what has happened already. */
    if (error == PAWL_E_INVALID &&
        json_read_large(text, limits, false, &input->body, NULL) == PAWL_OK &&
        !has_input(buffer_bytes(&input->body)))
        return PAWL_OK;
    return diag_fail(diag, error, "cannot read the JSON body at line %d, column %d: %s", why.line,
                     why.column, why.text);
}

enum pawl_error input_json_read(struct bytes text, struct input *input, struct pawl_diag *diag)
{
    /* A number can be larger as a value than as text. */
    static const struct value_limits limits = {
        .bytes_max = 3 * BODY_BYTES_MAX, .depth_max = BODY_DEPTH_MAX, .nodes_max = BODY_NODES_MAX};
    return input_json_read_within(text, &limits, input, diag);
}

/* Returns whether Content-Encoding lists anything but identity. */
static bool is_encoded(const char *header)
{
    for (struct bytes rest = bytes_string(header); rest.size > 0;) {
        const struct bytes coding = text_trim(text_split(&rest, ','));
        if (coding.size > 0 && !word_is(coding, "identity"))
            return true;
    }
    return false;
}

static enum pawl_error body_read(const struct operation *operation, const struct message *message,
                                 struct arena *arena, struct input *input, struct pawl_diag *diag)
{
    const struct bytes body = message->body;
    if (body.size == 0 && input->parsed.size == 0)
        return operation->needs_body ? diag_fail(diag, PAWL_E_INVALID, "the request needs a body")
                                     : PAWL_OK;
    if (operation->body_count == 0)
        return text_is(text_trim(body), "{}")
                   ? PAWL_OK
                   : diag_fail(diag, PAWL_E_INVALID, "this operation takes no body");
    const char *encoding = message->header(message->user, "Content-Encoding");
    if (is_encoded(encoding)) {
        input->status = UNSUPPORTED_MEDIA_TYPE;
        return diag_fail(diag, PAWL_E_UNSUPPORTED, "send the body without Content-Encoding");
    }
    const struct content *content = content_find(operation, input->media_type);
    if (content == NULL)
        return media_type_reject(operation, input, diag);
    if (content->is_raw || input->is_body_deferred)
        return PAWL_OK;
    if (input->parsed.size > 0)
        pack_value(&input->body, input->parsed);
    else
        TRY(input_json_read(body, input, diag));
    if (input->body.is_failed)
        return PAWL_E_NO_MEMORY;
    return shape_validate(content->shape, buffer_bytes(&input->body), "the body", arena, diag);
}

enum pawl_error input_read(const struct route *route, const struct message *message,
                           struct arena *arena, struct input *input, struct pawl_diag *diag)
{
    input->media_type = field_media_type(message->header(message->user, "Content-Type"), arena);
    if (input->media_type == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(parameters_read(route, message, arena, input, diag));
    TRY(accept_check(route->operation, message->header(message->user, "Accept"), input, diag));
    return body_read(route->operation, message, arena, input, diag);
}

void input_done(struct input *input)
{
    buffer_done(&input->body);
}
