/* document.metadata.pawl.onMigrate: how the variables of a run become those of this version. */
#ifndef PAWL_WORKFLOW_DEFINITION_READ_ON_MIGRATE_H
#define PAWL_WORKFLOW_DEFINITION_READ_ON_MIGRATE_H

#include "workflow/definition/clauses/task.h"

struct variable_update {
    struct bytes title; /* of the value that it computes; empty: it only prepares the variables */
    const struct template *filter;
    const struct expression *is_approved; /* NULL: never */
};

struct on_migrate {
    struct bytes required, optional; /* arrays of paths such as "$context.total"; may be empty */
    uint32_t previous_slot; /* of $previous, the metadata of the version that the run leaves */
    uint32_t tasks_slot;    /* of $tasks, the names of the tasks at which the run is */
    size_t update_count;
    struct variable_update *updates;
};

MUST_USE enum pawl_error compile_on_migrate(struct compile *compile, struct bytes node);

#endif
