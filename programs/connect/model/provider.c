#include "programs/connect/model/provider.h"

#include <stdio.h>
#include <strings.h>

#include "client/worker/assignment.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/authenticate.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/url.h"

#define COMPLETIONS_PATH "/chat/completions"

/* ---- settings ---- */

const char *provider_reserved_option(struct bytes options)
{
    static const char *const reserved[] = {"model", "messages", "tools", "stream", "n"};
    for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++)
        if (member_of(options, reserved[i]).size > 0)
            return reserved[i];
    return NULL;
}

/* The errors never show the URL, which may have a key by mistake. */
static enum pawl_error url_read(const struct document *document, struct bytes node,
                                const char **url_out)
{
    const char *base;
    struct url parsed;
    TRY(document_text(document, node, "url", &base));
    if (strpbrk(base, "@?#") != NULL)
        return document_fail(document, node,
                             "'url' cannot have a login, a query or a fragment; set 'key' instead");
    if ((strncasecmp(base, "http://", 7) != 0 && strncasecmp(base, "https://", 8) != 0) ||
        strstr(base, ":///") != NULL || !url_parse(document->arena, NULL, base, &parsed))
        return document_fail(document, node, "'url' must be like https://HOST/v1");
    if (strstr(base, COMPLETIONS_PATH) != NULL)
        return document_fail(document, node,
                             "'url' must be the base URL, without " COMPLETIONS_PATH);
    size_t length = strlen(base);
    while (base[length - 1] == '/')
        length--;
    char *url = arena_alloc(document->arena, length + sizeof COMPLETIONS_PATH);
    if (url == NULL)
        return PAWL_E_NO_MEMORY;
    snprintf(url, length + sizeof COMPLETIONS_PATH, "%.*s" COMPLETIONS_PATH, (int)length, base);
    *url_out = url;
    return PAWL_OK;
}

enum pawl_error provider_read(const struct document *document, const struct resource *resource,
                              struct provider *provider_out)
{
    const struct bytes node = resource->settings;
    const struct bytes key = member_of(node, "key"), options = member_of(node, "options");
    const char *reserved = provider_reserved_option(options), *value;
    *provider_out =
        (struct provider){.type = resource->type, .has_key = key.size > 0, .options = options};
    TRY(document_keys(document, node, resource->type, NAMES("url", "model", "key", "options")));
    TRY(document_require(document, node, resource->type, "url"));
    TRY(document_require(document, node, resource->type, "model"));
    TRY(url_read(document, member_of(node, "url"), &provider_out->url));
    TRY(document_member(document, node, "model", &provider_out->model));
    if (options.size > 0 && value_kind_of(options) != VALUE_MAP)
        return document_fail(document, options, "'options' must be a map");
    if (reserved != NULL)
        return document_fail(document, options, "'options' cannot set '%s'", reserved);
    if (key.size == 0)
        return PAWL_OK;
    if (value_kind_of(key) != VALUE_MAP)
        return document_fail(document, key, "'key' must be { file: PATH } or { env: NAME }");
    return secret_source_parse(document, key, "'key'", &provider_out->key, &value);
}

/* ---- a request ---- */

/* Returns the current key as an authentication policy of the language, or an empty view. */
static enum pawl_error policy_make(struct call *call, const struct provider *provider,
                                   struct bytes *policy_out)
{
    struct pawl_diag diag = {0};
    struct buffer policy = {0};
    const char *key;
    *policy_out = bytes_of(NULL, 0);
    if (!provider->has_key)
        return PAWL_OK;
    if (secret_source_read(&provider->key, &call->arena, &key, &diag) != PAWL_OK)
        return call_fail(call, "configuration", "%s has no key: %s; no request was sent",
                         provider->type, diag.text);
    pack_map(&policy, 1);
    pack_pair_string(&policy, "bearer", bytes_string(key));
    *policy_out = arena_take(&call->arena, &policy);
    return policy_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Finds the message in {error: {message}}, {error} or {message}, or in a list that starts so. */
static struct bytes error_message(struct bytes response)
{
    struct value_cursor elements = elements_of(response);
    (void)element_next(&elements, &response);
    struct bytes message = value_map_string(member_of(response, "error"), KEY("message"));
    if (message.size == 0)
        message = value_map_string(response, KEY("error"));
    return message.size > 0 ? message : value_map_string(response, KEY("message"));
}

static enum pawl_error response_reject(struct call *call, const struct provider *provider,
                                       const struct request *request, const struct answer *answer,
                                       struct bytes message)
{
    const long status = answer->status;
    const enum pawl_error error =
        message.size == 0 ? exchange_refused(call, request, answer)
                          : call_fail(call, "communication", "%s failed with status %ld: %s",
                                      provider->type, status, call_quote(call, message));
    call->problem.status = status >= 300 ? (uint32_t)status : 0;
    call->problem.retry_after_ms = answer->retry_after_ms;
    call->problem.is_final =
        status >= 300 && status < 500 && status != 408 && status != 409 && status != 429;
    return error;
}

enum pawl_error provider_post(struct call *call, const struct provider *provider, struct bytes body,
                              struct bytes *response_out)
{
    struct request request = {.method = "POST",
                              .uri = provider->url,
                              .has_body = true,
                              .body = json_text_of(&call->arena, body),
                              .is_at_most_once = assignment_is_at_most_once(call->task)};
    struct pawl_diag diag = {0};
    struct answer answer;
    struct bytes policy;
    if (request.body.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(policy_make(call, provider, &policy));
    TRY(request_header(call, &request, KEY("Content-Type"), KEY("application/json"), false));
    TRY(request_header(call, &request, KEY("traceparent"),
                       bytes_string(pawl_task_traceparent(call->task)), true));
    /* A redirect is not followed, because the operator has named only this address. */
    call->is_resource = true;
    TRY(authenticate_and_send(call, policy, &request, true, &answer));
    const enum pawl_error error =
        json_value_of(&call->arena, answer.body, &response_limits, response_out, &diag);
    const struct bytes message = error_message(*response_out);
    if (answer.status < 200 || answer.status > 299 ||
        (message.size > 0 && member_of(*response_out, "choices").size == 0))
        return response_reject(call, provider, &request, &answer, message);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        return call_fail(call, "communication",
                         "the response of %s is not JSON (%s); check the resource's 'url'",
                         provider->type, diag.text);
    return error;
}
