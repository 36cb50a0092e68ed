/* The right to restart parts for a change, which one machine has at a time. A machine on which the
 * change breaks a part keeps that right, so the change stops there.
 *
 * It is a courtesy, not a lock: a change may be what the cluster needs to work again, so a machine
 * that gets no answer goes ahead. */
#ifndef PAWL_CLI_SERVE_TURN_H
#define PAWL_CLI_SERVE_TURN_H

#include "programs/cli/serve/provision.h"

/* Starts zeroed. */
struct turn {
    enum turn_state {
        TURN_NONE,
        TURN_WANTED,
        TURN_BLOCKED, /* it is wanted, but a change has broken a part of `blocker` */
        TURN_HELD,
        TURN_KEPT, /* it is held until `broken_part` is ready */
    } state;
    uint64_t deadline_ms; /* at which TURN_WANTED or TURN_HELD ends by itself */
    uint64_t broken_part; /* the digest of its name; 0 in other states than TURN_KEPT */
    char blocker[NAME_BYTES_MAX + 1];
    bool has_read_record;
};

/* Returns whether parts may be restarted now, and otherwise starts to wait. */
bool turn_request(struct turn *turn);
bool turn_is_held(const struct turn *turn);
bool turn_is_awaited(const struct turn *turn);
/* Call this regularly. `is_changing`: a part has yet to be ready with its new settings.
 * `broken_part`, unless it is 0, was ready before the change, and fails now. */
void turn_advance(struct turn *turn, bool is_changing, uint64_t broken_part);
/* Takes, keeps or returns the turn in the cluster's record. */
MUST_USE enum pawl_error turn_provision(struct turn *turn, struct provision *provision);

#endif
