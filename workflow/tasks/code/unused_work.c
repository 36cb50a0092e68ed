/* Lists completed work whose result a function does not use, so that an operator can see it.
 *
 * The engine sees only the operations of a function, not its branches. Work counts as abandoned if
 * it has completed and has a pending compensation, and either no turn consumes its result or the
 * SDK names it in `losers`. It then becomes one of the run's unknown outcomes
 * (run/storage/unknown.h).
 *
 * The entry has the work's own idempotency key. Work therefore never gets a second entry, and its
 * compensation removes the entry. Listing itself never compensates anything. If a commit has
 * discarded the compensation, the entry has only the ID of the operation.
 *
 * For example, a function races two bookings that have compensations, and both complete. The
 * function returns the first and names the second in `losers`, which is listed as abandoned.
 */
#include "workflow/tasks/code/unused_work.h"

#include "workflow/definition/read/node.h"
#include "workflow/run/commits/kept_operations.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/item.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/tasks/code/tasks.h"

/* Returns the pending compensation of an operation that has completed, or NULL. */
static enum pawl_error compensation_find(struct decide *decide, struct run *run, uint32_t id,
                                         struct pending_undo **pending_out)
{
    /* A compensation names its operation by the item path of the lane. The lane no longer exists,
     * so rebuild the two frames from which that path is computed. */
    struct task_frame frames[] = {run->tokens->frames[0], {.task = CODE_FUNCTION, .round = id}};
    struct item_buffer buffer;
    const struct bytes item = wf_item_path(&(struct token){.frames = frames}, 1, &buffer);

    TRY(wf_undos_merge(decide, run, (struct undo_filter){.item = item}));

    *pending_out = NULL;
    for (size_t i = run->undo_count; i-- > 0 && *pending_out == NULL;)
        if (!run->undos[i].is_unknown && bytes_equal(run->undos[i].item, item))
            *pending_out = &run->undos[i];
    return PAWL_OK;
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

static enum pawl_error kept_list(struct decide *decide, struct run *run, uint32_t id)
{
    if (!wf_effects_are_kept(run) || !wf_operation_is_kept(run, id))
        return PAWL_OK;

    char text[37];
    id128_format(run->id, text);
    const struct bytes key = wf_text(decide, "%s/operation/%u", text, id);
    uint32_t *item = ARENA_NEW(decide->arena, uint32_t);
    *item = id;

    const struct unknown_step step = {.task = run->definition->tasks[CODE_FUNCTION]->pointer,
                                      .type = code_spec_of(run->definition)->type,
                                      .key = key,
                                      .items = {item, 1},
                                      .is_interrupted = true,
                                      .cause = LISTED_ABANDONED};
    return wf_unknown_add(decide, run, &step);
}

/* Lists a completed step or child as abandoned, if it has had a compensation. The entry stays
 * until the work is compensated or settled. `type` is empty if the caller does not know it. */
static enum pawl_error work_list(struct decide *decide, struct run *run, uint32_t id,
                                 struct bytes type)
{
    struct pending_undo *pending;
    TRY(compensation_find(decide, run, id, &pending));
    if (pending == NULL)
        return kept_list(decide, run, id);
    if (pending->is_counted)
        return PAWL_OK;
    if (run->reliving != NULL) /* the original of a fork lists its own keys */
        return PAWL_OK;

    struct undo_row undo;
    TRY(wf_undo_get(decide, run, pending->number, &undo));

    uint32_t *item = ARENA_NEW(decide->arena, uint32_t);
    *item = id;

    struct unknown_step step = {.task = undo.pointer,
                                .type = type.size > 0 ? type : work_type(&undo),
                                .items = {item, 1},
                                .is_interrupted = true};
    TRY(wf_undo_work_key(decide, run, &undo, &step.key));
    step.covered_by = step.key;
    if (wf_effects_are_kept(run))
        step.cause = LISTED_ABANDONED;
    TRY(wf_unknown_add(decide, run, &step));

    /* A full list counts the work without its key, so the compensation has to remember that. */
    struct unknown_step *listed;
    TRY(wf_unknown_find(decide, run, step.key, &listed));
    pending->is_counted = listed == NULL && wf_effects_are_kept(run);
    return PAWL_OK;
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
