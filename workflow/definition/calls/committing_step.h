/* Checks the place of each step that has the option `commit`. */
#ifndef PAWL_WORKFLOW_DEFINITION_CALLS_COMMITTING_STEP_H
#define PAWL_WORKFLOW_DEFINITION_CALLS_COMMITTING_STEP_H

#include "workflow/definition/read/compile.h"

/* Rejects a definition that could compensate the work in such a step's scope although the step has
 * taken effect: by storing a compensation after it, or by running one concurrently with it. */
MUST_USE enum pawl_error bypassed_commits_reject(struct compile *compile);
/* Warns of each such step whose scope has no compensation. */
MUST_USE enum pawl_error empty_commits_find(struct compile *compile);

#endif
