/* Faults: from the task that failed outwards to the try that catches them, or to the end of the
 * run.
 *
 * 1. A task's own catch does not catch what the task itself raises in its input, output or timeout.
 * 2. A try that catches first retries, while its policy allows it; then runs catch.do; then goes
 * on. Without catch.do the fault goes on outwards once it is not retried. Only a catch that has
 * neither a policy nor a `do` passes over what it catches.
 * 3. A condition of a catch that fails is a new fault, which the same try does not catch.
 * 4. A fault that waits for a drain or an operator stays with its token (recovery/handler.h).
 */
#include "workflow/run/execute/raise.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/details.h"
#include "workflow/run/commits/unfinished.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/abandoned.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/recovery/handled.h"
#include "workflow/run/recovery/handler.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/held_start.h"

/* An exit is an error that a definition raises to leave a `try` that names its type. */
static bool is_exit(const struct decide *decide, const struct run *run, const struct token *token)
{
    const struct bytes type = decide->fault.problem.type;
    if (!bytes_have_prefix(type, BYTES_LITERAL("https://pawl.dev/exits/")))
        return false;

    for (uint32_t i = 0; i < token->frame_count; i++) {
        const struct catch_spec *spec = wf_run_task(run, &token->frames[i])->catch_spec;
        if (spec != NULL && token->frames[i].phase != PHASE_CATCH &&
            bytes_equal(spec->filter.type, type))
            return true;
    }
    return false;
}

/* Told once, where it happened. */
static enum pawl_error fault_note_at(struct decide *decide, struct run *run,
                                     const struct token *token, const struct task_frame *frame)
{
    const struct task *task = wf_run_task(run, frame);
    TRY(wf_fault_pack(decide, task->pointer));
    struct journal_event event = {
        .kind = EV_TASK_FAULTED, .task = task->pointer, .value = decide->fault.value};
    if (is_exit(decide, run, token))
        event.detail = BYTES_LITERAL(DETAIL_EXIT);
    /* An error of `collect` belongs to an item; the timeout or the output of a loop does not. */
    const uint32_t count = (uint32_t)(frame - token->frames) + (token->move.kind == MOVE_RESUME);
    const struct token around = {.frames = token->frames, .frame_count = count};
    return wf_journal_at(decide, run, &around, &event);
}

static enum pawl_error fault_note(struct decide *decide, struct run *run, struct token *token)
{
    return fault_note_at(decide, run, token, wf_token_top(token));
}

/* A job that may fail has no operator who could cancel it. An error that an operator has given up
 * on still leaves the choice to that operator. */
static bool job_compensates(const struct decide *decide, const struct run *run)
{
    if (!run->definition->may_fail || run_code(&run->row) == NULL ||
        run_code(&run->row)->ending != ENDING_FAIL)
        return false;
    return decide->context->level >= LEVEL_JOBS_REFUND &&
           wf_undo_rule_applies(run, run->definition->tasks[0], EV_COMPENSATION_STARTED);
}

static enum pawl_error uncaught(struct decide *decide, struct run *run, struct token *token)
{
    uint32_t result;
    struct task_frame *root = wf_token_top(token);
    TRY(wf_value_receive(decide, run, decide->fault.value, &result));
    TRY(wf_unfinished_fail(decide, run));
    if (run->undo_count == 0 ||
        !(run->definition->compensates_on_fault || job_compensates(decide, run)))
        return wf_run_close(decide, run, RUN_FAULTED, result);
    if (run->row.code.count > 0)
        code_row_clear(run_code(&run->row));
    TRY(wf_timer_clear(decide, run, &root->timeout_us, &root->timeout_timer));
    run->failed = (struct list){NULL, 0}; /* what it has done will be undone */
    run->row.result = result;
    return wf_compensate_begin(decide, run, token, run->definition->tasks[0], RUN_FAULTED);
}

/* Whether the failure of the frame at `depth` ends a whole item while it compensates. No policy
 * retries that, so a `catch` or an operator sees the partly compensated item. */
static bool ends_item_compensation(const struct run *run, const struct token *token, uint32_t depth)
{
    const uint32_t loop = token->row.undoing.is_on ? wf_item_depth(run, token) : 0;
    return loop != 0 && loop >= depth;
}

/* The innermost task has failed, and whoever else is inside ends with it. */
static enum pawl_error others_fail(struct decide *decide, struct run *run, struct token *token)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        const struct step_row *step = &other->row.awaited;
        if (other == token || wf_frames_shared(token, other) < token->frame_count)
            continue;
        decide->fault.is_final |= ends_item_compensation(run, other, token->frame_count - 1);
        if (!wf_revoked_is_unrepeatable(decide, step))
            continue;
        decide->fault.is_final = true;
        decide->fault.step = other->row.step;
    }
    TRY(wf_abandoned_note_others(decide, run, token, token->frame_count - 1));
    const struct fault fault = decide->fault;
    const enum pawl_error error = wf_others_end(decide, run, token, token->frame_count - 1);
    if (error != PAWL_E_EXPRESSION)
        return error;
    TRY(wf_fault_replace(decide, &fault));
    return fault_note(decide, run, token);
}

