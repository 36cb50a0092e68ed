/* Advancing a run: one task after the other until something has to be waited for.
 *
 * 1. A task begins with a frame on the token's stack and ends by leaving it; frames of enclosing
 * tasks lie below.
 * 2. The loop stops only between tasks: before MOVE_ENTER, where nothing is out and everything is
 * in rows.
 * 3. A skipped task passes its raw input on and the next task follows; its `then` counts only when
 * it runs.
 */
#include "workflow/run/execute/advance.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/variable.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/output_filter.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/deadlines.h"
#include "workflow/run/execute/deferred_cancel.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/execute/raise.h"
#include "workflow/run/recovery/abandoned.h"
#include "workflow/run/recovery/capture.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/failure.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/answers.h"
#include "workflow/run/warnings/large_member.h"
#include "workflow/run/warnings/result_doubt.h"
#include "workflow/run/warnings/watch.h"

/* What begins a task costs at least this much fuel, so that a loop of empty tasks ends too. */
enum { TASK_FUEL = 200 };
/* Memory that one decision may fill before it stops between two tasks. */
#define DECIDE_ARENA_MAX (ARENA_BYTES_MAX / 4)

static const struct flow flow_continue = {.kind = FLOW_CONTINUE};

/* What the innermost task waited for has come, or its list has ended. */
static enum pawl_error task_resume(struct decide *decide, struct run *run, struct token *token)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct move move = token->move;
    if (task->kind->resume != NULL)
        return task->kind->resume(decide, run, token, move.value);
    wf_token_leave(token, move.value, task->flow);
    token->move.is_settled = move.is_settled;
    return PAWL_OK;
}

void wf_list_begin(struct token *token, uint32_t first, uint32_t value)
{
    if (first == 0)
        wf_token_resume(token, value);
    else
        wf_token_enter(token, first, value);
}

/* `then: end` completes the functions around it without leaving them. */
static enum pawl_error function_end(struct decide *decide, struct run *run, struct token *token,
                                    uint32_t value)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    struct bytes output;
    if (task->compensation != NULL && task->compensation->on_completed &&
        wf_undo_rule_applies(run, task, EV_COMPENSATION_CAPTURED)) {
        TRY(wf_value_get(decide, run, value, &output));
        TRY(wf_undo_capture(decide, run, token, output));
    }
    return wf_frame_pop(decide, run, token);
}

/* Follows `then: end`. If it has to wait, the token keeps the frames that it shares. */
static enum pawl_error run_end(struct decide *decide, struct run *run, struct token *token,
                               uint32_t value)
{
    uint32_t shared = branch_is_in_drain(&token->row) ? branch_drain_scope(&token->row) : 1;
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (other != token && wf_frames_shared(token, other) > shared)
            shared = wf_frames_shared(token, other);
    while (token->frame_count > shared)
        TRY(function_end(decide, run, token, value));
    token->move = (struct move){.kind = MOVE_RESUME, .value = value, .flow.kind = FLOW_END};
    TRY(wf_drain_before_move(decide, run, token, 1));
    if (token->move.kind == MOVE_NONE)
        return PAWL_OK;
    TRY(wf_abandoned_note_others(decide, run, token, 0));
    while (token->frame_count > 1)
        TRY(function_end(decide, run, token, value));
    wf_token_leave(token, value, flow_continue);
    return PAWL_OK;
}

/* After a task of the list that the innermost frame runs. */
static enum pawl_error flow_follow(struct decide *decide, struct run *run, struct token *token,
                                   const struct task *task, struct flow flow, uint32_t value)
{
    const struct task_kind *around = wf_run_task(run, wf_token_top(token))->kind;
    bool is_followed = false;
    if (around->follow != NULL) {
        token->move = (struct move){MOVE_LEAVE, .task = task->index, .value = value, .flow = flow};
        TRY(around->follow(decide, run, token, &is_followed));
    }
    if (is_followed)
        return PAWL_OK;
    switch (flow.kind) {
    case FLOW_CONTINUE:
        wf_list_begin(token, task->next, value);
        return PAWL_OK;
    case FLOW_EXIT:
        wf_token_resume(token, value);
        return PAWL_OK;
    case FLOW_END:
        return run_end(decide, run, token, value);
    case FLOW_TASK:
        if (flow.task <= task->index &&
            !(WF_MUTANT(LOOP_UNCOUNTED) && wf_token_top(token)->retries > 0))
            wf_token_top(token)->loops++;
        wf_token_enter(token, flow.task, value);
        return PAWL_OK;
    }
    return PAWL_E_INTERNAL;
}

