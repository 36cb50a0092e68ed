/* Stores the older pending compensations of a run outside its header.
 *
 * Every decision decodes and rewrites the header, so a list of 10,000 there would make each step
 * cost as much as all before it. Beyond a few hundred, the oldest entries move into *pages*. The
 * header lists each page with the ranges of its entries, so that a decision can *merge* just the
 * pages that may concern it. find_run and wf_run_load merge all, so rare commands never see a page.
 *
 * Invariants:
 * 1. An entry is either in the header or in the one page whose numbers include its own.
 * 2. An entry stays in the header while it is running, in doubt, a commit, or that of a cancelled
 *    child. A search for those needs no page.
 * 3. The header has an entry whenever a page has, so a test for none needs no page either.
 */
#ifndef PAWL_WORKFLOW_ROWS_OVERFLOW_UNDO_PAGES_H
#define PAWL_WORKFLOW_ROWS_OVERFLOW_UNDO_PAGES_H

#include "workflow/rows/changes.h"
#include "workflow/rows/listings/listings.h"
#include "workflow/rows/state.h"

/* Selects the pages that may have such an entry. A zeroed member excludes nothing. */
struct undo_filter {
    uint32_t mark;  /* its number is higher */
    uint32_t until; /* and at most this */
    struct number_range tasks, unmarked_tasks;
    struct bytes item;         /* a prefix of its own */
    const struct bytes *visit; /* its own */
    bool is_newest;            /* only one page */
};

/* Returns the newest page that the filter selects and that is not merged, or NULL. */
const struct undo_page *undo_page_find(const struct run_row *row, const struct undo_filter *filter);

/* Merges the selected pages into `row->undos`, which then is a new array. */
MUST_USE enum pawl_error undo_pages_merge(const struct changes *rows, struct id128 run,
                                          struct run_row *row, const struct undo_filter *filter);

/* Returns the number of entries in the pages that are not merged, and adds the inherited ones among
 * them to `inherited_count`, unless that is NULL. */
uint32_t undo_pages_count(const struct run_row *row, uint32_t *inherited_count);

/* Writes the merged pages that have changed, and new ones if `may_grow`. `stored` is a copy of
 * `row`, and becomes the header to write. `row` keeps its entries, for the rest of the decision. */
MUST_USE enum pawl_error undo_pages_store(struct changes *rows, struct id128 run,
                                          struct run_row *row, bool may_grow,
                                          struct run_row *stored);

/* The key of a page in TABLE_TAKEN, which is deleted with its run. */
struct bytes key_undo_page(struct arena *arena, struct id128 run, uint32_t number);

#endif
