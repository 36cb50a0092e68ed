#include "programs/common/export/listener.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/common/shell/stats_channel.h"

enum pawl_error listener_bind(const char *address, struct tcp_listener *listener_out,
                              struct pawl_diag *diag)
{
    const int on = 1;
    struct addrinfo *addresses = NULL;
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } bound = {.v6 = {0}};
    socklen_t size = sizeof bound;
    TRY(stats_address_resolve(address, &addresses, diag));
    const int fd = socket(addresses->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool is_listening = fd >= 0 &&
                              setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
                              bind(fd, addresses->ai_addr, addresses->ai_addrlen) == 0 &&
                              listen(fd, SOMAXCONN) == 0 && getsockname(fd, &bound.any, &size) == 0;
    const int failure = errno;
    freeaddrinfo(addresses);
    if (!is_listening) {
        if (fd >= 0)
            close(fd);
        return diag_fail(diag, PAWL_E_IO, "cannot listen on %s: %s", address, strerror(failure));
    }
    listener_out->fd = fd;
    snprintf(listener_out->address, sizeof listener_out->address, "%.*s:%u",
             (int)(strrchr(address, ':') - address), address,
             ntohs(bound.any.sa_family == AF_INET ? bound.v4.sin_port : bound.v6.sin6_port));
    return PAWL_OK;
}
