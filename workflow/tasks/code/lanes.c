#include "workflow/tasks/code/lanes.h"

#include <assert.h>

#include "proto/base/array.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/events/listen.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/recovery/fault_summary.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/recovery/handled.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/state/value.h"
#include "workflow/tasks/code/tasks.h"
#include "workflow/tasks/code/unused_work.h"

enum { DELTA_LANES_MIN = 4 }; /* from which the header stores the differences between lanes */

/* ---- the list of operations ---- */

void code_operation_insert(struct decide *decide, struct run *run,
                           const struct code_operation *operation,
                           struct code_operation **inserted_out)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operations = code->operations.elements;
    const size_t count = code->operations.count, at = operation_position(code, operation->id);
    if (run->operation_capacity < count)
        run->operation_capacity = count;
    ARENA_RESERVE(decide->arena, &operations, &run->operation_capacity, count + 1);

    memmove(&operations[at + 1], &operations[at], (count - at) * sizeof *operations);
    operations[at] = *operation;
    code->operations = (struct list){operations, count + 1};
    *inserted_out = &operations[at];
}

void code_operation_remove(struct code_row *code, struct code_operation *operation)
{
    const struct code_operation *operations = code->operations.elements;
    const size_t behind = --code->operations.count - (size_t)(operation - operations);
    memmove(operation, operation + 1, behind * sizeof *operation);
}

enum pawl_error code_operation_discard(struct decide *decide, struct run *run,
                                       struct code_operation *operation)
{
    TRY(code_unseen_result_list(decide, run, operation));
    code_operation_remove(run_code(&run->row), operation);
    return PAWL_OK;
}

/* ---- lanes ---- */

/* Appends a token that has only the frames of the workflow and the function. */
static enum pawl_error lane_add(struct decide *decide, struct run *run,
                                struct code_operation *operation, struct token **token_out)
{
    struct token *last = run->tokens;
    uint32_t count = 1;
    for (; last->next != NULL; last = last->next)
        count++;

    TRY(code_describe(run->definition, operation, decide->arena));
    wf_token_split(decide, last, token_out);
    (*token_out)->frame_count = 2;
    (*token_out)->frames[1].round = (*token_out)->frames[1].item_offset = operation->id;
    run->row.has_lanes |= count >= DELTA_LANES_MIN;
    operation->state = OPERATION_OPEN;
    return PAWL_OK;
}

enum pawl_error code_lane_open(struct decide *decide, struct run *run,
                               struct code_operation *operation, struct bytes arguments)
{
    struct token *token;
    uint32_t input = 0;
    if (value_kind_of(arguments) != VALUE_NULL)
        TRY(wf_value_add(decide, run, arguments, &input));

    TRY(lane_add(decide, run, operation, &token));
    wf_token_enter(token, operation->retry.is_given ? CODE_RETRY : operation->task, input);
    return PAWL_OK;
}

/* Raising the error has noted the places of all tokens, in their order. */
static struct token_row *failed_place(const struct run *run, const struct token *token)
{
    struct token_row *place = run->failed.elements;
    for (const struct token *each = run->tokens; each != token; each = each->next)
        place++;

    assert(place < (struct token_row *)run->failed.elements + run->failed.count);
    return place;
}

enum pawl_error code_lane_finish(struct decide *decide, struct run *run, struct token *token,
                                 enum operation_state state, uint32_t outcome)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operation = operation_find(code, token->frames[1].round);
    if (operation == NULL || !operation_has_lane(operation))
        return PAWL_E_CORRUPT;

    wf_token_wait(token, BRANCH_JOINED);
    token->row.joined_us = decide->context->now_us;

    const bool is_cancelled = operation->state == OPERATION_CANCELLED;
    operation->state = (uint8_t)state;
    if (is_cancelled)
        return code_operation_discard(decide, run, operation);

    operation->outcome = outcome;
    operation->ended_us = decide->context->now_us;
    if (state == OPERATION_FAILED)
        operation->place = (struct list){failed_place(run, token), 1};
    return PAWL_OK;
}

