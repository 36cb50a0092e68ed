/* Steps that come back without an outcome: their session is gone, it gives them back, or their
 * attempt times out.
 *
 * 1. When a session is lost nobody knows how far it got, and the attempt is spent. It counts as a
 * retry of the nearest try that limits them, and as a loss of the step.
 * 2. What a worker gives back spends nothing, nor does what a worker that has left never began.
 * 3. A step that may run at most once and may have begun is not handed out again, and no retry
 * policy runs it again; its definition sees outcome-unknown and has to say what then.
 * 4. A chaos test injects a loss to have a step repeated. That loss uses up no limited retries, and
 * is rejected with PAWL_E_CONFLICT if a repeatable step would not be dispatched again.
 * 5. A write that states nothing about its repetition stops its run instead (repetition/writes.h).
 */
#include "workflow/run/attempts/lease.h"

#include <assert.h>

#include "proto/reasons/details.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/deferred_cancel.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/raise.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/recovery/lost_attempt.h"
#include "workflow/run/repetition/writes.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/throttle/queue.h"
#include "workflow/run/throttle/revoked.h"
#include "workflow/run/throttle/verdict.h"

/* The nearest try around the step whose retries are counted; NULL: none. The items of a batch do
 * not share the attempts of a try around it. */
static struct task_frame *retrying_frame(const struct run *run, const struct token *token)
{
    for (uint32_t i = token->frame_count; i-- > 0;) {
        struct task_frame *frame = &token->frames[i];
        if (wf_run_task(run, frame)->is_batch)
            break;
        const struct catch_spec *spec = wf_run_task(run, frame)->catch_spec;
        if (spec != NULL && frame->phase == PHASE_BODY && spec->retry != NULL &&
            spec->retry->has_count)
            return frame;
    }
    return NULL;
}

/* Ends the attempt with decide->fault, and with an unknown outcome. */
static enum pawl_error attempt_abandon(struct decide *decide, struct run *run, struct token *token,
                                       struct step_row *step)
{
    wf_step_become(step, STEP_ABANDONED);
    TRY(wf_step_put(decide, run, token, step));
    decide->fault.step = token->row.step;
    token->row.step = 0;
    wf_token_release(token);
    TRY(wf_effect_unknown(decide, run, token, step));
    return wf_undo_capture_unknown(decide, run, token);
}

static enum pawl_error lease_fault(struct decide *decide, struct run *run, struct token *token,
                                   struct step_row *step)
{
    TRY(attempt_abandon(decide, run, token, step));
    if (wf_deferred_cancel_keeps(run, token, step))
        wf_step_shelve(token, decide->fault.step);
    else
        TRY(wf_fault_raise(decide, run, token));
    return wf_advance(decide, run);
}

static enum pawl_error undo_lost(struct decide *decide, struct run *run, struct token *token,
                                 struct step_row *step)
{
    if (step->losses <= STEP_LEASE_LOSSES_MAX)
        return wf_step_offer(decide, run, token, step);
    wf_step_become(step, STEP_ABANDONED);
    step->attempt--; /* there is none yet */
    TRY(wf_step_put(decide, run, token, step));
    (void)wf_fault(decide, PROBLEM_TIMEOUT, "the workers of '%.*s' were lost %u times",
                   (int)step->type.size, (const char *)step->type.data, step->losses);
    TRY(wf_undo_failed(decide, run, token));
    return wf_advance(decide, run);
}

static enum pawl_error outcome_unknown(struct decide *decide, struct run *run, struct token *token,
                                       struct step_row *step, const char *what)
{
    (void)wf_fault(decide, PROBLEM_OUTCOME_UNKNOWN,
                   "the worker of '%.*s' %s, and the step may run at most once",
                   (int)step->type.size, (const char *)step->type.data, what);
    decide->fault.is_final = true;
    return lease_fault(decide, run, token, step);
}

static bool is_ending(const struct run *run, const struct token *token, const struct step_row *step)
{
    return branch_is_in_drain(&token->row) || code_holds_step(&run->row, step) ||
           run->row.is_cancel_deferred;
}

/* A drain does not dispatch the step again, and may have finished now. */
static enum pawl_error step_requeue(struct decide *decide, struct run *run, struct token *token,
                                    struct step_row *step)
{
    TRY(wf_step_offer(decide, run, token, step));
    return is_ending(run, token, step) ? wf_advance(decide, run) : PAWL_OK;
}

/* Stops before a write would be dispatched again. A branch that is ending only keeps the error. */
static enum pawl_error write_lost(struct decide *decide, struct run *run, struct token *token,
                                  struct step_row *step, const char *what)
{
    (void)wf_fault(decide, PROBLEM_OUTCOME_UNKNOWN, "the worker of '%.*s' %s", (int)step->type.size,
                   (const char *)step->type.data, what);
    decide->fault.is_final = true;
    if (is_ending(run, token, step))
        return lease_fault(decide, run, token, step);

