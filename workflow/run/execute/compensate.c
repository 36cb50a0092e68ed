/* Compensation: undoing, in reverse order of completion and one at a time, what steps have done.
 *
 * 1. How to undo a step is captured, arguments and all, when the step completes (or when its
 * outcome stays unknown), so that nothing that happens later can change it.
 * 2. A step that is done again under the same idempotency key replaces its earlier capture: it is
 * the same work.
 * 3. An undo is a step of its own, with its own retries. When they run out the run is paused with
 * an incident.
 */
#include "workflow/run/execute/compensate.h"

#include "proto/reasons/details.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/run/arguments/argument_check.h"
#include "workflow/run/commits/kept_operations.h"
#include "workflow/run/commits/narrow_commit.h"
#include "workflow/run/commits/passed_commit.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/forks/forks.h"
#include "workflow/run/recovery/capture.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/fault_summary.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/recovery/retry.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/item.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/run/warnings/answers.h"
#include "workflow/run/warnings/watch.h"

/* A replay learns only afterwards that a resumed step got a new child. Returns whether the record
 * shows that, and also the compensation of the child that the step still names. */
static bool was_replaced(const struct run *run, const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    bool has_successor = false, is_compensated = false;
    for (size_t i = 0; i < list->count; i++) {
        if (events[i].kind != EV_STEP_HANDED_OUT)
            continue;
        const bool is_same_child = id128_equal(events[i].session, step->session);
        has_successor |= events[i].step == token->row.step && !is_same_child;
        is_compensated |= events[i].step != token->row.step && is_same_child;
    }
    return step->is_child && has_successor && is_compensated;
}

static bool is_repeating(const struct run *run, const struct token *token,
                         const struct pending_undo *pending)
{
    const struct step_row *step = &token->row.awaited;
    if (!step_is_awaited(step) || step->is_undo || step->task != pending->task ||
        (run->reliving != NULL && was_replaced(run, token)))
        return false;
    return step->is_child ? wf_undo_of_child(run, step->session) == pending->number
                          : bytes_equal(step->visit, pending->visit);
}

/* Its task has not been left yet, and counts as running. */
static bool awaits_arguments(const struct run *run, const struct token *token,
                             const struct pending_undo *pending)
{
    return token_row_lacks_arguments(&token->row) && wf_undo_of_call(run, token) == pending->number;
}

/* The function that has stored it can still complete, and would then replace it. */
static bool is_in_function(const struct run *run, const struct token *token,
                           const struct pending_undo *pending)
{
    for (uint32_t i = 1; i + (branch_parked_move(&token->row) != MOVE_ENTER) < token->frame_count;
         i++)
        if (token->frames[i].task == pending->task)
            return wf_undo_of_call(run, &(struct token){.frames = token->frames,
                                                        .frame_count = i + 1}) == pending->number;
    return false;
}

/* The run drains for `then: end`, so no token continues. After a failure, a retry would. */
static bool is_completing(const struct run *run)
{
    const struct token *token = run->tokens;
    while (token != NULL && branch_led_scope(&token->row) != 1)
        token = token->next;
    return token != NULL && branch_sequel(&token->row) != SEQUEL_ERROR;
}

static bool is_running(const struct run *run, const struct token *token,
                       const struct pending_undo *pending)
{
    return !(branch_drain_scope(&token->row) == 1 && is_completing(run)) &&
           (is_repeating(run, token, pending) || is_in_function(run, token, pending) ||
            awaits_arguments(run, token, pending));
}

/* An operator has just given the step its result, so its compensation is about to be replaced. */
static bool has_new_result(const struct token *token, const struct pending_undo *pending)
{
    return token->move.kind == MOVE_RESUME && token->ended_task == pending->task &&
           bytes_equal(token->ended_visit, pending->visit);
}

/* Another token undoes it already, or is running its step again with the same key or child. */
static bool is_begun(const struct run *run, const struct pending_undo *pending)
{
    const struct token *token = run->tokens;
    while (token != NULL && token->row.undoing.undo != pending->number &&
           !is_running(run, token, pending) && !has_new_result(token, pending))
        token = token->next;
    return token != NULL;
}

/* A function can start a step while one of its lanes compensates. Until the function has the step's
 * outcome, a retry can repeat the step under the same key, so that lane leaves it alone. */
