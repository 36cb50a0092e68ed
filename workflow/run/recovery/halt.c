#include "workflow/run/recovery/halt.h"

#include <assert.h>

#include "workflow/rows/mutant.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/evidence.h"
#include "workflow/run/recovery/lost_attempt.h"
#include "workflow/run/recovery/retry.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/warnings/watch.h"

static bool has_retry_policy(const struct run *run, const struct token *token)
{
    for (uint32_t i = 1; i < token->frame_count; i++) {
        const struct catch_spec *spec = wf_run_task(run, &token->frames[i])->catch_spec;
        if (spec != NULL && spec->retry != NULL && token->frames[i].phase == PHASE_BODY)
            return true;
    }
    return false;
}

enum pawl_error wf_halt_for_retry(struct decide *decide, struct run *run, struct token *token,
                                  bool *is_retried_out)
{
    const struct step_row *step = token->over;
    struct task_frame *frame = wf_token_top(token);
    *is_retried_out = false;
    if (run->definition->is_standard || WF_MUTANT(STEP_NOT_RETRIED) ||
        branch_is_in_drain(&token->row) || step->is_human || decide->fault.is_final ||
        has_retry_policy(run, token))
        return PAWL_OK;
    const struct retry_choice choice = wf_retry_default(decide, frame->retries - frame->forgiven);
    if (!choice.is_retried)
        return PAWL_OK;
    *is_retried_out = true;
    if (wf_write_must_stop(run, token, step))
        return wf_halt_write(decide, run, token);

    frame->retries++;
    TRY(wf_fault_pack(decide, step->pointer));
    TRY(wf_value_add(decide, run, decide->fault.value, &frame->error)); /* a timeout quotes it */
    wf_step_shelve(token, decide->fault.step);
    wf_token_back_off(token);
    token->row.due_us = decide->context->now_us + wf_retry_delay_us(decide, token, choice.delay_us);
    TRY(wf_timer_set(decide, run, TIMER_RETRY, token->row.due_us, &token->row.timer));
    const struct journal_event event = {.kind = EV_RETRY_SCHEDULED,
                                        .task = step->pointer,
                                        .original_task = step->name.pointer,
                                        .type = step->type,
                                        .step = token->row.step,
                                        .attempt = token->row.awaited.attempt,
                                        .due_us = token->row.due_us};
    return wf_journal_at(decide, run, token, &event);
}

/* Makes the token keep its place, and completes `error` from decide->fault. */
static enum pawl_error fault_store(struct decide *decide, struct run *run, struct token *token,
                                   struct kept_error *error)
{
    const struct fault *fault = &decide->fault;
    if (branch_sequel(&token->row) == SEQUEL_BACKOFF) /* its timer also runs while it is frozen */
        TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
    if (wf_token_state(token).tag == BRANCH_FAILED)
        TRY(wf_incident_resolve(decide, run, token));
    TRY(wf_failure_park(decide, run, token));

    if (fault->is_doubt)
        error->doubted = DOUBTED_MOVE;
    error->is_final = fault->is_final;
    error->is_deliberate = fault->is_deliberate;
    error->step = fault->step;
    error->retry_after_ms = (uint32_t)(fault->retry_after_us / 1000);
    return wf_value_add(decide, run, fault->value, &error->value);
}

enum pawl_error wf_halt_with_fault(struct decide *decide, struct run *run, struct token *token,
                                   struct kept_error error)
{
    TRY(fault_store(decide, run, token, &error));
    wf_token_defer_error(token, &error);
    return PAWL_OK;
}

/* The frame keeps `timeout_us`, from which a retry derives the duration. */
enum pawl_error wf_halt_timeout_stop(struct decide *decide, struct run *run, struct token *token)
{
    if (branch_parked_move(&token->row) == MOVE_ENTER)
        return PAWL_OK;

    struct task_frame *frame = wf_token_top(token);
    uint64_t due_us = frame->timeout_us;
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (other != token && wf_frames_shared(token, other) == token->frame_count)
            return PAWL_OK;
    return wf_timer_clear(decide, run, &due_us, &frame->timeout_timer);
}

/* A worker can answer before the incident is raised, as while a function looks at the error. */
static enum pawl_error answer_recall(struct decide *decide, struct run *run,
                                     const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    if (!wf_step_has_outcome(step) || run->reliving != NULL)
        return PAWL_OK;
    if (wf_attempts_are_ruled_out(step))
        return wf_answer_schedule(decide, run, token->row.step);

    struct bytes key;
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    return wf_evidence_recall(decide, run, key);
}

enum pawl_error wf_halt_with_incident(struct decide *decide, struct run *run, struct token *token,
                                      struct bytes reason)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct bytes stopped_by = run->stopped_by;
    struct bytes detail;
    TRY(wf_fault_describe(decide, task->name, reason, &detail));
    struct kept_error error = {.source = ERROR_OF_TASK, .depth = token->frame_count - 1};
    TRY(fault_store(decide, run, token, &error));
    wf_token_fail(token, &error);
    TRY(wf_halt_timeout_stop(decide, run, token));
    TRY(wf_incident_raise(decide, run, token, "fault", task->pointer, detail));
    if (!token->is_repeating) /* a retry that has got past its task is not rejected */
        run->stopped_by = stopped_by;
    return answer_recall(decide, run, token);
}

