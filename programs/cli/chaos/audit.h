/* Compares the healed cluster with the ledger of a chaos test. */
#ifndef PAWL_CLI_CHAOS_AUDIT_H
#define PAWL_CLI_CHAOS_AUDIT_H

#include "client/pawl.h"
#include "programs/cli/chaos/unfinished.h"

struct chaos_audit {
    uint64_t run_count, open_count, lost_count, newly_stuck_count;
    struct buffer lost, stuck, unsettled, waiting; /* an array of runs each */
    struct unfinished unfinished;
};

/* The injector must be auditing. Call chaos_audit_done after a failure too. */
MUST_USE enum pawl_error chaos_audit_take(struct injector *injector, struct pawl *pawl,
                                          struct chaos_audit *audit_out, struct pawl_diag *diag);
void chaos_audit_done(struct chaos_audit *audit);

#endif