static bool can_be_retried(const struct run *run, const struct token *token,
                           const struct pending_undo *pending)
{
    if (!run->definition->is_code || wf_item_depth(run, token) == 0)
        return false;

    const struct list *list = &run_code(&run->row)->operations;
    const struct code_operation *operations = list->elements;
    for (size_t i = 0; i < list->count; i++) {
        if (operations[i].state != OPERATION_OPEN && operations[i].state != OPERATION_FAILED)
            continue;

        struct task_frame frames[] = {token->frames[0], {.round = operations[i].id}};
        struct item_buffer buffer;
        if (bytes_equal(pending->item, wf_item_path(&(struct token){.frames = frames}, 1, &buffer)))
            return true;
    }
    return false;
}

/* The undo that comes next; NULL: none is left. Those that need an operator come last,
 * except for a pending commit. */
static const struct pending_undo *undo_choose(const struct run *run, const struct token *token)
{
    const struct pending_undo *commit = wf_commit_blocking(run, token);
    if (commit != NULL)
        return commit;

    const struct pending_undo *unknown = NULL;
    for (size_t i = 0; i < run->undo_count; i++) {
        const struct pending_undo *each =
            &run->undos[WF_MUTANT(UNDO_FORWARD) ? i : run->undo_count - 1 - i];
        if ((each->is_unknown && unknown != NULL) ||
            !wf_undo_is_inside(run, token, &token->row.undoing, each) || is_begun(run, each) ||
            can_be_retried(run, token, each))
            continue;
        if (!each->is_unknown)
            return each;
        unknown = each;
    }
    return unknown;
}

/* Like undo_choose, but first merges the pages that may have an entry which comes earlier. */
static enum pawl_error undo_find(struct decide *decide, struct run *run, const struct token *token,
                                 const struct pending_undo **pending_out)
{
    TRY(wf_commits_merge(decide, run));
    for (size_t count = SIZE_MAX; count != run->undo_count;) {
        const struct pending_undo *chosen = *pending_out = undo_choose(run, token);
        struct undoing rest = token->row.undoing;
        if (run->row.undo_pages.count == 0 || WF_MUTANT(UNDO_PAGE_EARLY) ||
            (chosen != NULL && chosen == wf_commit_blocking(run, token)))
            return PAWL_OK;

        if (chosen != NULL && !chosen->is_unknown)
            rest.mark = chosen->number;
        count = run->undo_count;
        TRY(wf_undos_merge_scope(decide, run, token, &rest, true));
    }
    return PAWL_OK;
}

static enum pawl_error arguments_give(struct decide *decide, struct run *run,
                                      const struct undo_row *undo, struct step_row *step)
{
    step_forget_argument_check(step);
    for (size_t i = run->undo_count; step_is_connector(step->type) && i-- > 0;) {
        const struct task *task = run->definition->tasks[run->undos[i].task];
        if (task->compensation == NULL || !bytes_equal(task->pointer, undo->pointer))
            continue;
        const struct computed_arguments computed = {task, task->compensation->with, undo->arguments,
                                                    undo->flaws};
        TRY(wf_arguments_check(decide, run, computed, step));
        break;
    }
    return wf_step_give(decide, run, undo->arguments, step);
}

/* Only the first attempt is watched, because the later ones have the same arguments. */
static enum pawl_error arguments_watch(struct decide *decide, struct run *run,
                                       const struct token *token, const struct undo_row *undo,
                                       struct step_row *step)
{
    const struct doubt_watch outer = decide->watch;
    TRY(wf_doubts_raise_kept(decide, run, token, undo->doubts));

    decide->watch = (struct doubt_watch){.token = token};
    const enum pawl_error error = arguments_give(decide, run, undo, step);
    decide->watch = outer;
    return error;
}

