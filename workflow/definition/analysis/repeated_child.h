/* A `try` cannot repeat an awaited child workflow, except under `defaults: standard`. */
#ifndef PAWL_WORKFLOW_DEFINITION_REPEATED_CHILD_H
#define PAWL_WORKFLOW_DEFINITION_REPEATED_CHILD_H

#include "workflow/definition/read/compile.h"

/* Returns PAWL_E_INVALID for the first such child, or notes each one for a linter. */
MUST_USE enum pawl_error repeated_children_reject(struct compile *compile);

#endif
