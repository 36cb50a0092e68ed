#include "workflow/tasks/code/lanes.h"

#include <assert.h>

#include "proto/base/array.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/events/listen.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/tasks/code/tasks.h"

enum {
    STEP_LANES_MAX = 64,
    STEPS_OPEN_MAX = 2 * STEP_LANES_MAX, /* including those whose outcomes are pending inputs */
    WAITS_MAX = BRANCHES_MAX - STEP_LANES_MAX - 2,
    OPERATIONS_MAX = 1024,
    DELTA_LANES_MIN = 4, /* from which the header stores the differences between lanes */
    CANCELLED_BYTES_MAX = 128 << 10,
};

static bool is_queued_kind(const struct code_operation *operation)
{
    return operation->task == CODE_CHILD || operation->task >= CODE_STEP;
}

struct tally {
    uint32_t step_lanes, steps, waits;
};

static struct tally tally_of(const struct code_row *code)
{
    const struct code_operation *operations = code->operations.elements;
    struct tally tally = {0, 0, 0};
    for (size_t i = 0; i < code->operations.count; i++) {
        const bool is_step = is_queued_kind(&operations[i]);
        const bool is_open = operations[i].state < OPERATION_COMPLETED;
        tally.steps += is_step;
        tally.step_lanes += is_step && is_open;
        tally.waits += !is_step && is_open;
    }
    return tally;
}

/* ---- the list of operations ---- */

static enum pawl_error operation_insert(struct decide *decide, struct run *run,
                                        const struct code_operation *operation,
                                        struct code_operation **inserted_out)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operations = code->operations.elements;
    const size_t count = code->operations.count, at = operation_position(code, operation->id);
    if (run->operation_capacity < count)
        run->operation_capacity = count;
    if (!ARENA_RESERVE(decide->arena, &operations, &run->operation_capacity, count + 1))
        return PAWL_E_NO_MEMORY;

    memmove(&operations[at + 1], &operations[at], (count - at) * sizeof *operations);
    operations[at] = *operation;
    code->operations = (struct list){operations, count + 1};
    *inserted_out = &operations[at];
    return PAWL_OK;
}

void code_operation_remove(struct code_row *code, struct code_operation *operation)
{
    const struct code_operation *operations = code->operations.elements;
    const size_t behind = --code->operations.count - (size_t)(operation - operations);
    memmove(operation, operation + 1, behind * sizeof *operation);
}

/* Returns the pending compensation of an operation that has completed, or NULL. */
static const struct pending_undo *compensation_find(const struct run *run, uint32_t id)
{
    /* The lane has ended, but these frames are enough to identify its work. */
    struct task_frame frames[] = {run->tokens->frames[0], {.task = CODE_FUNCTION, .round = id}};
    struct item_buffer buffer;
    const struct bytes item = wf_item_path(&(struct token){.frames = frames}, 1, &buffer);

    for (size_t i = run->undo_count; i-- > 0;)
        if (!run->undos[i].is_unknown && bytes_equal(run->undos[i].item, item))
            return &run->undos[i];
    return NULL;
}

/* A compensation does not record the type of the step that it reverses. The operation's name stands
 * in for it, because the SDKs name a declared step after its type. */
static struct bytes work_type(const struct undo_row *undo)
{
    if (!id128_is_none(undo->child))
        return undo->type;

    size_t start = undo->pointer.size;
    while (start > 0 && undo->pointer.data[start - 1] != '/')
        start--;
    return bytes_of(undo->pointer.data + start, undo->pointer.size - start);
}

/* Lists a completed step or child whose result the function does not use, as a drain lists the
 * loser of a race. It leaves the list when it is compensated or settled. `type` is empty if the
 * caller does not know it. */
static enum pawl_error work_list(struct decide *decide, struct run *run, uint32_t id,
                                 struct bytes type)
{
    const struct pending_undo *pending = compensation_find(run, id);
    if (pending == NULL || run->reliving != NULL) /* the original of a fork lists its own keys */
        return PAWL_OK;

