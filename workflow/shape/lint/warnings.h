/* The lint warnings about the flow of data and of control. All have a code, and some block a
 * deployment. */
#ifndef PAWL_WORKFLOW_SHAPE_WARNINGS_H
#define PAWL_WORKFLOW_SHAPE_WARNINGS_H

#include "proto/base/error.h"

struct compile;

/* This is the `check` of a struct definition_text. Returns PAWL_OK or PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error data_flow_check(struct compile *compile);

#endif
