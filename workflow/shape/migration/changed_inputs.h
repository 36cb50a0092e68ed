/* Finds the tasks that read `.` as before, and get it from another task in the new version. The
 * workflow counts as such a reader if it returns `.`. */
#ifndef PAWL_WORKFLOW_SHAPE_MIGRATION_CHANGED_INPUTS_H
#define PAWL_WORKFLOW_SHAPE_MIGRATION_CHANGED_INPUTS_H

#include "workflow/definition/analysis/counterpart.h"

struct changed_input {
    const struct task *reader, *producer; /* of the new version */
    struct bytes message;
    struct changed_input *next;
};

/* Lists them in document order, in the arena. Returns PAWL_OK or PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error changed_inputs_find(const struct counterparts *tasks, struct arena *arena,
                                             struct changed_input **first_out);

#endif
