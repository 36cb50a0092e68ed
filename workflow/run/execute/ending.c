#include "workflow/run/execute/ending.h"

#include <assert.h>

#include "proto/reasons/details.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/schedule_rows.h"
#include "workflow/run/events/signal_ids.h"
#include "workflow/run/events/succession.h"
#include "workflow/run/execute/cancel_question.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/handled.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/state/value.h"
#include "workflow/run/throttle/delay.h"
#include "workflow/run/throttle/id_queue.h"

enum { ENDING_FUEL = EXPRESSION_FUEL / 4 }; /* at least, to note how to undo a step */

/* A replay reaches the start or retry of a child only after the decision that has also abandoned
 * it. A retry may have replaced the child. */
static enum pawl_error child_recall(struct decide *decide, struct run *run, uint32_t number,
                                    struct step_row *step)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    for (size_t i = 0; i < list->count && !step_was_out(step); i++) {
        if (events[i].step != number)
            continue;
        if (events[i].kind == EV_STEP_ABANDONED) /* a later dispatch is that of the next attempt */
            break;
        if (events[i].kind == EV_STEP_HANDED_OUT) {
            step->fence = events[i].fence;
            step->session = events[i].session;
            TRY(wf_journal(decide, run, &events[i])); /* a fork of this fork needs it too */
        }
    }
    return PAWL_OK;
}

/* The step of the innermost call is given up: its outcome is unknown if a worker ever had it. */
static enum pawl_error step_abandon(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row step;
    TRY(wf_step_get(decide, run, token->row.step, &step));
    if (run->reliving != NULL && step.is_child)
        TRY(child_recall(decide, run, token->row.step, &step));
    const bool had_child = wf_child_is_former(&step) && !step_was_out(&step);
    TRY(wf_step_withdraw(decide, run, token, &step));
    wf_step_become(&step, STEP_ABANDONED);
    TRY(wf_step_put(decide, run, token, &step));
    struct journal_event event = {.kind = EV_STEP_ABANDONED,
                                  .task = step.pointer,
                                  .original_task = step.name.pointer,
                                  .items = step.items,
                                  .type = step.type,
                                  .step = token->row.step,
                                  .attempt = step.attempt};
    if (wf_effect_is_possible(run, &step))
        event.detail = BYTES_LITERAL(DETAIL_OUTCOME_UNKNOWN);
    if (step.is_child && !step.is_undo && !id128_is_none(step.session))
        TRY(wf_child_effect_abandon(decide, run, token, step.session, &event));
    TRY(wf_journal(decide, run, &event));
    TRY(wf_effect_unknown(decide, run, token, &step));
    token->row.step = 0;
    if (had_child)
        return wf_child_leave(decide, run, token, &step);
    if (!step_was_out(&step) || step.is_undo)
        return PAWL_OK;
    if (step.is_child)
        return run->is_terminated ? PAWL_OK : wf_child_capture(decide, run, token, &step, true);
    const struct task *task = wf_run_task(run, wf_token_top(token));
    if (task->compensation == NULL || !task->compensation->on_unknown)
        return PAWL_OK;
    return wf_undo_capture(decide, run, token, value_null);
}

/* Its attempt has ended before, and the history says so. */
static enum pawl_error shelved_drop(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row *step = ARENA_NEW(decide->arena, struct step_row);
    *step = token->row.awaited;
    token->over = step;
    wf_step_become(&token->row.awaited, STEP_NONE);
    token->row.step = 0;
    return wf_child_is_former(step) ? wf_child_leave(decide, run, token, step) : PAWL_OK;
}

/* What others have spent must not keep a step's compensation from being stored. */
static void fuel_grant(struct decide *decide)
{
    if (decide->fuel_end < decide->fuel_spent + ENDING_FUEL)
        decide->fuel_end = decide->fuel_spent + ENDING_FUEL;
}

enum pawl_error wf_step_revoke(struct decide *decide, struct run *run, struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    const uint32_t number = token->row.step;
    if (step_state_of(step) == STEP_NONE || step_state_of(step) == STEP_SHELVED || step->is_undo)
        return PAWL_OK;
    fuel_grant(decide);
    TRY(step_abandon(decide, run, token));
    wf_step_shelve(token, number);
    return PAWL_OK;
}

enum pawl_error wf_steps_revoke(struct decide *decide, struct run *run, const struct token *token,
                                uint32_t scope)
{
    for (struct token *other = run->tokens; other != NULL; other = other->next)
        if (wf_is_in_scope(other, token, scope))
            TRY(wf_step_revoke(decide, run, other));
    return PAWL_OK;
}

