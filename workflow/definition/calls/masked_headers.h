/* Finds the response headers that a definition reads from errors. Runs record only their values,
 * besides harmless ones (workflow/run/attempts/error_headers.h). */
#ifndef PAWL_WORKFLOW_DEFINITION_MASKED_HEADERS_H
#define PAWL_WORKFLOW_DEFINITION_MASKED_HEADERS_H

#include "workflow/definition/read/compile.h"

/* Returns true if the errors of this step type have their headers masked. */
bool masked_headers_apply(struct bytes type);
/* Sets the definition's `header_reads`. Rejects a new definition that would depend on ***. */
MUST_USE enum pawl_error masked_headers_check(struct compile *compile);

#endif
