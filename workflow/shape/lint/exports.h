/* Warns of exports that a fork or a concurrent loop discards, or merges with older values. */
#ifndef PAWL_WORKFLOW_SHAPE_EXPORTS_H
#define PAWL_WORKFLOW_SHAPE_EXPORTS_H

#include "workflow/definition/read/compile.h"
#include "workflow/shape/scope.h"

/* Stops early if it exhausts `flow->shapes`. */
MUST_USE enum pawl_error exports_check(struct compile *compile, const struct data_flow *flow);

#endif
