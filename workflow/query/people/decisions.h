/* The completed human tasks of a run, from its history. */
#ifndef PAWL_WORKFLOW_QUERY_DECISIONS_H
#define PAWL_WORKFLOW_QUERY_DECISIONS_H

#include "workflow/query/scan/answer.h"

/* Returns an array, oldest first. Of the data that a person has entered, it has only the answer and
 * the field `reason`. It is truncated if the history is too long, or no longer complete. */
MUST_USE enum pawl_error decisions_find(struct query *query, const struct query_run *run,
                                        struct bytes *decisions_out, bool *is_truncated_out);

#endif
