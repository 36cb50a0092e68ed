/* Shows sweeps everything that the runs, kept events, schedules and definitions hold. */
#ifndef PAWL_COMMON_MENTIONS_MENTIONS_H
#define PAWL_COMMON_MENTIONS_MENTIONS_H

#include "client/pawl.h"
#include "programs/common/mentions/sweep.h"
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
/* The same for an operator's deletion. A caller that cannot read every namespace vouches only for
 * `space`, which is NULL if the files are in several. */
MUST_USE enum pawl_error mentions_read_now(struct pawl *pawl, const char *space,
                                           struct sweep *sweep, struct pawl_diag *diag);

#endif