    TRY(attempt_abandon(decide, run, token, step));
    TRY(wf_halt_write(decide, run, token));
    return wf_advance(decide, run);
}

/* The history of an ending branch has its error, and no incident. */
static bool repeats_write(const struct run *run, const struct token *token,
                          const struct step_row *step)
{
    if (run->reliving != NULL && step->write == WRITE_SENT && is_ending(run, token, step))
        return wf_undo_rule_applies(run, wf_run_task(run, wf_token_top(token)), EV_TASK_FAULTED);
    return wf_write_must_stop(run, token, step);
}

static enum pawl_error step_lost(struct decide *decide, struct run *run, struct token *token,
                                 struct step_row *step)
{
    if (step->is_at_most_once)
        return outcome_unknown(decide, run, token, step, "was lost");
    if (repeats_write(run, token, step))
        return write_lost(decide, run, token, step, "was lost");
    wf_lost_attempt_note(run, token, step);
    step->losses++;
    step->attempt++;
    if (step->is_undo)
        return undo_lost(decide, run, token, step);
    struct task_frame *frame = retrying_frame(run, token);
    bool is_spent = step->losses > STEP_LEASE_LOSSES_MAX;
    if (frame != NULL) {
        const uint32_t retries = frame->retries - frame->forgiven;
        is_spent = is_spent || retries >= wf_run_task(run, frame)->catch_spec->retry->count;
        frame->retries += is_spent ? 0 : 1;
    }
    if (!is_spent)
        return step_requeue(decide, run, token, step);
    step->attempt--;
    (void)wf_fault(decide, PROBLEM_TIMEOUT, "the workers of '%.*s' were lost %u times",
                   (int)step->type.size, (const char *)step->type.data, step->losses);
    return lease_fault(decide, run, token, step);
}

static enum pawl_error return_record(struct decide *decide, struct run *run,
                                     const struct token *token, const struct step_row *step,
                                     enum event_kind kind)
{
    const struct journal_event event = {.kind = (uint8_t)kind,
                                        .task = step->pointer,
                                        .original_task = step->name.pointer,
                                        .items = step->items,
                                        .type = step->type,
                                        .step = token->row.step,
                                        .attempt = step->attempt,
                                        .fence = step->fence,
                                        .session = step->session};
    return wf_journal(decide, run, &event);
}

enum pawl_error wf_step_returned(struct decide *decide, struct run *run, struct token *token,
                                 struct step_row *step, bool is_begun)
{
    TRY(return_record(decide, run, token, step, is_begun ? EV_STEP_HANDED_OVER : EV_STEP_RETURNED));
    if (is_begun && step->is_at_most_once)
        return outcome_unknown(decide, run, token, step, "stopped");
    if (is_begun && repeats_write(run, token, step))
        return write_lost(decide, run, token, step, "stopped");
    step->was_handed_over |= is_begun;
    wf_write_rule_out(step);
    if (!is_begun)
        wf_attempt_rule_out(step);
    if (step->losses == 0 && !step->was_handed_over)
        step->fence = (struct msg_fence){.index = 0}; /* it has surely never begun */
    return step_requeue(decide, run, token, step);
}

enum pawl_error wf_step_declined(struct decide *decide, struct run *run, struct token *token,
                                 struct step_row *step, struct bytes detail)
{
    enum { DECLINES_MAX = 64, DELAY_US = 25000, DELAY_US_MAX = 10000000 };
    if (branch_is_in_drain(&token->row) || code_holds_step(&run->row, step))
        return wf_step_returned(decide, run, token, step, false);

    TRY(return_record(decide, run, token, step, EV_STEP_RETURNED));
    run->events[run->event_count - 1].detail = detail;
    if (step->losses == 0 && !step->was_handed_over)
        step->fence = (struct msg_fence){.index = 0};

    /* A shelved step can end without being abandoned, so an earlier attempt is listed now. */
    wf_step_become(step, STEP_ABANDONED);
    TRY(wf_step_put(decide, run, token, step));
    TRY(wf_effect_unknown(decide, run, token, step));
    wf_step_shelve(token, token->row.step);

    struct task_frame *frame = wf_token_top(token);
    frame->retries++;
    const uint64_t count = ++frame->forgiven % DECLINES_MAX;
    if (bytes_equal(detail, BYTES_LITERAL(DETAIL_DECLINED)))
        (void)wf_fault(decide, PROBLEM_CONFIGURATION,
                       "the run follows rules %u of functions, which the SDK of its workers does "
                       "not know; start a worker with a newer SDK, and retry",
                       run_code(&run->row)->rules);
    else if (run->reliving != NULL) /* the history does not have the worker's error */
        (void)wf_fault(decide, PROBLEM_CONFIGURATION, DETAIL_OTHER_RUNTIME);
    decide->fault.step = token->row.step;
    TRY(wf_fault_pack(decide, step->pointer));
    if (count == 0)
        return wf_halt_with_incident(decide, run, token, decide->fault.problem.detail);

