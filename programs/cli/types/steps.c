#include "programs/cli/types/steps.h"

#include "workflow/definition/calls/connector.h"
#include "workflow/definition/clauses/step_schemas.h"
#include "workflow/definition/clauses/task.h"

struct bytes steps_declared(const struct definition *definition)
{
    return step_schemas_of(definition_value(definition));
}

bool steps_next(const struct definition *definition, size_t *cursor, struct bytes *type_out)
{
    while (*cursor / 2 < definition->task_count) {
        const struct task *task = task_extended(definition->tasks[*cursor / 2]);
        const bool wants_compensation = (*cursor)++ % 2 == 1;
        if (wants_compensation && task->compensation == NULL)
            continue;
        *type_out = wants_compensation ? task->compensation->type : task->call_type;
        if (type_out->size > 0 && !connector_is_named(*type_out) &&
            !bytes_have_prefix(*type_out, BYTES_LITERAL("pawl.")))
            return true;
    }
    return false;
}