/* A step keeps the duration of its own timeout. The clean-up of a function keeps its deadline. */
static enum pawl_error timeouts_stop(struct decide *decide, struct run *run, struct token *token)
{
    const bool is_at_step = branch_parked_move(&token->row) != MOVE_ENTER &&
                            wf_run_task(run, wf_token_top(token))->first == 0;
    if (is_at_step)
        TRY(wf_halt_timeout_stop(decide, run, token));
    if (run_is_cleaning_up(&run->row))
        return PAWL_OK;

    token->frame_count -= is_at_step;
    const enum pawl_error error = wf_timeouts_stop(decide, run, token);
    token->frame_count += is_at_step;
    return error;
}

enum pawl_error wf_halt_with_doubt(struct decide *decide, struct run *run, struct token *token,
                                   enum doubted doubted)
{
    /* A deferred doubt stops the token before the task has a frame. */
    const struct task *task = token->row.doubts.size > 0 && token->move.kind == MOVE_ENTER
                                  ? run->definition->tasks[token->move.task]
                                  : wf_run_task(run, wf_token_top(token));
    struct bytes detail;
    TRY(wf_doubt_describe(decide, task->name, &detail));
    if (doubted == DOUBTED_MOVE) { /* for a give-up */
        decide->fault = (struct fault){.problem = problem_of(PROBLEM_EXPRESSION)};
        decide->fault.problem.detail = detail;
        TRY(wf_fault_pack(decide, task->pointer));
    }

    struct kept_error error = {
        .source = ERROR_OF_TASK, .depth = token->frame_count - 1, .doubted = doubted};
    TRY(fault_store(decide, run, token, &error));
    wf_token_fail(token, &error);
    TRY(timeouts_stop(decide, run, token));
    TRY(wf_incident_raise_doubt(decide, run, token, task->pointer, detail));
    return answer_recall(decide, run, token);
}

enum pawl_error wf_pause_with_doubt(struct decide *decide, struct run *run, struct token *token,
                                    const struct doubt *doubt, struct bytes name,
                                    struct bytes pointer)
{
    struct bytes detail;
    decide->doubt = doubt;
    TRY(wf_doubt_describe(decide, name, &detail));

    TRY(wf_timeouts_stop(decide, run, token));
    wf_token_wait(token, BRANCH_STOPPED);
    return wf_incident_raise_doubt(decide, run, token, pointer, detail);
}

bool wf_write_must_stop(const struct run *run, const struct token *token,
                        const struct step_row *step)
{
    /* A replay follows the history, which may be older than this rule. */
    return step->write == WRITE_SENT && !WF_MUTANT(WRITE_REPEATED) &&
           wf_step_stop_applies(run, wf_run_task(run, wf_token_top(token)));
}

enum pawl_error wf_halt_write(struct decide *decide, struct run *run, struct token *token)
{
    const struct step_row *step = token->over;
    assert(step != NULL && step->write == WRITE_SENT);

    /* If the operator gives up, no policy may send the step again. */
    decide->fault.is_final = true;
    TRY(wf_fault_pack(decide, step->pointer));

    struct doubt *doubt = ARENA_NEW(decide->arena, struct doubt);
    *doubt = (struct doubt){.check = DOUBT_REPEATED_WRITE,
                            .id = wf_sum(DOUBT_REPEATED_WRITE, step->pointer)};
    decide->doubt = doubt;
    return wf_halt_with_doubt(decide, run, token, DOUBTED_NOTHING);
}

enum pawl_error wf_halt_between_attempts(struct decide *decide, struct run *run,
                                         struct token *token)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    struct bytes detail;
    assert(frame->phase == PHASE_RETRY);

    TRY(wf_value_add(decide, run, decide->fault.value, &frame->error)); /* for a give-up */
    TRY(wf_fault_describe(decide, task->name, decide->fault.problem.detail, &detail));
    TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer));
    return wf_run_pause(decide, run, token, "fault", task->pointer, detail);
}

enum pawl_error wf_halt_repetition(struct decide *decide, struct run *run, struct token *token,
                                   bool *is_stopped_out)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    assert(frame->phase == PHASE_RETRY);

    *is_stopped_out =
        frame->unrepeatable_count > 0 && wf_undo_rule_applies(run, task, EV_INCIDENT_RAISED);
    if (!*is_stopped_out)
        return PAWL_OK;

    (void)wf_fault(decide, PROBLEM_RUNTIME,
                   "its next attempt would repeat a step that may have taken effect");
    TRY(wf_fault_pack(decide, task->pointer));
    return wf_halt_between_attempts(decide, run, token);
}

enum pawl_error wf_halt_fault_get(struct decide *decide, struct run *run, const struct token *token)
{
    const struct kept_error error = branch_kept_error(&token->row);
    struct fault *fault = &decide->fault;
    *fault = (struct fault){.is_final = error.is_final,
                            .is_deliberate = error.is_deliberate,
                            .is_doubt = error.doubted == DOUBTED_MOVE,
                            .step = error.step,
                            .retry_after_us = (uint64_t)error.retry_after_ms * 1000};
    TRY(wf_value_get(decide, run, error.value, &fault->value));
    problem_unpack(fault->value, &fault->problem);
    return PAWL_OK;
}
