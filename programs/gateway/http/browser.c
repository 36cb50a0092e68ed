#include "programs/gateway/http/browser.h"

#include <arpa/inet.h>
#include <microhttpd.h>
#include <stdio.h>
#include <strings.h>

#include "programs/gateway/base/fields.h"

struct bytes follow_token_in(struct bytes query)
{
    while (query.size > 0) {
        struct bytes value = text_split(&query, '&');
        if (text_is(text_split(&value, '='), "token"))
            return value.data != NULL ? value : BYTES_LITERAL("");
    }
    return bytes_of(NULL, 0);
}

/* Such a request uses no cookie and no header, so its origin gains nothing but its own token. It is
 * not routed yet, and may be the preflight of a reconnection. */
static bool follows_by_token(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    struct route route;
    return list_has("GET,OPTIONS", bytes_string(exchange->method)) &&
           follow_token_in(exchange->query).data != NULL &&
           route_find(&request->gateway->api, "GET", exchange->path, &request->arena, &route,
                      NULL) == PAWL_OK &&
           route.operation != NULL && strcmp(route.operation->id, "followWorkflow") == 0;
}

/* Returns the value of Access-Control-Allow-Origin, or NULL. */
static const char *origin_allowed(struct request *request)
{
    if (follows_by_token(exchange_of(request)))
        return "*";

    const char *allowed = request->gateway->config->cors_origins;
    const char *origin = allowed != NULL ? request_header(request, "Origin") : NULL;
    if (origin == NULL)
        return NULL;
    return list_has(allowed, BYTES_LITERAL("*"))     ? "*"
           : list_has(allowed, bytes_string(origin)) ? origin
                                                     : NULL;
}

void cors_headers_add(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    const char *origin = origin_allowed(request);
    if (request->gateway->config->cors_origins != NULL)
        request_add_header(request, "Vary", "Origin");
    if (origin == NULL)
        return;
    request_add_header(request, "Access-Control-Allow-Origin", origin);
    request_add_header(
        request, "Access-Control-Expose-Headers",
        "Location, Pawl-Api, Pawl-Replayable, Pawl-Revoked, Preference-Applied, Retry-After");
}

bool cors_preflight_answer(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    if (strcmp(exchange->method, "OPTIONS") != 0 || origin_allowed(request) == NULL)
        return false;
    const char *headers = request_header(request, "Access-Control-Request-Headers");
    request_add_header(request, "Access-Control-Allow-Methods", exchange->route.allowed);
    if (headers != NULL && headers[0] != '\0')
        request_add_header(request, "Access-Control-Allow-Headers", headers);
    request_add_header(request, "Access-Control-Max-Age", "600");
    request_reply_bytes(request, MHD_HTTP_NO_CONTENT, NULL, bytes_of(NULL, 0));
    return true;
}

/* No other site can make its own name resolve to these. */
static bool is_unambiguous(struct bytes name)
{
    char text[256];
    struct in_addr address;
    snprintf(text, sizeof text, "%.*s", (int)name.size, (const char *)name.data);
    const char *dot = strrchr(text, '.');
    return text[0] == '[' || inet_pton(AF_INET, text, &address) == 1 ||
           strcasecmp(dot != NULL ? dot + 1 : text, "localhost") == 0;
}

static bool is_host_known(const struct gateway *gateway, const char *host)
{
    const struct bytes name = field_host_name(host);
    const bool is_restricted =
        gateway->config->hosts != NULL || (gateway->is_loopback && gateway->tls == NULL);
    return !is_restricted || name.size == 0 || is_unambiguous(name) ||
           list_has(gateway->config->hosts, name);
}

/* Browsers send at least one of the two headers with every change. */
static bool is_same_origin(struct request *request, const char *host)
{
    const char *site = request_header(request, "Sec-Fetch-Site");
    const char *origin = request_header(request, "Origin");
    if (site != NULL && strcmp(site, "same-origin") == 0)
        return true;
    if (site != NULL || origin == NULL)
        return site == NULL && request->operation->is_public;
    const char *authority = strstr(origin, "://");
    return authority != NULL && host != NULL && strcasecmp(authority + 3, host) == 0;
}

bool browser_admit(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    const char *host = request_header(request, "Host");
    if (!is_host_known(request->gateway, host)) {
        request_fail(request, PAWL_E_FORBIDDEN,
                     "the gateway does not serve the host %.*s; add that name to the gateway's "
                     "setting 'hosts'",
                     SHOWN(field_host_name(host)));
        return false;
    }
    if (request->operation == NULL || strcmp(request->operation->method, "GET") == 0 ||
        is_same_origin(request, host))
        return true;
    request_fail(request, PAWL_E_FORBIDDEN,
                 "a change without a bearer token needs the gateway's own Origin; behind a proxy, "
                 "forward the Host header unchanged");
    return false;
}
