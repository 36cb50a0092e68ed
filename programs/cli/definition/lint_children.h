/* The errors of a parent that lint can find if the child is among the files that it checks. */
#ifndef PAWL_CLI_DEFINITION_LINT_CHILDREN_H
#define PAWL_CLI_DEFINITION_LINT_CHILDREN_H

#include "programs/cli/definition/functions.h"

/* The files of one command. They are read when the first parent needs them. */
struct lint_children {
    const struct arguments *arguments;
    struct arena arena;
    struct lint_child *children; /* NULL: not read yet */
    size_t count;
};

/* Adds an error for each call of a child with a committing step, if a cancel can still reverse the
 * work before that call. `document` was read from `source`, and is valid. Returns PAWL_OK or
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error lint_children_check(struct lint_children *files, struct bytes source,
                                             struct document *document);

#endif
