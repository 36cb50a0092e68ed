#include "workflow/run/commits/passed_commit.h"

#include "proto/messages/peer_messages.h"
#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/commits/committing_step.h"
#include "workflow/run/commits/unfinished.h"
#include "workflow/run/state/item.h"
#include "workflow/run/warnings/watch.h"

static bool contains(const struct task *outer, uint32_t index)
{
    return outer->index <= index && index <= outer->last;
}

/* ---- the frames ---- */

static bool is_in_scope(const struct run *run, const struct token *token, const struct task *task,
                        const struct pending_undo *commit)
{
    const struct task *step = run->definition->tasks[commit->task];
    struct item_buffer buffer;

    return contains(task, step->index) && task->index >= step->scope + step->is_scope_a_round &&
           bytes_have_prefix(wf_item_path(token, wf_item_depth(run, token), &buffer), commit->item);
}

static bool has_final_work(const struct run *run, const struct task_frame *frame,
                           const struct pending_undo *commit)
{
    const struct task *task = wf_run_task(run, frame);
    if (task->compensation != NULL || task->awaits_child)
        return !task->commits_workflow;

    /* The whole run, which is the only scope of a function, is irrevocable anyway. */
    if (task->index == 0 || run->definition->is_code)
        return false;

    bool has_work = contains(task, commit->task);
    for (const struct pending_undo *each = run->undos; each < run->undos + run->undo_count; each++)
        has_work |= each->number > frame->undo_mark && each->number <= commit->number &&
                    contains(task, each->task);
    return has_work;
}

void wf_passed_commit_note(const struct decide *decide, struct run *run,
                           const struct pending_undo *commit, bool commits_workflow)
{
    if (decide->context->level < LEVEL_DOUBTS)
        return;

    /* A pending commit has a number of its own. A frame with that mark has begun after it. */
    const uint32_t mark_max = commit->number - commit->is_commit;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (struct task_frame *frame = token->frames; frame < token->frames + token->frame_count;
             frame++)
            frame->has_commit |=
                frame->undo_mark <= mark_max &&
                (commits_workflow ? has_final_work(run, frame, commit)
                                  : is_in_scope(run, token, wf_run_task(run, frame), commit));
}

/* ---- the incident ---- */

/* An earlier release and a `move` leave frames without the flag. The run's point of no return must
 * lie in the scope all the same, if the scope has one and no other precedes it. */
static bool has_first_point(const struct definition *definition, const struct task *scope)
{
    for (uint32_t i = 1; i <= scope->last; i++)
        if (definition->tasks[i]->commits_workflow &&
            (i >= scope->index || task_precedes(definition->tasks, i, scope->index)))
            return i >= scope->index;
    return false;
}

static bool is_passed(const struct run *run, const struct token *token)
{
    if (run->row.commit_count == 0)
        return false;

    const struct task *task = wf_run_task(run, wf_token_top(token));
    for (uint32_t i = 0; i < token->frame_count; i++)
        if (token->frames[i].task == task->scope && token->frames[i].has_commit)
            return true;

    return run_is_irrevocable(&run->row) &&
           (!task->has_scope ||
            has_first_point(run->definition, run->definition->tasks[task->scope]));
}

enum pawl_error wf_passed_commit_check(struct decide *decide, struct run *run,
                                       const struct token *token)
{
    if (!is_passed(run, token))
        return PAWL_OK;

    const struct doubt_watch outer = decide->watch;
    decide->watch = (struct doubt_watch){.token = token};
    const enum pawl_error error = wf_doubt_raise(decide, run, wf_run_task(run, wf_token_top(token)),
                                                 (struct doubt){.check = DOUBT_PASSED_COMMIT});
    decide->watch = outer;
    return error;
}

enum pawl_error wf_passed_commit_list(struct decide *decide, struct run *run,
                                      const struct token *token)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const bool is_answered = token->row.accepted.size > 0; /* before the drain began */

    if (!is_passed(run, token) || is_answered ||
        task_accepts(run->definition, task, ACCEPT_PASSED_COMMIT))
        return PAWL_OK;
    return wf_unfinished_list(decide, run, task);
}
