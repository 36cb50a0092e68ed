#include "programs/connect/model/provider.h"

#include <stdio.h>
#include <strings.h>

#include "client/worker/assignment.h"
#include "programs/common/transfer/url.h"
#include "programs/connect/call/result.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/authenticate.h"
#include "programs/connect/http/content.h"
#include "programs/connect/model/attachment.h"
#include "programs/connect/model/relay.h"

#define COMPLETIONS_PATH "/chat/completions"

/* ---- settings ---- */

const char *provider_reserved_option(struct bytes options)
{
    static const char *const reserved[] = {"model", "messages", "tools", "stream", "n"};
    for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++)
        if (value_member(options, reserved[i]).size > 0)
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
        return document_fail(
            document, node,
            "'url' cannot have a login, a query or a fragment; set 'key' or 'query' instead");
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

static enum pawl_error query_read(const struct document *document, struct bytes map,
                                  const char **url)
{
    struct bytes name, node;
    if (map.size > 0 && value_kind_of(map) != VALUE_MAP)
        return document_fail(document, map, "'query' must be a map");
    for (struct value_cursor members = members_of(map); member_next(&members, &name, &node);) {
        struct buffer pair = {0};
        const char *value;
        TRY(document_text(document, node, "query", &value));
        url_pair_append(name, bytes_string(value), &pair);
        *url = pair.is_failed
                   ? NULL
                   : url_with_query(document->arena, bytes_string(*url), buffer_bytes(&pair));
        buffer_done(&pair);
        if (*url == NULL)
            return PAWL_E_NO_MEMORY;
    }
    return PAWL_OK;
}

static enum pawl_error header_read(const struct document *document, struct bytes node, bool has_key,
                                   struct provider_header *header)
{
    const struct bytes name = header->name;
    const bool is_authorization = word_is(name, "authorization");
    const char *value;
    if (!is_token(name))
        return document_fail(document, node, "the name of this header is invalid");
    if (is_authorization && has_key)
        return document_fail(document, node, "'key' also sets this header; remove one of them");
    if (value_kind_of(node) == VALUE_MAP)
        return secret_source_parse(document, node, "a header", &header->secret, &value);
    if (is_authorization || word_is(name, "api-key") || word_is(name, "x-api-key"))
        return document_fail(document, node, "'%.*s' must be { file: PATH } or { env: NAME }",
                             TEXT_OF(name));
    return document_text(document, node, "headers", &header->value);
}

static enum pawl_error headers_read(const struct document *document, struct bytes map,
                                    struct provider *provider)
{
    if (map.size == 0)
        return PAWL_OK;
    if (value_kind_of(map) != VALUE_MAP)
        return document_fail(document, map, "'headers' must be a map");
    struct node_pairs all = node_pairs_of(map);
    provider->headers = arena_array(document->arena, all.left + 1, sizeof *provider->headers);
    if (provider->headers == NULL)
        return PAWL_E_NO_MEMORY;
    for (struct node_pair pair; node_pair_next(&all, &pair);) {
        struct provider_header *header = &provider->headers[provider->header_count++];
        header->name = pair.key;
        TRY(header_read(document, pair.value, provider->has_key, header));
    }
    return PAWL_OK;
}