/* Offer the fault to the innermost task: something inside it has failed. */
static enum pawl_error fault_offer(struct decide *decide, struct run *run, struct token *token,
                                   bool *is_caught_out)
{
    const struct task_kind *kind = wf_run_task(run, wf_token_top(token))->kind;
    const struct fault offered = decide->fault;
    *is_caught_out = false;
    if (kind->catch == NULL || (offered.is_doubt && kind->would_catch != NULL))
        return PAWL_OK;
    const enum pawl_error error = kind->catch(decide, run, token, is_caught_out);
    if (error != PAWL_E_EXPRESSION)
        return error;
    TRY(wf_fault_replace(decide, &offered)); /* it cannot say whether it takes the fault */
    return fault_note(decide, run, token);
}

/* If only the result of an inner task has failed, and no work of the innermost task was to follow,
 * then only the result of the innermost task has failed too. */
static enum pawl_error completion_follow(struct decide *decide, struct run *run,
                                         const struct token *token)
{
    const struct task *inner = run->definition->tasks[decide->fault.completed_task];
    const struct task *owner = wf_run_task(run, wf_token_top(token));
    bool is_last = inner->index != 0 && inner->flow.kind != FLOW_TASK &&
                   (inner->flow.kind != FLOW_CONTINUE || inner->next == 0) &&
                   (owner->extension == NULL || owner->extension->inner == inner);
    if (is_last && owner->kind->is_finishing != NULL)
        TRY(owner->kind->is_finishing(decide, run, token, &is_last));
    decide->fault.completed_task = is_last ? owner->index : 0;
    return PAWL_OK;
}

/* Offer the fault to the tries around the innermost frame; is_inside: to that frame first.
 * `failed_step` is from wf_handled_cause. */
static enum pawl_error fault_unwind(struct decide *decide, struct run *run, struct token *token,
                                    bool is_inside, uint32_t failed_step)
{
    bool is_caught = false;
    TRY(others_fail(decide, run, token));
    if (is_inside)
        TRY(fault_offer(decide, run, token, &is_caught));
    while (!is_caught && token->frame_count > 1) {
        TRY(wf_function_fail(decide, run, token));
        TRY(wf_frame_pop(decide, run, token));
        TRY(completion_follow(decide, run, token));
        const bool is_batch = wf_run_task(run, wf_token_top(token))->is_batch;
        if (!is_batch)
            TRY(others_fail(decide, run, token));
        TRY(fault_offer(decide, run, token, &is_caught));
        if (is_batch && !is_caught) /* a tolerated error leaves the other items running */
            TRY(others_fail(decide, run, token));
    }
    if (!is_caught)
        return uncaught(decide, run, token);
    TRY(wf_abandoned_list(decide, run, token));
    TRY(wf_caught_fault(decide, run, token, failed_step));
    return wf_handled_catch(decide, run, token, failed_step);
}

/* Stores the compensations of the functions that have done their work, as unwinding would. */
static enum pawl_error functions_complete(struct decide *decide, struct run *run,
                                          struct token *token, uint32_t scope)
{
    const uint32_t frame_count = token->frame_count;
    enum pawl_error error = PAWL_OK;
    while (error == PAWL_OK && decide->fault.completed_task != 0 && --token->frame_count > scope) {
        bool is_caught;
        error = completion_follow(decide, run, token);
        if (error == PAWL_OK && wf_run_task(run, wf_token_top(token))->compensation != NULL)
            error = fault_offer(decide, run, token, &is_caught);
    }
    token->frame_count = frame_count;
    return error;
}

/* Keeps the fault with the token instead of unwinding. */
static enum pawl_error fault_keep(struct decide *decide, struct run *run, struct token *token,
                                  enum error_source kind, uint32_t depth,
                                  const struct fault_plan *plan)
{
    TRY(functions_complete(decide, run, token, plan->scope));
    if (plan->course == FAULT_DOUBTED)
        return wf_halt_with_doubt(decide, run, token, DOUBTED_HANDLER);
    if (plan->course == FAULT_STOPS)
        return wf_halt_with_incident(decide, run, token, plan->reason);
    const bool is_caught = plan->course == FAULT_DRAINS && plan->verdict == CATCH_HANDLES;
    const struct kept_error error = {.source = kind, .depth = depth, .is_caught = is_caught};
    TRY(wf_halt_with_fault(decide, run, token, error));
    if (plan->course != FAULT_DRAINS)
        return PAWL_OK;
    return wf_drain_start(decide, run, token, plan->scope,
                          plan->verdict == CATCH_RETRIES   ? DETAIL_DRAIN_RETRY
                          : plan->verdict == CATCH_HANDLES ? DETAIL_DRAIN_CATCH
                                                           : DETAIL_DRAIN_FAILURE);
}

