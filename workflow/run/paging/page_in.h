/* Pages in the operations that a decision touches (rows/code/pages.h).
 *
 * A frequent command loads its run with wf_run_load_header, and then pages in the operation that it
 * is about. The rest of the engine sees a function with fewer operations. That is correct because a
 * lane affects no other lane, until the function ends, compensates, times out or is cancelled. The
 * code that starts one of those pages in everything, and wf_page_out asserts that it has.
 *
 * Each function does nothing if no operation matches. Otherwise it invalidates all pointers to the
 * run's operations, but none to its tokens.
 */
#ifndef PAWL_WORKFLOW_RUN_PAGING_PAGE_IN_H
#define PAWL_WORKFLOW_RUN_PAGING_PAGE_IN_H

#include "workflow/rows/code/pages.h"
#include "workflow/run/eval/run.h"

MUST_USE enum pawl_error wf_page_in(struct decide *decide, struct run *run,
                                    struct stub_filter filter);
MUST_USE enum pawl_error wf_page_in_all(struct decide *decide, struct run *run);
MUST_USE enum pawl_error wf_page_in_outcomes(struct decide *decide, struct run *run);
MUST_USE enum pawl_error wf_page_in_operation(struct decide *decide, struct run *run, uint32_t id);
MUST_USE enum pawl_error wf_page_in_step(struct decide *decide, struct run *run, uint32_t number);
/* Also finds a human task by its number. The timeout of the workflow pages in everything. */
MUST_USE enum pawl_error wf_page_in_timer(struct decide *decide, struct run *run, uint32_t number);
/* Finds an idempotency key, the name of a callback, or the chosen ID of a child. */
MUST_USE enum pawl_error wf_page_in_name(struct decide *decide, struct run *run, struct bytes name);

#endif
