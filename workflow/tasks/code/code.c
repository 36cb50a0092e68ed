#include "workflow/tasks/code/code.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/attributes.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/succession.h"
#include "workflow/run/execute/drain.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/recovery/clean_up.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/tasks/code/admission.h"
#include "workflow/tasks/code/dropped_work.h"
#include "workflow/tasks/code/inputs.h"
#include "workflow/tasks/code/lanes.h"
#include "workflow/tasks/code/omissions.h"
#include "workflow/tasks/code/tasks.h"
#include "workflow/tasks/code/turn.h"
#include "workflow/tasks/code/wake.h"

static bool is_turn_lane(const struct token *token)
{
    return token->frame_count > 1 && token->frames[1].round == 0;
}

static enum pawl_error clean_up_timer_set(struct decide *decide, struct run *run)
{
    struct task_frame *frame = &run->tokens->frames[1];
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        if (branch_place(&token->row) == BRANCH_STOPPED) /* such an incident stops all timeouts */
            return PAWL_OK;
        token->frames[1].started_us = decide->begun_us;
    }

    frame->timeout_us = decide->context->now_us + code_spec_of(run->definition)->clean_up_us;
    TRY(wf_timer_set(decide, run, TIMER_TIMEOUT, frame->timeout_us, &frame->timeout_timer));
    wf_limit_share(run, run->tokens, 1);
    return PAWL_OK;
}

/* The run enters the task when it starts, and again after a cancel that has ended all lanes. */
static enum pawl_error code_run(struct decide *decide, struct run *run, struct token *token,
                                const struct task *task)
{
    (void)task;
    TRY(wf_code_begin(decide, run));
    wf_token_wait(token, BRANCH_LISTENING);
    return run_code(&run->row)->phase == CODE_CLEANING_UP ? clean_up_timer_set(decide, run)
                                                          : PAWL_OK;
}

/* ---- outcomes ---- */

/* A listen gives an array with its event, unless an operator has skipped it. */
static enum pawl_error event_unwrap(struct decide *decide, struct run *run, uint32_t *value)
{
    struct bytes output, event;
    TRY(wf_value_get(decide, run, *value, &output));

    struct node_elements events = node_elements_of(output);
    if (value_kind_of(output) != VALUE_ARRAY || events.left != 1 ||
        !node_element_next(&events, &event))
        return PAWL_OK;
    return wf_value_add(decide, run, event, value);
}

/* The last history event names the child that was just started. */
static enum pawl_error detached_name(struct decide *decide, struct run *run, struct bytes chosen_id,
                                     uint32_t *value)
{
    const size_t begin = decide->scratch->size;
    struct bytes result;
    if (run->event_count == 0 || run->events[run->event_count - 1].kind != EV_TASK_COMPLETED)
        return PAWL_OK; /* an operator has skipped it */

    pack_map(decide->scratch, 1);
    if (chosen_id.size > 0)
        pack_pair_string(decide->scratch, "workflowId", chosen_id);
    else
        pack_pair_id(decide->scratch, "workflowId", run->events[run->event_count - 1].session);
    TRY(wf_scratch_take(decide, begin, &result));
    return wf_value_add(decide, run, result, value);
}

/* A retry of the failed run comes here again. */
static enum pawl_error failure_raise(struct decide *decide, struct run *run)
{
    struct bytes error;
    TRY(wf_value_get(decide, run, run_code(&run->row)->ending_value, &error));

    decide->fault = (struct fault){.is_deliberate = true};
    problem_unpack(error, &decide->fault.problem);
    return PAWL_E_EXPRESSION;
}

static enum pawl_error code_resume(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t value)
{
    const struct code_row *code = run_code(&run->row);
    if (is_turn_lane(token)) {
        if (code->ending == ENDING_FAIL)
            return failure_raise(decide, run);
        wf_token_wait(token, BRANCH_LISTENING);
        return wf_decision_closed(decide, run->id); /* wakes the reads of a fresh state */
    }

