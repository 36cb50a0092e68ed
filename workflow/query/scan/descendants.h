/* Finds the stored children of a run through its history. */
#ifndef PAWL_WORKFLOW_QUERY_SCAN_DESCENDANTS_H
#define PAWL_WORKFLOW_QUERY_SCAN_DESCENDANTS_H

#include "workflow/rows/changes.h"
#include "workflow/rows/deletion.h"

/* Returns an encoded struct descendants in the arena of `rows`, and adds the number of rows that it
 * has read to *work. With `deletes`, the finished children in the run's namespace are to be deleted
 * and are searched in turn. All other children remain, and their own children are not listed.
 * PAWL_E_LIMIT: more than DESCENDANTS_MAX are to be deleted. */
MUST_USE enum pawl_error descendants_find(const struct changes *rows, struct id128 run,
                                          bool deletes, uint32_t *work, struct bytes *found_out);

struct children {
    struct id128 *runs;
    size_t count, capacity;
};

/* Appends the children of `parent`, in the arena of `rows`, and adds the number of rows that it has
 * read to *work. PAWL_E_NOT_FOUND: the parent is not stored. PAWL_E_LIMIT: *work passed work_max
 * before the end of the history. */
MUST_USE enum pawl_error children_find(const struct changes *rows, struct id128 parent,
                                       uint32_t work_max, uint32_t *work,
                                       struct children *children);

#endif
