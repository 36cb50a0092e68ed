/* The simulator: one whole cluster with its clients, from one seed, in one thread.
 *
 * The code under test is the real code: replica, log, engine, client core. This room implements
 * what lies beneath them (clocks, entropy, disks, links, the threads that run jobs) and what lies
 * above (people who start workflows, look at them and work for them), with faults at every seam,
 * and checkers that believe nobody.
 */
#ifndef PAWL_SIM_SIM_H
#define PAWL_SIM_SIM_H

#include "tests/sim/actors/gateway.h"
#include "tests/sim/actors/host.h"
#include "tests/sim/actors/workload.h"
#include "tests/sim/check/cluster/chain.h"
#include "tests/sim/check/cluster/ledger.h"
#include "tests/sim/check/cluster/membership.h"
#include "tests/sim/check/cluster/passes.h"
#include "tests/sim/check/cluster/silent_workers.h"
#include "tests/sim/check/cluster/trail.h"
#include "tests/sim/check/engine/batching.h"
#include "tests/sim/check/engine/beginnings.h"
#include "tests/sim/check/engine/checkpoints.h"
#include "tests/sim/check/engine/erasures.h"
#include "tests/sim/check/engine/gating.h"
#include "tests/sim/check/engine/hearing.h"
#include "tests/sim/check/engine/inboxes.h"
#include "tests/sim/check/engine/incidents.h"
#include "tests/sim/check/engine/promises.h"
#include "tests/sim/check/engine/quotas.h"
#include "tests/sim/check/engine/versions.h"
#include "tests/sim/on_call/settlements.h"
#include "tests/sim/on_call/withdrawals.h"
#include "tests/sim/plan.h"
#include "tests/sim/run_limits/run_limits.h"
#include "tests/sim/totals.h"
#include "tests/sim/world/events.h"
#include "tests/sim/world/faults.h"
#include "tests/sim/world/network.h"
#include "tests/sim/world/node.h"
#include "tests/sim/world/random.h"
#include "tests/sim/world/restoration.h"
#include "tests/sim/world/rollbacks.h"

enum { SIM_FAILURE_BYTES = 1024 };

struct sim {
    uint64_t seed, timing;
    bool has_chaos;
    struct random root;
    struct plan plan;
    struct events events;
    struct network network;
    struct sim_node nodes[SIM_NODES_MAX];
    struct host hosts[SIM_HOSTS_MAX];
    struct host *mover; /* one of them; NULL: there is none */
    struct exchanges exchanges;
    struct fault_schedule faults;
    struct chain chain;
    struct promises promises;
    struct ledger ledger;
    struct metered_books metered;
    struct passes passes;
    struct unconfirmed unconfirmed[SIM_HOSTS_MAX];
    struct incidents incidents;
    struct settlements settlements;
    struct gating gating;
    struct beginnings beginnings;
    struct quotas quotas;
    struct membership membership;
    struct rollbacks rollbacks;
    struct restoration restoration;
    struct workload workload;
    struct totals totals;   /* of this run */
    uint64_t joined_node;   /* a member has told a newcomer its id; 0: none */
    bool is_changed;        /* the operator has done all that the plan wants */
    uint64_t checked_index; /* the last entry a second ago */
    bool is_healing;
    bool is_finished; /* everything that was started has ended, and has been looked at */
    bool is_traced;
    char failure[SIM_FAILURE_BYTES]; /* empty: none so far */
};

/* One run, from its beginning to its end. The caller reads failure and totals, then sim_done. */
void sim_run(struct sim *sim, uint64_t seed, const struct mix *mix, bool is_traced);
void sim_done(struct sim *sim);

/* The first one counts; the run ends after the present event. */
void sim_fail(struct sim *sim, const char *promise, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void sim_trace(const struct sim *sim, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static inline bool sim_has_failed(const struct sim *sim)
{
    return sim->failure[0] != '\0';
}

#endif
