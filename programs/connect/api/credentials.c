#include "programs/connect/api/credentials.h"

#include "programs/common/transfer/aws.h"
#include "programs/common/transfer/url.h"
#include "programs/connect/api/token.h"
#include "programs/connect/call/values.h"
#include "runtime/clock.h"

enum { SECRET_PATH_BYTES_MIN = 24 }; /* a shorter one, such as /api/v2, holds no token */

static struct bytes text_of(struct bytes value)
{
    struct bytes text = {0};

    (void)value_string(value, &text);
    return text;
}

/* Notes a secret that the request carries, and that the response can therefore repeat. */
static enum pawl_error carry(struct call *call, struct bytes secret)
{
    /* A service can repeat the token of "Bearer TOKEN" alone. */
    const uint8_t *space = secret.size > 0 ? memrchr(secret.data, ' ', secret.size) : NULL;
    const size_t word_at = space != NULL ? (size_t)(space - secret.data) + 1 : 0;
    if (secret.size - word_at >= CARRIED_BYTES_MIN)
        secret = bytes_of(secret.data + word_at, secret.size - word_at);

    if (secret.size > 0)
        TRY(masks_add(&call->masks, &call->arena, secret));
    if (secret.size < CARRIED_BYTES_MIN)
        return PAWL_OK;
    return masks_add(&call->carried, &call->arena, secret);
}

static bool is_private(struct bytes setting)
{
    return value_kind_of(setting) == VALUE_MAP && !value_map_is_true(setting, KEY("public"));
}

static bool is_secret(const struct api *api, const char *map, struct bytes name)
{
    return is_private(value_map_part(value_member(api->settings, map), name));
}

static enum pawl_error headers_add(struct call *call, struct credentials *credentials,
                                   struct request *request)
{
    struct node_pair pair;

    EACH_PAIR (pair, value_member(credentials->settings, "headers")) {
        if (is_secret(credentials->api, "headers", pair.key))
            TRY(carry(call, text_of(pair.value)));
        TRY(request_header(call, request, pair.key, text_of(pair.value), true));
    }
    return PAWL_OK;
}

static enum pawl_error query_add(struct call *call, struct credentials *credentials,
                                 struct request *request)
{
    struct buffer pairs = {0};
    struct node_pair pair;
    EACH_PAIR (pair, value_member(credentials->settings, "query"))
        if (is_secret(credentials->api, "query", pair.key))
            TRY(carry(call, text_of(pair.value)));

    EACH_PAIR (pair, value_member(credentials->settings, "query"))
        url_pair_append(pair.key, text_of(pair.value), &pairs);
    const struct bytes query = arena_take(&call->arena, &pairs);
    request->uri = url_with_query(&call->arena, bytes_string(request->uri), query);
    return query.data != NULL && request->uri != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Returns the name of the header that carries the login, or an empty view. */
static struct bytes login_header_of(const struct api *api)
{
    const struct bytes login = value_member(api->settings, "login");

    if (value_member(login, "cookie").size > 0)
        return KEY("Cookie");
    if (value_member(login, "header").size > 0)
        return value_map_string(login, KEY("header"));
    return api->login_kind != API_LOGIN_NONE ? KEY("Authorization") : bytes_of(NULL, 0);
}

static enum pawl_error token_add(struct call *call, struct credentials *credentials,
                                 struct request *request, struct bytes token)
{
    const struct bytes login = value_member(credentials->settings, "login");
    const struct bytes cookie = value_map_string(login, KEY("cookie"));
    struct buffer text = {0};
    TRY(carry(call, token));

    if (cookie.size > 0) {
        buffer_append(&text, cookie.data, cookie.size);
        buffer_append(&text, "=", 1);
    } else if (value_member(login, "header").size == 0) {
        buffer_append(&text, "Bearer ", strlen("Bearer "));
    }
    buffer_append(&text, token.data, token.size);

    const struct bytes value = arena_take(&call->arena, &text);
    if (value.data == NULL)
        return PAWL_E_NO_MEMORY;
    return request_header(call, request, login_header_of(credentials->api), value, true);
}

static enum pawl_error password_add(struct call *call, struct credentials *credentials,
                                    struct request *request)
{
    const struct bytes user = value_map_string(credentials->settings, KEY("user"));
    const struct bytes password = value_map_string(credentials->settings, KEY("password"));
    if (memchr(user.data, ':', user.size) != NULL) /* RFC 7617, 2 */
        return call_refuse(call, "configuration", "the 'user' of %s cannot contain a colon",
                           credentials->api->type);

    TRY(request_password(call, request, user, password, false));
    TRY(carry(call, request->encoded_password));
    return carry(call, password);
}

static enum pawl_error signature_add(struct call *call, struct bytes aws, struct request *request)
{
    const struct aws_account account = {
        .region = value_map_string(aws, KEY("region")),
        .service = value_map_string(aws, KEY("service")),
        .access_key_id = value_map_string(aws, KEY("accessKeyId")),
        .secret_access_key = value_map_string(aws, KEY("secretAccessKey")),
        .session_token = value_map_string(aws, KEY("sessionToken"))};
    if (request->part_count > 0)
        return call_refuse(call, "configuration", "cannot sign a multipart body for AWS");

