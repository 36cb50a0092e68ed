#include "workflow/run/execute/fire.h"

#include "proto/reasons/details.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/raise.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/clean_up.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/state/fault.h"

enum { BREAKER_RETRY_US = 1000000 }; /* at least: no worker slows such a loop down */

/* Journal that the timer of a task has fired. */
static enum pawl_error fired(struct decide *decide, struct run *run, const struct token *token,
                             const struct task_frame *frame, const char *what)
{
    const struct token around = {.frames = token->frames,
                                 .frame_count = (uint32_t)(frame - token->frames)};
    return wf_journal_task(decide, run, &around, EV_TIMER_FIRED, wf_run_task(run, frame),
                           bytes_string(what));
}

enum pawl_error wf_token_fire(struct decide *decide, struct run *run, struct token *token)
{
    token->row.due_us = 0;
    if (branch_parked_move(&token->row) == MOVE_ENTER) {
        wf_token_enter(token, token->row.task, token->row.value);
        return PAWL_OK;
    }
    const struct task_frame *frame = wf_token_top(token);
    if (branch_place(&token->row) == BRANCH_LISTENING) {
        wf_token_resume(token, frame->items);
        return fired(decide, run, token, frame, DETAIL_TIMER_GATHER);
    }
    TRY(fired(decide, run, token, frame,
              branch_place(&token->row) == BRANCH_SLEEPING ? DETAIL_TIMER_WAIT
                                                           : DETAIL_TIMER_RETRY));
    if (wf_token_state(token).tag == BRANCH_BACKOFF) {
        wf_token_unhalt(token);
        return wf_step_repeat(decide, run, token);
    }
    if (token->row.undoing.is_on)
        return wf_undo_again(decide, run, token);
    wf_token_resume(token, frame->input);
    return PAWL_OK;
}

/* The task or the attempt ends anyway when the drain has finished. Only a `try` outlasts the
 * drain of its own scope. */
static bool is_draining(const struct token *token, uint32_t depth, bool ends_with_scope)
{
    const uint32_t scope = branch_drain_scope(&token->row);
    return scope != 0 && depth + ends_with_scope >= scope;
}

static bool is_worker_step(const struct token *token, uint32_t depth)
{
    const struct step_row *step = &token->row.awaited;
    return depth + 1 == token->frame_count && step_state_of(step) != STEP_NONE && !step->is_child &&
           !step->is_human && !step->is_undo;
}

/* Returns whether the limit at `depth` covers only one step, which has spent most of that time
 * waiting for busy workers. Time behind a rate limit or between retries is another matter. */
static bool has_expired_in_queue(const struct decide *decide, const struct run *run,
                                 const struct token *token, uint32_t depth, bool is_attempt)
{
    const struct step_row *step = &token->row.awaited;
    const struct task *task = wf_run_task(run, &token->frames[depth]);
    const struct task_frame *frame = wf_token_top(token);
    if (!is_worker_step(token, depth + is_attempt) || task->is_part ||
        (is_attempt && run->definition->tasks[task->first]->next != 0))
        return false;
    if (step->attempt_timeout_us != 0 || step->queued.size > 0 || step->losses > 0 ||
        step->was_handed_over || frame->retries != frame->forgiven)
        return false;

    const uint64_t middle_us = (frame->started_us + decide->context->now_us) / 2;
    if (step_state_of(step) == STEP_OUT)
        return step->assigned_s > step_assigned_s(&run->row, middle_us);

    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    return step_state_of(step) == STEP_READY && step->ready_us < middle_us &&
           dispatch_serves(decide->context->dispatch,
                           step_type_name(run->row.namespace_name, step->type, room));
}

/* A replay has no queues, so the history records this advice. */
static struct bytes queue_advice(const struct decide *decide, const struct run *run,
                                 const struct token *token, uint32_t depth, bool is_attempt)
{
    if (run->reliving != NULL)
        return run->reliving->event->warning;
    if (!has_expired_in_queue(decide, run, token, depth, is_attempt))
        return bytes_of(NULL, 0);
    return BYTES_LITERAL("the step spent most of that time waiting to be dispatched; to count "
                         "only from its dispatch, use the option attemptTimeout instead");
}

/* Returns whether a `catch` around the token may select errors by their exact detail. */
static bool may_compare_detail(const struct run *run, const struct token *token)
{
    for (uint32_t i = 0; i < token->frame_count && !run->definition->is_code; i++) {
        const struct catch_spec *spec = wf_run_task(run, &token->frames[i])->catch_spec;
        if (spec == NULL)
            continue;

        const struct retry_policy *retry = spec->retry;
        if (spec->filter.detail.size > 0 || spec->when != NULL || spec->except_when != NULL ||
            (retry != NULL && (retry->when != NULL || retry->except_when != NULL)))
            return true;
    }
    return false;
}

