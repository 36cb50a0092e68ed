#include "programs/gateway/http/listener.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static bool is_loopback(const struct addrinfo *address)
{
    if (address->ai_family == AF_INET6)
        return IN6_IS_ADDR_LOOPBACK(&((const struct sockaddr_in6 *)address->ai_addr)->sin6_addr);
    return ntohl(((const struct sockaddr_in *)address->ai_addr)->sin_addr.s_addr) >> 24 ==
           IN_LOOPBACKNET;
}

static enum pawl_error address_resolve(const char *text, struct addrinfo **address_out,
                                       struct pawl_diag *diag)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
    const char *colon = strrchr(text, ':'), *port = colon != NULL ? colon + 1 : "";
    char host[128];
    if (colon == text || port[0] == '\0' || port[strspn(port, "0123456789")] != '\0' ||
        strtoul(port, NULL, 10) > UINT16_MAX)
        return diag_fail(diag, PAWL_E_INVALID,
                         "cannot listen on \"%s\"; expected HOST:PORT, such as 127.0.0.1:4780 or "
                         "0.0.0.0:4780",
                         text);
    const int bracket = text[0] == '[' && colon[-1] == ']';
    snprintf(host, sizeof host, "%.*s", (int)(colon - text) - 2 * bracket, text + bracket);
    const int result = getaddrinfo(host, port, &hints, address_out);
    return result == 0 ? PAWL_OK
                       : diag_fail(diag, PAWL_E_INVALID, "cannot listen on %s: %s", text,
                                   gai_strerror(result));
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
    const int on = 1;
    struct sockaddr_storage bound;
    socklen_t size = sizeof bound;
    char port[8];
    gateway->is_loopback = is_loopback(address);
    if (!gateway->is_loopback && gateway->tls == NULL && !config->allows_plain_http)
        return diag_fail(diag, PAWL_E_INVALID,
                         "plain HTTP on %s would expose the callers' tokens; pass --tls-cert and "
                         "--tls-key, or --allow-plain-http behind a proxy that terminates TLS",
                         config->listen);
    const int fd = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        bind(fd, address->ai_addr, address->ai_addrlen) != 0 || listen(fd, SOMAXCONN) != 0 ||
        getsockname(fd, (struct sockaddr *)&bound, &size) != 0 ||
        getnameinfo((struct sockaddr *)&bound, size, NULL, 0, port, sizeof port, NI_NUMERICSERV)) {
        (void)diag_fail(diag, PAWL_E_IO, "cannot listen on %s: %s", config->listen,
                        strerror(errno));
        if (fd >= 0)
            close(fd);
        return PAWL_E_IO;
    }
    snprintf(gateway->url, sizeof gateway->url, "%s://%.*s:%s",
             gateway->tls != NULL ? "https" : "http",
             (int)(strrchr(config->listen, ':') - config->listen), config->listen, port);
    *fd_out = fd;
    return PAWL_OK;
}

enum pawl_error http_listen(struct gateway *gateway, int *fd_out, struct pawl_diag *diag)
{
    struct addrinfo *addresses = NULL;
    TRY(address_resolve(gateway->config->listen, &addresses, diag));
    const enum pawl_error error = socket_listen(gateway, address_choose(addresses), fd_out, diag);
    freeaddrinfo(addresses);
    return error;
}
