/* Gateways between remote workers and the cluster, and the HTTP exchanges that pass through them.
 *
 * A gateway relays each request through the real client core and keeps nothing else. Until the
 * faults are healed, gateways die, and requests and responses are dropped, delayed and duplicated.
 */
#ifndef PAWL_SIM_GATEWAY_H
#define PAWL_SIM_GATEWAY_H

#include "tests/sim/actors/host.h"

struct exchange {
    uint32_t worker, worker_life, gateway; /* hosts */
    enum request_kind kind;
    struct id128 request; /* of a kind that needs an ID */
    size_t detail;        /* for the sender */
    struct buffer body;
    bool may_fail;     /* the network may drop or delay it */
    bool is_duplicate; /* nobody receives its response */
    bool is_relayed;   /* the gateway's core has it */
    bool is_restored;  /* the response came from the restored cluster */
    enum pawl_error error;
    struct buffer answer;
    uint64_t index;
};

struct exchanges {
    struct exchange *at;
    size_t count, capacity;
};

/* Set in the detail of a worker's timer that delivers the response of an exchange. */
#define EXCHANGE_RESPONSE ((uint64_t)1 << 62)

struct actor gateway_new(struct host *host);
struct host *gateway_any(struct sim *sim, struct random *random);

/* Sends a request through a random gateway, and returns the number of the exchange. The caller
 * sets `kind`, `may_fail`, and optionally `request` and `detail`. */
size_t exchange_send(struct host *worker, struct exchange exchange, const void *message);
/* The worker closes the connection, which the gateway may or may not notice. */
void exchange_hang_up(struct host *worker, size_t number);
void exchanges_done(struct exchanges *exchanges);

#endif
