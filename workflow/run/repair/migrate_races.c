/* Starts the branches that the race of a block gains in a migration.
 *
 * The events, times and reminders of a block compete in a fork, which starts its branches only when
 * the run enters it. A run that already waits there would never start a branch that is new.
 *
 * A race can gain branches only at its end (counterpart.h), and a run lists its tokens in the order
 * of their branches. The last token of a race therefore splits off a token for the next branch,
 * until none is left. The tokens stay in order, and the existing branches are not disturbed.
 *
 * For example, an approval with one reminder gains a second one. The token of the first reminder
 * splits, and the new token starts its timer at the time of the migration.
 */
#include "workflow/run/repair/migrate_races.h"

#include "workflow/run/state/value.h"

/* Returns the task of a fork's branch, or 0 if the fork has fewer branches. */
static uint32_t branch_find(const struct definition *definition, const struct task *fork,
                            uint32_t number)
{
    uint32_t task = fork->index + 1;
    for (; number > 0 && task <= fork->last; number--)
        task = definition->tasks[task]->last + 1;
    return task <= fork->last ? task : 0;
}

bool wf_race_gains_branch(const struct counterparts *tasks, const struct task_frame *frame)
{
    const struct task *fork = tasks->from->tasks[frame->task];
    const struct task *other = tasks->to->tasks[tasks->there[frame->task]];
    return fork->kind->has_branches && branch_find(tasks->from, fork, frame->branch + 1) == 0 &&
           branch_find(tasks->to, other, frame->branch + 1) != 0;
}

/* Starts one new branch of the innermost race that has gained one, and whose last token this is.
 * The new token is inserted directly after this one, so the caller's loop visits it next, and
 * starts any further branch from there. */
static enum pawl_error next_branch_start(struct decide *decide, struct run *run,
                                         struct token *token)
{
    const uint32_t shared = token->next != NULL ? wf_frames_shared(token, token->next) : 0;
    for (uint32_t depth = token->frame_count; depth-- > shared;) {
        const struct task *race = wf_run_task(run, &token->frames[depth]);
        if (!task_is_block_race(run->definition, race))
            continue;
        const uint32_t task = branch_find(run->definition, race, token->frames[depth].branch + 1);
        if (task == 0)
            continue;

        /* Blocks read only the record, so the input of the race is not needed. */
        struct token *rival;
        uint32_t input;
        TRY(wf_value_add(decide, run, value_empty_map, &input));
        wf_token_split(decide, token, &rival);
        rival->frame_count = depth + 1;
        wf_token_top(rival)->branch++;
        wf_token_enter(rival, task, input);
        break;
    }
    return PAWL_OK;
}

enum pawl_error wf_races_start_branches(struct decide *decide, struct run *run)
{
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(next_branch_start(decide, run, token));
    return PAWL_OK;
}