/* False: the task's `if` says no. */
static enum pawl_error condition_check(struct decide *decide, struct run *run,
                                       const struct task *task, const struct place *raw,
                                       bool *is_met_out)
{
    *is_met_out = true;
    if (task->condition == NULL)
        return PAWL_OK;
    return wf_evaluate_truth(decide, run, raw, task->condition, is_met_out);
}

/* What it sees of what it is given. */
static enum pawl_error input_make(struct decide *decide, struct run *run, const struct task *task,
                                  const struct place *raw, struct task_frame *frame)
{
    struct bytes input;
    if (task->input_schema.size > 0) {
        TRY(wf_value_get(decide, run, frame->raw_input, &input));
        TRY(wf_schema_hold(decide, run, task->input_schema, input, "input"));
    }
    if (task->input_from == NULL)
        return PAWL_OK;
    TRY(wf_render_data(decide, run, raw, task->input_from, &input));
    TRY(wf_value_add(decide, run, input, &frame->input));
    return wf_has_corrections(raw->token)
               ? wf_correct_input(decide, run, raw->token, CORRECTED_INPUT)
               : PAWL_OK;
}

static const struct task *entered_task(const struct run *run, const struct token *token)
{
    const struct task *task = run->definition->tasks[token->move.task];
    return task->is_operation ? wf_operation_task(&run->row, wf_token_top(token), task) : task;
}

static enum pawl_error task_begin(struct decide *decide, struct run *run, struct token *token)
{
    const struct task *task = entered_task(run, token);
    TRY(wf_frame_push(decide, run, token, task->index, token->move.value));
    if (wf_has_corrections(token))
        TRY(wf_correct_input(decide, run, token, CORRECTED_GIVEN));
    struct task_frame *frame = wf_token_top(token);
    const uint32_t raw = frame->raw_input;
    struct place place = {.token = token, .frame = frame};
    bool is_met;
    TRY(wf_place_dot(decide, run, raw, &place));
    TRY(condition_check(decide, run, task, &place, &is_met));
    if (!is_met) {
        TRY(wf_frame_pop(decide, run, token));
        TRY(wf_journal_task(decide, run, token, EV_TASK_SKIPPED, task_extended(task),
                            bytes_of(NULL, 0)));
        return flow_follow(decide, run, token, task, flow_continue, raw);
    }
    if (task->input_schema.size > 0 || task->input_from != NULL)
        TRY(input_make(decide, run, task, &place, frame));
    TRY(wf_limit_task(decide, run, token, frame));
    return task->kind->run(decide, run, token, task);
}

enum pawl_error wf_task_answer(struct decide *decide, struct run *run, struct token *token,
                               const struct task *task, uint32_t raw, uint32_t result)
{
    struct place place = {.token = token};
    TRY(wf_frame_push(decide, run, token, task->index, raw));
    place.frame = wf_token_top(token);
    wf_token_leave(token, result, task->flow);
    token->move.is_settled = true; /* nothing was done that could be undone */
    TRY(wf_journal_task(decide, run, token, EV_TASK_COMPLETED, task, bytes_of(NULL, 0)));
    TRY(wf_value_get(decide, run, raw, &place.dot));

    /* The task is not run, so nothing is decided with its input. */
    decide->watch.token = NULL;
    return input_make(decide, run, task, &place, wf_token_top(token));
}

/* Evaluating `$input` would scan the value, and a loop would do so after each of its steps. */
static enum pawl_error large_input_find(struct decide *decide, struct run *run,
                                        const struct task_frame *frame,
                                        const struct template *output_as, uint32_t *number_out)
{
    struct bytes input;
    *number_out = 0;
    if (output_as->kind != TEMPLATE_EXPRESSION ||
        !expression_is_slot(output_as->expression, SLOT_INPUT))
        return PAWL_OK;
    TRY(wf_value_get_lazily(decide, run, frame->input, &input));
    *number_out = input.size >= SERIES_BYTES_MIN ? frame->input : 0;
    return PAWL_OK;
}

