/* Stops a function that would end without the outcome of work that it has started.
 *
 * The check looks only at what the function has consumed or cancelled. Whether a step is queued,
 * running or finished makes no difference, so a test finds the same mistake as production.
 *
 * The turn with such an ending is not recorded, because then no correction of the code could apply
 * to the run. The report is decided again without it, and the next turn step stops with a doubt
 * before it is dispatched. After a retry, a worker takes the turn again. After `retry --accept`,
 * the same ending passes, and omissions.c lists what it drops.
 *
 * For example, `names.forEach(async (name) => await pay(name))` is followed by a return. No payment
 * starts. The author writes a loop and retries the run, which then pays everyone.
 */
#include "workflow/tasks/code/dropped_work.h"

#include "workflow/run/decision/sum.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/warnings/watch.h"
#include "workflow/tasks/code/inputs.h"
#include "workflow/tasks/code/queue.h"
#include "workflow/tasks/code/tasks.h"

/* An answer covers a source line and a type, but no name, because names can be data. */
static enum pawl_error operation_doubt(struct decide *decide, struct run *run,
                                       const struct code_operation *operation)
{
    const struct task *task = run->definition->tasks[operation->task];
    if (operation->is_read || operation->is_harmless || task->is_harmless)
        return PAWL_OK;

    const struct doubt doubt = {.check = operation->state == OPERATION_FAILED ? DOUBT_UNREAD_ERROR
                                                                              : DOUBT_DROPPED_WORK,
                                .id = wf_sum(operation->task, operation->type),
                                .expression = operation->source,
                                .subject = operation->source,
                                .argument = operation->name};
    return wf_doubt_raise(decide, run, run->definition->tasks[CODE_FUNCTION], doubt);
}

/* Waits do no work, and the engine sends all signals before the end. A compensation that has
 * started finishes in any case. */
static bool is_dropped(const struct code_operation *operation)
{
    if (operation->task == CODE_COMPENSATE)
        return operation->state == OPERATION_DEFERRED || operation->state == OPERATION_FAILED;
    return operation_is_work(operation) && operation->state != OPERATION_CANCELLED;
}

static enum pawl_error queue_check(struct decide *decide, struct run *run, enum queue_kind kind)
{
    for (struct code_queue cursor = code_queue_cursor(run, kind); cursor.count > 0;) {
        struct code_command command;
        TRY(code_queue_peek(decide, run, kind, &cursor, &command));
        if (command.operation.id != 0)
            TRY(operation_doubt(decide, run, &command.operation));
    }
    return PAWL_OK;
}

static enum pawl_error doubts_raise(struct decide *decide, struct run *run, struct bytes unread)
{
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code->operations.elements;
    if (unread.size > 0)
        TRY(wf_doubt_raise(decide, run, run->definition->tasks[CODE_FUNCTION],
                           (struct doubt){.check = DOUBT_UNREAD_ERROR, .argument = unread}));

    for (size_t i = 0; i < code->operations.count; i++)
        if (is_dropped(&operations[i]))
            TRY(operation_doubt(decide, run, &operations[i]));
    TRY(queue_check(decide, run, QUEUE_OF_STEPS));
    return queue_check(decide, run, QUEUE_OF_CHILDREN);
}

enum pawl_error code_ending_check(struct decide *decide, struct run *run, struct bytes unread)
{
    const enum code_ending ending = run_code(&run->row)->ending;
    if ((ending != ENDING_RETURN && ending != ENDING_CONTINUE) || !run_has_rules_2(&run->row))
        return PAWL_OK;

    const struct doubt_watch outer = decide->watch;
    decide->watch = (struct doubt_watch){.token = run->tokens};
    const enum pawl_error error = doubts_raise(decide, run, unread);
    decide->watch = outer;
    if (error != PAWL_E_DOUBT)
        return error;

    decide->turn_doubt = decide->doubt;
    return code_turn_outdate(decide);
}

/* A history has no rejected turns, so a replay takes the doubt from the incident itself. */
static struct doubt recorded_doubt(const struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;
    for (size_t i = 0; i < record->events.count; i++) {
        if (events[i].kind != EV_INCIDENT_RAISED)
            continue;

        const struct doubt doubt = doubt_unpack(events[i].value);
        if (doubt.check == DOUBT_DROPPED_WORK || doubt.check == DOUBT_UNREAD_ERROR)
            return doubt;
    }
    return (struct doubt){.check = DOUBT_NONE};
}

enum pawl_error code_ending_halt(struct decide *decide, struct run *run)
{
    struct doubt found = {.check = DOUBT_NONE};
    if (run->reliving != NULL)
        found = recorded_doubt(run->reliving->record);
    else if (decide->turn_doubt != NULL && id128_equal(run->id, decide->command->report.run))
        found = *decide->turn_doubt;
    if (found.check == DOUBT_NONE)
        return PAWL_OK;

    struct doubt *doubt = ARENA_NEW(decide->arena, struct doubt);
    *doubt = found;
    decide->doubt = doubt;
    return wf_halt_with_doubt(decide, run, run->tokens, DOUBTED_MOVE);
}
