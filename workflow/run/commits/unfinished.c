#include "workflow/run/commits/unfinished.h"

#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/commits/committing_step.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/storage/unknown.h"

static struct bytes key_of(struct decide *decide, const struct run *run)
{
    char id[37];
    id128_format(run->id, id);
    return wf_text(decide, "%s/unfinished", id);
}

enum pawl_error wf_unfinished_list(struct decide *decide, struct run *run, const struct task *task)
{
    if (task == NULL || run->reliving != NULL) /* the original of a fork lists its own work */
        return PAWL_OK;

    const struct unknown_step entry = {.task = task->pointer,
                                       .type = task->call_type.size > 0 ? task->call_type
                                                                        : run->row.definition,
                                       .key = key_of(decide, run),
                                       .cause = LISTED_UNFINISHED};
    return wf_unknown_add(decide, run, &entry);
}

enum pawl_error wf_unfinished_forget(struct decide *decide, struct run *run)
{
    if (run->row.commit_count == 0 || run->row.unknown_count == 0)
        return PAWL_OK;

    const struct bytes key = key_of(decide, run);
    return wf_unknown_change(decide, run, key, UNKNOWN_COMPLETED);
}

/* ---- the step that is dropped ---- */

static const struct task *owed_find(const struct run *run, const struct task *step, uint32_t first)
{
    const struct definition *definition = run->definition;
    const struct task *owed = dropped_step_find(definition->tasks, step, first);

    return owed != NULL && (step->commits_workflow ||
                            !task_accepts(definition, step, ACCEPT_COMMIT_TOO_NARROW))
               ? owed
               : NULL;
}

/* Returns a step that the branch at this place has yet to do after a committing step, or NULL. */
static const struct task *owed_at(const struct run *run, const struct token_row *place,
                                  const struct task_frame *top)
{
    struct task *const *tasks = run->definition->tasks;
    const struct step_row *step = &place->awaited;

    /* The tasks before `passed` have had their effect, and those from `first` on have had none. */
    uint32_t passed = place->task != 0 ? place->task : tasks[top->task]->last + 1, first = passed;
    if (step_state_of(step) != STEP_NONE && !step->is_undo) {
        passed = top->task + (wf_step_outcome(step) > OUTCOME_UNKNOWN);
        first = top->task + (wf_step_outcome(step) >= OUTCOME_UNKNOWN);
    }

    const struct task *owed = NULL;
    for (uint32_t i = 1; i < passed && owed == NULL; i++)
        if (tasks[i]->is_committing_step &&
            (!tasks[i]->commits_workflow || run_is_irrevocable(&run->row)))
            owed = owed_find(run, tasks[i], first);
    return owed;
}

/* ---- the ways to end ---- */

enum pawl_error wf_unfinished_cancel(struct decide *decide, struct run *run)
{
    /* An irrevocable run takes a cancel only after its failure, which has listed it. */
    if (run->row.commit_count == 0 || run_is_irrevocable(&run->row) || run->is_reopened ||
        run->definition->is_code)
        return PAWL_OK;

    const struct task *owed = NULL;
    for (const struct token *token = run->tokens; token != NULL && owed == NULL;
         token = token->next)
        if (token->frame_count > 0)
            owed = owed_at(run, &token->row, wf_token_top(token));
    return wf_unfinished_list(decide, run, owed);
}

enum pawl_error wf_unfinished_fail(struct decide *decide, struct run *run)
{
    const struct token_row *places = run->failed.elements;
    if (run->row.commit_count == 0 || run->failed.count == 0)
        return PAWL_OK;

    const struct task *owed = NULL;
    for (size_t i = 0; i < run->failed.count && owed == NULL && !run->definition->is_code; i++)
        owed = owed_at(run, &places[i], token_row_top(&places[i]));
    if (owed == NULL && run_is_irrevocable(&run->row))
        owed = run->definition
                   ->tasks[run->definition->is_code ? CODE_FUNCTION : token_row_top(places)->task];
    return wf_unfinished_list(decide, run, owed);
}

static bool is_ending(const struct run *run)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct undoing *undoing = &token->row.undoing;
        if ((undoing->is_for_cancel || undoing->is_for_fault) && !undoing->keeps_result)
            return true;
    }
    return run->row.status == RUN_FAULTED || run_is_being_cancelled(&run->row);
}

enum pawl_error wf_unfinished_commit(struct decide *decide, struct run *run,
                                     const struct task *task)
{
    if (!is_ending(run))
        return PAWL_OK;

    /* The engine cannot see what a function would have done next. */
    return wf_unfinished_list(decide, run,
                              run->definition->is_code ? run->definition->tasks[CODE_FUNCTION]
                                                       : owed_find(run, task, task->index + 1));
}