/* output.as: the value that the next task gets. */
static enum pawl_error output_make(struct decide *decide, struct run *run, struct token *token,
                                   const struct task *task, uint32_t raw, uint32_t *number_out)
{
    *number_out = raw;
    if (task->output_as == NULL && !wf_output_filter_applies(task))
        return PAWL_OK;
    struct place place = {.token = token, .frame = wf_token_top(token)};
    struct bytes value;
    TRY(wf_value_get(decide, run, raw, &place.dot));
    place.output = place.dot;
    TRY(wf_output_filter_result(decide, task, place.dot, &value));
    if (task->output_as == NULL)
        return PAWL_OK;
    if (value.size == 0) {
        TRY(large_input_find(decide, run, place.frame, task->output_as, number_out));
        if (*number_out != 0)
            return PAWL_OK;
        TRY(wf_render_data(decide, run, &place, task->output_as, &value));
    }
    if (run->series != NULL && (*number_out = wf_value_shared(run, value)) != 0)
        return PAWL_OK; /* a large value that is passed on, such as $input, is stored once */
    return wf_value_add(decide, run, value, number_out);
}

static enum pawl_error context_export(struct decide *decide, struct run *run, struct token *token,
                                      const struct task *task, struct bytes output)
{
    if (task->export_as == NULL)
        return PAWL_OK;
    struct place place = {
        .token = token, .frame = wf_token_top(token), .dot = output, .output = output};
    struct bytes value;
    TRY(wf_render_data(decide, run, &place, task->export_as, &value));
    TRY(wf_schema_hold(decide, run, task->export_schema, value, "exported context"));
    TRY(wf_value_add(decide, run, value, wf_token_context(run, token, place.frame)));
    wf_token_context_share(run, token, place.frame);
    return PAWL_OK;
}

/* Stores the compensation of a task that has one. After an incident, the token has no move. */
static enum pawl_error undo_note(struct decide *decide, struct run *run, struct token *token,
                                 struct bytes output)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    if (!task->compensation->on_completed)
        return PAWL_OK;
    if (token->move.is_settled)
        return wf_capture_revise(decide, run, token, output);
    TRY(wf_undo_capture(decide, run, token, output));
    return wf_capture_confirm(decide, run, token);
}

/* What it has returned cannot be handed on, but it is done, and may have to be undone. */
static enum pawl_error output_fail(struct decide *decide, struct run *run, struct token *token)
{
    const struct fault fault = decide->fault;
    struct bytes returned;
    TRY(wf_value_get(decide, run, token->move.value, &returned));
    const enum pawl_error error = wf_run_task(run, wf_token_top(token))->compensation != NULL
                                      ? undo_note(decide, run, token, returned)
                                      : PAWL_OK;
    decide->fault = fault;
    if (error != PAWL_OK || token->move.kind == MOVE_NONE)
        return error;
    token->move.is_settled = true;
    return PAWL_E_EXPRESSION;
}

/* Finds the output from which a compensation gets its arguments, while the task is not left. */
static enum pawl_error output_foresee(struct decide *decide, struct run *run, struct token *token,
                                      uint32_t raw, struct bytes *output_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    uint32_t number;
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    const enum pawl_error error = output_make(decide, run, token, task, raw, &number);
    if (error != PAWL_E_EXPRESSION) /* that one is raised when the task is left */
        TRY(error);
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    return wf_value_get(decide, run, error == PAWL_OK ? number : raw, output_out);
}

/* The task is done, so a cancel during the incident must find its compensation. */
static enum pawl_error output_doubt(struct decide *decide, struct run *run, struct token *token)
{
    const struct compensation_spec *spec = wf_run_task(run, wf_token_top(token))->compensation;
    struct bytes output;
    if (spec == NULL || !spec->on_completed || token->move.is_settled)
        return PAWL_E_DOUBT;

    decide->watch.token = NULL;
    TRY(output_foresee(decide, run, token, token->move.value, &output));
    TRY(wf_capture_provisionally(decide, run, token, output));
    token->move.is_settled = true;
    return PAWL_E_DOUBT;
}

enum pawl_error wf_leave_retry(struct decide *decide, struct run *run, struct token *token)
{
    struct bytes output;
    TRY(output_foresee(decide, run, token, token->row.value, &output));
    return wf_capture_retry(decide, run, token, output);
}