    struct undo_row undo;
    TRY(wf_undo_get(decide, run, pending->number, &undo));

    uint32_t *item = ARENA_NEW(decide->arena, uint32_t);
    if (item == NULL)
        return PAWL_E_NO_MEMORY;
    *item = id;

    struct unknown_step step = {.task = undo.pointer,
                                .type = type.size > 0 ? type : work_type(&undo),
                                .items = {item, 1},
                                .is_interrupted = true};
    TRY(wf_undo_work_key(decide, run, &undo, &step.key));
    step.covered_by = step.key;
    return wf_unknown_add(decide, run, &step);
}

/* Lists the work of an operation whose result the function will never receive. */
static enum pawl_error unseen_result_list(struct decide *decide, struct run *run,
                                          struct code_operation *operation)
{
    if (operation->state != OPERATION_COMPLETED || !is_queued_kind(operation))
        return PAWL_OK;
    if (operation->task == CODE_CHILD)
        return work_list(decide, run, operation->id, bytes_of(NULL, 0));

    TRY(code_describe(run->definition, operation, decide->arena));
    return work_list(decide, run, operation->id, operation->own_task->call_type);
}

enum pawl_error code_losers_list(struct decide *decide, struct run *run, struct bytes ids)
{
    struct node_elements elements = node_elements_of(ids);
    if (elements.left > UNDOS_PENDING_MAX)
        return code_turn_reject(decide, "'losers' can have at most %d IDs", UNDOS_PENDING_MAX);

    for (struct bytes each; node_element_next(&elements, &each);) {
        int64_t id;
        if (!value_integer(each, &id) || id < 1 || id > run_code(&run->row)->operation_last)
            return code_turn_reject(decide, "'losers' must list the IDs of operations");
        TRY(work_list(decide, run, (uint32_t)id, bytes_of(NULL, 0)));
    }
    return PAWL_OK;
}

/* Removes an operation that has no lane, without giving the function an input. */
static enum pawl_error operation_discard(struct decide *decide, struct run *run,
                                         struct code_operation *operation)
{
    TRY(unseen_result_list(decide, run, operation));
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
    TRY(wf_token_split(decide, last, token_out));
    (*token_out)->frame_count = 2;
    (*token_out)->frames[1].round = (*token_out)->frames[1].item_offset = operation->id;
    run->row.has_lanes |= count >= DELTA_LANES_MIN;
    operation->state = OPERATION_OPEN;
    return PAWL_OK;
}

