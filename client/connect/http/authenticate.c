#include "client/connect/http/authenticate.h"

#include <stdio.h>

#include "client/connect/http/content.h"
#include "client/connect/http/exchange.h"
#include "client/connect/http/kept.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"

enum {
    EARLY_MS = 30 * 1000,     /* a token is not used in its last moments */
    TOKEN_MS = 5 * 60 * 1000, /* of one that does not say how long it is good */
};

#define KEY(text) BYTES_LITERAL(text)

bool authenticate_anew(struct call *call, const struct request *request)
{
    static const char way[] = "Bearer ";
    const struct header *header = request_find_header(request, "authorization");
    return header != NULL && strncmp(header->value, way, strlen(way)) == 0 &&
           kept_drop(call->connector, bytes_string(header->value + strlen(way)));
}

/* ---- asking an authority ---- */

/* The members of the question, one after the other. */
struct form {
    struct call *call;
    bool is_json;
    struct buffer pairs; /* of a map, when it is JSON */
    uint32_t count;
};

static void form_add(struct form *form, const char *name, struct bytes value)
{
    struct buffer text = {.limit = 0};
    if (value.size == 0)
        return;
    pack_string(&text, value);
    if (form->is_json)
        pack_pair_string(&form->pairs, name, value);
    else
        content_pair_write(bytes_string(name), buffer_bytes(&text), &form->pairs);
    form->count++;
    buffer_done(&text);
}

/* A list of texts, as one with spaces. */
static void form_add_list(struct form *form, const char *name, struct bytes list)
{
    struct value_cursor cursor = value_cursor_of(list);
    struct value_head head;
    struct buffer text = {.limit = 0};
    struct bytes part, word;
    if (value_kind_of(list) != VALUE_ARRAY || value_next(&cursor, &head) != PAWL_OK)
        return;
    while (cursor.at != cursor.end && value_take(&cursor, &part) == PAWL_OK)
        if (value_string(part, &word)) {
            buffer_append(&text, " ", text.size > 0);
            buffer_append(&text, word.data, word.size);
        }
    form_add(form, name, buffer_bytes(&text));
    buffer_done(&text);
}

static void form_add_token(struct form *form, const char *name, const char *type, struct bytes from)
{
    form_add(form, name, value_map_string(from, KEY("token")));
    form_add(form, type, value_map_string(from, KEY("type")));
}

static enum pawl_error grant_add(struct form *form, struct bytes policy)
{
    struct bytes grant = value_map_string(policy, KEY("grant"));
    const struct bytes subject = value_map_part(policy, KEY("subject"));
    if (grant.size == 0)
        grant = KEY("client_credentials");
    if (bytes_equal(grant, KEY("authorization_code")))
        return call_refuse(form->call, "configuration",
                           "nobody is here to sign in for the grant authorization_code");
    form_add(form, "grant_type", grant);
    if (bytes_equal(grant, KEY("password"))) {
        form_add(form, "username", value_map_string(policy, KEY("username")));
        form_add(form, "password", value_map_string(policy, KEY("password")));
    } else if (bytes_equal(grant, KEY("refresh_token"))) {
        form_add(form, "refresh_token", value_map_string(subject, KEY("token")));
    } else {
        form_add_token(form, "subject_token", "subject_token_type", subject);
        form_add_token(form, "actor_token", "actor_token_type",
                       value_map_part(policy, KEY("actor")));
    }
    form_add_list(form, "scope", value_map_part(policy, KEY("scopes")));
    form_add_list(form, "audience", value_map_part(policy, KEY("audiences")));
    return PAWL_OK;
}

static enum pawl_error client_add(struct form *form, struct bytes client, struct request *request)
{
    const struct bytes way = value_map_string(client, KEY("authentication"));
    const struct bytes id = value_map_string(client, KEY("id"));
    const struct bytes secret = value_map_string(client, KEY("secret"));
    const struct bytes assertion = value_map_string(client, KEY("assertion"));
    if (bytes_equal(way, KEY("client_secret_basic"))) {
        request->user = arena_string(&form->call->arena, id);
        request->password = arena_string(&form->call->arena, secret);
        return request->user != NULL && request->password != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
    }
    form_add(form, "client_id", id);
    if (bytes_equal(way, KEY("client_secret_jwt")) || bytes_equal(way, KEY("private_key_jwt"))) {
        if (assertion.size == 0)
            return call_refuse(form->call, "configuration",
                               "the connector signs no assertions; client.assertion is missing");
        form_add(form, "client_assertion_type",
                 KEY("urn:ietf:params:oauth:client-assertion-type:jwt-bearer"));
        form_add(form, "client_assertion", assertion);
    } else if (!bytes_equal(way, KEY("none"))) {
        form_add(form, "client_secret", secret);
    }
    return PAWL_OK;
}

