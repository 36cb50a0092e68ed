/* Reports of steps. A report counts only under the fence that the step is out with; any that was
 * accepted may come again, whatever has become of the step since, and gets the same answer. It is
 * known by its fence and outcome: the last one by the step's row, the failures before it by rows of
 * their own. */
#include "workflow/run/attempts/report.h"
#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "proto/messages/remote_messages.h"
#include "proto/reasons/details.h"
#include "workflow/run/attempts/error_headers.h"
#include "workflow/run/attempts/lease.h"
#include "workflow/run/attempts/runtime_change.h"
#include "workflow/run/cancels/lost_commit.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/eval/checkpoint.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/deferred_cancel.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/execute/raise.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/recovery/attempt.h"
#include "workflow/run/recovery/clean_up.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/evidence.h"
#include "workflow/run/recovery/fault_summary.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/recovery/lost_attempt.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/repetition/writes.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/result_doubt.h"

static const struct msg_report *report_of(const struct decide *decide)
{
    return &decide->command->report;
}

/* It tells of no outcome: its worker lets the step go. */
static bool is_returned(const struct msg_report *report)
{
    return report->outcome == REPORT_RETURNED || report->outcome == REPORT_HANDED_OVER;
}

/* Refused, and on the record if there was an outcome. `step` is NULL if there is none. */
static enum pawl_error report_stale(struct decide *decide, struct run *run,
                                    const struct step_row *step)
{
    const struct msg_report *report = report_of(decide);
    bool has_stopped = false;
    if (step != NULL)
        TRY(wf_stop_confirm(decide, run, step, &has_stopped));
    if (report->outcome > REPORT_FAILED && !has_stopped)
        return PAWL_E_STALE;
    struct journal_event event = {
        .kind = EV_REPORT_REJECTED,
        .step = report->step,
        .fence = report->fence,
        .session = decide->command->session,
        .detail = bytes_string(has_stopped ? DETAIL_REPORT_STOPPED : DETAIL_REPORT_STALE)};
    struct problem error = wf_reported_problem(&report->fault);
    if (step != NULL && report->outcome <= REPORT_FAILED) {
        TRY(wf_error_headers_mask(decide, run, step, &error));
        TRY(wf_evidence_keep(decide, run, wf_step_token(run, report->step), step, &error, &event));
    }
    TRY(wf_journal(decide, run, &event));
    decide->decision->rejection = PAWL_E_STALE;
    (void)diag_fail(&decide->decision->diag, PAWL_E_STALE, "%s", pawl_error_text(PAWL_E_STALE));
    return wf_run_finish(decide, run);
}