/* Ends the other branches inside the task that the token leaves. */
static enum pawl_error losers_end(struct decide *decide, struct run *run, struct token *token)
{
    const bool is_overdue = wf_deadline_has_won(run, token);
    for (const struct token *other = run->tokens; other != NULL && is_overdue; other = other->next)
        if (wf_frames_shared(token, other) == token->frame_count)
            TRY(wf_caught_child_note(decide, run, &other->row.awaited));

    TRY(wf_abandoned_note_losers(decide, run, token));
    TRY(wf_others_end(decide, run, token, token->frame_count - 1));
    TRY(wf_abandoned_list(decide, run, token));
    return is_overdue ? wf_caught_inside(decide, run, token) : PAWL_OK;
}

static enum pawl_error run_complete(struct decide *decide, struct run *run, uint32_t number)
{
    struct bytes output;
    TRY(wf_value_get(decide, run, number, &output));
    TRY(wf_whole_size_check(decide, output, "output of the workflow"));
    return wf_run_close(decide, run, RUN_COMPLETED, number);
}

static enum pawl_error task_leave(struct decide *decide, struct run *run, struct token *token)
{
    struct move move = token->move;
    const struct task *task = wf_run_task(run, wf_token_top(token));
    uint32_t number;
    struct bytes output = {NULL, 0};
    if (task->index == 0 && run->row.is_cancel_deferred && !run_is_irrevocable(&run->row)) {
        wf_move_park(token); /* the run must not complete after a cancel that was in time */
        return PAWL_OK;
    }

    if (run->tokens->next != NULL) {
        if (task->kind->has_branches || task->until != NULL)
            TRY(wf_drain_before_move(decide, run, token, token->frame_count));
        if (token->move.kind == MOVE_NONE)
            return PAWL_OK;
        TRY(losers_end(decide, run, token));
    }
    enum pawl_error error = token->row.result_doubt.size > 0
                                ? wf_result_doubt_raise(decide, run, token, task)
                                : PAWL_OK;
    if (error == PAWL_OK)
        error = output_make(decide, run, token, task, move.value, &number);
    if (error == PAWL_E_EXPRESSION)
        return output_fail(decide, run, token);
    if (error == PAWL_E_DOUBT)
        return output_doubt(decide, run, token);
    TRY(error);
    if (task->compensation != NULL || task->output_schema.size > 0 || task->export_as != NULL ||
        (run->series == NULL && !wf_value_is_lazy(run, number)))
        TRY(wf_value_get(decide, run, number, &output));
    if (task->compensation != NULL) {
        TRY(wf_abandoned_redone(decide, run, token));
        TRY(undo_note(decide, run, token, output));
        if (token->move.kind == MOVE_NONE)
            return PAWL_OK;
    }
    token->move.is_settled = true;
    TRY(wf_schema_hold(decide, run, task->output_schema, output, "output"));
    TRY(context_export(decide, run, token, task, output));
    if (task->index == 0)
        return run_complete(decide, run, number);
    TRY(wf_frame_pop(decide, run, token));
    return flow_follow(decide, run, token, task, move.flow, number);
}

/* Whether the decision that is being replayed yielded here. The number of history events so far
 * tells the visits of a task apart. A replay adds assignments later, and sends no replies. */
static bool has_yielded_before(const struct run *run, const struct task *task)
{
    struct reliving *past = run->reliving;
    const struct journal_event *events = past->record->events.elements;
    for (; past->read_count < past->record->events.count; past->read_count++) {
        const struct journal_event *event = &events[past->read_count];
        if (event->kind == EV_STEP_HANDED_OUT || event->kind == EV_REPLY_SENT)
            continue;
        if (past->replayed_count == run->event_count)
            return event->kind == EV_DECISION_CONTINUED && bytes_equal(event->task, task->pointer);
        past->replayed_count++;
    }
    return false;
}

/* A task may still add several values of the largest size to what is written by then. */
static bool is_spent(const struct decide *decide, const struct run *run, size_t unsaved_bytes)
{
    return wf_is_spent(decide) || decide->changes.count >= DECISION_WRITES_MAX / 2 ||
           decide->changes.bytes + run->event_bytes + unsaved_bytes >= DECISION_BYTES_MAX / 4 ||
           decide->arena->used - decide->arena_begin >= DECIDE_ARENA_MAX;
}

