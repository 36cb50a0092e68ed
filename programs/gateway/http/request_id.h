/* The IDs under which the cluster remembers a request that has an Idempotency-Key.
 *
 * 1. The request ID covers the key and the content as they were spelled. Every release derives the
 *    same ID, so a repeated request is recognised during an upgrade too.
 * 2. The alias covers what the key and the content mean. It recognises any other spelling.
 */
#ifndef PAWL_GATEWAY_REQUEST_ID_H
#define PAWL_GATEWAY_REQUEST_ID_H

#include "programs/gateway/http/exchange.h"

struct request_ids {
    char id[37], alias[37]; /* "": none */
};

/* Returns the key without the quotes of a structured field, or NULL if the request has none. */
const char *request_key(struct request *request);
/* Derives no IDs for a request without a key. */
void request_ids_derive(struct exchange *exchange, const struct call_options *call,
                        struct request_ids *ids_out);

#endif