static enum pawl_error lane_open(struct decide *decide, struct run *run,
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
        return operation_discard(decide, run, operation);

    operation->outcome = outcome;
    operation->ended_us = decide->context->now_us;
    if (state == OPERATION_FAILED)
        operation->place = (struct list){failed_place(run, token), 1};
    return PAWL_OK;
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

    TRY(wf_listen_again(decide, run, wf_token_top(token)));
    return wf_halt_with_incident(decide, run, token, problem_reason(&decide->fault.problem));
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

enum pawl_error code_lanes_sweep(struct decide *decide, struct run *run)
{
    struct code_row *code = run_code(&run->row);
    for (struct token **at = &run->tokens->next; *at != NULL;) {
        struct token *token = *at;
        struct code_operation *operation = operation_find(code, token->frames[1].round);
        const bool is_cancelled = operation != NULL && operation->state == OPERATION_CANCELLED &&
                                  !must_drain(decide, run, token);
        if (is_cancelled) {
            TRY(code_lane_interrupt(decide, run, token));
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
        TRY(unseen_result_list(decide, run, &operations[i]));
    return PAWL_OK;
}

bool code_lanes_may_capture(const struct code_row *code, uint32_t id)
{
    const struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count && operations[i].id < id; i++)
        if (operation_has_lane(&operations[i]) && operations[i].own_task->compensation != NULL)
            return true;
    return false;
}

/* ---- the queue ---- */

static size_t cancelled_byte(const struct code_queue *queue, uint32_t id)
{
    assert(id >= queue->first_id);
    return id / 8 - queue->first_id / 8;
}

static bool is_queued_cancelled(const struct code_queue *queue, uint32_t id)
{
    const size_t at = cancelled_byte(queue, id);
    return at < queue->cancelled.size && (queue->cancelled.data[at] >> id % 8 & 1) != 0;
}

/* The ID may also be that of a finished wait, whose bit nothing reads. */
static enum pawl_error queued_cancel(struct decide *decide, struct code_queue *queue, uint32_t id)
{
    const size_t at = cancelled_byte(queue, id), before = queue->cancelled.size;
    const size_t size = at < before ? before : at + 1;
    if (size > CANCELLED_BYTES_MAX)
        return code_turn_reject(decide, "the cancelled step is behind more than %d others",
                                CANCELLED_BYTES_MAX * 8);

    uint8_t *bits = arena_alloc(decide->arena, size);
    if (bits == NULL)
        return PAWL_E_NO_MEMORY;
    if (before > 0)
        memcpy(bits, queue->cancelled.data, before);
    bits[at] |= (uint8_t)(1u << id % 8);
    queue->cancelled = bytes_of(bits, size);
    return PAWL_OK;
}

static void queue_pass(struct code_queue *queue, uint32_t id)
{
    const size_t passed = cancelled_byte(queue, id + 1);
    const struct bytes bits = queue->cancelled;
    queue->cancelled =
        passed < bits.size ? bytes_of(bits.data + passed, bits.size - passed) : bytes_of(NULL, 0);
    queue->first_id = id + 1;
    if (--queue->count == 0)
        *queue = (struct code_queue){.count = 0};
}

/* Returns the next recorded event. The events are the last member of a turn's row. */
static enum pawl_error event_next(struct decide *decide, const struct run *run,
                                  struct code_queue *queue, struct bytes *event_out)
{
    for (;; queue->turn++, queue->offset = 0) {
        struct bytes row;
        if (queue->turn > run_code(&run->row)->turn_count)
            return PAWL_E_CORRUPT;
        TRY(changes_get(&decide->changes, TABLE_TAKEN,
                        key_code_turn(decide->arena, run->id, queue->turn), &row));
        if (queue->offset > row.size)
            return PAWL_E_CORRUPT;

        struct value_cursor cursor = {row.data + queue->offset, row.data + row.size};
        if (queue->offset == 0)
            cursor.at = node_elements_of(value_map_part(row, BYTES_LITERAL("events"))).cursor.at;
        if (cursor.at == cursor.end)
            continue;

        TRY(value_take(&cursor, event_out));
        queue->offset = (uint32_t)(cursor.at - row.data);
        return PAWL_OK;
    }
}

static enum pawl_error inline_input_make(struct decide *decide,
                                         const struct code_operation *operation, uint32_t turn,
                                         struct bytes *input_out)
{
    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 3);
    pack_pair_unsigned(decide->scratch, "inline", operation->id);
    pack_pair_string(decide->scratch, "name", operation->name);
    pack_pair_unsigned(decide->scratch, "turn", turn);
    return wf_scratch_take(decide, begin, input_out);
}

/* Takes the first operation from the queue, and opens its lane unless it was cancelled. */
static enum pawl_error dequeue(struct decide *decide, struct run *run, bool *has_opened_out)
{
    struct code_queue *queue = &run_code(&run->row)->queue;
    struct code_command command;
    struct code_operation *operation;
    struct bytes event, name;
    do {
        TRY(event_next(decide, run, queue, &event));
        name = value_map_string(event, BYTES_LITERAL("command"));
    } while (!bytes_equal(name, BYTES_LITERAL("step")) &&
             !bytes_equal(name, BYTES_LITERAL("child")));

    TRY(code_command_read(decide, run, event, &command));
    if (command.is_inline)
        TRY(inline_input_make(decide, &command.operation, queue->turn, &command.value));
    *has_opened_out = !is_queued_cancelled(queue, command.operation.id);
    queue_pass(queue, command.operation.id);
    if (!*has_opened_out)
        return PAWL_OK;

    TRY(operation_insert(decide, run, &command.operation, &operation));
    return lane_open(decide, run, operation, command.value);
}

/* Large arguments and results lower the concurrency, instead of reaching the limit of a run. */
static bool has_room(struct run *run, struct tally tally)
{
    if (tally.steps == 0)
        return true;
    return tally.step_lanes < STEP_LANES_MAX && tally.steps < STEPS_OPEN_MAX &&
           wf_values_sweep(run).live < INSTANCE_BYTES_MAX / 4;
}

static enum pawl_error deferred_open(struct decide *decide, struct run *run, bool *has_opened)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count; i++) {
        const uint32_t id = operations[i].id;

