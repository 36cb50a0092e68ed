/* Turns the file and the secret into a machine's plan, at the start and at each reload. */
#ifndef PAWL_CLI_LIFECYCLE_LOAD_H
#define PAWL_CLI_LIFECYCLE_LOAD_H

#include "programs/cli/serve/machine.h"

/* Reads and checks the file, and prints its mistakes. Creates nothing, and needs no secret. */
MUST_USE enum pawl_error machine_check(struct machine *machine, struct pawl_diag *diag);
/* Loads the first plan, even if a part cannot start with it. Block the process's signals first. */
MUST_USE enum pawl_error machine_open(struct machine *machine, struct pawl_diag *diag);
/* Logs a failure, which changes nothing, and puts its cause in `diag` unless that is NULL. */
void machine_reload(struct machine *machine, struct pawl_diag *diag);

#endif
