/* The state that pawl_worker_get_state returns, and its transitions. */
#ifndef PAWL_CLIENT_STATUS_H
#define PAWL_CLIENT_STATUS_H

#include "client/pawl.h"

enum status_event {
    STATUS_ACCEPTED,
    STATUS_PENDING,
    STATUS_REJECTED,
    STATUS_STOP_REQUESTED,
    STATUS_STOPPED,
};

/* Returns false if the event does not apply, and the caller then keeps its previous state. */
bool status_advance(enum pawl_worker_state *state, enum status_event event);

#endif
