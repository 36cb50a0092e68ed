/* What repairs know about a definition that the console's designer has written.
 *
 * A block is a task named `ID-block`, with its settings in metadata.designer. The tasks of its
 * branch N have that number in their names, so a new case or answer can rename them. */
#ifndef PAWL_WORKFLOW_DEFINITION_BLOCKS_H
#define PAWL_WORKFLOW_DEFINITION_BLOCKS_H

#include "workflow/definition/clauses/task.h"

bool definition_is_designed(const struct definition *definition);
bool design_has_computed_fields(const struct definition *definition);
bool task_has_design(const struct task *task);
/* Returns whether the task is the fork in which a block's events, times and reminders compete. */
bool task_is_block_race(const struct definition *definition, const struct task *task);

struct renaming {
    struct bytes *names; /* by index: the task's name in the other version; empty: it has none */
    bool has_send_back;  /* the name by which a "Send back" selects its correction has changed */
};

/* Follows the branches of `block`, a task of `from`, to their positions in `other`. */
MUST_USE enum pawl_error block_branches_rename(const struct definition *from,
                                               const struct task *block, const struct task *other,
                                               struct arena *arena, struct renaming *renaming);

#endif
