#include "programs/connect/route/settings.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "programs/connect/route/srv.h"
#include "runtime/file.h"

enum { DNS_PORT = 53 };

static bool is_wildcard(const char *pattern)
{
    return strncmp(pattern, "*.", 2) == 0;
}

/* `host` is written as in a URL, so an IPv6 address has brackets. */
static bool pattern_matches(const char *pattern, const char *host)
{
    size_t size = strlen(host);
    if (host[0] == '[')
        return strlen(pattern) == size - 2 && strncasecmp(pattern, host + 1, size - 2) == 0;
    size -= size > 0 && host[size - 1] == '.';
    const char *suffix = pattern + is_wildcard(pattern);
    const size_t suffix_size = strlen(suffix);
    return (is_wildcard(pattern) ? size > suffix_size : size == suffix_size) &&
           strncasecmp(host + size - suffix_size, suffix, suffix_size) == 0;
}

const struct host_settings *http_settings_host(const struct http_settings *settings,
                                               const char *host)
{
    const struct host_settings *best = NULL;
    for (size_t i = 0; i < settings->host_count; i++) {
        const struct host_settings *entry = &settings->hosts[i];
        if (!pattern_matches(entry->pattern, host))
            continue;
        if (!is_wildcard(entry->pattern))
            return entry;
        if (best == NULL || strlen(entry->pattern) > strlen(best->pattern))
            best = entry;
    }
    return best;
}

bool http_settings_is_proxied(const struct http_settings *settings, const char *host)
{
    for (size_t i = 0; i < settings->proxy.exception_count; i++)
        if (pattern_matches(settings->proxy.exceptions[i], host))
            return false;
    return settings->proxy.url != NULL;
}

static enum pawl_error pattern_read(const struct document *document, struct bytes node,
                                    const char **pattern_out)
{
    struct in6_addr address;
    TRY(document_text(document, node, "host", pattern_out));
    const char *name = *pattern_out + (is_wildcard(*pattern_out) ? 2 : 0);
    if ((srv_is_name(name) && name[strlen(name) - 1] != '.') ||
        inet_pton(AF_INET6, *pattern_out, &address) == 1)
        return PAWL_OK;
    return document_fail(document, node,
                         "invalid host '%s'; use a name, an address or '*.DOMAIN', without a "
                         "scheme or a port",
                         *pattern_out);
}

/* Leaves *path_out unchanged if the member is absent. */
static enum pawl_error file_member_read(const struct document *document, struct bytes map,
                                        const char *key, const char **path_out)
{
    const char *path = NULL;
    struct buffer content = {0};
    struct pawl_diag diag = {0};
    TRY(document_member(document, map, key, &path));
    if (path == NULL)
        return PAWL_OK;
    if ((*path_out = document_path(document, path)) == NULL)
        return PAWL_E_NO_MEMORY;
    enum pawl_error error = file_read_regular(*path_out, key, &content, &diag);
    if (error == PAWL_OK && memmem(content.data, content.size, "-----BEGIN ", 11) == NULL)
        error = diag_fail(&diag, PAWL_E_INVALID, "the %s %s is not in PEM format", key, *path_out);
    buffer_done(&content);
    return error == PAWL_OK ? PAWL_OK
                            : document_fail(document, value_member(map, key), "%s", diag.text);
}

static enum pawl_error host_read(const struct document *document, const struct node_pair *pair,
                                 struct host_settings *host)
{
    const struct bytes node = pair->value;
    *host = (struct host_settings){0};
    TRY(pattern_read(document, pair->key_node, &host->pattern));
    TRY(document_keys(document, node, host->pattern, NAMES("srv", "certificate", "key")));
    TRY(document_member(document, node, "srv", &host->srv));
    if (host->srv != NULL && !srv_is_name(host->srv))
        return document_fail(document, value_member(node, "srv"),
                             "'srv' must be a DNS name, such as _http._tcp.stock.example.com");
    if (value_member(node, "certificate").size == 0 && value_member(node, "key").size == 0)
        return PAWL_OK;
    TRY(document_require(document, node, host->pattern, "certificate"));
    TRY(document_require(document, node, host->pattern, "key"));
    TRY(file_member_read(document, node, "certificate", &host->certificate));
    return file_member_read(document, node, "key", &host->key);
}

