/* Finds the children of runs through their histories, for a search by @parent. */
#ifndef PAWL_WORKFLOW_QUERY_SCAN_CHILDREN_H
#define PAWL_WORKFLOW_QUERY_SCAN_CHILDREN_H

#include "workflow/query/scan/source.h"

struct children {
    struct id128 *runs; /* in the arena of the search; a run can occur twice */
    size_t count, capacity;
    bool has_parent;    /* some run was given */
    bool is_incomplete; /* a history is too long or was deleted, so only a scan finds all */
};

/* `parent` may be an ID that no run has ever had. Errors are those of reading a row. */
MUST_USE enum pawl_error children_add(struct search *search, struct id128 parent,
                                      struct children *children);

#endif