/* The incident of a `try` with `onFault: pause` names the step that has failed. */
static bool has_pausing_try(const struct run *run, const struct token *token)
{
    for (uint32_t i = token->frame_count; i-- > 1;) {
        const struct task *task = wf_run_task(run, &token->frames[i]);
        if (task->catch_spec != NULL)
            return task->asks_person;
    }
    return false;
}

enum pawl_error wf_fault_raise(struct decide *decide, struct run *run, struct token *token)
{
    const uint32_t depth = token->frame_count - 1;
    struct fault_plan plan;
    const bool is_at_start = token->move.kind == MOVE_ENTER && token->move.task == 0;
    decide->fault.is_deliberate |= is_at_start;
    TRY(fault_note(decide, run, token));
    if (is_at_start && wf_start_is_unattended(decide, run))
        return wf_halt_with_incident(decide, run, token, problem_reason(&decide->fault.problem));

    TRY(wf_fault_plan(decide, run, token, ERROR_OF_TASK, depth, &plan));
    if (plan.verdict == CATCH_HANDLES && !has_pausing_try(run, token))
        TRY(wf_effect_caught(decide, run, token));
    if (plan.course != FAULT_UNWINDS)
        return fault_keep(decide, run, token, ERROR_OF_TASK, depth, &plan);
    TRY(wf_failure_note(decide, run, token));
    return fault_unwind(decide, run, token, false, decide->fault.step);
}

/* The step that the fault ends. One that may run at most once is not tried again by any policy: it
 * may have run. */
static void step_blame(const struct token *token, struct fault *fault)
{
    if (branch_place(&token->row) != BRANCH_CALLING || token->row.undoing.is_on)
        return;
    fault->step = token->row.step;
    fault->is_final = wf_step_is_unrepeatable(&token->row.awaited);
}

/* A fault that ends the tasks from frame number `depth` inwards names the newest error that they
 * have met: it is likely why they did not end by themselves. */
static enum pawl_error inner_error_recall(struct decide *decide, struct run *run,
                                          struct token *token, uint32_t depth)
{
    uint32_t number = 0;
    struct bytes value;
    struct problem problem;
    for (uint32_t i = token->frame_count; number == 0 && i-- > depth;)
        number = token->frames[i].error;
    if (number == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, number, &value));
    problem_unpack(value, &problem);
    return wf_fault_recall(decide, &problem);
}

/* The limit that has expired keeps its due time until the places of the failure are recorded. */
static enum pawl_error limit_replace(struct decide *decide, struct run *run, struct token *token,
                                     enum error_source kind, uint32_t depth, uint64_t *due_us)
{
    struct task_frame *frame = &token->frames[depth];
    uint64_t *own_us = kind == ERROR_OF_ATTEMPT ? &frame->attempt_us : &frame->timeout_us;
    const uint64_t before_us = *own_us;
    if (kind == ERROR_OF_TASK)
        return PAWL_OK;
    if (depth == 0)
        wf_deadline_keep(decide, run, token);
    TRY(wf_timer_clear(decide, run, own_us,
                       kind == ERROR_OF_ATTEMPT ? &frame->attempt_timer : &frame->timeout_timer));
    *own_us = *due_us;
    *due_us = before_us;
    wf_limit_share(run, token, depth);
    return PAWL_OK;
}

/* Ends what the token waits for, and its frames inside the one at `depth`. */
static enum pawl_error inside_end(struct decide *decide, struct run *run, struct token *token,
                                  enum error_source kind, uint32_t depth)
{
    struct fault fault = decide->fault;
    fault.is_final |= ends_item_compensation(run, token, depth);
    TRY(wf_failure_note(decide, run, token));
    if (kind != ERROR_OF_TASK)
        TRY(wf_abandoned_note_own(decide, run, token, depth));
    TRY(limit_replace(decide, run, token, kind, depth, &(uint64_t){0}));
    const enum pawl_error error = wf_token_interrupt(decide, run, token);
    if (error == PAWL_E_EXPRESSION) { /* storing the step's compensation has failed */
        TRY(wf_fault_replace(decide, &fault));
    } else {
        TRY(error);
        decide->fault = fault;
    }
    if (kind != ERROR_OF_TASK)
        TRY(wf_functions_interrupt(decide, run, token, depth));
    while (token->frame_count > depth + 1)
        TRY(wf_frame_pop(decide, run, token));
    return PAWL_OK;
}

