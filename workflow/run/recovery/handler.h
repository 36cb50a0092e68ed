/* Decides what an error does before anything unwinds, because unwinding ends other branches. */
#ifndef PAWL_WORKFLOW_RUN_RECOVERY_HANDLER_H
#define PAWL_WORKFLOW_RUN_RECOVERY_HANDLER_H

#include "workflow/run/eval/run.h"

enum fault_course {
    FAULT_UNWINDS,
    FAULT_DRAINS,    /* it unwinds after a drain */
    FAULT_WAITS,     /* its token is frozen */
    FAULT_STOPS,     /* it becomes an incident */
    FAULT_DOUBTED,   /* a condition of a `catch` has raised decide->doubt */
    FAULT_POSTPONED, /* it is a timeout that would fail or retry a task with an incident */
};

struct fault_plan {
    enum fault_course course;
    enum catch_verdict verdict;
    uint32_t scope;      /* whose tokens it would end */
    struct bytes reason; /* of the error that would reach the workflow */
};

/* Plans decide->fault, which arises in the frame at `depth`. Changes nothing in the run. */
MUST_USE enum pawl_error wf_fault_plan(struct decide *decide, struct run *run, struct token *token,
                                       enum error_source kind, uint32_t depth,
                                       struct fault_plan *plan_out);

#endif