enum pawl_error provider_read(const struct document *document, const struct resource *resource,
                              struct provider *provider_out)
{
    const struct bytes node = resource->settings;
    const struct bytes key = value_member(node, "key"), options = value_member(node, "options");
    const char *reserved = provider_reserved_option(options), *value;
    *provider_out =
        (struct provider){.type = resource->type, .has_key = key.size > 0, .options = options};
    TRY(document_keys(document, node, resource->type,
                      NAMES("url", "model", "key", "headers", "query", "options")));
    TRY(document_require(document, node, resource->type, "url"));
    TRY(document_require(document, node, resource->type, "model"));
    TRY(url_read(document, value_member(node, "url"), &provider_out->url));
    TRY(query_read(document, value_member(node, "query"), &provider_out->url));
    TRY(headers_read(document, value_member(node, "headers"), provider_out));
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

static enum pawl_error secret_read(struct call *call, const struct provider *provider,
                                   const struct secret_source *source, const char **value_out)
{
    struct pawl_diag diag = {0};
    if (secret_source_read(source, &call->arena, value_out, &diag) != PAWL_OK)
        return call_fail(call, "configuration", "%s has no key: %s; no request was sent",
                         provider->type, diag.text);
    return masks_add_named(&call->masks, &call->arena, secret_source_name(source),
                           bytes_string(*value_out));
}

static enum pawl_error headers_add(struct call *call, const struct provider *provider,
                                   struct request *request)
{
    for (size_t i = 0; i < provider->header_count; i++) {
        const struct provider_header *header = &provider->headers[i];
        const char *value = header->value;
        if (value == NULL)
            TRY(secret_read(call, provider, &header->secret, &value));
        TRY(request_header(call, request, header->name, bytes_string(value), true));
    }
    return PAWL_OK;
}

/* Returns the current key as an authentication policy of the language, or an empty view. */
static enum pawl_error policy_make(struct call *call, const struct provider *provider,
                                   struct bytes *policy_out)
{
    struct buffer policy = {0};
    const char *key;
    *policy_out = bytes_of(NULL, 0);
    if (!provider->has_key)
        return PAWL_OK;
    TRY(secret_read(call, provider, &provider->key, &key));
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
    struct bytes message = value_map_string(value_member(response, "error"), KEY("message"));
    if (message.size == 0)
        message = value_map_string(response, KEY("error"));
    return message.size > 0 ? message : value_map_string(response, KEY("message"));
}

static bool error_has(struct bytes response, const char *key, const char *value)
{
    return word_is(value_map_string(value_member(response, "error"), bytes_string(key)), value);
}

static bool mentions(struct bytes message, const char *word)
{
    return message.size > 0 && memmem(message.data, message.size, word, strlen(word)) != NULL;
}

/* A proxy may keep only the message. A message about a limit that is too high can also name both
 * parameters. */
static bool rejects_max_tokens(struct bytes response)
{
    const struct bytes message = error_message(response);
    return (error_has(response, "param", "max_tokens") &&
            error_has(response, "code", "unsupported_parameter")) ||
           (mentions(message, "max_completion_tokens") &&
            (mentions(message, "supported") || mentions(message, "instead")));
}

/* Few providers name the parameter in a field, and each has its own wording. Without that field,
 * only a request that omits the format can tell. A rejected request uses no tokens. */
bool provider_may_reject_format(const struct call *call, struct bytes response)
{
    const long status = call->response.answer.status;
    const struct bytes parameter = value_map_string(value_member(response, "error"), KEY("param"));

    return (status == 400 || status == 422) &&
           (parameter.size == 0 || bytes_have_prefix(parameter, KEY("response_format")));
}

static enum pawl_error response_reject(struct call *call, const struct provider *provider,
                                       const struct request *request, const struct answer *answer,
                                       struct bytes response)
{
    const struct bytes message = error_message(response);
    const long status = answer->status;
    const enum pawl_error error =
        message.size == 0 ? exchange_refused(call, request, answer)
                          : call_fail(call, "communication", "%s failed with status %ld: %s",
                                      provider->type, status, call_quote(call, message));
    call->response.answer = *answer;
    call->problem.status = status >= 300 ? (uint32_t)status : 0;
    call->problem.retry_after_ms = answer->retry_after_ms;
    call->problem.is_final =
        (status >= 300 && status < 500 && status != 408 && status != 409 && status != 429) ||
        error_has(response, "code", "insufficient_quota") ||
        error_has(response, "type", "insufficient_quota");
    call->problem.is_retryable = status < 300 || answer->is_retryable;
    /* The provider itself reports that it has produced nothing, which a gateway cannot know. */
    if (request->is_write && message.size > 0 && status >= 400 && status != 502 && status != 504)
        effect_answer(&call->effect, PAWL_EFFECT_NONE);
    return error;
}

/* An error that arrives after the status 200 has the status that it stands for as its code, or
 * only a type. */
static enum pawl_error stream_reject(struct call *call, const struct provider *provider,
                                     struct request request, struct answer answer,
                                     struct bytes response)
{
    int64_t code = 0;
    if (value_integer(value_member(value_member(response, "error"), "code"), &code) &&
        code >= 400 && code <= 599)
        answer.status = (long)code;
    else if (error_has(response, "type", "invalid_request_error"))
        answer.status = 400;
    answer.is_retryable = answer_is_retryable(&answer, PAWL_EFFECT_UNKNOWN);
    answer.body = json_text_of(&call->arena, response);

    /* The model has started to answer, so this error does not show that nothing has happened. */
    request.is_write = false;
    return response_reject(call, provider, &request, &answer, response);
}

/* Leaves the response empty if the server does not stream it, as with most errors. */
static enum pawl_error stream_post(struct call *call, const struct provider *provider,
                                   struct bytes policy, const struct request *given,
                                   struct answer *answer_out, struct bytes *response_out)
{
    struct request request = *given;
    struct relay relay;
    relay_init(&relay, call, &request);

    enum pawl_error error = authenticate_and_send(call, policy, &request, true, answer_out);
    if (error == PAWL_OK && relay.state != RELAY_UNUSED)
        error = relay_response(&relay, response_out);
    if (error == PAWL_OK && relay.state == RELAY_ERROR)
        error = stream_reject(call, provider, request, *answer_out, *response_out);

