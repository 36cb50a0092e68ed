/* Restarts the timeouts around a task after its incident is resolved.
 *
 * An incident can stay open for longer than the timeouts around it. Firing such a timeout after the
 * repair would revoke the step that the operator has just retried, and dropping it would leave the
 * task without a limit.
 *
 * No list of these timeouts is kept. A frame needs a restart if its task declares a timeout, or a
 * limit for each attempt, but the frame's due time is 0. A timeout that is still running is never
 * extended, and none restarts while any branch inside its task has an incident. Each of those
 * branches has a copy of the frame, and all copies get the same new timer.
 *
 * For example, a `do` has a timeout of ten minutes, and one of its steps raises an incident. An
 * operator retries the step an hour later. The `do` then has ten minutes from that retry.
 */
#include "workflow/run/execute/deadlines.h"

#include <assert.h>

#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/state/fault.h"

static bool has_incident(const struct run *run, const struct token *token, uint32_t depth)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (token_row_has_incident(&other->row) && wf_is_in_scope(other, token, depth + 1))
            return true;
    return false;
}

/* Evaluates the duration again, and sets the timer. If the expression now fails, as the time until
 * a past date does, the timer is due immediately. */
static enum pawl_error timer_restart(struct decide *decide, struct run *run,
                                     const struct token *token, struct task_frame *frame,
                                     enum timer_kind kind)
{
    const bool is_attempt = kind == TIMER_ATTEMPT;
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    const enum pawl_error error = is_attempt ? wf_limit_attempt(decide, run, token, frame)
                                             : wf_limit_task(decide, run, token, frame);
    if (error != PAWL_E_EXPRESSION)
        return error;
    if (decide->fault.large != NULL && decide->command->kind == CMD_CONTROL)
        return wf_refuse_fault(decide, "cannot restart the timeout");

    *(is_attempt ? &frame->attempt_us : &frame->timeout_us) = decide->context->now_us;
    return wf_timer_set(decide, run, kind, decide->context->now_us,
                        is_attempt ? &frame->attempt_timer : &frame->timeout_timer);
}

static enum pawl_error frame_restart(struct decide *decide, struct run *run,
                                     const struct token *token, uint32_t depth)
{
    struct task_frame *frame = &token->frames[depth];
    const struct task *task = wf_run_task(run, frame);
    const struct catch_spec *spec = task->catch_spec;
    const bool limits_attempts =
        spec != NULL && spec->retry != NULL && spec->retry->attempt_limit.is_given;
    const bool lacks_attempt =
        limits_attempts && frame->phase == PHASE_BODY && frame->attempt_us == 0;
    /* Skip the timeout of a step, which is renewed together with the step. The input from which its
     * duration is computed may no longer be stored. */
    const bool is_step = branch_place(&token->row) == BRANCH_CALLING && !token->row.undoing.is_on &&
                         depth + 1 == token->frame_count;
    const bool lacks_timeout = task->timeout.is_given && !is_step && frame->timeout_us == 0;
    if ((!lacks_timeout && !lacks_attempt) || has_incident(run, token, depth))
        return PAWL_OK;

    if (lacks_attempt)
        TRY(timer_restart(decide, run, token, frame, TIMER_ATTEMPT));
    if (lacks_timeout) {
        /* wf_limits_renew derives the duration from the start of the task. */
        for (const struct token *other = run->tokens; other != NULL; other = other->next)
            if (wf_is_in_scope(other, token, depth + 1))
                other->frames[depth].started_us = decide->begun_us;
        frame->held_ms = 0;
        if (depth == 0)
            run->row.stopped_deadline_us = 0;
        TRY(timer_restart(decide, run, token, frame, TIMER_TIMEOUT));
    }

    wf_limit_share(run, token, depth);
    return PAWL_OK;
}

enum pawl_error wf_deadlines_restart(struct decide *decide, struct run *run)
{
    if (run->tokens == NULL)
        return PAWL_OK;

    /* No timeout may interrupt the compensations with which a run finishes. */
    if (run->row.is_cancelling || wf_ending_token(run) != NULL)
        return PAWL_OK;

    /* The time for a clean-up replaces the timeout of the workflow. */
    const uint32_t depth_min = run_has_rules_2(&run->row) && run_is_cleaning_up(&run->row);
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        assert(token->move.kind == MOVE_NONE);
        for (uint32_t depth = depth_min; depth < token->frame_count; depth++)
            TRY(frame_restart(decide, run, token, depth));
    }
    return PAWL_OK;
}
