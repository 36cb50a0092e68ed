/* A listening TCP socket. */
#ifndef PAWL_EXPORT_LISTENER_H
#define PAWL_EXPORT_LISTENER_H

#include "proto/base/error.h"
#include "proto/base/limits.h"

struct tcp_listener {
    int fd;                            /* blocking */
    char address[NAME_BYTES_MAX + 16]; /* HOST:PORT, with the port that was bound */
};

/* Listens on HOST:PORT; port 0 is any free port. Returns PAWL_E_INVALID for a malformed address,
 * and PAWL_E_IO. */
MUST_USE enum pawl_error listener_bind(const char *address, struct tcp_listener *listener_out,
                                       struct pawl_diag *diag);

#endif
