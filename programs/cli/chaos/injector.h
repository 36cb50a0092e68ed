/* The thread that answers the nodes' notes (proto/chaos/chaos_note.h) and strikes processes.
 *
 * A node fault strikes the node that has sent the note, which is the leader. The supervisor of
 * `pawl dev` restarts killed processes, as it always does. */
#ifndef PAWL_CLI_CHAOS_INJECTOR_H
#define PAWL_CLI_CHAOS_INJECTOR_H

#include <pthread.h>
#include <sys/types.h>

#include "programs/cli/chaos/worker_faults.h"

/* A restarted node can connect before the end of its previous connection is noticed. */
enum { INJECTOR_LINKS_MAX = 2 * MEMBERS_MAX };

/* Lasts until the process exits. */
struct injector {
    uint32_t seed;
    int listener;

    pthread_mutex_t mutex; /* over everything below */
    enum { INJECTOR_WAITING, INJECTOR_STRIKING, INJECTOR_AUDITING, INJECTOR_STOPPED } state;
    struct ledger ledger;
    struct fault_schedule schedule;
    struct process_fault *struck;
    size_t struck_count, struck_capacity;
    uint32_t warning_count;
    uint64_t last_work_ms;
    const char *rollbacks;
    struct worker_faults worker_faults;
    struct {
        uint64_t random;
        uint32_t countdown;           /* of completed steps */
        const struct ledger_run *run; /* is being cancelled; or NULL */
        pthread_cond_t is_due;
    } cancel;
    pid_t gateway, killed_gateway;
    struct node_link {
        pid_t pid; /* 0: the slot is free */
        int fd;
        uint64_t thaw_ms; /* 0: it is not frozen */
        uint64_t rejoin_ms;
    } links[INJECTOR_LINKS_MAX];
};

/* Listens at the path. Call this before any node starts. */
MUST_USE enum pawl_error injector_open(struct injector *injector, const char *path, uint32_t seed,
                                       struct dev_workers *workers, struct pawl_diag *diag);
/* `gateway` is 0 while that process is not running. */
void injector_set_gateway(struct injector *injector, pid_t gateway);
/* `rollbacks` is the directory of rollbacks.h, and must outlive the injector. */
void injector_start(struct injector *injector, struct fault_set faults, const char *rollbacks);
/* Afterwards the ledger records only deletions, and reports are deferred until injector_stop. */
void injector_begin_audit(struct injector *injector);
void injector_stop(struct injector *injector);
/* Returns the number of nodes that are running, and neither frozen nor partitioned. */
uint32_t injector_count_healthy(struct injector *injector);
/* Returns the monotonic time of the last start or report. */
uint64_t injector_last_work_ms(struct injector *injector);

/* For cancels.h. The first function blocks until a run is to be cancelled. */
struct id128 injector_await_cancel(struct injector *injector);
void injector_mark_cancelled(struct injector *injector, struct id128 run);
void injector_finish_cancel(struct injector *injector, bool has_struck);

#endif
