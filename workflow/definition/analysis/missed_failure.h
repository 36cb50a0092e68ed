/* The lint warnings about a `try` that seems to handle a connector's failure, but does not, because
 * that failure may have had an effect. */
#ifndef PAWL_DEFINITION_MISSED_FAILURE_H
#define PAWL_DEFINITION_MISSED_FAILURE_H

#include "workflow/definition/read/compile.h"

MUST_USE enum pawl_error missed_failures_find(struct compile *compile);

#endif
