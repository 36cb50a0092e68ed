#include "workflow/tasks/code/inputs.h"

#include "proto/messages/fence_text.h"
#include "proto/value/counted.h"
#include "proto/value/handle.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/state/value.h"
#include "workflow/tasks/code/lanes.h"
#include "workflow/tasks/code/may_fail.h"
#include "workflow/tasks/code/tasks.h"
#include "workflow/tasks/code/wake.h"

enum { OFFER_BYTES_MAX = 512 << 10, OFFER_INPUTS_MAX = 2048 };

enum input_kind { INPUT_START, INPUT_CANCEL, INPUT_RESULT, INPUT_ERROR, INPUT_SIGNAL, INPUT_KINDS };

static const char *const kind_names[INPUT_KINDS] = {[INPUT_START] = "start",
                                                    [INPUT_CANCEL] = "cancel",
                                                    [INPUT_RESULT] = "result",
                                                    [INPUT_ERROR] = "error",
                                                    [INPUT_SIGNAL] = "signal"};

struct input {
    enum input_kind kind;
    uint32_t id;    /* of its operation */
    uint32_t value; /* of a signal: the whole event */
    uint64_t at_us;
    enum tolerance tolerance; /* of its operation */
};

enum pawl_error code_turn_outdate(struct decide *decide)
{
    decide->is_turn_rejected = true;
    return PAWL_E_STALE;
}

static struct input start_input(const struct run *run)
{
    const struct task_frame *function = &run->tokens->frames[1];
    return (struct input){INPUT_START, .value = function->input, .at_us = function->started_us};
}

static struct input outcome_input(const struct decide *decide, const struct run *run,
                                  const struct code_operation *operation)
{
    return (struct input){operation->state == OPERATION_FAILED ? INPUT_ERROR : INPUT_RESULT,
                          operation->id, operation->outcome, operation->ended_us,
                          code_tolerance(decide, run, operation)};
}

static struct input signal_input(const struct pending_event *arrival)
{
    return (struct input){INPUT_SIGNAL, .value = arrival->value, .at_us = arrival->at_us};
}

static void signal_pack(struct bytes event, struct buffer *out)
{
    const struct bytes data = value_map_part(event, BYTES_LITERAL("data"));
    char name[SIGNAL_NAME_BYTES + 1];
    uint64_t sum[2];
    wf_event_sum(event, sum);
    code_signal_name(sum, name);

    pack_pair_string(out, "signal", bytes_string(name));
    pack_pair_string(out, "type", value_map_string(event, BYTES_LITERAL("type")));
    pack_text(out, "value");
    pack_value(out, data.size > 0 ? data : value_null);
}

static void start_pack(const struct run *run, struct bytes value, struct buffer *out)
{
    pack_pair_id(out, "run", run->id);
    pack_pair_string(out, "workflowId", run->row.workflow_id);
    pack_pair_string(out, "startedBy", run->row.started_by);
    pack_optional_string(out, "baggage", run->row.baggage);
    pack_optional_flag(out, "mayFail", run->definition->may_fail);
    if (run->row.parent_workflow_id.size > 0) {
        pack_pair_string(out, "parentWorkflowId", run->row.parent_workflow_id);
        pack_pair_id(out, "parentRun", run->row.parent.run);
    }
    pack_text(out, "value");
    pack_value(out, value);
}

static void input_pack(const struct run *run, const struct input *input, struct bytes value,
                       struct buffer *out)
{
    const struct counted members = counted_map(out);
    pack_pair_string(out, "input", bytes_string(kind_names[input->kind]));
    pack_pair_unsigned(out, "at", input->at_us / 1000);

    if (input->kind == INPUT_START) {
        start_pack(run, value, out);
    } else if (input->kind == INPUT_SIGNAL) {
        signal_pack(value, out);
    } else if (input->kind != INPUT_CANCEL) {
        pack_pair_unsigned(out, "id", input->id);
        pack_text(out, input->kind == INPUT_ERROR ? "error" : "value");
        pack_value(out, value);
    }
    if (input->kind == INPUT_ERROR)
        pack_optional_flag(out, "mayFail", code_error_may_fail(value, input->tolerance));
    counted_close(members);
}

/* ---- offering ---- */

struct inputs {
    struct input *all; /* oldest first */
    size_t count;
};

static void input_add(struct inputs *inputs, struct input input)
{
    size_t at = inputs->count++;
    for (; at > 0 && inputs->all[at - 1].at_us > input.at_us; at--)
        inputs->all[at] = inputs->all[at - 1];
    inputs->all[at] = input;
}

