/* Warns of a `switch`, a child or a reply that does not reach its intended target. */
#ifndef PAWL_WORKFLOW_SHAPE_ROUTING_H
#define PAWL_WORKFLOW_SHAPE_ROUTING_H

#include "workflow/definition/read/compile.h"

MUST_USE enum pawl_error routing_check(struct compile *compile);

#endif
