/* Holds the compensation of work that a fork relies on.
 *
 * An original that is open, or that its parent may compensate, keeps the compensations of the work
 * that a fork has copied. Its header lists that fork with the newest of those compensations, and
 * the original stops before it starts one of them.
 *
 * 1. A fork relies on the work unless it was cancelled, and so were the forks made of it.
 * 2. One acceptance covers all such work. A `skip` keeps the work of one step, so that the history
 *    records each compensation that is dropped. A replay has no list, and follows that history.
 * 3. A later fork that takes over the compensations also takes over the list.
 *
 * For example, a run charges a card and stalls, and its fork ships the goods. A cancel of the
 * original stops before the refund. `skip` keeps the charge, and `retry --accept` refunds it. */
#ifndef PAWL_WORKFLOW_RUN_FORKS_FORKS_H
#define PAWL_WORKFLOW_RUN_FORKS_FORKS_H

#include "workflow/run/eval/run.h"

/* Lists a fork in the header of its original, which the caller stores. */
void wf_fork_note(struct decide *decide, struct run_row *original, struct run_fork fork);
/* Applies rule 3 to the fork `heir`. */
void wf_forks_inherit(struct decide *decide, const struct run_row *original, struct run *heir);

/* Returns PAWL_E_DOUBT if a fork relies on the work that the token is about to compensate. */
MUST_USE enum pawl_error wf_forked_work_check(struct decide *decide, struct run *run,
                                              const struct token *token,
                                              const struct pending_undo *pending,
                                              const struct undo_row *undo);
/* Releases all such work, because an operator has accepted that doubt. */
void wf_forked_work_accept(struct run *run);

#endif
