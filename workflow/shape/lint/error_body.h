/* Warns of a handler that takes the `body` of a failed call for JSON. */
#ifndef PAWL_WORKFLOW_SHAPE_LINT_ERROR_BODY_H
#define PAWL_WORKFLOW_SHAPE_LINT_ERROR_BODY_H

#include "workflow/definition/read/compile.h"

MUST_USE enum pawl_error error_bodies_check(struct compile *compile);

#endif
