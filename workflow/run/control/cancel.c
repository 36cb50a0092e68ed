/* Ending a run from outside: with what it has done undone, or at once. */
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/deferred_cancel.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"

enum pawl_error wf_cancel(struct decide *decide, struct run *run)
{
    const struct token *ending = wf_ending_token(run);
    const bool can_settle = decide->context->level >= LEVEL_EFFECTS;

    /* A run that fails does not go forward, so a cancel reverses what it has done since. */
    if (ending == NULL && !run->is_reopened && !run_is_being_cancelled(&run->row)) {
        TRY(wf_cancel_check(decide, run));
        TRY(wf_cancel_defer(decide, run));
        if (run->row.is_cancel_deferred)
            return PAWL_OK;
    }

    if (can_settle && ending != NULL && wf_undo_undecided(run, ending) != NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                         "the run is compensating and has an open incident about an unknown "
                         "outcome; find out whether the step happened, and settle it");
    if (ending != NULL && branch_place(&ending->row) == BRANCH_STOPPED)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(INCIDENT_OPEN),
                         "the run is compensating and has an open incident; use retry to try "
                         "again, skip to continue without that compensation, or terminate");

    /* Resuming a clean-up that has failed would send its step again, even an at-most-once step. */
    if (ending != NULL || (run_is_cleaning_up(&run->row) && !run->is_reopened))
        return wf_unpause(decide, run); /* it ends already */
    run->row.is_held = false;
    if (run->row.is_cancelling)
        return PAWL_OK;
    return wf_cancel_start(decide, run);
}

enum pawl_error wf_terminate(struct decide *decide, struct run *run)
{
    run->discarded_signal_count = (uint32_t)run->row.arrivals.count;
    return wf_run_close(decide, run, RUN_TERMINATED, 0);
}