static enum pawl_error hosts_read(const struct document *document, struct bytes node,
                                  struct http_settings *settings)
{
    struct node_pair pair;
    if (value_kind_of(node) != VALUE_MAP)
        return document_fail(document, node, "'hosts' must be a map from hosts to settings");
    struct node_pairs pairs = node_pairs_of(node);
    settings->hosts = arena_array(document->arena, pairs.left + 1, sizeof *settings->hosts);
    if (settings->hosts == NULL)
        return PAWL_E_NO_MEMORY;
    while (node_pair_next(&pairs, &pair))
        TRY(host_read(document, &pair, &settings->hosts[settings->host_count++]));
    return PAWL_OK;
}

static enum pawl_error exceptions_read(const struct document *document, struct bytes node,
                                       struct proxy_settings *proxy)
{
    struct value_cursor cursor = value_cursor_of(node);
    struct value_head head;
    struct bytes item;
    if (value_kind_of(node) != VALUE_ARRAY || value_next(&cursor, &head) != PAWL_OK)
        return document_fail(document, node, "'except' must be a list of hosts");
    proxy->exceptions = arena_array(document->arena, head.count + 1, sizeof *proxy->exceptions);
    if (proxy->exceptions == NULL)
        return PAWL_E_NO_MEMORY;
    while (proxy->exception_count < head.count && value_take(&cursor, &item) == PAWL_OK)
        TRY(pattern_read(document, item, &proxy->exceptions[proxy->exception_count++]));
    return PAWL_OK;
}

/* The errors never show the URL, which may have a password by mistake. */
static enum pawl_error proxy_url_check(const struct document *document, struct bytes node,
                                       const char *url)
{
    char *port = NULL;
    if (strchr(url, '@') != NULL)
        return document_fail(document, node,
                             "'url' cannot have a login; set 'user' and 'password' instead");
    CURLU *parsed = curl_url();
    if (parsed == NULL)
        return PAWL_E_NO_MEMORY;
    const bool is_valid =
        (strncasecmp(url, "http://", 7) == 0 || strncasecmp(url, "https://", 8) == 0) &&
        curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK &&
        curl_url_get(parsed, CURLUPART_PORT, &port, 0) == CURLUE_OK;
    curl_free(port);
    curl_url_cleanup(parsed);
    return is_valid ? PAWL_OK
                    : document_fail(document, node,
                                    "'url' must be http://HOST:PORT or https://HOST:PORT");
}

static enum pawl_error proxy_read(const struct document *document, struct bytes node,
                                  struct proxy_settings *proxy)
{
    TRY(document_keys(document, node, "'proxy'", NAMES("url", "user", "password", "except")));
    TRY(document_require(document, node, "'proxy'", "url"));
    TRY(document_member(document, node, "url", &proxy->url));
    TRY(proxy_url_check(document, value_member(node, "url"), proxy->url));
    if (value_member(node, "except").size > 0)
        TRY(exceptions_read(document, value_member(node, "except"), proxy));
    return secret_login_parse(document, node, "'proxy'", &proxy->user, &proxy->password);
}

static enum pawl_error nameserver_read(const struct document *document, struct bytes node,
                                       struct sockaddr_in *address)
{
    const char *text;
    char host[INET_ADDRSTRLEN + 1], *end = NULL;
    TRY(document_text(document, node, "nameserver", &text));
    const char *colon = strchr(text, ':');
    const unsigned long port = colon != NULL ? strtoul(colon + 1, &end, 10) : DNS_PORT;
    snprintf(host, sizeof host, "%.*s", (int)strcspn(text, ":"), text);
    *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    if (inet_pton(AF_INET, host, &address->sin_addr) == 1 && port > 0 && port <= UINT16_MAX &&
        (end == NULL || *end == '\0'))
        return PAWL_OK;
    return document_fail(document, node,
                         "'nameserver' must be an IPv4 address with an optional port, such as "
                         "127.0.0.1:8600");
}

enum pawl_error http_settings_read(const struct document *document,
                                   struct http_settings *settings_out)
{
    const struct bytes node = value_member(document->root, "http");
    *settings_out = (struct http_settings){0};
    if (node.size == 0)
        return PAWL_OK;
    TRY(document_keys(document, node, "'http'", NAMES("hosts", "proxy", "nameserver")));
    if (value_member(node, "hosts").size > 0)
        TRY(hosts_read(document, value_member(node, "hosts"), settings_out));
    if (value_member(node, "proxy").size > 0)
        TRY(proxy_read(document, value_member(node, "proxy"), &settings_out->proxy));
    if (value_member(node, "nameserver").size > 0)
        TRY(nameserver_read(document, value_member(node, "nameserver"), &settings_out->nameserver));
    return PAWL_OK;
}
