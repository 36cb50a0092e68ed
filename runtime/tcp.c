#include "runtime/tcp.h"

#include <assert.h>
#include <errno.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/un.h>
#include <unistd.h>

int tcp_lookup(const char *address, struct addrinfo **addresses_out)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
    const char *colon = strrchr(address, ':'), *port = colon != NULL ? colon + 1 : "";
    char host[NAME_BYTES_MAX + 1];
    if (colon == address || port[0] == '\0' || port[strspn(port, "0123456789")] != '\0' ||
        strtoul(port, NULL, 10) > UINT16_MAX || strlen(address) > NAME_BYTES_MAX)
        return TCP_MALFORMED;
    const int bracket = address[0] == '[' && colon[-1] == ']';
    snprintf(host, sizeof host, "%.*s", (int)(colon - address) - 2 * bracket, address + bracket);
    return getaddrinfo(host, port, &hints, addresses_out);
}

enum pawl_error tcp_resolve(const char *address, struct addrinfo **addresses_out,
                            struct pawl_diag *diag)
{
    const int result = tcp_lookup(address, addresses_out);
    if (result == TCP_MALFORMED)
        (void)diag_fail(diag, PAWL_E_INVALID,
                        "\"%s\" is not an address; expected HOST:PORT, such as 127.0.0.1:4781",
                        address);
    else if (result != 0)
        (void)diag_fail(diag, PAWL_E_INVALID, "cannot resolve %s: %s", address,
                        gai_strerror(result));
    return result == 0 ? PAWL_OK : PAWL_E_INVALID;
}

int tcp_connect(struct addrinfo *addresses_take, uint32_t timeout_ms, int *fd_out)
{
    const struct timeval timeout = {timeout_ms / 1000, (long)(timeout_ms % 1000) * 1000};
    int failure = EINVAL;
    for (const struct addrinfo *at = addresses_take; at != NULL && failure != 0; at = at->ai_next) {
        const int fd = socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        const bool is_connected =
            fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout) == 0 &&
            connect(fd, at->ai_addr, at->ai_addrlen) == 0;
        failure = is_connected ? 0 : errno == EINPROGRESS ? ETIMEDOUT : errno;
        if (is_connected)
            *fd_out = fd;
        else if (fd >= 0)
            close(fd);
    }
    freeaddrinfo(addresses_take);
    return failure;
}

static enum pawl_error socket_bind(const char *address, const struct addrinfo *resolved,
                                   bool must_listen, struct tcp_listener *listener_out,
                                   struct pawl_diag *diag)
{
    const int on = 1;
    struct sockaddr_storage bound;
    socklen_t size = sizeof bound;
    char port[8];
    const int fd = socket(resolved->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        bind(fd, resolved->ai_addr, resolved->ai_addrlen) != 0 ||
        (must_listen && listen(fd, SOMAXCONN) != 0) ||
        getsockname(fd, (struct sockaddr *)&bound, &size) != 0 ||
        getnameinfo((struct sockaddr *)&bound, size, NULL, 0, port, sizeof port, NI_NUMERICSERV)) {
        (void)diag_fail(diag, PAWL_E_IO, "cannot listen on %s: %s", address, strerror(errno));
        if (fd >= 0)
            close(fd);
        return PAWL_E_IO;
    }
    listener_out->fd = fd;
    snprintf(listener_out->address, sizeof listener_out->address, "%.*s:%s",
             (int)(strrchr(address, ':') - address), address, port);
    return PAWL_OK;
}

enum pawl_error tcp_bind(const char *address, const struct addrinfo *resolved,
                         struct tcp_listener *listener_out, struct pawl_diag *diag)
{
    return socket_bind(address, resolved, true, listener_out, diag);
}

enum pawl_error tcp_reserve(const char *address, struct tcp_listener *reserved_out,
                            struct pawl_diag *diag)
{
    struct addrinfo *addresses = NULL;
    TRY(tcp_resolve(address, &addresses, diag));
    assert(addresses != NULL);
    const enum pawl_error error =
        socket_bind(address, tcp_prefer_ipv4(addresses), false, reserved_out, diag);
    freeaddrinfo(addresses);
    return error;
}

enum pawl_error tcp_listen(const char *address, struct tcp_listener *listener_out,
                           struct pawl_diag *diag)
{
    struct addrinfo *addresses = NULL;
    TRY(tcp_resolve(address, &addresses, diag));
    assert(addresses != NULL);
    const enum pawl_error error = tcp_bind(address, addresses, listener_out, diag);
    freeaddrinfo(addresses);
    return error;
}

/* A sandbox that lacks one of these options must still be able to serve. */
void tcp_bound_output(int listener_fd, uint32_t timeout_ms)
{
    const int unsent_max = TCP_UNSENT_BYTES_MAX;
    const int timeout = timeout_ms < INT32_MAX ? (int)timeout_ms : INT32_MAX;
    (void)setsockopt(listener_fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_max, sizeof unsent_max);
    (void)setsockopt(listener_fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout, sizeof timeout);
}

void tcp_abandon_output(int fd)
{
    const struct linger reset = {.l_onoff = 1, .l_linger = 0};
    int unsent = 0;
    if (ioctl(fd, SIOCOUTQNSD, &unsent) == 0 && unsent > 0)
        (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

bool tcp_is_loopback(const struct addrinfo *address)
{
    if (address->ai_family == AF_INET6)
        return IN6_IS_ADDR_LOOPBACK(&((const struct sockaddr_in6 *)address->ai_addr)->sin6_addr);
    return ntohl(((const struct sockaddr_in *)address->ai_addr)->sin_addr.s_addr) >> 24 ==
           IN_LOOPBACKNET;
}

const struct addrinfo *tcp_prefer_ipv4(const struct addrinfo *addresses)
{
    for (const struct addrinfo *at = addresses; at != NULL; at = at->ai_next)
        if (at->ai_family == AF_INET)
            return at;
    return addresses;
}

static int unix_open(const char *path, bool must_listen)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const struct sockaddr *generic = (const struct sockaddr *)&address;
    if (strlen(path) >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(address.sun_path, path, strlen(path) + 1);

    const int fd =
        socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | (must_listen ? SOCK_NONBLOCK : 0), 0);
    if (fd < 0)
        return -1;
    if (must_listen ? bind(fd, generic, sizeof address) == 0 && listen(fd, SOMAXCONN) == 0
                    : connect(fd, generic, sizeof address) == 0)
        return fd;

    const int failure = errno;
    close(fd);
    errno = failure;
    return -1;
}

int unix_listen(const char *path)
{
    return unix_open(path, true);
}

int unix_connect(const char *path)
{
    return unix_open(path, false);
}

pid_t unix_peer_pid(int fd)
{
    struct ucred peer;
    socklen_t size = sizeof peer;
    return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 ? peer.pid : 0;
}
