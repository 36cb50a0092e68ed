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
 * An operation that only waits can be paged out in stages 2 to 4 (rows/code/pages.h). It still
 * counts as being in the header here, because a replay has no pages and must admit the same ones.
 *
 * Each kind has its own limit. Children, listens and human tasks also share a *budget*, which
 * bounds the rows that ending them would delete. A detached step gives its slot to the next step.
 * The steps beyond STEP_LANES_MAX take nothing from the other kinds: a log entry has room for
 * them (ENTRY_WRITES_MAX).
 *
 * The operations of one queue enter the header in the order of their IDs. A kind that has nothing
 * in the header always has room for one operation, so the other kinds cannot starve it.
 *
 * For example, a function requests 200 small steps. The first 64 get lanes, and each one that
 * finishes admits another. If no turn consumes the results, admission stops at 128 steps in the
 * header, which is STEP_LANES_MAX plus PENDING_MAX.
 */
#include "workflow/tasks/code/admission.h"

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/state/value.h"
#include "workflow/run/undo_pages/undo_pages.h"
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

    STEPS_MAX = 500, /* with those that are detached */

    /* A step's own row, assignment, arguments, checkpoint and last error, and either its two
     * timeouts or the three rows of a callback. */
    STEP_ENDING_WRITES = 8,

    /* Operations start while the run holds less than this in arguments and results. */
    LIVE_BYTES_MAX = INSTANCE_BYTES_MAX / 4,
};

_Static_assert((STEPS_MAX - STEP_LANES_MAX) * STEP_ENDING_WRITES <=
                   ENTRY_WRITES_MAX - DECISION_WRITES_MAX,
               "one log entry must be able to end all detached steps");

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
    uint32_t freed_slots; /* by the open steps */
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
    tally->freed_slots += operation->frees_slot;
    if (limits[kind].ending_writes > 0)
        tally->ending_writes += limits[kind].ending_writes + operation_extra_writes(operation);
}

static void paged_tally_add(struct tally *tally, const struct run *run)
{
    for (uint32_t task = CODE_SLEEP; task <= CODE_STEP; task++) {
        const enum queue_kind kind = code_queue_kind(run, task);
        const uint32_t open = paged_count(&run->row, PAGED_OPEN + task);
        const uint32_t ended = paged_count(&run->row, PAGED_ENDED + task);
        tally->open[kind] += open;
        tally->all[kind] += open + ended;
        if (limits[kind].ending_writes > 0)
            tally->ending_writes += open * limits[kind].ending_writes + ended;
    }
    tally->ending_writes += paged_count(&run->row, PAGED_EXTRA_WRITES);
    tally->freed_slots += paged_count(&run->row, PAGED_FREED_SLOTS);
}

static struct tally tally_of(const struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code->operations.elements;
    struct tally tally = {.ending_writes = 0};
    for (size_t i = 0; i < code->operations.count; i++)
        tally_add(&tally, run, &operations[i]);
    if (run_paging(&run->row) != NULL)
        paged_tally_add(&tally, run);
    return tally;
}

/* ---- opening lanes ---- */

static bool has_room(const struct decide *decide, struct run *run, const struct tally *tally,
                     enum queue_kind kind)
{
    const uint32_t open = tally->open[kind], open_max = limits[kind].open_max;
    if (tally->all[kind] == 0)
        return true;

    const bool may_reuse_slots = kind == QUEUE_OF_STEPS && tally->all[kind] < STEPS_MAX;
    const uint32_t slots = open_max + (may_reuse_slots ? tally->freed_slots : 0);
    if (open >= slots || tally->all[kind] >= slots + PENDING_MAX)
        return false;
    if (limits[kind].ending_writes > 0 && open >= RESERVED_LANES &&
        tally->ending_writes >= ENDING_WRITES_MAX)
        return false;
    if (kind == QUEUE_OF_CHILDREN && wf_undo_total(run) + open >= wf_undo_limit(decide))
        return false;
    if (kind == QUEUE_OF_SLEEPS || kind == QUEUE_OF_LISTENS)
        return true;

    /* Large arguments and results lower the concurrency, instead of reaching the limit of a run.
     * Detached steps can hold all of LIVE_BYTES_MAX, and must not starve the other kinds. */
    const bool has_own_share =
        kind != QUEUE_OF_STEPS && tally->open[QUEUE_OF_STEPS] > STEP_LANES_MAX;
    return wf_values_sweep(run).live < (has_own_share ? 2 * LIVE_BYTES_MAX : LIVE_BYTES_MAX);
}