static enum pawl_error undo_schedule(struct decide *decide, struct run *run, struct token *token,
                                     const struct pending_undo *pending)
{
    struct undo_row undo;
    TRY(wf_undo_get(decide, run, pending->number, &undo));
    token->row.undoing.undo = pending->number;
    if (pending->is_unknown) {
        if (!pending->is_commit) /* which reverses nothing */
            TRY(wf_undo_key_renew(decide, run, token, pending));
        return wf_capture_ask(decide, run, token, &undo);
    }
    if (undo.error.size > 0)
        return wf_capture_demand(decide, run, token, &undo);
    TRY(wf_undo_key_renew(decide, run, token, pending));
    struct step_row step = {.task = undo.task,
                            .pointer = undo.pointer,
                            .visit = undo.visit,
                            .items = undo.items,
                            .type = undo.type,
                            .is_undo = true,
                            .is_child = !id128_is_none(undo.child),
                            .session = undo.child,
                            .outcome = pending->is_in_doubt ? OUTCOME_UNKNOWN : OUTCOME_UNRECORDED,
                            .attempt = 1,
                            .name = undo.name};
    enum pawl_error error =
        wf_reversal_check(decide, run, token, &run->undos[pending - run->undos], &undo);
    if (error == PAWL_OK)
        error = wf_forked_work_check(decide, run, token, pending, &undo);
    if (error == PAWL_OK)
        error = arguments_watch(decide, run, token, &undo, &step);
    if (error != PAWL_OK)
        return error == PAWL_E_DOUBT ? wf_capture_doubt(decide, run, token, &undo) : error;

    wf_answers_forget(token);
    run->undos[pending - run->undos].was_started = true;
    token->row.undoing.retries = 0;
    token->row.undoing.began_us = decide->context->now_us;
    token->row.step = ++run->row.step_last;
    wf_token_wait(token, BRANCH_CALLING);
    struct journal_event event = {.kind = EV_STEP_SCHEDULED,
                                  .task = undo.pointer,
                                  .original_task = undo.name.pointer,
                                  .items = undo.items,
                                  .type = undo.type,
                                  .step = token->row.step,
                                  .attempt = 1,
                                  .detail = BYTES_LITERAL(DETAIL_COMPENSATION)};
    if (run->definition->tasks[pending->task]->records_arguments)
        TRY(wf_step_record(decide, run, &step, &event));
    TRY(wf_journal(decide, run, &event));
    return wf_step_offer(decide, run, token, &step);
}

static enum pawl_error compensate_end(struct decide *decide, struct run *run, struct token *token)
{
    struct undoing undoing = token->row.undoing;
    token->row.undoing = (struct undoing){.is_on = false};
    const struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    TRY(wf_journal_task(decide, run, token, EV_COMPENSATION_COMPLETED, task,
                        wf_text(decide, "%u " DETAIL_COUNT_COMPENSATED, undoing.count)));
    if (undoing.is_for_fault)
        return wf_run_close(decide, run, RUN_FAULTED, run->row.result);
    if (undoing.keeps_result && run_is_irrevocable(&run->row))
        return wf_run_close(decide, run, RUN_COMPLETED, run->row.result);
    if (undoing.is_for_cancel)
        return wf_run_close(decide, run, RUN_CANCELLED, 0);
    if (frame->phase == PHASE_TOLERATED || undoing.is_overdue)
        wf_token_resume(token, 0);
    else
        wf_token_leave(token, frame->input, task->flow);
    return PAWL_OK;
}

/* A `pawl.compensate` that has just learnt of a commit stops as if it had not started. A drain
 * cannot wait for that, and ends the branch anyway. */
static enum pawl_error commit_meet(struct decide *decide, struct run *run, struct token *token,
                                   bool *is_stopped_out)
{
    const struct undoing *undoing = &token->row.undoing;
    const struct task_frame *frame = wf_token_top(token);
    const bool is_task = !undoing->is_for_cancel && !undoing->is_for_fault &&
                         !undoing->is_overdue && frame->phase != PHASE_TOLERATED;
    if (!is_task)
        return PAWL_OK;
    if (branch_is_in_drain(&token->row))
        return wf_passed_commit_list(decide, run, token);

    const enum pawl_error error = wf_passed_commit_check(decide, run, token);
    if (error != PAWL_E_DOUBT)
        return error;

    *is_stopped_out = true;
    token->row.undoing = (struct undoing){.is_on = false};
    token->row.step = 0;
    wf_token_enter(token, frame->task, frame->raw_input != 0 ? frame->raw_input : frame->input);
    return wf_halt_with_doubt(decide, run, token, DOUBTED_MOVE);
}

