/* The demand for workers by step type, for autoscalers. It is computed during a scrape from what
 * the leader has in memory: the last scan of the queues, the deployed names and the workers. */
#ifndef PAWL_NODE_REPLICA_DEMAND_H
#define PAWL_NODE_REPLICA_DEMAND_H

#include "workflow/engine.h"

struct partition;

enum demand_count { DEMAND_WAITING, DEMAND_BUSY_SLOTS, DEMAND_COUNTS };

struct type_demand {
    struct bytes name; /* namespace NUL type */
    uint64_t counts[DEMAND_COUNTS];
};

struct demand {
    struct arena arena;
    struct type_demand *types; /* sorted by name */
    size_t count, capacity;
    bool has_all_queues; /* otherwise, a type without waiting steps may only be uncounted */
};

/* Lists the types that are deployed, served or waited for; none unless this node is the leader.
 * Returns PAWL_E_NO_MEMORY. Free the arena after any result. */
MUST_USE enum pawl_error demand_list(const struct partition *partition,
                                     struct deployed_names deployed, struct demand *demand_out);

#endif
