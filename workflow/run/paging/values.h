/* Keeps the values of paged operations alive.
 *
 * The header lists the run's values, and each decision deletes those that nothing in the header
 * refers to. A value that only one paged operation refers to, such as its outcome, therefore leaves
 * that list and is listed in the page. A shared value, such as the run's input, stays in the list,
 * and is pinned by a count of the paged operations that refer to it. The values' rows do not move.
 */
#ifndef PAWL_WORKFLOW_RUN_PAGING_VALUES_H
#define PAWL_WORKFLOW_RUN_PAGING_VALUES_H

#include "workflow/rows/code/pages.h"
#include "workflow/run/decision/decide.h"

/* Fills the lists of values of operations that have just been removed from `header`. */
void wf_values_page_out(struct decide *decide, struct run_row *header,
                        struct paged_operation *paged, size_t count);

#endif
