/* A run that a person has paused. Steps that are out go on, and their reports count; no task and no
 * step begins. Timers go on: what was to follow one waits, but the limits of tasks are kept. */
#include "proto/reasons/reasons.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/throttle/id_queue.h"

static enum pawl_error deferred_cancel_check(struct decide *decide, const struct run *run)
{
    if (!run->row.is_cancel_deferred)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(CANCEL_DEFERRED),
                     "a cancel holds the run until the outcome of its committing step is known; "
                     "nothing was changed");
}

enum pawl_error wf_pause(struct decide *decide, struct run *run)
{
    TRY(deferred_cancel_check(decide, run));
    if (run->row.is_held)
        return PAWL_OK;
    run->row.is_held = true;
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(wf_step_hold(decide, run, token));
    const struct journal_event event = {.kind = EV_WORKFLOW_PAUSED,
                                        .detail = decide->command->control.reason};
    return wf_journal(decide, run, &event);
}

/* A skip has ended the token's wait, although its row still describes it. Earlier releases let the
 * timer fire too, which replaced the result, and a replay follows such a history. */
static bool has_continued(const struct run *run, const struct token *token)
{
    if (token->move.kind == MOVE_NONE)
        return false;
    return run->reliving == NULL || token->frame_count == 0 ||
           !wf_undo_rule_applies(run, wf_run_task(run, wf_token_top(token)), EV_TIMER_FIRED);
}

static enum pawl_error branches_continue(struct decide *decide, struct run *run)
{
    for (struct token *token = run->tokens; token != NULL && run->tokens != NULL;
         token = token->next)
        if (!has_continued(run, token))
            TRY(wf_token_continue(decide, run, token));
    return wf_coming_expect(decide, run); /* a run that had failed, or is new, has not looked */
}

enum pawl_error wf_unpause(struct decide *decide, struct run *run)
{
    TRY(deferred_cancel_check(decide, run));
    if (!run->row.is_held && run->tokens != NULL && wf_undo_undecided(run, run->tokens) != NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                         "the run has an open incident about an unknown outcome; find out whether "
                         "the step happened, and settle it");
    if (!run->row.is_held && run->row.status == RUN_PAUSED && run_is_cleaning_up(&run->row))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(INCIDENT_OPEN),
                         "the run is already cancelled, and its clean-up has an open incident; it "
                         "compensates when the clean-up finishes or times out; terminate ends it "
                         "without compensation");
    if (!run->row.is_held && run->row.status == RUN_PAUSED)
        return wf_reject(
            decide, PAWL_E_CONFLICT, REASON(INCIDENT_OPEN),
            "the run has an open incident: retry tries again, skip continues without the task, %s",
            wf_ending_token(run) != NULL ? "terminate ends the run as it is"
                                         : "cancel and terminate end the run");
    run->row.is_held = false;
    if (run_waits_to_continue(&run->row) && run_slot_state(&run->row) == SLOT_ASIDE)
        TRY(wf_id_queue_resume(decide, run));
    return branches_continue(decide, run);
}

enum pawl_error wf_readmit(struct decide *decide, struct run *run)
{
    if (run_is_paused_by_operator(&run->row))
        return PAWL_OK;
    TRY(wf_slot_request(decide, run));
    if (run_awaits_slot(&run->row))
        return PAWL_OK;

    const struct journal_event event = {.kind = EV_WORKFLOW_DEQUEUED};
    TRY(wf_journal(decide, run, &event));
    TRY(wf_limits_resume(decide, run));
    return run->row.is_held ? PAWL_OK : branches_continue(decide, run);
}
