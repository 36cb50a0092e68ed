#include "workflow/run/warnings/narrow_commit.h"

#include "workflow/definition/calls/committing_step.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/warnings/warning.h"

/* The frames of the workflow and the function come before that of an operation. */
enum { OPERATION_DEPTH = 2 };

void wf_narrow_commit_note(struct run *run, uint32_t committed, struct bytes item)
{
    struct task *const *tasks = run->definition->tasks;
    if (run->definition->is_code)
        return;

    for (struct pending_undo *each = run->undos; each < run->undos + run->undo_count; each++)
        each->precedes_commit |= !each->is_commit && bytes_have_prefix(item, each->item) &&
                                 task_precedes(tasks, each->task, committed) &&
                                 !tasks_share_loop(tasks, each->task, committed);
}

uint32_t wf_child_call_mark(const struct run *run, const struct token *token)
{
    if (!run->definition->is_code || token->frame_count <= OPERATION_DEPTH)
        return 0;
    return token->frames[OPERATION_DEPTH].undo_mark;
}

/* A function that compensates without a cancel has decided that itself. */
static enum pawl_error function_reversal_warn(struct decide *decide, struct run *run,
                                              const struct task *task)
{
    bool is_cancelled = run_is_being_cancelled(&run->row);
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        is_cancelled |= token->row.undoing.is_for_cancel;
    if (!is_cancelled)
        return PAWL_OK;

    return wf_function_warn(decide, run, task, ACCEPT_COMMIT_TOO_NARROW,
                            BYTES_LITERAL("the cancel compensates this work although a later child "
                                          "has committed; set the option 'commit' of the child's "
                                          "call to 'workflow'"));
}

enum pawl_error wf_reversal_warn(struct decide *decide, struct run *run,
                                 const struct pending_undo *pending)
{
    if (!pending->precedes_commit)
        return PAWL_OK;
    if (run->definition->is_code)
        return function_reversal_warn(decide, run, run->definition->tasks[pending->task]);
    return wf_warn(decide, run, run->definition->tasks[pending->task], ACCEPT_COMMIT_TOO_NARROW,
                   BYTES_LITERAL("this work is compensated although a later step has committed; "
                                 "give that step, and any call of a child around it, "
                                 "'commit: workflow'"));
}

/* Returns the first task that the token has certainly not started. */
static uint32_t unstarted_index(const struct run *run, const struct token *token)
{
    if (branch_parked_move(&token->row) == MOVE_ENTER)
        return token->row.task;
    return token->frame_count > 0 ? wf_run_task(run, wf_token_top(token))->last + 1 : UINT32_MAX;
}

enum pawl_error wf_dropped_step_warn(struct decide *decide, struct run *run)
{
    struct task *const *tasks = run->definition->tasks;
    if (run->row.commit_count == 0 || run_is_irrevocable(&run->row) || run->definition->is_code)
        return PAWL_OK;

    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const uint32_t first = unstarted_index(run, token);
        for (uint32_t i = 1; i < first && i < run->definition->task_count; i++) {
            const struct task *dropped = dropped_step_find(tasks, tasks[i], first);
            if (dropped == NULL)
                continue;

            const struct bytes text =
                wf_text(decide,
                        "the cancel came after the commit, and '%.*s' does not run; to finish the "
                        "run instead, use 'commit: workflow'",
                        TEXT_OF(dropped->name));
            return wf_warn(decide, run, tasks[i], ACCEPT_COMMIT_TOO_NARROW, text);
        }
    }
    return PAWL_OK;
}
