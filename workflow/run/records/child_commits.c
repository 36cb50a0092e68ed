#include "workflow/run/records/child_commits.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/calls/committing_step.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/execute/child.h"

enum { CHILDREN_READ_MAX = 8 }; /* each can make the deployment wait for two rows */

/* Searches the document itself, because compiling another definition would be expensive. */
static bool has_committing_step(struct bytes node)
{
    if (value_kind_of(node) == VALUE_ARRAY) {
        struct node_elements elements = node_elements_of(node);
        for (struct bytes element; node_element_next(&elements, &element);)
            if (has_committing_step(element))
                return true;
    }
    if (value_kind_of(node) != VALUE_MAP)
        return false;

    const struct bytes options =
        value_map_part(value_map_part(node, BYTES_LITERAL("metadata")), BYTES_LITERAL("pawl"));
    if (value_map_is_true(options, BYTES_LITERAL("commit")) ||
        value_map_string(options, BYTES_LITERAL("commit")).size > 0)
        return true;

    struct node_pairs pairs = node_pairs_of(node);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        if (has_committing_step(pair.value))
            return true;
    return false;
}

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

enum pawl_error wf_child_commits_check(struct decide *decide, const struct definition *definition,
                                       struct definition_warning *warning_out)
{
    *warning_out = (struct definition_warning){.diag.line = 0};
    if (decide->context->level < LEVEL_WORKFLOW_COMMITS || definition->is_code)
        return PAWL_OK;

    for (uint32_t i = 1, count = 0; i < definition->task_count && count < CHILDREN_READ_MAX; i++) {
        const struct task *call = definition->tasks[i];
        const struct task *work =
            call->awaits_child ? uncommitted_work_find(definition->tasks, call) : NULL;
        if (work == NULL || task_accepts(definition, call, ACCEPT_COMMIT_TOO_NARROW))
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
        if (error == PAWL_E_NOT_FOUND || !has_committing_step(row.value))
            continue;

        (void)diag_fail(&warning_out->diag, PAWL_OK,
                        "after a step of the child '%.*s' has committed, a cancel still "
                        "compensates '%.*s'; give both that step and '%.*s' 'commit: workflow'",
                        TEXT_OF(child.name), TEXT_OF(work->name), TEXT_OF(call->name));
        warning_out->reason =
            REASON_WITH(decide->arena, COMMIT_TOO_NARROW, named_text("task", call->name),
                        named_text("otherTask", work->name));
        break;
    }
    return PAWL_OK;
}
