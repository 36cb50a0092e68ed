#include "programs/connect/route/route.h"

#include <sodium.h>
#include <stdio.h>

#include "programs/connect/route/settings.h"
#include "programs/connect/route/srv.h"
#include "proto/base/text_place.h"
#include "runtime/bounded.h"
#include "runtime/file.h"
#include "runtime/tcp.h"

enum { TARGET_BYTES_MAX = NI_MAXHOST + 16 };

struct plan {
    struct call *call;
    const struct destination *destination;
    struct route *route;
    bool checks_addresses;
    int resolver_failure; /* of tcp_lookup */
};

/* Writes "::HOST:PORT", which replaces any host and port in CURLOPT_CONNECT_TO. */
static void target_format(const char *host, uint16_t port, char text_out[TARGET_BYTES_MAX])
{
    const bool needs_brackets = host[0] != '[' && strchr(host, ':') != NULL;
    snprintf(text_out, TARGET_BYTES_MAX, needs_brackets ? "::[%s]:%u" : "::%s:%u", host, port);
}

static enum pawl_error target_append(struct plan *plan, const char *host, uint16_t port)
{
    struct route *route = plan->route;
    char text[TARGET_BYTES_MAX];
    if (route->target_count == ROUTE_TARGETS_MAX)
        return PAWL_OK;
    target_format(host, port, text);
    const char *target = arena_string(&plan->call->arena, bytes_string(text));
    route->targets[route->target_count++] = target;
    return target != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error target_add(struct plan *plan, const char *host, uint16_t port)
{
    struct addrinfo *addresses;
    char target[TARGET_BYTES_MAX];
    if (!plan->checks_addresses)
        return target_append(plan, host, port);
    if (plan->route->target_count == ROUTE_TARGETS_MAX)
        return PAWL_OK;
    target_format(host, port, target);
    const int failure = tcp_lookup(target + strlen("::"), &addresses);
    if (failure != 0) {
        plan->resolver_failure = failure;
        return PAWL_OK;
    }
    enum pawl_error error = PAWL_OK;
    for (const struct addrinfo *at = addresses; at != NULL && error == PAWL_OK; at = at->ai_next) {
        char text[sizeof plan->route->blocked];
        if (getnameinfo(at->ai_addr, at->ai_addrlen, text, sizeof text, NULL, 0, NI_NUMERICHOST))
            continue;
        if (reach_has(&plan->call->connector->reach, bytes_string(plan->destination->host),
                      at->ai_addr))
            error = target_append(plan, text, port);
        else
            memcpy(plan->route->blocked, text, sizeof text);
    }
    freeaddrinfo(addresses);
    return error;
}

static enum pawl_error srv_targets_add(struct plan *plan, const char *name)
{
    struct call *call = plan->call;
    struct srv_targets targets;
    struct pawl_diag diag = {0};
    const enum pawl_error error =
        srv_lookup(name, &call->connector->http->nameserver, &call->arena, &targets, &diag);
    if (error == PAWL_E_NETWORK)
        return call_fail(call, "communication", "cannot find %s by the SRV records of %s: %s",
                         plan->destination->host, name, diag.text);
    TRY(error);
    for (const struct srv_target *at = targets.at; at < targets.at + targets.count; at++) {
        if (at->address_count == 0)
            TRY(target_add(plan, at->name, at->port));
        for (size_t i = 0; i < at->address_count; i++)
            TRY(target_add(plan, at->addresses[i], at->port));
    }
    return PAWL_OK;
}

static enum pawl_error host_add(struct plan *plan)
{
    if (plan->checks_addresses)
        return target_add(plan, plan->destination->ascii_host, plan->destination->port);
    plan->route->targets[plan->route->target_count++] = NULL;
    return PAWL_OK;
}

/* The failure can be retried, because a file may be missing while it is replaced. */
static enum pawl_error pem_read(struct call *call, const char *path, const char *what,
                                struct bytes *pem_out)
{
    struct buffer content = {0};
    struct pawl_diag diag = {0};
    if (!path_responds(path, MOUNT_PATIENCE_MS))
        return call_fail(call, "configuration", "cannot read %s: its mount does not respond", path);

    const enum pawl_error error = file_read_regular(path, what, &content, &diag);
    if (error == PAWL_OK) {
        *pem_out = arena_copy(&call->arena, text_unmarked(buffer_bytes(&content)));
        sodium_memzero(content.data, content.size);
    }
    buffer_done(&content);
    if (error != PAWL_OK)
        return call_fail(call, "configuration", "%s", diag.text);
    return pem_out->size > 0 ? PAWL_OK
                             : call_fail(call, "configuration", "the %s %s is empty", what, path);
}

static enum pawl_error proxy_take(struct call *call, const struct proxy_settings *proxy,
                                  struct route *route)
{
    struct pawl_diag diag = {0};
    route->proxy = proxy->url;
    route->proxy_user = proxy->user;
    if (proxy->user == NULL)
        return PAWL_OK;
    const enum pawl_error error =
        secret_source_read(&proxy->password, &call->arena, &route->proxy_password, &diag);
    if (error == PAWL_E_INVALID)
        return call_fail(call, "configuration", "cannot read the proxy's password: %s", diag.text);
    return error;
}

enum pawl_error route_plan(struct call *call, const struct destination *destination,
                           struct route *route_out)
{
    const struct http_settings *settings = call->connector->http;
    struct plan plan = {.call = call, .destination = destination, .route = route_out};
    *route_out = (struct route){0};
    if (settings == NULL)
        return host_add(&plan);
    const struct host_settings *host = http_settings_host(settings, destination->ascii_host);
    if (host != NULL && host->certificate != NULL && destination->is_tls) {
        TRY(pem_read(call, host->certificate, "client certificate", &route_out->certificate));
        TRY(pem_read(call, host->key, "private key", &route_out->key));
    }
    if (http_settings_is_proxied(settings, destination->ascii_host)) {
        TRY(proxy_take(call, &settings->proxy, route_out));
        plan.checks_addresses =
            !call->is_resource &&
            !reach_has_name(&call->connector->reach, bytes_string(destination->host));
    }
    TRY(host != NULL && host->srv != NULL ? srv_targets_add(&plan, host->srv) : host_add(&plan));
    if (route_out->target_count > 0 || (route_out->blocked[0] != '\0' && !plan.resolver_failure))
        return PAWL_OK;
    return call_fail(call, "communication",
                     "cannot resolve %s to check its address: %s; if only the proxy can resolve "
                     "it, the connector's operator can allow the name (--allow)",
                     destination->host,
                     gai_strerror(plan.resolver_failure < 0 ? plan.resolver_failure : EAI_FAIL));
}
