/* The thread that answers the nodes' notes (proto/chaos/chaos_note.h) and strikes processes.
 *
 * A node fault strikes the node that has sent the note, which is the leader. The supervisor of
 * `pawl dev` restarts killed processes, as it always does. */
#ifndef PAWL_CLI_CHAOS_INJECTOR_H
#define PAWL_CLI_CHAOS_INJECTOR_H

#include <pthread.h>
#include <sys/types.h>

#include "programs/cli/chaos/ledger.h"

/* A restarted node can connect before the end of its previous connection is noticed. */
enum { INJECTOR_LINKS_MAX = 2 * MEMBERS_MAX };

/* Lasts until the process exits. */
struct injector {
    uint32_t seed;
    int listener;

    pthread_mutex_t mutex; /* over everything below */
    enum { INJECTOR_WAITING, INJECTOR_STRIKING, INJECTOR_STOPPED } state;
    struct ledger ledger;
    struct fault_schedule schedule;
    struct process_fault *struck;
    size_t struck_count, struck_capacity;
    uint32_t warning_count;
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
                                       struct fault_set faults, struct pawl_diag *diag);
/* `gateway` is 0 while that process is not running. */
void injector_set_gateway(struct injector *injector, pid_t gateway);
void injector_start(struct injector *injector);
/* Afterwards the ledger records only deletions. */
void injector_stop(struct injector *injector);
/* Returns the number of nodes that are running, and neither frozen nor partitioned. */
uint32_t injector_count_healthy(struct injector *injector);

#endif
