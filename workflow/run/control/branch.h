/* Where a run leaves the past that it has from another one, and goes on by itself. */
#ifndef PAWL_WORKFLOW_RUN_BRANCH_H
#define PAWL_WORKFLOW_RUN_BRANCH_H

#include "workflow/rows/past.h"
#include "workflow/run/eval/run.h"

struct branch_source {
    struct id128 run;
    struct bytes workflow_id;
};

struct branch {
    struct branch_source from;   /* whose past it is */
    struct branch_source origin; /* in which its last part happened: `from`, or an ancestor of it */
    struct bytes version, map;   /* under which it goes on, as in struct msg_control; or empty */
    struct bytes input;          /* what the task there begins with; empty: what it had then */
    bool undoes;                 /* what was done in that past is this run's to undo */
};

/* The task with that pointer; 0: there is none. */
uint32_t wf_task_at(const struct run *run, struct bytes pointer);
/* The run has stopped before the task, and goes on there as if everything around it had begun now.
 * event says so in its history; its value is made of the branch. PAWL_E_CONFLICT: it is not there,
 * or the other version has no place for it. */
MUST_USE enum pawl_error wf_branch(struct decide *decide, struct run *run,
                                   const struct branch *branch, struct journal_event *event);
/* The same back, of the value of such an event. */
void wf_branch_read(struct bytes value, struct branch *branch_out);
/* Returns the run in which the last part of a past happened. `old` is the header of past->run. */
struct branch_source wf_branch_origin(const struct past *past, const struct run_row *old);
/* Returns whether the token has stopped before the task with this path. */
bool wf_is_before(const struct run *run, const struct token *token, struct bytes pointer);

#endif