/* Whether this very report has ended the step, or an attempt before its last. */
static enum pawl_error repeated_find(struct decide *decide, const struct run *run,
                                     const struct step_row *step, bool *is_repeated_out)
{
    const struct msg_report *report = report_of(decide);
    const bool is_failure = report->outcome == REPORT_FAILED;
    const bool is_last = fence_equal(&step->fence, &report->fence);
    struct bytes nothing;
    if (report->outcome == REPORT_DETACHED) { /* the outcome may have overtaken the report */
        *is_repeated_out =
            is_last && (step_state_of(step) == STEP_DETACHED || step->is_finished_by_key);
        return PAWL_OK;
    }
    *is_repeated_out = is_last && !is_returned(report) && !step->is_finished_by_key &&
                       step_state_of(step) == (is_failure ? STEP_FAILED : STEP_COMPLETED);
    if (*is_repeated_out || !is_failure || step->attempt == 1 ||
        (is_last && step_state_of(step) == STEP_OUT))
        return PAWL_OK;
    enum pawl_error error =
        changes_get(&decide->changes, TABLE_ATTEMPT,
                    key_attempt(decide->arena, run->id, report->step, &report->fence), &nothing);
    *is_repeated_out = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static bool is_current(const struct decide *decide, const struct step_row *step)
{
    if (WF_MUTANT(FENCE_UNCHECKED))
        return true;
    return step_is_out_under(step, &report_of(decide)->fence) &&
           id128_equal(step->session, decide->command->session);
}

struct problem wf_reported_problem(const struct msg_fault *reported)
{
    struct problem problem = {
        .type = problem_type_canonical(reported->type),
        .status = reported->status,
        .title = reported->title,
        .detail = reported->detail,
    };
    int64_t status = 500;
    struct bytes title = {NULL, 0};
    if (problem.type.size == 0)
        problem.type = problem_of(PROBLEM_RUNTIME).type;
    (void)problem_standard(problem.type, &status, &title);
    if (problem.status == 0)
        problem.status = status;
    if (problem.title.size == 0)
        problem.title = title;

    problem.message = utf8_cut(reported->message, ERROR_MESSAGE_BYTES_MAX);
    problem.data = error_data_of(reported->data.value, reported->data.is_omitted);
    return problem;
}

static void fault_take(struct decide *decide, const struct msg_fault *reported)
{
    decide->fault = (struct fault){.problem = wf_reported_problem(reported),
                                   .is_final = reported->is_final,
                                   .retry_after_us = reported->retry_after_ms > UINT32_MAX
                                                         ? (uint64_t)UINT32_MAX * 1000
                                                         : reported->retry_after_ms * 1000,
                                   .step = report_of(decide)->step};
}

static enum pawl_error step_end(struct decide *decide, struct run *run, struct token *token,
                                struct step_row *step, enum step_state state)
{
    TRY(wf_step_withdraw(decide, run, token, step));
    wf_step_become(step, state);
    TRY(wf_step_put(decide, run, token, step));
    token->row.step = 0;
    wf_token_release(token);
    return PAWL_OK;
}

static struct bytes warning_of(const struct decide *decide)
{
    return decide->command->kind == CMD_STEP_REPORT ? report_of(decide)->warning
                                                    : bytes_of(NULL, 0);
}

static struct journal_event event_of(const struct decide *decide, const struct step_row *step,
                                     enum event_kind kind)
{
    return (struct journal_event){.kind = (uint8_t)kind,
                                  .task = step->pointer,
                                  .original_task = step->name.pointer,
                                  .items = step->items,
                                  .type = step->type,
                                  .step = report_of(decide)->step,
                                  .attempt = step->attempt,
                                  .fence = report_of(decide)->fence,
                                  .session = decide->command->session,
                                  .has_committed = decide->command->has_committed &&
                                                   decide->context->level >= LEVEL_DOUBTS,
                                  .by = decide->finished_by};
}

/* What a child has done is undone with what the run itself has. */
static enum pawl_error child_undo_keep(struct decide *decide, struct run *run,
                                       const struct token *token, const struct step_row *step)
{
    /* Only the child's compensation asks before a refund, and a terminated child cannot say. */
    const bool is_in_doubt = decide->command->is_terminated && !run_is_irrevocable(&run->row) &&
                             wf_step_commits_workflow(run, step);
    return (decide->command->leaves_undos || is_in_doubt) && !WF_MUTANT(CHILD_KEPT)
               ? wf_child_capture(decide, run, token, step, decide->command->is_stopping)
               : PAWL_OK;
}

/* Commits if the report calls for that. The event's detail tells a replay. */
static enum pawl_error report_commit(struct decide *decide, struct run *run,
                                     const struct token *token, const struct step_row *step,
                                     struct journal_event *event)
{
    const bool is_irrevocable = decide->command->is_irrevocable;
    uint32_t count;
    if (step->is_undo && is_irrevocable && wf_asks_committing_child(run, token))
        TRY(wf_commit_child(decide, run, token, &count));
    else if (wf_step_commits(run, step) && (event->kind == EV_STEP_COMPLETED || is_irrevocable))
        TRY(wf_commit_step(decide, run, token, step, &count));
    else
        return PAWL_OK;

    event->detail = wf_text(decide, "%u " DETAIL_COUNT_COMMITTED, count);
    return PAWL_OK;
}

static enum pawl_error report_completed(struct decide *decide, struct run *run, struct token *token,
                                        struct step_row *step)
{
    struct bytes output = report_of(decide)->output;
    if (output.size == 0)
        output = value_null;
    struct journal_event event = event_of(decide, step, EV_STEP_COMPLETED);
    event.value = output;
    event.warning = warning_of(decide);
    wf_write_report(decide, run, step);
    TRY(step_end(decide, run, token, step, STEP_COMPLETED));
    if ((run->row.work | run->row.unknown_count) != 0 || token->frame_count > 2) {
        if (!step->is_child)
            TRY(wf_effect_known(decide, run, token, step));
        else if (!step->is_undo)
            wf_child_effect_take(decide, run, token, &event);
    }
    if (run->row.unknown_count > 0)
        TRY(wf_caught_child_note(decide, run, step));
    if (run->row.caught_count > 0)
        TRY(wf_caught_complete(decide, run, step));
    if (run->row.checkpoints.count > 0)
        TRY(wf_checkpoint_delete(decide, run, event.step));
    TRY(report_commit(decide, run, token, step, &event));
    if (step->is_undo) {
        TRY(wf_journal(decide, run, &event));
        return wf_undo_completed(decide, run, token);
    }
    TRY(wf_value_receive(decide, run, output, &event.value_number));
    if (decide->command->kind == CMD_STEP_REPORT && report_of(decide)->doubt.size > 0)
        TRY(wf_result_doubt_keep(decide, token, report_of(decide)->doubt, &event));
    TRY(wf_journal(decide, run, &event));
    wf_token_resume(token, event.value_number);
    if (wf_step_commits(run, step)) /* a child's work is final too */
        return PAWL_OK;
    const enum pawl_error error = child_undo_keep(decide, run, token, step);
    return error == PAWL_E_EXPRESSION ? wf_fault_raise(decide, run, token) : error;
}

/* A failure by key has no fence, and can be that of any attempt. */
static bool states_no_effect(const struct decide *decide)
{
    const struct msg_report *report = report_of(decide);
    return report->fence.index != 0 && (report->fault.effect == EFFECT_NONE || report->is_unsent);
}

static enum pawl_error runtime_change_find(struct decide *decide, const struct run *run,
                                           const struct step_row *step,
                                           struct runtime_change *change_out)
{
    const struct msg_fault *fault = &report_of(decide)->fault;
    *change_out = (struct runtime_change){};
    if (run->row.code.count == 0 || !fault->is_final)
        return PAWL_OK;

    const struct problem error = wf_reported_problem(fault);
    return wf_runtime_change_find(&decide->changes, run->id, &run->row, run->definition, step,
                                  &error, change_out);
}

/* An inline step that has failed after a change of runtime gets its incident immediately. As an
 * input, its error would fail a turn step first, and the operator would have to retry twice.
 *
 * So does the turn of a clean-up under rules 1, which no current SDK can take. Its failure would
 * end the clean-up, which only needs an older worker. */
static enum pawl_error inline_step_halt(struct decide *decide, struct run *run, struct token *token,
                                        const struct step_row *step, bool *is_halted_out)
{
    struct runtime_change change;
    struct bytes summary;
    TRY(runtime_change_find(decide, run, step, &change));
    const bool needs_older_sdk =
        change.failed.size > 0 && run_is_cleaning_up(&run->row) && !run_has_rules_2(&run->row);
    *is_halted_out = runtime_has_changed(&change) &&
                     (needs_older_sdk || !step_is_turn(&run->row, step)) &&
                     !branch_is_in_drain(&token->row) && !code_holds_step(&run->row, step);
    if (!*is_halted_out)
        return PAWL_OK;

    TRY(wf_fault_pack(decide, step->pointer));
    TRY(wf_fault_summary(decide, &summary));
    return wf_halt_with_incident(decide, run, token, summary);
}

static void failed_write_judge(const struct decide *decide, const struct run *run,
                               struct step_row *step, enum work_outcome outcome)
{
    wf_write_report(decide, run, step);

    /* A service answers 503 instead of doing the work, although a proxy can answer it later. */
    if (wf_outcome_rule(outcome)->effect == EFFECT_NONE ||
        (outcome == OUTCOME_UNKNOWN && decide->fault.problem.status == 503))
        wf_write_rule_out(step);
}

static enum pawl_error report_failed(struct decide *decide, struct run *run, struct token *token,
                                     struct step_row *step)
{
    if (decide->command->is_excused) { /* only the cluster of a chaos test sets this */
        step->losses = 0;
        step->was_handed_over = false;
        step->lost_index = step->doubtful_count = 0;
    }

    fault_take(decide, &report_of(decide)->fault);
    TRY(wf_error_headers_mask(decide, run, step, &decide->fault.problem));
    struct journal_event event = event_of(decide, step, EV_STEP_FAILED);
    event.warning = warning_of(decide);
    struct failed_attempt attempt = {.is_retryable = false};
    if (step->is_child) /* its error passes on that one of its steps is unrepeatable */
        decide->fault.problem.effect =
            bytes_string(step_effect_name(report_of(decide)->fault.effect));
    else
        attempt = wf_attempt_judge(decide, run, token, step);
    const bool is_unrepeatable = wf_outcome_is_unrepeatable(step);
    if (attempt.is_recorded) {
        event.effect = (uint8_t)wf_outcome_rule(attempt.outcome)->effect;
        event.is_retryable = attempt.is_retryable;
        event.is_inferred = attempt.is_inferred;
    }
    if (step->is_child && !step->is_undo)
        wf_child_effect_take(decide, run, token, &event);

    size_t begin = decide->scratch->size;
    problem_pack(&decide->fault.problem, decide->scratch);
    TRY(wf_scratch_take(decide, begin, &event.value));
    step->is_workless =
        step->is_child && !decide->command->leaves_work && !decide->command->leaves_undos;
    if (states_no_effect(decide))
        wf_attempt_rule_out(step);
    failed_write_judge(decide, run, step, attempt.outcome);
    step->was_declined = run->row.takes_answers && report_of(decide)->is_unsent;
    TRY(step_end(decide, run, token, step, STEP_FAILED));
    decide->is_step_ruled_out = wf_attempts_are_ruled_out(step);
    TRY(report_commit(decide, run, token, step, &event));
    TRY(wf_journal(decide, run, &event));
    if (step->is_undo)
        return wf_undo_failed(decide, run, token);
    if (!step->is_child) {
        if (is_unrepeatable)
            wf_work_forbid_repeat(run, step_effect_parse(decide->fault.problem.effect));
        TRY(wf_attempt_account(decide, run, token, step, &attempt));
    }
    const struct fault fault = decide->fault;
    const enum pawl_error error = child_undo_keep(decide, run, token, step);
    if (error == PAWL_E_EXPRESSION)
        TRY(wf_fault_replace(decide, &fault));
    else
        TRY(error);

    if (wf_deferred_cancel_keeps(run, token, step)) {
        wf_step_shelve(token, fault.step);
        return PAWL_OK;
    }

    /* An at-most-once step is retried only on its worker's word that nothing happened. */
    bool is_halted = false;
    if (attempt.is_retryable && !(step->is_at_most_once && attempt.is_inferred))
        TRY(wf_halt_for_retry(decide, run, token, &is_halted));
    else
        TRY(inline_step_halt(decide, run, token, step, &is_halted));
    return is_halted ? PAWL_OK : wf_fault_raise(decide, run, token);
}

enum pawl_error wf_report_take(struct decide *decide, struct run *run, struct token *token,
                               struct step_row *step)
{
    if (step->is_child)
        wf_stopping_remove(run, step->session);
    run->row.has_committed |= decide->command->has_committed;
    if (decide->command->has_committed)
        TRY(wf_child_commit_note(decide, run, token, step));
    if (decide->command->has_committed || decide->command->is_irrevocable)
        TRY(wf_lost_commit_report(decide, run, token, step));
    if (decide->command->leaves_work)
        wf_work_lasts(run);
    TRY(report_of(decide)->outcome == REPORT_COMPLETED ? report_completed(decide, run, token, step)
                                                       : report_failed(decide, run, token, step));
    return wf_advance(decide, run);
}

/* The work is done, and would return as much again: the step fails for good, and its worker hears
 * why. Nobody reads what an undo returns, so that counts without it. */
static enum pawl_error report_too_large(struct decide *decide, struct run *run, struct token *token,
                                        struct step_row *step)
{
    const struct command *asked = decide->command;
    struct decision *decision = decide->decision;
    struct command instead = *asked;
    instead.report.output = bytes_of(NULL, 0);
    if (step->is_undo) {
        decision->answer = value_empty_map;
        decision->diag = (struct pawl_diag){.text = ""};
    } else {
        decision->rejection = PAWL_E_QUOTA_PAYLOAD;
        instead.report.outcome = REPORT_FAILED;
        instead.report.fault =
            (struct msg_fault){.type = problem_of(PROBLEM_QUOTA).type,
                               .status = (uint32_t)pawl_error_http(PAWL_E_QUOTA_PAYLOAD),
                               .detail = wf_text(decide, "%s", decision->diag.text),
                               .is_final = true};
    }
    decide->command = &instead;
    const enum pawl_error error = wf_report_take(decide, run, token, step);
    decide->command = asked;
    return error;
}

/* Returns whether a function may start another step in place of one that is being detached. A
 * replay must start steps when the original did, which may have been under an older rule. */
static bool frees_slot(const struct run *run)
{
    if (run->reliving != NULL)
        return run->reliving->event->frees_slot;
    return run_has_rules_2(&run->row);
}

enum pawl_error wf_step_detach(struct decide *decide, struct run *run, struct token *token,
                               struct step_row *step)
{
    struct journal_event event = {.kind = EV_STEP_DETACHED,
                                  .frees_slot = frees_slot(run),
                                  .task = step->pointer,
                                  .original_task = step->name.pointer,
                                  .items = step->items,
                                  .type = step->type,
                                  .step = token->row.step,
                                  .attempt = step->attempt,
                                  .fence = step->fence,
                                  .session = step->session};
    event.warning = warning_of(decide);
    TRY(wf_step_withdraw(decide, run, token, step));
    wf_step_become(step, STEP_DETACHED);
    TRY(wf_journal(decide, run, &event));
    TRY(WF_MUTANT(DETACHED_OFFERED) ? wf_step_offer(decide, run, token, step)
                                    : wf_step_put(decide, run, token, step));
    if (event.frees_slot)
        operation_find(run_code(&run->row), token->frames[1].round)->frees_slot = true;
    return event.frees_slot || branch_is_in_drain(&token->row) ? wf_advance(decide, run) : PAWL_OK;
}

const char *wf_detach_obstacle(const struct run *run, const struct step_row *step)
{
    if (step->is_human)
        return "only a candidate can complete a human task, and not by its key";
    if (step->is_child)
        return "a child workflow cannot be detached or finished by its key";
    if (step->is_undo)
        return "a compensation cannot be detached or finished by its key";
    if (run->definition->tasks[step->task]->is_part)
        return run->definition->is_code
                   ? "a turn step cannot be detached or finished by its key"
                   : "the step of a subscription cannot be detached or finished by its key";
    return NULL;
}

/* A step that cannot be detached fails, because its worker will report nothing else. Its outcome
 * is unknown: the worker has started the work. */
static enum pawl_error report_detached(struct decide *decide, struct run *run, struct token *token,
                                       struct step_row *step)
{
    const struct command *asked = decide->command;
    const char *obstacle = wf_detach_obstacle(run, step);
    if (obstacle == NULL)
        return wf_step_detach(decide, run, token, step);
    struct command instead = *asked;
    instead.report.outcome = REPORT_FAILED;
    instead.report.fault = (struct msg_fault){.type = problem_of(PROBLEM_OUTCOME_UNKNOWN).type,
                                              .detail = bytes_string(obstacle),
                                              .is_final = true};
    decide->command = &instead;
    const enum pawl_error error = wf_report_take(decide, run, token, step);
    decide->command = asked;
    return error;
}

/* Another turn step would get the same inputs, and the same answer. */
static enum pawl_error turn_step_fail(struct decide *decide, struct run *run, struct token *token,
                                      struct step_row *step, struct bytes why)
{
    const struct command *asked = decide->command;
    struct command instead = *asked;
    instead.report.outcome = REPORT_FAILED;
    instead.report.fault = (struct msg_fault){.type = problem_of(PROBLEM_CONFIGURATION).type,
                                              .title = BYTES_LITERAL(REPORT_INVALID_TURN),
                                              .detail = why,
                                              .is_final = true};

    decide->command = &instead;
    const enum pawl_error error = wf_report_take(decide, run, token, step);
    decide->command = asked;
    return error;
}

/* Returns why the completion of a step of a function cannot count, or nothing. */
static struct bytes turn_obstacle(const struct decide *decide, const struct run *run,
                                  const struct step_row *step)
{
    const struct code_row *code = run_code(&run->row);
    if (!step_is_turn(&run->row, step))
        return bytes_of(NULL, 0);
    if (report_of(decide)->turn.size == 0 && code->offered_count == code->turn_count)
        return BYTES_LITERAL("the worker has completed a turn step without a turn; if the cluster "
                             "was restored, restart the worker before you retry");
    return decide->turn_error;
}

/* After a change of runtime, the step goes to a worker that may have the runtime of the last turn.
 * The failure counts only if there is none. Each failure rules out one worker, for all runs. */
static enum pawl_error failure_redirect(struct decide *decide, struct run *run, struct token *token,
                                        struct step_row *step, bool *is_redirected_out)
{
    const struct dispatch *dispatch = decide->context->dispatch;
    struct dispatch_draft *draft = &decide->decision->draft;
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    struct runtime_change change;
    *is_redirected_out = false;
    TRY(runtime_change_find(decide, run, step, &change));
    if (!runtime_has_changed(&change) || !states_no_effect(decide))
        return PAWL_OK;

    const bool was_unknown = dispatch_runtime_note(dispatch, step->session, change.failed, draft);
    *is_redirected_out =
        dispatch_runtime_find(dispatch, step_type_name(run->row.namespace_name, step->type, room),
                              change.recorded, draft, &run_code(&run->row)->worker);
    if (!*is_redirected_out)
        return PAWL_OK;

    TRY(wf_step_withdraw(decide, run, token, step));
    if (was_unknown)
        return wf_step_returned(decide, run, token, step, false);

    /* The step may have come to this worker only because the right one is busy. */
    fault_take(decide, &report_of(decide)->fault);
    return wf_step_declined(decide, run, token, step, BYTES_LITERAL(DETAIL_OTHER_RUNTIME));
}

static enum pawl_error report_admit(struct decide *decide, struct run *run, struct token *token,
                                    struct step_row *step)
{
    const struct msg_report *report = report_of(decide);
    if (run->row.code.count > 0 && report->outcome == REPORT_COMPLETED) {
        const struct bytes obstacle = turn_obstacle(decide, run, step);
        if (obstacle.size > 0)
            return turn_step_fail(decide, run, token, step, obstacle);
        if (!decide->is_turn_rejected)
            run->turn = report->turn;
    }

    if (report->outcome == REPORT_COMPLETED && !step->is_child) {
        const enum pawl_error error =
            wf_quota_payload(decide, run->row.namespace_name, "the result", report->output);
        if (error == PAWL_E_QUOTA_PAYLOAD || error == PAWL_E_VERSION)
            return report_too_large(decide, run, token, step);
        TRY(error);
    } else if (report->outcome == REPORT_DETACHED) {
        return report_detached(decide, run, token, step);
    } else if (report->outcome == REPORT_FAILED) {
        bool is_redirected;
        TRY(failure_redirect(decide, run, token, step, &is_redirected));
        if (is_redirected)
            return PAWL_OK;
    }
    return wf_report_take(decide, run, token, step);
}

static enum pawl_error report_check(struct decide *decide)
{
    const struct msg_report *report = report_of(decide);
    struct pawl_diag *diag = &decide->decision->diag;
    if (report->outcome < REPORT_COMPLETED || report->outcome > REPORT_DETACHED)
        return diag_fail(diag, PAWL_E_INVALID, "a report must say what became of the step");
    if (report->output.size > VALUE_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "an output can have at most %zu bytes",
                         VALUE_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error report_as(struct decide *decide, uint8_t outcome)
{
    const struct command *asked = decide->command;
    struct command instead = *asked;
    instead.report.outcome = outcome;
    decide->command = &instead;
    const enum pawl_error error = wf_report(decide);
    decide->command = asked;
    return error;
}

enum pawl_error wf_report(struct decide *decide)
{
    const struct msg_report *report = report_of(decide);
    struct run run;
    struct step_row step;
    bool is_repeated;
    TRY(report_check(decide));
    TRY(wf_run_load_header(decide, report->run, &run));
    TRY(wf_permit(decide, run.row.namespace_name));
    TRY(wf_members_permit(decide, run.row.namespace_name, run.id, report->output));
    TRY(wf_members_permit(decide, run.row.namespace_name, run.id, report->turn));
    TRY(wf_page_in_step(decide, &run, report->step));
    enum pawl_error error = wf_step_get(decide, &run, report->step, &step);
    if (error == PAWL_E_NOT_FOUND)
        return report_stale(decide, &run, NULL);
    TRY(error);
    /* The worker of a step with a callback URL only hands that URL over. Its result is ignored. */
    if (step.has_callback && report->outcome == REPORT_COMPLETED && !WF_MUTANT(CALLBACK_BY_WORKER))
        return report_as(decide, REPORT_DETACHED);
    /* Nothing reads the result of a compensation, so one that was accepted has completed. */
    if (step.is_undo && report->outcome == REPORT_FAILED && wf_fault_has_effect(&report->fault))
        return report_as(decide, REPORT_COMPLETED);
    TRY(repeated_find(decide, &run, &step, &is_repeated));
    if (is_repeated && !WF_MUTANT(REQUEST_FORGOTTEN)) {
        decide->decision->answer = value_empty_map;
        return PAWL_OK;
    }
    struct token *token = wf_step_token(&run, report->step);
    if (token == NULL || !is_current(decide, &step))
        return report_stale(decide, &run, &step);
    TRY(wf_run_define(decide, &run));
    decide->decision->answer = value_empty_map;
    if (run.row.code.count > 0)
        TRY(wf_stop_confirm(decide, &run, &step, &(bool){false}));
    if (is_returned(report)) {
        TRY(wf_step_withdraw(decide, &run, token, &step));
        TRY(wf_step_returned(decide, &run, token, &step, report->outcome == REPORT_HANDED_OVER));
        return wf_run_finish(decide, &run);
    }
    TRY(report_admit(decide, &run, token, &step));
    return wf_run_finish(decide, &run);
}
