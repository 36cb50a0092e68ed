#include "programs/gateway/service/console.h"

#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/http/reply.h"
#include "runtime/file.h"
#include "runtime/prefix.h"

static const char html[] = "text/html; charset=utf-8";
static const char nonce_placeholder[] = "__CSP_NONCE__";

static const char missing_page[] =
    "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>pawl</title>\n"
    "<style nonce=\"__CSP_NONCE__\">:root{color-scheme:light dark}"
    "body{font:16px/1.5 system-ui,sans-serif;max-width:40em;margin:4em auto;padding:0 "
    "1em}</style>\n"
    "<h1>The console is not installed</h1>\n"
    "<p>The gateway is running, and <a href=\"/v1/openapi.json\">its API</a> is available.\n"
    "<p>To add the console, install Node.js 26 or later and run this in pawl's source directory:\n"
    "<pre>npm --prefix console ci\nnpm --prefix console run build</pre>\n"
    "<p>Then reload this page. If the gateway does not run from that source directory, start it "
    "with <code>--console PATH/console/dist</code>.\n</html>\n";

static const char *content_type_of(const char *path)
{
    static const char *const types[][2] = {
        {".html", html},
        {".js", "text/javascript; charset=utf-8"},
        {".css", "text/css; charset=utf-8"},
        {".json", "application/json"},
        {".map", "application/json"},
        {".svg", "image/svg+xml"},
        {".png", "image/png"},
        {".ico", "image/x-icon"},
        {".woff2", "font/woff2"},
        {".txt", "text/plain; charset=utf-8"},
    };
    const char *extension = strrchr(path, '.');
    for (size_t i = 0; extension != NULL && i < sizeof types / sizeof types[0]; i++)
        if (strcmp(extension, types[i][0]) == 0)
            return types[i][1];
    return "application/octet-stream";
}

/* The path is not decoded, and no segment may start with a dot, so it cannot leave the folder. */
static bool is_file_name(const char *path)
{
    static const char allowed[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/._-";
    return path[strspn(path, allowed)] == '\0' && strstr(path, "/.") == NULL;
}

/* Returns -1 unless it is a regular file. */
static int file_open(const char *folder, const char *path, const char *suffix, uint64_t *size_out)
{
    char name[PATH_MAX];
    if (snprintf(name, sizeof name, "%s%s%s", folder, path, suffix) >= (int)sizeof name)
        return -1;
    return file_open_regular(name, size_out, NULL);
}

static void policy_add(struct request *request, const char *nonce)
{
    char policy[512];
    snprintf(policy, sizeof policy,
             "default-src 'none'; script-src 'self'; style-src 'self'%s%s%s; "
             "img-src 'self' data: blob:; font-src 'self'; connect-src 'self'; worker-src 'self'; "
             "frame-src blob:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
             nonce[0] != '\0' ? " 'nonce-" : "", nonce, nonce[0] != '\0' ? "'" : "");
    request_add_header(request, "Content-Security-Policy", policy);
    request_add_header(request, "Cross-Origin-Resource-Policy", "same-origin");
    request_add_header(request, "Referrer-Policy", "same-origin");
}

static bool file_serve(struct request *request, const char *folder, const char *path,
                       bool is_immutable)
{
    const char *encodings = request_header(request, "Accept-Encoding");
    const bool takes_gzip = bytes_string(encodings).size > 0 && field_weight(encodings, "gzip") > 0;
    uint64_t size = 0;
    const int compressed = takes_gzip ? file_open(folder, path, ".gz", &size) : -1;
    const int fd = compressed >= 0 ? compressed : file_open(folder, path, "", &size);
    if (fd < 0)
        return false;
    if (compressed >= 0)
        request_add_header(request, "Content-Encoding", "gzip");
    request_add_header(request, "Vary", "Accept-Encoding");
    request_add_header(request, "Cache-Control",
                       is_immutable ? "public, max-age=31536000, immutable" : "max-age=300");
    policy_add(request, "");
    reply_headers_add(request, content_type_of(path));
    response_send_file(exchange_of(request), fd, size);
    return true;
}

static void nonce_insert(struct bytes page, const char *nonce, struct buffer *out)
{
    const size_t size = sizeof nonce_placeholder - 1;
    for (const uint8_t *at; (at = memmem(page.data, page.size, nonce_placeholder, size)) != NULL;) {
        const size_t before = (size_t)(at - page.data);
        buffer_append(out, page.data, before);
        buffer_append(out, nonce, strlen(nonce));
        page = bytes_of(at + size, page.size - before - size);
    }
    buffer_append(out, page.data, page.size);
}

static void page_serve(struct request *request)
{
    struct buffer page = {0};
    uint8_t random[16];
    char path[PATH_MAX], nonce[2 * sizeof random + 1];
    snprintf(path, sizeof path, "%s/index.html", request->gateway->config->console);
    const bool is_installed = file_read_regular(path, "page", &page, NULL) == PAWL_OK;
    randombytes_buf(random, sizeof random);
    (void)sodium_bin2hex(nonce, sizeof nonce, random, sizeof random);
    nonce_insert(is_installed ? buffer_bytes(&page) : bytes_string(missing_page), nonce,
                 &exchange_of(request)->out);
    buffer_done(&page);
    policy_add(request, nonce);
    request_add_header(request, "Cross-Origin-Opener-Policy", "same-origin");
    request_reply_bytes(request, 200, html, bytes_of(NULL, 0));
}

/* A browser names HTML when it navigates. A program that accepts anything has mistyped a path of
 * the API, and must not get a 200. */
static bool wants_page(struct request *request, struct bytes path)
{
    const char *accept = request_header(request, "Accept");
    const bool names_html = accept != NULL && strcasestr(accept, "text/html") != NULL;
    return field_weight(accept, "text/html") > 0 &&
           (names_html || text_is(path, "/") || text_is(path, "/index.html"));
}

/* `path` is what follows /manual. The links of its pages are relative, so they need the slash. */
static void manual_serve(struct request *request, const char *path)
{
    char folder[PATH_MAX];
    (void)prefix_path("share/pawl/manual", folder);
    if (strlen(path) <= 1) {
        request_add_header(request, "Location", "/manual/index.html");
        request_reply_bytes(request, 302, html, bytes_of(NULL, 0));
    } else if (!is_file_name(path) || !file_serve(request, folder, path, false)) {
        request_fail(request, PAWL_E_NOT_FOUND, "%s",
                     access(folder, F_OK) == 0
                         ? "the manual has no such page; it starts at /manual/"
                         : "the manual is not installed; run scripts/build-manual in pawl's source "
                           "directory");
    }
}

void console_serve(struct request *request)
{
    const struct bytes path = exchange_of(request)->path;
    const char *name = (const char *)path.data;
    if (text_is(path, "/manual") || bytes_have_prefix(path, BYTES_LITERAL("/manual/"))) {
        manual_serve(request, name + strlen("/manual"));
        return;
    }
    const bool is_asset = bytes_have_prefix(path, BYTES_LITERAL("/assets/"));
    if (is_file_name(name) && !text_is(path, "/index.html") &&
        file_serve(request, request->gateway->config->console, name, is_asset))
        return;
    if (is_asset || !wants_page(request, path))
        request_fail(request, PAWL_E_NOT_FOUND, "there is no such file; the API is under /v1");
    else
        page_serve(request);
}
