/* Where a connector may reach: the open internet, and what its operator has named.
 *
 * Whoever may deploy a definition, or fill in an address, must not reach through it what only this
 * machine and its network should: an address is judged after its name was resolved, for each
 * connection anew.
 */
#ifndef PAWL_CONNECT_REACH_H
#define PAWL_CONNECT_REACH_H

#include <sys/socket.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum { REACH_WIDTH = 16 }; /* of an address: IPv4 as ::ffff:a.b.c.d */

struct reach_rule {
    const char *host; /* a name that may lead anywhere; NULL: a network */
    size_t host_size;
    uint8_t network[REACH_WIDTH];
    unsigned bits;
};

struct reach {
    struct reach_rule *rules;
    size_t rule_count;
    bool has_private; /* this machine and private networks */
};

/* "private", names and networks, such as "stock.internal,10.1.0.0/16", a comma between two; NULL:
 * none. The text must last. PAWL_E_INVALID. */
MUST_USE enum pawl_error reach_read(const char *text, struct reach *reach_out,
                                    struct pawl_diag *diag);
void reach_done(struct reach *reach);
/* The operator has named it: the open internet alone is not enough. host: as it stands in the URI.
 */
bool reach_names(const struct reach *reach, struct bytes host, const struct sockaddr *address);
bool reach_has(const struct reach *reach, struct bytes host, const struct sockaddr *address);
/* Returns whether the operator has allowed this name, at any address. */
bool reach_has_name(const struct reach *reach, struct bytes host);

#endif
