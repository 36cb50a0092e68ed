#include "programs/connect/api/api.h"

#include <strings.h>

#include "programs/common/rules/numbers.h"
#include "programs/common/shell/text_file.h"
#include "programs/common/transfer/url.h"
#include "programs/connect/api/service_account.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/request.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/base/suggestion.h"
#include "proto/reasons/argument_notes.h"
#include "workflow/expression/expression.h"

enum { DESCRIPTION_BYTES_MAX = 32 << 20 };

struct reader {
    const struct document *document;
    struct api *api;
};

/* ---- values ---- */

static bool is_secret(struct bytes node)
{
    return node_pairs_of(node).left == 1u + (value_member(node, "public").size > 0) &&
           (value_member(node, "env").size > 0 || value_member(node, "file").size > 0);
}

static enum pawl_error source_read(const struct reader *reader, struct bytes node,
                                   struct bytes name, const char **value_out)
{
    struct api *api = reader->api;
    struct api_secret secret = {.node = node};
    if (value_kind_of(node) != VALUE_MAP)
        return document_fail(reader->document, node,
                             "'%.*s' must be { file: PATH } or { env: NAME }", TEXT_OF(name));

    const struct bytes declared = value_member(node, "public");
    TRY(document_keys(reader->document, node, "a secret", NAMES("file", "env", "public")));
    if (declared.size > 0 && !value_boolean(declared, &secret.is_public))
        return document_fail(reader->document, declared, "'public' must be true or false");

    TRY(secret_source_take(reader->document, node, "a secret", &secret.source, value_out));
    if (!ARENA_RESERVE(reader->document->arena, &api->secrets, &api->secret_capacity,
                       api->secret_count + 1))
        return PAWL_E_NO_MEMORY;

    api->secrets[api->secret_count++] = secret;
    return PAWL_OK;
}

static enum pawl_error secret_read(const struct reader *reader, struct bytes node,
                                   struct bytes name, const char **value_out)
{
    if (value_map_is_true(node, KEY("public")))
        return document_fail(reader->document, node_key(node, "public"),
                             "'%.*s' is a credential, so it cannot be public", TEXT_OF(name));
    return source_read(reader, node, name, value_out);
}

/* Reads a string or a secret. */
static enum pawl_error text_or_secret_read(const struct reader *reader, struct bytes node,
                                           struct bytes name, const char **value_out)
{
    if (value_kind_of(node) == VALUE_MAP)
        return source_read(reader, node, name, value_out);
    if (value_kind_of(node) != VALUE_STRING) /* YAML reads 007 as 7 */
        return document_fail(reader->document, node,
                             "'%.*s' must be a quoted string, { file: PATH } or { env: NAME }",
                             TEXT_OF(name));
    return document_text(reader->document, node, "a setting", value_out);
}

/* Reads those of the named members that the map has. Each of `secrets` must be a secret. */
static enum pawl_error members_read(const struct reader *reader, struct bytes map,
                                    const char *const *texts, const char *const *secrets)
{
    const char *value;

    for (; *texts != NULL; texts++)
        if (value_member(map, *texts).size > 0)
            TRY(text_or_secret_read(reader, value_member(map, *texts), bytes_string(*texts),
                                    &value));
    for (; *secrets != NULL; secrets++)
        if (value_member(map, *secrets).size > 0)
            TRY(secret_read(reader, value_member(map, *secrets), bytes_string(*secrets), &value));
    return PAWL_OK;
}

static enum pawl_error all_require(const struct reader *reader, struct bytes map, const char *what,
                                   const char *const *keys)
{
    for (; *keys != NULL; keys++)
        TRY(document_require(reader->document, map, what, *keys));
    return PAWL_OK;
}

static enum pawl_error header_name_read(const struct reader *reader, struct bytes map,
                                        const char *key, const char **name_out)
{
    TRY(document_member(reader->document, map, key, name_out));
    if (value_member(map, key).size == 0 || is_token(bytes_string(*name_out)))
        return PAWL_OK;
    return document_fail(reader->document, value_member(map, key),
                         "'%s' must be a name, without spaces or punctuation", key);
}

static bool is_http_url(struct arena *arena, const char *text)
{
    struct url parsed;
    const bool has_scheme =
        strncasecmp(text, "http://", 7) == 0 || strncasecmp(text, "https://", 8) == 0;

    return has_scheme && strstr(text, ":///") == NULL && url_parse(arena, NULL, text, &parsed);
}

/* ---- the address ---- */