/* Asks for all events before it reports one as missing, so that they are loaded together. */
static enum pawl_error signals_find(struct decide *decide, struct run *run, struct inputs *inputs)
{
    const struct code_row *code = run_code(&run->row);
    const struct pending_event *arrivals = run->row.arrivals.elements;
    enum pawl_error result = PAWL_OK;
    uint64_t latest_us = 0;
    if (code->phase != CODE_RUNNING || node_elements_of(code->signals).left == 0)
        return PAWL_OK;

    /* No signal overtakes one that is still in the backlog. */
    const struct event_number waiting = wf_backlog_awaited(run);
    const size_t count_before = inputs->count;
    for (size_t i = 0; i < run->row.arrivals.count; i++) {
        struct input input = signal_input(&arrivals[i]);
        struct bytes event;
        const enum pawl_error error = wf_value_get(decide, run, input.value, &event);
        if (error == PAWL_E_NOT_LOADED) {
            result = error;
            continue;
        }
        TRY(error);

        /* Signals keep their order, whatever the clock has done. */
        latest_us = input.at_us = input.at_us > latest_us ? input.at_us : latest_us;
        if (code_awaits_signal(code, event) && event_number_is_before(arrivals[i].number, waiting))
            input_add(inputs, input);
    }
    TRY(result);

    const bool needs_more = inputs->count == count_before && waiting.index != EVENT_NOWHERE.index;
    return needs_more ? wf_look_later(decide, run) : PAWL_OK;
}

/* The function must learn of completed work, or it could not clean up after it. A timer that fires
 * after the cancel must not move the function on. */
static bool precedes_cancel(const struct code_row *code, const struct code_operation *operation)
{
    return !code->is_cancel_first &&
           (operation->ended_us <= code->cancelled_us ||
            (operation->state == OPERATION_COMPLETED && operation_is_work(operation)));
}

static enum pawl_error inputs_find(struct decide *decide, struct run *run, struct inputs *inputs)
{
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code->operations.elements;
    const size_t capacity = code->operations.count + run->row.arrivals.count + 1;
    *inputs = (struct inputs){.all = arena_room(decide->arena, capacity * sizeof *inputs->all)};

    if (code->turn_count == 0) {
        input_add(inputs, start_input(run));
        return PAWL_OK;
    }

    for (size_t i = 0; i < code->operations.count; i++)
        if (operations[i].state >= OPERATION_COMPLETED &&
            (code->cancelled_us == 0 || precedes_cancel(code, &operations[i])))
            input_add(inputs, outcome_input(decide, run, &operations[i]));
    if (code->cancelled_us != 0)
        inputs->all[inputs->count++] = (struct input){INPUT_CANCEL, .at_us = code->cancelled_us};
    return signals_find(decide, run, inputs);
}

/* Keeps the inputs that fit into one turn step, and loads their values together. */
static enum pawl_error inputs_limit(struct decide *decide, struct run *run, struct inputs *inputs)
{
    enum pawl_error result = PAWL_OK;
    size_t bytes = 0;
    for (size_t i = 0; i < inputs->count; i++) {
        struct bytes value;
        const enum pawl_error error = wf_value_get(decide, run, inputs->all[i].value, &value);
        if (error == PAWL_E_NOT_LOADED) {
            result = error;
            continue;
        }
        TRY(error);

        bytes += value_whole_size(value);
        if (i == OFFER_INPUTS_MAX || (i > 0 && bytes > OFFER_BYTES_MAX))
            inputs->count = i;
    }
    return result;
}

enum pawl_error code_inputs_offer(struct decide *decide, struct run *run, struct bytes *offer_out)
{
    const struct code_row *code = run_code(&run->row);
    struct buffer *out = decide->scratch;
    char fence[FENCE_TEXT_BYTES] = "";
    struct inputs inputs;
    *offer_out = bytes_of(NULL, 0);
    TRY(wf_page_in_outcomes(decide, run));
    TRY(inputs_find(decide, run, &inputs));
    if (inputs.count == 0 && !code->has_more && !code_is_woken(run))
        return PAWL_OK;

    TRY(inputs_limit(decide, run, &inputs));
    if (code->turn_count > 0)
        fence_format(&code->fence, fence);