    const struct code_operation *operation = operation_find(code, token->frames[1].round);
    if (operation != NULL && operation->task == CODE_LISTEN)
        TRY(event_unwrap(decide, run, &value));
    if (operation != NULL && operation->is_detached)
        TRY(detached_name(decide, run, operation->child_id, &value));
    if (operation != NULL && operation->stopping_step != 0)
        TRY(code_stop_result(decide, run, operation, &value));
    return code_lane_finish(decide, run, token, OPERATION_COMPLETED, value);
}

/* The error of a turn step is an incident, but must not hold up a cancel. */
static bool is_caught(const struct run *run, const struct token *token)
{
    const struct code_row *code = run_code(&run->row);
    return is_turn_lane(token) ? code->phase == CODE_CLEANING_UP : !code->is_given_up;
}

static enum pawl_error code_would_catch(struct decide *decide, struct run *run, struct token *token,
                                        enum catch_verdict *verdict_out)
{
    (void)decide;
    *verdict_out = is_caught(run, token) ? CATCH_HANDLES : CATCH_PASSES;
    return PAWL_OK;
}

static enum pawl_error code_catch(struct decide *decide, struct run *run, struct token *token,
                                  bool *is_caught_out)
{
    uint32_t error;
    *is_caught_out = is_caught(run, token);
    if (!*is_caught_out)
        return PAWL_OK;

    if (is_turn_lane(token)) {
        run_code(&run->row)->ending = ENDING_UNFINISHED;
        wf_token_wait(token, BRANCH_LISTENING);
        return wf_decision_closed(decide, run->id); /* as in code_resume */
    }
    TRY(wf_value_add(decide, run, decide->fault.value, &error));
    return code_lane_finish(decide, run, token, OPERATION_FAILED, error);
}

/* ---- the end ---- */

/* The next run takes over the parent, and a workflow ID that is the ID of the start's request. */
static enum pawl_error run_continue(struct decide *decide, struct run *run)
{
    TRY(wf_continuation_plan(decide, run));
    run->row.parent.step = 0;
    run_code(&run->row)->ending_value = 0;
    TRY(wf_run_close(decide, run, RUN_COMPLETED, 0));
    if (!run->row.is_unnamed)
        return PAWL_OK;

    run->row.is_unnamed = false;
    return wf_search_id_add(decide, run->id, run->row.namespace_name, run->row.workflow_id);
}

/* Closing the run records the signals that the next one would have received. */
static enum pawl_error continuation_drop(struct decide *decide, struct run *run)
{
    struct code_row *code = run_code(&run->row);
    struct journal_event event = {.kind = EV_CONTINUATION_DROPPED,
                                  .task = run->definition->tasks[CODE_FUNCTION]->pointer};
    TRY(wf_value_get(decide, run, code->ending_value, &event.value));
    TRY(wf_journal(decide, run, &event));

    code->ending = ENDING_CANCEL;
    return wf_run_close(decide, run, RUN_CANCELLED, 0);
}

static enum pawl_error function_end(struct decide *decide, struct run *run)
{
    struct code_row *code = run_code(&run->row);
    struct token *token = run->tokens;
    if (code->ending == ENDING_UNFINISHED)
        TRY(code_clean_up_list(decide, run));
    else if (code->ending != ENDING_FAIL && run_has_rules_2(&run->row))
        TRY(code_dropped_list(decide, run));

    code->phase = CODE_ENDED;
    if (code->ending == ENDING_CANCEL || code->ending == ENDING_UNFINISHED)
        return wf_drain_and_cancel(decide, run);
    if (code->ending == ENDING_CONTINUE)
        return run->row.is_cancel_kept ? continuation_drop(decide, run) : run_continue(decide, run);

    /* As with `then: end` and `raise`, the other lanes drain or are interrupted. */
    TRY(code_lane_interrupt(decide, run, token));
    wf_token_resume(token, code->ending_value);
    if (code->ending == ENDING_RETURN) {
        token->move.flow.kind = FLOW_END;
        code->ending_value = 0;
    }
    return PAWL_OK;
}