/* The errors never show the URL, which can be a secret. */
static enum pawl_error url_read(const struct reader *reader, struct bytes node)
{
    const struct document *document = reader->document;
    const char *text = "";
    TRY(text_or_secret_read(reader, node, KEY("url"), &text));
    if (strpbrk(text, "@?#") != NULL)
        return document_fail(document, node,
                             "'url' cannot have a login, a query or a fragment; set 'user' or "
                             "'query' instead");
    if (!is_http_url(document->arena, text) || url_has_dot_segment(text) ||
        strpbrk(text, "{}") != NULL)
        return document_fail(document, node, "'url' must be like https://HOST/v1");

    size_t length = strlen(text);
    reader->api->has_final_slash = text[length - 1] == '/';
    while (text[length - 1] == '/')
        length--;
    reader->api->url = arena_string(document->arena, bytes_of(text, length));
    return reader->api->url != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static bool names_header(struct bytes name, const char *header)
{
    return header != NULL && name.size == strlen(header) &&
           strncasecmp((const char *)name.data, header, name.size) == 0;
}

static enum pawl_error header_read(const struct reader *reader, const struct node_pair *pair)
{
    const struct api *api = reader->api;
    const bool is_authorization = names_header(pair->key, "authorization");
    const char *value;
    if (!is_token(pair->key))
        return document_fail(reader->document, pair->key_node,
                             "the name of this header is invalid");
    if (is_authorization && api->login_kind != API_LOGIN_NONE)
        return document_fail(reader->document, pair->key_node,
                             "the login also sets this header; remove one of them");
    if (names_header(pair->key, api->key_header))
        return document_fail(reader->document, pair->key_node,
                             "each step sends its own key in this header; remove it");

    if (is_authorization || names_header(pair->key, "api-key") ||
        names_header(pair->key, "x-api-key"))
        return secret_read(reader, pair->value, pair->key, &value);
    return text_or_secret_read(reader, pair->value, pair->key, &value);
}

static enum pawl_error map_check(const struct reader *reader, struct bytes map, const char *key)
{
    const struct bytes node = value_member(map, key);

    if (node.size == 0 || value_kind_of(node) == VALUE_MAP)
        return PAWL_OK;
    return document_fail(reader->document, node, "'%s' must be a map", key);
}

static enum pawl_error additions_read(const struct reader *reader, struct bytes settings)
{
    struct node_pair pair;
    const char *value;
    TRY(map_check(reader, settings, "headers"));
    TRY(map_check(reader, settings, "query"));

    EACH_PAIR (pair, value_member(settings, "headers"))
        TRY(header_read(reader, &pair));
    EACH_PAIR (pair, value_member(settings, "query"))
        TRY(text_or_secret_read(reader, pair.value, pair.key, &value));
    return PAWL_OK;
}

/* ---- logins ---- */

static enum pawl_error oauth_read(const struct reader *reader, struct bytes map)
{
    const struct document *document = reader->document;
    const char *url = "";
    unsigned method;
    TRY(document_keys(document, map, "'oauth'",
                      NAMES("tokenUrl", "clientId", "clientSecret", "clientAuthentication",
                            "refreshToken", "scope", "audience")));
    TRY(all_require(reader, map, "'oauth'", NAMES("tokenUrl", "clientId")));
    if (value_member(map, "refreshToken").size == 0)
        TRY(document_require(document, map, "'oauth'", "clientSecret"));

    TRY(text_or_secret_read(reader, value_member(map, "tokenUrl"), KEY("tokenUrl"), &url));
    if (!is_http_url(document->arena, url))
        return document_fail(document, value_member(map, "tokenUrl"),
                             "'tokenUrl' must be like https://HOST/token");

    TRY(document_choice(document, map, "clientAuthentication", NAMES("post", "basic"), &method));
    return members_read(reader, map, NAMES("clientId", "scope", "audience"),
                        NAMES("clientSecret", "refreshToken"));
}

/* Finds the secrets anywhere in the body of a login. */
static enum pawl_error body_read(const struct reader *reader, struct bytes node)
{
    struct node_pair pair;
    struct bytes element;
    const char *value;
    if (is_secret(node))
        return source_read(reader, node, KEY("body"), &value);

    EACH_PAIR (pair, node)
        TRY(body_read(reader, pair.value));
    EACH_ELEMENT (element, node)
        TRY(body_read(reader, element));
    return PAWL_OK;
}

static enum pawl_error token_path_check(const struct reader *reader, struct bytes node)
{
    static const struct expression_names no_names = {0};
    const struct expression *expression;
    struct pawl_diag diag = {0};
    const char *text = "";
    TRY(document_text(reader->document, node, "token", &text));