    const size_t begin = out->size;
    pack_map(out, 4);
    pack_pair_unsigned(out, "turn", code->turn_count);
    pack_pair_string(out, "fence", bytes_string(fence));
    pack_text(out, "more");
    pack_bool(out, code->has_more);
    pack_text(out, "inputs");
    pack_array(out, (uint32_t)inputs.count);
    for (size_t i = 0; i < inputs.count; i++) {
        struct bytes value;
        TRY(wf_value_get(decide, run, inputs.all[i].value, &value));
        input_pack(run, &inputs.all[i], value, out);
    }
    return wf_scratch_take(decide, begin, offer_out);
}

/* ---- consuming ---- */

static enum pawl_error outcome_take(struct decide *decide, struct run *run, struct bytes event,
                                    struct input *input)
{
    struct code_row *code = run_code(&run->row);
    int64_t id;
    if (!value_integer(value_map_part(event, BYTES_LITERAL("id")), &id) || id < 1 || id > INT32_MAX)
        return code_turn_reject(decide, "a result or an error needs the 'id' of its operation");

    TRY(wf_page_in_operation(decide, run, (uint32_t)id));
    struct code_operation *operation = operation_find(code, (uint32_t)id);
    if (operation == NULL || operation->state < OPERATION_COMPLETED ||
        outcome_input(decide, run, operation).kind != input->kind)
        return code_turn_outdate(decide);

    *input = outcome_input(decide, run, operation);
    run->has_slept |= operation->task == CODE_SLEEP;
    code_operation_remove(code, operation);
    return input->kind == INPUT_ERROR ? wf_caught_operation(decide, run, (uint32_t)id) : PAWL_OK;
}

static enum pawl_error signal_take(struct decide *decide, struct run *run, struct bytes event,
                                   struct input *input)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    uint64_t wanted[2], sum[2];
    if (!code_signal_parse(value_map_string(event, BYTES_LITERAL("signal")), wanted))
        return code_turn_reject(decide, "'signal' must be the `signal` of an input");

    for (size_t i = 0; i < run->row.arrivals.count; i++) {
        struct bytes arrived;
        TRY(wf_value_get(decide, run, arrivals[i].value, &arrived));
        wf_event_sum(arrived, sum);
        if (sum[0] != wanted[0] || sum[1] != wanted[1])
            continue;

        *input = signal_input(&arrivals[i]);
        return wf_arrival_consume(decide, run, i, arrived);
    }
    return code_turn_outdate(decide);
}

static enum pawl_error cancel_take(struct decide *decide, struct code_row *code,
                                   struct input *input)
{
    /* A step has completed since the offer. No further one starts, so this cannot go on. */
    const struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count && !code->is_cancel_first; i++)
        if (operations[i].state == OPERATION_COMPLETED && operations[i].task >= CODE_STEP)
            return code_turn_outdate(decide);

    input->at_us = code->cancelled_us;
    code->cancelled_us = 0;
    return input->at_us != 0 ? PAWL_OK : code_turn_outdate(decide);
}

static enum pawl_error input_take(struct decide *decide, struct run *run, struct bytes event,
                                  struct input *input)
{
    struct code_row *code = run_code(&run->row);
    switch (input->kind) {
    case INPUT_START: /* turn.c allows it only as the first event of all */
        *input = start_input(run);
        return PAWL_OK;
    case INPUT_CANCEL:
        return cancel_take(decide, code, input);
    case INPUT_RESULT:
    case INPUT_ERROR:
        return outcome_take(decide, run, event, input);
    case INPUT_SIGNAL:
        return signal_take(decide, run, event, input);
    case INPUT_KINDS:
        break;
    }
    return code_turn_reject(decide, "an event of a turn is neither a command nor a known input");
}

enum pawl_error code_input_consume(struct decide *decide, struct run *run, struct bytes event)
{
    const struct bytes name = value_map_string(event, BYTES_LITERAL("input"));
    struct input input = {.kind = INPUT_START};
    struct bytes value;
    int64_t at_ms;
    while (input.kind < INPUT_KINDS && !bytes_equal(bytes_string(kind_names[input.kind]), name))
        input.kind++;
    TRY(input_take(decide, run, event, &input));

    /* A fork must give the function exactly what it saw, including the ID of the original run. */
    if (run->reliving != NULL) {
        pack_value(decide->scratch, event);
        return PAWL_OK;
    }

    if (value_integer(value_map_part(event, BYTES_LITERAL("at")), &at_ms)) {
        if (at_ms < 0 || at_ms > INT64_MAX / 1000)
            return code_turn_reject(decide, "'at' must be a time in milliseconds since 1970");
        input.at_us = (uint64_t)at_ms * 1000;
    }
    TRY(wf_value_get(decide, run, input.value, &value));
    input_pack(run, &input, value, decide->scratch);
    return PAWL_OK;
}