    struct aws_pair *headers =
        arena_array(&call->arena, request->header_count + 1, sizeof *headers);
    if (headers == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < request->header_count; i++)
        headers[i] = (struct aws_pair){request->headers[i].name, request->headers[i].value};

    struct aws_request plain = {.method = request->method,
                                .url = request->uri,
                                .headers = headers,
                                .header_count = request->header_count,
                                .body = request->body};
    if (request->stream != NULL)
        plain.body_sha256 = bytes_string(request->stream_sha256).size > 0 ? request->stream_sha256
                                                                          : AWS_UNSIGNED_PAYLOAD;

    struct aws_signature signature;
    const enum pawl_error error =
        aws_sign(&account, &plain, (time_t)(clock_wall_us() / 1000000), &call->arena, &signature);
    if (error == PAWL_E_INVALID)
        return call_refuse(call, "configuration", "cannot sign %s, which is not a URL",
                           request_place(call, request));
    TRY(error);

    request->uri = signature.url;
    for (size_t i = 0; i < signature.header_count; i++)
        TRY(request_header(call, request, bytes_string(signature.headers[i].name),
                           bytes_string(signature.headers[i].value), true));
    return PAWL_OK;
}

static enum pawl_error credentials_add(struct call *call, struct request *request, void *self)
{
    struct credentials *credentials = self;
    const struct bytes settings = credentials->settings, aws = value_member(settings, "aws");
    struct access_token token = {0};
    TRY(headers_add(call, credentials, request));
    TRY(query_add(call, credentials, request));

    switch (credentials->api->login_kind) {
    case API_LOGIN_NONE:
        return PAWL_OK;
    case API_LOGIN_KEY:
        return token_add(call, credentials, request, value_map_string(settings, KEY("key")));
    case API_LOGIN_PASSWORD:
        return password_add(call, credentials, request);
    case API_LOGIN_AWS:
        TRY(carry(call, value_map_string(aws, KEY("sessionToken"))));
        return signature_add(call, aws, request);
    case API_LOGIN_OAUTH:
    case API_LOGIN_SESSION:
    case API_LOGIN_SERVICE_ACCOUNT:
        break;
    }

    TRY(api_token_get(call, credentials->api, settings, &token));
    request->token = credentials->service.token = token.text;
    request->is_token_cached = token.is_cached;
    request->is_token_adopted = credentials->service.is_token_adopted = token.is_adopted;
    return token_add(call, credentials, request, token.text);
}

/* Telegram and many webhooks have their token in the path, which a response can repeat alone. */
static enum pawl_error url_mask(struct call *call, struct credentials *credentials)
{
    const char *url = credentials->api->url;
    const struct bytes path = bytes_string(strchr(url + strlen("https://"), '/'));
    TRY(masks_add(&call->masks, &call->arena, bytes_string(url)));

    if (path.size < SECRET_PATH_BYTES_MIN)
        return PAWL_OK;
    TRY(masks_add(&call->masks, &call->arena, path));
    return masks_add(&call->carried, &call->arena, path);
}

enum pawl_error credentials_read(struct call *call, const struct api *api,
                                 struct credentials *credentials_out)
{
    struct pawl_diag diag = {0};
    *credentials_out = (struct credentials){.service = {.type = api->type,
                                                        .url = api->url,
                                                        .classify = api->classify,
                                                        .has_error_if = api->has_error_if,
                                                        .is_slack = api->is_slack,
                                                        .key_header = api->key_header,
                                                        .credentials_add = credentials_add,
                                                        .user = credentials_out},
                                            .api = api};

    const enum pawl_error error =
        api_settings_fill(api, &call->arena, &call->masks, &credentials_out->settings, &diag);
    if (error == PAWL_E_INVALID)
        return call_fail(call, "configuration", "%s has no login: %s; no request was sent",
                         api->type, diag.text);
    TRY(error);

    /* The URL is read only at the start, and is used without its final slash. */
    const bool is_url_secret = is_private(value_member(api->settings, "url"));
    return is_url_secret ? url_mask(call, credentials_out) : PAWL_OK;
}

static enum pawl_error header_forbid(struct call *call, const struct api *api,
                                     const struct request *request, struct bytes name)
{
    const char *text = arena_string(&call->arena, name);
    if (text == NULL)
        return PAWL_E_NO_MEMORY;

    if (request_find_header(request, text) == NULL)
        return PAWL_OK;
    return call_refuse(call, "configuration", "%s sets the header '%s', so a step cannot",
                       api->type, text);
}

enum pawl_error credentials_check(struct call *call, const struct credentials *credentials,
                                  const struct request *request)
{
    const struct api *api = credentials->api;
    struct node_pair pair;

    /* Another site at the same address would get the login. */
    TRY(header_forbid(call, api, request, KEY("Host")));
    TRY(header_forbid(call, api, request, login_header_of(api)));
    EACH_PAIR (pair, value_member(api->settings, "headers"))
        if (is_secret(api, "headers", pair.key))
            TRY(header_forbid(call, api, request, pair.key));
    return PAWL_OK;
}