/* An interrupted compensation starts again as a new step, which must inherit the doubt. */
static enum pawl_error doubt_keep(struct decide *decide, struct run *run, const struct token *token)
{
    struct step_row step;
    if (token->row.undoing.undo == 0 || token->row.step == 0 || run->is_terminated)
        return PAWL_OK;
    const enum pawl_error error = wf_step_get(decide, run, token->row.step, &step);
    if (error != PAWL_OK || !step.is_undo)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    if (wf_attempt_is_unseen(decide, &step))
        step.fence = (struct msg_fence){.index = 0};
    if (step_is_awaited(&step))
        wf_outcome_record(&step);
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].number == token->row.undoing.undo)
            run->undos[i].is_in_doubt = step.outcome >= OUTCOME_UNKNOWN;
    return PAWL_OK;
}

enum pawl_error wf_undo_revoke(struct decide *decide, struct run *run, struct token *token)
{
    TRY(doubt_keep(decide, run, token));
    return step_abandon(decide, run, token);
}

enum pawl_error wf_token_interrupt(struct decide *decide, struct run *run, struct token *token)
{
    TRY(doubt_keep(decide, run, token));
    if (branch_place(&token->row) == BRANCH_JOINED) /* the others may have waited since */
        TRY(wf_limit_extend(decide, run, token, token->row.joined_us));
    TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
    TRY(wf_incident_resolve(decide, run, token));
    token->row.task = token->row.value = token->row.flow_task = 0;
    token->row.flow = 0;
    token->row.is_settled = false;
    bool is_step = branch_place(&token->row) == BRANCH_CALLING && token->row.step != 0;
    enum pawl_error error = step_state_of(&token->row.awaited) == STEP_SHELVED
                                ? shelved_drop(decide, run, token)
                            : is_step ? step_abandon(decide, run, token)
                                      : PAWL_OK;
    if (token->row.undoing.is_on && !run->row.is_cancelling) /* a cancel continues it */
        TRY(wf_effects_abandon(decide, run, token));
    /* The interrupted compensation may have taken effect. A terminated run needs no keys, and in
     * quarantine it has no definition. */
    if (token->row.undoing.is_on && !run->is_terminated) {
        TRY(wf_undo_keys_renew(decide, run, token));
        TRY(wf_undos_mark_overdue(decide, run, token));
    }
    token->row.undoing = (struct undoing){.is_on = false};
    wf_token_reset(token);
    return error;
}

static enum event_kind closing_event(enum run_status status)
{
    switch (status) {
    case RUN_COMPLETED:
        return EV_WORKFLOW_COMPLETED;
    case RUN_FAULTED:
        return EV_WORKFLOW_FAULTED;
    case RUN_TERMINATED:
        return EV_WORKFLOW_TERMINATED;
    case RUN_CANCELLED:
        return EV_WORKFLOW_CANCELLED;
    case RUN_RUNNING:
    case RUN_PAUSED:
    case RUN_FORGOTTEN:
        break;
    }
    assert(false && "a run does not close so");
    return EV_WORKFLOW_FAULTED;
}

/* The token is done, and with it the tasks that it shares with nobody who stays: those from frame
 * number `kept` on. */
static enum pawl_error token_end(struct decide *decide, struct run *run, struct token *token,
                                 uint32_t kept)
{
    fuel_grant(decide);
    const enum pawl_error error = wf_token_interrupt(decide, run, token);
    if (error != PAWL_E_EXPRESSION)
        TRY(error);
    if (!run->is_terminated)
        TRY(wf_functions_interrupt(decide, run, token, kept));
    while (token->frame_count > kept)
        TRY(wf_frame_pop(decide, run, token));
    token->move = (struct move){.kind = MOVE_NONE};
    return error;
}

enum pawl_error wf_others_end(struct decide *decide, struct run *run, const struct token *token,
                              uint32_t depth)
{
    enum pawl_error result = PAWL_OK;
    struct token **place = &run->tokens;
    while (*place != NULL) {
        struct token *other = *place;
        const uint32_t shared = wf_frames_shared(token, other);
        if (other == token || shared <= depth) {
            place = &other->next;
            continue;
        }
        const enum pawl_error error = token_end(decide, run, other, shared);
        if (error != PAWL_E_EXPRESSION)
            TRY(error);
        else
            result = error;
        *place = other->next;
        run->has_lost_tokens = true;
    }
    return result;
}

/* There is no task that could catch it. */
static enum pawl_error fault_record(struct decide *decide, struct run *run, enum pawl_error error)
{
    if (error != PAWL_E_EXPRESSION)
        return error;
    const struct task *workflow = run->definition->tasks[0];
    TRY(wf_fault_pack(decide, workflow->pointer));
    const struct journal_event event = {
        .kind = EV_TASK_FAULTED, .task = workflow->pointer, .value = decide->fault.value};
    return wf_journal(decide, run, &event);
}

enum pawl_error wf_run_unwind(struct decide *decide, struct run *run)
{
    struct token *token = run->tokens;
    TRY(fault_record(decide, run, wf_others_end(decide, run, token, 0)));
    TRY(fault_record(decide, run, token_end(decide, run, token, 1)));
    token->row.step = 0;
    if (token->frame_count == 0) /* not even the workflow itself could begin */
        return PAWL_OK;
    return wf_frame_timers_clear(decide, run, wf_token_top(token));
}

