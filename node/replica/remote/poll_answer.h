/* The response to a poll, in the shape that the HTTP API returns. */
#ifndef PAWL_NODE_REPLICA_POLL_ANSWER_H
#define PAWL_NODE_REPLICA_POLL_ANSWER_H

#include "node/replica/base/fences.h"

struct poll_answer {
    struct msg_handout *steps;
    size_t step_count;
    struct fences revoked;
    uint32_t lease_ms;
    uint64_t clock_ms; /* the cluster's */
};

void poll_answer_pack(const struct poll_answer *answer, struct buffer *out);

#endif
