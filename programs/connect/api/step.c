#include "programs/connect/api/step.h"

#include <strings.h>

#include "client/worker/assignment.h"
#include "programs/connect/api/credentials.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "programs/connect/http/body.h"
#include "programs/connect/http/http.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/openapi/binding.h"
#include "programs/connect/openapi/operation.h"

enum { OPERATION_MS = 60 * 60 * 1000, REPORT_MS = 1000 };

/* ---- the arguments ---- */

static bool has_argument(const struct call *call, const char *name)
{
    return value_kind_of(value_member(call->arguments, name)) != VALUE_NULL;
}

static bool is_listed(struct bytes text, const char *const *words)
{
    while (*words != NULL && !bytes_equal(text, bytes_string(*words)))
        words++;
    return *words != NULL;
}

static enum pawl_error names_check(struct call *call)
{
    const bool is_operation = has_argument(call, "operation");
    const char *const *common =
        NAMES("headers", "body", "file", "files", "output", "redact", "redirect", "repeatable",
              "embedFiles", "store", "localNames", "sensitive");
    const char *const *own =
        is_operation ? NAMES("operation", "parameters") : NAMES("method", "path", "query");
    struct bytes name, value;

    for (struct value_cursor rest = members_of(call->arguments); member_next(&rest, &name, &value);)
        if (!is_listed(name, common) && !is_listed(name, own))
            return call_refuse(call, "configuration",
                               "unknown argument '%s'; the arguments are %s, headers, body, "
                               "file, files, embedFiles, output, store, localNames, redact, "
                               "redirect, repeatable and sensitive",
                               call_quote(call, name),
                               is_operation ? "operation, parameters" : "method, path, query");
    return PAWL_OK;
}

static enum pawl_error kind_check(struct call *call, const char *name, enum value_kind kind,
                                  const char *what)
{
    if (!has_argument(call, name) || value_kind_of(value_member(call->arguments, name)) == kind)
        return PAWL_OK;
    return call_refuse(call, "configuration", "'%s' must be %s", name, what);
}

static enum pawl_error arguments_check(struct call *call)
{
    TRY(names_check(call));
    if (!has_argument(call, "method") && !has_argument(call, "operation"))
        return call_refuse(call, "configuration",
                           "the call needs 'method' and 'path', or an 'operation'");

    /* A path from a field that is missing must not select the service's root. */
    const struct bytes path = value_member(call->arguments, "path");
    if (path.size > 0 && value_kind_of(path) != VALUE_STRING)
        return call_refuse(call, "configuration", "'path' must be a string");
    TRY(kind_check(call, "operation", VALUE_STRING, "a string"));
    TRY(kind_check(call, "parameters", VALUE_MAP, "a map"));
    TRY(kind_check(call, "embedFiles", VALUE_BOOL, "true or false"));
    TRY(kind_check(call, "localNames", VALUE_BOOL, "true or false"));
    TRY(kind_check(call, "redact", VALUE_BOOL, "true or false"));
    TRY(kind_check(call, "redirect", VALUE_BOOL, "true or false"));
    TRY(kind_check(call, "repeatable", VALUE_BOOL, "true or false"));

    const struct bytes form = value_map_string(call->arguments, KEY("output"));
    if (has_argument(call, "output") &&
        !is_listed(form, NAMES("content", "response", "raw", "file", "xml")))
        return call_refuse(call, "configuration",
                           "'output' must be content, response, raw, file or xml");
    return PAWL_OK;
}

/* ---- a method and a path ---- */

/* A link in a response, such as that of the next page, is a URL under the service's own. */
static bool url_strip(const char *url, struct bytes *path)
{
    const size_t size = strlen(url);
    if (!bytes_have_prefix(*path, bytes_string(url)))
        return false;

    const struct bytes rest = bytes_of(path->data + size, path->size - size);
    if (rest.size > 0 && rest.data[0] != '/' && rest.data[0] != '?')
        return false;
    *path = rest;
    return true;
}

