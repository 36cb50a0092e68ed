/* Idempotency-Key for operations on members, the leader, nodes and workers. These are not commands,
 * so the cluster does not remember their answers by itself.
 *
 * The gateway looks for a receipt under the key, applies the operation if there is none, and stores
 * the answer as the receipt before it responds. An attempt that ends between the last two steps is
 * applied again, so the operation must set a state. A successful response whose receipt may be
 * missing has the header `Pawl-Replayable: false`. This module owns request->state.
 */
#ifndef PAWL_GATEWAY_ONCE_H
#define PAWL_GATEWAY_ONCE_H

#include "programs/gateway/http/request.h"

enum once_mode {
    ONCE_NEEDS_LEADER,
    ONCE_LEADER_OPTIONAL, /* if no leader answers, it is applied without a receipt */
};

/* Replays the receipt, or calls `apply`, whose last continuation is once_relay. */
void once_begin(struct request *request, enum once_mode mode, request_handler apply);
/* Returns true if the operation that is being applied will get a receipt. */
bool once_is_remembered(const struct request *request);
/* Like request_relay, but first stores a successful answer. */
void once_relay(struct request *request, struct pawl_answer *answer);

#endif
