/* Ending a run from outside: with what it has done undone, or at once. */
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/deferred_cancel.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/step.h"

/* A run that has failed, or drains before it fails, has already interrupted its operations. */
static bool can_notify_function(const struct run *run)
{
    return run_has_rules_2(&run->row) && run_code(&run->row)->phase == CODE_RUNNING &&
           !run->is_reopened && run->tokens->frame_count > 1 &&
           !branch_is_in_drain(&run->tokens->row);
}

/* Makes the cancel an input of the function, which decides which operations end. Until then, none
 * of them starts a step. */
static enum pawl_error function_notify(struct decide *decide, struct run *run)
{
    struct code_row *code = run_code(&run->row);
    struct token *first = run->tokens;
    code->phase = CODE_CLEANING_UP;
    code->cancelled_us = decide->context->now_us;
    code->is_holding = true;
    code->is_cancel_first = token_row_has_incident(&first->row);

    /* A turn step that exists already does not have the cancel among its inputs. */
    TRY(wf_token_interrupt(decide, run, first));
    while (first->frame_count > 2)
        TRY(wf_frame_pop(decide, run, first));
    wf_token_wait(first, BRANCH_LISTENING);
    TRY(wf_timeouts_stop(decide, run, first));

    for (struct token *token = first->next; token != NULL; token = token->next) {
        if (branch_parked_move(&token->row) == MOVE_ENTER)
            TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
        const struct step_row *step = &token->row.awaited;
        if (!step->is_undo) {
            run->told_count += step->is_child && step_is_running(step); /* the answer counts them */
            TRY(wf_step_hold(decide, run, token));
        }
        TRY(wf_token_continue(decide, run, token)); /* a cancel also ends a pause */
    }
    return PAWL_OK;
}

enum pawl_error wf_cancel(struct decide *decide, struct run *run)
{
    const struct token *ending = wf_ending_token(run);
    const bool can_settle = decide->context->level >= LEVEL_EFFECTS;

    /* A run that fails does not go forward, so a cancel reverses what it has done since. */
    if (ending == NULL && !run->is_reopened && !run->row.is_cancelling) {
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
    run->discarded_signal_count = (uint32_t)run->row.arrivals.count;
    return can_notify_function(run) ? function_notify(decide, run)
                                    : wf_drain_and_cancel(decide, run);
}

enum pawl_error wf_terminate(struct decide *decide, struct run *run)
{
    run->discarded_signal_count = (uint32_t)run->row.arrivals.count;
    return wf_run_close(decide, run, RUN_TERMINATED, 0);
}
