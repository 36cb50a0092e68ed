/* Deploys the definitions of a project to `pawl dev`, and again whenever a file is saved.
 *
 * 1. Each change gets a generated version, so runs keep theirs and a start uses the last save.
 * 2. A file with a mistake deploys nothing. Its errors and warnings go to standard error.
 * 3. If several files have the same definition, only the highest version is generated. The others
 *    are deployed as written.
 * 4. A definition that no file has any more stays deployed, but loses its schedule.
 */
#ifndef PAWL_CLI_STARTER_WATCH_H
#define PAWL_CLI_STARTER_WATCH_H

#include "programs/common/shell/command.h"
#include "proto/base/error.h"

struct config;
struct watch;

/* The arguments must outlive the watch, which lasts until the process exits. NULL: no memory. */
struct watch *watch_new(const struct arguments *arguments, const char *connection);
/* Watches the `definitions` of the config from now on. The first call deploys them before it
 * returns, and starts a thread. */
MUST_USE enum pawl_error watch_set(struct watch *watch, struct config *config,
                                   struct pawl_diag *diag);
/* Returns PAWL_E_INVALID if a file cannot be deployed, and PAWL_E_NOT_READY if one is pending. */
MUST_USE enum pawl_error watch_check(struct watch *watch, struct pawl_diag *diag);
/* Prints the names of the deployed definitions, without a line break. */
void watch_summary_print(struct watch *watch);

#endif
