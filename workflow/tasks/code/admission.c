/* Limits how many operations of a function run concurrently.
 *
 * A running operation has a *lane*, which is a token in the run's header. A function may request
 * far more operations than the header can hold, or than one decision could remove when the run
 * finishes. Under rules 2, the excess waits instead of failing, so an operation can pass through
 * these stages:
 *
 * 1. A queued operation exists only as a command in a recorded turn (queue.c).
 * 2. A deferred operation is in the header, but has no lane. Only two kinds use this stage: a sleep
 *    waits until it is among those due first, and a `compensate` waits for earlier work.
 * 3. An open operation has a lane.
 * 4. A completed or failed operation keeps its outcome in the header until a turn consumes it.
 *
 * The operations of one queue enter the header in the order of their IDs. A kind that has nothing
 * in the header always has room for one operation, so the other kinds cannot starve it.
 *
 * For example, a function requests 200 small steps. The first 64 get lanes, and each one that
 * finishes admits another. If no turn consumes the results, admission stops at 128 steps in the
 * header, which is STEP_LANES_MAX plus PENDING_MAX.
 */
#include "workflow/tasks/code/admission.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/state/value.h"
#include "workflow/tasks/code/lanes.h"
#include "workflow/tasks/code/queue.h"
#include "workflow/tasks/code/tasks.h"

enum {
    STEP_LANES_MAX = 64,
    SLEEP_LANES_MAX = 64,
    UNQUEUED_MAX = BRANCHES_MAX - STEP_LANES_MAX - 2, /* open operations of kinds without a queue */
    PENDING_MAX = 64,        /* outcomes of one kind beyond its limit, which no turn has consumed */
    OPERATIONS_MAX_1 = 1024, /* in the header, under rules 1 */
    OPERATIONS_MAX = 32768,

    /* One decision must be able to end the run. The lanes that only wait share this many of its
     * writes; the rest is for steps, sleeps, signals and compensations. */
    ENDING_WRITES_MAX = 2200,
    RESERVED_LANES = 16, /* for each kind, whatever the others use */
};

static const struct {
    uint32_t open_max, ending_writes;
} limits[QUEUE_NONE + 1] = {
    [QUEUE_OF_SIGNALS] = {1, 0}, /* which keeps their order */
    [QUEUE_OF_LISTENS] = {1024, 2},
    [QUEUE_OF_HUMANS] = {UNQUEUED_MAX, 8},
    [QUEUE_OF_SLEEPS] = {4096, 0},
    [QUEUE_OF_CHILDREN] = {1024, 2},
    [QUEUE_OF_STEPS] = {STEP_LANES_MAX, 0},
};

/* Counts the operations in the header by kind. `open` counts those without an outcome, and
 * `ending_writes` is the used part of ENDING_WRITES_MAX. */
struct tally {
    uint32_t open[QUEUE_NONE + 1], all[QUEUE_NONE + 1];
    uint32_t ending_writes;
};

static void tally_add(struct tally *tally, const struct run *run,
                      const struct code_operation *operation)
{
    const enum queue_kind kind =
        operation->stopping_step != 0 ? QUEUE_NONE : code_queue_kind(run, operation->task);
    tally->all[kind]++;
    if (operation->state >= OPERATION_COMPLETED) {
        tally->ending_writes += limits[kind].ending_writes > 0; /* the row of its outcome */
        return;
    }

    tally->open[kind]++;
    if (limits[kind].ending_writes > 0)
        tally->ending_writes +=
            limits[kind].ending_writes + operation->has_argument_row + (operation->timeout_us != 0);
}

static struct tally tally_of(const struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code->operations.elements;
    struct tally tally = {.ending_writes = 0};
    for (size_t i = 0; i < code->operations.count; i++)
        tally_add(&tally, run, &operations[i]);
    return tally;
}

/* ---- opening lanes ---- */

static bool has_room(struct run *run, const struct tally *tally, enum queue_kind kind)
{
    const uint32_t open = tally->open[kind], open_max = limits[kind].open_max;
    if (tally->all[kind] == 0)
        return true;
    if (open >= open_max || tally->all[kind] >= open_max + PENDING_MAX)
        return false;
    if (limits[kind].ending_writes > 0 && open >= RESERVED_LANES &&
        tally->ending_writes >= ENDING_WRITES_MAX)
        return false;
    if (kind == QUEUE_OF_CHILDREN && run->undo_count + open >= UNDOS_PENDING_MAX)
        return false;
    if (kind == QUEUE_OF_SLEEPS || kind == QUEUE_OF_LISTENS)
        return true;

    /* Large arguments and results lower the concurrency, instead of reaching the limit of a run. */
    return wf_values_sweep(run).live < INSTANCE_BYTES_MAX / 4;
}

