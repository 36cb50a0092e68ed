/* The log of reads: which credential has received the payloads of which run.
 *
 * Every client's request reaches the leader under the client's own credential, so the leader's log
 * also covers the gateway. Nothing is replicated, and no request waits for its record. These
 * functions do nothing if the log is off, or if the answer is redacted. */
#ifndef PAWL_NODE_REPLICA_DISCLOSURE_READ_LOG_H
#define PAWL_NODE_REPLICA_DISCLOSURE_READ_LOG_H

#include "node/replica/sessions/connections.h"

struct logged_request {
    struct origin origin;
    enum request_kind kind;
    struct bytes body;
};

/* Call this for every answer to a read. `run` is the one that the read has found, if any. */
void read_log_answer(struct replica *replica, struct logged_request request, struct id128 run,
                     struct bytes answer);
/* A command is logged on arrival, because even its rejection can quote payloads. */
void read_log_command(struct replica *replica, struct logged_request request);

#endif