    if (text[0] == '.' && expression_compile(bytes_string(text), &no_names, reader->document->arena,
                                             &expression, &diag) == PAWL_OK)
        return PAWL_OK;
    return document_fail(reader->document, node,
                         "'token' must be a path in the response, such as .data.token");
}

static enum pawl_error session_read(const struct reader *reader, struct bytes map)
{
    const struct document *document = reader->document;
    const struct bytes token = value_member(map, "token");
    const char *path = "", *name;
    TRY(document_keys(document, map, "'login'",
                      NAMES("post", "body", "form", "token", "header", "cookie")));
    TRY(document_require(document, map, "'login'", "post"));
    TRY(text_or_secret_read(reader, value_member(map, "post"), KEY("post"), &path));
    if (path[0] != '/' && !is_http_url(document->arena, path))
        return document_fail(document, value_member(map, "post"),
                             "'post' must be a path under 'url', such as /login, or a URL");

    if ((value_member(map, "body").size > 0) == (value_member(map, "form").size > 0))
        return document_fail(document, map, "'login' needs either 'body' or 'form'");
    if ((token.size > 0) == (value_member(map, "cookie").size > 0))
        return document_fail(document, map, "'login' needs either 'token' or 'cookie'");
    if (token.size == 0 && value_member(map, "header").size > 0)
        return document_fail(document, value_member(map, "header"), "'header' needs 'token'");

    if (token.size > 0)
        TRY(token_path_check(reader, token));
    TRY(header_name_read(reader, map, "header", &name));
    TRY(header_name_read(reader, map, "cookie", &name));
    TRY(map_check(reader, map, "body"));
    TRY(map_check(reader, map, "form"));
    TRY(body_read(reader, value_member(map, "body")));
    return body_read(reader, value_member(map, "form"));
}

static enum pawl_error service_account_check(const struct reader *reader, struct bytes settings)
{
    const struct document *document = reader->document;
    const struct bytes node = value_member(settings, "serviceAccount");
    const struct bytes scopes = value_member(settings, "scopes");
    struct service_account account;
    struct pawl_diag diag = {0};
    struct bytes scope;
    const char *text = "";
    TRY(secret_read(reader, node, KEY("serviceAccount"), &text));
    if (service_account_read(document->arena, bytes_string(text), &account, &diag) != PAWL_OK)
        return document_fail(document, node, "%s", diag.text);

    if (node_elements_of(scopes).left == 0)
        return document_fail(document, scopes.size > 0 ? scopes : node,
                             "'serviceAccount' needs a list of 'scopes'");
    EACH_ELEMENT (scope, scopes)
        TRY(document_text(document, scope, "a scope", &text));
    return members_read(reader, settings, NAMES("subject"), NAMES(NULL));
}

static enum pawl_error aws_read(const struct reader *reader, struct bytes map)
{
    TRY(document_keys(
        reader->document, map, "'aws'",
        NAMES("region", "service", "accessKeyId", "secretAccessKey", "sessionToken")));
    TRY(all_require(reader, map, "'aws'",
                    NAMES("region", "service", "accessKeyId", "secretAccessKey")));

    return members_read(reader, map, NAMES("region", "service", "accessKeyId"),
                        NAMES("secretAccessKey", "sessionToken"));
}

static enum pawl_error login_choose(const struct reader *reader, struct bytes settings)
{
    static const char *const keys[] = {
        [API_LOGIN_KEY] = "key",       [API_LOGIN_PASSWORD] = "password",
        [API_LOGIN_OAUTH] = "oauth",   [API_LOGIN_SERVICE_ACCOUNT] = "serviceAccount",
        [API_LOGIN_SESSION] = "login", [API_LOGIN_AWS] = "aws"};
    static const char *const companions[][2] = {{"user", "password"},
                                                {"password", "user"},
                                                {"scopes", "serviceAccount"},
                                                {"subject", "serviceAccount"}};
    struct api *api = reader->api;

    for (enum api_login kind = API_LOGIN_KEY; kind <= API_LOGIN_AWS; kind++) {
        if (value_member(settings, keys[kind]).size == 0)
            continue;
        if (api->login_kind != API_LOGIN_NONE)
            return document_fail(reader->document, node_key(settings, keys[kind]),
                                 "set either '%s' or '%s'", keys[api->login_kind], keys[kind]);
        api->login_kind = kind;
    }

