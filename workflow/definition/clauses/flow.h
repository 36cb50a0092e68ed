/* Flow: where a list goes on after one of its tasks, as `then` says. A task can only be reached by
 * name from its own list. */
#ifndef PAWL_WORKFLOW_DEFINITION_FLOW_H
#define PAWL_WORKFLOW_DEFINITION_FLOW_H

#include "proto/value/value.h"

struct compile;

enum flow_kind { FLOW_CONTINUE, FLOW_EXIT, FLOW_END, FLOW_TASK };
struct flow {
    enum flow_kind kind;
    uint32_t task;     /* FLOW_TASK */
    struct bytes name; /* FLOW_TASK, until it is resolved */
};

static inline bool flow_equal(const struct flow *a, const struct flow *b)
{
    return a->kind == b->kind && a->task == b->task;
}

/* One that names a task, until the list has been read. */
struct pending_flow {
    struct flow *flow;
    struct pending_flow *next;
};

/* One of the ways on from a task. */
struct way_on {
    struct bytes name; /* of the case that it is taken in; empty: none */
    const struct flow *flow;
    bool is_skipped; /* the task was not run: its `if` did not hold */
};

/* flow_out stays where it is until its list has been read: a task's name in it is found then. */
MUST_USE enum pawl_error compile_flow(struct compile *compile, struct bytes node,
                                      struct flow *flow_out);
/* Find the tasks that the flows of the list name; first: its first task. */
MUST_USE enum pawl_error compile_flows_resolve(struct compile *compile, uint32_t first);

#endif
