/* The state that partition.h embeds for the requests of remote workers. */
#ifndef PAWL_NODE_REPLICA_REMOTE_TYPES_H
#define PAWL_NODE_REPLICA_REMOTE_TYPES_H

#include "node/replica/base/id_map.h"
#include "proto/base/list.h"

struct polls {
    uint64_t period_ends_us; /* monotonic; limits the rate of response bytes */
    size_t period_bytes;
};

struct reports {
    LIST_OF(struct report_batch) open; /* oldest first */
    bool is_due;                       /* a batch needs reports_due */
};

struct leaves {
    LIST_OF(struct leave_request) waiting; /* until their sessions have ended */
    LIST_OF(struct departure) departures;  /* oldest first */
    struct id_map departure_map;           /* by session ID */
};

#endif
