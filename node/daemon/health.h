/* What a node says to those who watch it: whether clients may be sent to it, and its figures. */
#ifndef PAWL_NODE_HEALTH_H
#define PAWL_NODE_HEALTH_H

#include "node/http/report.h"
#include "node/replica/replica.h"

struct health_source {
    const struct replica *replica; /* NULL: the node has no cluster yet */
    size_t connections, connections_max;
    uint64_t uptime_us;
};

/* NULL: no memory. By the loop's thread. */
struct report *health_report(const struct health_source *source);

#endif
