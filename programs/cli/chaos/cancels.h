/* The thread that cancels runs for the fault `cancel`. The injector chooses a run, and defers that
 * run's reports until the cancel is done. It cannot send the request itself, because the leader
 * waits for its answers. */
#ifndef PAWL_CLI_CHAOS_CANCELS_H
#define PAWL_CLI_CHAOS_CANCELS_H

#include "client/pawl.h"
#include "programs/cli/chaos/injector.h"

/* Lasts until the process exits. */
struct cancels {
    struct injector *injector;
    struct pawl *pawl;
};

MUST_USE enum pawl_error cancels_start(struct cancels *cancels, struct pawl_diag *diag);

#endif