/* Revokes the steps in the scope of a timeout for which a cancel is deferred (deferred_cancel.h).
 * Their incident then postpones the timeout, so that their branch keeps its way forward. */
static enum pawl_error undecided_revoke(struct decide *decide, struct run *run,
                                        const struct token *token, uint32_t scope,
                                        bool *has_any_out)
{
    *has_any_out = false;
    for (struct token *other = run->tokens; other != NULL; other = other->next) {
        if (!wf_is_in_scope(other, token, scope) || !wf_token_is_undecided(run, other) ||
            other->row.awaited.is_child || branch_is_in_drain(&other->row))
            continue;

        TRY(wf_step_revoke(decide, run, other));
        *has_any_out = true;
    }
    return PAWL_OK;
}

enum pawl_error wf_fault_interrupt(struct decide *decide, struct run *run, struct token *token,
                                   enum error_source kind, uint32_t depth)
{
    struct fault_plan plan;
    uint64_t due_us = 0;
    bool is_postponed = false;
    if (kind != ERROR_OF_TASK && run->row.is_cancel_deferred)
        TRY(undecided_revoke(decide, run, token, depth + 1, &is_postponed));
    if (is_postponed)
        return limit_replace(decide, run, token, kind, depth, &due_us);

    TRY(inner_error_recall(decide, run, token, depth + (kind == ERROR_OF_ATTEMPT)));
    step_blame(token, &decide->fault);
    TRY(wf_fault_plan(decide, run, token, kind, depth, &plan));
    if (plan.course == FAULT_UNWINDS) {
        const uint32_t failed_step = wf_handled_cause(decide, token);
        TRY(inside_end(decide, run, token, kind, depth));
        TRY(fault_note(decide, run, token));
        return fault_unwind(decide, run, token, kind == ERROR_OF_ATTEMPT, failed_step);
    }
    TRY(limit_replace(decide, run, token, kind, depth, &due_us));
    if (plan.course == FAULT_POSTPONED)
        return PAWL_OK;
    TRY(wf_steps_revoke(decide, run, token, depth + 1));
    TRY(limit_replace(decide, run, token, kind, depth, &due_us));
    TRY(fault_note_at(decide, run, token, &token->frames[depth]));
    return fault_keep(decide, run, token, kind, depth, &plan);
}

/* The history has the fault already. */
static enum pawl_error fault_continue(struct decide *decide, struct run *run, struct token *token,
                                      enum error_source kind, uint32_t depth)
{
    struct fault_plan plan;
    TRY(wf_fault_plan(decide, run, token, kind, depth, &plan));
    if (plan.course == FAULT_POSTPONED) {
        wf_token_thaw(token);
        return limit_replace(decide, run, token, kind, depth, &(uint64_t){0});
    }
    if (plan.course != FAULT_UNWINDS)
        return fault_keep(decide, run, token, kind, depth, &plan);
    const uint32_t failed_step = wf_handled_cause(decide, token);
    TRY(inside_end(decide, run, token, kind, depth));
    return fault_unwind(decide, run, token, kind == ERROR_OF_ATTEMPT, failed_step);
}

enum pawl_error wf_fault_resume(struct decide *decide, struct run *run, struct token *token)
{
    const struct kept_error error = branch_kept_error(&token->row);
    TRY(wf_halt_fault_get(decide, run, token));
    wf_token_unhalt(token);
    token->over = NULL;
    if (error.source != ERROR_OF_TASK)
        return fault_continue(decide, run, token, error.source, error.depth);
    if (branch_parked_move(&token->row) == MOVE_ENTER) {
        /* the task that could not start is the one that fails */
        wf_move_restore(token);
        TRY(wf_frame_push(decide, run, token, token->move.task, token->move.value));
    }
    return fault_continue(decide, run, token, ERROR_OF_TASK, token->frame_count - 1);
}

enum pawl_error wf_fault_let_go(struct decide *decide, struct run *run, struct token *token)
{
    const struct task_frame *frame = wf_token_top(token);
    const bool is_in_try = wf_token_state(token).tag == BRANCH_STOPPED; /* which has the error */
    TRY(wf_incident_resolve(decide, run, token));
    if (is_in_try) {
        struct kept_error error = {
            .source = ERROR_OF_TASK, .value = frame->error, .step = frame->retried_step};
        if (token->resolved_doubt != 0)
            error.doubted = DOUBTED_HANDLER;
        wf_token_wait(token, BRANCH_RETRYING);
        wf_token_fail(token, &error);
    }
    wf_token_give_up(token);
    return wf_fault_resume(decide, run, token);
}
