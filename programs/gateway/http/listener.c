#include "programs/gateway/http/listener.h"

#include <stdio.h>

#include "runtime/tcp.h"

static enum pawl_error socket_listen(struct gateway *gateway, const struct addrinfo *address,
                                     int *fd_out, struct pawl_diag *diag)
{
    const struct config *config = gateway->config;
    struct tcp_listener listener;
    gateway->is_loopback = tcp_is_loopback(address);
    if (!gateway->is_loopback && gateway->tls == NULL && !config->allows_plain_http)
        return diag_fail(diag, PAWL_E_INVALID,
                         "plain HTTP on %s would expose the callers' tokens; pass --tls-cert and "
                         "--tls-key, or --allow-plain-http behind a proxy that terminates TLS",
                         config->listen);
    TRY(tcp_bind(config->listen, address, &listener, diag));
    snprintf(gateway->url, sizeof gateway->url, "%s://%s", gateway->tls != NULL ? "https" : "http",
             listener.address);
    *fd_out = listener.fd;
    return PAWL_OK;
}

enum pawl_error http_listen(struct gateway *gateway, int *fd_out, struct pawl_diag *diag)
{
    struct addrinfo *addresses = NULL;
    const char *text = gateway->config->listen;
    const int result = tcp_lookup(text, &addresses);
    if (result == TCP_MALFORMED)
        return diag_fail(diag, PAWL_E_INVALID,
                         "cannot listen on \"%s\"; expected HOST:PORT, such as 127.0.0.1:4780 or "
                         "0.0.0.0:4780",
                         text);
    if (result != 0)
        return diag_fail(diag, PAWL_E_INVALID, "cannot listen on %s: %s", text,
                         gai_strerror(result));
    const enum pawl_error error = socket_listen(gateway, tcp_prefer_ipv4(addresses), fd_out, diag);
    freeaddrinfo(addresses);
    return error;
}
