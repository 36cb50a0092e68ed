/* Moves the waiting operations of a function from its header into pages (rows/code/pages.h). */
#ifndef PAWL_WORKFLOW_RUN_PAGING_PAGE_OUT_H
#define PAWL_WORKFLOW_RUN_PAGING_PAGE_OUT_H

#include "workflow/run/decision/decide.h"

/* Writes and deletes pages, and returns the header to store. `row` keeps its operations, as if they
 * had been paged in again, so the decision can continue to use it. */
MUST_USE enum pawl_error wf_page_out(struct decide *decide, struct id128 id, struct run_row *row,
                                     struct run_row *stored_out);

#endif