static enum pawl_error queued_open(struct decide *decide, struct run *run, enum queue_kind kind,
                                   bool *has_opened)
{
    if (!code_queue_has_before(run, kind, UINT32_MAX))
        return PAWL_OK;

    struct tally tally = tally_of(run);
    while (code_queue_has_before(run, kind, UINT32_MAX) && has_room(run, &tally, kind)) {
        struct code_command command;
        struct code_operation *operation;
        TRY(code_queue_take(decide, run, kind, &command));
        if (command.operation.id == 0)
            break;

        TRY(code_operation_insert(decide, run, &command.operation, &operation));
        operation->has_argument_row =
            limits[kind].ending_writes > 0 && command.value.size > VALUE_REPEATED_BYTES_MAX;
        tally_add(&tally, run, operation);
        if (kind == QUEUE_OF_SLEEPS)
            operation->state = OPERATION_DEFERRED;
        else
            TRY(code_lane_open(decide, run, operation, command.value));
        *has_opened = true;
    }
    return PAWL_OK;
}

struct sleeps {
    struct code_operation *first_deferred, *last_open; /* by the time at which they are due */
    uint32_t open_count;
};

static struct sleeps sleeps_of(const struct code_row *code)
{
    struct code_operation *operations = code->operations.elements;
    struct sleeps sleeps = {.open_count = 0};
    for (size_t i = 0; i < code->operations.count; i++) {
        struct code_operation *each = &operations[i];
        if (each->task != CODE_SLEEP || each->stopping_step != 0)
            continue;

        sleeps.open_count += each->state == OPERATION_OPEN;
        if (each->state == OPERATION_OPEN &&
            (sleeps.last_open == NULL || each->until_us >= sleeps.last_open->until_us))
            sleeps.last_open = each;
        if (each->state == OPERATION_DEFERRED &&
            (sleeps.first_deferred == NULL || each->until_us < sleeps.first_deferred->until_us))
            sleeps.first_deferred = each;
    }
    return sleeps;
}

/* Gives lanes, and thus timers, to the SLEEP_LANES_MAX sleeps that are due first. If all of those
 * lanes are in use, an earlier sleep replaces the one that is due last, which is deferred again. */
static enum pawl_error sleeps_open(struct decide *decide, struct run *run, bool *has_opened)
{
    for (;;) {
        const struct sleeps sleeps = sleeps_of(run_code(&run->row));
        const bool is_full = sleeps.open_count >= SLEEP_LANES_MAX;
        if (sleeps.first_deferred == NULL ||
            (is_full && sleeps.first_deferred->until_us >= sleeps.last_open->until_us))
            return PAWL_OK;

        if (is_full) {
            struct token *token = code_lane_find(run, sleeps.last_open->id);
            TRY(code_lane_interrupt(decide, run, token));
            wf_token_wait(token, BRANCH_JOINED);
            sleeps.last_open->state = OPERATION_DEFERRED;
        }
        TRY(code_lane_open(decide, run, sleeps.first_deferred, value_null));
        *has_opened = true;
    }
}

/* Returns how many `compensate` operations can have lanes together. Each covers the whole run, so
 * two would run its compensations out of order. A run that has started below cluster version 15,
 * and therefore keeps no notes, must still replay as it was decided. */
static uint32_t compensate_lanes_max(const struct run *run)
{
    return run->row.keeps_notes ? 1 : UNQUEUED_MAX;
}

/* Starts each deferred `compensate` once no earlier operation can still store a compensation. */
static enum pawl_error compensations_open(struct decide *decide, struct run *run, bool *has_opened)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operations = code->operations.elements;
    uint32_t count = 0;
    for (size_t i = 0; i < code->operations.count && count < compensate_lanes_max(run); i++) {
        const uint32_t id = operations[i].id;
        count += operations[i].task == CODE_COMPENSATE && operations[i].state < OPERATION_COMPLETED;

        /* Until a turn consumes the error, it can become an incident, whose retry repeats the step
         * under its old key. That must not happen during or after the step's compensation. */
        if (operations[i].state == OPERATION_FAILED && operation_is_work(&operations[i]))
            break;
        if (operations[i].state != OPERATION_DEFERRED || operations[i].task != CODE_COMPENSATE)
            continue;
        if (code_queue_has_before(run, QUEUE_OF_STEPS, id) ||
            code_queue_has_before(run, QUEUE_OF_CHILDREN, id) || code_lanes_may_capture(code, id))
            break;

        TRY(code_lane_open(decide, run, &operations[i], value_null));
        *has_opened = true;
    }
    return PAWL_OK;
}