/* What an authority says, as a value in the arena. */
static enum pawl_error authority_ask(struct call *call, const struct request *request,
                                     struct bytes *value_out)
{
    struct answer answer = {.status = 0};
    struct buffer value = {.limit = 0};
    TRY(exchange_run(call, request, false, &answer));
    if (answer.status < 200 || answer.status > 299) {
        (void)exchange_refused(call, request, &answer);
        call->problem.type = "authentication";
        return PAWL_E_EXPRESSION;
    }
    enum pawl_error error = json_read(answer.body, NULL, &value, NULL);
    *value_out = arena_copy(&call->arena, buffer_bytes(&value));
    buffer_done(&value);
    if (error != PAWL_OK)
        return call_fail(call, "authentication", "%s answers with no JSON", request->uri);
    return value_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Two parts of a URI with one slash between them. */
static const char *join(struct call *call, struct bytes before, struct bytes after)
{
    struct buffer text = {.limit = 0};
    while (before.size > 0 && before.data[before.size - 1] == '/')
        before.size--;
    buffer_append(&text, before.data, before.size);
    if (after.size > 0 && after.data[0] != '/')
        buffer_append(&text, "/", 1);
    buffer_append(&text, after.data, after.size);
    const char *whole = arena_string(&call->arena, buffer_bytes(&text));
    buffer_done(&text);
    return whole;
}

/* OpenID Connect Discovery 1.0. */
static enum pawl_error endpoint_discover(struct call *call, struct bytes authority,
                                         const char **uri_out)
{
    static const char place[] = "/.well-known/openid-configuration";
    const struct bytes known = bytes_string(place);
    const bool is_whole =
        authority.size > known.size &&
        memcmp(authority.data + authority.size - known.size, known.data, known.size) == 0;
    struct request request = {.method = "GET"};
    struct bytes found;
    request.uri = is_whole ? arena_string(&call->arena, authority) : join(call, authority, known);
    if (request.uri == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(authority_ask(call, &request, &found));
    found = value_map_string(found, KEY("token_endpoint"));
    if (found.size == 0)
        return call_fail(call, "authentication", "%s names no token_endpoint", request.uri);
    *uri_out = arena_string(&call->arena, found);
    return *uri_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Where a token is asked for; of OpenID Connect, where that can be found out. */
static enum pawl_error authority_find(struct call *call, struct bytes policy, bool is_open_id,
                                      const char **uri_out)
{
    const struct bytes authority = value_map_string(policy, KEY("authority"));
    struct bytes path = value_map_string(value_map_part(policy, KEY("endpoints")), KEY("token"));
    if (authority.size == 0)
        return call_refuse(call, "configuration", "the authentication names no authority");
    if (path.size == 0)
        path = KEY("/oauth2/token");
    *uri_out = is_open_id ? arena_string(&call->arena, authority) : join(call, authority, path);
    return *uri_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error question_make(struct form *form, struct bytes policy,
                                     struct request *request)
{
    struct buffer body = {.limit = 0};
    TRY(grant_add(form, policy));
    TRY(client_add(form, value_map_part(policy, KEY("client")), request));
    if (form->is_json) {
        struct buffer map = {.limit = 0};
        pack_map(&map, form->count);
        buffer_append(&map, form->pairs.data, form->pairs.size);
        json_write(buffer_bytes(&map), JSON_COMPACT, &body);
        buffer_done(&map);
    } else {
        buffer_append(&body, form->pairs.data, form->pairs.size);
    }
    request->has_body = true;
    request->body = arena_copy(&form->call->arena, buffer_bytes(&body));
    buffer_done(&body);
    return request_header(form->call, request, KEY("Content-Type"),
                          form->is_json ? KEY("application/json") : KEY(CONTENT_FORM), false);
}

static enum pawl_error token_ask(struct call *call, const struct request *request,
                                 struct bytes question, struct bytes *token_out)
{
    struct bytes answer, part;
    int64_t seconds = 0;
    TRY(authority_ask(call, request, &answer));
    const struct bytes text = value_map_string(answer, KEY("access_token"));
    if (text.size == 0)
        return call_fail(call, "authentication", "%s gives no access_token", request->uri);
    *token_out = arena_copy(&call->arena, text);
    if (token_out->data == NULL)
        return PAWL_E_NO_MEMORY;
    const bool is_told = value_map_get(answer, KEY("expires_in"), &part) &&
                         value_integer(part, &seconds) && seconds > 0 && seconds < INT32_MAX;
    const uint64_t life_ms = is_told ? (uint64_t)seconds * 1000 : TOKEN_MS;
    if (life_ms > EARLY_MS)
        kept_put(call->connector, question, *token_out, life_ms - EARLY_MS);
    return PAWL_OK;
}

/* All by which one token differs from another. */
static struct bytes question_text(struct call *call, const struct request *request)
{
    const char *const user = request->user != NULL ? request->user : "";
    const char *const password = request->password != NULL ? request->password : "";
    const size_t size =
        strlen(request->uri) + strlen(user) + strlen(password) + request->body.size + 4;
    char *text = arena_alloc(&call->arena, size);
    if (text != NULL)
        snprintf(text, size, "%s\n%s\n%s\n%.*s", request->uri, user, password,
                 (int)request->body.size, (const char *)request->body.data);
    return bytes_string(text);
}

static enum pawl_error token_fetch(struct call *call, struct bytes policy, bool is_open_id,
                                   struct bytes *token_out)
{
    struct request request = {.method = "POST"};
    struct form form = {
        .call = call,
        .is_json =
            bytes_equal(value_map_string(value_map_part(policy, KEY("request")), KEY("encoding")),
                        KEY("application/json"))};
    const enum pawl_error error = question_make(&form, policy, &request);
    buffer_done(&form.pairs);
    TRY(error);
    TRY(authority_find(call, policy, is_open_id, &request.uri));
    const struct bytes question = question_text(call, &request);
    if (question.data == NULL)
        return PAWL_E_NO_MEMORY;
    *token_out = kept_get(call, question);
    if (token_out->data != NULL)
        return PAWL_OK;
    if (is_open_id)
        TRY(endpoint_discover(call, bytes_string(request.uri), &request.uri));
    return token_ask(call, &request, question, token_out);
}

/* ---- putting it in ---- */

static enum pawl_error bearer_set(struct call *call, struct request *request, struct bytes token)
{
    struct buffer text = {.limit = 0};
    if (token.size == 0)
        return call_refuse(call, "configuration", "the authentication has no token");
    TRY(masks_add(&call->masks, &call->arena, token));
    buffer_append(&text, "Bearer ", 7);
    buffer_append(&text, token.data, token.size);
    const enum pawl_error error =
        request_header(call, request, KEY("Authorization"), buffer_bytes(&text), true);
    buffer_done(&text);
    return error;
}

static enum pawl_error password_set(struct call *call, struct request *request, struct bytes from,
                                    bool is_digest)
{
    struct bytes user, password;
    if (!value_string(value_map_part(from, KEY("username")), &user) ||
        !value_string(value_map_part(from, KEY("password")), &password))
        return call_refuse(call, "configuration",
                           "the authentication has no username and password; a secret for it is "
                           "{\"username\": ..., \"password\": ...}");
    TRY(masks_add(&call->masks, &call->arena, password));
    request->user = arena_string(&call->arena, user);
    request->password = arena_string(&call->arena, password);
    request->is_digest = is_digest;
    return request->user != NULL && request->password != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error authenticate(struct call *call, struct bytes policy, struct request *request)
{
    struct bytes part, token;
    if (policy.size == 0 || value_kind_of(policy) == VALUE_NULL)
        return PAWL_OK;
    if (value_map_get(policy, KEY("basic"), &part))
        return password_set(call, request, part, false);
    if (value_map_get(policy, KEY("digest"), &part))
        return password_set(call, request, part, true);
    if (value_map_get(policy, KEY("bearer"), &part)) /* a secret may be the token itself */
        return bearer_set(call, request,
                          value_string(part, &token) ? token
                                                     : value_map_string(part, KEY("token")));
    const bool is_open_id = value_map_get(policy, KEY("oidc"), &part);
    if (!is_open_id && !value_map_get(policy, KEY("oauth2"), &part))
        return call_refuse(call, "configuration", "an authentication of no kind that is known");
    TRY(token_fetch(call, part, is_open_id, &token));
    return bearer_set(call, request, token);
}
