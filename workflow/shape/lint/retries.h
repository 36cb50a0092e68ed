/* Warns of a `try` that never pauses, or whose next attempt uses the wrong idempotency keys. */
#ifndef PAWL_WORKFLOW_SHAPE_RETRIES_H
#define PAWL_WORKFLOW_SHAPE_RETRIES_H

#include "workflow/definition/read/compile.h"

MUST_USE enum pawl_error retries_check(struct compile *compile, struct arena *arena);

#endif
