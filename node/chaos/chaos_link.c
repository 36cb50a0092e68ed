#include "node/chaos/chaos_link.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/clock.h"
#include "runtime/tcp.h"

enum { LOOK_MS = 10 };

static enum report_fate ask(void *self, const struct chaos_note *note)
{
    struct chaos_link *link = self;
    struct chaos_order order;
    if (TEMP_FAILURE_RETRY(send(link->fd, note, sizeof *note, MSG_NOSIGNAL)) != sizeof *note ||
        TEMP_FAILURE_RETRY(recv(link->fd, &order, sizeof order, MSG_WAITALL)) != sizeof order)
        return FATE_ACCEPTED; /* the parent has exited, and the kernel is about to kill this node */

    if (order.partition_ms > 0)
        link->partitioned_until_ms = clock_monotonic_ms() + order.partition_ms;
    return order.fate;
}

static int parent_connect(void)
{
    const char *path = getenv(CHAOS_SOCKET_VARIABLE);
    const int fd = path != NULL ? unix_connect(path) : -1;
    if (fd < 0)
        return -1;

    /* Every process outside this PID namespace has the ID 0. */
    const pid_t listener = unix_peer_pid(fd);
    if (listener > 0 && listener == getppid())
        return fd;
    close(fd);
    return -1;
}

struct chaos_port chaos_link_open(struct chaos_link *link)
{
    if (!link->is_open) {
        link->fd = parent_connect();
        link->is_open = link->fd >= 0;
    }
    return (struct chaos_port){.self = link, .ask = link->is_open ? ask : NULL, .look_ms = LOOK_MS};
}

bool chaos_link_is_partitioned(const struct chaos_link *link)
{
    return link->partitioned_until_ms != 0 && clock_monotonic_ms() < link->partitioned_until_ms;
}
