#include "node/host/reach.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/host/address.h"

static bool connects(const struct addrinfo *to, int timeout_ms)
{
    const int fd = socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    struct pollfd answer = {.fd = fd, .events = POLLOUT};
    int error = 0;
    socklen_t size = sizeof error;
    if (fd < 0)
        return false;
    if (connect(fd, to->ai_addr, to->ai_addrlen) != 0)
        error = errno;
    if (error == EINPROGRESS) {
        error = ETIMEDOUT;
        if (poll(&answer, 1, timeout_ms) == 1)
            (void)getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
    }
    close(fd);
    return error == 0;
}

bool reach(struct bytes address, int timeout_ms)
{
    struct addrinfo *found = address_find(address, 0);
    if (found == NULL)
        return false;
    bool is_reached = false;
    for (const struct addrinfo *at = found; at != NULL && !is_reached; at = at->ai_next)
        is_reached = connects(at, timeout_ms);
    freeaddrinfo(found);
    return is_reached;
}
