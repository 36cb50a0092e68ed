/* Warns of a `switch`, a child or a reply that does not reach its intended target. */
#ifndef PAWL_WORKFLOW_SHAPE_ROUTING_H
#define PAWL_WORKFLOW_SHAPE_ROUTING_H

#include "workflow/definition/read/compile.h"

MUST_USE enum pawl_error routing_check(struct compile *compile);
/* Returns true for a `try` that its `catch.then` retries. A loop that also follows a success is no
 * retry. */
bool catch_jumps_back(const struct compile *compile, const struct task *task);

#endif
