#include "workflow/run/commits/narrow_commit.h"

#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/commits/committing_step.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/run/warnings/watch.h"

/* ---- the mark ---- */

static uint32_t shared_loop_count(struct task *const *tasks, uint32_t one, uint32_t other)
{
    uint32_t count = 0;
    for (const struct task *task = task_around(tasks, one, other); task->index != 0;
         task = tasks[task->owner])
        count += task->kind->has_rounds;
    return count;
}

/* Only a `for` has indices, so the rounds of any other loop count as different ones. */
static bool is_same_iteration(struct bytes items, struct bytes other_items, uint32_t loop_count)
{
    struct node_elements one = node_elements_of(items), other = node_elements_of(other_items);
    for (struct bytes index, other_index; loop_count > 0; loop_count--)
        if (!node_element_next(&one, &index) || !node_element_next(&other, &other_index) ||
            !bytes_equal(index, other_index))
            return false;
    return true;
}

static enum pawl_error work_mark(struct decide *decide, const struct run *run,
                                 const struct task *committed, struct bytes items,
                                 struct pending_undo *pending)
{
    struct task *const *tasks = run->definition->tasks;
    if (pending->is_commit || pending->precedes_commit ||
        !task_precedes(tasks, pending->task, committed->index))
        return PAWL_OK;

    /* The commit has discarded the work of its own iteration, so this is of another one. */
    const uint32_t loop_count = shared_loop_count(tasks, pending->task, committed->index);
    if (loop_count > 0 && committed->is_committing_step && pending->task >= committed->scope)
        return PAWL_OK;

    struct undo_row undo = {};
    if (loop_count > 0)
        TRY(wf_undo_get(decide, run, pending->number, &undo));
    pending->precedes_commit = is_same_iteration(undo.items, items, loop_count) &&
                               !task_accepts(run->definition, committed, ACCEPT_COMMIT_TOO_NARROW);
    return PAWL_OK;
}

enum pawl_error wf_narrow_commit_note(struct decide *decide, struct run *run, uint32_t committed,
                                      struct bytes items)
{
    enum pawl_error result = PAWL_OK;
    if (!run->definition->is_code && committed > 1)
        TRY(wf_undos_merge(decide, run,
                           (struct undo_filter){.unmarked_tasks = {1, committed - 1}}));
    for (size_t i = 0; i < run->undo_count && !run->definition->is_code; i++) {
        const enum pawl_error error =
            work_mark(decide, run, run->definition->tasks[committed], items, &run->undos[i]);
        if (error == PAWL_E_NOT_LOADED) /* ask for the others too, so that they load together */
            result = error;
        else
            TRY(error);
    }
    return result;
}

/* ---- the incident ---- */

enum pawl_error wf_reversal_check(struct decide *decide, struct run *run, const struct token *token,
                                  struct pending_undo *pending, const struct undo_row *undo)
{
    if (!pending->precedes_commit)
        return PAWL_OK;

    /* The steps of a function share one task, so their types tell them apart. */
    const struct doubt doubt = {.check = DOUBT_PRECEDES_COMMIT, .id = wf_sum(0, undo->type)};
    const struct doubt_watch outer = decide->watch;
    decide->watch = (struct doubt_watch){.token = token};
    const enum pawl_error error =
        wf_doubt_raise(decide, run, run->definition->tasks[pending->task], doubt);
    decide->watch = outer;

    /* If the compensation stops at another doubt, the missing mark tells wf_reversal_skip. */
    pending->precedes_commit = error != PAWL_OK;
    return error;
}

void wf_reversal_accept(struct run *run)
{
    for (size_t i = 0; i < run->undo_count; i++)
        run->undos[i].precedes_commit = false;
}

enum pawl_error wf_reversal_skip(struct decide *decide, struct run *run, const struct token *token)
{
    bool is_marked = false;
    for (size_t i = 0; i < run->undo_count; i++)
        is_marked |=
            run->undos[i].number == token->row.undoing.undo && run->undos[i].precedes_commit;
    if (!is_marked || token->resolved_doubt == 0)
        return PAWL_OK;

    struct discards discards = {};
    TRY(wf_undos_merge_scope(decide, run, token, &token->row.undoing, false));

    /* Work in doubt keeps its own question, and so does work that is meant to be reversed. */
    for (size_t i = run->undo_count; i-- > 0;) {
        const struct pending_undo *each = &run->undos[i];
        if (each->precedes_commit && !each->is_unknown && !wf_undo_is_running(run, each->number) &&
            wf_undo_is_inside(run, token, &token->row.undoing, each) &&
            !task_accepts(run->definition, run->definition->tasks[each->task],
                          ACCEPT_COMMIT_TOO_NARROW))
            TRY(wf_discard(decide, run, each->number, &discards));
    }
    return wf_discards_finish(decide, run, &discards);
}
