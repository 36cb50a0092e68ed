/* Lists the names of the deployed definitions and of their step types, so that a node can export
 * their counters before the first event. */
#ifndef PAWL_WORKFLOW_QUERY_DEPLOYED_H
#define PAWL_WORKFLOW_QUERY_DEPLOYED_H

#include "proto/base/arena.h"
#include "proto/messages/rows.h"

struct engine;

enum { DEPLOYED_NAMES_MAX = 500 };

/* Distinct names, each as namespace NUL name. */
struct deployed_names {
    struct bytes *at;
    size_t count;
};

struct deployed {
    struct deployed_names definitions, step_types;
};

/* Finds the first DEPLOYED_NAMES_MAX names of each kind, in the arena. The step types are those of
 * the latest versions, and only the first 4 MiB of those are compiled. The view is a snapshot's. */
MUST_USE enum pawl_error wf_deployed_find(const struct engine *engine, const struct view *view,
                                          struct arena *arena, struct deployed *found_out);

#endif
