/* What a running node says in its log, and to systemd, by itself: a change, once. */
#ifndef PAWL_NODE_NOTICES_H
#define PAWL_NODE_NOTICES_H

#include "node/replica/replica.h"
#include "runtime/notify.h"

struct notices { /* that were said last */
    enum raft_role role;
    uint64_t leader;
    struct replica_version version;
    uint64_t obstacle_due_us; /* of the next line on a blocked upgrade */
    struct logged_total {
        uint64_t total, at_us;
    } unknown_outcomes, child_starts_rejected, starts_missed, starts_skipped, log_misses;
    uint64_t snapshot_restarts;
    uint64_t snapshot_due_us, backup_due_us; /* of the next line on its progress; 0: none runs */
    enum raft_rollback rollback;
    bool is_clock_off, is_disputed, is_stalled;
    const char *trouble; /* NULL: none */
};

void notices_say(struct notices *notices, const struct notify *notify,
                 const struct replica *replica, const struct replica_status *status);
/* For struct replica_options. */
void notices_lease_expired(const struct worker_seen *worker, uint32_t step_count,
                           uint32_t lease_ms);
void notices_queue_unserved(struct bytes namespace_name, struct bytes type, int64_t age_s);
void notices_payload_read(const struct payload_read *read);

#endif