    const uint64_t delay_us = count * count * DELAY_US;
    TRY(wf_value_add(decide, run, decide->fault.value, &frame->error));
    wf_token_back_off(token);
    token->row.due_us =
        decide->context->now_us + (delay_us < DELAY_US_MAX ? delay_us : DELAY_US_MAX);
    return wf_timer_set(decide, run, TIMER_RETRY, token->row.due_us, &token->row.timer);
}

enum pawl_error wf_step_lost(struct decide *decide, struct run *run, struct token *token,
                             struct step_row *step)
{
    TRY(return_record(decide, run, token, step, EV_LEASE_LOST));
    return step_lost(decide, run, token, step);
}

enum pawl_error wf_attempt_expire(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row step = token->row.awaited;
    assert(!step.is_undo && !step.is_child && !step.is_human);

    struct journal_event event = {.kind = EV_TIMER_FIRED,
                                  .task = step.pointer,
                                  .original_task = step.name.pointer,
                                  .items = step.items,
                                  .type = step.type,
                                  .step = token->row.step,
                                  .attempt = step.attempt,
                                  .detail = BYTES_LITERAL(DETAIL_TIMER_STEP_ATTEMPT)};
    TRY(wf_journal(decide, run, &event));
    if (branch_is_in_drain(&token->row)) /* its task ends anyway */
        return wf_step_revoke(decide, run, token);

    event.kind = EV_STEP_ABANDONED;
    event.detail = BYTES_LITERAL(DETAIL_OUTCOME_UNKNOWN);
    TRY(wf_step_withdraw(decide, run, token, &step));
    TRY(wf_journal(decide, run, &event));

    const struct bytes name = wf_run_task(run, wf_token_top(token))->name;
    (void)wf_fault(decide, PROBLEM_TIMEOUT, "'%.*s' exceeded its attempt timeout", (int)name.size,
                   (const char *)name.data);
    decide->fault.is_final = wf_step_is_unrepeatable(&step);
    TRY(attempt_abandon(decide, run, token, &step));
    if (wf_deferred_cancel_keeps(run, token, &step)) {
        wf_step_shelve(token, decide->fault.step);
        return PAWL_OK;
    }

    bool is_retried;
    TRY(wf_halt_for_retry(decide, run, token, &is_retried));
    return is_retried ? PAWL_OK : wf_fault_raise(decide, run, token);
}

static enum pawl_error run_lost(struct decide *decide, struct run *run, uint32_t number)
{
    const struct msg_fence *fence = &decide->command->lease.fence;
    struct token *token = wf_step_token(run, number);
    if (token == NULL)
        return PAWL_OK; /* it is over */
    struct step_row step = token->row.awaited;
    if (!step_is_out_under(&step, fence))
        return PAWL_OK; /* it is out under another fence, which is not lost */
    const bool is_repetition = decide->command->lease.is_injected && !step.is_at_most_once;
    if (is_repetition && (branch_is_in_drain(&token->row) || code_holds_step(&run->row, &step) ||
                          step.write == WRITE_SENT))
        return PAWL_E_CONFLICT;
    TRY(wf_run_define(decide, run));
    TRY(wf_verdict_end(decide, run, &step));
    const bool is_spared = is_repetition && (step.losses > 0 || retrying_frame(run, token) != NULL);
    if (decide->command->lease.is_unbegun || decide->command->lease.is_handed_over || is_spared) {
        TRY(wf_step_returned(decide, run, token, &step, !decide->command->lease.is_unbegun));
        return wf_run_finish(decide, run);
    }
    TRY(wf_step_lost(decide, run, token, &step));
    return wf_run_finish(decide, run);
}

enum pawl_error wf_lease(struct decide *decide)
{
    struct id128 session = decide->command->lease.session;
    const struct msg_fence *fence = &decide->command->lease.fence;
    struct bytes key = key_handout(decide->arena, session, fence);
    struct handout_row row;
    struct run run;
    enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_HANDOUT, key, &schema_handout_row, &row);
    if (error == PAWL_E_NOT_FOUND) /* it ended before; an injected loss stops no handler */
        return decide->command->lease.is_injected ? PAWL_OK : wf_revoked_release(decide, key);
    TRY(error);
    TRY(changes_delete(&decide->changes, TABLE_HANDOUT, key));
    TRY(wf_decision_release(decide, session, fence));
    TRY(wf_run_load_header(decide, row.run, &run));
    return run_lost(decide, &run, row.step);
}
