/* The state that the parts of wf_check share. */
#ifndef PAWL_WORKFLOW_CHECK_H
#define PAWL_WORKFLOW_CHECK_H

#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"

struct check {
    struct changes rows;
    struct arena arena;
    struct id128 run;
    struct run_row row;
    const struct definition *definition;
};

static inline bool has_row(struct check *check, enum row_table table, struct bytes key)
{
    struct bytes value;
    return changes_get(&check->rows, table, key, &value) == PAWL_OK;
}

/* Asserts that a search finds the run by its attributes, its status and its workflow ID. */
void wf_check_found(struct check *check);
/* Asserts that the run holds each large member that it mentions, and that those are complete. */
void wf_check_members(struct check *check);

#endif