    relay_done(&relay);
    return error;
}

static enum pawl_error body_post(struct call *call, const struct provider *provider,
                                 struct bytes body, struct bytes *response_out)
{
    struct request request = {.method = "POST",
                              .uri = provider->url,
                              .has_body = true,
                              .body = json_text_of(&call->arena, body),
                              .is_write = call_declares_effect(call),
                              .is_at_most_once =
                                  call->task != NULL && assignment_is_at_most_once(call->task)};
    struct pawl_diag diag = {0};
    struct answer answer;
    struct bytes policy;
    *response_out = bytes_of(NULL, 0);
    if (request.body.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(attachments_stream(call, request.body, &request.stream));
    TRY(policy_make(call, provider, &policy));
    TRY(request_header(call, &request, KEY("Content-Type"), KEY("application/json"), false));
    if (call->task != NULL)
        TRY(request_header(call, &request, KEY("traceparent"),
                           bytes_string(pawl_task_traceparent(call->task)), true));
    TRY(headers_add(call, provider, &request));
    /* A redirect is not followed, because the operator has named only this address. */
    call->is_resource = true;
    if (value_map_is_true(body, KEY("stream")))
        TRY(stream_post(call, provider, policy, &request, &answer, response_out));
    else
        TRY(authenticate_and_send(call, policy, &request, true, &answer));
    if (response_out->size > 0)
        return PAWL_OK;

    result_privacy_begin(call);
    const enum pawl_error error =
        json_value_of(&call->arena, answer.body, &response_limits, response_out, &diag);
    const struct bytes message = error_message(*response_out);
    if ((answer.status == 400 || answer.status == 422) &&
        value_member(body, "max_tokens").size > 0 && rejects_max_tokens(*response_out))
        return PAWL_E_UNSUPPORTED;
    if (answer.status < 200 || answer.status > 299 ||
        (message.size > 0 && value_member(*response_out, "choices").size == 0))
        return response_reject(call, provider, &request, &answer, *response_out);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        return call_fail(call, "communication",
                         "the response of %s is not JSON (%s); check the resource's 'url'",
                         provider->type, diag.text);
    return error;
}

/* ---- the login ---- */

static bool secret_append(const struct secret_source *source, struct arena *arena,
                          struct buffer *out)
{
    const char *secret;
    if (secret_source_read(source, arena, &secret, &(struct pawl_diag){0}) != PAWL_OK)
        return false;
    buffer_append(out, secret, strlen(secret));
    buffer_append(out, "\n", 1);
    return true;
}

/* A 401 does not say which secret is wrong: a proxy can have its own next to the model's key. */
static const char *secrets_read(const void *self, struct arena *arena)
{
    const struct provider *provider = self;
    struct buffer all = {0};
    bool is_read = !provider->has_key || secret_append(&provider->key, arena, &all);
    for (size_t i = 0; is_read && i < provider->header_count; i++)
        if (provider->headers[i].value == NULL)
            is_read = secret_append(&provider->headers[i].secret, arena, &all);
    const char *text = is_read && !all.is_failed ? arena_string(arena, buffer_bytes(&all)) : NULL;
    buffer_done(&all);
    return text;
}

enum pawl_error provider_post(struct call *call, const struct provider *provider, struct bytes body,
                              struct bytes *response_out)
{
    if (provider->login->type == NULL)
        return body_post(call, provider, body, response_out);
    const char *secrets = secrets_read(provider, &call->arena);
    const enum pawl_error error = body_post(call, provider, body, response_out);
    if (error == PAWL_E_EXPRESSION && (secrets == NULL || call->problem.status == 401)) {
        login_reject(provider->login, call, secrets);
        /* This step still fails: its own options may be the cause, and the designer shows it. */
        call->is_returned = call->task == NULL;
    }
    return error;
}

/* A server checks the key before it rejects a request without messages, which uses no tokens. */
static enum pawl_error login_probe(struct call *call, void *self)
{
    const struct provider *provider = self;
    struct buffer packed = {0};
    struct bytes response;
    pack_map(&packed, 1);
    pack_pair_string(&packed, "model", bytes_string(provider->model));
    const struct bytes body = arena_take(&call->arena, &packed);
    if (body.data == NULL)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error = provider_post(call, provider, body, &response);
    return call->problem.status == 400 || call->problem.status == 422 ? PAWL_OK : error;
}

void provider_login_init(struct provider *provider, struct login *login)
{
    bool has_secret = provider->has_key;
    for (size_t i = 0; i < provider->header_count; i++)
        has_secret |= provider->headers[i].value == NULL;
    provider->login = login;
    if (has_secret) /* it starts as usable, so that no model is contacted before a step */
        *login = (struct login){.type = provider->type,
                                .secrets_read = secrets_read,
                                .probe = login_probe,
                                .user = provider,
                                .is_usable = true};
}
