#include "workflow/run/decision/operations.h"

#include "workflow/definition/clauses/kind.h"

enum pawl_error wf_operations_describe(const struct definition *definition,
                                       const struct run_row *row, struct arena *arena)
{
    const struct code_row *code = run_code(row);
    if (code == NULL || definition == NULL)
        return PAWL_OK;
    if (!definition->is_code)
        return PAWL_E_CORRUPT;

    const struct task_kind *kind = definition->tasks[CODE_FUNCTION]->kind;
    struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count; i++)
        if (operation_has_lane(&operations[i]))
            TRY(kind->describe(definition, &operations[i], arena));
    return PAWL_OK;
}

const struct task *wf_operation_task(const struct run_row *row, const struct task_frame *frame,
                                     const struct task *fixed)
{
    const struct code_row *code = run_code(row);
    if (code == NULL || frame == NULL)
        return fixed;

    /* The frames of a token are an array, outermost first. */
    while (frame->task > CODE_FUNCTION)
        frame--;
    const struct code_operation *operation = operation_find(code, frame->round);
    if (operation == NULL)
        return fixed;

    const struct task *own =
        fixed->index == CODE_RETRY ? operation->own_retry : operation->own_task;
    return own != NULL && own->index == fixed->index ? own : fixed;
}

const struct code_operation *wf_operation_of(const struct run_row *row,
                                             const struct token_row *token)
{
    const struct code_row *code = run_code(row);
    const struct task_frame *frames = token->frames.elements;
    return code != NULL && token->frames.count > 1 ? operation_find(code, frames[1].round) : NULL;
}
