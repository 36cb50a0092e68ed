/* The defaults in which `pawl dev` differs from `pawl serve`.
 *
 * All nodes run on this machine, with the ports and directories of a dev_place, and form their
 * cluster by themselves. The nodes, the gateway, the statistics and, unless the file lists that
 * namespace, a connector for `default` are its own parts: they ignore the file, and get the user's
 * environment and working directory. */
#ifndef PAWL_CLI_DEV_PROFILE_H
#define PAWL_CLI_DEV_PROFILE_H

#include "programs/cli/chaos/egress.h"
#include "programs/cli/dev_place.h"
#include "programs/cli/serve/plan.h"
#include "runtime/tcp.h"

struct dev_profile {
    const struct dev_place *place;
    char names[MEMBERS_MAX][12], addresses[MEMBERS_MAX][24]; /* of the nodes */
    struct formation formation; /* without members if every node has joined */

    const char *listen;       /* --listen, or NULL */
    struct tcp_listener port; /* of the gateway */
    bool is_port_usual;
    bool is_published; /* by packaging/launcher, from a container to the same ports on loopback */
    int gateway_output[2], stats_output[2]; /* pipes; each program prints a line once it listens */

    /* The caller sets these for --chaos, before the first plan. */
    const struct egress *egress;
    char chaos_socket[DEV_PATH_BYTES + 16];
};

/* Also writes the cluster's key into the connection of the place. Lasts until the process exits.
 * A private cluster avoids the usual port, where the workers of other terminals would find it. */
MUST_USE enum pawl_error dev_profile_open(struct dev_profile *profile, struct dev_place *place,
                                          const char *listen, bool is_private,
                                          struct pawl_diag *diag);
/* Reserves any free port for the gateway, and enters it into the plan unless that is NULL. */
MUST_USE enum pawl_error dev_profile_move_gateway(struct dev_profile *profile, struct plan *plan,
                                                  struct pawl_diag *diag);
/* Takes the place of plan_make. `self` is the profile. */
void dev_plan_make(const void *self, struct plan *plan);

#endif
