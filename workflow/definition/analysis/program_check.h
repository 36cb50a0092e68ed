/* Lint warnings for shell commands and scripts: injection, `${ }` that was not meant as jq, and
 * arguments that the command ignores. */
#ifndef PAWL_WORKFLOW_DEFINITION_PROGRAM_CHECK_H
#define PAWL_WORKFLOW_DEFINITION_PROGRAM_CHECK_H

#include "workflow/definition/read/compile.h"

/* Does nothing for a task that runs no program. */
MUST_USE enum pawl_error program_check(struct compile *compile, const struct task *task);

#endif