/* The run has events that no task has taken: the record says so. */
static enum pawl_error arrivals_drop(struct decide *decide, struct run *run, enum run_status status)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    const bool keeps_initial = status == RUN_FAULTED && id128_is_none(run->row.behind);
    size_t kept = 0;
    for (size_t i = 0; i < run->row.arrivals.count && !WF_MUTANT(EVENT_UNTOLD); i++) {
        if (keeps_initial && arrivals[i].mode == SIGNAL_INITIAL) {
            if (run->failed.count == 0)
                arrivals[kept++] = arrivals[i];
            continue;
        }
        TRY(wf_signal_drop(decide, run, i));
    }
    if (run->failed.count > 0)
        return PAWL_OK;

    run->row.arrivals = (struct list){kept > 0 ? arrivals : NULL, kept};
    run->arrival_capacity = 0;
    const struct queue_selection selection = {
        .plain = true,
        .starting = !(keeps_initial && wf_backlog_has_mode(&run->row, SIGNAL_INITIAL))};
    return wf_backlog_drop(decide, run->id, &run->row, selection, BACKLOG_OUTLIVED);
}

enum pawl_error wf_run_close(struct decide *decide, struct run *run, enum run_status status,
                             uint32_t result)
{
    uint64_t until_us;
    run->is_terminated = status == RUN_TERMINATED;
    if (run_is_being_cancelled(&run->row)) /* all were due */
        TRY(wf_effects_abandon(decide, run, run->tokens));
    for (; run->tokens != NULL; run->tokens = run->tokens->next) {
        const enum pawl_error error = token_end(decide, run, run->tokens, 0);
        if (error != PAWL_E_EXPRESSION) /* how to undo a step does not matter any more */
            TRY(error);
    }
    if (status != RUN_FAULTED)
        run->failed = (struct list){NULL, 0};
    if (run_signal_count(&run->row) > 0 && (status == RUN_COMPLETED || status == RUN_FAULTED))
        TRY(wf_successor_plan(decide, run, status));
    TRY(arrivals_drop(decide, run, status));
    const bool can_be_recalled =
        status == RUN_COMPLETED && run->row.parent.step != 0 && !run_is_irrevocable(&run->row);
    if (run->failed.count == 0 && !can_be_recalled) {
        if (run->undo_count > 0)
            wf_work_lasts(run);
        TRY(wf_undos_drop(decide, run));
    }
    TRY(wf_stopping_close(decide, run));
    run->row.status = (uint8_t)status;
    run->row.is_cancel_kept &= run->failed.count > 0;
    run->row.is_held = run->row.is_cancelling = false;
    TRY(wf_deferred_cancel_drop(decide, run));
    if (run->row.code.count > 0) /* after a retry, the function catches errors again */
        run_code(&run->row)->is_given_up = false;
    run->row.ended_us = decide->context->now_us;
    run->row.result = result;
    if (run->failed.count == 0) {
        if (run->row.submission.size == 0 || run->definition == NULL ||
            !run->definition->keeps_record)
            run->row.context = 0;
        run->row.names = run->row.archive = 0;
        run->row.undo_scopes = (struct list){NULL, 0};
        if (run->row.code.count > 0)
            code_row_clear(run_code(&run->row));
    }
    struct journal_event event = {.kind = (uint8_t)closing_event(status), .value_number = result};
    TRY(wf_value_get(decide, run, result, &event.value));
    TRY(wf_handled_close(decide, run));
    bool has_unknown = false;
    if (run->row.unknown_count > 0)
        TRY(wf_unknown_has_own(decide, run, &has_unknown));
    if (has_unknown)
        event.detail = BYTES_LITERAL(DETAIL_UNKNOWN_OUTCOMES);
    TRY(wf_journal(decide, run, &event));
    TRY(wf_delay_drop(decide, run));
    TRY(wf_id_queue_leave(decide, run));
    if (run->row.slot.count > 0)
        TRY(wf_slot_leave(decide, run));
    if (run->unknowns != NULL) /* the parent learns of them before it continues */
        TRY(wf_unknowns_store(decide, run));
    TRY(wf_child_ended(decide, run));
    TRY(wf_stop_announce(decide, run));
    if (run->row.is_scheduled)
        TRY(wf_schedule_goes_on(decide, run));
    if (!run_keeps_request(&run->row))
        TRY(wf_request_expire(decide, run->row.request));
    TRY(wf_kept_until(decide, &run->row, &until_us));
    TRY(wf_expiry_put(decide, run->id, until_us));
    return wf_decision_closed(decide, run->id);
}

const struct token *wf_ending_token(const struct run *run)
{
    const struct token *token = run->tokens;
    while (token != NULL && !token->row.undoing.is_for_cancel && !token->row.undoing.is_for_fault)
        token = token->next;
    return token;
}
