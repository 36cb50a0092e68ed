#include "programs/connect/api/token.h"

#include "programs/connect/api/service_account.h"
#include "programs/connect/call/shared_login.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/body.h"
#include "programs/connect/http/content.h"
#include "programs/connect/http/exchange.h"
#include "programs/connect/http/kept.h"
#include "runtime/clock.h"
#include "workflow/expression/expression.h"

enum { TOKEN_PATH_FUEL = 1000000, TOKEN_PATH_BYTES_MAX = 32 << 20 };

/* What a login returns. */
struct grant {
    struct bytes token;
    struct bytes response; /* its JSON; empty: none */
};

/* ---- OAuth ---- */

static void list_pack(struct buffer *out, const char *key, struct bytes element)
{
    pack_text(out, key);
    pack_array(out, element.size > 0);
    if (element.size > 0)
        pack_string(out, element);
}

/* Translates the settings to an `oauth2` policy of the language. */
static enum pawl_error oauth_ask(struct call *call, struct bytes oauth,
                                 struct access_token *token_out)
{
    const struct bytes url = value_map_string(oauth, KEY("tokenUrl"));
    const struct bytes refresh_token = value_map_string(oauth, KEY("refreshToken"));
    const bool is_basic =
        bytes_equal(value_map_string(oauth, KEY("clientAuthentication")), KEY("basic"));
    struct buffer packed = {0};

    pack_map(&packed, 7);
    pack_pair_string(&packed, "authority", url);
    pack_pair_string(&packed, "grant",
                     refresh_token.size > 0 ? KEY("refresh_token") : KEY("client_credentials"));
    list_pack(&packed, "scopes", value_map_string(oauth, KEY("scope")));
    list_pack(&packed, "audiences", value_map_string(oauth, KEY("audience")));
    pack_text(&packed, "endpoints");
    pack_map(&packed, 1);
    pack_pair_string(&packed, "token", url);
    pack_text(&packed, "subject");
    pack_map(&packed, 1);
    pack_pair_string(&packed, "token", refresh_token);

    pack_text(&packed, "client");
    pack_map(&packed, 3);
    pack_pair_string(&packed, "id", value_map_string(oauth, KEY("clientId")));
    pack_pair_string(&packed, "secret", value_map_string(oauth, KEY("clientSecret")));
    pack_pair_string(&packed, "authentication",
                     is_basic ? KEY("client_secret_basic") : KEY("client_secret_post"));

    const struct bytes policy = arena_take(&call->arena, &packed);
    return policy.data != NULL ? oauth_token_get(call, policy, false, token_out) : PAWL_E_NO_MEMORY;
}

/* ---- other logins ---- */

/* A redirect is not followed: it often carries the session's cookie. */
static enum pawl_error login_post(struct call *call, struct request *request, struct bytes body,
                                  bool is_form, struct answer *answer_out, struct grant *grant)
{
    TRY(request_header(call, request, KEY("Accept"), KEY("application/json"), false));
    if (is_form)
        TRY(request_header(call, request, KEY("Content-Type"), KEY(CONTENT_FORM), false));
    TRY(body_set(call, request, body, bytes_of(NULL, 0)));
    TRY(exchange_run(call, request, true, answer_out));

    if (answer_out->status >= 400) {
        (void)exchange_refused(call, request, answer_out);
        call->problem.type = "authentication";
        return PAWL_E_EXPRESSION;
    }
    const enum pawl_error error =
        json_value_of(&call->arena, answer_out->body, NULL, &grant->response, NULL);
    return error == PAWL_E_NO_MEMORY ? error : PAWL_OK;
}

/* Some services reject a password with status 200 or a redirect. The message omits the response,
 * which may hold the token in another place. */
static enum pawl_error token_require(struct call *call, const struct request *request,
                                     const struct answer *answer, const struct grant *grant)
{
    if (grant->token.size > 0)
        return PAWL_OK;

    (void)call_fail(call, "authentication", "POST %s answers %ld without the expected token%s",
                    request_place(call, request), answer->status,
                    oauth_error_of(call, grant->response));
    call->problem.status = 401;
    return PAWL_E_EXPRESSION;
}

