/* Counts the runs that need an operator (rows/derived/attention.h), and finds the oldest
 * running steps. */
#ifndef PAWL_WORKFLOW_QUERY_USAGE_ATTENTION_H
#define PAWL_WORKFLOW_QUERY_USAGE_ATTENTION_H

#include "workflow/rows/derived/attention.h"

struct concern_counts {
    struct bytes namespace_name;
    uint32_t runs[CONCERN_COUNT]; /* counted up to about 10,000 */
};

struct running_type {
    struct bytes namespace_name, type;
    uint64_t assigned_us; /* of its oldest step */
};

/* Each list has at most 1,000 elements. */
struct attention {
    struct concern_counts *namespaces; /* those that have a run with a concern */
    size_t namespace_count, namespace_capacity;
    struct running_type *types;
    size_t type_count, type_capacity;
};

/* The view is a snapshot's, and the result is in the arena. Only the oldest assignments of each
 * worker are read, so a type can be missing while its worker has many older steps. */
MUST_USE enum pawl_error wf_attention_find(const struct view *view, struct arena *arena,
                                           struct attention *found_out);

#endif
