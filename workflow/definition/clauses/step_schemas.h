/* document.metadata.pawl.steps: the JSON Schemas of the arguments and the result of each step type.
 * Lint, scenarios and generators read them. The engine does not. */
#ifndef PAWL_WORKFLOW_DEFINITION_STEP_SCHEMAS_H
#define PAWL_WORKFLOW_DEFINITION_STEP_SCHEMAS_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct compile;

/* Checks the value of `steps`. */
MUST_USE enum pawl_error compile_step_schemas(struct compile *compile, struct bytes node);
/* Returns the value of `steps` in a document, or an empty view. */
struct bytes step_schemas_of(struct bytes document);

#endif
