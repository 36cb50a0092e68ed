/* Rebuilds the frames of a run whose new version nests the same blocks differently.
 *
 * A token has one frame for each task around its position, and a migration normally maps those
 * frames one to one. But the designer generates *wrappers*, such as plain `do` and `try` tasks, so
 * a small edit can change the depth of the block at which a run waits.
 *
 * The innermost task determines the new frames: they are the chain of its owners in the new
 * version. A task that already had a frame keeps it, and a new wrapper gets a fresh one.
 *
 * Idempotency keys are computed from the frames, so no step may need its old key afterwards. Every
 * token must therefore be waiting for a person, an event, a timer or other branches, and be outside
 * any `try` that can repeat. All later steps get keys that the run has not used.
 *
 * For example, a run waits for an approval, and the author adds "Send back" to an earlier block.
 * That puts both blocks into a `try` inside a `do`. The token gains a frame for each wrapper, and
 * its human task stays open.
 */
#include "workflow/run/repair/migrate_wrappers.h"

#include <assert.h>

#include "workflow/run/repair/migrate_races.h"

/* Returns the depth of the first frame that enters or leaves a wrapper, or 0. */
static uint32_t first_change(const struct counterparts *tasks, const struct task_frame *frames,
                             uint32_t count)
{
    for (uint32_t i = 1; i < count; i++) {
        const uint32_t there = tasks->there[frames[i].task];
        if (there == 0 || tasks->to->tasks[there]->owner != tasks->there[frames[i - 1].task])
            return i;
    }
    return 0;
}

/* Returns whether a call moves out of the wrapper `around`. Unless the keys are renewed, that call
 * would reuse the key that it had in the wrapper's first round. */
static bool loses_call(const struct counterparts *tasks, const struct task *around)
{
    for (uint32_t i = around->index + 1; i <= around->last; i++) {
        const struct task *task = tasks->from->tasks[i];
        if (task->call_type.size > 0 && tasks->there[i] != 0 &&
            counterpart_leaves(tasks, around, task))
            return true;
    }
    return false;
}

bool wf_wrappers_differ(const struct counterparts *tasks, const struct task_frame *frames,
                        uint32_t count)
{
    for (uint32_t i = 1; i < count; i++)
        if (loses_call(tasks, tasks->from->tasks[frames[i].task]) ||
            wf_race_gains_branch(tasks, &frames[i]))
            return true;
    return first_change(tasks, frames, count) != 0;
}

/* Returns whether stored state may refer to the loop's items by paths, which depend on the
 * frames. */
static bool has_item_paths(const struct run *run, const struct task *loop)
{
    const struct undo_scope *scopes = run->row.undo_scopes.elements;
    for (size_t i = 0; i < run->undo_count; i++)
        if (run->undos[i].task > loop->index && run->undos[i].task <= loop->last)
            return true;
    for (size_t i = 0; i < run->row.undo_scopes.count; i++)
        if (scopes[i].item.size > 0)
            return true;
    return run->row.archive != 0;
}

static bool is_waiting(const struct token_row *row)
{
    if (row->undoing.is_on || branch_state_of(row).tag != branch_place(row))
        return false;
    if (step_state_of(&row->awaited) != STEP_NONE)
        return row->awaited.is_human;
    return branch_place(row) == BRANCH_LISTENING || branch_place(row) == BRANCH_JOINED ||
           branch_place(row) == BRANCH_SLEEPING;
}

bool wf_wrappers_can_change(const struct run *run, const struct counterparts *tasks,
                            const struct token *token)
{
    const uint32_t first = first_change(tasks, token->frames, token->frame_count);
    if (!is_waiting(&token->row) || token->frames[0].corrections != 0)
        return false;

    for (uint32_t i = 1; i < token->frame_count; i++) {
        const struct task *task = wf_run_task(run, &token->frames[i]);
        const bool is_moved = first != 0 && i >= first;
        if (task_may_repeat(task) || (is_moved && task->is_batch && has_item_paths(run, task)))
            return false;
    }
    return true;
}

/* Returns the token's frame for the task, or a new one. A new wrapper counts as started with its
 * owner, so that a compensation inside the wrapper covers the blocks that have already run. */
static struct task_frame frame_for(const struct token *token, uint32_t task,
                                   const struct task_frame *owner)
{
    for (uint32_t i = 1; i < token->frame_count; i++)
        if (token->frames[i].task == task)
            return token->frames[i];

    return (struct task_frame){.task = task,
                               .started_us = owner->started_us,
                               .undo_mark =
                                   owner->round_mark != 0 ? owner->round_mark : owner->undo_mark};
}

static void frames_rebuild(struct decide *decide, const struct definition *to, struct token *token)
{
    uint32_t chain[FRAMES_MAX], count = 0; /* the innermost task is first */
    for (uint32_t task = wf_token_top(token)->task; task != 0; task = to->tasks[task]->owner) {
        assert(count + 1 < FRAMES_MAX);
        chain[count++] = task;
    }

    struct task_frame *frames = arena_array(decide->arena, count + 1, sizeof *frames);
    frames[0] = token->frames[0];
    for (uint32_t i = 1; i <= count; i++)
        frames[i] = frame_for(token, chain[count - i], &frames[i - 1]);

    token->frames = frames;
    token->frame_capacity = token->frame_count = count + 1;
}

enum pawl_error wf_wrappers_change(struct decide *decide, struct run *run)
{
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        frames_rebuild(decide, run->definition, token);
    TRY(wf_races_start_branches(decide, run));

    /* Renew all keys. A key counts the renewals of the run and of the tasks around its call. A call
     * may have left those tasks, so the run's new count must exceed the sum of them all. */
    const struct undo_scope *scopes = run->row.undo_scopes.elements;
    for (size_t i = 0; i < run->row.undo_scopes.count; i++)
        run->row.undo_rounds += scopes[i].rounds;
    run->row.undo_rounds++;
    return PAWL_OK;
}
