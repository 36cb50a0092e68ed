/* Shows sweeps everything that the runs, kept events, schedules and definitions hold. */
#ifndef PAWL_CONNECT_STORE_MENTIONS_H
#define PAWL_CONNECT_STORE_MENTIONS_H

#include "client/pawl.h"
#include "programs/connect/store/sweep.h"
#include "proto/base/error.h"

/* Reads the history and the current data of every run, and then of those that changed meanwhile,
 * because a reference may have moved to a run that was already read. The event feed would lack the
 * values that a run has inherited. The definitions come last.
 *
 * It reads all namespaces, because a run can hold the file of a child in another namespace.
 *
 * Fails every sweep after any error, and once `may_continue` returns false. */
MUST_USE enum pawl_error mentions_read(struct pawl *pawl, struct sweep *sweeps, size_t sweep_count,
                                       bool (*may_continue)(void), struct pawl_diag *diag);
/* The same for an operator's deletion, in `space`, or in all namespaces if that is "". A paused
 * cluster has no event feed, and no run in it changes by itself, so it is read once. */
MUST_USE enum pawl_error mentions_read_now(struct pawl *pawl, const char *space, bool is_paused,
                                           struct sweep *sweep, struct pawl_diag *diag);

#endif
