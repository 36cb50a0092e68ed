/* Gives a decision the pending compensations that are in pages (rows/overflow/undo_pages.h), and
 * discards any number of them.
 *
 * A frequent command has loaded only its run's header. Before it searches `run->undos` for an entry
 * that may be in a page, it must merge the pages that could have it. That moves the array. */
#ifndef PAWL_WORKFLOW_RUN_UNDO_PAGES_UNDO_PAGES_H
#define PAWL_WORKFLOW_RUN_UNDO_PAGES_UNDO_PAGES_H

#include "workflow/rows/overflow/undo_pages.h"
#include "workflow/run/eval/run.h"

MUST_USE enum pawl_error wf_undos_merge(struct decide *decide, struct run *run,
                                        struct undo_filter filter);
/* Merges the pages that may have an entry for this visit of the task, or for this child. */
MUST_USE enum pawl_error wf_undos_merge_visit(struct decide *decide, struct run *run, uint32_t task,
                                              struct bytes visit);
MUST_USE enum pawl_error wf_undos_merge_child(struct decide *decide, struct run *run,
                                              struct id128 child);

/* Returns how many compensations are pending, and how many a new step may find. */
size_t wf_undo_total(const struct run *run);
uint32_t wf_undo_limit(const struct decide *decide);

/* Compensations that have left the run's list, and whose rows are still there. */
struct discards {
    uint32_t *numbers;
    size_t count, capacity;
};

/* Removes an entry from the list, if it is there. The entries before it keep their places. */
MUST_USE enum pawl_error wf_discard(struct decide *decide, struct run *run, uint32_t number,
                                    struct discards *discards);
/* Deletes the rows. One decision has no room for all of them, so timers delete the rest.
 * Overwrites the numbers, but keeps their count. */
MUST_USE enum pawl_error wf_discards_finish(struct decide *decide, struct run *run,
                                            const struct discards *discards);
/* Handles a TIMER_DISCARD of the run. */
MUST_USE enum pawl_error wf_discards_delete(struct decide *decide, struct id128 run,
                                            const struct timer_row *timer);

#endif