/* `has_committed`: the compensation before this one has found its child committed. */
static enum pawl_error undo_continue(struct decide *decide, struct run *run, struct token *token,
                                     bool has_committed)
{
    const uint32_t commit_count = run->row.commit_count;
    bool is_stopped = false;
    TRY(wf_commits_confirm(decide, run));
    if (has_committed || run->row.commit_count > commit_count)
        TRY(commit_meet(decide, run, token, &is_stopped));
    if (is_stopped)
        return PAWL_OK;

    const bool is_too_late = token->row.undoing.keeps_result && run_is_irrevocable(&run->row);
    const bool is_taken_over = run->row.is_cancelling; /* by the compensation of that cancel */
    const struct pending_undo *pending = NULL;
    if (!is_too_late && !is_taken_over)
        TRY(undo_find(decide, run, token, &pending));
    if (pending == NULL ||
        (WF_MUTANT(UNDO_PAGE_LOST) && run->row.undo_pages.count > 0 && run->undo_count == 1))
        return compensate_end(decide, run, token);
    return undo_schedule(decide, run, token, pending);
}

static enum pawl_error undo_next(struct decide *decide, struct run *run, struct token *token)
{
    return undo_continue(decide, run, token, false);
}

static bool is_in_use(const struct run *run, const struct pending_undo *pending)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->row.undoing.undo == pending->number || awaits_arguments(run, token, pending) ||
            (token->row.undoing.is_on &&
             wf_undo_is_inside(run, token, &token->row.undoing, pending)))
            return true;
    return false;
}

enum pawl_error wf_undos_commit(struct decide *decide, struct run *run, struct token *token,
                                const struct task *task)
{
    const struct undoing scope = {
        .has_scope = task->has_scope, .scope = task->scope, .mark = wf_scope_mark(token, task)};
    struct discards discards = {};
    TRY(wf_undos_merge_scope(decide, run, token, &scope, false));
    for (size_t i = run->undo_count; i-- > 0 && run->undos[i].number > scope.mark;)
        if (wf_undo_is_inside(run, token, &scope, &run->undos[i]) &&
            !is_in_use(run, &run->undos[i])) {
            TRY(wf_operation_keep(decide, run, &run->undos[i]));
            TRY(wf_discard(decide, run, run->undos[i].number, &discards));
        }
    TRY(wf_discards_finish(decide, run, &discards));
    if (discards.count > 0) {
        wf_work_lasts(run);
        run->row.has_committed = true;
    }
    return wf_journal_task(decide, run, token, EV_TASK_COMPLETED, task,
                           wf_text(decide, "%zu " DETAIL_COUNT_COMMITTED, discards.count));
}

enum pawl_error wf_commit(struct decide *decide, struct run *run, struct token *token,
                          const struct task *task)
{
    wf_token_leave(token, wf_token_top(token)->input, task->flow);
    return wf_undos_commit(decide, run, token, task);
}

enum pawl_error wf_compensate_begin(struct decide *decide, struct run *run, struct token *token,
                                    const struct task *task, enum run_status ends_as)
{
    token->row.undoing = (struct undoing){
        .is_on = true,
        .is_for_fault = ends_as == RUN_FAULTED,
        .is_for_cancel = ends_as == RUN_CANCELLED,
        .has_scope = task->has_scope,
        .scope = task->scope,
        .mark = wf_scope_mark(token, task),
        .last = run->tokens->next != NULL ? run->row.undo_last : 0,
    };
    TRY(wf_journal_task(decide, run, token, EV_COMPENSATION_STARTED, task, bytes_of(NULL, 0)));
    return undo_next(decide, run, token);
}

enum pawl_error wf_compensate_recalled(struct decide *decide, struct run *run)
{
    struct token *token = run->tokens;
    token->row.undoing = (struct undoing){.is_on = true, .is_for_cancel = true};
    TRY(wf_commits_merge(decide, run));
    for (size_t i = 0; i < run->undo_count; i++)
        token->row.undoing.keeps_result |=
            wf_undo_commits_workflow(run->definition, &run->undos[i]);
    if (!token->row.undoing.keeps_result)
        run->row.result = 0;

    TRY(wf_journal_task(decide, run, token, EV_COMPENSATION_STARTED, run->definition->tasks[0],
                        bytes_of(NULL, 0)));
    return undo_next(decide, run, token);
}

/* What the item did in earlier attempts of a `try` around the loop is pending too. */
static uint32_t item_mark(const struct token *token)
{
    for (uint32_t i = 1; i < token->frame_count; i++)
        if (token->frames[i].retries > 0)
            return token->frames[i].undo_mark;
    return wf_token_top(token)->undo_mark;
}