        /* Until a turn consumes the error, it can become an incident, whose retry repeats the step
         * under its old key. That must not happen during or after the step's compensation. */
        if (operations[i].state == OPERATION_FAILED && is_queued_kind(&operations[i]))
            break;
        if (operations[i].state != OPERATION_DEFERRED)
            continue;
        if ((code->queue.count > 0 && code->queue.first_id < id) ||
            code_lanes_may_capture(code, id))
            break;

        TRY(lane_open(decide, run, &operations[i], value_null));
        *has_opened = true;
    }
    return PAWL_OK;
}

enum pawl_error code_lanes_fill(struct decide *decide, struct run *run, bool *has_opened_out)
{
    const struct code_row *code = run_code(&run->row);
    struct tally tally = tally_of(code);
    *has_opened_out = false;

    while (code->queue.count > 0 && has_room(run, tally)) {
        bool has_opened = false;
        while (!has_opened && code->queue.count > 0)
            TRY(dequeue(decide, run, &has_opened));
        tally.step_lanes += has_opened;
        tally.steps += has_opened;
        *has_opened_out |= has_opened;
    }
    return deferred_open(decide, run, has_opened_out);
}

/* ---- commands ---- */

enum pawl_error code_operation_add(struct decide *decide, struct run *run,
                                   const struct code_command *command, size_t offset)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operation;
    const uint32_t id = command->operation.id;
    if (id <= code->operation_last)
        return code_turn_reject(decide, "the operation %u follows %u, but IDs must ascend", id,
                                code->operation_last);
    code->operation_last = id;

    if (is_queued_kind(&command->operation)) {
        if (code->queue.count == 0)
            code->queue = (struct code_queue){
                .turn = code->turn_count, .offset = (uint32_t)offset, .first_id = id};
        code->queue.count++;
        return PAWL_OK;
    }

    if (tally_of(code).waits >= WAITS_MAX || code->operations.count >= OPERATIONS_MAX)
        return code_turn_reject(decide,
                                "a function can have at most %d open operations other than steps "
                                "and children; await some first, or use child workflows",
                                WAITS_MAX);
    TRY(operation_insert(decide, run, &command->operation, &operation));
    if (operation->task != CODE_COMPENSATE)
        return lane_open(decide, run, operation, command->value);
    operation->state = OPERATION_DEFERRED;
    return PAWL_OK;
}

enum pawl_error code_operation_cancel(struct decide *decide, struct run *run, uint32_t id)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operation = operation_find(code, id);
    if (operation == NULL) {
        const bool may_be_queued =
            code->queue.count > 0 && id >= code->queue.first_id && id <= code->operation_last;
        return may_be_queued ? queued_cancel(decide, &code->queue, id) : PAWL_OK;
    }

    if (!operation_has_lane(operation))
        return operation_discard(decide, run, operation);

    /* It ends now, so that a later command of the turn can have its lane. One that this turn has
     * opened has done nothing yet. */
    operation->state = OPERATION_CANCELLED;
    return code_lanes_sweep(decide, run);
}
