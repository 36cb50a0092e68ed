/* Records the work that a function leaves behind, so that an operator can see it.
 *
 * A function can return or be cancelled without using everything that it has requested. The engine
 * sees only its operations, not its branches or `finally` blocks. This file therefore judges by the
 * state of each operation and by what the SDK reports, and adds two kinds of entry to the run's
 * unknown outcomes (run/storage/unknown.h):
 *
 * - Abandoned work has completed and has a pending compensation, but the function does not use its
 *   result. The entry has the work's own key, so the compensation removes the entry.
 * - An omission is a dropped operation, an error that nothing has read, or an unfinished clean-up.
 *   Each of the three has one fixed key in a run, so a thousand dropped steps make one entry.
 *
 * Work that already has an entry gets no second one, because the keys are unique. Listing never
 * starts or compensates work, and rows/derived/note.h decides which entries need an operator.
 *
 * For example, a function races two bookings that have compensations, and both complete. The
 * function returns the first and names the second in `losers`, which is listed as abandoned. If a
 * mail step is still queued at that time, the mail is listed as dropped.
 */
#include "workflow/tasks/code/listing.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/tasks/code/queue.h"
#include "workflow/tasks/code/tasks.h"

/* Returns the pending compensation of an operation that has completed, or NULL. */
static const struct pending_undo *compensation_find(const struct run *run, uint32_t id)
{
    /* A compensation names its operation by the item path of the lane. The lane no longer exists,
     * so rebuild the two frames from which that path is computed. */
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

/* Lists a completed step or child as abandoned, if it has a pending compensation. The entry stays
 * until the work is compensated or settled. `type` is empty if the caller does not know it. */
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
    if (wf_effects_are_kept(decide, run))
        step.cause = LISTED_ABANDONED;
    return wf_unknown_add(decide, run, &step);
}

enum pawl_error code_unseen_result_list(struct decide *decide, struct run *run,
                                        struct code_operation *operation)
{
    if (operation->state != OPERATION_COMPLETED || !operation_is_work(operation))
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

/* ---- work that has not happened ---- */

/* Lists an omission under the key `RUN/key`. That is not the idempotency key of any step; it only
 * gives an operator a name by which to settle the entry. */
static enum pawl_error omission_list(struct decide *decide, struct run *run, struct bytes name,
                                     struct bytes type, const char *key, enum listing_cause cause)
{
    char id[37];
    if (!wf_effects_are_kept(decide, run))
        return PAWL_OK;

    id128_format(run->id, id);
    const struct unknown_step entry = {
        .task = wf_text(decide, "%.*s/%.*s",
                        TEXT_OF(run->definition->tasks[CODE_FUNCTION]->pointer), TEXT_OF(name)),
        .type = type,
        .key = wf_text(decide, "%s/%s", id, key),
        .cause = (uint8_t)cause};
    if (entry.task.data == NULL || entry.key.data == NULL)
        return PAWL_E_NO_MEMORY;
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
