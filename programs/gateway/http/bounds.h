/* Bounds what one credential can take of the gateway. docs/reference/shares.md lists the bounds.
 *
 * 1. A connection counts for the credential that last used it. Until then it is anonymous.
 * 2. Anonymous connections never keep others out: the oldest is closed when there are too many.
 * 3. A request is anonymous until the cluster has accepted its token. Shares belong to the name of
 *    the credential, so made-up tokens and other spellings of a token get none.
 * 4. Small bodies and responses are not counted. The number of connections bounds them.
 * 5. A response is counted once it has arrived from the cluster. Until then, libpawl's loop bounds
 *    it, by receiving only a few large ones at a time.
 */
#ifndef PAWL_GATEWAY_BOUNDS_H
#define PAWL_GATEWAY_BOUNDS_H

#include "programs/gateway/http/exchange.h"

enum resource {
    RESOURCE_CONNECTIONS,
    RESOURCE_BODIES,
    RESOURCE_RESPONSES,
    RESOURCE_AUTHORING,
    RESOURCE_STATISTICS,
    RESOURCE_FILES,
    RESOURCE_FOLLOW_TOKENS,
    RESOURCE_LARGE_VALUES,
    RESOURCE_COUNT,
};

enum {
    SMALL_BYTES = 16 << 10,
    AUTHORING_REQUESTS_MAX = 77, /* running or waiting; 68 for one credential */
    /* Accepted beyond the limit, so that a health check or a rejection always has a connection. */
    SURPLUS_CONNECTIONS = 256,
    FOLLOW_TOKEN_CONNECTIONS_MAX = 8,
    /* A large value is in memory as JSON and as MessagePack, and for a moment twice as that. */
    LARGE_MEMORY_FACTOR = 3,
};

#define LARGE_SHARE_USED                                                                           \
    "the caller's large values in progress have used its share of the gateway's memory; retry "    \
    "later"

void bounds_init(struct gateway *gateway);

/* A new connection is anonymous. */
void bounds_connection_add(struct connection *connection);
/* Stops counting the connection. May be repeated. */
void bounds_connection_remove(struct connection *connection);
/* Makes an anonymous connection the last to be closed. */
void bounds_connection_renew(struct connection *connection);
/* Returns an anonymous connection that has to be closed, and stops counting it; NULL if none. */
struct connection *bounds_connection_evict(struct gateway *gateway);

/* Charges the request and its connection to the credential, if that has been accepted. Returns
 * false if the credential has too many connections. */
MUST_USE bool bounds_identify(struct exchange *exchange, const struct caller_use *use);

/* Charges the request to its follow token. Returns false if that has too many connections. */
MUST_USE bool bounds_follower_take(struct exchange *exchange);

/* Claims memory for exchange->out. Returns false if it does not fit. */
MUST_USE bool bounds_response_take(struct exchange *exchange);
/* The same without a check, for a stream whose producer has called stream_defer. */
void bounds_response_force(struct exchange *exchange);

#endif