enum pawl_error code_stop_result(struct decide *decide, struct run *run,
                                 const struct code_operation *stop, uint32_t *value_out)
{
    /* Each value is a row, so the pending stops share theirs. */
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code->operations.elements;
    for (size_t i = code->operations.count; i-- > 0;)
        if (operations[i].has_stopped && stop->has_stopped && operations[i].outcome != 0) {
            *value_out = operations[i].outcome;
            return PAWL_OK;
        }

    const size_t begin = decide->scratch->size;
    struct bytes value;
    pack_bool(decide->scratch, stop->has_stopped);
    TRY(wf_scratch_take(decide, begin, &value));
    return wf_value_add(decide, run, value, value_out);
}

enum pawl_error code_lane_halt(struct decide *decide, struct run *run,
                               struct code_operation *operation)
{
    const struct token_row *place = operation->place.elements;
    struct token *token;
    if (operation->place.count != 1 || place->frames.count < 2)
        return PAWL_E_CORRUPT;

    decide->fault = (struct fault){.is_final = true, .step = place->step};
    TRY(wf_value_get(decide, run, operation->outcome, &decide->fault.value));
    problem_unpack(decide->fault.value, &decide->fault.problem);
    operation->place = (struct list){NULL, 0};
    operation->outcome = 0;
    operation->ended_us = 0;

    /* The frames that all lanes share may have changed since the failure. */
    TRY(lane_add(decide, run, operation, &token));
    memcpy(place->frames.elements, token->frames, 2 * sizeof *token->frames);
    token->frames = place->frames.elements;
    token->frame_capacity = token->frame_count = (uint32_t)place->frames.count;
    wf_token_return(token, place);
    token->row.has_failed_item = false;
    token->row.order = 0; /* it is now the last lane */

    TRY(wf_listen_again(decide, run, wf_token_top(token)));
    TRY(wf_handled_uncaught(decide, run, place->step));

    struct bytes summary;
    TRY(wf_fault_summary(decide, &summary));
    return wf_halt_with_incident(decide, run, token, summary);
}

enum pawl_error code_lane_interrupt(struct decide *decide, struct run *run, struct token *token)
{
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    TRY(wf_token_interrupt(decide, run, token));
    while (token->frame_count > 2)
        TRY(wf_frame_pop(decide, run, token));
    return PAWL_OK;
}

static bool must_drain(const struct decide *decide, const struct run *run,
                       const struct token *token)
{
    return token->row.undoing.is_on || token_row_lacks_arguments(&token->row) ||
           wf_drain_awaits_step(decide, run, token);
}

/* A function that cancels an operation when a sleep has ended gives it up at a deadline. */
static enum pawl_error lane_cancel(struct decide *decide, struct run *run, struct token *token)
{
    if (!run->has_slept)
        return code_lane_interrupt(decide, run, token);

    const enum pawl_error error = wf_caught_child_note(decide, run, &token->row.awaited);
    if (error == PAWL_E_NOT_LOADED) /* the turn often cancels other children too */
        TRY(wf_children_load(decide, run));
    TRY(error);

    TRY(code_lane_interrupt(decide, run, token));
    return wf_caught_inside(decide, run, token);
}

enum pawl_error code_lanes_sweep(struct decide *decide, struct run *run)
{
    struct code_row *code = run_code(&run->row);
    for (struct token **at = &run->tokens->next; *at != NULL;) {
        struct token *token = *at;
        struct code_operation *operation = operation_find(code, token->frames[1].round);
        const bool is_cancelled = operation != NULL && operation->state == OPERATION_CANCELLED &&
                                  !must_drain(decide, run, token);
        if (is_cancelled) {
            TRY(lane_cancel(decide, run, token));
            code_operation_remove(code, operation);
        }

        if (is_cancelled || branch_place(&token->row) == BRANCH_JOINED)
            *at = token->next;
        else
            at = &token->next;
    }

    /* A return consumes no further result, and its drain lists only the steps that still run. */
    struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; code->ending == ENDING_RETURN && i < code->operations.count; i++)
        TRY(code_unseen_result_list(decide, run, &operations[i]));
    return PAWL_OK;
}

bool code_lanes_may_capture(const struct code_row *code, uint32_t id)
{
    const struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count && operations[i].id < id; i++)
        if (operation_has_lane(&operations[i]) && (operations[i].own_task->compensation != NULL ||
                                                   operations[i].own_task->commits_workflow))
            return true;
    return false;
}
