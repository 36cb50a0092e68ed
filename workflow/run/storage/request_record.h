/* What is stored about a request for its page and for lists, in addition to its history events. */
#ifndef PAWL_WORKFLOW_RUN_REQUEST_RECORD_H
#define PAWL_WORKFLOW_RUN_REQUEST_RECORD_H

#include "workflow/run/decision/decide.h"

/* Compares the declared fields in two values of $context. The result maps each changed field to
 * {before, after}, or to {} if those are too large. It is empty if no field has changed. */
MUST_USE enum pawl_error wf_record_compare(struct decide *decide, struct bytes definition,
                                           struct bytes before, struct bytes after,
                                           struct bytes *changes_out);
/* Returns the first declared outcome field of `output` that is a string, or no bytes. */
struct bytes wf_record_outcome(struct bytes definition, struct bytes output);

#endif