/* Starts a compensation for the innermost task, unless it would have nothing to do. */
static enum pawl_error scope_compensate(struct decide *decide, struct run *run, struct token *token,
                                        struct undoing scope, bool *has_started_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    scope.is_on = scope.has_scope = true;
    scope.scope = task->index;
    token->row.undoing = scope;

    const struct pending_undo *first;
    TRY(undo_find(decide, run, token, &first));
    *has_started_out = first != NULL;
    if (!*has_started_out) {
        token->row.undoing = (struct undoing){.is_on = false};
        return PAWL_OK;
    }
    TRY(wf_journal_task(decide, run, token, EV_COMPENSATION_STARTED, task, bytes_of(NULL, 0)));
    return undo_next(decide, run, token);
}

enum pawl_error wf_compensate_item(struct decide *decide, struct run *run, struct token *token)
{
    bool has_started;
    TRY(scope_compensate(decide, run, token, (struct undoing){.mark = item_mark(token)},
                         &has_started));
    if (!has_started)
        wf_token_resume(token, 0);
    return PAWL_OK;
}

enum pawl_error wf_compensate_overdue(struct decide *decide, struct run *run, struct token *token,
                                      bool *has_started_out)
{
    const struct undoing scope = {.is_overdue = true, .mark = wf_token_top(token)->undo_mark};
    return scope_compensate(decide, run, token, scope, has_started_out);
}

enum pawl_error wf_undo_completed(struct decide *decide, struct run *run, struct token *token)
{
    struct undoing *undoing = &token->row.undoing;
    const bool has_committed =
        decide->command->is_irrevocable && wf_asks_committing_child(run, token);
    struct undo_row undo;
    TRY(wf_undo_get(decide, run, undoing->undo, &undo));
    struct journal_event event = {.kind = EV_UNDO_COMPLETED,
                                  .task = undo.pointer,
                                  .original_task = undo.name.pointer,
                                  .items = undo.items,
                                  .type = undo.type};
    TRY(wf_journal(decide, run, &event));
    TRY(wf_effect_settle(decide, run, token, UNKNOWN_COMPENSATED));
    TRY(wf_undo_delete(decide, run, undoing->undo));
    undoing->undo = 0;
    TRY(wf_undo_keys_renew(decide, run, token));
    undoing->count++;
    return undo_continue(decide, run, token, has_committed);
}

enum pawl_error wf_undo_decide(struct decide *decide, struct run *run, struct token *token,
                               bool *was_unknown_out)
{
    struct pending_undo *pending = run->undos;
    *was_unknown_out = false;
    if (wf_undo_task(run, token->row.undoing.undo) == NULL)
        return PAWL_OK;
    while (pending->number != token->row.undoing.undo)
        pending++;
    *was_unknown_out = pending->is_unknown;
    pending->is_unknown = false;
    return *was_unknown_out ? wf_effect_settle(decide, run, token, UNKNOWN_DECIDED) : PAWL_OK;
}

enum pawl_error wf_undo_skip(struct decide *decide, struct run *run, struct token *token)
{
    bool was_unknown;
    TRY(wf_reversal_skip(decide, run, token));
    TRY(wf_undo_decide(decide, run, token, &was_unknown));
    if (!was_unknown)
        wf_work_lasts(run);
    TRY(wf_undo_delete(decide, run, token->row.undoing.undo));
    token->row.undoing.undo = 0;
    token->row.step = 0; /* or the next compensation could be retried as this one, under its key */
    TRY(wf_undo_keys_renew(decide, run, token));
    return undo_next(decide, run, token);
}

/* The default: exponential backoff and COMPENSATION_ATTEMPTS attempts. */
static enum pawl_error retry_choose(struct decide *decide, struct run *run, struct token *token,
                                    const struct undo_row *undo, struct retry_choice *choice_out)
{
    const struct undoing *undoing = &token->row.undoing;
    const struct compensation_spec *spec = wf_undo_task(run, undoing->undo)->compensation;
    *choice_out = (struct retry_choice){.is_retried = false};
    if (decide->fault.is_final)
        return PAWL_OK;
    if (spec != NULL && spec->retry != NULL) {
        TRY(wf_fault_pack(decide, undo->pointer));
        struct place place = {.token = token,
                              .frame = wf_token_top(token),
                              .dot = undo->arguments,
                              .error = decide->fault.value};
        return wf_retry_choose(decide, run, &place, spec->retry, undoing->retries,
                               undoing->began_us, choice_out);
    }
    *choice_out = wf_retry_default(decide, undoing->retries);
    return PAWL_OK;
}

