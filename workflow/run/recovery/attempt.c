/* Determines what a failed attempt has done to the outside world.
 *
 * An error alone does not show whether a step took effect: a declined charge did not, but one that
 * timed out may have. Retries and compensations depend on the difference. A worker can state the
 * effect in its report. If the worker states none, attempt_infer guesses from the error. A replay
 * uses the verdict that the history has recorded, if there is one.
 *
 * wf_attempt_judge merges that verdict into the step, and wf_attempt_account then lists the step or
 * stores its compensation. A recorded verdict can only raise the step's outcome (state/outcome.h),
 * because one attempt proves nothing about an earlier one.
 *
 * For example, attempt 1 of a charge reports the effect `unknown`, and attempt 2 is declined with
 * the effect `none`. The step's outcome remains unknown, and the error that a `catch` receives has
 * the effect `unknown`.
 */
#include "workflow/run/recovery/attempt.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/messages/remote_messages.h"
#include "proto/value/code_step.h"
#include "workflow/definition/definition.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/outcome.h"

/* ---- workers that state nothing ---- */

static bool is_transport_error(const struct problem *problem)
{
    return problem_is(problem->type, PROBLEM_TIMEOUT) ||
           problem_is(problem->type, PROBLEM_COMMUNICATION) ||
           problem_is(problem->type, PROBLEM_OUTCOME_UNKNOWN);
}

bool wf_problem_is_of_result(const struct problem *problem)
{
    const bool is_too_large = problem_is(problem->type, PROBLEM_QUOTA) &&
                              problem->status == pawl_error_http(PAWL_E_QUOTA_PAYLOAD);
    const bool is_undeliverable =
        bytes_equal(problem->title, BYTES_LITERAL(REPORT_UNDELIVERABLE)) &&
        !WF_MUTANT(CAPTURE_NEEDS_RESULT);
    return is_too_large || is_undeliverable;
}

/* Returns whether the error leaves open what the handler has done. A timeout or a gateway's error
 * can hide a success, whatever its type, and so can an exception that nothing has classified. */
static bool is_ambiguous(const struct fault *fault)
{
    const struct problem *problem = &fault->problem;
    const int64_t status = problem->status;
    if (status == 408 || status == 502 || status == 503 || status == 504)
        return true;
    if (problem_is(problem->type, PROBLEM_COMMUNICATION))
        return status / 100 != 4;
    if (problem_is(problem->type, PROBLEM_RUNTIME))
        return status >= 500 && !fault->is_final;
    return is_transport_error(problem);
}

/* The only function that guesses from an error. */
static struct failed_attempt attempt_infer(const struct fault *fault)
{
    const int64_t status = fault->problem.status;
    struct failed_attempt attempt = {
        .outcome = is_ambiguous(fault) ? OUTCOME_UNKNOWN : OUTCOME_PRESUMED_NONE,
        .is_retryable = !fault->is_final && (status == 408 || status == 429 || status >= 500),
        .is_inferred = true};
    if (wf_problem_is_of_result(&fault->problem))
        attempt.outcome = OUTCOME_RESULT_LOST;
    return attempt;
}

/* A history from below cluster version 13 has no verdicts, so what followed the failure decides: it
 * was retryable if it was retried, and in doubt if its compensation was stored. */
static struct failed_attempt attempt_recall(const struct decide *decide, const struct run *run,
                                            const struct token *token)
{
    struct failed_attempt attempt = attempt_infer(&decide->fault);
    const uint32_t call = wf_compensated_frames(run, token);
    attempt.is_retryable = !decide->fault.is_final;
    if (call > 0 && attempt.outcome != OUTCOME_RESULT_LOST)
        attempt.outcome = wf_undo_rule_applies(run, wf_run_task(run, &token->frames[call - 1]),
                                               EV_COMPENSATION_CAPTURED)
                              ? OUTCOME_UNKNOWN
                              : OUTCOME_PRESUMED_NONE;
    return attempt;
}