static enum pawl_error service_account_ask(struct call *call, struct bytes settings,
                                           struct grant *grant)
{
    struct service_account account;
    struct buffer signed_text = {0}, form = {0};
    struct pawl_diag diag = {0};
    struct answer answer;
    if (service_account_read(&call->arena, value_map_string(settings, KEY("serviceAccount")),
                             &account, &diag) != PAWL_OK)
        return call_fail(call, "configuration", "%s; no request was sent", diag.text);

    const enum pawl_error error = service_account_sign(&account, value_member(settings, "scopes"),
                                                       value_map_string(settings, KEY("subject")),
                                                       clock_wall_us() / 1000000, &signed_text);
    const struct bytes assertion = arena_take(&call->arena, &signed_text);
    TRY(error);

    pack_map(&form, 2);
    pack_pair_string(&form, "grant_type", KEY("urn:ietf:params:oauth:grant-type:jwt-bearer"));
    pack_pair_string(&form, "assertion", assertion);
    const struct bytes body = arena_take(&call->arena, &form);
    if (assertion.data == NULL || body.data == NULL)
        return PAWL_E_NO_MEMORY;

    struct request request = {.method = "POST"};
    TRY(masks_add(&call->masks, &call->arena, assertion));
    TRY(request_uri(call, &request, bytes_string(account.token_url), bytes_of(NULL, 0)));
    TRY(login_post(call, &request, body, true, &answer, grant));
    grant->token = value_map_string(grant->response, KEY("access_token"));
    return token_require(call, &request, &answer, grant);
}

/* Returns the last value that the joined Set-Cookie headers give the cookie, or an empty view. */
static struct bytes cookie_find(const char *header, struct bytes name)
{
    struct bytes found = {0};

    for (const char *at = header; at != NULL; at = strstr(at, ", ")) {
        at += strspn(at, ", ");
        if (strncmp(at, (const char *)name.data, name.size) != 0 || at[name.size] != '=')
            continue;
        at += name.size + 1;
        found = bytes_of(at, strcspn(at, ";,"));
    }
    return found;
}

/* Returns an empty view unless the response has a string at the path. */
static struct bytes token_select(struct call *call, struct bytes path, struct bytes response)
{
    static const struct expression_names no_names = {0};
    struct pawl_diag diag = {0};
    uint64_t fuel = TOKEN_PATH_FUEL;
    const struct expression_context context = {.input = response,
                                               .fuel = &fuel,
                                               .arena = &call->arena,
                                               .arena_bytes_max = TOKEN_PATH_BYTES_MAX};
    const struct expression *expression;
    struct bytes value, token;

    const bool is_found =
        response.size > 0 &&
        expression_compile(path, &no_names, &call->arena, &expression, &diag) == PAWL_OK &&
        expression_evaluate(expression, &context, &value, NULL, &diag) == PAWL_OK &&
        value_string(value, &token);
    return is_found ? token : bytes_of(NULL, 0);
}

static enum pawl_error session_ask(struct call *call, const struct api *api, struct bytes settings,
                                   struct grant *grant)
{
    const struct bytes login = value_member(settings, "login"), form = value_member(login, "form");
    const struct bytes post = value_map_string(login, KEY("post"));
    const struct bytes cookie = value_map_string(login, KEY("cookie"));
    const bool is_path = bytes_have_prefix(post, KEY("/"));
    struct request request = {.method = "POST"};
    struct buffer joined = {0};
    struct answer answer;
    struct node_pair pair;
    buffer_append(&joined, api->url, is_path ? strlen(api->url) : 0);
    buffer_append(&joined, post.data, post.size);
    const struct bytes uri = arena_take(&call->arena, &joined);
    if (uri.data == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(request_uri(call, &request, uri, bytes_of(NULL, 0)));
    EACH_PAIR (pair, is_path ? value_member(settings, "headers") : value_empty_map) {
        struct bytes value = {0};
        (void)value_string(pair.value, &value);
        TRY(request_header(call, &request, pair.key, value, true));
    }
    TRY(login_post(call, &request, form.size > 0 ? form : value_member(login, "body"),
                   form.size > 0, &answer, grant));

    grant->token = cookie.size > 0
                       ? cookie_find(answer_header(&answer, "Set-Cookie"), cookie)
                       : token_select(call, value_map_string(login, KEY("token")), grant->response);
    return token_require(call, &request, &answer, grant);
}

/* ---- any login ---- */

/* A status that invites a retry, like an outage, only fails the attempt. */
static void rejection_note(struct call *call, const struct api *api, struct bytes settings,
                           enum pawl_error error)
{
    const bool is_rejected = error == PAWL_E_EXPRESSION && call->problem.status / 100 == 4 &&
                             !call->problem.is_retryable;

