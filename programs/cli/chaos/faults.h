/* The kinds of fault, and the schedule of those that strike processes.
 *
 * The schedule counts units of work, which are starts and reports, instead of time. So faults
 * strike while workflows run, however short a test is, and however long it compiles first. */
#ifndef PAWL_CLI_CHAOS_FAULTS_H
#define PAWL_CLI_CHAOS_FAULTS_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/error.h"

enum fault_kind {
    CHAOS_KILL,
    CHAOS_FREEZE,
    CHAOS_PARTITION,
    CHAOS_GATEWAY,
    CHAOS_REPEAT,
    CHAOS_REPLAY,
    CHAOS_LOST_REPORT,
    CHAOS_OVERLAP,
    CHAOS_WORKER_KILL,
    CHAOS_WORKER_FREEZE,
    CHAOS_CANCEL,
    CHAOS_ROLLBACK,
};
enum { PROCESS_FAULT_KINDS = CHAOS_GATEWAY + 1, FAULT_KINDS = CHAOS_ROLLBACK + 1 };

extern const char *const fault_names[FAULT_KINDS];

struct fault_set {
    bool has[FAULT_KINDS];
};

/* Reads the value of --faults, or NULL for the default, which depends on whether pawl dev runs
 * workers. Returns PAWL_E_INVALID. */
MUST_USE enum pawl_error fault_set_read(const char *text, bool has_workers,
                                        struct fault_set *set_out, struct pawl_diag *diag);

struct process_fault {
    enum fault_kind kind;
    uint64_t at;          /* the unit of work, from 1 */
    uint32_t duration_ms; /* of a freeze or a partition */
};

struct fault_schedule {
    uint64_t random;
    enum fault_kind kinds[PROCESS_FAULT_KINDS]; /* the first `used_count` struck in this round */
    uint32_t kind_count, used_count;
    uint64_t work_count, next_at, gap;
};

struct fault_schedule fault_schedule_of(uint32_t seed, struct fault_set set);
/* Counts one unit of work, and returns whether a fault is due. If that is a partition and
 * `may_partition` is false, it stays due until a later unit. */
bool fault_schedule_advance(struct fault_schedule *schedule, bool may_partition,
                            struct process_fault *fault_out);

#endif
