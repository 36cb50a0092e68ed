/* Gives the result of a settled step to its compensation, if no task takes that result any more. */
#include "proto/reasons/reasons.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/settle.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/eval/undo_result.h"

static enum pawl_error pending_find(struct decide *decide, struct run *run,
                                    const struct settlement *settlement,
                                    struct pending_undo **pending_out)
{
    const bool is_inner = settlement->receiver.size > 0;
    *pending_out = NULL;
    if (settlement->result.size == 0 || run->definition == NULL)
        return PAWL_OK;
    return wf_settle_undo_find(decide, run, is_inner ? settlement->receiver : settlement->key,
                               pending_out);
}

static struct token *runner_of(const struct run *run, const struct pending_undo *pending)
{
    struct token *token = run->tokens;
    while (token != NULL && token->row.undoing.undo != pending->number)
        token = token->next;
    return token;
}

static enum pawl_error reject(struct decide *decide, struct bytes cause)
{
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(RESULT_NOT_USABLE),
                     "the compensation cannot use the result: %.*s; nothing was changed; correct "
                     "the result, or settle without one",
                     (int)cause.size, (const char *)cause.data);
}

/* Returns true if a part of the template that reads the result has rendered anything but null. */
static bool has_result_part(const struct template *template, struct bytes rendered)
{
    if ((template->slots >> SLOT_OUTPUT & 1) == 0)
        return false;
    if (template->kind != TEMPLATE_MAP)
        return rendered.size == 0 || value_kind_of(rendered) != VALUE_NULL;

    for (size_t i = 0; i < template->count; i++)
        if (has_result_part(&template->parts[i], value_map_part(rendered, template->keys[i])))
            return true;
    return false;
}

/* A misspelt member would send a refund for null. A worker's own result is taken as it is. */
static bool is_mistyped(const struct decide *decide, const struct run *run, const struct task *task,
                        struct bytes arguments)
{
    const struct template *with = task->compensation->with;
    const bool is_typed = run->reliving == NULL && !decide->command->control.uses_late_report;
    return is_typed && with != NULL && (with->slots >> SLOT_OUTPUT & 1) != 0 &&
           !has_result_part(with, arguments);
}

enum pawl_error wf_settle_result_give(struct decide *decide, struct run *run,
                                      const struct settlement *settlement)
{
    struct pending_undo *pending;
    struct undo_row undo;
    TRY(pending_find(decide, run, settlement, &pending));
    if (pending == NULL)
        return PAWL_OK;
    TRY(wf_undo_get(decide, run, pending->number, &undo));

    const struct task *task = run->definition->tasks[pending->task];
    if (task->compensation == NULL)
        return undo.lacks_result ? reject(decide, BYTES_LITERAL("a migration has removed it"))
                                 : PAWL_OK;

    /* Rows from before cluster version 14 have no `lacks_result`. A reported result stays. */
    const bool was_in_doubt = settlement->compensation.size > 0;
    const bool is_incomplete =
        undo.error.size > 0 || (was_in_doubt && task->compensation->on_unknown);
    if (!undo.lacks_result && !(is_incomplete && wf_undo_reads_output(task->compensation)))
        return PAWL_OK;

    const struct token *runner = runner_of(run, pending);
    if (runner != NULL && step_is_awaited(&runner->row.awaited))
        return reject(decide, BYTES_LITERAL("it has already started without one"));

    const bool is_inner = settlement->receiver.size > 0;
    const enum pawl_error error =
        wf_undo_result_apply(decide, run, task, settlement->result, is_inner, &undo);
    if (error == PAWL_E_EXPRESSION)
        return reject(decide, problem_reason(&decide->fault.problem));
    TRY(error);

    if (is_mistyped(decide, run, task, undo.arguments))
        return reject(decide, BYTES_LITERAL("every argument that reads it would be null"));
    return wf_undo_put(decide, run, pending->number, &undo);
}

enum pawl_error wf_settle_result_resume(struct decide *decide, struct run *run,
                                        const struct settlement *settlement)
{
    struct pending_undo *pending;
    TRY(pending_find(decide, run, settlement, &pending));
    struct token *runner = pending != NULL && !pending->is_unknown ? runner_of(run, pending) : NULL;
    if (runner == NULL || wf_token_state(runner).tag != BRANCH_STOPPED || runner->row.step != 0)
        return PAWL_OK;

    struct undo_row undo;
    TRY(wf_undo_get(decide, run, pending->number, &undo));
    return undo.supplied_output.size > 0 ? wf_token_retry(decide, run, runner) : PAWL_OK;
}