static enum pawl_error endpoint_make(struct call *call, const struct api *api,
                                     struct bytes *endpoint_out)
{
    struct bytes path = value_map_string(call->arguments, KEY("path"));
    struct buffer joined = {0};
    const bool is_below =
        !has_argument(call, "path") || url_strip(api->url, &path) ||
        (bytes_have_prefix(path, KEY("/")) && !bytes_have_prefix(path, KEY("//")));
    if (bytes_have_prefix(path, KEY("***")))
        return call_refuse(call, "configuration",
                           "the path '%s' has a redacted address; no request was sent; if the "
                           "'url' of %s holds no token, declare it as { env: NAME, public: true }",
                           call_quote(call, path), api->type);
    if (!is_below)
        return call_refuse(call, "configuration",
                           "the path '%s' must begin with one '/', or with the 'url' of %s; no "
                           "request was sent",
                           call_quote(call, path), api->type);

    /* A fragment would be dropped, and some servers read a backslash as a slash. */
    for (size_t i = 0; i < path.size; i++)
        if (path.data[i] == '#' || path.data[i] == '\\' || path.data[i] == ' ')
            return call_refuse(call, "configuration",
                               "the path '%s' has a '%c'; encode data with @uri; no request was "
                               "sent",
                               call_quote(call, path), path.data[i]);

    buffer_append(&joined, api->url, strlen(api->url));
    buffer_append(&joined, path.data, path.size);
    *endpoint_out = arena_take(&call->arena, &joined);
    return endpoint_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error path_request(struct call *call, const struct api *api,
                                    struct request *request)
{
    struct bytes endpoint = {0};
    TRY(request_method(call, request, value_map_string(call->arguments, KEY("method"))));
    TRY(endpoint_make(call, api, &endpoint));
    TRY(request_endpoint(call, request, endpoint, call->arguments));

    if (!has_argument(call, "body"))
        return PAWL_OK;
    return body_set(call, request, value_member(call->arguments, "body"), bytes_of(NULL, 0));
}

/* ---- an operation ---- */

static enum pawl_error other_document_reject(void *diag, const char *uri,
                                             struct api_document *document_out)
{
    (void)uri, (void)document_out;
    return diag_fail(diag, PAWL_E_INVALID,
                     "a $ref names another document; bundle the documents into one file");
}

static enum pawl_error operation_get(struct call *call, const struct api *api,
                                     struct bytes *operation_out)
{
    const struct bytes id = value_map_string(call->arguments, KEY("operation"));
    struct pawl_diag diag = {0};
    struct buffer packed = {0}, operation = {0};
    pack_text(&packed, api->type);
    pack_string(&packed, id);
    const struct bytes key = arena_take(&call->arena, &packed);
    if (key.data == NULL)
        return PAWL_E_NO_MEMORY;

    *operation_out = kept_get(call, key);
    if (operation_out->data != NULL)
        return PAWL_OK;

    const struct resolver resolver = {.arena = &call->arena,
                                      .load = other_document_reject,
                                      .user = &diag,
                                      .diag = &diag,
                                      .server = api->url};
    const enum pawl_error error = operation_find(
        &resolver, (struct api_document){api->url, api->description}, id, &operation);
    *operation_out = arena_take(&call->arena, &operation);
    if (error == PAWL_E_INVALID || error == PAWL_E_NOT_FOUND)
        return call_refuse(call, "configuration", "the OpenAPI document of %s: %s", api->type,
                           diag.text);
    if (error != PAWL_OK || operation_out->data == NULL)
        return PAWL_E_NO_MEMORY;

    kept_put(call->connector, key, *operation_out, OPERATION_MS);
    return PAWL_OK;
}

static enum pawl_error operation_request(struct call *call, const struct api *api,
                                         struct request *request)
{
    struct bytes operation;
    if (api->description.size == 0)
        return call_refuse(call, "configuration",
                           "%s has no 'openapi' document; add one, or use 'method' and 'path'",
                           api->type);

