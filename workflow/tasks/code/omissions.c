/* Lists what a function has left undone, so that an operator can see it.
 *
 * A function can return or be cancelled before everything that it has requested has run. The engine
 * cannot see its `finally` blocks, so it judges by the state of each operation and by what the SDK
 * reports. An *omission* is a dropped operation, an error that nothing has read, or an unfinished
 * clean-up. It becomes one of the run's unknown outcomes (run/storage/unknown.h).
 *
 * Each of the three kinds has one fixed key in a run, so a thousand dropped steps make one entry.
 * Listing never starts work, and rows/derived/note.h decides which entries need an operator.
 *
 * For example, a function returns while two mail steps are still queued. The first is listed as
 * dropped, under the key `RUN/dropped`.
 */
#include "workflow/tasks/code/omissions.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/tasks/code/queue.h"
#include "workflow/tasks/code/tasks.h"

/* Lists an omission under the key `RUN/key`. That is not the idempotency key of any step; it only
 * gives an operator a name by which to settle the entry. */
static enum pawl_error omission_list(struct decide *decide, struct run *run, struct bytes name,
                                     struct bytes type, const char *key, enum listing_cause cause)
{
    char id[37];
    if (!wf_effects_are_kept(run))
        return PAWL_OK;

    id128_format(run->id, id);
    const struct unknown_step entry = {
        .task = wf_text(decide, "%.*s/%.*s",
                        TEXT_OF(run->definition->tasks[CODE_FUNCTION]->pointer), TEXT_OF(name)),
        .type = type,
        .key = wf_text(decide, "%s/%s", id, key),
        .cause = (uint8_t)cause};
    return wf_unknown_add(decide, run, &entry);
}

enum pawl_error code_clean_up_list(struct decide *decide, struct run *run)
{
    return omission_list(decide, run, BYTES_LITERAL("clean-up"),
                         code_spec_of(run->definition)->type, "clean-up", LISTED_UNFINISHED);
}

enum pawl_error code_unread_list(struct decide *decide, struct run *run, struct bytes name)
{
    if (name.size == 0)
        return PAWL_OK;
    if (!run_has_rules_2(&run->row))
        return code_turn_reject(decide, "'unread' needs rules 2");

    /* The entry for an unread error is only a note. But the engine does not know which step raised
     * that error, so none of the run's failures may still count as handled. */
    if (run->row.keeps_notes && run->row.handled_count > 0)
        TRY(wf_unknown_unhandle(decide, run));
    return omission_list(decide, run, name, code_spec_of(run->definition)->type, "unread",
                         LISTED_DROPPED);
}

/* All dropped operations share one key, so the run lists the first. */
static enum pawl_error operation_list(struct decide *decide, struct run *run,
                                      const struct code_operation *dropped)
{
    const struct bytes type = dropped->task > CODE_STEP
                                  ? run->definition->tasks[dropped->task]->call_type
                                  : dropped->type;
    return omission_list(decide, run, dropped->name, type, "dropped", LISTED_DROPPED);
}

/* Returns whether the operation is an open step, child or signal that is not running. A step that
 * the current decision has assigned is included, because no worker has seen that attempt. Any other
 * running step is accounted for when it is revoked. */
static bool is_dropped(const struct decide *decide, const struct run *run,
                       const struct code_operation *operation)
{
    if (operation->state != OPERATION_OPEN ||
        !(operation_is_work(operation) || operation->task == CODE_SIGNAL))
        return false;

    const struct step_row *step = &code_lane_find(run, operation->id)->row.awaited;
    return !step_is_running(step) || wf_attempt_is_unseen(decide, step);
}

enum pawl_error code_dropped_list(struct decide *decide, struct run *run)
{
    static const enum queue_kind kinds[] = {QUEUE_OF_STEPS, QUEUE_OF_CHILDREN, QUEUE_OF_SIGNALS};
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operations = code->operations.elements;
    struct code_command first = {.operation.id = 0};

    for (size_t i = 0; i < code->operations.count && first.operation.id == 0; i++)
        if (is_dropped(decide, run, &operations[i]))
            first.operation = operations[i];
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds && first.operation.id == 0; i++)
        TRY(code_queue_take(decide, run, kinds[i], &first));
    return first.operation.id != 0 ? operation_list(decide, run, &first.operation) : PAWL_OK;
}

/* ---- the cancel of the run ---- */

/* Returns whether the operation could belong to a `finally` block. No SDK can report that, so every
 * step, child and signal qualifies, with two exceptions. A step with a compensation would be
 * reversed by the cancel anyway. Operation 1 has no earlier work to clean up, unless the run is a
 * child, which may itself be the clean-up of its parent. */
static bool may_be_clean_up(const struct run *run, const struct code_operation *operation)
{
    if (operation->id == 1 && run->row.parent.depth == 0)
        return false;
    if (operation->task > CODE_STEP)
        return run->definition->tasks[operation->task]->compensation == NULL;
    return operation->task == CODE_SIGNAL || operation->task == CODE_CHILD ||
           (operation->task == CODE_STEP && operation->compensation.size == 0);
}

/* Returns whether cancelling the operation would hide that it has failed or has not run. Nothing is
 * hidden if the step has an incident, or if its error was pending while the function itself had one
 * (`is_cancel_first`). */
static bool is_lost_unnoticed(const struct decide *decide, const struct run *run,
                              const struct code_operation *operation)
{
    if (operation->state == OPERATION_FAILED)
        return !run_code(&run->row)->is_cancel_first;
    return is_dropped(decide, run, operation) &&
           !token_row_has_incident(&code_lane_find(run, operation->id)->row);
}

enum pawl_error code_cancelled_list(struct decide *decide, struct run *run, uint32_t id,
                                    struct queued_cancels *queued)
{
    const struct code_row *code = run_code(&run->row);
    /* The function is answering the run's cancel if it has consumed that input, which clears
     * `cancelled_us`, and its operations have not been released yet. */
    const bool is_answer = code->is_holding && code->cancelled_us == 0;
    if (!is_answer)
        return PAWL_OK;

    const struct code_operation *operation = operation_find(code, id);
    if (operation == NULL) {
        assert(queued->count < TURN_COMMANDS_MAX);
        queued->ids[queued->count++] = id;
        queued->id_max = id > queued->id_max ? id : queued->id_max;
        return PAWL_OK;
    }

    if (!may_be_clean_up(run, operation) || !is_lost_unnoticed(decide, run, operation))
        return PAWL_OK;
    return operation_list(decide, run, operation);
}

static bool is_among(const struct queued_cancels *queued, uint32_t id)
{
    for (uint32_t i = 0; i < queued->count; i++)
        if (queued->ids[i] == id)
            return true;
    return false;
}

enum pawl_error code_queued_cancels_list(struct decide *decide, struct run *run,
                                         const struct queued_cancels *queued)
{
    static const enum queue_kind kinds[] = {QUEUE_OF_STEPS, QUEUE_OF_CHILDREN, QUEUE_OF_SIGNALS};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        struct code_queue cursor = code_queue_cursor(run, kinds[i]);
        while (cursor.count > 0 && cursor.first_id <= queued->id_max) {
            struct code_command command;
            TRY(code_queue_read(decide, run, kinds[i], &cursor, &command));
            if (may_be_clean_up(run, &command.operation) && is_among(queued, command.operation.id))
                TRY(operation_list(decide, run, &command.operation));
        }
    }
    return PAWL_OK;
}
