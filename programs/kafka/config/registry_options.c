#include "programs/kafka/config/registry_options.h"

#include <curl/curl.h>

#include "runtime/file.h"

static bool is_base_url(const char *url)
{
    CURLU *parsed = curl_url();
    const bool is_url = curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK;
    curl_url_cleanup(parsed);
    return is_url && strpbrk(url, ",?#") == NULL &&
           (strncmp(url, "http://", 7) == 0 || strncmp(url, "https://", 8) == 0);
}

static enum pawl_error url_read(const struct document *document, struct bytes node,
                                const char **url_out)
{
    struct secret_source source;
    const char *url;
    TRY(value_kind_of(node) == VALUE_MAP
            ? secret_source_parse(document, node, "'url'", &source, &url)
            : document_text(document, node, "url", &url));
    if (strchr(url, '@') != NULL) /* the URL appears in the log */
        return document_fail(document, node, "move the login from 'url' to 'user' and 'password'");
    if (!is_base_url(url))
        return document_fail(document, node,
                             "'url' must be one http:// or https:// URL without a query");
    size_t size = strlen(url);
    while (url[size - 1] == '/')
        size--;
    *url_out = arena_string(document->arena, bytes_of(url, size));
    return *url_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error ca_read(const struct document *document, struct bytes node,
                               const char **path_out)
{
    struct buffer content = {0};
    struct pawl_diag diag = {0};
    if (node.size == 0)
        return PAWL_OK;
    TRY(document_text(document, node, "caFile", path_out));
    if ((*path_out = document_path(document, *path_out)) == NULL)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error = file_read_regular(*path_out, "CA file", &content, &diag);
    buffer_done(&content);
    return error == PAWL_OK ? PAWL_OK : document_fail(document, node, "%s", diag.text);
}

enum pawl_error registry_options_read(const struct document *document, struct bytes node,
                                      struct registry_options *options)
{
    const char *what = "'schemaRegistry'";
    if (node.size == 0)
        return PAWL_OK;
    TRY(document_keys(document, node, what, NAMES("url", "user", "password", "caFile")));
    TRY(document_require(document, node, what, "url"));
    TRY(url_read(document, value_member(node, "url"), &options->url));
    TRY(ca_read(document, value_member(node, "caFile"), &options->ca_file));
    return secret_login_parse(document, node, what, &options->user, &options->password);
}
