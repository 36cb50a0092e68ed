/* Ending a run from outside: with what it has done undone, or at once. */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/request_form.h"
#include "workflow/rows/overflow/backlog.h"
#include "workflow/run/cancels/kept_cancel.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/deferred_cancel.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/raise.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/state/fault.h"

enum pawl_error wf_cancel(struct decide *decide, struct run *run)
{
    const struct token *ending = wf_ending_token(run);

    /* A run that fails does not go forward, so a cancel reverses what it has done since. */
    if (ending == NULL && !run->is_reopened && !run_is_being_cancelled(&run->row)) {
        if (run_is_irrevocable(&run->row) && wf_cancel_can_be_kept(decide, run))
            return wf_cancel_keep(decide, run);
        TRY(wf_cancel_check(decide, run));
        TRY(wf_cancel_defer(decide, run));
        if (run->row.is_cancel_deferred)
            return PAWL_OK;
    }

    if (ending != NULL && wf_undo_undecided(run, ending) != NULL)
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
    run->discarded_signal_count = run_signal_count(&run->row);
    return wf_run_close(decide, run, RUN_TERMINATED, 0);
}

enum pawl_error wf_withdrawal_reject(struct decide *decide, const char *cause)
{
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(REQUEST_NOT_WITHDRAWABLE),
                     "the request cannot be withdrawn, because %s; nothing was changed", cause);
}

/* The frames of the workflow and of the request's `try` come before that of the running task. */
enum { TRY_DEPTH = 1, TASK_DEPTH = 2 };

static bool is_before_exit(const struct run *run, const struct token *token)
{
    if (token->frame_count <= TRY_DEPTH)
        return false;

    const struct task_frame *frame = &token->frames[TRY_DEPTH];
    const struct catch_spec *spec = wf_run_task(run, frame)->catch_spec;
    return spec != NULL && frame->phase != PHASE_CATCH &&
           bytes_equal(spec->filter.type, BYTES_LITERAL(REQUEST_EXIT_TYPE));
}

/* The exit interrupts the task that the request's `try` is running, as a timeout of that task
 * would. The definition's `catch` then decides what is undone, and the tasks after it run. */
enum pawl_error wf_withdraw(struct decide *decide, struct run *run)
{
    assert(run->tokens != NULL);

    /* Unlike a cancel, an exit cannot be deferred, and would drop the tasks after such a step. */
    if (wf_workflow_commit_is_possible(run))
        return wf_withdrawal_reject(decide, "it has progressed too far");

    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct token_row *row = &token->row;
        if (!is_before_exit(run, token) || run_is_being_cancelled(&run->row))
            return wf_withdrawal_reject(decide, "it has progressed too far");
        if (token_row_has_incident(row))
            return wf_withdrawal_reject(decide, "an operator is attending to it");
        if (token->frame_count <= TASK_DEPTH || row->undoing.is_on || branch_is_in_drain(row) ||
            token_row_is_frozen(row))
            return wf_withdrawal_reject(decide, "earlier steps are still ending or being undone");
    }

    (void)wf_fault(decide, PROBLEM_RUNTIME, "the requester has withdrawn the request");
    decide->fault.problem.type = BYTES_LITERAL(REQUEST_EXIT_TYPE);
    decide->fault.problem.status = 409;
    decide->fault.problem.title = BYTES_LITERAL("Withdrawn");
    decide->fault.is_deliberate = true;
    return wf_fault_interrupt(decide, run, run->tokens, ERROR_OF_TIMEOUT, TASK_DEPTH);
}
