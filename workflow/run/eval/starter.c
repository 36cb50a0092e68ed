#include "workflow/run/eval/starter.h"

#include "workflow/definition/clauses/task.h"
#include "workflow/rows/find.h"

struct starter_id wf_client_id(const struct decide *decide)
{
    const struct credential_row *by = decide->context->by;
    struct starter_id id = {};
    if (by != nullptr)
        id.name = arena_copy(decide->arena, by->name);
    if (by != nullptr && by->subject.size > 0)
        id.subject = arena_copy(decide->arena, by->subject);
    return id;
}

struct starter_id wf_starter_to_keep(const struct decide *decide, struct starter_id id)
{
    return decide->context->level >= LEVEL_INDIRECT_STARTERS ? id : (struct starter_id){};
}

static bool has_starter(const struct run_starter *starter, struct starter_id id)
{
    const struct starter_id *others = starter->co_starters.elements;
    for (size_t i = 0; i < starter->co_starters.count; i++)
        if (bytes_equal(others[i].name, id.name) && bytes_equal(others[i].subject, id.subject))
            return true;
    return bytes_equal(starter->name, id.name) && bytes_equal(starter->subject, id.subject);
}

void wf_starter_add(const struct decide *decide, struct run_starter *starter, struct starter_id id)
{
    if (starter->name.size == 0) {
        starter->name = id.name;
        starter->subject = id.subject;
        return;
    }
    if (wf_starter_to_keep(decide, id).name.size == 0 || has_starter(starter, id))
        return;

    const size_t count = starter->co_starters.count;
    struct starter_id *others = arena_array(decide->arena, count + 1, sizeof *others);
    if (count > 0)
        memcpy(others, starter->co_starters.elements, count * sizeof *others);
    others[count] = id;
    starter->co_starters = (struct list){others, count + 1};
}

static void row_set(struct run_row *row, const struct run_starter *starter)
{
    row->started_by = starter->name;
    row->starter_subject = starter->subject;
    row->co_starters = starter->co_starters;
}

void wf_starters_fork(const struct decide *decide, const struct run_row *original,
                      struct run_row *fork)
{
    struct run_starter starter = {.name = original->started_by,
                                  .subject = original->starter_subject,
                                  .co_starters = original->co_starters};

    /* The copied history may have seen that there is no starter, and must replay the same. */
    if (starter.name.size > 0)
        wf_starter_add(decide, &starter, wf_client_id(decide));
    row_set(fork, &starter);
}

static void starter_set(const struct decide *decide, struct run_row *row)
{
    const struct run_starter *given = decide->command->started_by;
    if (given != NULL) {
        row_set(row, given);
    } else {
        const struct starter_id client = wf_client_id(decide);
        row_set(row, &(struct run_starter){.name = client.name, .subject = client.subject});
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