    for (size_t i = 0; i < sizeof companions / sizeof companions[0]; i++)
        if (value_member(settings, companions[i][0]).size > 0 &&
            value_member(settings, companions[i][1]).size == 0)
            return document_fail(reader->document, node_key(settings, companions[i][0]),
                                 "'%s' needs '%s'", companions[i][0], companions[i][1]);
    return PAWL_OK;
}

static enum pawl_error login_read(const struct reader *reader, struct bytes settings)
{
    TRY(login_choose(reader, settings));

    switch (reader->api->login_kind) {
    case API_LOGIN_OAUTH:
        return oauth_read(reader, value_member(settings, "oauth"));
    case API_LOGIN_SESSION:
        return session_read(reader, value_member(settings, "login"));
    case API_LOGIN_SERVICE_ACCOUNT:
        return service_account_check(reader, settings);
    case API_LOGIN_AWS:
        return aws_read(reader, value_member(settings, "aws"));
    case API_LOGIN_NONE:
    case API_LOGIN_KEY:
    case API_LOGIN_PASSWORD:
        break;
    }
    return members_read(reader, settings, NAMES("user"), NAMES("key", "password"));
}

/* ---- the OpenAPI document ---- */

static enum pawl_error description_parse(struct bytes text, struct buffer *value_out,
                                         struct pawl_diag *diag)
{
    static const struct value_limits limits = {.bytes_max = (size_t)3 * DESCRIPTION_BYTES_MAX,
                                               .depth_max = VALUE_STACK_MAX,
                                               .nodes_max = DESCRIPTION_BYTES_MAX};
    struct arena scratch = {.limit = (size_t)1 << 30};

    enum pawl_error error = numbers_json_read(text, &limits, value_out, NULL, diag);
    if (error == PAWL_E_INVALID)
        error = yaml_read(text, &limits, &scratch, value_out, NULL, diag);
    arena_done(&scratch);
    return error;
}

static enum pawl_error description_read(const struct reader *reader, struct bytes node)
{
    const struct document *document = reader->document;
    struct buffer text = {0}, value = {0};
    struct pawl_diag diag = {0};
    const char *path = "";
    TRY(document_text(document, node, "openapi", &path));
    if (strstr(path, "://") != NULL)
        return document_fail(document, node, "'openapi' must be a file; download the document");
    if ((path = document_path(document, path)) == NULL)
        return PAWL_E_NO_MEMORY;

    enum pawl_error error = text_read(path, DESCRIPTION_BYTES_MAX, &text, &diag);
    if (error == PAWL_OK)
        error = description_parse(bytes_of(text.data, text.size - 1), &value, &diag);
    buffer_done(&text);
    reader->api->description = arena_take(document->arena, &value);
    if (error != PAWL_OK) {
        diag_locate(path, &diag);
        return document_fail(document, node, "%s", diag.text);
    }

    if (value_kind_of(value_member(reader->api->description, "paths")) != VALUE_MAP)
        return document_fail(document, node, "%s is not an OpenAPI document: it has no 'paths'",
                             path);
    return PAWL_OK;
}

/* ---- errors in a successful response ---- */

/* Slack's Web API reports nearly every failure with status 200. Behind a proxy, only its OpenAPI
 * document identifies it. */
static bool is_slack(const struct reader *reader)
{
    struct url url;
    if (word_is(value_map_string(reader->api->description, KEY("host")), "slack.com"))
        return true;

    return url_parse(reader->document->arena, NULL, reader->api->url, &url) &&
           strcasecmp(url.ascii_host, "slack.com") == 0;
}

/* The condition sees an object, or each object of a list, which is then a batch. Any of its outputs
 * can make it hold, as in `.items[].error`. It may end in a comment. */
static enum pawl_error error_condition_compile(const struct reader *reader, struct bytes condition)
{
    static const char before[] =
        "select(.status < 400) | .body | if type == \"array\" then .[] else . end | "
        "if type == \"object\" and ([first((";
    static const char after[] =
        "\n) | select(.))] | length > 0) then { success: false } else null end";
    struct buffer program = {0};
    buffer_append(&program, before, strlen(before));
    buffer_append(&program, condition.data, condition.size);
    buffer_append(&program, after, strlen(after));