enum pawl_error code_lanes_fill(struct decide *decide, struct run *run, bool *has_opened_out)
{
    const struct code_row *code = run_code(&run->row);
    *has_opened_out = false;
    if (code->is_holding)
        return PAWL_OK;
    if (code->ending != ENDING_NONE)
        return queued_open(decide, run, QUEUE_OF_SIGNALS, has_opened_out);

    for (enum queue_kind kind = 0; kind < QUEUE_NONE; kind++)
        TRY(queued_open(decide, run, kind, has_opened_out));
    TRY(sleeps_open(decide, run, has_opened_out));
    return compensations_open(decide, run, has_opened_out);
}

/* ---- commands ---- */

/* Cancels a step, and adds an operation that waits for the report of the step's worker. That
 * operation completes immediately if the step is not running, or if no lane is available. */
static enum pawl_error stop_add(struct decide *decide, struct run *run,
                                const struct code_command *command)
{
    const struct token *lane = code_lane_find(run, command->stopped_id);
    const struct step_row *step = lane != NULL ? &lane->row.awaited : NULL;
    if (step != NULL && (step->is_child || step->is_human || step->is_undo))
        return code_turn_reject(decide, "'operation' must be the ID of an earlier step");

    struct code_operation stop = command->operation, *operation;
    stop.has_stopped = step == NULL || !step_is_running(step);
    stop.stopping_step = stop.has_stopped ? 0 : lane->row.step;
    const bool waits = !stop.has_stopped && tally_of(run).open[QUEUE_NONE] < UNQUEUED_MAX;

    TRY(code_operation_cancel(decide, run, command->stopped_id));
    TRY(code_operation_insert(decide, run, &stop, &operation));
    if (waits)
        return code_lane_open(decide, run, operation, value_null);

    /* Thousands of completed stops can wait in the header for a turn, so drop their labels. */
    *operation = (struct code_operation){.id = stop.id,
                                         .task = stop.task,
                                         .has_stopped = stop.has_stopped,
                                         .state = OPERATION_COMPLETED,
                                         .ended_us = decide->context->now_us};
    return code_stop_result(decide, run, &stop, &operation->outcome);
}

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

    if (command->kind != COMMAND_STOP &&
        code_queue_kind(run, command->operation.task) != QUEUE_NONE)
        return code_queue_add(decide, run, &command->operation, offset);

    const bool has_rules_2 = run_has_rules_2(&run->row);
    const uint32_t count_max = has_rules_2 ? OPERATIONS_MAX : OPERATIONS_MAX_1;
    if (code->operations.count >= count_max)
        return code_turn_reject(
            decide, "a function can have at most %u operations whose outcomes it has not consumed",
            count_max);
    if (command->kind == COMMAND_STOP)
        return stop_add(decide, run, command);
    if (!has_rules_2 && tally_of(run).open[QUEUE_NONE] >= UNQUEUED_MAX)
        return code_turn_reject(decide,
                                "a function can have at most %d open operations other than steps "
                                "and children; await some first, or use child workflows",
                                UNQUEUED_MAX);

    TRY(code_operation_insert(decide, run, &command->operation, &operation));
    if (operation->task != CODE_COMPENSATE)
        return code_lane_open(decide, run, operation, command->value);
    operation->state = OPERATION_DEFERRED;
    return PAWL_OK;
}

enum pawl_error code_operation_cancel(struct decide *decide, struct run *run, uint32_t id)
{
    struct code_row *code = run_code(&run->row);
    struct code_operation *operation = operation_find(code, id);
    if (operation == NULL)
        return code_queue_cancel(decide, run, id);
    if (!operation_has_lane(operation))
        return code_operation_discard(decide, run, operation);

    /* Remove the lane immediately, so that a later command of this turn can use its capacity. A
     * lane that this same turn has opened has not started any work yet. */
    operation->state = OPERATION_CANCELLED;
    return code_lanes_sweep(decide, run);
}