/* Stop before a task; its beginning is in the rows. */
static void stop_before(struct token *token)
{
    token->row.task = token->move.task;
    token->row.value = token->move.value;
}

static enum pawl_error go_on_later(struct decide *decide, struct run *run, struct token *token)
{
    const struct task *task = entered_task(run, token);
    stop_before(token);
    TRY(wf_token_wait_until(decide, run, token, TIMER_CONTINUE, decide->context->now_us));
    return wf_journal_task(decide, run, token, EV_DECISION_CONTINUED, task, bytes_of(NULL, 0));
}

/* A person has paused the run, it waits for a slot, or its past ends here. */
static bool is_stopped(const struct run *run, const struct task *task)
{
    return (run_is_suspended(&run->row) && !WF_MUTANT(PAUSED_RUN_GOES_ON)) ||
           (task->is_operation && run_holds_operations(&run->row)) ||
           (run->reliving != NULL && task->index != 0 &&
            bytes_equal(run->reliving->last_task, task->pointer));
}

/* Every value was looked for at every place of the run. */
static uint64_t sweep_fuel(const struct run *run)
{
    enum { LOOKS_PER_UNIT = 16 };
    uint64_t frame_count = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        frame_count += token->frame_count;
    if (run->row.has_lanes) /* their values are many, and are found by bisection */
        return (run->slot_count + frame_count) / LOOKS_PER_UNIT;
    return run->slot_count * frame_count / LOOKS_PER_UNIT;
}

static enum pawl_error task_enter(struct decide *decide, struct run *run, struct token *token)
{
    const struct task *task = entered_task(run, token);
    struct values_bytes bytes = wf_values_sweep(run);
    decide->fuel_spent += sweep_fuel(run);
    if (run->reliving != NULL && decide->fuel_spent > PAST_FUEL)
        return wf_reject(decide, PAWL_E_LIMIT, REASON(FORK_TOO_LARGE),
                         "the history before that step is too large to replay; the limit is %d "
                         "units of work; choose an earlier step, or move the run",
                         PAST_FUEL);
    if ((is_stopped(run, task) || wf_stopping_obstacle(run, token, task) != NULL) &&
        !branch_is_in_drain(&token->row)) {
        if (run->reliving != NULL && bytes_equal(run->reliving->last_task, task->pointer))
            run->reliving->has_come = true;
        stop_before(token);
        wf_token_park(token, MOVE_ENTER);
        return PAWL_OK;
    }
    if (run->reliving != NULL ? has_yielded_before(run, task)
                              : is_spent(decide, run, bytes.unsaved))
        return go_on_later(decide, run, token);
    /* Only a turn can consume the inputs that fill the run of a function. */
    if (bytes.live > INSTANCE_BYTES_MAX && !(run->definition->is_code && task->is_part)) {
        stop_before(token);
        _Static_assert(INSTANCE_BYTES_MAX == 8 << 20, "the detail names the limit");
        return wf_run_pause(
            decide, run, token, "instance-too-large", task->pointer,
            BYTES_LITERAL("the current data of the run exceeds the limit of 8 MiB"));
    }
    decide->fuel_spent += TASK_FUEL;
    token->row.task = token->row.value = 0;
    return task_begin(decide, run, token);
}

static enum pawl_error move_make(struct decide *decide, struct run *run, struct token *token)
{
    switch (token->move.kind) {
    case MOVE_ENTER:
        return task_enter(decide, run, token);
    case MOVE_LEAVE:
        return task_leave(decide, run, token);
    case MOVE_RESUME:
        return token->move.flow.kind == FLOW_END ? run_end(decide, run, token, token->move.value)
                                                 : task_resume(decide, run, token);
    case MOVE_NONE:
        break;
    }
    return PAWL_E_INTERNAL;
}

/* A task has done its work if it fails while it is left, or after its last iteration or branch. */
static enum pawl_error move_fail(struct decide *decide, struct run *run, struct token *token)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    bool has_completed = token->move.kind == MOVE_LEAVE;
    if (token->move.kind == MOVE_RESUME && task->kind->is_finishing != NULL)
        TRY(task->kind->is_finishing(decide, run, token, &has_completed));
    if (has_completed)
        decide->fault.completed_task = task->index;
    return wf_fault_raise(decide, run, token);
}

