/* Priorities: which of the steps in one queue go first.
 *
 * 1. A step has that of its task, or of its run; a run that of its start, of its definition, or of
 * its parent. Neither changes later.
 * 2. The first priority goes first, however long the queue is, and within one the oldest step.
 * 3. Nothing starves: by lot, one place in ten is for the step that has waited longest, if
 * that is ten seconds or more. A lot needs no row, and is the same whoever leads.
 */
#ifndef PAWL_WORKFLOW_RUN_PRIORITY_H
#define PAWL_WORKFLOW_RUN_PRIORITY_H

#include "workflow/run/eval/run.h"

/* Of a run that begins. given: by its start; 0: none. PAWL_E_INVALID, PAWL_E_VERSION: it cannot. */
MUST_USE enum pawl_error wf_priority_give(struct decide *decide, struct run *run,
                                          struct bytes input, uint8_t given);
/* What the innermost task says; 0: null. Anything else that is no priority is a fault. */
MUST_USE enum pawl_error wf_priority_of_step(struct decide *decide, struct run *run,
                                             struct token *token, uint8_t *priority_out);

/* The steps of a queue that leave next, in that order. */
struct front {
    struct row *steps; /* of TABLE_READY; in the arena */
    size_t count;
    bool is_usual; /* no step in the whole queue has another priority than the usual one */
};
/* queue: how the keys of its rows begin. max: from 1; fewer steps than that: there are no more. */
MUST_USE enum pawl_error wf_front_find(struct decide *decide, struct bytes queue, size_t max,
                                       struct front *front_out);

#endif
