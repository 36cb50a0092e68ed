/* The names that the tasks of a designer's block have in another version of the definition. */
#ifndef PAWL_WORKFLOW_DEFINITION_BLOCK_RENAMING_H
#define PAWL_WORKFLOW_DEFINITION_BLOCK_RENAMING_H

#include "workflow/definition/clauses/task.h"

struct renaming {
    struct bytes *names; /* by index: the task's name in the other version; empty: it has none */
    bool has_send_back;  /* the name by which a "Send back" selects its correction has changed */
};

/* Follows the branches of `block`, a task of `from`, to their positions in `other`. */
MUST_USE enum pawl_error block_branches_rename(const struct definition *from,
                                               const struct task *block, const struct task *other,
                                               struct arena *arena, struct renaming *renaming);

#endif
