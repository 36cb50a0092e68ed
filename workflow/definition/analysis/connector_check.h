/* Lint warnings for arguments that the language allows and `pawl connect` always rejects. They are
 * not errors, because another worker may serve the step. */
#ifndef PAWL_WORKFLOW_DEFINITION_CONNECTOR_CHECK_H
#define PAWL_WORKFLOW_DEFINITION_CONNECTOR_CHECK_H

#include "workflow/definition/read/compile.h"

/* Checks a document that was read without an error. */
MUST_USE enum pawl_error connector_arguments_check(struct compile *compile);

#endif
