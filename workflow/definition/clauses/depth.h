/* Nested tasks make a document deeper than a value may be. Its data must still be a value. */
#ifndef PAWL_WORKFLOW_DEFINITION_DEPTH_H
#define PAWL_WORKFLOW_DEFINITION_DEPTH_H

#include "workflow/definition/read/compile.h"

/* Once the tasks are read: returns PAWL_E_LIMIT if something lies more than VALUE_DEPTH_MAX levels
 * below the nearest task. */
MUST_USE enum pawl_error compile_depth_check(struct compile *compile);

#endif