/* ---- what the end waits for ---- */

static bool has_lane_of(const struct run *run, enum code_task kind, bool must_be_parked)
{
    for (const struct token *lane = run->tokens->next; lane != NULL; lane = lane->next) {
        const bool is_parked = wf_token_state(lane).tag == BRANCH_PARKED && lane->row.timer == 0;
        if (operation_find(run_code(&run->row), lane->frames[1].round)->task == kind &&
            (is_parked || !must_be_parked))
            return true;
    }
    return false;
}

/* The compensation of the cancel would revoke a running one, and send it again while its handler
 * still works. The time of the clean-up bounds the wait. */
static bool awaits_compensation(const struct decide *decide, const struct run *run)
{
    /* A replay follows the history, which may be older than this rule. */
    const bool applies =
        run->reliving == NULL
            ? decide->context->level >= LEVEL_AWAITED_STOPS
            : !wf_undo_rule_applies(run, run->definition->tasks[0], EV_COMPENSATION_STARTED) &&
                  !wf_undo_rule_applies(run, NULL, EV_DRAIN_STARTED);
    if (!applies || run->tokens->frames[1].timeout_timer == 0)
        return false;

    for (const struct token *lane = run->tokens->next; lane != NULL; lane = lane->next) {
        const struct step_row *step = &lane->row.awaited;
        if (step->is_undo && !step->is_child && step_state_of(step) == STEP_OUT &&
            !wf_attempt_is_unseen(decide, step))
            return true;
    }
    return false;
}

/* The next run may use the ID of a stopping child, or what that child still works on. */
static bool end_must_wait(const struct decide *decide, const struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    if (code->ending == ENDING_CANCEL && awaits_compensation(decide, run))
        return true;
    if (code->ending == ENDING_UNFINISHED || code->is_holding)
        return false;
    if (has_lane_of(run, CODE_SIGNAL, true))
        return true;
    if (code->ending == ENDING_CANCEL) /* its compensation waits for the children */
        return false;

    /* A pause can arrive during the wait. */
    if (run_is_suspended(&run->row) && code->ending != ENDING_FAIL)
        return true;
    if (code->ending != ENDING_CONTINUE)
        return wf_stopping_has_named(run);
    return run->row.stopping.children.count > 0 ||
           (run->undo_count > 0 && has_lane_of(run, CODE_COMPENSATE, false));
}

/* A continuation has no compensations, so the run first compensates the cancelled children that
 * have left work, or may have committed it. Any other child that has not stopped in time goes on
 * compensating by itself. */
static enum pawl_error children_compensate(struct decide *decide, struct run *run,
                                           bool *has_started_out)
{
    struct code_row *code = run_code(&run->row);
    *has_started_out = false;
    for (size_t i = 0; i < run->undo_count && code->ending == ENDING_CONTINUE; i++) {
        const struct pending_undo *each = &run->undos[i];
        *has_started_out |= each->cancelled_child == CHILD_LEFT_WORK ||
                            (each->cancelled_child == CHILD_STOPPING && each->commits_workflow);
    }
    if (!*has_started_out)
        return PAWL_OK;

    for (size_t i = 0; i < run->undo_count; i++) /* so that this happens once */
        run->undos[i].cancelled_child = CHILD_NOT_CANCELLED;

    const struct code_operation compensate = {
        .id = ++code->operation_last, .task = CODE_COMPENSATE, .name = BYTES_LITERAL("continue")};
    struct code_operation *operation;
    code_operation_insert(decide, run, &compensate, &operation);
    return code_lane_open(decide, run, operation, value_null);
}

static enum pawl_error end_proceed(struct decide *decide, struct run *run, bool *has_moved_out)
{
    TRY(code_lanes_fill(decide, run, has_moved_out));
    if (*has_moved_out)
        return PAWL_OK;

    if (end_must_wait(decide, run)) {
        /* The last turn may have come with the report of another step. */
        if (wf_token_state(run->tokens).tag == BRANCH_LISTENING)
            return PAWL_OK;
        TRY(code_lane_interrupt(decide, run, run->tokens));
        wf_token_wait(run->tokens, BRANCH_LISTENING);
        return wf_decision_closed(decide, run->id); /* as in code_resume */
    }

