/* The COMMAND of `pawl dev -- COMMAND`: its options, its environment and its process. */
#ifndef PAWL_CLI_DEV_COMMAND_H
#define PAWL_CLI_DEV_COMMAND_H

#include "programs/cli/chaos/egress.h"
#include "programs/cli/chaos/faults.h"
#include "programs/cli/dev_gateway.h"
#include "programs/common/shell/arguments.h"

struct dev_command {
    const char *file;   /* FILE, or NULL */
    char *const *words; /* NULL: there is no command */
    pid_t warden;       /* 0: it is not running */
    int interruption;   /* the signal that has asked it to stop, or 0 */

    uint32_t timeout_ms; /* 0: it has no time limit */
    uint64_t started_ms;
    bool has_timed_out;

    bool has_chaos;
    uint32_t seed;
    struct fault_set faults;
    char wait_socket[DEV_PATH_BYTES + 16]; /* for pawl chaos wait; "": there is none */
    char rollbacks[DEV_PATH_BYTES + 16];   /* see chaos/rollbacks.h; "": that fault is off */
    struct egress egress;
};

/* `node_count` is from --nodes, or 0, and gets the default of --chaos. Returns PAWL_E_INVALID. */
MUST_USE enum pawl_error dev_command_read(struct dev_command *command,
                                          const struct arguments *arguments, uint32_t *node_count,
                                          struct pawl_diag *diag);
/* Returns the environment of this process, with the variables that name only this cluster. */
struct texts dev_environment_make(const struct dev_command *command,
                                  const struct dev_gateway *gateway, struct arena *arena);
MUST_USE enum pawl_error dev_command_start(struct dev_command *command,
                                           const struct dev_gateway *gateway, bool is_json,
                                           struct pawl_diag *diag);
/* Asks a running command to stop if it has exceeded --timeout. */
void dev_command_enforce_timeout(struct dev_command *command);
/* Returns true once the command and its descendants have exited. */
bool dev_command_has_exited(struct dev_command *command, int *code_out);

#endif