static enum pawl_error undo_exhausted(struct decide *decide, struct run *run, struct token *token,
                                      const struct undo_row *undo)
{
    struct bytes summary;
    TRY(wf_fault_summary(decide, &summary));

    const struct bytes parts[] = {BYTES_LITERAL("'"), undo->type,
                                  BYTES_LITERAL("' failed for the last time: "), summary};
    struct bytes detail;
    TRY(wf_text_join(decide, parts, sizeof parts / sizeof parts[0], &detail));
    return wf_run_pause(decide, run, token, "compensation-exhausted", undo->pointer, detail);
}

enum pawl_error wf_undo_failed(struct decide *decide, struct run *run, struct token *token)
{
    struct undo_row undo;
    struct retry_choice choice;
    TRY(wf_undo_get(decide, run, token->row.undoing.undo, &undo));
    struct journal_event event = {.kind = EV_UNDO_FAILED,
                                  .task = undo.pointer,
                                  .original_task = undo.name.pointer,
                                  .items = undo.items,
                                  .type = undo.type,
                                  .detail = decide->fault.problem.detail};
    TRY(wf_journal(decide, run, &event));
    token->row.step = decide->fault.step != 0 ? decide->fault.step : token->row.step;

    /* A cancel that has waited for this attempt takes over in this decision (drain.c). An incident
     * would call an operator for nothing, and the history would show the run as paused. */
    if (run->row.is_cancelling && branch_is_in_drain(&token->row))
        return wf_token_wait_until(decide, run, token, TIMER_RETRY, decide->context->now_us);

    enum pawl_error error = retry_choose(decide, run, token, &undo, &choice);
    if (error == PAWL_E_EXPRESSION && decide->fault.large != NULL)
        return wf_pause_with_doubt(decide, run, token, decide->fault.large, undo.type,
                                   undo.pointer);
    if (error == PAWL_E_EXPRESSION) /* the policy itself cannot be evaluated */
        return undo_exhausted(decide, run, token, &undo);
    TRY(error);
    if (!choice.is_retried)
        return undo_exhausted(decide, run, token, &undo);
    choice.delay_us = wf_retry_delay_us(decide, token, choice.delay_us);
    token->row.undoing.retries++;
    TRY(wf_token_wait_until(decide, run, token, TIMER_RETRY,
                            decide->context->now_us + choice.delay_us));
    struct journal_event retry = {.kind = EV_RETRY_SCHEDULED,
                                  .task = undo.pointer,
                                  .original_task = undo.name.pointer,
                                  .items = undo.items,
                                  .type = undo.type,
                                  .step = token->row.step,
                                  .attempt = token->row.undoing.retries + 1,
                                  .due_us = token->row.due_us};
    return wf_journal(decide, run, &retry);
}

enum pawl_error wf_undo_again(struct decide *decide, struct run *run, struct token *token)
{
    struct undo_row undo;
    struct step_row step;
    for (size_t i = 0; i < run->undo_count && token->row.step == 0; i++) {
        if (run->undos[i].number != token->row.undoing.undo)
            continue;
        if (!run->undos[i].is_commit) /* it had no arguments */
            return undo_schedule(decide, run, token, &run->undos[i]);

        token->row.undoing.undo = 0; /* so that the confirmed commit can discard itself */
        return undo_next(decide, run, token);
    }
    TRY(wf_undo_get(decide, run, token->row.undoing.undo, &undo));
    TRY(wf_step_get(decide, run, token->row.step, &step));
    TRY(wf_attempt_keep(decide, run, token->row.step, &step));
    step.pointer = undo.pointer;
    step.type = undo.type;
    step.name = undo.name;
    step.items = undo.items;
    TRY(arguments_give(decide, run, &undo, &step));
    step.attempt++;
    step.losses = 0;
    wf_token_wait(token, BRANCH_CALLING);
    return wf_step_offer(decide, run, token, &step);
}
