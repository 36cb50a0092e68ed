/* Compares the arguments of calls with the schemas in metadata.pawl.steps. */
#ifndef PAWL_WORKFLOW_SHAPE_ARGUMENTS_H
#define PAWL_WORKFLOW_SHAPE_ARGUMENTS_H

#include "workflow/shape/scope.h"

/* Warns of the first certain mismatch of each call, and of declared types that no task calls. */
MUST_USE enum pawl_error arguments_check(struct compile *compile, const struct data_flow *flow);

#endif