/* ---- what is stated ---- */

static enum work_outcome outcome_of(uint8_t effect, bool is_inferred)
{
    if (effect == EFFECT_NONE)
        return is_inferred ? OUTCOME_PRESUMED_NONE : OUTCOME_NONE;
    if (effect == EFFECT_DONE)
        return is_inferred ? OUTCOME_RESULT_LOST : OUTCOME_DONE;
    return OUTCOME_UNKNOWN; /* also for an effect that a later release adds */
}

bool wf_fault_has_effect(const struct msg_fault *reported)
{
    const struct problem problem = {.type = problem_type_canonical(reported->type),
                                    .status = reported->status,
                                    .title = reported->title};
    return reported->effect == EFFECT_UNSTATED ? wf_problem_is_of_result(&problem)
                                               : reported->effect == EFFECT_DONE;
}

static struct failed_attempt attempt_read(const struct decide *decide, const struct run *run,
                                          const struct token *token, const struct step_row *step)
{
    const struct msg_fault *reported = &decide->command->report.fault;
    const struct journal_event *past = run->reliving != NULL ? run->reliving->event : NULL;
    if (past != NULL && past->effect != EFFECT_UNSTATED)
        return (struct failed_attempt){.outcome = outcome_of(past->effect, past->is_inferred),
                                       .is_retryable = past->is_retryable,
                                       .is_inferred = past->is_inferred,
                                       .is_recorded = true};
    if (past != NULL)
        return attempt_recall(decide, run, token);

    struct failed_attempt attempt = attempt_infer(&decide->fault);
    if (WF_MUTANT(SILENCE_DENIES) && attempt.outcome == OUTCOME_UNKNOWN)
        attempt.outcome = OUTCOME_PRESUMED_NONE;

    attempt.is_recorded = true;
    attempt.is_retryable |= reported->is_retryable && !reported->is_final;
    if (reported->effect != EFFECT_UNSTATED) {
        attempt.outcome = outcome_of(reported->effect, false);
        attempt.is_inferred = false;
    }
    if (wf_outcome_rule(attempt.outcome)->repetition == REPEATS_ON_REQUEST)
        attempt.is_retryable = false;

    /* A code step only chooses the next operation. */
    if (step_is_turn(&run->row, step) || (code_is_scaffolding(step->pointer) &&
                                          code_is_generated(definition_value(run->definition))))
        attempt.outcome = outcome_of(EFFECT_NONE, attempt.is_inferred);
    return attempt;
}

/* Returns whether the key may have been used before, by attempts that the step knows nothing of. */
static bool has_unrecorded_past(const struct run *run, const struct token *token,
                                const struct step_row *step)
{
    bool may_be_reused = step->attempt > 1 || run->row.past_versions.count > 0;
    for (uint32_t i = 1; i < token->frame_count; i++)
        may_be_reused |= token->frames[i].retries > 0;
    return may_be_reused && step->outcome == OUTCOME_UNRECORDED;
}

/* Returns whether the error of a repeatable step gets the effect `unknown`. */
static bool shows_doubt(const struct run *run, const struct step_row *step)
{
    const bool was_interrupted = step->losses > 0 || step->was_handed_over;
    const bool is_in_doubt =
        step->outcome == OUTCOME_UNKNOWN || (step->outcome < OUTCOME_UNKNOWN && was_interrupted);
    if (!is_in_doubt || step->is_undo || run->definition->tasks[step->task]->is_part)
        return false;

    /* Two readers take any effect in an error to mean that the step is unrepeatable: the parent of
     * a child that does not track its `work`, and the worker of a generated definition. */
    const bool is_untracked_child = run->row.parent.step != 0 && run->row.work == 0;
    return !is_untracked_child && !code_is_generated(definition_value(run->definition));
}

/* Every worker states `done` with an undeliverable result. That says no more than a completion
 * would, so it does not disprove that the step is a read or is harmless. */
