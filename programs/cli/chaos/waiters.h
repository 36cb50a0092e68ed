/* Both ends of `pawl chaos wait`. The command connects to a socket of the test, and gets one byte
 * once no step is unfinished (unfinished.h). */
#ifndef PAWL_CLI_CHAOS_WAITERS_H
#define PAWL_CLI_CHAOS_WAITERS_H

#include "client/pawl.h"
#include "programs/cli/chaos/injector.h"
#include "programs/common/shell/command.h"

#define CHAOS_WAIT_VARIABLE "PAWL_CHAOS_WAIT_SOCKET"

/* Lasts until the process exits. */
struct waiters {
    struct injector *injector;
    struct pawl *pawl;
    int listener;
};

/* Listens at the path, and answers on a thread of its own. The caller sets the other members. */
MUST_USE enum pawl_error waiters_open(struct waiters *waiters, const char *path,
                                      struct pawl_diag *diag);

enum exit_code chaos_wait(const struct arguments *arguments);

#endif
