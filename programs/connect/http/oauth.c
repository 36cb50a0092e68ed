#include "programs/connect/http/oauth.h"

#include <sodium.h>
#include <stdlib.h>
#include <strings.h>

#include "programs/common/transfer/url.h"
#include "programs/connect/call/shared_login.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/body.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/exchange.h"
#include "programs/connect/http/kept.h"
#include "proto/text/json.h"

enum {
    EXPIRY_MARGIN_MS = 30 * 1000,
    DEFAULT_LIFETIME_MS = 5 * 60 * 1000,
    MASKED_BYTES_MIN = 6, /* masking a shorter literal would garble the text around it */
};

#define TOKEN_EXCHANGE "urn:ietf:params:oauth:grant-type:token-exchange"

/* A token request under construction. */
struct grant {
    struct call *call;
    struct bytes policy, type;
    bool is_open_id;
    struct bytes refresh_token; /* the current one; empty for other grant types */
    struct bytes refresh_key;   /* under which a rotated one is cached */
    struct bytes response;      /* its JSON, also that of an error; empty: none */
    struct request request;
    struct buffer members; /* of the body */
    uint32_t member_count;
};

/* ---- the request ---- */

static void member_add(struct grant *grant, const char *name, struct bytes text)
{
    if (text.size == 0)
        return;
    pack_pair_string(&grant->members, name, text);
    grant->member_count++;
}

static enum pawl_error credential_mask(struct call *call, struct bytes text)
{
    return text.size < MASKED_BYTES_MIN ? PAWL_OK : masks_add(&call->masks, &call->arena, text);
}

static enum pawl_error credential_add(struct grant *grant, const char *name, struct bytes text)
{
    member_add(grant, name, text);
    return credential_mask(grant->call, text);
}

static enum pawl_error field_require(struct grant *grant, struct bytes text, const char *field)
{
    if (text.size > 0)
        return PAWL_OK;
    return call_refuse(grant->call, "configuration", "the grant %s needs '%s'",
                       call_quote(grant->call, grant->type), field);
}

static void space_separated_add(struct grant *grant, const char *name, struct bytes list)
{
    struct value_cursor elements = elements_of(list);
    struct buffer text = {0};
    struct bytes element;
    while (element_next(&elements, &element)) {
        buffer_append(&text, " ", text.size > 0);
        value_text_append(element, &text);
    }
    if (value_kind_of(list) == VALUE_STRING) /* a policy from a secret has no schema */
        value_text_append(list, &text);
    member_add(grant, name, buffer_bytes(&text));
    grant->members.is_failed |= text.is_failed;
    buffer_done(&text);
}

static void audiences_add(struct grant *grant)
{
    const struct bytes audiences = value_map_part(grant->policy, KEY("audiences"));
    struct value_cursor elements = elements_of(audiences);
    struct bytes element;
    const bool has_several = element_next(&elements, &element) && elements.at != elements.end;
    if (!has_several || !bytes_equal(grant->type, KEY(TOKEN_EXCHANGE))) {
        space_separated_add(grant, "audience", audiences);
        return;
    }
    pack_text(&grant->members, "audience"); /* RFC 8693, 2.1: the parameter is repeated */
    pack_value(&grant->members, audiences);
    grant->member_count++;
}

static enum pawl_error grant_members_add(struct grant *grant)
{
    const struct bytes policy = grant->policy;
    const struct bytes subject = value_map_part(policy, KEY("subject"));
    const struct bytes actor = value_map_part(policy, KEY("actor"));
    if (bytes_equal(grant->type, KEY("authorization_code")))
        return call_refuse(grant->call, "configuration",
                           "nobody is here to sign in for the grant authorization_code");
    member_add(grant, "grant_type", grant->type);
    if (bytes_equal(grant->type, KEY("password"))) {
        TRY(field_require(grant, value_map_string(policy, KEY("username")), "username"));
        member_add(grant, "username", value_map_string(policy, KEY("username")));
        TRY(credential_add(grant, "password", value_map_string(policy, KEY("password"))));
    } else if (bytes_equal(grant->type, KEY("refresh_token"))) {
        TRY(field_require(grant, grant->refresh_token, "subject.token"));
        TRY(credential_add(grant, "refresh_token", grant->refresh_token));
    } else {
        if (bytes_equal(grant->type, KEY(TOKEN_EXCHANGE)))
            TRY(field_require(grant, value_map_string(subject, KEY("token")), "subject.token"));
        TRY(credential_add(grant, "subject_token", value_map_string(subject, KEY("token"))));
        member_add(grant, "subject_token_type", value_map_string(subject, KEY("type")));
        TRY(credential_add(grant, "actor_token", value_map_string(actor, KEY("token"))));
        member_add(grant, "actor_token_type", value_map_string(actor, KEY("type")));
    }
    space_separated_add(grant, "scope", value_map_part(policy, KEY("scopes")));
    audiences_add(grant);
    return PAWL_OK;
}