/* The cancelled function has returned, and its end waits for a compensation (tasks/code/code.c). */
static bool is_only_compensating(const struct run *run)
{
    const struct token *lane = run->tokens;
    while (lane != NULL && !lane->row.undoing.is_on)
        lane = lane->next;
    return lane != NULL && run_code(&run->row)->ending == ENDING_CANCEL;
}

enum pawl_error wf_limit_fire(struct decide *decide, struct run *run, struct token *token,
                              uint32_t depth, bool is_attempt)
{
    struct task_frame *frame = &token->frames[depth];
    const struct task *task = wf_run_task(run, frame);
    *(is_attempt ? &frame->attempt_timer : &frame->timeout_timer) = 0;
    wf_limit_share(run, token, depth);
    TRY(fired(decide, run, token, frame,
              is_attempt ? DETAIL_TIMER_TRY_ATTEMPT : DETAIL_TIMER_TIMEOUT));
    if (run_is_cleaning_up(&run->row) && frame->task == CODE_FUNCTION) {
        if (!is_only_compensating(run))
            run_code(&run->row)->ending = ENDING_UNFINISHED;
        return PAWL_OK;
    }
    if (is_draining(token, depth, is_attempt || task->catch_spec == NULL)) {
        wf_drain_expire(run, token, depth + 1);
        return wf_steps_revoke(decide, run, token, depth + 1);
    }

    struct bytes advice = queue_advice(decide, run, token, depth, is_attempt);
    run->events[run->event_count - 1].warning = advice;
    if (may_compare_detail(run, token))
        advice.size = 0;
    (void)wf_fault(decide, PROBLEM_TIMEOUT, "%s'%.*s' took too long%s%.*s",
                   is_attempt ? "an attempt of " : "", (int)task->name.size,
                   (const char *)task->name.data, advice.size > 0 ? "; " : "", (int)advice.size,
                   advice.size > 0 ? (const char *)advice.data : "");
    decide->fault.is_deliberate = !is_worker_step(token, depth);
    return wf_fault_interrupt(decide, run, token, is_attempt ? ERROR_OF_ATTEMPT : ERROR_OF_TIMEOUT,
                              depth);
}

enum pawl_error wf_drain_fire(struct decide *decide, struct run *run, struct token *token)
{
    const struct journal_event event = {.kind = EV_TIMER_FIRED,
                                        .task = token->row.awaited.pointer,
                                        .original_task = token->row.awaited.name.pointer,
                                        .step = token->row.step,
                                        .detail = BYTES_LITERAL(DETAIL_TIMER_DRAIN)};
    TRY(wf_journal_at(decide, run, token, &event));
    if (token->row.undoing.is_on)
        wf_token_expire(token);
    return wf_step_revoke(decide, run, token);
}

enum pawl_error wf_breaker_fire(struct decide *decide, struct run *run, struct token *token)
{
    const struct bytes type = token->row.awaited.type;
    TRY(fired(decide, run, token, wf_token_top(token), DETAIL_TIMER_BREAKER));
    (void)wf_fault(decide, PROBLEM_BREAKER_OPEN,
                   "calls of '%.*s' fail, and its breaker is open: it was not tried%s",
                   (int)type.size, (const char *)type.data,
                   step_was_out(&token->row.awaited) ? " again" : "");
    decide->fault.retry_after_us = BREAKER_RETRY_US;
    return wf_fault_interrupt(decide, run, token, ERROR_OF_TASK, token->frame_count - 1);
}

enum pawl_error wf_limit_key_fire(struct decide *decide, struct run *run, struct token *token,
                                  struct doubt doubt)
{
    const struct step_row *step = &token->row.awaited;
    const struct journal_event event = {.kind = EV_TIMER_FIRED,
                                        .task = step->pointer,
                                        .original_task = step->name.pointer,
                                        .step = token->row.step,
                                        .detail = BYTES_LITERAL(DETAIL_TIMER_LIMIT_KEY)};
    TRY(wf_journal_at(decide, run, token, &event));

    struct doubt *stopping = ARENA_NEW(decide->arena, struct doubt);
    *stopping = doubt;
    if (step->is_undo) {
        const struct bytes type = step->type;
        TRY(wf_undo_revoke(decide, run, token));
        return wf_pause_with_doubt(decide, run, token, stopping, type, event.task);
    }

    TRY(wf_step_revoke(decide, run, token));
    decide->doubt = stopping;
    return wf_halt_with_doubt(decide, run, token, DOUBTED_MOVE);
}
