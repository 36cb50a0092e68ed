/* Drives the machine of `pawl dev`, and reports in the terminal what happens to its parts. */
#ifndef PAWL_CLI_DEV_PARTS_H
#define PAWL_CLI_DEV_PARTS_H

#include "programs/cli/dev_profile.h"
#include "programs/cli/serve/machine.h"

/* Starts zeroed. */
struct dev_parts {
    enum {
        DEV_FORMING,  /* only the nodes run; the caller ends this stage */
        DEV_STARTING, /* the gateway and the statistics have yet to listen, or to fail */
        DEV_SERVING,
    } stage;
    struct machine *machine;
    struct dev_profile *profile;
    struct {
        pid_t pid;
        uint32_t exit_count;
        bool is_settled;    /* a server has listened, or is not started again */
    } seen[2 * PARTS_MAX];  /* by the position of the part */
    char url[160];          /* of the gateway, once it listens */
    uint64_t relayed_bytes; /* of parts.log */
};

/* Loads the machine's file, which the caller has set. */
MUST_USE enum pawl_error dev_parts_open(struct dev_parts *parts, struct machine *machine,
                                        struct dev_profile *profile, struct pawl_diag *diag);
/* Takes the place of machine_tick. Fails if a node or the gateway cannot run. */
MUST_USE enum pawl_error dev_parts_tick(struct dev_parts *parts, struct pawl_diag *diag);
/* Prints the warnings and errors that the file's parts have logged since the last call. */
void dev_parts_relay_log(struct dev_parts *parts);
/* Returns the first part with this role, or NULL. */
const struct part *dev_parts_find(const struct dev_parts *parts, enum role role);
void dev_parts_kill(struct dev_parts *parts);
/* Describes a node's trouble with its last log line. Returns PAWL_E_INTERNAL. */
enum pawl_error dev_node_explain(const struct part *node, const char *trouble,
                                 struct pawl_diag *diag);

#endif
