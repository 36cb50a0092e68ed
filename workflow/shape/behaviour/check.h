/* Warns of definitions that run without an error, and do what their author cannot have meant. */
#ifndef PAWL_WORKFLOW_SHAPE_BEHAVIOUR_CHECK_H
#define PAWL_WORKFLOW_SHAPE_BEHAVIOUR_CHECK_H

#include "workflow/definition/read/compile.h"
#include "workflow/shape/scope.h"

/* Stops early if it exhausts `flow->shapes`. */
MUST_USE enum pawl_error behaviour_check(struct compile *compile, struct data_flow *flow);

#endif
