/* The optional workloads of a run. Each is drawn from a random stream that depends only on the seed
 * and the workload's name, so a new workload does not change which others a seed has. */
#ifndef PAWL_SIM_MIX_H
#define PAWL_SIM_MIX_H

#include "tests/sim/world/random.h"

enum workload_need {
    NEEDS_NOTHING = 0,
    NEEDS_NEW_NODES = 1, /* no node starts with an earlier release */
    NEEDS_MENDER = 2,    /* which needs new nodes too */
    NEEDS_ONE_LOG = 4,   /* its actor or its checker cannot follow a restore from a backup */
    NEEDS_TIME = 8,      /* it is expensive, so fewer seeds draw it */
};

/* The member of struct plan, the name on the command line, and the needs. */
#define WORKLOADS(X)                                                                               \
    X(has_batch_loops, "concurrent-loops", NEEDS_MENDER)                                           \
    X(has_captures, "late-failures", NEEDS_MENDER)                                                 \
    X(has_checkpoints, "checkpoints", NEEDS_NOTHING)                                               \
    X(has_detached_steps, "detached-steps", NEEDS_ONE_LOG)                                         \
    X(has_documents, "documents", NEEDS_NOTHING)                                                   \
    X(has_eraser, "erasure", NEEDS_ONE_LOG)                                                        \
    X(has_event_budgets, "event-budgets", NEEDS_MENDER)                                            \
    X(has_families, "families", NEEDS_MENDER | NEEDS_ONE_LOG)                                      \
    X(has_functions, "functions", NEEDS_MENDER | NEEDS_ONE_LOG)                                    \
    X(has_gateways, "gateways", NEEDS_NEW_NODES)                                                   \
    X(has_gatherings, "gathering", NEEDS_MENDER)                                                   \
    X(has_human_tasks, "human-tasks", NEEDS_ONE_LOG)                                               \
    X(has_large_values, "large-values", NEEDS_NEW_NODES)                                           \
    X(has_lost_machines, "lost-machines", NEEDS_NOTHING)                                           \
    X(has_outdated_nodes, "outdated-nodes", NEEDS_ONE_LOG)                                         \
    X(has_overflow, "overflow", NEEDS_MENDER | NEEDS_ONE_LOG | NEEDS_TIME)                         \
    X(has_processes, "designed-processes", NEEDS_MENDER | NEEDS_ONE_LOG)                           \
    X(has_queued_starts, "queued-starts", NEEDS_MENDER)                                            \
    X(has_requester, "requests", NEEDS_MENDER | NEEDS_ONE_LOG)                                     \
    X(has_run_limits, "run-limits", NEEDS_MENDER | NEEDS_ONE_LOG)                                  \
    X(has_settler, "settlements", NEEDS_MENDER | NEEDS_ONE_LOG)                                    \
    X(has_shared_forks, "shared-forks", NEEDS_NEW_NODES)                                           \
    X(has_signals, "signals", NEEDS_MENDER | NEEDS_ONE_LOG)                                        \
    X(has_withdrawer, "withdrawals", NEEDS_NEW_NODES | NEEDS_ONE_LOG)                              \
    X(recycles, "recycling", NEEDS_NOTHING)

enum {
#define WORKLOAD_NUMBER(member, name, needs) WORKLOAD_##member,
    WORKLOADS(WORKLOAD_NUMBER)
#undef WORKLOAD_NUMBER
        WORKLOAD_COUNT
};

/* What the command line decides instead of the seed. A set has one bit for each workload. */
struct mix {
    uint32_t with, without;
    uint64_t timing; /* changes the network's delays, but not the plan or the requests */
    bool has_chaos;  /* see world/chaos.h; no seed draws it, because no production cluster has it */
};

const char *mix_name(int workload);
/* Forces a workload, or "all", on or off. Returns false if the name is unknown. */
bool mix_force(struct mix *mix, const char *name, bool is_on);
/* Returns the set of workloads that have one of the needs. */
uint32_t mix_needing(unsigned needs);
/* Returns the set of workloads of a run. */
uint32_t mix_draw(const struct mix *mix, const struct random *root, bool is_restored);

#endif
