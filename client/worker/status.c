#include "client/worker/status.h"

bool status_advance(enum pawl_worker_state *state, enum status_event event)
{
    const enum pawl_worker_state from = *state;
    const bool has_ended = from == PAWL_WORKER_STOPPED || from == PAWL_WORKER_FAILED;
    const bool is_stopping = from == PAWL_WORKER_DRAINING || from == PAWL_WORKER_STOPPED;

    switch (event) {
    case STATUS_ACCEPTED:
        /* A rejected worker is offered again with the handle's next request. */
        *state = PAWL_WORKER_SERVING;
        return !is_stopping;
    case STATUS_PENDING:
        *state = from == PAWL_WORKER_STARTING ? from : PAWL_WORKER_RECONNECTING;
        return !is_stopping && !has_ended;
    case STATUS_REJECTED:
        *state = PAWL_WORKER_FAILED;
        return !is_stopping;
    case STATUS_STOP_REQUESTED:
        *state = PAWL_WORKER_DRAINING;
        return !has_ended;
    case STATUS_STOPPED:
        *state = PAWL_WORKER_STOPPED;
        return !has_ended;
    }
    return false;
}

const char *pawl_worker_state_name(enum pawl_worker_state state)
{
    static const char *const names[] = {
        [PAWL_WORKER_STARTING] = "starting",         [PAWL_WORKER_SERVING] = "serving",
        [PAWL_WORKER_RECONNECTING] = "reconnecting", [PAWL_WORKER_DRAINING] = "draining",
        [PAWL_WORKER_STOPPED] = "stopped",           [PAWL_WORKER_FAILED] = "failed",
    };
    return (size_t)state < sizeof names / sizeof names[0] ? names[state] : "unknown";
}