    if (is_rejected)
        login_reject(api->login, call, (const char *)json_text_of(&call->arena, settings).data);
}

/* Concurrent calls share one login. */
static enum pawl_error cached_ask(struct call *call, const struct api *api, struct bytes settings,
                                  struct access_token *token_out)
{
    struct grant grant = {0};
    struct kept_lock lock;
    TRY(kept_lock(call, settings, &lock));

    enum pawl_error error = PAWL_OK;
    *token_out = (struct access_token){.text = kept_get(call, settings), .is_cached = true};
    if (token_out->text.data == NULL) {
        if (login_admit(api->login, call))
            error = api->login_kind == API_LOGIN_SESSION
                        ? session_ask(call, api, settings, &grant)
                        : service_account_ask(call, settings, &grant);
        else /* the call that held the lock was rejected */
            error = PAWL_E_NOT_READY;
        *token_out = (struct access_token){.text = grant.token};
    }
    if (error == PAWL_OK && !token_out->is_cached)
        kept_put(call->connector, settings, grant.token, oauth_lifetime_ms(call, grant.response));

    rejection_note(call, api, settings, error);
    kept_unlock(call->connector, &lock);
    return error;
}

/* The lock covers the rejection too, so that no concurrent call tries the same secret again. */
static enum pawl_error oauth_login(struct call *call, const struct api *api, struct bytes settings,
                                   struct access_token *token_out)
{
    struct kept_lock lock;
    TRY(kept_lock(call, settings, &lock));

    const enum pawl_error error = login_admit(api->login, call)
                                      ? oauth_ask(call, value_member(settings, "oauth"), token_out)
                                      : PAWL_E_NOT_READY;
    /* GitHub and Slack reject a secret with status 200. */
    if (error == PAWL_E_EXPRESSION && call->problem.status == 0 &&
        strcmp(call->problem.type, "authentication") == 0)
        call->problem.status = 401;

    rejection_note(call, api, settings, error);
    kept_unlock(call->connector, &lock);
    return error;
}

enum pawl_error api_token_get(struct call *call, const struct api *api, struct bytes settings,
                              struct access_token *token_out)
{
    const enum pawl_error error = api->login_kind == API_LOGIN_OAUTH
                                      ? oauth_login(call, api, settings, token_out)
                                      : cached_ask(call, api, settings, token_out);

    /* The login can be a renewal, after a request whose effect must be reported. */
    call->is_returned &= effect_total(&call->effect) == PAWL_EFFECT_NONE;
    return error;
}

/* ---- the paused type ---- */

static const char *secrets_read(const void *api, struct arena *arena)
{
    struct masks unused = {0};
    struct bytes settings;

    if (api_settings_fill(api, arena, &unused, &settings, &(struct pawl_diag){0}) != PAWL_OK)
        return NULL;
    return (const char *)json_text_of(arena, settings).data;
}

static enum pawl_error login_probe(struct call *call, void *self)
{
    const struct api *api = self;
    struct pawl_diag diag = {0};
    struct access_token token;
    struct bytes settings;

    if (api_settings_fill(api, &call->arena, &call->masks, &settings, &diag) != PAWL_OK) {
        (void)call_fail(call, "configuration", "%s", diag.text);
        login_reject(api->login, call, NULL);
        return PAWL_E_EXPRESSION;
    }
    call->is_resource = true;
    return api_token_get(call, api, settings, &token);
}

void api_login_init(struct api *api, struct login *login)
{
    const bool needs_token = api->login_kind == API_LOGIN_OAUTH ||
                             api->login_kind == API_LOGIN_SESSION ||
                             api->login_kind == API_LOGIN_SERVICE_ACCOUNT;

    if (value_member(value_member(api->settings, "oauth"), "refreshToken").size > 0)
        shared_login_check_cluster(api->type);

    api->login = login;
    if (needs_token) /* it starts as usable, so that no service is contacted before a step */
        *login = (struct login){.type = api->type,
                                .secrets_read = secrets_read,
                                .probe = login_probe,
                                .user = api,
                                .is_usable = true};
}
