#include "workflow/run/execute/drain.h"

#include <assert.h>

#include "proto/reasons/details.h"
#include "workflow/rows/mutant.h"
#include "workflow/rows/overflow/backlog.h"
#include "workflow/run/commits/passed_commit.h"
#include "workflow/run/commits/unfinished.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/raise.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/throttle/delay.h"
#include "workflow/run/throttle/id_queue.h"

enum pawl_error wf_token_continue(struct decide *decide, struct run *run, struct token *token)
{
    const struct branch_state state = branch_state_of(&token->row);

    switch (state.tag) {
    case BRANCH_QUEUED:
        TRY(wf_delay_resume(decide, run));
        return wf_id_queue_resume(decide, run);
    case BRANCH_CALLING:
        return state.is_held ? wf_step_repeat(decide, run, token) : PAWL_OK;
    case BRANCH_PARKED:
        if (branch_parked_move(&token->row) == MOVE_ENTER) /* it may have yielded, with a timer */
            break;
        wf_move_restore(token);
        return PAWL_OK;
    case BRANCH_LISTENING:
        if (!wf_token_is_gathering(token))
            return PAWL_OK;
        break;
    case BRANCH_SLEEPING:
    case BRANCH_RETRYING:
    case BRANCH_BACKOFF:
        break;
    case BRANCH_JOINED:
    case BRANCH_STOPPED:
    case BRANCH_FAILED:
    case BRANCH_DRAINING:
    case BRANCH_FROZEN:
    case BRANCH_THAWED:
    case BRANCH_MOVING:
        return PAWL_OK;
    }

    /* A timer that came due during a pause or a drain was only cleared. */
    return token->row.timer == 0 ? wf_token_fire(decide, run, token) : PAWL_OK;
}

/* Only an operator may repeat a child or an at-most-once step that the drain has revoked. */
static enum pawl_error token_thaw(struct decide *decide, struct run *run, struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    const enum drain_sequel sequel = branch_sequel(&token->row);
    assert(wf_token_state(token).tag == BRANCH_THAWED);

    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    if (sequel == SEQUEL_ERROR)
        return wf_fault_resume(decide, run, token);

    wf_token_unhalt(token);
    if (sequel == SEQUEL_BACKOFF)
        wf_token_back_off(token);

    if (step_state_of(step) == STEP_SHELVED &&
        (wf_child_is_former(step) || wf_step_is_unrepeatable(step))) {
        (void)wf_fault(decide, PROBLEM_OUTCOME_UNKNOWN,
                       "an error of another branch interrupted it");
        decide->fault.is_final = true;
        TRY(wf_fault_pack(decide, step->pointer));
        return wf_halt_with_incident(decide, run, token, decide->fault.problem.detail);
    }
    TRY(wf_limits_rearm(decide, run, token));
    if (branch_place(&token->row) == BRANCH_LISTENING)
        TRY(wf_coming_expect(decide, run));
    return wf_token_continue(decide, run, token);
}

static enum pawl_error drain_finish(struct decide *decide, struct run *run, struct token *token)
{
    const uint32_t scope = branch_led_scope(&token->row);
    assert(scope != 0 && scope == branch_drain_scope(&token->row));

    if (branch_sequel(&token->row) == SEQUEL_COMPENSATE) { /* the drain then waits for this token */
        TRY(wf_passed_commit_list(decide, run, token));    /* a step may have committed meanwhile */
        wf_token_compensate_last(token);
        wf_move_restore(token);
        for (const struct token *other = run->tokens; other != NULL; other = other->next)
            TRY(wf_functions_interrupt(decide, run, other, wf_frames_shared(token, other)));
        return wf_compensate_begin(decide, run, token, wf_run_task(run, wf_token_top(token)),
                                   RUN_RUNNING);
    }

    for (struct token *other = run->tokens; other != NULL; other = other->next)
        if (wf_is_in_scope(other, token, scope))
            wf_token_thaw(other);
    return token_thaw(decide, run, token);
}

/* A function may clean up once, between its start and its end. Returns whether it does so now. */
static bool clean_up_begin(const struct decide *decide, struct run *run)
{
    struct code_row *code = run_code(&run->row);
    const bool begins =
        code->phase == CODE_RUNNING && code->turn_count > 0 && code->ending == ENDING_NONE;
    code->is_holding = begins && run_has_rules_2(&run->row);
    if (code->is_holding)
        code_row_clear_open(code);
    else
        code_row_clear(code);
    code->is_given_up = false;
    code->phase = begins ? CODE_CLEANING_UP : CODE_ENDED;
    code->ending = begins ? ENDING_NONE : ENDING_CANCEL;
    if (!begins)
        return false;

    code->cancelled_us = decide->context->now_us;
    wf_token_enter(run->tokens, CODE_FUNCTION, 0);
    return true;
}

static enum pawl_error cancel_finish(struct decide *decide, struct run *run)
{
    assert(run->row.is_cancelling);

