#include "workflow/run/records/child_commits.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/commits/committing_step.h"
#include "workflow/run/execute/child.h"

enum { CHILDREN_READ_MAX = 8 }; /* each can make the deployment wait for two rows */

static enum pawl_error child_get(struct decide *decide, struct child_name child,
                                 struct definition_row *row_out)
{
    if (child.version.size == 0)
        TRY(changes_get(&decide->changes, TABLE_LATEST,
                        key_name(decide->arena, child.namespace_name, child.name), &child.version));
    return changes_get_row(
        &decide->changes, TABLE_DEFINITION,
        key_definition(decide->arena, child.namespace_name, child.name, child.version),
        &schema_definition_row, row_out);
}

enum pawl_error wf_child_commits_check(struct decide *decide, const struct definition *definition)
{
    if (definition->is_code)
        return PAWL_OK;

    for (uint32_t i = 1, count = 0; i < definition->task_count && count < CHILDREN_READ_MAX; i++) {
        const struct task *call = definition->tasks[i];
        const struct task *other = child_commit_conflict_find(definition, call);
        if (other == NULL)
            continue;

        /* The deployer may have no permission to read another namespace. */
        const struct child_name child = ((const struct subflow *)call->spec)->child;
        if (!bytes_equal(child.namespace_name, definition->namespace_name) ||
            child.name.size > NAME_BYTES_MAX)
            continue;

        struct definition_row row;
        const enum pawl_error error = child_get(decide, child, &row);
        count++;
        if (error != PAWL_E_NOT_FOUND)
            TRY(error);
        if (error == PAWL_E_NOT_FOUND || !document_has_committing_step(row.value))
            continue;

        const struct definition_warning conflict =
            child_commit_conflict_describe(decide->arena, definition, call, other);
        decide->decision->diag = conflict.diag;
        decide->decision->reason = REASON_WITH(decide->arena, DEFINITION_REJECTED,
                                               named_text("finding", conflict.reason.name));
        return PAWL_E_INVALID;
    }
    return PAWL_OK;
}