    TRY(operation_get(call, api, &operation));
    return binding_extend(call, operation, value_member(call->arguments, "parameters"),
                          value_member(call->arguments, "body"), request);
}

/* ---- the step ---- */

/* The resource's other headers come last, but this one decides how the body is encoded. */
static enum pawl_error content_type_add(struct call *call, const struct credentials *credentials,
                                        struct request *request)
{
    struct node_pair pair;
    struct bytes type;

    EACH_PAIR (pair, value_member(credentials->settings, "headers"))
        if (pair.key.size == strlen("content-type") &&
            strncasecmp((const char *)pair.key.data, "content-type", pair.key.size) == 0 &&
            value_string(pair.value, &type))
            return request_header(call, request, pair.key, type, true);
    return PAWL_OK;
}

static bool method_is_idempotent(const char *method)
{
    return method_is_read(method) || strcmp(method, "PUT") == 0 || strcmp(method, "DELETE") == 0;
}

/* The cluster does not know that the step is unrepeatable, and dispatches it again after a timeout
 * or the loss of a connector. */
static enum pawl_error repetition_check(struct call *call, const struct api *api,
                                        struct request *request)
{
    call->is_unrepeatable = api->key_header == NULL && !method_is_idempotent(request->method) &&
                            !value_map_is_true(call->arguments, KEY("repeatable"));
    if (!call->is_unrepeatable)
        return PAWL_OK;

    if (assignment_is_in_doubt(call->task)) {
        call->effect.earlier = PAWL_EFFECT_UNKNOWN;
        assignment_note_unsent(call->task);

        /* The resource may have had another address then, so the message names none. */
        return call_refuse(call, "outcome-unknown",
                           "an earlier attempt may have arrived, and %s names no 'idempotency' "
                           "header; it is not sent again until you state that it had no effect",
                           api->type);
    }

    /* Only a compensation whose type has a limit gets a deadline. Report before that passes. */
    const uint64_t left_ms = assignment_left_ms(call->task);
    if (assignment_is_compensation(call->task) && left_ms != UINT64_MAX)
        request->timeout_ms = 1 + left_ms - (left_ms / 4 < REPORT_MS ? left_ms / 4 : REPORT_MS);
    return PAWL_OK;
}

/* Definitions rely on the removal of the slash, and only the service knows whether it matters. */
static void final_slash_note(struct call *call, const struct api *api)
{
    if (api->has_final_slash && !has_argument(call, "path") && !has_argument(call, "operation"))
        call_warn(call,
                  "the 'url' of %s ends with a slash, which a step without 'path' does not send; "
                  "set 'path: /' if the service needs it, and otherwise remove it from the 'url'",
                  api->type);
}

enum pawl_error api_run(struct call *call, const struct api *api, struct buffer *output)
{
    struct credentials credentials;
    if (!login_admit(api->login, call))
        return PAWL_E_NOT_READY;
    TRY(credentials_read(call, api, &credentials));
    TRY(arguments_check(call));

    struct request request = {.service = &credentials.service};
    TRY(request_headers_read(call, call->arguments, &request));
    TRY(body_attach_files(call, &request));
    TRY(content_type_add(call, &credentials, &request));
    TRY(has_argument(call, "operation") ? operation_request(call, api, &request)
                                        : path_request(call, api, &request));
    TRY(credentials_check(call, &credentials, &request));
    TRY(repetition_check(call, api, &request));
    final_slash_note(call, api);

    call->is_resource = true;
    const enum pawl_error error = http_send(call, &request, bytes_of(NULL, 0), output);
    if (call->is_unrepeatable) /* so that the cluster keeps a `try` from repeating it */
        assignment_note_keyless(call->task);
    return error;
}