static struct bytes escaped(struct call *call, struct bytes text)
{
    struct buffer out = {0};
    url_escape(text, &out);
    return arena_take(&call->arena, &out);
}

static enum pawl_error client_add(struct grant *grant)
{
    struct call *call = grant->call;
    const struct bytes client = value_map_part(grant->policy, KEY("client"));
    const struct bytes method = value_map_string(client, KEY("authentication"));
    const struct bytes id = value_map_string(client, KEY("id"));
    const struct bytes secret = value_map_string(client, KEY("secret"));
    const struct bytes assertion = value_map_string(client, KEY("assertion"));
    if (bytes_equal(method, KEY("client_secret_basic"))) { /* RFC 6749, 2.3.1: form-encoded */
        const struct bytes user = escaped(call, id), password = escaped(call, secret);
        if (user.data == NULL || password.data == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(credential_mask(call, secret));
        return request_password(call, &grant->request, user, password, false);
    }
    member_add(grant, "client_id", id);
    if (method.size == 0 || bytes_equal(method, KEY("client_secret_post")))
        return credential_add(grant, "client_secret", secret);
    if (bytes_equal(method, KEY("none")))
        return PAWL_OK;
    if (!bytes_equal(method, KEY("client_secret_jwt")) &&
        !bytes_equal(method, KEY("private_key_jwt")))
        return call_refuse(call, "configuration", "unknown client.authentication '%s'",
                           call_quote(call, method));
    if (assertion.size == 0)
        return call_refuse(call, "configuration",
                           "the connector signs no assertions; client.assertion is missing");
    member_add(grant, "client_assertion_type",
               KEY("urn:ietf:params:oauth:client-assertion-type:jwt-bearer"));
    return credential_add(grant, "client_assertion", assertion);
}

static enum pawl_error request_build(struct grant *grant)
{
    struct call *call = grant->call;
    struct buffer map = {0};
    const struct bytes encoding =
        value_map_string(value_map_part(grant->policy, KEY("request")), KEY("encoding"));
    TRY(grant_members_add(grant));
    TRY(client_add(grant));
    pack_map(&map, grant->member_count);
    buffer_append(&map, grant->members.data, grant->members.size);
    const struct bytes body = arena_take(&call->arena, &map);
    if (body.data == NULL || grant->members.is_failed)
        return PAWL_E_NO_MEMORY;
    TRY(request_header(call, &grant->request, KEY("Content-Type"),
                       content_is_json(encoding) ? encoding : KEY(CONTENT_FORM), false));
    return body_set(call, &grant->request, body, bytes_of(NULL, 0));
}

/* ---- the authorization server ---- */

/* Sends a request and returns the JSON of the response, of an error response too. */
static enum pawl_error server_ask(struct call *call, struct request *request,
                                  struct bytes *value_out)
{
    struct answer answer = {0};
    struct buffer value = {0};
    TRY(request_header(call, request, KEY("Accept"), KEY("application/json"), false));
    TRY(exchange_run(call, request, false, &answer));
    const enum pawl_error error = json_read(answer.body, NULL, &value, NULL);
    *value_out = arena_take(&call->arena, &value);
    if (answer.status < 200 || answer.status > 299) {
        (void)exchange_refused(call, request, &answer);
        call->problem.type = "authentication";
        return PAWL_E_EXPRESSION;
    }
    if (error != PAWL_OK)
        return call_fail(call, "authentication", "%s answers with no JSON",
                         request_place(call, request));
    return value_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Appends a path to the authority, with one slash between them. */
static const char *path_join(struct call *call, struct bytes authority, struct bytes path)
{
    struct buffer text = {0};
    while (authority.size > 0 && authority.data[authority.size - 1] == '/')
        authority.size--;
    buffer_append(&text, authority.data, authority.size);
    buffer_append(&text, "/", !bytes_have_prefix(path, KEY("/")));
    buffer_append(&text, path.data, path.size);
    return (const char *)arena_take(&call->arena, &text).data;
}

/* OpenID Connect Discovery 1.0, section 4. */
static enum pawl_error endpoint_discover(struct call *call, struct bytes authority,
                                         const char **uri_out)
{
    const struct bytes path = KEY("/.well-known/openid-configuration");
    struct request request = {.method = "GET"};
    struct bytes configuration = {0};
    request.uri = memmem(authority.data, authority.size, path.data, path.size) != NULL
                      ? arena_string(&call->arena, authority)
                      : path_join(call, authority, path);
    if (request.uri == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(server_ask(call, &request, &configuration));
    const struct bytes endpoint = value_map_string(configuration, KEY("token_endpoint"));
    if (endpoint.size == 0)
        return call_fail(call, "authentication", "%s names no token_endpoint",
                         request_place(call, &request));
    *uri_out = arena_string(&call->arena, endpoint);
    return *uri_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error endpoint_find(const struct grant *grant, const char **uri_out)
{
    struct call *call = grant->call;
    const struct bytes authority = value_map_string(grant->policy, KEY("authority"));
    const struct bytes path =
        value_map_string(value_map_part(grant->policy, KEY("endpoints")), KEY("token"));
    if (authority.size == 0)
        return call_refuse(call, "configuration", "the authentication names no authority");
    if (grant->is_open_id)
        return endpoint_discover(call, authority, uri_out);
    if (bytes_have_prefix(path, KEY("https://")) || bytes_have_prefix(path, KEY("http://")))
        *uri_out = arena_string(&call->arena, path);
    else
        *uri_out = path_join(call, authority, path.size > 0 ? path : KEY("/oauth2/token"));
    return *uri_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* ---- the response ---- */

/* RFC 6749, 7.1. Servers use many names for a bearer token, so only the registered types that
 * need a different kind of request are rejected. */
static enum pawl_error token_type_check(struct call *call, struct bytes response)
{
    static const char *const unsupported[] = {"mac", "DPoP", "PoP", "N_A"};
    const struct bytes type = value_map_string(response, KEY("token_type"));
    for (size_t i = 0; i < sizeof unsupported / sizeof unsupported[0]; i++)
        if (type.size == strlen(unsupported[i]) &&
            strncasecmp((const char *)type.data, unsupported[i], type.size) == 0)
            return call_refuse(call, "authentication",
                               "the token has the type %s; only bearer tokens are supported",
                               unsupported[i]);
    return PAWL_OK;
}

/* Returns the claims of a JSON Web Token; empty for an opaque token. */
static struct bytes claims_of(struct call *call, struct bytes token)
{
    struct buffer claims = {0};
    const char *dot = memchr(token.data, '.', token.size), *end;
    uint8_t *json = arena_alloc(&call->arena, token.size);
    size_t size;
    if (dot != NULL && json != NULL &&
        sodium_base642bin(json, token.size, dot + 1, strlen(dot + 1), NULL, &size, &end,
                          sodium_base64_VARIANT_URLSAFE_NO_PADDING) == 0 &&
        json_read(bytes_of(json, size), NULL, &claims, NULL) != PAWL_OK)
        buffer_reset(&claims);
    return arena_take(&call->arena, &claims);
}

static enum pawl_error issuer_check(const struct grant *grant, struct bytes token)
{
    struct value_cursor issuers = elements_of(value_map_part(grant->policy, KEY("issuers")));
    struct bytes element, allowed;
    if (issuers.at == issuers.end)
        return PAWL_OK;
    const struct bytes issuer = value_map_string(claims_of(grant->call, token), KEY("iss"));
    if (issuer.size == 0)
        return PAWL_OK;
    while (element_next(&issuers, &element))
        if (value_string(element, &allowed) && bytes_equal(allowed, issuer))
            return PAWL_OK;
    return call_refuse(grant->call, "authentication",
                       "the token was issued by '%s', which is not listed in 'issuers'",
                       call_quote(grant->call, issuer));
}

/* Some servers send expires_in as a string. Others send what is left of an earlier token, which
 * can be 0. */
uint64_t oauth_lifetime_ms(struct call *call, struct bytes response)
{
    struct buffer number = {0};
    struct bytes expires_in;
    if (value_map_get(response, KEY("expires_in"), &expires_in))
        value_text_append(expires_in, &number);
    const char *text = (const char *)arena_take(&call->arena, &number).data;
    char *end = NULL;
    const double seconds = text != NULL ? strtod(text, &end) : 0;
    const uint64_t ms = end != text && seconds >= 0 && seconds < INT32_MAX
                            ? (uint64_t)(seconds * 1000)
                            : DEFAULT_LIFETIME_MS;
    return ms - (ms / 2 < EXPIRY_MARGIN_MS ? ms / 2 : EXPIRY_MARGIN_MS);
}

const char *oauth_error_of(struct call *call, struct bytes response)
{
    static const char *const keys[] = {"error", "error_description"};
    struct buffer text = {0};

    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        const struct bytes part = value_map_string(response, bytes_string(keys[i]));
        buffer_append(&text, ": ", part.size > 0 ? 2 : 0);
        buffer_append(&text, part.data, part.size);
    }
    return call_quote(call, arena_take(&call->arena, &text));
}

static enum pawl_error token_request(struct grant *grant, struct bytes key, struct bytes *token_out)
{
    struct call *call = grant->call;
    const bool is_refresh = bytes_equal(grant->type, KEY("refresh_token"));
    /* The response may hold the only valid refresh token, so it outlives a cancelled step. */
    grant->request.method = "POST";
    grant->request.is_uninterruptible = is_refresh;
    TRY(request_build(grant));
    if (grant->request.uri == NULL)
        TRY(endpoint_find(grant, &grant->request.uri));
    TRY(server_ask(call, &grant->request, &grant->response));
    const struct bytes response = grant->response;
    const struct bytes token = value_map_string(response, KEY("access_token"));
    if (token.size == 0)
        return call_fail(call, "authentication", "%s gives no access_token%s",
                         request_place(call, &grant->request), oauth_error_of(call, response));
    *token_out = bytes_string(arena_string(&call->arena, token));
    if (token_out->data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(token_type_check(call, response));
    TRY(issuer_check(grant, *token_out));
    kept_put(call->connector, key, *token_out, oauth_lifetime_ms(call, response));
    return PAWL_OK;
}

/* ---- refresh tokens ---- */

static struct bytes configured_token(const struct grant *grant)
{
    return value_map_string(value_map_part(grant->policy, KEY("subject")), KEY("token"));
}

static void loss_explain(struct call *call)
{
    const struct pawl_problem problem = call->problem;

    (void)call_fail(call, problem.type,
                    "the login is lost: its refresh token has expired, was revoked, or was already "
                    "used, as after a restore or by 'pawl dev' without --data; authorize again, "
                    "and put the new refresh token into the secret; %s",
                    call->detail);
    call->problem = problem;
}

/* RFC 6749, 6. A replaced token is never offered again: a server that detects its reuse revokes
 * the login. */
static enum pawl_error refresh_request(struct grant *grant, struct bytes key,
                                       struct login_tokens *tokens)
{
    const bool offers_rotated = tokens->refresh.size > 0 && !tokens->is_rejected;
    struct bytes access = {0};
    grant->refresh_token = offers_rotated ? tokens->refresh : configured_token(grant);

    const enum pawl_error error = token_request(grant, key, &access);
    tokens->access = error == PAWL_OK ? access : bytes_of(NULL, 0);
    tokens->life_ms = oauth_lifetime_ms(grant->call, grant->response);

    const struct bytes rotated = value_map_string(grant->response, KEY("refresh_token"));
    if (rotated.size > 0 && !bytes_equal(rotated, grant->refresh_token)) {
        tokens->refresh = rotated;
        tokens->rotation_count++;
        tokens->is_rejected = false;
    } else if (error == PAWL_E_EXPRESSION &&
               bytes_equal(value_map_string(grant->response, KEY("error")), KEY("invalid_grant"))) {
        tokens->is_rejected = false;
        loss_explain(grant->call);
    }
    return error;
}

static enum pawl_error tokens_renew(struct grant *grant, struct bytes key, struct bytes digest,
                                    struct shared_login *login)
{
    struct call *call = grant->call;
    struct login_tokens *tokens = &login->tokens;

    /* Workflows can bring the token of each customer, and a namespace has few records. */
    login->is_kept_only_if_rotated =
        !call->is_resource && !call_has_secret_in(call, configured_token(grant));

    const bool is_shared = call->task != NULL || call->probed_type != NULL;
    if (is_shared) {
        TRY(endpoint_find(grant, &grant->request.uri)); /* a discovery could outlast the lease */
        TRY(shared_login_open(login, grant->refresh_key, digest));
    }
    if (login->state == SHARED_LOGIN_CURRENT) {
        kept_put(call->connector, key, tokens->access, tokens->life_ms);
        return PAWL_OK;
    }

    const uint64_t rotation_count = tokens->rotation_count;
    const enum pawl_error error = refresh_request(grant, key, tokens);
    tokens->policy = digest;
    if (is_shared)
        shared_login_store(login, tokens->rotation_count > rotation_count);
    return error;
}

static enum pawl_error refresh(struct grant *grant, struct bytes key,
                               struct access_token *token_out)
{
    struct call *call = grant->call;
    struct shared_login login = {.call = call};
    const struct bytes remembered = kept_get(call, grant->refresh_key);
    if (remembered.data != NULL)
        TRY(codec_decode(&schema_login_tokens, remembered, &call->arena, &login.tokens, NULL));

    uint8_t digest[crypto_generichash_BYTES_MIN];
    crypto_generichash(digest, sizeof digest, key.data, key.size, NULL, 0);
    const enum pawl_error error = tokens_renew(grant, key, bytes_of(digest, sizeof digest), &login);

    struct buffer encoded = {0};
    codec_encode(&schema_login_tokens, &login.tokens, &encoded);
    if (!encoded.is_failed && (login.tokens.refresh.size > 0 || login.state != SHARED_LOGIN_LOCAL))
        kept_put(call->connector, grant->refresh_key, buffer_bytes(&encoded), KEPT_PERMANENTLY);
    buffer_done(&encoded);

    token_out->text = login.tokens.access;
    token_out->is_cached = token_out->is_adopted = login.state == SHARED_LOGIN_CURRENT;
    shared_login_close(&login);
    return error;
}

/* Stored logins are encrypted under this text, so it must never change. Policies that differ only
 * in their scopes or audiences share a refresh token. */
static struct bytes refresh_key_of(struct call *call, struct bytes policy)
{
    struct buffer key = {0};
    pack_text(&key, "refresh token");
    pack_string(&key, value_map_string(policy, KEY("authority")));
    pack_string(&key, value_map_string(value_map_part(policy, KEY("endpoints")), KEY("token")));
    pack_string(&key, value_map_string(value_map_part(policy, KEY("client")), KEY("id")));
    pack_string(&key, value_map_string(value_map_part(policy, KEY("subject")), KEY("token")));
    return arena_take(&call->arena, &key);
}

enum pawl_error oauth_token_get(struct call *call, struct bytes policy, bool is_open_id,
                                struct access_token *token_out)
{
    struct grant grant = {.call = call,
                          .policy = policy,
                          .type = value_map_string(policy, KEY("grant")),
                          .is_open_id = is_open_id,
                          .refresh_key = refresh_key_of(call, policy)};
    struct buffer packed = {0};
    struct kept_lock lock;
    if (grant.type.size == 0)
        grant.type = KEY("client_credentials");
    pack_bool(&packed, is_open_id);
    pack_value(&packed, policy);
    const struct bytes key = arena_take(&call->arena, &packed);
    if (key.data == NULL || grant.refresh_key.data == NULL)
        return PAWL_E_NO_MEMORY;
    *token_out = (struct access_token){.text = kept_get(call, key), .is_cached = true};
    if (token_out->text.data != NULL)
        return PAWL_OK;
    const bool is_refresh = bytes_equal(grant.type, KEY("refresh_token"));
    TRY(kept_lock(call, is_refresh ? grant.refresh_key : key, &lock));
    token_out->text = kept_get(call, key);
    token_out->is_cached = token_out->text.data != NULL;
    enum pawl_error error = PAWL_OK;
    if (!token_out->is_cached)
        error = is_refresh ? refresh(&grant, key, token_out)
                           : token_request(&grant, key, &token_out->text);
    kept_unlock(call->connector, &lock);
    buffer_done(&grant.members);
    return error;
}
