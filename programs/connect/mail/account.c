#include "programs/connect/mail/account.h"

#include <curl/curl.h>
#include <strings.h>

/* The errors never show the URL, which may have a password by mistake. */
static enum pawl_error url_check(const struct document *document, struct bytes node,
                                 const char *url)
{
    if (strchr(url, '@') != NULL)
        return document_fail(document, node,
                             "'url' cannot have a login; set 'user' and 'password' instead");
    CURLU *parsed = curl_url();
    if (parsed == NULL)
        return PAWL_E_NO_MEMORY;
    const bool is_valid =
        (strncasecmp(url, "smtp://", 7) == 0 || strncasecmp(url, "smtps://", 8) == 0) &&
        strpbrk(url, "?#") == NULL && curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK;
    curl_url_cleanup(parsed);
    return is_valid ? PAWL_OK
                    : document_fail(document, node,
                                    "'url' must be smtp://HOST:PORT for STARTTLS, or "
                                    "smtps://HOST:PORT for implicit TLS");
}

static enum pawl_error tls_read(const struct document *document, struct bytes map,
                                struct mail_account *account)
{
    const struct bytes node = value_member(map, "tls");
    account->has_tls = true;
    if (node.size > 0 && !value_boolean(node, &account->has_tls))
        return document_fail(document, node, "'tls' must be true or false");
    if (!account->has_tls && strncasecmp(account->url, "smtps:", 6) == 0)
        return document_fail(document, node, "'tls: false' needs a 'url' with smtp://");
    if (!account->has_tls && value_member(map, "user").size > 0)
        return document_fail(document, node,
                             "'tls: false' would expose the login; remove one of them");
    return PAWL_OK;
}

static enum pawl_error oauth_read(const struct document *document, struct bytes map,
                                  struct mail_account *account)
{
    const char *const *keys = NAMES("tokenUrl", "clientId", "clientSecret", "scope");
    const struct bytes node = value_member(map, "oauth"), url = value_member(node, "tokenUrl");
    const char *secret;
    if (value_member(map, "password").size > 0)
        return document_fail(document, node, "set either 'password' or 'oauth'");
    TRY(document_require(document, map, "a resource with 'oauth'", "user"));
    TRY(secret_user_parse(document, value_member(map, "user"), &account->user));
    TRY(document_keys(document, node, "'oauth'", keys));
    for (; *keys != NULL; keys++)
        TRY(document_require(document, node, "'oauth'", *keys));
    TRY(document_text(document, url, "tokenUrl", &account->oauth.url));
    if (strncmp(account->oauth.url, "https://", 8) != 0 &&
        strncmp(account->oauth.url, "http://", 7) != 0)
        return document_fail(document, url, "'tokenUrl' must be like https://HOST/token");
    TRY(document_member(document, node, "clientId", &account->oauth.client_id));
    TRY(document_member(document, node, "scope", &account->oauth.scope));
    return secret_source_parse(document, value_member(node, "clientSecret"), "'clientSecret'",
                               &account->password, &secret);
}

enum pawl_error mail_account_read(const struct document *document, const struct resource *resource,
                                  struct mail_account *account_out)
{
    const struct bytes node = resource->settings;
    const char *from = "";
    *account_out = (struct mail_account){.url = ""};
    TRY(document_keys(document, node, resource->type,
                      NAMES("url", "from", "user", "password", "oauth", "tls")));
    TRY(document_require(document, node, resource->type, "url"));
    TRY(document_require(document, node, resource->type, "from"));
    TRY(document_member(document, node, "url", &account_out->url));
    TRY(url_check(document, value_member(node, "url"), account_out->url));
    TRY(document_member(document, node, "from", &from));
    const char *problem = mailbox_parse(bytes_string(from), document->arena, &account_out->from);
    if (problem != NULL)
        return document_fail(document, value_member(node, "from"), "'from' %s", problem);
    TRY(tls_read(document, node, account_out));
    if (value_member(node, "oauth").size > 0)
        return oauth_read(document, node, account_out);
    return secret_login_parse(document, node, resource->type, &account_out->user,
                              &account_out->password);
}