/* No doubt can stop a token before the workflow has its frame, so those doubts wait. */
static enum pawl_error workflow_enter(struct decide *decide, struct run *run, struct token *token)
{
    struct doubts doubts = {NULL, 0};
    decide->watch.kept = &doubts;
    const enum pawl_error error = task_enter(decide, run, token);
    decide->watch.kept = NULL;
    return error == PAWL_OK ? wf_doubts_defer(decide, token, doubts) : error;
}

static bool leaves_fork(const struct run *run, const struct token *token)
{
    return token->move.kind == MOVE_LEAVE &&
           wf_run_task(run, wf_token_top(token))->kind->has_branches;
}

static enum pawl_error move_watch(struct decide *decide, struct run *run, struct token *token)
{
    if (token->row.doubts.size > 0 && token->frame_count > 0 &&
        !leaves_fork(run, token)) { /* a race ends first */
        TRY(wf_doubts_raise_kept(decide, run, token, token->row.doubts));
        token->row.doubts.size = 0;
    }

    decide->watch.token = token;
    const enum pawl_error error = token->frame_count == 0 ? workflow_enter(decide, run, token)
                                                          : move_make(decide, run, token);
    decide->watch.token = NULL;
    return error;
}

/* A frozen token meets its doubt again if it outlasts the drain. */
static enum pawl_error move_doubt(struct decide *decide, struct run *run, struct token *token)
{
    return branch_is_in_drain(&token->row) ? wf_failure_park(decide, run, token)
                                           : wf_halt_with_doubt(decide, run, token, DOUBTED_MOVE);
}

/* An answer lasts until the move is made, which a pause or another incident can postpone. One about
 * the ending of a function is needed only in a later turn (tasks/code/dropped_work.c). */
static void answers_expire(const struct run *run, struct token *token)
{
    if (run->definition->is_code && token == run->tokens)
        return;

    const bool is_postponed =
        token->move.kind == MOVE_NONE &&
        (branch_place(&token->row) == BRANCH_PARKED || branch_place(&token->row) == BRANCH_STOPPED);
    if (!is_postponed)
        wf_answers_forget(token);
}

static enum pawl_error token_advance(struct decide *decide, struct run *run, struct token *token)
{
    while (token->move.kind != MOVE_NONE) {
        if (branch_is_in_drain(&token->row) && !wf_frozen_may_move(run, token)) {
            wf_move_park(token);
            break;
        }
        decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
        enum pawl_error error = move_watch(decide, run, token);
        decide->fuel_end = decide->fuel_spent + MOVE_FUEL; /* for what may catch it */
        if (error == PAWL_E_EXPRESSION && decide->fault.large != NULL) {
            decide->doubt = decide->fault.large; /* unlike other doubts, it cannot be deferred */
            error = PAWL_E_DOUBT;
        }
        if (error == PAWL_E_EXPRESSION)
            error = move_fail(decide, run, token);
        else if (error == PAWL_E_DOUBT)
            error = move_doubt(decide, run, token);
        TRY(error);
        if ((token->row.accepted.size | token->resolved_doubt) != 0)
            answers_expire(run, token);
        token->is_repeating = false;
    }
    return PAWL_OK;
}

enum pawl_error wf_advance(struct decide *decide, struct run *run)
{
    const struct child_stop *stopping = &run->row.stopping;
    if (stopping->due_us != 0)
        wf_stopping_release(run);

    for (bool has_drain = true; has_drain;) {
        has_drain = false;
        for (struct token *token = run->tokens; token != NULL; token = token->next) {
            TRY(token_advance(decide, run, token));
            has_drain |= branch_is_in_drain(&token->row) || token->is_thawed;
        }
        if (has_drain)
            TRY(wf_drain_step(decide, run, &has_drain));
        if (!has_drain && run->row.code.count > 0 && run->tokens != NULL)
            TRY(run->definition->tasks[CODE_FUNCTION]->kind->proceed(decide, run, &has_drain));
        if (!has_drain && run->row.is_cancel_deferred)
            TRY(wf_deferred_cancel_step(decide, run, &has_drain));
    }

    if (stopping->due_us != 0 || stopping->children.count > 0)
        TRY(wf_stopping_timer_update(decide, run));
    return run->has_resolved || run->is_reopened ? wf_deadlines_restart(decide, run) : PAWL_OK;
}