    reader->api->has_error_if = true;
    reader->api->classify =
        program.is_failed ? NULL : arena_string(reader->document->arena, buffer_bytes(&program));
    buffer_done(&program);
    return reader->api->classify != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error error_condition_read(const struct reader *reader, struct bytes node)
{
    static const struct expression_names no_names = {0};
    struct pawl_diag diag = {0};
    struct bytes text;
    bool truth;
    reader->api->is_slack = node.size == 0 && is_slack(reader);
    if (node.size == 0)
        return PAWL_OK;

    if (value_boolean(node, &truth) && !truth)
        text = KEY("false");
    else if (!value_string(node, &text) || text.size == 0)
        return document_fail(reader->document, node, "'errorIf' must be a condition, or false");

    const struct expression *condition;
    const enum pawl_error error =
        expression_compile(text, &no_names, reader->document->arena, &condition, &diag);
    if (error == PAWL_OK)
        return error_condition_compile(reader, text);
    if (error == PAWL_E_NO_MEMORY)
        return error;
    return document_fail(reader->document, node,
                         "'errorIf' must be a condition without ${ }, such as .ok == false: %s",
                         diag.text);
}

static enum pawl_error classify_read(const struct reader *reader, struct bytes settings)
{
    static const struct expression_names no_names = {0};
    const struct document *document = reader->document;
    const struct bytes node = value_member(settings, "classify");
    const struct expression *expression;
    struct pawl_diag diag = {0};
    if (node.size == 0)
        return PAWL_OK;
    if (value_member(settings, "errorIf").size > 0)
        return document_fail(document, node_key(settings, "errorIf"),
                             "set either 'classify' or 'errorIf'");

    struct bytes text;
    if (!value_string(node, &text) || text.size == 0)
        return document_fail(document, node, "'classify' must be a jq expression in a string");
    if (expression_compile(text, &no_names, document->arena, &expression, &diag) != PAWL_OK)
        return document_fail(document, node, "'classify' must be a jq expression without ${ }: %s",
                             diag.text);

    reader->api->classify = arena_string(document->arena, text);
    return reader->api->classify != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* ---- the resource ---- */

enum pawl_error api_read(const struct document *document, const struct resource *resource,
                         struct api *api_out)
{
    const struct reader reader = {document, api_out};
    const struct bytes settings = resource->settings;
    *api_out = (struct api){.type = resource->type, .settings = settings};
    TRY(document_keys(document, settings, resource->type,
                      NAMES("url", "headers", "query", "idempotency", "classify", "errorIf",
                            "openapi", "key", "user", "password", "oauth", "login",
                            "serviceAccount", "scopes", "subject", "aws")));
    TRY(document_require(document, settings, resource->type, "url"));

    TRY(url_read(&reader, value_member(settings, "url")));
    TRY(header_name_read(&reader, settings, "idempotency", &api_out->key_header));
    TRY(login_read(&reader, settings));
    TRY(additions_read(&reader, settings));

    const struct bytes description = value_member(settings, "openapi");
    if (description.size > 0)
        TRY(description_read(&reader, description));
    TRY(classify_read(&reader, settings));
    return error_condition_read(&reader, value_member(settings, "errorIf"));
}

struct filling {
    const struct api *api;
    struct arena *arena;
    struct masks *masks;
    struct pawl_diag *diag;
    struct buffer out;
};

static enum pawl_error node_fill(struct filling *filling, struct bytes node)
{
    const struct api *api = filling->api;
    struct node_pair pair;
    struct bytes element;

    for (size_t i = 0; i < api->secret_count; i++) {
        const char *value;
        if (api->secrets[i].node.data != node.data)
            continue;
        TRY(secret_source_read(&api->secrets[i].source, filling->arena, &value, filling->diag));
        pack_text(&filling->out, value);
        if (api->secrets[i].is_public)
            return PAWL_OK;
        return masks_add_named(filling->masks, filling->arena,
                               secret_source_name(&api->secrets[i].source), bytes_string(value));
    }

    if (value_kind_of(node) == VALUE_MAP)
        pack_map(&filling->out, node_pairs_of(node).left);
    else if (value_kind_of(node) == VALUE_ARRAY)
        pack_array(&filling->out, node_elements_of(node).left);
    else
        pack_value(&filling->out, node);

    EACH_PAIR (pair, node) {
        pack_value(&filling->out, pair.key_node);
        TRY(node_fill(filling, pair.value));
    }
    EACH_ELEMENT (element, node)
        TRY(node_fill(filling, element));
    return PAWL_OK;
}

enum pawl_error api_settings_fill(const struct api *api, struct arena *arena, struct masks *masks,
                                  struct bytes *settings_out, struct pawl_diag *diag)
{
    struct filling filling = {.api = api, .arena = arena, .masks = masks, .diag = diag};
    const enum pawl_error error = node_fill(&filling, api->settings);

    *settings_out = arena_take(arena, &filling.out);
    return error == PAWL_OK && settings_out->data == NULL ? PAWL_E_NO_MEMORY : error;
}
