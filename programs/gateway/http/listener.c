#include "programs/gateway/http/listener.h"

#include <netinet/in.h>
#include <stdio.h>

#include "runtime/tcp.h"

static bool is_loopback(const struct addrinfo *address)
{
    if (address->ai_family == AF_INET6)
        return IN6_IS_ADDR_LOOPBACK(&((const struct sockaddr_in6 *)address->ai_addr)->sin6_addr);
    return ntohl(((const struct sockaddr_in *)address->ai_addr)->sin_addr.s_addr) >> 24 ==
           IN_LOOPBACKNET;
}

/* Prefers IPv4, so that "localhost" also works for clients that do not try IPv6. */
static const struct addrinfo *address_choose(const struct addrinfo *addresses)
{
    for (const struct addrinfo *at = addresses; at != NULL; at = at->ai_next)
        if (at->ai_family == AF_INET)
            return at;
    return addresses;
}

static enum pawl_error socket_listen(struct gateway *gateway, const struct addrinfo *address,
                                     int *fd_out, struct pawl_diag *diag)
{
    const struct config *config = gateway->config;
    struct tcp_listener listener;
    gateway->is_loopback = is_loopback(address);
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
    const enum pawl_error error = socket_listen(gateway, address_choose(addresses), fd_out, diag);
    freeaddrinfo(addresses);
    return error;
}
