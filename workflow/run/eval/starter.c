#include "workflow/run/eval/starter.h"

#include "workflow/definition/clauses/task.h"
#include "workflow/rows/find.h"

static void starter_set(const struct decide *decide, struct run_row *row)
{
    const struct credential_row *by = decide->context->by;
    const struct run_starter *given = decide->command->started_by;
    if (given != NULL) {
        row->started_by = given->name;
        row->starter_subject = given->subject;
    } else if (by != NULL && !decide->command->is_scheduled) {
        row->started_by = arena_copy(decide->arena, by->name);
        if (by->subject.size > 0)
            row->starter_subject = arena_copy(decide->arena, by->subject);
    }
}

enum pawl_error wf_starter_record(struct decide *decide, struct run *run)
{
    starter_set(decide, &run->row);
    if (run->definition->is_code && decide->command->started_by != NULL)
        run->row.parent_workflow_id = decide->command->started_by->parent_workflow_id;
    return run->row.parent.depth > 0 ? wf_starter_require(decide, &run->row, run->definition)
                                     : PAWL_OK;
}

enum pawl_error wf_starter_require(struct decide *decide, const struct run_row *row,
                                   const struct definition *definition)
{
    if (!definition->reads_starter || row->started_by.size > 0)
        return PAWL_OK;
    struct run_row root = *row;
    enum pawl_error error = PAWL_OK;
    while (error == PAWL_OK && !id128_is_none(root.parent.run))
        error = find_header(&decide->changes, root.parent.run, &root);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && root.is_scheduled) /* it has no starter */
        return PAWL_OK;
    return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                     "the definition reads $workflow.startedBy, but the workflow's starter was not "
                     "recorded; start the workflow again");
}
