/* Keeps the connectors of a chaos test from repeating steps at a real service.
 *
 * The kernel passes each connect call of their processes to the supervisor
 * (programs/cli/process/broker.h), so one rule covers HTTP, mail, SQL, Kafka and scripts. It guards
 * against a mistake in the configuration, not against hostile code. */
#ifndef PAWL_CLI_CHAOS_EGRESS_H
#define PAWL_CLI_CHAOS_EGRESS_H

#include <pthread.h>

#include "programs/cli/serve/plan.h"

/* Lasts until the process exits. */
struct egress {
    struct connect_guard guard;
    bool is_enforceable;
    struct egress_rule *rules;

    pthread_mutex_t mutex; /* over everything below */
    struct arena arena;
    struct texts blocked; /* addresses */
};

/* `allowed` is the value of --allow, or NULL. Returns PAWL_E_INVALID. */
MUST_USE enum pawl_error egress_init(struct egress *egress, const char *allowed,
                                     struct pawl_diag *diag);
/* Guards the plan's connectors, or removes them if this system cannot enforce that. */
void egress_restrict(const struct egress *egress, struct plan *plan);
/* Packs the array of the addresses that were blocked. */
void egress_pack_blocked(struct egress *egress, struct buffer *out);

#endif
