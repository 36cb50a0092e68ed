/* Lint warnings for calls of sql.NAME. They are not errors, because a user's own worker may serve a
 * step type with such a name. */
#ifndef PAWL_WORKFLOW_DEFINITION_SQL_CHECK_H
#define PAWL_WORKFLOW_DEFINITION_SQL_CHECK_H

#include "workflow/definition/read/compile.h"

/* Checks a document that was read without an error. */
MUST_USE enum pawl_error sql_calls_check(struct compile *compile);

#endif
