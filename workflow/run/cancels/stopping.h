/* The children that a run has cancelled, until they have stopped.
 *
 * A cancel is only a message. The child may go on to drain, clean up and compensate, and it keeps
 * its workflow ID meanwhile. Its parent therefore lists it as *stopping*:
 *
 * 1. No work that follows the call starts. In a definition, only the other branches and items
 *    continue. The engine cannot see the branches of a function, so there it holds all work that is
 *    requested in the same turn or later. A function does not continue as a new run either.
 * 2. The child's compensation is provisional. It is discarded if the child stops without work that
 *    could be compensated, which is the normal case.
 * 3. The wait ends after DRAIN_US. The compensation is still discarded if the child stops later.
 * 4. A run has stopped once it has finished and no child of its own is stopping. One that finishes
 *    earlier, with only provisional compensations, is listed as stopping by its own parent.
 *
 * A function sees none of this, because its operations merely start later. A replay follows the
 * history, where `compensation-captured` has the end of the wait, and `child-stopped` is an input.
 *
 * For example, a child that renders a video times out, and the `catch` deletes the machine. That
 * task is parked until the child has finished, and the run then has nothing to compensate. */
#ifndef PAWL_WORKFLOW_RUN_CANCELS_STOPPING_H
#define PAWL_WORKFLOW_RUN_CANCELS_STOPPING_H

#include "workflow/run/eval/run.h"

/* ---- the parent ---- */

/* Returns whether the run lists a child that it cancels now. */
bool wf_stop_is_awaited(const struct decide *decide, const struct run *run);
/* Like wf_undo_capture_child, but also lists the child if it `is_stopping`. */
MUST_USE enum pawl_error wf_child_capture(struct decide *decide, struct run *run,
                                          const struct token *token, const struct step_row *step,
                                          bool is_stopping);
/* Makes the children from position `first` on hold each operation with an ID above `operation`. */
void wf_stopping_backdate(struct run *run, size_t first, uint32_t operation);

/* Returns the child that keeps the token from entering the task, or NULL. */
const struct stopping_child *wf_stopping_obstacle(const struct run *run, const struct token *token,
                                                  const struct task *task);
/* Returns whether a function has chosen the workflow ID of a stopping child. */
bool wf_stopping_has_named(const struct run *run);
/* Returns whether the child is listed, or still has a provisional compensation. */
bool wf_stop_is_expected(const struct run *run, struct id128 child);

/* What a child has left when it has stopped. */
struct stopped_child {
    struct id128 child;
    bool needs_compensation, has_committed;
};

MUST_USE enum pawl_error wf_stop_record(struct decide *decide, struct run *run,
                                        const struct stopped_child *stop);
/* Stops waiting for a child, because it has reported to a step. */
void wf_stopping_remove(struct run *run, struct id128 child);
/* Stops waiting for the children whose time is over. */
MUST_USE enum pawl_error wf_stopping_expire(struct decide *decide, struct run *run);
/* Stops waiting for all children. The compensations stay provisional. */
MUST_USE enum pawl_error wf_stopping_clear(struct decide *decide, struct run *run);
/* Gives a move to the tokens that no child holds any more. */
void wf_stopping_release(const struct run *run);
/* Gives an open run a timer for its oldest stopping child, or none. */
MUST_USE enum pawl_error wf_stopping_timer_update(struct decide *decide, struct run *run);
/* A finishing run keeps the list only as long as it keeps its compensations. */
MUST_USE enum pawl_error wf_stopping_close(struct decide *decide, struct run *run);

/* ---- the child ---- */

static inline bool wf_has_stopped(const struct run_row *row)
{
    return !run_status_is_open(row->status) && row->stopping.children.count == 0;
}

/* Returns whether the run has finished, and has compensations only for stopping children. */
bool wf_is_only_stopping(const struct run *run);
/* Notifies a parent that waits for that, if the run has stopped. */
MUST_USE enum pawl_error wf_stop_announce(struct decide *decide, struct run *run);

#endif
