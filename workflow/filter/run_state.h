/* Facts about a run that a search both filters by and reports. */
#ifndef PAWL_WORKFLOW_FILTER_RUN_STATE_H
#define PAWL_WORKFLOW_FILTER_RUN_STATE_H

#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"

/* Returns the task whose compensation the token is running, or 0. */
uint32_t run_compensated_task(const struct run_row *row, const struct token_row *token);
/* Lists two IDs (uint64_t) for each open incident: that of its cause, and the one that release
 * 0.8.0 gave its error. Also lists a struct grouped_error for each, or for the run's failure. */
MUST_USE enum pawl_error run_causes_find(const struct changes *rows, struct id128 run,
                                         const struct run_row *row, struct list *causes_out,
                                         struct list *errors_out);
/* Finds the start of the first open incident's detail, or of a failed run's error, or no bytes. */
MUST_USE enum pawl_error run_error_find(const struct changes *rows, struct id128 run,
                                        const struct run_row *row, struct bytes *message_out);

#endif
