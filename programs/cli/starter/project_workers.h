/* Chooses the workers of `pawl dev` from its options or file, and waits for them to connect. */
#ifndef PAWL_CLI_STARTER_PROJECT_WORKERS_H
#define PAWL_CLI_STARTER_PROJECT_WORKERS_H

#include "client/pawl.h"
#include "programs/cli/process/workers.h"
#include "programs/cli/serve/config.h"
#include "programs/common/shell/arguments.h"

/* Stops the workers that are running, and adds those of --worker, or else those of the file. */
void project_workers_load(struct dev_workers *workers, const struct arguments *arguments,
                          struct config *config);

/* Starts zeroed. */
struct worker_wait {
    bool has_told;
};

/* Returns PAWL_E_NOT_READY while a worker has yet to connect, for a minute at most, and PAWL_E_IO
 * if one has exited. */
MUST_USE enum pawl_error project_workers_check(struct dev_workers *workers,
                                               struct worker_wait *wait, struct pawl *pawl,
                                               struct pawl_diag *diag);

#endif
