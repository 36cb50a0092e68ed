/* Keeps the credentials in a service's response headers out of the history.
 *
 * A connector reports all headers of a failed call, and the leader masks them before it records
 * anything. So the rule covers connectors of every release, and follows the definition that the run
 * has when the error arrives. */
#ifndef PAWL_WORKFLOW_RUN_ATTEMPTS_ERROR_HEADERS_H
#define PAWL_WORKFLOW_RUN_ATTEMPTS_ERROR_HEADERS_H

#include "workflow/definition/read/problem.h"
#include "workflow/run/eval/run.h"

/* Replaces each value in `data.headers` by ***, unless the header is harmless, or the definition of
 * the run or of a run that awaits it reads the header. A header that is read also appears under
 * each spelling that those definitions use. The errors of other workers stay as they are. */
MUST_USE enum pawl_error wf_error_headers_mask(struct decide *decide, const struct run *run,
                                               const struct step_row *step,
                                               struct problem *problem);

#endif