    bool is_compensating;
    *has_moved_out = true;
    TRY(children_compensate(decide, run, &is_compensating));
    return is_compensating ? PAWL_OK : function_end(decide, run);
}

/* ---- when all tokens wait ---- */

static enum pawl_error turn_dispatch(struct decide *decide, struct run *run, bool *has_moved_out)
{
    struct code_row *code = run_code(&run->row);
    struct bytes offer;
    uint32_t input;
    if (wf_token_state(run->tokens).tag != BRANCH_LISTENING)
        return PAWL_OK;

    TRY(code_inputs_offer(decide, run, &offer));
    if (offer.size == 0)
        return PAWL_OK;

    TRY(wf_value_add(decide, run, offer, &input));

    /* The last turn has consumed all that a wake offers, so its step needs no further turn. */
    code->offered_count = code_is_woken(run) ? code->turn_count - 1 : code->turn_count;
    if (code->turn_count == 0)
        code->rules = CODE_RULES_MAX;
    wf_token_enter(run->tokens, CODE_TURN, input);
    *has_moved_out = true;
    return code_ending_halt(decide, run);
}

/* The function has answered the cancel, so the operations that it has spared continue. */
static enum pawl_error lanes_release(struct decide *decide, struct run *run)
{
    /* The time of the clean-up starts again when the children have stopped. */
    if (run->row.stopping.children.count > 0)
        TRY(wf_timeouts_stop(decide, run, run->tokens));

    run_code(&run->row)->is_holding = false;
    for (struct token *token = run->tokens->next; token != NULL; token = token->next)
        TRY(wf_token_continue(decide, run, token));
    return PAWL_OK;
}

static enum pawl_error code_proceed(struct decide *decide, struct run *run, bool *has_moved_out)
{
    const struct code_row *code = run_code(&run->row);
    const struct token *first = run->tokens;
    const struct bytes turn = run->turn;
    run->turn = bytes_of(NULL, 0);
    *has_moved_out = false;
    if (first == NULL || !is_turn_lane(first) || branch_is_in_drain(&first->row) ||
        code->phase == CODE_ENDED)
        return PAWL_OK;

    TRY(code_lanes_sweep(decide, run));
    if (code->ending != ENDING_NONE)
        return end_proceed(decide, run, has_moved_out);

    if (code->phase == CODE_CLEANING_UP && run_has_rules_2(&run->row) &&
        first->frames[1].timeout_us == 0 &&
        (code->is_holding || run->row.stopping.children.count == 0))
        TRY(clean_up_timer_set(decide, run));
    if (code->is_holding && code->cancelled_us == 0 && !code->has_more) {
        *has_moved_out = true;
        return lanes_release(decide, run);
    }

    /* A paused function neither replies nor ends, and takes the turn again when it is resumed. */
    if (turn.size > 0 && !run->row.is_held && !token_row_has_incident(&first->row)) {
        *has_moved_out = true;
        return code_turn_accept(decide, run, turn);
    }

    TRY(code_lanes_fill(decide, run, has_moved_out));
    return *has_moved_out ? PAWL_OK : turn_dispatch(decide, run, has_moved_out);
}

static void code_check(const struct task *task, const struct token_row *token,
                       const struct task_frame *frame)
{
    (void)task;
    assert(frame->round == frame->item_offset);
    assert(branch_place(token) != BRANCH_JOINED);
    assert(token_row_top(token) != frame || branch_place(token) != BRANCH_LISTENING ||
           frame->round == 0);
}

const struct task_kind task_code = {
    .effect = KIND_CONTROLS,
    .key = "call",
    .has_rounds = true,
    .read = code_read,
    .run = code_run,
    .resume = code_resume,
    .catch = code_catch,
    .would_catch = code_would_catch,
    .describe = code_describe,
    .proceed = code_proceed,
    .check = code_check,
};