static bool is_harmless_loss(const struct decide *decide, const struct run *run,
                             const struct token *token, const struct step_row *step)
{
    if (!wf_step_is_harmless(step) || wf_compensated_frames(run, token) > 0 ||
        !wf_problem_is_of_result(&decide->fault.problem))
        return false;

    /* A replay gets the recorded error, which has that effect only if the step was unrepeatable. */
    return run->reliving != NULL ? decide->command->report.fault.effect != EFFECT_DONE
                                 : decide->context->level >= LEVEL_LOST_RESULTS;
}

struct failed_attempt wf_attempt_judge(struct decide *decide, const struct run *run,
                                       const struct token *token, struct step_row *step)
{
    assert(!step->is_child);
    struct failed_attempt attempt = attempt_read(decide, run, token, step);
    if (attempt.outcome == OUTCOME_DONE && is_harmless_loss(decide, run, token, step))
        attempt.outcome = OUTCOME_RESULT_LOST;
    if (!attempt.is_recorded || !wf_step_records_outcome(step)) {
        step->outcome = OUTCOME_UNRECORDED;
        return attempt;
    }

    if (has_unrecorded_past(run, token, step))
        step->outcome = OUTCOME_PRESUMED_NONE;
    if (attempt.outcome > step->outcome)
        step->outcome = (uint8_t)attempt.outcome;

    if (wf_outcome_is_unrepeatable(step)) {
        decide->fault.is_final = true;
        decide->fault.problem.effect =
            bytes_string(step_effect_name(wf_outcome_rule(step->outcome)->effect));
    } else if (shows_doubt(run, step)) {
        decide->fault.problem.effect = bytes_string(step_effect_name(EFFECT_UNKNOWN));
    }
    return attempt;
}

/* ---- accounting ---- */

static enum pawl_error compensation_store(struct decide *decide, struct run *run,
                                          struct token *token, enum accounting accounting,
                                          bool is_doubtful)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const bool has_completed = accounting == ACCOUNTS_AS_COMPLETED;
    if (!wf_undo_rule_applies(run, task, EV_COMPENSATION_CAPTURED))
        return PAWL_OK;

    if (task->compensation->on_unknown && (has_completed || is_doubtful))
        return wf_undo_capture_unknown(decide, run, token);
    if (task->compensation->on_completed && has_completed)
        return wf_undo_capture(decide, run, token, bytes_of(NULL, 0));
    return PAWL_OK;
}

enum pawl_error wf_attempt_account(struct decide *decide, struct run *run, struct token *token,
                                   const struct step_row *step,
                                   const struct failed_attempt *attempt)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct problem *problem = &decide->fault.problem;
    const enum accounting accounting = wf_outcome_rule(attempt->outcome)->accounting;

    /* This error says nothing about an earlier attempt whose worker was lost or stopped. */
    const bool was_interrupted = step->losses > 0 || step->was_handed_over;
    if (accounting == ACCOUNTS_AS_COMPLETED) {
        decide->fault.completed_task = task->index;
        TRY(wf_effect_known(decide, run, token, step));
        TRY(wf_effect_accepted(decide, run, token, step));
        if (wf_step_commits(run, step))
            TRY(wf_commit_step(decide, run, token, step, &(uint32_t){0}));
    } else if (accounting == ACCOUNTS_AS_UNKNOWN || was_interrupted) {
        TRY(wf_effect_unknown(decide, run, token, step));
    }
    if (task->compensation == NULL)
        return PAWL_OK;

    /* If the worker states nothing, `compensateOn: [unknown]` goes by the type of the error. */
    if (attempt->is_inferred && task->compensation->on_unknown &&
        (is_transport_error(problem) || problem_is(problem->type, PROBLEM_QUOTA)))
        return wf_undo_capture_unknown(decide, run, token);

    return compensation_store(decide, run, token, accounting,
                              accounting == ACCOUNTS_AS_UNKNOWN || was_interrupted);
}
