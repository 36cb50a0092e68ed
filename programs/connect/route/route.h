/* How one request reaches its host: the targets to try, the proxy and the client certificate.
 *
 * 1. The URL's host stays the name for TLS, for the Host header and for --allow, whatever the
 *    target.
 * 2. A direct connection is checked when its socket is opened. A proxy opens the connection itself,
 *    so it gets only addresses that were checked here, and never resolves a name again.
 * 3. The exception is a host that --allow names, which may be at any address.
 */
#ifndef PAWL_CONNECT_ROUTE_ROUTE_H
#define PAWL_CONNECT_ROUTE_ROUTE_H

#include <netinet/in.h>

#include "programs/connect/call/call.h"

enum { ROUTE_TARGETS_MAX = 16 };

/* All strings are in the call's arena, or belong to the settings. */
struct route {
    const char *targets[ROUTE_TARGETS_MAX]; /* for CURLOPT_CONNECT_TO; NULL: the host itself */
    size_t target_count;                    /* 0: every address is blocked */
    char blocked[INET6_ADDRSTRLEN];         /* one of the addresses that were left out */
    const char *proxy;                      /* NULL: connect directly */
    const char *proxy_user, *proxy_password;
    struct bytes certificate, key; /* PEM; empty: none */
};

struct destination {
    const char *host;       /* as in the URL */
    const char *ascii_host; /* the same after IDNA */
    uint16_t port;
    bool is_tls;
};

/* Reads the current files and DNS records. Returns PAWL_E_EXPRESSION if the call has failed. */
MUST_USE enum pawl_error route_plan(struct call *call, const struct destination *destination,
                                    struct route *route_out);

#endif
