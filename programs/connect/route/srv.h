/* DNS SRV records (RFC 2782), looked up with the C library's resolver. Nothing is cached. */
#ifndef PAWL_CONNECT_ROUTE_SRV_H
#define PAWL_CONNECT_ROUTE_SRV_H

#include <netinet/in.h>

#include "proto/base/arena.h"
#include "proto/base/error.h"

enum { SRV_ADDRESSES_MAX = 4 };

struct srv_target {
    const char *name;
    uint16_t priority, weight, port;
    const char *addresses[SRV_ADDRESSES_MAX]; /* that the response has for the name, as text */
    size_t address_count;
};

struct srv_targets {
    struct srv_target *at;
    size_t count;
};

/* Returns whether the text has only the characters of a DNS name, and starts with a label. */
bool srv_is_name(const char *text);

/* Returns at least one target, in the order in which to try them, or PAWL_E_NETWORK with the reason
 * in diag. A zeroed `nameserver` selects those of the system. Blocks for a few seconds at most. */
MUST_USE enum pawl_error srv_lookup(const char *name, const struct sockaddr_in *nameserver,
                                    struct arena *arena, struct srv_targets *targets_out,
                                    struct pawl_diag *diag);

#endif
