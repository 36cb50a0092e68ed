/* The quotas that there are, and what the runs use that one of them has not counted yet. */
#ifndef PAWL_WORKFLOW_QUERY_CENSUS_H
#define PAWL_WORKFLOW_QUERY_CENSUS_H

#include "workflow/rows/quota.h"

enum {
    CENSUS_RUNS = 8192,      /* of all namespaces, in one range */
    QUOTAS_NAMED_MAX = 1000, /* the first by name */
};

struct named_quota {
    struct bytes namespace_name;
    struct quota_row row;
};

struct event_usage {
    struct bytes namespace_name;
    uint64_t count, used_bytes, budget_bytes;
};

struct quotas_found {
    struct list named;         /* struct named_quota */
    struct list event_usages;  /* struct event_usage */
    struct census_range range; /* of the census that began first */
};

/* The view is that of a snapshot; what is found lies in the arena. PAWL_E_CORRUPT,
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error wf_quotas_find(const struct view *view, struct arena *arena,
                                        struct quotas_found *found_out);
/* Lists the event usage of one namespace or, if the name is empty, of the first count_max
 * namespaces that keep events. Reads a constant number of rows per namespace. */
MUST_USE enum pawl_error wf_event_usages_find(const struct view *view, struct arena *arena,
                                              struct bytes namespace_name, size_t count_max,
                                              struct list *usages_out);

#endif
