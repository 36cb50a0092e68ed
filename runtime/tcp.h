/* TCP addresses and blocking sockets. An address is HOST:PORT, with an IPv6 host in brackets. */
#ifndef PAWL_RUNTIME_TCP_H
#define PAWL_RUNTIME_TCP_H

#include <netdb.h>
#include <stdbool.h>
#include <stdint.h>

#include "proto/base/error.h"
#include "proto/base/limits.h"

struct tcp_listener {
    int fd;
    char address[NAME_BYTES_MAX + 16]; /* HOST:PORT, with the port that was bound */
};

/* May block. The caller frees the result with freeaddrinfo. Returns PAWL_E_INVALID. */
MUST_USE enum pawl_error tcp_resolve(const char *address, struct addrinfo **addresses_out,
                                     struct pawl_diag *diag);
/* Tries each address for timeout_ms (0: no limit), and frees them. Returns 0 or an errno value. */
int tcp_connect(struct addrinfo *addresses_take, uint32_t timeout_ms, int *fd_out);
/* Port 0 is any free port. Fails as tcp_resolve does, and with PAWL_E_IO. */
MUST_USE enum pawl_error tcp_listen(const char *address, struct tcp_listener *listener_out,
                                    struct pawl_diag *diag);

/* Binds without listening. While the socket is open, the kernel assigns the port to no other
 * socket, but a child process can listen on it. */
MUST_USE enum pawl_error tcp_reserve(const char *address, struct tcp_listener *reserved_out,
                                     struct pawl_diag *diag);

/* The two steps of tcp_listen, for a program that checks the resolved address between them.
 * tcp_lookup returns 0, TCP_MALFORMED or an error of getaddrinfo. */
enum { TCP_MALFORMED = 1 };
int tcp_lookup(const char *address, struct addrinfo **addresses_out);
MUST_USE enum pawl_error tcp_bind(const char *address, const struct addrinfo *resolved,
                                  struct tcp_listener *listener_out, struct pawl_diag *diag);
/* Returns the first IPv4 address, or else the first one, so that "localhost" also works for clients
 * that do not try IPv6. */
const struct addrinfo *tcp_prefer_ipv4(const struct addrinfo *addresses);
bool tcp_is_loopback(const struct addrinfo *address);

/* Protects a server from clients that stop reading. On each connection that the listener accepts,
 * the kernel queues about TCP_UNSENT_BYTES_MAX beyond the peer's window, in place of several MiB.
 * It resets a connection that takes nothing for `timeout_ms`, also after the server has closed it.
 * Data in flight does not count, so a fast reader keeps its speed. */
enum { TCP_UNSENT_BYTES_MAX = 128 << 10 };
void tcp_bound_output(int listener_fd, uint32_t timeout_ms);
/* If the peer has not taken all output, closing the socket will discard it and send a reset. */
void tcp_abandon_output(int fd);

/* For a Unix socket. Both return a descriptor, or -1 with errno. Accepting never blocks. */
int unix_listen(const char *path);
int unix_connect(const char *path);
/* Returns the process at the other end, or 0 if it is unknown. */
pid_t unix_peer_pid(int fd);

#endif