    TRY(wf_run_unwind(decide, run));
    run->row.is_cancelling = false;
    if (run->row.code.count > 0 && clean_up_begin(decide, run))
        return PAWL_OK;
    if (run->undo_count == 0 || WF_MUTANT(CANCEL_FORGETS_TO_UNDO))
        return wf_run_close(decide, run, RUN_CANCELLED, 0);
    return wf_compensate_begin(decide, run, run->tokens, run->definition->tasks[0], RUN_CANCELLED);
}

static bool has_timeout(const struct token *token)
{
    for (uint32_t i = 0; i < token->frame_count; i++)
        if (token->frames[i].timeout_timer != 0 || token->frames[i].attempt_timer != 0)
            return true;
    return false;
}

static enum pawl_error token_cancel(struct decide *decide, struct run *run, struct token *token)
{
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    TRY(wf_token_interrupt(decide, run, token));
    wf_token_park(token, MOVE_RESUME); /* which it never does */
    return PAWL_OK;
}

static enum pawl_error frozen_settle(struct decide *decide, struct run *run, struct token *token)
{
    /* A cancel waits only for the running attempt of a compensation, and does the rest itself. */
    const bool is_compensating = run->row.is_cancelling && token->row.undoing.is_on;
    if (is_compensating && !wf_cancel_awaits_compensation(decide, run, token)) {
        TRY(token_cancel(decide, run, token));
        wf_token_freeze(token, 1, false);
        return PAWL_OK;
    }

    if (!is_compensating && !wf_drain_awaits_step(decide, run, token))
        return wf_step_revoke(decide, run, token);
    if (token->row.timer != 0 ||
        (!is_compensating && (token->row.awaited.attempt_timer != 0 || has_timeout(token))))
        return PAWL_OK;
    token->row.due_us = decide->context->now_us + DRAIN_US;
    return wf_timer_set(decide, run, TIMER_WAIT, token->row.due_us, &token->row.timer);
}

static bool continues_before(const struct token_row *row, const struct token_row *other)
{
    if (branch_sequel(row) != branch_sequel(other))
        return branch_sequel(row) < branch_sequel(other);
    return branch_kept_error(row).source < branch_kept_error(other).source;
}

/* Returns the thawed token that continues next, or NULL. */
static struct token *thawed_choose(const struct run *run)
{
    struct token *first = NULL;
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->is_thawed && (first == NULL || continues_before(&token->row, &first->row)))
            first = token;
    return first;
}

enum pawl_error wf_drain_step(struct decide *decide, struct run *run, bool *has_moved_out)
{
    *has_moved_out = true;
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (branch_is_in_drain(&token->row))
            TRY(frozen_settle(decide, run, token));

    struct token *thawed = thawed_choose(run);
    if (thawed != NULL)
        return token_thaw(decide, run, thawed);

    if (run->row.is_cancelling && wf_draining_count(run) == 0)
        return cancel_finish(decide, run);

    /* Such a cancel comes first, because the error that ends the drain could fail the run. */
    const bool may_finish = !wf_deferred_cancel_is_due(run);
    for (struct token *token = run->tokens; token != NULL && may_finish; token = token->next)
        if (branch_led_scope(&token->row) != 0 &&
            !wf_drain_is_needed(decide, run, token, branch_led_scope(&token->row), 0))
            return drain_finish(decide, run, token);

    *has_moved_out = false;
    return PAWL_OK;
}

static bool cancel_awaits(const struct decide *decide, const struct run *run,
                          const struct token *token)
{
    return wf_drain_awaits_step(decide, run, token) ||
           wf_cancel_awaits_compensation(decide, run, token);
}

enum pawl_error wf_drain_and_cancel(struct decide *decide, struct run *run)
{
    bool is_needed = false;
    TRY(wf_unfinished_cancel(decide, run));
    run->row.is_cancelling = true;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        is_needed |= cancel_awaits(decide, run, token);
    if (!is_needed || !wf_undo_rule_applies(run, NULL, EV_DRAIN_STARTED))
        return cancel_finish(decide, run);
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (branch_place(&token->row) != BRANCH_JOINED && !cancel_awaits(decide, run, token))
            TRY(token_cancel(decide, run, token));
    return wf_drain_start(decide, run, run->tokens, 1, DETAIL_DRAIN_CANCEL);
}

/* A run that has failed, or drains before it fails, has already interrupted its operations. */
static bool can_notify_function(const struct run *run)
{
    return run_has_rules_2(&run->row) && run_code(&run->row)->phase == CODE_RUNNING &&
           run_code(&run->row)->ending == ENDING_NONE && !run->is_reopened &&
           run->tokens->frame_count > 1 && !branch_is_in_drain(&run->tokens->row);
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

enum pawl_error wf_cancel_start(struct decide *decide, struct run *run)
{
    if (run_waits_to_continue(&run->row)) /* as for a failed run, a cancel needs no slot */
        TRY(wf_limits_resume(decide, run));

    run->row.is_cancel_kept = false;
    run->discarded_signal_count = run_signal_count(&run->row);
    return can_notify_function(run) ? function_notify(decide, run)
                                    : wf_drain_and_cancel(decide, run);
}