static enum pawl_error queued_open(struct decide *decide, struct run *run, enum queue_kind kind,
                                   bool *has_opened)
{
    if (!code_queue_has_before(run, kind, UINT32_MAX))
        return PAWL_OK;

    struct tally tally = tally_of(run);
    while (code_queue_has_before(run, kind, UINT32_MAX) && has_room(decide, run, &tally, kind)) {
        struct code_command command;
        struct code_operation *operation;
        TRY(code_queue_take(decide, run, kind, &command));
        if (command.operation.id == 0)
            break;

        code_operation_insert(decide, run, &command.operation, &operation);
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

struct sleep {
    uint32_t id; /* 0: there is none */
    uint64_t until_us;
};

struct sleeps {
    struct sleep first_deferred, last_open;
    uint32_t open_count;
};

static bool is_due_before(struct sleep a, struct sleep b)
{
    return a.until_us < b.until_us || (a.until_us == b.until_us && a.id < b.id);
}

static void sleep_note(struct sleeps *sleeps, struct sleep sleep, uint8_t stage)
{
    sleeps->open_count += stage == OPERATION_OPEN;
    if (stage == OPERATION_OPEN && is_due_before(sleeps->last_open, sleep))
        sleeps->last_open = sleep;
    if (stage == OPERATION_DEFERRED &&
        (sleeps->first_deferred.id == 0 || is_due_before(sleep, sleeps->first_deferred)))
        sleeps->first_deferred = sleep;
}

static bool paged_sleep_note(const struct stub *stub, void *sleeps)
{
    if (stub->task == CODE_SLEEP)
        sleep_note(sleeps, (struct sleep){le32_get(stub->id), le64_get(stub->until_us)},
                   stub->stage);
    return false;
}

/* Leaves `first_deferred` empty if no sleep can need a lane. */
static enum pawl_error sleeps_find(struct decide *decide, const struct run *run,
                                   struct sleeps *sleeps)
{
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code->operations.elements;
    *sleeps = (struct sleeps){.open_count = 0};
    for (size_t i = 0; i < code->operations.count; i++)
        if (operations[i].task == CODE_SLEEP && operations[i].stopping_step == 0)
            sleep_note(sleeps, (struct sleep){operations[i].id, operations[i].until_us},
                       operations[i].state);

    /* A deferred sleep that is paged out has already been compared with the open ones. */
    const uint32_t paged = paged_count(&run->row, PAGED_OPEN + CODE_SLEEP);
    const uint32_t deferred = paged_count(&run->row, PAGED_DEFERRED);
    const bool is_full = sleeps->open_count + paged - deferred >= SLEEP_LANES_MAX;
    if (paged == 0 || (sleeps->first_deferred.id == 0 && (deferred == 0 || is_full)))
        return PAWL_OK;
    return pages_search(&decide->changes, run->id, &run->row,
                        (struct stub_filter){paged_sleep_note, sleeps, .is_unique = false},
                        &(bool){false});
}

/* Gives lanes, and thus timers, to the SLEEP_LANES_MAX sleeps that are due first. If all of those
 * lanes are in use, an earlier sleep replaces the one that is due last, which is deferred again. */
static enum pawl_error sleeps_open(struct decide *decide, struct run *run, bool *has_opened)
{
    const struct code_row *code = run_code(&run->row);
    for (;;) {
        struct sleeps sleeps;
        TRY(sleeps_find(decide, run, &sleeps));
        const bool is_full = sleeps.open_count >= SLEEP_LANES_MAX;
        if (sleeps.first_deferred.id == 0 ||
            (is_full && sleeps.first_deferred.until_us >= sleeps.last_open.until_us))
            return PAWL_OK;

        if (is_full) {
            TRY(wf_page_in_operation(decide, run, sleeps.last_open.id));
            struct token *token = code_lane_find(run, sleeps.last_open.id);
            TRY(code_lane_interrupt(decide, run, token));
            wf_token_wait(token, BRANCH_JOINED);
            operation_find(code, sleeps.last_open.id)->state = OPERATION_DEFERRED;
        }
        TRY(wf_page_in_operation(decide, run, sleeps.first_deferred.id));
        TRY(code_lane_open(decide, run, operation_find(code, sleeps.first_deferred.id),
                           value_null));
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
    TRY(wf_page_in_operation(decide, run, command->stopped_id));
    const struct token *lane = code_lane_find(run, command->stopped_id);
    const struct step_row *step = lane != NULL ? &lane->row.awaited : NULL;
    if (step != NULL && (step->is_child || step->is_human || step->is_undo))
        return code_turn_reject(decide, "'operation' must be the ID of an earlier step");

    struct code_operation stop = command->operation, *operation;
    stop.has_stopped = step == NULL || !step_is_running(step);
    stop.stopping_step = stop.has_stopped ? 0 : lane->row.step;
    const bool waits = !stop.has_stopped && tally_of(run).open[QUEUE_NONE] < UNQUEUED_MAX;

    TRY(code_operation_cancel(decide, run, command->stopped_id));
    code_operation_insert(decide, run, &stop, &operation);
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
    if (code->operations.count + paged_count(&run->row, PAGED_ALL) >= count_max)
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

    code_operation_insert(decide, run, &command->operation, &operation);
    if (operation->task != CODE_COMPENSATE)
        return code_lane_open(decide, run, operation, command->value);
    operation->state = OPERATION_DEFERRED;
    return wf_page_in_all(decide, run);
}

enum pawl_error code_operation_cancel(struct decide *decide, struct run *run, uint32_t id)
{
    struct code_row *code = run_code(&run->row);
    if (!WF_MUTANT(PAGED_CANCEL_LOST))
        TRY(wf_page_in_operation(decide, run, id));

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
