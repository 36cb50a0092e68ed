/* A run that a person has paused. Steps that are out go on, and their reports count; no task and no
 * step begins. Timers go on: what was to follow one waits, but the limits of tasks are kept. */
#include "workflow/run/control/control.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/id_queue.h"
#include "workflow/run/execute/step.h"

enum pawl_error wf_pause(struct decide *decide, struct run *run)
{
    if (run->row.is_held)
        return PAWL_OK;
    run->row.is_held = true;
    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        struct step_row step = token->row.awaited;
        if (step.state != STEP_READY)
            continue;
        TRY(wf_step_withdraw(decide, run, token, &step));
        step.state = STEP_HELD;
        TRY(wf_step_put(decide, run, token, &step));
    }
    const struct journal_event event = {.kind = EV_WORKFLOW_PAUSED,
                                        .detail = decide->command->control.reason};
    return wf_journal(decide, run, &event);
}

/* It could not be done when the run failed. */
static void move_again(struct token *token)
{
    struct token_row *row = &token->row;
    if (row->state == TOKEN_LEAVE)
        wf_token_leave(token, row->value,
                       (struct flow){.kind = (enum flow_kind)row->flow, .task = row->flow_task});
    else
        wf_token_resume(token, row->value);
    token->move.is_settled = row->is_settled;
    row->value = row->flow_task = 0;
    row->flow = 0;
    row->is_settled = false;
}

/* What has become due meanwhile happens now. */
static enum pawl_error token_resume(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row step = token->row.awaited;
    switch ((enum token_state)token->row.state) {
    case TOKEN_STEP:
        return step.state == STEP_HELD ? wf_step_offer(decide, run, token, &step) : PAWL_OK;
    case TOKEN_ENTER:
    case TOKEN_WAIT:
    case TOKEN_RETRY:
        return token->row.timer == 0 ? wf_token_fire(decide, run, token) : PAWL_OK;
    case TOKEN_LEAVE:
    case TOKEN_RESUME:
        move_again(token);
        return PAWL_OK;
    case TOKEN_QUEUED:
        return wf_id_queue_resume(decide, run);
    case TOKEN_LISTEN:
        return wf_token_is_gathering(token) && token->row.timer == 0
                   ? wf_token_fire(decide, run, token)
                   : PAWL_OK;
    case TOKEN_STOPPED:
    case TOKEN_JOINED:
        break;
    }
    return PAWL_OK;
}

enum pawl_error wf_unpause(struct decide *decide, struct run *run)
{
    if (!run->row.is_held && run->row.status == RUN_PAUSED)
        return diag_fail(
            &decide->decision->diag, PAWL_E_CONFLICT,
            "the run has an open incident: retry tries again, skip continues without the task, %s",
            wf_ending_token(run) != NULL ? "terminate ends the run as it is"
                                         : "cancel and terminate end the run");
    run->row.is_held = false;
    for (struct token *token = run->tokens; token != NULL && run->tokens != NULL;
         token = token->next)
        TRY(token_resume(decide, run, token));
    return wf_coming_expect(decide, run); /* a run that had failed, or is new, has not looked */
}
