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

/* Makes `.` for the title: the input, with the current values of the fields that the page shows. */
MUST_USE enum pawl_error wf_record_title_input(struct decide *decide, struct bytes definition,
                                               struct bytes input, struct bytes context,
                                               struct bytes *input_out);
/* Makes the `submission` of a run's header. Unless the value `title` is a string with some text,
 * the request has the title of its definition. */
MUST_USE enum pawl_error wf_record_submission(struct decide *decide, struct bytes definition,
                                              struct bytes requester, struct bytes title,
                                              struct bytes *submission_out);

#endif
