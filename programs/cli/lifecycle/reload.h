/* pawl serve --reload: asks the running supervisor for a reload, and waits for the result.
 *
 * A connection to the socket parts/reload.sock is the request. The answer is one letter for the
 * result, followed by a message. No part that runs users' code can open a Unix socket. */
#ifndef PAWL_CLI_LIFECYCLE_RELOAD_H
#define PAWL_CLI_LIFECYCLE_RELOAD_H

#include "programs/cli/serve/machine.h"

enum { RELOAD_CLIENTS_MAX = 16 };

/* Starts zeroed. */
struct reloads {
    bool is_open;
    int directory, listener;
    int clients[RELOAD_CLIENTS_MAX]; /* that wait for the result of the last reload */
    size_t client_count;
    uint64_t started_ms, deadline_ms;
};

/* Call this while the data directory is locked. */
MUST_USE enum pawl_error reloads_open(struct reloads *reloads, const char *data,
                                      struct pawl_diag *diag);
/* Takes requests, and answers those whose result is known. Call it after each machine_tick. */
void reloads_tick(struct reloads *reloads, struct machine *machine);
/* Fails the requests that still wait. It can be repeated. */
void reloads_close(struct reloads *reloads);

/* Returns PAWL_E_INVALID if the reload changed nothing, and PAWL_E_IO if it is incomplete. */
MUST_USE enum pawl_error reload_request(const char *data, struct pawl_diag *diag);

#endif
