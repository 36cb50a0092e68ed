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

enum pawl_error mail_account_read(const struct document *document, const struct resource *resource,
                                  struct mail_account *account_out)
{
    const struct bytes node = resource->settings;
    const char *from = "";
    *account_out = (struct mail_account){.url = ""};
    TRY(document_keys(document, node, resource->type, NAMES("url", "from", "user", "password")));
    TRY(document_require(document, node, resource->type, "url"));
    TRY(document_require(document, node, resource->type, "from"));
    TRY(document_member(document, node, "url", &account_out->url));
    TRY(url_check(document, member_of(node, "url"), account_out->url));
    TRY(document_member(document, node, "from", &from));
    const char *problem = mailbox_parse(bytes_string(from), document->arena, &account_out->from);
    if (problem != NULL)
        return document_fail(document, member_of(node, "from"), "'from' %s", problem);
    return secret_login_parse(document, node, resource->type, &account_out->user,
                              &account_out->password);
}
