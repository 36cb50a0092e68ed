#include "programs/connect/openapi/openapi.h"
#include "client/worker/assignment.h"
#include "proto/base/http_method.h"

#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/http.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/http/resource.h"
#include "programs/connect/openapi/binding.h"
#include "programs/connect/openapi/operation.h"
#include "proto/text/json.h"
#include "proto/text/yaml.h"

enum {
    OPERATION_MS = 5 * 60 * 1000, /* a description that has changed is seen then */
    DOCUMENTS_MAX = 512,
};

/* The documents that one operation is read from. */
struct library {
    struct call *call;
    struct request request; /* for the first one */
    struct bytes authentication;
    struct {
        const char *uri; /* as requested */
        struct api_document document;
    } loaded[DOCUMENTS_MAX];
    size_t count;
};

/* ---- documents ---- */

/* Descriptions may be larger than what travels in a workflow. */
static enum pawl_error document_parse(struct call *call, const struct request *request,
                                      const struct answer *answer, struct bytes *root_out)
{
    struct pawl_diag diag = {.line = 0};
    struct buffer decoded = {0}, value = {0};
    struct arena scratch = {.limit = (size_t)512 << 20};
    const struct bytes text = content_decode(answer->body, answer->type, &decoded, NULL)
                                  ? buffer_bytes(&decoded)
                                  : answer->body;
    enum pawl_error error = json_read(text, &response_limits, &value, &diag);
    if (error == PAWL_E_INVALID)
        error = yaml_read(text, &response_limits, &scratch, &value, NULL, &diag);
    *root_out = arena_take(&call->arena, &value);
    buffer_done(&decoded);
    arena_done(&scratch);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        return call_refuse(call, "configuration", "%s cannot be read: line %d: %s",
                           request_place(call, request), diag.line, diag.text);
    return error == PAWL_OK && root_out->data == NULL ? PAWL_E_NO_MEMORY : error;
}

/* The credentials of the first document go only to its own origin. */
static enum pawl_error document_load(void *user, const char *uri, struct api_document *document_out)
{
    struct library *library = user;
    struct call *call = library->call;
    struct request request = {.method = "GET"};
    struct answer answer;
    struct url first, url;
    for (size_t i = 0; i < library->count; i++) {
        *document_out = library->loaded[i].document;
        if (strcmp(library->loaded[i].uri, uri) == 0 || strcmp(document_out->uri, uri) == 0)
            return PAWL_OK;
    }
    if (library->count == DOCUMENTS_MAX)
        return call_refuse(call, "configuration", "%s refers to more than %d documents",
                           request_place(call, &library->request), DOCUMENTS_MAX);
    TRY(request_uri(call, &request, bytes_string(uri), bytes_of(NULL, 0)));
    const bool is_same_origin = url_parse(&call->arena, NULL, library->request.uri, &first) &&
                                url_parse(&call->arena, NULL, uri, &url) &&
                                url_same_origin(&first, &url);
    TRY(resource_fetch(call, &request, is_same_origin ? library->authentication : value_null,
                       &answer));
    document_out->uri = answer.uri;
    TRY(document_parse(call, &request, &answer, &document_out->root));
    library->loaded[library->count].uri = uri;
    library->loaded[library->count++].document = *document_out;
    return PAWL_OK;
}

/* ---- the operation ---- */

static enum pawl_error operation_read(struct call *call, struct bytes resource, struct bytes id,
                                      struct bytes *operation_out)
{
    struct pawl_diag diag = {.line = 0};
    struct library library = {.call = call};
    const struct resolver resolver = {
        .arena = &call->arena, .load = document_load, .user = &library, .diag = &diag};
    struct api_document document;
    struct buffer operation = {0};
    TRY(resource_read(call, resource, &library.request, &library.authentication));
    TRY(document_load(&library, library.request.uri, &document));
    const enum pawl_error error = operation_find(&resolver, document, id, &operation);
    *operation_out = arena_take(&call->arena, &operation);
    if (error == PAWL_E_INVALID || error == PAWL_E_NOT_FOUND)
        return call_refuse(call, "configuration", "%s: %s", request_place(call, &library.request),
                           diag.text);
    return error == PAWL_OK && operation_out->data == NULL ? PAWL_E_NO_MEMORY : error;
}

/* It is kept by all that it was found with. One call at a time reads a document. */
static enum pawl_error operation_get(struct call *call, struct bytes *operation_out)
{
    const struct bytes resource = value_map_part(call->arguments, KEY("document"));
    const struct bytes id = value_map_string(call->arguments, KEY("operationId"));
    struct buffer packed = {0};
    struct kept_lock lock;
    pack_value(&packed, resource);
    pack_string(&packed, id);
    const struct bytes key = arena_take(&call->arena, &packed);
    if (key.data == NULL)
        return PAWL_E_NO_MEMORY;
    *operation_out = kept_get(call, key);
    if (operation_out->data != NULL)
        return PAWL_OK;
    TRY(kept_lock(call, resource, &lock));
    enum pawl_error error = PAWL_OK;
    *operation_out = kept_get(call, key);
    if (operation_out->data == NULL) {
        error = operation_read(call, resource, id, operation_out);
        if (error == PAWL_OK)
            kept_put(call->connector, key, *operation_out, OPERATION_MS);
    }
    kept_unlock(call->connector, &lock);
    return error;
}

enum pawl_error openapi_run(struct call *call, struct buffer *output)
{
    struct bytes operation;
    struct request request;
    TRY(operation_get(call, &operation));
    TRY(binding_request(call, operation, value_map_part(call->arguments, KEY("parameters")),
                        &request));
    /* The cluster does not know the method of the operation. */
    if (!http_method_is_idempotent(bytes_string(request.method)))
        assignment_note_keyless(call->task);
    return http_send(call, &request, value_map_part(call->arguments, KEY("authentication")),
                     output);
}
